package io.spillway.demo;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

import io.spillway.admin.ClusterAnswer.RepairAnswer;
import io.spillway.admin.RunAnswer;
import io.spillway.admin.TargetAnswer;
import io.spillway.cluster.api.text.DataSize;
import io.spillway.demo.Administration.MoveCount;
import io.spillway.demo.DemoPolicy.DemoRule;
import io.spillway.demo.ObjectDoor.StoredObject;
import io.spillway.demo.SourceFiles.SourceFile;

/**
 * The tour of three nodes. One becomes three, the one that leads is killed in the middle of a load, it comes back, another one is lost
 * with its disk, and a new one takes its place. Each file that was acknowledged is looked for on every node.
 */
final class ThreeNodes extends ClusterTour {
    private static final String BUCKET = "demo";
    private static final int OBJECTS = 1_000;
    private static final long BYTES = 64L << 20;
    private static final int BEFORE_THE_KILL = OBJECTS / 8;
    private static final Duration A_MONTH = Duration.ofDays(31);

    ThreeNodes(Narration narration, CommandText commands, DemoFolder folder, Children children) {
        super(narration, commands, folder, children);
    }

    @Override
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
        narration.step("Read every file on every node", () -> compare("three"));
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
}
