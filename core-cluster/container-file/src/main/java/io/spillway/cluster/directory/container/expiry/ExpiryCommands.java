package io.spillway.cluster.directory.container.expiry;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

import io.spillway.cluster.api.change.ChangeLog.Change;
import io.spillway.cluster.api.change.Origin;
import io.spillway.cluster.api.name.VersionId;
import io.spillway.cluster.api.object.Containers.Versioning;
import io.spillway.cluster.api.transition.Expiry.Due;
import io.spillway.cluster.api.transition.GarbageNote;
import io.spillway.cluster.api.transition.Intent;
import io.spillway.cluster.api.transition.TransitionState.Abandoned;
import io.spillway.cluster.api.transition.TransitionState.Planned;
import io.spillway.cluster.directory.Outcome;
import io.spillway.cluster.directory.StreamCommand.DropLeftBehind;
import io.spillway.cluster.directory.TieringCommand.BringBack;
import io.spillway.cluster.directory.TieringCommand.DropExpired;
import io.spillway.cluster.directory.TieringCommand.ExpireVersions;
import io.spillway.cluster.directory.TieringCommand.Expiring;
import io.spillway.cluster.directory.TieringCommand.RemoveExpired;
import io.spillway.cluster.directory.container.change.ChangeTable;
import io.spillway.cluster.directory.container.change.FollowerTable;
import io.spillway.cluster.directory.container.history.HistoryBatches;
import io.spillway.cluster.directory.container.history.HistoryLog;
import io.spillway.cluster.directory.container.intent.IntentTable;
import io.spillway.cluster.directory.container.location.GarbageTable;
import io.spillway.cluster.directory.container.policy.Exemptions;
import io.spillway.cluster.directory.container.transaction.Transaction;
import io.spillway.cluster.directory.container.version.ExpiredTable;
import io.spillway.cluster.directory.container.version.ExpiryBatchTable;
import io.spillway.cluster.directory.container.version.NoncurrentTable;
import io.spillway.cluster.directory.container.version.VersionRow;
import io.spillway.cluster.directory.container.version.VersionRow.RowTable;
import io.spillway.cluster.directory.container.version.VersionRow.RowTable.Kind;
import io.spillway.cluster.directory.container.version.VersionTable;
import io.spillway.cluster.directory.container.versioning.VersionRetirement;
import io.spillway.cluster.directory.container.versioning.VersionWriter;
import io.spillway.cluster.directory.sqlite.Database;

/** Expires versions by rule, restores them, and deletes them permanently once their recovery period has ended. */
public final class ExpiryCommands {
    /** The check that a version is still old enough to expire counts at most this many newer versions. */
    private static final long MAX_NEWER_VERSIONS_COUNTED = 1_000;

    private ExpiryCommands() {}

    /**
     * Expires the versions that are unchanged since their evaluation, as far as the expiry brake allows. Deciding in
     * log order prevents two runs from passing the brake together.
     */
    public static Outcome expire(Transaction tx, ExpireVersions command) {
        Optional<String> keeper = command.rule().keeper();
        if (keeper.isPresent() && FollowerTable.followers(tx.file()).stream()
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
            FollowerTable.freezeReplica(tx, keeper.get());
        }
        return new Outcome.Expired(expired, due.size() - expired);
    }

