package io.spillway.cluster.directory.container.backup;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.stream.Stream;

import io.spillway.cluster.api.format.FormatFeature;
import io.spillway.cluster.api.format.FormatLevel;
import io.spillway.cluster.api.transition.Candidates.Candidate;
import io.spillway.cluster.api.transition.ContainerBackups.InlineObjects;
import io.spillway.cluster.directory.container.location.MetachunkRow;
import io.spillway.cluster.directory.container.location.MetachunkTable;
import io.spillway.cluster.directory.container.location.VerificationTable;
import io.spillway.cluster.directory.container.policy.CandidatePage;
import io.spillway.cluster.directory.container.schema.ContainerSchema;
import io.spillway.cluster.directory.container.transaction.Header;
import io.spillway.cluster.directory.container.transaction.ProtectionRow;
import io.spillway.cluster.directory.container.transaction.Transaction;
import io.spillway.cluster.directory.container.version.ExpiredTable;
import io.spillway.cluster.directory.container.version.NoncurrentTable;
import io.spillway.cluster.directory.container.version.VersionRow;
import io.spillway.cluster.directory.container.version.VersionTable;
import io.spillway.cluster.directory.sqlite.Database;

/** Controls which bytes of inline objects a backup holds. Nobody else may have a backup open while it is edited. */
public final class InlineBodies {
    private static final int PAGE_SIZE = 500;
    private static final byte[] LOWEST_KEY = new byte[0];

    private InlineBodies() {}

    /**
    * Removes the bodies of versions that await their release, and whose verified pack is in the backup's own target. A
    * restore completes those releases. If a move is revoked instead, the next increment brings its body.
    */
    public static void omitMoved(Path backup, String target) {
        try (Database file = Database.open(backup, ContainerSchema.FORMAT)) {
            // An increment has only the tables that changed.
            if (Header.load(file).openIntents == 0
                    || !Stream.of("body", "metachunk", "intent", "pack", "proof").allMatch(file::hasTable)) {
                return;
            }
            // The history of a protected bucket may keep a version whose move never ends with a release.
            if (file.hasTable("protection") && ProtectionRow.load(file).target() != null) {
                return;
            }
            // Zeroing the freed parts of pages lets them compress.
            file.execute(
                    "PRAGMA journal_mode=OFF; PRAGMA synchronous=OFF; PRAGMA secure_delete=FAST; PRAGMA"
                            + " cache_size=-8192");
            file.update("BEGIN");
            for (List<MovedBody> page = listMoved(file, LOWEST_KEY); !page.isEmpty(); page = listMoved(file,
                    page.getLast().intent)) {
                omitMovedBodies(file, page, target);
            }
            file.execute("PRAGMA incremental_vacuum");
            file.update("COMMIT");
        }
    }

    /**
     * Puts a version's body into the next increment of every chain, because its move has ended without a release. The
     * updates change nothing, but the journal lists their rows. Holds are evaluated on the version's row.
     */
    public static void journalAgain(Transaction tx, VersionRow version) {

        for (MetachunkRow row : MetachunkTable.rowsOfOwner(tx.file(), version.rawId())) {
            if (row.body() != null) {
                tx.file().update("UPDATE body SET bytes=bytes WHERE id=?", row.body());
                row.replace(tx, row);
                VersionTable.findRowAnywhere(tx.file(), version.key(), version.version())
                        .ifPresent(now -> now.update(tx));
            }
        }
    }

    @SuppressWarnings("ArrayRecordComponent") // never compared, and the array never leaves this class
    private record MovedBody(byte[] intent, long pack, long body) {}

    private static List<MovedBody> listMoved(Database file, byte[] after) {
        return file.queryAll("""
                SELECT i.id, m.pack, m.body FROM intent i CROSS JOIN metachunk m ON m.owner=i.version
                WHERE i.open=1 AND i.id>? AND i.change_sequence>0 AND m.pack IS NOT NULL AND m.body IS NOT NULL
                ORDER BY i.id LIMIT ?""", row -> new MovedBody(row.bytes(1), row.number(2), row.number(3)), after,
                PAGE_SIZE);
    }

