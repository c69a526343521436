package io.spillway.tiering.cost.inventory;

import java.io.IOException;
import java.io.InputStream;
import java.io.Reader;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.Charset;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.StandardCharsets;

/** Reads UTF-8, and every byte that is not UTF-8 as Windows-1252, in which Excel saves CSV. */
final class FallbackReader extends Reader {

    private static final Charset WINDOWS = Charset.forName("windows-1252");

    private final InputStream in;
    private final Runnable fellBack;
    private final CharsetDecoder utf8 = StandardCharsets.UTF_8.newDecoder();
    private final ByteBuffer bytes = ByteBuffer.allocate(1 << 16).flip();
    /** No byte decodes to more than one character, so this buffer cannot overflow. */
    private final CharBuffer chars = CharBuffer.allocate(1 << 16).flip();

    /** @param fellBack told of each byte that is not UTF-8 */
    FallbackReader(InputStream in, Runnable fellBack) {
        this.in = in;
        this.fellBack = fellBack;
    }

    @Override
    public int read(char[] into, int offset, int length) throws IOException {
        while (!chars.hasRemaining()) {
            bytes.compact();
            int read = in.read(bytes.array(), bytes.position(), bytes.remaining());
            bytes.position(bytes.position() + Math.max(0, read)).flip();
            if (read < 0 && !bytes.hasRemaining()) {
                return -1;
            }
            chars.clear();
            while (utf8.reset().decode(bytes, chars, read < 0).isError()) {
                chars.put(new String(new byte[]{bytes.get()}, WINDOWS));
                fellBack.run();
            }
            chars.flip();
        }
        int count = Math.min(length, chars.remaining());
        chars.get(into, offset, count);
        return count;
    }

    @Override
    public void close() throws IOException {
        in.close();
    }
}
