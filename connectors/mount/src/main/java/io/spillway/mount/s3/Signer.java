package io.spillway.mount.s3;

import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.HexFormat;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

import org.apache.hc.core5.http.message.BasicClassicHttpRequest;

import static java.nio.charset.StandardCharsets.UTF_8;
/** Signature Version 4 with an unsigned payload. */
public final class Signer {
    private static final DateTimeFormatter STAMP = DateTimeFormatter.ofPattern("yyyyMMdd'T'HHmmss'Z'")
            .withZone(ZoneOffset.UTC);
    private static final String PAYLOAD = "UNSIGNED-PAYLOAD";
    private static final String HMAC = "HmacSHA256";

    private final String accessKey;
    private final String secretKey;
    private final String region;
    private final Mac mac;
    private final MessageDigest sha256;
    /** The scope for which {@link #mac} holds the key. */
    private String scope = "";

    public Signer(String accessKey, String secretKey, String region) throws GeneralSecurityException {
        this.accessKey = accessKey;
        this.secretKey = secretKey;
        this.region = region;
        mac = Mac.getInstance(HMAC);
        sha256 = MessageDigest.getInstance("SHA-256");
    }

    synchronized BasicClassicHttpRequest sign(Request request, String host) {
        String stamp = STAMP.format(Instant.now());
        deriveKey(stamp.substring(0, 8));
        request.header("host", host).header("x-amz-date", stamp).header("x-amz-content-sha256", PAYLOAD);
        String path = Request.path(request.object);
        String query = request.query();
        var signed = new BasicClassicHttpRequest(request.method, null, null,
                query.isEmpty() ? path : path + "?" + query);
        StringBuilder canonical = new StringBuilder(request.method + "\n" + path + "\n" + query + "\n");
        request.headers.forEach((name, value) -> {
            signed.addHeader(name, value);
            canonical.append(name).append(':').append(value.contains("  ") ? value.replaceAll(" +", " ") : value)
                    .append('\n');
        });
        String names = String.join(";", request.headers.keySet());
        canonical.append('\n').append(names).append('\n').append(PAYLOAD);
        String text = "AWS4-HMAC-SHA256\n" + stamp + "\n" + scope + "\n"
                + HexFormat.of().formatHex(sha256.digest(canonical.toString().getBytes(UTF_8)));
        signed.addHeader("authorization", "AWS4-HMAC-SHA256 Credential=" + accessKey + "/" + scope + ", SignedHeaders="
                + names + ", Signature=" + HexFormat.of().formatHex(mac.doFinal(text.getBytes(UTF_8))));
        return signed;
    }

    private void deriveKey(String day) {
        if (scope.startsWith(day)) {
            return;
        }
        scope = day + "/" + region + "/s3/aws4_request";
        try {
            mac.init(new SecretKeySpec(("AWS4" + secretKey).getBytes(UTF_8), HMAC));
            for (String step : scope.split("/")) {
                mac.init(new SecretKeySpec(mac.doFinal(step.getBytes(UTF_8)), HMAC));
            }
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("HMAC accepts any key", e);
        }
    }
}
