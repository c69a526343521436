package io.spillway.cluster.api.access;

import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
/**
 * A client's request in the terms of access policies. It authorises every store call that the request makes.
 *
 * @param permissions all permissions that the request needs, such as s3:PutObject; the store denies an empty list
 * @param source the permission that a copy needs on its source
 * @param keys adds the request's condition keys; called only if a policy or ACL is involved
 * @param acl the ACL that the request sets
 */
public record AccessRequest(List<String> permissions, Optional<String> source, Consumer<ConditionKeys> keys,
        Optional<Acl.Request> acl) {
    /**
     * An operator's work in an account's name, such as an import. Bucket policies do not bind it, so never use it for a
     * client.
     */
    public static final AccessRequest OPERATOR = new AccessRequest(List.of("spillway:Operate"), Optional.empty(),
            _ -> {}, Optional.empty());

    public boolean isOperator() {
        return permissions.equals(OPERATOR.permissions);
    }

    /** Whether the request is a GET, or describes what a GET would return. */
    public boolean readsContent() {
        return permissions.contains("s3:GetObject") || permissions.contains("s3:GetObjectVersion");
    }

    /** Adds condition keys that are known only from the request's body. */
    public AccessRequest withConditionKeys(Consumer<ConditionKeys> more) {
        return new AccessRequest(permissions, source, keys.andThen(more), acl);
    }
}
