package io.spillway.keys;

import java.io.IOException;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.crypto.SecretKey;
import javax.crypto.spec.SecretKeySpec;
import javax.net.ssl.SSLContext;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import io.spillway.cluster.api.access.ProxyLogin;
import io.spillway.cluster.api.encryption.DataKey;
import io.spillway.cluster.api.encryption.KeyService;
import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.object.ObjectStoreException.KeyRefused;
import io.spillway.cluster.api.text.SmallFile;

/** Uses the transit engine of HashiCorp Vault. Nothing is cached, so revoking a key or token takes effect at once. */
public final class VaultKeyService implements KeyService, AutoCloseable {
    /** Well below the timeouts of S3 clients. */
    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final int MAX_RESPONSE_BYTES = 64 << 10;
    /** A client's key ID becomes one segment of a path. */
    private static final Pattern KEY_ID = Pattern
            .compile("(?:arn:aws:kms:[^:/]*:[^:/]*:)?(?:key/|alias/)?(\\w[\\w.-]*)");
    private static final JsonFactory JSON = new JsonFactory();

    private final HttpClient client;
    private final String engine;
    private final Path tokenFile;

    /**
     * @param engine the URL of the mount, such as {@code https://vault.example.com:8200/v1/transit}
     * @param tokenFile read for each call, so that Vault Agent can replace the token
     */
    public VaultKeyService(String engine, Path tokenFile, SSLContext tls) {
        this.engine = engine;
        this.tokenFile = tokenFile;
        client = ProxyLogin.httpClient().version(HttpClient.Version.HTTP_1_1).connectTimeout(TIMEOUT).sslContext(tls)
                .build();
    }

    @Override
    public DataKey generate(AccountName account, String keyId, int bytes) throws ObjectStoreException {
        Matcher id = KEY_ID.matcher(keyId);
        if (!id.matches()) {
            throw new KeyRefused(KeyRefused.Reason.NOT_FOUND,
                    "the key ID " + keyId + " is not the name of a Vault key");
        }
        Map<String, String> answer = post("datakey/plaintext", id.group(1), "{\"bits\":" + bytes * Byte.SIZE + "}");
        return new DataKey(key(answer), id.group(1) + ":" + field(answer, "ciphertext", "[\\w:+/=]+"));
    }

    @Override
    public SecretKey unwrap(String wrapped) throws ObjectStoreException {
        String[] fields = wrapped.split(":", 2);
        return key(post("decrypt", fields[0], "{\"ciphertext\":\"" + fields[1] + "\"}"));
    }

    private static SecretKey key(Map<String, String> answer) throws ObjectStoreException {
        return new SecretKeySpec(
                Base64.getDecoder().decode(field(answer, "plaintext", "[A-Za-z0-9+/]{43}=|[A-Za-z0-9+/]{86}==")),
                "AES");
    }

    private static String field(Map<String, String> answer, String name, String pattern) throws ObjectStoreException {
        String value = answer.getOrDefault("/data/" + name, "");
        if (!value.matches(pattern)) {
            throw unavailable("its response has no valid " + name);
        }
        return value;
    }

    private Map<String, String> post(String operation, String key, String body) throws ObjectStoreException {
        try {
            HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(engine + "/" + operation + "/" + key))
                    .header("X-Vault-Token", token()).POST(HttpRequest.BodyPublishers.ofString(body));
            HttpResponse<byte[]> response = send(request.build());
            if (response.statusCode() == 307) {
                response = send(request.uri(activeNode(response)).build());
            }
            Map<String, String> answer = strings(response.body());
            String error = answer.getOrDefault("/errors/0", "").replaceAll("\\s+", " ").strip();
            return switch (response.statusCode()) {
                case 200 -> answer;
                case 400, 403 -> throw new KeyRefused(
                        error.contains("not found") ? KeyRefused.Reason.NOT_FOUND : KeyRefused.Reason.DENIED,
                        "Vault refuses key " + key + " (" + error + "); check the key, and the token and its policy");
                default -> throw unavailable("status " + response.statusCode() + " " + error);
            };
        } catch (IOException | ExecutionException | TimeoutException e) {
            throw unavailable(String.valueOf(e instanceof ExecutionException ? e.getCause() : e));
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw unavailable("the request was interrupted");
        }
    }

    /** A standby that does not forward requests names the active node. The token follows only over TLS. */
    private static URI activeNode(HttpResponse<?> redirect) throws IOException {
        String location = redirect.headers().firstValue("Location").orElse("");
        try {
            URI active = new URI(location);
            if ("https".equals(active.getScheme()) && active.getHost() != null) {
                return active;
            }
        } catch (URISyntaxException _) {
            // Reported below.
        }
        throw new IOException("a standby redirects to \"" + location + "\"; give Vault an https api_addr");
    }

    /** A request's own timeout would not cover a body that stalls. */
    private HttpResponse<byte[]> send(HttpRequest request)
            throws InterruptedException, ExecutionException, TimeoutException {
        var pending = client.sendAsync(request,
                HttpResponse.BodyHandlers.limiting(HttpResponse.BodyHandlers.ofByteArray(), MAX_RESPONSE_BYTES));
        try {
            return pending.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        } finally {
            pending.cancel(true);
        }
    }

    /** Validated here, because the HTTP client would quote a malformed token in its exception. */
    private String token() throws IOException {
        String token = SmallFile.readString(tokenFile).strip();
        if (!token.matches("\\p{Graph}+")) {
            throw new IOException("the token file must hold one token");
        }
        return token;
    }

    /** Returns the strings of a document by JSON pointer. */
    private static Map<String, String> strings(byte[] document) throws IOException {
        Map<String, String> strings = new HashMap<>();
        try (JsonParser parser = JSON.createParser(document)) {
            while (parser.nextToken() != null) {
                if (parser.hasToken(JsonToken.VALUE_STRING)) {
                    strings.put(parser.getParsingContext().pathAsPointer().toString(), parser.getText());
                }
            }
        }
        return strings;
    }

    private static ObjectStoreException unavailable(String cause) {
        return new ObjectStoreException.Unavailable(
                "Vault is unavailable (" + cause + "); check that it is unsealed, and the settings encryption.vault.*",
                TIMEOUT);
    }

    @Override
    public void close() {
        client.shutdownNow();
    }
}
