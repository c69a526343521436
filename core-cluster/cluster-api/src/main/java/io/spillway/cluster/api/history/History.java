package io.spillway.cluster.api.history;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.ToLongFunction;

import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.transition.Candidates.ContainerEntry;
import io.spillway.cluster.api.transition.Intent.Generation;

/**
 * What clients have overwritten or deleted. Those versions are set aside with their bytes, where no client can reach
 * them and no quota counts them, and each change of a key is logged.
 */
public interface History {
    /** A shorter history takes effect only after this time, so that a mistake in a policy can be corrected. */
    Duration SHORTENING_DELAY = Duration.ofDays(1);
    /** The most keys of one {@link #rollBack}; with the longest keys they still fit a log entry. */
    int MAX_KEYS = 100;

    /** Stands for the access key in the {@link Activity} of a rollback, whose changes are not counted. */
    String ROLLBACK = "rollback";

    /** Returns a counter that rises with each change of a bucket or a policy. */
    long registryPosition();

    /**
     * Sets how long versions are kept, and the target to which every version is to be copied.
     *
     * @param keep zero turns the history off
     */
    void configure(ContainerRef bucket, Duration keep, Optional<String> target) throws ObjectStoreException;

    /** Returns a bucket's state with one short read. It also works for a deleted bucket that still has a history. */
    State state(ContainerRef bucket) throws ObjectStoreException;

    /** Returns a number that differs after any change of the bucket, without a read; empty on a node without the bucket. */
    Optional<Long> changeMark(ContainerRef bucket);

    /**
     * A bucket's history and protection.
     *
     * @param keep as configured
     * @param since the earliest moment that the history can bring back; empty while it is off
     * @param writing false at a secondary site, which neither rolls back nor protects anything
     * @param position of the bucket's last change
     */
    record State(Duration keep, Optional<Instant> since, Optional<String> target, boolean versioned, boolean writing,
            long objects, long position, ProtectionQueue.Progress progress) {
        public boolean covers(Instant moment) {
            return since.filter(first -> !moment.isBefore(first)).isPresent();
        }
    }

    /** Counts the versions in the history and those that are unprotected. The time grows with their number. */
    Totals totals(ContainerRef bucket) throws ObjectStoreException;

    /** @param local the part of {@code kept} that has not been released from the volumes */
    record Totals(Amount kept, Amount local, Amount waiting, Amount held, Amount lost) {}

    record Amount(long versions, long bytes) {}

    /** What a rollback does to a key. Its counts are stored in this order, so a new value needs a new format. */
    enum Action {
        /** The object was deleted or renamed, and comes back. */
        RESTORE,
        /** The object was overwritten, or its metadata or tags were. */
        REVERT,
        /** The object did not exist yet, and is set aside. */
        REMOVE,
        /** The current object is right, and only other versions come or go. */
        VERSIONS,
        /** A newer version is locked and stays, so the earlier one has to be copied on top of it. */
        COPY,
        /** The key's earlier content no longer exists or is unknown, so the key is left unchanged. */
        GONE,
        /** A client has written the key since the rollback was planned. It stays as it is. */
        SKIPPED
    }

    /**
     * What a rollback does to one key.
     *
     * @param version the version that was current at the target time; empty if there was none
     */
    record Step(ObjectKey key, Action action, Optional<Generation> version) {}

    /**
     * A page of a rollback's plan.
     *
     * @param next the key after which the next page begins; empty at the end
     */
    record Steps(List<Step> steps, Optional<ObjectKey> next) {}

    /**
     * The next keys under a prefix that differ from what they were at a moment; at most {@link #MAX_KEYS}, and maybe
     * none. Where the history does not cover the moment, it goes by the bucket's versions.
     */
    Steps differences(ContainerRef bucket, Instant moment, String prefix, Optional<ObjectKey> after)
            throws ObjectStoreException;

    /**
     * Returns each of these keys to a moment, atomically. What it removes is set aside, for a week at least, so a
     * rollback to the time before undoes it. It can be repeated.
     *
     * @param position keys that a client has changed behind this position are skipped
     * @param job whose changes the bucket counts for {@link #changedBy}
     * @return a step for each key that differed
     */
    List<Step> rollBack(ContainerRef bucket, Instant moment, long position, List<ObjectKey> keys, String job)
            throws ObjectStoreException;

