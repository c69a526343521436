package io.spillway.cloud.b2;

import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

import com.backblaze.b2.client.exceptions.B2ForbiddenException;
import com.backblaze.b2.client.structures.B2FileRetention;
import com.backblaze.b2.client.structures.B2FileVersion;
import com.backblaze.b2.client.structures.B2LegalHold;
import com.backblaze.b2.util.B2StringUtil;
import io.spillway.cloud.api.Checksum;
import io.spillway.cloud.api.CloudException;
import io.spillway.cloud.api.CloudKey;
import io.spillway.cloud.api.CloudLabel;
import io.spillway.cloud.api.StoredObject;
import org.jspecify.annotations.Nullable;

/**
 * Converts between B2 file metadata and {@link StoredObject}. The file ID serves as both version and ETag, because B2
 * has no other tag.
 */
final class StoredFile {
    private static final String SHA1 = "[0-9a-f]{40}";
    /** B2 reserves file info names with this prefix. */
    private static final String RESERVED_PREFIX = "b2-";
    private static final int MAX_INFO_ENTRIES = 10;
    /**
     * The budget for a file's name, type and info. B2 allows 7,000 bytes of headers, but only 2,048 in buckets with
     * locks or encryption, and a key may be unable to check for those.
     */
    private static final int MAX_HEADER_BYTES = 1750;
    /** "X-Bz-Info-", and what separates headers. */
    private static final int HEADER_OVERHEAD_BYTES = 14;

    private static final CloudLabel.Room CONTENT_TYPE_ONLY = new CloudLabel.Room(0, 0, 0, StoredFile::headerBytes);

    private StoredFile() {}

    static StoredObject of(CloudKey key, B2FileVersion file) {
        return new StoredObject(key, Optional.of(file.getFileId()), file.getFileId(), file.getContentLength(),
                checksumOf(file), Instant.ofEpochMilli(file.getUploadTimestamp()),
                Optional.ofNullable(file.getFileInfo()).map(info -> info.get(CloudLabel.MARK)), lockedUntil(file));
    }

    private static Optional<Instant> lockedUntil(B2FileVersion file) {
        try {
            if (file.isClientAuthorizedToReadLegalHold() && B2LegalHold.ON.equals(file.getLegalHold())) {
                return Optional.of(Instant.MAX);
            }
            return Optional.ofNullable(file.getFileRetention()).map(B2FileRetention::getRetainUntilTimestamp)
                    .map(Instant::ofEpochMilli);
        } catch (B2ForbiddenException _) {
            // A key need not be allowed to read locks.
            return Optional.empty();
        }
    }

    /**
     * Builds the file info. B2 allows ten entries, which include all headers but the content type.
     *
     * @param file the file name
     * @param own the mandatory entries
     */
    static Map<String, String> fileInfo(String file, CloudLabel label, Map<String, String> own) {
        int used = headerBytes("", file)
                + own.entrySet().stream().mapToInt(pair -> headerBytes(pair.getKey(), pair.getValue())).sum();
        CloudLabel fitting = label.within(new CloudLabel.Room(MAX_INFO_ENTRIES - own.size(), MAX_HEADER_BYTES,
                MAX_HEADER_BYTES - used, StoredFile::headerBytes));
        Map<String, String> info = new HashMap<>(own);
        fitting.headers().forEach((name, value) -> {
            if (!name.equals(CloudLabel.CONTENT_TYPE)) {
                info.put(RESERVED_PREFIX + name, value);
            }
        });
        fitting.pairs().forEach((name, value) -> {
            if (!name.startsWith(RESERVED_PREFIX)) {
                info.putIfAbsent(name, value);
            }
        });
        return info;
    }

    private static int headerBytes(String name, String value) {
        return HEADER_OVERHEAD_BYTES + name.length() + B2StringUtil.percentEncode(value).length();
    }

    static String contentType(CloudLabel label) {
        return label.within(CONTENT_TYPE_ONLY).headers().getOrDefault(CloudLabel.CONTENT_TYPE,
                "application/octet-stream");
    }

    /** Converts the file's metadata, and throws unless its length and checksum match the upload. */
    static StoredObject verifyUpload(String doing, CloudKey key, B2FileVersion file, long length, Checksum sent)
            throws CloudException {
        StoredObject stored = of(key, file);
        if (stored.length() != length || !stored.evidence().equals(Optional.of(sent))) {
            throw new CloudException.Corrupt(doing + ": the service keeps " + stored.length() + " bytes of "
                    + stored.evidence().map(Checksum::toString).orElse("no digest") + ", not " + length + " of "
                    + sent);
        }
        return stored;
    }

    /** Returns a small file's SHA-1, or the composite checksum of a large file that Spillway uploaded. */
    private static Optional<Checksum> checksumOf(B2FileVersion file) {
        return parseSha1(file.getContentSha1())
                .or(() -> file.getFileInfo() == null
                        ? Optional.empty()
                        : PartDigests.parseChecksum(file.getFileInfo()));
    }

    /** B2 writes "none" for a file of parts, and "unverified:" before a digest that nobody has compared. */
    private static Optional<Checksum> parseSha1(@Nullable String sha1) {
        return Optional.ofNullable(sha1).filter(hex -> hex.matches(SHA1))
                .map(hex -> new Checksum(Checksum.Algorithm.SHA1, Checksum.Coverage.WHOLE, hex));
    }
}
