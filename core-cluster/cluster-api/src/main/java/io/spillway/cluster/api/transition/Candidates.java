package io.spillway.cluster.api.transition;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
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
import io.spillway.cluster.api.registry.OffloadedPrefixes;
import io.spillway.cluster.api.transition.Intent.Generation;
import io.spillway.policy.fact.Facts.Rank;
import io.spillway.policy.fact.Folder;
import io.spillway.policy.predicate.Predicate;

/** Scans object versions for policy evaluation and other background work. Each read of a container's file is short. */
public interface Candidates {
    /** Returns up to {@code limit} active containers after {@code after}, by name. */
    List<ContainerEntry> containers(Optional<ContainerName> after, int limit) throws ObjectStoreException;

    /** Deleted containers whose files still exist. They may have a history. */
    List<ContainerEntry> deletedContainers();

    /** The ETag and attributes of a version, also of one that is set aside. */
    Optional<ObjectStat> stat(ContainerEntry container, Generation version) throws ObjectStoreException;

    /**
     * The next current manifests of Swift large objects under a prefix, in key order. Only an empty page is the end.
     *
     * @param changedSince a {@link Standing#time}; without one, the attributes of all versions in the range are scanned
     */
    List<Candidate> manifests(ContainerRef container, String prefix, Optional<ObjectKey> after,
            Optional<Instant> changedSince) throws ObjectStoreException;

    /** Returns the owner and name of an active or draining container. */
    Optional<ContainerEntry> container(ContainerRef ref) throws ObjectStoreException;

    /**
     * Returns up to {@code limit} current versions after {@code after} that pass the filter, in key order. Only an
     * empty page marks the end.
     */
    List<Candidate> page(ContainerRef container, CandidateFilter filter, Optional<ObjectKey> after, int limit)
            throws ObjectStoreException;

    /**
     * Returns lazy partitions that together yield each current version once. They serve estimates over millions of
     * versions, and skip row verification. Each partition is for one thread.
     */
    List<Outlines> outlines(ContainerRef container) throws ObjectStoreException;

    /** Returns {@link #outlines} with each version's metadata and read times, which takes several times as long. */
    List<Outlines> outlinesWithMetadata(ContainerRef container) throws ObjectStoreException;

    /**
     * Adds up the current versions under each prefix, and leaves out prefixes that have none. The sums of a folder with
     * thousands of objects may be up to a minute old.
     */
    List<Folder> folders(ContainerRef container, List<String> prefixes, Folder.Query query)
            throws ObjectStoreException;

    /**
     * The prefixes of the next folders at a depth, behind the folder {@code after}, in key order. Only an empty page is
     * the end.
     */
    List<String> folderPrefixes(ContainerRef container, int depth, Optional<String> after) throws ObjectStoreException;

    /** Returns the prefixes under which {@link #folders} misses the files that stayed on a share. */
    OffloadedPrefixes offloadedPrefixes(ContainerRef container) throws ObjectStoreException;

    /** Returns the container's object count, last change time and policy scan checkpoints. */
    Standing scanState(ContainerRef container) throws ObjectStoreException;

    /** Decides whether an expiry deletes a current version or hides it. */
    Versioning versioning(ContainerRef container) throws ObjectStoreException;

    /** Returns the containers with a lifecycle configuration, by name, without opening their files. */
    List<ContainerEntry> withLifecycle();

    /** Whether any container has a lifecycle configuration. This is called very often. */
    boolean anyLifecycle();

    /** Whether rules can lock its versions. */
    boolean hasObjectLock(ContainerRef container) throws ObjectStoreException;

    /** The container's own lifecycle configuration, by which objects move and expire beside its policy. */
    Optional<StoredLifecycle> lifecycle(ContainerRef container) throws ObjectStoreException;

    /** Returns the versions that a policy must evaluate again, each once. */
    VersionCursor scanChanged(ContainerRef container, IncrementalScan changed);

    /** Durably saves a policy's scan checkpoint. Only those of the two latest policies are retained. */
    void saveReview(ContainerRef container, Review review) throws ObjectStoreException;

    /** The facts of one current version, as a commit checks them again. */
    Optional<Candidate> current(ContainerRef container, ObjectKey key) throws ObjectStoreException;

