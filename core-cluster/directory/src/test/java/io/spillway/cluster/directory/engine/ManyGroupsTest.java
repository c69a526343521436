package io.spillway.cluster.directory.engine;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;

import io.spillway.cluster.api.account.Limit;
import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.object.ObjectWriter.WriteCondition;
import io.spillway.cluster.api.view.DirectoryRows;
import io.spillway.cluster.directory.NamespaceCommand;
import io.spillway.cluster.directory.Outcome;
import io.spillway.cluster.directory.Refusal;
import io.spillway.cluster.directory.Writes;
import io.spillway.cluster.directory.engine.NodesTogether.Node;
import io.spillway.cluster.directory.engine.offline.ForcedQuorum;
import io.spillway.cluster.directory.engine.placement.Groups;
import io.spillway.cluster.directory.engine.protocol.Retries;
import io.spillway.cluster.directory.engine.storage.GroupFolders;
import io.spillway.cluster.directory.topology.GroupMap;
import io.spillway.cluster.directory.topology.GroupMap.Group;
import io.spillway.cluster.directory.topology.GroupMap.Replica;
import io.spillway.cluster.directory.topology.GroupPlanner;
import io.spillway.cluster.directory.topology.GroupSurvey;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** Directories in one process that outgrow the root group. */
@Tag("slow")
class ManyGroupsTest {
    private static final Duration NEVER = Duration.ofDays(1);

    @TempDir
    Path folder;
    private NodesTogether nodes;
    private final List<Writer> writers = new ArrayList<>();
    private final Writes writes = new Writes(new Random(1));

    @BeforeEach
    void three() throws IOException {
        nodes = new NodesTogether(folder, 0);
        nodes.found(nodes.found("a"));
        nodes.admit("b", false);
        nodes.admit("c", false);
    }

    @AfterEach
    void close() throws IOException {
        writers.forEach(writer -> writer.stopped = true);
        nodes.close();
    }

    private static void await(String what, Callable<Boolean> condition) throws Exception {
        long deadline = System.nanoTime() + Duration.ofMinutes(2).toNanos();
        while (!condition.call()) {
            assertThat(deadline - System.nanoTime()).as(what).isPositive();
            Thread.sleep(50);
        }
    }

    private Groups groups() throws InterruptedException {
        return nodes.leader().engine().groups();
    }

    /** Adds these nodes, and returns one more that holds no metadata. */
    private Node grow(String... names) throws Exception {
        Node storage = nodes.admit("storage", true);
        for (String name : names) {
            nodes.admit(name, false);
        }
        nodes.running().forEach(node -> node.balance(NEVER));
        await("a group for each node", () -> groups().map().groups().size() == 4 + names.length);
        awaitBalance();
        return storage;
    }

    private void awaitBalance() throws Exception {
        await("complete groups", () -> {
            GroupMap map = groups().map();
            GroupSurvey survey = groups().survey();
            return map.groups().stream().allMatch(group -> !group.changing() && group.members().size() >= 3
                    && survey.leader(group).isPresent() && group.members().stream().allMatch(survey::isRunning))
                    && new GroupPlanner(map, survey, GroupPlanner.Conditions.NONE, Set.of()).planNextMap(() -> true)
                            .equals(map)
                    && new GroupPlanner(map, survey, GroupPlanner.Conditions.NONE, Set.of()).transfer().isEmpty();
        });
    }

    private static ContainerRef bucket(Node node, String name) throws ObjectStoreException {
        return ((Outcome.Created) node.engine()
                .createContainer(AccountName.DEFAULT, new ContainerName(name), Optional.empty())
                .applied()).container().ref();
    }

    private void move(ContainerRef bucket, int to) throws Exception {
        groups().moves().requestMove(bucket, to);
        await("the move", () -> groups().moves().pending().isEmpty());
        assertThat(groups().groupOf(bucket)).isEqualTo(to);
        assertThat(groups().moves().isCancelled(bucket)).isFalse();
    }

    private void cancelMove(ContainerRef bucket, int to) throws Exception {
        int from = groups().groupOf(bucket);
        CompletableFuture<Boolean> cancelled = new CompletableFuture<>();
        nodes.running().forEach(node -> node.engine().groups().moves().setStepObserver(_ -> cancelled.join()));
        try {
            groups().moves().requestMove(bucket, to);
            groups().moves().requestMove(bucket, from);
        } finally {
            cancelled.complete(true);
        }
        await("the cancellation", () -> groups().moves().pending().isEmpty());
        assertThat(groups().groupOf(bucket)).isEqualTo(from);
        assertThat(groups().moves().isCancelled(bucket)).isTrue();
    }

    private List<Path> files(ContainerRef bucket) {
        return nodes.running().stream().flatMap(node -> node.engine().router().hosted().all().values().stream())
                .map(replica -> replica.files().containers().pathOf(bucket)).filter(Files::exists).toList();
    }

