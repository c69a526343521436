package io.spillway.system.thrasher;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

import com.fasterxml.jackson.databind.JsonNode;
import io.spillway.system.appliance.PackagedAppliance;
import io.spillway.system.appliance.Poll;
import io.spillway.system.command.CommandProcess;
import io.spillway.system.function.CommandLine;

import static org.assertj.core.api.Assertions.assertThat;

/** Offloads a share, frees it and puts it back, while its users work and the nodes are killed. */
final class ShareActions {
    static final List<Action> ALL = List
            .of(new Action("offload-share", 6, on -> on.has(Plan.Feature.SHARES) && on.isUpgraded()
                    && on.build.equals(PackagedAppliance.lib().toAbsolutePath()), ShareActions::run));

    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final int FILES = ModelShare.FOLDERS.size() * ModelShare.FILES_PER_FOLDER;

    private enum Stage {
        OFFLOAD, QUARANTINE, GRACE, DELETION, PUT_BACK
    }

    private record Disturbance(String name, Stage stage, Action.Body body) {}

    private final Deployment on;
    private final ModelShare share;
    private final String bucket;
    private final Deployment.Target target;
    private final List<Disturbance> disturbances = new ArrayList<>();

    private ShareActions(Deployment on, ModelShare share, String bucket) {
        this.on = on;
        this.share = share;
        this.bucket = bucket;
        // A folder that is renamed before its offload has other keys, which the model does not follow.
        List<Stage> stages = List.of(Stage.QUARANTINE, Stage.QUARANTINE, Stage.GRACE, Stage.DELETION);
        disturbances.add(new Disturbance("open a file", Stage.OFFLOAD, _ -> share.openWriter()));
        disturbances.add(new Disturbance("open a file", Stage.QUARANTINE, _ -> share.openWriter()));
        disturbances.add(new Disturbance("save a file", on.any(stages), _ -> share.saveByRename()));
        disturbances.add(new Disturbance("rename a folder", on.any(stages), _ -> share.renameFolder()));
        disturbances.add(new Disturbance("swap in a link", on.any(stages), _ -> {
            // The put-back is to meet the link, so the folder must have lost a file.
            Poll.awaitThat("the first move of the folder", TIMEOUT,
                    () -> !Files.exists(share.root.resolve("swapped/0")));
            share.swapInLink();
        }));
        for (Stage stage : Stage.values()) {
            if (on.random.nextBoolean()) {
                disturbances.add(new Disturbance("kill all nodes", stage, NodeFaults::killAll));
            }
        }
        target = on.any(on.targetsOf(Site.DEFAULT));
    }

    private static void run(Deployment on) throws Exception {
        String bucket = on.newName("share");
        try (var share = new ModelShare(on.folder.toRealPath().resolve(bucket), new Random(on.random.nextLong()))) {
            var steps = new ShareActions(on, share, bucket);
            steps.offload();
            steps.free();
            steps.putBack();
        }
    }

    private String location() {
        return bucket + "/" + ModelBucket.COLD;
    }

    private void offload() throws Exception {
        Tenant tenant = on.tenants.getFirst();
        on.applyPolicy(on.primary, tenant, bucket, bucket, "tier: " + target.name());
        String id = ask("bucket offload --yes --rate 4MB --account", tenant.account, share.root, location())
                .get("transfer").asText();
        int bytes = on.random.nextInt(7_000_000);
        Unavailable.await("the offload", () -> on.primary.request("GET", "/v1/transfers/" + id),
                job -> job.at("/progress/done/bytes").asLong() > bytes);
        disturb(Stage.OFFLOAD);
        awaitTransfer(id, 0);
        share.rewriteOldFiles();
        awaitTransfer(ask("bucket offload --yes --account", tenant.account, share.root, location()).get("transfer")
                .asText(), 0);
    }

