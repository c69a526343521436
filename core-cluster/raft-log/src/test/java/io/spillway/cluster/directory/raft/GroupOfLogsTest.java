package io.spillway.cluster.directory.raft;

import java.io.IOException;
import java.lang.reflect.Field;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;

import io.spillway.cluster.api.FreePorts;
import io.spillway.cluster.api.name.ClusterId;
import io.spillway.cluster.api.name.NodeId;
import io.spillway.cluster.api.state.LogPosition;
import io.spillway.cluster.directory.raft.Membership.Member;
import io.spillway.cluster.directory.raft.ReplicatedLog.Peer;
import io.spillway.cluster.link.NodeCertificates;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.MetadataProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.RaftGroupIdProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLogBase;
import org.apache.ratis.thirdparty.com.google.common.util.concurrent.MoreExecutors;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

@Tag("slow")
class GroupOfLogsTest {
    private static final Duration PATIENCE = Duration.ofMinutes(2);
    private static final long LATER_TERM = 100;
    private static final String HOST = "127.0.0.1";

    @TempDir
    static Path certificates;
    private static NodeCertificates trusted;
    @TempDir
    Path folder;
    private final Map<String, Node> nodes = new LinkedHashMap<>();

    @BeforeAll
    static void found() throws IOException {
        trusted = NodeCertificates.createForNewCluster(certificates.resolve("c.p12"), new ClusterId(UUID.randomUUID()),
                new NodeId(UUID.randomUUID()), HOST);
    }

    /** What stands in the place of the directory's files: all operations, in order. */
    private static final class Files implements BatchApplier {
        private final List<String> operations = new ArrayList<>();
        private LogPosition applied = LogPosition.START;

        @Override
        public synchronized List<byte[]> apply(LogPosition position, List<byte[]> batch) {
            if (position.compareTo(applied) > 0) {
                batch.forEach(operation -> operations.add(new String(operation, StandardCharsets.UTF_8)));
                applied = position;
            }
            return batch;
        }

        @Override
        public boolean canResume() {
            return true;
        }

        synchronized void copy(Files from) {
            synchronized (from) {
                operations.clear();
                operations.addAll(from.operations);
                applied = from.applied;
            }
        }

        synchronized LogPosition applied() {
            return applied;
        }

        synchronized List<String> operations() {
            return List.copyOf(operations);
        }
    }

    private final class Node {
        private final Files files = new Files();
        private final Member member;
        private final AtomicInteger fallenBehind = new AtomicInteger();
        private final VanishingRoute route;
        private ReplicatedLog log;

        Node(String name) throws IOException {
            member = new Member(name, HOST, FreePorts.reserve(), trusted.keyManager(), trusted.trustManager(),
                    trusted::isRevoked);
            route = new VanishingRoute(member.port());
            nodes.put(name, this);
        }

        Path path() {
            return folder.resolve(member.name()).resolve("raft");
        }

        void open() throws IOException {
            log = ReplicatedLog.open(path(), BatcherTest.withCores(64), files, member,
                    fallenBehind::incrementAndGet);
        }

        Peer peer() {
            return new Peer(member.name(), HOST + ":" + route.port(), -1);
        }

        void write(String operation) throws Exception {
            log.propose(operation.getBytes(StandardCharsets.UTF_8), PATIENCE);
        }
    }

    @AfterEach
    void close() throws IOException {
        for (Node node : nodes.values()) {
            if (node.log != null) {
                node.log.close();
            }
            node.route.close();
        }
    }

    private Node founder() throws Exception {
        Node first = unopenedFounder();
        first.open();
        first.log.awaitCurrent(PATIENCE);
        // The node may answer reads a moment before it reports itself as the leader.
        return leader();
    }

    private Node unopenedFounder() throws Exception {
        Node first = new Node("a");
        java.nio.file.Files.createDirectories(first.path());
        try (ReplicatedLog alone = ReplicatedLog.open(first.path(), ReplicatedLogSettings.SMALL, first.files,
                new Membership.Alone(), () -> {})) {
            for (int i = 0; i < 5; i++) {
                alone.propose(("alone-" + i).getBytes(StandardCharsets.UTF_8), PATIENCE);
            }
            alone.markDurable(first.files.applied());
        }
        ReplicatedLog.bootstrap(first.path(), first.files.applied(), new Member("a", HOST, first.route.port(),
                trusted.keyManager(), trusted.trustManager(), trusted::isRevoked));
        return first;
    }

