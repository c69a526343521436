package io.spillway.cluster.directory.container.backup;

import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

import io.spillway.cluster.api.transition.ContainerBackups;
import io.spillway.cluster.api.transition.ContainerBackups.InlineObjects;
import io.spillway.cluster.directory.container.schema.ContainerSchema;
import io.spillway.cluster.directory.container.transaction.Header;
import io.spillway.cluster.directory.sqlite.Database;

/**
 * What one backup knows about where the inline objects may be that a restore lacks. A backup notes since when each
 * omitted body has been held, and its header tells which earlier backups were made under the same holds. Those cannot
 * have the body either, so they need not be downloaded.
 */
public final class MissingBodies {
    private static final String NOTES_SCHEMA = """
            CREATE TABLE IF NOT EXISTS main.withheld (
              body INTEGER PRIMARY KEY, rules TEXT NOT NULL, since INTEGER NOT NULL) STRICT""";

    private final List<Hold> holds;
    private final List<Backups.Recorded> recorded;

    /** Some missing bodies, which these rules have all held since this time. Unknown rules are empty. */
    private record Hold(String rules, long since) {}

    private MissingBodies(List<Hold> holds, List<Backups.Recorded> recorded) {
        this.holds = holds;
        this.recorded = recorded;
    }

    /** Adds the notes to a backup. The parts of open uploads are left out under any holds. */
    static void beginNotes(Database backup, InlineObjects.Unheld rule) {
        backup.execute(NOTES_SCHEMA);
        backup.update("""
                INSERT OR IGNORE INTO withheld SELECT m.body, ?, 0 FROM part p CROSS JOIN metachunk m ON m.owner=p.write
                WHERE m.body IS NOT NULL""", rule.label().orElseThrow());
    }

    static void note(Database backup, long body, InlineObjects.Unheld rule, Instant heldSince) {
        backup.update("INSERT OR REPLACE INTO withheld VALUES (?,?,?)", body, rule.label().orElseThrow(),
                heldSince.toEpochMilli());
    }

    /** Copies the notes of the attached increment. */
    static void mergeNotes(Database full) {
        if (full.queryFirst("SELECT 1 FROM increment.sqlite_schema WHERE name='withheld'", _ -> true).isPresent()) {
            full.execute(NOTES_SCHEMA);
            full.execute("INSERT OR REPLACE INTO main.withheld SELECT * FROM increment.withheld");
        }
    }

    /** Returns what a full backup knows about the bodies that it leaves out. */
    public static MissingBodies of(Path backup) {
        return asKnownTo(backup, backup);
    }

    /**
     * Returns what a backup knows about the bodies that a newer one leaves out. A version that it lacks is in no older
     * backup either.
     */
    public static MissingBodies asKnownTo(Path backup, Path newer) {
        try (Database file = Database.openToRead(backup, ContainerSchema.FORMAT)) {
            file.update("ATTACH ? AS newer", newer.toString());
            if (file.queryFirst("SELECT 1 FROM newer.body WHERE length(bytes)=0 LIMIT 1", _ -> true).isEmpty()) {
                return new MissingBodies(List.of(), List.of());
            }
            return new MissingBodies(file.queryAll("""
                    SELECT w.rules, max(w.since) FROM newer.metachunk n CROSS JOIN newer.body b ON b.id=n.body
                      CROSS JOIN main.metachunk m ON m.owner=n.owner AND m.idx=n.idx LEFT JOIN %s w ON w.body=m.body
                    WHERE n.pack IS NULL AND length(b.bytes)=0 GROUP BY w.rules""".formatted(
                    file.hasTable("withheld") ? "main.withheld" : "(SELECT 0 AS body, NULL AS rules, 0 AS since)"),
                    row -> new Hold(row.text(1), row.number(2))), Backups.of(Header.load(file)));
        }
    }

    /** Returns whether an older backup in the target with this fingerprint may have one of the bodies. */
    public boolean mayBeIn(String fingerprint, long sequence, Instant made) {
        Optional<ContainerBackups.Chain> madeLike = recorded.stream()
                .filter(last -> last.object().fingerprint().equals(fingerprint)
                        && last.sameInlineAfter().filter(after -> after < sequence).isPresent())
                .findFirst().flatMap(Backups.Recorded::chain);
        // A chain without a label has no bodies at all.
        return holds.stream().anyMatch(hold -> madeLike.isEmpty() || madeLike.get().inline()
                .filter(rules -> !rules.equals(hold.rules()) || made.toEpochMilli() <= hold.since()).isPresent());
    }
}
