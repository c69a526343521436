package io.spillway.identity.credential;

import java.util.List;
import java.util.Map;
/**
 * What a session token says.
 *
 * @param id the temporary access key ID
 * @param issued in seconds since 1970, as {@code expires}
 * @param name the role session name; empty for a session of an access key
 * @param sources as {@link Caller#sources} of whoever assumed the role
 * @param policy the inline session policy; empty for none
 * @param managed IDs of managed session policies
 * @param keys condition keys from the identity provider
 */
public record SessionClaims(String id, long issued, long expires, String name, List<String> sources, String policy,
        List<String> managed, Map<String, List<String>> keys) {}
