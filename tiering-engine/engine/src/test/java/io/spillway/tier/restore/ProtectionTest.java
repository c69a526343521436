package io.spillway.tier.restore;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

import io.spillway.cloud.api.CloudException;
import io.spillway.cluster.api.history.History;
import io.spillway.cluster.api.job.JobContract;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.restore.RebuildResult;
import io.spillway.cluster.api.transition.Candidates.Candidate;
import io.spillway.policy.Policy.PolicyVersion;
import io.spillway.tier.evidence.LostVersions;
import io.spillway.tier.node.TestNode;
import io.spillway.tier.protect.CopyJobs;
import io.spillway.tier.protect.ProtectedBucket;
import io.spillway.tier.protect.ProtectionAlarms;
import io.spillway.tier.protect.ProtectionPorts;
import io.spillway.tier.protect.Protector;
import io.spillway.tier.recall.RecallRequests;
import io.spillway.tier.run.RunRequest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

class ProtectionTest extends ProtectedScenario {
    private static final String OLD = "{ name: old, when: 'object.age > days(30)', then: { tier: %s } }";
    private static final String HELD = "{ name: held, when: 'object.key.startsWith(\"held\")', then: { hold: { copy: false } } }";

    private Optional<Instant> recoveryPoint() throws Exception {
        return history().state(bucket).progress().recoveryPoint();
    }

    private void isCurrent() throws Exception {
        assertThat(recoveryPoint()).contains(Instant.MAX);
        assertThat(history().totals(bucket).waiting().versions()).isZero();
    }

    private RestoreReport report;

    private LostNode burnAndRestore(String line) throws Exception {
        node.close();
        LostNode lost = LostNode.of(folder, clock);
        report = lost.restore();
        node = open();
        protect(line);
        return lost;
    }

    @Test
    void oldAndNewWritesSurviveTheSiteAndComeBackToTheVolumes() throws Exception {
        node.put("old", bytes(1, LARGE));
        protect(BOTH);
        putWithAttributes(node, "new", bytes(2, SMALL));
        node.put("inline", bytes(3, 10));
        node.put("empty", new byte[0]);
        assertThat(recoveryPoint().orElseThrow()).isBefore(now());
        round();
        isCurrent();
        assertThat(node.candidate("old").hasProtectionCopy()).isTrue();
        assertThat(openIntents(node)).isEmpty();
        Map<String, String> before = contents();

        assertThat(burnAndRestore(BOTH).lost()).isEmpty();
        assertThat(contents()).isEqualTo(before);

        node.engine().loop().start();
        CopyJobs jobs = node.engine().protector().copyJobs();
        jobs.startNeededJobs();
        JobContract.await(() -> jobs.list().getFirst().state().isOver());
        assertThat(jobs.list().getFirst().failed()).isZero();
        faults.onOpen((_, _, _) -> {
            throw new CloudException.Unavailable("nothing has to be read there", Duration.ZERO);
        });
        assertThat(contents()).isEqualTo(before);
        assertThat(node.candidate("old").hasProtectionCopy()).isTrue();
    }

    @Test
    void anObjectWhoseCopyIsLostBeforeItIsFetchedIsNamed() throws Exception {
        protect(BOTH);
        node.put("k", bytes(1, SMALL));
        round();
        var _ = burnAndRestore(BOTH);
        Files.delete(files("target", ".pack.object").getFirst());
        var _ = node.engine().auditor().requestAudit("cold").orElseThrow();
        node.engine().auditor().runDueAudits();
        assertThat(new LostVersions(node.engine().readability()).page(Optional.empty()).versions())
                .extracting(lost -> lost.version().key().value())
                .containsExactly("k");
    }

    @Test
    void whatARollbackBringsBackAfterARestoreIsFetchedToo() throws Exception {
        protect(BOTH);
        node.put("k", bytes(1, SMALL));
        Instant good = moment();
        node.delete("k");
        round();
        var _ = burnAndRestore(BOTH);
        assertThat(history().totals(bucket)).extracting(History.Totals::kept, History.Totals::local)
                .containsExactly(new History.Amount(1, SMALL), new History.Amount(0, 0));
        node.engine().loop().start();
        CopyJobs jobs = node.engine().protector().copyJobs();
        jobs.startNeededJobs();
        JobContract.await(() -> jobs.list().getFirst().state().isOver());

        rollBack(good);
        JobContract.await(() -> jobs.list().getFirst().state().isOver());
        assertThat(node.cluster().localChunks().isIntact(bucket, node.candidate("k").generation())).isTrue();
    }

