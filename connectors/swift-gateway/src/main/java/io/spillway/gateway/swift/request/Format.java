package io.spillway.gateway.swift.request;

import java.util.Comparator;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import io.spillway.gateway.s3.operation.S3Response;

import static java.nio.charset.StandardCharsets.UTF_8;
/** The media types of listings and reports. */
public enum Format {
    TEXT("text/plain"), JSON("application/json"), XML("application/xml"), TEXT_XML("text/xml");

    private static final Pattern QUALITY = Pattern.compile(";\\s*q=([01](?:\\.\\d*)?)");

    private final String type;

    Format(String type) {
        this.type = type;
    }

    /** Versions are listed in JSON only. */
    public static Format ofVersions(SwiftCall call) throws SwiftException {
        if (of(call) != JSON
                && !(call.parameter("format").isEmpty() && call.header("accept").orElse("*/*").contains("*/*"))) {
            throw new SwiftException(406, "Versions are listed as application/json only");
        }
        return JSON;
    }

    /** The format parameter takes precedence over the Accept header. */
    public static Format of(SwiftCall call) throws SwiftException {
        return switch (call.parameter("format").toLowerCase(Locale.ROOT)) {
            case "json" -> JSON;
            case "xml" -> XML;
            case "" -> accepted(call.header("accept").orElse("*/*"));
            default -> TEXT;
        };
    }

    private static Format accepted(String accept) throws SwiftException {
        return Stream.of(accept.split(",")).filter(range -> quality(range) > 0)
                .sorted(Comparator.comparingDouble(range -> -quality(range)))
                .map(range -> range.split(";", 2)[0].strip())
                .flatMap(range -> Stream.of(values())
                        .filter(format -> range.equals("*/*") || range.equals(format.type)
                                || range.equals(format.type.replaceFirst("/.*", "/*"))))
                .findFirst()
                .orElseThrow(() -> new SwiftException(406, "Accept text/plain, application/json or application/xml"));
    }

    private static double quality(String range) {
        Matcher quality = QUALITY.matcher(range);
        return quality.find() ? Double.parseDouble(quality.group(1)) : 1;
    }

    public S3Response response(int status, Map<String, String> headers, String body) {
        return new S3Response(status, headers, new S3Response.Xml(body.getBytes(UTF_8))).withHeader("content-type",
                type + "; charset=utf-8");
    }

    /** Escapes XML text and attribute values. */
    public static String escape(String text) {
        return text.replace("&", "&amp;").replace("<", "&lt;").replace(">", "&gt;").replace("\"", "&quot;")
                .replace("\r", "&#13;");
    }
}
