package io.spillway.cluster.api.access;

import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
/**
 * A client's request in the terms of access policies. Every call that it makes to the store is authorised by it.
 *
 * @param permissions all that it needs on its target, such as s3:PutObject; with none, the store denies it
 * @param source the permission that a copy needs on what it reads
 * @param keys adds its condition keys; called only if a policy or ACL is involved
 * @param acl that it asks for
 */
public record AccessRequest(List<String> permissions, Optional<String> source, Consumer<ConditionKeys> keys,
        Optional<Acl.Request> acl) {
    /** An operator's work in an account's name, such as an import. Bucket policies do not bind it, so never use it for a client. */
    public static final AccessRequest OPERATOR = new AccessRequest(List.of("spillway:Operate"), Optional.empty(),
            _ -> {}, Optional.empty());

    public boolean isOperator() {
        return permissions.equals(OPERATOR.permissions);
    }

    /** Whether it is a GET, or describes what a GET would return. */
    public boolean readsContent() {
        return permissions.contains("s3:GetObject") || permissions.contains("s3:GetObjectVersion");
    }

    /** Adds keys that are known only from the body. */
    public AccessRequest with(Consumer<ConditionKeys> more) {
        return new AccessRequest(permissions, source, keys.andThen(more), acl);
    }
}
