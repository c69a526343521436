package io.spillway.system.services;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;

import static java.nio.charset.StandardCharsets.UTF_8;

/**
 * STS, the SSO portal and the instance metadata service, on 127.0.0.1. Each hands out keys named after it and numbered, which are about to
 * expire, so that the SDK renews them at once.
 */
final class CredentialServices implements AutoCloseable {
    private final HttpServer server;
    private final Map<String, AtomicInteger> issued = new ConcurrentHashMap<>();

    CredentialServices() throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", this::answer);
        server.start();
    }

    /** The whole environment of a process whose SDK can reach these and nothing else, with the profiles role, sso and process. */
    List<String> environment(Path home) throws Exception {
        Path process = Files.writeString(home.resolve("process.json"),
                "{\"Version\": 1, \"AccessKeyId\": \"process-1\", \"SecretAccessKey\": \"s\"}");
        Path cache = Files.createDirectories(home.resolve(".aws/sso/cache"));
        Files.writeString(home.resolve(".aws/config"), """
                [profile base]
                aws_access_key_id = base
                aws_secret_access_key = s
                [profile role]
                role_arn = arn:aws:iam::123456789012:role/archive
                source_profile = base
                [profile sso]
                sso_session = company
                sso_account_id = 123456789012
                sso_role_name = archive
                [sso-session company]
                sso_start_url = https://company.invalid/start
                sso_region = eu-west-3
                [profile process]
                credential_process = /bin/cat %s
                """.formatted(process));
        Files.writeString(cache.resolve(HexFormat.of().formatHex(MessageDigest.getInstance("SHA-1")
                .digest("company".getBytes(UTF_8))) + ".json"),
                "{\"accessToken\": \"t\", \"expiresAt\": \"" + in(Duration.ofDays(1)) + "\"}");
        String url = "http://127.0.0.1:" + server.getAddress().getPort();
        return List.of("PATH=/usr/bin:/bin", "HOME=" + home, "AWS_REGION=eu-west-3", "AWS_ENDPOINT_URL=" + url,
                "AWS_EC2_METADATA_SERVICE_ENDPOINT=" + url);
    }

    private void answer(HttpExchange exchange) throws IOException {
        try (exchange) {
            String path = exchange.getRequestURI().getPath();
            exchange.getRequestBody().readAllBytes();
            Instant soon = in(Duration.ofSeconds(2));
            byte[] body = (switch (path) {
                case "/latest/api/token" -> "token";
                case "/latest/meta-data/iam/security-credentials/" -> "archive";
                case "/latest/meta-data/iam/security-credentials/archive" -> """
                        {"AccessKeyId": "%s", "SecretAccessKey": "s", "Token": "t", "Expiration": "%s"}"""
                        .formatted(next("instance"), soon);
                case "/federation/credentials" ->
                    """
                            {"roleCredentials": {"accessKeyId": "%s", "secretAccessKey": "s", "sessionToken": "t", "expiration": %d}}"""
                            .formatted(next("sso"), soon.toEpochMilli());
                default -> """
                        <AssumeRoleResponse><AssumeRoleResult><Credentials><AccessKeyId>%s</AccessKeyId>
                        <SecretAccessKey>s</SecretAccessKey><SessionToken>t</SessionToken><Expiration>%s</Expiration>
                        </Credentials></AssumeRoleResult></AssumeRoleResponse>""".formatted(next("role"), soon);
            }).getBytes(UTF_8);
            exchange.sendResponseHeaders(200, body.length);
            exchange.getResponseBody().write(body);
        }
    }

    private String next(String source) {
        return source + "-" + issued.computeIfAbsent(source, _ -> new AtomicInteger()).incrementAndGet();
    }

    private static Instant in(Duration time) {
        return Instant.now().plus(time).truncatedTo(ChronoUnit.SECONDS);
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
