package io.spillway.appliance.command;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;

import io.spillway.appliance.wiring.TierOnDisk;
import io.spillway.cli.common.ExitCode;
import io.spillway.cluster.datadirectory.NodeIdentity;
import org.junit.jupiter.api.Test;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

class PackExtractTest extends DisasterScenario {
    private CommandRun extract(String target, String into, Object... more) {
        List<Object> words = new ArrayList<>(List.of("target", "extract", "--from", target, "--type", "directory",
                "--path", folder.resolve(target), "--to", folder.resolve(into)));
        words.addAll(List.of(more));
        return CommandRun.of(words.toArray());
    }

    @Test
    void encryptedPacksGiveEveryVersionUnderASafeName() throws Exception {
        TierOnDisk node = start("a");
        addTarget(node, "cold", "encryption", "on");
        node.createBucket("docs");
        node.keepVersions("docs");
        for (String key : List.of("a/b", "a/b", "a/b/c", "../../../../escape")) {
            tier(node, "docs", key, "cold");
        }
        node.close();
        for (Path backup : files("cold", "/backups/")) {
            Files.delete(backup);
        }

        assertThat(extract("cold", "out").err()).contains("--recovery-key");
        CommandRun run = extract("cold", "out", "--recovery-key", folder.resolve("recovery"));

        assertThat(run.code()).as(run.err()).isEqualTo(ExitCode.DONE);
        assertThat(run.out()).contains("salvaged 4 files");
        List<String> label = Files.readAllLines(folder.resolve("out/SALVAGE.txt"));
        assertThat(label.getFirst()).startsWith("This is salvage.");
        assertThat(label.subList(3, label.size())).hasSize(4).anyMatch(line -> line.startsWith("unnamed/"))
                .allSatisfy(line -> assertThat(folder.resolve("out/" + line.substring(0, line.indexOf('\t'))))
                        .hasBinaryContent(content(line.substring(line.lastIndexOf("/docs/") + "/docs/".length()))));
        assertThat(folder.resolve("escape")).doesNotExist();
        assertThat(extract("cold", "out", "--recovery-key", folder.resolve("recovery")).err()).contains("not empty");
    }

    @Test
    void aDamagedPackLeavesNoFileAndCostsNoOther() throws Exception {
        TierOnDisk node = TierOnDisk.open(folder.resolve("a"), NodeIdentity.fresh(Clock.systemUTC()), Clock.systemUTC(),
                1 << 20);
        byte[] text = "compressible ".repeat(200_000).getBytes(UTF_8);
        try (node) {
            addTarget(node, "cold", "encryption", "off");
            tier(node, "docs", "damaged", "cold");
            Path pack = files("cold", ".pack.object").getFirst();
            tier(node, "docs", "plain", "cold");
            tier(node, "docs", "text", text, "cold");
            byte[] bytes = Files.readAllBytes(pack);
            bytes[bytes.length / 2] ^= 1;
            Files.write(pack, bytes);
        }
        assertThat(files("cold", ".pack.object")).allMatch(pack -> pack.toFile().length() < text.length / 4);

        CommandRun run = extract("cold", "out");

        assertThat(run.code()).as(run.err()).isEqualTo(ExitCode.PARTLY);
        assertThat(run.out()).contains("not extracted: default/docs/damaged");
        assertThat(files("out", "")).hasSize(3);
        assertThat(folder.resolve("out/newest/default/docs/plain")).hasBinaryContent(content("plain"));
        assertThat(folder.resolve("out/newest/default/docs/text")).hasBinaryContent(text);
        assertThat(extract("cold", "none", "no/such").err()).contains("has no pack");
    }

    @Test
    void theHelpLeavesOutOptionsForWriting() {
        assertThat(CommandRun.of("target", "extract", "--help").out()).contains("--endpoint")
                .doesNotContain("--pack-size");
    }
}
