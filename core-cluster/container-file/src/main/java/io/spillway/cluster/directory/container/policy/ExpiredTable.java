package io.spillway.cluster.directory.container.policy;

import java.sql.SQLException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Optional;

import io.spillway.cluster.api.change.ChangeLog.Change;
import io.spillway.cluster.api.change.Origin;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.name.VersionId;
import io.spillway.cluster.api.object.Containers.Versioning;
import io.spillway.cluster.api.transition.Expiry.Aside;
import io.spillway.cluster.api.transition.Expiry.Due;
import io.spillway.cluster.api.transition.Expiry.Expired;
import io.spillway.cluster.api.transition.Expiry.Position;
import io.spillway.cluster.api.transition.GarbageNote;
import io.spillway.cluster.api.transition.Intent;
import io.spillway.cluster.api.transition.TransitionState.Abandoned;
import io.spillway.cluster.api.transition.TransitionState.Planned;
import io.spillway.cluster.directory.ObjectVersion;
import io.spillway.cluster.directory.Outcome;
import io.spillway.cluster.directory.Section;
import io.spillway.cluster.directory.StreamCommand.DropLeftBehind;
import io.spillway.cluster.directory.TieringCommand.BringBack;
import io.spillway.cluster.directory.TieringCommand.DropExpired;
import io.spillway.cluster.directory.TieringCommand.ExpireVersions;
import io.spillway.cluster.directory.TieringCommand.Expiring;
import io.spillway.cluster.directory.TieringCommand.RemoveExpired;
import io.spillway.cluster.directory.container.Ids;
import io.spillway.cluster.directory.container.KeyRange;
import io.spillway.cluster.directory.container.Transaction;
import io.spillway.cluster.directory.container.history.HistoryBatches;
import io.spillway.cluster.directory.container.history.HistoryLog;
import io.spillway.cluster.directory.container.location.GarbageTable;
import io.spillway.cluster.directory.container.move.IntentCommands;
import io.spillway.cluster.directory.container.move.IntentTable;
import io.spillway.cluster.directory.container.site.ChangeTable;
import io.spillway.cluster.directory.container.site.Exemptions;
import io.spillway.cluster.directory.container.version.NoncurrentTable;
import io.spillway.cluster.directory.container.version.VersionRow;
import io.spillway.cluster.directory.container.version.VersionRow.RowTable;
import io.spillway.cluster.directory.container.version.VersionRow.RowTable.Kind;
import io.spillway.cluster.directory.container.version.VersionTable;
import io.spillway.cluster.directory.sqlite.Database;
import io.spillway.cluster.directory.sqlite.Row;

/**
 * Versions that rules have expired and that can still be restored. Only the row moves to this table; metachunks, packs
 * and moves are unaffected. For an object hidden by a delete marker, the row represents the marker.
 */
public final class ExpiredTable {
    private static final String COLUMNS = "v.key, v.version, v.size, v.created, v.last_read, v.stays,"
            + " v.touched, v.value,"
            + " v.batch, v.marked, v.crc";
    private static final String SELECT_ROW = "SELECT " + COLUMNS + " FROM expired v ";
    /** The check that a version is still old enough to expire counts at most this many newer versions. */
    private static final long MAX_NEWER_VERSIONS_COUNTED = 1_000;

    private ExpiredTable() {}

    static VersionRow read(Row row) throws SQLException {
        return VersionRow.read(row, ExpiredTable::readTrailingColumns);
    }

    private static RowTable readTrailingColumns(Row row) throws SQLException {
        RowTable shelf = new RowTable.Expired(row.number(9), Kind.values()[(int) row.number(10)]);
        row.verifyChecksum("expired", 11);
        return shelf;
    }

    /** A version that was set aside. */
    public static Optional<VersionRow> find(Database file, ObjectKey key, VersionId version) {
        return file.queryFirst(SELECT_ROW + "WHERE v.version=? AND v.key=? AND v.marked<>1", ExpiredTable::read,
                Ids.toBytes(version),
                key.utf8());
    }

    public static Optional<ObjectVersion> findVersionById(Database file, ObjectKey key, VersionId version) {
        return file.queryFirst(
                "SELECT " + COLUMNS + ", a.value FROM expired v LEFT JOIN attributes a ON a.version=v.version"
                        + " WHERE v.version=? AND v.key=? AND v.marked<>1",
                row -> {
                    VersionRow narrow = read(row);
                    return narrow.isMarker()
                            ? Optional.<ObjectVersion>empty()
                            : Optional.of(VersionTable.loadVersion(narrow, row, 12));
                }, Ids.toBytes(version), key.utf8()).flatMap(found -> found);
    }

