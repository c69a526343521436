package io.spillway.cluster.salvage;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.name.VersionId;
import io.spillway.cluster.api.restore.RemoteRemains;
import io.spillway.cluster.api.text.PrintableWriter;
import io.spillway.cluster.salvage.SalvageStatus.Result;

/** Counts the results of one run, and writes a line for each that an operator may have to check. Thread-safe. */
final class SalvageReport implements RemoteRemains.Problems, AutoCloseable {
    /** This many findings fit one log entry, even with the longest keys. */
    private static final int MAX_FINDINGS = 20;

    private final SalvageStatus initialStatus;
    private final boolean forced;
    private final Consumer<SalvageStatus> progress;
    private final Writer file;
    private final Map<Result, Long> counts = new EnumMap<>(Result.class);
    private final List<String> findings = new ArrayList<>();
    private Optional<Instant> backup = Optional.empty();

    SalvageReport(SalvageStatus initialStatus, boolean forced, Path file, Consumer<SalvageStatus> progress)
            throws IOException {
        this.progress = progress;
        this.initialStatus = initialStatus;
        this.forced = forced;
        this.file = Files.newBufferedWriter(file);
        this.file.write("Until the discard, each member keeps what was left of the database as " + initialStatus.ref()
                .value()
                + ".lost in its data directory.\n");
    }

    boolean isForced() {
        return forced;
    }

    synchronized void setBackupTime(Optional<Instant> made) {
        backup = made;
    }

    synchronized SalvageStatus status() {
        return new SalvageStatus(initialStatus.ref(), initialStatus.bucket(), initialStatus.into(),
                initialStatus.state(), initialStatus.problem(), backup,
                Map.copyOf(counts),
                List.copyOf(findings), initialStatus.report(), initialStatus.begun());
    }

    void add(Result result, ObjectKey key, VersionId version, String reason) {
        add(result, key.value() + " (version " + version + "): " + reason);
    }

    private synchronized void add(Result result, String text) {
        counts.merge(result, 1L, Long::sum);
        progress.accept(status());
        if (result == Result.RESTORED) {
            return;
        }
        String line = result.label() + ": " + PrintableWriter.line(text);
        if (result != Result.REBUILT && findings.size() < MAX_FINDINGS) {
            findings.add(line);
        }
        try {
            file.write(line + "\n");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void unreachable(String reason) throws IOException {
        if (initialStatus.into().isEmpty()) {
            throw new IOException(
                    reason + ". The bucket keeps its name; repeat the discard when that is back, or removed as lost");
        }
        if (!forced) {
            throw new IOException(
                    reason + ". Repeat the command when that is fixed, or add --force to continue without it");
        }
        skipped(reason);
    }

    @Override
    public void skipped(String reason) {
        add(Result.SKIPPED, reason);
    }

    @Override
    public synchronized void close() throws IOException {
        file.close();
    }
}