    /** Creates each key on the condition that it is absent, so an operation that is applied twice is refused. */
    private final class Writer {
        final List<String> acknowledged = Collections.synchronizedList(new ArrayList<>());
        final List<Outcome> failures = new CopyOnWriteArrayList<>();
        final ContainerRef bucket;
        final Thread thread;
        volatile boolean stopped;

        Writer(Node node, ContainerRef bucket) {
            this.bucket = bucket;
            writers.add(this);
            Writes own = new Writes(new Random(100 + writers.size()));
            String prefix = writers.size() + "/";
            thread = Thread.ofVirtual().start(() -> {
                for (int i = 0; !stopped && Retries.pause(); i++) {
                    Outcome outcome = node.engine()
                            .propose(own.put(bucket, prefix + i, 10, new WriteCondition.IfAbsent()));
                    if (outcome instanceof Outcome.Written) {
                        acknowledged.add(prefix + i);
                    } else {
                        failures.add(outcome);
                    }
                }
            });
        }

        void verify(Node reader) throws Exception {
            int before = acknowledged.size();
            await("more writes", () -> acknowledged.size() > before + 2);
            stopped = true;
            thread.join();
            assertThat(failures).noneMatch(
                    outcome -> outcome instanceof Outcome.Refused(Refusal why) && !(why instanceof Refusal.Busy));
            for (String key : acknowledged) {
                assertThat(reader.engine().findCurrentVersion(bucket, new ObjectKey(key))).as(key).isPresent();
            }
        }
    }

    private void awaitEqualReplicas(int group) throws Exception {
        List<Path> folders = groups().map().group(group).members().stream()
                .map(member -> new GroupFolders(nodes.named(member.name()).path()).of(group)).toList();
        await("equal replicas", () -> {
            try {
                var rows = DirectoryRows.of(folders.getFirst());
                return rows.equals(DirectoryRows.of(folders.get(1))) && rows.equals(DirectoryRows.of(folders.get(2)));
            } catch (SQLException | IOException | UncheckedIOException _) {
                return false;
            }
        });
    }

    @Test
    void aClusterGrowsAndABucketMovesThereAndBackWhileClientsWrite() throws Exception {
        ContainerRef old = bucket(nodes.named("a"), "old");
        Writer atMember = new Writer(nodes.named("b"), old);
        Node storage = grow("d");
        Writer atStorage = new Writer(storage, old);
        assertThat(groups().groupOf(old)).isEqualTo(GroupMap.ROOT_GROUP);
        assertThat(storage.path()).doesNotExist();
        assertThat(storage.engine().router().hosted().all()).isEmpty();

        List<ContainerRef> fresh = new ArrayList<>();
        for (int i = 0; i < 4; i++) {
            fresh.add(bucket(storage, "new-" + i));
        }
        assertThat(fresh.stream().map(groups()::groupOf)).containsExactlyInAnyOrder(1, 2, 3, 4);
        cancelMove(old, 1);
        move(old, 1);
        move(old, 2);
        move(old, 1);
        atMember.verify(storage);
        atStorage.verify(storage);
        assertThat(atMember.failures).isEmpty();
        assertThat(atStorage.failures).isEmpty();
        await("one file on each of three nodes", () -> files(old).size() == 3);
        awaitEqualReplicas(1);
        assertThat(queries(storage.engine(), old)).isEqualTo(queries(leaderOf(1).engine(), old));

        storage.engine().propose(writes.inline(fresh.getLast(), "counted", 10)).applied();
        DirectoryEngine counter = storage.engine();
        leaderOf(1).engine().led().countUsageForQuotas(2);
        counter.awaitCurrent();
        assertThat(counter.usageByLimit(AccountName.DEFAULT)).as("without a quota").containsEntry(Limit.OBJECTS, 0L);
        counter.propose(new NamespaceCommand.LimitAccount(AccountName.DEFAULT, Limit.BYTES, Optional.of(1L))).applied();
        await("the count for a quota", () -> {
            for (Node node : nodes.running()) {
                node.engine().led().countUsageForQuotas(2);
            }
            counter.awaitCurrent();
            return counter.usageByLimit(AccountName.DEFAULT).get(Limit.OBJECTS) == 1 + atMember.acknowledged.size()
                    + atStorage.acknowledged.size();
        });

        nodes.named("c").engine().deleteContainer(fresh.getFirst()).applied();
        ContainerRef again = bucket(nodes.named("c"), "new-0");
        assertThat(storage.engine().findCurrent(new ContainerName("new-0")).orElseThrow().ref()).isEqualTo(again);
        await("the deleted bucket to drain", () -> {
            nodes.leader().engine().resumePendingContainers();
            return storage.engine().findContainer(fresh.getFirst()).isEmpty();
        });
        await("the deleted bucket's files to go", () -> files(fresh.getFirst()).isEmpty());

        await("one leader on each node", () -> nodes.running().stream()
                .allMatch(
                        node -> node.engine().groups().ledTerms().keySet().stream().filter(id -> id > 0).count() <= 1));
        await("each bucket to be one node's work", () -> nodes.running().stream()
                .mapToInt(node -> node.engine().led().containers(Optional.empty(), 10).size()).sum() == 5);
    }

