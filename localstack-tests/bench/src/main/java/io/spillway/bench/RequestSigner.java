package io.spillway.bench;

import java.nio.charset.StandardCharsets;
import java.time.Clock;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.util.HexFormat;
import javax.crypto.spec.SecretKeySpec;

import io.spillway.cluster.api.digest.Digests;

/**
 * Signature version 4 in the Authorization header, with {@code UNSIGNED-PAYLOAD}: the generator's CPU time is the
 * server's loss here. Used by one thread. Path and query come encoded and, the query, in order.
 */
final class RequestSigner {
    private static final DateTimeFormatter STAMP = DateTimeFormatter.ofPattern("yyyyMMdd'T'HHmmss'Z'");
    private static final String REGION = "us-east-1";
    private static final String SPILLWAY_HEADER_PREFIX = "x-spillway-";
    private static final String SIGNED = "host;x-amz-content-sha256;x-amz-date";

    private final Credentials credentials;
    private final String host;
    private final Clock clock;
    private String day = "";
    private byte[] dayKey = new byte[0];

    RequestSigner(Credentials credentials, String host, Clock clock) {
        this.credentials = credentials;
        this.host = host;
        this.clock = clock;
    }

    /**
     * Returns the signed request line and headers, including the empty line.
     *
     * @param more extra header lines with their line ends; a Spillway header is signed, and must be the only one
     */
    byte[] head(String method, String path, String query, long contentLength, String more) {
        String own = more.startsWith(SPILLWAY_HEADER_PREFIX) ? more.strip() : "";
        String signed = SIGNED + (own.isEmpty() ? "" : ";" + own.substring(0, own.indexOf(':')));
        String stamp = STAMP.format(ZonedDateTime.now(clock.withZone(ZoneOffset.UTC)));
        String canonical = method + "\n" + path + "\n" + query + "\nhost:" + host
                + "\nx-amz-content-sha256:UNSIGNED-PAYLOAD\nx-amz-date:" + stamp
                + (own.isEmpty() ? "" : "\n" + own) + "\n\n" + signed
                + "\nUNSIGNED-PAYLOAD";
        String scope = stamp.substring(0, 8) + "/" + REGION + "/s3/aws4_request";
        String toSign = "AWS4-HMAC-SHA256\n" + stamp + "\n" + scope + "\n" + sha256(canonical);
        String signature = HexFormat.of().formatHex(hmac(keyOf(stamp.substring(0, 8)), toSign));
        String target = query.isEmpty() ? path : path + "?" + query;
        return (method + " " + target + " HTTP/1.1\r\nHost: " + host + "\r\nContent-Length: " + contentLength
                + "\r\nx-amz-content-sha256: UNSIGNED-PAYLOAD\r\nx-amz-date: " + stamp
                + "\r\nAuthorization: AWS4-HMAC-SHA256 Credential=" + credentials.accessKey() + "/" + scope
                + ", SignedHeaders=" + signed + ", Signature=" + signature + "\r\n" + more + "\r\n")
                .getBytes(StandardCharsets.US_ASCII);
    }

    private byte[] keyOf(String today) {
        if (!today.equals(day)) {
            byte[] ofDay = hmac(("AWS4" + credentials.secretKey()).getBytes(StandardCharsets.UTF_8), today);
            dayKey = hmac(hmac(hmac(ofDay, REGION), "s3"), "aws4_request");
            day = today;
        }
        return dayKey;
    }

    private static byte[] hmac(byte[] key, String text) {
        return Digests.hmac(new SecretKeySpec(key, "HmacSHA256")).doFinal(text.getBytes(StandardCharsets.UTF_8));
    }

    private static String sha256(String text) {
        return HexFormat.of().formatHex(Digests.sha256().digest(text.getBytes(StandardCharsets.UTF_8)));
    }
}
