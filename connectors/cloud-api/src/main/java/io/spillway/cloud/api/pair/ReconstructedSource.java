package io.spillway.cloud.api.pair;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

import io.spillway.cloud.api.Checksum;
import io.spillway.cloud.api.CloudSource;
import io.spillway.cloud.api.RunningChecksum;
import io.spillway.cloud.api.StoredSource;
import io.spillway.line.BulkInput;

/**
 * Reconstructs an object from two corrupt mirrors. Where they differ, the expected CRC-32C selects the correct one. CRC
 * is linear, so every combination can be tested without rereading.
 *
 * @param ranges the ordered ranges to read from the second mirror; the rest comes from the first
 */
record ReconstructedSource(StoredSource first, StoredSource second, List<ByteRange> ranges) implements CloudSource {
    /** Mirrors are compared by sector, because disks lose whole sectors. */
    private static final int SECTOR_BYTES = 4096;
    /** Each difference doubles the combinations, and with them the chance of a false checksum match. */
    private static final int MAX_DIFFERENCES = 8;
    private static final byte[] ZEROS = new byte[SECTOR_BYTES];

    record ByteRange(long from, long to) {}

    /** A run of adjacent sectors in which the mirrors differ. */
    private static final class Difference {
        private final long from;
        private long to;
        private final RunningChecksum changed = RunningChecksum.of(Checksum.Algorithm.CRC32C);
        private final RunningChecksum unchanged = RunningChecksum.of(Checksum.Algorithm.CRC32C);

        Difference(long from) {
            this.from = from;
            this.to = from;
        }

        void update(byte[] change, int length) {
            changed.update(change, 0, length);
            unchanged.update(ZEROS, 0, length);
        }

        /** Returns the XOR that this difference contributes to the object's checksum. */
        int crcDelta() {
            return value(changed) ^ value(unchanged);
        }
    }

    /** Compares both mirrors. Returns empty if their damage overlaps, is adjacent, or is in too many places. */
    static Optional<ReconstructedSource> of(StoredSource first, StoredSource second) throws IOException {
        RunningChecksum whole = RunningChecksum.of(Checksum.Algorithm.CRC32C);
        List<Difference> differences = new ArrayList<>();
        byte[] sector = new byte[SECTOR_BYTES];
        byte[] other = new byte[SECTOR_BYTES];
        try (InputStream one = new BufferedInputStream(first.open(0), 16 * SECTOR_BYTES);
                InputStream two = new BufferedInputStream(second.open(0), 16 * SECTOR_BYTES)) {
            for (long at = 0; at < first.length(); at += SECTOR_BYTES) {
                int length = (int) Math.min(SECTOR_BYTES, first.length() - at);
                if (one.readNBytes(sector, 0, length) < length || two.readNBytes(other, 0, length) < length) {
                    return Optional.empty();
                }
                whole.update(sector, 0, length);
                boolean same = Arrays.equals(sector, 0, length, other, 0, length);
                if (!same && (differences.isEmpty() || differences.getLast().to < at)) {
                    if (differences.size() == MAX_DIFFERENCES) {
                        return Optional.empty();
                    }
                    differences.add(new Difference(at));
                }
                for (Difference difference : differences) {
                    boolean here = !same && difference == differences.getLast();
                    difference.update(here ? xor(sector, other) : ZEROS, length);
                    difference.to = here ? at + length : difference.to;
                }
            }
        }
        return findCorrectingRanges(differences, value(whole) ^ Integer.parseUnsignedInt(first.crc32c(), 16))
                .map(ranges -> new ReconstructedSource(first, second, ranges));
    }

    private static byte[] xor(byte[] sector, byte[] other) {
        byte[] change = new byte[SECTOR_BYTES];
        for (int i = 0; i < SECTOR_BYTES; i++) {
            change[i] = (byte) (sector[i] ^ other[i]);
        }
        return change;
    }

    private static int value(RunningChecksum spent) {
        return ByteBuffer.wrap(spent.digest()).getInt();
    }

    /** Finds the differences that together cancel the first mirror's checksum error. */
    private static Optional<List<ByteRange>> findCorrectingRanges(List<Difference> differences, int crcError) {
        int[] effects = differences.stream().mapToInt(Difference::crcDelta).toArray();
        for (int choice = 0; choice < 1 << effects.length; choice++) {
            int left = crcError;
            List<ByteRange> ranges = new ArrayList<>();
            for (int i = 0; i < effects.length; i++) {
                if ((choice >> i & 1) == 1) {
                    left ^= effects[i];
                    ranges.add(new ByteRange(differences.get(i).from, differences.get(i).to));
                }
            }
            if (left == 0) {
                return Optional.of(ranges);
            }
        }
        return Optional.empty();
    }

    @Override
    public long length() {
        return first.length();
    }

    @Override
    public String crc32c() {
        return first.crc32c();
    }

    @Override
    public InputStream open(long offset) {
        return new SplicedInput(offset);
    }

    private final class SplicedInput extends BulkInput {
        private long at;
        private long end;
        private InputStream body = InputStream.nullInputStream();

        SplicedInput(long offset) {
            this.at = offset;
            this.end = offset;
        }

        @Override
        public int read(byte[] into, int offset, int length) throws IOException {
            if (length == 0) {
                return 0;
            }
            if (at == length()) {
                return -1;
            }
            if (at == end) {
                switchMirror();
            }
            int read = body.read(into, offset, (int) Math.min(length, end - at));
            at += Math.max(0, read);
            return read;
        }

        private void switchMirror() throws IOException {
            body.close();
            Optional<ByteRange> next = ranges.stream().filter(stretch -> stretch.to > at).findFirst();
            boolean inside = next.filter(stretch -> stretch.from <= at).isPresent();
            end = next.map(stretch -> inside ? stretch.to : stretch.from).orElse(length());
            body = (inside ? second : first).open(at);
        }

        @Override
        public void close() throws IOException {
            body.close();
        }
    }
}
