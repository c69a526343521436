package io.spillway.gateway.s3.checksum;

import java.security.MessageDigest;
import java.util.Map;

import io.spillway.cluster.api.object.Checksum.ChecksumAlgorithm;
import io.spillway.cluster.api.object.ChecksumDigest;
import io.spillway.gateway.s3.error.S3ErrorCode;
import io.spillway.gateway.s3.error.S3Exception;

/** Checksums of a body that is whole in memory: the XML of a request. */
public final class SmallChecksums {
    private SmallChecksums() {}

    public static void verify(byte[] bytes, Map<ChecksumAlgorithm, byte[]> expected) throws S3Exception {
        for (Map.Entry<ChecksumAlgorithm, byte[]> entry : expected.entrySet()) {
            if (!MessageDigest.isEqual(ChecksumDigest.of(entry.getKey(), bytes), entry.getValue())) {
                throw new S3Exception(S3ErrorCode.BAD_DIGEST, "The " + entry.getKey()
                        + " you specified did not match the calculated checksum.");
            }
        }
    }
}
