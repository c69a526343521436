package io.spillway.transfer.export;

import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

import io.spillway.cluster.api.name.Shell;
import io.spillway.cluster.api.name.VersionId;
import io.spillway.cluster.api.object.ObjectStat;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.line.pace.Throttle;
import io.spillway.transfer.Finding.Kind;
import io.spillway.transfer.ShareNames;
import io.spillway.transfer.Transfer.Notice;
import io.spillway.transfer.Transfer.Skipped;
import io.spillway.transfer.TransferException;
import io.spillway.transfer.TransferRequest;
import io.spillway.transfer.folder.FileNames;
import io.spillway.transfer.folder.FileTree;
import io.spillway.transfer.folder.Posix;
import io.spillway.transfer.folder.SourceFile;
import io.spillway.transfer.free.LedgerMigration;
import io.spillway.transfer.free.Quarantine;
import io.spillway.transfer.free.ShareLedger;
import io.spillway.transfer.smb.SmbTree;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** What a put-back does beyond an export: it uses the share's ledger and quarantine, and tells its own folders apart. */
final class PutBack {
    static final String FREED_FILE_STAYS = "; the freed file stays in the bucket: spillway bucket ledger list shows its version";
    private static final Logger LOG = LoggerFactory.getLogger(PutBack.class);
    /** A created folder that is forgotten, as after a restart, keeps the time at which it was filled. */
    private static final int MAX_REMEMBERED_FOLDERS = 100_000;

    /** A returned file that is forgotten is read again before its entry is closed. */
    private static final int MAX_REMEMBERED_FILES = 100_000;

    private final Set<VersionId> returned = ConcurrentHashMap.newKeySet();
    private final FileTree tree;
    private final ShareLedger ledger;
    private final InstantSource clock;
    private final Set<String> createdFolders = ConcurrentHashMap.newKeySet();
    /** The folders whose notes this job has looked at. */
    private final Set<String> examinedNotes = ConcurrentHashMap.newKeySet();

    PutBack(ShareLedger ledger, FileTree tree, InstantSource clock) {
        this.ledger = ledger;
        this.tree = tree;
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
                this::hasCreated);
    }

    /** Refuses a path from which nothing was freed, and returns what the plan says otherwise. */
    Notice check(TransferRequest request, boolean hasObjects, Throttle throttle)
            throws TransferException, ObjectStoreException {
        requireNonEmptyShare();
        migrate(throttle);
        for (FreedListing listing = list(request, ""); listing.hasNext();) {
            throttle.throwIfStopped();
            FreedListing.Page page = listing.nextPage();
            Optional<Skipped> foreign = page.skipped().stream().filter(file -> file.kind() == Kind.OTHER_SHARE)
                    .findFirst();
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
        String place = ledger.address()
                + request.putBackPath().filter(path -> !path.isEmpty()).map("/"::concat).orElse("");
        String remedy = "To get offloaded files that somebody has deleted, add --all";
        if (!ledger.isRecorded() || !tree.exists(request.putBackPath().orElse(""))) {
            throw new TransferException.Refused(
                    "the ledger has no freed file for " + Shell.quote(place) + ". " + remedy);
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
        try {
            if (!(tree instanceof SmbTree) && tree.isEmpty("")) {
                throw new TransferException.Refused(ledger.address()
                        + " is empty; mount the share, or fill a new one with spillway bucket export");
            }
        } catch (IOException e) {
            throw new TransferException.Refused(ledger.address() + " cannot be read: " + Posix.reason(e));
        }
    }

    void recordReturned(ObjectStat version) {
        if (returned.size() < MAX_REMEMBERED_FILES) {
            returned.add(version.version());
        }
    }

    /** Size and time are no reason to give up the only copy, so a file that this job has not returned is read. */
    boolean isOtherThanFreed(ObjectStat version, Throttle throttle) throws IOException {
        if (ShareLedger.entryOf(version).isEmpty() || returned.contains(version.version())) {
            return false;
        }
        String name = ledger.nameOf(version);
        try (SourceFile file = tree.open(name, tree.stat(name))) {
            return !version.etag().equals(file.computeEtag(version.partSizes(), throttle));
        }
    }

    private String nameOf(Path folder) {
        return FileNames.text(folder).substring(ledger.address().length()).replaceFirst("^/", "") + "/";
    }

    void recordCreated(Path folder) {
        recordCreated(nameOf(folder));
    }

    /** @param folder relative to the root, and ending in a slash */
    void recordCreated(String folder) {
        if (createdFolders.size() < MAX_REMEMBERED_FOLDERS) {
            createdFolders.add(folder);
        }
    }

    boolean hasCreated(Path folder) {
        return hasCreated(nameOf(folder));
    }

    boolean hasCreated(String folder) {
        return createdFolders.contains(folder);
    }

    private Optional<Quarantine> findQuarantine() throws IOException {
        return tree instanceof SmbTree server
                ? Quarantine.find(server)
                : Quarantine.find(FileNames.path(ledger.address()));
    }

    /** Moves a file out of the quarantine into its folder, which must exist. Returns false if it is not there. */
    boolean takeBack(String name) throws IOException {
        try (Quarantine quarantine = findQuarantine().orElse(null)) {
            return quarantine != null && quarantine.takeBack(name);
        } catch (NoSuchFileException _) {
            // Its grace period has just ended.
            return false;
        }
    }

    /** Takes a file back into a folder of this machine, where it then counts as just read. */
    boolean takeBack(String name, ExportedFile file) throws IOException {
        if (!takeBack(name)) {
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
        try (Quarantine quarantine = findQuarantine().orElse(null)) {
            if (quarantine != null) {
                for (String folder : names.stream().map(name -> name.substring(0, name.lastIndexOf('/') + 1)).distinct()
                        .toList()) {
                    if (examinedNotes.size() >= MAX_REMEMBERED_FOLDERS) {
                        examinedNotes.clear();
                    }
                    if (examinedNotes.add(folder) && tree.exists(folder + ShareNames.NOTE)) {
                        quarantine.removeOutdatedNote(folder, ledger.missingFiles(tree));
                    }
                }
            }
        } catch (IOException _) {
            // The note says that a listed file may have been put back.
        }
    }
}
