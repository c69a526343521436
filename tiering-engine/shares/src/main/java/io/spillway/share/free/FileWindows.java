package io.spillway.share.free;

import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

import io.spillway.line.pace.Throttle;
import io.spillway.share.server.ShareFolder;
import io.spillway.transfer.Excludes;
import io.spillway.transfer.Finding;
import io.spillway.transfer.Tally.Amount;
import io.spillway.transfer.folder.FileStatus;
import io.spillway.transfer.folder.FileTree;
import io.spillway.transfer.folder.FolderWalk;
import io.spillway.transfer.folder.FolderWalk.Entry;

/** Lists a tree in windows of files, each of which a job checks together and then records with one checkpoint. */
final class FileWindows {
    private static final int MAX_FILES = 2048;
    private static final long MAX_BYTES = 1L << 30;
    private static final FileStatus UNKNOWN = new FileStatus(0, 0, 0, 0, Instant.EPOCH, Instant.EPOCH, Instant.EPOCH);

    private final FolderWalk walk;
    private final Predicate<FileStatus> wanted;
    private final Throttle throttle;

    private FileWindows(FolderWalk walk, Predicate<FileStatus> wanted, Throttle throttle) {
        this.walk = walk;
        this.wanted = wanted;
        this.throttle = throttle;
    }

    /** Lists the files whose removal frees space. Folders, links and empty files always stay. */
    static FileWindows ofShare(FileTree tree, String after, Excludes excludes, Throttle throttle)
            throws IOException {
        return new FileWindows(new FolderWalk(tree, after, excludes, FolderWalk.NAME_BYTES),
                status -> status.type() == FileStatus.FILE && status.size() > 0, throttle);
    }

    static FileWindows ofQuarantine(ShareFolder job, String after, Throttle throttle) throws IOException {
        return new FileWindows(new FolderWalk(job.tree(), after, new Excludes(List.of()), FolderWalk.NAME_BYTES),
                status -> status.type() != FileStatus.FOLDER, throttle);
    }

    /** Returns the next files, or none at the end. */
    List<CheckedFile> next() {
        List<CheckedFile> files = new ArrayList<>();
        long bytes = 0;
        while (files.size() < MAX_FILES && (bytes < MAX_BYTES || files.size() < Workers.THREADS)) {
            throttle.throwIfStopped();
            Optional<Entry> entry = walk.next();
            if (entry.isEmpty()) {
                break;
            }
            if (entry.get() instanceof Entry.Found found && wanted.test(found.status())) {
                files.add(new CheckedFile(found.name(), found.status()));
                bytes += found.status().size();
            } else if (entry.get() instanceof Entry.LeftOut left && left.kind() == Finding.Kind.UNREADABLE) {
                files.add(new CheckedFile(left.name(), UNKNOWN));
                files.getLast().keepOnShare(Outcome.FAILED, left.detail());
            }
        }
        return files;
    }

    /** Adds up the remaining files. */
    Amount count() throws IOException {
        Amount all = Amount.NONE;
        for (List<CheckedFile> files = next(); !files.isEmpty(); files = next()) {
            for (CheckedFile file : files) {
                if (!file.isSafe()) {
                    throw new IOException(file.name() + " cannot be read: " + file.result().detail());
                }
            }
            all = all.plus(sum(files));
        }
        return all;
    }

    static Amount sum(List<CheckedFile> files) {
        return new Amount(files.size(), files.stream().mapToLong(file -> file.status().size()).sum());
    }
}
