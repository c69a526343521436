package io.spillway.format1;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Optional;
import java.util.stream.Stream;

import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.file.FileTrees;
import io.spillway.cluster.api.name.ClusterId;
import io.spillway.cluster.directory.container.restore.ContainerImport;
import io.spillway.cluster.directory.rebuild.DirectoryImport;
import io.spillway.cluster.directory.rebuild.RestoredMark;
import io.spillway.cluster.directory.sqlite.DamagedFileException;
import io.spillway.cluster.directory.sqlite.Database;
import io.spillway.cluster.directory.sqlite.VolumeFailedException;
import io.spillway.format1.replay.LogReplay;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Migrates a node's metadata in three steps: {@link #prepare}; the caller durably records the new format, which is the
 * commit point and locks the first release out; {@link #install}. After a crash, repeat the step on that side of the
 * commit point.
 */
public final class Format1Migration {
    private static final Logger LOG = LoggerFactory.getLogger(Format1Migration.class);

    private final Path directory;
    private final Path staging;
    private final Path retained;

    /**
     * @param directory holds the old metadata before, and the new afterwards
     * @param staging holds the new metadata until it is installed
     * @param retained holds the old metadata afterwards
     */
    public Format1Migration(Path directory, Path staging, Path retained) {
        this.directory = directory;
        this.staging = staging;
        this.retained = retained;
    }

    /** Builds the new metadata in the staging folder, from the start, and changes nothing else. */
    public void prepare(ClusterId site, Instant now) throws IOException {
        if (Files.exists(retained)) {
            throw new IOException("it has been migrated before, since " + retained
                    + " exists; put back the identity file that the migration wrote");
        }
        if (!Files.exists(directory)) {
            if (Files.isSymbolicLink(directory) || Files.exists(staging)
                    || Files.exists(directory.resolveSibling("master.key"))) {
                throw new IOException(
                        directory + " is missing, although this node has run before; mount it or put it back");
            }
            // The node was initialised but never started.
            return;
        }
        // Check this now, because the renames happen after the commit point.
        if (!Files.getAttribute(directory, "unix:dev")
                .equals(Files.getAttribute(staging.resolveSibling("."), "unix:dev"))) {
            throw new IOException(directory
                    + " is on a file system of its own, so it cannot be swapped; move its files into a plain folder"
                    + " of that name for the migration");
        }
        LOG.info("Migrating the metadata from format 1; object data stays where it is");
        DirectoryImport into = DirectoryImport.begin(staging);
        try {
            try (LogReplay log = LogReplay.read(directory.resolve("raft"), into.scratch())) {
                Path copy = into.scratch().resolve("copy.db");
                requireWholeLog(log, copy);
                importNamespace(log, copy, into.namespaceFile(), now);
                into.addContainers((container, file) -> importContainer(container, log, copy, file, site, now), now);
            }
            Optional<RestoredMark> restored = RestoredMark.of(directory);
            if (restored.isPresent()) {
                into.markRestored(restored.get());
            }
            into.complete();
        } catch (IOException | VolumeFailedException e) {
            into.discard();
            throw new IOException(e.getMessage() + ". The old files are unchanged", e);
        }
    }

    /** Checks the log against every bucket's file, since a lost tail of the log may have created the bucket. */
    private void requireWholeLog(LogReplay log, Path copy) throws IOException {
        Path containers = directory.resolve("containers");
        try (Stream<Path> files = Files.isDirectory(containers) ? Files.walk(containers) : Stream.empty()) {
            for (Path file : files.filter(path -> path.toString().endsWith(".db")).toList()) {
                try (Database old = Format1File.CONTAINER.openCopy(file, copy)) {
                    log.requireCovers(old, "container");
                } catch (DamagedFileException e) {
                    LOG.debug("{} is damaged; its import reports that if it is in use", file, e);
                }
            }
        }
    }

    private void importNamespace(LogReplay log, Path copy, Path file, Instant now) throws IOException {
        Path original = directory.resolve("directory.db");
        String remedy = "put back a sound copy, or restore from a backup";
        if (!Files.exists(original)) {
            throw new IOException(original + " is missing; " + remedy);
        }
        try (Database old = Format1File.NAMESPACE.openCopy(original, copy)) {
            log.requireCovers(old, "namespace");
            log.applyToNamespace(old);
            NamespaceReader.importTo(file, old, now);
        } catch (DamagedFileException | UncheckedIOException | IllegalArgumentException e) {
            throw unreadable(original, copy, e, remedy);
        }
    }

    private Optional<ContainerImport.Imported> importContainer(ContainerRef container, LogReplay log, Path copy,
            Path file, ClusterId site, Instant now) throws IOException {
        Path original = directory.resolve("containers", container.value().substring(0, 2), container.value() + ".db");
        if (Files.notExists(original)) {
            LOG.warn(
                    "{} is missing, so its bucket is not migrated. Copy {} elsewhere before spillway cluster upgrade"
                            + " finish deletes it",
                    original, retained);
            return Optional.empty();
        }
        try (Database old = Format1File.CONTAINER.openCopy(original, copy)) {
            log.applyToContainer(container, old);
            return Optional.of(ContainerReader.importTo(file, ContainerImport.Use.LIVE, old, container, site, now));
        } catch (DamagedFileException | UncheckedIOException | IllegalArgumentException e) {
            throw unreadable(original, copy, e,
                    "put back a sound copy, or move the file away to migrate the other buckets; that bucket cannot be"
                            + " migrated later");
        }
    }

    private static IOException unreadable(Path original, Path copy, RuntimeException cause, String remedy) {
        return new IOException(original + " cannot be read ("
                + String.valueOf(cause.getMessage()).replace(copy.toString(), "it") + "); " + remedy, cause);
    }

    /** Replaces the old metadata by the staged one, if any is staged. */
    public void install() throws IOException {
        if (Files.exists(staging)) {
            if (Files.exists(directory)) {
                FileTrees.move(directory, retained);
            }
            FileTrees.move(staging, directory);
            LOG.info(
                    "Migrated from format 1. Policies are paused. {} stays until you run: spillway cluster"
                            + " upgrade finish",
                    retained);
        }
    }
}
