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

    void matched(long size) {
        matched++;
        bytes += size;
    }

    void due(long size) {
        due++;
        dueBytes += size;
    }

    void planned(long objects) {
        planned += objects;
    }

    void unknown() {
        unknown++;
    }

    RunReport.RuleCount count() {
        return new RunReport.RuleCount(rule, matched, bytes, due, dueBytes, planned, unknown);
    }
}
