package io.spillway.gateway.s3.object;

import java.util.List;
import java.util.Optional;

import io.spillway.cluster.api.object.ObjectContent.ByteRange;
import io.spillway.cluster.api.object.ObjectStat;
import io.spillway.gateway.s3.error.S3ErrorCode;
import io.spillway.gateway.s3.error.S3Exception;
import io.spillway.gateway.s3.operation.S3Call;

/** Which bytes of an object a GET or HEAD asks for. */
sealed interface Selection {
    record Whole() implements Selection {}

    record Range(ByteRange range) implements Selection {}

    /** A part of the object as it was uploaded. */
    record Part(ByteRange range, int number, int parts) implements Selection {}

    /**
     * Checks what does not depend on the object, which S3 does before it looks for one. Call it before
     * {@link #fromRangeOrPartNumber}.
     */
    static void validate(S3Call call) throws S3Exception {
        Optional<String> number = call.query().get("partNumber");
        if (number.isEmpty()) {
            return;
        }
        if (call.headers().has("range")) {
            throw S3Exception.invalidRequest("Cannot specify both Range header and partNumber query parameter");
        }
        if (!number.get().matches("[0-9]{1,5}") || Integer.parseInt(number.get()) < 1) {
            throw S3Exception.invalidArgument("partNumber", number.get(),
                    "Part number must be an integer between 1 and 10000, inclusive");
        }
    }

    static Selection fromRangeOrPartNumber(S3Call call, ObjectStat stat) throws S3Exception {
        Optional<String> header = call.header("range");
        Optional<String> number = call.query().get("partNumber");
        if (number.isPresent()) {
            return selectPart(number.get(), stat);
        }
        Optional<ByteRange> range = header.isPresent() && ReadConditions.ofRead(call.headers()).allowsRange(stat)
                ? RangeHeader.resolve(header.get(), stat.size())
                : Optional.empty();
        return range.isPresent() ? new Range(range.get()) : new Whole();
    }

    private static Selection selectPart(String text, ObjectStat stat) throws S3Exception {
        // A single-part object serves as its own part 1, but reports no part count.
        List<Long> sizes = stat.partSizes().isEmpty() ? List.of(stat.size()) : stat.partSizes();
        int number = Integer.parseInt(text);
        if (number > sizes.size()) {
            throw new S3Exception(S3ErrorCode.INVALID_PART_NUMBER, "The requested partnumber is not satisfiable")
                    .withDetail("PartNumberRequested", text)
                    .withDetail("ActualPartCount", Integer.toString(sizes.size()));
        }
        long offset = sizes.subList(0, number - 1).stream().mapToLong(Long::longValue).sum();
        return new Part(new ByteRange(offset, sizes.get(number - 1)), number, stat.partSizes().size());
    }
}
