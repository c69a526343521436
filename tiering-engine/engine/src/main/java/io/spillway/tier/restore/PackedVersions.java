package io.spillway.tier.restore;

import java.io.IOException;
import java.io.OutputStream;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;

import io.spillway.cloud.api.CloudException;
import io.spillway.cloud.api.CloudRemover;
import io.spillway.cloud.api.Listing;
import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.name.VersionId;
import io.spillway.tier.pack.PackBytes;
import io.spillway.tier.pack.PackIdentity;
import io.spillway.tier.pack.PackLayout;
import io.spillway.tier.pack.PackName;
import io.spillway.tier.pack.PackReader;
import io.spillway.tier.targets.RemotePack;
import io.spillway.tier.targets.Target;

/** An in-memory index of the object versions in a target's packs, built from the packs alone. */
public final class PackedVersions {
    private final Target target;
    private final Map<Id, Version> versions = new HashMap<>();
    /** Versions are read in the order of their packs, so that an encrypted one's table is fetched once. */
    private Optional<OpenPack> openPack = Optional.empty();
    private int packs;

    private record Id(AccountName account, ContainerName bucket, VersionId version) {}

    private record Piece(Listing.Stored pack, PackLayout.Entry entry) {}

    private record OpenPack(Listing.Stored stored, PackBytes bytes) {}

    /** A version, which may be spread over several packs. */
    public static final class Version {
        private final Piece first;
        private final SortedMap<Integer, Piece> pieces = new TreeMap<>();

        private Version(Piece first) {
            this.first = first;
        }

        public PackIdentity identity() {
            return first.entry().identity();
        }

        public long size() {
            return pieces.values().stream().mapToLong(piece -> piece.entry().identity().length()).sum();
        }
    }

    public PackedVersions(Target target) {
        this.target = target;
    }

    /**
     * Reads the indexes of the packs under a prefix.
     *
     * @param unreadable receives an error for each skipped pack
     * @return whether any pack was found
     */
    public boolean scan(String prefix, Consumer<String> unreadable) throws CloudException {
        boolean found = false;
        for (Listing.Item item : target.store().listAll(prefix, CloudRemover.MAX_DELETES)) {
            if (item instanceof Listing.Stored stored && PackName.of(stored.key()).isPresent()) {
                found = true;
                try {
                    PackReader.open(openPackBytes(stored)).entries().forEach(entry -> add(new Piece(stored, entry)));
                    packs++;
                } catch (CloudException | IOException e) {
                    unreadable.accept("pack " + stored.key() + ": " + e.getMessage());
                }
            }
        }
        return found;
    }

    private void add(Piece piece) {
        PackIdentity is = piece.entry().identity();
        versions.computeIfAbsent(new Id(is.account(), is.container(), is.version()), _ -> new Version(piece)).pieces
                .putIfAbsent(is.metachunk(), piece);
    }

    /** How many packs were read. */
    public int packs() {
        return packs;
    }

    /** Returns the versions in pack order, which is the cheapest to read. */
    public List<Version> all() {
        return versions.values().stream()
                .sorted(Comparator.comparing((Version version) -> version.first.pack().key().value())
                        .thenComparingLong(version -> version.first.entry().dataOffset()))
                .toList();
    }

    /** Writes a version's bytes, each block after its checksum was verified. */
    public void copy(Version version, OutputStream out) throws CloudException, IOException {
        if (version.pieces.size() != version.identity().metachunks()) {
            throw new IOException("these packs hold only " + version.pieces.size() + " of its "
                    + version.identity().metachunks() + " parts; name more packs");
        }
        for (Piece piece : version.pieces.values()) {
            PackReader.copy(openPackBytes(piece.pack()), piece.entry(), out);
        }
    }

    private PackBytes openPackBytes(Listing.Stored pack) throws CloudException {
        if (openPack.filter(last -> last.stored().equals(pack)).isEmpty()) {
            openPack = Optional.of(new OpenPack(pack, new RemotePack(target, pack.ref(), pack.length())));
        }
        return openPack.orElseThrow().bytes();
    }
}