    private Node join(String name, Node leader) throws Exception {
        Node joining = new Node(name);
        joining.files.copy(leader.files);
        ReplicatedLog.resetAfter(joining.path(), joining.files.applied());
        joining.open();
        List<Peer> members = new ArrayList<>(leader.log.peers());
        members.add(joining.peer());
        leader.log.changeMembers(leader.log.peers(), members);
        joining.log.awaitCurrent(PATIENCE);
        return joining;
    }

    private Node leader() throws InterruptedException {
        long end = System.nanoTime() + PATIENCE.toNanos();
        while (System.nanoTime() < end) {
            for (Node node : nodes.values()) {
                if (node.log != null && node.log.leads()) {
                    return node;
                }
            }
            Thread.sleep(10);
        }
        throw new AssertionError("nobody leads");
    }

    @Test
    void oneBecomesThreeAndThreeLoseOne() throws Exception {
        Node first = founder();
        first.write("together");
        Node second = join("b", first);
        first.write("two");
        Node third = join("c", first);
        first.write("three");
        second.log.awaitCurrent(PATIENCE);
        third.log.awaitCurrent(PATIENCE);
        assertThat(second.files.operations()).isEqualTo(first.files.operations()).endsWith("together", "two", "three");
        assertThat(third.files.operations()).isEqualTo(first.files.operations());
        assertThat(third.log.peers()).extracting(Peer::name).containsExactlyInAnyOrder("a", "b", "c");

        first.log.close();
        first.log = null;
        Node leader = leader();
        for (int i = 0; i < 20; i++) {
            leader.write("without-a-" + i);
        }
        first.open();
        first.log.awaitCurrent(PATIENCE);
        assertThat(first.files.operations()).isEqualTo(leader.files.operations()).endsWith("without-a-19");
        assertThat(first.fallenBehind).hasValue(0);
    }

    /** Ratis does this when a slow newcomer's election timer fires before it has the entry that admits it. */
    @Test
    void aNewcomerThatRatisShutsDownStillJoins() throws Exception {
        Node first = founder();
        first.write("together");
        Node joining = new Node("b");
        joining.files.copy(first.files);
        ReplicatedLog.resetAfter(joining.path(), joining.files.applied());
        joining.open();

        joining.log.member.division().close();

        first.log.changeMembers(first.log.peers(), List.of(first.peer(), joining.peer()));
        joining.log.awaitCurrent(PATIENCE);
        assertThat(joining.log.peers()).extracting(Peer::name).containsExactlyInAnyOrder("a", "b");
    }

    /** The joining member's Raft configuration is one step behind that of the crashed leader, which may need its vote. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aJoinThatTheLeadersCrashInterruptsEndsWithALeader(boolean isJointCommitted) throws Exception {
        Node first = unopenedFounder();
        Node joining = new Node("b");
        joining.files.copy(first.files);
        ReplicatedLog.resetAfter(joining.path(), joining.files.applied());
        RaftConfigurationProto before = RaftConfigurationProto.newBuilder().addPeers(protoOf(first)).build();
        RaftConfigurationProto joint = before.toBuilder().addPeers(protoOf(joining)).addOldPeers(protoOf(first))
                .build();
        storeMembers(first, isJointCommitted ? joint.toBuilder().clearOldPeers().build() : joint);
        storeMembers(joining, isJointCommitted ? joint : before);

        first.open();
        joining.open();

        await("the group to accept a write", () -> first.log.leads() && acceptsWrite(first)
                || joining.log.leads() && acceptsWrite(joining));
        joining.log.awaitCurrent(PATIENCE);
        first.log.awaitCurrent(PATIENCE);
        assertThat(joining.files.operations()).isEqualTo(first.files.operations()).hasSizeGreaterThan(5);
        assertThat(joining.log.peers()).extracting(Peer::name).containsExactlyInAnyOrder("a", "b");
    }

    /** The removal is only in this member's log, so a later leader may drop it. Ratis closes the member meanwhile. */
    @Test
    void aMemberThatHasVotedDuringItsUnfinishedRemovalStaysAvailable() throws Exception {
        Node first = founder();
        Node second = join("b", first);
        Node leaving = join("c", first);
        second.log.close();
        second.log = null;
        List<Peer> all = first.log.peers();
        assertThatThrownBy(() -> first.log.changeMembers(all, List.of(first.peer(), second.peer())))
                .isInstanceOf(IOException.class);
        first.log.close();
        first.log = null;
        leaving.log.close();
        leaving.open();
        RaftMember restarted = leaving.log.member;

        second.open();

        await("Ratis to close the member", restarted::hasLeft);
        // A new leader may call before the member has opened again.
        assertThatThrownBy(() -> restarted.append(AppendEntriesRequestProto.getDefaultInstance()).get());
        await("the member to open again", () -> leaving.log.member != restarted);
    }

