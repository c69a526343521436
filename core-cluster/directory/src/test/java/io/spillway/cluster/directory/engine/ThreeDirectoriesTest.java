package io.spillway.cluster.directory.engine;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.Certificate;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;

import io.spillway.cluster.api.account.Limit;
import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.file.FileTrees;
import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.registry.StateStore;
import io.spillway.cluster.api.view.DirectoryRows;
import io.spillway.cluster.directory.NamespaceCommand;
import io.spillway.cluster.directory.Outcome;
import io.spillway.cluster.directory.Writes;
import io.spillway.cluster.directory.engine.NodesTogether.Node;
import io.spillway.cluster.directory.engine.routing.DirectoryRouter;
import io.spillway.cluster.directory.engine.storage.Staging;
import io.spillway.cluster.directory.raft.ReplicatedLog.Peer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

@Tag("slow")
class ThreeDirectoriesTest {
    private static final AccountName ACCOUNT = new AccountName("default");
    private static final long MUCH = 64 << 20;
    private static final long NOTHING = 0;
    private static final String MARK = "mark";

    @TempDir
    Path folder;
    private NodesTogether nodes;
    private Node a;
    private Node b;
    private Node c;

    @AfterEach
    void close() throws IOException {
        nodes.close();
    }

    private void three(long keptForOthers) throws Exception {
        nodes = new NodesTogether(folder, keptForOthers);
        a = nodes.found("a");
        nodes.found(a);
        b = nodes.join("b");
        c = nodes.join("c");
    }

    private static ContainerRef bucket(Node node, String name) {
        Outcome made = node.engine().createContainer(ACCOUNT, new ContainerName(name), Optional.empty());
        assertThat(made).isInstanceOf(Outcome.Created.class);
        return ((Outcome.Created) made).container().ref();
    }

    /** Writes objects until it is told to end; keeps what was acknowledged. */
    private static final class Writer {
        private final AtomicBoolean isOver = new AtomicBoolean();
        private final List<String> acknowledged = new CopyOnWriteArrayList<>();
        private final Thread thread;

        Writer(Node node, ContainerRef bucket, String prefix) {
            Writes writes = new Writes(new Random(prefix.hashCode()));
            thread = Thread.ofVirtual().start(() -> {
                for (int i = 0; !isOver.get(); i++) {
                    DirectoryEngine engine = node.engine();
                    if (engine != null
                            && engine.propose(writes.inline(bucket, prefix + i, 100)) instanceof Outcome.Written) {
                        acknowledged.add(prefix + i);
                    }
                }
            });
        }

        void awaitFirst() throws InterruptedException {
            long end = System.nanoTime() + NodesTogether.PATIENCE.toNanos();
            while (acknowledged.isEmpty()) {
                assertThat(System.nanoTime()).as("the first write is acknowledged").isLessThan(end);
                Thread.sleep(10);
            }
        }

        List<String> end() throws InterruptedException {
            isOver.set(true);
            thread.join();
            return acknowledged;
        }
    }

    private static void assertHas(Node node, ContainerRef bucket, List<String> keys) throws Exception {
        node.engine().awaitCurrent();
        for (String key : keys) {
            assertThat(node.engine().findCurrentVersion(bucket, new ObjectKey(key))).as(key).isPresent();
        }
    }

    /** Nothing is written any more, and all have everything. */
    private void assertEqual(Node... together) throws IOException, SQLException {
        for (Node node : together) {
            node.engine().awaitQuorum();
        }
        List<Path> paths = new ArrayList<>();
        for (Node node : together) {
            paths.add(node.path());
        }
        var rows = DirectoryRows.of(paths.getFirst());
        assertThat(rows).hasSizeGreaterThan(1);
        for (Path path : paths) {
            assertThat(DirectoryRows.of(path)).isEqualTo(rows);
        }
    }

    @Test
    void aNodeBecomesThreeWhileClientsWrite() throws Exception {
        nodes = new NodesTogether(folder, MUCH);
        a = nodes.found("a");
        ContainerRef bucket = bucket(a, "growing");
        Writer writer = new Writer(a, bucket, "a-");
        nodes.found(a);
        b = nodes.join("b");
        Writer other = new Writer(b, bucket, "b-");
        c = nodes.join("c");
        ContainerRef elsewhere = bucket(c, "from-c");
        List<String> written = writer.end();
        List<String> byOther = other.end();
        assertThat(written).hasSizeGreaterThan(20);
        assertThat(byOther).isNotEmpty();
        for (Node node : List.of(a, b, c)) {
            assertHas(node, bucket, written);
            assertHas(node, bucket, byOther);
            assertThat(node.engine().findContainer(elsewhere)).isPresent();
        }
        assertThat(a.engine().members()).extracting(Peer::name).containsExactlyInAnyOrder("a", "b", "c");
        assertEqual(a, b, c);
    }

