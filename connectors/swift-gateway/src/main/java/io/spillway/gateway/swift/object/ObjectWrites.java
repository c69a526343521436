package io.spillway.gateway.swift.object;

import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Optional;
import java.util.Set;

import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.name.VersionId;
import io.spillway.cluster.api.object.Authoriser.Action;
import io.spillway.cluster.api.object.ObjectContent;
import io.spillway.cluster.api.object.ObjectContent.ByteRange;
import io.spillway.cluster.api.object.ObjectRef;
import io.spillway.cluster.api.object.ObjectStat;
import io.spillway.cluster.api.object.ObjectStat.ObjectAttributes;
import io.spillway.cluster.api.object.ObjectStore;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.object.ObjectWriter;
import io.spillway.cluster.api.object.ObjectWriter.CopyRequest;
import io.spillway.cluster.api.object.ObjectWriter.PutRequest;
import io.spillway.cluster.api.object.ObjectWriter.WriteCondition;
import io.spillway.gateway.s3.operation.S3Response;
import io.spillway.gateway.s3.request.PercentCoding;
import io.spillway.gateway.swift.container.ContainerNames;
import io.spillway.gateway.swift.container.SwiftDirectory;
import io.spillway.gateway.swift.manifest.Expirer;
import io.spillway.gateway.swift.manifest.Manifest;
import io.spillway.gateway.swift.manifest.SwiftFilters;
import io.spillway.gateway.swift.request.Metadata;
import io.spillway.gateway.swift.request.SwiftCall;
import io.spillway.gateway.swift.request.SwiftException;
import io.spillway.gateway.swift.request.SwiftPath;

import static java.nio.charset.StandardCharsets.UTF_8;
/** PUT, COPY, POST and DELETE of an object. */
public final class ObjectWrites {
    private final ObjectStore store;
    private final ContainerNames names;
    private final SwiftDirectory directory;
    private final Expirer expirer;
    private final ObjectReads reads;
    private final StaticManifests manifests;
    private final VersionArchive archive;

    public ObjectWrites(ObjectStore store, ContainerNames names, SwiftDirectory directory, Expirer expirer) {
        this.store = store;
        this.names = names;
        this.directory = directory;
        this.expirer = expirer;
        this.reads = new ObjectReads(store, names);
        this.manifests = new StaticManifests(store, names);
        this.archive = new VersionArchive(store, names, directory, expirer);
    }

    public S3Response put(SwiftCall call) throws SwiftException, ObjectStoreException, IOException {
        if (call.header("x-copy-from").isPresent()) {
            return copy(call, pathFromHeader(call, "x-copy-from"), call.path());
        }
        if (call.head().query().has("version-id")) {
            requireNoBody(call);
            ObjectRef current = names.object(call.path());
            return S3Response.of(201,
                    ObjectMetadata.headersForWriteResponse(archive.copy(call,
                            current.atVersion(call.version("version-id")), current, condition(call, current))));
        }
        ObjectAttributes attributes = ObjectMetadata.of(call, ObjectAttributes.NONE);
        if (call.parameter("multipart-manifest").equals("put")) {
            directory.authorise(call.needing("s3:PutObject"), Action.WRITE_OBJECT, names.object(call.path()));
            return writeManifest(call, call.path(), attributes, call.readBody(StaticManifests.MAX_BYTES));
        }
        if (call.header("x-static-large-object").isPresent()) {
            throw new SwiftException(400,
                    "X-Static-Large-Object is reserved; upload a manifest with ?multipart-manifest=put");
        }
        return write(call, call.path(), attributes, Upload.of(call));
    }

    private S3Response writeManifest(SwiftCall call, SwiftPath path, ObjectAttributes attributes, byte[] json)
            throws SwiftException, ObjectStoreException, IOException {
        StaticManifests.ValidatedManifest checked = manifests.check(call, path, json);
        return write(call, path, checked.manifest().mark(attributes), Upload.of(checked.json())).withHeader("etag",
                '"' + checked.hash() + '"');
    }

