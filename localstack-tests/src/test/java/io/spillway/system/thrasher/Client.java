package io.spillway.system.thrasher;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpHeaders;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.Base64;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import com.fasterxml.jackson.databind.JsonNode;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.http.ContentStreamProvider;
import software.amazon.awssdk.http.SdkHttpMethod;
import software.amazon.awssdk.http.SdkHttpRequest;
import software.amazon.awssdk.http.auth.aws.signer.AwsV4HttpSigner;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

/** Signed requests to the S3 port, without the SDK's retries: the model has to see every response. */
record Client(String keyId, String secret) {
    private static final HttpClient HTTP = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    @SuppressWarnings("ArrayRecordComponent") // never compared
    record Response(int status, HttpHeaders headers, byte[] body) {
        String header(String name) {
            return headers.firstValue(name).orElse("");
        }

        String text() {
            return new String(body, UTF_8);
        }

        String element(String name) {
            Matcher found = Pattern.compile("<" + name + ">([^<]*)<").matcher(text());
            return found.find() ? found.group(1).replace("&quot;", "\"") : "";
        }

        @Override
        public String toString() {
            return status + " " + element("Code") + " " + element("Message");
        }
    }

    static Client of(JsonNode key) {
        return new Client(key.get("accessKeyId").asText(), key.get("secretAccessKey").asText());
    }

    static String digest(String algorithm, byte[] bytes) throws NoSuchAlgorithmException {
        return Base64.getEncoder().encodeToString(MessageDigest.getInstance(algorithm).digest(bytes));
    }

    Response send(URI node, String method, String path) throws Exception {
        return send(node, method, path, new byte[0], Map.of());
    }

    Response send(URI node, String method, String path, byte[] body, Map<String, String> headers)
            throws Exception {
        var unsigned = SdkHttpRequest.builder().uri(node.resolve(path)).method(SdkHttpMethod.fromValue(method));
        headers.forEach(unsigned::putHeader);
        if (body.length > 0) {
            unsigned.putHeader("Content-MD5", digest("MD5", body));
        }
        var request = HttpRequest.newBuilder(node.resolve(path)).method(method, BodyPublishers.ofByteArray(body));
        AwsV4HttpSigner.create().sign(sign -> sign.identity(AwsBasicCredentials.create(keyId, secret))
                .request(unsigned.build()).payload(ContentStreamProvider.fromByteArrayUnsafe(body))
                .putProperty(AwsV4HttpSigner.SERVICE_SIGNING_NAME,
                        method.equals("POST") && path.equals("/") ? "iam" : "s3")
                .putProperty(AwsV4HttpSigner.REGION_NAME, "us-east-1")).request().forEachHeader((name, values) -> {
                    if (!name.equalsIgnoreCase("Host")) {
                        request.header(name, values.getFirst());
                    }
                });
        return send(request);
    }

    /** @throws Unavailable for a server error or a broken connection */
    static Response send(HttpRequest.Builder builder) throws Unavailable, InterruptedException {
        HttpRequest request = builder.timeout(Duration.ofMinutes(1)).build();
        Response response;
        try {
            var received = HTTP.send(request, BodyHandlers.ofByteArray());
            response = new Response(received.statusCode(), received.headers(), received.body());
        } catch (IOException e) {
            throw new Unavailable(request + ": " + e);
        }
        if (response.status() >= 500) {
            throw new Unavailable(request + ": " + response);
        }
        return response;
    }

    /** Repeats a request until the site acknowledges it. */
    Response change(Site site, String method, String path, byte[] body, Map<String, String> headers) throws Exception {
        Response response = Unavailable.retry(() -> send(site.s3(), method, path, body, headers));
        assertThat(response.status()).as("%s %s at %s: %s", method, path, site, response).isLessThan(300);
        return response;
    }

    Response change(Site site, String method, String path, String body) throws Exception {
        return change(site, method, path, body.getBytes(UTF_8), Map.of());
    }

    Response iam(Site site, String action) throws Exception {
        return change(site, "POST", "/", ("Version=2010-05-08&Action=" + action).getBytes(UTF_8),
                Map.of("Content-Type", "application/x-www-form-urlencoded"));
    }
}
