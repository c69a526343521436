package io.spillway.replication;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.history.History;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.name.VersionId;
import io.spillway.cluster.api.object.Containers.Versioning;
import io.spillway.cluster.api.object.ObjectRef;
import io.spillway.cluster.api.object.ObjectStat;
import io.spillway.cluster.api.object.Tags;
import io.spillway.cluster.directory.Section;
import io.spillway.cluster.directory.WriteId;
import io.spillway.cluster.directory.engine.adapter.DirectoryStream;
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

    private void promote(SiteOnDisk site) throws Exception {
        site.pair().promote(false, List.of());
        history = site.node().directory().history();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theHistorySurvivesSwitchoverAndFailback(boolean versioned) throws Exception {
        if (versioned) {
            a.store().setVersioning(SiteOnDisk.context(), new ContainerName(BUCKET), Versioning.ENABLED);
        }
        Map<Instant, List<String>> moments = new LinkedHashMap<>();
        int seed = 10;
        for (SiteOnDisk primary : List.of(a, b)) {
            SiteOnDisk secondary = primary.equals(a) ? b : a;
            moments.put(moment(), primary.contents(BUCKET));
            primary.put(BUCKET, "k1", bytes(100_000, ++seed));
            primary.put(BUCKET, "new" + seed, bytes(10, seed));
            primary.delete(BUCKET, "k" + (seed - 9), Optional.empty());
            primary.store().setTags(SiteOnDisk.context(),
                    ObjectRef.current(new ContainerName(BUCKET), new ObjectKey("k0")),
                    new Tags(Map.of("n", "v" + seed)));
            awaitEqual(primary, secondary, BUCKET);
            if (!versioned) {
                moments.put(moment(), primary.contents(BUCKET));
                primary.rename(BUCKET, "k1", "renamed");
            }
            moments.put(moment(), primary.contents(BUCKET));

            promote(secondary);
            for (Map.Entry<Instant, List<String>> then : moments.entrySet()) {
                assertThat(history.state(bucket).covers(then.getKey())).isTrue();
                rollBack(then.getKey());
                assertThat(secondary.contents(BUCKET)).isEqualTo(then.getValue());
                awaitEqual(secondary, primary, BUCKET);
            }
        }
    }

    /** Carries one section to the secondary, which is cut off. */
    private void sendSection(int mostBytes) throws Exception {
        DirectoryStream there = b.node().directory().stream();
        there.applySection(bucket,
                a.node().directory().stream().nextSection(bucket, new Section.Ask(Section.SITE_FOLLOWER,
                        there.replicationState(bucket), List.of(), Map.of(), Map.of(), mostBytes, 0, Optional.empty(),
                        Optional.empty(), Optional.empty(), Optional.empty()))
                        .orElseThrow(),
                List.of());
    }

    @Test
    void aVersionThatNeverReachedThePromotedSiteIsReportedAsGone() throws Exception {
        b.cutOff();
        a.put(BUCKET, "brief", bytes(10, 1));
        Instant between = moment();
        a.put(BUCKET, "brief", bytes(10, 2));
        sendSection(100_000);
        b.pair().promote(true, List.of());

        History promoted = b.node().directory().history();
        assertThat(promoted.state(bucket).covers(between)).isTrue();
        assertThat(promoted.differences(bucket, between, "", Optional.empty()).steps())
                .extracting(History.Step::action).containsExactly(History.Action.GONE);
    }

    @Test
    void aFailoverInTheMiddleOfABacklogStartsTheHistoryAgain() throws Exception {
        b.cutOff();
        a.put(BUCKET, "k0", bytes(10, 1));
        Instant between = moment();
        a.delete(BUCKET, "k0", Optional.empty());
        sendSection(1);
        b.pair().promote(true, List.of());

        assertThat(b.node().directory().history().state(bucket).covers(between)).isFalse();
    }

    @Test
    void aPurgeReachesTheSecondary() throws Exception {
        History secondary = b.node().directory().history();
        a.delete(BUCKET, "k1", Optional.empty());
        awaitEqual(a, b, BUCKET);
        assertThat(secondary.totals(bucket).kept().versions()).isOne();

        history.purge(bucket, moment());
        SiteOnDisk.await("the purge", () -> secondary.totals(bucket).kept().versions() == 0);
    }

    private void rollBack(Instant to) throws Exception {
        var _ = history.rollBack(bucket, to, Long.MAX_VALUE,
                history.differences(bucket, to, "", Optional.empty()).steps().stream().map(History.Step::key).toList(),
                "test");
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
            b.node().directory().history().purge(bucket, moment());
            SiteOnDisk.await("the secondary drops the bucket", () -> {
                int _ = b.node().collector().run();
                b.node().directory().resumePendingContainers();
                return b.node().directory().findContainer(bucket).isEmpty();
            });
        }

        history.reopen(bucket);
        rollBack(good);
        SiteOnDisk.await("the secondary has the bucket",
                () -> b.node().directory().findContainer(new ContainerName(BUCKET)).isPresent());
        awaitEqual(a, b, BUCKET);
        assertThat(b.contents(BUCKET)).isEqualTo(before);
        assertThat(b.node().arriving().findUncommitted(bucket, uncommitted)).as("its file may have been swept")
                .isEmpty();
    }

    /** Leaves the secondary with the bytes of a version that no section commits. */
    private WriteId arriveWithoutCommit() throws Exception {
        byte[] body = bytes(100_000, 1);
        ObjectStat known = a.store().stat(SiteOnDisk.context(),
                ObjectRef.current(new ContainerName(BUCKET), new ObjectKey("k1")));
        var blocks = a.node().directory().metachunks(bucket, known.version(), 0, 1).getFirst().blocks();
        VersionId version = VersionId.parse("ab".repeat(16));
        assertThat(b.node().arriving().receivePiece(b.node().directory().findContainer(bucket).orElseThrow(), version,
                new ArrivingChunks.Piece(new ObjectKey("brief"), body.length, known.storagePolicy(), 0, 0, body.length,
                        blocks, 0),
                ByteBuffer.wrap(body), TransferMemory.NODE)).isTrue();
        WriteId write = b.node().directory().stream().incomingWrite(bucket, version).write();
        assertThat(b.node().arriving().findUncommitted(bucket, write)).isPresent();
        return write;
    }
}
