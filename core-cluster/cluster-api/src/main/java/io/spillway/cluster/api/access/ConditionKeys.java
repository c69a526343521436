package io.spillway.cluster.api.access;

import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
/** Collects the condition keys of a request. Their names are case-insensitive. */
public final class ConditionKeys {
    private final Map<String, List<String>> values = new TreeMap<>();

    public void add(String key, Object value) {
        values.computeIfAbsent(key.toLowerCase(Locale.ROOT), _ -> new ArrayList<>()).add(value.toString());
    }

    /** Replaces the values of the given keys, whose names must be in lower case. */
    public void replace(Map<String, List<String>> others) {
        others.forEach((key, given) -> values.put(key, new ArrayList<>(given)));
    }

    public void addRequestTags(Map<String, String> tags) {
        tags.forEach((key, value) -> {
            add("s3:RequestObjectTag/" + key, value);
            add("s3:RequestObjectTagKeys", key);
        });
    }

    /** Adds the keys of an Object Lock retention. The key aws:CurrentTime must have been added first. */
    public void addRetention(String mode, Instant until) {
        add("s3:object-lock-mode", mode);
        add("s3:object-lock-retain-until-date", until);
        Duration left = Duration.between(Instant.parse(get("aws:currenttime").getFirst()), until);
        add("s3:object-lock-remaining-retention-days", Math.ceilDiv(left.toSeconds(), Duration.ofDays(1).toSeconds()));
    }

    public List<String> get(String lowerCaseKey) {
        return values.getOrDefault(lowerCaseKey, List.of());
    }

    /** Encodes the keys that describe a new object. The later requests of a multipart upload do not repeat them. */
    public String encodeNewObjectKeys() {
        return values.keySet().stream().filter(
                key -> key.matches("s3:(requestobjecttag|object-lock|x-amz-(acl|grant|server|storage|website)).*"))
                .flatMap(key -> get(key).stream()
                        .map(value -> URLEncoder.encode(key, StandardCharsets.UTF_8) + "="
                                + URLEncoder.encode(value, StandardCharsets.UTF_8)))
                .collect(Collectors.joining("&"));
    }

    /** Overrides keys by the result of {@link #encodeNewObjectKeys}. */
    public void restore(String encoded) {
        replace(Arrays.stream(encoded.split("&")).map(pair -> pair.split("=", 2))
                .collect(Collectors.groupingBy(pair -> URLDecoder.decode(pair[0], StandardCharsets.UTF_8),
                        Collectors.mapping(pair -> URLDecoder.decode(pair[1], StandardCharsets.UTF_8),
                                Collectors.toList()))));
    }
}
