package io.spillway.cluster.directory.namespace;

import java.sql.SQLException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.registry.PolicyRecords;
import io.spillway.cluster.api.registry.PolicyRecords.LifecyclePause;
import io.spillway.cluster.api.registry.PolicyRecords.PolicyRecord;
import io.spillway.cluster.api.registry.PolicyRunRecord;
import io.spillway.cluster.directory.command.Cbor;
import io.spillway.cluster.directory.sqlite.Database;
import io.spillway.cluster.directory.sqlite.Row;

/** The stored policies, their runs, and the pauses of S3 lifecycles. */
public final class PolicyRows {
    private static final String SELECT_POLICY = "SELECT name, number, registered, text, crc FROM policy ";

    private final NamespaceFile namespace;

    public PolicyRows(NamespaceFile namespace) {
        this.namespace = namespace;
    }

    public List<PolicyRecord> inForce() {
        return namespace.read(file -> file.queryAll(
                SELECT_POLICY + "WHERE (name, number) IN (SELECT name, number FROM policy_in_force) ORDER BY name",
                PolicyRows::readPolicy));
    }

    /** When a policy runs; empty if it is not in force. */
    public Optional<PolicyRecords.Timing> timing(String policy) {
        return namespace.read(file -> file.queryFirst("SELECT paused, counted FROM policy_in_force WHERE name=?",
                row -> new PolicyRecords.Timing(Optional.ofNullable(row.numberOrNull(1)).map(Instant::ofEpochMilli),
                        Instant.ofEpochMilli(row.number(2))),
                policy));
    }

    /** Returns the lifecycle pauses, widest scope first. */
    public List<LifecyclePause> lifecyclePauses() {
        return namespace.read(
                file -> file.queryAll(
                        "SELECT account, container, since FROM lifecycle_pause ORDER BY container, account",
                        row -> new LifecyclePause(
                                Optional.of(row.text(1)).filter(name -> !name.isEmpty()).map(AccountName::new),
                                Optional.of(row.text(2)).filter(ref -> !ref.isEmpty()).map(ContainerRef::new),
                                Instant.ofEpochMilli(row.number(3)))));
    }

    /** Returns a policy's runs, newest first. */
    public List<PolicyRunRecord> runs(String policy) {
        return namespace
                .read(file -> file.queryAll("SELECT value FROM policy_run WHERE name=? ORDER BY number DESC LIMIT ?",
                        PolicyRows::run,
                        policy, PolicyRecords.RUNS_KEPT));
    }

    /** The unfinished runs of all policies. */
    public List<PolicyRunRecord> openRuns() {
        return namespace.read(
                file -> file.queryAll("SELECT value FROM policy_run WHERE open=1 ORDER BY name, number",
                        PolicyRows::run));
    }

    public Optional<PolicyRecord> find(String policy, long number) {
        return namespace
                .read(file -> file.queryFirst(SELECT_POLICY + "WHERE name=? AND number=?", PolicyRows::readPolicy,
                        policy,
                        number));
    }

    static Optional<PolicyRecord> findNewestVersion(Database file, String policy) {
        return file.queryFirst(SELECT_POLICY + "WHERE name=? ORDER BY number DESC LIMIT 1", PolicyRows::readPolicy,
                policy);
    }

    static void insert(Database file, PolicyRecord policy) {
        file.updateChecked("INSERT INTO policy VALUES (?,?,?,?,?)", policy.policy(),
                policy.number(), policy.registered().toEpochMilli(), policy.text());
    }

    /** A policy that is in force already keeps its timing: otherwise one that is changed every day would never run. */
    static void putInForce(Database file, PolicyRecord policy, long now) {
        file.update("""
                INSERT INTO policy_in_force VALUES (?,?,NULL,?)
                ON CONFLICT (name) DO UPDATE SET number=excluded.number""", policy.policy(), policy.number(), now);
    }

    private static PolicyRecord readPolicy(Row row) throws SQLException {
        row.startChecksum();
        String name = row.text(1);
        long number = row.number(2);
        long registered = row.number(3);
        String text = row.text(4);
        row.verifyChecksum("policy", 5);
        return new PolicyRecord(name, number, text, Instant.ofEpochMilli(registered));
    }

    private static PolicyRunRecord run(Row row) throws SQLException {
        return Cbor.decode(row.bytes(1), PolicyRunRecord.class);
    }
}
