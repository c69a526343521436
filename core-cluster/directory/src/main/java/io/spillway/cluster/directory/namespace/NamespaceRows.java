package io.spillway.cluster.directory.namespace;

import java.sql.SQLException;
import java.time.Instant;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

import io.spillway.cluster.api.account.AccessKeyRegister.KeyEntry;
import io.spillway.cluster.api.account.BucketUsage;
import io.spillway.cluster.api.account.Limit;
import io.spillway.cluster.api.account.Usage;
import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.name.StoragePolicyName;
import io.spillway.cluster.api.object.KeyRights;
import io.spillway.cluster.directory.ContainerEntries.ContainerEntry;
import io.spillway.cluster.directory.NamespaceCommand.Count;
import io.spillway.cluster.directory.SealedSecret;
import io.spillway.cluster.directory.sqlite.DamagedRowException;
import io.spillway.cluster.directory.sqlite.Database;
import io.spillway.cluster.directory.sqlite.Row;

/** Rows of the namespace's tables. */
final class NamespaceRows {
    private static final String SELECT_ENTRY = "SELECT ref, account, name, incarnation, created, policy, state,"
            + " crc FROM meta1 ";
    private static final String SELECT_KEY = """
            SELECT id, account, secret, access, container, prefix, created, expires, stopped, crc FROM access_key
            """;

    private NamespaceRows() {}

    private static ContainerEntry readEntry(Row row) throws SQLException {
        row.startChecksum();
        String ref = row.text(1);
        String account = row.text(2);
        String name = row.text(3);
        long incarnation = row.number(4);
        long created = row.number(5);
        Optional<String> policy = Optional.ofNullable(row.textOrNull(6));
        String state = row.text(7);
        try {
            row.verifyChecksum("meta1", 8);
        } catch (DamagedRowException e) {
            throw new DamagedRowException("the entry of bucket " + name + " cannot be used: " + e.getMessage());
        }
        return new ContainerEntry(new ContainerRef(ref), new AccountName(account), new ContainerName(name), incarnation,
                Instant.ofEpochMilli(created), policy.map(StoragePolicyName::new), ContainerEntry.State.valueOf(state));
    }

    static void insert(Database file, ContainerEntry entry) {
        store(file, "INSERT INTO meta1 VALUES (?,?,?,?,?,?,?,?)", entry, entry.state());
    }

    static void updateState(Database file, ContainerEntry entry, ContainerEntry.State next) {
        store(file, "UPDATE meta1 SET state=?7, crc=?8 WHERE ref=?1", entry, next);
    }

    private static void store(Database file, String statement, ContainerEntry entry, ContainerEntry.State state) {
        file.updateChecked(statement, entry.ref().value(), entry.account().value(), entry.name().value(),
                entry.incarnation(), entry.created().toEpochMilli(),
                entry.storagePolicy().isPresent() ? entry.storagePolicy().get().value() : null, state.name());
    }

    /** Returns a query's intact rows. Damaged rows are reported and skipped, so that they do not block the others. */
    private static <T> List<T> readIntactRows(Database file, Consumer<DamagedRowException> damage, String query,
            Row.Reader<T> reader, Object... values) {
        return file.queryAll(query, row -> {
            try {
                return Optional.of(reader.read(row));
            } catch (DamagedRowException e) {
                damage.accept(e);
                return Optional.<T>empty();
            }
        }, values).stream().flatMap(Optional::stream).toList();
    }

    static List<ContainerEntry> listAllContainers(Database file) {
        return file.queryAll(SELECT_ENTRY + "ORDER BY ref", NamespaceRows::readEntry);
    }

    /** Finds the creating, active or closing container with this name. */
    static Optional<ContainerEntry> byName(Database file, ContainerName name) {
        return file.queryFirst(SELECT_ENTRY + "WHERE name=? AND state<>'DRAINING'", NamespaceRows::readEntry,
                name.value());
    }

    static Optional<ContainerEntry> byRef(Database file, ContainerRef ref) {
        return file.queryFirst(SELECT_ENTRY + "WHERE ref=?", NamespaceRows::readEntry, ref.value());
    }

    static List<ContainerEntry> containersOf(Database file, Consumer<DamagedRowException> damage, AccountName account) {
        return readIntactRows(file, damage, SELECT_ENTRY
                + "WHERE account=? AND state IN ('ACTIVE','CLOSING') ORDER BY name",
                NamespaceRows::readEntry, account.value());
    }

    static List<ContainerEntry> listActiveContainers(Database file, Consumer<DamagedRowException> damage, String after,
            int limit) {
        return readIntactRows(file, damage,
                SELECT_ENTRY + "WHERE name>? AND state<>'DRAINING' AND state='ACTIVE' ORDER BY name LIMIT ?",
                NamespaceRows::readEntry, after, limit);
    }