    private S3Response write(SwiftCall call, SwiftPath path, ObjectAttributes attributes, Upload upload)
            throws SwiftException, ObjectStoreException, IOException {
        if (upload.length().orElse(0) > ObjectWriter.MAX_PUT_BYTES) {
            throw new SwiftException(413, "An object over 5 GiB must be uploaded in segments");
        }
        ObjectRef ref = names.object(path);
        WriteCondition condition = condition(call, ref);
        prepare(call, ref, attributes);
        if (call.header("if-none-match").isEmpty()) {
            archive.beforeWrite(call, path, ref);
        }
        return S3Response.of(201,
                ObjectMetadata.headersForWriteResponse(store.put(
                        call.needing("s3:PutObject").with(keys -> keys.add("s3:ObjectCreationOperation", true)),
                        new PutRequest(ref.container(), ref.key(), attributes, Set.of(), Optional.empty(), condition),
                        upload)));
    }

    private WriteCondition condition(SwiftCall call, ObjectRef ref) throws SwiftException, ObjectStoreException {
        // The other conditions of a copy are about its source.
        WriteCondition unchanged = call.head().method().equals("COPY") || call.header("x-copy-from").isPresent()
                ? WriteCondition.ALWAYS
                : requireUnchanged(call, ref, "s3:PutObject", Action.WRITE_OBJECT);
        Optional<String> noneMatch = call.header("if-none-match");
        if (noneMatch.isEmpty()) {
            return unchanged;
        }
        if (!noneMatch.get().equals("*")) {
            throw new SwiftException(400, "If-None-Match only supports *");
        }
        return archive.find(call, ref).filter(old -> Expirer.isExpired(old, call::time))
                .<WriteCondition>map(old -> new WriteCondition.IfMatch(old.etag())).orElse(WriteCondition.IF_ABSENT);
    }

    /**
     * Evaluates If-Match and If-Unmodified-Since for a change of an object.
     *
     * @return the condition that makes the store refuse the change if the object is replaced meanwhile
     */
    private WriteCondition requireUnchanged(SwiftCall call, ObjectRef ref, String permission, Action action)
            throws SwiftException, ObjectStoreException {
        boolean byEtag = call.header("if-match").isPresent();
        if (!byEtag && call.header("if-unmodified-since").isEmpty()) {
            return WriteCondition.ALWAYS;
        }
        // A caller without the permission must not learn the ETag from the status.
        directory.authorise(call.needing(permission), action, ref);
        Optional<ObjectStat> current = archive.find(call, ref).filter(old -> !Expirer.isExpired(old, call::time));
        if (current.map(old -> ObjectReads.precondition(call, Manifest.hash(old), old) == 412).orElse(byEtag)) {
            throw new SwiftException(412, "The object does not meet the request's conditions");
        }
        return current.filter(_ -> ref.version().isEmpty())
                .<WriteCondition>map(old -> new WriteCondition.IfMatch(old.etag())).orElse(WriteCondition.ALWAYS);
    }

    void authoriseDelete(SwiftCall call, ObjectRef ref) throws ObjectStoreException {
        directory.authorise(call.needing("s3:DeleteObject"), Action.DELETE_OBJECT, ref);
    }

    private void checkManifest(SwiftCall call, ObjectRef ref, Manifest manifest)
            throws SwiftException, ObjectStoreException {
        directory.authorise(call.needing("s3:PutObject"), Action.WRITE_OBJECT, ref);
        if (store.objectLock(call.systemContext(), ref.container()).isPresent()) {
            throw new SwiftException(409,
                    "Object lock cannot protect segments; use a single PUT or an S3 multipart upload");
        }
        AccountName owner = store.configuration(ref.container()).owner();
        if (manifest instanceof Manifest.Dynamic(String location)
                && !(call.isOwner() && owner.equals(call.caller().account()))) {
            // Otherwise the writer could have a more privileged reader fetch objects for it.
            ObjectRef prefix = names.object(SwiftPath.in(owner, SwiftPath.decode(location)));
            directory.authorise(call.reading(prefix), Action.READ_OBJECT, prefix);
        }
    }

