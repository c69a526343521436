package io.spillway.cluster.directory.rebuild;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Consumer;

import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.name.ClusterId;
import io.spillway.cluster.api.restore.DirectoryRebuild.UnusableCopyException;
import io.spillway.cluster.api.transition.TransitionState.RemoteObject;
import io.spillway.cluster.directory.ContainerEntries.ContainerEntry;
import io.spillway.cluster.directory.NamespaceCommand.Count;
import io.spillway.cluster.directory.command.Cbor;
import io.spillway.cluster.directory.container.ContainerFiles;
import io.spillway.cluster.directory.container.FirstFormatContainer;
import io.spillway.cluster.directory.group.WorkIndex;
import io.spillway.cluster.directory.namespace.FirstFormatNamespace;
import io.spillway.cluster.directory.namespace.NamespaceRefit;
import io.spillway.cluster.directory.raft.LogEntries;
import io.spillway.cluster.directory.raft.LogPosition;
import io.spillway.cluster.directory.sqlite.DamagedFileException;
import io.spillway.cluster.directory.sqlite.Database;
import io.spillway.cluster.directory.sqlite.FirstFormatFile;
import io.spillway.cluster.directory.sqlite.VolumeFailedException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Converts the directory of the first release (data format 1). The new one is made beside the old, which is only read, and the two
 * swap names at the end, so a conversion that a crash has cut short starts again or finishes the swap. It needs room for a second
 * copy of the metadata, not of the objects.
 */
public final class FirstFormatDirectory {
    private static final Logger LOG = LoggerFactory.getLogger(FirstFormatDirectory.class);
    private static final String NAMESPACE = "directory.db";
    private static final Set<String> NAMESPACE_COMMANDS = Set.of("reserve-name", "activate", "begin-closing",
            "free-name",
            "forget", "access-key", "target", "policy", "term");
    /** Bookkeeping that the conversion does again, or that loses nothing if it is missing. */
    private static final Set<String> DISPENSABLE = Set.of("usage", "acknowledge", "reads", "settle", "defer");

    private final Path folder;
    private final Path converted;
    private final Path replaced;

    public FirstFormatDirectory(Path folder) {
        this.folder = folder.toAbsolutePath();
        this.converted = folder.resolveSibling(folder.getFileName() + ".converting");
        this.replaced = folder.resolveSibling(folder.getFileName() + ".format-1");
    }

