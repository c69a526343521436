package io.spillway.policy.access;

import java.util.List;

/**
 * A policy in IAM's language. Immutable.
 *
 * @param faults why statements cannot be enforced as written; those statements fail closed
 */
public record AccessPolicy(List<Statement> statements, List<String> faults) {
    /** S3's limit for a bucket policy, in UTF-8. */
    public static final int MAX_BYTES = 20 << 10;

    /** An identity policy has no Principal, and a trust policy no Resource. */
    public enum Kind {
        IDENTITY, BUCKET, TRUST
    }

    public AccessPolicy {
        statements = List.copyOf(statements);
        faults = List.copyOf(faults);
    }

    /** @param name how explanations call the policy */
    public static AccessPolicy parse(String name, String json, Kind kind) throws MalformedPolicyException {
        return Enforcement.failClosed(kind, new AccessPolicyParser(name, kind, PolicyJson.read(json)).statements());
    }

    /** Refuses a new policy with faults. Earlier releases stored such policies, so {@link #parse} accepts them. */
    public void requireEnforceable() throws MalformedPolicyException {
        if (!faults.isEmpty()) {
            throw new MalformedPolicyException("Policy is invalid: " + faults.getFirst());
        }
    }

    /** The statements that apply, whether they allow or deny. A query that takes too much work gets a Deny. */
    public List<Statement> matching(AccessQuery query) {
        try {
            return statements.stream().filter(statement -> statement.appliesTo(query)).toList();
        } catch (WorkLimit.Exceeded _) {
            return List.of(Statement.OVER_LIMIT);
        }
    }

    /** Whether a bucket policy is public, as S3's Block Public Access defines it. */
    public boolean isPublic() {
        return statements.stream().anyMatch(Statement::isPublic);
    }

    /** The ARNs, services and wildcards that its statements name as principals. */
    public List<String> principals() {
        return statements.stream().flatMap(statement -> statement.principals().stream()).distinct().toList();
    }

    /** The principals that its Deny statements name. A misspelt one would disable its statement. */
    public List<String> deniedPrincipals() {
        return statements.stream().flatMap(statement -> statement.deniedPrincipals().stream()).distinct().toList();
    }

    /** Refuses resources outside the bucket, which a policy copied from another bucket has. */
    public void requireResourcesIn(String bucket) throws MalformedPolicyException {
        String arn = "arn:aws:s3:::" + bucket;
        for (Statement statement : statements) {
            if (statement.lacksObjectResource()) {
                throw new MalformedPolicyException("Action does not apply to any resource(s) in " + statement
                        + "; for objects, use " + arn + "/*");
            }
            for (Template resource : statement.resources()) {
                if (!Template.plain(resource.toString().split("/", 2)[0]).matches(arn)) {
                    throw new MalformedPolicyException(
                            "Policy has invalid resource " + resource + "; use " + arn + " or " + arn + "/*");
                }
            }
        }
    }
}
