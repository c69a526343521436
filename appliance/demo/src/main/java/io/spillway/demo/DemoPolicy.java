package io.spillway.demo;

import java.time.Duration;

/** A policy with one rule, which tiers the objects of the demo's bucket that meet a condition. */
record DemoPolicy(String rule, String condition) {
    static final String BUCKET = "demo";
    static final String NAME = "archive";
    static final String TARGET = "cloud";
    /** For files that are too new for a rule on age. */
    static final DemoPolicy BY_TYPE = new DemoPolicy("all but Markdown", "object.extension != \"md\"");

    static DemoPolicy olderThan(Duration age) {
        return new DemoPolicy("old files", "object.age > days(" + age.toDays() + ")");
    }

    String text() {
        return """
                apiVersion: spillway/v1
                policy: %s
                applies: { containers: [%s] }
                rules:
                  - name: %s
                    when: %s
                    then: { tier: %s }
                """.formatted(NAME, BUCKET, rule, condition, TARGET);
    }
}
