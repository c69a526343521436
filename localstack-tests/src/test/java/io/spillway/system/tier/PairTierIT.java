package io.spillway.system.tier;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import io.spillway.cluster.api.LiveFolder;
import io.spillway.system.appliance.Poll;
import io.spillway.system.command.CommandProcess;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

/** A rule keeps copies in two folders, of which one is encrypted: either of them is enough. */
@Tag("faults")
class PairTierIT extends TierScenario {
    private static final String PACK = ".pack.object";

    private final Map<String, byte[]> put = new TreeMap<>();

    private Path place(String target) {
        return folder.resolve(target);
    }

    @Override
    List<String> place() {
        return List.of("--type", "directory", "--path", place("cold").toString(), "--encryption", "on");
    }

    /** An upload that takes longer is given up, and on a busy machine the film takes more than a second. */
    @Override
    List<String> haste() {
        return super.haste().stream().map(setting -> setting.replace("max-upload-time=1s", "max-upload-time=10s"))
                .toList();
    }

    @Override
    List<String> inTarget() throws Exception {
        return packsIn("cold").stream().map(Path::toString).toList();
    }

    private List<Path> packsIn(String target) throws Exception {
        try (Stream<Path> files = LiveFolder.walk(place(target))) {
            return files.filter(file -> file.toString().endsWith(PACK)).map(place(target)::relativize).sorted()
                    .toList();
        }
    }

    private void away(String target) throws Exception {
        Files.move(place(target), folder.resolve("away-" + target));
    }

    private void back(String target) throws Exception {
        Files.move(folder.resolve("away-" + target), place(target));
    }

    private void tierToBoth() throws Exception {
        for (int i = 0; i < 20; i++) {
            put.put("small-%02d".formatted(i), random(10_000 + i, i));
        }
        put.put("film.mov", random(20 * MIB + 12_345, 100));
        put.forEach(this::put);
        addTarget();
        done(spillway("target", "add", "near", "--encryption", "off", "--type", "directory", "--path", place("near")));
        done(spillway("policy", "apply", policy("{ tier: [near, cold] }"), "--yes"));
        done(spillway("policy", "run", "archive", "--at", inAMonth(), "--wait"));
        Poll.awaitThat("removal of the local chunks", PATIENCE, () -> quietly(this::localChunks) == 0);
        assertThat(packsIn("near")).isNotEmpty().isEqualTo(packsIn("cold"));
    }

    private void everythingReads() {
        put.forEach((key, body) -> assertThat(get(key)).as(key).isEqualTo(body));
        byte[] film = put.get("film.mov");
        range("film.mov", film, MIB - 7, MIB + 7);
        range("film.mov", film, film.length - 5, film.length - 1);
        range("small-03", put.get("small-03"), 5000, 5001);
    }

