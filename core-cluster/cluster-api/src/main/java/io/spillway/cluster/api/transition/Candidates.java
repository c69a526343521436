package io.spillway.cluster.api.transition;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.name.StoragePolicyName;
import io.spillway.cluster.api.name.VersionId;
import io.spillway.cluster.api.object.Containers.StoredLifecycle;
import io.spillway.cluster.api.object.Containers.Versioning;
import io.spillway.cluster.api.object.ObjectLock;
import io.spillway.cluster.api.object.ObjectStat;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.object.Tags;
import io.spillway.cluster.api.transition.Intent.Generation;
import io.spillway.policy.fact.Facts.Place;
import io.spillway.policy.fact.Folder;
import io.spillway.policy.predicate.Predicate;

/**
 * Object versions as the policy evaluator and others walk them; reads of a container's file are short.
 */
public interface Candidates {
    /** Active containers of the namespace behind {@code after}, by name, at most {@code limit}. */
    List<ContainerEntry> containers(Optional<ContainerName> after, int limit) throws ObjectStoreException;

    /** Deleted containers whose files still exist. They may have a history. */
    List<ContainerEntry> deleted();

    /** The ETag and attributes of a version, also of one that is set aside. */
    Optional<ObjectStat> stat(ContainerEntry container, Generation version) throws ObjectStoreException;

    /**
     * The next current manifests of Swift large objects under a prefix, in key order. Only an empty page is the end.
     *
     * @param changedSince a {@link Standing#time}; without one, the attributes of all versions in the range are scanned
     */
    List<Candidate> manifests(ContainerRef container, String prefix, Optional<ObjectKey> after,
            Optional<Instant> changedSince) throws ObjectStoreException;

    /** Whose container this is and what it is called, while it is active or draining. */
    Optional<ContainerEntry> container(ContainerRef ref) throws ObjectStoreException;

    /**
     * Current versions behind {@code after}, in key order, at most {@code limit}, of those that the filter lets
     * through. A short page is not the end; an empty one is.
     */
    List<Candidate> page(ContainerRef container, CandidateFilter filter, Optional<ObjectKey> after, int limit)
            throws ObjectStoreException;

    /**
     * Current versions for estimates over millions of them, which need no proof that every row is sound. The parts together
     * give each version once; each part is for one thread, and reads when it is asked.
     */
    List<Outlines> outlines(ContainerRef container) throws ObjectStoreException;

    /** As {@link #outlines}, with each version's metadata and reads, which take several times as long to read. */
    List<Outlines> outlinesWithMetadata(ContainerRef container) throws ObjectStoreException;

    /**
     * Adds up the current versions under each prefix, and leaves out prefixes that have none. The sums of a folder with thousands of
     * objects may be up to a minute old.
     */
    List<Folder> folders(ContainerRef container, List<String> prefixes, Folder.Query query)
            throws ObjectStoreException;

    /** The prefixes of the next folders at a depth, behind the folder {@code after}, in key order. Only an empty page is the end. */
    List<String> folderPrefixes(ContainerRef container, int depth, Optional<String> after) throws ObjectStoreException;

    /** What the container holds now, and how far a policy has looked at it. */
    Standing standing(ContainerRef container) throws ObjectStoreException;

    /** Decides whether an expiry deletes a current version or hides it. */
    Versioning versioning(ContainerRef container) throws ObjectStoreException;

    /** The containers that have a lifecycle configuration, by name; answers without a look into their files. */
    List<ContainerEntry> withLifecycle();

    /** Whether any container has one; this is asked all the time. */
    boolean anyLifecycle();

    /** Whether rules can lock its versions. */
    boolean hasObjectLock(ContainerRef container) throws ObjectStoreException;

    /** The container's own lifecycle configuration, by which objects move and expire beside its policy. */
    Optional<StoredLifecycle> lifecycle(ContainerRef container) throws ObjectStoreException;

    /** The versions that a policy has to look at again, each once. */
    Walk changed(ContainerRef container, Changed changed);

    /** Keeps, for good, how far a policy has looked. Only those of the latest two policies are kept. */
    void reviewed(ContainerRef container, Review review) throws ObjectStoreException;

    /** The facts of one current version, as a commit checks them again. */
    Optional<Candidate> current(ContainerRef container, ObjectKey key) throws ObjectStoreException;

    /** The same of many, at one look where the directory can. */
    default List<Optional<Candidate>> current(ContainerRef container, List<ObjectKey> keys)
            throws ObjectStoreException {
        List<Optional<Candidate>> current = new ArrayList<>(keys.size());
        for (ObjectKey key : keys) {
            current.add(current(container, key));
        }
        return current;
    }

    /** The facts of exactly this version, current or not. */
    Optional<Candidate> exact(ContainerRef container, ObjectKey key, VersionId version) throws ObjectStoreException;

    /**
     * Versions that are not current and have bytes, expired ones too, in the order of their ids, behind {@code after}, at most {@code limit}.
     * Only an empty page is the end.
     */
    List<Candidate> former(ContainerRef container, Optional<VersionId> after, int limit) throws ObjectStoreException;

    /**
     * Versions that are not current as policies judge them, and delete markers, by key, of each the latest first. A marker that
     * is the latest of its key is left out if other versions are behind it.
     */
    PlacedWalk placed(ContainerRef container);

