package io.spillway.cloud.api;

import java.io.IOException;
import java.io.InputStream;

/** Computes a checksum with the algorithm and part size of the one that a target has reported. For one thread. */
public final class ChecksumCalculation {
    private static final int BUFFER_BYTES = 64 * 1024;

    private final Checksum answered;
    private final long partBytes;
    private final RunningChecksum ofDigests;
    private RunningChecksum part;
    private long bytesInPart;

    public ChecksumCalculation(Checksum answered) {
        this.answered = answered;
        this.partBytes = answered.coverage() instanceof Checksum.Coverage.Parts parts
                ? parts.partBytes()
                : Long.MAX_VALUE;
        this.ofDigests = RunningChecksum.of(answered.algorithm());
        this.part = RunningChecksum.of(answered.algorithm());
    }

    /** Computes the checksum that a target should have for a source, reading the source once. */
    public static Checksum like(Checksum answered, CloudSource source) throws IOException {
        var calculation = new ChecksumCalculation(answered);
        try (InputStream in = source.open(0)) {
            feed(in, source.length(), calculation);
        }
        return calculation.finish();
    }

    public void update(byte[] bytes, int offset, int length) {
        for (int done = 0; done < length;) {
            int count = (int) Math.min(length - done, partBytes - bytesInPart);
            part.update(bytes, offset + done, count);
            done += count;
            bytesInPart += count;
            if (bytesInPart == partBytes) {
                endPart();
            }
        }
    }

    private void endPart() {
        byte[] digest = part.digest();
        ofDigests.update(digest, 0, digest.length);
        part = RunningChecksum.of(answered.algorithm());
        bytesInPart = 0;
    }

    /** Returns the checksum of all bytes. Call it once. */
    public Checksum finish() {
        if (answered.coverage() instanceof Checksum.Coverage.Whole) {
            return new Checksum(answered.algorithm(), answered.coverage(), part.hex());
        }
        if (bytesInPart > 0) {
            endPart();
        }
        return new Checksum(answered.algorithm(), answered.coverage(), ofDigests.hex());
    }

    private static void feed(InputStream in, long length, ChecksumCalculation running) throws IOException {
        byte[] buffer = new byte[BUFFER_BYTES];
        for (long left = length; left > 0;) {
            int read = in.read(buffer, 0, (int) Math.min(buffer.length, left));
            if (read < 0) {
                throw new IOException("the source ended " + left + " bytes before its length");
            }
            running.update(buffer, 0, read);
            left -= read;
        }
    }
}
