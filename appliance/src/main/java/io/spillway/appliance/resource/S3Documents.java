package io.spillway.appliance.resource;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import io.spillway.admin.AdminClient;
import io.spillway.admin.S3Answer;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.gateway.s3.draft.BucketDraft;
import io.spillway.gateway.s3.draft.BucketDraft.Document;
import io.spillway.policy.access.PolicyJson;
import io.spillway.policy.lifecycle.LifecycleException;
import io.spillway.policy.lifecycle.LifecycleJson;

/**
 * A bucket's S3 configuration as settings: each is the document that S3's API has for it. One that a new bucket has too
 * is left out.
 *
 * @param blank a draft that is never changed
 */
record S3Documents(BucketDraft draft, BucketDraft blank) {
    static final String VERSIONING = "versioning";
    static final String OBJECT_LOCK = "object-lock";
    static final String LIFECYCLE = "lifecycle";
    static final String MINIMUM_SIZE_KEY = "lifecycle-minimum-size";
    static final String INVENTORY_PREFIX = "inventory-";
    private static final String POLICY = "policy";
    /** The settings in dependency order. */
    static final List<String> SETTINGS_IN_ORDER = List.of(VERSIONING, OBJECT_LOCK, "encryption", "public-access-block",
            "ownership-controls", "acl", POLICY, "cors", "website", "logging", "request-payment", "tagging",
            "notification", LIFECYCLE);
    /** The value of a setting that new buckets have and this one lacks. */
    private static final String DELETED_VALUE = "deleted";
    private static final String SMALL_HEADER = "x-amz-transition-default-minimum-object-size";
    private static final String SMALL_DEFAULT = "all_storage_classes_128K";
    private static final Pattern HYPHEN_PATTERN = Pattern.compile("-(.)");

    Map<String, String> read() throws ObjectStoreException, IOException {
        Map<String, String> settings = new TreeMap<>();
        List<String> inventories = new S3Answer("", draft.get("inventory").orElseThrow().text()).texts("Id");
        for (String key : Stream
                .concat(SETTINGS_IN_ORDER.stream(), inventories.stream().map(id -> INVENTORY_PREFIX + id)).toList()) {
            Optional<Document> document = draft.get(subresourceQuery(key));
            if (!document.equals(blank.get(subresourceQuery(key)))) {
                settings.put(key, document.map(found -> toSettingValue(key, found.text())).orElse(DELETED_VALUE));
                document.map(found -> found.headers().get(SMALL_HEADER)).filter(size -> !size.equals(SMALL_DEFAULT))
                        .ifPresent(size -> settings.put(MINIMUM_SIZE_KEY, size));
            }
        }
        return settings;
    }

    /** Gives the draft exactly these settings. */
    void applySettings(Map<String, String> given) throws ObjectStoreException, IOException, InvalidSetting {
        Map<String, String> before = read();
        Map<String, String> wanted = withLifecycleAsXml(given);
        String stored = before.getOrDefault(POLICY, "");
        wanted.computeIfPresent(POLICY, (_, policy) -> PolicyJson.areEquivalent(policy, stored) ? stored : policy);
        if (wanted.containsKey(MINIMUM_SIZE_KEY) && !wanted.containsKey(LIFECYCLE)
                && !before.containsKey(MINIMUM_SIZE_KEY)) {
            throw new InvalidSetting(MINIMUM_SIZE_KEY, "it needs a lifecycle; add one, or leave it out");
        }
        List<String> refused = new ArrayList<>();
        for (String key : Stream.of(SETTINGS_IN_ORDER, before.keySet(), wanted.keySet()).flatMap(Collection::stream)
                .distinct()
                .filter(key -> SETTINGS_IN_ORDER.contains(key) || key.startsWith(INVENTORY_PREFIX)).toList()) {
            if (!Objects.equals(before.get(key), wanted.get(key))
                    || key.equals(LIFECYCLE)
                            && !Objects.equals(before.get(MINIMUM_SIZE_KEY), wanted.get(MINIMUM_SIZE_KEY))) {
                try {
                    set(key, wanted);
                } catch (InvalidSetting _) {
                    // A later setting may make way for it, as a private ACL does for BucketOwnerEnforced.
                    refused.add(key);
                }
            }
        }
        for (String key : refused) {
            set(key, wanted);
        }
    }

    private static Map<String, String> withLifecycleAsXml(Map<String, String> given) throws InvalidSetting {
        Map<String, String> settings = new TreeMap<>(given);
        String rules = given.getOrDefault(LIFECYCLE, "");
        if (LifecycleJson.isJson(rules)) {
            try {
                LifecycleJson.Request request = LifecycleJson.toRequest(rules);
                settings.put(LIFECYCLE, request.xml());
                request.minimumSize().ifPresent(size -> settings.putIfAbsent(MINIMUM_SIZE_KEY, size));
            } catch (LifecycleException e) {
                throw new InvalidSetting(LIFECYCLE,
                        String.valueOf(e.getMessage()).replaceFirst("^The XML", "The JSON"));
            }
        }
        return settings;
    }

    private void set(String key, Map<String, String> wanted) throws IOException, InvalidSetting {
        String value = wanted.get(key);
        try {
            if (value == null || value.equals(DELETED_VALUE)) {
                draft.putOrDeleteSetting(subresourceQuery(key),
                        value == null ? blank.get(subresourceQuery(key)) : Optional.empty());
                return;
            }
            if (!key.equals(POLICY) && !key.equals(VERSIONING) && LifecycleJson.isJson(value)) {
                throw new InvalidSetting(key, "this is JSON, and the setting takes the XML of the S3 request;"
                        + " set it with an S3 client, and then run: spillway config export");
            }
            var document = Optional.of(new Document(
                    key.equals(VERSIONING)
                            ? "<VersioningConfiguration>" + S3Answer.element("Status", value)
                                    + "</VersioningConfiguration>"
                            : value,
                    key.equals(LIFECYCLE)
                            ? Map.of(SMALL_HEADER, wanted.getOrDefault(MINIMUM_SIZE_KEY, SMALL_DEFAULT))
                            : Map.of()));
            draft.putOrDeleteSetting(subresourceQuery(key), document);
            Optional<Document> first = draft.get(subresourceQuery(key));
            draft.putOrDeleteSetting(subresourceQuery(key), document);
            if (!first.equals(draft.get(subresourceQuery(key)))) {
                throw new InvalidSetting(key, "give each rule an ID; without one it would differ at every apply");
            }
        } catch (IllegalArgumentException | ObjectStoreException e) {
            throw new InvalidSetting(key,
                    key.equals(VERSIONING) && !Set.of("Enabled", "Suspended").contains(String.valueOf(value))
                            ? "write Enabled or Suspended"
                            : String.valueOf(e.getMessage()));
        }
    }

    private static String subresourceQuery(String key) {
        if (key.startsWith(INVENTORY_PREFIX)) {
            return "inventory&id=" + AdminClient.encode(key.substring(INVENTORY_PREFIX.length()));
        }
        return key.equals(OBJECT_LOCK)
                ? key
                : HYPHEN_PATTERN.matcher(key).replaceAll(letter -> letter.group(1).toUpperCase(Locale.ROOT));
    }

    private static String toSettingValue(String key, String document) {
        return switch (key) {
            case VERSIONING -> new S3Answer("", document).text("Status");
            case POLICY -> document.strip() + "\n";
            default -> S3Answer.indent(document.replaceFirst(" xmlns=\"[^\"]*\"", ""));
        };
    }
}
