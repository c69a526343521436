package io.spillway.appliance.configuration;

import java.net.URI;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import io.spillway.appliance.configuration.Configuration.ConfigurationException;
import io.spillway.gateway.s3.http.TrustedProxies;

/**
 * The reverse proxies in front of the node, and the URLs at which clients reach its ports. A URL is written as a browser
 * writes an origin: in lower case, without a default port or a path.
 */
public record ProxyConfiguration(TrustedProxies trusted, Optional<URI> s3Url, Optional<URI> swiftUrl,
        Optional<URI> adminUrl) {
    private static final Pattern ORIGIN = Pattern
            .compile("(https?)://([a-z0-9]([a-z0-9.-]*[a-z0-9])?|\\[[0-9a-f:.]+])(?::([1-9]\\d{0,4}))?/?");
    private static final ValueType<Optional<URI>> URL = ValueType
            .optional(new ValueType<>("URL", ProxyConfiguration::parseOrigin));

    private static final Key<TrustedProxies.Range> TRUSTED = new Key<>("network.trusted-proxies", Key.Shape.LIST,
            new ValueType<>("address or range", TrustedProxies.Range::parse), "",
            "The reverse proxies whose X-Forwarded-For and X-Forwarded-Proto count, on every port. If unset, these"
                    + " headers are ignored.");
    private static final Key<Optional<URI>> S3_URL = new Key<>("s3.url", Key.Shape.SINGLE, URL, "",
            "The public URL of the S3 port, for share links, presigned URLs and the dashboard's uploads and downloads."
                    + " If unset, it is the address.");
    private static final Key<Optional<URI>> SWIFT_URL = new Key<>("swift.url", Key.Shape.SINGLE, URL, "",
            "The public URL of the Swift port. If unset, the storage URL has the host of the login request.");
    private static final Key<Optional<URI>> ADMIN_URL = new Key<>("admin.url", Key.Shape.SINGLE, URL, "",
            "The public URL of the dashboard, for the links in alerts. Forms from this origin are accepted.");
    static final List<Key<?>> KEYS = List.of(TRUSTED, S3_URL, SWIFT_URL, ADMIN_URL);

    static ProxyConfiguration from(Settings settings) throws ConfigurationException {
        Optional<URI> s3 = settings.get(S3_URL);
        Optional<String> domain = settings.get(Keys.S3_DOMAIN);
        if (s3.isPresent() && domain.isPresent() && s3.get().getHost().endsWith("." + domain.get())) {
            throw new ConfigurationException("%s %s would name a bucket, because %s is %s; use that domain as its host"
                    .formatted(S3_URL.name(), s3.get(), Keys.S3_DOMAIN.name(), domain.get()));
        }
        return new ProxyConfiguration(new TrustedProxies(settings.list(TRUSTED)), s3, settings.get(SWIFT_URL),
                settings.get(ADMIN_URL));
    }

    /** Whether a proxy may bring other machines' requests to an admin port on loopback. */
    boolean mayExposeAdminPort() {
        return !trusted.ranges().isEmpty() || adminUrl.isPresent();
    }

    private static URI parseOrigin(String text) {
        Matcher url = ORIGIN.matcher(text.toLowerCase(Locale.ROOT));
        if (url.matches()) {
            int usual = url.group(1).equals("https") ? 443 : 80;
            int port = url.group(4) == null ? usual : Integer.parseInt(url.group(4));
            URI origin = URI.create(url.group(1) + "://" + url.group(2) + (port == usual ? "" : ":" + port));
            if (port <= 65_535 && origin.getHost() != null) {
                return origin;
            }
        }
        throw new IllegalArgumentException("write a URL without a path, such as https://storage.example.com");
    }
}
