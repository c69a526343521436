package io.spillway.policy.check;

import java.util.List;

import io.spillway.policy.Policy;
import io.spillway.policy.yaml.Problem;

public sealed interface CheckResult {
    record Accepted(Policy policy) implements CheckResult {}

    /** The policy is invalid. It has at least one problem, and they are in text order. */
    record Rejected(List<Problem> problems) implements CheckResult {
        public Rejected {
            problems = List.copyOf(problems);
        }
    }
}