    @Test
    @Tag("faults")
    void aMoveSurvivesTheLossOfEachLeaderAfterEachStep() throws Exception {
        Node storage = grow("d");
        ContainerRef bucket = bucket(storage, "moving");
        Writer writer = new Writer(storage, bucket);
        for (String step : List.of("COPYING", "EXPECT", "COPIED", "FREEZE", "STAGED", "ADOPT", "DECIDED", "RESUME",
                "EVICT", "SETTLED")) {
            for (int victim = 0; victim < 3; victim++) {
                int from = groups().groupOf(bucket);
                int to = from % 4 + 1;
                CountDownLatch reached = new CountDownLatch(1);
                CompletableFuture<Boolean> crashed = new CompletableFuture<>();
                nodes.running().forEach(node -> node.engine().groups().moves().setStepObserver(taken -> {
                    if (taken.equals(step)) {
                        reached.countDown();
                        crashed.join();
                    }
                }));
                groups().moves().requestMove(bucket, to);
                assertThat(reached.await(2, TimeUnit.MINUTES)).as(step).isTrue();
                Node leader = leaderOf(List.of(GroupMap.ROOT_GROUP, from, to).get(victim));
                leader.close();
                crashed.complete(true);
                int before = writer.acknowledged.size();
                await("writes without the node after " + step, () -> writer.acknowledged.size() > before + 1);
                leader.open();
                leader.balance(NEVER);
                await("the move after " + step, () -> groups().moves().pending().isEmpty());
                assertThat(groups().groupOf(bucket)).isEqualTo(to);
                awaitBalance();
            }
        }
        writer.verify(storage);
        await("one file on each of three nodes", () -> {
            expireLogLeases();
            return files(bucket).size() == 3;
        });
        awaitEqualReplicas(groups().groupOf(bucket));
    }

    /** A member that stops during a copy leaves its lease, which keeps dropped files for ten minutes. */
    private void expireLogLeases() {
        nodes.running().stream().flatMap(node -> node.engine().router().hosted().all().values().stream())
                .forEach(replica -> replica.members().forEach(member -> replica.flusher().releaseLease(member.name())));
    }

    /** Walks and scans, whose state travels with each call. */
    private static List<Object> queries(DirectoryEngine engine, ContainerRef bucket) throws ObjectStoreException {
        var outlines = engine.candidates().outlines(bucket).getFirst();
        var retained = engine.remoteObjects().scanRetained(bucket);
        var copies = engine.copies(bucket, "", -1, 5);
        return List.of(outlines.next(), outlines.next(), retained.next(), retained.next(), retained.next(),
                retained.next(), copies,
                engine.keyOf(bucket, copies.getFirst().owner()), engine.recount(bucket), engine.quota(bucket),
                engine.usage(bucket),
                engine.expiry().softDeletedUsage(bucket), engine.remoteObjects().listFailedVerification(bucket, 0, 10));
    }

    private Node leaderOf(int group) throws Exception {
        List<Node> found = new ArrayList<>();
        await("a leader", () -> found
                .addAll(nodes.running().stream().filter(node -> node.engine().router().leads(group)).toList()));
        return found.getFirst();
    }

    @Test
    @Tag("faults")
    void aMemberThatLacksTheStagedFileFetchesIt() throws Exception {
        Node storage = grow("d");
        ContainerRef bucket = bucket(storage, "moving");
        Writer writer = new Writer(storage, bucket);
        int to = groups().groupOf(bucket) % 4 + 1;
        File replica = new GroupFolders(leaderOf(to).path()).of(to).toFile();
        AtomicBoolean deleted = new AtomicBoolean();
        groups().moves().setStepObserver(step -> Stream.of(replica.listFiles((_, name) -> name.startsWith("incoming-")))
                .filter(_ -> !deleted.get()).forEach(file -> deleted.set(file.delete())));
        move(bucket, to);
        assertThat(deleted).isTrue();
        writer.verify(storage);
        awaitEqualReplicas(to);
    }