    @Test
    void muchDataIsUploadedBeforeItsRound() throws Exception {
        protect(BOTH);
        node.put("first", bytes(1, SMALL));
        node.engine().protector().startDueRounds();
        JobContract.await(() -> assertDoesNotThrow(this::recoveryPoint).equals(Optional.of(Instant.MAX)));

        node.put("large", new byte[64 << 20]);
        node.engine().protector().startDueRounds();
        JobContract.await(() -> assertDoesNotThrow(() -> node.candidate("large")).hasProtectionCopy());
        assertThat(recoveryPoint().orElseThrow()).as("no backup knows it yet").isBefore(now());
    }

    @Test
    void theChangeMarkOfABucketAdvancesOnlyWithItsChanges() throws Exception {
        protect(BOTH);
        node.put("k", bytes(1, SMALL));
        round();
        var history = node.engine().protector().history();
        var bucket = node.engine().protector().protectedBuckets().getFirst().ref();
        long mark = history.changeMark(bucket).orElseThrow();

        isCurrent();
        assertThat(history.changeMark(bucket)).contains(mark);
        node.put("k", bytes(2, SMALL));
        assertThat(history.changeMark(bucket).orElseThrow()).isGreaterThan(mark);
    }

    @Test
    void anIdleBucketMakesNoRequest() throws Exception {
        protect(BOTH);
        node.put("k", bytes(1, SMALL));
        round();
        int calls = requests.get();
        clock.advance(Duration.ofHours(1));
        round();
        assertThat(requests.get()).isEqualTo(calls).isPositive();
        isCurrent();
    }

    @ParameterizedTest
    @ValueSource(strings = {BOTH, "{ target: cold, every: 1h }"})
    void aKeyWhoseLastWriteDidNotArriveFallsBackAndIsNamed(String line) throws Exception {
        protect(line);
        node.put("k", bytes(1, SMALL));
        round();
        Instant good = moment();
        node.put("k", bytes(2, SMALL));
        node.put("k", bytes(3, SMALL));
        node.put("new", bytes(4, SMALL));
        clock.advance(Duration.ofDays(1));
        collectLocal();
        assertThat(node.engine().backups().backUp("cold", _ -> {}).orElseThrow().problem()).isEmpty();
        assertThat(recoveryPoint().orElseThrow()).isBetween(good, good.plusSeconds(60));
        Optional<Instant> published = recoveryPoint();

        assertThat(burnAndRestore(line).lost()).extracting(lost -> lost.key().value()).contains("k", "new");
        assertThat(node.read("k")).isEqualTo(bytes(1, SMALL));
        assertThat(report.rebuilt().containers().getFirst().protection())
                .contains(new RebuildResult.Protected(published, 2, 0));
        assertThat(node.list()).containsExactly("k");
        isCurrent();
        assertThat(rollBack(good.plusSeconds(3600)).done().count(History.Action.GONE)).isEqualTo(2);
        assertThat(node.read("k")).isEqualTo(bytes(1, SMALL));
    }

    @Test
    void whatWasDeletedForAWriteThatDidNotArriveComesBack() throws Exception {
        protect(BOTH);
        for (String key : List.of("replaced", "moved", "deleted")) {
            node.put(key, bytes(1, SMALL));
        }
        round();
        node.delete("deleted");
        var _ = moment();
        node.delete("replaced");
        var _ = moment();
        node.put("replaced", bytes(2, SMALL));
        node.put("moved-here", bytes(1, SMALL));
        var _ = moment();
        node.delete("moved");
        assertThat(node.engine().backups().backUp("cold", _ -> {}).orElseThrow().problem()).isEmpty();

        var _ = burnAndRestore(BOTH);
        assertThat(node.list()).containsExactly("moved");
        assertThat(node.read("moved")).isEqualTo(bytes(1, SMALL));

        var _ = moment();
        round();
        assertThat(burnAndRestore(BOTH).lost()).as("a second restore").isEmpty();
    }

    @Test
    void anOldVersionThatWaitsLeavesNoRecoveryPoint() throws Exception {
        node.put("old", bytes(1, SMALL));
        history().configure(bucket, Duration.ofDays(7), Optional.of("cold"));
        var _ = moment();
        node.rename("old", "renamed");
        node.directory().queue().queueExistingVersions(bucket);
        assertThat(history().state(bucket).progress().oldest()).contains(Instant.EPOCH);

        protect(BOTH, HELD);
        node.put("held", bytes(1, SMALL));
        round();
        isCurrent();
        refuseBackups();
        protect(BOTH);
        assertThat(node.candidate("held").hasProtectionCopy()).isTrue();
        assertThat(recoveryPoint()).as("no backup knows its copy").isEmpty();
    }

