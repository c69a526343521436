package io.spillway.gateway.s3.object;

import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;

import io.spillway.cluster.api.object.ObjectStat;
import io.spillway.gateway.s3.date.HttpDates;
import io.spillway.gateway.s3.error.S3ErrorCode;
import io.spillway.gateway.s3.error.S3Exception;
import io.spillway.gateway.s3.request.Headers;
import io.spillway.gateway.s3.request.Preconditions;

/**
 * The preconditions of a read or copy source, with S3's error responses.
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
        Preconditions conditions = on(stat);
        Optional<String> mismatch = conditions.findMismatch();
        if (mismatch.isPresent()) {
            throw new S3Exception(S3ErrorCode.PRECONDITION_FAILED,
                    "At least one of the pre-conditions you specified did not hold")
                    .withDetail("Condition", mismatch.get());
        }
        Optional<String> known = conditions.findNotModified();
        if (known.isPresent()) {
            S3Exception unchanged = new S3Exception(notModified,
                    "At least one of the pre-conditions you specified did not hold")
                    .withDetail("Condition", known.get())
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

    boolean allowsRange(ObjectStat stat) {
        return on(stat).allowsRange();
    }

    private Preconditions on(ObjectStat stat) {
        return new Preconditions(headers, prefix, stat.etag(), stat.modified().truncatedTo(ChronoUnit.SECONDS));
    }

    private Optional<String> header(String name) {
        return headers.get(prefix + name);
    }
}
