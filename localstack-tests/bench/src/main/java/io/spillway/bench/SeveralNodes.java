package io.spillway.bench;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

import io.spillway.bench.Measurement.Figure;
import io.spillway.bench.Nodes.Node;

/**
 * Three nodes with three copies of everything, beside one node with one copy, all on this machine: they share its cores
 * and its disk. Then what clients notice when the leader is killed.
 *
 * @param time of each load
 */
record SeveralNodes(Testbed bed, Duration time) implements Scenario {
    private static final Size SMALL = Size.parse("4KiB");
    private static final List<Cell> CELLS = List.of(new Cell(SMALL, 1), new Cell(SMALL, 16),
            new Cell(Size.parse("1MiB"), 16), new Cell(Size.parse("64MiB"), 4));
    private static final long MAX_BYTES = 2L << 30;
    /** By then a node has given back the memory that it needed to start. */
    private static final Duration SETTLE_TIME = Duration.ofSeconds(70);

    private record Cell(Size size, int clients) {
        String describe() {
            return "%s, %d client%s".formatted(size, clients, clients == 1 ? "" : "s");
        }
    }

    @Override
    public void runRound(Report report) throws IOException, InterruptedException {
        bed.withFolder("nodes", folder -> {
            try (Appliance alone = bed.start(folder.resolve("alone"));
                    Nodes nodes = Nodes.start(bed.launcher(), folder)) {
                TimeUnit.SECONDS.sleep(SETTLE_TIME.toSeconds());
                for (Node node : nodes.all()) {
                    report.add(new Figure("memory of one of three nodes at rest", "MiB",
                            ProcessUsage.of(node.appliance().pid()).residentBytes() / (double) (1 << 20)));
                }
                Node leader = nodes.leader();
                Node other = nodes.all().stream().filter(node -> !node.equals(leader)).findFirst().orElseThrow();
                bed.warmUp(alone);
                bed.warmUp(leader.appliance());
                bed.warmUp(other.appliance());
                for (Cell cell : CELLS) {
                    measure(cell, "one node", alone, report);
                    measure(cell, "three nodes, at the one that leads", leader.appliance(), report);
                    measure(cell, "three nodes, at another", other.appliance(), report);
                }
                kill(leader, other, report);
            }
        });
    }

    private void measure(Cell cell, String where, Appliance at, Report report)
            throws IOException, InterruptedException {
        S3Load s3 = at.load("b-%d-%d-%d".formatted(cell.size().bytes(), cell.clients(), at.pid()));
        s3.createBucket();
        Body body = new Body(cell.size().bytes());
        OptionalLong pid = OptionalLong.of(at.pid());
        Measurement put = new Load("PUT %s: %s".formatted(cell.describe(), where), cell.clients(),
                MAX_BYTES / cell.size().bytes(), time, pid).run(() -> s3.puts(body));
        report.add(put);
        report.add(new Load("GET %s: %s".formatted(cell.describe(), where), cell.clients(), Long.MAX_VALUE, time, pid)
                .run(() -> s3.gets(body, put.operations())));
    }

    private void kill(Node leader, Node other, Report report) throws IOException, InterruptedException {
        S3Load s3 = other.appliance().load("beside-a-kill");
        s3.createBucket();
        Body body = new Body(SMALL.bytes());
        try (ExecutorService thread = Executors.newSingleThreadExecutor()) {
            Future<Measurement> load = thread
                    .submit(() -> new Load("PUT 4KiB while the node that leads is killed", 4, Long.MAX_VALUE, time,
                            OptionalLong.empty()).run(() -> s3.puts(body)));
            TimeUnit.MILLISECONDS.sleep(time.toMillis() / 3);
            leader.appliance().kill();
            Measurement during = load.get();
            report.add(during);
            report.add(new Figure("longest wait of a client after that", "s",
                    during.latencies().percentileMillis(1) / 1000));
        } catch (ExecutionException e) {
            throw new IOException("the writes beside the kill ended early: " + e.getCause(), e);
        }
    }
}
