package io.spillway.share.free;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;

import org.jspecify.annotations.Nullable;

/** Estimates the space that the notes and the quarantine take on a share before any file is deleted. */
final class Room {
    private static final long BLOCK_BYTES = 4096;
    /** A file's line in its note, and its entry in a folder of the quarantine, apart from its name. */
    private static final long BYTES_PER_FILE = 80;
    /** The quarantine itself, the probe, and what a file system keeps back for its journal. */
    private static final long FIXED_BYTES = 64 << 10;

    private long bytes;
    private @Nullable String lastFolder;

    /** Takes the files in the order of the walk. */
    void add(CheckedFile file) {
        String folder = CheckedFile.folderOf(file.name());
        bytes += BYTES_PER_FILE + 2L * file.fileName().getBytes(StandardCharsets.UTF_8).length;
        if (!folder.equals(lastFolder)) {
            int shared = lastFolder == null ? 0 : Arrays.mismatch(folder.toCharArray(), lastFolder.toCharArray());
            bytes += BLOCK_BYTES * (1 + folder.chars().skip(shared).filter(each -> each == '/').count());
            lastFolder = folder;
        }
    }

    long neededBytes() {
        return bytes == 0 ? 0 : Math.ceilDiv(FIXED_BYTES + bytes, BLOCK_BYTES) * BLOCK_BYTES;
    }

    /** Returns files that together occupy this much and little more, or all. */
    static List<CheckedFile> choose(List<CheckedFile> files, long lacking) {
        List<CheckedFile> bySize = files.stream().sorted(Comparator.comparingLong(file -> file.status().size()))
                .toList();
        List<CheckedFile> chosen = new ArrayList<>();
        long sum = 0;
        for (CheckedFile file : bySize.reversed()) {
            if (sum < lacking && file.status().size() <= lacking) {
                chosen.add(file);
                sum += Math.max(BLOCK_BYTES, file.status().size());
            }
        }
        return sum >= lacking
                ? chosen
                : bySize.stream().filter(file -> file.status().size() > lacking).findFirst().map(List::of)
                        .orElse(chosen);
    }
}
