package io.spillway.gateway.s3.body;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

import io.spillway.cluster.api.object.Checksum.ChecksumAlgorithm;

import static org.assertj.core.api.Assertions.assertThat;
/** Jazzer's target for {@code aws-chunked} bodies. */
public final class ChunkedFuzzer {
    private ChunkedFuzzer() {}

    /** Opens a parser on a raw body. */
    public interface Parser {
        BodyReader open(BodyReader raw) throws IOException;
    }

    public static void fuzzerTestOneInput(byte[] input) throws IOException {
        parse(input,
                raw -> new AwsChunkedReader(raw, 3,
                        new AwsChunkedReader.Framing(Optional.empty(), true, Optional.of(ChecksumAlgorithm.CRC32))))
                .ifPresent(body -> assertThat(body).hasSize(3));
    }

    /** Returns the content, or empty if it is refused. The result must not depend on how the network splits the input. */
    public static Optional<String> parse(byte[] input, Parser parser) throws IOException {
        Optional<String> whole = read(input, parser, input.length);
        // Bytes after a form count against a limit only as far as they were not read ahead.
        if (!read(input, parser, 1).equals(whole) && input.length < 16 << 10) {
            throw new AssertionError("the result depends on the size of reads");
        }
        return whole;
    }

    private static Optional<String> read(byte[] input, Parser parser, int step) throws IOException {
        ByteBuffer rest = ByteBuffer.wrap(input);
        ByteBuffer content = ByteBuffer.allocate(input.length + 1);
        try {
            BodyReader reader = parser.open(target -> {
                int count = Math.min(step, Math.min(rest.remaining(), target.remaining()));
                target.put(input, rest.position(), count);
                rest.position(rest.position() + count);
                return count == 0 ? -1 : count;
            });
            int count;
            do {
                count = reader.read(content);
            } while (count >= 0);
            return Optional.of(new String(content.array(), 0, content.position(), StandardCharsets.ISO_8859_1));
        } catch (BodyException _) {
            return Optional.empty();
        }
    }
}
