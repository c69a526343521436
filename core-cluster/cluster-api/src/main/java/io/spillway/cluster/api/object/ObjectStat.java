package io.spillway.cluster.api.object;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

import io.spillway.cluster.api.name.StoragePolicyName;
import io.spillway.cluster.api.name.VersionId;
import io.spillway.policy.lifecycle.Deadlines;
import io.spillway.policy.lifecycle.Deadlines.Deadline;

/**
 * One version of an object without its bytes.
 *
 * @param ref with its version
 * @param publicId by which clients know the version: its own, or {@link VersionId#NULL}; empty in a container that
 *     never had versions. Listings of current objects may leave it out
 * @param size in bytes
 * @param etag without quotes: hex MD5, or for a multipart object the hex MD5 of the parts' MD5s, a dash and their
 *     number
 * @param modified when it was committed, in whole milliseconds
 * @param tags may change while all else stays
 * @param checksums those asked for when it was written
 * @param storageClass {@code STANDARD}, or the class of the target that holds the bytes
 * @param partSizes sizes of the parts of a multipart object, in order; empty for any other
 * @param lock may change while all else stays
 * @param expires when a lifecycle rule expires it; told of a current version only, and not by listings
 */
public record ObjectStat(ObjectRef ref, Optional<VersionId> publicId, long size, String etag, Instant modified,
        ObjectAttributes attributes,
        Tags tags, List<Checksum> checksums, StoragePolicyName storagePolicy, String storageClass,
        List<Long> partSizes, ObjectLock lock, Optional<Deadline> expires) {
    public static final String STANDARD = "STANDARD";
    private static final Set<String> ARCHIVE_CLASSES = Set.of("GLACIER", "DEEP_ARCHIVE");

    public ObjectStat {
        checksums = List.copyOf(checksums);
        partSizes = List.copyOf(partSizes);
        if (ref.version().isEmpty()) {
            throw new IllegalArgumentException("the stat of " + ref + " names no version");
        }
    }

    /** Creates the stat of a version that no lifecycle rule expires. */
    public ObjectStat(ObjectRef ref, Optional<VersionId> publicId, long size, String etag, Instant modified,
            ObjectAttributes attributes, Tags tags, List<Checksum> checksums, StoragePolicyName storagePolicy,
            String storageClass, List<Long> partSizes, ObjectLock lock) {
        this(ref, publicId, size, etag, modified, attributes, tags, checksums, storagePolicy, storageClass, partSizes,
                lock, Optional.empty());
    }

    /** Returns this stat with the expiry that the lifecycle rules give it as a current version. */
    public ObjectStat withExpiry(Deadlines deadlines) {
        return new ObjectStat(ref, publicId, size, etag, modified, attributes, tags, checksums, storagePolicy,
                storageClass, partSizes, lock, deadlines.expiration(ref.key().value(), size, tags.pairs(), modified));
    }

    /** Whether the bytes have to be restored before they are read. */
    public boolean isArchived() {
        return isArchive(storageClass);
    }

    /**
     * Whether the version may have a restore status. The class of a pair of targets is their names, and either may be
     * an archive.
     */
    public boolean mayBeRestored() {
        return mayArchive(storageClass) || storageClass.indexOf('+') > 0;
    }

    /** Whether bytes of this class have to be restored before they are read. */
    public static boolean isArchive(String storageClass) {
        return ARCHIVE_CLASSES.contains(storageClass);
    }

    /** Whether bytes of this class may have to be restored. Of Intelligent-Tiering, only the target knows. */
    public static boolean mayArchive(String storageClass) {
        return isArchive(storageClass) || storageClass.equals("INTELLIGENT_TIERING");
    }

    public VersionId version() {
        return ref.version().orElseThrow();
    }

    /**
     * The headers and user metadata that a client sets on an object.
     *
     * @param headers {@code content-type}, {@code cache-control}, {@code content-disposition},
     *     {@code content-encoding}, {@code content-language}, {@code expires}; names in lower case
     * @param metadata the user metadata; names in lower case, without a protocol's prefix
     */
    public record ObjectAttributes(Map<String, String> headers, Map<String, String> metadata) {
        public static final ObjectAttributes NONE = new ObjectAttributes(Map.of(), Map.of());
        private static final String SYSTEM_PREFIX = "x-spillway-system-";

        public ObjectAttributes {
            headers = SortedPairs.copyOf(headers);
            metadata = SortedPairs.copyOf(metadata);
        }

        /** Metadata of the store itself, such as an ACL. It is kept among the headers, so it goes wherever they go. */
        public Optional<String> system(String name) {
            return Optional.ofNullable(SortedPairs.copyOf(headers).get(SYSTEM_PREFIX, name));
        }

        /** Sets or removes system metadata. */
        public ObjectAttributes withSystem(String name, Optional<String> value) {
            if (value.equals(system(name))) {
                return this;
            }
            if (value.isPresent()) {
                return new ObjectAttributes(SortedPairs.copyOf(headers).with(SYSTEM_PREFIX + name, value.get()),
                        metadata);
            }
            Map<String, String> changed = new TreeMap<>(headers);
            changed.remove(SYSTEM_PREFIX + name);
            return new ObjectAttributes(changed, metadata);
        }

        /** Replaces everything but the system metadata. */
        public ObjectAttributes withVisible(ObjectAttributes other) {
            Map<String, String> merged = new TreeMap<>(headers);
            merged.keySet().removeIf(name -> !name.startsWith(SYSTEM_PREFIX));
            merged.putAll(other.visible().headers);
            return new ObjectAttributes(merged, other.metadata);
        }

        /** Leaves out the system metadata. */
        public ObjectAttributes visible() {
            ObjectAttributes shown = this;
            for (String name : headers.keySet()) {
                if (name.startsWith(SYSTEM_PREFIX)) {
                    shown = shown.withSystem(name.substring(SYSTEM_PREFIX.length()), Optional.empty());
                }
            }
            return shown;
        }
    }

    public ObjectStat withLock(ObjectLock other) {
        return new ObjectStat(ref, publicId, size, etag, modified, attributes, tags, checksums, storagePolicy,
                storageClass,
                partSizes, other, expires);
    }
}
