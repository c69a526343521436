package io.spillway.cluster.directory.container.object;

import java.time.Instant;
import java.util.Optional;

import io.spillway.cluster.api.change.ChangeLog.Change;
import io.spillway.cluster.api.object.Ledger;
import io.spillway.cluster.api.object.ObjectLock;
import io.spillway.cluster.api.object.ObjectLock.Bypass;
import io.spillway.cluster.api.object.ObjectLock.LegalHold;
import io.spillway.cluster.api.object.ObjectLock.Retention;
import io.spillway.cluster.api.transition.Expiry;
import io.spillway.cluster.directory.ObjectCommand.LockObject;
import io.spillway.cluster.directory.Outcome;
import io.spillway.cluster.directory.Refusal;
import io.spillway.cluster.directory.TieringCommand;
import io.spillway.cluster.directory.container.change.ChangeTable;
import io.spillway.cluster.directory.container.setting.BucketVersioning;
import io.spillway.cluster.directory.container.transaction.Transaction;
import io.spillway.cluster.directory.container.version.VersionLock;
import io.spillway.cluster.directory.container.version.VersionRow;
import io.spillway.cluster.directory.container.version.VersionTable;

/** Changes the locks of versions: retention, legal holds, and the entries of the ledger of freed files. */
public final class LockCommands {
    private LockCommands() {}

    public static Outcome changeLock(Transaction tx, LockObject command) {
        if (tx.header().locking == null) {
            return new Outcome.Refused(new Refusal.NotLocking());
        }
        Optional<VersionRow> version = VersionTable.findRow(tx.file(), command.key(), command.version().orElse(null));
        if (version.filter(found -> !found.isMarker()).isEmpty()) {
            VersionTable.verifyAbsent(tx.file(), command.key().utf8());
            return new Outcome.Refused(
                    command.version().isPresent() ? new Refusal.NoSuchVersion() : new Refusal.NoSuchKey());
        }
        VersionLock before = version.get().value().lock();
        VersionLock after;
        switch (command.change()) {
            case ObjectLock.Change.Hold(LegalHold hold) -> {
                if (before.hasLegalHold() && hold == LegalHold.OFF && command.bypass() == Bypass.NONE) {
                    return new Outcome.Refused(new Refusal.Locked(
                            "it is under a legal hold, which only a key that may bypass governance takes away"));
                }
                after = new VersionLock(
                        new ObjectLock(before.terms().retention(), Optional.of(hold), before.terms().freed()),
                        before.ends());
            }
            case ObjectLock.Change.Retain(Optional<Retention> retention) -> {
                ObjectLock terms = new ObjectLock(retention, before.terms().hold(), before.terms().freed());
                Optional<Refusal> refusal = VersionLock.findRefusal(tx, terms)
                        .or(() -> before.refuseWeakening(tx, retention, command.bypass()));
                if (refusal.isPresent()) {
                    return new Outcome.Refused(refusal.get());
                }
                // With a clock set ahead, a later date must not shorten the remaining duration.
                long least = before.activeRetention(tx, command.bypass()).isPresent() ? before.ends() : Long.MIN_VALUE;
                after = new VersionLock(terms, Math.max(least, VersionLock.retentionEndInSafeTime(tx, retention)));
            }
        }
        version.get().withValue(tx, version.get().value().withLock(after)).update(tx);
        ChangeTable.recordChange(tx, Change.Kind.LOCK, version.get());
        return new Outcome.Done();
    }

    public static Outcome retainVersions(Transaction tx, TieringCommand.RetainVersions command) {
        if (tx.header().locking == null) {
            return new Outcome.Refused(new Refusal.NotLocking());
        }
        long locked = 0;
        for (Expiry.Retaining wanted : command.versions()) {
            Retention retention = wanted.retention();
            Optional<VersionRow> version = VersionTable.findRow(tx.file(), wanted.key(), wanted.version())
                    .filter(row -> !row.isMarker() && retention.until().toEpochMilli() > tx.clock()
                            && Optional.ofNullable(row.touched()).equals(wanted.touched().map(Instant::toEpochMilli))
                            && row.value().lock().activeRetention(tx, Bypass.NONE).map(retention::covers).orElse(true));
            if (version.isPresent()) {
                VersionRow row = version.get();
                row.withValue(tx, row.value().withLock(
                        row.value().lock().withStricterTerms(tx,
                                new ObjectLock(Optional.of(retention), Optional.empty()))))
                        .update(tx);
                ChangeTable.recordChange(tx, Change.Kind.LOCK, row);
                locked++;
            }
        }
        return new Outcome.Moved(locked);
    }

    public static Outcome updateLedger(Transaction tx, TieringCommand.UpdateLedger command) {
        if (command.changes().stream().anyMatch(change -> change.entry().isPresent())) {
            BucketVersioning.keepVersions(tx);
        }
        long applied = 0;
        for (Ledger.Change change : command.changes()) {
            VersionRow row = VersionTable.findRow(tx.file(), change.key(), change.version())
                    .filter(found -> !found.isMarker()).orElse(null);
            if (row == null) {
                continue;
            }
            VersionLock lock = row.value().lock();
            if (lock.terms().freed().equals(change.entry())) {
                applied++;
            } else if (lock.terms().freed().equals(change.expected())) {
                row.withValue(tx, row.value().withLock(lock.withLedgerEntry(change.entry()))).update(tx);
                ChangeTable.recordChange(tx, Change.Kind.LOCK, row);
                applied++;
            }
        }
        return new Outcome.Moved(applied);
    }
}
