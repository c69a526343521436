package io.spillway.appliance.protect;

import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

import io.spillway.admin.ProtectionAnswer;
import io.spillway.admin.ProtectionAnswer.State;
import io.spillway.admin.StatusAnswer;
import io.spillway.cluster.api.name.NamespaceName;
import io.spillway.cluster.api.object.ObjectStoreException;

/**
 * The report on all buckets, for callers that ask often and must not wait: the status and the metrics. A survey reads
 * every protected bucket, so it runs on a thread of its own, and is reused for twenty times as long as it took.
 */
public final class ProtectionSurvey {
    private static final int REUSE_FACTOR = 20;
    private static final Duration MAX_REUSE = Duration.ofMinutes(1);
    /** After this timeout, a caller gets the previous survey. */
    private static final Duration FRESH_SURVEY_TIMEOUT = Duration.ofSeconds(1);
    /** The status is for one screen. */
    private static final int MAX_IN_STATUS = 10;

    private final ProtectionReport report;
    private final Clock clock;
    private volatile Optional<Result> lastResult = Optional.empty();
    private volatile long reusedUntil = System.nanoTime();
    private Optional<Thread> surveyThread = Optional.empty();

    /** @param rows the most exposed bucket first */
    public record Result(Instant checked, List<ProtectionReport.Row> rows) {
        /** The part of one namespace, which has this many buckets. */
        public StatusAnswer.Protection status(NamespaceName namespace, long buckets) {
            List<ProtectionAnswer> own = rows.stream().filter(row -> row.bucket().namespace().equals(namespace))
                    .map(ProtectionReport.Row::answer).toList();
            long covered = own.stream().filter(one -> !List.of(State.UNPROTECTED, State.DELETED).contains(one.state()))
                    .count();
            return new StatusAnswer.Protection(checked, own.stream().limit(MAX_IN_STATUS).toList(),
                    Math.max(0, own.size() - MAX_IN_STATUS), Math.max(0, buckets - covered));
        }
    }

    public ProtectionSurvey(ProtectionReport report, Clock clock) {
        this.report = report;
        this.clock = clock;
    }

    /** Returns the latest survey, or empty if the first one is still running or the buckets cannot be listed. */
    public Optional<Result> latest() {
        try {
            if (report.isEmpty()) {
                return Optional.of(new Result(clock.instant(), List.of()));
            }
            boolean _ = current().join(FRESH_SURVEY_TIMEOUT);
        } catch (ObjectStoreException _) {
            return Optional.empty();
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
        return lastResult;
    }

    private synchronized Thread current() {
        Thread thread = surveyThread.filter(known -> known.isAlive() || System.nanoTime() - reusedUntil < 0)
                .orElseGet(() -> Thread.ofVirtual().name("protection-survey").start(this::survey));
        surveyThread = Optional.of(thread);
        return thread;
    }

    private void survey() {
        long begun = System.nanoTime();
        Instant now = clock.instant();
        try {
            lastResult = Optional.of(new Result(now, report.rows(_ -> true, ProtectionAssessor.Demands.NONE).stream()
                    .sorted(Comparator.comparing(ProtectionReport.Row::answer, Comparator
                            .<ProtectionAnswer, Boolean>comparing(
                                    one -> one.state() == State.DELETED || one.verdict().holds())
                            .thenComparing(ProtectionAnswer::state)
                            .thenComparingInt(one -> one.wave() == null ? 1 : 0)
                            .thenComparingLong(one -> -one.held().versions() - one.lost().versions())))
                    .toList()));
        } catch (ObjectStoreException _) {
            lastResult = Optional.empty();
        }
        long ended = System.nanoTime();
        reusedUntil = ended + Math.min(MAX_REUSE.toNanos(), REUSE_FACTOR * (ended - begun));
    }
}