    private static RaftPeerProto protoOf(Node node) {
        return RaftPeer.newBuilder().setId(node.peer().name()).setAddress(node.peer().address()).build()
                .getRaftPeerProto();
    }

    private static void storeMembers(Node node, RaftConfigurationProto members) throws IOException {
        LogPosition last = node.files.applied();
        java.nio.file.Files.write(new LogFolder(node.path()).current().resolve("raft-meta.conf"), LogEntryProto
                .newBuilder().setTerm(last.term()).setIndex(last.index()).setConfigurationEntry(members).build()
                .toByteArray());
    }

    @Test
    void aGroupAcceptsWritesAfterALeadershipTransferThatFailsAtOnce() throws Exception {
        Node first = founder();
        join("b", first);
        Node stopped = join("c", first);
        first.write("before");
        await("the followers to commit",
                () -> first.log.peers().stream().allMatch(peer -> peer.commit() >= first.log.appliedIndex()));
        stopped.log.close();
        stopped.log = null;
        long term = first.log.term();

        handOverWithoutSecondThread(first, "c");

        await("the group to accept a write", () -> acceptsWrite(leader()));
        assertThat(leader().log.term()).as("an election ended the transfer, and not its timeout").isGreaterThan(term);
    }

    private static void await(String what, Callable<Boolean> condition) throws Exception {
        long end = System.nanoTime() + Duration.ofSeconds(40).toNanos();
        while (!condition.call()) {
            assertThat(end - System.nanoTime()).as("the time left for " + what).isPositive();
            Thread.sleep(20);
        }
    }

    /**
     * Ratis calls the successor on another thread, and leaves the transfer pending if that call has already failed when
     * it checks. Making the call on this thread forces that order.
     */
    private static void handOverWithoutSecondThread(Node leader, String successor) throws Exception {
        Object division = leader.log.member.division();
        Field executor = division.getClass().getDeclaredField("serverExecutor");
        executor.setAccessible(true);
        Object original = executor.get(division);
        executor.set(division, MoreExecutors.newDirectExecutorService());
        try {
            leader.log.handOver(peer -> peer.name().equals(successor));
        } finally {
            executor.set(division, original);
        }
    }

    private static boolean acceptsWrite(Node node) {
        try {
            return node.log.propose(new byte[]{1}, Duration.ofSeconds(2)).length == 1;
        } catch (ProposalOutcomeUnknown | ProposalRefused _) {
            return false;
        }
    }

    @Test
    void silentConnectionsOfAppendsAndReadsAreReplaced() throws Exception {
        Node first = founder();
        Node second = join("b", first);
        Node third = join("c", first);

        third.route.silence();
        first.route.silence();
        first.write("meanwhile");

        for (Node follower : List.of(second, third)) {
            follower.log.awaitCurrent(PATIENCE);
            assertThat(follower.files.operations()).endsWith("meanwhile");
        }
    }

    /** Returns a follower whose leader has stopped, so that the test can take the leader's place. */
    private RaftMember orphan() throws Exception {
        Node first = founder();
        Node second = join("b", first);
        first.write("last");
        second.log.awaitCurrent(PATIENCE);
        first.log.close();
        first.log = null;
        return second.log.member;
    }

    private static AppendEntriesRequestProto entriesAfter(TermIndex previous, int count, long entryTerm) {
        var request = AppendEntriesRequestProto.newBuilder().setLeaderTerm(LATER_TERM)
                .setPreviousLog(previous.toProto())
                .setServerRequest(RaftRpcRequestProto.newBuilder().setRequestorId(ByteString.copyFromUtf8("a"))
                        .setReplyId(ByteString.copyFromUtf8("b"))
                        .setRaftGroupId(RaftGroupIdProto.newBuilder().setId(LogFolder.GROUP.toByteString())));
        for (int i = 1; i <= count; i++) {
            request.addEntries(LogEntryProto.newBuilder().setTerm(entryTerm).setIndex(previous.getIndex() + i)
                    .setMetadataEntry(MetadataProto.getDefaultInstance()));
        }
        return request.build();
    }

