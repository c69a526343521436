package io.spillway.cluster.api.object;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.name.VersionId;

/** Reads and lists objects. A read sees every write that was acknowledged before the read began. */
public interface ObjectReader {
    /**
     * Opens an object. No byte has been read when this returns; the caller closes the content.
     *
     * @throws ObjectStoreException.IsDeleteMarker if the exact version is one
     * @throws ObjectStoreException.Unavailable if its bytes are out of reach now; an object that is listed is never
     *         "not found" for that
     */
    ObjectContent get(RequestContext context, ObjectRef ref) throws ObjectStoreException;

    ObjectStat stat(RequestContext context, ObjectRef ref) throws ObjectStoreException;

    Listing list(RequestContext context, ContainerName container, ListRequest request) throws ObjectStoreException;

    /** Lists versions and delete markers in key order, newest first within each key. */
    VersionListing listVersions(RequestContext context, ContainerName container, VersionListRequest request)
            throws ObjectStoreException;

    /**
     * The marker that a delete leaves in a versioned container.
     *
     * @param id the ID that clients see: its own, or {@link VersionId#NULL}
     * @param by who deleted the object: an access key ID, or a component such as {@code policy cold}
     */
    record DeleteMarker(ObjectKey key, VersionId id, Instant modified, String by) {}

    /**
     * One page of a listing of versions. {@code prefix}, {@code delimiter} and {@code limit} as in {@link ListRequest}.
     *
     * @param afterKey the page begins behind this key or folded prefix; empty for the first page
     * @param afterVersion with {@code afterKey}: older versions of that same key come too. If this one has been
     *     deleted, they are those that were written before it was begun
     * @param afterPosition the {@code nextPosition} of the previous page; it takes precedence over {@code afterVersion}
     */
    record VersionListRequest(String prefix, String delimiter, String afterKey, Optional<VersionId> afterVersion,
            OptionalLong afterPosition, int limit) {
        public VersionListRequest(String prefix, String delimiter, String afterKey, Optional<VersionId> afterVersion,
                int limit) {
            this(prefix, delimiter, afterKey, afterVersion, OptionalLong.empty(), limit);
        }
    }

    /**
     * A page of versions.
     *
     * @param nextKey the {@code afterKey} of the next page; empty when this is the last
     * @param nextVersion the {@code afterVersion} that goes with it, unless {@code nextKey} is a folded prefix
     * @param nextPosition of {@code nextVersion} among the versions of its key. Present only where the id alone would
     *     not tell that position once the version is deleted: uploads that overlapped, imported versions, the null
     *     version
     */
    record VersionListing(List<Entry> entries, List<String> prefixes, Optional<String> nextKey,
            Optional<VersionId> nextVersion, OptionalLong nextPosition) {
        public VersionListing(List<Entry> entries, List<String> prefixes, Optional<String> nextKey,
                Optional<VersionId> nextVersion) {
            this(entries, prefixes, nextKey, nextVersion, OptionalLong.empty());
        }

        public VersionListing {
            entries = List.copyOf(entries);
            prefixes = List.copyOf(prefixes);
        }

        /** A version or a delete marker. A read without a version ID gets the key's latest entry. */
        public sealed interface Entry {
            ObjectKey key();

            VersionId id();

            boolean latest();
        }

        /**
         * A version with bytes.
         *
         * @param stat may lack attributes, checksums and part sizes
         */
        public record Version(VersionId id, ObjectStat stat, boolean latest) implements Entry {
            @Override
            public ObjectKey key() {
                return stat.ref().key();
            }
        }

        public record Marker(DeleteMarker marker, boolean latest) implements Entry {
            @Override
            public ObjectKey key() {
                return marker.key();
            }

            @Override
            public VersionId id() {
                return marker.id();
            }
        }
    }

    /**
     * A page of a listing. Objects and folded prefixes are each in the byte order of their keys, and the page is full
     * unless it is the last. Attributes, checksums and part sizes may be left out of the objects' stats.
     *
     * @param next what to give as {@code after} for the next page; empty when this is the last
     */
    public record Listing(List<ObjectStat> objects, List<String> prefixes, Optional<String> next) {
        public Listing {
            objects = List.copyOf(objects);
            prefixes = List.copyOf(prefixes);
        }
    }

    /**
     * A request for one page of current objects.
     *
     * @param prefix the key prefix; empty for all
     * @param delimiter groups keys into common prefixes at its first occurrence after the prefix; empty for no grouping
     * @param after only keys and common prefixes after this one in byte order are listed; it need not exist. If it is
     *     itself a common prefix of this listing, all keys under it are skipped. Empty for the first page
     * @param limit the maximum number of entries plus common prefixes, 0 to {@value #MAX_LIMIT}; a page of 0 is the
     *     last one
     */
    record ListRequest(String prefix, String delimiter, String after, int limit) {
        public static final int MAX_LIMIT = 1000;

        public ListRequest {
            if (limit < 0 || limit > MAX_LIMIT) {
                throw new IllegalArgumentException("a page has 0 to " + MAX_LIMIT + " entries, not " + limit);
            }
        }
    }
}
