package io.spillway.gateway.s3.cors;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

import io.spillway.gateway.s3.error.S3Exception;
import io.spillway.gateway.s3.request.Headers;
import io.spillway.gateway.s3.xml.XmlElement;
/** A rule of a CORS configuration. */
record CorsRule(XmlElement xml) {
    static final Set<String> METHODS = Set.of("GET", "PUT", "HEAD", "POST", "DELETE");

    void validate() throws S3Exception {
        for (String method : xml.childTexts("AllowedMethod")) {
            if (!METHODS.contains(method)) {
                throw S3Exception.invalidRequest(
                        "Found unsupported HTTP method in CORS config. Unsupported method is " + method);
            }
        }
        for (String element : List.of("AllowedOrigin", "AllowedHeader")) {
            for (String pattern : xml.childTexts(element)) {
                if (pattern.indexOf('*') != pattern.lastIndexOf('*')) {
                    throw S3Exception
                            .invalidRequest(element + " \"" + pattern + "\" can not have more than one wildcard.");
                }
            }
        }
        for (String element : List.of("AllowedHeader", "ExposeHeader")) {
            for (String header : xml.childTexts(element)) {
                if (!Headers.isName(header)) {
                    throw S3Exception.invalidRequest(element + " \"" + header + "\" contains invalid character.");
                }
                if (element.equals("ExposeHeader") && header.contains("*")) {
                    throw S3Exception
                            .invalidRequest("ExposeHeader \"" + header + "\" contains wildcard; name each header.");
                }
            }
        }
    }

    /** @param headers in lower case */
    boolean allows(String origin, String method, List<String> headers) {
        if (!xml.childTexts("AllowedMethod").contains(method) || !matches(xml.childTexts("AllowedOrigin"), origin)) {
            return false;
        }
        List<String> allowed = xml.childTexts("AllowedHeader").stream().map(name -> name.toLowerCase(Locale.ROOT))
                .toList();
        return headers.stream().allMatch(header -> matches(allowed, header));
    }

    Map<String, String> responseHeaders(String origin, List<String> requested) {
        boolean anyOrigin = xml.childTexts("AllowedOrigin").contains("*");
        Map<String, String> headers = new LinkedHashMap<>();
        headers.put("access-control-allow-origin", anyOrigin ? "*" : origin);
        headers.put("access-control-allow-credentials", anyOrigin ? "" : "true");
        headers.put("access-control-allow-methods", String.join(", ", xml.childTexts("AllowedMethod")));
        headers.put("access-control-allow-headers", String.join(", ", requested));
        headers.put("access-control-expose-headers", String.join(", ", xml.childTexts("ExposeHeader")));
        headers.put("access-control-max-age", xml.findText("MaxAgeSeconds").orElse(""));
        headers.put("vary", "Origin, Access-Control-Request-Headers, Access-Control-Request-Method");
        headers.values().removeIf(String::isEmpty);
        return headers;
    }

    private static boolean matches(List<String> patterns, String value) {
        return patterns.stream().anyMatch(pattern -> {
            int star = pattern.indexOf('*');
            return star < 0
                    ? pattern.equals(value)
                    : value.length() >= pattern.length() - 1 && value.startsWith(pattern.substring(0, star))
                            && value.endsWith(pattern.substring(star + 1));
        });
    }
}