    @Test
    void aLostMemberIsReplacedAndReturnsWithoutItsReplicas() throws Exception {
        ContainerRef old = bucket(nodes.named("a"), "old");
        Node storage = grow("d");
        Writer writer = new Writer(storage, old);
        Node lost = nodes.leader();
        lost.close();
        nodes.running().forEach(node -> node.balance(Duration.ofSeconds(5)));
        awaitBalance();
        assertThat(groups().map().group(GroupMap.ROOT_GROUP).members()).extracting(Replica::node).hasSize(3)
                .contains("d");

        lost.open();
        lost.engine().awaitQuorum();
        writer.verify(lost);
        await("its old root replica to go", () -> !Files.exists(lost.path()));
        awaitBalance();
        assertThat(lost.engine().router().hosted().all()).hasSize(3);

        nodes.running().forEach(node -> node.balance(NEVER));
        int wiped = lost.engine().router().hosted().all().keySet().iterator().next();
        Replica before = groups().map().group(wiped).findReplicaOnNode(lost.member().name()).orElseThrow();
        lost.close();
        new GroupFolders(lost.path()).discard(wiped);
        lost.open();
        awaitBalance();
        assertThat(groups().map().group(wiped).members()).doesNotContain(before);
    }

    @Test
    void aGroupWithoutQuorumStopsOnlyItsOwnBucketsAndCanBeRecovered() throws Exception {
        bucket(nodes.named("a"), "old");
        Node storage = grow("d", "e");
        Map<String, ContainerRef> buckets = new TreeMap<>();
        for (int i = 0; i < 5; i++) {
            buckets.put("new-" + i, bucket(storage, "new-" + i));
            storage.engine().propose(writes.inline(buckets.get("new-" + i), "before", 10)).applied();
        }
        GroupMap map = groups().map();
        nodes.named("c").engine().awaitCurrent();
        nodes.named("a").close();
        nodes.named("b").close();
        List<Integer> stopped = map.groups().stream()
                .filter(group -> group.findReplicaOnNode("a").isPresent() && group.findReplicaOnNode("b").isPresent())
                .map(Group::id).toList();
        assertThat(stopped).contains(GroupMap.ROOT_GROUP).hasSizeBetween(2, 5);
        for (var bucket : buckets.entrySet()) {
            ContainerName name = new ContainerName(bucket.getKey());
            for (Node node : List.of(storage, nodes.named("c"))) {
                if (stopped.contains(storage.engine().groups().groupOf(bucket.getValue()))) {
                    assertThatThrownBy(() -> node.engine().findCurrent(name))
                            .isInstanceOf(ObjectStoreException.Unavailable.class);
                    assertThat(node.engine().transitions().containersWithOpenIntents(Optional.empty(), 10))
                            .contains(bucket.getValue());
                } else {
                    new Writer(node, bucket.getValue()).verify(node);
                    assertThat(node.engine().findCurrent(name)).isPresent();
                }
            }
        }
        assertThatThrownBy(() -> storage.engine().findCurrent(new ContainerName("unknown")))
                .isInstanceOf(ObjectStoreException.Unavailable.class);

        Node survivor = nodes.named("c");
        survivor.close();
        new ForcedQuorum(survivor.path(), Clock.systemUTC()).force(survivor.member(), new Random(2));
        survivor.open();
        survivor.balance(NEVER);
        assertThatThrownBy(() -> groups().recoverLostQuorum(stopped.getLast()))
                .hasMessageContaining("spillway node remove");
        groups().update(current -> current.withoutNode("a").withoutNode("b"));
        for (int id : stopped.subList(1, stopped.size())) {
            await("the survivor's replica", () -> groups().survey().tolerableNodeFailures(map.group(id)) == -1);
            groups().recoverLostQuorum(id);
        }
        awaitBalance();
        for (ContainerRef bucket : buckets.values()) {
            new Writer(storage, bucket).verify(storage);
            assertThat(storage.engine().findCurrentVersion(bucket, new ObjectKey("before"))).isPresent();
        }
    }

    @Test
    @Tag("faults")
    void aRootThatIsRecoveredFromALaggingMemberKeepsTheLatestHomes() throws Exception {
        ContainerRef bucket = bucket(nodes.named("a"), "old");
        bucket(nodes.named("a"), "stays");
        Node storage = grow("d");
        Node survivor = nodes.named("c");
        survivor.close();
        int to = groups().map().groups().stream().filter(group -> group.findReplicaOnNode("c").isEmpty()).findFirst()
                .orElseThrow()
                .id();
        move(bucket, to);
        storage.engine().propose(writes.inline(bucket, "after-the-move", 10)).applied();
        nodes.named("a").close();
        nodes.named("b").close();

        new ForcedQuorum(survivor.path(), Clock.systemUTC()).force(survivor.member(), new Random(2));
        survivor.open();
        survivor.balance(NEVER);
        nodes.named("a").open();
        nodes.named("b").open();
        awaitBalance();
        assertThat(groups().groupOf(bucket)).isEqualTo(to);
        assertThat(nodes.named("a").engine().findCurrentVersion(bucket, new ObjectKey("after-the-move"))).isPresent();
    }
}
