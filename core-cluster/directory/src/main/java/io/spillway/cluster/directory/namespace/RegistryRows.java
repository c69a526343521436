package io.spillway.cluster.directory.namespace;

import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

import io.spillway.cluster.api.event.MissedEvent;
import io.spillway.cluster.directory.SealedSite;
import io.spillway.cluster.directory.SealedTarget;
import io.spillway.cluster.directory.SealedWebhook;
import io.spillway.cluster.directory.command.Cbor;
import io.spillway.cluster.directory.sqlite.Database;
import io.spillway.cluster.directory.sqlite.Row;

/** Rows of the registry's tables. */
final class RegistryRows {
    private static final String LAST_CHARACTER = Character.toString(Character.MAX_CODE_POINT);

    private RegistryRows() {}

    static Optional<SealedTarget> findTarget(Database file, String name) {
        return file.queryFirst("SELECT name, secrets, value, crc FROM target WHERE name=?", RegistryRows::readTarget,
                name);
    }

    static List<SealedTarget> targets(Database file) {
        return file.queryAll("SELECT name, secrets, value, crc FROM target ORDER BY name", RegistryRows::readTarget);
    }

    private static SealedTarget readTarget(Row row) throws SQLException {
        row.startChecksum();
        row.text(1);
        row.number(2);
        byte[] value = row.bytes(3);
        row.verifyChecksum("target", 4);
        return Cbor.decode(value, SealedTarget.class);
    }

    static void put(Database file, SealedTarget target) {
        file.updateChecked("INSERT OR REPLACE INTO target VALUES (?,?,?,?)", target.name(), target.credentials().size(),
                Cbor.encode(target));
    }

    static Optional<SealedSite> findSitePairing(Database file) {
        return file.queryFirst("SELECT value, crc FROM site", row -> {
            row.startChecksum();
            byte[] value = row.bytes(1);
            row.verifyChecksum("site", 2);
            return Cbor.decode(value, SealedSite.class);
        });
    }

    static List<SealedWebhook> webhooks(Database file) {
        return file.queryAll("SELECT name, value, crc FROM webhook ORDER BY name", row -> {
            row.startChecksum();
            row.text(1);
            byte[] value = row.bytes(2);
            row.verifyChecksum("webhook", 3);
            return Cbor.decode(value, SealedWebhook.class);
        });
    }

    /** Returns the settings whose names have this prefix. */
    static Map<String, String> settings(Database file, String prefix) {
        Map<String, String> found = new TreeMap<>();
        file.queryAll("SELECT name, value, crc FROM setting WHERE name>=? AND name<?", RegistryRows::readSetting,
                prefix,
                prefix + LAST_CHARACTER).forEach(setting -> found.put(setting.getKey(), setting.getValue()));
        return found;
    }

    static Optional<String> findSetting(Database file, String name) {
        return file.queryFirst("SELECT name, value, crc FROM setting WHERE name=?", RegistryRows::readSetting, name)
                .map(Map.Entry::getValue);
    }

    private static Map.Entry<String, String> readSetting(Row row) throws SQLException {
        row.startChecksum();
        Map.Entry<String, String> setting = Map.entry(row.text(1), row.text(2));
        row.verifyChecksum("setting", 3);
        return setting;
    }

    static List<MissedEvent> missedEvents(Database file, String webhook) {
        return file.queryAll("SELECT value FROM missed WHERE webhook=? ORDER BY id DESC",
                row -> Cbor.decode(row.bytes(1), MissedEvent.class), webhook);
    }

    static List<String> settingNames(Database file, String prefix) {
        return file.queryAll("SELECT name FROM setting WHERE name>=? AND name<? ORDER BY name", row -> row.text(1),
                prefix,
                prefix + LAST_CHARACTER);
    }
}