    public static List<Expired> list(Database file, String prefix, Optional<Position> after, int limit) {
        return list(file, "NOT (e." + ExpiryBatchTable.IS_DIVERGENT + ") AND ", prefix, after, limit);
    }

    /** Lists the divergent versions that a failover set aside. */
    public static List<Expired> listDivergent(Database file, String prefix, Optional<Position> after, int limit) {
        return list(file, "e." + ExpiryBatchTable.IS_DIVERGENT + " AND ", prefix, after,
                limit);
    }

    private static List<Expired> list(Database file, String which, String prefix, Optional<Position> after,
            int limit) {
        byte[] low = Ids.utf8(prefix);
        byte[] high = Ids.prefixEnd(low).orElse(KeyRange.afterAllKeys());
        return file.queryAll("SELECT " + COLUMNS + ", e.time, e.until, e.policy, e.rule FROM expired v"
                + " JOIN expiry e ON e.id=v.batch WHERE " + which + "v.key>=? AND v.key<? AND (v.key, v.version)>(?,?)"
                // A marker alone hides nothing that could come back.
                + " AND (v.marked<>1 OR EXISTS (SELECT 1 FROM former m JOIN former f ON f.key=m.key AND f.stamp<m.stamp"
                + " WHERE m.version=v.version)"
                + " OR EXISTS (SELECT 1 FROM expired x WHERE x.key=v.key AND x.batch=v.batch AND x.marked<>1))"
                + " ORDER BY v.key, v.version LIMIT ?", row -> {
                    VersionRow version = read(row);
                    return new Expired(version.key(), version.version(), expiredTableOf(version).representsMarker(),
                            version.size(),
                            Instant.ofEpochMilli(row.number(12)), Instant.ofEpochMilli(row.number(13)), row.text(14),
                            row.text(15));
                }, low, high, after.map(last -> last.key().utf8()).orElse(low),
                after.map(last -> Ids.toBytes(last.version())).orElse(new byte[0]), limit);
    }

    /** Returns whether a failover has set aside this row, which {@link #find} has returned. */
    public static boolean isDivergent(Database file, VersionRow version) {
        return ExpiryBatchTable.isDivergent(file, expiredTableOf(version).batch());
    }

    private static RowTable.Expired expiredTableOf(VersionRow version) {
        return (RowTable.Expired) version.table();
    }

    /**
     * Expires the versions that are unchanged since their evaluation, as far as the expiry brake allows. Deciding in
     * log order prevents two runs from passing the brake together.
     */
    public static Outcome expire(Transaction tx, ExpireVersions command) {
        Optional<String> keeper = command.rule().keeper();
        if (keeper.isPresent() && ChangeTable.followers(tx.file()).stream()
                .anyMatch(follower -> follower.name().equals(keeper.get()))) {
            return new Outcome.Expired(0, 0);
        }
        List<VersionRow> due = new ArrayList<>();
        List<VersionId> markers = new ArrayList<>();
        for (Expiring each : command.versions()) {
            findIfUnchanged(tx, each.due()).ifPresent(version -> {
                due.add(version);
                markers.add(each.marker());
            });
        }
        ExpiryBrake brake = new ExpiryBrake(tx, command);
        Transaction by = tx.withOrigin(new Origin("policy " + command.rule().policy(), Origin.Way.RULE));
        long batch = 0;
        int expired = 0;
        while (expired < due.size() && brake.allowsExpiryOf(due.get(expired))) {
            batch = expired == 0 ? GarbageTable.noteExpired(tx, tx.timeAfter(command.kept())) : batch;
            expire(by, due.get(expired), markers.get(expired), batch, command);
            brake.countExpired(due.get(expired));
            expired++;
        }
        brake.store(batch, expired < due.size());
        if (expired > 0 && keeper.isPresent()) {
            ChangeTable.freezeReplica(tx, keeper.get());
        }
        return new Outcome.Expired(expired, due.size() - expired);
    }

