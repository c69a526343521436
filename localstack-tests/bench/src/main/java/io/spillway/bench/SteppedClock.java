package io.spillway.bench;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteOrder;
import java.nio.LongBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Clock;
import java.time.Duration;
import java.util.Objects;

/**
 * Advances the clocks of one appliance process, through a preloaded library. The wall clock alone would not do: grace
 * periods end by the monotonic clock, so that a wrong date frees nothing. To the process, a step is a long suspension.
 */
final class SteppedClock {
    private static final int MAX_STEPS = 511;
    /** The kernel dates files by its last tick. No file may seem a step older than it is. */
    private static final int FILE_TIME_LAG_MILLIS = 100;

    private final Path library;
    /** Shared with the process; stepped-clock.c has the layout. */
    private final LongBuffer steps;
    private Duration offset = Duration.ZERO;

    SteppedClock(Path folder) throws IOException, InterruptedException {
        this.library = folder.resolve("stepped-clock.so").toAbsolutePath();
        Path file = library.resolveSibling("steps");
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.CREATE_NEW, StandardOpenOption.READ,
                StandardOpenOption.WRITE)) {
            steps = channel.map(FileChannel.MapMode.READ_WRITE, 0, (MAX_STEPS + 1L) * 2 * Long.BYTES)
                    .order(ByteOrder.nativeOrder()).asLongBuffer();
        }
        Path source = folder.resolve("stepped-clock.c");
        try (InputStream text = Objects.requireNonNull(SteppedClock.class.getResourceAsStream("stepped-clock.c"))) {
            Files.copy(text, source);
        }
        if (Programs.start(new ProcessBuilder("cc", "-std=c23", "-O2", "-shared", "-fPIC",
                "-DSTEPS=\"" + file + "\"", "-o", library.toString(), source.toString(), "-ldl").inheritIO())
                .waitFor() != 0) {
            throw new IOException("cc could not build the stepped clock; its messages are above");
        }
    }

    /** Returns a launcher whose processes follow this clock. */
    Launcher preloadInto(Launcher launcher) throws IOException {
        Path script = Files.writeString(library.resolveSibling("spillway"),
                "#!/bin/sh\nLD_PRELOAD='%s' exec '%s' \"$@\"\n".formatted(library, launcher.script().toAbsolutePath()));
        Files.setPosixFilePermissions(script, PosixFilePermissions.fromString("rwx------"));
        return new Launcher(script, launcher.profile(), launcher.javaOptions());
    }

    /** Hold this object's monitor during a request that a step must not time out. */
    synchronized void advance(Duration step) {
        offset = offset.plus(step);
        int next = (int) steps.get(0) + 1;
        steps.put(2 * next, System.currentTimeMillis() - FILE_TIME_LAG_MILLIS).put(2 * next + 1, offset.toSeconds())
                .put(0, next);
    }

    /** The process's wall clock until the next step. */
    synchronized Clock current() {
        return Clock.offset(Clock.systemUTC(), offset);
    }
}