    @Test
    void theRecoveryPointWaitsForTheBackupAndAnAlarmSaysWhy() throws Exception {
        protect(BOTH);
        var _ = moment();
        node.put("k", bytes(1, SMALL));
        Instant written = moment();
        refuseBackups();
        clock.advance(Duration.ofHours(3));
        round();
        assertThat(node.candidate("k").hasProtectionCopy()).isTrue();
        assertThat(recoveryPoint().orElseThrow()).isBefore(written);
        assertThat(node.engine().alarms())
                .anyMatch(alarm -> alarm.about().equals(ProtectionAlarms.lagSubject(TestNode.BUCKET))
                        && alarm.message().contains("no backups here"));

        faults.none();
        node.engine().targetChecks().retryTarget("cold");
        round();
        isCurrent();
        assertThat(node.engine().alarms()).noneMatch(alarm -> alarm.subject().startsWith("protection"));
    }

    @Test
    void tieringUploadsNothingAndARecallKeepsTheCopy() throws Exception {
        PolicyVersion policy = protect(BOTH, OLD.formatted("cold"));
        node.put("small", bytes(1, SMALL));
        node.put("large", bytes(2, LARGE));
        round();
        List<Path> packs = files("target", ".pack.object");
        var _ = node.engine().runs().run(new RunRequest(policy, monthAhead(), RunRequest.Reach.EVERYTHING));
        assertThat(node.engine().requestedRecalls().recall(bucket, new ObjectKey("small"), "before its release"))
                .isEqualTo(RecallRequests.Answer.LOCAL);
        assertThat(node.engine().loop().awaitRunMoves("safe", monthAhead(), Duration.ofMinutes(2))).isTrue();
        assertThat(node.candidate("large").local()).isFalse();

        var _ = node.engine().requestedRecalls().recall(bucket, new ObjectKey("large"), "after its release");
        assertThat(node.settle(now())).isTrue();
        assertThat(List.of(node.candidate("small"), node.candidate("large"))).allMatch(Candidate::hasProtectionCopy);
        round();
        clock.advance(Duration.ofDays(10));
        var _ = node.engine().collector().run();
        assertThat(files("target", ".pack.object")).isEqualTo(packs).hasSize(2);
        assertThat(burnAndRestore(BOTH).lost()).isEmpty();
        assertThat(node.read("large")).isEqualTo(bytes(2, LARGE));
    }

    @Test
    void aMoveToAnotherTargetGoesFromTheVolumesAndEndsTheCopy() throws Exception {
        PolicyVersion policy = protect(BOTH, OLD.formatted("deep"));
        node.put("k", bytes(1, SMALL));
        round();
        var _ = node.engine().runs().run(new RunRequest(policy, monthAhead(), RunRequest.Reach.EVERYTHING));
        assertThat(node.engine().loop().awaitRunMoves("safe", monthAhead(), Duration.ofMinutes(2))).isTrue();
        assertThat(node.candidate("k").tieredTo()).contains("deep");
        clock.advance(MONTH);
        var _ = node.engine().collector().run();
        assertThat(files("target", ".pack.object")).isEmpty();
        assertThat(node.read("k")).isEqualTo(bytes(1, SMALL));
    }

    @Test
    void aHoldWinsAndIsReportedUntilItEnds() throws Exception {
        protect(BOTH, HELD);
        node.put("held", bytes(1, SMALL));
        round();
        isCurrent();
        assertThat(files("target", ".pack.object")).isEmpty();
        assertThat(history().totals(bucket).held()).isEqualTo(new History.Amount(1, SMALL));

        protect(BOTH);
        assertThat(node.candidate("held").hasProtectionCopy()).isTrue();
        assertThat(history().totals(bucket).held().versions()).isZero();
    }

    @Test
    void aDamagedChunkIsServedAndRepairedFromTheTarget() throws Exception {
        protect(BOTH);
        node.cluster().verification().setRefetch(node.engine().protector().copyJobs()::refetch);
        node.put("k", bytes(1, SMALL));
        round();
        damage(files("volume", "").stream().max(Comparator.comparingLong(file -> file.toFile().length()))
                .orElseThrow());
        assertThat(node.read("k")).isEqualTo(bytes(1, SMALL));

        node.cluster().verification().verifySuspects();
        assertThat(node.settle(now())).isTrue();
        assertThat(node.cluster().localChunks().isIntact(bucket, node.candidate("k").generation())).isTrue();
        assertThat(node.candidate("k").hasProtectionCopy()).isTrue();
    }

