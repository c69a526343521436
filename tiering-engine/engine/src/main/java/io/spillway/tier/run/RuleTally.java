package io.spillway.tier.run;

import io.spillway.cluster.api.registry.PolicyRunRecord.RunReport;

/** Accumulates one rule's counts during a run. It is not thread-safe. */
final class RuleTally {
    private final String rule;
    private long matched;
    private long bytes;
    private long due;
    private long dueBytes;
    private long planned;
    private long unknown;

    RuleTally(String rule) {
        this.rule = rule;
    }

    /** Resumes from earlier counts. */
    RuleTally(RunReport.RuleCount before) {
        rule = before.rule();
        matched = before.matched();
        bytes = before.bytes();
        due = before.due();
        dueBytes = before.dueBytes();
        planned = before.planned();
        unknown = before.unknown();
    }

    void addMatched(long size) {
        matched++;
        bytes += size;
    }

    void addDue(long size) {
        due++;
        dueBytes += size;
    }

    void addPlanned(long objects) {
        planned += objects;
    }

    void addUnknown() {
        unknown++;
    }

    RunReport.RuleCount toRuleCount() {
        return new RunReport.RuleCount(rule, matched, bytes, due, dueBytes, planned, unknown);
    }
}
