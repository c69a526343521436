package io.spillway.tier.restore;

import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;

import io.spillway.cloud.api.CloudException;
import io.spillway.cloud.api.CloudKey;
import io.spillway.cluster.api.account.Usage;
import io.spillway.cluster.api.history.LaterWrites;
import io.spillway.cluster.api.job.JobContract;
import io.spillway.cluster.api.object.Containers.Versioning;
import io.spillway.cluster.api.restore.RebuildResult;
import io.spillway.policy.Policy.PolicyVersion;
import io.spillway.tier.backup.BackupKeys;
import io.spillway.tier.backup.BackupName;
import io.spillway.tier.backup.StoredBackups;
import io.spillway.tier.evidence.LostVersions;
import io.spillway.tier.node.TestNode;
import io.spillway.tier.protect.LaterWriteReview;
import io.spillway.tier.run.RunRequest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

/** A restore returns a bucket to its recovery point, and nothing relies on what is beyond that point. */
class RecoveryPointTest extends ProtectedScenario {
    private RebuildResult.Protected restoreNewestBackup() throws Exception {
        assertThat(node.engine().backups().backUp("cold", _ -> {}).orElseThrow().problem()).isEmpty();
        node.close();
        RestoreReport report = LostNode.of(folder, clock).restore();
        node = open();
        protect(BOTH);
        return report.rebuilt().containers().getFirst().protection().orElseThrow();
    }

