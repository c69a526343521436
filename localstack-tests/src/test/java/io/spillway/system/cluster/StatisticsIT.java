package io.spillway.system.cluster;

import java.nio.file.Path;
import java.time.Duration;
import java.util.regex.Pattern;

import io.spillway.system.appliance.Bucket;
import io.spillway.system.appliance.Poll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("faults")
class StatisticsIT {
    @Test
    void aFollowersTrafficIsRecordedAndOutlivesTheLeader(@TempDir Path folder) throws Exception {
        try (Nodes nodes = Nodes.start(folder, 3)) {
            int leader = nodes.leader(0);
            int follower = (leader + 1) % 3;
            try (Bucket bucket = nodes.bucket(follower, "busy")) {
                bucket.create();
                bucket.put("key", new byte[20 << 20]);
            }
            Poll.awaitThat("the upload, and a minute of samples after it", Duration.ofMinutes(3),
                    () -> sinceUpload(nodes, follower) > 7);
            nodes.node(leader).kill();
            Poll.awaitThat("the new leader's samples after the upload", Duration.ofMinutes(3),
                    () -> sinceUpload(nodes, follower) > 8);
        }
    }

    private static long sinceUpload(Nodes nodes, int asked) {
        return Pattern.compile("\"receivedBytes\":([^,]+)").matcher(nodes.spillway(asked, "cluster", "stats", "--json"))
                .results()
                .dropWhile(point -> Double.parseDouble(point.group(1)) < 1 << 19).count();
    }
}
