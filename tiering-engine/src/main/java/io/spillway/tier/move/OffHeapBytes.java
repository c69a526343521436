package io.spillway.tier.move;

import java.io.InputStream;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

import io.spillway.tier.pack.PackContent;

/**
 * The bytes of a pack on its way. On the heap they would live just long enough to be copied by one collection and left to the
 * next full one, which stops every client for a tenth of a second.
 */
final class OffHeapBytes implements PackContent, AutoCloseable {
    private static final int SLAB = 1 << 20;

    /** Whoever sends them may read them in threads of his own. */
    private final Arena memory = Arena.ofShared();
    private final List<MemorySegment> slabs = new ArrayList<>();
    private long length;

    /** Takes in the first bytes of an array. */
    void add(byte[] bytes, int count) {
        for (int from = 0; from < count;) {
            int at = (int) (length % SLAB);
            if (at == 0) {
                slabs.add(memory.allocate(SLAB));
            }
            int some = Math.min(count - from, SLAB - at);
            MemorySegment.copy(bytes, from, slabs.getLast(), ValueLayout.JAVA_BYTE, at, some);
            from += some;
            length += some;
        }
    }

    @Override
    public InputStream open(long offset) {
        return new Stream(offset);
    }

    /** No stream gives anything any more. */
    @Override
    public void close() {
        if (memory.scope().isAlive()) {
            memory.close();
        }
    }

    private final class Stream extends InputStream {
        private long position;

        Stream(long position) {
            this.position = position;
        }

        @Override
        public int read() {
            byte[] one = new byte[1];
            return read(one, 0, 1) < 0 ? -1 : Byte.toUnsignedInt(one[0]);
        }

        @Override
        public int read(byte[] into, int from, int wanted) {
            Objects.checkFromIndexSize(from, wanted, into.length);
            if (wanted > 0 && position >= length) {
                return -1;
            }
            int at = (int) (position % SLAB);
            int some = (int) Math.min(Math.min(wanted, SLAB - at), length - position);
            if (some > 0) {
                MemorySegment.copy(slabs.get((int) (position / SLAB)), ValueLayout.JAVA_BYTE, at, into, from, some);
                position += some;
            }
            return some;
        }
    }
}
