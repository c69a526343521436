package io.spillway.gateway.swift.container;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.spillway.cluster.api.access.BucketAccess;
import io.spillway.cluster.api.access.Identity;
import io.spillway.cluster.api.account.AccessKeys;
import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.name.NamespaceName;
import io.spillway.cluster.api.object.Containers;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.gateway.swift.request.Json;
import io.spillway.gateway.swift.request.SwiftCall;
import io.spillway.gateway.swift.request.SwiftException;
import io.spillway.gateway.swift.request.SwiftPath;
import io.spillway.policy.access.AccessQuery;
import io.spillway.policy.access.MalformedPolicyException;

/** Turns container ACLs into statements of the bucket policy, so that the store enforces them for every API. */
record ContainerAcls(Containers store, AccessKeys keys) {
    static final String READ = "x-container-read";
    static final String WRITE = "x-container-write";
    private static final String REFERRER = ".r:";
    private static final String LISTINGS = ".rlistings";

    /** Validates an ACL and returns its canonical spelling. */
    static String normalise(String header, String acl) throws SwiftException {
        List<String> elements = new ArrayList<>();
        for (String given : acl.split(",")) {
            String element = given.strip().replaceFirst("^\\.(?:r|ref|referr?er)\\s*:\\s*(-?)\\s*(?:\\*(?=.))?",
                    ".r:$1");
            if (element.startsWith(".") && element.contains(":")
                    && (header.equals(WRITE) || !element.matches("\\.r:-?(\\*|\\.?\\w[\\w.-]*)"))) {
                throw new SwiftException(400,
                        "Invalid ACL element " + element + "; referrers are written .r:HOST, in a read ACL only");
            }
            if (!element.isEmpty()) {
                elements.add(element);
            }
        }
        return String.join(",", elements);
    }

    /** Replaces the statements of one ACL in a policy, and keeps the rest. An empty string stands for no policy. */
    String apply(SwiftCall call, ContainerName bucket, String stored, String header, String acl)
            throws SwiftException, ObjectStoreException {
        ObjectNode policy = (ObjectNode) Json.stored(stored.isEmpty() ? "{\"Version\":\"2012-10-17\"}" : stored);
        String sid = header.equals(READ) ? "SwiftRead" : "SwiftWrite";
        JsonNode old = policy.path("Statement");
        ArrayNode statements = policy.putArray("Statement");
        for (JsonNode statement : old.isObject() ? List.of(old) : old) {
            if (!statement.path("Sid").asText().matches(sid + "\\d+")) {
                statements.add(statement);
            }
        }
        int number = 0;
        for (ObjectNode grant : grants(call.path().account(), header, List.of(acl.split(",")))) {
            grant.put("Sid", sid + number++).putArray("Resource").add("arn:aws:s3:::" + bucket.localName())
                    .add("arn:aws:s3:::" + bucket.localName() + "/*");
            statements.add(grant);
        }
        try {
            if (number > 0 && BucketAccess.parse(policy.toString()).isPublic()
                    && store.configuration(bucket).access().isBlockEnabled(BucketAccess.Block.BlockPublicPolicy)) {
                throw new ObjectStoreException.PublicAccessBlocked(BucketAccess.Block.BlockPublicPolicy);
            }
        } catch (MalformedPolicyException e) {
            throw new SwiftException(400, "The ACL does not fit into the bucket policy: " + e.getMessage());
        }
        return statements.isEmpty() ? "" : policy.toString();
    }

    private List<ObjectNode> grants(AccountName owner, String header, List<String> elements) {
        List<String> actions = header.equals(READ)
                ? List.of("s3:GetObject", "s3:ListBucket")
                : List.of("s3:PutObject", "s3:DeleteObject");
        List<ObjectNode> grants = new ArrayList<>();
        List<String> named = elements.stream().flatMap(element -> arn(owner.namespace(), element).stream()).toList();
        if (!named.isEmpty()) {
            grants.add(allow(named, actions));
        }
        for (int i = 0; i < elements.size(); i++) {
            String element = elements.get(i);
            if (element.equals("*:*")) {
                grants.add(allow(List.of("*"), actions));
                condition(grants.getLast(), "StringNotEquals", "aws:PrincipalType").add("Anonymous");
            } else if (element.equals(owner + ":*")) {
                // Naming the owner's root would grant its users nothing.
                grants.add(allow(List.of("*"), actions));
                condition(grants.getLast(), "StringEquals", "aws:PrincipalAccount").add(owner.value());
            } else if (element.matches("\\*:\\w+")) {
                grants.add(allow(List.of("*"), actions));
                condition(grants.getLast(), "StringEquals", "aws:userid").add(element.substring(2));
            } else if (element.startsWith(REFERRER) && !element.startsWith(".r:-")) {
                grants.add(allow(List.of("*"),
                        elements.contains(LISTINGS)
                                ? List.of("s3:GetObject", "s3:ListBucket")
                                : List.of("s3:GetObject")));
                restrictReferrers(grants.getLast(), element.substring(REFERRER.length()),
                        elements.subList(i, elements.size()));
            }
        }
        return grants;
    }

    /** The last matching element decides, so only later denials apply. */
    private static void restrictReferrers(ObjectNode grant, String host, List<String> later) {
        if (!host.equals("*")) {
            addHost(condition(grant, "StringLike", "aws:Referer"), host);
        }
        later.stream().filter(element -> element.startsWith(".r:-"))
                .forEach(denial -> addHost(condition(grant, "StringNotLike", "aws:Referer"),
                        denial.substring(".r:-".length())));
    }

    private static void addHost(ArrayNode patterns, String host) {
        for (String scheme : List.of("http://", "https://")) {
            String origin = scheme + (host.startsWith(".") ? "*" : "") + host;
            patterns.add(origin).add(origin + "/*").add(origin + ":*");
        }
    }

    private static ArrayNode condition(ObjectNode grant, String operator, String key) {
        return grant.withObjectProperty("Condition").withObjectProperty(operator).withArrayProperty(key);
    }

    private static ObjectNode allow(List<String> principals, List<String> actions) {
        ObjectNode statement = Json.object().put("Effect", "Allow");
        principals.forEach(statement.putObject("Principal").putArray("AWS")::add);
        actions.forEach(statement.putArray("Action")::add);
        return statement;
    }

    /** As in Swift, an element that names nobody grants nothing. */
    private Optional<String> arn(NamespaceName namespace, String element) {
        String[] parts = element.replaceFirst("^" + SwiftPath.ACCOUNT_PREFIX, "").split(":", 2);
        Optional<AccessKeys.AccessKey> key = keys.find(parts[parts.length - 1])
                .filter(found -> namespace.contains(found.account()));
        if (key.isPresent()) {
            return Optional.of(key.get().identity() instanceof Identity.Iam user
                    ? user.arns().getFirst()
                    : AccessQuery.rootArn(key.get().account().value()));
        }
        // A bare word is a Keystone role, which must not be taken for an account.
        if (!AccountName.isLegal(parts[0]) || element.equals(parts[0])) {
            return Optional.empty();
        }
        return parts.length == 1 || parts[1].equals("*")
                ? Optional.of(AccessQuery.rootArn(parts[0]))
                : Optional.of(parts[1]).filter(user -> user.matches("[\\w+=.@-]+"))
                        .map(user -> "arn:aws:iam::" + parts[0] + ":user/" + user);
    }
}
