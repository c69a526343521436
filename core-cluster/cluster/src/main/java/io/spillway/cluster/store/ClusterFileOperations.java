package io.spillway.cluster.store;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Supplier;

import io.spillway.cluster.api.access.Acl;
import io.spillway.cluster.api.encryption.Envelope;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.name.VersionId;
import io.spillway.cluster.api.object.Authoriser.Action;
import io.spillway.cluster.api.object.Containers.Versioning;
import io.spillway.cluster.api.object.Encryption;
import io.spillway.cluster.api.object.FileOperations;
import io.spillway.cluster.api.object.ObjectFilters;
import io.spillway.cluster.api.object.ObjectReader;
import io.spillway.cluster.api.object.ObjectReader.ListRequest;
import io.spillway.cluster.api.object.ObjectRef;
import io.spillway.cluster.api.object.ObjectStat;
import io.spillway.cluster.api.object.ObjectStat.ObjectAttributes;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.object.ObjectWriter.CopyRequest;
import io.spillway.cluster.api.object.ObjectWriter.PutRequest;
import io.spillway.cluster.api.object.ObjectWriter.WriteCondition;
import io.spillway.cluster.api.object.RequestContext;
import io.spillway.cluster.api.object.Tags;
import io.spillway.cluster.directory.ContainerCommand;
import io.spillway.cluster.directory.ContainerEntries.ContainerEntry;
import io.spillway.cluster.directory.ObjectCommand;
import io.spillway.cluster.directory.ObjectCommand.RenameObjects;
import io.spillway.cluster.directory.ObjectCommand.RenameObjects.Rename;
import io.spillway.cluster.directory.Outcome;
import io.spillway.cluster.directory.Refusal;

/**
 * Renames, metadata updates and detailed listings. A change reads its objects, checks permissions and conditions on
 * them, and proposes a command that names their versions. If one has changed meanwhile, it starts again.
 */
final class ClusterFileOperations implements FileOperations {
    /** Each failed attempt means that another client's change succeeded. */
    private static final int MAX_ATTEMPTS = 20;

    /** Half of the smallest log entry. */
    private static final int PAGE_BYTES = 128 << 10;

    /** The maximum encoded size of a rename, excluding its keys. */
    private static final int RENAME_OVERHEAD_BYTES = 100;

    private final LocalNode node;
    private final AccessCheck access;
    private final ObjectReader store;
    private final Supplier<ObjectFilters> filters;

    ClusterFileOperations(LocalNode node, AccessCheck access, ObjectReader store, Supplier<ObjectFilters> filters) {
        this.node = node;
        this.access = access;
        this.store = store;
        this.filters = filters;
    }

    @Override
    public void rename(RequestContext context, RenameRequest request) throws ObjectStoreException {
        for (int attempt = 0; attempt < MAX_ATTEMPTS; attempt++) {
            ContainerEntry container = access.find(request.container());
            Optional<ObjectStat> source = current(container, request.source());
            authoriseWrite(context.withRequiredPermissions("s3:PutObject"), container, request.destination());
            Rename rename;
            try {
                rename = prepare(context, container, request, source);
            } catch (ObjectStoreException.NoSuchKey | ObjectStoreException.PreconditionFailed
                    | ObjectStoreException.AccessDenied e) {
                // A retry finds the objects as its first attempt left them.
                if (request.token().isPresent() && node.directory().versioning(container.ref()) == Versioning.OFF
                        && commit(context, container, List.of(), request.token())) {
                    return;
                }
                throw e;
            }
            if (commit(context, container, List.of(rename), request.token())) {
                return;
            }
        }
        throw contentionError(request.source());
    }

