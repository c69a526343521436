package io.spillway.system.cluster;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;

import io.spillway.system.appliance.Bucket;
import io.spillway.system.appliance.Poll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;

@Tag("faults")
class SilentNodeIT {
    @Test
    void garbageIsCollectedWhileANodeIsSilent(@TempDir Path folder) throws Exception {
        try (Nodes nodes = Nodes.start(folder, 3); Bucket bucket = nodes.bucket(0, "garbage")) {
            bucket.create();
            List<String> keys = IntStream.range(0, 20).mapToObj(i -> "key-" + i).toList();
            keys.forEach(key -> bucket.put(key, new byte[64 << 10]));
            assertThat(nodes.chunks(0)).isNotEmpty();
            nodes.node(2).freeze();
            keys.forEach(bucket::delete);
            Poll.awaitThat("the removal of the chunks", Duration.ofMinutes(2),
                    () -> nodes.chunks(0).isEmpty() && nodes.chunks(1).isEmpty());
        }
    }
}
