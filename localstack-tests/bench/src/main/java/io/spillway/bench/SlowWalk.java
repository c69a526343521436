package io.spillway.bench;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;

import io.spillway.bench.Measurement.Figure;

/**
 * Times the plan of an import, which walks the tree once, as if the tree were on NFS: strace delays each of the node's
 * calls that opens, lists or examines a file.
 */
record SlowWalk(Testbed bed, Path tree) implements Scenario {
    private static final String CALLS = "%file,getdents64";
    private static final int DELAY_MICROSECONDS = 1000;

    @Override
    public void runRound(Report report) throws IOException, InterruptedException {
        bed.withFolder("data", data -> {
            try (Appliance node = bed.start(data)) {
                report.add(new Figure("walk of " + tree, "s", timePlan(node)));
                Process strace = Programs.start(Programs.command("strace", "-f", "-o", "/dev/null", "-e",
                        "trace=" + CALLS, "-e", "raw=all", "-e",
                        "inject=" + CALLS + ":delay_enter=" + DELAY_MICROSECONDS, "-p", node.pid()));
                try {
                    String greeting = String.valueOf(strace.errorReader(StandardCharsets.UTF_8).readLine());
                    if (!greeting.contains("attached")) {
                        throw new IOException("strace cannot attach to the node; run as root: " + greeting);
                    }
                    report.add(new Figure("walk of " + tree + ", 1 ms for each call", "s", timePlan(node)));
                } finally {
                    strace.destroy();
                    strace.waitFor();
                }
            }
        });
    }

    private double timePlan(Appliance node) throws IOException, InterruptedException {
        long begun = System.nanoTime();
        String _ = bed.spillway(node, "bucket", "import", tree.toString(), "walked", "--plan");
        return (System.nanoTime() - begun) / 1e9;
    }
}
