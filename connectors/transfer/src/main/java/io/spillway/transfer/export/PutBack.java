package io.spillway.transfer.export;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

import io.spillway.transfer.TransferException;
import io.spillway.transfer.folder.FileNames;
import io.spillway.transfer.folder.Posix;
import io.spillway.transfer.free.Quarantine;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** What a put-back does beyond an export: it uses the share's quarantine and notes, and tells its own folders apart. */
final class PutBack {
    private static final Logger LOG = LoggerFactory.getLogger(PutBack.class);
    /** A created folder that is forgotten, as after a restart, keeps the time at which it was filled. */
    private static final int MAX_REMEMBERED_FOLDERS = 100_000;

    private final Path root;
    private final InstantSource clock;
    private final Set<Path> createdFolders = ConcurrentHashMap.newKeySet();
    private volatile String lastNoteFolder = "/";

    PutBack(Path root, InstantSource clock) {
        this.root = root;
        this.clock = clock;
    }

    Instant now() {
        return clock.instant();
    }

    /** A freed share keeps its folders, so an empty one is a bare mount point, where nobody would find the files. */
    void requireNonEmptyShare() throws TransferException {
        try (Stream<Path> entries = Files.list(root)) {
            if (entries.findAny().isEmpty()) {
                throw new TransferException.Refused(FileNames.text(root)
                        + " is empty; mount the share, or fill a new one with spillway bucket export");
            }
        } catch (IOException e) {
            throw new TransferException.Refused(FileNames.text(root) + " cannot be read: " + Posix.reason(e));
        }
    }

    void recordCreated(Path folder) {
        if (createdFolders.size() < MAX_REMEMBERED_FOLDERS) {
            createdFolders.add(folder);
        }
    }

    boolean hasCreated(Path folder) {
        return createdFolders.contains(folder);
    }

    /** Moves a file out of the quarantine into its folder, which must exist. Returns false if it is not there. */
    boolean takeBack(String name, ExportedFile file) throws IOException {
        try (Quarantine quarantine = Quarantine.find(root).orElse(null)) {
            if (quarantine == null || !quarantine.takeBack(name)) {
                return false;
            }
        } catch (NoSuchFileException _) {
            // Its grace period has just ended.
            return false;
        }
        try (OpenFolder folder = OpenFolder.open(file.folder())) {
            Posix.setAccessTime(folder.handle().resolve(file.path().getFileName()), now());
        } catch (IOException e) {
            LOG.warn("{} is back, but does not count as read: {}", file.path(), Posix.reason(e));
        }
        return true;
    }

    /** Deletes the notes beside these files, if nothing that they list is missing any more. */
    void removeOutdatedNotes(List<String> names) {
        try (Quarantine quarantine = Quarantine.find(root).orElse(null)) {
            if (quarantine != null) {
                for (String folder : names.stream().map(name -> name.substring(0, name.lastIndexOf('/') + 1)).distinct()
                        .toList()) {
                    if (!folder.equals(lastNoteFolder)) {
                        lastNoteFolder = folder;
                        quarantine.removeOutdatedNote(folder);
                    }
                }
            }
        } catch (IOException _) {
            // The note says that a listed file may have been put back.
        }
    }
}
