package io.spillway.tier.restore;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

import io.spillway.cloud.api.CloudException;
import io.spillway.cloud.api.Listing;
import io.spillway.cloud.api.owner.TargetOwnership;
import io.spillway.cluster.api.history.History;
import io.spillway.cluster.api.job.JobContract;
import io.spillway.cluster.api.job.JobState;
import io.spillway.cluster.api.name.NamespaceName;
import io.spillway.cluster.api.object.ArchivedObjects.Speed;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.policy.Policy.PolicyVersion;
import io.spillway.tier.audit.AuditReport;
import io.spillway.tier.backup.BackupKeys;
import io.spillway.tier.backup.StoredBackups;
import io.spillway.tier.evidence.LostVersions;
import io.spillway.tier.evidence.RecoveryClaims;
import io.spillway.tier.node.TestNode;
import io.spillway.tier.protect.Rollback;
import io.spillway.tier.recall.RecallJobs;
import io.spillway.tier.recall.RecallSelection;
import io.spillway.tier.run.RunRequest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

/** Faults behind the node's back: what it repairs, what it names, and which claims it withdraws. */
class EvidenceTest extends ProtectedScenario {
    private static final String OLD = "{ name: old, when: 'object.age > days(30)', then: { tier: cold } }";

    private void putTiered(String line, String... keys) throws Exception {
        PolicyVersion policy = protect(line, OLD);
        for (String key : keys) {
            node.put(key, bytes(1, SMALL));
        }
        round();
        var _ = node.engine().runs().run(new RunRequest(policy, monthAhead(), RunRequest.Reach.EVERYTHING));
        assertThat(node.engine().loop().awaitRunMoves("safe", monthAhead(), Duration.ofMinutes(2))).isTrue();
        round();
    }

    private void putProtected() throws Exception {
        protect(BOTH);
        node.put("k", bytes(1, SMALL));
        round();
    }

    private AuditReport audit() throws Exception {
        var _ = node.engine().auditor().requestAudit("cold").orElseThrow();
        node.engine().auditor().runDueAudits();
        return node.engine().auditor().reports().getFirst();
    }

    private RecoveryClaims.Claim claim() {
        return assertDoesNotThrow(() -> node.engine().claims().of(node.bucket()));
    }

    private List<String> lost() throws Exception {
        return new LostVersions(node.engine().readability()).page(Optional.empty()).versions().stream()
                .map(lost -> lost.version().key() + " " + lost.loss().kind()
                        + (lost.history() ? " in the history" : ""))
                .toList();
    }

    private Path pack() throws Exception {
        return files("target", ".pack.object").getFirst();
    }

    private void assertRestores() throws Exception {
        node.close();
        assertThat(LostNode.of(folder, clock).restore().namespace()).isPresent();
        node = open();
        assertThat(node.read("k")).isEqualTo(bytes(1, SMALL));
    }

    @Test
    void aRollbackKeepsAKeyWhoseEarlierPackIsMissing() throws Exception {
        putTiered(HISTORY, "k");
        Instant good = moment();
        node.put("k", bytes(2, SMALL));
        Files.delete(pack());

        Rollback job = rollBack(good);

        assertThat(job.done().count(History.Action.GONE)).isOne();
        assertThat(node.read("k")).isEqualTo(bytes(2, SMALL));
        assertThat(job.reasons()).containsExactly("the earlier content is missing in target cold");
        assertThat(audit().troubles()).hasSize(1);
        assertThat(lost()).containsExactly("k MISSING in the history");
    }

    @Test
    void aRollbackBringsBackTheIntactObjectsOfADamagedPack() throws Exception {
        putTiered(HISTORY, "a", "b", "c");
        Instant good = moment();
        for (String key : node.list()) {
            node.delete(key);
        }
        damage(pack());
        assertThat(audit().troubles()).hasSize(1);

        assertThat(rollBack(good).done().count(History.Action.GONE)).isOne();
        assertThat(contents()).hasSize(2);
    }

