package io.spillway.appliance.admin.request;

import java.util.Map;
import java.util.Set;

/**
 * How strictly a route reads its fields. A route that changes something counts as one that deletes or grants unless it
 * is listed here, so a new route is strict.
 *
 * @param path below {@code /v1/}, with {@code *} for each variable
 */
record RouteRules(String method, String path) {
    /** POST routes that neither delete nor grant. Plans are among them: another request carries them out. */
    private static final Set<String> NON_DESTRUCTIVE_ROUTES = Set.of("alert-channels", "alert-channels/*/tests",
            "backups",
            "cluster/moves",
            "cluster/rebalance", "evacuations", "exports", "function-parts", "functions/*/batches",
            "functions/*/batches/*/cancel",
            "functions/*/tests", "imports", "jobs/*", "namespaces", "offloads", "policies/*/pause",
            "policies/*/runs/*/settle",
            "policies/check",
            "policies/from-lifecycle", "policies/lifecycles/pause", "policy-plans",
            "put-backs", "recall-jobs",
            "recall-jobs/*/cancel", "recall-jobs/*/pause", "recall-jobs/*/resume", "recalls", "recovery/checks",
            "recovery-tests",
            "rollbacks/*/cancel",
            "simulations",
            "site/buckets/check", "site/drills", "site/proofs", "sso/*/tests", "target-audits", "target-probes",
            "targets/paces",
            "transfers/*/accept", "transfers/*/cancel", "transfers/*/pause", "transfers/*/rate",
            "usage/recounts",
            "webhooks/*/tests");

    /** Fields of strict routes in which the empty text has a meaning of its own. */
    private static final Map<String, Set<String>> MAY_BE_EMPTY = Map.ofEntries(
            Map.entry("expired/*/restore", Set.of("prefix")),
            Map.entry("free-jobs", Set.of("prefix")),
            Map.entry("protection/*/later-writes/take", Set.of("prefix")),
            Map.entry("protection/*/later-writes/discard", Set.of("prefix")),
            Map.entry("functions", Set.of("module", "on", "filter", "role", "hosts", "memory", "timeout", "maxOutput")),
            // The route refuses it, since leaving it out is no remedy.
            Map.entry("keys/*/revoke", Set.of("since")),
            Map.entry("placement/download", Set.of("host")),
            Map.entry("policy-plans/*/apply", Set.of("text")),

            Map.entry("s3/deletions", Set.of("cursor")),
            Map.entry("s3/endpoint/urls", Set.of("query", "host")),
            Map.entry("s3/endpoint/links", Set.of("version", "host")),
            Map.entry("s3/endpoint/archives", Set.of("prefix")),
            Map.entry("s3/requests", Set.of("account", "key", "query", "body")),
            Map.entry("salvages/*", Set.of("into")),
            Map.entry("webhooks", Set.of("token")));

    static RouteRules of(String method, String template) {
        return new RouteRules(method, template.substring("/v1/".length()).replaceAll("\\{[^}]*}", "*"));
    }

    boolean reads() {
        return method.equals("GET") || method.equals("HEAD");
    }

    /** Whether unknown and empty fields are refused. */
    boolean isStrict() {
        return !reads() && !(method.equals("POST") && NON_DESTRUCTIVE_ROUTES.contains(path));
    }

    /** Whether this body means every object, because no field narrows it. */
    boolean selectsAll(Map<?, ?> body) {
        return path.matches(".*/(drop|restore|take)") && body.entrySet().stream().allMatch(
                field -> field.getValue() == null || path.startsWith("site/") && "bucket".equals(field.getKey()));
    }

    /** Whether this field may be the empty text. */
    boolean mayBeEmpty(String field) {
        return !isStrict() || MAY_BE_EMPTY.getOrDefault(path, Set.of()).contains(field);
    }
}
