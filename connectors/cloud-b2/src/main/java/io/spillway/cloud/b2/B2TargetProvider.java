package io.spillway.cloud.b2;

import java.net.URI;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

import io.spillway.cloud.api.CloudKey;
import io.spillway.cloud.api.CloudStore;
import io.spillway.cloud.api.network.Network;
import io.spillway.cloud.api.provider.InvalidTargetException;
import io.spillway.cloud.api.provider.NetworkSettings;
import io.spillway.cloud.api.provider.TargetCredentials;
import io.spillway.cloud.api.provider.TargetForm;
import io.spillway.cloud.api.provider.TargetForm.Field;
import io.spillway.cloud.api.provider.TargetForm.Input;
import io.spillway.cloud.api.provider.TargetOptions;
import io.spillway.cloud.api.provider.TargetProvider;
import io.spillway.cloud.api.provider.TargetSettings;
import io.spillway.cloud.b2.B2CloudStore.B2Credentials;

/** Buckets of Backblaze B2. */
public final class B2TargetProvider implements TargetProvider {
    private static final String KEY_ID = "applicationKeyId";
    private static final String KEY = "applicationKey";
    /** The SDK's default endpoint. Giving it explicitly must not change the target's identity. */
    private static final String DEFAULT_ENDPOINT = "https://api.backblazeb2.com";
    /** The names that Backblaze, restic, Kopia and rclone give to the parts of a key. */
    private static final List<Spelling> SPELLINGS = List.of(new Spelling("applicationkeyid", "applicationkey"),
            new Spelling("keyid", "applicationkey"), new Spelling("b2applicationkeyid", "b2applicationkey"),
            new Spelling("b2accountid", "b2accountkey"), new Spelling("b2keyid", "b2key"),
            new Spelling("rcloneb2account", "rcloneb2key"));

    private record Spelling(String id, String key) {}

    @Override
    public String type() {
        return "b2";
    }

    @Override
    public TargetForm form() {
        return new TargetForm("Backblaze B2",
                List.of(TargetForm.BUCKET, TargetForm.PREFIX, TargetForm.endpoint("Leave empty for Backblaze.")),
                List.of(new Field(KEY_ID, "Key ID", Input.REQUIRED), new Field(KEY, "Application key", Input.SECRET)),
                List.of());
    }

    @Override
    public Set<String> options() {
        return Set.of(TargetOptions.BUCKET, TargetOptions.PREFIX, TargetOptions.ENDPOINT, TargetOptions.CLASS,
                TargetOptions.PROXY, TargetOptions.CA);
    }

    @Override
    public Optional<UnaryOperator<Map<String, String>>> credentialSpellings() {
        return Optional.of(B2TargetProvider::findKey);
    }

    /** Returns the first whole key, or else a part of one, so that validation can name the other part. */
    private static Map<String, String> findKey(Map<String, String> fields) {
        Stream<Spelling> rclone = "b2".equals(fields.get("type"))
                ? Stream.of(new Spelling("account", "key"))
                : Stream.empty();
        return Stream.concat(SPELLINGS.stream(), rclone).map(spelling -> {
            Map<String, String> key = new HashMap<>();
            key.compute(KEY_ID, (_, _) -> fields.get(spelling.id()));
            key.compute(KEY, (_, _) -> fields.get(spelling.key()));
            return key;
        }).max(Comparator.comparingInt(Map::size)).orElseThrow();
    }

    @Override
    public Map<String, String> settings(TargetOptions request) throws InvalidTargetException {
        requireKey(request.credentials());
        Map<String, String> settings = new HashMap<>(Map.of(TargetOptions.BUCKET,
                request.required(TargetOptions.BUCKET, "my-archive"), TargetOptions.PREFIX, request.prefix()));
        settings.putAll(NetworkSettings.of(request));
        Optional<String> endpoint = request.setting(TargetOptions.ENDPOINT);
        if (endpoint.isPresent()) {
            String url = TargetSettings.endpoint(endpoint.get());
            if (!url.equals(DEFAULT_ENDPOINT)) {
                settings.put(TargetOptions.ENDPOINT, url);
            }
        }
        try {
            target(settings);
            return settings;
        } catch (IllegalArgumentException e) {
            throw new InvalidTargetException("invalid target settings: " + e.getMessage(), e);
        }
    }

    private static void requireKey(TargetCredentials credentials) throws InvalidTargetException {
        String wanted = "a file with the lines " + KEY_ID + " = ... and " + KEY + " = ... of an application key";
        if (credentials.isEmpty()) {
            throw new InvalidTargetException("a target of type b2 needs --credentials FILE, " + wanted)
                    .forOption("credentials");
        }
        for (String name : List.of(KEY_ID, KEY)) {
            if (credentials.find(name).filter(value -> !value.isBlank()).isEmpty()) {
                throw new InvalidTargetException(
                        "the credentials of a target of type b2 have no " + name + "; --credentials takes "
                                + wanted)
                        .forOption("credentials");
            }
        }
    }

    @Override
    public CloudStore open(Map<String, String> settings, Supplier<TargetCredentials> credentials,
            Predicate<CloudKey> holdsObjectData) {
        return new B2CloudStore(target(settings), B2Settings.DEFAULT, network(settings, credentials.get()),
                () -> credentials(credentials.get()));
    }

    private static Network network(Map<String, String> settings, TargetCredentials secrets) {
        return NetworkSettings.network(settings, secrets,
                new TargetSettings(settings).endpoint().orElse(URI.create(DEFAULT_ENDPOINT)));
    }

    @Override
    public List<String> details(Map<String, String> settings, TargetCredentials credentials) {
        return NetworkSettings.details(network(settings, credentials));
    }

    @Override
    public String where(Map<String, String> settings) {
        TargetSettings kept = new TargetSettings(settings);
        return kept.bucket() + kept.endpoint().map(url -> " at " + url).orElse(" of Backblaze B2");
    }

    /** Prices do not differ between regions, and the SDK does not say which one it is. */
    @Override
    public Optional<PriceKey> priceKey(Map<String, String> settings) {
        return new TargetSettings(settings).endpoint().isPresent()
                ? Optional.empty()
                : Optional.of(new PriceKey("b2", "us-west", "standard"));
    }

    private static B2Target target(Map<String, String> settings) {
        TargetSettings kept = new TargetSettings(settings);
        return new B2Target(kept.get(TargetOptions.BUCKET), kept.endpoint(), kept.get(TargetOptions.PREFIX));
    }

    private static B2Credentials credentials(TargetCredentials secrets) {
        return new B2Credentials(secrets.find(KEY_ID).orElse(""),
                secrets.find(KEY).orElse(""));
    }
}
