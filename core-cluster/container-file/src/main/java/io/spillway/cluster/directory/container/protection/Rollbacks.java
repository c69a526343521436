package io.spillway.cluster.directory.container.protection;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

import io.spillway.cluster.api.change.ChangeLog.Change;
import io.spillway.cluster.api.change.Origin;
import io.spillway.cluster.api.history.History;
import io.spillway.cluster.api.history.History.Action;
import io.spillway.cluster.api.history.History.Step;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.name.VersionId;
import io.spillway.cluster.api.object.Containers.Versioning;
import io.spillway.cluster.api.transition.Expiry;
import io.spillway.cluster.api.transition.Intent.Cause;
import io.spillway.cluster.api.transition.TransitionState;
import io.spillway.cluster.directory.HistoryCommand;
import io.spillway.cluster.directory.Outcome;
import io.spillway.cluster.directory.Refusal;
import io.spillway.cluster.directory.container.change.ChangeTable;
import io.spillway.cluster.directory.container.history.HistoryActivity;
import io.spillway.cluster.directory.container.history.HistoryLog;
import io.spillway.cluster.directory.container.history.HistoryNotes;
import io.spillway.cluster.directory.container.history.HistoryTable;
import io.spillway.cluster.directory.container.history.VersionGaps;
import io.spillway.cluster.directory.container.intent.IntentTable;
import io.spillway.cluster.directory.container.transaction.ProtectionRow;
import io.spillway.cluster.directory.container.transaction.ReplayRule;
import io.spillway.cluster.directory.container.transaction.Transaction;
import io.spillway.cluster.directory.container.version.ExpiryBatchTable;
import io.spillway.cluster.directory.container.version.RenameTable;
import io.spillway.cluster.directory.container.version.VersionRow;
import io.spillway.cluster.directory.container.version.VersionRow.RowTable;
import io.spillway.cluster.directory.container.version.VersionTable;
import io.spillway.cluster.directory.container.versioning.VersionRetirement;
import io.spillway.cluster.directory.container.versioning.VersionWriter;
import io.spillway.cluster.directory.sqlite.ConstraintViolationException;
import io.spillway.cluster.directory.sqlite.Database;

/** Returns keys to what they were, by moving rows between the tables of versions. No bytes move. */
public final class Rollbacks {
    /** A rollback can be undone for this long, even if the history is shorter or off. */
    static final long UNDO_WINDOW_MILLIS = Expiry.UNDELETE_PERIOD.toMillis();
    /** A restored version that a rule had expired is exempt from rules for this long, as after an undelete. */
    private static final Duration EXEMPTION_PERIOD = Duration.ofDays(30);

    /** This exceeds the number of rollbacks that can run at once. */
    private static final int MAX_COUNTED_JOBS = 32;
    /** Each job's change counts, keyed by the position at which it was planned. */
    private static final HistoryNotes<Counted> COUNTS = new HistoryNotes<>("rollback", Counted.class);
    /** The clocks of healthy nodes differ by less than this many milliseconds. */
    private static final long CLOCK_SKEW = 60_000;

    record Counted(String job, History.Changed changed) {}

    private Rollbacks() {}

    static History.Changed changedBy(Database file, String job, long position) {
        return COUNTS.find(file, position).filter(counted -> counted.job.equals(job)).map(Counted::changed)
                .orElse(History.Changed.NONE);
    }

    private static void recordActivity(Transaction tx, HistoryCommand.RollBack command, List<Step> steps) {
        if (tx.replays(ReplayRule.PLAIN_HISTORY)) {
            HistoryActivity.recordChanges(tx, (int) steps.stream()
                    .filter(step -> step.action() != Action.SKIPPED && step.action() != Action.GONE).count(), 0);
        } else if (command.job().isPresent()) {
            String job = command.job().get();
            long position = command.position();
            COUNTS.put(tx, position, new Counted(job, changedBy(tx.file(), job, position).plus(steps)));
            COUNTS.trim(tx, Long.MAX_VALUE, MAX_COUNTED_JOBS);
        }
    }

    public static Outcome apply(Transaction by, HistoryCommand.RollBack command) {
        Transaction tx = by.withOrigin(HistoryLog.ROLLBACK);
        long moment = command.moment().toEpochMilli();
        ProtectionRow protection = ProtectionRow.of(tx);
        boolean logged = protection.retentionAt(tx.safeTime()) > 0 && moment >= protection.since();
        if (!logged && tx.header().versioning == Versioning.OFF) {
            return new Outcome.Refused(new Refusal.ConditionFailed());
        }
        if (!protection.exists()) {
            protection.withStart(0).store(tx);
        }
        List<Step> steps = new ArrayList<>();
        for (HistoryCommand.RollBack.Key key : command.keys()) {
            KeyAsOf state = KeyAsOf.of(tx.file(), key.key(), moment, logged);
            state.chooseRollbackAction(row -> row.value().lock().isInForce(tx))
                    .map(action -> logged || tx.replays(ReplayRule.PLAIN_HISTORY)
                            ? action
                            : guardRemoval(tx, state, action, moment))
                    .map(action -> state.position() > command.position() ? Action.SKIPPED : action)
                    .ifPresent(action -> {
                        if (action != Action.SKIPPED && action != Action.GONE) {
                            List<Step> renamed = logged ? renameBack(tx, state, moment) : List.of();
                            steps.addAll(renamed);
                            rollBack(tx, renamed.isEmpty() ? state : KeyAsOf.of(tx.file(), key.key(), moment, true),
                                    key.marker(), UNDO_WINDOW_MILLIS);
                        }
                        steps.add(state.toRollbackStep(action));
                    });
        }
        recordActivity(tx, command, steps);
        return new Outcome.RolledBack(steps);
    }

