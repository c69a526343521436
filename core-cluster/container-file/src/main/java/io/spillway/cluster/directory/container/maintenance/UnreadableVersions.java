package io.spillway.cluster.directory.container.maintenance;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

import io.spillway.cluster.api.transition.RemoteObjects.Held;
import io.spillway.cluster.api.transition.RemoteObjects.Unreadable;
import io.spillway.cluster.api.transition.RemoteObjects.Version;
import io.spillway.cluster.directory.container.intent.IntentTable;
import io.spillway.cluster.directory.container.location.VerificationTable;
import io.spillway.cluster.directory.container.schema.Ids;
import io.spillway.cluster.directory.container.version.NoncurrentTable;
import io.spillway.cluster.directory.container.version.VersionRow;
import io.spillway.cluster.directory.container.version.VersionTable;
import io.spillway.cluster.directory.sqlite.Database;
import io.spillway.cluster.directory.sqlite.Row;

/** Finds the versions whose remote object has failed verification. */
final class UnreadableVersions {
    /** This limit keeps each read transaction short. */
    private static final int VERSIONS_PER_READ = 2000;

    private UnreadableVersions() {}

    /**
     * Scans a page of versions after a key, and returns those that depend on a remote object that failed verification.
     */
    static Unreadable list(Database file, byte[] after) {
        if (VerificationTable.listSuspect(file, 0, 1).isEmpty()) {
            return new Unreadable(List.of(), Optional.empty());
        }
        // The key at which this read ends; none on the last page.
        Optional<byte[]> end = file.queryFirst("""
                SELECT key FROM version WHERE key>?1 UNION ALL SELECT key FROM former WHERE key>?1
                ORDER BY key LIMIT 1 OFFSET ?2""", row -> row.bytes(1), after, VERSIONS_PER_READ - 1);
        List<Version> found = new ArrayList<>(listInSuspectPacks(file, VersionTable.COLUMNS + ", m.pack FROM version v",
                row -> {
                    VersionRow version = VersionRow.read(row);
                    return new InPack(version, row.number(10));
                }, after, end));
        found.addAll(listInSuspectPacks(file, NoncurrentTable.COLUMNS + ", m.pack FROM former v", row -> {
            VersionRow version = NoncurrentTable.read(row);
            return new InPack(version, row.number(12));
        }, after, end));
        found.sort(Comparator.comparing(Version::key));
        return new Unreadable(found, end.map(Ids::toObjectKey));
    }

    private static List<Version> listInSuspectPacks(Database file, String versions, Row.Reader<InPack> reader,
            byte[] after,
            Optional<byte[]> end) {
        return file.queryAll("SELECT " + versions + " CROSS JOIN metachunk m ON m.owner=v.version AND m.idx=0"
                + " CROSS JOIN proof f ON f.pack=m.pack WHERE v.key>?1 AND (?2 IS NULL OR v.key<=?2)"
                + " AND f.doubt IS NOT NULL ORDER BY v.key", reader, after, end.orElse(null)).stream()
                // A protection copy has no open intent. The caller checks whether the local data is intact.
                .filter(each -> each.version.value().placement() == VersionRow.Placement.REMOTE
                        || !IntentTable.hasOpen(file, each.version.version()))
                .map(each -> toDoubtfulVersion(file, each)).toList();
    }

    private record InPack(VersionRow version, long pack) {}

    private static Version toDoubtfulVersion(Database file, InPack each) {
        Held held = VerificationTable.find(file, each.pack).orElseThrow();
        return new Version(each.version.key(), each.version.version(), each.version.size(), held.object().target(),
                held.proof().doubt().orElseThrow());
    }
}
