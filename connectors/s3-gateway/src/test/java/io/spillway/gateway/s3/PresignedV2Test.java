package io.spillway.gateway.s3;

import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.time.Clock;
import java.util.Base64;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/** Addresses presigned by Signature Version 2, signed here as its description says. */
class PresignedV2Test {
    private final long soon = Clock.systemUTC().instant().getEpochSecond() + 60;
    private static GatewayFixture gateway;

    @BeforeAll
    static void start() throws IOException {
        gateway = GatewayFixture.start(GatewayFixture.store(), c -> Configurations.withDomain(c, "s3.example.com"),
                Clock.systemUTC());
        RawConnection.exchange(gateway, new RawRequest("PUT", "/bucket"));
        RawConnection.exchange(gateway, new RawRequest("PUT", "/bucket/key").body("body"));
    }

    @AfterAll
    static void stop() {
        gateway.close();
    }

    /**
     * The query that signs a request.
     *
     * @param middle what stands between the method and the resource, without the time
     */
    private static String signed(String method, String middle, long expires, String resource) {
        String[] lines = middle.split("\\|", -1);
        String text = method + "\n" + lines[0] + "\n" + lines[1] + "\n" + expires + "\n" + lines[2] + resource;
        try {
            Mac mac = Mac.getInstance("HmacSHA1");
            mac.init(new SecretKeySpec(GatewayFixture.KEY.secret().reveal().getBytes(StandardCharsets.UTF_8),
                    "HmacSHA1"));
            String signature = Base64.getEncoder().encodeToString(mac.doFinal(text.getBytes(StandardCharsets.UTF_8)));
            return "AWSAccessKeyId=" + GatewayFixture.KEY.id() + "&Expires=" + expires + "&Signature="
                    + URLEncoder.encode(signature, StandardCharsets.UTF_8);
        } catch (GeneralSecurityException e) {
            throw new AssertionError(e);
        }
    }

    private static RawConnection.Answer send(GatewayFixture to, String method, String target, String headers)
            throws IOException {
        try (RawConnection connection = new RawConnection(to)) {
            return connection.send(method + " " + target + " HTTP/1.1\r\n" + headers + "\r\n")
                    .answer(!method.equals("HEAD"));
        }
    }

    private static RawConnection.Answer send(String method, String target, String headers) throws IOException {
        return send(gateway, method, target, "host: 127.0.0.1\r\n" + headers);
    }

    @Test
    void getHeadAndPutAreAccepted() throws IOException {
        assertThat(send("GET", "/bucket/key?" + signed("GET", "||", soon, "/bucket/key"), "").body())
                .isEqualTo("body");
        assertThat(send("HEAD", "/bucket/key?" + signed("HEAD", "||", soon, "/bucket/key"), "").status())
                .isEqualTo(200);
        assertThat(send("GET", "/bucket/key?response-content-type=text%2Fz&"
                + signed("GET", "||", soon, "/bucket/key?response-content-type=text/z"), "").headers())
                .containsEntry("content-type", "text/z");
        assertThat(send(gateway, "GET", "/key?" + signed("GET", "||", soon, "/bucket/key"),
                "host: bucket.s3.example.com\r\n").body()).isEqualTo("body");
        assertThat(send("GET", "/bucket?location&" + signed("GET", "||", soon, "/bucket?location"), "").status())
                .isEqualTo(200);
    }

    /** boto3 signs {@code /bucket/} and asks for {@code /bucket}. */
    @Test
    void anAddressOfABucketMayBeSignedWithASlashAtItsEnd() throws IOException {
        String query = signed("HEAD", "||", soon, "/bucket/");
        assertThat(send("HEAD", "/bucket?" + query, "").status()).isEqualTo(200);
        assertThat(send(gateway, "HEAD", "/?" + query, "host: bucket.s3.example.com\r\n").status()).isEqualTo(200);
        assertThat(send("GET", "/bucket/key?" + signed("GET", "||", soon, "/bucket/key/"), "").status())
                .isEqualTo(403);
    }

    /** boto3 puts the headers that it signed into the address, and the request need not repeat them. */
    @Test
    void headersInTheAddressCountAsHeaders() throws IOException {
        String target = "/bucket/new?content-type=text%2Fz&x-amz-meta-colour=green&"
                + signed("PUT", "|text/z|x-amz-meta-colour:green\n", soon, "/bucket/new");
        assertThat(send("PUT", target, "content-length: 1\r\n\r\nx").status()).isEqualTo(200);
        assertThat(RawConnection.exchange(gateway, new RawRequest("GET", "/bucket/new")).headers())
                .containsEntry("content-type", "text/z").containsEntry("x-amz-meta-colour", "green");
        assertThat(send("PUT", target, "content-length: 1\r\nx-amz-meta-colour: red\r\n\r\nx").status()).isEqualTo(400);
    }

    @Test
    void whatWasNotSignedIsRefused() throws IOException {
        String query = signed("GET", "||", soon, "/bucket/key");
        assertThat(send("GET", "/bucket/other?" + query, "").has("SignatureDoesNotMatch")).isTrue();
        assertThat(send("PUT", "/bucket/key?" + query, "content-length: 0\r\n").has("SignatureDoesNotMatch")).isTrue();
        assertThat(send("GET", "/bucket/key?" + query.replace("Expires=", "Expires=1"), "").has(
                "SignatureDoesNotMatch")).isTrue();
        assertThat(send("GET", "/bucket/key?" + query, "x-amz-checksum-mode: ENABLED\r\n").status()).isEqualTo(403);
        assertThat(send("PUT", "/bucket/new?" + signed("PUT", "||", soon, "/bucket/new"),
                "content-length: 0\r\nx-spillway-storage-policy: single\r\n").body())
                .contains("AccessDenied", "<HeadersNotSigned>x-spillway-storage-policy");
        assertThat(send("GET", "/bucket/key?partNumber=1&" + query, "").status()).isEqualTo(403);
        assertThat(send("GET", "/bucket/key?" + query.replace("AKIA", "AKIB"), "").has("InvalidAccessKeyId")).isTrue();
        assertThat(send("GET", "/bucket/key?" + signed("GET", "||", soon - 61, "/bucket/key"), "").body())
                .contains("Request has expired");
        assertThat(send("DELETE", "/bucket/key?" + signed("DELETE", "||", soon, "/bucket/key"), "").body())
                .contains("supports GET, HEAD and PUT");
    }

    @Test
    void unsignedParametersWidenNoUrl() throws IOException {
        for (String[] each : new String[][]{{"/?", "/"}, {"/bucket?prefix=k&", "/bucket/"},
                {"/bucket?list-type=2&", "/bucket/"}, {"/bucket?versions&", "/bucket?versions"},
                {"/bucket?uploads&", "/bucket?uploads"}, {"/bucket/key?retention&", "/bucket/key"}}) {
            assertThat(send("GET", each[0] + signed("GET", "||", soon, each[1]), "").body()).as(each[0])
                    .contains("AccessDenied", "Version 2 does not sign");
        }
    }

    @Test
    void theyCanBeSwitchedOff() throws IOException {
        try (GatewayFixture strict = GatewayFixture.start(GatewayFixture.store(),
                Configurations::withoutPresignedV2, Clock.systemUTC())) {
            assertThat(send(strict, "GET", "/bucket/key?" + signed("GET", "||", soon, "/bucket/key"),
                    "host: 127.0.0.1\r\n").body()).contains("s3.presigned-v2");
        }
    }
}
