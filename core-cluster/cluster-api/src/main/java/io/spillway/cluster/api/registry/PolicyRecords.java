package io.spillway.cluster.api.registry;

import java.time.Instant;
import java.util.List;
import java.util.Optional;

import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.name.AccountName;

/** Versions of policies, of which none is ever changed; which of them are in force; and their runs. */
public interface PolicyRecords {
    /** Runs of a policy that are kept; older ones are forgotten. */
    int RUNS_KEPT = 100;

    /** The version in force; empty if no policy of this name is. Answers from memory, since every commit of a move asks. */
    Optional<PolicyRecord> newest(String policy);

    /** The policies in force, by name. */
    List<PolicyRecord> list();

    /** A version that was in force once. */
    Optional<PolicyRecord> find(String policy, long number);

    /** Puts a text in force as the policy's next version; the text of its newest version again is that version. */
    PolicyRecord register(String policy, String text);

    /** Ends a policy. Its versions and runs stay on record. */
    void remove(String policy);

    /**
     * When a policy in force runs by the clock.
     *
     * @param paused since when it does not
     * @param counted from when on its schedule counts: the next run is the first one after this instant
     */
    record Timing(Optional<Instant> paused, Instant counted) {
        /** The timing of an imported policy: paused, with a schedule that has never started. */
        public static Timing imported(Instant at) {
            return new Timing(Optional.of(at), Instant.EPOCH);
        }

        /** Whether an import paused the policy, and not an operator. */
        public boolean pausedByImport() {
            return paused.isPresent() && counted.equals(Instant.EPOCH);
        }
    }

    /** Empty if the policy is not in force. */
    Optional<Timing> timing(String policy);

    void time(String policy, Timing timing);

    /** Newest first, at most {@link #RUNS_KEPT}. */
    List<PolicyRunRecord> runs(String policy);

    /** Runs of all policies that are not over, oldest first. */
    List<PolicyRunRecord> openRuns();

    /** Keeps a run as it is now. The first record of a run by the clock also counts the schedule
     * from the run's instant on, so that all that was missed before is made up for by it. */
    void record(PolicyRunRecord run);

    /** Whose S3 lifecycles rest, widest first. */
    List<LifecyclePause> lifecyclePauses();

    /** Lets S3 lifecycles rest. One that is known already stays as it is. */
    void pause(LifecyclePause pause);

    /** Ends a pause. Others that cover the same buckets stay. */
    void resume(LifecyclePause pause);

    /**
     * S3 lifecycles that an operator lets rest: nothing moves or expires by them, and they abort no upload.
     *
     * @param account whose buckets are meant; empty for all accounts, or for one bucket
     * @param container the only one that is meant; empty for all. One that is made again under its name is another one
     */
    record LifecyclePause(Optional<AccountName> account, Optional<ContainerRef> container, Instant since) {
        public boolean covers(AccountName owner, ContainerRef bucket) {
            return account.map(owner::equals).orElse(true) && container.map(bucket::equals).orElse(true);
        }

        /** Whether it means the same buckets. */
        public boolean isLike(LifecyclePause other) {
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
