package io.spillway.cluster.store;

import java.util.Optional;

import io.spillway.cluster.api.access.AccessRequest;
import io.spillway.cluster.api.object.ObjectFilters;
import io.spillway.cluster.api.object.ObjectReader;
import io.spillway.cluster.api.object.ObjectRef;
import io.spillway.cluster.api.object.ObjectStat;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.object.ObjectWriter.WriteCondition;
import io.spillway.cluster.api.object.RequestContext;
/**
 * Clients know a Swift large object by the ETag of its joined segments, but the directory holds that of its manifest.
 */
final class JoinedETags {
    private JoinedETags() {}

    /**
     * Turns an If-Match on the joined ETag into a condition on the manifest's version. Returns any other condition
     * unchanged.
     */
    static WriteCondition translate(ObjectReader store, RequestContext context, ObjectRef ref, WriteCondition condition)
            throws ObjectStoreException {
        // A joined ETag ends in a dash and the number of segments, so most writes need no lookup.
        if (!(condition instanceof WriteCondition.IfMatch(String etag)) || !etag.contains("-")
                || context.access().isOperator()) {
            return condition;
        }
        return find(store, context, ref).filter(joined -> joined.etag().equals(etag))
                .<WriteCondition>map(joined -> new WriteCondition.IfVersion(joined.version())).orElse(condition);
    }

    /** Describes the joined content, if the object is a manifest that the caller can read. */
    static Optional<ObjectStat> find(ObjectReader store, RequestContext context, ObjectRef ref)
            throws ObjectStoreException {
        // Read as a copy's source, which a GET function refuses: an append would store its output over the original.
        var copying = new RequestContext(context.principal(), context.requestId(), context.client(), context.deadline(),
                new AccessRequest(context.access().permissions(),
                        Optional.of(ref.version().isPresent() ? "s3:GetObjectVersion" : "s3:GetObject"),
                        context.access().keys(), Optional.empty()));
        try {
            return Optional.of(store.stat(copying, ref))
                    .filter(joined -> joined.attributes().system(ObjectFilters.MANIFEST).isPresent());
        } catch (ObjectStoreException.Unavailable e) {
            throw e;
        } catch (ObjectStoreException _) {
            // The caller cannot read a joined ETag, so the stored one decides.
            return Optional.empty();
        }
    }
}
