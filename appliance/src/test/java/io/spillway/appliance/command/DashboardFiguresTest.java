package io.spillway.appliance.command;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributeView;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

import io.spillway.admin.AdminClient;
import io.spillway.admin.TransferAnswer;
import io.spillway.admin.call.ClusterCalls;
import io.spillway.admin.call.S3Calls;
import io.spillway.admin.call.TransferCalls;
import io.spillway.admin.free.FreeJobAnswer;
import io.spillway.cluster.api.LiveFolder;
import io.spillway.dashboard.Words;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

import static io.spillway.appliance.command.DashboardSite.find;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * Drives a seeded history, and after each step compares the pages, the REST API and the command line with a model.
 * {@code -Dspillway.seed} chooses the sizes and the order of the episodes.
 */
@Isolated
@Tag("slow")
class DashboardFiguresTest {
    private static final long SEED = Long.getLong("spillway.seed", 1);
    private static final FileTime OLD = FileTime.from(Instant.parse("2015-01-01T00:00:00Z"));
    private static final String TIER = "  - { name: old, when: 'object.age > days(365)', then: { tier: cold } }\n";

    private final Random random = new Random(SEED);
    /** The current objects, by {@code BUCKET/KEY}. */
    private final Map<String, Stored> objects = new TreeMap<>();
    private long freedBytes;
    private long quarantinedBytes;

    @TempDir
    private Path folder;
    private DashboardSite site;

    private record Stored(long bytes, boolean tiered) {}

    private interface Step {
        void run() throws Exception;
    }

    @Test
    void everyFigureFollowsTheHistory() throws Exception {
        folder = folder.toRealPath();
        try (var primary = new DashboardSite(folder.resolve("primary"))) {
            site = primary;
            Files.writeString(folder.resolve("recovery"), find(site.succeed("target", "add", "cold", "--type",
                    "directory", "--path", folder.resolve("cold"), "--encryption", "on"),
                    "(([A-Z2-7]{4}-){13}[A-Z2-7]{4})"));
            site.succeed("key", "recovery", "check", "--recovery-key", folder.resolve("recovery"));
            site.succeed("node", "folder", "add", "--free", Files.createDirectory(folder.resolve("shares")));

            List<Step> episodes = new ArrayList<>(List.of(this::tierAndExpire, this::pauseAndCancelAnImport,
                    this::cancelAnOffload, this::freeAndPutBack, this::deleteInTheDashboard));
            Collections.shuffle(episodes, random);
            for (Step episode : episodes) {
                episode.run();
            }
            replicateSlowly();
            restoreWithoutTheDisks();
            loseThePacks();
        }
    }

    private void tierAndExpire() throws Exception {
        Path share = folder.resolve("shares/archive");
        write(share, "keep/", 10, Size.ANY, OLD);
        write(share, "scratch/", 30, Size.EQUAL, OLD);
        importAll(share);
        compare("an import");

        applyPolicy("archive", "rules:\n" + TIER);
        site.succeed("policy", "run", "archive", "--wait");
        objects.replaceAll((name, object) -> name.startsWith("archive/") ? new Stored(object.bytes, true) : object);
        compare("tiering");
        site.succeed("target", "add", "spare", "--type", "directory", "--path", folder.resolve("spare"));
        site.succeed("target", "prices", "set", "spare", "--storage", "10");
        await("an unknown price", () -> assertThat(site.text("/")).contains("Cost this month an unknown sum")
                .doesNotContain("Storage cost per month"));

        site.succeed("target", "prices", "set", "cold", "--storage", "2000000");
        write(share, "new/", 3, Size.ANY, FileTime.from(Instant.now()));
        importAll(share);
        String rules = """
                rules:
                  - { name: drop, when: 'object.key.startsWith("scratch/") && object.age > days(9)', then: { expire: {} } }
                  - { name: rest, when: 'object.size > 0', then: { tier: cold } }
                """;
        Map<String, String> draft = Map.of("text", policy("archive", rules));
        String bill = find(site.post("/editor/bill", draft), "name=\"bill\" value=\"([^\"]+)");
        String plan = find(site.post("/editor/plan", draft), "name=\"plan\" value=\"([^\"]+)");
        await("the Apply button", () -> {
            String costs = site.text("/editor/bills/" + bill);
            assertThat(site.text("/editor/plans/" + plan + "?bill=" + bill)).contains(
                    "delete 10 objects at the next run, move 3 objects at the next run, for %s once and %s a month"
                            .formatted(find(costs, "plus (.+?) once"), find(costs, "Cost per month (.+?) plus")));
        });

        applyPolicy("archive", rules);
        var _ = site.run("policy", "run", "archive", "--wait");
        objects.replaceAll((name, object) -> name.startsWith("archive/") ? new Stored(object.bytes, true) : object);
        // The brake lets ten go, and they are all of one size.
        objects.keySet().stream().filter(name -> name.startsWith("archive/scratch/")).limit(10).toList()
                .forEach(objects::remove);
        compare("an expiry of tiered objects");

        site.succeed("policy", "pause", "archive");
        awaitText("/", "the moves that it has planned still finish", "archive when resumed");
        assertThat(site.run("bucket", "export", "archive/kep", folder.resolve("shares/copy"), "--yes", "--wait").code())
                .isNotZero();
        assertThat(site.text("/jobs")).containsPattern("Export archive/kep.{1,200}? Done with errors");
    }

