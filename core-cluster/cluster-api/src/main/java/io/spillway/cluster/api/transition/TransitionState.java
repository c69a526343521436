package io.spillway.cluster.api.transition;

import java.time.Instant;
import java.util.List;
import java.util.Optional;

import io.spillway.cluster.api.location.Location;
import io.spillway.cluster.api.location.Location.ChunkReplica;
import io.spillway.cluster.api.name.NodeId;

/**
 * The state of an intent. Each transition is a method of the state that it leaves, so that no other can be written;
 * {@link Transitions#advance} makes it durable and does what goes with it in the same commit.
 *
 * <pre>
 *   tier:    Planned -> Uploading -> Uploaded -> Verified -> Committed -> Released
 *                         |  ^ next attempt, after a crash or a change of owner (from Uploading, Uploaded, Verified)
 *   recall:  Planned -> Fetching -> Fetched -> Recalled
 *   Planned, Uploading, Uploaded, Verified, Committed, Fetching and Fetched may end in Abandoned
 * </pre>
 */
public sealed interface TransitionState {
    /** An intent that is not over: something is still to be done for it. */
    sealed interface Open extends TransitionState {}

    /** A state that can be given up. What it leaves behind, locally and remotely, becomes garbage notes. */
    sealed interface Abandonable extends Open {
        default Abandoned abandon(String reason) {
            return new Abandoned(reason);
        }
    }

    /** A state in which remote bytes may exist under an attempt's key; a later attempt leaves them as garbage. */
    sealed interface Attempted extends Abandonable {
        Attempt attempt();

        default Uploading nextAttempt(Attempt next) {
            if (next.number() <= attempt().number()) {
                throw new IllegalArgumentException(
                        "attempt " + next.number() + " does not follow " + attempt().number());
            }
            return new Uploading(next, Optional.empty());
        }
    }

    /**
     * One try at an upload, committed before its first remote byte.
     *
     * @param number from 1
     * @param remoteKey {@code <prefix>/<cluster>/<yyyy>/<mm>/<dd>/<intent>-<number>.pack}, or where the object stands
     *     under its own name
     */
    record Attempt(int number, Epoch owner, String bucket, String remoteKey) {
        /** Returns the mark that distinguishes this attempt's object from others under the same key. */
        public String mark(Intent.IntentId intent) {
            return intent + "-" + number;
        }
    }

    record Planned() implements Abandonable {
        public Uploading upload(Attempt first) {
            return new Uploading(first, Optional.empty());
        }

        /**
         * Begins to bring the bytes back.
         *
         * @param writeId of the local write that the chunks belong to, begun before, so that a crash leaves no orphan
         */
        public Fetching fetch(Epoch owner, String writeId) {
            return new Fetching(owner, writeId);
        }
    }

    /**
     * The upload may be in progress.
     *
     * @param uploadId the ID of a resumable upload, recorded before its first part
     */
    record Uploading(Attempt attempt, Optional<String> uploadId) implements Attempted {
        public Uploading resumable(String id) {
            return new Uploading(attempt, Optional.of(id));
        }

        public Uploaded uploaded(RemoteObject remote, List<PackEntry> entries) {
            return new Uploaded(attempt, remote, entries);
        }
    }

    /**
     * The target has answered that it stored the object.
     *
     * @param entries where each metachunk stands in the remote object, in order
     */
    record Uploaded(Attempt attempt, RemoteObject remote, List<PackEntry> entries) implements Attempted {
        public Uploaded {
            entries = List.copyOf(entries);
        }

        public Verified verified(Evidence evidence) {
            return new Verified(attempt, remote, entries, evidence);
        }
    }

    record Verified(Attempt attempt, RemoteObject remote, List<PackEntry> entries, Evidence evidence)
            implements
                Attempted {
        public Verified {
            entries = List.copyOf(entries);
        }

        /**
         * Points the directory at both places.
         *
         * @param releaseDue from when on the local bytes may go
         */
        public Committed commit(Instant releaseDue) {
            return new Committed(remote, evidence, releaseDue);
        }
    }

