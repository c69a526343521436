package io.spillway.cluster.directory.namespace;

import java.sql.SQLException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.event.MissedEvent;
import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.registry.PolicyRecords;
import io.spillway.cluster.api.registry.PolicyRecords.LifecyclePause;
import io.spillway.cluster.api.registry.PolicyRecords.PolicyRecord;
import io.spillway.cluster.api.registry.PolicyRunRecord;
import io.spillway.cluster.directory.SealedSite;
import io.spillway.cluster.directory.SealedTarget;
import io.spillway.cluster.directory.SealedWebhook;
import io.spillway.cluster.directory.command.Cbor;
import io.spillway.cluster.directory.sqlite.Database;
import io.spillway.cluster.directory.sqlite.Row;

/** Rows of the registry's tables. */
final class RegistryRows {
    private static final String LAST_CHARACTER = Character.toString(Character.MAX_CODE_POINT);
    private static final String POLICY = "SELECT name, number, registered, text, crc FROM policy ";

    private RegistryRows() {}

    static Optional<SealedTarget> target(Database file, String name) {
        return file.one("SELECT name, secrets, value, crc FROM target WHERE name=?", RegistryRows::target, name);
    }

    static List<SealedTarget> targets(Database file) {
        return file.all("SELECT name, secrets, value, crc FROM target ORDER BY name", RegistryRows::target);
    }

    private static SealedTarget target(Row row) throws SQLException {
        row.begin();
        row.text(1);
        row.number(2);
        byte[] value = row.bytes(3);
        row.require("target", 4);
        return Cbor.decode(value, SealedTarget.class);
    }

    static void put(Database file, SealedTarget target) {
        file.updateChecked("INSERT OR REPLACE INTO target VALUES (?,?,?,?)", target.name(), target.credentials().size(),
                Cbor.encode(target));
    }

    static Optional<SealedSite> site(Database file) {
        return file.one("SELECT value, crc FROM site", row -> {
            row.begin();
            byte[] value = row.bytes(1);
            row.require("site", 2);
            return Cbor.decode(value, SealedSite.class);
        });
    }

    static List<SealedWebhook> webhooks(Database file) {
        return file.all("SELECT name, value, crc FROM webhook ORDER BY name", row -> {
            row.begin();
            row.text(1);
            byte[] value = row.bytes(2);
            row.require("webhook", 3);
            return Cbor.decode(value, SealedWebhook.class);
        });
    }

    /** Those whose names begin so. */
    static Map<String, String> settings(Database file, String prefix) {
        Map<String, String> found = new TreeMap<>();
        file.all("SELECT name, value, crc FROM setting WHERE name>=? AND name<?", RegistryRows::setting, prefix,
                prefix + LAST_CHARACTER).forEach(setting -> found.put(setting.getKey(), setting.getValue()));
        return found;
    }

    static Optional<String> findSetting(Database file, String name) {
        return file.one("SELECT name, value, crc FROM setting WHERE name=?", RegistryRows::setting, name)
                .map(Map.Entry::getValue);
    }

    private static Map.Entry<String, String> setting(Row row) throws SQLException {
        row.begin();
        Map.Entry<String, String> setting = Map.entry(row.text(1), row.text(2));
        row.require("setting", 3);
        return setting;
    }

    static List<MissedEvent> missed(Database file, String webhook) {
        return file.all("SELECT value FROM missed WHERE webhook=? ORDER BY id DESC",
                row -> Cbor.decode(row.bytes(1), MissedEvent.class), webhook);
    }

    static Optional<PolicyRecord> newest(Database file, String policy) {
        return file.one(POLICY + "WHERE name=? ORDER BY number DESC LIMIT 1", RegistryRows::policy, policy);
    }

    static List<PolicyRecord> inForce(Database file) {
        return file.all(POLICY + "WHERE (name, number) IN (SELECT name, number FROM policy_in_force) ORDER BY name",
                RegistryRows::policy);
    }

    /** A policy that is in force already keeps its timing: otherwise one that is changed every day would never run. */
    static void putInForce(Database file, PolicyRecord policy, long now) {
        file.update("""
                INSERT INTO policy_in_force VALUES (?,?,NULL,?)
                ON CONFLICT (name) DO UPDATE SET number=excluded.number""", policy.policy(), policy.number(), now);
    }

    static Optional<PolicyRecords.Timing> timing(Database file, String policy) {
        return file.one("SELECT paused, counted FROM policy_in_force WHERE name=?",
                row -> new PolicyRecords.Timing(Optional.ofNullable(row.numberOrNull(1)).map(Instant::ofEpochMilli),
                        Instant.ofEpochMilli(row.number(2))),
                policy);
    }

    static List<LifecyclePause> lifecyclePauses(Database file) {
        return file.all("SELECT account, container, since FROM lifecycle_pause ORDER BY container, account",
                row -> new LifecyclePause(
                        Optional.of(row.text(1)).filter(name -> !name.isEmpty()).map(AccountName::new),
                        Optional.of(row.text(2)).filter(ref -> !ref.isEmpty()).map(ContainerRef::new),
                        Instant.ofEpochMilli(row.number(3))));
    }

    static List<PolicyRunRecord> runs(Database file, String policy) {
        return file.all("SELECT value FROM policy_run WHERE name=? ORDER BY number DESC LIMIT ?", RegistryRows::run,
                policy, PolicyRecords.RUNS_KEPT);
    }

    static List<PolicyRunRecord> openRuns(Database file) {
        return file.all("SELECT value FROM policy_run WHERE open=1 ORDER BY name, number", RegistryRows::run);
    }

    private static PolicyRunRecord run(Row row) throws SQLException {
        return Cbor.decode(row.bytes(1), PolicyRunRecord.class);
    }

    static Optional<PolicyRecord> policy(Database file, String policy, long number) {
        return file.one(POLICY + "WHERE name=? AND number=?", RegistryRows::policy, policy, number);
    }

    private static PolicyRecord policy(Row row) throws SQLException {
        row.begin();
        String name = row.text(1);
        long number = row.number(2);
        long registered = row.number(3);
        String text = row.text(4);
        row.require("policy", 5);
        return new PolicyRecord(name, number, text, Instant.ofEpochMilli(registered));
    }

    static void insert(Database file, PolicyRecord policy) {
        file.updateChecked("INSERT INTO policy VALUES (?,?,?,?,?)", policy.policy(),
                policy.number(), policy.registered().toEpochMilli(), policy.text());
    }

    static List<String> settingNames(Database file, String prefix) {
        return file.all("SELECT name FROM setting WHERE name>=? AND name<? ORDER BY name", row -> row.text(1), prefix,
                prefix + LAST_CHARACTER);
    }
}
