package io.spillway.cluster.directory.container.intent;

import java.sql.SQLException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;

import io.spillway.cluster.api.transition.Cohort;
import io.spillway.cluster.api.transition.Cohort.Course;
import io.spillway.cluster.api.transition.Intent;
import io.spillway.cluster.api.transition.TierTotals.Moves;
import io.spillway.cluster.api.transition.TransitionState;
import io.spillway.cluster.directory.command.Cbor;
import io.spillway.cluster.directory.container.schema.Ids;
import io.spillway.cluster.directory.sqlite.DamagedRowException;
import io.spillway.cluster.directory.sqlite.Database;
import io.spillway.cluster.directory.sqlite.Row;
import org.jspecify.annotations.Nullable;

/**
 * Caches the cohorts (groups of intents with the same movement and state) that one command or read uses. Each is read
 * once, and written once by {@link #store}, so only one instance may change a file at a time.
 */
public final class Cohorts {
    private static final String SELECT_SQL = "SELECT id, course, intents, bytes, crc FROM cohort ";

    private final Database file;
    private final Map<Long, Cohort> loadedCohorts = new HashMap<>();
    private final NavigableMap<Long, Cohort> changedCohorts = new TreeMap<>();
    private @Nullable Cohort lastJoined;

    Cohorts(Database file) {
        this.file = file;
    }

    public static List<Cohort> listAfter(Database file, long number, int limit) {
        return file.queryAll(SELECT_SQL + "WHERE id>? ORDER BY id LIMIT ?", Cohorts::read, number, limit);
    }

    /** Returns cohorts of open intents. */
    public static List<Cohort> listOpen(Database file, long after, int limit) {
        return file.queryAll(
                SELECT_SQL
                        + "WHERE id IN (SELECT id FROM open_cohort WHERE id>? ORDER BY id LIMIT ?) ORDER BY id",
                Cohorts::read, after, limit);
    }

    private static Cohort read(Row row) throws SQLException {
        row.startChecksum();
        long number = row.number(1);
        byte[] course = row.bytes(2);
        long intents = row.number(3);
        long bytes = row.number(4);
        row.verifyChecksum("cohort", 5);
        return new Cohort(number, IntentCodec.decodeCourse(course), intents, bytes);
    }

    Cohort get(long number) {
        return loadedCohorts.computeIfAbsent(number,
                _ -> file.queryFirst(SELECT_SQL + "WHERE id=?", Cohorts::read, number).orElseThrow(
                        () -> new DamagedRowException(file.file() + " is damaged: cohort " + number + " is missing")));
    }

    /** Adds an intent to the newest cohort if it matches, or else to a new one. Returns the cohort's number. */
    long addIntent(Intent intent) {
        Course course = Course.of(intent);
        if (lastJoined == null || !lastJoined.course().equals(course)) {
            lastJoined = file
                    .queryFirst(SELECT_SQL + "WHERE id=(SELECT max(id) FROM cohort) AND course=?", Cohorts::read,
                            IntentCodec.encode(course))
                    .orElseGet(() -> new Cohort(nextNumber(), course, 0, 0));
            loadedCohorts.putIfAbsent(lastJoined.number(), lastJoined);
        }
        adjustCounts(lastJoined.number(), 1, intent);
        return lastJoined.number();
    }

    private long nextNumber() {
        long stored = file.queryFirst("SELECT coalesce(max(id), 0) FROM cohort", row -> row.number(1)).orElseThrow();
        return Math.max(stored, changedCohorts.isEmpty() ? 0 : changedCohorts.lastKey()) + 1;
    }

    void removeIntent(long number, Intent intent) {
        adjustCounts(number, -1, intent);
    }

    private void adjustCounts(long number, int intents, Intent intent) {
        Cohort was = Objects.requireNonNullElseGet(changedCohorts.get(number), () -> get(number));
        changedCohorts.put(number, new Cohort(number, was.course(), was.intents() + intents,
                was.bytes() + intents * intent.generation().length()));
    }

    void store() {
        for (Cohort cohort : changedCohorts.values()) {
            Cohort before = get(cohort.number());
            if (!before.equals(cohort)) {
                addToTotals(file, new Cohort(cohort.number(), cohort.course(),
                        cohort.intents() - before.intents(), cohort.bytes() - before.bytes()));
            }
            if (cohort.course().state() instanceof TransitionState.Open) {
                file.update(cohort.intents() == 0
                        ? "DELETE FROM open_cohort WHERE id=?"
                        : "INSERT OR IGNORE INTO open_cohort VALUES (?)", cohort.number());
            }
            if (cohort.intents() == 0) {
                file.update("DELETE FROM cohort WHERE id=?", cohort.number());
            } else {
                file.updateChecked("REPLACE INTO cohort VALUES (?,?,?,?,?)", cohort.number(),
                        IntentCodec.encode(cohort.course()), cohort.intents(), cohort.bytes());
            }
        }
    }

    /** Adds the change of a cohort to the bucket's totals. Its counts are negative if it has shrunk. */
    static void addToTotals(Database file, Cohort change) {
        byte[] group = Cbor.encode(Moves.of(change).group());
        file.update("""
                INSERT INTO move_total SELECT ?1, ?2, ?3
                  WHERE NOT EXISTS (SELECT 1 FROM fill WHERE name='totals' AND position<?4)
                  ON CONFLICT DO UPDATE SET intents=intents+?2, bytes=bytes+?3""", group, change.intents(),
                change.bytes(), Ids.toSortableBytes(change.number()));
        if (change.intents() < 0) {
            file.update("DELETE FROM move_total WHERE id=? AND intents=0", group);
        }
    }
}