    public static void rollBack(Transaction tx, KeyAsOf state, VersionId marker, long keep) {
        for (VersionRow row : state.extra()) {
            if (!row.value().lock().isInForce(tx)) {
                VersionRetirement.setAside(tx, row, keep);
                // The second site follows a renamed version to its other key by this origin.
                ChangeTable.recordChange(
                        RenameTable.find(tx.file(), row.version()).isPresent() ? withRenameOrigin(tx) : tx,
                        Change.Kind.DELETE,
                        row);
            }
        }
        state.findRestorable(row -> row.value().lock().isInForce(tx))
                .forEach(row -> restoreVersion(tx, state.key(), row, keep));
        VersionWriter.resolveCurrent(tx, state.key());
        Optional<VersionRow> current = VersionTable.findRow(tx.file(), state.key(), null);
        if (state.object().isEmpty() && current.isPresent()) {
            VersionWriter.toggleCurrent(tx, current.get());
            ChangeTable.recordChange(tx, Change.Kind.MARKER, VersionWriter.addDeleteMarker(tx, state.key(), marker),
                    current);
        } else if (current.isPresent()
                && !current.map(VersionRow::version).equals(state.current().map(VersionRow::version))) {
            // Mark the version as touched, so that policies evaluate it again.
            current.get().withTouchTime(tx).update(tx);
        }
        state.edit().ifPresent(before -> VersionTable
                .findRow(tx.file(), state.key(), state.object().orElseThrow().version()).ifPresent(row -> {
                    VersionWriter.restoreAttributes(tx, row, before);
                    ChangeTable.recordChange(tx, Change.Kind.ATTRIBUTES, row);
                }));
    }

    private static Transaction withRenameOrigin(Transaction tx) {
        return tx.withOrigin(new Origin(HistoryLog.ROLLBACK.by(), Origin.Way.COPY));
    }

    static void restoreVersion(Transaction tx, ObjectKey key, VersionRow row, long keep) {
        if (!row.value().named()) {
            VersionTable.findRow(tx.file(), key, VersionId.NULL).ifPresent(other -> {
                if (other.value().lock().isInForce(tx)) {
                    throw new ConstraintViolationException("a locked version holds the place of the null version",
                            null);
                }
                VersionRetirement.setAside(tx, other, keep);
                ChangeTable.recordChange(tx, Change.Kind.DELETE, other);
            });
        }
        VersionRow back = row.withTouchTime(tx);
        if (row.table() instanceof RowTable.Expired(long batch, var _)) {
            back = ExpiryBatchTable.isOfRule(tx.file(), batch)
                    ? row.withExemption(tx, tx.date().plus(EXEMPTION_PERIOD))
                    : back;
            VersionRetirement.removeRestoredRow(tx, row);
            IntentTable.findLatestForVersion(tx.file(), row.version())
                    .filter(intent -> intent.state() instanceof TransitionState.Committed
                            && intent.cause().isRequest(Cause.ByRequest.HISTORY))
                    .ifPresent(release -> IntentTable.store(tx,
                            IntentTable.withState(release, new TransitionState.Recalled())));
        } else {
            VersionWriter.delete(tx, row);
            ChangeTable.recordChange(withRenameOrigin(tx), Change.Kind.DELETE, row);
            VersionWriter.resolveCurrent(tx, row.key());
        }
        back = back.inTable(RowTable.FORMER);
        if (row.key().equals(key)) {
            VersionWriter.insert(tx, back);
        } else {
            back = back.withKeyAndStamp(tx, key, tx.nextStamp());
            VersionWriter.insertRenamed(tx, back,
                    RenameTable.find(tx.file(), row.version()).map(RenameTable.Keys::origin).orElse(row.key()));
        }
        ChangeTable.recordChange(tx, back.isMarker() ? Change.Kind.MARKER : Change.Kind.PUT, back);
    }

    /**
     * Gives versions that were renamed to a key their former names, which may lie outside the keys of the rollback. A
     * name that has been taken since stays as it is.
     */
    private static List<Step> renameBack(Transaction tx, KeyAsOf state, long moment) {
        List<Step> steps = new ArrayList<>();
        for (VersionRow row : state.extra()) {
            if (!row.value().lock().isInForce(tx) && RenameTable.find(tx.file(), row.version()).isPresent()) {
                HistoryTable.keyAt(tx.file(), row, moment).map(key -> KeyAsOf.of(tx.file(), key, moment, true))
                        .filter(former -> former.extra().isEmpty() && !former.gone() && former.object().isPresent())
                        .ifPresent(former -> {
                            rollBack(tx, former, VersionId.NULL, UNDO_WINDOW_MILLIS);
                            steps.add(former.toRollbackStep(Action.RESTORE));
                        });
            }
        }
        return steps;
    }

    /** Turns the removal of a key into {@link Action#GONE}, unless its versions prove that it did not exist then. */
    static Action guardRemoval(Transaction tx, KeyAsOf state, Action action, long moment) {
        boolean unknown = action == Action.REMOVE && (VersionGaps.hasGapAt(tx.file(), state.key(), moment)
                // A null version may have replaced another, and a date in the future proves nothing.
                || state.extra().stream().anyMatch(row -> KeyAsOf.writeTime(row) > (row.value().named()
                        ? tx.commitTime() + CLOCK_SKEW
                        : moment)));
        return unknown ? Action.GONE : action;
    }
}
