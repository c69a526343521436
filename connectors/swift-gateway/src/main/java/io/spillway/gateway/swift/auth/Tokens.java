package io.spillway.gateway.swift.auth;

import java.security.MessageDigest;
import java.time.Clock;
import java.time.Duration;
import java.util.HexFormat;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

import io.spillway.cluster.api.access.Identity;
import io.spillway.cluster.api.account.AccessKeys;
import io.spillway.cluster.api.account.IamException;
import io.spillway.cluster.api.account.Secret;
import io.spillway.cluster.api.digest.Digests;
import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.object.KeyRights;
import io.spillway.cluster.api.object.RequestContext.Principal.AccountPrincipal;
import io.spillway.gateway.s3.operation.S3Response;
import io.spillway.gateway.s3.request.Headers;
import io.spillway.gateway.swift.request.SwiftException;
import io.spillway.gateway.swift.request.SwiftPath;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

/**
 * Issues and verifies tokens. A token is signed with its access key's secret, so it works on every node and dies with
 * the key.
 */
public record Tokens(AccessKeys keys, Predicate<AccessKeys.AccessKey> expires, Optional<Keystone> keystone,
        Clock clock) {
    private static final String PREFIX = "AUTH_tk";
    private static final Pattern TOKEN = Pattern.compile("(" + PREFIX + "(\\d{1,12})_(.+))_(\\p{XDigit}{64})");
    private static final Duration LIFETIME = Duration.ofDays(1);

    /**
     * Checks the credentials of {@code /auth/v1.0}. Some clients insist on ACCOUNT:USER, so anything before a colon is
     * ignored.
     */
    public AccessKeys.AccessKey login(Headers headers) throws SwiftException {
        String user = headers.get("x-auth-user").or(() -> headers.get("x-storage-user")).orElse("");
        String secret = headers.get("x-auth-key").or(() -> headers.get("x-storage-pass")).orElse("");
        return key(user.substring(user.indexOf(':') + 1)).filter(
                key -> MessageDigest.isEqual(secret.getBytes(ISO_8859_1), key.secret().reveal().getBytes(UTF_8)))
                .orElseThrow(() -> new SwiftException(401,
                        "Send an access key ID as X-Auth-User and its secret as X-Auth-Key"));
    }

    public S3Response issue(AccessKeys.AccessKey key, String origin) {
        String claims = PREFIX + clock.instant().plus(LIFETIME).getEpochSecond() + "_" + key.id();
        String token = claims + "_" + HexFormat.of().formatHex(hmac("HmacSHA256", key.secret(), claims));
        return S3Response.of(200,
                Map.of("x-auth-token", token, "x-storage-token", token, "x-auth-token-expires",
                        Long.toString(LIFETIME.toSeconds()),
                        "x-storage-url", origin + "/v1/" + SwiftPath.ACCOUNT_PREFIX + key.account(), "cache-control",
                        "no-store"));
    }

    /** A request without a token is anonymous. */
    public AccountPrincipal verify(Headers headers) throws SwiftException {
        String token = headers.get("x-auth-token").or(() -> headers.get("x-storage-token")).orElse("");
        if (token.isEmpty()) {
            return AccountPrincipal.ANONYMOUS;
        }
        return (keystone.isEmpty() || token.startsWith(PREFIX) ? verifyOwn(token) : keystone.get().validate(token))
                .orElseThrow(() -> new SwiftException(401, "The token is invalid or has expired; authenticate again"));
    }

    private Optional<AccountPrincipal> verifyOwn(String token) throws SwiftException {
        Matcher parts = TOKEN.matcher(token);
        if (!parts.matches() || Long.parseLong(parts.group(2)) <= clock.instant().getEpochSecond()) {
            return Optional.empty();
        }
        return key(parts.group(3))
                .filter(key -> MessageDigest.isEqual(hmac("HmacSHA256", key.secret(), parts.group(1)),
                        HexFormat.of().parseHex(parts.group(4))))
                .map(AccessKeys.AccessKey::principal);
    }

    /** The current permissions of a principal that set a temporary URL key. */
    Optional<AccountPrincipal> principal(String id) throws SwiftException {
        return id.startsWith(Keystone.ID_PREFIX)
                ? keystone.map(_ -> Keystone.principal(id))
                : key(id).map(AccessKeys.AccessKey::principal);
    }

    /** Whether a principal has unrestricted and lasting access to an account. */
    public boolean owns(AccountPrincipal caller, AccountName account) {
        return caller.account().equals(account) && caller.rights().container().isEmpty()
                && caller.rights().access() != KeyRights.Access.READ_ONLY
                && (caller.identity() instanceof Identity.Account
                        && keys.find(caller.accessKeyId()).filter(expires.negate()).isPresent()
                        || caller.accessKeyId().startsWith(Keystone.OPERATOR));
    }

    private Optional<AccessKeys.AccessKey> key(String id) throws SwiftException {
        try {
            return keys.find(id, Optional.empty());
        } catch (IamException e) {
            throw new SwiftException(503, e.text());
        }
    }

    static byte[] hmac(String algorithm, Secret key, String text) {
        Mac mac = Digests.hmac(new SecretKeySpec(key.reveal().getBytes(UTF_8), algorithm));
        return mac.doFinal(text.getBytes(UTF_8));
    }
}
