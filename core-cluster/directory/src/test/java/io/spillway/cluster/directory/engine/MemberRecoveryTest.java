package io.spillway.cluster.directory.engine;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Clock;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.change.Origin;
import io.spillway.cluster.api.file.FileTrees;
import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.view.DirectoryRows;
import io.spillway.cluster.directory.FileCommand;
import io.spillway.cluster.directory.Outcome;
import io.spillway.cluster.directory.Refusal;
import io.spillway.cluster.directory.Writes;
import io.spillway.cluster.directory.container.ContainerFiles;
import io.spillway.cluster.directory.engine.NodesTogether.Node;
import io.spillway.cluster.directory.engine.copy.FileTransfer;
import io.spillway.cluster.directory.engine.offline.ForcedQuorum;
import io.spillway.cluster.directory.engine.protocol.DirectoryProtocol;
import io.spillway.cluster.directory.engine.replica.DirectoryGroup;
import io.spillway.cluster.directory.engine.storage.GroupFiles;
import io.spillway.cluster.directory.engine.storage.Staging;
import io.spillway.cluster.directory.raft.ReplicatedLog;
import io.spillway.cluster.directory.raft.ReplicatedLog.Peer;
import io.spillway.cluster.directory.sqlite.DamagedFileException;
import io.spillway.cluster.link.NodeCall;
import io.spillway.cluster.link.RefusedCall;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** Copies of the directory between real members, and what remains when members are lost. */
@Timeout(300)
@Tag("slow")
class MemberRecoveryTest {
    @TempDir
    Path folder;

    private final Writes writes = new Writes(new Random(1));
    private NodesTogether nodes;
    private Node a;

    @BeforeEach
    void found() throws Exception {
        nodes = new NodesTogether(folder, 0);
        a = nodes.found("a");
        nodes.found(a);
        nodes.leader();
    }

    @AfterEach
    void close() throws IOException {
        nodes.close();
    }

    private List<ContainerRef> buckets(int count) {
        return IntStream.range(0, count)
                .mapToObj(i -> ((Outcome.Created) a.engine().createContainer(AccountName.DEFAULT,
                        new ContainerName("bucket-" + i), Optional.empty())).container().ref())
                .sorted(Comparator.comparing(ContainerRef::value)).toList();
    }

    private void put(Node node, ContainerRef bucket, String key) {
        assertThat(node.engine().propose(writes.inline(bucket, key, 4000))).isInstanceOf(Outcome.Written.class);
    }

    private void assertEqual(Node other) throws Exception {
        a.engine().awaitQuorum();
        other.engine().awaitQuorum();
        assertThat(DirectoryRows.of(other.path())).isEqualTo(DirectoryRows.of(a.path()));
    }

    private static Path file(Path directory, ContainerRef bucket) {
        return ContainerFiles.pathOf(directory.resolve("containers"), bucket);
    }