    @Test
    void bucketsAreCreatedAndDeletedDuringTheFirstInvitation() throws Exception {
        nodes = new NodesTogether(folder, MUCH);
        a = nodes.found("a");
        AtomicBoolean founded = new AtomicBoolean();
        CountDownLatch running = new CountDownLatch(1);
        var client = CompletableFuture.runAsync(() -> {
            for (int i = 0; !founded.get(); i++) {
                running.countDown();
                assertThat(a.engine().deleteContainer(bucket(a, "bucket-" + i))).isInstanceOf(Outcome.Done.class);
            }
        }, Thread::startVirtualThread);
        running.await();
        try {
            nodes.found(a);
        } finally {
            founded.set(true);
        }
        client.join();
    }

    @Test
    void usageIsExactAfterALeaderIsDeposedWhileItCounts() throws Exception {
        three(MUCH);
        Node old = nodes.leader();
        old.engine().propose(new Writes(new Random(1)).inline(bucket(old, "counted"), "key", 100)).applied();
        DirectoryRouter router = old.engine().router();
        new DirectoryUsage(router).countForQuotas(10, _ -> {
            long deadline = System.nanoTime() + Duration.ofSeconds(60).toNanos();
            while (router.root().leads()) {
                assertThat(deadline - System.nanoTime()).as("time left for the leadership transfer").isPositive();
                old.engine().handOver();
                LockSupport.parkNanos(Duration.ofMillis(500).toNanos());
            }
            return Map.of(Limit.BYTES, 1000L);
        });
        DirectoryEngine successor = nodes.leader().engine();
        old.engine().awaitCurrent();
        assertThat(old.engine().countUsage(10)).as("a follower publishes nothing").isZero();
        successor.countUsage(10);
        assertThat(successor.countUsage(10)).isZero();
        assertThat(successor.usageByLimit(ACCOUNT)).containsEntry(Limit.BYTES, 100L);
    }

    @Test
    void aNodeThatIsElectedWhileItWaitsForALeaderCreatesTheBucketItself() throws Exception {
        nodes = new NodesTogether(folder, MUCH);
        a = nodes.found("a");
        nodes.found(a);
        a.close();
        a.open();
        assertThat(a.engine().findContainer(bucket(a, "early"))).isPresent();
    }

    /** Its certificate was there, and its log still that of one node. */
    @Test
    void aFirstInvitationThatWasCutShortIsFinishedByTheNextStart() throws Exception {
        nodes = new NodesTogether(folder, MUCH);
        a = nodes.found("a");
        ContainerRef bucket = bucket(a, "before");
        Writer writer = new Writer(a, bucket, "a-");
        writer.awaitFirst();
        List<String> written = writer.end();
        assertThat(written).isNotEmpty();
        a.close();

        a.open();

        assertHas(a, bucket, written);
        assertThat(a.engine().members()).extracting(Peer::name).containsExactly("a");
        b = nodes.join("b");
        assertHas(b, bucket, written);
    }

    @Test
    void theLossOfTheLeaderStopsNobodyForLong() throws Exception {
        three(MUCH);
        ContainerRef bucket = bucket(b, "busy");
        Node leader = nodes.leader();
        Node other = leader == b ? c : b;
        Writer writer = new Writer(other, bucket, "k-");
        writer.awaitFirst();
        leader.close();
        long before = writer.acknowledged.size();
        long end = System.nanoTime() + NodesTogether.PATIENCE.toNanos();
        while (writer.acknowledged.size() < before + 50 && System.nanoTime() < end) {
            Thread.sleep(10);
        }
        leader.open();
        List<String> written = writer.end();
        assertThat((long) written.size()).isGreaterThanOrEqualTo(before + 50);
        assertHas(leader, bucket, written);
        assertEqual(a, b, c);
    }

