package io.spillway.gateway.s3.multipart;

import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import io.spillway.cluster.api.object.Checksum;
import io.spillway.cluster.api.object.Checksum.ChecksumAlgorithm;
import io.spillway.cluster.api.object.MultipartUploads;
import io.spillway.cluster.api.object.MultipartUploads.UploadId;
import io.spillway.cluster.api.object.MultipartUploads.UploadRef;
import io.spillway.cluster.api.object.ObjectContent.ByteRange;
import io.spillway.gateway.s3.date.HttpDates;
import io.spillway.gateway.s3.error.S3Exception;
import io.spillway.gateway.s3.operation.S3Call;
import io.spillway.gateway.s3.operation.S3Response;
import io.spillway.gateway.s3.request.PercentCoding;
import io.spillway.policy.lifecycle.Deadlines.Deadline;

/** The parameters that name an upload, a part and a kind of checksum. */
final class UploadParameters {
    private static final Pattern COPIED_RANGE = Pattern.compile("bytes=([0-9]{1,18})-([0-9]{1,18})");

    /** Stands for a malformed ID, so that the store first reports a missing bucket or permission, as S3 does. */
    private static final UploadId UNKNOWN = new UploadId("0".repeat(32));

    private UploadParameters() {}

    static UploadRef parseUploadRef(S3Call call) {
        return new UploadRef(call.bucket(), call.key(),
                parseUploadId(call.query().get("uploadId").orElse("")).orElse(UNKNOWN));
    }

    static Optional<UploadId> parseUploadId(String text) {
        try {
            return Optional.of(new UploadId(text));
        } catch (IllegalArgumentException _) {
            return Optional.empty();
        }
    }

    /** Adds the time at which a lifecycle rule will abort the upload. */
    static S3Response withAbortHeaders(S3Response response, Optional<Deadline> aborts) {
        return aborts.map(due -> response.withHeader("x-amz-abort-date", HttpDates.formatForHeader(due.at()))
                .withHeader("x-amz-abort-rule-id", headerSafe(due.rule()))).orElse(response);
    }

    /** An id that a header cannot hold is encoded as in {@code x-amz-expiration}. */
    private static String headerSafe(String rule) {
        return rule.chars().allMatch(c -> c >= ' ' && c < 0x7f) ? rule : PercentCoding.encode(rule);
    }

    static int partNumber(String text) throws S3Exception {
        if (!text.matches("[0-9]{1,5}") || Integer.parseInt(text) < 1
                || Integer.parseInt(text) > MultipartUploads.MAX_PART_NUMBER) {
            throw S3Exception.invalidArgument("partNumber", text, "Part number must be an integer between 1 and "
                    + MultipartUploads.MAX_PART_NUMBER + ", inclusive");
        }
        return Integer.parseInt(text);
    }

    /** Parses x-amz-copy-source-range. Unlike Range, it must give both ends, within the source. */
    static Optional<ByteRange> copiedRange(Optional<String> header) throws S3Exception {
        if (header.isEmpty()) {
            return Optional.empty();
        }
        Matcher range = COPIED_RANGE.matcher(header.get());
        if (!range.matches() || Long.parseLong(range.group(1)) > Long.parseLong(range.group(2))) {
            throw S3Exception.invalidArgument("x-amz-copy-source-range", header.get(),
                    "The x-amz-copy-source-range value must be of the form bytes=first-last where first and last are"
                            + " the zero-based offsets of the first and last bytes to copy");
        }
        long first = Long.parseLong(range.group(1));
        return Optional.of(new ByteRange(first, Long.parseLong(range.group(2)) - first + 1));
    }

    /** Returns the checksum type, and rejects one that S3 does not allow for the algorithm. */
    static Checksum.Kind parseChecksumType(Optional<ChecksumAlgorithm> algorithm, Optional<String> type)
            throws S3Exception {
        Checksum.Kind asked = parseChecksumType(type.orElse(algorithm.equals(Optional.of(ChecksumAlgorithm.CRC64NVME))
                ? "FULL_OBJECT"
                : "COMPOSITE"));
        if (algorithm.isPresent() && !supportsChecksumType(algorithm.get(), asked)) {
            throw S3Exception.invalidRequest("The " + asked + " checksum type cannot be used with the "
                    + algorithm.get() + " checksum algorithm.");
        }
        return asked;
    }

    static Checksum.Kind parseChecksumType(String type) throws S3Exception {
        return switch (type.toUpperCase(Locale.ROOT)) {
            case "FULL_OBJECT" -> Checksum.Kind.FULL_OBJECT;
            case "COMPOSITE" -> Checksum.Kind.COMPOSITE;
            case String other -> throw S3Exception
                    .invalidRequest("Value for x-amz-checksum-type header is invalid: " + other);
        };
    }

    private static boolean supportsChecksumType(ChecksumAlgorithm algorithm, Checksum.Kind kind) {
        return switch (algorithm) {
            case CRC32, CRC32C -> true;
            case CRC64NVME -> kind == Checksum.Kind.FULL_OBJECT;
            case MD5, SHA1, SHA256, SHA512, XXHASH64, XXHASH3, XXHASH128 -> kind == Checksum.Kind.COMPOSITE;
        };
    }
}
