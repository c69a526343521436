package io.spillway.identity.leak;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.StreamSupport;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.spillway.cluster.api.access.Authorship;
import io.spillway.cluster.api.access.Lineage;
import io.spillway.identity.store.StoredJson;

/** A key that was in the wrong hands since some time, and the rules that IAM and bucket policies share. */
record Leak(String key, Instant since, long now) {
    boolean wrote(Authorship authors) {
        return authors.last().hasActedSince(key, since);
    }

    boolean touched(Authorship authors) {
        return wrote(authors) || authors.earlier().hasActedSince(key, since);
    }

    boolean isSuspected(Authorship authors) {
        return authors.last().mayHaveActedSince(key, since) || authors.earlier().mayHaveActedSince(key, since);
    }

    boolean isUnknown(Authorship authors) {
        return authors.last().hasActedSince(Lineage.UNKNOWN, since) || authors.earlier().hasActedSince(Lineage.UNKNOWN,
                since);
    }

    static Finding suspected(String subject, String what, String document) {
        return new Finding(Finding.State.REVIEW, subject,
                what + ": it may come from the key, which wrote an earlier version of a role's trust policy", document);
    }

    static Finding editedSince(String subject, String what, String document) {
        return new Finding(Finding.State.REVIEW, subject,
                what + ": another key has rewritten it since, and may have kept a grant", document);
    }

    /**
     * Reports a policy that the key wrote, and returns what a revocation leaves of it. Removing a Deny could widen
     * access.
     */
    static Optional<String> withoutAllows(String subject, String what, String document, List<Finding> findings) {
        ObjectNode policy = StoredJson.decode(document, ObjectNode.class);
        List<JsonNode> statements = statements(policy);
        List<JsonNode> denials = statements.stream().filter(Leak::isDenial).toList();
        if (!denials.isEmpty()) {
            findings.add(new Finding(Finding.State.REVIEW, subject, what + ": its Deny statements stay"));
        }
        if (denials.size() == statements.size()) {
            return Optional.of(document);
        }
        findings.add(new Finding(Finding.State.REVOCABLE, subject, what + ": all Allow statements", document));
        policy.putArray("Statement").addAll(denials);
        return denials.isEmpty() ? Optional.empty() : Optional.of(policy.toString());
    }

    static boolean denies(String document) {
        return statements(StoredJson.decode(document, ObjectNode.class)).stream().anyMatch(Leak::isDenial);
    }

    private static List<JsonNode> statements(JsonNode policy) {
        JsonNode all = policy.path("Statement");
        return all.isArray() ? StreamSupport.stream(all.spliterator(), false).toList() : List.of(all);
    }

    private static boolean isDenial(JsonNode statement) {
        return statement.path("Effect").asText().equalsIgnoreCase("Deny");
    }
}