    @Test
    void aRefusedAppendDoesNotFailTheNext() throws Exception {
        RaftMember follower = orphan();
        TermIndex last = follower.division().getRaftLog().getLastEntryTermIndex();
        assertThat(follower.append(entriesAfter(last, 1, last.getTerm() - 1))).failsWithin(PATIENCE)
                .withThrowableThat().withMessageContaining("larger than the new entry's term");

        assertThat(follower.append(entriesAfter(last, 1, LATER_TERM)).get().getMatchIndex())
                .isEqualTo(last.getIndex() + 1);
    }

    /** A leader never lowers its record of what a follower has, so it would go on sending entries after the gap. */
    @Test
    void aFollowerAcknowledgesOnlyEntriesThatItHas() throws Exception {
        RaftMember follower = orphan();
        var log = (RaftLogBase) follower.division().getRaftLog();
        TermIndex last = log.getLastEntryTermIndex();
        CompletableFuture<AppendEntriesReplyProto> repeated;
        // The lock keeps the first request from ending before the leader repeats it with more entries.
        try (var _ = log.writeLock()) {
            var _ = follower.append(entriesAfter(last, 2, LATER_TERM));
            repeated = follower.append(entriesAfter(last, 5, LATER_TERM));
        }

        assertThat(repeated.get().getMatchIndex()).isEqualTo(last.getIndex() + 5).isEqualTo(log.getFlushIndex());
    }

    @Test
    void aFollowerWhoseLogTakesNoEntriesOpensItAgain() throws Exception {
        Node first = founder();
        join("b", first);
        Node stuck = join("c", first);
        // Ratis goes on answering the leader, and fails each append.
        stuck.log.member.division().getRaftLog().close();
        leader().write("meanwhile");

        await("the follower to catch up", () -> stuck.files.operations().contains("meanwhile"));
    }

    @Test
    void aMemberThatAppliesNothingIsStalledUntilItGoesOn() throws Exception {
        Node first = founder();
        join("b", first);
        Node stuck = join("c", first);
        synchronized (stuck.files) {
            first.write("meanwhile");
            await("the stall", stuck.log::isStalled);
            assertThat(first.log.isStalled()).isFalse();
        }
        await("the end of the stall", () -> !stuck.log.isStalled());
    }

    @Test
    void silentConnectionsDoNotPreventAnElection() throws Exception {
        Node first = founder();
        Node second = join("b", first);

        first.route.silence();
        second.route.silence();
        assertThatThrownBy(() -> first.write("unknown")).isInstanceOf(ProposalOutcomeUnknown.class);

        Node elected = leader();
        elected.write("again");
        assertThat(elected.files.operations()).endsWith("again");
    }

    @Test
    void aMemberDropsOnlyATornLastEntry() throws Exception {
        Node first = founder();
        Node second = join("b", first);
        for (String letter : List.of("y", "z")) {
            first.write(letter.repeat(2000));
        }
        second.log.close();
        first.log.close();
        second.log = null;
        first.log = null;

        loseSectorOf("y", first);
        assertThatThrownBy(first::open).hasMessageContaining("the Raft log is damaged");

        loseSectorOf("z", second);
        second.open();
        assertThat(second.log.member.division().getRaftLog().getLastEntryTermIndex().getIndex())
                .isEqualTo(first.files.applied().index() - 1);
        assertThat(RaftServerConfigKeys.Log.forceSyncNum(second.log.member.server().getProperties()))
                .as("entries that share a sync").isOne();
    }

    private static void loseSectorOf(String letter, Node node) throws IOException {
        try (var open = java.nio.file.Files.newDirectoryStream(new LogFolder(node.path()).current(),
                "log_inprogress_*")) {
            Path segment = open.iterator().next();
            byte[] bytes = java.nio.file.Files.readAllBytes(segment);
            int sector = new String(bytes, StandardCharsets.ISO_8859_1).indexOf(letter.repeat(2000)) / 512 + 1;
            Arrays.fill(bytes, sector * 512, (sector + 1) * 512, (byte) 0);
            java.nio.file.Files.write(segment, bytes);
        }
    }
}
