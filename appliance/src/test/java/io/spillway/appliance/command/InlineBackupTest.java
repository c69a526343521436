package io.spillway.appliance.command;

import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;

import io.spillway.appliance.wiring.TierOnDisk;
import io.spillway.tier.pack.CompressedFile;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class InlineBackupTest extends DisasterScenario {
    private TierOnDisk node;

    @BeforeEach
    void startWithAPlainTarget() throws Exception {
        node = start("old");
        addTarget(node, "cold", "encryption", "off");
        node.createBucket("docs");
    }

    private static byte[] small(String key) {
        return ("the text of " + key + ".").repeat(300).getBytes(StandardCharsets.US_ASCII);
    }

    private void put(String... keys) throws Exception {
        for (String key : keys) {
            node.put("docs", key, small(key));
        }
    }

    private boolean isInTarget(String key) throws Exception {
        for (Path file : files("cold", "/backups/")) {
            // A folder target appends a trailer of 40 bytes to each object.
            byte[] stored = Files.readAllBytes(file);
            try (InputStream plain = CompressedFile
                    .decompress(new ByteArrayInputStream(stored, 0, stored.length - 40))) {
                if (new String(plain.readAllBytes(), StandardCharsets.ISO_8859_1)
                        .contains("the text of " + key + ".")) {
                    return true;
                }
            }
        }
        return false;
    }

    @Test
    void fullAndIncrementalBackupsHoldInlineObjectsUnlessARuleHoldsThem() throws Exception {
        rule(node, "docs", "object.key.startsWith(\"held\")", "hold: {}");
        node.keepVersions("docs");
        put(IntStream.range(0, 250).mapToObj(i -> "free-" + i).toArray(String[]::new));
        put("held-1", "held-1");
        backUp(node, "cold");
        put("held-2", "later");
        backUp(node, "cold");

        assertThat(answer(restore("cold", "--rehearse")).lostObjects()).isEqualTo(3);
        assertThat(files("cold", ".after-")).hasSize(1);
        assertThat(isInTarget("later")).isTrue();
        assertThat(isInTarget("held-1") || isInTarget("held-2")).isFalse();

        rule(node, "docs", "object.age > days(100)", "tier: cold");
        backUp(node, "cold");
        put("last");
        backUp(node, "cold");
        CommandRun run = restore("cold");

        assertThat(answer(run).problems()).isEmpty();
        TierOnDisk restored = start(run);
        for (String key : List.of("free-7", "held-1", "held-2", "last")) {
            assertThat(restored.read("docs", key)).isEqualTo(small(key));
        }
    }

    @Test
    void besideAnEncryptedTargetAPlainOneGetsNoneAndTheRestoreCombinesBoth() throws Exception {
        addTarget(node, "safe", "encryption", "on");
        put("index");
        backUp(node, "safe");
        tier(node, "docs", "large", "cold");

        CommandRun run = restore("cold");

        assertThat(isInTarget("index")).isFalse();
        assertThat(answer(run).problems()).isEmpty();
        TierOnDisk restored = start(run);
        assertThat(restored.read("docs", "index")).isEqualTo(small("index"));
        assertThat(restored.read("docs", "large")).isEqualTo(content("large"));
    }

    @Test
    void aDeletedObjectLeavesTheBackupsOfABucketThatNeverChangesAgain() throws Exception {
        put(IntStream.range(0, 250).mapToObj(i -> "free-" + i).toArray(String[]::new));
        backUp(node, "cold");
        node.delete("docs", "free-1");
        backUp(node, "cold");
        assertThat(isInTarget("free-1")).isTrue();

        for (int month = 0; month < 2; month++) {
            ahead = ahead.plusDays(31);
            node.createBucket("other-" + month);
            backUp(node, "cold");
        }

        assertThat(isInTarget("free-1")).isFalse();
        assertThat(isInTarget("free-2")).isTrue();
    }

    @Test
    void anOlderBackupInTheSameTargetSuppliesWhatTheNewestLeavesOut() throws Exception {
        put("index");
        backUp(node, "cold");
        rule(node, "docs", "object.key.startsWith(\"index\")", "hold: {}");
        ahead = ahead.plusDays(1);
        put("later");
        backUp(node, "cold");
        node.close();

        CommandRun run = restore("cold");

        assertThat(answer(run).problems()).isEmpty();
        assertThat(start(run).read("docs", "index")).isEqualTo(small("index"));
    }
}