    private Rename prepare(RequestContext context, ContainerEntry container, RenameRequest request,
            Optional<ObjectStat> found) throws ObjectStoreException {
        ObjectStat source = requireReadable(context, container, request.source(), found);
        authoriseMove(context, container, source, request.destination());
        if (!request.sourceCondition().test(source)) {
            throw new ObjectStoreException.PreconditionFailed("on the source");
        }
        Optional<ObjectStat> replaced = current(container, request.destination());
        if (!request.destinationCondition().test(replaced) && (replaced.isEmpty()
                || !request.destinationCondition().test(resolveLargeObject(context, replaced.get())))) {
            throw new ObjectStoreException.PreconditionFailed("on the destination");
        }
        return new Rename(request.source(), source.version(), request.destination(), expectedVersion(replaced));
    }

    @Override
    public RenamedPage renamePrefix(RequestContext context, PrefixRename request) throws ObjectStoreException {
        String prefix = request.source().value();
        RequestContext listing = context.withRequiredPermissions("s3:ListBucket")
                .with(keys -> keys.replace(Map.of("s3:prefix", List.of(prefix))));
        for (int attempt = 0; attempt < MAX_ATTEMPTS; attempt++) {
            ContainerEntry container = access.resolveAndAuthorise(listing, Action.LIST_OBJECTS, request.container(),
                    prefix);
            ObjectReader.Listing page = node.directory()
                    .listDetails(container.ref(), new ListRequest(prefix, "", prefix, ListRequest.MAX_LIMIT - 1))
                    .listing();
            Deque<ObjectStat> left = new ArrayDeque<>(page.objects());
            if (page.next().isEmpty()) {
                current(container, request.source()).ifPresent(left::add);
            }
            List<Rename> renames = new ArrayList<>();
            for (int bytes = 0; bytes < PAGE_BYTES && !left.isEmpty();) {
                Rename rename = prepare(context, container, request, left.remove());
                renames.add(rename);
                bytes += RENAME_OVERHEAD_BYTES + rename.from().utf8().length + rename.to().utf8().length;
            }
            if (renames.isEmpty() || commit(context, container, renames, Optional.empty())) {
                return new RenamedPage(renames.size(), page.next().isPresent() || !left.isEmpty());
            }
        }
        throw contentionError(request.source());
    }

    private Rename prepare(RequestContext context, ContainerEntry container, PrefixRename request, ObjectStat source)
            throws ObjectStoreException {
        ObjectKey from = source.ref().key();
        if (from.utf8().length - request.source().utf8().length
                + request.destination().utf8().length > ObjectKey.MAX_BYTES) {
            throw new ObjectStoreException.KeyTooLong(from);
        }
        ObjectKey to = new ObjectKey(
                request.destination().value() + from.value().substring(request.source().value().length()));
        authoriseWrite(context.withRequiredPermissions("s3:PutObject"), container, to);
        authoriseMove(context, container, requireReadable(context, container, from, Optional.of(source)), to);
        if (request.existing() == ConflictMode.REPLACE) {
            return new Rename(from, source.version(), to, Optional.empty());
        }
        Optional<ObjectStat> replaced = current(container, to);
        if (replaced.filter(object -> object.size() > 0 || !to.equals(request.destination())).isPresent()) {
            throw new ObjectStoreException.PreconditionFailed("that " + to + " does not exist");
        }
        return new Rename(from, source.version(), to, expectedVersion(replaced));
    }

    /** A Swift large object as clients see it; any other object as it is. */
    private Optional<ObjectStat> resolveLargeObject(RequestContext context, ObjectStat stored)
            throws ObjectStoreException {
        return JoinedETags.find(store, context, ObjectRef.current(stored.ref().container(), stored.ref().key()))
                .filter(found -> found.version().equals(stored.version())).or(() -> Optional.of(stored));
    }

