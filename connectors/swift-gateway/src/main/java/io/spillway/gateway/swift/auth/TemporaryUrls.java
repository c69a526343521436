package io.spillway.gateway.swift.auth;

import java.security.MessageDigest;
import java.time.Clock;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.Base64;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.object.Containers;
import io.spillway.cluster.api.object.KeyRights;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.object.RequestContext.Principal.AccountPrincipal;
import io.spillway.gateway.s3.date.HttpDates;
import io.spillway.gateway.s3.operation.S3Response;
import io.spillway.gateway.s3.request.PercentCoding;
import io.spillway.gateway.s3.request.Query;
import io.spillway.gateway.s3.request.RequestHead;
import io.spillway.gateway.swift.container.ContainerNames;
import io.spillway.gateway.swift.container.StoredHeaders;
import io.spillway.gateway.swift.container.SwiftDirectory;
import io.spillway.gateway.swift.request.SwiftException;
import io.spillway.gateway.swift.request.SwiftPath;

import static java.nio.charset.StandardCharsets.UTF_8;
/**
 * Verifies temporary URLs. One acts as the principal that set its key; a container's key reaches that container only.
 */
public record TemporaryUrls(Containers store, ContainerNames names, SwiftDirectory directory, Tokens tokens,
        Clock clock) {
    public static final List<String> METHODS = List.of("GET", "HEAD", "PUT", "POST", "DELETE");
    private static final Map<Integer, String> ALGORITHMS = Map.of(20, "HmacSHA1", 32, "HmacSHA256", 64, "HmacSHA512");

    public static boolean isTemporary(RequestHead head) {
        return (head.query().has("temp_url_sig") || head.query().has("temp_url_expires"))
                && !head.method().equals("OPTIONS");
    }

    public AccountPrincipal verify(RequestHead head, SwiftPath path) throws SwiftException, ObjectStoreException {
        byte[] signature = signature(head.query().get("temp_url_sig").orElse(""));
        String algorithm = ALGORITHMS.get(signature.length);
        if (algorithm == null || path.object().isEmpty() || !METHODS.contains(head.method())
                || head.query().has("temp_url_ip_range")) {
            throw invalid();
        }
        List<String> texts = signedTexts(head, path);
        Predicate<StoredHeaders.UrlKey> signs = key -> texts.stream()
                .anyMatch(text -> MessageDigest.isEqual(Tokens.hmac(algorithm, key.secret(), text), signature));
        Optional<StoredHeaders.UrlKey> ofAccount = StoredHeaders.of(directory, path.account()).urlKeys().stream()
                .filter(signs).findFirst();
        AccountPrincipal signer = ofAccount.isPresent() ? setter(ofAccount) : ofContainer(path, signs);
        for (String header : List.of("x-object-manifest", "x-copy-from")) {
            if (head.method().startsWith("P") && head.headers().has(header)) {
                throw new SwiftException(400, "The header " + header
                        + " is not allowed with a temporary URL, since it reaches other objects");
            }
        }
        if (Stream.of("version-id", "multipart-manifest", "part-number", "extract-archive", "bulk-delete")
                .anyMatch(head.query()::has)) {
            throw new SwiftException(400,
                    "A temporary URL reaches only the whole current object; use a token for this request");
        }
        return signer;
    }

    private AccountPrincipal ofContainer(SwiftPath path, Predicate<StoredHeaders.UrlKey> signs)
            throws SwiftException, ObjectStoreException {
        ContainerName bucket = names.find(path).orElseThrow(TemporaryUrls::invalid);
        AccountPrincipal setter = setter(StoredHeaders.of(store, bucket).urlKeys().stream().filter(signs).findFirst());
        KeyRights rights = setter.rights();
        return new AccountPrincipal(setter.account(), setter.accessKeyId(),
                new KeyRights(rights.access(), Optional.of(rights.container().orElse(bucket)), rights.prefix()),
                setter.identity());
    }

    private AccountPrincipal setter(Optional<StoredHeaders.UrlKey> key) throws SwiftException {
        return tokens.principal(key.orElseThrow(TemporaryUrls::invalid).setter()).orElseThrow(TemporaryUrls::invalid);
    }

    private List<String> signedTexts(RequestHead head, SwiftPath path) throws SwiftException {
        long expires = expires(head.query());
        Optional<String> prefix = head.query().get("temp_url_prefix");
        if (expires <= clock.instant().getEpochSecond() || !path.object().startsWith(prefix.orElse(""))) {
            throw invalid();
        }
        String whole = new String(head.path(), UTF_8);
        String signed = prefix
                .map(start -> "prefix:" + whole.substring(0, whole.length() - path.object().length()) + start)
                .orElse(whole);
        return (head.method().equals("HEAD") ? Stream.of("HEAD", "GET", "PUT", "POST") : Stream.of(head.method()))
                .map(method -> method + "\n" + expires + "\n" + signed).toList();
    }

    /** Returns 0 for a malformed time. */
    private static long expires(Query query) {
        String text = query.get("temp_url_expires").orElse("");
        try {
            return text.matches("\\d{1,11}")
                    ? Long.parseLong(text)
                    : text.matches("\\d.{18}Z") ? Instant.parse(text).getEpochSecond() : 0;
        } catch (DateTimeParseException _) {
            return 0;
        }
    }

    private static byte[] signature(String text) throws SwiftException {
        try {
            return text.matches("sha(1|256|512):.*")
                    ? Base64.getUrlDecoder()
                            .decode(text.substring(text.indexOf(':') + 1).replaceAll("[+ ]", "-").replace('/', '_'))
                    : HexFormat.of().parseHex(text);
        } catch (IllegalArgumentException _) {
            throw invalid();
        }
    }

    /** Hides private metadata and names the download. */
    public static S3Response decorate(RequestHead head, SwiftPath path, S3Response response) {
        Map<String, String> headers = new HashMap<>(response.headers());
        headers.keySet()
                .removeIf(name -> name.startsWith("x-object-meta-") && !name.startsWith("x-object-meta-public-"));
        if (response.status() < 300 && (head.method().equals("GET") || head.method().equals("HEAD"))) {
            Optional<String> name = head.query().get("filename").filter(given -> !given.isEmpty())
                    .map(TemporaryUrls::filename);
            if (head.query().has("inline") || name.isPresent()) {
                headers.put("content-disposition",
                        (head.query().has("inline") ? "inline" : "attachment") + name.orElse(""));
            }
            headers.putIfAbsent("content-disposition",
                    "attachment" + filename(Stream.of(path.object().split("/")).reduce("", (_, last) -> last)));
            headers.put("expires", HttpDates.formatForHeader(Instant.ofEpochSecond(expires(head.query()))));
        }
        return new S3Response(response.status(), headers, response.body());
    }

    private static String filename(String name) {
        String encoded = PercentCoding.encodeKey(name);
        return "; filename=\"" + encoded.replace("%20", " ") + "\"; filename*=UTF-8''" + encoded;
    }

    private static SwiftException invalid() {
        return new SwiftException(401, "The temporary URL is invalid or has expired; ask for a new one");
    }
}
