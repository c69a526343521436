package io.spillway.cluster.directory.container.maintenance;

import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonProperty;
import io.spillway.cluster.api.transition.RemoteObjects;
import io.spillway.cluster.directory.command.RemoteCalls;
import io.spillway.cluster.directory.container.policy.CandidatePage;
import io.spillway.cluster.directory.container.schema.Ids;
import io.spillway.cluster.directory.sqlite.Database;
import io.spillway.cluster.directory.sqlite.Row;
import org.jspecify.annotations.Nullable;

/**
 * Finds the versions that are read from some packs. No index leads from a pack to them, so it begins with the newest
 * versions.
 */
public final class PackedWalk implements RemoteCalls.Cursor {
    /** The row limit per table keeps each read short. */
    private static final int ROWS_PER_STEP = 1000;

    private static final byte[] LAST = {-1, -1};

    private final Set<Long> packs;
    /** The last row read from each unfinished table. */
    private Map<String, Found> tables = new HashMap<>();

    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Found(long created, byte[] key, byte[] version, @Nullable Long pack) {}

    /** @param before current versions that were created later are left out */
    public PackedWalk(Set<Long> packs, Instant before) {
        this(packs);
        List.of("version", "former", "expired")
                .forEach(table -> tables.put(table, new Found(before.toEpochMilli(), LAST, LAST, null)));
    }

    @JsonCreator
    private PackedWalk(@JsonProperty("packs") Set<Long> packs) {
        this.packs = Set.copyOf(packs);
    }

    public boolean isOver() {
        return tables.isEmpty();
    }

    List<RemoteObjects.Packed> nextPage(Database file) {
        List<RemoteObjects.Packed> packed = new ArrayList<>();
        for (String table : List.copyOf(tables.keySet())) {
            List<Found> rows = readTablePage(file, table, Objects.requireNonNull(tables.get(table)));
            for (Found row : rows) {
                Long pack = row.pack();
                if (pack != null && packs.contains(pack)) {
                    CandidatePage.findVersion(file, Ids.toObjectKey(row.key()), Ids.toVersionId(row.version()))
                            .ifPresent(version -> packed.add(new RemoteObjects.Packed(pack, version)));
                }
            }
            tables.compute(table, (_, _) -> rows.size() < ROWS_PER_STEP ? null : rows.getLast());
        }
        return packed;
    }

    private static List<Found> readTablePage(Database file, String table, Found last) {
        Row.Reader<Found> reader = row -> new Found(row.number(1), row.bytes(2), row.bytes(3), row.numberOrNull(4));
        String select = "SELECT v.created, v.key, v.version, m.pack FROM " + table
                + " v LEFT JOIN metachunk m ON m.owner=v.version AND m.idx=0 WHERE ";
        return table.equals("version")
                ? file.queryAll(select + "(v.created, v.key, v.version)<(?,?,?) ORDER BY v.created DESC, v.key DESC,"
                        + " v.version DESC LIMIT ?", reader, last.created(), last.key(), last.version(), ROWS_PER_STEP)
                : file.queryAll(select + "v.version<? ORDER BY v.version DESC LIMIT ?", reader, last.version(),
                        ROWS_PER_STEP);
    }
}
