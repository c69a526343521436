package io.spillway.appliance.recovery;

import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.YearMonth;
import java.time.ZoneOffset;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.registry.StateStore;
import io.spillway.cluster.api.state.RowCodec;
import io.spillway.cluster.api.state.RowLayout;

/** Records how old each protected bucket's recovery point has become, day by day. The root's leader samples them. */
public final class RecoveryPointLog {
    public static final Duration SAMPLE_INTERVAL = Duration.ofSeconds(10);
    /** A report can cover the last twelve months, and the present one. */
    public static final int MONTHS_KEPT = 12;
    private static final RowCodec<SortedMap<Integer, Ages>> MONTHS = RowLayout.RECOVERY_POINTS
            .of((_, row) -> parse(row), RecoveryPointLog::format);
    /** A change of leader forgets this much of a bucket that kept its promise. */
    private static final Duration SAVE_INTERVAL = Duration.ofHours(1);
    private static final Duration SAVE_INTERVAL_WHILE_LATE = Duration.ofMinutes(1);
    /** After a longer pause between two samples, nothing is known of the time between them. */
    private static final Duration MAX_GAP = Duration.ofMinutes(5);

    private final StateStore stateStore;
    private final Map<ContainerName, Bucket> buckets = new HashMap<>();
    private Optional<YearMonth> prunedIn = Optional.empty();

    /**
     * What the samples of one bucket have shown in a period, in seconds.
     *
     * @param worst the greatest age that its recovery point may have had
     * @param promised the greatest age that its policies have promised
     * @param late the part of {@code observed} in which it was older than promised
     * @param missing the part of {@code observed} in which it had no recovery point
     */
    public record Ages(long worst, long promised, long observed, long late, long missing) {
        public static final Ages NONE = new Ages(0, 0, 0, 0, 0);

        Ages plus(Ages other) {
            return new Ages(Math.max(worst, other.worst), Math.max(promised, other.promised), observed + other.observed,
                    late + other.late, missing + other.missing);
        }
    }

    /** @param point empty if the bucket has no recovery point */
    public record Sample(ContainerName bucket, Optional<Instant> point, Duration promised) {}

    private static final class Bucket {
        private Instant sampledAt = Instant.EPOCH;
        private Optional<Instant> point = Optional.empty();
        private Instant savedAt = Instant.EPOCH;
        private Ages unsaved = Ages.NONE;
    }

    public RecoveryPointLog(StateStore stateStore) {
        this.stateStore = stateStore;
    }

    /** Adds samples of all protected buckets. */
    public synchronized void record(Instant now, List<Sample> samples) throws ObjectStoreException {
        Set<ContainerName> sampled = samples.stream().map(Sample::bucket).collect(Collectors.toSet());
        for (ContainerName gone : buckets.keySet().stream().filter(name -> !sampled.contains(name)).toList()) {
            save(gone, Objects.requireNonNull(buckets.remove(gone)));
        }
        for (Sample sample : samples) {
            record(now, sample, buckets.computeIfAbsent(sample.bucket, _ -> new Bucket()));
        }
        prune(YearMonth.from(dayOf(now)));
    }

    private void record(Instant now, Sample sample, Bucket bucket) throws ObjectStoreException {
        if (!dayOf(now).equals(dayOf(bucket.sampledAt))) {
            save(sample.bucket, bucket);
        }
        Duration gap = Duration.between(bucket.sampledAt, now);
        boolean continuous = !gap.isNegative() && gap.compareTo(MAX_GAP) <= 0;
        long seconds = continuous ? now.getEpochSecond() - bucket.sampledAt.getEpochSecond() : 0;
        // The previous recovery point may have been the newest until just now.
        long worst = Stream.concat(sample.point.stream(), bucket.point.filter(_ -> continuous).stream())
                .mapToLong(point -> Math.max(0, Duration.between(point, now).toSeconds())).max().orElse(0);
        boolean late = sample.point.filter(point -> point.isBefore(now.minus(sample.promised))).isPresent();
        bucket.unsaved = bucket.unsaved.plus(new Ages(worst, sample.promised.toSeconds(), seconds, late ? seconds : 0,
                sample.point.isEmpty() ? seconds : 0));
        bucket.sampledAt = now;
        bucket.point = sample.point;
        if (Duration.between(bucket.savedAt, now).abs().compareTo(
                bucket.unsaved.late + bucket.unsaved.missing > 0 ? SAVE_INTERVAL_WHILE_LATE : SAVE_INTERVAL) >= 0) {
            save(sample.bucket, bucket);
        }
    }

    private void save(ContainerName name, Bucket bucket) throws ObjectStoreException {
        if (!bucket.unsaved.equals(Ages.NONE)) {
            LocalDate day = dayOf(bucket.sampledAt);
            String id = name.value() + "/" + YearMonth.from(day);
            SortedMap<Integer, Ages> month = MONTHS.in(stateStore).find(id).orElseGet(TreeMap::new);
            month.merge(day.getDayOfMonth(), bucket.unsaved, Ages::plus);
            MONTHS.in(stateStore).put(id, month);
            bucket.unsaved = Ages.NONE;
            bucket.savedAt = bucket.sampledAt;
        }
    }

    private void prune(YearMonth now) throws ObjectStoreException {
        if (!prunedIn.equals(Optional.of(now))) {
            for (String id : MONTHS.in(stateStore).ids()) {
                // Only the month that has just expired is deleted, so that a clock far in the future deletes nothing else.
                if (id.endsWith("/" + now.minusMonths(MONTHS_KEPT + 1))
                        || id.endsWith("/" + now.minusMonths(MONTHS_KEPT + 2))) {
                    MONTHS.in(stateStore).delete(id);
                }
            }
            prunedIn = Optional.of(now);
        }
    }

    /** Drops what is not stored, because another node has become the leader. */
    public synchronized void forget() {
        buckets.clear();
    }

    /** Returns what is known of a bucket from a day in UTC on. */
    public synchronized Ages since(ContainerName name, LocalDate first) {
        Ages sum = Optional.ofNullable(buckets.get(name)).map(bucket -> bucket.unsaved).orElse(Ages.NONE);
        for (var month : MONTHS.under(name.value() + "/").in(stateStore).all().entrySet()) {
            for (Map.Entry<Integer, Ages> day : month.getValue().entrySet()) {
                if (!YearMonth.parse(month.getKey()).atDay(day.getKey()).isBefore(first)) {
                    sum = sum.plus(day.getValue());
                }
            }
        }
        return sum;
    }

    /** Returns the buckets that have samples, also those that are deleted or no longer protected. */
    public Set<ContainerName> buckets() {
        return MONTHS.in(stateStore).ids().stream().map(id -> new ContainerName(id.substring(0, id.lastIndexOf('/'))))
                .collect(Collectors.toSet());
    }

    static LocalDate dayOf(Instant time) {
        return LocalDate.ofInstant(time, ZoneOffset.UTC);
    }

    private static String format(SortedMap<Integer, Ages> month) {
        return month.entrySet().stream().map(day -> "%s:%s:%s:%s:%s:%s".formatted(day.getKey(), day.getValue().worst,
                day.getValue().promised, day.getValue().observed, day.getValue().late, day.getValue().missing))
                .collect(Collectors.joining(" "));
    }

    private static SortedMap<Integer, Ages> parse(String row) {
        SortedMap<Integer, Ages> month = new TreeMap<>();
        for (String word : row.split(" ")) {
            long[] day = Stream.of(word.split(":")).mapToLong(Long::parseLong).toArray();
            month.put((int) day[0], new Ages(day[1], day[2], day[3], day[4], day[5]));
        }
        return month;
    }
}
