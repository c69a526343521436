package io.spillway.share.free;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Locale;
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
    /** The last folder and those above it. A walk asks for the folders in order. */
    private final Deque<Folder> chain = new ArrayDeque<>();

    /**
     * @param repeated the hashes that occur twice among the folder's names
     * @param twin the first part of the folder's own path that has a twin
     */
    private record Folder(String path, Set<Long> repeated, Optional<String> twin) {
        Optional<String> findTwinIn(String entry) {
            return twin
                    .or(() -> Optional.of(entry).filter(_ -> repeated.contains(hash(entry.substring(path.length())))));
        }
    }

    CaseTwins(FileTree tree) {
        this.tree = tree;
    }

    /** Returns the first part of a path, given from the root, that has a twin. */
    Optional<String> findTwinIn(String name) throws IOException {
        if (chain.isEmpty()) {
            chain.push(new Folder("", findRepeatedHashes(""), Optional.empty()));
        }
        while (!name.startsWith(chain.element().path)) {
            chain.pop();
        }
        for (int end = name.indexOf('/', chain.element().path.length()); end >= 0; end = name.indexOf('/', end + 1)) {
            String path = name.substring(0, end + 1);
            Optional<String> twin = chain.element().findTwinIn(name.substring(0, end));
            chain.push(new Folder(path, twin.isPresent() ? Set.of() : findRepeatedHashes(path), twin));
        }
        return chain.element().findTwinIn(name);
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
