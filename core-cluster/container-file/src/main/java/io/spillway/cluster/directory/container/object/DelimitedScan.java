package io.spillway.cluster.directory.container.object;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

import io.spillway.cluster.directory.container.schema.Ids;
import org.jspecify.annotations.Nullable;

/**
 * Builds one page of a listing that groups keys into common prefixes at a delimiter. It skips the keys under a common
 * prefix by an index seek.
 *
 * @param <T> the row type
 */
final class DelimitedScan<T> {
    /** The fetch size starts small, and grows while no common prefix is found. */
    private static final int FIRST_FETCH = 4;
    private static final int LARGEST_FETCH = 256;
    /** No UTF-8 begins with this byte. */
    private static final byte[] AFTER_ALL_KEYS = {(byte) 0xff};

    /** Supplies rows in key order. */
    interface Source<T> {
        /** Rows with a key from {@code low} (inclusive), before {@code high}. */
        List<T> from(byte[] low, byte[] high, int limit);

        /** Returns the rows after this one and before {@code high}. */
        List<T> after(T row, byte[] high, int limit);
    }

    private final Source<T> source;
    private final Function<T, byte[]> key;
    private final byte[] prefix;
    private final byte[] delimiter;
    private final List<T> rows = new ArrayList<>();
    private final List<String> prefixes = new ArrayList<>();
    private @Nullable T lastRow;
    private @Nullable String lastPrefix;
    private boolean hasMore;

    DelimitedScan(Source<T> source, Function<T, byte[]> key, String prefix, String delimiter) {
        this.source = source;
        this.key = key;
        this.prefix = Ids.utf8(prefix);
        this.delimiter = Ids.utf8(delimiter);
    }

    List<T> rows() {
        return rows;
    }

    List<String> prefixes() {
        return prefixes;
    }

    boolean isTruncated() {
        return hasMore;
    }

    /** The page's last entry, if it is a row. */
    Optional<T> lastRow() {
        return Optional.ofNullable(lastRow);
    }

    /** Returns the page's last entry if it is a common prefix. */
    Optional<String> lastPrefix() {
        return Optional.ofNullable(lastPrefix);
    }

    /** Returns whether a marker is a common prefix. The next page then starts after all keys under it. */
    boolean isCommonPrefix(byte[] after) {
        return Arrays.mismatch(prefix, after) == prefix.length
                && commonPrefixOf(after).filter(folded -> Arrays.equals(folded, after)).isPresent();
    }

    /** Collects a page of at most {@code limit} entries, beginning with {@code first}. */
    void collectPage(PageStart<T> first, int limit) {
        byte[] high = Ids.prefixEnd(prefix).orElse(AFTER_ALL_KEYS);
        if (limit == 0) {
            return;
        }
        int fetch = delimiter.length == 0 ? Math.min(limit + 1, LARGEST_FETCH) : FIRST_FETCH;
        List<T> batch = first.rows(source, high, fetch);
        while (!batch.isEmpty()) {
            byte @Nullable [] jump = null;
            for (T row : batch) {
                if (rows.size() + prefixes.size() >= limit) {
                    hasMore = true;
                    return;
                }
                Optional<byte[]> folded = commonPrefixOf(key.apply(row));
                if (folded.isPresent()) {
                    jump = folded.get();
                    break;
                }
                rows.add(row);
                lastRow = row;
                lastPrefix = null;
            }
            if (jump != null) {
                lastPrefix = new String(jump, StandardCharsets.UTF_8);
                lastRow = null;
                prefixes.add(lastPrefix);
                Optional<byte[]> next = Ids.prefixEnd(jump);
                if (next.isEmpty()) {
                    return;
                }
                fetch = FIRST_FETCH;
                batch = source.from(next.get(), high, fetch);
            } else if (batch.size() < fetch) {
                return;
            } else {
                fetch = Math.min(LARGEST_FETCH, fetch * 4);
                batch = source.after(batch.getLast(), high, fetch);
            }
        }
    }

    /** Fetches the first rows of a page. */
    interface PageStart<T> {
        List<T> rows(Source<T> source, byte[] high, int limit);
    }

    /** Returns a key's common prefix, which ends at the first delimiter after the requested prefix. */
    private Optional<byte[]> commonPrefixOf(byte[] bytes) {
        if (delimiter.length == 0) {
            return Optional.empty();
        }
        for (int at = prefix.length; at + delimiter.length <= bytes.length; at++) {
            if (Arrays.equals(bytes, at, at + delimiter.length, delimiter, 0, delimiter.length)) {
                return Optional.of(Arrays.copyOf(bytes, at + delimiter.length));
            }
        }
        return Optional.empty();
    }
}
