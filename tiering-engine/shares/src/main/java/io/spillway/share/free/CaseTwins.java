package io.spillway.share.free;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

import io.spillway.transfer.folder.FileTree;

/**
 * Finds the names that differ only in case from another in their folder. Samba lists both, but takes one for the other
 * once that is gone, so such a file could not return. An instance serves one pass on one thread.
 */
final class CaseTwins {
    private final FileTree tree;
    /** The hashes that occur twice in the last folder, and in each folder above it. */
    private final Map<String, Set<Long>> twins = new HashMap<>();

    CaseTwins(FileTree tree) {
        this.tree = tree;
    }

    /** Returns the first part of a path, given from the root, that has a twin. */
    Optional<String> findTwinIn(String name) throws IOException {
        twins.keySet().removeIf(folder -> !name.startsWith(folder));
        String folder = "";
        for (String segment : name.split("/", -1)) {
            Set<Long> repeated = twins.get(folder);
            if (repeated == null) {
                repeated = findRepeatedHashes(folder);
                twins.put(folder, repeated);
            }
            if (repeated.contains(hash(segment))) {
                return Optional.of(folder + segment);
            }
            folder += segment + "/";
        }
        return Optional.empty();
    }

    /** The hashes of a million names take 8 MB. */
    private Set<Long> findRepeatedHashes(String folder) throws IOException {
        LongStream.Builder hashes = LongStream.builder();
        tree.list(folder, segment -> {
            hashes.add(hash(segment));
            return true;
        });
        long[] sorted = hashes.build().sorted().toArray();
        return IntStream.range(1, sorted.length).filter(i -> sorted[i] == sorted[i - 1]).mapToObj(i -> sorted[i])
                .collect(Collectors.toSet());
    }

    private static long hash(String segment) {
        return UUID.nameUUIDFromBytes(segment.toUpperCase(Locale.ROOT).getBytes(StandardCharsets.UTF_8))
                .getMostSignificantBits();
    }
}
