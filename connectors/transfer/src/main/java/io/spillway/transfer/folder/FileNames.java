package io.spillway.transfer.folder;

import java.io.ByteArrayOutputStream;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.CoderResult;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import static java.nio.charset.StandardCharsets.UTF_8;

/**
 * Converts between the bytes of a path and the text of a key, one to one. A byte that is not UTF-8 becomes U+201B and
 * two hex digits, as in rclone.
 *
 * <p>Java converts paths by the locale, which loses bytes and is ASCII under systemd. Only file URIs carry a path's
 * bytes unchanged, so every name that is not ASCII goes through one.
 */
public final class FileNames {
    private static final String QUOTE = "\u201B";
    private static final Pattern ESCAPE = Pattern.compile(QUOTE + "([89A-F][0-9A-F])");
    private static final Pattern LOOKS_ESCAPED = Pattern.compile(QUOTE + "(?=[89A-F][0-9A-F])");
    private static final HexFormat HEX = HexFormat.of().withUpperCase();

    private FileNames() {}

    /** The text of an absolute path. */
    public static String text(Path path) {
        return escape(bytes(path));
    }

    /** The absolute path that has this text. */
    public static Path path(String text) {
        if (isAscii(text)) {
            return Path.of(text);
        }
        StringBuilder uri = new StringBuilder("file://");
        for (byte b : unescape(text)) {
            uri.append(b == '/' ? "/" : "%" + HEX.toHexDigits(b));
        }
        return Path.of(URI.create(uri.toString()));
    }

    /** The text of the last element of an absolute path. */
    public static String name(Path path) {
        String name = String.valueOf(path.getFileName());
        if (isAscii(name)) {
            return name;
        }
        String text = text(path);
        return text.substring(text.lastIndexOf('/') + 1);
    }

    /** The entry of a folder that has this name. */
    public static Path resolve(Path folder, String name) {
        return isAscii(name)
                ? folder.resolve(name)
                : folder.resolve(Objects.requireNonNull(path("/" + name).getFileName()));
    }

    static boolean isEscaped(String name) {
        return name.contains(QUOTE) && ESCAPE.matcher(name).find();
    }

    /** The bytes of an absolute path. */
    public static byte[] bytes(Path path) {
        String usual = path.toString();
        if (isAscii(usual)) {
            return usual.getBytes(UTF_8);
        }
        String encoded = path.toUri().getRawPath();
        int end = encoded.endsWith("/") ? encoded.length() - 1 : encoded.length();
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        for (int at = 0; at < end; at += encoded.charAt(at) == '%' ? 3 : 1) {
            bytes.write(
                    encoded.charAt(at) == '%' ? HexFormat.fromHexDigits(encoded, at + 1, at + 3) : encoded.charAt(at));
        }
        return bytes.toByteArray();
    }

    public static String escape(byte[] bytes) {
        CharsetDecoder decoder = UTF_8.newDecoder();
        ByteBuffer input = ByteBuffer.wrap(bytes);
        CharBuffer valid = CharBuffer.allocate(bytes.length);
        StringBuilder text = new StringBuilder();
        while (input.hasRemaining()) {
            CoderResult result = decoder.decode(input, valid.clear(), true);
            // A name that only looks like an escape has its own quote escaped.
            text.append(LOOKS_ESCAPED.matcher(valid.flip()).replaceAll(QUOTE + "E2" + QUOTE + "80" + QUOTE + "9B"));
            for (int i = 0; result.isError() && i < result.length(); i++) {
                text.append(QUOTE).append(HEX.toHexDigits(input.get()));
            }
        }
        return text.toString();
    }

    /** Text that {@link #escape} cannot have made stands for itself, so that no two keys share a file. */
    public static byte[] unescape(String text) {
        if (isAscii(text)) {
            return text.getBytes(UTF_8);
        }
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        Matcher escape = ESCAPE.matcher(text);
        int at = 0;
        while (escape.find()) {
            bytes.writeBytes(text.substring(at, escape.start()).getBytes(UTF_8));
            bytes.write(HexFormat.fromHexDigits(escape.group(1)));
            at = escape.end();
        }
        bytes.writeBytes(text.substring(at).getBytes(UTF_8));
        return escape(bytes.toByteArray()).equals(text) ? bytes.toByteArray() : text.getBytes(UTF_8);
    }

    public static boolean isAscii(String text) {
        for (int i = 0; i < text.length(); i++) {
            if (text.charAt(i) >= 0x80) {
                return false;
            }
        }
        return true;
    }
}