    @Test
    void eitherTargetIsEnoughAndRepairsTheOther() throws Exception {
        tierToBoth();
        assertThat(head("film.mov").storageClassAsString()).isEqualTo("cold+near");
        assertThat(spillway("object", "explain", BUCKET + "/film.mov").out()).contains("tier to cold+near", "released",
                "target cold", "target near").doesNotContainPattern("[0-9a-f]{32}\\+[0-9a-f]{32}");
        assertThat(spillway("target", "remove", "near").err()).contains("policy archive",
                "21 objects have one of two copies there");
        assertThat(spillway("target", "evacuate", "near", "--to", "cold").err())
                .contains("21 objects have a copy in each of the two", "Name a third target");
        assertThat(spillway("target", "limit", "cold+near", "--bandwidth", "5MiB/s").err())
                .contains("cold+near is a pair of targets", "name cold or near");
        assertThat(spillway("target", "audit", "cold+near").err()).contains("is a pair of targets");
        assertThat(spillway("target", "add", "a+b", "--encryption", "off", "--type", "directory", "--path", place("x"))
                .err())
                .contains("cannot name a target");

        away("near");
        everythingReads();
        put("later", random(100_000, 7));
        done(spillway("policy", "run", "archive", "--at", inAMonth()));
        Poll.awaitThat("an alarm", PATIENCE, () -> {
            try {
                return spillway("object", "explain", BUCKET + "/later").out().replaceAll("\\s+", " ")
                        .contains("near is paused");
            } catch (Exception e) {
                throw new IllegalStateException(e);
            }
        });
        assertThat(head("later").storageClass()).isNull();

        back("near");
        List<Path> packs = packsIn("near");
        Files.delete(place("near").resolve(packs.getFirst()));
        CommandProcess audit = spillway("target", "audit", "near");
        done(audit);
        assertThat(audit.out()).contains("1 object was missing or altered in one target of a pair");
        assertThat(packsIn("near")).containsAll(packs);
        assertThat(spillway("status").out()).contains("objects repaired in target near");
        away("cold");
        everythingReads();
        back("cold");

        // The folder is lost for good, and recreated as docs/operations/recovery.md says.
        away("near");
        Matcher id = Pattern.compile("identity file with ([0-9a-f-]{36})")
                .matcher(spillway("target", "probe", "near").out().replaceAll("\\s+", " "));
        assertThat(id.find()).isTrue();
        Files.createDirectories(place("near").resolve(".spillway/uploads"));
        Files.writeString(place("near").resolve(".spillway/identity"), id.group(1) + "\n");
        done(spillway("target", "take-over", "near", "--yes"));
        done(spillway("target", "audit", "near"));
        assertThat(packsIn("near")).containsAll(packs);
        away("cold");
        everythingReads();
        back("cold");
    }

    @Test
    void oneOfTheCopiesMovesToAnotherTarget() throws Exception {
        tierToBoth();
        List<Path> packs = packsIn("cold");
        done(spillway("target", "add", "third", "--encryption", "off", "--type", "directory", "--path", place("third"),
                "--pack-size",
                "1MiB"));
        CommandProcess moved = spillway("target", "evacuate", "near", "--to", "third", "--yes", "--wait");
        done(moved);
        assertThat(moved.out().replaceAll("\\s+", " ")).contains("nothing is read from target near any more",
                "change the rules and protection that name it: policy archive");

        // A copy that was interrupted on its way is sent anew, to both.
        List<Path> copies = packsIn("third");
        assertThat(copies).hasSameSizeAs(packs);
        assertThat(packsIn("cold")).as("the other copies").containsAll(copies);
        assertThat(head("film.mov").storageClassAsString()).isEqualTo("cold+third");
        away("near");
        away("cold");
        everythingReads();
        back("cold");
        away("third");
        everythingReads();
        back("third");
        back("near");
        done(spillway("policy", "apply", policy("{ tier: [third, cold] }"), "--yes"));
        Poll.awaitThat("the end of the old copies", PATIENCE, () -> quietly(() -> packsIn("near").size()) == 0);
        CommandProcess run = spillway("policy", "run", "archive", "--at", inAMonth(), "--wait");
        done(run);
        assertThat(packsIn("third")).as("nothing moves again").isEqualTo(copies);
        Poll.awaitThat("the last notes", PATIENCE,
                () -> quietly(() -> spillway("target", "remove", "near").code()) == 0);
    }

    /** Nothing is left but one of the folders. */
    @ParameterizedTest
    @ValueSource(strings = {"near", "cold"})
    void aLostNodeIsRestoredFromEither(String left) throws Exception {
        tierToBoth();
        client.close();
        process().kill();
        appliance.close();
        Files.move(data, folder.resolve("lost"));
        away(left.equals("near") ? "cold" : "near");

        CommandProcess restored = spillway("backup", "restore", "--yes", "--from", left, "--type", "directory",
                "--path",
                place(left), "--recovery-key", folder.resolve(RECOVERY_KEY));
        assertThat(restored.code()).as(restored.err() + restored.out()).isIn(0, 4);
        serve();
        everythingReads();
    }
}
