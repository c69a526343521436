package io.spillway.cluster.directory.rebuild;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

import io.spillway.cluster.api.name.VolumeId;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.registry.ReplicatedFile;
import io.spillway.cluster.api.registry.StateStore;

/** Keeps the volumes and objects that the last restore lost in the directory, where every node finds them. */
public final class RestoreLosses {
    /** The restore writes this file beside the directory's folder. */
    public static final String LOST_OBJECTS_FILE = "lost-objects.jsonl";
    private static final String MARK_ROW = "losses/mark";

    private final StateStore stateStore;
    private final Path directory;

    public RestoreLosses(StateStore stateStore, Path directory) {
        this.stateStore = stateStore;
        this.directory = directory;
    }

    /**
     * Copies the files that a restore left on this node into the directory, in place of those of any earlier restore.
     */
    public void publish() throws IOException {
        Optional<RestoredMark> mark = RestoredMark.of(directory);
        if (mark.isEmpty()) {
            return;
        }
        Path file = directory.resolveSibling(LOST_OBJECTS_FILE);
        try (InputStream lines = Files.exists(file) ? Files.newInputStream(file) : InputStream.nullInputStream()) {
            list().write(lines);
            stateStore.save(MARK_ROW, mark.get().text());
        } catch (ObjectStoreException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    /** Publishes the mark of a quorum recovery, or of a restore by an earlier release. Known losses stay. */
    public void publishIfMissing() throws IOException, ObjectStoreException {
        Optional<RestoredMark> known = findPublishedMark(stateStore);
        Optional<RestoredMark> latest = mark();
        if (known.isEmpty()) {
            publish();
        } else if (!latest.equals(known)) {
            Set<VolumeId> lost = new HashSet<>(known.get().lost());
            lost.addAll(latest.orElseThrow().lost());
            stateStore.save(MARK_ROW, new RestoredMark(latest.orElseThrow().at(), lost).text());
        }
    }

    /** Publishes the recovery of one group. Known losses stay. */
    public void publishRecovery(Instant at) throws IOException, ObjectStoreException {
        stateStore.save(MARK_ROW, new RestoredMark(at, mark().map(RestoredMark::lost).orElse(Set.of())).text());
    }

    /** The last restore of the cluster, on whichever node it ran. */
    public Optional<RestoredMark> mark() throws IOException {
        return Stream.concat(findPublishedMark(stateStore).stream(), RestoredMark.of(directory).stream())
                .max(Comparator.comparing(RestoredMark::at));
    }

    public boolean hasList() {
        return list().exists() || Files.exists(directory.resolveSibling(LOST_OBJECTS_FILE));
    }

    /** Reads the lost objects, a line of JSON each. */
    public BufferedReader readList() throws IOException {
        return list().readOr(directory.resolveSibling(LOST_OBJECTS_FILE));
    }

    private ReplicatedFile list() {
        return new ReplicatedFile(stateStore, "losses/objects");
    }

    /** When the cluster was last restored, or one of its groups recovered. */
    public static Optional<Instant> publishedAt(StateStore stateStore) throws ObjectStoreException {
        try {
            return findPublishedMark(stateStore).map(RestoredMark::at);
        } catch (IOException e) {
            throw new ObjectStoreException.Damaged(String.valueOf(e.getMessage()), e);
        }
    }

    private static Optional<RestoredMark> findPublishedMark(StateStore stateStore) throws IOException {
        Optional<String> text = stateStore.find(MARK_ROW);
        return text.isEmpty()
                ? Optional.empty()
                : Optional.of(RestoredMark.parse(text.get(), "the record "
                        + MARK_ROW));
    }
}
