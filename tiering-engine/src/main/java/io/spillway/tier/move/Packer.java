package io.spillway.tier.move;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

import io.spillway.cloud.api.CloudKey;
import io.spillway.cloud.api.CloudLabel;
import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.encryption.Envelope;
import io.spillway.cluster.api.location.Location;
import io.spillway.cluster.api.location.Location.RemoteCopy;
import io.spillway.cluster.api.location.RemoteChunks;
import io.spillway.cluster.api.name.ClusterId;
import io.spillway.cluster.api.object.ObjectContent;
import io.spillway.cluster.api.object.ObjectReader;
import io.spillway.cluster.api.object.ObjectRef;
import io.spillway.cluster.api.object.ObjectStat.ObjectAttributes;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.object.RequestContext;
import io.spillway.cluster.api.object.RequestContext.Principal;
import io.spillway.cluster.api.transition.Candidates;
import io.spillway.cluster.api.transition.Candidates.Candidate;
import io.spillway.cluster.api.transition.Intent;
import io.spillway.cluster.api.transition.Intent.Generation;
import io.spillway.cluster.api.transition.LocalChunks;
import io.spillway.cluster.api.transition.Metachunks;
import io.spillway.cluster.api.transition.TransitionState.PackEntry;
import io.spillway.cluster.api.transition.TransitionState.RemoteObject;
import io.spillway.tier.encryption.EncryptedSource;
import io.spillway.tier.pack.NativeName;
import io.spillway.tier.pack.Pack;
import io.spillway.tier.pack.PackContent;
import io.spillway.tier.pack.PackContentException;
import io.spillway.tier.pack.PackIdentity;
import io.spillway.tier.pack.PackLayout;
import io.spillway.tier.target.Target;

/** Makes the pack of a version that travels alone, which is always the same bytes, and finds what goes into others. */
public final class Packer {
    /**
     * Metachunks of a version that is compressed: 1.25 TiB usually. Then each has a length of its own, and all of them have to fit an
     * entry of the log.
     */
    private static final int MOST_COMPRESSED = 20_000;

    private static final int PAGE = 1000;

    private final ClusterId cluster;
    private final Candidates candidates;
    private final Metachunks metachunks;
    private final ObjectReader objects;
    private final LocalChunks chunks;
    private final Clock clock;
    private final Path scratch;

    /** Large objects may be kept in {@code scratch} on their way to a target. */
    public Packer(ClusterId cluster, Candidates candidates, Metachunks metachunks, ObjectReader objects,
            LocalChunks chunks, Clock clock, Path scratch) {
        this.cluster = cluster;
        this.candidates = candidates;
        this.metachunks = metachunks;
        this.objects = objects;
        this.chunks = chunks;
        this.clock = clock;
        this.scratch = scratch;
    }

    /**
     * Where everything will stand, from the directory alone.
     *
     * @return empty if the version is gone
     */
    Optional<PackLayout> layout(Intent intent) throws ObjectStoreException {
        var entry = candidates.container(intent.container());
        var pieces = metachunks.of(intent.container(), intent.generation());
        if (entry.isEmpty() || pieces.isEmpty() || pieces.get().isEmpty()) {
            return Optional.empty();
        }
        int count = pieces.get().size();
        var identities = new ArrayList<PackIdentity>(count);
        for (Metachunks.Metachunk piece : pieces.get()) {
            identities.add(new PackIdentity(cluster, entry.get().account(), entry.get().name(),
                    intent.generation().key(), intent.generation().version(), identities.size(), count,
                    piece.length(), piece.blocksDigest()));
        }
        return Optional.of(PackLayout.of(identities));
    }

    /** Whose bytes an intent moves; empty if the container is gone. */
    Optional<Candidates.ContainerEntry> container(Intent intent) throws ObjectStoreException {
        return candidates.container(intent.container());
    }

    /** The identity of a version that is one metachunk of this length; {@link Pack#holds} tells whether it is. */
    PackIdentity identity(Candidates.ContainerEntry container, Generation version, long length) {
        return new PackIdentity(cluster, container.account(), container.name(), version.key(), version.version(), 0, 1,
                length, version.digest());
    }

    /** Looks the identity up; empty if the version is gone or has several metachunks. */
    Optional<PackIdentity> identity(Candidates.ContainerEntry container, Generation version)
            throws ObjectStoreException {
        return metachunks.of(container.ref(), version).filter(all -> all.size() == 1)
                .map(all -> identity(container, version, all.getFirst().length()));
    }

