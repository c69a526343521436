package io.spillway.tiering.cost.inventory;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.Reader;
import java.io.StringReader;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import de.siegmar.fastcsv.reader.CsvParseException;
import de.siegmar.fastcsv.reader.CsvReader;
import de.siegmar.fastcsv.reader.CsvRecord;
import de.siegmar.fastcsv.reader.FieldMismatchStrategy;
import io.spillway.cluster.api.text.Plural;
import io.spillway.tiering.cost.inventory.Inventory.InventoryException;
import io.spillway.tiering.cost.inventory.Rows.Row;
import io.spillway.tiering.cost.inventory.Rows.Source;

/**
 * An inventory with separated values: a table with a header, or one of the files of an S3 Inventory.
 *
 * @param header the names of its columns; none in the files of S3
 * @param skipped lines up to and with the header
 */
record Table(char separator, Columns columns, List<String> header, int skipped) {

    private static final String SEPARATORS = ",;\t|";
    /** Up to this many lines of titles, comments and Excel's {@code sep=;} may precede the header. */
    private static final int MAX_PREAMBLE_LINES = 50;
    /** S3's inventory files may begin with this many delete markers, which have no size. */
    private static final int MAX_LEADING_MARKERS = 1_000;
    private static final int SAMPLE_LINES = 300;

    private static final Pattern RULER = Pattern.compile("[\\s:=+`\\x1a-]*");
    private static final Pattern TOTAL = Pattern.compile("(?i)\\W*(grand total|total|totals|sum)\\W*");

    /** The table whose header names most of the necessary columns, if any line names two of them. */
    static Optional<Table> detectByHeader(List<String> lines) {
        return IntStream.range(0, Math.min(lines.size(), MAX_PREAMBLE_LINES)).boxed()
                .flatMap(line -> SEPARATORS.chars().mapToObj(separator -> {
                    List<String> names = cells(lines.get(line), (char) separator);
                    return new Table((char) separator, Columns.fromHeader(names), names, line + 1);
                })).filter(table -> table.columns.missing().size() < 2)
                .min(Comparator.comparingInt(table -> table.columns.missing().size()))
                .map(table -> table.fittedTo(lines));
    }

    private Table fittedTo(List<String> lines) {
        return new Table(separator, columns.fittedTo(lines.stream().skip(skipped).limit(SAMPLE_LINES)
                .map(line -> cells(line, separator)).filter(this::hasSizeAndTime).toList()), header, skipped);
    }

    private boolean hasSizeAndTime(List<String> row) {
        return IntStream.of(columns.size(), columns.modified())
                .allMatch(column -> Columns.cell(row, column).chars().anyMatch(Character::isDigit));
    }

    /** A file of an S3 Inventory without its manifest. Every row there begins with the same bucket. */
    static Optional<Table> ofS3(List<String> lines) {
        List<List<String>> rows = lines.stream().filter(line -> !line.isBlank()).limit(MAX_LEADING_MARKERS)
                .map(line -> cells(line, ',')).filter(row -> !row.isEmpty()).toList();
        return rows.stream().map(List::getFirst).distinct().count() > 1
                ? Optional.empty()
                : rows.stream().flatMap(row -> Columns.ofS3(row).stream()).findFirst().map(Table::ofS3);
    }

    static Table ofS3(Columns columns) {
        return new Table(',', columns, List.of(), 0);
    }

    private static List<String> cells(String line, char separator) {
        try (CsvReader<CsvRecord> reader = reader(new StringReader(line), separator)) {
            return reader.stream().findFirst().map(CsvRecord::getFields).orElse(List.of());
        } catch (IOException | CsvParseException _) {
            return List.of();
        }
    }

    @SuppressWarnings("removal") // The replacement accepts only white space after a closing quote.
    private static CsvReader<CsvRecord> reader(Reader text, char separator) {
        return CsvReader.builder().fieldSeparator(separator).extraFieldStrategy(FieldMismatchStrategy.IGNORE)
                .missingFieldStrategy(FieldMismatchStrategy.IGNORE).allowExtraCharsAfterClosingQuote(true)
                .ofCsvRecord(text);
    }

    void read(Path file, BufferedReader text, Rows rows) throws IOException, InventoryException {
        for (int line = 0; line < skipped; line++) {
            String _ = text.readLine();
        }
        Source source = new Source(file, !header.isEmpty() && columns.bucket() < 0, columns.unit());
        columns.noteAssumptions(header, rows::note);
        // Blanks around a key are part of it, unless the header shows that this file pads its cells.
        boolean padded = header.stream().anyMatch(name -> !name.equals(name.strip()));
        try (CsvReader<CsvRecord> records = reader(text, separator)) {
            for (CsvRecord record : records) {
                List<String> row = record.getFields();
                readRow(source, skipped + record.getStartingLineNumber(),
                        padded ? row.stream().map(Table::unpadded).toList() : row, rows);
            }
        }
    }