    /** The place of a version among those of its key; empty if it is gone. */
    Optional<Place> place(ContainerRef container, ObjectKey key, VersionId version) throws ObjectStoreException;

    record Placed(Candidate version, Place place) {}

    /** As {@link Walk}. */
    interface PlacedWalk {
        Optional<List<Placed>> next(int limit) throws ObjectStoreException;
    }

    record ContainerEntry(ContainerRef ref, AccountName account, ContainerName name) {}

    /** Goes through versions, for one thread; none of its reads is long. */
    interface Walk {
        /** What one short read finds, at most {@code limit}, which may be nothing; empty at the end. */
        Optional<List<Candidate>> next(int limit) throws ObjectStoreException;
    }

    /**
     * A container at one moment.
     *
     * @param objects current versions
     * @param time of its latest change, by the directory's own clock, which never goes back
     * @param reviews the latest of the two policies that looked last: a container has one at most, and its lifecycle
     *        configuration; none if no policy has looked at every version yet, or the node was restored since
     */
    record Standing(long objects, Instant time, List<Review> reviews) {
        public Standing {
            reviews = List.copyOf(reviews);
        }
    }

    /**
     * A policy has looked at every version: at each of them now, or earlier and at all that could have become due since.
     *
     * @param version of the policy that judged
     * @param instant that decided
     * @param time of the container when the look began; later changes have this time or a later one
     * @param whole the instant of the last look that read every version
     */
    record Review(String policy, long version, Instant instant, Instant time, Instant whole) {}

    /**
     * Versions over which a policy may decide otherwise than at its last review: they were written or changed since, or have
     * come of age. So a look at them alone finds what a look at every version would.
     *
     * @param condition as in {@link CandidateFilter.Matching}
     * @param timed all comparisons with time that the policy's verdict depends on
     * @param since the review
     * @param instant that decides now; it may lie before the review's
     */
    record Changed(Predicate condition, List<Predicate.ElapsedIs> timed, Review since, Instant instant) {
        public Changed {
            timed = List.copyOf(timed);
        }
    }

    /**
     * The facts of one object version, for the policy evaluator.
     *
     * @param created when this version was written
     * @param lastRead when it was last read, in steps of a day; empty if never since it was written
     * @param target that holds its bytes, if one does
     * @param local whether local volumes hold its bytes
     * @param intended whether an intent of it is open
     * @param stays until when rules leave it as it is, because somebody recalled it or brought it back
     * @param touched when something that a policy may ask for last changed; empty if nothing has since it was written
     * @param lockedUntil as {@link ObjectLock#until}
     * @param storagePolicy by which its local bytes are kept; empty for a delete marker
    * @param metadata the user's, in which {@link io.spillway.cluster.api.object.FileTimes} finds the time of the file
     * @param reads the counted ones, latest first; empty if there are none
     * @param retention of its lock, also one that is over
     * @param manifest whether it is a Swift large object; empty if a node of format 25 answered
     * @param storageClass as clients see it; empty if a node of format 25 answered
     */
    record Candidate(Generation generation, Instant created, Optional<Instant> lastRead, Optional<String> target,
            boolean local, boolean intended, Optional<Instant> stays, Tags tags, Optional<Instant> touched,
            Instant lockedUntil, Optional<StoragePolicyName> storagePolicy, Map<String, String> metadata,
            Optional<List<Instant>> reads, Optional<ObjectLock.Retention> retention, Optional<Boolean> manifest,
            Optional<String> storageClass) {
        public boolean mayBeManifest() {
            return manifest.orElse(true);
        }

        public boolean mayBeArchived() {
            return storageClass.map(ObjectStat::isArchive).orElse(true);
        }

        public List<Instant> readTimes() {
            return reads.orElse(List.of());
        }

        /** Whether it is on the volumes, with a copy in a target that only protects it. */
        public boolean hasCopy() {
            return local && !intended && target.isPresent();
        }

        /** The target to which it has been moved; empty if that holds a protecting copy. */
        public Optional<String> tieredTo() {
            return target.filter(_ -> !hasCopy());
        }
    }

    /** A part of a container's versions, page by page; an empty page is the end. */
    interface Outlines {
        List<Outline> next() throws ObjectStoreException;
    }

    /** As much of one object version as an estimate needs; each part means what it does in {@link Candidate}. Metadata and reads are empty unless they were asked for. */
    record Outline(String key, long size, Instant created, Optional<Instant> lastRead, Optional<String> target,
            boolean local, Optional<Instant> stays, Tags tags, Instant lockedUntil, Map<String, String> metadata,
            List<Instant> reads) {
        public Outline {
            // A node of format 24 sends none.
            reads = Objects.requireNonNullElse(reads, List.of());
        }
    }

    /**
     * What the directory may leave out of a page of candidates. It may always let more through; whoever asks checks each
     * candidate again.
     */
    sealed interface CandidateFilter {
        CandidateFilter ALL = new All();

        record All() implements CandidateFilter {}

        /**
         * Those that may fulfil the condition at the instant. What the directory keeps in columns is decided there; the rest
         * of the condition lets every candidate through, and one that can never be true lets none through without a look.
         */
        record Matching(Predicate condition, Instant instant) implements CandidateFilter {}
    }
}
