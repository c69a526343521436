package io.spillway.gateway.swift.auth;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.spillway.cluster.api.access.Identity;
import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.name.NamespaceName;
import io.spillway.cluster.api.object.KeyRights;
import io.spillway.cluster.api.object.RequestContext.Principal.AccountPrincipal;
import io.spillway.gateway.swift.request.Json;
import io.spillway.gateway.swift.request.SwiftException;
import io.spillway.policy.access.AccessPolicy;
import io.spillway.policy.access.MalformedPolicyException;

/**
 * Validates Keystone v3 tokens. Keystone lets a token validate itself, so no service user is needed. A project is an
 * account.
 */
public final class Keystone implements AutoCloseable {
    static final String ID_PREFIX = "keystone:";
    static final String OPERATOR = ID_PREFIX + "operator:";
    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final int MAX_CACHED = 10_000;
    private static final int MAX_REFUSED = 1000;
    private static final Duration REFUSAL_CACHE_TIME = Duration.ofSeconds(10);
    /** Anybody can cause a validation, so Keystone is shielded from floods. */
    private static final int MAX_PARALLEL = 16;
    private static final Pattern TOKEN = Pattern.compile("[!-~]{1,4096}");

    private final Settings settings;
    private final HttpClient http;
    private final Clock clock;
    private final Cache<String, Validated> cache;
    /** A cache of its own, so that bad tokens cannot evict good ones. */
    private final Cache<String, Boolean> refused = Caffeine.newBuilder().maximumSize(MAX_REFUSED)
            .expireAfterWrite(REFUSAL_CACHE_TIME).executor(Runnable::run).build();
    private final Semaphore calls = new Semaphore(MAX_PARALLEL);

    /** @param cacheTime how long a revoked token can still be accepted */
    public record Settings(URI url, List<String> operatorRoles, Duration cacheTime) {}

    private record Validated(AccountPrincipal principal, Instant expires) {}

    public Keystone(Settings settings, HttpClient http, Clock clock) {
        this.settings = settings;
        this.http = http;
        this.clock = clock;
        this.cache = Caffeine.newBuilder().maximumSize(MAX_CACHED).expireAfterWrite(settings.cacheTime())
                .executor(Runnable::run).build();
    }

    Optional<AccountPrincipal> validate(String token) throws SwiftException {
        Optional<Validated> known = Optional.ofNullable(cache.getIfPresent(token));
        if (known.isEmpty() && refused.getIfPresent(token) == null && TOKEN.matcher(token).matches()) {
            try {
                known = requestValidation(token);
            } catch (IOException | DateTimeParseException e) {
                throw new SwiftException(503,
                        "Keystone cannot validate the token (" + e + "); retry, or check swift.keystone.url");
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
                throw new SwiftException(503, "The node is stopping; retry");
            }
            known.ifPresentOrElse(valid -> cache.put(token, valid), () -> refused.put(token, true));
        }
        return known.filter(valid -> valid.expires().isAfter(clock.instant())).map(Validated::principal);
    }

    private Optional<Validated> requestValidation(String token) throws IOException, InterruptedException {
        if (!calls.tryAcquire(TIMEOUT.toSeconds(), TimeUnit.SECONDS)) {
            throw new IOException("too many validations are waiting");
        }
        try {
            URI uri = URI.create(settings.url().toString().replaceFirst("(/v3)?/?$", "/v3/auth/tokens?nocatalog"));
            HttpResponse<byte[]> response = http.send(
                    HttpRequest.newBuilder(uri).version(HttpClient.Version.HTTP_1_1).timeout(TIMEOUT)
                            .header("X-Auth-Token", token).header("X-Subject-Token", token).build(),
                    HttpResponse.BodyHandlers.ofByteArray());
            return switch (response.statusCode()) {
                case 200 -> read(Json.parse(response.body()).path("token"));
                case 401, 403, 404 -> Optional.empty();
                default -> throw new IOException("status " + response.statusCode());
            };
        } finally {
            calls.release();
        }
    }

    private Optional<Validated> read(JsonNode token) {
        String project = token.at("/project/id").asText();
        // Access rules are not enforced here, so a token that has them is refused.
        if (!AccountName.isLegal(project) || !NamespaceName.DEFAULT.contains(project)
                || token.path("application_credential").has("access_rules")) {
            return Optional.empty();
        }
        boolean operator = token.path("roles").findValuesAsText("name").stream()
                .anyMatch(role -> settings.operatorRoles().stream().anyMatch(role::equalsIgnoreCase));
        return Optional.of(new Validated(
                principal((operator ? OPERATOR : ID_PREFIX + "user:") + project + ":" + token.at("/user/id").asText()),
                Instant.parse(token.path("expires_at").asText())));
    }

    /**
     * An operator may do everything in its project. Anything else needs a grant by the container's owner.
     *
     * @param id {@code keystone:ROLE:PROJECT:USER}
     */
    static AccountPrincipal principal(String id) {
        String[] parts = id.split(":", 4);
        ObjectNode policy = Json.object().put("Version", "2012-10-17");
        ObjectNode allow = policy.putArray("Statement").addObject().put("Effect", "Allow").put("Action", "s3:*")
                .put("Resource", "*");
        if (!id.startsWith(OPERATOR)) {
            allow.putObject("Condition").putObject("StringNotEquals").put("aws:ResourceAccount", parts[2]);
        }
        try {
            return new AccountPrincipal(new AccountName(parts[2]), id,
                    new KeyRights(KeyRights.Access.READ_WRITE, Optional.empty(), ""),
                    new Identity.Iam(List.of("arn:aws:iam::" + parts[2] + ":user/" + parts[3]),
                            List.of(AccessPolicy.parse("the Keystone role", policy.toString(),
                                    AccessPolicy.Kind.IDENTITY)),
                            Optional.empty(),
                            Map.of("aws:userid", List.of(parts[3]), "aws:principaltype", List.of("User"))));
        } catch (MalformedPolicyException e) {
            throw new IllegalStateException("the built-in policy for Keystone users is malformed", e);
        }
    }

    @Override
    public void close() {
        http.shutdownNow();
    }
}
