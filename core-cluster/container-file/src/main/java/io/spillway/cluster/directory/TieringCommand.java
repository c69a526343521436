package io.spillway.cluster.directory;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.format.FormatFeature;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.name.StoragePolicyName;
import io.spillway.cluster.api.name.VersionId;
import io.spillway.cluster.api.object.Ledger;
import io.spillway.cluster.api.transition.Candidates.Review;
import io.spillway.cluster.api.transition.Expiry;
import io.spillway.cluster.api.transition.Intent;
import io.spillway.cluster.api.transition.Intent.Cause;
import io.spillway.cluster.api.transition.Intent.Generation;
import io.spillway.cluster.api.transition.Intent.IntentId;
import io.spillway.cluster.api.transition.Intent.Movement;
import io.spillway.cluster.api.transition.RemoteObjects;
import io.spillway.cluster.api.transition.TransitionState;
import io.spillway.cluster.api.transition.TransitionState.Attempt;
import io.spillway.cluster.api.transition.TransitionState.Evidence;
import io.spillway.cluster.api.transition.TransitionState.PackEntry;
import io.spillway.cluster.api.transition.TransitionState.RemoteObject;
import io.spillway.cluster.directory.ContainerCommand.Graces;

/** What policies do to versions: reviews, expiry, and moves to and from targets. */
public sealed interface TieringCommand extends ContainerCommand {
    /**
     * Records last read times. It skips deleted versions, and versions whose recorded read is less than a day older.
     */
    record NoteReads(ContainerRef container, List<ReadNote> reads) implements TieringCommand {
        public NoteReads {
            reads = List.copyOf(reads);
        }
    }

    record ReadNote(ObjectKey key, VersionId version, Instant at) {}

    /**
     * Writes the start or the completion of a client's restore to the change log. A version that is gone changes
     * nothing.
     */
    record NoteRestore(ContainerRef container, ObjectKey key, VersionId version,
            boolean completed) implements TieringCommand {}

    /** Adds to the read counts of versions; one that is gone changes nothing. */
    record CountReads(ContainerRef container, List<ReadCount> reads) implements TieringCommand {
        public CountReads {
            reads = List.copyOf(reads);
        }
    }

    /** @param starts requests that began at the first byte; 0 if there were only other ranges */
    record ReadCount(ObjectKey key, VersionId version, Instant at, int starts) {}

    /** Does what {@link Expiry#retain} says. Returns {@link Outcome.Moved}. */
    record RetainVersions(ContainerRef container, List<Expiry.Retaining> versions) implements TieringCommand {
        public RetainVersions {
            versions = List.copyOf(versions);
        }
    }

    /** Does what {@link Ledger#update} says. Returns {@link Outcome.Moved}. */
    record UpdateLedger(ContainerRef container, List<Ledger.Change> changes) implements TieringCommand {
        public UpdateLedger {
            changes = List.copyOf(changes);
        }

        @Override
        public Optional<FormatFeature> requiredFeature() {
            return Optional.of(FormatFeature.SHARE_LEDGER);
        }
    }

    /** Exempts versions from rules until the given time. Deleted versions are skipped. */
    record Stay(ContainerRef container, List<Generation> versions, Instant until) implements TieringCommand {
        public Stay {
            versions = List.copyOf(versions);
        }
    }

    /**
     * Changes the storage policy of versions, except those deleted or changed since their evaluation. Returns
     * {@link Outcome.Moved}.
     */
    record ChangeStoragePolicy(ContainerRef container, StoragePolicyName storagePolicy,
            List<Judged> versions) implements TieringCommand {
        public ChangeStoragePolicy {
            versions = List.copyOf(versions);
        }
    }

    /**
     * A version as a rule evaluated it.
     *
     * @param touched as in {@link Expiry.Due}
     */
    record Judged(ObjectKey key, VersionId version, Optional<Instant> touched) {}

    /** Replaces the checkpoint of a policy's evaluation of the container. */
    record NoteReview(ContainerRef container, Review review) implements TieringCommand {}

    /**
     * Expires versions, as far as the brake allows. Returns {@link Outcome.Expired}.
     *
     * @param kept how long they can be brought back
     */
    record ExpireVersions(ContainerRef container, Expiry.ByRule rule, Duration kept,
            List<Expiring> versions) implements TieringCommand {
        public ExpireVersions {
            versions = List.copyOf(versions);
        }
    }

    /** @param marker the id of the delete marker, if the bucket has versions */
    record Expiring(Expiry.Due due, VersionId marker) {}

    /** Restores expired versions, unless newer ones have replaced them. Returns {@link Outcome.BroughtBack}. */
    record BringBack(ContainerRef container, List<VersionId> versions, Instant stays) implements TieringCommand {
        public BringBack {
            versions = List.copyOf(versions);
        }
    }

    /** Permanently deletes a batch of expired versions and its garbage note. */
    record RemoveExpired(ContainerRef container, long note, Graces graces) implements TieringCommand {}

    /** Permanently deletes expired versions before their recovery period ends. The expiry brake still counts them. */
    record DropExpired(ContainerRef container, List<VersionId> versions, Graces graces) implements TieringCommand {
        public DropExpired {
            versions = List.copyOf(versions);
        }
    }

    /** Releases the expiry brake for the given time. */
    record AllowExpiry(ContainerRef container, Duration time) implements TieringCommand {}

