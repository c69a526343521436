package io.spillway.bench;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;

/**
 * Starts appliances on fresh data directories in one folder.
 *
 * @param folder an empty folder on the disk to measure
 * @param warmUp the time until the C2 compiler, which competes for the cores, is idle
 */
record Testbed(Launcher launcher, Path folder, Duration warmUp) {
    /** GETs take one sixth of the warm-up. */
    private static final int GET_IS_ONE_IN = 6;
    private static final Size WARM_UP_SIZE = Size.parse("4KiB");

    Appliance start(Path data, String... settings) throws IOException, InterruptedException {
        return Appliance.start(launcher, data, List.of(settings));
    }

    /** Runs a command against the appliance, and returns its output. */
    String spillway(Appliance at, String... words) throws IOException, InterruptedException {
        List<String> all = new ArrayList<>(List.of(words));
        all.addAll(List.of("--data", at.data().toString()));
        return launcher.run(all);
    }

    Testbed small() {
        return new Testbed(launcher.small(), folder, warmUp);
    }

    /** Runs the work in a new folder, then truncates its large files. The folder is deleted after all measurements. */
    void withFolder(String name, Work work) throws IOException, InterruptedException {
        Path own = Files.createTempDirectory(folder, name + "-");
        try {
            work.runIn(own);
        } finally {
            Folders.truncateLargeFiles(own);
        }
    }

    interface Work {
        void runIn(Path folder) throws IOException, InterruptedException;
    }

    /** Warms up the JIT compiler, and returns the number of objects written. */
    long warmUp(Appliance appliance) throws IOException, InterruptedException {
        Duration ofGet = warmUp.dividedBy(GET_IS_ONE_IN);
        S3Load s3 = appliance.load("warm-up-" + appliance.pid());
        s3.createBucket();
        Body body = new Body(WARM_UP_SIZE.bytes());
        Measurement put = new Load("warm-up", 16, Long.MAX_VALUE, warmUp.minus(ofGet), OptionalLong.empty())
                .run(() -> s3.puts(body));
        Measurement get = new Load("warm-up", 16, Long.MAX_VALUE, ofGet, OptionalLong.empty())
                .run(() -> s3.gets(body, put.operations()));
        if (put.errors() + get.errors() > 0) {
            throw new IOException("the warm-up failed; see the errors above");
        }
        return put.operations();
    }
}
