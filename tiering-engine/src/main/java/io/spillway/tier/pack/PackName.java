package io.spillway.tier.pack;

import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import io.spillway.cloud.api.CloudKey;

/**
 * The name of a pack below a target's prefix, as docs/internals/formats/remote-pack.md has it.
 *
 * @param dataKey that it is encrypted with; empty if it is plain
 * @param day of the attempt in UTC, {@code yyyy/mm/dd}
 * @param intent that moved an object in it, or did once
 * @param number of the attempt
 */
public record PackName(String cluster, Optional<DataKey> dataKey, String day, String intent, int number) {
    /** From here on the number says that several objects share the pack. */
    public static final int SHARED = 1 << 16;

    private static final Pattern FORM = Pattern.compile("([0-9a-f-]{36})/(?:([0-9a-f]{32})/)?(\\d{4}/\\d\\d/\\d\\d)/"
            + "([^/.]+)(?:\\.([\\w-]{54}))?-(\\d{1,10})\\.pack");

    /**
     * The key of one remote object. It stands in a pack's name, so that a reader who has the pointer fetches nothing for it.
     *
     * @param id of the account's key that has wrapped it
     * @param wrapped in Base64 for URLs
     */
    public record DataKey(String id, String wrapped) {}

    /** Empty if the key is no pack's. */
    public static Optional<PackName> of(CloudKey key) {
        Matcher parts = FORM.matcher(key.value());
        return parts.matches() && (parts.group(2) == null) == (parts.group(5) == null)
                && Long.parseLong(parts.group(6)) <= Integer.MAX_VALUE
                        ? Optional.of(new PackName(parts.group(1),
                                Optional.ofNullable(parts.group(2)).map(id -> new DataKey(id, parts.group(5))),
                                parts.group(3),
                                parts.group(4), Integer.parseInt(parts.group(6))))
                        : Optional.empty();
    }

    public CloudKey key() {
        return new CloudKey("%s/%s%s/%s%s-%d.pack".formatted(cluster, keyId().map(id -> id + "/").orElse(""), day,
                intent, dataKey.map(key -> "." + key.wrapped()).orElse(""), number));
    }

    /** Of the account's key, if it is encrypted. */
    public Optional<String> keyId() {
        return dataKey.map(DataKey::id);
    }

    public boolean isShared() {
        return number >= SHARED;
    }
}