    /** Returns what turns the copy's commit and the version that it has read into the command of the move. */
    BiFunction<ObjectCommand.CommitObject, VersionId, ContainerCommand> authoriseMoveByCopy(RequestContext context,
            CopyRequest request) throws ObjectStoreException {
        ObjectRef source = request.source();
        if (!source.container().equals(request.container()) || source.key().equals(request.key())) {
            throw new ObjectStoreException.CopyRequired("a move needs two different keys of one bucket");
        }
        ContainerEntry container = access.resolveAndAuthorise(context.withRequiredPermissions("s3:DeleteObject"),
                Action.DELETE_OBJECT,
                ObjectRef.current(source.container(), source.key())).container();
        return (commit, copied) -> new ObjectCommand.MoveObject(commit,
                new ObjectCommand.DeleteObject(container.ref(), source.key(), Optional.empty(),
                        new WriteCondition.IfVersion(copied), node.newVersion(), commit.graces()));
    }

    private static Optional<VersionId> expectedVersion(Optional<ObjectStat> replaced) {
        return Optional.of(replaced.map(ObjectStat::version).orElse(VersionId.NULL));
    }

    @Override
    public <E extends Exception> ObjectStat updateAttributes(RequestContext context, ContainerName name, ObjectKey key,
            AttributeEdit<E> edit) throws ObjectStoreException, E {
        for (int attempt = 0; attempt < MAX_ATTEMPTS; attempt++) {
            // It adds no bytes, so no quota applies, as for tags.
            ContainerEntry container = access.resolveAndAuthorise(context.withRequiredPermissions("s3:PutObject"),
                    Action.TAG_OBJECT, name, key);
            ObjectStat old = requireReadable(context, container, key, current(container, key));
            requireUnfilteredRead(context, container, old);
            ObjectAttributes attributes = old.attributes().withVisible(edit.apply(old));
            requireUnfilteredWrite(context, container, old, key, attributes);
            if (commit(context, container, new ObjectCommand.UpdateAttributes(container.ref(), key, old.version(),
                    old.attributes(), attributes))) {
                return new ObjectStat(old.ref(), old.publicId(), old.size(), old.etag(), old.modified(), attributes,
                        old.tags(),
                        old.checksums(), old.storagePolicy(), old.storageClass(), old.partSizes(), old.lock());
            }
        }
        throw contentionError(key);
    }

    @Override
    public DetailedListing listDetails(RequestContext context, ContainerName name, ListRequest request)
            throws ObjectStoreException {
        ContainerEntry container = access.resolveAndAuthorise(context, Action.LIST_OBJECTS, name, request.prefix());
        DetailedListing page = node.directory().listDetails(container.ref(), request);
        // A policy must see the keys of a HEAD, not those of the listing.
        RequestContext head = context.withRequiredPermissions("s3:GetObject").with(keys -> keys.replace(
                Map.of("s3:prefix", List.of(), "s3:delimiter", List.of(), "s3:max-keys", List.of())));
        Map<String, Details> shown = new HashMap<>();
        for (Details details : page.details().values()) {
            if (mayShowDetails(head, container, details.stat())) {
                shown.put(details.stat().ref().key().value(), details);
            }
        }
        return new DetailedListing(page.listing(), page.markers(), shown);
    }

    private boolean mayShowDetails(RequestContext head, ContainerEntry container, ObjectStat object)
            throws ObjectStoreException {
        try {
            access.authorise(head, Action.READ_OBJECT, container, object.ref().key(), Optional.of(object));
        } catch (ObjectStoreException.AccessDenied | ObjectStoreException.BeyondKeyRights _) {
            return false;
        }
        return filters.get().onRead(head, container.account(), object).isEmpty()
                && Envelope.of(object.attributes())
                        .filter(envelope -> envelope.encryption().kind() == Encryption.Kind.CUSTOMER).isEmpty();
    }

    private Optional<ObjectStat> current(ContainerEntry container, ObjectKey key) throws ObjectStoreException {
        return node.directory().findCurrentVersion(container.ref(), key).map(version -> version.stat(container.name()));
    }

    private ObjectStat requireReadable(RequestContext context, ContainerEntry container, ObjectKey key,
            Optional<ObjectStat> found) throws ObjectStoreException {
        access.authorise(context.withRequiredPermissions("s3:GetObject"), Action.READ_OBJECT, container, key, found);
        return found.orElseThrow(() -> new ObjectStoreException.NoSuchKey(container.name(), key));
    }

