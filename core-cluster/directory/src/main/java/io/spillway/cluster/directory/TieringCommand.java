package io.spillway.cluster.directory;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.format.FormatLevel;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.name.StoragePolicyName;
import io.spillway.cluster.api.name.VersionId;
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
    /** Notes reads; one of a version that is gone, or was noted less than a day before, changes nothing. */
    record NoteReads(ContainerRef container, List<ReadNote> reads) implements TieringCommand {
        public NoteReads {
            reads = List.copyOf(reads);
        }
    }

    record ReadNote(ObjectKey key, VersionId version, Instant at) {}

    /** Writes the start or the completion of a client's restore to the change log. A version that is gone changes nothing. */
    record NoteRestore(ContainerRef container, ObjectKey key, VersionId version,
            boolean completed) implements TieringCommand {
        @Override
        public FormatLevel minimumLevel() {
            return FormatLevel.V25;
        }
    }

    /** Adds to the read counts of versions; one that is gone changes nothing. */
    record CountReads(ContainerRef container, List<ReadCount> reads) implements TieringCommand {
        public CountReads {
            reads = List.copyOf(reads);
        }

        @Override
        public FormatLevel minimumLevel() {
            return FormatLevel.V25;
        }
    }

    /** @param starts requests that began at the first byte; 0 if there were only other ranges */
    record ReadCount(ObjectKey key, VersionId version, Instant at, int starts) {}

    /** Does what {@link Expiry#retain} says. Answers {@link Outcome.Moved}. */
    record RetainVersions(ContainerRef container, List<Expiry.Retaining> versions) implements TieringCommand {
        public RetainVersions {
            versions = List.copyOf(versions);
        }

        @Override
        public FormatLevel minimumLevel() {
            return FormatLevel.V25;
        }
    }

    /** Notes until when rules leave versions here; those that are gone change nothing. */
    record Stay(ContainerRef container, List<Generation> versions, Instant until) implements TieringCommand {
        public Stay {
            versions = List.copyOf(versions);
        }
    }

    /**
     * Gives versions another storage policy. Those that are gone, or not as they were judged, change nothing. Answers
     * {@link Outcome.Moved}.
     */
    record ChangeStoragePolicy(ContainerRef container, StoragePolicyName storagePolicy,
            List<Judged> versions) implements TieringCommand {
        public ChangeStoragePolicy {
            versions = List.copyOf(versions);
        }
    }

    /** @param touched as in {@link Expiry.Due} */
    record Judged(ObjectKey key, VersionId version, Optional<Instant> touched) {}

    /** Keeps how far a policy has looked, instead of what was kept before. */
    record NoteReview(ContainerRef container, Review review) implements TieringCommand {}

    /**
     * Expires versions, as far as the brake allows. Answers {@link Outcome.Expired}.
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

    /** Brings expired versions back, where nothing newer stands. Answers {@link Outcome.BroughtBack}. */
    record BringBack(ContainerRef container, List<VersionId> versions, Instant stays) implements TieringCommand {
        public BringBack {
            versions = List.copyOf(versions);
        }
    }

    /** Removes what expired together for good; its garbage note goes too. */
    record RemoveExpired(ContainerRef container, long note, Graces graces) implements TieringCommand {}

    /** Removes versions for good that rules have expired, before their time. The brake goes on counting them. */
    record DropExpired(ContainerRef container, List<VersionId> versions, Graces graces) implements TieringCommand {
        public DropExpired {
            versions = List.copyOf(versions);
        }
    }

    /** Lets expire, for so long, what the brake holds. */
    record AllowExpiry(ContainerRef container, Duration time) implements TieringCommand {}

    /** Plans the same movement for some versions. Answers {@link Outcome.Taken}. */
    record PlanIntents(ContainerRef container, Cause cause, Movement movement,
            List<Plan> plans) implements TieringCommand {
        public PlanIntents {
            plans = List.copyOf(plans);
        }
    }

    record Plan(IntentId intent, Generation generation) {}

    /** Notes what may come to stand in a target as garbage. Answers the note's id as {@link Outcome.Drawn}. */
    record ExpectPack(ContainerRef container, String target, String fingerprint, Attempt attempt,
            Instant due) implements TieringCommand {}

    /**
     * Points planned versions of one metachunk at a pack too. Answers {@link Outcome.Taken}, with none if the pack's note is
     * due or gone.
     *
     * @param expected the note
     * @param entries that the pack has; where not all are taken, its dead bytes go at {@code deadUntil}
     * @param filled bytes of its entries, without those that a later command commits; what is not taken of them is dead
     * @param places of each version's bytes in the pack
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
     * Points versions of one pack at another one. Answers {@link Outcome.Moved}.
     *
     * @param expected as in {@link CommitPack}, and so is {@code deadUntil}
     * @param former the key of the pack that they are in
     * @param others the keys of further packs that they are in; from format level 25 on
     * @param storageClass of the other one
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
     * Says that one of the two copies of a remote object is in another target now. Answers {@link Outcome.Moved}, with 0 if the
     * object is another one by now, or the copy's note is due or gone.
     *
     * @param pack the id of the remote object
     * @param expected the note, of the copy under this key
     * @param former what the object was called
     * @param versions some of those that are read from it
     * @param left with the last of them only: the copy that is not needed any more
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
     * Lets the local bytes of committed versions go, or those in a former target. Answers {@link Outcome.Taken}, without those that a backup lacks.
     *
     * @param remoteKey of the pack that has been proven again; versions that are in another one by now stay
     */
    record ReleaseIntents(ContainerRef container, List<IntentId> intents, String remoteKey,
            Evidence again, Graces graces) implements TieringCommand {
        public ReleaseIntents {
            intents = List.copyOf(intents);
        }
    }

    /**
    * Completes planned recalls of versions with one metachunk. Answers {@link Outcome.Taken}. The chunk files of an entry
    * that is not taken become garbage. Its intent is abandoned if the version is gone, and is otherwise unchanged.
    */
    record CommitRecalls(ContainerRef container, List<RecalledVersion> versions,
            Graces graces) implements TieringCommand {
        public CommitRecalls {
            versions = List.copyOf(versions);
            if (versions.stream().map(RecalledVersion::write).distinct().count() < versions.size()) {
                throw new IllegalArgumentException("each recalled version needs a write of its own");
            }
        }

        @Override
        public FormatLevel minimumLevel() {
            return FormatLevel.V26;
        }
    }

    /**
     * The local copy that a recall has made.
     *
     * @param write owns the chunk files; it is never begun, so the orphan sweep removes them after a crash
     * @param metachunk has synced chunk files or inline bytes, and their checksums
     */
    record RecalledVersion(IntentId intent, WriteId write, Metachunk metachunk) {}

    /** Answers {@link Outcome.Advanced}. */
    record AdvanceIntent(ContainerRef container, Intent intent, TransitionState next,
            Graces graces) implements TieringCommand {}

    /**
     * Settles notes whose packs others need still. Answers {@link Outcome.LastShares}.
     *
     * @param deadUntil when those others move into another pack, so that the dead bytes can go
     */
    record GiveUpShares(ContainerRef container, List<Long> notes, Instant deadUntil) implements TieringCommand {
        public GiveUpShares {
            notes = List.copyOf(notes);
        }
    }

    /** Keeps what became of proofs of remote objects; one of an object that is gone changes nothing. */
    record NoteProofs(ContainerRef container,
            List<RemoteObjects.Note> notes) implements TieringCommand {
        public NoteProofs {
            notes = List.copyOf(notes);
        }
    }
}