    private static String unpadded(String cell) {
        String text = cell.strip();
        return text.length() > 1 && text.startsWith("\"") && text.endsWith("\"") && cell.startsWith(" ")
                ? text.substring(1, text.length() - 1)
                : text;
    }

    private void readRow(Source source, long line, List<String> cells, Rows rows) throws InventoryException {
        List<String> row = rejoinSplitKey(cells);
        if (row.size() <= columns.lastRequiredIndex() && row.getLast().indexOf('\n') >= 0) {
            throw new CsvParseException("the quote in line " + line + " is never closed");
        }
        if (spansRows(cells)) {
            throw new CsvParseException("the quote in line " + line + " runs on into the next rows; put a value that"
                    + " holds a quote in quotes, and double its own, as in \"disk 5\"\".img\"");
        }
        if (isDecoration(row) || columns.isFolder(row)) {
            return;
        }
        if (row.size() <= columns.lastRequiredIndex() || isShifted(row)) {
            rows.skipRow(source.file(), line, "it has " + Plural.count(row.size(), "column")
                    + (row.size() > columns.lastRequiredIndex()
                            ? "; put values that hold the separator in quotes"
                            : ""));
        } else if (columns.isNoncurrent(row)) {
            rows.countNoncurrent();
        } else {
            try {
                String key = columns.keyOf(row);
                rows.add(new Row(source, line, Columns.cell(row, columns.bucket()),
                        header.isEmpty() ? URLDecoder.decode(key, StandardCharsets.UTF_8) : key,
                        columns.sizeOf(row, rows::note),
                        row.get(columns.modified()), Columns.cell(row, columns.mtime()),
                        columns.tags() < 0 ? null : tags(Columns.cell(row, columns.tags()))));
            } catch (IllegalArgumentException _) {
                rows.skipRow(source.file(), line, "its key or its tags are not written as S3 writes them");
            }
        }
    }

    /** A quoted value may hold line breaks, but only one line of a row has its size and time. */
    private boolean spansRows(List<String> row) {
        for (String cell : row) {
            if (cell.indexOf('\n') >= 0 || cell.indexOf('\r') >= 0) {
                return String.join(String.valueOf(separator), row).replace("\"", "").lines()
                        .filter(line -> !line.isBlank())
                        .map(line -> rejoinSplitKey(cells(line, separator))).filter(this::hasSizeAndTime).count() > 1;
            }
        }
        return false;
    }

    /**
     * Returns whether a row is empty, a ruler, a comment, a total or a repeated header. None of these has a digit in
     * the time column.
     */
    private boolean isDecoration(List<String> row) {
        String time = Columns.cell(row, columns.modified());
        if (!time.isEmpty() && Character.isDigit(time.charAt(0))) {
            return false;
        }
        return row.stream().allMatch(cell -> RULER.matcher(cell).matches())
                || time.isBlank() && (row.getFirst().startsWith("#") && row.size() <= columns.lastRequiredIndex()
                        || TOTAL.matcher(row.getFirst()).matches())
                || !header.isEmpty() && time.strip().equals(header.get(columns.modified()).strip());
    }

    /**
     * Returns whether a separator inside a number has shifted the cells, leaving extra cells and a bare number as the
     * time.
     */
    private boolean isShifted(List<String> row) {
        return extraCellCount(row) > 0 && row.get(columns.modified()).matches("\\s*[0-9]{1,8}([.][0-9]*)?\\s*");
    }

    private int extraCellCount(List<String> row) {
        int last = row.size();
        while (last > header.size() && row.get(last - 1).isBlank()) {
            last--;
        }
        return header.isEmpty() ? 0 : last - header.size();
    }

    /** find and shell loops do not quote a name that holds the separator. */
    private List<String> rejoinSplitKey(List<String> row) {
        int extra = extraCellCount(row);
        if (extra <= 0) {
            return row;
        }
        List<String> pieces = row.subList(columns.key(), columns.key() + extra + 1);
        if (pieces.stream().skip(1).anyMatch(piece -> piece.matches("\\s*[0-9.]+\\s*"))) {
            return row;
        }
        return Stream.of(row.subList(0, columns.key()), List.of(String.join(String.valueOf(separator), pieces)),
                row.subList(columns.key() + extra + 1, row.size())).flatMap(List::stream).toList();
    }

    /** Parses tags in the form of S3's tagging header: {@code project=apollo&stage=raw}. */
    private static Map<String, String> tags(String text) {
        Map<String, String> tags = new HashMap<>();
        for (String tag : text.isBlank() ? new String[0] : text.strip().split("&")) {
            String[] pair = tag.split("=", 2);
            tags.put(URLDecoder.decode(pair[0], StandardCharsets.UTF_8),
                    pair.length < 2 ? "" : URLDecoder.decode(pair[1], StandardCharsets.UTF_8));
        }
        return tags;
    }
}
