package io.spillway.identity.grant;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.StreamSupport;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.spillway.identity.store.StoredJson;

/**
 * A change of the principals in policies. Each function returns what replaces one principal.
 *
 * @param favoured for those that an Allow names, or that a Deny exempts with NotPrincipal
 * @param denied for those that a Deny names
 */
record PrincipalEdit(Function<String, List<String>> favoured, Function<String, List<String>> denied) {
    /** Removes what favours these principals. A Deny stays, because it only restricts a namesake. */
    static PrincipalEdit removing(Predicate<String> removed) {
        return new PrincipalEdit(principal -> removed.test(principal) ? List.of() : List.of(principal), List::of);
    }

    /** Returns the same text if the edit does not concern the policy, and an empty string if no statement is left. */
    String applyTo(String document) {
        ObjectNode original = StoredJson.decode(document, ObjectNode.class);
        ObjectNode policy = original.deepCopy();
        List<JsonNode> left = new ArrayList<>();
        for (JsonNode statement : elements(policy.path("Statement"))) {
            if (edit((ObjectNode) statement)) {
                left.add(statement);
            }
        }
        if (policy.equals(original)) {
            return document;
        }
        policy.putArray("Statement").addAll(left);
        return left.isEmpty() ? "" : policy.toString();
    }

    /** Returns whether the statement still applies to anybody. */
    private boolean edit(ObjectNode statement) {
        boolean negated = statement.has("NotPrincipal");
        if (!(statement.get(negated ? "NotPrincipal" : "Principal") instanceof ObjectNode types)) {
            return true;
        }
        var replacement = negated || statement.path("Effect").asText().equals("Allow") ? favoured : denied;
        for (String type : List.of("AWS", "CanonicalUser")) {
            List<String> before = elements(types.path(type)).stream().map(JsonNode::asText).toList();
            List<String> after = before.stream().map(replacement).flatMap(List::stream).toList();
            if (after.isEmpty()) {
                types.remove(type);
            } else if (!after.equals(before)) {
                after.stream().distinct().forEach(types.putArray(type)::add);
            }
        }
        if (types.isEmpty() && negated) {
            statement.remove("NotPrincipal");
            statement.put("Principal", "*");
        }
        return negated || !types.isEmpty();
    }

    /** A policy may have one value in place of a list. */
    private static List<JsonNode> elements(JsonNode node) {
        return node.isArray() || node.isMissingNode()
                ? StreamSupport.stream(node.spliterator(), false).toList()
                : List.of(node);
    }
}