    /** Returns the current versions of several keys, in one read if possible. */
    default List<Optional<Candidate>> current(ContainerRef container, List<ObjectKey> keys)
            throws ObjectStoreException {
        List<Optional<Candidate>> current = new ArrayList<>(keys.size());
        for (ObjectKey key : keys) {
            current.add(current(container, key));
        }
        return current;
    }

    /** The facts of exactly this version, current or not. */
    Optional<Candidate> findVersion(ContainerRef container, ObjectKey key, VersionId version)
            throws ObjectStoreException;

    /**
     * Returns up to {@code limit} noncurrent versions with data, including expired ones, in ID order after
     * {@code after}. Only an empty page marks the end.
     */
    List<Candidate> noncurrentVersions(ContainerRef container, Optional<VersionId> after, int limit)
            throws ObjectStoreException;

    /**
     * Versions that are not current as policies judge them, and delete markers, by key, of each the latest first. A
     * marker that is the latest of its key is left out if other versions are behind it.
     */
    NoncurrentCursor scanNoncurrent(ContainerRef container);

    /** The place of a version among those of its key; empty if it is gone. */
    Optional<Rank> versionPosition(ContainerRef container, ObjectKey key, VersionId version)
            throws ObjectStoreException;

    record Placed(Candidate version, Rank place) {}

    /** A {@link VersionCursor} that also gives each version's position among the versions of its key. */
    interface NoncurrentCursor {
        Optional<List<Placed>> next(int limit) throws ObjectStoreException;
    }

    record ContainerEntry(ContainerRef ref, AccountName account, ContainerName name) {}

    /** A cursor over versions that uses only short reads. Not thread-safe. */
    interface VersionCursor {
        /** Returns the next zero to {@code limit} versions, or an empty optional at the end. */
        Optional<List<Candidate>> next(int limit) throws ObjectStoreException;
    }

    /**
     * A container's scan state.
     *
     * @param objects the number of current versions
     * @param time its latest change, by the directory's monotonic clock
     * @param reviews the checkpoints of its policy and its lifecycle configuration; empty before the first full scan,
     *     and after a restore
     */
    record Standing(long objects, Instant time, List<Review> reviews) {
        public Standing {
            reviews = List.copyOf(reviews);
        }
    }

    /**
     * The checkpoint of a policy's completed scan, full or incremental.
     *
     * @param version the policy version
     * @param instant the time at which rules were evaluated
     * @param time the container's time when the scan began; later changes have this time or a later one
     * @param whole the instant of the last full scan
     */
    record Review(String policy, long version, Instant instant, Instant time, Instant whole) {}

    /**
     * Selects the versions that changed or crossed an age threshold since a checkpoint. Scanning only these finds what
     * a full scan would.
     *
     * @param condition as in {@link CandidateFilter.Matching}
     * @param timed all time comparisons that the verdict depends on
     * @param since the checkpoint
     * @param instant the time at which rules are evaluated now; it may precede the checkpoint's
     */
    record IncrementalScan(Predicate condition, List<Predicate.ElapsedIs> timed, Review since, Instant instant) {
        public IncrementalScan {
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
     * @param manifest whether it is a Swift large object
     * @param storageClass as clients see it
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

        /** Whether the version is local and has a protection copy in a target. */
        public boolean hasProtectionCopy() {
            return local && !intended && target.isPresent();
        }

        /** The target to which it has been moved; empty if that holds a protecting copy. */
        public Optional<String> tieredTo() {
            return target.filter(_ -> !hasProtectionCopy());
        }
    }

    /** A part of a container's versions, page by page; an empty page is the end. */
    interface Outlines {
        List<Outline> next() throws ObjectStoreException;
    }

    /**
     * As much of one object version as an estimate needs; each part means what it does in {@link Candidate}. Metadata
     * and reads are empty unless they were asked for.
     */
    record Outline(String key, long size, Instant created, Optional<Instant> lastRead, Optional<String> target,
            boolean local, Optional<Instant> stays, Tags tags, Instant lockedUntil, Map<String, String> metadata,
            List<Instant> reads) {}

    /**
     * Lets the directory omit versions from a page of candidates. The directory may return more than match, so the
     * caller checks each candidate again.
     */
    sealed interface CandidateFilter {
        CandidateFilter ALL = new All();

        record All() implements CandidateFilter {}

        /**
         * Selects the versions that may meet the condition at the instant. The directory evaluates only the parts that
         * it stores in columns, and reads nothing if the condition can never be true.
         */
        record Matching(Predicate condition, Instant instant) implements CandidateFilter {}
    }
}