    /** Tags and an ACL go with the object, so the caller must be allowed to set them at the destination. */
    private void authoriseMove(RequestContext context, ContainerEntry container, ObjectStat source, ObjectKey to)
            throws ObjectStoreException {
        ObjectKey from = source.ref().key();
        access.authorise(context.withRequiredPermissions("s3:DeleteObject"), Action.DELETE_OBJECT, container, from,
                Optional.of(source));
        if (!source.tags().equals(Tags.NONE)) {
            access.authorise(context.withRequiredPermissions("s3:GetObjectTagging"), Action.READ_OBJECT, container,
                    from,
                    Optional.of(source));
            authoriseWrite(context.withRequiredPermissions("s3:PutObject", "s3:PutObjectTagging")
                    .with(keys -> keys.addRequestTags(source.tags().pairs())), container, to);
        }
        Optional<String> acl = source.attributes().system(Acl.NAME);
        if (acl.isPresent() && access.stored(container).bucket().effectiveAcl(acl, container.account())
                .grantsToOthers()) {
            authoriseWrite(context.withRequiredPermissions("s3:PutObjectAcl"), container, to);
        }
        requireUnfilteredRead(context, container, source);
        requireUnfilteredWrite(context, container, source, to, source.attributes());
    }

    private void authoriseWrite(RequestContext context, ContainerEntry container, ObjectKey key)
            throws ObjectStoreException {
        try {
            access.authorise(context, Action.WRITE_OBJECT, container, key, Optional.empty());
        } catch (ObjectStoreException.QuotaExceeded _) {
            // Quotas are checked after permissions, and a rename adds nothing.
        }
    }

    /** Functions select by key and metadata, so a change in place could take an object past them. */
    private void requireUnfilteredRead(RequestContext context, ContainerEntry container, ObjectStat object)
            throws ObjectStoreException {
        if (filters.get().onRead(context, container.account(), object).isPresent()) {
            throw new ObjectStoreException.CopyRequired(object.attributes().system(ObjectFilters.MANIFEST).isPresent()
                    ? object.ref().key() + " is a Swift large object"
                    : "a function transforms reads of " + object.ref().key());
        }
    }

    private void requireUnfilteredWrite(RequestContext context, ContainerEntry container, ObjectStat object,
            ObjectKey key, ObjectAttributes attributes) throws ObjectStoreException {
        PutRequest put = new PutRequest(container.name(), key, attributes, object.tags(), Set.of(), Optional.empty(),
                WriteCondition.ALWAYS);
        if (filters.get().onWrite(context, container.account(), put, OptionalLong.of(object.size())).isPresent()) {
            throw new ObjectStoreException.CopyRequired("a function checks uploads to " + key);
        }
    }

    private boolean commit(RequestContext context, ContainerEntry container, List<Rename> renames,
            Optional<ClientToken> token) throws ObjectStoreException {
        return commit(context, container, new RenameObjects(container.ref(), renames, token, node.settings().graces()));
    }

    /** Returns false if an object has changed since it was read. */
    private boolean commit(RequestContext context, ContainerEntry container, ContainerCommand command)
            throws ObjectStoreException {
        return switch (node.propose(context, command)) {
            case Outcome.Refused(Refusal.ConditionFailed _) -> false;
            case Outcome.Refused(Refusal.VersionStays _) -> throw new ObjectStoreException.CopyRequired(
                    "bucket " + container.name() + " keeps versions, which cannot change");
            case Outcome other -> {
                CommandSubject.of(container.name()).requireApplied(other);
                yield true;
            }
        };
    }

    private static ObjectStoreException contentionError(ObjectKey key) {
        return new ObjectStoreException.Unavailable("other clients keep changing " + key + "; try again",
                Duration.ofSeconds(1));
    }
}
