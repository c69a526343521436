package io.spillway.identity.sso;

import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

import io.spillway.cluster.api.name.AccountName;
/**
 * A person or workload that an identity provider has authenticated.
 *
 * @param name for logs, with the kind of provider before it, so that it is never the name of an admin key
 * @param provider the resource in the provider's ARN
 * @param prefix of the provider's condition keys
 * @param claims by lower-case name
 */
public record ExternalUser(String name, String provider, String prefix, Map<String, List<String>> claims,
        List<String> groups) {
    public ExternalUser {
        name = name.replaceAll("\\p{C}", "?");
        claims = Map.copyOf(claims);
        groups = List.copyOf(groups);
    }

    public String providerArn(AccountName account) {
        return "arn:aws:iam::" + account + ":" + provider;
    }

    /** Returns the first value of a claim. */
    public Optional<String> claim(String claim) {
        return claims.getOrDefault(claim, List.of()).stream().findFirst();
    }

    /** The condition keys that stay with a session. Groups do not, since hundreds of them fit no token. */
    public Map<String, List<String>> sessionKeys() {
        return claims.entrySet().stream()
                .collect(Collectors.toMap(claim -> key(claim.getKey()), Map.Entry::getValue));
    }

    /** The condition keys for a trust policy. */
    public Map<String, List<String>> trustKeys() {
        Map<String, List<String>> keys = new HashMap<>(sessionKeys());
        keys.put(key("groups"), groups);
        return keys;
    }

    private String key(String claim) {
        return prefix.toLowerCase(Locale.ROOT) + ":" + claim;
    }
}
