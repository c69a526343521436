package io.spillway.cloud.api.provider;

import java.net.URI;
import java.net.URISyntaxException;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/** Typed access to the stored settings of a bucket target. */
public record TargetSettings(Map<String, String> values) {
    /** Returns a mandatory setting. */
    public String get(String name) {
        return Objects.requireNonNull(values.get(name), name);
    }

    public Optional<URI> endpoint() {
        return Optional.ofNullable(values.get(TargetOptions.ENDPOINT)).map(URI::create);
    }

    /** Describes the bucket and prefix for display. */
    public String bucket() {
        String prefix = get(TargetOptions.PREFIX);
        return "bucket " + get(TargetOptions.BUCKET) + (prefix.isEmpty() ? "" : " under " + prefix);
    }

    /**
     * Normalises an endpoint for fingerprints: lower-case scheme and host, and no trailing slash.
     *
     * @throws InvalidTargetException if it is not a valid URL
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
                    "--endpoint " + given + " is not a valid service address; write it as https://host[:port]",
                    e).forOption("endpoint");
        }
    }
}