    /** Inline objects are in every backup, and so overtake larger ones. */
    private void putInline(String key, int seed) throws Exception {
        node.put(key, bytes(seed, 100));
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void aRestoredBucketIsAsItWasAtItsRecoveryPoint(long seed) throws Exception {
        var random = new Random(seed);
        protect(BOTH);
        if (seed % 2 == 0) {
            store().setVersioning(node.context(), TestNode.BUCKET, Versioning.ENABLED);
        }
        changeRandomly(random);
        round();
        Map<String, String> atThePoint = contents();
        Instant point = moment();
        node.put("pack", bytes(0, SMALL));
        changeRandomly(random);
        Map<String, String> arrived = contents();
        for (String key : node.list()) {
            if (node.stat(key).size() == SMALL) {
                arrived.remove(key);
            }
        }

        assertThat(restoreNewestBackup().recoveryPoint().orElseThrow()).isBetween(point, point.plusSeconds(2));
        assertThat(contents()).isEqualTo(atThePoint);
        assertThat(node.cluster().directory().recount(bucket)).isEqualTo(Usage.NONE);

        clock.advance(MONTH.multipliedBy(2));
        collectLocal();
        var _ = restoreNewestBackup();
        assertThat(new LaterWriteReview(node.engine().readability(), node.directory().levels())
                .settle(node.bucket(), LaterWrites.Decision.TAKE, "", 0).writes()).isNotEmpty()
                .allMatch(write -> write.obstacle().isEmpty());
        assertThat(contents()).containsAllEntriesOf(arrived);
        assertThat(node.cluster().directory().recount(bucket)).isEqualTo(Usage.NONE);
    }

    @Test
    void theUploadOfALostWriteIsNotResumed() throws Exception {
        protect(BOTH);
        var uploading = new CountDownLatch(1);
        var lost = new CountDownLatch(1);
        faults.onPut((store, key, source, condition, journal) -> {
            if (!key.value().contains("/backups/")) {
                uploading.countDown();
                assertDoesNotThrow(() -> lost.await());
            }
            if (lost.getCount() == 0) {
                throw new CloudException.AccessDenied("the node is gone");
            }
            return store.put(key, source, condition, journal);
        });
        var _ = moment();
        node.put("pack", bytes(1, SMALL));
        try (var threads = Executors.newCachedThreadPool()) {
            try {
                var _ = threads.submit(() -> {
                    round();
                    return null;
                });
                assertThat(uploading.await(1, TimeUnit.MINUTES)).isTrue();
                assertThat(node.directory().transitions().openIntents(bucket, Optional.empty(), 1)).isNotEmpty();
                assertThat(node.engine().backups().backUp("cold", _ -> {}).orElseThrow().problem()).isEmpty();
            } finally {
                lost.countDown();
            }
        }
        node.close();

        var _ = LostNode.of(folder, clock).restore();
        node = open();

        assertThat(node.directory().transitions().openIntents(bucket, Optional.empty(), 1)).isEmpty();
    }

    @Test
    void aPurgeEndsTheReportOfAWriteThatTheRestoreLeftOut() throws Exception {
        protect(BOTH);
        var _ = moment();
        node.put("pack", bytes(1, SMALL));
        var _ = restoreNewestBackup();
        var lost = new LostVersions(node.engine().readability());
        assertThat(lost.page(Optional.empty()).versions()).singleElement().matches(LostVersions.LostVersion::history);

        history().purge(bucket, moment());
        collectLocal();

        assertThat(lost.page(Optional.empty()).versions()).isEmpty();
    }

    private void changeRandomly(Random random) throws Exception {
        for (int i = 0; i < 30; i++) {
            String key = "k" + random.nextInt(8);
            switch (node.list().contains(key) ? random.nextInt(4) : random.nextInt(2)) {
                case 0 -> putInline(key, random.nextInt());
                case 1 -> node.put(key, bytes(random.nextInt(), SMALL));
                case 2 -> node.delete(key);
                default -> {
                    if (!history().state(bucket).versioned()) {
                        node.rename(key, "k" + (8 + random.nextInt(3)) + key);
                    }
                }
            }
            clock.advance(Duration.ofMillis(random.nextInt(2)));
        }
    }

    @Test
    void theLocalCopyOfALaterWriteStaysUntilTheRecoveryPointHasPassedIt() throws Exception {
        PolicyVersion policy = protect(BOTH, "{ name: old, when: 'object.key != \"pack\"', then: { tier: deep } }");
        node.put("earlier", bytes(1, SMALL));
        round();
        var _ = moment();
        node.put("pack", bytes(2, SMALL));
        node.put("later", bytes(3, SMALL));

        var _ = node.engine().runs().run(new RunRequest(policy, monthAhead(), RunRequest.Reach.EVERYTHING));
        assertThat(node.engine().loop().awaitRunMoves("safe", monthAhead(), Duration.ofMinutes(2))).isTrue();
        assertThat(node.candidate("earlier").local()).isFalse();
        assertThat(node.candidate("later").local()).isTrue();

        round();
        assertThat(node.engine().loop().awaitRunMoves("safe", monthAhead(), Duration.ofMinutes(2))).isTrue();
        assertThat(node.candidate("later").local()).isFalse();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @Tag("faults")
    void theRecoveryPointAdvancesDuringTheFullBackupOfALargeBucket(boolean scheduled) throws Exception {
        protect(BOTH);
        for (int i = 0; i < 1900; i++) {
            node.put("x".repeat(1000) + i, new byte[0]);
        }
        round();
        assertThat(node.directory().backups().estimateBackupBytes(bucket)).isGreaterThan(16 << 20);
        clock.advance(Duration.ofDays(31));
        var uploading = new CountDownLatch(1);
        var finish = new CountDownLatch(1);
        faults.onPut((store, key, source, condition, journal) -> {
            if (key.value().contains(bucket.value()) && key.value().endsWith(".sqlite")) {
                uploading.countDown();
                assertDoesNotThrow(() -> finish.await());
            }
            return store.put(key, source, condition, journal);
        });
        putInline("first", 1);
        try (var threads = Executors.newCachedThreadPool()) {
            try {
                var _ = threads.submit(() -> {
                    if (scheduled) {
                        return node.engine().backups().backUp("cold", _ -> {});
                    }
                    round();
                    return null;
                });
                assertThat(uploading.await(1, TimeUnit.MINUTES)).isTrue();
                var _ = moment();
                putInline("second", 2);
                threads.submit(() -> JobContract.await(() -> assertDoesNotThrow(() -> {
                    round();
                    return history().state(bucket).progress().recoveryPoint();
                }).equals(Optional.of(Instant.MAX)))).get(2, TimeUnit.MINUTES);
            } finally {
                finish.countDown();
            }
        }
        JobContract.await(() -> assertDoesNotThrow(this::baseOfRecordedBackup).isAfter(now().minusSeconds(3600)));

        node.close();
        assertThat(LostNode.of(folder, clock).restore().unusable()).isEmpty();
        node = open();
        assertThat(node.read("second")).isEqualTo(bytes(2, 100));
    }

    private Instant baseOfRecordedBackup() throws Exception {
        String key = node.directory().backups().latestBackups(bucket).getFirst().object().key();
        return StoredBackups.list(node.cloud(), BackupKeys.folder(TestNode.CLUSTER, bucket))
                .chain(BackupName.of(new CloudKey(key)).orElseThrow()).getFirst().name().createdAt();
    }
}
