package io.spillway.tiering.cost.inventory;

import java.nio.file.Path;
import java.text.Normalizer;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import io.spillway.cluster.api.text.PrintableWriter;
import io.spillway.tiering.cost.inventory.CellException.Kind;
import io.spillway.tiering.cost.inventory.Inventory.Hints;
import io.spillway.tiering.cost.inventory.Inventory.InventoryException;
import io.spillway.tiering.cost.inventory.Inventory.Item;
import io.spillway.tiering.cost.inventory.Inventory.ReadSummary;
import org.jspecify.annotations.Nullable;

/** Turns the rows of any form of inventory into objects, and keeps count of what it leaves out or has to assume. */
final class Rows {

    /** All skipped rows are counted, but only this many are explained. */
    private static final int MAX_REASONS = 5;
    /** Ambiguous rows are deferred until another row resolves them. This many take tens of megabytes. */
    private static final int MAX_DEFERRED_ROWS = 100_000;
    private static final int MAX_REASON_LENGTH = 300;

    private static final Pattern ADDRESS = Pattern.compile("(?:s3|gs|b2)://([^/]+)/(.*)", Pattern.DOTALL);
    private static final Pattern ROOT = Pattern.compile("^(?://\\?/)?(?:[A-Za-z]:/|//[^/]+/[^/]+/|/+|(?:\\./)+)");

    private final Consumer<Item> items;
    private final String prefix;
    private final Set<String> notes = new LinkedHashSet<>();
    private final SizeParser sizes = new SizeParser(notes::add);
    private final TimestampParser times;
    private final List<Row> deferred = new ArrayList<>();
    private final List<String> reasons = new ArrayList<>();
    private long read;
    private long unread;
    private long older;
    private boolean files;
    private boolean uploads;
    private long outsidePrefix;
    private String firstOutside = "";
    private String lastVersioned = "";

    /**
     * What all rows of a file have in common.
     *
     * @param paths whether its keys may be paths of a file system; S3's own keys are taken as they are
     * @param unit bytes of a size that names no unit
     */
    record Source(Path file, boolean paths, long unit) {}

    /**
     * The cells of one object.
     *
     * @param mtime of the file, where the list has that beside the time of the upload; else empty
     */
    record Row(Source source, long line, String bucket, String key, String size, String modified, String mtime,
            @Nullable Map<String, String> tags) {
        Row(Source source, long line, String key, String size, String modified) {
            this(source, line, "", key, size, modified, "", null);
        }
    }

    Rows(Hints hints, LocalDate today, Consumer<Item> items) {
        this.items = items;
        this.times = new TimestampParser(hints.dateOrder(), today, notes::add);
        this.prefix = hints.prefix().map(root -> ROOT.matcher(root.replace('\\', '/')).replaceFirst(""))
                .map(root -> root.isEmpty() || root.endsWith("/") ? root : root + "/").orElse("");
    }

    void add(Row row) throws InventoryException {
        add(row, deferred.size() < MAX_DEFERRED_ROWS);
    }

    private void add(Row row, boolean mayWait) throws InventoryException {
        Matcher address = row.source().paths() && row.key().contains("://") ? ADDRESS.matcher(row.key()) : null;
        boolean addressed = address != null && address.matches();
        String bucket = address != null && addressed ? address.group(1) : row.bucket();
        String key = address != null && addressed
                ? address.group(2)
                : row.source().paths() ? key(row.key()) : row.key();
        if (row.key().isEmpty()) {
            skipRow(row.source().file(), row.line(), "it has no key");
            return;
        }
        if (key.isEmpty() || row.source().paths() && key.equals(".")) {
            // The folder at which find began.
            return;
        }
        try {
            items.accept(new Item(bucket, key.startsWith(prefix) ? key.substring(prefix.length()) : key,
                    sizes.read(row.size(), row.source().unit()), times.read(row.modified()), row.tags(),
                    row.mtime().isBlank() ? null : times.read(row.mtime())));
            read++;
            files |= row.source().paths() && !addressed && row.mtime().isBlank();
            uploads |= (!row.source().paths() || addressed) && row.mtime().isBlank();
            if (!key.startsWith(prefix) && !prefix.equals(key + "/") && outsidePrefix++ == 0) {
                firstOutside = row.key();
            }
            if (!Normalizer.isNormalized(key, Normalizer.Form.NFC)) {
                notes.add("some keys have accents as separate characters (Unicode NFD, as macOS writes them); keys are"
                        + " compared byte by byte, so a rule with an accent that was typed does not match them");
            }
        } catch (CellException e) {
            if (e.kind() == Kind.UNREADABLE) {
                skipRow(row.source().file(), row.line(), String.valueOf(e.getMessage()));
            } else if (e.kind() == Kind.AMBIGUOUS && mayWait) {
                deferred.add(row);
            } else {
                throw new InventoryException(reason(row.source().file(), row.line(), String.valueOf(e.getMessage())));
            }
        }
    }

    /** The key that a file gets when its folder is copied into a bucket. */
    private String key(String path) {
        String key = path;
        if (key.indexOf('\\') >= 0 && (key.indexOf('/') < 0 || key.startsWith(":", 1) || key.startsWith("./"))) {
            notes.add("the inventory has Windows paths; their backslashes were read as /");
            key = key.replace('\\', '/');
        }
        boolean absolute = key.startsWith("/") || key.startsWith(":/", 1);
        if (absolute && prefix.isEmpty()) {
            notes.add(
                    "the inventory has absolute paths, so keys begin with the folders above the share; name those with"
                            + " --strip-prefix");
        }
        return absolute || key.startsWith("./") ? ROOT.matcher(key).replaceFirst("") : key;
    }

    void skipRow(Path file, long line, String why) {
        unread++;
        if (reasons.size() < MAX_REASONS) {
            reasons.add(reason(file, line, why));
        }
    }

    private static String reason(Path file, long line, String why) {
        String reason = PrintableWriter.line(file.getFileName() + ", line " + line + ": " + why);
        return reason.length() > MAX_REASON_LENGTH ? reason.substring(0, MAX_REASON_LENGTH) + "..." : reason;
    }

    /** Whether the last call had the same key: mc lists the versions of a key together, newest first. */
    boolean repeatsPreviousKey(String key) {
        boolean same = key.equals(lastVersioned);
        lastVersioned = key;
        return same;
    }

    /** Counts a version that is not current, or a delete marker. */
    void countNoncurrent() {
        older++;
    }

    /** Records an assumption. Duplicates are dropped, so the text must not vary by row. */
    void note(String assumption) {
        notes.add(assumption);
    }

    /** Processes the deferred rows and returns the summary. */
    ReadSummary finish(Path file) throws InventoryException {
        for (Row row : deferred) {
            add(row, false);
        }
        if (read == 0) {
            throw new InventoryException(unread == 0
                    ? "the inventory " + file + " lists no objects"
                    : "no row of the inventory %s can be read:%n  %s".formatted(file, String.join("\n  ", reasons)));
        }
        if (outsidePrefix > 0) {
            notes.add(PrintableWriter.line(
                    ("--strip-prefix fits %s, so keys such as \"%.200s\" keep their folders; give whole folders,"
                            + " spelt as there")
                            .formatted(
                                    outsidePrefix == read
                                            ? "no row"
                                            : "only %,d of %,d rows".formatted(read - outsidePrefix, read),
                                    firstOutside)));
        }
        return new ReadSummary(unread, reasons, older, List.copyOf(notes), files, uploads);
    }
}