    /** Counts of keys that a rollback has changed, and the bytes of the restored and reverted ones. */
    record Changed(long restored, long reverted, long removed, long versionsOnly, long bytes) {
        public static final Changed NONE = new Changed(0, 0, 0, 0, 0);

        public Changed plus(List<Step> steps) {
            ToLongFunction<Action> count = action -> steps.stream().filter(step -> step.action == action).count();
            long size = steps.stream().filter(step -> step.action == Action.RESTORE || step.action == Action.REVERT)
                    .flatMap(step -> step.version.stream()).mapToLong(Generation::length).sum();
            return new Changed(restored + count.applyAsLong(Action.RESTORE),
                    reverted + count.applyAsLong(Action.REVERT), removed + count.applyAsLong(Action.REMOVE),
                    versionsOnly + count.applyAsLong(Action.VERSIONS), bytes + size);
        }
    }

    /** What a job has changed, counted in the same commits as the changes. */
    Changed changedBy(ContainerRef bucket, String job, long position) throws ObjectStoreException;

    /** Moves changes back that a fast clock has dated in the future. */
    void correctTimes(ContainerRef bucket) throws ObjectStoreException;

    /** Two moments between which the times of changes are estimates, because the clock was wrong. */
    record UncertainPeriod(Instant before, Instant after) {}

    /** Returns the period of a wrong clock that makes a moment ambiguous, if there is one. */
    Optional<UncertainPeriod> findUncertainPeriod(ContainerRef bucket, Instant moment) throws ObjectStoreException;

    /**
     * Checks, once a {@link Action#COPY} has noted the version that it will cover, that no client has written the key
     * since the plan.
     */
    interface Recheck {
        boolean stillNeedsCopy() throws ObjectStoreException;
    }

    /**
     * An object as it was, or a folder if it has no version. A folder has changed if the history has logged any change
     * in it.
     */
    record Entry(String key, Optional<Generation> version, Optional<Instant> modified, boolean changed) {}

    record Listing(List<Entry> entries, Optional<String> next) {}

    /**
     * Lists what a folder held at a moment, after the {@code next} of the previous page. A page may be empty without
     * being the last.
     */
    Listing list(ContainerRef bucket, Instant moment, String folder, String after) throws ObjectStoreException;

    /**
     * Overwrites and deletes by one access key in one period.
     *
     * @param first the time of the first of them
     */
    record Activity(Instant period, String by, Instant first, long overwrites, long deletes) {}

    /** Returns the overwrites and deletes of each period, oldest first. The step must be a whole number of minutes. */
    List<Activity> activity(ContainerRef bucket, Instant from, Duration step) throws ObjectStoreException;

    /** Unusually many overwrites and deletes that nobody has rolled back or dismissed. */
    record OpenWave(Instant start, String by, long overwrites, long deletes) {}

    /**
     * A bucket's waves of mass overwrites or deletes.
     *
     * @param settled the time up to which changes no longer count towards a wave
     */
    record Waves(Optional<OpenWave> open, Instant settled) {
        public static final Waves NONE = new Waves(Optional.empty(), Instant.EPOCH);
    }

    /** Returns the stored waves of mass changes. */
    Waves waves(ContainerRef bucket) throws ObjectStoreException;

    /** Stores a wave of mass changes in place of the open one, unless its start has been dismissed. */
    void recordWave(ContainerRef bucket, OpenWave wave) throws ObjectStoreException;

    /** Dismisses the open wave of mass changes, and all changes so far. */
    void dismissWave(ContainerRef bucket) throws ObjectStoreException;

    /** Discards the history before a moment. Its versions are deleted within seconds. */
    void purge(ContainerRef bucket, Instant before) throws ObjectStoreException;

    /** Deleted buckets whose files still exist, the latest of a name first. */
    List<ContainerEntry> deletedBuckets();

    /**
     * Brings a deleted bucket back, empty and with its settings.
     *
     * @throws ObjectStoreException.Unavailable if its name is taken, or its file is gone
     */
    void reopen(ContainerRef bucket) throws ObjectStoreException;
}
