package io.spillway.cluster.directory.container.site;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.directory.Section;
import io.spillway.cluster.directory.Section.Item;
import io.spillway.cluster.directory.container.transaction.Transaction;
import io.spillway.cluster.directory.container.version.RenameTable;
import io.spillway.cluster.directory.container.version.VersionRow;
import io.spillway.cluster.directory.container.version.VersionRow.RowTable;
import io.spillway.cluster.directory.container.version.VersionTable;
import io.spillway.cluster.directory.container.versioning.VersionWriter;

/**
 * Moves the versions that a secondary holds to the keys that they have at the primary, before a section's items are
 * applied.
 */
final class ReplicatedRenames {
    private ReplicatedRenames() {}

    /**
     * Leaves the moved versions among the former ones; the caller decides which version of each key is current.
     *
     * @param evict removes the version that occupies a slot
     * @param changed receives the keys that lost or gained a version
     */
    static void apply(Transaction tx, Section section, Consumer<VersionRow> evict, Consumer<ObjectKey> changed) {
        record Moved(VersionRow row, ObjectKey origin) {}
        // All versions leave their slots first, because they may have swapped keys.
        List<Moved> moved = new ArrayList<>();
        for (Section.Renamed wanted : renamesToApply(tx, section)) {
            VersionTable.findRowAnywhere(tx.file(), wanted.origin(), wanted.version())
                    .filter(row -> !row.key().equals(wanted.key()) || row.value().stamp() != wanted.stamp())
                    .ifPresent(row -> {
                        VersionWriter.delete(tx, row);
                        changed.accept(row.key());
                        moved.add(new Moved(row.withKeyAndStamp(tx, wanted.key(), wanted.stamp()), wanted.origin()));
                    });
        }
        for (Moved each : moved) {
            VersionRow row = each.row;
            // A version that was set aside stays so until its item takes it back.
            if (!(row.table() instanceof RowTable.Expired)) {
                VersionTable.findRow(tx.file(), row.key(), row.publicId()).ifPresent(evict);
                row = row.inTable(RowTable.FORMER);
                changed.accept(row.key());
            }
            VersionWriter.insertRenamed(tx, row, each.origin);
        }
    }

    /** Lists the renames to apply, including the reversal of those that only this site made as a former primary. */
    private static List<Section.Renamed> renamesToApply(Transaction tx, Section section) {
        List<Section.Renamed> wanted = new ArrayList<>(section.renamed().orElse(List.of()));
        boolean renamedHere = RenameTable.hasRenames(tx.file());
        for (Item item : section.items()) {
            if (item instanceof Item.Version version) {
                version.origin()
                        .or(() -> renamedHere
                                ? RenameTable.find(tx.file(), version.version()).map(RenameTable.Keys::origin)
                                : Optional.empty())
                        .ifPresent(origin -> wanted
                                .add(new Section.Renamed(version.version(), origin, version.key(), version.stamp())));
            }
        }
        return wanted;
    }
}
