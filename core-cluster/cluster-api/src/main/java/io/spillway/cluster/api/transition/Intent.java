package io.spillway.cluster.api.transition;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.name.HexId;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.name.VersionId;

/** An intent as stored: what is to happen to one object version, and how far it has come. */
public record Intent(IntentId id, ContainerRef container, Generation generation, Cause cause, Movement movement,
        Instant planned, TransitionState state) {
    /** The id of an intent: 32 lower-case hex digits, never used twice. Remote keys are derived from it. */
    public record IntentId(String value) {
        public IntentId {
            HexId.requireValid("intent id", value, 32);
        }

        @Override
        public String toString() {
            return value;
        }
    }

    /** Why an intent exists. */
    public sealed interface Cause {
        /** Returns the time of the request, or the policy run's evaluation time, which may be in the future. */
        Instant instant();

        record ByRule(String policy, long policyVersion, String rule, Instant instant) implements Cause {}

        /** A person asked for it on the command line or the administration API. */
        record ByRequest(String requestId, Instant instant) implements Cause {
            /** Copies new writes of a protected bucket. */
            public static final String PROTECT = "protect";
            /** Copies what a bucket held before it was protected. */
            public static final String FIRST_COPY = "first copy";
            /** Releases the local bytes of versions that were set aside. */
            public static final String HISTORY = "history";
            /** Replaces lost or damaged local bytes from their remote copy, which stays. */
            public static final String REFETCH = "refetch";
            /** Points a recalled version, whose local bytes a restore lacks, back at its pack. */
            public static final String RESTORE = "restore";
        }

        default boolean isRequest(String request) {
            return this instanceof ByRequest(String id, var _) && id.equals(request);
        }
    }

    /** Where an intent takes its object version. */
    public sealed interface Movement {
        /**
         * Moves a version's data to a target.
         *
         * @param fingerprint the target's identity at planning; another identity under the name stops the intent
         * @param storageClass what {@code x-amz-storage-class} shows once the bytes are remote only
         * @param keepLocal how long the local bytes stay beyond the commit, besides the release grace
         * @param from the target that holds the bytes now; empty if they are on local volumes
         */
        record Tier(String target, String fingerprint, String storageClass, Duration keepLocal,
                Optional<String> from) implements Movement {
            /**
             * The {@code keepLocal} value that marks a protection copy: the local data stays, and the commit ends the
             * intent.
             */
            private static final Duration KEEP_LOCAL_FOREVER = Duration.ofDays(365_000);

            public static Tier protectionCopy(String target, String fingerprint, String storageClass) {
                return new Tier(target, fingerprint, storageClass, KEEP_LOCAL_FOREVER);
            }

            public boolean makesProtectionCopy() {
                return keepLocal.equals(KEEP_LOCAL_FOREVER);
            }

            /** Creates a move from local volumes. */
            public Tier(String target, String fingerprint, String storageClass, Duration keepLocal) {
                this(target, fingerprint, storageClass, keepLocal, Optional.empty());
            }
        }

        /**
         * Moves a version's data back to local volumes; the remote object becomes garbage.
         *
         * @param from the target that holds the bytes now
         */
        record Recall(String from) implements Movement {}
    }

    /**
     * What an intent is about, exactly. Equal bytes written again are another generation, since the version id differs,
     * so an object that went from A to B and back to A in the meantime does not match.
     *
     * @param length the size that clients see; the metachunks of an encrypted version can add up to more
     * @param digest SHA-256 over the block checksums of the version's metachunks in order, lower-case hex
     */
    public record Generation(ObjectKey key, VersionId version, long length, String digest) {}

    public boolean makesProtectionCopy() {
        return movement instanceof Movement.Tier tier && tier.makesProtectionCopy();
    }
}
