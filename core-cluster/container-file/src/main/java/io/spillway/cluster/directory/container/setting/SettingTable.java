package io.spillway.cluster.directory.container.setting;

import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

import io.spillway.cluster.api.registry.ContainerDocuments;
import io.spillway.cluster.directory.FileCommand;
import io.spillway.cluster.directory.Outcome;
import io.spillway.cluster.directory.Refusal;
import io.spillway.cluster.directory.container.change.ChangeTable;
import io.spillway.cluster.directory.container.transaction.Transaction;
import io.spillway.cluster.directory.sqlite.Database;

/** The container's settings documents, one of each kind.  */
public final class SettingTable {
    private SettingTable() {}

    public static Map<String, String> load(Database file) {
        Map<String, String> documents = new TreeMap<>();
        file.queryAll("SELECT kind, document, crc FROM setting", row -> {
            row.startChecksum();
            Map.Entry<String, String> setting = Map.entry(row.text(1), row.text(2));
            row.verifyChecksum("setting", 3);
            return setting;
        }).forEach(setting -> documents.put(setting.getKey(), setting.getValue()));
        return documents;
    }

    public static Outcome store(Transaction tx, FileCommand.SetDocument command) {
        put(tx, command.kind(), command.document());
        return finish(tx);
    }

    public static Outcome swap(Transaction tx, FileCommand.SwapDocuments command) {
        if (!FileCommand.SwapDocuments.digest(load(tx.file())).equals(command.expected())) {
            return new Outcome.Refused(new Refusal.ConditionFailed());
        }
        command.changes().forEach((kind, text) -> put(tx, kind, Optional.of(text).filter(_ -> !text.isEmpty())));
        return finish(tx);
    }

    static void put(Transaction tx, String kind, Optional<String> document) {
        tx.header().newDocuments = true;
        tx.file().update("DELETE FROM setting WHERE kind=?", kind);
        document.ifPresent(text -> insert(tx, kind, text));
    }

    private static Outcome finish(Transaction tx) {
        int bytes = tx.file()
                .queryFirst("SELECT coalesce(sum(octet_length(kind) + octet_length(document)), 0) FROM setting",
                        row -> row.integer(1))
                .orElse(0);
        if (bytes > ContainerDocuments.MAX_TOTAL_BYTES) {
            return new Outcome.Refused(new Refusal.TooLarge(bytes, ContainerDocuments.MAX_TOTAL_BYTES));
        }
        ChangeTable.recordSettings(tx);
        return new Outcome.Done();
    }

    /** Replaces the documents with the other site's. */
    public static void replace(Transaction tx, Map<String, String> documents) {
        tx.header().newDocuments = true;
        tx.file().update("DELETE FROM setting");
        new TreeMap<>(documents).forEach((kind, document) -> insert(tx, kind, document));
    }

    private static void insert(Transaction tx, String kind, String document) {
        tx.file().updateChecked("INSERT INTO setting VALUES (?,?,?)", kind, document);
    }
}