    private static Optional<VersionRow> findIfUnchanged(Transaction tx, Due due) {
        Optional<VersionRow> current = VersionTable.findRow(tx.file(), due.key(), null);
        Optional<VersionRow> found = due.place() > 1
                ? NoncurrentTable.find(tx.file(), due.key(), due.version())
                        .filter(version -> hasEnoughNewerVersions(tx.file(), version, due.place(), current.isPresent()))
                : current.or(() -> NoncurrentTable.findSoleMarker(tx.file(), due.key()));
        return found.filter(version -> version.hasId(due.version()) || version.version().equals(due.version()))
                // A locked version may be hidden by a delete marker, as by a user's delete, but it stays.
                .filter(version -> !version.value().lock().isInForce(tx)
                        || version.isCurrent() && tx.header().versioning != Versioning.OFF)
                .filter(version -> Optional.ofNullable(version.touched()).map(Instant::ofEpochMilli)
                        .equals(due.touched()));
    }

    /** Returns whether a version still has as many newer versions as at its evaluation, counting up to a thousand. */
    private static boolean hasEnoughNewerVersions(Database file, VersionRow version, long place, boolean current) {
        long newer = Math.min(place - 1, MAX_NEWER_VERSIONS_COUNTED) - (current ? 1 : 0);
        return newer <= 0 || file.queryFirst("SELECT 1 FROM former WHERE key=? AND stamp>? LIMIT 1 OFFSET ?",
                row -> row.number(1), version.keyBytes(), version.value().stamp(), newer - 1).isPresent();
    }

    private static void expire(Transaction tx, VersionRow version, VersionId marker, long batch,
            ExpireVersions command) {
        // A planned move is abandoned to save a useless upload. A move in progress continues.
        IntentTable.findLatestForVersion(tx.file(), version.version())
                .filter(intent -> intent.state() instanceof Planned
                        && !(intent.movement() instanceof Intent.Movement.Tier tier && tier.makesProtectionCopy()))
                .ifPresent(intent -> IntentTable.store(tx,
                        IntentCommands.withState(intent, new Abandoned("the object expired by rule "
                                + command.rule().rule() + " of policy " + command.rule().policy()))));
        if (!version.isCurrent() || tx.header().versioning == Versioning.OFF) {
            setAside(tx, version, batch, Kind.VERSION);
            tx.recordChange(Change.Kind.DELETE, version);
            return;
        }
        NoncurrentTable.supersede(tx, version.key(), Optional.of(version), gone -> {
            HistoryLog.logOverwrite(tx, gone);
            setAside(tx, gone, batch, Kind.REPLACED);
        });
        VersionRow placed = NoncurrentTable.addDeleteMarker(tx, version.key(), marker);
        tx.recordChange(Change.Kind.MARKER, placed, Optional.of(version));
        placed.withSize(version.size()).inTable(new RowTable.Expired(batch, Kind.MARKER)).insert(tx);
    }

    private static void setAside(Transaction tx, VersionRow version, long batch, Kind kind) {
        version.delete(tx);
        version.inTable(new RowTable.Expired(batch, kind)).insert(tx);
    }

    /** Sets aside versions that the primary does not have, for an operator to resolve. */
    public static void setAsideDivergent(Transaction tx, List<VersionRow> versions) {
        setAsideDivergent(tx, versions.iterator());
    }

    /** Takes the versions one by one, so that a whole bucket need not fit in memory. Without any, it does nothing. */
    public static void setAsideDivergent(Transaction tx, Iterator<VersionRow> versions) {
        if (versions.hasNext()) {
            long batch = GarbageTable.noteExpired(tx, tx.timeAfter(Section.DIVERGENT_RETENTION));
            var sizes = new LongSummaryStatistics();
            versions.forEachRemaining(version -> {
                setAside(tx, version, batch, Kind.VERSION);
                sizes.accept(version.size());
            });
            ExpiryBatchTable.recordDivergentBatch(tx, batch, sizes);
        }
    }

