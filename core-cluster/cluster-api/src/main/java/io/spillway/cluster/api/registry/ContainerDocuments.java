package io.spillway.cluster.api.registry;

import java.util.Map;
import java.util.Optional;

import io.spillway.cluster.api.access.Authorship;
import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.object.ObjectStoreException;

/**
 * Settings of a container as one document of each kind, such as {@code cors}. The store does not read them: it
 * replicates them to the second site, backs them up and restores them, so a new kind needs no new format. The caller
 * checks the document and the permission.
 */
public interface ContainerDocuments {
    /** The limit is in UTF-8 bytes. S3's largest document, a CORS configuration, has 64 KiB. */
    int MAX_DOCUMENT_BYTES = 64 << 10;
    /** All documents of a container travel to the second site in one log entry. */
    int MAX_TOTAL_BYTES = 128 << 10;

    /** All documents of the container, by kind. */
    Map<String, String> documents(ContainerRef container) throws ObjectStoreException;

    /**
     * The documents that this node has applied, usually from memory and as the same instance. The caller has passed a
     * read barrier.
     */
    Map<String, String> appliedDocuments(ContainerRef container) throws ObjectStoreException;

    /**
     * Replaces the document of one kind; an empty one removes it.
     *
     * @param kind 1 to 64 lower-case letters, digits and dashes
     * @throws ObjectStoreException.TooLarge past one of the limits
     */
    void setDocument(ContainerRef container, String kind, Optional<String> document) throws ObjectStoreException;

    /** Replaces a document that grants access, after the record of who wrote it. */
    default void setDocument(ContainerRef container, String kind, Optional<String> document, Authorship authors)
            throws ObjectStoreException {
        try {
            setDocument(container, kind + Authorship.SUFFIX, Optional.of(authors.encode()));
        } catch (ObjectStoreException.TooLarge _) {
            // Access must stay revocable at the limit. The former record no longer matches, so the author shows as
            // unknown.
        }
        setDocument(container, kind, document);
    }

    /**
     * Replaces several documents, unless any document differs from those expected. From format level 27 on, the
     * comparison and the changes are one atomic step.
     *
     * @param changes by kind; an empty document is removed
     * @return false if nothing was changed, and the caller has to read the documents again
     */
    default boolean swapDocuments(ContainerRef container, Map<String, String> expected, Map<String, String> changes)
            throws ObjectStoreException {
        if (!documents(container).equals(expected)) {
            return false;
        }
        for (Map.Entry<String, String> change : changes.entrySet()) {
            setDocument(container, change.getKey(), Optional.of(change.getValue()).filter(text -> !text.isEmpty()));
        }
        return true;
    }
}
