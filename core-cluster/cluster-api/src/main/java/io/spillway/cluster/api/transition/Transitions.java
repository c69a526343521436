package io.spillway.cluster.api.transition;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.location.Location;
import io.spillway.cluster.api.name.StoragePolicyName;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.transition.Candidates.Candidate;
import io.spillway.cluster.api.transition.Intent.Cause;
import io.spillway.cluster.api.transition.Intent.Generation;
import io.spillway.cluster.api.transition.Intent.IntentId;
import io.spillway.cluster.api.transition.Intent.Movement;
import io.spillway.cluster.api.transition.TransitionState.Attempt;
import io.spillway.cluster.api.transition.TransitionState.Evidence;
import io.spillway.cluster.api.transition.TransitionState.PackEntry;
import io.spillway.cluster.api.transition.TransitionState.RemoteObject;

/**
 * The journal of transitions: intents as rows of the container's file. There is at most one open intent of a version.
 * No lock is held between two calls; each is one conditional commit, and what it says has survived a power cut when it
 * returns.
 */
public interface Transitions {
    /** The end time of a permanent {@link #pinLocal}: the last instant with a four-digit year. */
    Instant FOREVER = Instant.parse("9999-12-31T23:59:59.999Z");

    /**
     * Plans the same movement for several versions, each in the state {@link TransitionState.Planned}.
     *
     * @return the stored intents, in their order; none if a generation is no longer the object's, its bytes already are
     *     where the movement would take them, or the version has an open intent
     */
    List<Intent> plan(ContainerRef container, Cause cause, Movement movement, Map<IntentId, Generation> versions)
            throws ObjectStoreException;

    /**
     * Records a pack's remote key before its upload starts. Anything under that key at {@code due} is garbage, unless
     * {@link #commit} has claimed it.
     *
     * @return the reservation ID to pass to the commit
     */
    long reservePackKey(ContainerRef container, String target, String fingerprint, Attempt attempt, Instant due)
            throws ObjectStoreException;

    /**
     * Makes the location of versions in a pack {@code Both}, in one commit, and their intents {@code Committed}. Those
     * that come from another target are read from this one at once, and the former copy is kept until the release. The
     * bytes of versions that were not committed are dead, until another commit of the same pack brings them.
     *
     * @return those for which that was done. The others stay as they are: their versions were overwritten or moved
     *     meanwhile, or the pack came too late
     */
    Set<IntentId> commit(SharedPack pack) throws ObjectStoreException;

    /**
     * A verified pack to commit.
     *
     * @param reservationId the ID that {@link #reservePackKey} returned
     * @param entries the number of entries, including versions that will no longer be committed
     * @param filled the bytes of those entries, excluding those committed later
     * @param deadUntil when the pack is compacted if it has dead bytes
     * @param intents at most {@value #MAX_INTENTS} {@code Planned} intents of one container, each for a version with
     *     one metachunk
     * @param places each version's position in the pack
     */
    record SharedPack(long reservationId, RemoteObject remote, Evidence evidence, Instant releaseDue, int entries,
            long filled, Instant deadUntil, List<Intent> intents, List<PackEntry> places) {
        /** No target may be configured with more versions per pack. */
        public static final int MAX_INTENTS = 4096;

        public SharedPack {
            intents = List.copyOf(intents);
            places = List.copyOf(places);
        }

        /** Returns a range of the versions, for a commit in parts. Later versions do not count as dead yet. */
        public SharedPack part(int from, int to) {
            return new SharedPack(reservationId, remote, evidence, releaseDue, entries,
                    filled - PackEntry.bytes(places.subList(to, places.size())), deadUntil, intents.subList(from, to),
                    places.subList(from, to));
        }
    }

    /**
     * Points versions at a new, verified pack. The old pack stays while backups may refer to it, and is then deleted
     * whole.
     *
     * @return the number of versions moved; the others had already left the old pack
     */
    long repack(CompactedPack pack) throws ObjectStoreException;

    /**
     * What was alive in a pack, in a new one.
     *
     * @param storageClass that it has, and its objects from now on
     * @param oldPacks the packs that the versions leave
    * @param reservationId and the rest as in {@link SharedPack}
     * @param versions one list of {@link #partition}
     */
    record CompactedPack(ContainerRef container, String storageClass, long reservationId, List<RemoteObject> oldPacks,
            RemoteObject remote, Evidence evidence, Instant deadUntil, List<Generation> versions,
            List<PackEntry> places) {
        private static final int COMMAND_BYTES = 128 << 10;
        private static final int BYTES_BESIDE_KEY = 64;

        /** Splits versions into lists that each fit one command. */
        public static List<List<Generation>> partition(List<Generation> versions) {
            return Batches.byWeight(versions, version -> version.key().utf8().length + BYTES_BESIDE_KEY, COMMAND_BYTES);
        }

        public CompactedPack {
            oldPacks = List.copyOf(oldPacks);
            versions = List.copyOf(versions);
            places = List.copyOf(places);
        }
    }

    /**
     * Records that one of a remote object's two mirrors has moved to another target. The old mirror is deleted once no
     * backup needs it.
     *
     * @return false if the object is gone or replaced, or the new mirror came too late
     */
    boolean moveMirror(MovedMirror copy) throws ObjectStoreException;

