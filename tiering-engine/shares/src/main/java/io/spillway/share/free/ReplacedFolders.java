package io.spillway.share.free;

import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

import io.spillway.cluster.api.name.HexId;
import io.spillway.cluster.api.object.LedgerEntry;
import io.spillway.cluster.api.object.ObjectStat;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.share.server.Share;
import io.spillway.share.server.ShareFolder;
import io.spillway.transfer.ShareNames;
import io.spillway.transfer.folder.FileAcls;
import io.spillway.transfer.folder.FileAttributes;
import io.spillway.transfer.folder.FileMetadata;
import io.spillway.transfer.folder.FileStatus;

/**
 * Finds the folders that have taken the name of one from which files were freed, and have other permissions. Their users
 * must get neither those files nor their names. An instance serves one pass, and is thread-safe.
 */
public final class ReplacedFolders {
    private static final int MAX_REMEMBERED = 10_000;

    private final Share share;
    private final ShareLedger ledger;
    private final Map<List<String>, Optional<String>> byFolderAndJob = new ConcurrentHashMap<>();
    /** The folders that have passed with all above them, so that a deep tree is not examined again at each level. */
    private final Set<Examination> passed = ConcurrentHashMap.newKeySet();

    /** @param hasNote whether the folder of the freed file, which is this one or below it, has its note */
    private record Examination(String folder, Instant freed, boolean hasNote) {}

    public ReplacedFolders(Share share, ShareLedger ledger) {
        this.share = share;
        this.ledger = ledger;
    }

    /** Returns such a folder above the place of a freed file. */
    public Optional<String> findAbove(ObjectStat version) throws IOException, ObjectStoreException {
        String parent = CheckedFile.folderOf(ledger.nameOf(version));
        String job = ShareLedger.entryOf(version).map(LedgerEntry::job).orElse(null);
        if (job == null || parent.isEmpty()) {
            return Optional.empty();
        }
        List<String> key = List.of(parent, job);
        if (byFolderAndJob.size() >= MAX_REMEMBERED) {
            byFolderAndJob.clear();
        }
        if (!byFolderAndJob.containsKey(key)) {
            // An entry without a job was migrated from a note.
            byFolderAndJob.put(key, examine(parent, job.isEmpty()
                    ? version.version().writtenAt().plus(Share.OWN_READ_WINDOW)
                    : Instant.ofEpochMilli(HexId.epochMilli(job))));
        }
        return byFolderAndJob.getOrDefault(key, Optional.empty());
    }

    /** The permissions of a folder may change, so they count only where its age or its lack of a note raises doubt. */
    Optional<String> examine(String parent, Instant freed) throws IOException, ObjectStoreException {
        boolean hasNote = share.tree().exists(parent + ShareNames.NOTE);
        if (passed.size() >= MAX_REMEMBERED) {
            passed.clear();
        }
        String start = parent;
        do {
            start = CheckedFile.folderOf(start.substring(0, start.length() - 1));
        } while (!start.isEmpty() && !passed.contains(new Examination(start, freed, hasNote)));
        ShareFolder above;
        try (ShareFolder root = share.openRoot()) {
            above = root.openFolder(start);
        } catch (NoSuchFileException _) {
            // The folder was deleted after it had passed, and the put-back creates it again.
            return Optional.empty();
        }
        try {
            var path = new StringBuilder(start);
            for (String segment : parent.substring(start.length(), parent.length() - 1).split("/", -1)) {
                String folder = path.append(segment).append('/').toString();
                FileStatus status = above.has(segment) ? above.stat(segment) : null;
                if (status == null || status.type() != FileStatus.FOLDER) {
                    break;
                }
                Instant born = above.readBirthTime(segment);
                // Without a time of birth, the modification time stands in for it.
                boolean isSame = born.equals(status.modified()) && hasNote
                        || !born.isAfter(freed) && (hasNote || !folder.equals(parent));
                if (!isSame && hasOtherPermissions(folder, status, freed)) {
                    return Optional.of(folder);
                }
                passed.add(new Examination(folder, freed, hasNote));
                ShareFolder left = above;
                above = left.openFolder(segment);
                left.close();
            }
            return Optional.empty();
        } finally {
            above.close();
        }
    }

    private boolean hasOtherPermissions(String folder, FileStatus now, Instant freed)
            throws IOException, ObjectStoreException {
        ObjectStat stored = ledger.findFolder(folder, freed).orElse(null);
        if (stored == null) {
            return false;
        }
        FileAttributes attributes = FileAttributes.storedIn(stored).orElseThrow();
        FileMetadata metadata = FileMetadata.read(stored.attributes().metadata(), /* folder= */ true);
        Map<String, String> acls = FileAcls.select(share.tree().readAttributes(folder, now));
        boolean hasOtherMode = metadata.uid().orElse(now.uid()) != now.uid()
                || metadata.gid().orElse(now.gid()) != now.gid()
                || ((attributes.mode().or(metadata::mode).orElse(now.mode()) ^ now.mode()) & 0777) != 0;
        return !acls.equals(FileAcls.select(attributes.xattrs())) || hasOtherMode && !acls.containsKey(FileAcls.SMB);
    }
}
