package io.spillway.cluster.api.object;

import java.io.IOException;
import java.util.Optional;
import java.util.OptionalLong;

import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.object.ObjectWriter.PutRequest;

/**
 * Lets functions inspect or replace an object's bytes during a request. The store asks after it has authorised the
 * request, so every front end gets the same filters.
 */
public interface ObjectFilters {
    ObjectFilters NONE = new ObjectFilters() {
    };

    /** The system metadata of an object whose content a read filter joins from other objects. */
    String MANIFEST = "manifest";

    /** The one part of the appliance that reads the joined content of a manifest. Functions do not apply to it. */
    RequestContext.Principal EXPORT = new RequestContext.Principal.SystemPrincipal("export");

    /** Returns filters that read the segments of manifests from another reader. */
    default ObjectFilters readingFrom(ObjectReader segments) {
        return this;
    }

    /** Whether the object has expired, and only awaits its deletion. */
    default boolean isExpired(ObjectStat object) {
        return false;
    }

    /** How a listing describes an object. */
    default ObjectStat describeInListing(RequestContext context, ObjectStat object) {
        return object;
    }

    /** The attributes that a copy inherits. They lack {@link #MANIFEST} if the copy gets the joined content. */
    default ObjectStat.ObjectAttributes attributesForCopy(RequestContext context, ObjectStat.ObjectAttributes source) {
        return source;
    }

    default Optional<ReadFilter> onRead(RequestContext context, AccountName owner, ObjectStat object) {
        return Optional.empty();
    }

    default Optional<WriteFilter> onWrite(RequestContext context, AccountName owner, PutRequest request,
            OptionalLong size) {
        return Optional.empty();
    }

    /** Refuses a write whose bytes no filter can see, such as a copy, if a filter applies to it. */
    default void requireUnfiltered(RequestContext context, AccountName owner, PutRequest request, OptionalLong size)
            throws ObjectStoreException {
        if (onWrite(context, owner, request, size).isPresent()) {
            throw new ObjectStoreException.FunctionRefused("a function checks uploads to " + request.container() + "/"
                    + request.key() + "; send the object in a single PUT, not as a copy or a multipart upload");
        }
    }

    interface ReadFilter {
        /** Closes the stored content, and returns what the client gets instead. */
        ObjectContent apply(ObjectContent stored) throws ObjectStoreException;
    }

    interface WriteFilter {
        /** Reads the client's body, and passes what is to be stored to {@code store}. */
        ObjectStat apply(ObjectSource body, Write store) throws ObjectStoreException, IOException;
    }

    interface Write {
        ObjectStat put(PutRequest request, ObjectSource body) throws ObjectStoreException, IOException;
    }
}
