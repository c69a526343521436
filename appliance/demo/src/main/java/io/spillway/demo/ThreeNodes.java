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
import io.spillway.cluster.api.text.DataSize;
import io.spillway.demo.Administration.MoveCount;
import io.spillway.demo.ObjectReader.StoredObject;
import io.spillway.demo.SourceFiles.SourceFile;

/**
 * The three-node tour: grows a cluster, kills and restarts the leader under load, and replaces a lost node. It then
 * verifies every acknowledged file on every node.
 */
final class ThreeNodes extends ClusterTour {
    private static final String BUCKET = "demo";
    private static final int OBJECTS = 1_000;
    private static final long BYTES = 64L << 20;
    private static final int BEFORE_THE_KILL = OBJECTS / 8;
    private static final Duration A_MONTH = Duration.ofDays(31);
    private static final DemoPolicy POLICY = new DemoPolicy("old files",
            "object.age > days(30) && object.size >= 4*KiB && object.extension != \"md\"");

    ThreeNodes(Terminal terminal, Children children, SourceFiles files) {
        super(terminal, children, files);
    }

    @Override
    public String run() throws Exception {
        narration.runStep("Start one node, and upload files", () -> {
            start(List.of());
            List<StoredObject> stored = nodes.getFirst().s3().putAll(BUCKET, files.files(), narration);
            acknowledged.addAll(stored);
            narration.printLine("Uploaded %,d objects (%s).".formatted(stored.size(),
                    new DataSize(stored.stream().mapToLong(StoredObject::size).sum())));
            return stored;
        });
        narration.runStep("Join two more nodes", () -> {
            joinNode("invite");
            joinNode("invite");
            RepairAnswer repair = awaitReplicas(Instant.now());
            narration.printLine("The cluster made %,d copies, so every object is now on two nodes.".formatted(
                    repair.made()));
            return repair;
        });
        narration.runStep("Kill the leader, node 1, during uploads and tiering",
                () -> killLeaderUnderLoad(files.selectBatch(OBJECTS, BYTES)));
        narration.runStep("Restart node 1, then lose node 3 with its disk and replace it", this::replace);
        narration.runStep("Read every file on every node", () -> verifyAtEveryNode("three"));
        return "Every acknowledged write survived a leader failover and the loss of a node.";
    }

    private boolean killLeaderUnderLoad(List<SourceFile> batch) throws Exception {
        RunAnswer moves = startTiering();
        ApplianceChild survivor = nodes.get(1);
        CountDownLatch enough = new CountDownLatch(Math.min(BEFORE_THE_KILL, batch.size() / 2));
        AtomicLong longest = new AtomicLong();
        CompletableFuture<Boolean> load = CompletableFuture.supplyAsync(() -> {
            try {
                ParallelTasks.forEach(batch, file -> {
                    long begun = System.nanoTime();
                    acknowledged.add(survivor.s3().put(BUCKET, file.withKeyPrefix("later/")));
                    longest.accumulateAndGet(System.nanoTime() - begun, Math::max);
                    enough.countDown();
                });
                return true;
            } catch (DemoException | InterruptedException e) {
                throw new IllegalStateException("an upload failed: " + e.getMessage(), e);
            }
        }, Thread::startVirtualThread);
        while (!enough.await(POLL_MILLIS, TimeUnit.MILLISECONDS)) {
            if (load.isDone()) {
                return load.get();
            }
        }
        nodes.getFirst().kill(narration);
        boolean all = load.get();
        narration.printLine("All %,d uploads succeeded; the slowest took %.1f s.".formatted(batch.size(),
                longest.get() / 1e9));
        narration.printLine("The run finished under the new leader: %,d objects are tiered."
                .formatted(awaitMoves(survivor, moves)));
        return all;
    }

    /** Begins to move what is larger than 4 KiB, as if a month had passed. */
    private RunAnswer startTiering() throws Exception {
        Administration leader = nodes.getFirst().administration();
        leader.addTarget(DemoPolicy.TARGET, DemoCloud.inFolder(folder));
        leader.apply(leader.plan(POLICY.text()));
        return leader.startRun(DemoPolicy.NAME, Instant.now().plus(A_MONTH));
    }

    /** Waits for the run to finish, and returns the number of moved objects. */
    private static long awaitMoves(ApplianceChild survivor, RunAnswer begun) throws Exception {
        long end = System.nanoTime() + TIMEOUT.toNanos();
        while (true) {
            RunAnswer run = survivor.administration().refreshRun(begun);
            MoveCount moves = MoveCount.of(run);
            if (!run.isOpen() && moves.open() == 0 && moves.moved() > 0) {
                return moves.moved();
            }
            if (System.nanoTime() - end > 0) {
                throw new DemoException("the policy run did not finish in time: " + run);
            }
            TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
        }
    }

    private RepairAnswer replace() throws Exception {
        narration.printCommand(commands.formatSpillwayCommand("serve", "--data", folder.nodeFolder(1)));
        nodes.set(0, nodes.getFirst().restart(children));
        String lost = nodeAt(addresses.get(2));
        nodes.get(2).kill(narration);
        Instant begun = Instant.now();
        joinNode("replace", lost);
        RepairAnswer repair = awaitReplicas(Instant.now());
        narration.printLine("Node 4 replaced node 3, and %,d copies were rebuilt in %.1f s.".formatted(repair.made(),
                Duration.between(begun, Instant.now()).toMillis() / 1e3));
        return repair;
    }
}
