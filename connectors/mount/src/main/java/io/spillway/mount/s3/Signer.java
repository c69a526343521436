package io.spillway.mount.s3;

import java.security.GeneralSecurityException;
import java.util.Optional;
import java.util.TreeMap;

import io.spillway.transfer.s3.SignatureV4;
import org.apache.hc.core5.http.message.BasicClassicHttpRequest;

/** Turns the mount's requests into signed HTTP requests. */
public final class Signer {
    private final SignatureV4 signature;
    private final Optional<String> token;

    public Signer(String accessKey, String secretKey, String region, Optional<String> token)
            throws GeneralSecurityException {
        this.token = token;
        signature = new SignatureV4(accessKey, secretKey, region);
    }

    BasicClassicHttpRequest sign(Request request, String host) {
        request.header("host", host);
        token.ifPresent(session -> request.header("x-amz-security-token", session));
        String path = Request.path(request.object);
        String query = request.query();
        var signed = new BasicClassicHttpRequest(request.method, null, null,
                query.isEmpty() ? path : path + "?" + query);
        var headers = new TreeMap<String, String>(request.headers);
        signed.addHeader("authorization", signature.sign(request.method, path, query, headers));
        headers.forEach(signed::addHeader);
        return signed;
    }
}
