package io.spillway.transfer.folder;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.atomic.LongAdder;

/** Judges from the times of a share's files whether its server records reads. It is thread-safe. */
public final class ReadEvidence {
    /** A read this soon after a change belongs to the writing of the file. */
    private static final Duration SETTLING_TIME = Duration.ofMinutes(1);
    /** A file that arrived within this time has had little chance to be read here, so the time that it brought counts. */
    private static final Duration NEW_ARRIVAL = Duration.ofDays(30);
    /** A few files with odd times exist on every share. */
    private static final int MIN_PERCENT_READ = 1;

    private final Instant now;
    private final LongAdder files = new LongAdder();
    private final LongAdder read = new LongAdder();

    public ReadEvidence(Instant now) {
        this.now = now;
    }

    /** A copy keeps its modification time, and gets its access time together with its change time. That is no read. */
    public void add(FileStatus file) {
        if (file.type() != FileStatus.FILE) {
            return;
        }
        files.increment();
        if (isWellAfter(file.accessed(), file.modified()) && (isWellAfter(file.accessed(), file.changed())
                || (isWellAfter(file.changed(), file.accessed()) && file.changed().isAfter(now.minus(NEW_ARRIVAL))))) {
            read.increment();
        }
    }

    private static boolean isWellAfter(Instant later, Instant earlier) {
        return later.getEpochSecond() - earlier.getEpochSecond() > SETTLING_TIME.toSeconds();
    }

    /** Returns why the server seems to record no reads, as a sentence that begins in lower case. */
    public Optional<String> findDoubt() {
        long count = read.sum();
        return count > 0 && 100 * count >= MIN_PERCENT_READ * files.sum()
                ? Optional.empty()
                : Optional.of((count == 0 ? "no file was" : "only %,d of %,d files were".formatted(count, files.sum()))
                        + " read after arriving or changing. If the server does not record reads, files that are"
                        + " still read look cold.");
    }
}