    /**
     * A mirror that was copied to another target and verified there.
     *
     * @param pack the remote object's ID
     * @param reservationId the ID that {@link #reservePackKey} returned
     * @param copy the upload of the new mirror
     * @param former the object in the old pair of targets
     * @param remote the object in the new pair
     * @param left the obsolete mirror
     * @param versions the versions in it; any that is omitted keeps the old target's name
     */
    record MovedMirror(ContainerRef container, long pack, long reservationId, Attempt copy, RemoteObject former,
            RemoteObject remote, RemoteObject left, String storageClass, Evidence evidence,
            List<Generation> versions) {
        public MovedMirror {
            versions = List.copyOf(versions);
        }
    }

    /**
     * Points versions of one container at their recalled copies, and makes their intents {@code Recalled}.
     *
     * @return the intents that were still planned and whose versions are unchanged; the other copies become garbage
     */
    Set<IntentId> commitRecalls(List<LocalCopy> copies) throws ObjectStoreException;

    /** The verified and durable data of a version that is one metachunk. */
    @SuppressWarnings("ArrayRecordComponent") // It is never compared.
    record LocalCopy(Intent intent, String writeId, long length, byte[] blockChecksums, Location location) {}

    /**
     * Releases committed intents of one container, as {@link #advance} does with one.
     *
     * @param freshEvidence what the target answered just now of the pack that they share
     * @return those that were released; the others were overwritten, or wait for a backup
     */
    Set<IntentId> release(List<Intent> committed, Evidence freshEvidence) throws ObjectStoreException;

    /**
     * Moves an intent on, if it is still exactly as given and {@code next} follows its state.
     *
     * <p>In the same commit: an {@code Uploading} that follows an attempt, and an {@code Abandoned}, leave the former
     * attempt's key (and upload id) as a garbage note; {@code Committed} makes the location of every metachunk
     * {@code Both}, if the generation still is the object's current or exact version; {@code Released} makes it
     * {@code Remote} and notes the local chunks as garbage, due at once, or the copy in a former target;
     * {@code Recalled}, and an {@code Abandoned} that follows {@code Committed}, make it {@code Local} and note the
     * remote object as garbage; what came from another target is read from there again.
     */
    Advance advance(Intent intent, TransitionState next) throws ObjectStoreException;

    /**
     * Keeps rules from tiering these versions before {@code until}, replacing any earlier pin. Missing versions are
     * skipped, and a new version starts unpinned.
     */
    void pinLocal(ContainerRef container, List<Generation> versions, Instant until) throws ObjectStoreException;

    /**
     * Assigns another storage policy to the versions. The data is converted later, and stays readable. Versions that
     * were deleted or changed since their evaluation are skipped.
     *
     * @param judged the versions as the rule saw them
     * @return the number of versions changed
     */
    long setStoragePolicy(ContainerRef container, StoragePolicyName storagePolicy, List<Candidate> judged)
            throws ObjectStoreException;

    Optional<Intent> find(ContainerRef container, IntentId id) throws ObjectStoreException;

    /** The latest intent of this version, open or over; what {@code explain} tells. */
    Optional<Intent> latest(ContainerRef container, Generation generation) throws ObjectStoreException;

    /**
     * Containers with open intents behind {@code after}, by reference, from the group's work index; at most
     * {@code limit}.
     */
    List<ContainerRef> containersWithOpenIntents(Optional<ContainerRef> after, int limit) throws ObjectStoreException;

    /** Returns up to {@code limit} of the container's intents, open or finished, in ID order after {@code after}. */
    List<Intent> listIntents(ContainerRef container, Optional<IntentId> after, int limit) throws ObjectStoreException;

    /**
     * Returns up to {@code limit} cohorts of all intents, by number after {@code after}. Numbers start at 1. An intent
     * that advances between two pages may be in both.
     */
    List<Cohort> cohorts(ContainerRef container, long after, int limit) throws ObjectStoreException;

    /**
     * Returns the sums of all cohorts and packs with one short read. If it returns nothing, the caller has to add them
     * up: that is so in an older bucket until enough calls have filled in the sums.
     */
    Optional<TierTotals> totals(ContainerRef container) throws ObjectStoreException;

    /** Returns a page of the cohorts of open intents. */
    List<Cohort> openCohorts(ContainerRef container, long after, int limit) throws ObjectStoreException;

    /** Returns up to {@code limit} open intents, in ID order after {@code after}. */
    List<Intent> openIntents(ContainerRef container, Optional<IntentId> after, int limit) throws ObjectStoreException;

    /**
     * Examines a page of {@link #openIntents} intents, and leaves out those whose release is due after
     * {@code releasedBy}. Only a member of the container's metadata group may ask.
     */
    DueIntents dueIntents(ContainerRef container, Optional<IntentId> after, int limit, Instant releasedBy)
            throws ObjectStoreException;

    /**
     * Reports the result of an attempt to advance an intent. A commit without a response is an {@code OutcomeUnknown}
     * instead.
     */
    sealed interface Advance {
        /** The new state is durable. */
        record Advanced(Intent intent) implements Advance {}

        /**
         * The object has changed since the intent was planned (overwritten, deleted, moved by another). The intent has
         * been abandoned in the same commit, and what it left behind has become garbage notes.
         */
        record Superseded(String reason) implements Advance {}

        /** The stored state is another than the caller believed, or a newer owner has it. Nothing was changed. */
        record Conflict(Intent stored) implements Advance {}

        /** A release came before a backup of the container's file that holds its commit. Nothing was changed. */
        record NotBackedUp() implements Advance {}
    }
}