    @Test
    void aRollbackKeepsAKeyWhoseEarlierChunkIsMissing() throws Exception {
        protect("{ history: 7d }");
        node.put("k", bytes(1, SMALL));
        Path chunk = Collections.max(files("volume", ""), Comparator.comparingLong(file -> file.toFile().length()));
        Instant good = moment();
        node.put("k", bytes(2, SMALL));
        Files.delete(chunk);

        assertThat(rollBack(good).done().count(History.Action.GONE)).isOne();
        assertThat(node.read("k")).isEqualTo(bytes(2, SMALL));
    }

    @Test
    void aCheckThatSkipsABucketDoesNotRenewItsEvidence() throws Exception {
        PolicyVersion policy = protect(BOTH);
        node.put("k", bytes(1, SMALL));
        round();
        node.engine().backups().checkBackups();
        Optional<Instant> verified = claim().verified();
        node.close();
        Path file = files("", bucket + ".db").getFirst();
        Path away = Files.move(file, folder.resolve("away"));
        clock.advance(Duration.ofMinutes(70));
        node = open();
        node.inForce(policy);

        node.engine().backups().checkBackups();

        node.close();
        Files.move(away, file);
        node = open();
        node.inForce(policy);
        assertThat(claim().verified()).isPresent().isEqualTo(verified);
        node.engine().backups().checkBackups();
        assertThat(claim().verified().orElseThrow()).isAfter(verified.orElseThrow());
    }

    @Test
    void aLostBackupWithdrawsTheClaimUntilThePacksAreListed() throws Exception {
        putTiered(BOTH, "k");
        assertThat(audit().troubles()).isEmpty();
        removeBackups(node.cloud(), "");
        Files.delete(pack());

        node.engine().backups().checkBackups();
        assertThat(claim().recoveryPoint()).isEmpty();

        node.engine().auditor().runDueAudits();
        assertThat(claim().withdrawn()).isEmpty();
        assertThat(claim().lostKeys()).containsExactly("raw-2026/k");
    }

    @Test
    void theHourlyCheckReplacesABackupThatALifecycleRuleHasArchived() throws Exception {
        putProtected();
        String backups = BackupKeys.folder(TestNode.CLUSTER, bucket);
        StoredBackups.list(node.cloud(), backups).all().forEach(backup -> archivedKeys.add(backup.ref().key()));
        clock.advance(Duration.ofMinutes(70));

        node.engine().backups().checkBackups();

        StoredBackups stored = StoredBackups.list(node.cloud(), backups);
        assertThat(stored.chain(stored.all().getFirst().name())).isNotEmpty()
                .noneMatch(backup -> archivedKeys.contains(backup.ref().key()));
    }

    @Test
    void anAuditReplacesDamagedBackups() throws Exception {
        putProtected();
        for (Path backup : files("target", ".sqlite.object")) {
            damage(backup);
        }

        assertThat(audit().troubles()).isEmpty();
        assertRestores();
    }

    @Test
    void anAuditCoversTheHistoryOfADeletedBucket() throws Exception {
        putTiered(HISTORY, "k");
        node.delete("k");
        store().deleteContainer(node.context(), TestNode.BUCKET);
        Files.delete(pack());

        assertThat(audit().troubles()).hasSize(1);
        assertThat(lost()).containsExactly("k MISSING in the history");
    }

    @Test
    void theCopiesFollowThePolicyToAnotherTarget() throws Exception {
        putProtected();
        Files.delete(pack());

        protect("{ target: deep, every: 1h }");

        assertThat(node.candidate("k").target()).contains("deep");
        assertThat(claim().targets()).containsExactly("deep");
        assertThat(claim().recoveryPoint()).contains(Instant.MAX);
    }