    /**
     * Deletes divergent versions that an operator has discarded. A batch's garbage note is deleted with its last
     * version.
     */
    public static Outcome deleteDivergent(Transaction tx, DropLeftBehind command) {
        int locked = 0;
        for (VersionId id : command.versions()) {
            Optional<VersionRow> left = tx.file().queryFirst(
                    SELECT_ROW + "JOIN expiry e ON e.id=v.batch WHERE v.version=? AND e."
                            + ExpiryBatchTable.IS_DIVERGENT,
                    ExpiredTable::read, Ids.toBytes(id));
            if (left.isPresent() && !command.taken() && left.get().value().lock().isInForce(tx)) {
                locked++;
                continue;
            }
            left.ifPresent(version -> {
                long batch = expiredTableOf(version).batch();
                VersionTable.remove(tx, version, command.graces());
                ExpiryBatchTable.subtractVersion(tx, batch, /* current= */ false, version.size());
                if (tx.file().queryFirst("SELECT 1 FROM expired WHERE batch=? LIMIT 1", row -> true, batch)
                        .isEmpty()) {
                    ExpiryBatchTable.deleteBatch(tx, batch);
                    GarbageTable.deleteNote(tx, batch);
                }
            });
        }
        return new Outcome.Expired(command.versions().size() - locked, locked);
    }

    /** Permanently deletes expired versions. Delete markers stay, because they hide ordinary noncurrent versions. */
    public static Outcome drop(Transaction tx, DropExpired command) {
        for (VersionId id : command.versions()) {
            tx.file()
                    .queryFirst(
                            SELECT_ROW + "JOIN expiry e ON e.id=v.batch WHERE v.version=? AND v.marked<>1 AND NOT (e."
                                    + ExpiryBatchTable.IS_DIVERGENT + ")",
                            ExpiredTable::read, Ids.toBytes(id))
                    .ifPresent(version -> VersionTable.remove(tx, version, command.graces()));
        }
        return new Outcome.Done();
    }

    public static Aside totals(Database file) {
        return file.queryFirst("SELECT count(*), coalesce(sum(v.size),0) FROM expired v JOIN expiry e ON e.id=v.batch"
                + " WHERE v.marked<>1 AND NOT (e." + ExpiryBatchTable.IS_DIVERGENT + ")",
                row -> new Aside(row.number(1), row.number(2))).orElseThrow();
    }

    /** Restores a set-aside version as noncurrent, because the other site has it. */
    public static Optional<VersionRow> restoreAsNoncurrent(Transaction tx, ObjectKey key, VersionId version) {
        Optional<VersionRow> aside = find(tx.file(), key, version);
        aside.ifPresent(row -> {
            row.delete(tx);
            ExpiryBatchTable.subtractVersion(tx, expiredTableOf(row).batch(), /* current= */ false, row.size());
            HistoryBatches.subtractVersion(tx, expiredTableOf(row).batch(), row.size());
            row.inTable(RowTable.FORMER).insert(tx);
        });
        return aside.map(row -> row.inTable(RowTable.FORMER));
    }

    /** Makes all expired versions due for deletion, since nothing can be restored into a deleted bucket. */
    public static void makeAllDue(Transaction tx) {
        for (long batch : ExpiryBatchTable.batches(tx.file())) {
            GarbageTable.makeDue(tx, new GarbageNote.ExpiredVersions(batch, tx.instant()));
        }
    }

    /** Permanently deletes the rest of a batch whose recovery period has ended. */
    public static Outcome purgeBatch(Transaction tx, RemoveExpired command) {
        if (GarbageTable.exists(tx.file(), command.note()) && !HistoryBatches.retainIfNeeded(tx, command.note())) {
            for (VersionRow version : ofBatch(tx.file(), command.note())) {
                if (expiredTableOf(version).representsMarker()) {
                    version.delete(tx);
                } else {
                    VersionTable.remove(tx, version, command.graces());
                }
            }
            ExpiryBatchTable.deleteBatch(tx, command.note());
            long _ = HistoryLog.trim(tx);
            GarbageTable.deleteNote(tx, command.note());
        }
        return new Outcome.Done();
    }

    /**
     * Restores expired versions: delete markers first, then newest first, so that a key's newest version becomes
     * current.
     */
    public static Outcome restore(Transaction tx, BringBack command) {
        List<VersionRow> wanted = new ArrayList<>();
        for (VersionId version : command.versions()) {
            tx.file().queryFirst(SELECT_ROW + "WHERE v.version=?", ExpiredTable::read, Ids.toBytes(version))
                    .ifPresent(wanted::add);
        }
        wanted.sort(Comparator.comparing((VersionRow version) -> !expiredTableOf(version).representsMarker())
                .thenComparing(Comparator.comparingLong((VersionRow each) -> each.value().stamp()).reversed()));
        List<VersionId> back = new ArrayList<>();
        for (VersionRow version : wanted) {
            if (expiredTableOf(version).representsMarker()
                    ? removeExpiryMarker(tx, version, command)
                    : restore(tx,
                            version, command)) {
                version.delete(tx);
                uncountFromBrake(tx, version);
                back.add(version.version());
            }
        }
        return new Outcome.BroughtBack(back);
    }

