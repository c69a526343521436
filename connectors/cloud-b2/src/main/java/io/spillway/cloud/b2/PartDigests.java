package io.spillway.cloud.b2;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;

import com.backblaze.b2.client.contentSources.B2Headers;
import io.spillway.cloud.api.Checksum;
import io.spillway.cloud.api.CloudKey;
import io.spillway.cloud.api.CloudSource;
import io.spillway.cloud.api.CloudSource.CorruptSourceException;
import io.spillway.cloud.api.RunningChecksum;
import io.spillway.cloud.api.SourceStretch;

/**
 * The SHA-1 of every part of a large file, computed before the upload. B2 verifies them on arrival and at the finish
 * but never returns them, so their combined digest is stored in the immutable file info.
 *
 * @param partBytes the size of every part but the last
 * @param parts the parts' SHA-1s in order, as hex
 * @param whole the whole file's SHA-1 as hex, stored under B2's standard name for other programs
 */
record PartDigests(long partBytes, List<String> parts, String whole) {
    /** Name of our file info: bytes of a part, a hyphen, SHA-1 of the parts' SHA-1s. */
    private static final String FILE_INFO_NAME = "spillway-parts-sha1";
    private static final String FILE_INFO_PATTERN = "([1-9][0-9]{0,9})-([0-9a-f]{40})";

    PartDigests {
        parts = List.copyOf(parts);
    }

    /**
     * Reads the source once.
     *
     * @throws CorruptSourceException if its bytes are not of its checksum; then nothing needs to be sent
     */
    static PartDigests of(CloudKey key, CloudSource source, long partBytes) throws IOException {
        RunningChecksum crc32c = RunningChecksum.of(Checksum.Algorithm.CRC32C);
        RunningChecksum whole = RunningChecksum.of(Checksum.Algorithm.SHA1);
        List<String> parts = new ArrayList<>();
        for (long at = 0; at < source.length(); at += partBytes) {
            RunningChecksum part = RunningChecksum.of(Checksum.Algorithm.SHA1);
            new SourceStretch(key, source, at, Math.min(partBytes, source.length() - at)).feed(part, whole, crc32c);
            parts.add(part.hex());
        }
        CorruptSourceException.requireCrc32c(key, source, crc32c);
        return new PartDigests(partBytes, parts, whole.hex());
    }

    Checksum compositeChecksum() {
        RunningChecksum ofDigests = RunningChecksum.of(Checksum.Algorithm.SHA1);
        for (String part : parts) {
            byte[] digest = HexFormat.of().parseHex(part);
            ofDigests.update(digest, 0, digest.length);
        }
        return compositeChecksum(partBytes, ofDigests.hex());
    }

    private static Checksum compositeChecksum(long partBytes, String hex) {
        return new Checksum(Checksum.Algorithm.SHA1, new Checksum.Coverage.Parts(partBytes), hex);
    }

    /** Returns the file info with which the upload is started. */
    Map<String, String> fileInfo() {
        return Map.of(B2Headers.LARGE_FILE_SHA1_INFO_NAME, whole, FILE_INFO_NAME, partBytes + "-" + compositeChecksum()
                .hex());
    }

    /** Parses the composite checksum from file info; empty if Spillway did not write the file. */
    static Optional<Checksum> parseChecksum(Map<String, String> info) {
        String text = info.getOrDefault(FILE_INFO_NAME, "");
        if (!text.matches(FILE_INFO_PATTERN)) {
            return Optional.empty();
        }
        int hyphen = text.indexOf('-');
        return Optional.of(compositeChecksum(Long.parseLong(text.substring(0, hyphen)), text.substring(hyphen + 1)));
    }
}
