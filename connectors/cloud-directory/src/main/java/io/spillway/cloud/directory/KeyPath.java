package io.spillway.cloud.directory;

import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;

import io.spillway.cloud.api.CloudKey;

/**
 * The file that a key is kept in, and back. Segments become folders; every byte but letters, digits, '-', '_' and '.'
 * is written %XX, and so is a dot in front, so no name is special to a file system. Files end in ".object" and folders
 * do not, so "a" and "a/b" live side by side. A segment that takes more than 192 characters is cut, because a
 * file name has at most 255: every piece but the last is a folder that ends with a bare '%'.
 */
final class KeyPath {
    static final String FILE_SUFFIX = ".object";
    private static final String CONTINUATION_SUFFIX = "%";
    private static final String ESCAPED_FILE_SUFFIX = "%2Eobject";
    /** Escaping triples a piece's length at worst, which still leaves space for the suffix. */
    private static final int PIECE_BYTES = 64;
    private static final HexFormat HEX = HexFormat.of().withUpperCase();

    private KeyPath() {}

    static Path of(Path root, String key) {
        return of(root, key, 3 * PIECE_BYTES);
    }

    /** The first release cut every segment of more than one piece. */
    static Path ofFirstFormat(Path root, String key) {
        return of(root, key, 0);
    }

    private static Path of(Path root, String key, int longestUncut) {
        List<String> names = new ArrayList<>();
        String[] segments = key.split("/", -1);
        for (int i = 0; i < segments.length; i++) {
            byte[] bytes = segments[i].getBytes(StandardCharsets.UTF_8);
            int at = 0;
            boolean isTooLong = encode(bytes, 0, bytes.length).length() > longestUncut;
            for (; isTooLong && bytes.length - at > PIECE_BYTES; at += PIECE_BYTES) {
                names.add(encode(bytes, at, at + PIECE_BYTES) + CONTINUATION_SUFFIX);
            }
            String last = encode(bytes, at, bytes.length);
            names.add(i == segments.length - 1 ? last + FILE_SUFFIX : folder(last));
        }
        return root.resolve(String.join("/", names));
    }

    private static String folder(String name) {
        return name.endsWith(FILE_SUFFIX)
                ? name.substring(0, name.length() - FILE_SUFFIX.length()) + ESCAPED_FILE_SUFFIX
                : name;
    }

    private static String encode(byte[] bytes, int from, int to) {
        StringBuilder name = new StringBuilder();
        for (int i = from; i < to; i++) {
            if (isUnescaped(bytes[i]) && (bytes[i] != '.' || i > from)) {
                name.append((char) bytes[i]);
            } else {
                name.append('%').append(HEX.toHexDigits(bytes[i]));
            }
        }
        return name.toString();
    }

    private static boolean isUnescaped(byte value) {
        return switch (value) {
            case '-', '_', '.' -> true;
            default -> Character.isLetterOrDigit(value) && value > 0;
        };
    }

    /**
     * Decodes a file name and appends it to its folder's key prefix; empty if it encodes no key. The result has one
     * character per byte, so it sorts like the bytes.
     */
    static Optional<String> decodeFileName(String before, String name) {
        if (!name.endsWith(FILE_SUFFIX)) {
            return Optional.empty();
        }
        return decode(name.substring(0, name.length() - FILE_SUFFIX.length())).map(before::concat);
    }

    /** The bytes that every key under this folder begins with. */
    static Optional<String> decodeFolderName(String before, String name) {
        return name.endsWith(CONTINUATION_SUFFIX)
                ? decode(name.substring(0, name.length() - CONTINUATION_SUFFIX.length())).map(before::concat)
                : decode(name).map(segment -> before + segment + "/");
    }

    private static Optional<String> decode(String name) {
        StringBuilder bytes = new StringBuilder();
        for (int i = 0; i < name.length(); i++) {
            char c = name.charAt(i);
            if (c == '%' && i + 2 < name.length() && HexFormat.isHexDigit(name.charAt(i + 1))
                    && HexFormat.isHexDigit(name.charAt(i + 2))) {
                bytes.append((char) HexFormat.fromHexDigits(name, i + 1, i + 3));
                i += 2;
            } else if (c < 0x80 && isUnescaped((byte) c) && (c != '.' || i > 0)) {
                bytes.append(c);
            } else {
                return Optional.empty();
            }
        }
        return bytes.isEmpty() ? Optional.empty() : Optional.of(bytes.toString());
    }

    static String utf8BytesAsLatin1(String text) {
        return new String(text.getBytes(StandardCharsets.UTF_8), StandardCharsets.ISO_8859_1);
    }

    /** Decodes key bytes; empty if they are not a valid key. */
    static Optional<CloudKey> key(String bytes) {
        try {
            String text = StandardCharsets.UTF_8.newDecoder()
                    .decode(ByteBuffer.wrap(bytes.getBytes(StandardCharsets.ISO_8859_1))).toString();
            return Optional.of(new CloudKey(text));
        } catch (CharacterCodingException | IllegalArgumentException _) {
            return Optional.empty();
        }
    }
}
