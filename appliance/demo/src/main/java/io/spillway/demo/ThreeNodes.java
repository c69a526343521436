package io.spillway.demo;

import java.io.IOException;
import java.net.ServerSocket;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

import io.spillway.admin.AdminClient.RefusedException;
import io.spillway.admin.AdminClient.UnreachableException;
import io.spillway.admin.ClusterAnswer;
import io.spillway.admin.ClusterAnswer.NodeAnswer;
import io.spillway.admin.ClusterAnswer.RepairAnswer;
import io.spillway.admin.RunAnswer;
import io.spillway.admin.TargetAnswer;
import io.spillway.cluster.api.text.DataSize;
import io.spillway.demo.Administration.MoveCount;
import io.spillway.demo.ApplianceChild.Launch;
import io.spillway.demo.Children.ChildProcess;
import io.spillway.demo.DemoPolicy.DemoRule;
import io.spillway.demo.ObjectDoor.StoredObject;
import io.spillway.demo.SourceFiles.SourceFile;

/**
 * The tour of three nodes. One becomes three, the one that leads is killed in the middle of a load, it comes back, another one is lost
 * with its disk, and a new one takes its place. Each file that was acknowledged is looked for on every node.
 */
final class ThreeNodes implements AutoCloseable {
    private static final String BUCKET = "demo";
    private static final int S3_PORT = 9320;
    private static final int OBJECTS = 1_000;
    private static final long BYTES = 64L << 20;
    private static final int BEFORE_THE_KILL = OBJECTS / 8;
    private static final long POLL_MILLIS = 200;
    private static final Duration A_MONTH = Duration.ofDays(31);
    private static final Duration PATIENCE = Duration.ofMinutes(5);

    private final Narration narration;
    private final CommandText commands;
    private final DemoFolder folder;
    private final Children children;
    private final List<ApplianceChild> nodes = new ArrayList<>();
    /** Where each node listens to the others. */
    private final List<String> addresses = new ArrayList<>();
    private final Queue<StoredObject> acknowledged = new ConcurrentLinkedQueue<>();

    ThreeNodes(Narration narration, CommandText commands, DemoFolder folder, Children children) {
        this.narration = narration;
        this.commands = commands;
        this.folder = folder;
        this.children = children;
    }

    void give(SourceFiles files) throws Exception {
        narration.step("Start one node, and put files in", () -> {
            start(List.of());
            List<StoredObject> stored = nodes.getFirst().s3().putAll(BUCKET, files.files(), narration);
            acknowledged.addAll(stored);
            narration.line("%,d objects with %s are on one node".formatted(stored.size(),
                    new DataSize(stored.stream().mapToLong(StoredObject::size).sum())));
            return stored;
        });
        narration.step("Have two more nodes join", () -> {
            join("invite");
            join("invite");
            RepairAnswer repair = awaitCopies(Instant.now());
            narration.line("there are three nodes, and %,d copies were made, so that each object is on two".formatted(
                    repair.made()));
            return repair;
        });
        narration.step("Put in more at node 2, move objects to a folder, and kill node 1 in the middle, which leads",
                () -> lose(files.batch(OBJECTS, BYTES)));
        narration.step("Start node 1 again, and lose node 3 with its disk", this::replace);
        narration.step("Read every file on every node", this::compare);
    }

    private ApplianceChild start(List<Object> more) throws Exception {
        int number = nodes.size() + 1;
        String address = "127.0.0.1:" + freePorts();
        List<Object> words = new ArrayList<>(List.of("--set", "cluster.address=" + address));
        words.addAll(more);
        Launch launch = Launch.at(S3_PORT + 10 * (number - 1), folder.node(number), folder.nodeLog(number),
                folder.node(1).resolve("credentials")).with(words);
        narration.command(commands.spillway(launch.arguments().toArray()));
        ApplianceChild node = ApplianceChild.start(children, launch);
        nodes.add(node);
        addresses.add(address);
        return node;
    }

    private static int freePorts() throws IOException {
        while (true) {
            try (ServerSocket one = new ServerSocket(0); ServerSocket _ = new ServerSocket(one.getLocalPort() + 1)) {
                return one.getLocalPort();
            } catch (IOException | IllegalArgumentException _) {
                // Another pair, then.
            }
        }
    }

    private void join(String... how) throws Exception {
        narration.command(commands.spillway(words(how)));
        String token = nodes.getFirst().administration()
                .inviteNode(how.length > 1 ? Map.of("replaces", how[1]) : Map.of());
        ApplianceChild _ = start(List.of("--join", token));
    }

    private Object[] words(String... how) {
        List<Object> words = new ArrayList<>(List.of("cluster"));
        words.addAll(List.of(how));
        words.addAll(List.of("--data", folder.node(1)));
        return words.toArray();
    }

    /** Waits until every object is on two nodes. */
    private RepairAnswer awaitCopies(Instant since) throws Exception {
        long end = System.nanoTime() + PATIENCE.toNanos();
        while (true) {
            ClusterAnswer cluster = nodes.getFirst().administration().cluster();
            RepairAnswer repair = cluster.repair();
            if (repair != null && !repair.running() && repair.single() == 0 && repair.waiting() == 0
                    && !Instant.parse(repair.time()).isBefore(since.minusSeconds(1))) {
                return repair;
            }
            if (System.nanoTime() - end > 0) {
                throw new DemoException("not every object is on two nodes after " + PATIENCE + ": " + cluster);
            }
            TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
        }
    }

