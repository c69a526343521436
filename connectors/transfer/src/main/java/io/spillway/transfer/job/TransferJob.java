package io.spillway.transfer.job;

import java.time.Duration;
import java.time.Instant;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

import io.spillway.cluster.api.job.JobState;
import io.spillway.cluster.api.job.StoredJob;
import io.spillway.transfer.Finding;
import io.spillway.transfer.Tally;
import io.spillway.transfer.Tally.Amount;
import io.spillway.transfer.Tally.Count;
import io.spillway.transfer.Transfer.Notice;
import io.spillway.transfer.TransferRequest;

/**
 * An import or export job and its progress.
 *
 * <pre>
 * PLANNING -> READY -> RUNNING -> DONE | FAILED | CANCELLED
 *     |                 ^   |
 *     v                 |   v
 *   FAILED              PAUSED
 * </pre>
 *
 * @param rate in bytes a second; 0 for no limit
 * @param problem why it has failed, or what it is waiting for
 */
public record TransferJob(String id, TransferRequest request, Instant begun, JobState state, long rate,
        Progress progress, Optional<String> problem, Optional<Instant> ended) implements StoredJob<TransferJob> {
    /** The bytes per second that estimates assume until the job has measured its speed. */
    public static final long ASSUMED_BYTES_PER_SECOND = 100_000_000;
    public static final long ASSUMED_FILES = 1000;
    private static final long ASSUMED_S3_OBJECTS = 200;
    private static final Duration MEASURED_AFTER = Duration.ofSeconds(5);

    /** The three passes over the source. The names are stored. */
    public enum Phase {
        PLAN, COPY, COMPARE
    }

    /**
     * What the plan found out before it listed the source.
     *
     * @param free bytes that the destination can take
     * @param headroom bytes of the local disks that an import leaves to clients
     */
    public record Survey(List<Notice> notices, long free, long headroom) {
        Survey withMinHeadroom(long atLeast) {
            return new Survey(notices, free, Math.max(headroom, atLeast));
        }

        Survey withNotices(List<Notice> more) {
            return new Survey(Stream.concat(notices.stream(), more.stream()).toList(), free, headroom);
        }
    }

    /**
     * A checkpoint with immutable tallies.
     *
     * @param cursor all items of the phase up to this name are done
     * @param copying the time spent copying, without pauses and waits
     * @param bytesInFlight bytes copied for items after the cursor; not stored
     */
    public record Progress(Phase phase, String cursor, Survey survey, Map<Phase, Tally> tallies, Duration copying,
            long bytesInFlight) {
        static final Progress NONE = new Progress(Phase.PLAN, "", new Survey(List.of(), 0, 0), Map.of(), Duration.ZERO,
                0);

        public Tally of(Phase of) {
            return tallies.getOrDefault(of, new Tally());
        }

        Progress at(String name, Tally tally, Duration took, long bytesUnderWay) {
            Map<Phase, Tally> all = new EnumMap<>(Phase.class);
            all.putAll(tallies);
            all.put(phase, new Tally().addAll(tally));
            return new Progress(phase, name, survey, all, phase == Phase.COPY ? copying.plus(took) : copying,
                    bytesUnderWay);
        }

        Progress begin(Phase next) {
            return new Progress(next, "", survey, tallies, copying, 0);
        }

        Progress with(Survey found) {
            return new Progress(phase, cursor, found, tallies, copying, bytesInFlight);
        }
    }

    /** Returns the amount of new and changed data that the plan found. */
    public Amount toCopy() {
        Tally plan = progress.of(Phase.PLAN);
        return plan.get(Count.NEW).plus(plan.get(Count.CHANGED));
    }

    /** Objects a second that an estimate assumes. */
    public long assumedObjects() {
        return request.route() instanceof TransferRequest.Route.FromS3 ? ASSUMED_S3_OBJECTS : ASSUMED_FILES;
    }

    /** How long the whole copy takes at the assumed speed, or at the rate limit if that is lower. */
    public Duration estimate() {
        return Duration.ofSeconds((long) Math.ceil(assumedSeconds(toCopy())));
    }

    private double assumedSeconds(Amount amount) {
        double unlimited = (double) amount.bytes() / ASSUMED_BYTES_PER_SECOND
                + (double) amount.objects() / assumedObjects();
        return rate == 0 ? unlimited : Math.max(unlimited, (double) amount.bytes() / rate);
    }

    /** How long the rest of the copy takes, by the speed so far. */
    public Duration remaining() {
        double done = assumedSeconds(
                progress.of(Phase.COPY).get(Count.COPIED).plus(new Amount(0, progress.bytesInFlight())));
        double left = progress.phase() == Phase.COMPARE ? 0 : Math.max(0, assumedSeconds(toCopy()) - done);
        boolean measured = done > 0 && progress.copying().compareTo(MEASURED_AFTER) > 0;
        return Duration.ofSeconds((long) Math.ceil(measured ? left * progress.copying().toSeconds() / done : left));
    }

    /** The phases whose findings count: the plan until the job starts, then the copy and the comparison. */
    List<Phase> reportedPhases() {
        return state == JobState.READY || progress.phase() == Phase.PLAN
                ? List.of(Phase.PLAN)
                : List.of(Phase.COPY, Phase.COMPARE);
    }

    /** How many findings there are of each kind. */
    public Map<Finding.Kind, Long> found() {
        Tally all = new Tally();
        reportedPhases().forEach(phase -> all.addAll(progress.of(phase)));
        return all.found();
    }

    /** How many findings mean that the copy lacks something. The copy and the comparison can both list one file. */
    public long problems() {
        return reportedPhases().stream().mapToLong(this::problemsOf).sum();
    }

    /** Returns the {@link #problems} without the comparison's second finding for each file that was not copied. */
    public long failedItems() {
        Tally copy = progress.of(Phase.COPY);
        long notCopied = copy.get(Count.TOTAL).objects() - copy.get(Count.COPIED).objects()
                - copy.get(Count.UNCHANGED).objects();
        return problems() - Math.clamp(notCopied, 0, Math.min(problemsOf(Phase.COPY), problemsOf(Phase.COMPARE)));
    }

    private long problemsOf(Phase phase) {
        return progress.of(phase).found().entrySet().stream().filter(found -> found.getKey().isProblem())
                .mapToLong(Map.Entry::getValue).sum();
    }

    @Override
    public TransferJob withState(JobState next, Optional<String> why) {
        return new TransferJob(id, request, begun, next, rate, progress, why, ended);
    }

    TransferJob endedAt(Instant now) {
        return new TransferJob(id, request, begun, state, rate, progress, problem, Optional.of(now));
    }

    TransferJob withRateLimit(long bytesPerSecond) {
        return new TransferJob(id, request, begun, state, bytesPerSecond, progress, problem, ended);
    }

    TransferJob with(TransferRequest changed) {
        return new TransferJob(id, changed, begun, state, rate, progress, problem, ended);
    }

    TransferJob with(Progress further) {
        return new TransferJob(id, request, begun, state, rate, further, problem, ended);
    }
}