    static List<ContainerRef> activeRefs(Database file, String after, int limit) {
        return file.queryAll("SELECT ref FROM meta1 WHERE ref>? AND state='ACTIVE' ORDER BY ref LIMIT ?",
                row -> new ContainerRef(row.text(1)), after, limit);
    }

    /** Lists the containers that are being created or deleted. */
    static List<ContainerEntry> listInactiveContainers(Database file, Consumer<DamagedRowException> damage,
            String after,
            int limit) {
        return readIntactRows(file, damage, SELECT_ENTRY + "WHERE state<>'ACTIVE' AND ref>? ORDER BY ref LIMIT ?",
                NamespaceRows::readEntry,
                after,
                limit);
    }

    /** Returns each bucket's usage, ordered by account and name. */
    static List<BucketUsage> listBucketUsage(Database file) {
        return file.queryAll("""
                SELECT m.account, m.name, coalesce(u.objects, 0), coalesce(u.bytes, 0), coalesce(u.former, 0),
                  coalesce(u.former_bytes, 0)
                FROM meta1 m LEFT JOIN usage u ON u.ref=m.ref WHERE m.state IN ('ACTIVE','CLOSING')
                ORDER BY m.account, m.name""",
                row -> new BucketUsage(new AccountName(row.text(1)), new ContainerName(row.text(2)),
                        new Usage(row.number(3), row.number(4), row.number(5), row.number(6))));
    }

    static void storeUsage(Database file, Count count) {
        file.update(
                """
                        INSERT INTO usage (ref, account, objects, bytes, former, former_bytes) VALUES (?,?,?,?,?,?)
                        ON CONFLICT (ref) DO UPDATE SET objects=excluded.objects, bytes=excluded.bytes,
                          former=excluded.former, former_bytes=excluded.former_bytes""",
                count.container().value(), count.account().value(), count.usage().objects(),
                count.usage().bytes(), count.usage().former(), count.usage().formerBytes());
        count.uploads().ifPresent(open -> file.update(
                "UPDATE usage SET uploads=?1, part_bytes=?2 WHERE ref=?3 AND (uploads, part_bytes)<>(?1,?2)",
                open.count(),
                open.bytes(), count.container().value()));
    }

    static List<NamespaceFile.SealedKey> listAccessKeys(Database file, Consumer<DamagedRowException> damage) {
        return readIntactRows(file, damage, SELECT_KEY + "ORDER BY account, id", NamespaceRows::readAccessKey);
    }

    static Optional<NamespaceFile.SealedKey> findAccessKey(Database file, String id) {
        return file.queryFirst(SELECT_KEY + "WHERE id=?", NamespaceRows::readAccessKey, id);
    }

    private static NamespaceFile.SealedKey readAccessKey(Row row) throws SQLException {
        row.startChecksum();
        String id = row.text(1);
        String account = row.text(2);
        byte[] secret = row.bytes(3);
        String access = row.text(4);
        Optional<String> container = Optional.ofNullable(row.textOrNull(5));
        String prefix = row.text(6);
        long created = row.number(7);
        Optional<Long> expires = Optional.ofNullable(row.numberOrNull(8));
        Optional<Long> stopped = Optional.ofNullable(row.numberOrNull(9));
        try {
            row.verifyChecksum("access_key", 10);
        } catch (DamagedRowException e) {
            throw new DamagedRowException("access key " + id
                    + " is no longer accepted; create a new key for its owner: "
                    + e.getMessage());
        }
        return new NamespaceFile.SealedKey(new KeyEntry(id, new AccountName(account),
                new KeyRights(KeyRights.Access.valueOf(access), container.map(ContainerName::new), prefix),
                Instant.ofEpochMilli(created), expires.map(Instant::ofEpochMilli), stopped.map(Instant::ofEpochMilli)),
                new SealedSecret(secret));
    }

    static void storeKey(Database file, KeyEntry key, SealedSecret secret) {
        KeyRights rights = key.rights();
        file.updateChecked("REPLACE INTO access_key VALUES (?,?,?,?,?,?,?,?,?,?)", key.id(), key.account().value(),
                secret.bytes(), rights.access().name(),
                rights.container().isPresent() ? rights.container().get().value() : null, rights.prefix(),
                key.created().toEpochMilli(), key.expires().isPresent() ? key.expires().get().toEpochMilli() : null,
                key.stopped().isPresent() ? key.stopped().get().toEpochMilli() : null);
    }

    static Map<Limit, Long> limits(Database file, AccountName account) {
        Map<Limit, Long> limits = new EnumMap<>(Limit.class);
        file.queryAll("SELECT kind, most FROM account_limit WHERE account=?",
                row -> Map.entry(Limit.valueOf(row.text(1)), row.number(2)), account.value())
                .forEach(limit -> limits.put(limit.getKey(), limit.getValue()));
        return limits;
    }
}