    /** Leaves a directory of today's format in the folder, if there was one. Call {@link #discardOld} once that is recorded. */
    public void convert(ClusterId site, Instant now) throws IOException {
        try {
            if (!Files.exists(replaced) && Files.exists(folder.resolve(NAMESPACE))) {
                requireAppliedLog();
                LOG.info("Converting the metadata from format 1; objects stay where they are");
                build(site, now);
                Files.move(folder, replaced, StandardCopyOption.ATOMIC_MOVE);
                Database.syncFolderOf(folder);
            }
            if (Files.exists(replaced) && !Files.exists(folder)) {
                Files.move(converted, folder, StandardCopyOption.ATOMIC_MOVE);
                Database.syncFolderOf(folder);
            }
        } catch (DamagedFileException | VolumeFailedException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    /** Removes the directory of format 1, if it is still there. */
    public void discardOld() throws IOException {
        DirectoryRebuilder.remove(replaced);
    }

    /** The commands of format 1 cannot be applied here. A clean stop leaves none to apply, and a kill hardly ever does. */
    private void requireAppliedLog() throws IOException {
        ContainerFiles containers = containersIn(folder);
        Map<Path, Long> newest = new HashMap<>();
        String remedy = "; start the release of format 1 once, stop it with SIGTERM, then start this one again";
        try {
            LogEntries.behindDurable(folder.resolve("raft"), (operation, index) -> {
                Map<?, ?> command = (Map<?, ?>) Objects.requireNonNull(
                        Cbor.decode(ByteBuffer.wrap(operation, 1, operation.length - 1), Map.class).get("command"));
                if (NAMESPACE_COMMANDS.contains(command.get("@"))) {
                    newest.merge(folder.resolve(NAMESPACE), index, Math::max);
                } else if (!DISPENSABLE.contains(command.get("@")) && command.get("container") instanceof byte[] ref) {
                    newest.merge(containers.pathOf(new ContainerRef(HexFormat.of().formatHex(ref))), index, Math::max);
                }
            });
        } catch (IOException e) {
            throw new IOException("the log cannot be read to its end (" + e.getMessage() + ")" + remedy, e);
        }
        for (Map.Entry<Path, Long> last : newest.entrySet()) {
            Path file = last.getKey();
            // A container's file is synced when it is made, so one that is missing was dropped.
            if (Files.exists(file) && last.getValue() > (file.endsWith(NAMESPACE)
                    ? FirstFormatNamespace.appliedIndex(file)
                    : FirstFormatContainer.appliedIndex(file))) {
                throw new IOException("the log holds writes that a crash kept from " + file + remedy);
            }
        }
    }

    /** Used for the places of the files, none of which it opens. */
    private static ContainerFiles containersIn(Path directory) {
        return new ContainerFiles(directory.resolve("containers"), 1, InstantSource.system());
    }

    private void build(ClusterId site, Instant now) throws IOException {
        DirectoryRebuilder.remove(converted);
        Files.createDirectories(converted.resolve("containers"));
        FirstFormatNamespace.convert(folder.resolve(NAMESPACE), converted.resolve(NAMESPACE), now);
        ContainerFiles from = containersIn(folder);
        try (NamespaceRefit namespace = NamespaceRefit.open(converted.resolve(NAMESPACE));
                WorkIndex index = WorkIndex.open(converted.resolve("group.db"), true)) {
            long time = now.toEpochMilli();
            for (ContainerEntry entry : namespace.entries()) {
                if (Files.exists(from.pathOf(entry.ref()))) {
                    Path to = containersIn(converted).pathOf(entry.ref());
                    Files.createDirectories(Objects.requireNonNull(to.getParent()));
                    var file = FirstFormatContainer.convert(from.pathOf(entry.ref()), to, site, now, false);
                    index.add(file.ref(), Optional.of(file.work()));
                    namespace.count(new Count(file.ref(), file.account(), file.usage()));
                    time = Math.max(time, file.time());
                } else if (entry.state() == ContainerEntry.State.DRAINING) {
                    namespace.remove(entry.ref());
                } else if (!entry.state().isCreating()) {
                    // It stays a damaged bucket, and does not become an empty one.
                    index.add(entry.ref(), Optional.empty());
                }
            }
            index.noteTime(time, now.toEpochMilli(), LogPosition.START.index());
            namespace.commit(0);
        }
        if (Files.exists(folder.resolve("restored"))) {
            Files.copy(folder.resolve("restored"), converted.resolve("restored"));
        }
        DirectoryRebuilder.walk(converted).reversed().forEach(Database::sync);
    }

    /** Converts a backup of the namespace in place, if it has format 1. */
    static void convertNamespaceBackup(Path copy, Instant now) throws IOException, UnusableCopyException {
        convertBackup(copy, to -> FirstFormatNamespace.convert(copy, to, now));
    }

    /** Converts a backup of a container in place, if it has format 1. */
    static void convertContainerBackup(Path copy, RemoteObject backup, Instant now)
            throws IOException, UnusableCopyException {
        convertBackup(copy, to -> {
            // The key is <prefix>/<cluster>/backups/<container>/<name>.
            List<String> segments = List.of(backup.key().split("/", -1)).reversed();
            var _ = FirstFormatContainer.convert(copy, to, new ClusterId(UUID.fromString(segments.get(3))), now, true);
        });
    }

    private static void convertBackup(Path copy, Consumer<Path> conversion) throws IOException, UnusableCopyException {
        if (FirstFormatFile.is(copy)) {
            Path to = copy.resolveSibling(copy.getFileName() + ".converted");
            try {
                conversion.accept(to);
            } catch (DamagedFileException e) {
                throw new UnusableCopyException(String.valueOf(e.getMessage()), e);
            }
            Database.deleteWithCompanions(copy);
            Files.move(to, copy);
        }
    }
}