    /** An expiry is a deferred delete, and needs that permission. */
    private void prepare(SwiftCall call, ObjectRef ref, ObjectAttributes attributes)
            throws SwiftException, ObjectStoreException {
        Optional<Manifest> manifest = Manifest.of(attributes);
        if (manifest.isPresent()) {
            checkManifest(call, ref, manifest.get());
        }
        if (attributes.headers().containsKey(Expirer.DELETE_AT)) {
            authoriseDelete(call, ref);
            expirer.watch(ref.container());
        }
    }

    public S3Response copy(SwiftCall call) throws SwiftException, ObjectStoreException, IOException {
        return copy(call, call.path(), pathFromHeader(call, "destination"));
    }

    private SwiftPath pathFromHeader(SwiftCall call, String header) throws SwiftException, ObjectStoreException {
        Optional<String> account = call.header(header + "-account");
        SwiftPath path = SwiftPath.in(
                account.isPresent() ? SwiftPath.account(SwiftPath.decode(account.get())) : call.path().account(),
                SwiftPath.decode(call.header(header).orElse("")));
        var _ = path.key();
        if (!call.path().account().namespace().contains(path.account())) {
            throw new SwiftException(403, "Access Denied");
        }
        requireVisible(call, path);
        return path;
    }

    /** Other accounts must not learn which containers exist. */
    void requireVisible(SwiftCall call, SwiftPath path) throws SwiftException, ObjectStoreException {
        if (!path.account().equals(call.caller().account()) && names.find(path).isEmpty()) {
            throw new SwiftException(403, "Access Denied");
        }
    }

    private static void requireNoBody(SwiftCall call) throws SwiftException {
        if (!call.header("content-length").orElse("0").equals("0")) {
            throw new SwiftException(400, "Copy requests require a zero byte body");
        }
    }

    private S3Response copy(SwiftCall call, SwiftPath from, SwiftPath to)
            throws SwiftException, ObjectStoreException, IOException {
        requireNoBody(call);
        ObjectRef ref = call.versionOf(names.object(from));
        // Read as a copy's source, so that the store refuses to pass a function's output off as the object.
        try (ObjectContent content = ObjectReads.wantsManifest(call)
                ? SwiftFilters.unjoined(() -> store.get(call.copying(ref), ref))
                : store.get(call.copying(ref), ref)) {
            ObjectStat source = content.stat();
            if (ObjectReads.precondition(call, Manifest.hash(source), source) == 412) {
                throw new SwiftException(412, "The source does not meet the request's conditions");
            }
            ObjectAttributes attributes = ObjectMetadata.of(call,
                    call.header("x-fresh-metadata").filter(Metadata::isTrue).isPresent()
                            ? ObjectMetadata.onlyType(ObjectMetadata.type(source))
                            : source.attributes());
            Manifest kept = Manifest.of(source.attributes()).filter(_ -> ObjectReads.wantsManifest(call)).orElse(null);
            S3Response written = kept instanceof Manifest.Static
                    ? writeManifest(call, to, attributes,
                            StaticManifests.asUploaded(Manifest.segments(content)).toString().getBytes(UTF_8))
                    : write(call, to, kept == null ? attributes : kept.mark(attributes), selectCopyRange(call, ref,
                            content));
            return written.withHeader("x-copied-from", PercentCoding.encodeKey(from.withinAccount()))
                    .withHeader("x-copied-from-account", SwiftPath.ACCOUNT_PREFIX + from.account())
                    .withHeader("x-copied-from-last-modified", ObjectMetadata.lastModified(source));
        }
    }

    private Upload selectCopyRange(SwiftCall call, ObjectRef ref, ObjectContent content)
            throws SwiftException, ObjectStoreException, IOException {
        long size = content.stat().size();
        List<ByteRange> ranges = ObjectReads.wantsPart(call, content.stat())
                ? reads.part(call, ref, new HashMap<>())
                : call.header("range").flatMap(range -> Ranges.parse(range, size))
                        .orElse(List.of(new ByteRange(0, size)));
        if (ranges.size() != 1) {
            throw new SwiftException(416, "A copy takes one range inside its source");
        }
        content.select(ranges.getFirst());
        return Upload.of(content, ranges.getFirst().length());
    }

