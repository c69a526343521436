package io.spillway.replication.protocol;

import java.nio.ByteBuffer;
import java.util.Optional;

import io.spillway.cluster.directory.command.Cbor;

/**
 * The wire format of a message: the CBOR's length, the CBOR, and then any object data, which stays outside the CBOR to
 * avoid copying.
 */
public final class MessageFormat {
    private static final ByteBuffer[] NOTHING = {};

    private MessageFormat() {}

    /** A message with the number that matches a response to its request. */
    public record Numbered<M extends Message>(long number, M message) {}

    /** Returns the buffers to send, in order. */
    public static ByteBuffer[] encode(Message message) {
        return encode(ByteBuffer.allocate(Integer.BYTES), message);
    }

    private static ByteBuffer[] encode(ByteBuffer begin, Message message) {
        byte[] cbor = Cbor.encode(message, Message.class);
        begin.putInt(cbor.length).flip();
        return switch (message) {
            case Message.Bytes bytes -> new ByteBuffer[]{begin, ByteBuffer.wrap(cbor), bytes.bytes()};
            case Message.Pieces pieces -> new ByteBuffer[]{begin, ByteBuffer.wrap(cbor), pieces.bytes()};
            default -> new ByteBuffer[]{begin, ByteBuffer.wrap(cbor)};
        };
    }

    public static <M extends Message> M decode(ByteBuffer encoded, Class<M> type) {
        int length = encoded.getInt();
        M message = Cbor.decode(encoded.slice(encoded.position(), length), type);
        ByteBuffer rest = encoded.slice(encoded.position() + length, encoded.remaining() - length);
        return type.cast(switch (message) {
            case Message.Bytes(var container, var version, var piece, var _) ->
                new Message.Bytes(container, version, piece, rest);
            case Message.Pieces(var container, var parts, var _) -> new Message.Pieces(container, parts, rest);
            default -> message;
        });
    }

    /** Encodes a message prefixed with its number; an absent message has no bytes. */
    public static ByteBuffer[] encode(Optional<? extends Numbered<?>> message) {
        return message.map(there -> encode(ByteBuffer.allocate(Long.BYTES + Integer.BYTES).putLong(there.number()),
                there.message())).orElse(NOTHING);
    }

    public static <M extends Message> Optional<Numbered<M>> decodeNumbered(ByteBuffer encoded, Class<M> type) {
        return encoded.hasRemaining()
                ? Optional.of(new Numbered<>(encoded.getLong(), decode(encoded, type)))
                : Optional.empty();
    }
}
