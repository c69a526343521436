package io.spillway.cluster.directory.container.schema;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Optional;

import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.name.VersionId;
import io.spillway.cluster.api.object.MultipartUploads.UploadId;
import io.spillway.cluster.api.transition.Intent.IntentId;
import io.spillway.cluster.directory.WriteId;

/** Converts IDs and keys to and from their column values. */
public final class Ids {
    /** The length of a raw ID. */
    public static final int ID_BYTES = 16;

    private static final HexFormat HEX = HexFormat.of();

    private Ids() {}

    public static byte[] toBytes(VersionId id) {
        return HEX.parseHex(id.value());
    }

    public static byte[] toBytes(WriteId id) {
        return HEX.parseHex(id.value());
    }

    public static byte[] toBytes(UploadId id) {
        return HEX.parseHex(id.value());
    }

    public static byte[] toBytes(IntentId id) {
        return HEX.parseHex(id.value());
    }

    public static byte[] parseHexDigest(String hex) {
        return HEX.parseHex(hex);
    }

    public static String toHex(byte[] raw) {
        return HEX.formatHex(raw);
    }

    public static VersionId toVersionId(byte[] raw) {
        return new VersionId(toHex(raw));
    }

    public static ObjectKey toObjectKey(byte[] utf8) {
        return ObjectKey.fromUtf8(utf8);
    }

    public static byte[] utf8(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    /** Reads UTF-8 text that follows its length in two bytes. */
    public static String readText(ByteBuffer value) {
        byte[] text = new byte[value.getShort()];
        value.get(text);
        return new String(text, StandardCharsets.UTF_8);
    }

    /** Returns the smallest byte string greater than this one. */
    public static byte[] successor(byte[] bytes) {
        return Arrays.copyOf(bytes, bytes.length + 1);
    }

    /** Returns the smallest byte string greater than all that begin with {@code prefix}, if there is one. */
    public static Optional<byte[]> prefixEnd(byte[] prefix) {
        for (int last = prefix.length - 1; last >= 0; last--) {
            if (prefix[last] != (byte) 0xff) {
                byte[] next = Arrays.copyOf(prefix, last + 1);
                next[last]++;
                return Optional.of(next);
            }
        }
        return Optional.empty();
    }

    /** Big-endian ids compare as blobs in the order of their numbers. */
    public static byte[] toSortableBytes(long id) {
        return ByteBuffer.allocate(Long.BYTES).putLong(id).array();
    }
}
