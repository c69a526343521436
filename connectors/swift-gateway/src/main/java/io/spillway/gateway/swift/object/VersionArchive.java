package io.spillway.gateway.swift.object;

import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.object.Authoriser.Action;
import io.spillway.cluster.api.object.ObjectReader.ListRequest;
import io.spillway.cluster.api.object.ObjectReader.Listing;
import io.spillway.cluster.api.object.ObjectRef;
import io.spillway.cluster.api.object.ObjectStat;
import io.spillway.cluster.api.object.ObjectStore;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.object.ObjectWriter.CopyRequest;
import io.spillway.cluster.api.object.ObjectWriter.PutRequest;
import io.spillway.cluster.api.object.ObjectWriter.WriteCondition;
import io.spillway.gateway.swift.container.ContainerNames;
import io.spillway.gateway.swift.container.ContainerOperations;
import io.spillway.gateway.swift.container.StoredHeaders;
import io.spillway.gateway.swift.container.SwiftDirectory;
import io.spillway.gateway.swift.manifest.Expirer;
import io.spillway.gateway.swift.manifest.SwiftFilters;
import io.spillway.gateway.swift.request.Metadata;
import io.spillway.gateway.swift.request.SwiftCall;
import io.spillway.gateway.swift.request.SwiftException;
import io.spillway.gateway.swift.request.SwiftPath;
/**
 * Swift's older versioning, which copies replaced objects to another container. The caller needs permissions on both.
 */
record VersionArchive(ObjectStore store, ContainerNames names, SwiftDirectory directory, Expirer expirer) {
    void beforeWrite(SwiftCall call, SwiftPath path, ObjectRef ref) throws SwiftException, ObjectStoreException {
        Optional<ContainerName> archive = location(path, StoredHeaders.of(store, ref.container()));
        if (archive.isPresent()) {
            directory.authorise(call.needing("s3:PutObject"), Action.WRITE_OBJECT, ref);
            archiveCurrent(call, ref, archive.get());
        }
    }

    /** Returns true if the previous version has replaced the object, so that nothing is left to delete. */
    boolean restoreOnDelete(SwiftCall call, SwiftPath path, ObjectRef ref)
            throws SwiftException, ObjectStoreException, IOException {
        StoredHeaders settings = StoredHeaders.of(store, ref.container());
        Optional<ContainerName> archive = location(path, settings);
        if (archive.isEmpty()) {
            return false;
        }
        directory.authorise(call.needing("s3:DeleteObject"), Action.DELETE_OBJECT, ref);
        if (settings.get(ContainerOperations.HISTORY_LOCATION).isEmpty()) {
            return restore(call, ref, archive.get());
        }
        archiveCurrent(call, ref, archive.get());
        // The offset sorts the marker after a version of the same millisecond.
        store.put(call.needing("s3:PutObject"), new PutRequest(archive.get(), key(ref, call.time().plusNanos(10_000)),
                ObjectMetadata.onlyType(ObjectMetadata.DELETE_MARKER), Set.of(), Optional.empty(),
                WriteCondition.ALWAYS), Upload.of(""));
        return false;
    }

    private boolean restore(SwiftCall call, ObjectRef ref, ContainerName archive) throws ObjectStoreException {
        List<ObjectStat> newest = new ArrayList<>();
        for (Optional<String> after = Optional.of(""); after.isPresent();) {
            Listing page = store.list(call.listing(prefix(ref)), archive,
                    new ListRequest(prefix(ref), "", after.get(), ListRequest.MAX_LIMIT));
            page.objects().stream().filter(version -> !Expirer.isExpired(version, call::time)).forEach(newest::add);
            newest.subList(0, Math.max(0, newest.size() - 2)).clear();
            after = page.next();
        }
        if (newest.isEmpty() || isMarker(newest.getLast()) && find(call, ref).isPresent()) {
            return false;
        }
        // Removing a delete marker restores the version before it.
        for (ObjectStat version : isMarker(newest.getLast()) && !isMarker(newest.getFirst())
                ? newest
                : List.of(newest.getLast())) {
            ObjectRef archived = ObjectRef.current(archive, version.ref().key());
            if (!isMarker(version)) {
                copy(call, archived, ref, WriteCondition.ALWAYS);
            }
            store.delete(call.needing("s3:DeleteObject"), archived, WriteCondition.ALWAYS);
        }
        return true;
    }

    private static boolean isMarker(ObjectStat version) {
        return ObjectMetadata.type(version).equals(ObjectMetadata.DELETE_MARKER);
    }

    private Optional<ContainerName> location(SwiftPath path, StoredHeaders settings)
            throws SwiftException, ObjectStoreException {
        String name = settings.get(ContainerOperations.VERSIONS_LOCATION)
                + settings.get(ContainerOperations.HISTORY_LOCATION);
        return name.isEmpty()
                ? Optional.empty()
                : Optional.of(names.find(SwiftPath.in(path.account(),
                        SwiftPath.decode(Metadata.encodeHeaderValue(name))))
                        .orElseThrow(() -> new SwiftException(412,
                                "The container for old versions does not exist; create it, or remove the container's"
                                        + " versions location")));
    }

    private void archiveCurrent(SwiftCall call, ObjectRef ref, ContainerName archive)
            throws SwiftException, ObjectStoreException {
        Optional<ObjectStat> current = find(call, ref).filter(old -> !Expirer.isExpired(old, call::time));
        if (current.isPresent()) {
            copy(call, ref, ObjectRef.current(archive, key(ref, current.get().modified())), WriteCondition.ALWAYS);
        }
    }

    /** Copies an object as it is stored, with its manifest and expiry. */
    ObjectStat copy(SwiftCall call, ObjectRef from, ObjectRef to, WriteCondition condition)
            throws ObjectStoreException {
        ObjectStat copy = SwiftFilters.unjoined(() -> store.copy(call.copying(from),
                new CopyRequest(from, to.container(), to.key(), Optional.empty(), Set.of(), Optional.empty(),
                        condition)));
        if (copy.attributes().headers().containsKey(Expirer.DELETE_AT)) {
            expirer.watch(to.container());
        }
        return copy;
    }

    /** Looks an object up without authorising the caller. */
    Optional<ObjectStat> find(SwiftCall call, ObjectRef ref) throws ObjectStoreException {
        try {
            return Optional.of(store.stat(call.systemContext(), ref));
        } catch (ObjectStoreException.NoSuchKey | ObjectStoreException.NoSuchVersion
                | ObjectStoreException.IsDeleteMarker _) {
            return Optional.empty();
        }
    }

    private static String prefix(ObjectRef ref) {
        return "%03x%s/".formatted(ref.key().utf8().length, ref.key());
    }

    private static ObjectKey key(ObjectRef ref, Instant time) throws SwiftException {
        try {
            return new ObjectKey(prefix(ref) + Metadata.timestamp(time));
        } catch (IllegalArgumentException _) {
            throw new SwiftException(400,
                    "The name is too long for an archived version; use X-Versions-Enabled instead");
        }
    }
}
