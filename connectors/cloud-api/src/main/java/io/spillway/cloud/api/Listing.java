package io.spillway.cloud.api;

import java.time.Instant;
import java.util.List;
import java.util.Optional;

import io.spillway.cloud.api.CloudRef.ExactRef;
import io.spillway.cloud.api.UploadJournal.UploadId;

/**
 * One page of a listing.
 *
 * @param next where the next page begins; empty on the last
 */
public record Listing(List<Item> items, Optional<ListCursor> next) {
    private static final int MAX_PAGE_SIZE = 1000;

    public Listing {
        items = List.copyOf(items);
    }

    /** Refuses a page size that {@link CloudReader#list} does not allow. */
    public static void requireLimit(int limit) {
        if (limit < 1 || limit > MAX_PAGE_SIZE) {
            throw new IllegalArgumentException("a page of " + limit + " items; 1 to " + MAX_PAGE_SIZE + " are allowed");
        }
    }

    /** A listed object version or delete marker. */
    public sealed interface Item {
        CloudKey key();
    }

    /**
     * An object, or on a target with versions one version of it. A listing carries no evidence.
     *
     * @param archived whether it is in a class from which it has to be restored before it is read, as far as the
     *     listing tells
     */
    public record Stored(ExactRef ref, long length, Instant modified, boolean archived) implements Item {
        /** Creates an item that is not known to be archived. */
        public Stored(ExactRef ref, long length, Instant modified) {
            this(ref, length, modified, false);
        }

        @Override
        public CloudKey key() {
            return ref.key();
        }
    }

    /** A delete marker. Spillway never creates one, so another program deleted the object. */
    public record Marker(ExactRef ref, Instant modified) implements Item {
        @Override
        public CloudKey key() {
            return ref.key();
        }
    }

    /** Where a listing begins. It names keys and ids only, so it may be stored and used by another process. */
    public sealed interface ListCursor {
        ListCursor START = new Start();

        /** Starts at the first key. */
        record Start() implements ListCursor {}

        /** Resumes after all items of this key. */
        record AfterKey(CloudKey key) implements ListCursor {}

        /** Resumes after this version or upload of the key. */
        record AfterItem(CloudKey key, String id) implements ListCursor {}
    }

    /** Whether the upload sorts after the cursor. */
    public static boolean isAfter(UploadId upload, ListCursor after) {
        return switch (after) {
            case ListCursor.Start _ -> true;
            case ListCursor.AfterKey key -> upload.key().compareTo(key.key()) > 0;
            case ListCursor.AfterItem item -> {
                int order = upload.key().compareTo(item.key());
                yield order > 0 || (order == 0 && upload.id().compareTo(item.id()) > 0);
            }
        };
    }
}