    @Test
    void aRottenObjectIsCountedAndDoesNotBlockTheRecoveryPoint() throws Exception {
        node.put("rotten", bytes(2, SMALL));
        damage(files("volume", "").stream().max(Comparator.comparingLong(file -> file.toFile().length()))
                .orElseThrow());
        node.put("k", bytes(1, SMALL));

        protect(BOTH);

        assertThat(claim().recoveryPoint()).contains(Instant.MAX);
        assertThat(claim().lostKeys()).containsExactly("raw-2026/rotten");
        node.put("rotten", bytes(3, SMALL));
        node.close();
        node = open();
        protect(BOTH);
        assertThat(claim().recoveryPoint()).contains(Instant.MAX);
        assertThat(claim().lost()).isEqualTo(new History.Amount(1, SMALL));
        assertThat(lost()).containsExactly("rotten DAMAGED in the history");
    }

    @Test
    void aBulkRecallLeavesTheHistoryInTheTarget() throws Exception {
        putTiered(HISTORY, "kept", "deleted");
        node.delete("deleted");
        RecallJobs jobs = node.engine().recallJobs();
        jobs.start();

        String id = jobs.plan(new RecallSelection(NamespaceName.DEFAULT, Optional.of(node.bucket()), "",
                Optional.empty(), Optional.empty(), Optional.empty(), Optional.empty(), List.of(), false),
                monthAhead(), Speed.BULK).id();
        JobContract.await(() -> jobs.find(id).orElseThrow().state() == JobState.READY);

        assertThat(jobs.find(id).orElseThrow().objects()).isOne();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "namespace/"})
    void theHourlyCheckRenewsOldEvidenceAndReplacesDeletedBackups(String under) throws Exception {
        putProtected();
        removeBackups(node.cloud(), under);
        clock.advance(Duration.ofHours(3));
        assertThat(claim().withdrawn().orElseThrow()).contains("for more than 2 hours");

        node.engine().backups().checkBackups();
        node.engine().auditor().runDueAudits();

        assertThat(claim().recoveryPoint()).contains(Instant.MAX);
        assertRestores();
    }

    @Test
    void aBackupThatCannotBeReplacedWithdrawsTheClaimAlsoAfterARestart() throws Exception {
        putProtected();
        removeBackups(node.cloud(), bucket + "/");
        faults.onPut((_, _, _, _, _) -> {
            throw new CloudException.Refused("writing", "the disk is full");
        });

        assertThat(audit().waits().orElseThrow()).contains("cannot be replaced", "the disk is full");
        node.close();
        node = open();
        assertThat(claim().recoveryPoint()).isEmpty();

        faults.none();
        assertThat(audit().over()).isTrue();
        assertThat(claim().recoveryPoint()).contains(Instant.MAX);
    }

    @Test
    void aTargetThatIsNoLongerOursSupportsNoClaim() throws Exception {
        putProtected();
        for (Listing.Item marker : node.cloud().listAll(TargetOwnership.MARKER.value(), 100)) {
            node.cloud().delete(List.of(((Listing.Stored) marker).ref()));
        }

        assertThat(audit().over()).isFalse();

        assertThat(claim().recoveryPoint()).isEmpty();
        assertThat(claim().withdrawn().orElseThrow()).contains("target cold");
    }

    @Test
    void aFailedReadCountsAgainstTheClaimUntilThePackIsBack() throws Exception {
        putTiered(BOTH, "k");
        assertThat(claim().lostKeys()).isEmpty();
        Path pack = pack();
        Path away = Files.move(pack, folder.resolve("away"));

        assertThatThrownBy(() -> node.read("k")).isInstanceOf(ObjectStoreException.class);

        assertThat(claim().lostKeys()).containsExactly("raw-2026/k");
        assertThat(lost()).containsExactly("k MISSING");
        Files.move(away, pack);
        assertThat(audit().troubles()).isEmpty();
        assertThat(claim().lost().versions()).isZero();
    }
}