    @Test
    @Tag("faults")
    void twoNodesJoinAtOnceUnderLoad() throws Exception {
        List<ContainerRef> buckets = buckets(20);
        List<Node> joining = List.of(nodes.new Node("b"), nodes.new Node("c"));
        try (ExecutorService threads = Executors.newCachedThreadPool()) {
            List<Future<Node>> joins = joining.stream().map(node -> threads.submit(() -> {
                node.join(node.member().name(), "");
                return node;
            })).toList();
            for (int i = 0; !joins.stream().allMatch(Future::isDone); i++) {
                put(a, buckets.get(i % buckets.size()), "key-" + i);
            }
            for (Future<Node> join : joins) {
                assertEqual(join.get());
            }
        }
        assertThat(a.engine().members()).hasSize(3);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void anInterruptedCopyKeepsItsCompleteFiles(boolean leaseHolds) throws Exception {
        List<ContainerRef> buckets = buckets(3);
        Node b = nodes.new Node("b");
        a.observe(call -> {
            if (call.parameter("file").equals(Optional.of(buckets.get(2).value()))) {
                throw new RefusedCall(RefusedCall.FORBIDDEN, "interrupted");
            }
        });
        assertThatThrownBy(() -> b.join("b", "")).hasMessageContaining("repeat the command");
        Path idle = Files.createLink(folder.resolve("idle"),
                file(Staging.stagingFolder(b.path()), buckets.get(0)));
        Path busy = Files.createLink(folder.resolve("busy"),
                file(Staging.stagingFolder(b.path()), buckets.get(1)));
        if (!leaseHolds) {
            a.engine().group().flusher().releaseLease("b");
        }
        for (int i = 0; i < 100; i++) {
            put(a, buckets.get(1), "key-" + i);
        }
        a.engine().flush();
        a.observe(_ -> {});

        b.join("b", "");

        assertEqual(b);
        assertThat(Files.isSameFile(idle, file(b.path(), buckets.get(0)))).isTrue();
        assertThat(Files.isSameFile(busy, file(b.path(), buckets.get(1)))).isEqualTo(leaseHolds);
    }

    @Test
    @Tag("faults")
    void otherBucketsGoOnWhileOneIsReplaced() throws Exception {
        List<ContainerRef> buckets = buckets(2);
        ContainerRef damaged = buckets.get(0);
        Node b = nodes.join("b");
        CompletableFuture<Boolean> taken = new CompletableFuture<>();
        CompletableFuture<Boolean> deliver = new CompletableFuture<>();
        NodeCall.Service real = a.engine().service();
        a.serveWith(call -> {
            if (!call.path().equals(DirectoryProtocol.SNAPSHOT_PATH)) {
                real.serve(call);
                return;
            }
            FileTransfer.send(damaged.value(), (copy, wanted) -> {
                a.engine().group().files().copyBucket(damaged, copy, wanted);
                taken.complete(true);
                deliver.join();
            }, a.path(), call.respond());
        });
        b.engine().group().files().containers().quarantine(damaged, new DamagedFileException("damaged"));
        put(a, damaged, "first");
        taken.get();
        try {
            for (int i = 0; i < 200; i++) {
                put(a, buckets.get(i % 2), "key-" + i);
            }
            b.engine().awaitCurrent();
            assertThat(b.engine().findCurrentVersion(buckets.get(1), new ObjectKey("key-199"))).isPresent();
        } finally {
            deliver.complete(true);
        }
        while (!b.engine().damages().isEmpty()) {
            Thread.sleep(20);
        }
        assertEqual(b);
    }

    /** Returns a stopped member that lacks entries which the leader has purged. */
    private Node joinAndFallBehind(ContainerRef bucket) throws IOException {
        Node c = nodes.join("c");
        c.close();
        for (int i = 0; i < 150; i++) {
            put(a, bucket, "key-" + i);
        }
        a.engine().awaitQuorum();
        a.engine().flush();
        put(a, bucket, "last");
        return c;
    }

    @Test
    @Tag("faults")
    void aCopyFromAFollowerTrustsNoEarlierCheckpointAndGivesUpNoBucket() throws Exception {
        ContainerRef bucket = buckets(1).getFirst();
        Node b = nodes.join("b");
        Node c = joinAndFallBehind(bucket);
        b.close();
        a.close();
        Files.delete(file(a.path(), bucket));
        a.open();
        Path checkpoint = Files.createDirectories(Staging.stagingFolder(c.path())).resolve("checkpoint");
        Files.writeString(checkpoint, "2 1000000 \n");
        CompletableFuture<Boolean> hadCheckpoint = new CompletableFuture<>();
        BlockingQueue<String> asked = new LinkedBlockingQueue<>();
        CompletableFuture<String> refusal = new CompletableFuture<>();
        NodeCall.Service real = a.engine().service();
        a.serveWith(call -> {
            call.parameter("file").ifPresent(name -> {
                hadCheckpoint.complete(Files.exists(checkpoint));
                asked.add(name);
            });
            try {
                real.serve(call);
            } catch (RefusedCall e) {
                if (String.valueOf(e.getMessage()).contains("no intact file " + bucket.value())) {
                    refusal.complete(e.getMessage());
                }
                throw e;
            }
        });

        c.open();

        assertThat(List.of(hadCheckpoint.get(), asked.take(), asked.take(), asked.take()))
                .as("the checkpoint goes first, and the copy starts over at the missing file")
                .isEqualTo(List.of(false, GroupFiles.WORK_INDEX_FILE, bucket.value(), GroupFiles.WORK_INDEX_FILE));
        assertThat(file(c.path(), bucket)).exists();
        assertThat(refusal.get()).contains("start the remaining node");
    }

    @Test
    @Tag("faults")
    void aLaggingMemberCompletesTheRemovalOfALostOne() throws Exception {
        ContainerRef bucket = buckets(1).getFirst();
        nodes.join("b");
        Node c = joinAndFallBehind(bucket);
        Node leader = nodes.leader();
        leader.engine().flush();
        Node lost = nodes.named(leader.equals(a) ? "b" : "a");
        List<Peer> members = leader.engine().members();
        assertThatThrownBy(() -> leader.engine().group().log().changeMembers(members,
                members.stream().filter(peer -> !peer.name().equals(lost.member().name())).toList()))
                .isInstanceOf(IOException.class);
        lost.close();

        c.open();

        c.engine().awaitQuorum();
        put(c, bucket, "after-the-removal");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @Tag("faults")
    void twoMembersResumeAlthoughOneIsBehindTheLog(boolean afterRestart) throws Exception {
        ContainerRef bucket = buckets(1).getFirst();
        Node b = nodes.join("b");
        Node c = joinAndFallBehind(bucket);
        b.close();
        if (afterRestart) {
            a.close();
            a.open();
        }
        while (a.engine().isLeader()) {
            Thread.sleep(20);
        }
        Path old = Files.createLink(folder.resolve("old"), file(c.path(), bucket));

        c.open();

        assertEqual(c);
        assertThat(Files.isSameFile(old, file(c.path(), bucket))).as("the file was kept, not copied").isFalse();
        assertThat(c.engine().findCurrentVersion(bucket, new ObjectKey("last"))).isPresent();
        put(c, bucket, "without-b");
        b.open();
        assertEqual(b);
    }

    @Test
    void aMemberKeepsAcknowledgedWritesThatItsOnlySourceLacks() throws Exception {
        ContainerRef bucket = buckets(1).getFirst();
        Node b = nodes.join("b");
        Node c = nodes.join("c");
        b.close();
        put(a, bucket, "only-on-a-and-c");
        a.close();

        c.engine().group().suspend();
        c.engine().group().catchUp().onFallenBehind();
        b.open();

        b.engine().awaitQuorum();
        assertThat(b.engine().findCurrentVersion(bucket, new ObjectKey("only-on-a-and-c"))).isPresent();
    }

    @Test
    void aChangeOfMembersFromAnOutdatedListIsRefused() throws Exception {
        List<Peer> outdated = a.engine().members();
        nodes.join("b");

        assertThatThrownBy(() -> nodes.leader().engine().group().log().changeMembers(outdated, outdated))
                .isInstanceOf(IOException.class);
        assertThat(a.engine().members()).hasSize(2);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    @Tag("faults")
    void aChangeOfMembersThatCannotBeWrittenIsStoredOnceItCanBe(int members) throws Exception {
        if (members == 2) {
            nodes.join("b");
        }
        Node leader = nodes.leader();
        // The last entry of that join must have been applied.
        ContainerRef bucket = buckets(1).getFirst();
        Path obstacle;
        try (Stream<Path> files = Files.walk(leader.path().resolve("raft"))) {
            obstacle = Files.createDirectories(files.filter(file -> file.endsWith("current")).findAny().orElseThrow()
                    .resolve("raft-meta.conf.tmp/obstacle"));
        }
        try (var joining = Executors.newSingleThreadExecutor()) {
            Future<Node> joined = joining.submit(() -> nodes.join("c"));
            // Ratis stops a member that cannot write its configuration.
            for (long end = System.nanoTime() + Duration.ofMinutes(1).toNanos(); leader.engine().isLeader(); Thread
                    .sleep(20)) {
                assertThat(System.nanoTime()).as("the leader stops").isLessThan(end);
            }
            FileTrees.delete(obstacle.getParent());
            Node _ = joined.get();
        }
        put(nodes.leader(), bucket, "key");
        leader.engine().awaitQuorum();
        leader.engine().flush();

        assertThat(ReplicatedLog.members(leader.path().resolve("raft"))).hasSize(members + 1);
    }

    @Test
    @Tag("faults")
    void raftRefusesARevokedNodeOnOpenConnections() throws Exception {
        Node b = nodes.join("b");
        assertThat(b.engine().isCurrent()).isTrue();

        a.member().certificates().revoke(Set.of(b.id()));

        assertThat(b.engine().isCurrent()).isFalse();
    }

    @Test
    @Tag("faults")
    void aSurvivorWithAFileAheadOfItsLogSkipsNoNewWrite() throws Exception {
        ContainerRef bucket = buckets(1).getFirst();
        Node b = nodes.join("b");
        nodes.join("c");
        b.close();
        for (int i = 0; i < 30; i++) {
            put(a, bucket, "key-" + i);
        }
        nodes.close();
        Files.copy(file(a.path(), bucket), file(b.path(), bucket), StandardCopyOption.REPLACE_EXISTING);

        for (int run = 0; run < 2; run++) {
            new ForcedQuorum(b.path(), Clock.systemUTC()).force(b.member(), new Random(run));
        }
        b.open();
        b.engine().awaitQuorum();
        long before = b.engine().group().appliedIndex();
        put(b, bucket, "new");

        assertThat(b.engine().appliedIndex()).isLessThan(before + 5);
        assertThat(b.engine().findCurrentVersion(bucket, new ObjectKey("new"))).isPresent();
    }

    @Test
    @Tag("faults")
    void aFileThatAllMembersLackHoldsNeitherLeaderNorLog() throws Exception {
        List<ContainerRef> buckets = buckets(2);
        ContainerRef lost = buckets.getFirst();
        List<Node> all = List.of(a, nodes.join("b"), nodes.join("c"));
        long term = nodes.leader().engine().term();
        for (Node node : all) {
            assertThat(a.engine().propose(new FileCommand.AbandonFile(lost)))
                    .isEqualTo(new Outcome.Refused(new Refusal.ConditionFailed()));
            node.engine().group().files().containers().quarantine(lost, new DamagedFileException("damaged"));
        }

        assertThat(a.engine().propose(new FileCommand.AbandonFile(lost))).as("it still opens")
                .isEqualTo(new Outcome.Refused(new Refusal.ConditionFailed()));
        assertThat(a.engine().propose(new FileCommand.AbandonFile(lost, true))).isEqualTo(new Outcome.Done());
        assertThatThrownBy(() -> a.engine().propose(writes.inline(lost, "key", 10)).applied())
                .hasMessageContaining("salvage");

        put(a, buckets.getLast(), "key");
        for (Node node : all) {
            node.engine().awaitCurrent();
            assertThat(node.engine().group().applier().firstSkippedIndex()).isEqualTo(Long.MAX_VALUE);
            assertThat(node.engine().term()).isEqualTo(term);
            assertThat(file(node.path(), lost)).doesNotExist();
        }
        Node late = nodes.join("d");
        assertThat(a.engine().propose(writes.inline(lost, "key", 10))).isInstanceOf(Outcome.Refused.class);
        awaitLogReleased(late);
        assertThat(late.engine().group().files().containers().isAbandoned(lost)).isTrue();
    }

    private static void awaitLogReleased(Node node) throws Exception {
        node.engine().awaitCurrent();
        for (int i = 0; i < 300 && node.engine().group().applier().firstSkippedIndex() != Long.MAX_VALUE; i++) {
            Thread.sleep(100);
        }
        assertThat(node.engine().group().applier().firstSkippedIndex()).isEqualTo(Long.MAX_VALUE);
    }

    @Test
    @Tag("faults")
    void aBadRowOnAllMembersCostsOnlyItsObject() throws Exception {
        ContainerRef bucket = buckets(1).getFirst();
        List<Node> all = List.of(a, nodes.join("b"), nodes.join("c"));
        put(a, bucket, "bad");
        long term = nodes.leader().engine().term();
        for (Node node : all) {
            node.engine().awaitCurrent();
            var _ = node.engine().group().withFile(bucket,
                    open -> open.logged().write(file -> file.update("UPDATE version SET crc=crc+1")));
        }

        DirectoryGroup group = a.engine().group();
        assertThat(group.proposals().propose(group.newOperation(), Origin.APPLIANCE, writes.inline(bucket, "bad", 10),
                Duration.ofSeconds(2)))
                .isNotInstanceOf(Outcome.Applied.class);
        put(a, bucket, "good");

        for (Node node : all) {
            awaitLogReleased(node);
            assertThat(node.engine().term()).isEqualTo(term);
            boolean found = node.engine().group().withFile(bucket,
                    open -> open.read(reads -> reads.current(new ObjectKey("good")).isPresent()));
            assertThat(found).isTrue();
        }
    }
}
