package io.spillway.tier.pack;

import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import io.spillway.cloud.api.CloudKey;

/**
 * A pack's name below a target's prefix; see docs/internals/formats/remote-pack.md.
 *
 * @param dataKey its encryption key, if any
 * @param day the attempt's date in UTC, {@code yyyy/mm/dd}
 * @param intent the ID of an intent that originally moved one of its objects
 * @param number the attempt's number
 */
public record PackName(String cluster, Optional<DataKey> dataKey, String day, String intent, int number) {
    /** Attempt numbers from this value up mark a pack that several objects share. */
    public static final int MIN_SHARED_NUMBER = 1 << 16;

    private static final Pattern NAME_PATTERN = Pattern
            .compile("([0-9a-f-]{36})/(?:([0-9a-f]{32})/)?(\\d{4}/\\d\\d/\\d\\d)/"
                    + "([^/.]+)(?:\\.([\\w-]{54}))?-(\\d{1,10})\\.pack");

    /**
     * The wrapped key of one remote object. It is part of the pack's name, so a reader needs no extra request for it.
     *
     * @param id the ID of the wrapping account key
     * @param wrapped the key in URL-safe Base64
     */
    public record DataKey(String id, String wrapped) {}

    /** Parses a key; empty if it does not name a pack. */
    public static Optional<PackName> of(CloudKey key) {
        Matcher parts = NAME_PATTERN.matcher(key.value());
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

    /** Returns the ID of the account key, if the pack is encrypted. */
    public Optional<String> keyId() {
        return dataKey.map(DataKey::id);
    }

    public boolean isShared() {
        return number >= MIN_SHARED_NUMBER;
    }
}