    /** Plans the same movement for some versions. Returns {@link Outcome.Taken}. */
    record PlanIntents(ContainerRef container, Cause cause, Movement movement,
            List<Plan> plans) implements TieringCommand {
        public PlanIntents {
            plans = List.copyOf(plans);
        }
    }

    record Plan(IntentId intent, Generation generation) {}

    /**
     * Records a pack as garbage before its upload, in case it is never committed. Returns the note's ID as
     * {@link Outcome.Drawn}.
     */
    record ExpectPack(ContainerRef container, String target, String fingerprint, Attempt attempt,
            Instant due) implements TieringCommand {}

    /**
     * Adds a pack as a location of planned single-metachunk versions. Returns {@link Outcome.Taken}, which is empty if
     * the pack's garbage note is due or gone.
     *
     * @param expected the garbage note's ID
     * @param entries the number of entries in the pack; uncommitted ones are reclaimed at {@code deadUntil}
     * @param filled the bytes of the entries, except those that a later command commits; the uncommitted share is dead
     * @param places each version's position in the pack
     */
    record CommitPack(ContainerRef container, long expected, RemoteObject remote, Evidence evidence, Instant releaseDue,
            int entries, long filled, Instant deadUntil, List<IntentId> intents,
            List<PackEntry> places) implements TieringCommand {
        public CommitPack {
            intents = List.copyOf(intents);
            places = List.copyOf(places);
        }
    }

    /**
     * Moves versions to a new pack. Returns {@link Outcome.Moved}.
     *
     * @param expected as in {@link CommitPack}, as is {@code deadUntil}
     * @param former the key of the source pack
     * @param others the keys of further source packs
     * @param storageClass the class of the new pack
     */
    record Repack(ContainerRef container, long expected, String former, Optional<List<String>> others,
            String storageClass, RemoteObject remote,
            Evidence evidence,
            Instant deadUntil, List<InPack> versions, Graces graces) implements TieringCommand {
        public Repack {
            versions = List.copyOf(versions);
        }
    }

    /**
     * Records that one of a remote object's two mirrors has moved to another target. Returns {@link Outcome.Moved},
     * with 0 if the object has changed or the new mirror's garbage note is due or gone.
     *
     * @param pack the remote object's ID
     * @param expected the garbage note of the new mirror
     * @param former the object's previous location
     * @param versions a batch of the versions in the object
     * @param left the obsolete mirror; present only with the last batch
     */
    record MoveCopy(ContainerRef container, long pack, long expected, String key, RemoteObject former,
            RemoteObject remote, String storageClass, Evidence evidence, List<InPlace> versions,
            Optional<RemoteObject> left, Graces graces) implements TieringCommand {
        public MoveCopy {
            versions = List.copyOf(versions);
        }
    }

    /** A version that stays where it is in its pack. */
    record InPlace(ObjectKey key, VersionId version) {}

    /** A version, and where its bytes are in a pack. */
    record InPack(ObjectKey key, VersionId version, PackEntry place) {}

    /**
     * Releases the local data, or the previous location, of committed versions. Returns {@link Outcome.Taken}, without
     * versions that no backup covers.
     *
     * @param remoteKey the key of the re-verified pack; versions that have since moved to another pack are skipped
     */
    record ReleaseIntents(ContainerRef container, List<IntentId> intents, String remoteKey,
            Evidence again, Graces graces) implements TieringCommand {
        public ReleaseIntents {
            intents = List.copyOf(intents);
        }
    }

    /**
     * Completes planned recalls of versions with one metachunk. Returns {@link Outcome.Taken}. The chunk files of an
     * entry that is not taken become garbage. Its intent is abandoned if the version is gone, and is otherwise
     * unchanged.
     */
    record CommitRecalls(ContainerRef container, List<RecalledVersion> versions,
            Graces graces) implements TieringCommand {
        public CommitRecalls {
            versions = List.copyOf(versions);
            if (versions.stream().map(RecalledVersion::write).distinct().count() < versions.size()) {
                throw new IllegalArgumentException("each recalled version needs a write of its own");
            }
        }
    }

    /**
     * The local copy that a recall has made.
     *
     * @param write owns the chunk files; it is never begun, so the orphan sweep removes them after a crash
     * @param metachunk has synced chunk files or inline bytes, and their checksums
     */
    record RecalledVersion(IntentId intent, WriteId write, Metachunk metachunk) {}

    /** Moves an intent to its next state. Returns {@link Outcome.Advanced}. */
    record AdvanceIntent(ContainerRef container, Intent intent, TransitionState next,
            Graces graces) implements TieringCommand {}

    /**
     * Settles garbage notes whose packs still hold other versions. Returns {@link Outcome.LastShares}.
     *
     * @param deadUntil when those versions are repacked to reclaim the dead bytes
     */
    record GiveUpShares(ContainerRef container, List<Long> notes, Instant deadUntil) implements TieringCommand {
        public GiveUpShares {
            notes = List.copyOf(notes);
        }
    }

    /** Records verification results of remote objects. Deleted objects are skipped. */
    record NoteProofs(ContainerRef container,
            List<RemoteObjects.Note> notes) implements TieringCommand {
        public NoteProofs {
            notes = List.copyOf(notes);
        }
    }
}
