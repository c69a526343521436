package io.spillway.tier.engine;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;

import io.spillway.cloud.api.CloudKey;
import io.spillway.cloud.api.Listing;
import io.spillway.cloud.api.Listing.ListCursor;
import io.spillway.cluster.api.object.Tags;
import io.spillway.cluster.api.transition.ContainerBackups.Recorded;
import io.spillway.cluster.api.transition.TransitionState.RemoteObject;
import io.spillway.tier.backup.BackupKeys;
import io.spillway.tier.backup.BackupName;
import io.spillway.tier.node.TestNode;
import io.spillway.tier.run.RunRequest;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/** Which backups the release of local bytes asks for. */
class ReleaseBackupsTest extends EngineScenario {
    private final AtomicLong sent = new AtomicLong();
    private final AtomicLong bytes = new AtomicLong();

    @BeforeEach
    void count() {
        faults.onPut((store, key, source, condition, journal) -> {
            if (isBackup(key)) {
                sent.incrementAndGet();
                bytes.addAndGet(source.length());
            }
            return store.put(key, source, condition, journal);
        });
    }

    private static boolean isBackup(CloudKey key) {
        return BackupKeys.container(key).isPresent();
    }

    /** Each batch of releases once sent the whole file. */
    @Test
    @Tag("faults")
    void manyReleasesSendOneBackup() throws Exception {
        for (int i = 0; i < 600; i++) {
            node.put("many/" + i, bytes(i, 10));
        }
        run(monthAhead(), RunRequest.Reach.EVERYTHING);
        assertThat(node.engine().loop().awaitRunMoves("archive", now(), Duration.ofMinutes(5))).isTrue();
        assertThat(sent).hasValue(0);
        assertThat(node.engine().loop().awaitRunMoves("archive", monthAhead(), Duration.ofMinutes(5))).isTrue();
        assertThat(sent).hasValue(1);
    }

    /** Of a bucket with gigabytes of metadata, each few objects once sent all of it. */
    @Test
    void aLargeBackupIsSentOnlyForAsManyBytesOrAfterADay() throws Exception {
        node.engine().backups().backUp("cold", _ -> {});
        pretendThatTheBackupHas(17 << 20);
        sent.set(0);
        tier();
        assertThat(node.settle(monthAhead())).as("it is no work of now").isTrue();
        assertThat(node.candidate("k").local()).isTrue();
        node.clock().advance(Duration.ofDays(1));
        assertThat(node.settle(monthAhead())).isTrue();
        assertThat(node.candidate("k").local()).isFalse();
        assertThat(sent).hasValue(1);

        pretendThatTheBackupHas(17 << 20);
        for (int i = 0; i < 3; i++) {
            node.put("large/" + i, bytes(i, 6 << 20));
        }
        tier();
        assertThat(node.settle(monthAhead())).isTrue();
        assertThat(node.candidate("large/0").local()).isFalse();
        assertThat(sent).hasValue(2);
    }

    @Test
    void anOperatorWhoWaitsForARunGetsALargeBackupAtOnce() throws Exception {
        node.engine().backups().backUp("cold", _ -> {});
        pretendThatTheBackupHas(17 << 20);
        tier();
        assertThat(node.settle(monthAhead())).isTrue();
        assertThat(node.candidate("k").local()).isTrue();

        node.engine().loop().expediteReleases();

        assertThat(node.settle(monthAhead())).isTrue();
        assertThat(node.candidate("k").local()).isFalse();
    }

    private void pretendThatTheBackupHas(long length) throws Exception {
        var backups = node.directory().backups();
        Recorded last = backups.latestBackups(node.bucket().ref()).getFirst();
        RemoteObject object = last.object();
        backups.recordBackup(node.bucket().ref(),
                new RemoteObject(object.target(), object.fingerprint(), object.bucket(),
                        object.key(), object.version(), object.etag(), length, object.crc32c()),
                last.sequence(),
                Optional.empty());
    }

    @Test
    void aReleaseWaitsWithAnAlarmWhileThereIsNoRoomForItsBackup() throws Exception {
        node.put("k", bytes(1, 300_000));
        run(monthAhead(), RunRequest.Reach.EVERYTHING);
        assertThat(node.engine().loop().awaitRunMoves("archive", now(), Duration.ofMinutes(1))).isTrue();
        node.withoutRoomForCopies(true);
        node.workUntil(monthAhead(), () -> !node.engine().alarms().isEmpty());
        assertThat(node.engine().alarms()).singleElement().satisfies(alarm -> {
            assertThat(alarm.subject()).isEqualTo("backup of bucket " + TestNode.BUCKET);
            assertThat(alarm.message()).contains("it needs 5 bytes, and 4 are left");
        });
        assertThat(node.candidate("k").local()).isTrue();

        node.withoutRoomForCopies(false);
        assertThat(node.engine().loop().awaitRunMoves("archive", monthAhead(), Duration.ofMinutes(1))).isTrue();
        assertThat(node.engine().alarms()).isEmpty();
        assertThat(node.candidate("k").local()).isFalse();
    }

    @Test
    void aBucketThatCannotBeCopiedIsOneAlarmUntilItCan() throws Exception {
        node.withoutRoomForCopies(true);
        assertThat(node.engine().backups().backUp("cold", _ -> {}).orElseThrow().isComplete()).isFalse();
        assertThat(node.engine().alarms()).singleElement().satisfies(alarm -> {
            assertThat(alarm.subject()).isEqualTo("backups in target cold");
            assertThat(alarm.message()).contains("bucket " + TestNode.BUCKET + " could not be copied: it needs 5");
        });

        node.withoutRoomForCopies(false);
        assertThat(node.engine().backups().backUp("cold", _ -> {}).orElseThrow().isComplete()).isTrue();
        assertThat(node.engine().alarms()).isEmpty();
    }

    @Test
    void aBucketWhoseOwnTagsChangedIsBackedUpAgain() throws Exception {
        assertThat(node.engine().backups().backUp("cold", _ -> {}).orElseThrow().sent()).isOne();
        assertThat(node.engine().backups().backUp("cold", _ -> {}).orElseThrow().sent()).isZero();
        node.cluster().store().tagContainer(node.context(), TestNode.BUCKET, new Tags(Map.of("owner", "research")));
        assertThat(node.engine().backups().backUp("cold", _ -> {}).orElseThrow().sent()).isOne();
    }

    @Test
    void theNewestCopyOfEachOfSevenDaysStays() throws Exception {
        for (int day = 0; day < 9; day++) {
            for (int i = 0; i < 2; i++) {
                node.put("k", bytes(day, 10 + i));
                assertThat(node.engine().backups().backUp("cold", _ -> {}).orElseThrow().isComplete()).isTrue();
            }
            node.clock().advance(Duration.ofDays(1));
        }
        List<BackupName> left = node.cloud().list("", ListCursor.START, 100).items().stream().map(Listing.Item::key)
                .filter(ReleaseBackupsTest::isBackup).map(key -> BackupName.of(key).orElseThrow()).sorted().toList();
        assertThat(left).hasSize(7);
        Instant newest = left.getLast().createdAt();
        assertThat(left).extracting(name -> Duration.between(name.createdAt(), newest).toHours() / 24)
                .as("the later one of each day").containsExactly(6L, 5L, 4L, 3L, 2L, 1L, 0L);
        assertThat(left).extracting(BackupName::sequence).as("two changes a day").doesNotHaveDuplicates()
                .allMatch(sequence -> sequence % 2 == left.getFirst().sequence() % 2);
    }
}
