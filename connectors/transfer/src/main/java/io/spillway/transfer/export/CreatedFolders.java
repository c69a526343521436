package io.spillway.transfer.export;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** The folders that a {@link TreeWriter} has created. One that is forgotten keeps the time at which it was filled. */
public final class CreatedFolders {
    private static final int MAX_REMEMBERED = 100_000;

    private final Set<String> names = ConcurrentHashMap.newKeySet();

    /** @param folder relative to the root, and ending in a slash */
    public void add(String folder) {
        if (names.size() < MAX_REMEMBERED) {
            names.add(folder);
        }
    }

    public boolean contains(String folder) {
        return names.contains(folder);
    }
}
