package io.spillway.gateway.s3.form;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import io.spillway.gateway.s3.body.BodyException;
import io.spillway.gateway.s3.body.BodyReader;
import io.spillway.gateway.s3.error.S3ErrorCode;
import io.spillway.gateway.s3.error.S3Exception;
/**
 * Reads a {@code multipart/form-data} body (RFC 7578): the fields before {@code file} into memory, then the file as a
 * stream. Netty's decoder would spool the file before the signature could be checked.
 */
final class MultipartReader implements BodyReader {
    /** S3's limit on everything before the file. It also bounds what follows the file. */
    static final int MAX_FIELD_BYTES = 20 << 10;
    private static final int BUFFER_BYTES = 16 << 10;
    private static final Pattern BOUNDARY = Pattern
            .compile("(?i);\\s*boundary=(?:\"([^\"]{1,200})\"|([^\\s;\"]{1,200}))");
    private static final Pattern PARAMETER = Pattern.compile(";\\s*+([\\w*]++)=(?:\"([^\"]*+)\"|([^\\s;]*+))");
    private static final byte[] CRLF = {'\r', '\n'};

    private final BodyReader raw;
    private final byte[] delimiter;
    /** Starts with a line break, so that the first boundary looks like the others. */
    private final ByteBuffer ahead = ByteBuffer.allocate(BUFFER_BYTES).put(CRLF).flip();
    private int fieldBytes;
    private boolean ended;

    /** Names are in lower case. Values and the file name have one char per byte, like headers. */
    record Fields(Map<String, String> values, String filename) {}

    MultipartReader(String contentType, BodyReader raw) throws BodyException {
        Matcher boundary = BOUNDARY.matcher(contentType);
        if (!boundary.find()) {
            throw malformed("Content-Type names no boundary");
        }
        this.raw = raw;
        delimiter = ("\r\n--" + Objects.requireNonNullElse(boundary.group(1), boundary.group(2)))
                .getBytes(StandardCharsets.ISO_8859_1);
    }

    /** Reads up to the first byte of the file. */
    Fields fields() throws IOException {
        Map<String, String> values = new TreeMap<>();
        textUntil(delimiter);
        while (hasNextPart()) {
            Map<String, String> disposition = disposition();
            String name = disposition.getOrDefault("name", "").toLowerCase(Locale.ROOT);
            if (name.isEmpty()) {
                throw malformed("a part has no name");
            }
            if (name.equals("file")) {
                return new Fields(values, disposition.getOrDefault("filename", ""));
            }
            values.merge(name, textUntil(delimiter), (first, second) -> first + "," + second);
        }
        throw notOneFile();
    }

    /** Reads the file. Its end is reported only if the form is complete. */
    @Override
    public int read(ByteBuffer target) throws IOException {
        if (ended) {
            return -1;
        }
        int count = bytesBeforeDelimiter(delimiter, target.remaining());
        if (count < 0) {
            skipRest();
            ended = true;
        } else {
            target.put(ahead.array(), ahead.position(), count);
            ahead.position(ahead.position() + count);
        }
        return count;
    }

    /** S3 ignores fields after the file, such as a submit button. */
    private void skipRest() throws IOException {
        fieldBytes = 0;
        while (hasNextPart()) {
            if ("file".equalsIgnoreCase(disposition().get("name"))) {
                throw notOneFile();
            }
            textUntil(delimiter);
        }
        while (raw.read(ahead.clear()) >= 0) {
            countFieldBytes(ahead.position());
        }
    }

    private boolean hasNextPart() throws IOException {
        bufferAtLeast(2);
        if (ahead.get(ahead.position()) == '-' && ahead.get(ahead.position() + 1) == '-') {
            return false;
        }
        if (!textUntil(CRLF).isBlank()) {
            throw malformed("text follows a boundary");
        }
        return true;
    }

    /** Reads a part's headers, and returns the parameters of its Content-Disposition. */
    private Map<String, String> disposition() throws IOException {
        Map<String, String> parameters = new HashMap<>();
        for (String line = textUntil(CRLF); !line.isEmpty(); line = textUntil(CRLF)) {
            if (line.toLowerCase(Locale.ROOT).startsWith("content-disposition:")) {
                PARAMETER.matcher(line).results()
                        .forEach(match -> parameters.putIfAbsent(match.group(1).toLowerCase(Locale.ROOT),
                                Objects.requireNonNullElse(match.group(2), match.group(3))));
            }
        }
        return parameters;
    }

    private String textUntil(byte[] end) throws IOException {
        StringBuilder text = new StringBuilder();
        countFieldBytes(end.length);
        for (int count = bytesBeforeDelimiter(end, BUFFER_BYTES); count >= 0; count = bytesBeforeDelimiter(end,
                BUFFER_BYTES)) {
            countFieldBytes(count);
            text.append(new String(ahead.array(), ahead.position(), count, StandardCharsets.ISO_8859_1));
            ahead.position(ahead.position() + count);
        }
        return text.toString();
    }

    /** Returns how many buffered bytes are known to precede {@code end}; or consumes {@code end} and returns -1. */
    private int bytesBeforeDelimiter(byte[] end, int limit) throws IOException {
        bufferAtLeast(end.length);
        byte[] bytes = ahead.array();
        int start = ahead.position();
        int stop = start + Math.min(limit, ahead.remaining() - end.length + 1);
        for (int at = start; at < stop; at++) {
            if (bytes[at] == end[0] && Arrays.equals(bytes, at, at + end.length, end, 0, end.length)) {
                if (at > start) {
                    return at - start;
                }
                ahead.position(start + end.length);
                return -1;
            }
        }
        return stop - start;
    }

    private void bufferAtLeast(int bytes) throws IOException {
        while (ahead.remaining() < bytes) {
            int count = raw.read(ahead.compact());
            ahead.flip();
            if (count < 0) {
                throw malformed("it ends before the closing boundary");
            }
        }
    }

    private void countFieldBytes(int bytes) throws BodyException {
        fieldBytes += bytes;
        if (fieldBytes > MAX_FIELD_BYTES) {
            throw new BodyException(S3ErrorCode.MAX_POST_PRE_DATA_LENGTH_EXCEEDED,
                    "The fields of your POST request exceed " + MAX_FIELD_BYTES + " bytes.");
        }
    }

    private static BodyException notOneFile() {
        return new BodyException(
                S3Exception.invalidArgument("file", "", "POST requires exactly one file upload per request."));
    }

    private static BodyException malformed(String reason) {
        return new BodyException(S3ErrorCode.MALFORMED_POST_REQUEST,
                "The body of your POST request is not well-formed multipart/form-data: " + reason);
    }
}
