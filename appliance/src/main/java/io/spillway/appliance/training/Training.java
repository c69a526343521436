package io.spillway.appliance.training;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.PipedReader;
import java.io.PipedWriter;
import java.io.PrintWriter;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import io.spillway.appliance.command.SpillwayCommand;
import io.spillway.cluster.api.file.FileTrees;
import io.spillway.cluster.api.schedule.Waits;

/**
 * Starts an appliance, puts and reads objects, imports, tiers, exports and recalls a share, and ends. Its JVM writes an
 * AOT cache (JEP 514) at its end. The commands that ask the appliance run in a JVM that writes a cache of its own: each
 * class in a cache makes every start from it a little longer, and a command needs few of the appliance's.
 *
 * <p>JDK 25 writes no cache that links more than about 10,000 lambdas, so the dashboard and clusters are not trained.
 */
public final class Training {
    private static final Pattern READY_PATTERN = Pattern.compile("ready s3=(\\S+) admin=\\S+ data=.*");
    private static final String BUCKET = "training";
    private static final String NO_CACHE = "there is no AOT cache, and starts take longer: ";
    /** This is far above the usual training time, and below the build's timeout. */
    private static final Duration TIMEOUT = Duration.ofMinutes(10);

    private Training() {}

    /**
     * Trains in the folder of the first argument, which is emptied, and has the cache of commands written to the file
     * of the second. A training that fails costs time at starts only.
     */
    static void main(String[] arguments) {
        // As the launcher does, or the profiles would name the leak detector's buffer classes.
        System.setProperty("io.netty.leakDetection.level", "disabled");
        System.setProperty("org.apache.ratis.thirdparty.io.netty.leakDetection.level", "disabled");
        Thread.ofPlatform().daemon().name("training-watch").start(Training::abortAfterTimeout);
        try {
            run(recreateFolder(Path.of(arguments[0]).toAbsolutePath()), Path.of(arguments[1]));
        } catch (Exception e) {
            abort(e.toString());
        }
        // An orderly stop would wait for the target that the appliance's own gateway serves.
        Runtime.getRuntime().halt(0);
    }

    /** Exits without writing a cache, because a partial cache can crash every later start. */
    private static void abort(String reason) {
        System.err.println(NO_CACHE + reason);
        try {
            // Even Runtime.halt writes the cache.
            int _ = new ProcessBuilder("sh", "-c", "kill -9 $PPID").start().waitFor();
        } catch (IOException | InterruptedException e) {
            System.err.println("the training could not be killed: " + e);
        }
        Runtime.getRuntime().halt(1);
    }

    private static void abortAfterTimeout() {
        if (Waits.sleep(TIMEOUT)) {
            abort("the training was not over after " + TIMEOUT);
        }
    }

    private static Path recreateFolder(Path folder) throws IOException {
        FileTrees.delete(folder);
        return Files.createDirectories(folder);
    }

    private static void run(Path work, Path commands) throws Exception {
        Path data = work.resolve("data");
        URI s3 = readS3Address(serve(data));
        TrainingClient.run(s3, data.resolve("credentials"), BUCKET);
        Process asking = new ProcessBuilder(Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:+UseSerialGC", "-XX:AOTCacheOutput=" + commands, "-Xlog:disable", "-Xlog:all=error:stderr",
                // No machine code in the cache: it would crash a processor with fewer features.
                "-XX:+UnlockDiagnosticVMOptions", "-XX:-AOTAdapterCaching",
                // As the launcher gives them, or half of the cache is of no use.
                "--enable-native-access=ALL-UNNAMED", "--sun-misc-unsafe-memory-access=allow", "-cp",
                System.getProperty("java.class.path"), TrainingCommands.class.getName(), work.toString(),
                data.toString(), BUCKET, s3.toString()).inheritIO().start();
        int code = asking.waitFor();
        if (code != 0) {
            throw new IOException("the commands ended with " + code);
        }
        restoreFromS3(work, data, s3);
    }

    /**
     * A restore and an export from a backup start from the appliance's cache, so they run in this JVM. The appliance's
     * own gateway stands in for the cloud.
     */
    private static void restoreFromS3(Path work, Path data, URI s3) throws IOException {
        TrainingCommands.run(
                List.of("backup", "export", "share/folder-1", work.resolve("from-backup"), "--from", "cold",
                        "--type", "directory", "--path", work.resolve("cold"), "--recovery-key",
                        work.resolve("recovery-key")),
                List.of("--scratch", work));
        TrainingCommands.run(List.of("backup", "restore", "--read-only", "--buckets", "share", "--from", "far",
                "--recovery-key", work.resolve("recovery-key"), "--master-key", data.resolve("master.key"), "--data",
                work.resolve("view")), TrainingCommands.s3Target(data.toString(), BUCKET, s3.toString()));
    }

    /** Starts the appliance on a thread of its own, which the end of the process stops. */
    private static BufferedReader serve(Path data) throws IOException {
        PipedReader output = new PipedReader();
        PrintWriter out = new PrintWriter(new PipedWriter(output), true);
        Thread.ofPlatform().daemon().name("training-serve").start(() -> {
            SpillwayCommand.run(out, new PrintWriter(System.err, true, StandardCharsets.UTF_8), "serve", "--data",
                    data.toString(), "--s3", "127.0.0.1:0", "--admin", "127.0.0.1:0");
            out.close();
        });
        return new BufferedReader(output);
    }

    private static URI readS3Address(BufferedReader output) throws IOException {
        String line = output.readLine();
        Matcher found = READY_PATTERN.matcher(line == null ? "" : line);
        if (!found.matches()) {
            throw new IOException("the appliance did not start; it said " + line);
        }
        return URI.create(found.group(1));
    }
}