    private static void expire(Transaction tx, VersionRow version, VersionId marker, long batch,
            ExpireVersions command) {
        // A planned move is abandoned to save a useless upload. A move in progress continues.
        IntentTable.findLatestForVersion(tx.file(), version.version())
                .filter(intent -> intent.state() instanceof Planned
                        && !(intent.movement() instanceof Intent.Movement.Tier tier && tier.makesProtectionCopy()))
                .ifPresent(intent -> IntentTable.store(tx,
                        IntentTable.withState(intent, new Abandoned("the object expired by rule "
                                + command.rule().rule() + " of policy " + command.rule().policy()))));
        if (!version.isCurrent() || tx.header().versioning == Versioning.OFF) {
            VersionRetirement.moveToBatch(tx, version, batch, Kind.VERSION);
            ChangeTable.recordChange(tx, Change.Kind.DELETE, version);
            return;
        }
        VersionRetirement.supersede(tx, version.key(), Optional.of(version), gone -> {
            HistoryLog.logOverwrite(tx, gone);
            VersionRetirement.moveToBatch(tx, gone, batch, Kind.REPLACED);
        });
        VersionRow placed = VersionWriter.addDeleteMarker(tx, version.key(), marker);
        ChangeTable.recordChange(tx, Change.Kind.MARKER, placed, Optional.of(version));
        VersionWriter.insert(tx, placed.withSize(version.size()).inTable(new RowTable.Expired(batch, Kind.MARKER)));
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

    /**
     * Restores expired versions: delete markers first, then newest first, so that a key's newest version becomes
     * current.
     */
    public static Outcome restore(Transaction tx, BringBack command) {
        List<VersionRow> wanted = new ArrayList<>();
        for (VersionId version : command.versions()) {
            ExpiredTable.findVersionOrMarker(tx.file(), version)
                    .ifPresent(wanted::add);
        }
        wanted.sort(
                Comparator.comparing((VersionRow version) -> !ExpiredTable.expiredTableOf(version).representsMarker())
                        .thenComparing(Comparator.comparingLong((VersionRow each) -> each.value().stamp()).reversed()));
        List<VersionId> back = new ArrayList<>();
        for (VersionRow version : wanted) {
            if (ExpiredTable.expiredTableOf(version).representsMarker()
                    ? removeExpiryMarker(tx, version, command)
                    : restore(tx,
                            version, command)) {
                VersionWriter.delete(tx, version);
                VersionRetirement.uncountFromBrake(tx, version);
                back.add(version.version());
            }
        }
        return new Outcome.BroughtBack(back);
    }

    private static boolean restore(Transaction tx, VersionRow version, BringBack command) {
        Optional<VersionRow> current = VersionTable.findRow(tx.file(), version.key(), null);
        boolean taken = !version.value().named() && (current.filter(found -> !found.value().named()).isPresent()
                || NoncurrentTable.find(tx.file(), version.key(), VersionId.NULL).isPresent());
        if (taken) {
            return false;
        }
        VersionWriter.insert(tx, version.withExemption(tx, command.stays()).inTable(RowTable.FORMER));
        if (current.isEmpty() || current.get().value().stamp() < version.value().stamp()) {
            current.ifPresent(older -> VersionWriter.toggleCurrent(tx, older));
            VersionWriter.promoteLatest(tx, version.key());
        }
        ChangeTable.recordChange(tx, version.isMarker() ? Change.Kind.MARKER : Change.Kind.PUT, version);
        return true;
    }

    /** Removes the marker that the expiry has made, if it is still the latest of its key. */
    private static boolean removeExpiryMarker(Transaction tx, VersionRow noted, BringBack command) {
        Optional<VersionRow> latest = VersionTable.findRow(tx.file(), noted.key(), null).isPresent()
                ? Optional.empty()
                : NoncurrentTable.findNewest(tx.file(), noted.key()).filter(found -> found.version()
                        .equals(noted.version()));
        latest.ifPresent(marker -> {
            VersionWriter.delete(tx, marker);
            ChangeTable.recordChange(tx, Change.Kind.DELETE, marker);
            VersionWriter.promoteLatest(tx, marker.key());
            VersionTable.findRow(tx.file(), marker.key(), null).ifPresent(
                    object -> Exemptions.update(tx, object.withExemption(tx, command.stays())));
        });
        return latest.isPresent();
    }

    /** Permanently deletes expired versions. Delete markers stay, because they hide ordinary noncurrent versions. */
    public static Outcome drop(Transaction tx, DropExpired command) {
        for (VersionId id : command.versions()) {
            ExpiredTable.findExpiredByRule(tx.file(), id)
                    .ifPresent(version -> VersionRetirement.remove(tx, version, command.graces()));
        }
        return new Outcome.Done();
    }

    /**
     * Deletes divergent versions that an operator has discarded. A batch's garbage note is deleted with its last
     * version.
     */
    public static Outcome deleteDivergent(Transaction tx, DropLeftBehind command) {
        int locked = 0;
        for (VersionId id : command.versions()) {
            Optional<VersionRow> left = ExpiredTable.findDivergent(tx.file(), id);
            if (left.isPresent() && !command.taken() && left.get().value().lock().isInForce(tx)) {
                locked++;
                continue;
            }
            left.ifPresent(version -> {
                long batch = ExpiredTable.expiredTableOf(version).batch();
                VersionRetirement.remove(tx, version, command.graces());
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

    /** Makes all expired versions due for deletion, since nothing can be restored into a deleted bucket. */
    public static void makeAllDue(Transaction tx) {
        for (long batch : ExpiryBatchTable.batches(tx.file())) {
            GarbageTable.makeDue(tx, new GarbageNote.ExpiredVersions(batch, tx.instant()));
        }
    }

    /** Permanently deletes the rest of a batch whose recovery period has ended. */
    public static Outcome purgeBatch(Transaction tx, RemoveExpired command) {
        if (GarbageTable.exists(tx.file(), command.note()) && !HistoryBatches.retainIfNeeded(tx, command.note())) {
            for (VersionRow version : ExpiredTable.ofBatch(tx.file(), command.note())) {
                if (ExpiredTable.expiredTableOf(version).representsMarker()) {
                    VersionWriter.delete(tx, version);
                } else {
                    VersionRetirement.remove(tx, version, command.graces());
                }
            }
            ExpiryBatchTable.deleteBatch(tx, command.note());
            long _ = HistoryLog.trim(tx);
            GarbageTable.deleteNote(tx, command.note());
        }
        return new Outcome.Done();
    }
}