    /**
     * Whether a version would hide the current one from others who read the target: it is an old one, and the current one stands
     * there under the same name, or may come to before it.
     */
    boolean hidesCurrent(Intent intent, Target target) throws ObjectStoreException {
        return candidates.current(intent.container(), intent.generation().key())
                .filter(current -> !current.generation().equals(intent.generation()))
                .filter(current -> current.intended() || current.target().filter(target.name()::equals).isPresent())
                .isPresent();
    }

    /** Whether the stored bytes are ciphertext, which other programs would take for the object if it had its own name. */
    boolean isEncrypted(Intent intent, Candidates.ContainerEntry container) throws ObjectStoreException {
        ObjectRef exact = ObjectRef.current(container.name(), intent.generation().key())
                .at(intent.generation().version());
        // Unlike stat, this also finds an expired version.
        try (ObjectContent content = objects.get(context(intent.id().value()), exact)) {
            return Envelope.isIn(content.stat().attributes());
        } catch (ObjectStoreException.NoSuchVersion _) {
            // The move finds that out itself, and drops its intent.
            return false;
        }
    }

    /** The object version that is read from an entry of a pack; empty if none is any more. */
    Optional<Generation> alive(ContainerRef container, PackIdentity identity, RemoteObject pack)
            throws ObjectStoreException {
        Optional<Generation> version = candidates.exact(container, identity.key(), identity.version())
                .map(Candidate::generation);
        return version.isPresent() && pointsThere(container, version.get(), pack) ? version : Optional.empty();
    }

    /** Whether each version is one metachunk. */
    boolean areSingle(ContainerRef container, List<Generation> versions) throws ObjectStoreException {
        for (Generation version : versions) {
            if (metachunks.of(container, version).filter(all -> all.size() == 1).isEmpty()) {
                return false;
            }
        }
        return true;
    }

    /** Versions of a pack that have a local copy, from which their readers take them. */
    List<Repacker.Living> local(Candidates.ContainerEntry container, List<Generation> versions, RemoteObject pack)
            throws ObjectStoreException {
        List<Repacker.Living> living = new ArrayList<>();
        for (Generation version : versions) {
            living.add(living(container, version, pack));
        }
        return living;
    }

    /** A version that is gone meanwhile fails when it is read. */
    private Repacker.Living living(Candidates.ContainerEntry container, Generation version, RemoteObject pack)
            throws ObjectStoreException {
        return new Repacker.Living(
                identity(container, version).orElseGet(() -> identity(container, version, version.length())),
                version, () -> read(container, version, pack));
    }

    private boolean pointsThere(ContainerRef container, Generation version, RemoteObject pack)
            throws ObjectStoreException {
        return metachunks.of(container, version).orElse(List.of())
                .stream().map(Metachunks.Metachunk::location).anyMatch(location -> switch (location) {
                    case Location.Remote(RemoteCopy copy) -> copy.key().equals(pack.key());
                    case Location.Both(var _, RemoteCopy copy) -> copy.key().equals(pack.key());
                    case Location.Near _ -> false;
                });
    }

    /** The same of all versions, for a pack that does not tell what is in it. It looks at every object of the container. */
    List<Repacker.Living> living(ContainerRef container, RemoteObject pack) throws ObjectStoreException {
        List<Repacker.Living> living = new ArrayList<>();
        Optional<Candidates.ContainerEntry> entry = candidates.container(container);
        List<Candidate> page = entry.isEmpty()
                ? List.of()
                : candidates.page(container, Candidates.CandidateFilter.ALL, Optional.empty(), PAGE);
        while (!page.isEmpty()) {
            add(living, entry.orElseThrow(), page, pack);
            page = candidates.page(container, Candidates.CandidateFilter.ALL,
                    Optional.of(page.getLast().generation().key()), PAGE);
        }
        page = entry.isEmpty() ? List.of() : candidates.former(container, Optional.empty(), PAGE);
        while (!page.isEmpty()) {
            add(living, entry.orElseThrow(), page, pack);
            page = candidates.former(container, Optional.of(page.getLast().generation().version()), PAGE);
        }
        return living;
    }

    private void add(List<Repacker.Living> living, Candidates.ContainerEntry container, List<Candidate> page,
            RemoteObject pack) throws ObjectStoreException {
        for (Candidate candidate : page) {
            Generation version = candidate.generation();
            if (candidate.target().filter(pack.target()::equals).isPresent()
                    && pointsThere(container.ref(), version, pack)) {
                living.add(living(container, version, pack));
            }
        }
    }

