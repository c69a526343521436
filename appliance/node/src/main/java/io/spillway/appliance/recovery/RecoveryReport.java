package io.spillway.appliance.recovery;

import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.spillway.admin.ProtectionAnswer;
import io.spillway.admin.RecoveryReportAnswer;
import io.spillway.appliance.protect.ProtectionReport;
import io.spillway.appliance.protect.ProtectionSurvey;
import io.spillway.cluster.api.format.FormatFeature;
import io.spillway.cluster.api.name.ClusterId;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.name.NamespaceName;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.text.Plural;
import io.spillway.cluster.api.transition.Candidates.ContainerEntry;
import io.spillway.cluster.api.verdict.Assessment;
import io.spillway.cluster.api.verdict.Result;
import io.spillway.cluster.datadirectory.NodeIdentity;
import io.spillway.tier.engine.TieringEngine;
import io.spillway.tier.evidence.KeptVersions;

/** Samples the recovery points, and reports on them together with the recovery tests. */
public final class RecoveryReport {
    private final TieringEngine engine;
    private final ProtectionReport protection;
    private final ProtectionSurvey survey;
    private final RecoveryTestJobs tests;
    private final RecoveryPointLog log;
    private final ClusterId cluster;
    private final Clock clock;

    public RecoveryReport(TieringEngine engine, ProtectionReport protection, ProtectionSurvey survey,
            RecoveryTestJobs tests,
            NodeIdentity identity, Clock clock) {
        this.engine = engine;
        this.protection = protection;
        this.survey = survey;
        this.tests = tests;
        this.log = new RecoveryPointLog(engine.directory().stateStore());
        this.cluster = identity.cluster();
        this.clock = clock;
    }

    /** Records the recovery point of each bucket that this site protects. */
    public void sample() throws ObjectStoreException {
        if (!engine.isRootLeader() || !engine.directory().levels().has(FormatFeature.RECOVERY_TESTS)) {
            log.forget();
            return;
        }
        Optional<ProtectionSurvey.Result> latest = survey.latest();
        if (latest.isPresent()) {
            Map<ContainerName, Duration> promises = new HashMap<>();
            engine.protector().protectedBuckets().forEach(
                    bucket -> protection.promisedAge(bucket).ifPresent(age -> promises.put(bucket.name(), age)));
            log.record(latest.get().checked(), latest.get().rows().stream()
                    .filter(row -> row.answer().evidence() != null
                            || row.answer().state() == ProtectionAnswer.State.UNKNOWN)
                    .flatMap(row -> Stream.ofNullable(promises.get(row.bucket())).map(
                            age -> new RecoveryPointLog.Sample(row.bucket(),
                                    Optional.ofNullable(row.answer().recoveryPoint()), age)))
                    .toList());
        }
    }

