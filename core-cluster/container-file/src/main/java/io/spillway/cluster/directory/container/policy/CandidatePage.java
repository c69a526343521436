package io.spillway.cluster.directory.container.policy;

import java.sql.SQLException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.name.StoragePolicyName;
import io.spillway.cluster.api.name.VersionId;
import io.spillway.cluster.api.object.ObjectFilters;
import io.spillway.cluster.api.object.ObjectStat;
import io.spillway.cluster.api.object.ObjectStat.ObjectAttributes;
import io.spillway.cluster.api.transition.Candidates.Candidate;
import io.spillway.cluster.api.transition.Intent.Generation;
import io.spillway.cluster.directory.container.intent.IntentTable;
import io.spillway.cluster.directory.container.schema.Ids;
import io.spillway.cluster.directory.container.schema.KeyRange;
import io.spillway.cluster.directory.container.version.AttributeTable;
import io.spillway.cluster.directory.container.version.ExpiredTable;
import io.spillway.cluster.directory.container.version.NoncurrentTable;
import io.spillway.cluster.directory.container.version.ReadTable;
import io.spillway.cluster.directory.container.version.VersionRow;
import io.spillway.cluster.directory.container.version.VersionTable;
import io.spillway.cluster.directory.sqlite.Database;
import io.spillway.cluster.directory.sqlite.Row;

/**
 * Reads versions as policy candidates: current versions for the policy evaluator, and the others for draining a target.
 */
public final class CandidatePage {
    private static final String COLUMNS = "SELECT " + VersionTable.COLUMNS
            + ", i.id, (SELECT value FROM attributes WHERE version=v.version),"
            + " v.last_read IS NOT NULL AND EXISTS (SELECT 1 FROM heat WHERE version=v.version) ";
    private static final String INTENT_JOIN = " LEFT JOIN intent i ON i.version=v.version AND i.open=1 ";
    private static final String SELECT_CURRENT = COLUMNS + "FROM version v" + INTENT_JOIN;

    private static final String SELECT_NONCURRENT = "SELECT " + NoncurrentTable.COLUMNS + ", i.id FROM former v"
            + INTENT_JOIN;

    /** The header that marks a manifest, which the encoded attributes contain verbatim. */
    private static final byte[] MANIFEST_HEADER = Ids.utf8(ObjectAttributes.NONE
            .withSystem(ObjectFilters.MANIFEST, Optional.of("")).headers().keySet().iterator().next());
    private static final int MANIFEST_PAGE = 200;

    private CandidatePage() {}

    /** May include an object whose metadata merely quotes the header of a manifest. */
    static List<Candidate> listManifests(Database file, String prefix, Optional<ObjectKey> after,
            Optional<Instant> since) {
        byte[] low = Ids.utf8(prefix);
        List<Object> values = new ArrayList<>(List.of(after.map(key -> Ids.successor(key.utf8())).orElse(low),
                Ids.prefixEnd(low).orElse(KeyRange.afterAllKeys()), MANIFEST_HEADER, MANIFEST_PAGE));
        since.ifPresent(time -> values.add(time.toEpochMilli()));
        String range = since.isEmpty() ? "v.key>=?1 AND v.key<?2" : """
                +v.key>=?1 AND +v.key<?2 AND v.key IN (SELECT key FROM version WHERE created>=?5
                    UNION ALL SELECT key FROM version WHERE touched>=?5)""";
        return select(file, "FROM version v CROSS JOIN attributes a ON a.version=v.version",
                "WHERE " + range + " AND instr(a.value, ?3)>0 ORDER BY v.key LIMIT ?4", values);
    }

    static List<Candidate> listAfter(Database file, byte[] after, int limit) {
        return file.queryAll(
                ReadTable.missingTablePrefix(file) + SELECT_CURRENT + "WHERE v.key>? ORDER BY v.key LIMIT ?",
                row -> read(file, row), after, limit);
    }

    /**
     * Returns the versions in the range that match the condition. The unary plus stops SQLite from choosing an index by
     * the condition.
     */
    static List<Candidate> listMatching(Database file, KeyRange range, String condition, List<Object> values,
            int limit) {
        List<Object> bound = new ArrayList<>(List.of(range.low(), range.high()));
        bound.addAll(values);
        bound.add(limit);
        return file.allUncached(
                ReadTable.missingTablePrefix(file) + SELECT_CURRENT + "WHERE v.key>=? AND v.key<? AND +(" + condition
                        + ") ORDER BY v.key LIMIT ?",
                row -> read(file, row), bound);
    }

