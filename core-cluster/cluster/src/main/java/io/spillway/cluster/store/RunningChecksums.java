package io.spillway.cluster.store;

import java.nio.ByteBuffer;
import java.util.EnumMap;
import java.util.Map;
import java.util.Set;

import io.spillway.cluster.api.object.Checksum.ChecksumAlgorithm;
import io.spillway.cluster.api.object.ChecksumDigest;

/** The checksums of a body while it passes: its MD5, which is the ETag, and those that were asked for. */
final class RunningChecksums {
    private final Map<ChecksumAlgorithm, ChecksumDigest> digests = new EnumMap<>(ChecksumAlgorithm.class);

    RunningChecksums(Set<ChecksumAlgorithm> asked) {
        digests.put(ChecksumAlgorithm.MD5, ChecksumDigest.start(ChecksumAlgorithm.MD5));
        asked.forEach(algorithm -> digests.computeIfAbsent(algorithm, ChecksumDigest::start));
    }

    void update(byte[] bytes, int offset, int length) {
        digests.values().forEach(digest -> digest.update(bytes, offset, length));
    }

    /** Finishes the digests and returns their big-endian values. */
    Map<ChecksumAlgorithm, byte[]> finish() {
        Map<ChecksumAlgorithm, byte[]> values = new EnumMap<>(ChecksumAlgorithm.class);
        digests.forEach((algorithm, digest) -> values.put(algorithm, digest.finish()));
        return values;
    }

    /**
     * Feeds one body to several digests in slices that fit the L1 cache, so that the buffer is read only once. Not
     * thread-safe.
     */
    static final class DigestFeeder {
        private static final int SLICE_BYTES = 16 << 10;

        private byte[] slice = new byte[0];

        @FunctionalInterface
        interface Digest {
            void update(byte[] bytes, int offset, int length);
        }

        /** Updates the digests with the buffer's remaining bytes, without moving its position. */
        void feed(ByteBuffer bytes, Digest... digests) {
            ByteBuffer rest = bytes.duplicate();
            if (slice.length < Math.min(SLICE_BYTES, rest.remaining())) {
                slice = new byte[Math.min(SLICE_BYTES, rest.remaining())];
            }
            while (rest.hasRemaining()) {
                int length = Math.min(slice.length, rest.remaining());
                rest.get(slice, 0, length);
                for (Digest digest : digests) {
                    digest.update(slice, 0, length);
                }
            }
        }
    }
}
