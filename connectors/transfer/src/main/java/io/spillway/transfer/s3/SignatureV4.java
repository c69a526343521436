package io.spillway.transfer.s3;

import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.HexFormat;
import java.util.SortedMap;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

/** Signature Version 4 with an unsigned payload. */
public final class SignatureV4 {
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

    public SignatureV4(String accessKey, String secretKey, String region) throws GeneralSecurityException {
        this.accessKey = accessKey;
        this.secretKey = secretKey;
        this.region = region;
        mac = Mac.getInstance(HMAC);
        sha256 = MessageDigest.getInstance("SHA-256");
    }

    /**
     * Adds the date and the payload's marker to the headers, and returns the value for {@code Authorization}.
     *
     * @param path and {@code query} in their canonical form
     * @param headers by lower-case name, with the host; each char is one byte
     */
    public synchronized String sign(String method, String path, String query, SortedMap<String, String> headers) {
        String stamp = STAMP.format(Instant.now());
        deriveKey(stamp.substring(0, 8));
        headers.put("x-amz-date", stamp);
        headers.put("x-amz-content-sha256", PAYLOAD);
        StringBuilder canonical = new StringBuilder(method + "\n" + path + "\n" + query + "\n");
        headers.forEach((name, value) -> canonical.append(name).append(':')
                .append(value.contains("  ") ? value.replaceAll(" +", " ") : value).append('\n'));
        String names = String.join(";", headers.keySet());
        canonical.append('\n').append(names).append('\n').append(PAYLOAD);
        String text = "AWS4-HMAC-SHA256\n" + stamp + "\n" + scope + "\n"
                + HexFormat.of().formatHex(sha256.digest(canonical.toString().getBytes(ISO_8859_1)));
        return "AWS4-HMAC-SHA256 Credential=" + accessKey + "/" + scope + ", SignedHeaders=" + names + ", Signature="
                + HexFormat.of().formatHex(mac.doFinal(text.getBytes(UTF_8)));
    }

    private void deriveKey(String day) {
        if (scope.startsWith(day)) {
            return;
        }
        scope = day + "/" + region + "/s3/aws4_request";
        try {
            mac.init(new SecretKeySpec(("AWS4" + secretKey).getBytes(UTF_8), HMAC));
            for (String step : scope.split("/", -1)) {
                mac.init(new SecretKeySpec(mac.doFinal(step.getBytes(UTF_8)), HMAC));
            }
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("HMAC accepts any key", e);
        }
    }
}
