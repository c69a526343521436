package io.spillway.appliance.command;

import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

import io.spillway.appliance.wiring.TierOnDisk;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

/** Isolated, because it reads the process's meter of restores. */
@Isolated
class HeldObjectRestoreTest extends DisasterScenario {
    private static final Pattern MOVED = Pattern.compile("moved ([0-9.]+) (KiB|MiB)");

    private TierOnDisk node;

    private void start() throws Exception {
        node = start("old");
        addUncompressedTarget("cold", "off");
        node.createBucket("docs");
    }

    /** The tests count downloads by their bytes, so all backups must have one size. */
    private void addUncompressedTarget(String name, String encryption) throws Exception {
        addTarget(node, name, Map.of("encryption", encryption, "compression", "off"));
    }

    private void put(String key) throws Exception {
        node.put("docs", key, key.getBytes(StandardCharsets.US_ASCII));
    }

    /** Makes backups that are all retained. */
    private void backUpForDays(int days) throws Exception {
        for (int day = 0; day < days; day++) {
            ahead = ahead.plusDays(1);
            put("day-" + ahead.toDays());
            backUp(node, "cold");
        }
    }

    /** Rehearses a restore, and returns how many backups of the bucket it has downloaded. */
    private long countDownloads(int lostObjects) throws Exception {
        Path data = folder.resolve("rehearsal");
        List<Object> words = new ArrayList<>(
                List.of("backup", "restore", "--rehearse", "--from", "cold", "--type", "directory",
                        "--path", folder.resolve("cold"), "--data", data));
        if (Files.exists(folder.resolve("recovery"))) {
            words.addAll(List.of("--recovery-key", folder.resolve("recovery")));
        }
        MatchResult moved = MOVED.matcher(CommandRun.of(words.toArray()).out()).results().findFirst().orElseThrow();
        assertThat(Files.readAllLines(data.resolve("lost-objects.jsonl"))).hasSize(lostObjects);
        long bytes = (long) (Double.parseDouble(moved.group(1)) * (moved.group(2).equals("KiB") ? 1 << 10 : 1 << 20));
        return bytes / Files.size(files("cold", "/backups/").getFirst());
    }

    @ParameterizedTest
    @ValueSource(strings = {"object.key.endsWith(\".md\")", "object.extension == \"md\" && object.age < days(90)"})
    void backupsThatWereMadeUnderTheSameHoldAreNotRead(String condition) throws Exception {
        start();
        rule(node, "docs", condition, "hold: {}");
        put("readme.md");
        backUpForDays(4);

        assertThat(countDownloads(1)).isEqualTo(1);
    }

    @Test
    void ofTheBackupsBeforeAHoldOnlyTheLastIsRead() throws Exception {
        start();
        put("early.md");
        backUpForDays(2);
        rule(node, "docs", "object.key.endsWith(\".md\")", "hold: {}");
        put("late.md");
        backUpForDays(3);

        assertThat(countDownloads(1)).isEqualTo(2);
    }

    @Test
    void anObjectThatItsAgeHoldsComesFromABackupOfItsYouth() throws Exception {
        start();
        rule(node, "docs", "object.key.endsWith(\".md\") && object.age > days(2)", "hold: {}");
        put("readme.md");
        backUpForDays(4);

        assertThat(start(restore("cold")).read("docs", "readme.md")).asString().isEqualTo("readme.md");
    }

    @Test
    void plainBackupsBesideAnEncryptedTargetAreNotSearched() throws Exception {
        start();
        addUncompressedTarget("safe", "on");
        put("index");
        backUp(node, "safe");
        backUpForDays(4);

        assertThat(countDownloads(4)).isEqualTo(2);
    }
}
