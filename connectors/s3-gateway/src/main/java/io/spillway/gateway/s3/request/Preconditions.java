package io.spillway.gateway.s3.request;

import java.time.Instant;
import java.util.Optional;
import java.util.regex.Pattern;

import io.spillway.gateway.s3.date.HttpDates;

/**
 * Evaluates the conditional headers of a request as RFC 9110, section 13 specifies, for every API. ETags may lack their
 * quotes, as in S3 and Swift.
 *
 * @param prefix the prefix of the header names, such as that of a copy's source
 * @param etag the object's ETag, without quotes
 * @param modified the time in the object's Last-Modified header, in whole seconds
 */
public record Preconditions(Headers headers, String prefix, String etag, Instant modified) {
    /** A quoted ETag may contain commas. */
    private static final Pattern ENTITY_TAG = Pattern.compile("(W/)?(\"[^\"]*\"|[^,\\s]+)");

    /** Returns the name of the header that asks for another version than the object's, which calls for status 412. */
    public Optional<String> findMismatch() {
        Optional<String> tags = header("if-match");
        return tags.isPresent()
                ? Optional.of("If-Match").filter(_ -> !matchesStrongly(tags.get()))
                : date("if-unmodified-since").filter(modified::isAfter).map(_ -> "If-Unmodified-Since");
    }

    /**
     * Returns the name of the header by which the client has this version already, which calls for status 304 on a
     * read. {@link #findMismatch} takes precedence.
     */
    public Optional<String> findNotModified() {
        Optional<String> tags = header("if-none-match");
        return tags.isPresent()
                ? Optional.of("If-None-Match").filter(_ -> matchesWeakly(tags.get()))
                : date("if-modified-since").filter(since -> !modified.isAfter(since)).map(_ -> "If-Modified-Since");
    }

    /** Evaluates If-Range. A client that resumes the download of another version gets the whole object. */
    public boolean allowsRange() {
        return header("if-range").map(validator -> unquote(validator).equals(etag)
                || date("if-range").equals(Optional.of(modified))).orElse(true);
    }

    public static String unquote(String tag) {
        return tag.length() >= 2 && tag.startsWith("\"") && tag.endsWith("\"")
                ? tag.substring(1, tag.length() - 1)
                : tag;
    }

    private boolean matchesStrongly(String tags) {
        return ENTITY_TAG.matcher(tags).results().anyMatch(tag -> isCurrent(tag.group()));
    }

    private boolean matchesWeakly(String tags) {
        return ENTITY_TAG.matcher(tags).results().anyMatch(tag -> isCurrent(tag.group(2)));
    }

    private boolean isCurrent(String tag) {
        return tag.equals("*") || unquote(tag).equals(etag);
    }

    private Optional<String> header(String name) {
        return headers.get(prefix + name);
    }

    private Optional<Instant> date(String name) {
        return header(name).flatMap(HttpDates::parseAnyFormat);
    }
}
