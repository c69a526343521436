package io.spillway.cluster.directory.container.policy;

import java.nio.charset.StandardCharsets;
import java.sql.SQLException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.StringJoiner;

import io.spillway.cluster.directory.container.schema.Ids;
import io.spillway.cluster.directory.sqlite.Database;
import io.spillway.cluster.directory.sqlite.Row;
import io.spillway.policy.fact.Folder;
import org.jspecify.annotations.Nullable;

/** Finds folders and totals their current versions, in short read transactions. Nothing is stored for a folder. */
public final class FolderScan {
    /** Totalling this many rows takes a few milliseconds. */
    private static final int ROWS_PER_STEP = 10_000;
    /** Reading this many keys takes a few milliseconds. */
    private static final int KEYS_PER_STEP = 500;
    /** The first rows of a folder, which often show that it is in use. */
    private static final int SAMPLE_ROWS = 16;

    /** The totals of a folder, or of part of one. */
    public record Sum(Folder folder, long objects) {
        public Sum plus(Sum more) {
            return new Sum(folder.plus(more.folder), objects + more.objects);
        }
    }

    /**
     * What one step has added up.
     *
     * @param finished how many of the prefixes are done
     * @param resume the key at which the next prefix continues, if it was begun
     */
    public record Sums(List<Sum> parts, int finished, Optional<String> resume) {}

    /**
     * The folders that one step found.
     *
     * @param resume the key at which the search continues; empty at the end
     */
    public record Prefixes(List<String> found, Optional<String> resume) {}

    private FolderScan() {}

    /** Returns the smallest string after all keys of a folder: {@code 0} follows the slash. */
    public static String upperBound(String prefix) {
        return prefix.substring(0, prefix.length() - 1) + '0';
    }

    /**
     * Totals folders for one step.
     *
     * @param from the key at which the first prefix starts or resumes
     */
    static Sums sumFolders(Database file, List<String> prefixes, Folder.Query query, String from) {
        String sql = buildSumQuery(query.figures());
        List<Sum> parts = new ArrayList<>();
        int finished = 0;
        for (long rows = 0; rows < ROWS_PER_STEP && finished < prefixes.size(); finished++) {
            String prefix = prefixes.get(finished);
            byte[] low = Ids.utf8(finished == 0 ? from : prefix);
            byte[] high = Ids.utf8(upperBound(prefix));
            Row.Reader<Sum> reader = row -> new Sum(
                    new Folder(prefix, row.numberOrNull(2), readInstant(row, 3), readInstant(row, 4)),
                    row.number(1));
            boolean begins = finished > 0 || from.equals(prefix);
            Sum sum = file.queryFirst(sql, reader, low, high, SAMPLE_ROWS)
                    .filter(sample -> sample.objects() < SAMPLE_ROWS || (begins && query.isAnsweredBy(sample.folder())))
                    .or(() -> file.queryFirst(sql, reader, low, high, ROWS_PER_STEP)).orElseThrow();
            if (sum.objects() > 0) {
                parts.add(sum);
            }
            Optional<String> rest = sum.objects() < ROWS_PER_STEP
                    ? Optional.empty()
                    : file.queryFirst("SELECT key FROM version WHERE key>=? AND key<? ORDER BY key LIMIT 1 OFFSET ?",
                            FolderScan::readKey, low, high, ROWS_PER_STEP);
            if (rest.isPresent()) {
                return new Sums(parts, finished, rest);
            }
            rows += sum.objects();
        }
        return new Sums(parts, finished, Optional.empty());
    }

    private static String buildSumQuery(Set<Folder.Figure> figures) {
        StringJoiner sums = new StringJoiner(", ");
        StringJoiner columns = new StringJoiner(", ").setEmptyValue("1");
        for (Folder.Figure figure : List.of(Folder.Figure.SIZE, Folder.Figure.WRITTEN, Folder.Figure.USED)) {
            if (figures.contains(figure)) {
                sums.add((figure == Folder.Figure.SIZE ? "sum(" : "max(") + figure + ")");
                columns.add(switch (figure) {
                    case SIZE -> "size";
                    case WRITTEN -> "created";
                    case USED -> "coalesce(last_read, created)";
                } + " AS " + figure);
            } else {
                sums.add("NULL");
            }
        }
        return "SELECT count(*), " + sums + " FROM (SELECT " + columns
                + " FROM version WHERE key>=? AND key<? ORDER BY key LIMIT ?)";
    }

    private static @Nullable Instant readInstant(Row row, int column) throws SQLException {
        Long millis = row.numberOrNull(column);
        return millis == null ? null : Instant.ofEpochMilli(millis);
    }

    /** Jumps from folder to folder by the index, and reads the keys between them in pages. */
    static Prefixes listPrefixes(Database file, int depth, String from) {
        List<String> found = new ArrayList<>();
        String next = from;
        int page = 1;
        for (int read = 0; read < KEYS_PER_STEP;) {
            List<String> keys = file.queryAll("SELECT key FROM version WHERE key>=? ORDER BY key LIMIT ?",
                    FolderScan::readKey,
                    Ids.utf8(next), page);
            if (keys.isEmpty()) {
                return new Prefixes(found, Optional.empty());
            }
            Optional<String> prefix = keys.stream().flatMap(key -> Folder.prefixOf(key, depth).stream()).findFirst();
            prefix.ifPresent(found::add);
            next = prefix.map(FolderScan::upperBound).orElse(keys.getLast() + '\0');
            page = prefix.isPresent() ? 1 : 4 * page;
            read += keys.size();
        }
        return new Prefixes(found, Optional.of(next));
    }

    private static String readKey(Row row) throws SQLException {
        return new String(row.bytes(1), StandardCharsets.UTF_8);
    }
}
