package io.spillway.cluster.directory.container.protection;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

import io.spillway.cluster.api.history.History.Action;
import io.spillway.cluster.api.history.History.Step;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.name.VersionId;
import io.spillway.cluster.api.transition.Intent.Generation;
import io.spillway.cluster.directory.container.history.HistoryTable;
import io.spillway.cluster.directory.container.schema.Ids;
import io.spillway.cluster.directory.container.version.ExpiredTable;
import io.spillway.cluster.directory.container.version.NoncurrentTable;
import io.spillway.cluster.directory.container.version.VersionRow;
import io.spillway.cluster.directory.container.version.VersionTable;
import io.spillway.cluster.directory.sqlite.Database;

/**
 * How a key differs from what it was at a moment. The first event of each version after that moment says whether the
 * key had it. Where the log does not reach back that far, the versions' own dates say so too.
 *
 * @param extra versions that the key has, and did not have then
 * @param missing versions that it had, and that are set aside or renamed now; oldest first
 * @param gone whether a version that it had no longer exists
 * @param then its latest version or delete marker at that moment
 * @param edit what that version's metadata was, if it differs now
 * @param copied whether the current version is another one with the same content and metadata
 * @param position of the last change by a client
 */
public record KeyAsOf(ObjectKey key, List<VersionRow> extra, List<VersionRow> missing, boolean gone,
        Optional<VersionRow> then,
        Optional<VersionRow> current, Optional<HistoryTable.Editable> edit, boolean copied, long position) {
    private static final int PAGE_SIZE = 16;

    /** @param logged whether the log has every change since that moment */
    public static KeyAsOf of(Database file, ObjectKey key, long moment, boolean logged) {
        byte[] utf8 = key.utf8();
        Map<VersionId, Boolean> had = new LinkedHashMap<>();
        long position = 0;
        for (HistoryTable.Event event : HistoryTable.eventsOfKeyAfter(file, utf8, moment)) {
            position = Math.max(position, event.position());
            if (event.kind() != HistoryTable.Kind.EDITED) {
                had.putIfAbsent(Ids.toVersionId(event.version()), event.kind() == HistoryTable.Kind.REMOVED);
            }
        }
        if (!logged) {
            ExpiredTable.expiredAfter(file, utf8, moment).forEach(version -> had.putIfAbsent(version, true));
        }
        Map<VersionId, VersionRow> extra = new LinkedHashMap<>();
        List<VersionRow> missing = new ArrayList<>();
        boolean gone = false;
        for (Map.Entry<VersionId, Boolean> version : had.entrySet()) {
            Optional<VersionRow> listed = VersionTable.findRow(file, key, version.getKey());
            if (!version.getValue()) {
                listed.ifPresent(row -> extra.put(row.version(), row));
            } else if (listed.isEmpty()) {
                Optional<VersionRow> kept = VersionTable.findRowAnywhere(file, key, version.getKey());
                gone |= kept.isEmpty() && (logged || version.getKey().writtenAt().toEpochMilli() <= moment);
                kept.filter(row -> logged || writeTime(row) <= moment).ifPresent(missing::add);
            }
        }
        Optional<VersionRow> current = VersionTable.findRow(file, key, null);
        Optional<VersionRow> stays = Optional.empty();
        List<VersionRow> page = current.map(List::of)
                .orElseGet(() -> NoncurrentTable.listOlderThan(file, utf8, Long.MAX_VALUE, PAGE_SIZE));
        while (stays.isEmpty() && !page.isEmpty()) {
            for (VersionRow row : page) {
                if (stays.isEmpty() && !logged && writeTime(row) > moment) {
                    extra.put(row.version(), row);
                    position = Math.max(position, had.containsKey(row.version()) ? 0 : row.value().stamp());
                } else if (stays.isEmpty() && !extra.containsKey(row.version())) {
                    stays = Optional.of(row);
                }
            }
            page = stays.isPresent()
                    ? List.of()
                    : NoncurrentTable.listOlderThan(file, utf8, page.getLast().value().stamp(),
                            PAGE_SIZE);
        }
        Comparator<VersionRow> byStamp = Comparator.comparingLong(row -> row.value().stamp());
        missing.sort(byStamp);
        Optional<VersionRow> then = Stream.concat(stays.stream(), missing.stream()).max(byStamp);
        Optional<VersionRow> object = then.filter(row -> !row.isMarker());
        Optional<HistoryTable.Editable> edit = object.flatMap(row -> HistoryTable.editableAt(file, row.rawId(), moment)
                .filter(before -> !before.equals(HistoryTable.Editable.of(file, row))));
        return new KeyAsOf(key, List.copyOf(extra.values()), missing, gone, then, current, edit,
                !extra.isEmpty() && current.isPresent() && object.isPresent()
                        && isCopy(file, current.get(), object.get(), edit),
                position);
    }

    private static boolean isCopy(Database file, VersionRow now, VersionRow old, Optional<HistoryTable.Editable> edit) {
        if (old.size() != now.size() || !old.digest().equals(now.digest())
                || !old.value().etag().equals(now.value().etag())) {
            return false;
        }
        HistoryTable.Editable is = HistoryTable.Editable.of(file, now);
        HistoryTable.Editable was = edit.orElseGet(() -> HistoryTable.Editable.of(file, old));
        return is.attributes().equals(was.attributes()) && is.tags().equals(was.tags());
    }

    /**
     * Returns when a version was written to this store. An imported version's creation date is earlier than its ID's
     * time.
     */
    static long writeTime(VersionRow row) {
        return Math.max(row.created(), row.version().writtenAt().toEpochMilli());
    }

    /** Returns the object that clients saw at that moment. */
    public Optional<VersionRow> object() {
        return then.filter(row -> !row.isMarker());
    }

    /** Returns the missing versions that can return. A key has one null version, and a locked one keeps that place. */
    List<VersionRow> findRestorable(Predicate<VersionRow> isLocked) {
        boolean nullIsTaken = extra.stream().anyMatch(row -> !row.value().named() && isLocked.test(row));
        return missing.stream().filter(row -> row.value().named() || !nullIsTaken).toList();
    }

    /** Returns what a rollback must do to the key, or empty for nothing. */
    Optional<Action> chooseRollbackAction(Predicate<VersionRow> isLocked) {
        if (gone) {
            return Optional.of(Action.GONE);
        }
        boolean covered = extra.stream().filter(isLocked)
                .anyMatch(row -> then.filter(old -> old.value().stamp() > row.value().stamp()).isEmpty());
        boolean same = current.map(VersionRow::version).equals(object().map(VersionRow::version));
        if (covered && object().isPresent()) {
            return copied && findRestorable(isLocked).isEmpty() ? Optional.empty() : Optional.of(Action.COPY);
        }
        if (same && edit.isEmpty()) {
            // A marker that hides a locked version stays with it.
            return findRestorable(isLocked).isEmpty()
                    && extra.stream().allMatch(row -> isLocked.test(row) || (covered && row.isMarker()))
                            ? Optional.empty()
                            : Optional.of(Action.VERSIONS);
        }
        return Optional.of(object().isEmpty() ? Action.REMOVE : current.isEmpty() ? Action.RESTORE : Action.REVERT);
    }

    Step toRollbackStep(Action action) {
        return new Step(key, action, object().map(this::generation));
    }

    Generation generation(VersionRow row) {
        return new Generation(key, row.version(), row.size(), row.digest());
    }
}
