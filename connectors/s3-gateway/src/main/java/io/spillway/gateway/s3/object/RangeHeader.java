package io.spillway.gateway.s3.object;

import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import io.spillway.cluster.api.object.ObjectContent.ByteRange;
import io.spillway.gateway.s3.error.S3ErrorCode;
import io.spillway.gateway.s3.error.S3Exception;

/** Parses a Range header with a single range. */
final class RangeHeader {
    private static final Pattern SINGLE = Pattern.compile("bytes=\\s*([0-9]*)\\s*-\\s*([0-9]*)\\s*");
    /** Nineteen digits could overflow a long; eighteen exceed any object size. */
    private static final int LONG_DIGITS = 18;

    private RangeHeader() {}

    /** The bytes asked for; empty if the header is malformed or has several ranges, where S3 sends the whole object. */
    static Optional<ByteRange> resolve(String header, long size) throws S3Exception {
        Matcher range = SINGLE.matcher(header);
        if (!range.matches()) {
            return Optional.empty();
        }
        String first = range.group(1);
        String last = range.group(2);
        if (first.isEmpty()) {
            return last.isEmpty()
                    ? Optional.empty()
                    : Optional.of(resolveSuffixRange(header, parseBytePosition(last), size));
        }
        long start = parseBytePosition(first);
        long end = last.isEmpty() ? Long.MAX_VALUE : parseBytePosition(last);
        if (end < start) {
            return Optional.empty();
        }
        if (start >= size) {
            throw unsatisfiable(header, size);
        }
        return Optional.of(new ByteRange(start, Math.min(end, size - 1) - start + 1));
    }

    /** Parses an offset, saturating at the maximum long, which is also beyond every object. */
    private static long parseBytePosition(String digits) {
        return digits.length() > LONG_DIGITS ? Long.MAX_VALUE : Long.parseLong(digits);
    }

    private static ByteRange resolveSuffixRange(String header, long length, long size) throws S3Exception {
        if (length == 0 || size == 0) {
            throw unsatisfiable(header, size);
        }
        long start = Math.max(0, size - length);
        return new ByteRange(start, size - start);
    }

    static String contentRange(ByteRange range, long size) {
        return "bytes " + range.offset() + "-" + (range.end() - 1) + "/" + size;
    }

    private static S3Exception unsatisfiable(String header, long size) {
        return new S3Exception(S3ErrorCode.INVALID_RANGE, "The requested range is not satisfiable")
                .withDetail("RangeRequested", header).withDetail("ActualObjectSize", Long.toString(size))
                .withHeader("content-range", "bytes */" + size);
    }
}
