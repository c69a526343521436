package io.spillway.gateway.s3.auth;

import java.util.Optional;

import io.spillway.cluster.api.object.RequestContext.Principal;
import io.spillway.gateway.s3.request.RequestHead;

/**
 * A request whose signature holds, or an anonymous one. Only the verifier makes one.
 *
 * @param chunks the chain that the chunks of a signed stream must continue; empty for every other payload
 */
public record VerifiedRequest(RequestHead head, Principal.AccountPrincipal principal, Payload payload,
        Optional<ChunkSignatures> chunks) {
    public boolean isPresignedV2() {
        return head.query().has(SignatureV2.KEY_ID);
    }

    /** Whether the signature covers a query parameter. Version 2 leaves out those of newer operations. */
    public boolean signs(String parameter) {
        return !isPresignedV2() || SignatureV2.SIGNED_PARAMETERS.contains(parameter);
    }
}
