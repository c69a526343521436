package io.spillway.cluster.directory.container.setting;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

import io.spillway.cluster.api.object.Tags;
import io.spillway.cluster.directory.Outcome;
import io.spillway.cluster.directory.container.change.ChangeTable;
import io.spillway.cluster.directory.container.transaction.Transaction;
import io.spillway.cluster.directory.sqlite.Database;

/** The container's tags. An object's tags are stored in its version's row. */
public final class TagTable {
    private TagTable() {}

    public static Tags load(Database file) {
        List<Map.Entry<String, String>> rows = file.queryAll("SELECT key, value, crc FROM tag", row -> {
            row.startChecksum();
            Map.Entry<String, String> tag = Map.entry(row.text(1), row.text(2));
            row.verifyChecksum("tag", 3);
            return tag;
        });
        Map<String, String> pairs = new HashMap<>();
        rows.forEach(tag -> pairs.put(tag.getKey(), tag.getValue()));
        return new Tags(pairs);
    }

    public static Outcome store(Transaction tx, Tags tags) {
        replace(tx, tags);
        ChangeTable.recordSettings(tx);
        return new Outcome.Done();
    }

    public static void replace(Transaction tx, Tags tags) {
        tx.file().update("DELETE FROM tag");
        tags.pairs().forEach((key, value) -> tx.file().updateChecked("INSERT INTO tag VALUES (?,?,?)", key, value));
    }
}