    private void pauseAndCancelAnImport() throws Exception {
        String job = startSlowly("import", "slow");
        site.call(TransferCalls.pause(job));
        awaitCounts(job, "Paused");
        awaitText("/transfers/" + job, " 12 of 13 objects");

        site.call(TransferCalls.resume(job));
        site.call(TransferCalls.cancel(job));
        awaitCounts(job, "Cancelled");
    }

    private void cancelAnOffload() throws Exception {
        applyPolicy("packed", "rules:\n" + TIER);
        String job = startSlowly("offload", "packed");
        site.call(TransferCalls.cancel(job));
        awaitCounts(job, "Cancelled");
    }

    /** The first file takes two minutes, so that the others arrive ahead of the job's checkpoint. */
    private String startSlowly(String command, String bucket) throws Exception {
        Path share = folder.resolve("shares/" + bucket);
        write(share, "", 12, Size.TINY, OLD);
        try (var large = new RandomAccessFile(share.resolve("000").toFile(), "rw")) {
            large.setLength(512 << 20);
        }
        Files.getFileAttributeView(share.resolve("000"), BasicFileAttributeView.class).setTimes(OLD, OLD, null);
        String job = AdminClient.read(site.succeed("bucket", command, share, bucket, "--rate", "4MiB", "--yes",
                "--json"), TransferAnswer.class).transfer();
        await("the small files",
                () -> assertThat(site.call(S3Calls.list(Map.of("bucket", bucket))).objects()).hasSize(12));
        record(share, command.equals("offload"));
        objects.remove(bucket + "/000");
        return job;
    }

    private void awaitCounts(String job, String state) throws Exception {
        await("the counts of a stopped job", () -> {
            assertThat(site.call(TransferCalls.show(job)).progress().copied().objects()).isEqualTo(12);
            assertThat(site.text("/jobs"))
                    .containsPattern(job + " " + state + " begun [^/]+? 12 of 13 objects moved 12 objects");
        });
        compare("a stopped job");
    }

    private void freeAndPutBack() throws Exception {
        Path share = folder.resolve("shares/office");
        write(share, "", 8, Size.ANY, OLD);
        applyPolicy("office", "rules:\n" + TIER);
        site.succeed("bucket", "offload", share, "office", "--yes", "--wait");
        record(share, true);
        long all = sum("office/", _ -> true);
        compare("an offload");
        awaitText("/work", "Offload to office");
        String receipt = DisasterScenario.answer(CommandRun.of("backup", "restore", "--rehearse", "--from", "cold",
                "--type", "directory", "--path", folder.resolve("cold"), "--recovery-key", folder.resolve("recovery"),
                "--data", folder.resolve("rehearsal"), "--json")).receipt();

        String job = free(share, receipt, "1h");
        quarantinedBytes = all;
        compare("a move into the quarantine");
        awaitText("/work", "1 job is under way", "Free-source");
        assertThat(site.html("/jobs")).contains("The files in its quarantine return to their folders");

        site.succeed("bucket", "put-back", "office", share, "001", "--wait");
        quarantinedBytes -= sum("office/001", _ -> true);
        compare("a put-back during the grace period");

        site.succeed("job", "cancel", job);
        var _ = site.run("job", "wait", job);
        quarantinedBytes = 0;
        compare("a cancelled removal");

        String _ = free(share, receipt, "0s");
        freedBytes = all;
        compare("a removal");

        site.succeed("bucket", "put-back", "office", share, "002", "--wait");
        freedBytes -= sum("office/002", _ -> true);
        Files.delete(share.resolve("002"));
        var _ = site.run("bucket", "put-back", "office", share, "002", "--all", "--wait");
        assertThat(share.resolve("002")).exists();
        compare("two put-backs of one file");
    }

