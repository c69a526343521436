package io.spillway.transfer.export;

import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;

/** The folders that a {@link TreeWriter} has created. One that is forgotten keeps the time at which it was filled. */
public final class CreatedFolders {
    private static final int MAX_REMEMBERED = 100_000;

    private final Set<String> names = ConcurrentHashMap.newKeySet();
    private final Set<String> unknown = ConcurrentHashMap.newKeySet();

    /** @param folder relative to the root, and ending in a slash */
    public void add(String folder) {
        if (names.size() < MAX_REMEMBERED) {
            names.add(folder);
        }
    }

    /** Records that a folder had no stored attributes, and was therefore made private. */
    public void markUnknown(String folder) {
        if (unknown.size() < MAX_REMEMBERED) {
            unknown.add(folder);
        }
    }

    /** Returns a finding's detail if a file lies below such a folder. */
    public Optional<String> findUnknownAbove(String name) {
        return unknown.isEmpty()
                ? Optional.empty()
                : IntStream.range(0, name.length()).filter(at -> name.charAt(at) == '/')
                        .mapToObj(at -> name.substring(0, at + 1)).filter(unknown::contains).findFirst()
                        .map(folder -> "the bucket lacks the permissions of " + folder
                                + ", which is now private; set them");
    }

    public boolean contains(String folder) {
        return names.contains(folder);
    }
}
