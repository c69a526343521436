package io.spillway.cluster.upkeep;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.encryption.Envelope;
import io.spillway.cluster.api.location.Location;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.name.VersionId;
import io.spillway.cluster.api.object.ObjectStat;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.conscience.Conscience;
import io.spillway.cluster.directory.ContainerRows.Copies;
import io.spillway.cluster.directory.Metachunk;
import io.spillway.cluster.directory.engine.ChunkDirectory;

/** Names the objects of which some bytes have no good copy left on any volume, and are in no target. */
public final class LostVersions {
    /** Metachunks that are looked at for one page. */
    private static final int LOOKED_AT = 2000;

    private final ChunkDirectory directory;
    private final Conscience conscience;

    public LostVersions(ChunkDirectory directory, Conscience conscience) {
        this.directory = directory;
        this.conscience = conscience;
    }

    /** @param isDamaged whether its last copy is there and damaged, and not gone with its volume */
    public record Version(ContainerName bucket, ObjectKey key, VersionId version, long size, boolean isDamaged) {}

    /** Behind a metachunk of a container. */
    public record Place(ContainerRef container, String owner, int index) {}

    /** @param next empty behind the last page */
    public record Page(List<Version> versions, Optional<Place> next) {}

    /** The first page, or the one from where the page before has ended. It may be empty and not the last. */
    public Page page(Optional<Place> from) throws ObjectStoreException {
        Set<String> damaged = Verification.damagedOwners(directory);
        Optional<Place> at = from.or(() -> behind(Optional.empty()));
        if (at.isEmpty() || conscience.hasOneVolume() && damaged.isEmpty()) {
            return new Page(List.of(), Optional.empty());
        }
        ContainerRef container = at.get().container();
        List<Copies> rows;
        try {
            rows = directory.copies(container, at.get().owner(), at.get().index(), LOOKED_AT);
        } catch (ObjectStoreException.Damaged _) {
            // Such a bucket has an alarm of its own.
            rows = List.of();
        }
        Set<String> lost = new HashSet<>();
        rows.stream().filter(row -> !row.isRemote())
                .filter(row -> damaged.contains(row.owner()) || conscience.areAllLost(row.replicas()))
                .forEach(row -> lost.add(row.owner()));
        if (rows.size() < LOOKED_AT) {
            return new Page(versions(container, lost, damaged), behind(Optional.of(container)));
        }
        Copies last = rows.getLast();
        // An object is named once, however many of its metachunks are lost.
        return new Page(versions(container, lost, damaged), Optional
                .of(new Place(container, last.owner(),
                        lost.contains(last.owner()) ? Integer.MAX_VALUE : last.index())));
    }

    /** The versions whose last copy a scrub has found damaged, for {@link #isLost}. */
    public Set<String> damaged() throws ObjectStoreException {
        return Verification.damagedOwners(directory);
    }

    /** Whether the metadata knows that bytes of this version are gone: with a volume, a restored node, or from a target. */
    public boolean isLost(ObjectStat object, Set<String> damaged) throws ObjectStoreException {
        ContainerRef container = directory.findContainer(object.ref().container())
                .orElseThrow(() -> new ObjectStoreException.NoSuchContainer(object.ref().container())).ref();
        long size = Envelope.storedSize(object);
        long offset = 0;
        while (offset < size) {
            List<Metachunk> page = directory.metachunks(container, object.version(), offset, LOOKED_AT);
            for (Metachunk metachunk : page) {
                Location location = metachunk.location();
                if (location instanceof Location.Remote) {
                    return directory.remoteObjects().holding(container, object.version())
                            .flatMap(pack -> pack.proof().doubt()).isPresent();
                }
                if (conscience.isLost(location) || location instanceof Location.Local(var replicas)
                        && (conscience.areAllLost(replicas) || damaged.contains(object.version().value()))) {
                    return true;
                }
            }
            offset = page.isEmpty() ? size : page.getLast().offset() + page.getLast().length();
        }
        return false;
    }

    private Optional<Place> behind(Optional<ContainerRef> container) {
        return directory.containers(container, 1).stream().findFirst().map(next -> new Place(next, "", -1));
    }

    private List<Version> versions(ContainerRef container, Set<String> owners, Set<String> damaged)
            throws ObjectStoreException {
        Optional<ContainerName> bucket = directory.findContainer(container).map(entry -> entry.name());
        List<Version> versions = new ArrayList<>();
        if (bucket.isPresent() && !owners.isEmpty()) {
            for (Map.Entry<String, ObjectKey> owner : directory.keysOf(container, owners).entrySet()) {
                VersionId id = new VersionId(owner.getKey());
                directory.exact(container, owner.getValue(), id).map(found -> found.head().size())
                        .ifPresent(size -> versions.add(
                                new Version(bucket.get(), owner.getValue(), id, size,
                                        damaged.contains(owner.getKey()))));
            }
        }
        return versions;
    }
}