    private String free(Path share, String receipt, String grace) throws Exception {
        return AdminClient.read(site.succeed("bucket", "free-source", share, "office", "--rehearsal", receipt,
                "--accept", "hidden-attributes", "--idle", "0s", "--grace", grace, "--yes", "--wait", "--json"),
                FreeJobAnswer.class).id();
    }

    private void deleteInTheDashboard() throws Exception {
        Path share = folder.resolve("shares/notes");
        write(share, "old/", 25, Size.ANY, OLD);
        write(share, "", 2, Size.ANY, OLD);
        importAll(share);
        applyPolicy("notes", "protect: { history: 7d }\n");
        await("the history", () -> assertThat(site.text("/protection")).contains("notes Unprotected"));

        for (String name : List.copyOf(objects.keySet())) {
            if (name.startsWith("notes/old/")) {
                String _ = site.post(site.deleteUrl("/objects/notes/object?key=" + name.substring("notes/".length())),
                        Map.of());
                objects.remove(name);
            }
        }
        compare("deletes in the dashboard");
        await("the wave", () -> assertThat(site.text("/protection/notes"))
                .contains("25 deletes by operator admin-token"));
        awaitText("/objects/notes/object?key=old/001", "Restore it from the history");

        site.succeed("key", "create", "--account", "guests", "--bucket", "notes");
        awaitText("/settings", "no access unless the bucket's owner, account default");
    }

    private void replicateSlowly() throws Exception {
        try (var secondary = new DashboardSite(folder.resolve("secondary"))) {
            site.succeed("site", "add", "paris", "--endpoint", secondary.s3(), "--buckets", "notes", "--invitation",
                    find(secondary.succeed("site", "invite", "--json"), "\"token\" ?: ?\"([^\"]+)"));
            await("the first copy", () -> assertThat(site.text("/protection")).contains("site paris has every write"));
            assertThat(site.post("/sites/buckets", Map.of("pattern", "ntoes"))).contains("There is no bucket");

            site.succeed("site", "limit", "--bandwidth", "512KiB/s");
            Path share = folder.resolve("shares/later/notes");
            write(share, "later/", 16, Size.LARGE, OLD);
            importAll(share);
            compare("writes that wait for the second site");
            for (DashboardSite either : List.of(site, secondary)) {
                await("the lag", () -> {
                    assertThat(either.text("/sites")).containsPattern("notes \\S+ s behind");
                    assertThat(either.succeed("site", "status")).contains("s behind");
                });
            }
            assertThat(site.text("/protection"))
                    .containsPattern("The writes of the last .{1,20}, which site paris lacks");

            site.succeed("site", "limit", "--bandwidth", "none");
            await("the end of the lag", () -> {
                assertThat(secondary.text("/sites")).contains("notes up to date");
                assertThat(secondary.text("/usage")).contains(" in 18 objects");
            });
            String _ = site.post("/sites/buckets/remove", Map.of("selected", "notes"));
            await("the end of replication", () -> {
                assertThat(site.text("/sites")).contains("No bucket is replicated");
                assertThat(site.text("/protection")).contains("notes Unprotected", "All that is not tiered");
            });
        }
    }

    /** Objects that were neither tiered nor small enough for the backup are listed, but are on no disk. */
    private void restoreWithoutTheDisks() throws Exception {
        site.succeed("backup", "create", "--to", "cold");
        long lost = DisasterScenario.answer(CommandRun.of("backup", "restore", "--read-only", "--from", "cold",
                "--type", "directory", "--path", folder.resolve("cold"), "--recovery-key", folder.resolve("recovery"),
                "--data", folder.resolve("restored"), "--yes", "--json")).lostBytes();
        long local = sum("", object -> !object.tiered) - lost;
        assertThat(lost).isPositive();
        try (var restored = new DashboardSite(folder.resolve("restored"))) {
            await("a restore", () -> {
                assertThat(restored.call(ClusterCalls.status()).bytesHere()).isEqualTo(local);
                for (String page : List.of("/", "/usage")) {
                    assertThat(restored.text(page)).contains("Local " + Words.size(local), "Lost " + Words.size(lost));
                }
                assertThat(restored.succeed("bucket", "usage")).contains("LOST");
            });
            String[] largest = objects.entrySet().stream().filter(object -> !object.getValue().tiered)
                    .max(Comparator.comparingLong(object -> object.getValue().bytes)).orElseThrow().getKey()
                    .split("/", 2);
            for (String page : List.of("/rows?prefix=", "/object?key=")) {
                assertThat(restored.text("/objects/" + largest[0] + page + largest[1])).contains(" Lost ")
                        .doesNotContain(" Local ");
            }
            assertThat(restored.text("/objects/" + largest[0] + "/rows")).contains(" Lost ");
        }
    }

