package io.spillway.share.offload;

import java.util.LinkedHashMap;
import java.util.SequencedMap;

import io.spillway.transfer.TransferException;
import io.spillway.transfer.folder.FileStatus;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the verdicts of one offload stable across its attempts. Unless the service is root or the owner, and on most
 * network file systems, the offload's own reads change access times, and would make cold files and folders look warm.
 * Not thread-safe.
 */
public final class Selection {
    /** This exceeds the number of files between the checkpoint and the head of the walk. */
    private static final int MAX_REMEMBERED = 40_000;

    private final SequencedMap<String, FileStatus> selected = new LinkedHashMap<>();
    private @Nullable DueFiles rules;

    interface Loader {
        DueFiles load() throws TransferException;
    }

    /** Returns the rules with the totals of the share's folders, which are added up once. */
    DueFiles rules(Loader loader) throws TransferException {
        if (rules == null) {
            rules = loader.load();
        }
        return rules;
    }

    void remember(String name, FileStatus file) {
        selected.putLast(name, file);
        if (selected.size() > MAX_REMEMBERED) {
            selected.pollFirstEntry();
        }
    }

    /** Returns the status with which a file was selected, if it has at most been read since. */
    FileStatus beforeOwnReads(String name, FileStatus now) {
        FileStatus then = selected.getOrDefault(name, now);
        return then.inode() == now.inode() && then.isUnchanged(now) ? then : now;
    }
}
