package io.spillway.cluster.upkeep;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.chunk.ChunkDescription.ChunkOwner;
import io.spillway.cluster.chunk.ChunkException;
import io.spillway.cluster.chunk.ChunkVolume;
import io.spillway.cluster.chunk.ChunkVolume.StoredChunk;
import io.spillway.cluster.directory.ContainerRows.WriteState;
import io.spillway.cluster.directory.ObjectCommand;
import io.spillway.cluster.directory.Outcome;
import io.spillway.cluster.directory.engine.port.ChunkDirectory;
import io.spillway.cluster.directory.rebuild.RestoreLosses;

/**
 * Finds chunk files that no write owns: those of a crash between a chunk's seal and its write's commit. The write is
 * abandoned in the directory first, so that a late commit of it is refused, and only when that is certain does the file
 * go. A file that is younger than {@code age} is left alone, for its write may be running. Only time that has certainly
 * passed makes it older: a clock that was set ahead does not.
 */
public final class OrphanSweep {

    private final ChunkDirectory directory;
    private final Duration age;
    private final Optional<Instant> restored;

    /**
     * @param age must exceed the longest write of an object or part
     * @param restored when the directory was restored from backups, if ever; older chunks are never treated as orphans,
     *     since their commits may have been lost
     */
    public OrphanSweep(ChunkDirectory directory, Duration age, Optional<Instant> restored) {
        this.restored = restored;
        this.directory = directory;
        this.age = age;
    }

    enum Verdict {
        OWNED,
        ORPHAN,
        /** The directory cannot know the chunk's write or its outcome; an operator has to look. */
        UNEXPLAINED,
        /** The next pass must ask again. */
        UNDECIDED
    }

    /** Only chunks sealed before this time may be examined. */
    Instant horizon() {
        return directory.passed().minus(age);
    }

    /** Deletes the chunk if it is an orphan. */
    Verdict examine(ChunkVolume volume, StoredChunk chunk) throws ChunkException, ObjectStoreException {
        Verdict verdict = classify(volume, chunk);
        if (verdict == Verdict.ORPHAN) {
            volume.delete(List.of(chunk.id()));
        }
        return verdict;
    }

    private Verdict classify(ChunkVolume volume, StoredChunk chunk) throws ChunkException, ObjectStoreException {
        ChunkOwner owner;
        try {
            owner = volume.describe(chunk.id()).owner();
        } catch (ChunkException.NoSuchChunk _) {
            return Verdict.OWNED; // The chunk's owner deleted it meanwhile.
        } catch (ChunkException.CorruptChunk _) {
            return Verdict.UNEXPLAINED;
        }
        if (directory.findContainer(owner.reference()).isEmpty()) {
            // Also what a directory restored from an old backup looks like, so nothing is removed on this ground.
            return Verdict.UNEXPLAINED;
        }
        WriteState state;
        try {
            state = directory.write(owner.reference(), owner.write());
        } catch (ObjectStoreException.Damaged | ObjectStoreException.Unavailable _) {
            // The rest of the volume does not wait for that container's repair.
            return Verdict.UNDECIDED;
        }
        if (state == WriteState.COMMITTED) {
            return Verdict.OWNED;
        }
        // A group can be recovered while a sweep runs.
        if (Stream.concat(restored.stream(), RestoreLosses.publishedAt(directory.stateStore()).stream())
                .anyMatch(chunk.sealed()::isBefore)) {
            return Verdict.UNEXPLAINED;
        }
        return state == WriteState.ABANDONED ? Verdict.ORPHAN : abandonWrite(owner);
    }

    private Verdict abandonWrite(ChunkOwner owner) {
        return directory.propose(
                new ObjectCommand.AbandonWrite(owner.reference(), owner.write())) instanceof Outcome.Applied
                        ? Verdict.ORPHAN
                        : Verdict.UNDECIDED;
    }
}
