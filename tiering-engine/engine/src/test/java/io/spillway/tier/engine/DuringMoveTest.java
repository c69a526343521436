package io.spillway.tier.engine;

import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;

import io.spillway.cloud.api.CloudException;
import io.spillway.cloud.api.StoredObject;
import io.spillway.cluster.api.object.Containers.Versioning;
import io.spillway.cluster.api.object.ObjectLock;
import io.spillway.cluster.api.object.ObjectLock.Bypass;
import io.spillway.cluster.api.object.ObjectLock.Change;
import io.spillway.cluster.api.object.ObjectLock.LegalHold;
import io.spillway.cluster.api.object.ObjectLock.Mode;
import io.spillway.cluster.api.object.ObjectLock.Retention;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.object.ObjectWriter.WriteCondition;
import io.spillway.tier.move.PackLimits;
import io.spillway.tier.node.TestNode;
import io.spillway.tier.run.RunRequest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/** What happens while objects are on their way: {@code k} travels alone, and the small ones as a pack. */
class DuringMoveTest extends EngineScenario {
    private static final List<String> SMALL = List.of("a", "b", "c");

    @Override
    TestNode.Setup setup() {
        return super.setup().withPacks(new PackLimits(256 << 10, 100, TestNode.DEAD));
    }

    private void onlySmallOnes() throws Exception {
        node.delete("k");
        for (String key : SMALL) {
            node.put(key, content(key));
        }
    }

    private static byte[] content(String key) {
        return key.equals("k") ? BYTES : bytes(key.hashCode(), 20_000);
    }

    private void isInTheTargetAlone(String key) throws Exception {
        assertThat(node.candidate(key).local()).as(key + " is here").isFalse();
        assertThat(node.read(key)).isEqualTo(content(key));
    }

    @ParameterizedTest
    @ValueSource(strings = {"k", "b"})
    void aLockThatIsSetDuringTheUploadOutlastsMoveAndRelease(String key) throws Exception {
        if (SMALL.contains(key)) {
            onlySmallOnes();
        }
        var store = node.cluster().store();
        store.setVersioning(node.context(), TestNode.BUCKET, Versioning.ENABLED);
        store.setObjectLock(node.context(), TestNode.BUCKET, ObjectLock.Settings.NO_DEFAULT_RETENTION);
        var retention = Optional.of(new Retention(Mode.COMPLIANCE,
                now().plus(Duration.ofDays(365)).truncatedTo(ChronoUnit.MILLIS)));
        duringUpload(() -> {
            store.changeLock(node.context(), TestNode.ref(key), new Change.Retain(retention), Bypass.NONE);
            store.changeLock(node.context(), TestNode.ref(key), new Change.Hold(LegalHold.ON), Bypass.NONE);
        });

        tier();
        assertThat(node.settle(monthAhead())).isTrue();

        isInTheTargetAlone(key);
        assertThat(node.stat(key).lock()).isEqualTo(new ObjectLock(retention, Optional.of(LegalHold.ON)));
        assertThatExceptionOfType(ObjectStoreException.Locked.class).isThrownBy(
                () -> store.delete(node.context(), node.stat(key).ref(), WriteCondition.ALWAYS, Bypass.GOVERNANCE));
    }

    /** The note that makes the pack garbage falls due while nobody can remove it. */
    @Test
    void aTargetThatIsAwayForMoreThanADayAfterItTookAPackLosesAndLeaksNothing() throws Exception {
        onlySmallOnes();
        var away = new CloudException.Unavailable("the target is away", Duration.ofHours(1));
        faults.onPut((store, key, source, condition, journal) -> {
            if (remoteKeys().isEmpty()) {
                StoredObject _ = store.put(key, source, condition, journal);
            }
            throw away;
        });
        faults.onStat((_, _) -> {
            throw away;
        });
        faults.onDelete((_, _) -> {
            throw away;
        });
        run(monthAhead(), RunRequest.Reach.EVERYTHING);
        node.workUntil(() -> !node.engine().alarms().isEmpty());
        String first = remoteKeys().getFirst();

        node.clock().advance(TestNode.LONGEST_UPLOAD.plusHours(2));
        assertThat(node.engine().collector().run().deferred()).as("the note is due").isPositive();
        assertThat(remoteKeys()).containsExactly(first);
        for (String key : SMALL) {
            assertThat(node.read(key)).isEqualTo(content(key));
        }

        faults.none();
        node.engine().targetChecks().retryTarget("cold");
        node.workUntil(monthAhead(), () -> !node.candidate("a").local());
        assertThat(node.settle(monthAhead())).isTrue();
        for (int day = 0; day < 2; day++) {
            node.clock().advance(TestNode.LONGEST_UPLOAD.plusHours(2));
            node.engine().collector().run();
        }

        assertThat(remoteKeys()).hasSize(1).doesNotContain(first);
        assertThat(notes()).isEmpty();
        assertThat(node.engine().alarms()).isEmpty();
        for (String key : SMALL) {
            isInTheTargetAlone(key);
        }
    }
}
