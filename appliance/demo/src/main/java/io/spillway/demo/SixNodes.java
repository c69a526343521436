package io.spillway.demo;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

import io.spillway.admin.ClusterAnswer.RepairAnswer;
import io.spillway.admin.GroupsAnswer;
import io.spillway.admin.GroupsAnswer.GroupState;
import io.spillway.cli.text.TextTable;
import io.spillway.demo.SourceFiles.SourceFile;

/**
 * Three nodes grow to six and lose one, while a client writes. Every acknowledged object is then compared on every
 * node.
 */
final class SixNodes extends ClusterTour {
    private static final int NODES = 6;
    private static final int OBJECTS = 240;
    private static final long BYTES = 16L << 20;
    /** Leaves the machine time to start six servers. */
    private static final Duration BETWEEN_WRITES = Duration.ofMillis(100);

    private final List<String> buckets = IntStream.rangeClosed(1, NODES).mapToObj(number -> "demo-" + number).toList();
    private final AtomicLong longestWait = new AtomicLong();
    private volatile boolean stopped;

    SixNodes(Terminal terminal, Children children, SourceFiles files) {
        super(terminal, children, files);
    }

    @Override
    public String run() throws Exception {
        // The largest of the small files, so that objects have chunks to lose.
        List<SourceFile> batch = files.selectBatch(files.files().size(), BYTES).reversed().stream().limit(OBJECTS)
                .toList();
        narration.runStep("Start three nodes, and upload files to six buckets", () -> {
            S3Connection s3 = start(List.of()).s3();
            joinNode("invite");
            joinNode("invite");
            for (int i = 0; i < NODES; i++) {
                acknowledged.addAll(s3.putAll(buckets.get(i),
                        batch.subList(batch.size() * i / NODES, batch.size() * (i + 1) / NODES), narration));
            }
            showGroups(1);
        });
        S3Connection client = nodes.getFirst().s3();
        FutureTask<Integer> load = new FutureTask<>(() -> write(client, batch));
        Thread.startVirtualThread(load);
        try {
            narration.runStep("Add three nodes while a client writes", this::grow);
            narration.runStep("Rebalance bucket metadata across the new Raft groups", this::rebalance);
            narration.runStep("Lose node 3 permanently", this::loseNode);
        } finally {
            stopped = true;
        }
        try {
            narration.printLine("The client wrote %,d objects meanwhile, and no write failed.".formatted(load.get()));
        } catch (ExecutionException e) {
            throw e.getCause() instanceof DemoException failedWrite ? failedWrite : e;
        }
        narration.runStep("Read every object on every node", () -> verifyAtEveryNode("five"));
        return "Every acknowledged write survived the expansion and the loss of a node.";
    }

    private int write(S3Connection client, List<SourceFile> batch) throws DemoException, InterruptedException {
        int count = 0;
        for (; !stopped; count++) {
            long begun = System.nanoTime();
            SourceFile file = batch.get(count % batch.size()).withKeyPrefix("load-" + count + "/");
            acknowledged.add(client.put(buckets.get(count % NODES), file));
            longestWait.accumulateAndGet(System.nanoTime() - begun, Math::max);
            Thread.sleep(BETWEEN_WRITES);
        }
        return count;
    }

    private void grow() throws Exception {
        while (nodes.size() < NODES) {
            joinNode("invite");
        }
        showGroups(NODES + 1);
    }

    private void rebalance() throws Exception {
        narration.printCommand(commands.formatSpillwayCommand(commandArguments("rebalance", "--wait")));
        nodes.getFirst().administration().rebalance();
        showGroups(NODES + 1);
    }

    private void loseNode() throws Exception {
        RepairAnswer _ = awaitReplicas(Instant.now());
        String lost = nodeAt(addresses.get(2));
        nodes.get(2).kill(narration);
        narration.printCommand(commands.formatSpillwayCommand(commandArguments("remove", lost)));
        nodes.getFirst().administration().removeNode(lost);
        showGroups(NODES + 1);
        narration.printLine("%,d chunks were rebuilt.".formatted(awaitReplicas(Instant.now()).made()));
    }

    /** Prints the Raft groups once this many are healthy and no move is pending. */
    private void showGroups(int count) throws Exception {
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        GroupsAnswer answer = nodes.getFirst().administration().groups();
        while (answer.pendingMoves() > 0
                || answer.groups().stream().filter(group -> group.state() == GroupState.HEALTHY).count() < count) {
            if (System.nanoTime() - deadline > 0) {
                throw new DemoException("the Raft groups did not become healthy in time: " + answer);
            }
            TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
            answer = nodes.getFirst().administration().groups();
        }
        TextTable table = new TextTable("GROUP", "BUCKETS", "NODES");
        answer.groups()
                .forEach(group -> table.add(group.group() == 0 ? "0 (root)" : group.group(), group.buckets(),
                        group.members().stream()
                                .map(member -> Integer.toString(addresses.indexOf(member.address()) + 1)).sorted()
                                .collect(Collectors.joining(" "))));
        narration.printLine(table.toString());
        if (longestWait.get() > 0) {
            narration.printLine("The slowest PUT took %.1f s.".formatted(longestWait.getAndSet(0) / 1e9));
        }
    }
}
