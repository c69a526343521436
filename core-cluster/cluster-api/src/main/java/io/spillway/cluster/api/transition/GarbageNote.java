package io.spillway.cluster.api.transition;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

import io.spillway.cluster.api.location.Location.ChunkReplica;
import io.spillway.cluster.api.transition.Intent.Generation;
import io.spillway.cluster.api.transition.TransitionState.RemoteObject;

/** Bytes that nothing refers to any more, noted in the commit that dropped the last reference. */
public sealed interface GarbageNote {
    /** Returns the note's ID, which ascends within its container. */
    long id();

    /** Returns the earliest time at which the data may be deleted. */
    Instant due();

    /** Chunk files; due at once, and removed when nobody reads them. */
    record LocalChunks(long id, Instant due, List<ChunkReplica> replicas) implements GarbageNote {
        public LocalChunks {
            replicas = replicas.stream().map(ChunkReplica::withoutFragment).toList();
        }
    }

    /**
     * A remote object that was committed once; due after {@code tier.garbage-grace}.
     *
     * @param refusal why the target last refused the removal, which is tried again
     * @param wayBack if the object came back from there: its local copy is the only other one
     * @param moreWaysBack of further objects that came back with it
     */
    record RemoteBytes(long id, Instant due, RemoteObject remote, Optional<String> refusal,
            Optional<WayBack> wayBack, Optional<List<WayBack>> moreWaysBack) implements GarbageNote {
        public RemoteBytes(long id, Instant due, RemoteObject remote, Optional<String> refusal,
                Optional<WayBack> wayBack) {
            this(id, due, remote, refusal, wayBack, Optional.empty());
        }

        public List<WayBack> previousLocations() {
            return Stream.concat(wayBack.stream(), moreWaysBack.stream().flatMap(List::stream)).toList();
        }
    }

    /**
     * The previous location of a recalled object, which is used again if its local data is lost with the node before
     * the note is due.
     *
     * @param entries the position of each metachunk in the remote object, in order
     */
    record WayBack(Generation generation, String storageClass, List<TransitionState.PackEntry> entries) {
        public WayBack {
            entries = List.copyOf(entries);
        }
    }

    /** Covers versions that expired together; when the note is due, those not restored are deleted permanently. */
    record ExpiredVersions(long id, Instant due) implements GarbageNote {}

    /**
     * A pack with both deleted and live versions. When the note is due, compaction moves the live ones to a new pack.
     *
     * @param refusal why compaction last failed
     */
    record DeadBytes(long id, Instant due, RemoteObject remote, Optional<String> refusal) implements GarbageNote {}

    /**
     * What an attempt that never committed may have left under its key: versions, and an open upload.
     *
     * @param mark on what the attempt has written, where others write to the key too; empty for a pack of several
     *     versions
     * @param absentSince when the key was first seen absent; the note is settled only by a second such sight, later
     *     than the longest upload
     */
    record RemoteAttempt(long id, Instant due, String target, String fingerprint, String bucket, String remoteKey,
            Optional<String> mark, Optional<String> uploadId, Optional<Instant> absentSince,
            Optional<String> refusal) implements GarbageNote {}
}
