package io.spillway.admin;

import java.time.Instant;
import java.util.List;
import java.util.Map;

import io.micronaut.serde.annotation.Serdeable;
import org.jspecify.annotations.Nullable;

/**
 * A maintenance job that scans all chunk files on each node.
 *
 * @param job {@code repair}, {@code verify} or {@code balance}
 * @param bytesPerSecond at most, on each node; 0 if nobody has set a limit
 */
@Serdeable
public record JobAnswer(String job, boolean paused, long bytesPerSecond, List<NodeRun> runs) {
    public JobAnswer {
        runs = List.copyOf(runs);
    }

    /**
     * The job's progress on one node, up to 30 seconds old.
     *
     * @param ended null while it runs
     * @param counts such as {@code examined}, {@code made}, {@code waiting}, {@code replaced} and {@code damaged}
     */
    @Serdeable
    public record NodeRun(String node, Instant begun, @Nullable Instant ended, Map<String, Long> counts) {
        public long count(String what) {
            return counts.getOrDefault(what, 0L);
        }
    }
}
