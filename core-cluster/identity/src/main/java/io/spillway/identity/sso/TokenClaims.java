package io.spillway.identity.sso;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

import com.nimbusds.jwt.JWTClaimsSet;

/** Reads a user from verified claims, in the shapes that the common providers give them. */
final class TokenClaims {
    /** Entra ID has the first of these, and Cognito the last. */
    private static final List<String> READABLE_NAMES = List.of("preferred_username", "email", "cognito:username");
    private static final int MAX_NAME_CHARS = 128;

    private TokenClaims() {}

    /** @param audiences those that Spillway accepts, of which the token has at least one */
    static ExternalUser toUser(JWTClaimsSet token, SsoSettings.Oidc settings, List<String> audiences) {
        Map<String, List<String>> claims = new HashMap<>();
        for (String name : List.of("sub", "azp", "preferred_username")) {
            findText(token, name).ifPresent(value -> claims.put(name, List.of(value)));
        }
        // Cognito sends this flag as text.
        Optional<String> email = findText(token, "email")
                .filter(_ -> String.valueOf(token.getClaim("email_verified")).equalsIgnoreCase("true"));
        email.ifPresent(value -> claims.put("email", List.of(value)));
        claims.put("aud", audiences.stream().distinct().filter(token.getAudience()::contains).toList());
        return new ExternalUser("oidc:" + email.orElseGet(() -> describeUnverified(token)),
                "oidc-provider/" + settings.name(), settings.name(), claims,
                find(token.getClaims(), settings.groupsClaim()).stream().flatMap(TokenClaims::namesIn).toList());
    }

    /** Users may choose their names, so the ID stands beside it. Entra ID's portal shows {@code oid}, not {@code sub}. */
    private static String describeUnverified(JWTClaimsSet token) {
        String id = findText(token, "oid").orElse(token.getSubject());
        return READABLE_NAMES.stream().flatMap(claim -> findText(token, claim).stream()).findFirst()
                .map(name -> name.substring(0, Math.min(name.length(), MAX_NAME_CHARS)) + " (" + id + ")").orElse(id);
    }

    private static Optional<String> findText(JWTClaimsSet token, String name) {
        return token.getClaim(name) instanceof String value && !value.isEmpty() ? Optional.of(value) : Optional.empty();
    }

    /** Finds a claim by its name, or by a path such as {@code realm_access.roles}. Names may have dots of their own. */
    static Optional<Object> find(Map<?, ?> claims, String path) {
        Optional<Object> found = Optional.ofNullable(claims.get(path));
        for (int dot = path.indexOf('.'); found.isEmpty() && dot >= 0; dot = path.indexOf('.', dot + 1)) {
            if (claims.get(path.substring(0, dot)) instanceof Map<?, ?> inner) {
                found = find(inner, path.substring(dot + 1));
            }
        }
        return found;
    }

    /** Zitadel maps the name of each role to the organizations that have granted it. */
    private static Stream<String> namesIn(Object groups) {
        return switch (groups) {
            case List<?> list -> list.stream().filter(Objects::nonNull).flatMap(TokenClaims::namesIn);
            case Map<?, ?> roles -> roles.entrySet().stream()
                    .filter(role -> role.getValue() instanceof Map<?, ?> grants && !grants.isEmpty())
                    .map(role -> String.valueOf(role.getKey()));
            default -> Stream.of(groups.toString());
        };
    }
}
