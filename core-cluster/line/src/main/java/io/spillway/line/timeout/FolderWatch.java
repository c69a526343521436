package io.spillway.line.timeout;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeoutException;
import java.util.function.LongSupplier;

/**
 * Distinguishes a hung folder from a slow call. When a call takes long, a probe opens one file in the folder. If the
 * probe blocks too, the folder is hung: waiting calls are abandoned, and new ones fail at once until a probe returns,
 * even with an error.
 */
public final class FolderWatch {
    /** A call this slow starts a probe, and a probe this slow means that the folder hangs. */
    private static final Duration SLOW_THRESHOLD = Duration.ofSeconds(4);
    /** Half of the time for which S3 clients wait by default. */
    private static final Duration SHORT_CALL_TIMEOUT = Duration.ofSeconds(30);
    /** Above this many watches, those of responsive folders are evicted. */
    private static final int MAX_WATCHES = 256;
    /**
     * Each probe of a hung folder keeps a thread. The growing pauses between them reach this number only after years.
     */
    private static final int MAX_PROBES = 128;
    private static final Map<Path, FolderWatch> WATCHES = new ConcurrentHashMap<>();

    private final Path folder;
    private final Path probeFile;
    private final LongSupplier nanos;
    private final CallTimeout shortTimeout = new Timeout(SHORT_CALL_TIMEOUT);
    private final CallTimeout longTimeout = new Timeout(ChronoUnit.FOREVER.getDuration());
    private volatile boolean unanswered;
    private long unansweredSince;
    private long probed;
    private int probes;

    FolderWatch(Path folder, Path probeFile, LongSupplier nanos) {
        this.folder = folder;
        this.probeFile = probeFile;
        this.nanos = nanos;
        this.probed = nanos.getAsLong() - SLOW_THRESHOLD.toNanos();
    }

    /** The watch whose probes open the folder itself. */
    public static FolderWatch of(Path folder) {
        return of(folder, ".");
    }

    /** @param probeFile the file that probes open, relative to the folder */
    public static FolderWatch of(Path folder, String probeFile) {
        if (WATCHES.size() > MAX_WATCHES) {
            WATCHES.values().removeIf(watch -> !watch.unanswered);
        }
        return WATCHES.computeIfAbsent(folder.resolve(probeFile),
                file -> new FolderWatch(folder, file, System::nanoTime));
    }

    /** Returns the timeout for small calls, which expires after 30 seconds even if probes succeed. */
    public CallTimeout shortTimeout() {
        return shortTimeout;
    }

    /** Returns the timeout for long calls, which expires only when the folder hangs. */
    public CallTimeout longTimeout() {
        return longTimeout;
    }

    /** Starts a probe if one is due, and returns the problem if the folder hangs. Never blocks. */
    public synchronized Optional<String> checkForHang() {
        long now = nanos.getAsLong();
        long silent = unanswered ? now - unansweredSince : 0;
        // Calls into a share that was unmounted lazily never return, so only a new probe finds the new mount.
        if (now - probed >= Math.max(SLOW_THRESHOLD.toNanos(), silent / 6) && probes < MAX_PROBES) {
            unansweredSince = now - silent;
            unanswered = true;
            probed = now;
            probes++;
            CallTimeout.detach(this::probe);
        }
        return silent < SLOW_THRESHOLD.toNanos()
                ? Optional.empty()
                : Optional.of("the folder " + folder + " does not answer; check its mount and its server");
    }

    private void probe() {
        try {
            FileChannel.open(probeFile).close();
        } catch (IOException _) {
            // The next call reports it.
        }
        synchronized (this) {
            probes--;
            markResponsive();
        }
    }

    /** Ends a hang, because the folder has answered. */
    public synchronized void markResponsive() {
        unanswered = false;
    }

    private final class Timeout extends CallTimeout {
        Timeout(Duration limit) {
            super(limit);
        }

        @Override
        protected void admit() throws TimeoutException {
            Optional<String> problem = unanswered ? checkForHang() : Optional.empty();
            if (problem.isPresent()) {
                throw new TimeoutException(problem.get());
            }
        }

        @Override
        protected void checkDeadline(Duration waited) throws TimeoutException {
            if (waited.compareTo(SLOW_THRESHOLD) >= 0) {
                Optional<String> _ = checkForHang();
            }
            admit();
            super.checkDeadline(waited);
        }
    }
}