    /** Selects candidates with a FROM clause that names the index and aliases versions as {@code v}. */
    static List<Candidate> select(Database file, String from, String condition, List<Object> values) {
        return file.allUncached(ReadTable.missingTablePrefix(file) + COLUMNS + from + INTENT_JOIN + condition,
                row -> read(file, row),
                values);
    }

    static Optional<Candidate> findCurrent(Database file, ObjectKey key) {
        return file.queryFirst(
                ReadTable.missingTablePrefix(file) + SELECT_CURRENT + "WHERE v.key=? ORDER BY v.version DESC LIMIT 1",
                row -> read(file, row), key.utf8());
    }

    static List<Optional<Candidate>> findCurrent(Database file, List<ObjectKey> keys) {
        Map<ObjectKey, Candidate> found = new HashMap<>();
        file.allIn(ReadTable.missingTablePrefix(file) + SELECT_CURRENT + "WHERE v.key IN", row -> read(file, row),
                keys.stream().map(ObjectKey::utf8).toList())
                .forEach(candidate -> found.put(candidate.generation().key(), candidate));
        return keys.stream().map(key -> Optional.ofNullable(found.get(key))).toList();
    }

    /** Finds a current, noncurrent or expired version. */
    public static Optional<Candidate> findVersion(Database file, ObjectKey key, VersionId version) {
        return VersionTable.findRowAnywhere(file, key, version).filter(found -> !found.isMarker())
                .map(found -> toCandidate(file, found, IntentTable.hasOpen(file, found.version())));
    }

    /** Lists noncurrent and expired versions after an ID. Delete markers are skipped because they have no data. */
    static List<Candidate> listNoncurrent(Database file, byte[] after, int limit) {
        List<Candidate> found = new ArrayList<>(
                file.queryAll(SELECT_NONCURRENT + "WHERE v.version>? AND v.size>0 ORDER BY v.version"
                        + " LIMIT ?", row -> readFormer(file, row), after, limit));
        ExpiredTable.listAfter(file, after, limit).forEach(version -> found.add(toCandidate(file, version,
                IntentTable.hasOpen(file, version.version()))));
        found.sort(Comparator.comparing(version -> version.generation().version().value()));
        return found.subList(0, Math.min(limit, found.size()));
    }

    private static Candidate readFormer(Database file, Row row) throws SQLException {
        return toCandidate(file, NoncurrentTable.read(row), row.bytesOrNull(12) != null);
    }

    private static Candidate read(Database file, Row row) throws SQLException {
        VersionRow version = VersionRow.read(row);
        return toCandidate(version, row.bytesOrNull(10) != null,
                AttributeTable.readExtras(version, row, 11).attributes(),
                row.number(12) == 0 ? Optional.empty() : ReadTable.find(file, version));
    }

    public static Candidate toCandidate(Database file, VersionRow version, boolean hasOpenIntent) {
        return toCandidate(version, hasOpenIntent,
                version.value().attributes() == 0
                        ? ObjectAttributes.NONE
                        : AttributeTable.loadVersion(file, version).head().attributes(),
                ReadTable.find(file, version));
    }

    private static Candidate toCandidate(VersionRow version, boolean hasOpenIntent,
            ObjectAttributes attributes, Optional<List<Instant>> reads) {
        return new Candidate(new Generation(version.key(), version.version(), version.size(), version.digest()),
                Instant.ofEpochMilli(version.created()),
                Optional.ofNullable(version.lastRead()).map(Instant::ofEpochMilli),
                Optional.ofNullable(version.value().target()),
                version.value().placement() != VersionRow.Placement.REMOTE,
                hasOpenIntent, Optional.ofNullable(version.exemptUntil()).map(Instant::ofEpochMilli),
                version.value().tags(), Optional.ofNullable(version.touched()).map(Instant::ofEpochMilli),
                version.value().lock().terms().until(),
                version.isMarker()
                        ? Optional.empty()
                        : Optional.of(new StoragePolicyName(version.value().policy())),
                attributes.metadata(), reads,
                version.value().lock().terms().retention(),
                Optional.of(attributes.system(ObjectFilters.MANIFEST).isPresent()),
                Optional.of(Objects.requireNonNullElse(version.value().storageClass(), ObjectStat.STANDARD)));
    }
}