    /**
     * Closes a member that does not lead, and writes until the others no longer have what it needs next.
     *
     * @param written gets the keys
     */
    private Node leaveBehind(ContainerRef bucket, List<String> written) throws Exception {

        Node leader = nodes.leader();
        Node away = leader == c ? b : c;
        away.engine().awaitQuorum();
        long last = away.engine().appliedIndex();
        away.close();
        Files.createFile(away.path().resolve(MARK));
        Writes writes = new Writes(new Random(1));
        long end = System.nanoTime() + NodesTogether.PATIENCE.toNanos();
        while (Stream.of(a, b, c).filter(node -> node != away).anyMatch(node -> firstKept(node) <= last + 1)) {
            assertThat(System.nanoTime()).as("the log is purged").isLessThan(end);
            String key = "missed-" + written.size();
            assertThat(leader.engine().propose(writes.inline(bucket, key, 20_000))).isInstanceOf(Outcome.Written.class);
            written.add(key);
        }
        assertThat(written).isNotEmpty();
        return away;
    }

    /** The first entry that a member's log still has. */
    private static long firstKept(Node node) {
        try (Stream<Path> files = Files.walk(node.path().resolve("raft"))) {
            return files.map(file -> file.getFileName().toString()).filter(name -> name.startsWith("log_"))
                    .mapToLong(name -> Long.parseLong(name.replaceAll("log_(inprogress_)?(\\d+).*", "$2"))).min()
                    .orElse(0);
        } catch (IOException | UncheckedIOException _) {
            // A segment was removed meanwhile.
            return 0;
        }
    }

    /** Whether a member has replaced its files by those of another one since its folder was marked. */
    private static boolean hasCopied(Node node) {
        return Files.notExists(node.path().resolve(MARK));
    }

    @Test
    void whoWasAwayForTooLongCopiesTheFiles() throws Exception {
        three(NOTHING);
        ContainerRef bucket = bucket(a, "long");
        List<String> written = new ArrayList<>();
        Node away = leaveBehind(bucket, written);
        away.open();
        away.engine().awaitQuorum();
        assertHas(away, bucket, written);
        assertThat(hasCopied(away)).isTrue();
        assertEqual(a, b, c);
    }

    /** When a member was killed that replaced its files by those of another one. */
    private enum Killed {
        HALF_WAY, BEFORE_THE_RENAMES, BETWEEN_THE_RENAMES, AFTER_THE_RENAMES;

        boolean hadReceivedAll() {
            return compareTo(BEFORE_THE_RENAMES) >= 0;
        }

        /** Leaves a closed member's disk as the kill did. */
        void leave(Node away) throws IOException {
            Path live = away.path();
            Path fresh = live.resolveSibling(live.getFileName() + "-copy");
            Path former = live.resolveSibling(live.getFileName() + "-former");
            Path kept = live.resolveSibling("kept");
            copyTree(live, kept);
            away.copyOthers();
            if (this == HALF_WAY) {
                Files.delete(live.resolve("directory.db"));
                Files.move(live, fresh);
                Files.move(kept, live);
                return;
            }
            Files.createFile(live.resolve(MARK));
            // From the end back to the kill.
            Files.createFile(live.resolve(Staging.COMPLETE_MARKER));
            Files.move(kept, former);
            if (this != AFTER_THE_RENAMES) {
                Files.move(live, fresh);
            }
            if (this == BEFORE_THE_RENAMES) {
                Files.move(former, live);
            }
        }

        private static void copyTree(Path from, Path to) throws IOException {
            try (Stream<Path> tree = Files.walk(from)) {
                for (Path path : tree.toList()) {
                    Files.copy(path, to.resolve(from.relativize(path)));
                }
            }
        }
    }

