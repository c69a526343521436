package io.spillway.replication;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.history.History;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.name.VersionId;
import io.spillway.cluster.api.object.ObjectRef;
import io.spillway.cluster.api.object.ObjectStat;
import io.spillway.cluster.directory.WriteId;
import io.spillway.cluster.store.ArrivingChunks;
import io.spillway.line.TransferMemory;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static io.spillway.replication.SiteOnDisk.awaitEqual;
import static org.assertj.core.api.Assertions.assertThat;

@Tag("slow")
class ReplicatedRollbackTest extends TwoSites {
    private History history;
    private ContainerRef bucket;

    @BeforeEach
    void replicate() throws Exception {
        a.create(BUCKET);
        history = a.node().directory().history();
        bucket = a.node().directory().findContainer(new ContainerName(BUCKET)).orElseThrow().ref();
        history.configure(bucket, Duration.ofDays(7), Optional.empty());
        a.putAll(BUCKET, 4, i -> "k" + i, i -> bytes(i % 2 == 0 ? 100 : 100_000, i));
        a.pairWith(b, "*");
        awaitEqual(a, b, BUCKET);
    }

    /** A moment between two changes. */
    private Instant moment() throws Exception {
        Instant moment = Instant.now().plusMillis(1);
        SiteOnDisk.await("the next millisecond", () -> Instant.now().isAfter(moment.plusMillis(2)));
        return moment;
    }

    private void rollBack(Instant to) throws Exception {
        var _ = history.rollBack(bucket, to, Long.MAX_VALUE,
                history.differences(bucket, to, "", Optional.empty()).steps().stream().map(History.Step::key).toList());
    }

    @Test
    void aRollbackAndItsUndoReachTheSecondary() throws Exception {
        List<String> before = a.contents(BUCKET);
        Instant good = moment();
        a.put(BUCKET, "k0", bytes(100_000, 9));
        a.rename(BUCKET, "k1", "z");
        a.rename(BUCKET, "k3", "a");
        a.rename(BUCKET, "k2", "k3");
        awaitEqual(a, b, BUCKET);
        List<String> after = a.contents(BUCKET);
        Instant bad = moment();

        rollBack(good);
        awaitEqual(a, b, BUCKET);
        assertThat(b.contents(BUCKET)).isEqualTo(before);

        rollBack(bad);
        awaitEqual(a, b, BUCKET);
        assertThat(b.contents(BUCKET)).isEqualTo(after);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aDeletedBucketComesBackAtBothSites(boolean secondaryHasDroppedIt) throws Exception {
        List<String> before = a.contents(BUCKET);
        Instant good = moment();
        WriteId uncommitted = arriveWithoutCommit();
        for (int i = 0; i < 4; i++) {
            a.delete(BUCKET, "k" + i, Optional.empty());
        }
        a.store().deleteContainer(SiteOnDisk.context(), new ContainerName(BUCKET));
        SiteOnDisk.await("the secondary deletes the bucket",
                () -> b.node().directory().findContainer(new ContainerName(BUCKET)).isEmpty());
        if (secondaryHasDroppedIt) {
            SiteOnDisk.await("the secondary drops the bucket", () -> {
                int _ = b.node().collector().run();
                b.node().directory().driveOn();
                return b.node().directory().findContainer(bucket).isEmpty();
            });
        }

        history.reopen(bucket);
        rollBack(good);
        SiteOnDisk.await("the secondary has the bucket",
                () -> b.node().directory().findContainer(new ContainerName(BUCKET)).isPresent());
        awaitEqual(a, b, BUCKET);
        assertThat(b.contents(BUCKET)).isEqualTo(before);
        assertThat(b.node().arriving().waiting(bucket, uncommitted)).as("its file may have been swept").isEmpty();
    }

    /** Leaves the secondary with the bytes of a version that no section commits. */
    private WriteId arriveWithoutCommit() throws Exception {
        byte[] body = bytes(100_000, 1);
        ObjectStat known = a.store().stat(SiteOnDisk.context(),
                ObjectRef.current(new ContainerName(BUCKET), new ObjectKey("k1")));
        var blocks = a.node().directory().metachunks(bucket, known.version(), 0, 1).getFirst().blocks();
        VersionId version = VersionId.parse("ab".repeat(16));
        assertThat(b.node().arriving().take(b.node().directory().findContainer(bucket).orElseThrow(), version,
                new ArrivingChunks.Piece(new ObjectKey("brief"), body.length, known.storagePolicy(), 0, 0, body.length,
                        blocks, 0),
                ByteBuffer.wrap(body), TransferMemory.NODE)).isTrue();
        WriteId write = b.node().directory().stream().arrival(bucket, version).write();
        assertThat(b.node().arriving().waiting(bucket, write)).isPresent();
        return write;
    }
}
