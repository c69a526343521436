package io.spillway.cluster.api.registry;

import java.time.Instant;
import java.util.List;
import java.util.Optional;

import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.name.AccountName;

/** Stores the immutable versions of policies, which versions are active, and their runs. */
public interface PolicyRecords {
    /** The number of recent runs that are retained for each policy. */
    int RUNS_KEPT = 100;

    /** Returns the policy's active version, if any. It reads only memory, because every commit of a move calls it. */
    Optional<PolicyRecord> activeVersion(String policy);

    /** The policies in force, by name. */
    List<PolicyRecord> list();

    /** Returns a current or former version of the policy. */
    Optional<PolicyRecord> find(String policy, long number);

    /**
     * Activates the text as the policy's next version. Registering the newest version's text again returns that
     * version.
     */
    PolicyRecord register(String policy, String text);

    /** Ends a policy. Its versions and runs stay on record. */
    void remove(String policy);

    /**
     * The schedule state of an active policy.
     *
     * @param paused since when its scheduled runs are paused
     * @param counted the next run is the first scheduled one after this instant
     */
    record Timing(Optional<Instant> paused, Instant counted) {
        /** The timing of an imported policy: paused, with a schedule that has never started. */
        public static Timing imported(Instant at) {
            return new Timing(Optional.of(at), Instant.EPOCH);
        }
    }

    /** Returns the policy's schedule state; empty if the policy is not active. */
    Optional<Timing> timing(String policy);

    void setTiming(String policy, Timing timing);

    /** Returns at most {@link #RUNS_KEPT} runs of the policy, newest first. */
    List<PolicyRunRecord> runs(String policy);

    /** Runs of all policies that are not over, oldest first. */
    List<PolicyRunRecord> openRuns();

    /**
     * Saves a run's current state. The first record of a scheduled run also advances the schedule to the run's instant,
     * so one run makes up for all missed ones.
     */
    void saveRun(PolicyRunRecord run);

    /** Returns the pauses of S3 lifecycle rules, widest scope first. */
    List<LifecyclePause> lifecyclePauses();

    /** Pauses S3 lifecycle rules. An existing pause of the same scope is left unchanged. */
    void pause(LifecyclePause pause);

    /** Ends a pause. Others that cover the same buckets stay. */
    void resume(LifecyclePause pause);

    /**
     * An operator's pause of S3 lifecycle rules, which then move, expire and abort nothing.
     *
     * @param account the account whose buckets are paused; empty for all accounts, or for one bucket
     * @param container the only paused bucket; empty for all. A bucket that is recreated under its name is not covered
     */
    record LifecyclePause(Optional<AccountName> account, Optional<ContainerRef> container, Instant since) {
        public boolean covers(AccountName owner, ContainerRef bucket) {
            return account.map(owner::equals).orElse(true) && container.map(bucket::equals).orElse(true);
        }

        public boolean hasSameScope(LifecyclePause other) {
            return account.equals(other.account) && container.equals(other.container);
        }
    }

    /**
     * A version of a policy as it was registered.
     *
     * @param number from 1, ascending in its policy
     * @param text exactly as it was given
     */
    record PolicyRecord(String policy, long number, String text, Instant registered) {}
}
