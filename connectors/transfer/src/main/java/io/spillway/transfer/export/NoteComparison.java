package io.spillway.transfer.export;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.object.ObjectReader.VersionListing;
import io.spillway.cluster.api.object.ObjectStat;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.line.pace.Throttle;
import io.spillway.transfer.Excludes;
import io.spillway.transfer.Finding.Kind;
import io.spillway.transfer.ShareNames;
import io.spillway.transfer.Tally;
import io.spillway.transfer.bucket.Bucket;
import io.spillway.transfer.folder.FileAttributes;
import io.spillway.transfer.folder.FileMetadata;
import io.spillway.transfer.folder.FileNames;
import io.spillway.transfer.folder.FileStatus;
import io.spillway.transfer.folder.FolderWalk;
import io.spillway.transfer.folder.Posix;
import io.spillway.transfer.free.FreedFile;
import io.spillway.transfer.free.Quarantine;

/**
 * Compares the notes of a share with the bucket after a put-back. The bucket alone cannot tell that a freed file is
 * missing, since a client or a rule may have deleted or replaced its object.
 */
record NoteComparison(Bucket bucket, Path root, Excludes excludes, Tally tally) {
    /** A report lists no more names of one kind. */
    private static final int MAX_LISTED = 5000;
    private static final int MAX_VERSIONS = 1000;
    private static final int MAX_MISSING_PER_FOLDER = 100_000;

    /** @param path a file or folder relative to the root; empty for the whole share */
    void compare(String path, Set<Path> own, Throttle throttle) throws IOException, ObjectStoreException {
        Path start = FileNames.path(FileNames.text(root) + "/" + path);
        if (!Files.isDirectory(start, LinkOption.NOFOLLOW_LINKS)) {
            compareFolder(path.substring(0, path.lastIndexOf('/') + 1), path::equals);
            return;
        }
        String top = path.isEmpty() || path.endsWith("/") ? path : path + "/";
        compareFolder(top, _ -> true);
        var walk = new FolderWalk(start, "", new Excludes(List.of()).excludingSnapshotFolders(), own, FolderWalk.BATCH);
        for (Optional<FolderWalk.Entry> entry = walk.next(); entry.isPresent(); entry = walk.next()) {
            throttle.throwIfStopped();
            if (entry.get() instanceof FolderWalk.Entry.Found found && found.status().type() == FileStatus.FOLDER) {
                compareFolder(top + found.name(), _ -> true);
            } else if (entry.get() instanceof FolderWalk.Entry.LeftOut left && left.kind() == Kind.UNREADABLE) {
                reportUnreadable(top + left.name(), left.detail());
            }
        }
    }

    /** An unreadable folder may hide notes. The folder lost+found has none, and only root can read it. */
    private void reportUnreadable(String name, String reason) {
        if (!excludes.matches(name) && !("/" + name).endsWith("/lost+found")) {
            report(Kind.NOTE_UNREAD, name, reason + "; make this folder readable, or exclude it");
        }
    }

    private void compareFolder(String folder, Predicate<String> wanted) throws ObjectStoreException {
        try {
            List<FreedFile> missing = Quarantine.findMissing(root, folder, MAX_MISSING_PER_FOLDER,
                    name -> wanted.test(folder + name) && !excludes.matches(folder + name));
            if (missing.size() == MAX_MISSING_PER_FOLDER) {
                throw new IOException("it lists more than %,d missing files".formatted(MAX_MISSING_PER_FOLDER - 1));
            }
            for (FreedFile file : missing) {
                compareFile(folder + file.name(), file);
            }
        } catch (IOException e) {
            // A pattern such as *.txt matches the note, but does not exclude the files that it lists.
            if (folder.isEmpty() || !excludes.matches(folder.substring(0, folder.length() - 1))) {
                report(Kind.NOTE_UNREAD, folder + ShareNames.NOTE, Posix.reason(e));
            }
        }
    }

    private void compareFile(String name, FreedFile file) throws ObjectStoreException {
        Optional<ObjectKey> key = bucket.key(name);
        Optional<ObjectStat> object = key.isPresent() ? bucket.current(key.get()) : Optional.empty();
        if (object.filter(current -> isCopyOf(file, current)).isPresent()) {
            return;
        }
        if (object.isEmpty() || !hasOlderCopy(key.orElseThrow(), file)) {
            report(Kind.NOT_IN_BUCKET, name, "modified " + file.modified());
        } else if (hasNewerWork(name, object.get())) {
            report(Kind.KEPT, name, "the freed file, modified " + file.modified()
                    + ", is an older version in the bucket; download it in the dashboard or over S3");
        } else if (FileAttributes.storedIn(object.get()).isPresent()) {
            report(Kind.SUPERSEDED, name, "modified " + file.modified());
        } else {
            report(Kind.DIFFERENT, name, "a client has replaced the object of the freed file, which was modified "
                    + file.modified() + "; download the older version in the dashboard or over S3");
        }
    }

    /**
     * Returns whether a user's own file has taken this name on the share, and was then archived. A file that a put-back
     * wrote from the object does not count, or repeating a failed put-back would make it succeed.
     */
    private boolean hasNewerWork(String name, ObjectStat object) {
        Instant written = object.version().writtenAt();
        // An import gives an object the time of its file, whereas a client's copy has the time of the request.
        boolean imported = FileAttributes.storedIn(object).isPresent() && object.modified().isBefore(written)
                && isCopyOf(new FreedFile(name, object.modified(), object.size()), object);
        try {
            FileStatus status = FileStatus.of(FileNames.path(FileNames.text(root) + "/" + name));
            return imported && status.type() == FileStatus.FILE
                    && (status.changed().isBefore(written) || status.modified().isAfter(written));
        } catch (IOException _) {
            return false;
        }
    }

    private boolean hasOlderCopy(ObjectKey key, FreedFile file) throws ObjectStoreException {
        for (VersionListing.Entry entry : bucket.versions(key, MAX_VERSIONS)) {
            if (entry instanceof VersionListing.Version version
                    && bucket.find(version.stat().ref()).filter(object -> isCopyOf(file, object)).isPresent()) {
                return true;
            }
        }
        return false;
    }

    private static boolean isCopyOf(FreedFile file, ObjectStat object) {
        return FileMetadata.time(object.attributes().metadata(), "mtime")
                .filter(modified -> file.matches(modified, object.size())).isPresent();
    }

    private void report(Kind kind, String name, String detail) {
        if (tally.found().getOrDefault(kind, 0L) < MAX_LISTED) {
            tally.report(kind, name, detail);
        } else {
            tally.add(kind, 1);
        }
    }
}
