package io.spillway.cluster.directory.container.policy;

import java.nio.charset.StandardCharsets;
import java.sql.SQLException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.stream.LongStream;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonProperty;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.object.Tags;
import io.spillway.cluster.api.transition.Candidates.Outline;
import io.spillway.cluster.directory.command.RemoteCalls;
import io.spillway.cluster.directory.container.schema.Ids;
import io.spillway.cluster.directory.container.version.VersionRow;
import io.spillway.cluster.directory.container.version.VersionTable;
import io.spillway.cluster.directory.sqlite.Database;
import io.spillway.cluster.directory.sqlite.Row;

/**
 * A key range that is scanned for an estimate. It reads a third of the columns and verifies no checksums, since no
 * action depends on the result. Not thread-safe.
 */
public final class OutlinePart implements RemoteCalls.Cursor {
    /**
     * Reading a column costs as much as finding its row, so a negative time flags the rows whose other columns are
     * needed.
     */
    private static final String SELECT_PAGE = """
            SELECT key, size, iif(touched IS NULL, created, -1 - created), last_read, stays,
              iif(touched IS NULL, NULL, value)
            FROM version WHERE key>? AND key<=? ORDER BY key LIMIT ?""";
    /** This many ranges balance two threads for any key distribution. */
    private static final int MAX_PARTS = 64;
    /** Reading this many rows delays a client by a few milliseconds. */
    private static final int PAGE_SIZE = 1_000;
    private static final byte[] BEFORE_ALL = {};
    /** No key has this byte, since none has it in UTF-8. */
    private static final byte[] AFTER_ALL_KEYS = {(byte) 0xff};

    private byte[] after;
    private final byte[] last;

    @JsonCreator
    private OutlinePart(@JsonProperty("after") byte[] after, @JsonProperty("last") byte[] last) {
        this.after = after;
        this.last = last;
    }

    /**
     * Splits a container at the keys of versions with evenly spaced creation times. Splitting by count would read every
     * row.
     */
    static List<OutlinePart> of(Database file) {
        if (file.queryFirst("SELECT 1 FROM version LIMIT 1 OFFSET ?", row -> row.number(1), PAGE_SIZE).isEmpty()) {
            return List.of(new OutlinePart(BEFORE_ALL, AFTER_ALL_KEYS));
        }
        long first = firstCreationTime(file, "ASC");
        long span = firstCreationTime(file, "DESC") - first;
        TreeSet<ObjectKey> ends = new TreeSet<>();
        LongStream.range(1, MAX_PARTS).map(part -> first + span / MAX_PARTS * part).forEach(
                time -> file.queryFirst("SELECT key FROM version WHERE created>=? ORDER BY created LIMIT 1",
                        row -> Ids.toObjectKey(row.bytes(1)), time).ifPresent(ends::add));
        List<OutlinePart> parts = new ArrayList<>();
        byte[] after = BEFORE_ALL;
        for (ObjectKey end : ends) {
            parts.add(new OutlinePart(after, end.utf8()));
            after = end.utf8();
        }
        parts.add(new OutlinePart(after, AFTER_ALL_KEYS));
        return List.copyOf(parts);
    }

    private static long firstCreationTime(Database file, String order) {
        return file
                .queryFirst("SELECT created FROM version ORDER BY created " + order + " LIMIT 1", row -> row.number(1))
                .orElse(0L);
    }

    List<Outline> nextPage(Database file) {
        List<Outline> page = file.queryAll(SELECT_PAGE, OutlinePart::read, after, last, PAGE_SIZE);
        if (!page.isEmpty()) {
            after = page.getLast().key().getBytes(StandardCharsets.UTF_8);
        }
        return page;
    }

    List<Outline> nextWithMetadata(Database file) {
        List<VersionRow> page = VersionTable.listRows(file, Ids.successor(after), Ids.successor(last), PAGE_SIZE);
        if (!page.isEmpty()) {
            after = page.getLast().keyBytes();
        }
        return page.stream().map(row -> CandidatePage.toCandidate(file, row, false))
                .map(version -> new Outline(version.generation().key().value(), version.generation().length(),
                        version.created(), version.lastRead(), version.target(), version.local(), version.stays(),
                        version.tags(),
                        version.lockedUntil(), version.metadata(), version.readTimes()))
                .toList();
    }

    private static Outline read(Row row) throws SQLException {
        String key = new String(row.bytes(1), StandardCharsets.UTF_8);
        long size = row.number(2);
        long created = row.number(3);
        // An untouched version has not been read, moved or recalled, and has no tags or lock.
        if (created >= 0) {
            return new Outline(key, size, toInstant(created), Optional.empty(), Optional.empty(), /* local= */ true,
                    Optional.empty(),
                    Tags.NONE, Instant.MIN, Map.of(), List.of());
        }
        byte[] value = row.bytes(6);
        return new Outline(key, size, toInstant(-1 - created), timeIfAny(row.number(4)),
                VersionRow.Value.decodeTarget(value),
                VersionRow.Value.isLocal(value),
                timeIfAny(row.number(5)), VersionRow.Value.decodeTags(value),
                VersionRow.Value.decodeLock(value).terms().until(),
                Map.of(), List.of());
    }

    /** Treats 0, which no row has, as NULL. An explicit NULL check would cost as much as the read. */
    private static Optional<Instant> timeIfAny(long millis) {
        return millis == 0 ? Optional.empty() : Optional.of(toInstant(millis));
    }

    private static Instant toInstant(long millis) {
        return Instant.ofEpochMilli(millis);
    }
}
