package io.spillway.cloud.api.probe;

import java.io.IOException;
import java.io.InputStream;

import io.spillway.cloud.api.Checksum;
import io.spillway.cloud.api.ChecksumCalculation;
import io.spillway.cloud.api.CloudLabel;
import io.spillway.cloud.api.CloudSource;
import io.spillway.line.BulkInput;

/**
 * Generates pseudo-random test data from the offset.
 *
 * @param isAuthentic whether connectors treat it as encrypted data, which they send differently
 * @param breaksAt the offset at which sending fails; the length for never
 */
record ProbeSource(long length, CloudLabel label, boolean isAuthentic, long breaksAt) implements CloudSource {
    /** Thrown at {@link #breaksAt}. */
    static final class BrokenException extends IOException {
        private BrokenException() {
            super("the probe interrupts this upload on purpose");
        }
    }

    static ProbeSource of(long length) {
        return new ProbeSource(length, CloudLabel.NONE, true, length);
    }

    ProbeSource breakingAt(long offset) {
        return new ProbeSource(length, label, isAuthentic, offset);
    }

    static byte byteAt(long offset) {
        long mixed = offset * 0x9E3779B97F4A7C15L;
        return (byte) ((mixed ^ mixed >>> 29) * 0xBF58476D1CE4E5B9L >>> 56);
    }

    @Override
    public String crc32c() throws IOException {
        return ChecksumCalculation.like(Checksum.crc32c("00000000"), of(length)).hex();
    }

    @Override
    public InputStream open(long offset) {
        return new GeneratedInput(offset, length);
    }

    @Override
    public InputStream openToSend(long offset) {
        return new GeneratedInput(offset, breaksAt);
    }

    private final class GeneratedInput extends BulkInput {
        private final long end;
        private long position;

        private GeneratedInput(long position, long end) {
            this.position = position;
            this.end = end;
        }

        @Override
        public int read(byte[] target, int offset, int room) throws IOException {
            if (position >= length) {
                return -1;
            }
            if (position >= end) {
                throw new BrokenException();
            }
            int count = (int) Math.min(room, end - position);
            for (int i = 0; i < count; i++) {
                target[offset + i] = byteAt(position++);
            }
            return count;
        }
    }
}
