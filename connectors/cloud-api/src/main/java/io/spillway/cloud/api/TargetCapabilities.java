package io.spillway.cloud.api;

import java.util.Set;

import io.spillway.cloud.api.CloudStore.PutCondition;

/**
 * What a target can do, for engines that choose their way by it and for the table in {@code docs/reference/targets.md}.
 *
 * @param versions whether writes to one key are kept beside each other
 * @param conditions the conditions of a put that the target decides atomically; {@code ALWAYS} is among them
 * @param parts how large objects are sent
 * @param maxObjectBytes the largest object
 * @param archives whether objects may have to be restored before they are read
 * @param locks whether a bucket of its kind may refuse to remove an object for a time
 */
public record TargetCapabilities(Versions versions, Set<PutCondition.Kind> conditions, Evidence evidence, Parts parts,
        long maxObjectBytes, Archives archives, Locks locks) {
    /** Whether a key has many versions. */
    public enum Versions {
        /** A put replaces; exact generations are named by entity tag. */
        NONE,
        /** A put adds; exact generations are named by version id, and older ones stay until they are deleted. */
        KEPT
    }

    /** What a stat proves. */
    public enum StatEvidence {
        /** A stat returns the checksum stored at upload, which the target verifies internally. */
        STORED,
        /** The bytes were read again now, and a difference is {@link CloudException.Corrupt}; costs a full read. */
        READ_AGAIN,
        /**
         * The target keeps no digest of some objects. A stat reads those back, unless the open store has done so
         * lately.
         */
        READ_BACK
    }

    /**
     * The checksums that the target reports.
     *
     * @param small the whole-object algorithm below {@link Parts#resumableFrom}
     * @param large the algorithm of multipart uploads, whose checksum may be composite
     * @param stat what a stat verifies
     */
    public record Evidence(Checksum.Algorithm small, Checksum.Algorithm large, StatEvidence stat) {}

    /**
     * Multipart upload limits.
     *
     * @param resumableFrom the size from which a put is multipart and resumable
     * @param bytes the part size, which grows if there would be too many parts
     * @param leastBytes the minimum size of all parts but the last
     * @param most the maximum number of parts
     */
    public record Parts(long resumableFrom, long bytes, long leastBytes, int most, Unfinished unfinished) {
        public Parts(long resumableFrom, long bytes, long leastBytes, int most) {
            this(resumableFrom, bytes, leastBytes, most, Unfinished.LISTED);
        }
    }

    /** What becomes of the parts of an upload that nobody finishes. */
    public enum Unfinished {
        /** The parts remain until the upload, which {@link CloudReader#uploads} lists, is cancelled. */
        LISTED,
        /** The target deletes them after some days. It lists no uploads, and cancelling one does nothing. */
        EXPIRING
    }

    /** Whether there are classes from which an object has to be restored before it is read. */
    public enum Archives {
        /** No object needs a restore. */
        NONE,
        /** A read of an object in such a class is {@link CloudException.Archived} until it is restored. */
        RESTORED_FIRST
    }

    /** Whether buckets of this kind support object lock. */
    public enum Locks {
        /** Objects cannot be locked. */
        NONE,
        /** A removal is {@link CloudException.AccessDenied} until the lock ends. */
        REMOVED_LATER,
        /**
         * As {@link #REMOVED_LATER}. Though keys have no versions, an object that is locked, or that another program
         * has overwritten, may stay listed and readable.
         */
        OUTLIVE_THEIR_KEY
    }

    public TargetCapabilities {
        conditions = Set.copyOf(conditions);
        if (!conditions.contains(PutCondition.Kind.ALWAYS)) {
            throw new IllegalArgumentException("every target takes an unconditional put");
        }
    }

    public boolean supports(PutCondition.Kind condition) {
        return conditions.contains(condition);
    }
}
