package io.spillway.appliance.metrics;

import java.util.LinkedHashMap;
import java.util.Map;

import io.micrometer.core.instrument.Tags;
import io.spillway.tiering.cost.promise.Promise;
import io.spillway.tiering.cost.promise.Promises;

/** What the policies' plans promised, beside what has happened. */
final class PromiseMetrics {
    private PromiseMetrics() {}

    static void refresh(StateMetrics metrics, Map<String, Promises.Comparison> policies) {
        Map<Tags, Number> promised = new LinkedHashMap<>();
        Map<Tags, Number> actual = new LinkedHashMap<>();
        policies.forEach((policy, comparison) -> {
            add(promised, policy, comparison.promise().totalsAfter(comparison.days()));
            add(actual, policy, comparison.actual());
        });
        metrics.setGauge("policy.promised",
                "What a policy's plan promised up to today: bytes, requests, egress or cost. Only the leader"
                        + " reports it.",
                promised);
        metrics.setGauge("policy.actual",
                "What has happened since a policy was applied: bytes, requests, egress or cost. Only the leader"
                        + " reports it.",
                actual);
    }

    private static void add(Map<Tags, Number> values, String policy, Promise.Figures figures) {
        Tags tags = Tags.of("policy", policy);
        values.put(tags.and("figure", "bytes"), figures.moved());
        values.put(tags.and("figure", "requests"), figures.requests());
        values.put(tags.and("figure", "egress"), figures.egress());
        figures.cost().ifPresent(cost -> values.put(tags.and("figure", "cost"), cost));
    }
}
