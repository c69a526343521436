package io.spillway.gateway.s3.object;

import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

import io.spillway.cluster.api.object.ObjectStat;
import io.spillway.gateway.s3.date.HttpDates;
import io.spillway.gateway.s3.error.S3ErrorCode;
import io.spillway.gateway.s3.error.S3Exception;
import io.spillway.gateway.s3.request.Headers;

/**
 * The preconditions of a read or copy source, evaluated in the order of RFC 9110 section 13.2.2. An ETag takes
 * precedence over a date.
 *
 * @param prefix the prefix of the header names
 * @param notModified the error if the client already has the object
 */
record ReadConditions(Headers headers, String prefix, S3ErrorCode notModified) {
    static ReadConditions ofRead(Headers headers) {
        return new ReadConditions(headers, "", S3ErrorCode.NOT_MODIFIED);
    }

    static ReadConditions ofCopySource(Headers headers) {
        return new ReadConditions(headers, "x-amz-copy-source-", S3ErrorCode.PRECONDITION_FAILED);
    }

    boolean hasConditions() {
        return header("if-match").or(() -> header("if-none-match")).or(() -> header("if-modified-since"))
                .or(() -> header("if-unmodified-since")).isPresent();
    }

    boolean areMet(ObjectStat stat) {
        try {
            require(stat);
            return true;
        } catch (S3Exception _) {
            return false;
        }
    }

    /** Throws the error response unless the preconditions are met. */
    void require(ObjectStat stat) throws S3Exception {
        Instant modified = stat.modified().truncatedTo(ChronoUnit.SECONDS);
        Optional<String> match = header("if-match");
        if (match.isPresent()
                ? !new ETagList(match.get()).matches(stat.etag())
                : parseDateHeader("if-unmodified-since").map(modified::isAfter).orElse(false)) {
            throw new S3Exception(S3ErrorCode.PRECONDITION_FAILED,
                    "At least one of the pre-conditions you specified did not hold")
                    .withDetail("Condition", match.isPresent() ? "If-Match" : "If-Unmodified-Since");
        }
        Optional<String> noneMatch = header("if-none-match");
        if (noneMatch.isPresent()
                ? new ETagList(noneMatch.get()).matches(stat.etag())
                : parseDateHeader("if-modified-since").map(date -> !modified.isAfter(date)).orElse(false)) {
            S3Exception unchanged = new S3Exception(notModified,
                    "At least one of the pre-conditions you specified did not hold")
                    .withDetail("Condition", noneMatch.isPresent() ? "If-None-Match" : "If-Modified-Since")
                    .withHeader("etag", ObjectHeaders.quoteEtag(stat.etag()))
                    .withHeader("last-modified", HttpDates.formatForHeader(stat.modified()));
            // RFC 9110 section 15.4.5: a cache renews its copy from these.
            for (String name : List.of("cache-control", "expires")) {
                String value = stat.attributes().headers().get(name);
                if (value != null && notModified == S3ErrorCode.NOT_MODIFIED) {
                    unchanged = unchanged.withHeader(name, value);
                }
            }
            throw unchanged;
        }
    }

    /**
     * Evaluates If-Range, with which browsers resume downloads. A client that has another version gets the whole
     * object.
     */
    boolean allowsRange(ObjectStat stat) {
        return header("if-range").map(validator -> ETagList.unquoteEtag(validator).equals(stat.etag())
                || validator.equals(HttpDates.formatForHeader(stat.modified()))).orElse(true);
    }

    private Optional<String> header(String name) {
        return headers.get(prefix + name);
    }

    private Optional<Instant> parseDateHeader(String name) {
        return header(name).flatMap(HttpDates::parse);
    }

    /** The ETags in a conditional header; S3 takes them with and without quotes. */
    record ETagList(String header) {
        boolean matches(String etag) {
            return Arrays.stream(header.split(",", -1)).map(String::strip)
                    .anyMatch(one -> one.equals("*") || unquoteEtag(one).equals(etag));
        }

        static String unquoteEtag(String etag) {
            return etag.length() >= 2 && etag.startsWith("\"") && etag.endsWith("\"")
                    ? etag.substring(1, etag.length() - 1)
                    : etag;
        }
    }
}