    /** Removes a version from the expiry brake's counts. */
    private static void uncountFromBrake(Transaction tx, VersionRow version) {
        if (expiredTableOf(version).kind() != Kind.REPLACED) {
            ExpiryBatchTable.subtractVersion(tx, expiredTableOf(version).batch(),
                    expiredTableOf(version).representsMarker() || tx.header().versioning == Versioning.OFF,
                    version.size());
        }
    }

    /** Removes the marker that the expiry has made, if it is still the latest of its key. */
    private static boolean removeExpiryMarker(Transaction tx, VersionRow noted, BringBack command) {
        Optional<VersionRow> latest = VersionTable.findRow(tx.file(), noted.key(), null).isPresent()
                ? Optional.empty()
                : NoncurrentTable.findNewest(tx.file(), noted.key()).filter(found -> found.version()
                        .equals(noted.version()));
        latest.ifPresent(marker -> {
            marker.delete(tx);
            tx.recordChange(Change.Kind.DELETE, marker);
            NoncurrentTable.promoteLatest(tx, marker.key());
            VersionTable.findRow(tx.file(), marker.key(), null).ifPresent(
                    object -> Exemptions.update(tx, object.withExemption(tx, command.stays())));
        });
        return latest.isPresent();
    }

    private static boolean restore(Transaction tx, VersionRow version, BringBack command) {
        Optional<VersionRow> current = VersionTable.findRow(tx.file(), version.key(), null);
        boolean taken = !version.value().named() && (current.filter(found -> !found.value().named()).isPresent()
                || NoncurrentTable.find(tx.file(), version.key(), VersionId.NULL).isPresent());
        if (taken) {
            return false;
        }
        version.withExemption(tx, command.stays()).inTable(RowTable.FORMER).insert(tx);
        if (current.isEmpty() || current.get().value().stamp() < version.value().stamp()) {
            current.ifPresent(older -> NoncurrentTable.toggleCurrent(tx, older));
            NoncurrentTable.promoteLatest(tx, version.key());
        }
        tx.recordChange(version.isMarker() ? Change.Kind.MARKER : Change.Kind.PUT, version);
        return true;
    }

    public static List<VersionRow> ofBatch(Database file, long batch) {
        return file.queryAll(SELECT_ROW + "WHERE v.batch=?", ExpiredTable::read, batch);
    }

    /** Lists expired versions with keys from {@code low}, inclusive, to {@code high}, exclusive. */
    public static List<VersionRow> listKeyRange(Database file, byte[] low, byte[] high) {
        return file.queryAll(SELECT_ROW + "WHERE v.key>=? AND v.key<? AND v.marked<>1", ExpiredTable::read, low, high);
    }

    /** The versions of a key that rules have expired after a time. */
    public static List<VersionId> expiredAfter(Database file, byte[] key, long time) {
        return file.queryAll(
                "SELECT v.version FROM expired v JOIN expiry e ON e.id=v.batch WHERE v.key=? AND v.marked<>1"
                        + " AND e.time>? AND NOT (e." + ExpiryBatchTable.IS_DIVERGENT + ")",
                row -> Ids.toVersionId(row.bytes(1)),
                key,
                time);
    }

    /** Returns when a rule expired a version, if one did. */
    public static Optional<Long> timeOfExpiry(Database file, VersionRow version) {
        return version.table() instanceof RowTable.Expired(long batch, var _)
                ? file.queryFirst("SELECT time FROM expiry WHERE id=?", row -> row.number(1), batch)
                : Optional.empty();
    }

    /** Removes the row of a version that comes back. */
    public static void removeRestoredRow(Transaction tx, VersionRow version) {
        version.delete(tx);
        uncountFromBrake(tx, version);
        HistoryBatches.subtractVersion(tx, expiredTableOf(version).batch(), version.size());
    }

    /** Lists non-empty expired versions after an ID, in ID order. */
    public static List<VersionRow> listAfter(Database file, byte[] version, int limit) {
        return file.queryAll(SELECT_ROW + "WHERE v.version>? AND v.size>0 AND v.marked<>1 ORDER BY v.version LIMIT ?",
                ExpiredTable::read, version, limit);
    }
}
