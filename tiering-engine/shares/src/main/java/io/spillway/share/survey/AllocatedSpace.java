package io.spillway.share.survey;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

import io.spillway.cluster.api.text.DataSize;
import io.spillway.cluster.api.text.Plural;
import io.spillway.share.survey.FolderReader.Entry;
import io.spillway.transfer.folder.FileStatus;

/**
 * Adds up the disk space that files occupy, and what each scenario would free. A file with hard links counts once, and
 * frees its space only if all its names are in the share and due. It is not thread-safe.
 */
final class AllocatedSpace {

    /** This many files with links that are still to be found take about 20 MB. */
    static final int MAX_TRACKED_FILES = 200_000;

    private final int maxTrackedFiles;
    private final Map<Inode, Links> incomplete = new HashMap<>();
    private final FileSum space = new FileSum("");
    private long linkedDueBytes;
    private boolean estimated;

    private record Inode(long device, long number) {}

    private record Links(int found, int allDueIn, long allocatedBytes) {}

    AllocatedSpace(int maxTrackedFiles) {
        this.maxTrackedFiles = maxTrackedFiles;
    }

    void add(Entry file, int dueIn) {
        FileStatus status = file.status();
        if (status.links() <= 1) {
            space.addFile(file.allocatedBytes(), dueIn);
            return;
        }
        var inode = new Inode(status.device(), status.inode());
        Links before = incomplete.remove(inode);
        if (before == null && (estimated || incomplete.size() >= maxTrackedFiles)) {
            // From here on, an unknown file may have been seen before. Each of its names takes an equal share.
            estimated = true;
            addLinked(file.allocatedBytes() / status.links(), dueIn);
        } else if (before == null) {
            incomplete.put(inode, new Links(1, dueIn, file.allocatedBytes()));
        } else if (before.found + 1 < status.links()) {
            incomplete.put(inode, new Links(before.found + 1, before.allDueIn & dueIn, file.allocatedBytes()));
        } else {
            addLinked(file.allocatedBytes(), before.allDueIn & dueIn);
        }
    }

    private void addLinked(long bytes, int dueIn) {
        space.addFile(bytes, dueIn);
        linkedDueBytes += dueIn == 0 ? 0 : bytes;
    }

    long usedBytes() {
        return space.bytes() + incomplete.values().stream().mapToLong(Links::allocatedBytes).sum();
    }

    long freedBytes(int scenario) {
        return space.dueBytes(scenario);
    }

    List<String> notes() {
        List<String> notes = new ArrayList<>();
        if (!incomplete.isEmpty()) {
            notes.add(Plural.count(incomplete.size(), "file", "has", "have")
                    + " hard links outside the survey, and would free no space.");
        }
        if (linkedDueBytes > 0) {
            notes.add("Up to " + new DataSize(linkedDueBytes) + " of the space freed is in files with hard links."
                    + " Spillway offloads them, but does not remove them from the share.");
        }
        if (estimated) {
            notes.add("The share has too many hard links to match them all, so the space freed is an upper bound.");
        }
        return notes;
    }
}
