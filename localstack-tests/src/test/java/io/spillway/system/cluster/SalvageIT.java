package io.spillway.system.cluster;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.Stream;

import io.spillway.system.appliance.Bucket;
import io.spillway.system.appliance.Poll;
import io.spillway.system.command.CommandProcess;
import io.spillway.system.command.SuppliedKey;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;

/** A cluster of several groups loses the file of an encrypted, erasure-coded bucket everywhere, and one node its chunks. */
@Tag("faults")
class SalvageIT {
    private static final int NODES = 4;
    private static final int PART = 5 << 20;

    @TempDir
    Path folder;
    private final Map<String, byte[]> objects = new TreeMap<>();

    private byte[] body(String key, int length) {
        byte[] body = new byte[length];
        new SplittableRandom(key.hashCode()).nextBytes(body);
        objects.put(key, body);
        return body;
    }

    private void write(Bucket bucket, String prefix) {
        bucket.put(prefix + "-copies", body(prefix + "-copies", 20_000));
        bucket.put(prefix + "-coded", body(prefix + "-coded", 2_700_001));
        byte[] parts = body(prefix + "-parts", PART + 600_000);
        bucket.putInParts(prefix + "-parts",
                List.of(Arrays.copyOf(parts, PART), Arrays.copyOfRange(parts, PART, parts.length)));
    }

    /** Repeats the command while the cluster settles. */
    private static void await(Nodes nodes, String expected, Object... words) throws Exception {
        List<CommandProcess> runs = new ArrayList<>();
        Poll.until(Duration.ofMinutes(1), () -> {
            runs.add(CommandProcess
                    .within(Stream.concat(Stream.of(words), Stream.of("--data", nodes.data(1))).toArray()));
            return Optional.of(runs.getLast()).filter(run -> run.out().replaceAll("\\s+", " ").contains(expected));
        }, () -> true);
        assertThat(runs.getLast().out()).as("%s", runs.getLast()).containsIgnoringWhitespaces(expected);
    }

    @Test
    void everyObjectWithChunksComesBack() throws Exception {
        try (Nodes nodes = Nodes.start(folder, NODES, "storage-policies.coded=erasure(2+1)",
                "storage-policy.default=coded",
                "encryption.always=yes");
                Bucket lost = nodes.bucket(0, "photos");
                Bucket salvaged = nodes.bucket(3, "photos-salvaged")) {
            nodes.spillway(0, "target", "add", "cold", "--recovery-key", SuppliedKey.FILE, "--type", "directory",
                    "--encryption", "on", "--path",
                    Files.createDirectory(folder.resolve("cold")).toString());
            lost.create();
            for (int i = 0; i < 150; i++) {
                lost.put("inline-" + i, new byte[8000]);
            }
            await(nodes, "target cold: ", "backup", "create", "--to", "cold");
            write(lost, "before");
            await(nodes, "1 bucket sent", "backup", "create", "--to", "cold");
            assertThat(files("**/cold/**.after-*")).isNotEmpty();
            write(lost, "after");
            for (int i = 0; i < NODES; i++) {
                nodes.node(i).stop();
            }
            for (Path file : Stream.concat(files("**/containers/*/*").stream(), nodes.chunks(2).stream()).toList()) {
                Files.delete(file);
            }
            List<Path> chunks = nodes.chunks(0);
            nodes.restartAll();

            await(nodes, "done, 153 restored, 2 rebuilt, 1 doubtful", "bucket", "salvage", "photos");
            assertThat(nodes.chunks(0)).containsAll(chunks);
            await(nodes, "salvage photos --discard", "status", "--json");
            await(nodes, "Check bucket photos-salvaged, then run: spillway bucket salvage photos --discard", "bucket",
                    "salvage");
            await(nodes, "discarded", "bucket", "salvage", "photos", "--discard", "--yes");

            assertThat(nodes.chunks(0)).doesNotContainAnyElementsOf(chunks);
            objects.forEach((key, body) -> assertThat(salvaged.read(key).orElseThrow()).as(key).isEqualTo(body));
            lost.create();
            assertThat(lost.keys()).isEmpty();
        }
    }

    private List<Path> files(String glob) throws IOException {
        try (Stream<Path> all = Files.walk(folder)) {
            return all.filter(folder.getFileSystem().getPathMatcher("glob:" + glob)::matches).toList();
        }
    }
}
