package io.spillway.cluster.api.registry;

import java.time.Instant;
import java.util.List;
import java.util.Optional;

import io.spillway.cluster.api.name.ContainerName;

/**
 * The stored state of a policy run.
 *
 * @param number counts from 1 within the policy
 * @param version the active policy version, which may change during the run
 * @param instant the time at which rules are evaluated; it may be in the future
 * @param asked when the run became due or was requested
 * @param passed the last completed container, after which the run resumes on restart
 * @param report the results so far
 * @param problem why the run ended early
 */
public record PolicyRunRecord(String policy, long number, Trigger trigger, State state, long version, Instant instant,
        Instant asked, Optional<Instant> ended, Optional<ContainerName> passed, RunReport report,
        Optional<String> problem) {
    /** What started the run. */
    public enum Trigger {
        CLOCK,
        PERSON,
        /** The pool has crossed a mark of a capacity policy. */
        CAPACITY
    }

    public enum State {
        /** The run is queued behind others. */
        WAITING,
        RUNNING,
        DONE,
        /** The run ended early. The moves that it had already planned still execute. */
        FAILED;

        public boolean isOpen() {
            return this == WAITING || this == RUNNING;
        }
    }

    /** Returns this run with updated progress. */
    public PolicyRunRecord withProgress(long byVersion, Optional<ContainerName> upTo, RunReport soFar) {
        return new PolicyRunRecord(policy, number, trigger, State.RUNNING, byVersion, instant, asked, Optional.empty(),
                upTo, soFar, Optional.empty());
    }

    /** Returns this run as finished, or as failed if a reason is given. */
    public PolicyRunRecord ended(Instant at, RunReport found, Optional<String> why) {
        return new PolicyRunRecord(policy, number, trigger, why.isPresent() ? State.FAILED : State.DONE, version,
                instant, asked, Optional.of(at), passed, found, why);
    }

    /**
     * What a run found and planned.
     *
     * @param containers the containers that the policy applies to
     * @param objects the objects in them when each was scanned
     * @param passed objects skipped because they had neither changed nor reached a rule's age since the last run
     * @param staying evaluated objects that no rule applies to
     * @param rules the counts, in the policy's order
     * @param problems the distinct reasons why objects were not planned
     */
    public record RunReport(long containers, long objects, long passed, long staying, List<RuleCount> rules,
            List<Problem> problems) {

        public RunReport {
            rules = List.copyOf(rules);
            problems = List.copyOf(problems);
        }

        /** Returns the problems about buckets that were skipped as unreadable. */
        public List<String> skippedBuckets() {
            return problems.stream().filter(problem -> problem.kind() == Problem.Kind.PASSED_OVER).map(Problem::text)
                    .toList();
        }

        /** Why objects that a rule decides over were left as they are. */
        public record Problem(Kind kind, String text) {
            public enum Kind {
                /** The problem needs an operator's action. */
                HINDERS,
                /** The problem is temporary, and a later run continues automatically. */
                WAITS,
                /** A bucket could not be read. */
                PASSED_OVER
            }

            public static Problem skippedBucket(ContainerName bucket, String reason) {
                return new Problem(Kind.PASSED_OVER, "bucket " + bucket + " was passed over: " + reason);
            }
        }

        /**
         * What one rule decided.
         *
         * @param matched objects over which the rule decides: the first placement rule that matches, or the hold that
         *     keeps the object from one that matches or may match
         * @param bytes of them
         * @param due of them, those whose bytes are not yet where the rule wants them and that have no open intent
         * @param dueBytes bytes of those
         * @param planned intents written by this run, or versions that it has expired or given another storage policy
         * @param unknown objects that some placement rule matches, or may match, and of which a missing fact kept this
         *     rule from being decided
         */
        public record RuleCount(String rule, long matched, long bytes, long due, long dueBytes, long planned,
                long unknown) {}
    }
}
