package io.spillway.cluster.directory.command;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

import io.spillway.cluster.api.change.Origin;
import io.spillway.cluster.api.format.FormatLevel;
import io.spillway.cluster.directory.Command;
import io.spillway.cluster.directory.Directory.OperationId;
import io.spillway.cluster.directory.Outcome;

/** Operations and outcomes as bytes. The first byte is the format; a release reads those of all earlier releases. */
public final class CommandCodec {
    /** Format 1: CBOR of the records of this package's types, names as in {@link TypeNames}. */
    static final byte FORMAT_VERSION = 1;

    /** This byte and the level's number precede an operation. Those that format 23 has left in a log have neither. */
    private static final byte LEVEL_PREFIX = 0x7f;

    /** The CBOR body of an operation. The format level precedes it, so that the level is checked first. */
    private record Body(OperationId id, Instant time, Command command, Optional<Duration> lag, Optional<Duration> ahead,
            Optional<Origin> origin) {}

    private CommandCodec() {}

    public static byte[] encode(Operation operation) {
        byte[] body = CommitCodec.encode(operation)
                .orElseGet(() -> prependFormat(
                        Cbor.encode(new Body(operation.id(), operation.time(), operation.command(), operation.lag(),
                                operation.ahead(), operation.origin()))));
        return ByteBuffer.allocate(2 + body.length).put(LEVEL_PREFIX).put((byte) operation.level().number())
                .put(body)
                .array();
    }

    /**
     * @throws io.spillway.cluster.api.format.FormatTooNewException if it was proposed at a level that this release
     *     lacks
     */
    public static Operation decodeOperation(byte[] bytes) {
        if (bytes.length > 2 && bytes[0] == LEVEL_PREFIX) {
            FormatLevel level = FormatLevel.of(Byte.toUnsignedInt(bytes[1]), "an entry of the Raft log");
            return decodeBody(bytes, 2).withLevel(level);
        }
        return decodeBody(bytes, 0).withLevel(FormatLevel.BASE);
    }

    private static Operation decodeBody(byte[] bytes, int offset) {
        if (bytes.length > offset && CommitCodec.canDecode(bytes[offset])) {
            return CommitCodec.decode(bytes, offset);
        }
        Body body = Cbor.decode(checkFormatAndSlice(bytes, offset), Body.class);
        return new Operation(body.id, body.time, body.command, body.lag, body.ahead, body.origin);
    }

    public static byte[] encode(Outcome outcome) {
        return outcome instanceof Outcome.Each each
                ? CommitCodec.encode(each)
                : prependFormat(Cbor.encode(outcome, Outcome.class));
    }

    public static Outcome decodeOutcome(byte[] bytes) {
        return bytes.length > 0 && bytes[0] == CommitCodec.BATCH_OUTCOME_FORMAT
                ? CommitCodec.decodeEach(bytes)
                : Cbor.decode(checkFormatAndSlice(bytes, 0), Outcome.class);
    }

    private static byte[] prependFormat(byte[] content) {
        byte[] framed = new byte[content.length + 1];
        framed[0] = FORMAT_VERSION;
        System.arraycopy(content, 0, framed, 1, content.length);
        return framed;
    }

    private static ByteBuffer checkFormatAndSlice(byte[] bytes, int offset) {
        if (bytes.length == 0 || bytes[offset] != FORMAT_VERSION) {
            throw new IllegalArgumentException("a command of format " + (bytes.length == 0 ? "none" : bytes[offset])
                    + "; this release reads formats " + FORMAT_VERSION + " and " + CommitCodec.FORMAT_VERSION + " to "
                    + CommitCodec.BATCH_OUTCOME_FORMAT);
        }
        return ByteBuffer.wrap(bytes, offset + 1, bytes.length - offset - 1);
    }
}
