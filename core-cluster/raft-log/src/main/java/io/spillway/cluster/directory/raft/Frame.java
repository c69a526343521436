package io.spillway.cluster.directory.raft;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * Encodes operations or outcomes as one message: a format byte, the count, and each item prefixed with its length
 * (32-bit big-endian).
 */
final class Frame {
    private static final byte FORMAT_VERSION = 1;
    private static final int HEADER_BYTES = 1 + Integer.BYTES;

    private Frame() {}

    /** Returns the bytes that an item adds to a message. */
    static int sizeOf(byte[] item) {
        return Integer.BYTES + item.length;
    }

    static int emptySize() {
        return HEADER_BYTES;
    }

    static byte[] join(List<byte[]> items) {
        int size = HEADER_BYTES;
        for (byte[] item : items) {
            size += sizeOf(item);
        }
        ByteBuffer frame = ByteBuffer.allocate(size).put(FORMAT_VERSION).putInt(items.size());
        for (byte[] item : items) {
            frame.putInt(item.length).put(item);
        }
        return frame.array();
    }

    static List<byte[]> split(ByteBuffer frame) {
        byte format = frame.get();
        if (format != FORMAT_VERSION) {
            throw new IllegalStateException("the log holds an entry of format " + format
                    + ", which this version does not know; start the version that wrote it");
        }
        int count = frame.getInt();
        List<byte[]> items = new ArrayList<>(Math.min(count, frame.remaining() / Integer.BYTES + 1));
        for (int i = 0; i < count; i++) {
            byte[] item = new byte[frame.getInt()];
            frame.get(item);
            items.add(item);
        }
        return items;
    }
}
