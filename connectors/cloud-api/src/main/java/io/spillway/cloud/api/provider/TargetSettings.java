package io.spillway.cloud.api.provider;

import java.net.URI;
import java.net.URISyntaxException;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/** Typed access to the stored settings of a bucket target. */
public record TargetSettings(Map<String, String> values) {
    /** One that every target of its kind has. */
    public String get(String name) {
        return Objects.requireNonNull(values.get(name), name);
    }

    public Optional<URI> endpoint() {
        return Optional.ofNullable(values.get(TargetOptions.ENDPOINT)).map(URI::create);
    }

    /** The bucket, and the prefix in it, for people. */
    public String bucket() {
        String prefix = get(TargetOptions.PREFIX);
        return "bucket " + get(TargetOptions.BUCKET) + (prefix.isEmpty() ? "" : " under " + prefix);
    }

    /**
     * The address of a service in one spelling, as far as spellings of one can be told: scheme and host small, no slash at
     * the end. Fingerprints are made of it.
     *
     * @throws InvalidTargetException if it is no address
     */
    public static String endpoint(String given) throws InvalidTargetException {
        try {
            URI uri = new URI(given.replaceAll("/+$", ""));
            if (uri.getScheme() == null || uri.getHost() == null) {
                throw new URISyntaxException(given, "scheme or host is missing");
            }
            return new URI(uri.getScheme().toLowerCase(Locale.ROOT), uri.getUserInfo(),
                    uri.getHost().toLowerCase(Locale.ROOT), uri.getPort(), uri.getPath(), uri.getQuery(),
                    uri.getFragment()).toString();
        } catch (URISyntaxException e) {
            throw new InvalidTargetException(
                    "--endpoint " + given + " is not a valid service address; write it as https://host[:port]", e).forOption("endpoint");
        }
    }
}
