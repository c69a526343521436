package io.spillway.gateway.s3.access;

import java.net.URLDecoder;
import java.net.URLEncoder;
import java.security.MessageDigest;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

import io.spillway.cluster.api.digest.Digests;
import io.spillway.gateway.s3.request.RequestHead;

import static java.nio.charset.StandardCharsets.UTF_8;

/**
 * Names the operator behind a request that is signed with a borrowed access key. The key's holder could sign any name,
 * so a tag has a MAC by a secret of the cluster, and holds for one method and path until it expires. It grants nothing.
 *
 * @param secrets the first one signs, and all verify
 */
public record OperatorTags(Supplier<List<byte[]>> secrets, InstantSource clock) {
    /** The name of the header, or of the query parameter in a URL that a browser gets. S3 ignores such parameters. */
    public static final String NAME = "x-operator";

    /** Returns a tag, {@code EXPIRY:MAC:NAME}, for a path that is not encoded. */
    public String sign(String operator, String method, String path, Instant expiry) {
        String name = URLEncoder.encode(operator.replaceAll("\\p{Cntrl}", " "), UTF_8);
        return format(secrets.get().getFirst(), expiry.getEpochSecond(), name, method, path.getBytes(UTF_8));
    }

    /** Returns the operator that a request names, or empty unless its tag is valid. */
    public Optional<String> findOperator(RequestHead head) {
        return head.headers().get(NAME).or(() -> head.query().get(NAME))
                .filter(tag -> tag.matches("[0-9]{1,12}:[0-9a-f]+:.*")).flatMap(tag -> {
                    String[] parts = tag.split(":", 3);
                    long expiry = Long.parseLong(parts[0]);
                    boolean valid = clock.instant().getEpochSecond() <= expiry && secrets.get().stream()
                            .map(secret -> format(secret, expiry, parts[2], head.method(), head.path()))
                            .anyMatch(expected -> MessageDigest.isEqual(expected.getBytes(UTF_8), tag.getBytes(UTF_8)));
                    return valid ? Optional.of(URLDecoder.decode(parts[2], UTF_8)) : Optional.empty();
                });
    }

    private static String format(byte[] secret, long expiry, String name, String method, byte[] path) {
        Mac mac = Digests.hmac(new SecretKeySpec(secret, "HmacSHA256"));
        mac.update((expiry + " " + name + " " + method + " ").getBytes(UTF_8));
        return expiry + ":" + HexFormat.of().formatHex(mac.doFinal(path), 0, 16) + ":" + name;
    }
}
