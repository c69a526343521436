package io.spillway.cluster.api.object;

import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.object.ObjectStat.ObjectAttributes;
/**
 * What a file system needs beyond plain objects. No method moves object data or calls a target. A change that cannot be
 * made in place, as in a bucket with versions, throws {@link ObjectStoreException.CopyRequired} and changes nothing.
 */
public interface FileOperations {
    /** Atomically gives the current version another key, replacing the object there. Everything else about it stays. */
    void rename(RequestContext context, RenameRequest request) throws ObjectStoreException;

    /** Atomically renames one page of the objects under a prefix. The object whose key is the prefix goes last. */
    RenamedPage renamePrefix(RequestContext context, PrefixRename request) throws ObjectStoreException;

    /** Atomically edits the content headers and user metadata of the current version. Its modification time stays. */
    <E extends Exception> ObjectStat updateAttributes(RequestContext context, ContainerName container, ObjectKey key,
            AttributeEdit<E> edit) throws ObjectStoreException, E;

    /** Lists as {@link ObjectReader#list} does, and adds what a HEAD of each entry would tell the caller. */
    DetailedListing listDetails(RequestContext context, ContainerName container, ObjectReader.ListRequest request)
            throws ObjectStoreException;

    /** Both conditions hold at the moment of the rename. */
    record RenameRequest(ContainerName container, ObjectKey source, ObjectKey destination,
            Predicate<ObjectStat> sourceCondition, Predicate<Optional<ObjectStat>> destinationCondition,
            Optional<ClientToken> token) {}

    /**
     * Makes a rename idempotent for an hour.
     *
     * @param id a digest of the caller and its token
     * @param request a digest of the parameters, which a retry must repeat
     */
    record ClientToken(String id, String request) {}

    /** What a prefix rename does about objects at the destination. It always replaces an empty folder marker there. */
    enum ConflictMode {
        REPLACE, REFUSE
    }

    record PrefixRename(ContainerName container, ObjectKey source, ObjectKey destination, ConflictMode existing) {
        public PrefixRename {
            String from = source.value();
            String to = destination.value();
            if (!from.endsWith("/") || !to.endsWith("/") || from.startsWith(to) || to.startsWith(from)) {
                throw new IllegalArgumentException("both prefixes must end with /, and neither may contain the other");
            }
        }
    }

    record RenamedPage(int objects, boolean truncated) {}

    /** Returns the new attributes, or throws to refuse. It is called again if the object changes meanwhile. */
    interface AttributeEdit<E extends Exception> {
        ObjectAttributes apply(ObjectStat current) throws E;
    }

    /** Whether an object's data is on local volumes, in a target, or both. */
    enum Residence {
        LOCAL, BOTH, REMOTE
    }

    record Details(ObjectStat stat, Residence place) {}

    /**
     * @param markers the common prefixes that are also the key of an object
     * @param details of objects and markers by key. Left out are those that the caller may not read, that need a
     *     customer's key, or that a function transforms
     */
    record DetailedListing(ObjectReader.Listing listing, Set<String> markers, Map<String, Details> details) {}
}
