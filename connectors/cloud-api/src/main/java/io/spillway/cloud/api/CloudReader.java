package io.spillway.cloud.api;

import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

import io.spillway.cloud.api.Listing.ListCursor;
import io.spillway.cloud.api.UploadJournal.UploadId;
import io.spillway.line.Line;

/** Reads a target and changes nothing in it. */
public interface CloudReader {
    /**
     * Opens bytes of one object. They are of the generation that was asked for or of none: an object that is
     * overwritten during the read keeps giving its old bytes or ends with an error, never with mixed bytes.
     *
     * @throws CloudException.NotFound if there is no such key, or no such version of it
     * @throws CloudException.PreconditionFailed if the key holds an object with another entity tag than
     *         {@link Generation.Tagged} asks for
     * @throws CloudException.Corrupt if the object ends before the range does: a short range is an error
     * @throws CloudException.Archived if the object has to be restored from an archive first
     */
    CloudContent open(CloudRef ref, ReadRange range) throws CloudException;

    /**
     * Returns an object's metadata without downloading it, and fails like {@link #open}. A result equal to that of the
     * put verifies length and checksum, as strongly as {@link TargetCapabilities.Evidence#stat} says.
     */
    StoredObject stat(CloudRef ref) throws CloudException;

    /**
     * Returns the metadata recorded at upload, without verifying the content. It is fast even where {@link #stat}
     * rereads the object.
     */
    default StoredObject recorded(CloudRef ref) throws CloudException {
        return stat(ref);
    }

    /**
     * Lists what is stored under keys that begin with the prefix (empty: all), in the order of the keys' UTF-8 bytes;
     * versions of one key newest first. Going on from {@link Listing#next} gives every item that was there throughout
     * exactly once, also after items were removed in between, the one at the cursor among them.
     *
     * @param limit of items in the answer, 1 to 1000; an answer may have fewer, and still have a next page
     */
    Listing list(String prefix, ListCursor after, int limit) throws CloudException;

    /** All pages of {@link #list} at once, for a prefix with few objects. */
    default List<Listing.Item> listAll(String prefix, int pageSize) throws CloudException {
        List<Listing.Item> items = new ArrayList<>();
        Optional<ListCursor> at = Optional.of(ListCursor.START);
        while (at.isPresent()) {
            Listing page = list(prefix, at.get(), pageSize);
            items.addAll(page.items());
            at = page.next();
        }
        return items;
    }

    /** Lists unfinished uploads under the prefix, in the order of their keys, like {@link #list}. */
    UploadListing uploads(String prefix, ListCursor after, int limit) throws CloudException;

    /**
     * Tells an operator how, and until when, a missing object can be undeleted, as a clause that ends in a command.
     * Empty if the service keeps no deleted object under this key. It may take a listing request.
     */
    default Optional<String> undeleteAdvice(CloudKey key) throws CloudException {
        return Optional.empty();
    }

    /**
     * Returns the network line to the service; empty for a folder. {@link CloudStore#put} uses its upload lane
     * automatically.
     */
    default Optional<Line> line() {
        return Optional.empty();
    }

    /** An open download. It is not thread-safe, and must be closed even if only partly read. */
    interface CloudContent extends AutoCloseable {
        /** Returns the download's total length in bytes. */
        long length();

        /**
         * Reads at least one byte into the buffer, which has room, or answers -1 once {@link #length} bytes have come
         * and not before. There is no retry behind it: a caller opens again at the offset that it has reached.
         *
         * @throws CloudException.Unavailable if the bytes stopped before the end
         * @throws CloudException.Corrupt if the target has fewer bytes than it announced
         */
        int read(ByteBuffer target) throws CloudException;

        /** Reads until the buffer is full. Returns false if the content ends first. */
        default boolean fill(ByteBuffer target) throws CloudException {
            while (target.hasRemaining() && read(target) >= 0) {
                // The loop condition does the reading.
            }
            return !target.hasRemaining();
        }

        /**
         * Rewinds by the given number of bytes, which the caller found corrupt, and continues from another mirror.
         * Returns false if there is none; the caller must then stop reading.
         *
         * @throws CloudException if another mirror may exist but is unreadable now
         */
        default boolean again(long bytes) throws CloudException {
            return false;
        }

        @Override
        void close();
    }

    /** Which bytes of an object are read. */
    sealed interface ReadRange {
        ReadRange WHOLE = new Whole();

        static ReadRange of(long offset, long length) {
            return new Part(offset, length);
        }

        /** The whole object, which is the only valid range of an empty object. */
        record Whole() implements ReadRange {}

        /**
         * {@code length} bytes (at least 1) from {@code offset} (0 is the first); all of them must be in the object.
         */
        record Part(long offset, long length) implements ReadRange {
            public Part {
                if (offset < 0 || length < 1 || offset + length < 0) {
                    throw new IllegalArgumentException("a range of " + length + " bytes at " + offset);
                }
            }

            /** The offset after the last byte. */
            public long end() {
                return offset + length;
            }
        }
    }

    /**
     * One page of unfinished uploads.
     *
     * @param next where the next page begins; empty on the last
     */
    record UploadListing(List<Open> uploads, Optional<ListCursor> next) {
        public UploadListing {
            uploads = List.copyOf(uploads);
        }

        /** An upload that was begun at this time and neither finished nor cancelled. */
        public record Open(UploadId upload, Instant begun) {}
    }
}