    /**
     * Replaces all metadata but the content type. A dynamic manifest stays one only if the request repeats its header.
     */
    public S3Response post(SwiftCall call) throws SwiftException, ObjectStoreException {
        ObjectRef ref = names.object(call.path());
        directory.authorise(call.needing("s3:PutObject"), Action.TAG_OBJECT, ref);
        ObjectStat old = SwiftFilters.unjoined(() -> store.stat(call.copying(ref), ref));
        if (call.head().query().has("version-id")
                && !old.publicId().orElse(VersionId.NULL).equals(call.version("version-id"))) {
            throw new SwiftException(400, "Only the current version's metadata can change");
        }
        var _ = requireUnchanged(call, ref, "s3:PutObject", Action.TAG_OBJECT);
        ObjectAttributes asked = ObjectMetadata.of(call, ObjectMetadata.onlyType(ObjectMetadata.type(old)));
        prepare(call, ref, asked);
        Optional<Manifest> before = Manifest.of(old.attributes());
        Optional<Manifest> after = Manifest.isStatic(old) ? before : Manifest.of(asked);
        if (!after.equals(before) || !updateInPlace(call, ref, asked)) {
            CopyRequest copy = new CopyRequest(old.ref(), ref.container(), ref.key(),
                    Optional.of(after.map(manifest -> manifest.mark(asked)).orElse(asked)),
                    Set.of(), Optional.of(old.storagePolicy()), new WriteCondition.IfMatch(old.etag()));
            var _ = SwiftFilters.unjoined(() -> store.copy(call.copying(ref), copy));
        }
        return S3Response.of(202);
    }

    private boolean updateInPlace(SwiftCall call, ObjectRef ref, ObjectAttributes attributes)
            throws ObjectStoreException {
        try {
            var _ = SwiftFilters.unjoined(() -> store.updateAttributes(call.needing("s3:PutObject"), ref.container(),
                    ref.key(), _ -> attributes));
            return true;
        } catch (ObjectStoreException.CopyRequired _) {
            return false;
        }
    }

    public S3Response delete(SwiftCall call) throws SwiftException, ObjectStoreException, IOException {
        return delete(call, call.path(), requireDeletable(call));
    }

    /** Evaluates the conditions of a DELETE on the object in its path. */
    WriteCondition requireDeletable(SwiftCall call) throws SwiftException, ObjectStoreException {
        return requireUnchanged(call, call.versionOf(names.object(call.path())), "s3:DeleteObject",
                Action.DELETE_OBJECT);
    }

    S3Response delete(SwiftCall call, SwiftPath path) throws SwiftException, ObjectStoreException, IOException {
        return delete(call, path, WriteCondition.ALWAYS);
    }

    private S3Response delete(SwiftCall call, SwiftPath path, WriteCondition condition)
            throws SwiftException, ObjectStoreException, IOException {
        ObjectRef current = names.object(path);
        ObjectRef ref = path.equals(call.path()) ? call.versionOf(current) : current;
        if (ref.version().orElse(VersionId.NULL).equals(VersionId.NULL)
                && archive.restoreOnDelete(call, path, current)) {
            return S3Response.of(204);
        }
        boolean existed = archive.find(call, ref)
                .filter(old -> ref.version().isPresent() || !Expirer.isExpired(old, call::time)).isPresent();
        ObjectWriter.Deletion deletion = store.delete(call.needing("s3:DeleteObject"), ref, condition);
        // Swift reports a missing object even where it writes a delete marker.
        S3Response response = existed || deletion.marker() && ref.version().isPresent()
                ? S3Response.of(204)
                : new SwiftException(404, "The object does not exist").response();
        return deletion.publicId().map(id -> response.withHeader(ObjectMetadata.VERSION, id.toString()))
                .orElse(response);
    }
}
