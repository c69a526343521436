package io.spillway.cluster.directory.container.site;

import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;

import io.spillway.cluster.api.name.VersionId;
import io.spillway.cluster.api.transition.GarbageNote;
import io.spillway.cluster.api.transition.TransitionState.Released;
import io.spillway.cluster.directory.ContainerCommand.Graces;
import io.spillway.cluster.directory.Section.Item;
import io.spillway.cluster.directory.Section.Pointer;
import io.spillway.cluster.directory.StreamCommand.Arrived;
import io.spillway.cluster.directory.container.intent.IntentTable;
import io.spillway.cluster.directory.container.location.MetachunkTable;
import io.spillway.cluster.directory.container.location.MetachunkTable.Extent;
import io.spillway.cluster.directory.container.location.PackShares;
import io.spillway.cluster.directory.container.location.PackTable;
import io.spillway.cluster.directory.container.location.WriteTable;
import io.spillway.cluster.directory.container.move.Relocation;
import io.spillway.cluster.directory.container.object.ObjectCommands;
import io.spillway.cluster.directory.container.schema.Ids;
import io.spillway.cluster.directory.container.transaction.ReplayRule;
import io.spillway.cluster.directory.container.transaction.Transaction;
import io.spillway.cluster.directory.container.version.AttributeTable;
import io.spillway.cluster.directory.container.version.VersionRow;
import io.spillway.cluster.directory.container.version.VersionRow.Placement;
import io.spillway.cluster.directory.container.version.VersionTable;

/** Verifies the data that has arrived for a section's versions, and attaches it to them. */
final class ReceivedContent {
    private final Transaction tx;
    private final Graces graces;
    private final Map<VersionId, Arrived> arrivedVersions;
    private final boolean followsDeferred;

    /** @param followsDeferred whether deferred sections have changed the bucket since the data was requested */
    ReceivedContent(Transaction tx, List<Arrived> arrived, Graces graces, boolean followsDeferred) {
        this.tx = tx;
        this.graces = graces;
        this.arrivedVersions = arrived.stream().collect(Collectors.toMap(Arrived::version, each -> each));
        this.followsDeferred = followsDeferred;
    }

    /** Returns whether a version's location at this site already matches its location at the sender. */
    boolean hasSameLocation(Item.Version version, VersionRow row) {
        boolean remote = row.value().placement() == Placement.REMOTE;
        return version.metachunks() == 0 || version.pointer()
                .map(pointer -> remote
                        && PackTable.get(tx.file(), MetachunkTable.packIdOf(tx.file(), row.rawId())).object()
                                .equals(pointer.object()))
                // A version in this site's own target stays there, unless the peer has sent its data. A deferred
                // section may have replaced its data by a pointer, though, which the peer has recalled since.
                .orElse(!remote || version.body().isEmpty() && !arrivedVersions.containsKey(version.version())
                        && !followsDeferred);
    }

    /** Replaces a version's data location, and records the old data as garbage. */
    VersionRow replaceBytes(Item.Version version, VersionRow row) {
        if (row.value().placement() != Placement.LOCAL) {
            // After a recall at the other site, a restore without the volumes can still read the pack.
            Optional<GarbageNote.WayBack> wayBack = version.pointer().isEmpty() && !tx.replays(ReplayRule.PLAIN_HISTORY)
                    ? Optional.of(Relocation.previousLocation(tx, row, AttributeTable.loadVersion(tx.file(),
                            row).storageClass()))
                    : Optional.empty();
            PackShares.noteShare(tx, row.rawId(), wayBack, tx.timeAfter(graces.remote()));
        }
        int _ = MetachunkTable.dropAll(tx, row.rawId());
        IntentTable.versionRemoved(tx, row.rawId(), graces);
        attach(version);
        VersionTable.setPlacement(tx, row, version.pointer().isPresent() ? Placement.REMOTE : Placement.LOCAL,
                version.pointer().map(pointer -> pointer.object().target()).orElse(null),
                version.pointer().map(Pointer::storageClass).orElse(null));
        return VersionTable.findRowAnywhere(tx.file(), version.key(), version.version()).orElseThrow();
    }

    /** Returns whether the item needs no data or metachunks to be sent beforehand. */
    private static boolean isSelfContained(Item.Version version) {
        return version.metachunks() == 0 || version.body().isPresent()
                || version.pointer().isPresent() && version.metachunks() == 1;
    }

    /** Stages and verifies a version's received data, and returns the reason if it is missing or wrong. */
    Optional<String> verify(Item.Version version) {
        if (isSelfContained(version)) {
            return Optional.empty();
        }
        Arrived bytes = arrivedVersions.get(version.version());
        // A deferred section may have committed the write, whose metachunks then belong to the version.
        if (bytes == null || WriteTable.refuseCommit(WriteTable.state(tx.file(), bytes.write())).isPresent()) {
            return Optional.of("its bytes have not come");
        }
        byte[] from = Ids.toBytes(bytes.write());
        if (!bytes.unstaged().isEmpty() && MetachunkTable.extentOf(tx.file(), from).count() == 0) {
            bytes.unstaged().forEach(metachunk -> MetachunkTable.insert(tx, from, from, metachunk));
        }
        Extent extent = MetachunkTable.extentOf(tx.file(), from);
        if (!extent.isComplete(version.head().storedSize())
                || extent.inFiles() != (version.pointer().isPresent() ? 0 : extent.count())
                // Positions sent before the version moved belong to another remote object.
                || version.pointer().filter(pointer -> !MetachunkTable.beginsWith(tx.file(), from, pointer.first()))
                        .isPresent()
                || !Arrays.equals(ObjectCommands.digestOfBlocks(MetachunkTable.blockChecksumsOf(tx.file(), from)),
                        Ids.parseHexDigest(version.digest()))) {
            // The orphan sweep deletes their chunk files.
            MetachunkTable.delete(tx, from);
            return Optional.of("other bytes have come than the other site has");
        }
        return Optional.empty();
    }

    /** Attaches a version's data, which is inline, was received beforehand, or is in a target. */
    void attach(Item.Version version) {
        byte[] id = Ids.toBytes(version.version());
        if (isSelfContained(version)) {
            version.body().or(() -> version.pointer().map(Pointer::first))
                    .ifPresent(metachunk -> MetachunkTable.insert(tx, id, id, metachunk));
        } else {
            byte[] from = Ids.toBytes(Objects.requireNonNull(arrivedVersions.get(version.version())).write());
            int inFiles = MetachunkTable.extentOf(tx.file(), from).inFiles();
            if (!Arrays.equals(from, id)) {
                MetachunkTable.changeOwner(tx, from, id, 0, 0);
            }
            WriteTable.commit(tx, from, inFiles);
        }
        version.pointer().ifPresent(pointer -> {
            MetachunkTable.assignPack(tx, id, PackTable.addReference(tx, pointer.object(), pointer.evidence(),
                    MetachunkTable.packShareOf(tx.file(), id)));
            pointer.move().ifPresent(move -> IntentTable.insertReplicated(tx,
                    IntentTable.withState(move, new Released(pointer.object(), pointer.evidence()))));
        });
    }
}
