package io.spillway.bench;

import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;

import io.spillway.bench.Measurement.Figure;
import io.spillway.bench.policy.PolicyPasses;

/**
 * Measures full and incremental policy passes over a large bucket with a 64 MiB heap, and its cost estimate with a 256
 * MiB heap.
 */
record RepeatedPass(Testbed bed, long objects) implements Scenario {
    @Override
    public void runRound(Report report) throws IOException, InterruptedException {
        bed.withFolder("policy", folder -> {
            measure("passes", "-Xmx64m", folder, report);
            measure("bill", "-Xmx256m", folder, report);
        });
    }

    private void measure(String what, String heap, Path folder, Report report)
            throws IOException, InterruptedException {
        Process process = new ProcessBuilder(Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:+UseSerialGC", heap, "--enable-native-access=ALL-UNNAMED",
                "--sun-misc-unsafe-memory-access=allow", "-Dslf4j.internal.verbosity=ERROR", "-cp",
                System.getProperty("java.class.path"), PolicyPasses.class.getName(), what, folder.toString(),
                String.valueOf(objects)).redirectError(ProcessBuilder.Redirect.INHERIT).start();
        Runtime.getRuntime().addShutdownHook(new Thread(process::destroyForcibly));
        try (BufferedReader output = process.inputReader(StandardCharsets.UTF_8)) {
            for (String line = output.readLine(); line != null; line = output.readLine()) {
                String[] figure = line.split("\t", 3);
                report.add(new Figure(figure[2], figure[1], Double.parseDouble(figure[0])));
            }
        }
        if (process.waitFor() != 0) {
            throw new IOException("the passes of the policy ended with " + process.exitValue()
                    + "; see the output above");
        }
    }
}
