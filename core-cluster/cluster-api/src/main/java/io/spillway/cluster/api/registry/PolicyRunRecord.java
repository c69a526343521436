package io.spillway.cluster.api.registry;

import java.time.Instant;
import java.util.List;
import java.util.Optional;

import io.spillway.cluster.api.name.ContainerName;

/**
 * A run of a policy, as it is kept.
 *
 * @param number from 1, ascending in its policy
 * @param version of the policy that it judges by; the one in force, which may change while it goes on
 * @param instant that decides; it may lie ahead of the clock
 * @param asked when it became due, or when a person asked for it
 * @param ended when it was over
 * @param passed the last container that it is through with; it goes on behind it after a restart
 * @param report what it has found so far
 * @param problem why it ended early
 */
public record PolicyRunRecord(String policy, long number, Trigger trigger, State state, long version, Instant instant,
        Instant asked, Optional<Instant> ended, Optional<ContainerName> passed, RunReport report,
        Optional<String> problem) {
    /** Who began it. */
    public enum Trigger {
        CLOCK, PERSON,
        /** The pool has crossed a mark of a capacity policy. From format level 25 on. */
        CAPACITY
    }

    /** How far it is. */
    public enum State {
        /** Other runs come first. */
        WAITING, RUNNING, DONE,
        /** It ended early. What it had planned until then is done nevertheless. */
        FAILED;

        public boolean isOpen() {
            return this == WAITING || this == RUNNING;
        }
    }

    /** As it goes on. */
    public PolicyRunRecord running(long byVersion, Optional<ContainerName> upTo, RunReport soFar) {
        return new PolicyRunRecord(policy, number, trigger, State.RUNNING, byVersion, instant, asked, Optional.empty(),
                upTo, soFar, Optional.empty());
    }

    /** As it is over. */
    public PolicyRunRecord ended(Instant at, RunReport found, Optional<String> why) {
        return new PolicyRunRecord(policy, number, trigger, why.isPresent() ? State.FAILED : State.DONE, version,
                instant, asked, Optional.of(at), passed, found, why);
    }

    /**
     * What a run found and planned.
     *
     * @param containers that the policy applies to
     * @param objects in them, when the run came to each
     * @param passed of them, those that had not changed nor come of age since the policy's last run, so that nobody looked
     * @param staying of those that it looked at, the ones over which no rule decides: they stay as they are
     * @param rules in the order of the policy
     * @param problems what kept objects from being planned, each once
     */
    public record RunReport(long containers, long objects, long passed, long staying, List<RuleCount> rules,
            List<Problem> problems) {

        public RunReport {
            rules = List.copyOf(rules);
            problems = List.copyOf(problems);
        }

        /** Those of the problems that name a bucket which could not be read. */
        public List<String> passedOver() {
            return problems.stream().filter(problem -> problem.kind() == Problem.Kind.PASSED_OVER).map(Problem::text)
                    .toList();
        }

        /** Why objects that a rule decides over were left as they are. */
        public record Problem(Kind kind, String text) {
            public enum Kind {
                /** Somebody has to do something. */
                HINDERS,
                /** A later run goes on by itself. */
                WAITS,
                /** A bucket could not be read. */
                PASSED_OVER
            }

            public static Problem passedOver(ContainerName bucket, String reason) {
                return new Problem(Kind.PASSED_OVER, "bucket " + bucket + " was passed over: " + reason);
            }
        }

        /**
         * What one rule decided.
         *
         * @param matched objects over which the rule decides: the first placement rule that matches, or the hold that keeps
         *        the object from one that matches or may match
         * @param bytes of them
         * @param due of them, those whose bytes are not yet where the rule wants them and that have no open intent
         * @param dueBytes bytes of those
         * @param planned intents written by this run, or versions that it has expired or given another storage policy
         * @param unknown objects that some placement rule matches, or may match, and of which a missing fact kept this rule
         *        from being decided
         */
        public record RuleCount(String rule, long matched, long bytes, long due, long dueBytes, long planned,
                long unknown) {}
    }
}