    private void free() throws Exception {
        for (Site.Node node : on.primary.nodes) {
            CommandLine.of(node.data).done("node folder add --free", share.root);
        }
        String id = ask(
                "bucket free-source --yes --grace 2s --idle 0s --accept hidden-attributes,access-times --rehearsal",
                Restores.rehearse(on, target), share.root,
                location()).get("id").asText();
        int moved = 1 + on.random.nextInt(FILES / 2);
        awaitFiles(id, () -> share.countIn(share.root) <= FILES - moved);
        disturb(Stage.QUARANTINE);

        // Folders leave concurrently, and the files of each in order.
        awaitFiles(id, () -> !Files.exists(share.root.resolve("wanted/9"))
                && !Files.exists(share.root.resolve("quiet/9")));
        Path quarantine = share.root.resolve(".spillway-quarantine", id);
        disturb(Stage.GRACE);
        String early = startPutBack("wanted");
        Path watched = quarantine.resolve("quiet/" + on.random.nextInt(ModelShare.FILES_PER_FOLDER));
        awaitFiles(id, () -> !Files.exists(watched));
        disturb(Stage.DELETION);

        JsonNode job = Unavailable.await("the deletion",
                () -> ask("job show", id),
                now -> List.of("done", "failed").contains(now.get("state").asText()));
        on.note(job.toString());
        awaitTransfer(early, 0);
        assertThat(share.root.resolve("quiet").toFile().list()).containsExactly("ARCHIVED-BY-SPILLWAY.txt");
        assertThat(job.get("state").asText()).as("only a file that stays in the quarantine fails the job")
                .isEqualTo(share.countIn(quarantine) == 0 ? "done" : "failed");
        assertThat(Unavailable.await("the ledger",
                () -> on.primary.attempt(Site.DEFAULT, "bucket ledger list", location() + "quiet"),
                command -> command.code() == 0).out().lines()).hasSize(ModelShare.FILES_PER_FOLDER);
        share.writeThroughOpenFiles();
        Path export = share.root.resolveSibling("export");
        ask("bucket export --yes --wait", location(), export);
        share.assertNothingIsLost(export);
    }

    private void putBack() throws Exception {
        long before = share.countIn(share.root);
        int returned = on.random.nextInt(ModelShare.FILES_PER_FOLDER);
        String id = startPutBack(".");
        awaitFiles(id, () -> share.countIn(share.root) > before + returned);
        disturb(Stage.PUT_BACK);
        // The files behind the link cannot return, which the exit code has to say.
        awaitTransfer(id, 4);
        share.removeLink();
        awaitTransfer(startPutBack("swapped"), 0);
        share.assertAllAreInPlace();
    }

    private String startPutBack(String path) throws Exception {
        return ask("bucket put-back --yes --rate 4MB", location(), share.root, path).get("transfer").asText();
    }

    private void disturb(Stage stage) throws Exception {
        for (Disturbance action : disturbances) {
            if (action.stage == stage) {
                on.note("%s: %s, with %d files in place".formatted(stage, action.name, share.countIn(share.root)));
                action.body.run(on);
            }
        }
    }

    /** Polls every millisecond, because a job renames or deletes the files of a folder within milliseconds. */
    private void awaitFiles(String job, BooleanSupplier reached) throws Exception {
        long begun = System.nanoTime();
        while (!reached.getAsBoolean()) {
            if (System.nanoTime() - begun > TIMEOUT.toNanos()) {
                throw new AssertionError(
                        "the files did not move: " + on.primary.attempt(Site.DEFAULT, "job show", job));
            }
            LockSupport.parkNanos(1_000_000);
        }
    }

    private void awaitTransfer(String id, int exitCode) throws Exception {
        CommandProcess ended = Unavailable.await("transfer " + id,
                () -> on.primary.attempt(Site.DEFAULT, "job wait", id),
                command -> command.code() == 0 || command.code() == 4);
        assertThat(ended.code()).as("%s", ended).isEqualTo(exitCode);
    }

    private JsonNode ask(String words, Object... more) throws Exception {
        return on.primary.json(Site.DEFAULT, words, more);
    }
}
