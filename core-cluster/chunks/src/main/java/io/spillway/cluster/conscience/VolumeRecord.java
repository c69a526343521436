package io.spillway.cluster.conscience;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

import io.spillway.cluster.chunk.ChunkVolume;
import io.spillway.cluster.chunk.ChunkVolume.VolumeStatus;
import io.spillway.cluster.conscience.Conscience.NodeScore;
import io.spillway.cluster.conscience.Conscience.VolumeFault;
import io.spillway.cluster.conscience.Conscience.VolumeScore;
import io.spillway.cluster.conscience.Scoring.Score;
import io.spillway.cluster.conscience.Scoring.Statistics;
import org.jspecify.annotations.Nullable;

import static io.spillway.cluster.conscience.Conscience.MAX_SCORE;

/** Scores one volume from its status and recent faults. The lock of {@link Conscience} guards its state. */
final class VolumeRecord {
    private static final Duration FAULT_WINDOW = Duration.ofMinutes(10);
    /** Further faults do not lower the score, so older ones are dropped. */
    private static final int MAX_RECENT_FAULTS = 5;
    /** At this rate, a volume's score recovers from a fault in about twenty seconds. */
    private static final int SCORE_RISE_PER_SECOND = 5;
    /** This allows time to reconnect a cable before the volume's replicas are rebuilt elsewhere. */
    private static final Duration REBUILD_DELAY = Duration.ofMinutes(1);

    private final ChunkVolume volume;
    private final Map<VolumeFault, Long> faults = new EnumMap<>(VolumeFault.class);
    private final Deque<Instant> recentFaults = new ArrayDeque<>();
    private Instant lastFailure = Instant.EPOCH.minus(FAULT_WINDOW);
    private int lastScore = MAX_SCORE;
    private Instant since = Instant.MIN;
    private @Nullable Instant fencedSince;
    private boolean hasFailed;

    VolumeRecord(ChunkVolume volume) {
        this.volume = volume;
    }

    ChunkVolume volume() {
        return volume;
    }

    /** Returns whether the volume has been fenced for so long that its replicas are rebuilt. */
    boolean hasFailed() {
        return hasFailed;
    }

    void recordFault(VolumeFault fault, Instant now) {
        if (fault == VolumeFault.FAILED_ACCESS) {
            // One dropped link fails all requests in flight, which says no more about the disk than one of them.
            if (Duration.between(lastFailure, now).abs().toSeconds() < 1) {
                return;
            }
            lastFailure = now;
        }
        faults.merge(fault, 1L, Long::sum);
        recentFaults.addLast(now);
        if (recentFaults.size() > MAX_RECENT_FAULTS) {
            recentFaults.removeFirst();
        }
    }

    VolumeScore score(NodeScore node, Optional<Mark> mark, Scoring scoring, Instant now) {
        while (!recentFaults.isEmpty() && Duration.between(recentFaults.getFirst(),
                now).compareTo(FAULT_WINDOW) > 0) {
            recentFaults.removeFirst();
        }
        VolumeStatus status = volume.status();
        // The state of an unreachable node's volumes is unknown, and nodes have a longer grace period.
        if (!node.isSilent()) {
            fencedSince = status.state() instanceof VolumeStatus.State.Fenced
                    ? Objects.requireNonNullElse(fencedSince, now)
                    : null;
            hasFailed = fencedSince != null && !now.isBefore(fencedSince.plus(REBUILD_DELAY));
        }
        Set<String> slots = node.facts().slots().getOrDefault(volume.id(), Set.of());
        boolean takes = status.state() instanceof VolumeStatus.State.Serving && status.freeBytes() > 0;
        long free = status.totalBytes() == 0 ? 0 : MAX_SCORE * status.freeBytes() / status.totalBytes();
        Statistics statistics = new Statistics(free, recentFaults.size(), 0, node.facts(), slots);
        int fit = takes
                ? Math.min(scoring.evaluate(Score.VOLUME_WRITE, statistics),
                        Math.min(node.writeScore(), mark.map(Mark::maxWriteScore).orElse(MAX_SCORE)))
                : 0;
        int readScore = status.state() instanceof VolumeStatus.State.Fenced
                ? 0
                : Math.min(scoring.evaluate(Score.VOLUME_READ, statistics),
                        Math.min(node.readScore(), mark.map(Mark::maxReadScore).orElse(MAX_SCORE)));
        int score = rampScore(fit, now);
        return new VolumeScore(volume, status, slots, node.facts(), score, readScore,
                explainScore(node, mark, status, free) + (score < fit ? ", rising to " + fit : ""), faults);
    }

    private int rampScore(int fit, Instant now) {
        if (fit <= lastScore) {
            lastScore = fit;
            since = now;
        } else {
            long steps = SCORE_RISE_PER_SECOND * Duration.between(since, now).toSeconds();
            if (steps > 0) {
                lastScore = (int) Math.min(fit, lastScore + steps);
                since = now;
            }
            // A recovered volume accepts writes immediately.
            lastScore = Math.max(1, lastScore);
        }
        return lastScore;
    }

    private String explainScore(NodeScore node, Optional<Mark> mark, VolumeStatus status, long free) {
        if (mark.isPresent()) {
            return mark.get().displayText();
        }
        if (node.writeScore() == 0) {
            return "its node: " + node.reason();
        }
        if (status.state() instanceof VolumeStatus.State.Fenced(String reason)) {
            return reason + (hasFailed ? "; its replicas are being rebuilt" : "");
        }
        return free + " % free" + switch (recentFaults.size()) {
            case 0 -> "";
            case 1 -> ", a fault in ten minutes";
            default -> ", " + recentFaults.size() + " faults in ten minutes";
        };
    }
}