    private boolean lose(List<SourceFile> batch) throws Exception {
        RunAnswer moves = move();
        ApplianceChild door = nodes.get(1);
        CountDownLatch enough = new CountDownLatch(Math.min(BEFORE_THE_KILL, batch.size() / 2));
        AtomicLong longest = new AtomicLong();
        CompletableFuture<Boolean> load = CompletableFuture.supplyAsync(() -> {
            try {
                Crowd.each(batch, file -> {
                    long begun = System.nanoTime();
                    acknowledged.add(door.s3().put(BUCKET, file.under("later/")));
                    longest.accumulateAndGet(System.nanoTime() - begun, Math::max);
                    enough.countDown();
                });
                return true;
            } catch (DemoException | InterruptedException e) {
                throw new IllegalStateException("a client was refused: " + e.getMessage(), e);
            }
        }, Thread::startVirtualThread);
        while (!enough.await(POLL_MILLIS, TimeUnit.MILLISECONDS)) {
            if (load.isDone()) {
                return load.get();
            }
        }
        narration.command("kill -9 " + nodes.getFirst().process().process().pid());
        nodes.getFirst().kill();
        boolean all = load.get();
        narration.line("all %,d files were acknowledged; the longest wait was %.1f s".formatted(batch.size(),
                longest.get() / 1e9));
        narration.line("another node has moved what was left: %,d objects are in the folder"
                .formatted(awaitMoves(door, moves)));
        return all;
    }

    /** Begins to move what is larger than 4 KiB, as if a month had passed. */
    private RunAnswer move() throws Exception {
        Administration leader = nodes.getFirst().administration();
        TargetAnswer _ = leader.addTarget(DemoRule.TARGET, DemoCloud.inFolder(folder));
        leader.apply(leader.plan(DemoPolicy.text()));
        return leader.begin(DemoPolicy.NAME, Instant.now().plus(A_MONTH));
    }

    /** Answers how many objects have moved when none is left. */
    private static long awaitMoves(ApplianceChild door, RunAnswer begun) throws Exception {
        long end = System.nanoTime() + PATIENCE.toNanos();
        while (true) {
            RunAnswer run = door.administration().look(begun);
            MoveCount moves = MoveCount.of(run);
            if (!run.isOpen() && moves.open() == 0 && moves.moved() > 0) {
                return moves.moved();
            }
            if (System.nanoTime() - end > 0) {
                throw new DemoException("objects still wait for their move after " + PATIENCE + ": " + run);
            }
            TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
        }
    }

    private RepairAnswer replace() throws Exception {
        narration.command(commands.spillway("serve", "--data", folder.node(1)));
        nodes.set(0, nodes.getFirst().startAgain(children));
        String lost = nodeAt(addresses.get(2));
        narration.command("kill -9 " + nodes.get(2).process().process().pid());
        nodes.get(2).kill();
        Instant begun = Instant.now();
        join("replace", lost);
        RepairAnswer repair = awaitCopies(Instant.now());
        narration.line("node 4 has taken its place, and %,d copies were rebuilt, in %.1f s".formatted(repair.made(),
                Duration.between(begun, Instant.now()).toMillis() / 1e3));
        return repair;
    }

    private String nodeAt(String address) throws UnreachableException, RefusedException, DemoException {
        return nodes.getFirst().administration().cluster().nodes().stream()
                .filter(node -> node.address().equals(address)).map(NodeAnswer::node).findFirst()
                .orElseThrow(() -> new DemoException("no node is at " + address));
    }

    private boolean compare() throws Exception {
        for (int number : List.of(1, 2, 4)) {
            List<ReadBack.Difference> differences;
            try (Narration.Count count = narration.count("Reading objects at node " + number, acknowledged.size())) {
                differences = new ReadBack(nodes.get(number - 1).s3()).differences(acknowledged, _ -> count.step());
            }
            if (!differences.isEmpty()) {
                throw new DemoException("node " + number + " lacks or has changed " + differences.size()
                        + " objects: " + differences.stream().limit(5).toList());
            }
        }
        narration.line("%,d objects on three nodes, 0 missing, 0 changed".formatted(acknowledged.size()));
        return true;
    }

    /** The last words before the demo only stays up. */
    void sayWhatToTry() throws DemoException, InterruptedException {
        narration.line("""

                each node takes every request

                        web pages                S3
                node 1  %s   %s
                node 2  %s   %s
                node 4  %s   %s

                """.formatted(nodes.get(0).pages(), nodes.get(0).s3Address(), nodes.get(1).pages(),
                nodes.get(1).s3Address(), nodes.get(3).pages(), nodes.get(3).s3Address()));
        narration.command(commands.spillway(words("status")));
        narration.line("\nThey stay up until Ctrl-C.");
    }

    /** The node that the demo stays with. */
    ChildProcess first() {
        return nodes.getFirst().process();
    }

    /** Closes the clients; the nodes go on. */
    @Override
    public void close() {
        nodes.forEach(ApplianceChild::close);
    }
}
