package io.spillway.gateway.s3.auth;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Set;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

import io.spillway.cluster.api.account.Secret;
import io.spillway.cluster.api.digest.Digests;
import io.spillway.gateway.s3.request.RequestHead;

/**
 * Verifies Signature Version 2 presigned URLs, which the AWS CLI and boto3 still create by default. The signature
 * covers the method, the path, every {@code x-amz-} header and the parameters listed here; others cannot change what
 * the request does to an object.
 */
final class SignatureV2 {
    static final String KEY_ID = "AWSAccessKeyId";
    private static final String HMAC = "HmacSHA1";
    static final Set<String> SIGNED_PARAMETERS = Set.of("accelerate", "acl", "analytics", "cors",
            "defaultObjectAcl", "delete", "inventory", "lifecycle", "location", "logging", "metrics", "notification",
            "object-lock", "partNumber", "policy", "replication", "requestPayment", "response-cache-control",
            "response-content-disposition", "response-content-encoding", "response-content-language",
            "response-content-type", "response-expires", "restore", "select", "select-type", "storageClass", "tagging",
            "torrent", "uploadId", "uploads", "versionId", "versioning", "versions", "website");

    private SignatureV2() {}

    /** @param host {@code /BUCKET} for a virtual-hosted request, or empty in path style */
    static boolean isSignatureValid(Secret secret, RequestHead head, String host) {
        byte[] signature = head.query().get("Signature").orElse("").getBytes(StandardCharsets.ISO_8859_1);
        String resource = host + head.canonicalPath();
        // boto3 signs /BUCKET/ and asks for /BUCKET.
        return MessageDigest.isEqual(sign(secret, text(head, resource)), signature)
                || (resource.lastIndexOf('/') == 0
                        && MessageDigest.isEqual(sign(secret, text(head, resource + "/")), signature));
    }

    static String stringToSign(RequestHead head, String host) {
        return text(head, host + head.canonicalPath());
    }

    private static String text(RequestHead head, String resource) {
        StringBuilder text = new StringBuilder(256);
        text.append(head.method()).append('\n').append(head.headers().get("content-md5").orElse("")).append('\n')
                .append(head.headers().get("content-type").orElse("")).append('\n')
                .append(head.query().get("Expires").orElse("")).append('\n');
        for (String name : head.headers().names().tailSet("x-amz-")) {
            if (!name.startsWith("x-amz-")) {
                break;
            }
            text.append(name).append(':').append(head.headers().get(name).orElse("")).append('\n');
        }
        List<String> parameters = new ArrayList<>();
        for (String name : head.query().names()) {
            if (SIGNED_PARAMETERS.contains(name)) {
                String value = head.query().get(name).orElse("");
                parameters.add(value.isEmpty() ? name : name + "=" + value);
            }
        }
        parameters.sort(null);
        return text.append(resource).append(parameters.isEmpty() ? "" : "?")
                .append(String.join("&", parameters)).toString();
    }

    static byte[] sign(Secret secret, String text) {
        Mac mac = Digests.hmac(new SecretKeySpec(secret.reveal().getBytes(StandardCharsets.UTF_8), HMAC));
        return Base64.getEncoder().encode(mac.doFinal(text.getBytes(StandardCharsets.ISO_8859_1)));
    }
}
