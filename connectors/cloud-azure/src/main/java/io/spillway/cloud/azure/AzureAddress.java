package io.spillway.cloud.azure;

import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

import io.spillway.cloud.api.provider.InvalidTargetException;
import io.spillway.cloud.api.provider.TargetSettings;

/** The URL of a storage account's blob service, and the container if the URL went on to name one. */
record AzureAddress(URI endpoint, Optional<String> container) {
    private static final String PUBLIC_AUTHORITY = "https://login.microsoftonline.com";
    /** The login service of each of Azure's clouds, by the domain of its blob services. */
    private static final Map<String, String> AUTHORITIES = Map.of(
            ".blob.core.windows.net", PUBLIC_AUTHORITY, ".blob.storage.azure.net", PUBLIC_AUTHORITY,
            ".blob.core.usgovcloudapi.net", "https://login.microsoftonline.us",
            ".blob.core.chinacloudapi.cn", "https://login.chinacloudapi.cn");

    /** @param what names the URL's source in messages, which never repeat it: it may hold a SAS */
    static AzureAddress parse(String url, String what) throws InvalidTargetException {
        URI uri = parsePlainUrl(url).orElseThrow(() -> new InvalidTargetException(what
                + " is not the address of a blob service; write https://ACCOUNT.blob.core.windows.net, and put"
                + " secrets into the file of --credentials"));
        if (uri.getHost().matches(".*\\.(dfs|file|queue|table|web)\\.core\\.windows\\.net")) {
            throw new InvalidTargetException(
                    what + " names another service of the account; use https://ACCOUNT.blob.core.windows.net");
        }
        List<String> path = Stream.of(uri.getRawPath().split("/")).filter(segment -> !segment.isEmpty()).toList();
        // Emulators have the account in the path.
        int account = uri.getHost().contains(".blob.") || path.isEmpty() ? 0 : 1;
        if (path.size() > account + 1) {
            throw new InvalidTargetException(
                    what + " names a blob or folder; use that of the account or container, with --prefix");
        }
        return new AzureAddress(
                URI.create(
                        uri.getScheme() + "://" + uri.getRawAuthority() + (account == 0 ? "" : "/" + path.getFirst())),
                path.stream().skip(account).findFirst());
    }

    /** Parses an HTTP or HTTPS URL without login and query, and returns empty for anything else. */
    static Optional<URI> parsePlainUrl(String url) {
        try {
            return Optional.of(URI.create(TargetSettings.endpoint(url)))
                    .filter(_ -> url.matches("(?i)https?://[^?#@;&]+"));
        } catch (InvalidTargetException _) {
            return Optional.empty();
        }
    }

    /** Returns the storage account's name; empty for a custom domain. */
    Optional<String> account() {
        String host = endpoint.getHost();
        return host.contains(".blob.")
                ? Optional.of(host.substring(0, host.indexOf('.')))
                : Optional.of(endpoint.getPath().replace("/", "")).filter(name -> !name.isEmpty());
    }

    /** Whether Microsoft runs the service. */
    boolean isAzure() {
        return domain().isPresent();
    }

    String authority() {
        return domain().map(AUTHORITIES::get).orElse(PUBLIC_AUTHORITY);
    }

    private Optional<String> domain() {
        return AUTHORITIES.keySet().stream().filter(endpoint.getHost()::endsWith).findFirst();
    }
}
