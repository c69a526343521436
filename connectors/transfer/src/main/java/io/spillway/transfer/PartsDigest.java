package io.spillway.transfer;

import java.util.HexFormat;
import java.util.List;

import io.spillway.cluster.api.object.Checksum.ChecksumAlgorithm;
import io.spillway.cluster.api.object.ChecksumDigest;

/** Computes a checksum as S3 does: of the bytes, or for a multipart object of the checksums of its parts. */
public final class PartsDigest {
    private final ChecksumAlgorithm algorithm;
    private final List<Long> partSizes;
    private final ChecksumDigest parts;
    private ChecksumDigest part;
    private int finished;
    private long inPart;

    /** @param partSizes empty for a checksum of the bytes themselves */
    public PartsDigest(ChecksumAlgorithm algorithm, List<Long> partSizes) {
        this.algorithm = algorithm;
        this.partSizes = partSizes;
        parts = ChecksumDigest.start(algorithm);
        part = ChecksumDigest.start(algorithm);
    }

    public void update(byte[] bytes, int length) {
        int at = 0;
        while (finished < partSizes.size() - 1 && length - at >= partSizes.get(finished) - inPart) {
            int rest = (int) (partSizes.get(finished) - inPart);
            part.update(bytes, at, rest);
            at += rest;
            endPart();
        }
        inPart += length - at;
        part.update(bytes, at, length - at);
    }

    private void endPart() {
        parts.update(part.finish(), 0, algorithm.length());
        part = ChecksumDigest.start(algorithm);
        finished++;
        inPart = 0;
    }

    /** Returns the final digest, and must be called only once. */
    public byte[] finish() {
        if (partSizes.isEmpty()) {
            return part.finish();
        }
        endPart();
        return parts.finish();
    }

    /** Finishes an MD5 as an ETag without quotes. */
    public String etag() {
        return HexFormat.of().formatHex(finish()) + (partSizes.isEmpty() ? "" : "-" + partSizes.size());
    }
}
