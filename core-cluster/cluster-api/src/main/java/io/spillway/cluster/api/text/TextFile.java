package io.spillway.cluster.api.text;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.Reader;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.Charset;
import java.nio.charset.CodingErrorAction;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;

/** Reads the small text files that people write: policies, price books, lifecycle rules and configurations. */
public final class TextFile {

    /** The admin API has the same limit. */
    private static final int MAX_BYTES = 512 << 10;

    private TextFile() {}

    /** The message names the file, the cause and the remedy. */
    public static final class UnreadableException extends IOException {
        private static final long serialVersionUID = 1;

        UnreadableException(String message) {
            super(message);
        }
    }

    /**
     * The text without its byte order mark. It is UTF-8, or UTF-16 as PowerShell and Notepad write it. Other encodings
     * are refused, since a wrong guess would change the keys that a rule names.
     *
     * @param what the file is, such as {@code policy file}
     */
    public static String read(Path file, String what) throws UnreadableException {
        String name = "the " + what + " " + file;
        Charset charset;
        byte[] bytes;
        try (InputStream in = new BufferedInputStream(Files.newInputStream(file))) {
            charset = readByteOrderMark(in, StandardCharsets.UTF_8);
            bytes = in.readNBytes(MAX_BYTES + 1);
        } catch (NoSuchFileException _) {
            throw new UnreadableException("there is no " + what + " " + file);
        } catch (AccessDeniedException _) {
            throw new UnreadableException(name + " cannot be read: permission denied");
        } catch (IOException e) {
            throw new UnreadableException(name + " cannot be read: " + e.getMessage());
        }
        if (bytes.length > MAX_BYTES) {
            throw new UnreadableException(name + " is over " + (MAX_BYTES >> 10) + " KiB; is it the right file?");
        }
        CharBuffer text = CharBuffer.allocate(bytes.length);
        boolean malformed = charset.newDecoder().decode(ByteBuffer.wrap(bytes), text, true).isError();
        String read = text.flip().toString();
        if (read.indexOf(0) >= 0) {
            throw new UnreadableException(
                    name + " has zero bytes, like UTF-16 without a byte order mark; save it as UTF-8");
        }
        if (malformed) {
            throw new UnreadableException(
                    "%s is not %s text: line %d has a byte of another encoding, such as Windows-1252; save it as UTF-8"
                            .formatted(name, charset, (read + "x").lines().count()));
        }
        return read;
    }

    /**
     * Decodes a stream of any length in the encoding that its byte order mark declares. Nothing is guessed.
     *
     * @param in supports {@link InputStream#mark}
     * @param unmarked the encoding of a stream without a byte order mark
     */
    public static Reader decode(InputStream in, Charset unmarked, CodingErrorAction onError) throws IOException {
        return new InputStreamReader(in,
                readByteOrderMark(in, unmarked).newDecoder().onMalformedInput(onError).onUnmappableCharacter(onError));
    }

    /** The JDK has no decoder that accepts the byte order marks of both UTF-8 and UTF-16. */
    private static Charset readByteOrderMark(InputStream in, Charset unmarked) throws IOException {
        in.mark(4);
        String head = HexFormat.of().formatHex(in.readNBytes(4));
        in.reset();
        for (Charset charset : List.of(StandardCharsets.UTF_8, StandardCharsets.UTF_32LE, StandardCharsets.UTF_32BE,
                StandardCharsets.UTF_16LE, StandardCharsets.UTF_16BE)) {
            byte[] mark = "\ufeff".getBytes(charset);
            if (head.startsWith(HexFormat.of().formatHex(mark))) {
                in.skipNBytes(mark.length);
                return charset;
            }
        }
        return unmarked;
    }
}
