package io.spillway.appliance.metrics;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.ToLongFunction;
import java.util.stream.DoubleStream;

import io.micrometer.core.instrument.Tags;
import io.spillway.admin.ProtectionAnswer;
import io.spillway.admin.ProtectionAnswer.State;
import io.spillway.appliance.protect.ProtectionReport;

/** What each protected bucket would lose with this site. */
final class ProtectionMetrics {
    /** The most exposed buckets get a label of their own. */
    static final int MAX_LABELS = 100;
    /** No bucket can have this name. */
    private static final String OTHER_BUCKETS_LABEL = "_others";

    private ProtectionMetrics() {}

    static void refresh(NamespaceMetrics.Gauges gauges, List<ProtectionReport.Row> rows, Instant now) {
        Map<Tags, List<ProtectionAnswer>> labelled = new HashMap<>();
        for (ProtectionReport.Row row : rows) {
            labelled.computeIfAbsent(
                    Tags.of("bucket", labelled.size() < MAX_LABELS ? row.bucket().value() : OTHER_BUCKETS_LABEL),
                    _ -> new ArrayList<>()).add(row.answer());
        }
        Map<Tags, Number> ages = new HashMap<>();
        labelled.forEach(
                (tags, buckets) -> buckets.stream().flatMapToDouble(bucket -> recoveryPointAge(bucket, now)).max()
                        .ifPresent(age -> ages.put(tags, age)));
        gauges.set("protection.recovery.point.age.seconds",
                "Age of a bucket's recovery point; +Inf if it has none, or it is withdrawn. On the leader.", ages);
        Map<Tags, Number> verdicts = new HashMap<>();
        labelled.forEach((tags, buckets) -> buckets.stream().filter(bucket -> bucket.state() != State.DELETED)
                .mapToInt(bucket -> bucket.verdict().holds() ? 1 : 0).min()
                .ifPresent(holds -> verdicts.put(tags, holds)));
        gauges.set("protection.holds",
                "1 if a bucket is shown to survive the loss of this site, else 0. On the leader.",
                verdicts);

        Map<Tags, Number> evidence = new HashMap<>();
        labelled.forEach((tags, buckets) -> buckets.stream()
                .flatMap(bucket -> Optional.ofNullable(bucket.evidence()).map(ProtectionAnswer.Evidence::verified)
                        .stream())
                .min(Comparator.naturalOrder())
                .ifPresent(oldest -> evidence.put(tags, Math.max(0, Duration.between(oldest, now).toSeconds()))));
        gauges.set("protection.evidence.age.seconds",
                "Time since the protecting target last showed a bucket's backup. On the leader.", evidence);
        BiConsumer<List<String>, ToLongFunction<ProtectionAnswer>> sum = (words, figure) -> {
            Map<Tags, Number> values = new HashMap<>();
            labelled.forEach((tags, buckets) -> values.put(tags, buckets.stream().mapToLong(figure).sum()));
            gauges.set("protection." + words.getFirst(), words.getLast() + " On the leader.", values);
        };
        sum.accept(List.of("unprotected.versions", "Versions that have yet to reach the protecting target."),
                bucket -> bucket.waiting().versions());
        sum.accept(List.of("unprotected.bytes", "Bytes that have yet to reach the protecting target."),
                bucket -> bucket.waiting().bytes());
        sum.accept(List.of("held.versions", "Versions that a hold keeps from the protecting target."),
                bucket -> bucket.held().versions());
        sum.accept(List.of("held.bytes", "Bytes that a hold keeps from the protecting target."),
                bucket -> bucket.held().bytes());
        sum.accept(List.of("lost.versions", "Damaged versions that a restore would not bring."),
                bucket -> bucket.lost().versions());
        sum.accept(List.of("later.writes", "Writes after the recovery point that a restore has set aside."),
                ProtectionAnswer::laterWrites);
        sum.accept(List.of("history.bytes", "Overwritten and deleted bytes that a bucket's history keeps."),
                bucket -> bucket.history() == null ? 0 : bucket.history().kept().bytes());
    }

    private static DoubleStream recoveryPointAge(ProtectionAnswer bucket, Instant now) {
        if (List.of(State.UNPROTECTED, State.REPLICA, State.VIEW, State.DELETED).contains(bucket.state())) {
            return DoubleStream.empty();
        }
        return DoubleStream.of(bucket.recoveryPoint() == null
                ? Double.POSITIVE_INFINITY
                : Math.max(0, Duration.between(bucket.recoveryPoint(), now).toSeconds()));
    }
}
