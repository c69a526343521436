package io.spillway.cluster.api.text;

import java.io.ByteArrayOutputStream;
import java.net.URLDecoder;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.util.Base64;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

/** Decodes RFC 2047, in which S3 answers user metadata that is not ASCII. */
public final class EncodedWords {
    private static final Pattern WORD = Pattern
            .compile("\\G[ \\t]*+=\\?(UTF-8|ISO-8859-1)\\?([BQ])\\?([ -~&&[^?]]*+)\\?=", Pattern.CASE_INSENSITIVE);

    private EncodedWords() {}

    /** The text of a value that consists of encoded words; empty for any other. */
    public static Optional<String> decode(String value) {
        if (!value.startsWith("=?")) {
            return Optional.empty();
        }
        ByteArrayOutputStream utf8 = new ByteArrayOutputStream();
        Matcher word = WORD.matcher(value);
        int end = 0;
        try {
            while (word.find()) {
                byte[] bytes = word.group(2).equalsIgnoreCase("B")
                        ? Base64.getDecoder().decode(word.group(3))
                        : unquote(word.group(3));
                utf8.writeBytes(word.group(1).equalsIgnoreCase("UTF-8")
                        ? bytes
                        : new String(bytes, ISO_8859_1).getBytes(UTF_8));
                end = word.end();
            }
            return end < value.length()
                    ? Optional.empty()
                    : Optional.of(UTF_8.newDecoder().decode(ByteBuffer.wrap(utf8.toByteArray())).toString());
        } catch (IllegalArgumentException | CharacterCodingException _) {
            return Optional.empty();
        }
    }

    /** The Q encoding is URL encoding with other signs. */
    private static byte[] unquote(String text) {
        return URLDecoder
                .decode(text.replace("%", "%25").replace("+", "%2B").replace('=', '%').replace('_', ' '), ISO_8859_1)
                .getBytes(ISO_8859_1);
    }
}