    private byte[] read(Candidates.ContainerEntry container, Generation version, RemoteObject pack)
            throws IOException {
        var exact = ObjectRef.current(container.name(), version.key()).at(version.version());
        try (InputStream in = new VersionContent(objects, () -> context(pack.key()), exact).open(0)) {
            return in.readAllBytes();
        }
    }

    /** Where the bytes of a version that is one metachunk are in a target, if they are there alone. */
    Optional<RemoteCopy> remote(Intent intent) throws ObjectStoreException {
        return metachunks.of(intent.container(), intent.generation()).filter(all -> all.size() == 1)
                .flatMap(Packer::remote);
    }

    /** Where a version begins in a target, if it is there alone. All of it is in one remote object. */
    Optional<RemoteCopy> source(Intent intent) throws ObjectStoreException {
        return metachunks.of(intent.container(), intent.generation()).flatMap(Packer::remote);
    }

    private static Optional<RemoteCopy> remote(List<Metachunks.Metachunk> all) {
        return all.stream().map(Metachunks.Metachunk::location).filter(Location.Remote.class::isInstance)
                .map(location -> ((Location.Remote) location).copy()).findFirst();
    }

    /** Fetches a version that another target holds. Empty if there is no room for it here. */
    Optional<Spool> fetch(Intent intent, PackContent content) throws IOException {
        return Spool.of(scratch, content, intent.generation().length());
    }

    /** A buffer that needs no place in the {@link PackRoom}; empty for a folder, which a few packs keep busy. */
    Optional<PackBuffer> buffer(Target target, long capacity) {
        return target.store().line().flatMap(_ -> PackBuffer.withinBudget(scratch, capacity));
    }

    /** As {@link LocalChunks#read}, of versions in one container. */
    List<Optional<byte[]>> read(List<Intent> intents) throws ObjectStoreException {
        return chunks.read(intents.getFirst().container(), intents.stream().map(Intent::generation).toList());
    }

    /** The same version with fewer bytes; empty if it does not pay to compress it, or there is no room for it here. */
    Optional<CompressedVersion> compress(PackLayout layout, PackContent content) throws IOException {
        return layout.entries().size() > MOST_COMPRESSED
                ? Optional.empty()
                : CompressedVersion.of(scratch, layout, content);
    }

    /** The bytes of the version of which this is a metachunk. */
    PackContent content(Intent intent, PackIdentity identity) {
        return new VersionContent(objects, () -> context(intent.id().value()), exact(intent, identity));
    }

    /** The same for the parts of an upload, each of which would discard what was fetched ahead for it. */
    PackContent streamed(Intent intent, PackIdentity identity) {
        return new VersionContent(objects, () -> context(RemoteChunks.STREAMING, intent.id().value()),
                exact(intent, identity));
    }

    private static ObjectRef exact(Intent intent, PackIdentity identity) {
        return ObjectRef.current(identity.container(), intent.generation().key()).at(intent.generation().version());
    }

    /** What a version that stands in a target under its own name says of itself there. */
    CloudLabel label(Intent intent, PackIdentity identity, String mark) throws PackContentException {
        // Unlike stat, get follows a rename.
        try (ObjectContent content = objects.get(context(intent.id().value()), exact(intent, identity))) {
            ObjectAttributes attributes = content.stat().attributes();
            return new CloudLabel(Optional.of(mark), attributes.visible().headers(), attributes.metadata());
        } catch (ObjectStoreException e) {
            throw new PackContentException(String.valueOf(e.getMessage()), e);
        }
    }

    /** Places of the metachunks under a key, as the directory keeps them. */
    static List<PackEntry> entries(CloudKey key, PackLayout layout) {
        if (Target.isEncrypted(key)) {
            return EncryptedSource.entries(layout);
        }
        boolean isNative = NativeName.is(key);
        return layout.entries().stream().map(entry -> new PackEntry(
                isNative ? entry.contentOffset() : entry.dataOffset(), entry.identity().stored())).toList();
    }

    private RequestContext context(String request) {
        return context(new Principal.SystemPrincipal("tiering"), request);
    }

    private RequestContext context(Principal principal, String request) {
        return new RequestContext(principal, request, clock.instant().plus(Duration.ofDays(1)));
    }
}
