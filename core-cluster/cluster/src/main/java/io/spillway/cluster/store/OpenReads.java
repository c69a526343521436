package io.spillway.cluster.store;

import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

import io.spillway.cluster.api.location.Location.ChunkReplica;
import io.spillway.cluster.directory.Metachunk;

/**
 * Tracks this node's running reads. Readers open chunk files one by one, so an unreferenced file must stay until no
 * reader can open it.
 */
public final class OpenReads {
    /** Holds one entry per running request or move. */
    private final Set<StoredContent> open = ConcurrentHashMap.newKeySet();

    void add(StoredContent content) {
        open.add(content);
    }

    void remove(StoredContent content) {
        open.remove(content);
    }

    /**
     * Returns the chunk files that readers may still open, with their metachunk lengths. Any other file that was
     * unreferenced before this call will never be opened again.
     */
    public Map<ChunkReplica, Long> pinnedFiles() {
        Map<ChunkReplica, Long> files = new HashMap<>();
        for (StoredContent content : open) {
            for (Metachunk metachunk : content.pinnedMetachunks()) {
                LocalReplicas.of(metachunk.location()).forEach(file -> files.put(file.withoutFragment(),
                        metachunk.length()));
            }
        }
        return files;
    }
}
