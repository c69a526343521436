package io.spillway.cluster.directory.container.transaction;

import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.UUID;

import io.spillway.cluster.api.name.ClusterId;
import io.spillway.cluster.directory.Section.Epoch;
import io.spillway.cluster.directory.sqlite.Database;

/** The epochs of a container's change log, which tell the site that was primary at each position. */
public final class EpochTable {
    private EpochTable() {}

    /** Starts the first epoch, with the given site as primary. */
    static void firstEpoch(Database file, ClusterId site) {
        store(file, new Epoch(1, site, 1));
    }

    /** Starts a new epoch of the same site at the next position. */
    public static void nextEpoch(Database file, long lastChange) {
        Epoch last = epochs(file).lastEntry().getValue();
        store(file, new Epoch(last.number() + 1, last.site(), lastChange + 1));
    }

    private static void store(Database file, Epoch epoch) {
        file.updateChecked("INSERT INTO epoch VALUES (?,?,?,?)", epoch.number(), epoch.site().toString(),
                epoch.first());
    }

    /** Starts the given epoch, when the primary changes. */
    public static void nextEpoch(Database file, Epoch epoch) {
        store(file, epoch);
    }

    /** Replaces the epochs with those of the other site. */
    public static void replaceEpochs(Database file, List<Epoch> epochs) {
        file.update("DELETE FROM epoch");
        epochs.forEach(epoch -> store(file, epoch));
    }

    /** Returns the epochs, keyed by their first position. */
    public static NavigableMap<Long, Epoch> epochs(Database file) {
        NavigableMap<Long, Epoch> epochs = new TreeMap<>();
        allEpochs(file).forEach(epoch -> epochs.put(epoch.first(), epoch));
        return epochs;
    }

    public static List<Epoch> allEpochs(Database file) {
        return file.queryAll("SELECT number, site, first, crc FROM epoch ORDER BY number", row -> {
            row.startChecksum();
            Epoch epoch = new Epoch(row.number(1), new ClusterId(UUID.fromString(row.text(2))), row.number(3));
            row.verifyChecksum("epoch", 4);
            return epoch;
        });
    }
}
