package io.spillway.gateway.s3.auth;

import java.util.Optional;

import io.spillway.cluster.api.object.RequestContext.Principal;
import io.spillway.gateway.s3.request.RequestHead;

/**
 * A request whose signature holds, or an anonymous one. Only the verifier makes one that reaches the store.
 *
 * @param chunks the chain that the chunks of a signed stream must continue; empty for every other payload
 */
public record VerifiedRequest(RequestHead head, Principal.AccountPrincipal principal, Payload payload,
        Optional<ChunkSignatures> chunks) {
    /** Marks a form signed by Version 2. It is no legal header name, so no client can send it. */
    static final String FORM_V2 = ":form-v2";

    public static VerifiedRequest anonymous(RequestHead head) {
        return new VerifiedRequest(head, Principal.AccountPrincipal.ANONYMOUS, new Payload.Unsigned(),
                Optional.empty());
    }

    public boolean isVersion2() {
        return isPresignedV2() || head.headers().has(FORM_V2);
    }

    public boolean isPresignedV2() {
        return head.query().has(SignatureV2.KEY_ID);
    }

    /** Whether the signature covers a query parameter. Version 2 leaves out those of newer operations. */
    public boolean isParameterSigned(String parameter) {
        return !isPresignedV2() || SignatureV2.SIGNED_PARAMETERS.contains(parameter);
    }
}
