package io.spillway.cluster.store;

import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

import io.spillway.cluster.api.location.Location.ChunkReplica;
import io.spillway.cluster.directory.Metachunk;

/**
 * The contents that are being read on this node. A reader opens its chunk files one by one, so a file that the directory
 * refers to no more stays until no reader may open it; then it can go at once.
 */
public final class OpenReads {
    /** As many as there are requests and moves under way. */
    private final Set<StoredContent> open = ConcurrentHashMap.newKeySet();

    void add(StoredContent content) {
        open.add(content);
    }

    void remove(StoredContent content) {
        open.remove(content);
    }

    /**
     * The chunk files that readers may still open, each with the length of its metachunk. A file that the directory had
     * dropped before this call and that is not among them is never opened again: who looks it up now does not find it.
     */
    public Map<ChunkReplica, Long> files() {
        Map<ChunkReplica, Long> files = new HashMap<>();
        for (StoredContent content : open) {
            for (Metachunk metachunk : content.mayOpen()) {
                LocalReplicas.of(metachunk.location()).forEach(file -> files.put(file.file(), metachunk.length()));
            }
        }
        return files;
    }
}