    @ParameterizedTest
    @Tag("faults")
    @EnumSource
    void whoIsKilledWhileItCopiesTheFilesStartsAgain(Killed killed) throws Exception {
        three(NOTHING);
        ContainerRef bucket = bucket(a, "killed");
        List<String> written = new ArrayList<>();
        Node away = leaveBehind(bucket, written);
        killed.leave(away);
        // It missed this too.
        assertThat(nodes.leader().engine().propose(new Writes(new Random(2)).inline(bucket, "later", 100)))
                .isInstanceOf(Outcome.Written.class);
        written.add("later");

        away.open();

        away.engine().awaitQuorum();
        assertHas(away, bucket, written);
        assertThat(hasCopied(away)).as("a copy that was whole is used").isNotEqualTo(killed.hadReceivedAll());
        assertEqual(a, b, c);
        assertThat(away.path().resolveSibling(away.path().getFileName() + "-copy")).doesNotExist();
        assertThat(away.path().resolveSibling(away.path().getFileName() + "-former")).doesNotExist();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aDamagedFileIsReplacedByAGoodOne(boolean isWrittenTo) throws Exception {
        three(MUCH);
        ContainerRef bucket = bucket(a, "damaged");
        Writes writes = new Writes(new Random(1));
        for (int i = 0; i < 50; i++) {
            assertThat(a.engine().propose(writes.inline(bucket, "k-" + i, 2000))).isInstanceOf(Outcome.Written.class);
        }
        assertEqual(a, b, c);
        // The leader, so that it has to hand over.
        Node hurt = nodes.leader();
        hurt.close();
        Path file = hurt.path().resolve("containers").resolve(bucket.value().substring(0, 2))
                .resolve(bucket.value() + ".db");
        Files.write(file, new byte[8192]);
        hurt.open();
        hurt.engine().awaitQuorum();
        if (!isWrittenTo) {
            try {
                // The log that is applied at the start may have met the damage, and the file may be good again by now.
                assertThat(hurt.engine().findCurrentVersion(bucket, new ObjectKey("k-1"))).as("never missing")
                        .isPresent();
            } catch (ObjectStoreException.Damaged _) {
                // This read has it replaced.
            }
        }
        for (int i = 50; isWrittenTo && i < 60; i++) {
            assertThat(hurt.engine().propose(writes.inline(bucket, "k-" + i, 2000)))
                    .isInstanceOf(Outcome.Written.class);
        }
        long end = System.nanoTime() + NodesTogether.PATIENCE.toNanos();
        while (!hurt.engine().damages().isEmpty() && System.nanoTime() < end) {
            Thread.sleep(50);
        }
        assertThat(hurt.engine().damages()).isEmpty();
        assertEqual(a, b, c);
    }

    @Test
    void anEmptiedNodeComesBackUnderAnotherName() throws Exception {
        three(MUCH);
        ContainerRef bucket = bucket(a, "emptied");
        Writer writer = new Writer(a, bucket, "k-");
        Node emptied = nodes.leader() == c ? b : c;
        String name = emptied == c ? "c" : "b";
        emptied.close();
        FileTrees.delete(emptied.path());
        emptied.join(name + ".2", name);
        List<String> written = writer.end();
        assertHas(emptied, bucket, written);
        assertThat(a.engine().members()).extracting(Peer::name).hasSize(3).contains(name + ".2")
                .doesNotContain(name);
        assertEqual(a, b, c);
    }

    @Test
    void theLogShowsARenewedCertificateWithoutARestart() throws Exception {
        three(MUCH);
        Node leader = nodes.leader();
        Node other = leader == b ? c : b;
        Certificate old = leader.shownToOthers();

        leader.renewCertificate();

        assertThat(leader.shownToOthers()).isNotEqualTo(old);
        other.close();
        other.open();
        bucket(other, "renewed");
        assertEqual(a, b, c);
    }

    @Test
    void followersSeeEveryAcknowledgedChangeThroughTheReadIndex() throws Exception {
        three(MUCH);
        Node leader = nodes.leader();
        assertThat(leader.engine().propose(new NamespaceCommand.RaiseLevel(24))).isInstanceOf(Outcome.Done.class);
        List<Node> followers = Stream.of(a, b, c).filter(node -> !node.equals(leader)).toList();
        Writes writes = new Writes(new Random(1));
        for (int i = 0; i < 10; i++) {
            Node follower = followers.get(i % 2);
            ContainerRef bucket = bucket(leader, "bucket-" + i);
            follower.engine().awaitCurrentSettings();
            assertThat(follower.engine().findContainer(new ContainerName("bucket-" + i))).isPresent();

            assertThat(leader.engine().propose(writes.inline(bucket, "key", 100))).isInstanceOf(Outcome.Written.class);
            assertHas(follower, bucket, List.of("key"));
        }
    }

    @Test
    void onlyTheLeaderWritesACheckpointAndNobodyAnUndeclaredRow() throws Exception {
        three(MUCH);
        Node leader = nodes.leader();
        StateStore stale = (leader == a ? b : a).engine().stateStore();
        StateStore current = leader.engine().stateStore();
        current.save("recall/1", "state=CANCELLED");

        assertThatThrownBy(() -> stale.save("recall/1", "state=RUNNING")).hasMessageContaining("leader");
        assertThatThrownBy(() -> stale.delete("recall/1")).hasMessageContaining("leader");
        assertThat(current.find("recall/1")).contains("state=CANCELLED");
        stale.save("sweep/its-own-volume", "done");
        assertThatThrownBy(() -> current.save("surprise/1", "x")).hasMessageContaining("StateKind");
    }
}