    /**
     * The bytes are in both places and the directory says so.
     *
     * @param former where they were before, if that was another target: it keeps them until the release
     */
    record Committed(RemoteObject remote, Evidence evidence, Instant releaseDue,
            Optional<Former> former) implements Open {
        public Committed(RemoteObject remote, Evidence evidence, Instant releaseDue) {
            this(remote, evidence, releaseDue, Optional.empty());
        }

        /**
         * Releases the local data.
         *
         * @param again fresh evidence from the target for the exact remote version
         */
        public Released release(Evidence again) {
            return new Released(remote, again);
        }

        /**
         * Reverts to the previous location, because the remote object failed its second verification or is no longer
         * wanted. The remote object becomes garbage; the previous data is untouched.
         */
        public Abandoned revoke(String reason) {
            return new Abandoned(reason);
        }
    }

    /**
     * The previous location of a version that moved between targets.
     *
     * @param pack the ID under which the directory counts references to the remote object
     * @param places the position of each metachunk there, in order
     */
    record Former(long pack, RemoteObject remote, String storageClass, List<PackEntry> places) {
        public Former {
            places = List.copyOf(places);
        }
    }

    /** The bytes are in the target only; the row stays while the version does, and tells why. */
    record Released(RemoteObject remote, Evidence evidence) implements TransitionState {}

    record Fetching(Epoch owner, String writeId) implements Abandonable {
        public Fetched fetched(List<ChunkReplica> replicas) {
            return new Fetched(owner, writeId, replicas);
        }
    }

    /**
     * The data is on local volumes again, but the metadata does not point to it yet.
     *
     * @param replicas those of the only metachunk; empty if the write has staged several
     */
    record Fetched(Epoch owner, String writeId, List<ChunkReplica> replicas) implements Abandonable {
        public Fetched {
            replicas = List.copyOf(replicas);
        }

        public Recalled recall() {
            return new Recalled();
        }
    }

    record Recalled() implements TransitionState {}

    record Abandoned(String reason) implements TransitionState {
        /** The one reason for which a protected bucket keeps the committed copy: nothing is wrong with it. */
        public static final String RECALLED = "recalled by request";
        /** This reason is not a failure: the next run plans the move again. */
        public static final String COPIED_FIRST = "it is copied for protection first";
        /** This reason is not a failure: the move protects the version in place of its protection copy. */
        public static final String MOVED_INSTEAD = "a client has asked for a move";
    }

    /**
     * Where one metachunk stands in the remote object.
     *
     * @param offset of its first byte
     * @param length that it takes there; another one than its own if it is compressed
     */
    record PackEntry(long offset, long length) {
        public static PackEntry of(Location.RemoteCopy copy) {
            return new PackEntry(copy.offset(), copy.stored());
        }

        /** Returns the total stored length of the entries. */
        public static long bytes(List<PackEntry> entries) {
            return entries.stream().mapToLong(PackEntry::length).sum();
        }
    }

    /**
     * Who drives an attempt. A commit by an owner whose epoch is older than the one stored is refused.
     *
     * @param term ascends each time a node takes over, and each time it starts
     */
    record Epoch(long term, NodeId node) {}

    /**
     * The provider's response that verifies a remote object.
     *
     * @param kind the check, such as {@code crc32c}
     * @param value the compared value, as the provider gave it
     */
    record Evidence(String kind, String value, Instant at) {}

    /**
     * One object in a target, exactly.
     *
     * @param version exact version id where the target has versions
     * @param etag the provider's entity tag, where it has no versions
     * @param length of the whole remote object in bytes
     * @param crc32c CRC-32C of the whole remote object, lower-case hex
     */
    record RemoteObject(String target, String fingerprint, String bucket, String key, Optional<String> version,
            Optional<String> etag, long length, String crc32c) {}
}