    private static void omitMovedBodies(Database file, List<MovedBody> page, String target) {
        Map<Long, Boolean> inTarget = new HashMap<>();
        boolean _ = file.inBatch(() -> {
            for (MovedBody moved : page) {
                if (inTarget
                        .computeIfAbsent(moved.pack,
                                pack -> VerificationTable.find(file, pack).filter(held -> held.proof().doubt().isEmpty()
                                        && List.of(held.object().target().split("\\+")).contains(target))
                                        .isPresent())) {
                    file.write(MetachunkTable.DELETE_BODY, moved.body);
                }
            }
            return true;
        });
    }

    /** Empties the bodies of all versions that may not leave the site. It needs free space for a second file. */
    public static void stripFromBackup(Path backup, InlineObjects.Unheld rule, FormatLevel level) throws IOException {
        Path clean = backup.resolveSibling(backup.getFileName() + ".clean");
        Database.deleteWithCompanions(clean);
        try {
            try (Database file = Database.open(backup, ContainerSchema.FORMAT)) {
                if (Header.load(file).lastBody == 0) {
                    return;
                }
                file.execute("PRAGMA journal_mode=OFF; CREATE TABLE free (id INTEGER PRIMARY KEY)");
                file.update("BEGIN");
                // An increment has no index that would order former versions by their IDs.
                file.execute("CREATE UNIQUE INDEX IF NOT EXISTS former_version ON former (version)");
                if (level.has(FormatFeature.BACKUP_BODY_NOTES)) {
                    MissingBodies.beginNotes(file, rule);
                }
                markExportable(file, rule, (key, id) -> VersionTable.listAfter(file, key, id, PAGE_SIZE));
                markExportable(file, rule, (_, id) -> NoncurrentTable.listAfter(file, id, PAGE_SIZE));
                markExportable(file, rule, (_, id) -> ExpiredTable.listAfter(file, id, PAGE_SIZE));
                file.execute("UPDATE body SET bytes=x'' WHERE id NOT IN free; DROP TABLE free");
                file.update("COMMIT");
                // The former bytes would stay readable in unused parts of pages.
                file.update("VACUUM INTO ?", clean.toString());
            }
            Database.deleteWithCompanions(backup);
            Files.move(clean, backup);
        } finally {
            Database.deleteWithCompanions(clean);
        }
    }

    private static void markExportable(Database file, InlineObjects.Unheld rule,
            BiFunction<byte[], byte[], List<VersionRow>> after) {
        boolean notesHolds = file.hasTable("withheld");
        for (List<VersionRow> page = after.apply(LOWEST_KEY, LOWEST_KEY); !page.isEmpty(); page = after
                .apply(page.getLast().keyBytes(), page.getLast().rawId())) {
            for (VersionRow version : page) {
                List<Long> bodies = file.queryAll(
                        "SELECT b.id FROM metachunk m JOIN body b ON b.id=m.body WHERE m.owner=?",
                        row -> row.number(1), version.rawId());
                if (bodies.isEmpty()) {
                    continue;
                }
                Candidate candidate = CandidatePage.toCandidate(file, version, false);
                if (!rule.held().test(candidate, version.isCurrent())) {
                    bodies.forEach(body -> file.update("INSERT OR IGNORE INTO free VALUES (?)", body));
                } else if (notesHolds) {
                    bodies.forEach(body -> MissingBodies.note(file, body, rule, rule.heldSince().apply(candidate)));
                }
            }
        }
    }

    /** Whether a full backup leaves out the bytes of an inline object that is in no target. */
    public static boolean areMissing(Path backup) {
        try (Database file = Database.open(backup, ContainerSchema.FORMAT)) {
            return file.queryFirst(
                    "SELECT 1 FROM metachunk m JOIN body b ON b.id=m.body WHERE m.pack IS NULL AND"
                            + " length(b.bytes)=0 LIMIT 1",
                    _ -> true).isPresent();
        }
    }

    /** Adds the missing bytes that another full backup of the same bucket has. */
    public static void fillMissing(Path backup, Path other) {
        try (Database file = Database.open(backup, ContainerSchema.FORMAT)) {
            file.update("ATTACH ? AS other", other.toString());
            file.execute(
                    """
                            UPDATE main.body AS own SET bytes=b.bytes
                              FROM main.metachunk m JOIN other.metachunk o USING (owner, idx, blocks) JOIN other.body \
                            b ON b.id=o.body
                             WHERE own.id=m.body AND length(own.bytes)=0""");
        }
    }
}
