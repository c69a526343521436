package io.spillway.policy.fact;

import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

import io.spillway.policy.fact.Facts.ElapsedFact;

/** Adds up the folders of objects that come in any order, such as the rows of an inventory. For one thread. */
public final class FolderTotals {
    /** This many folders take about 50 MB of heap. */
    public static final int MAX_FOLDERS = 250_000;

    private final List<Integer> depths;
    private final Map<String, Folder> folders = new HashMap<>();
    private boolean complete = true;

    public FolderTotals(List<Integer> depths) {
        this.depths = List.copyOf(depths);
    }

    /** Counts a current object, if its key and the time of its write are known. */
    public void add(Facts object) {
        object.createdKnown().ifPresent(written -> {
            Instant used = object.start(ElapsedFact.IDLE).filter(written::isBefore).orElse(written);
            depths.forEach(depth -> prefix(object, depth).ifPresent(prefix -> {
                if (folders.size() < MAX_FOLDERS || folders.containsKey(name(object, prefix))) {
                    folders.merge(name(object, prefix), new Folder(prefix, object.sizeKnown().orElse(0), written, used),
                            Folder::plus);
                } else {
                    complete = false;
                }
            }));
        });
    }

    /** False if there were more than {@link #MAX_FOLDERS} folders; the further ones are unknown. */
    public boolean isComplete() {
        return complete;
    }

    /** The facts with their folders, once all objects are counted. */
    public Facts addTo(Facts object) {
        if (depths.isEmpty()) {
            return object;
        }
        Map<Integer, Folder> found = new HashMap<>();
        depths.forEach(depth -> prefix(object, depth).map(prefix -> folders.get(name(object, prefix)))
                .ifPresent(folder -> found.put(depth, folder)));
        return object.withFolders(found);
    }

    private static Optional<String> prefix(Facts object, int depth) {
        return Optional.ofNullable(object.key()).flatMap(key -> Folder.prefixOf(key, depth));
    }

    /** An inventory may list several buckets. */
    private static String name(Facts object, String prefix) {
        return object.container() + "/" + prefix;
    }
}
