package io.spillway.cluster.directory.container.setting;

import java.util.Optional;

import io.spillway.cluster.api.object.Containers.StoredLifecycle;
import io.spillway.cluster.directory.Outcome;
import io.spillway.cluster.directory.container.change.ChangeTable;
import io.spillway.cluster.directory.container.transaction.Transaction;
import io.spillway.cluster.directory.sqlite.Database;
import io.spillway.policy.lifecycle.Lifecycle.SmallObjects;

/** The container's lifecycle configuration: one row, or none. */
public final class LifecycleTable {
    private LifecycleTable() {}

    public static Optional<StoredLifecycle> find(Database file) {
        return file.queryFirst("SELECT change, document, small, crc FROM lifecycle", row -> {
            row.startChecksum();
            long change = row.number(1);
            var lifecycle = new StoredLifecycle(row.text(2), SmallObjects.valueOf(row.text(3)), change);
            row.verifyChecksum("lifecycle", 4);
            return lifecycle;
        });
    }

    public static boolean isSet(Database file) {
        return file.queryFirst("SELECT 1 FROM lifecycle", _ -> true).orElse(false);
    }

    public static Outcome store(Transaction tx, Optional<StoredLifecycle> lifecycle) {
        ChangeTable.recordSettings(tx);
        replace(tx, lifecycle.map(stored -> new StoredLifecycle(stored.document(), stored.smallObjects(),
                tx.header().lastChange)));
        return new Outcome.Done();
    }

    public static void replace(Transaction tx, Optional<StoredLifecycle> lifecycle) {
        tx.header().newLifecycle = true;
        tx.file().update("DELETE FROM lifecycle");
        lifecycle.ifPresent(stored -> tx.file().updateChecked("INSERT INTO lifecycle VALUES (?,?,?,?)",
                stored.change(), stored.document(), stored.smallObjects().name()));
    }
}