    private void loseThePacks() throws Exception {
        awaitText("/targets", "cold In service");
        try (Stream<Path> files = LiveFolder.walk(folder.resolve("cold"))) {
            List<Path> packs = files.filter(file -> file.toString().contains(".pack") && Files.isRegularFile(file))
                    .toList();
            assertThat(packs).isNotEmpty();
            for (Path pack : packs) {
                Files.delete(pack);
            }
        }
        String _ = site.post("/targets/cold/audit", Map.of());
        await("the lost packs", () -> {
            assertThat(site.text("/targets")).contains("cold Needs attention");
            assertThat(site.html("/targets")).containsPattern("Last audit</dt>.*?</dd><dd class=\"alarm\">");
            assertThat(site.succeed("target", "list")).containsIgnoringWhitespaces("critical alarm");
        });
    }

    private void awaitText(String path, String... texts) throws Exception {
        await(path, () -> assertThat(site.text(path)).contains(texts));
    }

    private void compare(String step) throws Exception {
        await(step, this::assertFigures);
    }

    private void assertFigures() throws Exception {
        long local = sum("", object -> !object.tiered);
        long tiered = sum("", Stored::tiered);
        String places = "Local " + Words.size(local) + (tiered == 0 ? "" : " cold " + Words.size(tiered));
        String all = Words.size(local + tiered);
        String count = Words.count(objects.size(), "object");

        assertThat(site.call(ClusterCalls.status()).bytesHere()).isEqualTo(local);
        awaitText("/usage", all + " in " + count, places);
        awaitText("/", "Stored " + all + " " + count, places);
        if (freedBytes + quarantinedBytes > 0) {
            assertThat(site.text("/offload?step=put-back")).contains("Space freed " + Words.size(freedBytes),
                    "In quarantine " + Words.size(quarantinedBytes));
        }
    }

    private long sum(String prefix, Predicate<Stored> which) {
        return objects.entrySet().stream().filter(object -> object.getKey().startsWith(prefix))
                .map(Map.Entry::getValue).filter(which).mapToLong(Stored::bytes).sum();
    }

    /** Figures are counted in the background, so each may take some seconds to become true. */
    private static void await(String step, Step assertions) throws Exception {
        long deadline = System.nanoTime() + Duration.ofMinutes(2).toNanos();
        while (true) {
            try {
                assertions.run();
                return;
            } catch (AssertionError | AdminClient.RefusedException e) {
                if (System.nanoTime() > deadline) {
                    throw new AssertionError("seed " + SEED + ", " + step + ": " + e.getMessage(), e);
                }
                Thread.sleep(200);
            }
        }
    }

    private void importAll(Path share) throws IOException {
        site.succeed("bucket", "import", share, share.getFileName(), "--yes", "--wait");
        record(share, false);
    }

    private void record(Path share, boolean tiered) throws IOException {
        try (Stream<Path> files = LiveFolder.walk(share)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                objects.putIfAbsent(share.getParent().relativize(file).toString(),
                        new Stored(Files.size(file), tiered));
            }
        }
    }

    private enum Size {
        TINY(100, 1000), ANY(1000, 200_000), EQUAL(50_000, 50_000), LARGE(2_000_000, 3_000_000);

        private final int least;
        private final int most;

        Size(int least, int most) {
            this.least = least;
            this.most = most;
        }
    }

    private void write(Path share, String prefix, int count, Size size, FileTime time) throws IOException {
        Files.createDirectories(share.resolve(prefix));
        for (int number = 1; number <= count; number++) {
            byte[] content = new byte[random.nextInt(size.least, size.most + 1)];
            random.nextBytes(content);
            Files.getFileAttributeView(Files.write(share.resolve(prefix + "%03d".formatted(number)), content),
                    BasicFileAttributeView.class).setTimes(time, time, null);
        }
    }

    private void applyPolicy(String bucket, String body) throws IOException {
        site.succeed("policy", "apply", Files.writeString(folder.resolve("policy.yaml"), policy(bucket, body)),
                "--yes");
    }

    private static String policy(String bucket, String body) {
        return """
                apiVersion: spillway/v1
                policy: %1$s
                applies: { account: default, containers: [%1$s] }
                """.formatted(bucket) + body;
    }
}
