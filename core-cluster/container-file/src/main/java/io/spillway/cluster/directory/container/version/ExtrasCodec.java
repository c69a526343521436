package io.spillway.cluster.directory.container.version;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

import io.spillway.cluster.api.object.Checksum;
import io.spillway.cluster.api.object.Checksum.ChecksumAlgorithm;
import io.spillway.cluster.api.object.ObjectStat.ObjectAttributes;
import io.spillway.cluster.api.object.SortedPairs;
import io.spillway.cluster.directory.command.Cbor;
import io.spillway.cluster.directory.container.schema.Ids;

/**
 * Encodes a version's attributes. Those of an imported file take less than half the bytes of CBOR, which rows from before
 * level 26 still have.
 */
public final class ExtrasCodec {
    /** No CBOR map begins with this byte. */
    private static final byte COMPACT_FORMAT_MARKER = 1;
    /**
     * These strings are stored as their index, so changing the list needs a format level. System headers stay verbatim
     * because queries search for them.
     */
    private static final List<String> DICTIONARY = List.of("content-type", "application/octet-stream",
            "application/x-directory", "text/plain", "mtime", "atime", "mode", "uid", "gid", "file-mtime", "file-atime",
            "file-permissions", "file-owner", "file-group", "link-target", "100644", "100755", "40755", "FULL_OBJECT",
            "CRC32", "CRC32C", "CRC64NVME");
    private static final Map<String, Integer> DICTIONARY_INDEXES = DICTIONARY.stream()
            .collect(Collectors.toMap(word -> word, DICTIONARY::indexOf));

    private ExtrasCodec() {}

    static byte[] encode(Extras extras) {
        var out = new ByteArrayOutputStream(256);
        out.write(COMPACT_FORMAT_MARKER);
        writePairs(out, extras.attributes().headers());
        writePairs(out, extras.attributes().metadata());
        writeNumber(out, extras.partSizes().size());
        extras.partSizes().forEach(size -> writeNumber(out, size));
        for (Checksum checksum : extras.checksums()) {
            writeText(out, checksum.algorithm().name());
            writeText(out, checksum.value());
            writeText(out, checksum.kind().name());
        }
        return out.toByteArray();
    }

    /** Returns the CBOR form of stored attributes, which is the same at every format level. */
    public static byte[] toCanonicalEncoding(byte[] stored) {
        return stored[0] == COMPACT_FORMAT_MARKER ? Cbor.encode(decode(stored)) : stored;
    }

    static Extras decode(byte[] bytes) {
        ByteBuffer in = ByteBuffer.wrap(bytes);
        if (in.get() != COMPACT_FORMAT_MARKER) {
            return Cbor.decode(bytes, Extras.class);
        }
        var attributes = new ObjectAttributes(readPairs(in), readPairs(in));
        List<Long> partSizes = new ArrayList<>();
        for (long left = readNumber(in); left > 0; left--) {
            partSizes.add(readNumber(in));
        }
        List<Checksum> checksums = new ArrayList<>();
        while (in.hasRemaining()) {
            checksums.add(new Checksum(ChecksumAlgorithm.valueOf(readText(in)), readText(in),
                    Checksum.Kind.valueOf(readText(in))));
        }
        return new Extras(attributes, checksums, partSizes);
    }

    private static void writePairs(ByteArrayOutputStream out, Map<String, String> sorted) {
        writeNumber(out, sorted.size());
        sorted.forEach((name, value) -> {
            writeText(out, name);
            writeText(out, value);
        });
    }

    private static Map<String, String> readPairs(ByteBuffer in) {
        String[] texts = new String[2 * Math.toIntExact(readNumber(in))];
        for (int i = 0; i < texts.length; i++) {
            texts[i] = readText(in);
        }
        return SortedPairs.of(texts);
    }

    private static void writeText(ByteArrayOutputStream out, String text) {
        Integer word = DICTIONARY_INDEXES.get(text);
        if (word != null) {
            writeNumber(out, -1L - word);
        } else {
            byte[] utf8 = Ids.utf8(text);
            writeNumber(out, utf8.length);
            out.writeBytes(utf8);
        }
    }

    private static String readText(ByteBuffer in) {
        int length = (int) readNumber(in);
        if (length < 0) {
            return DICTIONARY.get(-1 - length);
        }
        in.position(in.position() + length);
        return new String(in.array(), in.arrayOffset() + in.position() - length, length, StandardCharsets.UTF_8);
    }

    /** Writes a zigzag varint. */
    private static void writeNumber(ByteArrayOutputStream out, long number) {
        long rest = (number << 1) ^ (number >> 63);
        for (; (rest & ~0x7fL) != 0; rest >>>= 7) {
            out.write((int) rest | 0x80);
        }
        out.write((int) rest);
    }

    private static long readNumber(ByteBuffer in) {
        long zigzag = 0;
        for (int shift = 0;; shift += 7) {
            byte next = in.get();
            zigzag |= (next & 0x7fL) << shift;
            if (next >= 0) {
                return (zigzag >>> 1) ^ -(zigzag & 1);
            }
        }
    }
}
