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
    /** The end of a {@link #stay} that has none: the last instant whose year has four digits. */
    Instant FOREVER = Instant.parse("9999-12-31T23:59:59.999Z");

    /**
     * Plans the same movement for several versions, each in the state {@link TransitionState.Planned}.
     *
     * @return the stored intents, in their order; none if a generation is no longer the object's, its bytes already are where the
     *         movement would take them, or the version has an open intent
     */
    List<Intent> plan(ContainerRef container, Cause cause, Movement movement, Map<IntentId, Generation> versions)
            throws ObjectStoreException;

    /**
     * Says under which key a pack of several versions may come to stand, before its first byte is sent. What stands there at
     * {@code due} is garbage, unless {@link #commit} has taken it before.
     *
     * @return what the commit names
     */
    long expect(ContainerRef container, String target, String fingerprint, Attempt attempt, Instant due)
            throws ObjectStoreException;

    /**
     * Makes the location of versions in a pack {@code Both}, in one commit, and their intents {@code Committed}. Those that
     * come from another target are read from this one at once, and the former copy is kept until the release. The bytes of versions
     * that were not committed are dead, until another commit of the same pack brings them.
     *
     * @return those for which that was done. The others stay as they are: their versions were overwritten or moved
     *         meanwhile, or the pack came too late
     */
    Set<IntentId> commit(SharedPack pack) throws ObjectStoreException;

    /**
     * A pack that has been proven.
     *
     * @param expected what {@link #expect} answered
     * @param entries that it has; some may be of versions that are not committed any more
     * @param filled bytes of those entries, without those that are committed later
     * @param deadUntil when the living bytes leave a pack that has dead ones beside them
     * @param intents of one container and still {@code Planned}, each of a version with one metachunk; at most {@value #MOST}
     * @param places of each version's bytes in the pack
     */
    record SharedPack(long expected, RemoteObject remote, Evidence evidence, Instant releaseDue, int entries,
            long filled, Instant deadUntil, List<Intent> intents, List<PackEntry> places) {
        /** No target may ask for more. */
        public static final int MOST = 4096;

        public SharedPack {
            intents = List.copyOf(intents);
            places = List.copyOf(places);
        }

        /** Some of its versions, for a commit in parts. Those behind them are not dead yet. */
        public SharedPack part(int from, int to) {
            return new SharedPack(expected, remote, evidence, releaseDue, entries,
                    filled - PackEntry.bytes(places.subList(to, places.size())), deadUntil, intents.subList(from, to),
                    places.subList(from, to));
        }
    }

    /**
     * Points versions of one pack at another one that has been proven. The former stays for as long as backups may point
     * there, and goes with whatever else was in it.
     *
     * @return of how many versions that was done; the others are no longer in the former pack
     */
    long repack(Rewritten pack) throws ObjectStoreException;

    /**
     * What was alive in a pack, in a new one.
     *
     * @param storageClass that it has, and its objects from now on
     * @param formers the packs that the versions leave; several only from format level 25 on
    * @param expected and the rest as in {@link SharedPack}
     * @param versions one list of {@link #partition}
     */
    record Rewritten(ContainerRef container, String storageClass, long expected, List<RemoteObject> formers,
            RemoteObject remote, Evidence evidence, Instant deadUntil, List<Generation> versions,
            List<PackEntry> places) {
        private static final int COMMAND_BYTES = 128 << 10;
        private static final int BYTES_BESIDE_KEY = 64;

        /** Splits versions into lists that each fit one command. */
        public static List<List<Generation>> partition(List<Generation> versions) {
            return Batches.byWeight(versions, version -> version.key().utf8().length + BYTES_BESIDE_KEY, COMMAND_BYTES);
        }

        public Rewritten {
            formers = List.copyOf(formers);
            versions = List.copyOf(versions);
            places = List.copyOf(places);
        }
    }

    /**
     * Says that one of the two copies of a remote object is in another target now. The former copy is removed when no backup needs
     * it any more.
     *
     * @return whether that was done; otherwise the object is gone or another one, or the copy came too late
     */
    boolean moveCopy(MovedCopy copy) throws ObjectStoreException;

    /**
     * A copy that stands in another target, and has been proven there.
     *
     * @param pack the id of the remote object
     * @param expected what {@link #expect} answered of the copy
     * @param copy where that was
     * @param former what the object was called
     * @param remote what it is called now: in the pair of the targets that have it
     * @param left the copy that is not needed any more, as it stands in its target
     * @param versions that are read from it; one that is not named here has the name of the former target still
     */
    record MovedCopy(ContainerRef container, long pack, long expected, Attempt copy, RemoteObject former,
            RemoteObject remote, RemoteObject left, String storageClass, Evidence evidence,
            List<Generation> versions) {
        public MovedCopy {
            versions = List.copyOf(versions);
        }
    }

    /**
     * Points versions of one container at their recalled copies, and makes their intents {@code Recalled}. Needs format
     * level 26.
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
     * @param again what the target answered just now of the pack that they share
     * @return those that were released; the others were overwritten, or wait for a backup
     */
    Set<IntentId> release(List<Intent> committed, Evidence again) throws ObjectStoreException;

    /**
     * Moves an intent on, if it is still exactly as given and {@code next} follows its state.
     *
     * <p>In the same commit: an {@code Uploading} that follows an attempt, and an {@code Abandoned}, leave the former
     * attempt's key (and upload id) as a garbage note; {@code Committed} makes the location of every metachunk
     * {@code Both}, if the generation still is the object's current or exact version; {@code Released} makes it
     * {@code Remote} and notes the local chunks as garbage, due at once, or the copy in a former target; {@code Recalled}, and an {@code Abandoned} that
     * follows {@code Committed}, make it {@code Local} and note the remote object as garbage; what came from another target
     * is read from there again.
     */
    Advance advance(Intent intent, TransitionState next) throws ObjectStoreException;

    /**
     * Keeps rules from moving these versions to a target before {@code until}; a later call replaces an earlier one.
     * Versions that are gone are passed over, and a new version of an object begins without.
     */
    void stay(ContainerRef container, List<Generation> versions, Instant until) throws ObjectStoreException;

    /**
     * Has the local bytes of versions kept by another storage policy. Only its name changes here; the bytes follow later, and
     * reads go on meanwhile. A version that is gone, or has changed since it was judged, is left alone.
     *
     * @param judged as they were when a rule decided so
     * @return how many have another storage policy now
     */
    long store(ContainerRef container, StoragePolicyName storagePolicy, List<Candidate> judged)
            throws ObjectStoreException;

    Optional<Intent> find(ContainerRef container, IntentId id) throws ObjectStoreException;

    /** The latest intent of this version, open or over; what {@code explain} tells. */
    Optional<Intent> latest(ContainerRef container, Generation generation) throws ObjectStoreException;

    /** Containers with open intents behind {@code after}, by reference, from the group's work index; at most {@code limit}. */
    List<ContainerRef> containersWithOpenIntents(Optional<ContainerRef> after, int limit) throws ObjectStoreException;

    /** Every intent that the container has a row of, open or over, by id, behind {@code after}, at most {@code limit}. */
    List<Intent> all(ContainerRef container, Optional<IntentId> after, int limit) throws ObjectStoreException;

    /**
     * The same intents in cohorts, by number, behind {@code after}, at most {@code limit}. The first number is 1. An intent that
     * takes a step between two pages may be in both.
     */
    List<Cohort> cohorts(ContainerRef container, long after, int limit) throws ObjectStoreException;

    /**
     * Returns the sums of all cohorts and packs with one short read. If it returns nothing, the caller has to add them
     * up: below format level 26, and in an older bucket until enough calls have filled in the sums.
     */
    Optional<TierTotals> totals(ContainerRef container) throws ObjectStoreException;

    /** Returns a page of the cohorts of open intents. Below format level 26, it includes the finished ones. */
    List<Cohort> openCohorts(ContainerRef container, long after, int limit) throws ObjectStoreException;

    /** Open intents of a container by id, behind {@code after}, at most {@code limit}. */
    List<Intent> open(ContainerRef container, Optional<IntentId> after, int limit) throws ObjectStoreException;

    /**
     * Examines a page of {@link #open} intents, and leaves out those whose release is due after {@code releasedBy}.
     * Only a member of the container's metadata group may ask.
     */
    DueIntents due(ContainerRef container, Optional<IntentId> after, int limit, Instant releasedBy)
            throws ObjectStoreException;

    /** What came of an attempt to advance an intent. A commit without an answer is an {@code OutcomeUnknown} instead. */
    sealed interface Advance {
        /** Durable. */
        record Advanced(Intent intent) implements Advance {}

        /**
         * The object has changed since the intent was planned (overwritten, deleted, moved by another). The intent has been
         * abandoned in the same commit, and what it left behind has become garbage notes.
         */
        record Superseded(String reason) implements Advance {}

        /** The stored state is another than the caller believed, or a newer owner has it. Nothing was changed. */
        record Conflict(Intent stored) implements Advance {}

        /** A release came before a backup of the container's file that holds its commit. Nothing was changed. */
        record NotBackedUp() implements Advance {}
    }
}
