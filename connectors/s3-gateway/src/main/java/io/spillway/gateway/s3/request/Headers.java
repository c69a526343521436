package io.spillway.gateway.s3.request;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeMap;

import io.spillway.gateway.s3.error.S3Exception;

/** Headers of a request: names in lower case, values as ISO 8859-1 text, so that each char is one byte of the wire. */
public final class Headers {
    private final TreeMap<String, List<String>> values = new TreeMap<>();
    private final Optional<String> tlsVersion;

    public Headers(Collection<Map.Entry<String, String>> entries) {
        this(entries, Optional.empty());
    }

    public Headers(Collection<Map.Entry<String, String>> entries, Optional<String> tlsVersion) {
        this.tlsVersion = tlsVersion;
        for (Map.Entry<String, String> entry : entries) {
            values.computeIfAbsent(entry.getKey().toLowerCase(Locale.ROOT), _ -> new ArrayList<>(1))
                    .add(entry.getValue().strip());
        }
    }

    /** Returns a copy with the given headers added or replaced. */
    public Headers withOverrides(Map<String, String> others) {
        Headers all = new Headers(others.entrySet(), tlsVersion);
        values.forEach(all.values::putIfAbsent);
        return all;
    }

    /** Whether a text is a token of RFC 9110, and so can name a header. */
    public static boolean isName(String text) {
        return text.matches("[\\w!#$%&'*+.^`|~-]+");
    }

    /** Whether the client used TLS, which a trusted proxy may have ended. */
    public boolean isSecure() {
        return tlsVersion.isPresent();
    }

    /** Returns the scheme of the URL that the client used. */
    public String scheme() {
        return isSecure() ? "https" : "http";
    }

    /** Returns the client's TLS version, such as 1.3. */
    public Optional<String> tlsVersion() {
        return tlsVersion;
    }

    public SortedSet<String> names() {
        return Collections.unmodifiableSortedSet(values.navigableKeySet());
    }

    public boolean has(String name) {
        return values.containsKey(name);
    }

    /** Returns the header's value, joining repeated headers with commas as HTTP specifies. */
    public Optional<String> get(String name) {
        List<String> all = values.get(name);
        return all == null ? Optional.empty() : Optional.of(all.size() == 1 ? all.getFirst() : String.join(",", all));
    }

    /** The value of a header that may be given once only. */
    public Optional<String> getSingleValue(String name) throws S3Exception {
        List<String> all = values.getOrDefault(name, List.of());
        if (all.size() > 1) {
            throw S3Exception.invalidRequest("The header " + name + " may be given once only");
        }
        return all.isEmpty() ? Optional.empty() : Optional.of(all.getFirst());
    }
}
