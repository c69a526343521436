package io.spillway.cluster.store;

import java.util.List;

import io.spillway.cluster.access.AccessEvaluation;
import io.spillway.cluster.api.access.AccessRequest;
import io.spillway.cluster.api.access.Acl;
import io.spillway.cluster.api.access.Identity;
import io.spillway.cluster.api.object.Authoriser;
import io.spillway.cluster.api.object.Authoriser.Action;
import io.spillway.cluster.api.object.Authoriser.Resource;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.object.RequestContext;
import io.spillway.cluster.api.object.RequestContext.Principal;

/**
 * A client needs both its key's permissions and the consent of policies and ACLs. Without those, an account reaches
 * only what it owns. A part of the appliance may read and list, and write nothing: what it changes goes through ports
 * of its own.
 */
public final class AccountAuthoriser implements Authoriser {
    @Override
    public void authorise(RequestContext context, Action action, Resource resource, ResourceState stored)
            throws ObjectStoreException {
        switch (context.principal()) {
            case Principal.AccountPrincipal caller -> {
                if (!allows(caller, context.access(), action, resource, stored)) {
                    throw new ObjectStoreException.AccessDenied(action, resource);
                }
                if (!caller.rights().allow(action, resource)) {
                    throw new ObjectStoreException.BeyondKeyRights(caller.accessKeyId(), caller.rights());
                }
            }
            case Principal.SystemPrincipal _ -> {
                if (!action.isRead()) {
                    throw new ObjectStoreException.AccessDenied(action, resource);
                }
            }
        }
    }

    private static boolean allows(Principal.AccountPrincipal caller, AccessRequest request, Action action,
            Resource resource, ResourceState stored) throws ObjectStoreException {
        boolean isOwner = caller.identity() instanceof Identity.Account && caller.account().equals(resource.owner());
        try {
            if (request.isOperator() || !(caller.identity() instanceof Identity.Iam) && stored.bucket()
                    .hasNoPolicyOrAcls()) {
                return isOwner;
            }
        } catch (ObjectStoreException.Damaged e) {
            // The policy is unknown. The owner can still replace it, or delete the bucket.
            if (isOwner && !(resource instanceof Resource.ContainerResource)) {
                throw e;
            }
            return isOwner;
        }
        List<String> needed = permissions(request, action, stored).stream()
                .filter(permission -> !permission.equals("s3:PutObjectAcl") || !grantsOnlyToBucketOwner(request,
                        resource))
                .toList();
        AccessEvaluation evaluation = new AccessEvaluation(caller, request.keys(), action, resource, stored);
        return !needed.isEmpty() && needed.stream().allMatch(permission -> evaluation.decideCall(permission).allowed());
    }

    /** A write whose grants name only the bucket's owner equals a canned ACL that needs no s3:PutObjectAcl. */
    private static boolean grantsOnlyToBucketOwner(AccessRequest request, Resource resource) {
        return request.permissions().contains("s3:PutObject")
                && request.acl().orElse(null) instanceof Acl.Explicit(var grants)
                && grants.stream().allMatch(grant -> grant.grantee().equals(resource.owner().value()));
    }

    private static List<String> permissions(AccessRequest request, Action action, ResourceState stored) {
        if (action == Action.BYPASS_GOVERNANCE) {
            return List.of(AccessEvaluation.BYPASS);
        }
        if (action == Action.DELETE_OBJECT && stored.version().isPresent()) {
            return List.of("s3:DeleteObjectVersion");
        }
        return request.source().filter(_ -> action == Action.READ_OBJECT).map(List::of).orElse(request.permissions());
    }
}
