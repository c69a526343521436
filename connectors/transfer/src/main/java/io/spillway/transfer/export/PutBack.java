package io.spillway.transfer.export;

import io.spillway.cluster.api.name.Shell;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.line.pace.Throttle;
import io.spillway.transfer.Finding.Kind;
import io.spillway.transfer.ShareNames;
import io.spillway.transfer.Transfer.Notice;
import io.spillway.transfer.Transfer.Skipped;
import io.spillway.transfer.TransferException;
import io.spillway.transfer.TransferRequest;
import io.spillway.transfer.folder.FileNames;
import io.spillway.transfer.folder.Posix;
import io.spillway.transfer.free.LedgerMigration;
import io.spillway.transfer.free.Quarantine;
import io.spillway.transfer.free.ShareLedger;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** What a put-back does beyond an export: it uses the share's ledger and quarantine, and tells its own folders apart. */
final class PutBack {
    private static final Logger LOG = LoggerFactory.getLogger(PutBack.class);
    /** A created folder that is forgotten, as after a restart, keeps the time at which it was filled. */
    private static final int MAX_REMEMBERED_FOLDERS = 100_000;

    private final Path root;
    private final ShareLedger ledger;
    private final InstantSource clock;
    private final Set<Path> createdFolders = ConcurrentHashMap.newKeySet();
    /** The folders whose notes this job has looked at. */
    private final Set<String> examinedNotes = ConcurrentHashMap.newKeySet();

    PutBack(ShareLedger ledger, InstantSource clock) {
        this.ledger = ledger;
        this.root = FileNames.path(ledger.address());
        this.clock = clock;
    }

    Instant now() {
        return clock.instant();
    }

    ShareLedger ledger() {
        return ledger;
    }

    FreedListing list(TransferRequest request, String after) {
        return new FreedListing(ledger, request, after,
                name -> hasCreated(FileNames.path(ledger.address() + "/" + name.substring(0, name.length() - 1))));
    }

    /** Refuses a path from which nothing was freed, and returns what the plan says otherwise. */
    Notice check(TransferRequest request, boolean hasObjects, Throttle throttle)
            throws TransferException, ObjectStoreException {
        requireNonEmptyShare();
        migrate(throttle);
        for (FreedListing listing = list(request, ""); listing.hasNext();) {
            throttle.throwIfStopped();
            FreedListing.Page page = listing.nextPage();
            Optional<Skipped> foreign = page.skipped().stream().filter(file -> file.kind() == Kind.OTHER_SHARE).findFirst();
            if (page.versions().isEmpty() && foreign.isPresent()) {
                throw new TransferException.Refused("these files were not freed from " + Shell.quote(ledger.address())
                        + "; the first one was " + Shell.quote(foreign.get().detail()) + ". If the share has moved, or"
                        + " this folder's users are to get these files, add --elsewhere");
            }
            if (!page.versions().isEmpty() || !page.skipped().isEmpty()) {
                return new Notice("Only missing files are put back; nothing is replaced. Those in the quarantine"
                        + " need neither a download nor free space.", false);
            }
        }
        if (!hasObjects) {
            throw new TransferException.Refused(request.source() + " is neither a file nor a folder in the bucket;"
                    + " give the path from the root of the share, as it was spelled at the offload,"
                    + " or look among the bucket's deleted objects");
        }
        String place = ledger.address() + request.putBackPath().filter(path -> !path.isEmpty()).map("/"::concat).orElse("");
        String remedy = "To get offloaded files that somebody has deleted, add --all";
        if (!ledger.isRecorded() || !Files.exists(FileNames.path(place), LinkOption.NOFOLLOW_LINKS)) {
            throw new TransferException.Refused("the ledger has no freed file for " + Shell.quote(place) + ". " + remedy);
        }
        return new Notice("No freed file is missing there. " + remedy + ".", false);
    }

    void migrate(Throttle throttle) throws TransferException, ObjectStoreException {
        try {
            LedgerMigration.migrate(ledger, LedgerMigration.Prefix.AS_TYPED, throttle);
        } catch (IOException e) {
            throw new TransferException.Refused("the files that an earlier release freed from "
                    + Shell.quote(ledger.address()) + " cannot be entered into the ledger: " + Posix.reason(e));
        }
    }

    /** A freed share keeps its folders, so an empty one is a bare mount point, where nobody would find the files. */
    private void requireNonEmptyShare() throws TransferException {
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
    void removeOutdatedNotes(List<String> names) throws ObjectStoreException {
        try (Quarantine quarantine = Quarantine.find(root).orElse(null)) {
            if (quarantine != null) {
                for (String folder : names.stream().map(name -> name.substring(0, name.lastIndexOf('/') + 1)).distinct()
                        .toList()) {
                    if (examinedNotes.size() >= MAX_REMEMBERED_FOLDERS) {
                        examinedNotes.clear();
                    }
                    if (examinedNotes.add(folder) && Files.exists(
                            FileNames.path(ledger.address() + "/" + folder + ShareNames.NOTE), LinkOption.NOFOLLOW_LINKS)) {
                        quarantine.removeOutdatedNote(folder, ledger.missingFiles(root));
                    }
                }
            }
        } catch (IOException _) {
            // The note says that a listed file may have been put back.
        }
    }
}