    @Test
    void aLostPackEndsTheRecoveryPointUntilItIsCopiedAgain() throws Exception {
        protect(BOTH);
        node.put("k", bytes(1, SMALL));
        round();
        Files.delete(files("target", ".pack.object").getFirst());
        var _ = node.engine().auditor().requestAudit("cold").orElseThrow();
        node.engine().auditor().runDueAudits();
        assertThat(recoveryPoint()).isEmpty();

        round();
        isCurrent();
        assertThat(burnAndRestore(BOTH).lost()).isEmpty();
        assertThat(node.read("k")).isEqualTo(bytes(1, SMALL));
    }

    @Test
    void theHistoryLeavesTheVolumesAndIsRolledBackWithoutADownload() throws Exception {
        protect(BOTH);
        node.put("k", bytes(1, LARGE));
        Instant good = moment();
        node.delete("k");
        round();
        int files = files("volume", "").size();
        clock.advance(Duration.ofHours(25));
        round();
        assertThat(node.settle(now())).isTrue();
        collectLocal();
        assertThat(files("volume", "")).as("within the grace").hasSize(files);
        clock.advance(Duration.ofHours(1));
        assertThat(node.settle(now())).isTrue();
        collectLocal();
        assertThat(files("volume", "")).hasSize(files - 2);
        assertThat(history().totals(bucket)).extracting(History.Totals::kept, History.Totals::local)
                .containsExactly(new History.Amount(1, LARGE), new History.Amount(0, 0));

        int calls = requests.get();
        faults.onOpen((_, _, _) -> {
            throw new AssertionError("a rollback downloads nothing");
        });
        rollBack(good);
        faults.none();
        assertThat(requests.get()).as("the plan and the rollback each ask for the pack").isEqualTo(calls + 2);
        assertThat(node.read("k")).isEqualTo(bytes(1, LARGE));
    }

    @Test
    void anEvacuationTakesTheCopiesAlong() throws Exception {
        protect(BOTH);
        node.put("k", bytes(1, SMALL));
        round();
        node.emptyInto("deep");
        assertThat(node.engine().loop().evacuate()).isTrue();
        assertThat(node.settle(monthAhead())).isTrue();
        assertThat(node.candidate("k")).matches(Candidate::hasProtectionCopy).extracting(Candidate::target)
                .isEqualTo(Optional.of("deep"));
    }

    @Test
    void theCopiesGoADayAfterTheProtection() throws Exception {
        protect(BOTH);
        node.put("k", bytes(1, SMALL));
        round();
        protect(HISTORY);
        CopyJobs jobs = node.engine().protector().copyJobs();
        jobs.start();
        jobs.startNeededJobs();
        assertThat(jobs.list()).isEmpty();

        clock.advance(Duration.ofHours(25));
        jobs.startNeededJobs();
        JobContract.await(() -> jobs.list().getFirst().state().isOver());
        assertThat(node.candidate("k").target()).isEmpty();
        assertThat(node.read("k")).isEqualTo(bytes(1, SMALL));
    }

    private void refuseBackups() {
        faults.onPut((store, key, source, condition, journal) -> {
            if (key.value().contains("/backups/")) {
                throw new CloudException.AccessDenied("no backups here");
            }
            return store.put(key, source, condition, journal);
        });
    }

    @Test
    void aRoundPublishesItsPointWhileCopiesWaitForSlots() throws Exception {
        protect(BOTH);
        node.put("k", bytes(1, SMALL));
        var moves = (ProtectedBucket.CopyStarter) protectorField("copyStarter");
        var published = new CountDownLatch(1);
        var delayedTheRound = new AtomicBoolean();
        try (var protector = new Protector((ProtectionPorts) protectorField("ports"), (planned, limit) -> {
            moves.start(planned, limit);
            if (!planned.isEmpty() && !published.await(1, TimeUnit.MINUTES)) {
                delayedTheRound.set(true);
            }
        })) {
            protector.runRoundsNow();
            published.countDown();
        }

        assertThat(delayedTheRound).isFalse();
        assertThat(history().state(bucket).progress().recoveryPoint()).contains(Instant.MAX);
    }

    private Object protectorField(String name) throws ReflectiveOperationException {
        var field = Protector.class.getDeclaredField(name);
        field.setAccessible(true);
        return field.get(node.engine().protector());
    }
}