    /** Verifies the targets, and reports on a namespace from the day of a time on. */
    public RecoveryReportAnswer report(NamespaceName namespace, Instant since)
            throws ObjectStoreException, InterruptedException {
        Map<String, ProtectionAnswer> answers = protection
                .summary(namespace::contains, new ProtectionReport.Options(true, Optional.empty())).buckets().stream()
                .filter(answer -> answer.state() != ProtectionAnswer.State.DELETED)
                .collect(Collectors.toMap(ProtectionAnswer::bucket, answer -> answer, (one, _) -> one));
        sample();
        Instant now = clock.instant().truncatedTo(ChronoUnit.SECONDS);
        LocalDate first = Collections.max(List.of(RecoveryPointLog.dayOf(since),
                RecoveryPointLog.dayOf(now).minusMonths(RecoveryPointLog.MONTHS_KEPT).withDayOfMonth(1)));
        List<String> targets = tests.targets().stream().filter(namespace::contains).sorted().toList();
        Map<String, Map<String, RecoveryTestJob.BucketResult>> results = targets.stream()
                .collect(Collectors.toMap(NamespaceName::local, tests::bucketResults));
        List<RecoveryReportAnswer.Bucket> buckets = new ArrayList<>();
        List<RecoveryReportAnswer.Gap> gaps = new ArrayList<>();
        Set<ContainerName> formerlyProtected = new TreeSet<>(log.buckets());
        for (ContainerEntry bucket : KeptVersions.liveBuckets(engine.directory().candidates()).stream()
                .filter(each -> namespace.contains(each.account()))
                .sorted(Comparator.comparing(each -> each.name().value())).toList()) {
            String name = bucket.name().localName();
            ProtectionAnswer answer = answers.containsKey(name)
                    ? Objects.requireNonNull(answers.get(name))
                    : protection.toAnswer(new ProtectionReport.Found(bucket, false));
            if (answer.evidence() != null && answer.target() != null) {
                buckets.add(describe(bucket, answer, answer.target(), first,
                        results.getOrDefault(answer.target(), Map.of())));
                formerlyProtected.remove(bucket.name());
            }
            results.forEach((target, tested) -> Optional.ofNullable(tested.get(bucket.ref().value()))
                    .filter(last -> last.failures() > 0).ifPresent(_ -> gaps.add(new RecoveryReportAnswer.Gap(name,
                            "its last recovery test in target " + target + " has failed"))));
            findGaps(answer).forEach(reason -> gaps.add(new RecoveryReportAnswer.Gap(name, reason)));
        }
        for (ContainerName name : formerlyProtected) {
            RecoveryPointLog.Ages ages = log.since(name, first);
            if (name.namespace().equals(namespace) && ages.observed() > 0) {
                buckets.add(new RecoveryReportAnswer.Bucket(name.localName(), "none now", null, ages.promised(),
                        ages.worst(), ages.observed(), ages.late(), ages.missing(), null));
            }
        }
        return new RecoveryReportAnswer(now, first, cluster.toString(), namespace.value(), buckets,
                targets.stream().map(target -> new RecoveryReportAnswer.Target(NamespaceName.local(target),
                        tests.nextTest(target).map(time -> time.truncatedTo(ChronoUnit.SECONDS)).orElse(null)))
                        .toList(),
                tests.list().stream().filter(test -> namespace.contains(test.target())
                        && !RecoveryPointLog.dayOf(test.begun()).isBefore(first)).map(test -> test.toAnswer(now))
                        .toList(),
                gaps);
    }

    private RecoveryReportAnswer.Bucket describe(ContainerEntry bucket, ProtectionAnswer answer, String target,
            LocalDate first, Map<String, RecoveryTestJob.BucketResult> results) {
        RecoveryPointLog.Ages ages = log.since(bucket.name(), first);
        return new RecoveryReportAnswer.Bucket(answer.bucket(), target, answer.recoveryPoint(),
                Math.max(ages.promised(), protection.promisedAge(bucket).map(Duration::toSeconds).orElse(0L)),
                ages.worst(), ages.observed(), ages.late(), ages.missing(),
                Optional.ofNullable(results.get(bucket.ref().value())).map(
                        last -> new RecoveryReportAnswer.BucketTest(last.at(), last.versions(), last.read(),
                                last.failures()))
                        .orElse(null));
    }

    private static List<String> findGaps(ProtectionAnswer answer) {
        if (answer.state() == ProtectionAnswer.State.UNPROTECTED) {
            return List.of("no target protects it, so it would lose all that is neither tiered nor replicated");
        }
        if (answer.state() == ProtectionAnswer.State.REPLICA && answer.verdict().holds()) {
            return List.of("it is a replica; the primary site's report covers it");
        }
        Assessment verdict = answer.verdict();
        return verdict.claim().checks().stream().flatMap(check -> switch (verdict.result(check)) {
            case Result.Passed _ -> Stream.<String>empty();
            case Result.Failed(String reason) -> Stream.of(reason);
            case Result.Unknown(String reason) -> Stream.of(reason);
            case Result.Accepted(String reason) ->
                Stream.of(reason + " (" + Plural.count(answer.held().versions(), "version") + ")");
        }).distinct().toList();
    }
}
