package io.spillway.tiering.cost.inventory;

import java.io.IOException;
import java.io.Reader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import io.spillway.tiering.cost.inventory.Inventory.InventoryException;
import io.spillway.tiering.cost.inventory.Rows.Row;
import io.spillway.tiering.cost.inventory.Rows.Source;

/**
 * An inventory that a command printed, one object a line and without a header. The key is whatever size and time leave
 * of the line, so it may hold blanks and separators.
 *
 * @param line has the groups key, size and time
 */
record Listing(Pattern line, Keys keys) {

    /** How a command writes keys. */
    enum Keys {
        S3, PATHS, ESCAPED_PATHS
    }

    private static final String CLOCK = "\\d\\d?:\\d\\d(?::\\d\\d(?:\\.\\d+)?)?";
    private static final String DATE = "\\d{4}-\\d\\d-\\d\\d(?:[ T+]" + CLOCK + "(?:Z| ?[+-]\\d\\d:?\\d\\d)?)?";
    private static final String TIME = "\"?(?<time>(?>" + DATE + ")|\\d{9,10}(?:\\.\\d+)?|\\w{3} \\w{3} +\\d\\d? "
            + CLOCK
            + " \\d{4}|\\d\\d?[./]\\d\\d?[./]\\d{4}(?: " + CLOCK + "(?: [AP]M)?)?+)\"?";
    private static final String SIZE = "\"?(?<size>\\d+)\"?";
    private static final String ROUNDED = "(?<size>\\d+(?:\\.\\d+)? ?(?:Bytes?|[KMGTP]iB|B)|\\d+)";
    /** A plain size ends in column 30, so a word behind it belongs to the key even if it looks like a unit. */
    private static final String AWS_SIZE = "(?<size>\\d+(?<=^.{30})|\\d{1,4}(?:\\.\\d+)? ?(?:Bytes?|[KMGTP]iB)|\\d+B?)";
    private static final String KEY = "(?<key>.+)";

    /** The forms of known commands come first, and win where another form fits as well. */
    private static final List<Listing> KNOWN_FORMATS = List.of(
            // s3cmd ls
            of("(?<time>" + DATE + ") +" + SIZE + " +(?<key>s3://.+)", Keys.PATHS),
            // aws s3 ls
            of("(?<time>\\d{4}-\\d\\d-\\d\\d \\d\\d:\\d\\d:\\d\\d) +" + AWS_SIZE + " (?<key>(?!\\.?/).+)", Keys.S3),
            // aws s3api list-objects-v2 --output text
            of("CONTENTS\t(?:[A-Z_]+\t)?\"[^\t]*\"\t" + KEY + "\t" + TIME + "\t" + SIZE + "(?:\t.*)?", Keys.S3),
            // mc ls, also with --versions
            of("\\[(?<time>[^]]{19,30})] +" + ROUNDED
                    + " (?:(?:STANDARD|GLACIER|DEEP_ARCHIVE|REDUCED|ONEZONE|INTELLIGENT)[A-Z_]* )?"
                    + "(?:(?:[A-Z_]+ )? *\\S+ v\\d+ (?<version>PUT|DEL) )?"
                    + KEY, Keys.S3),
            // find -exec ls -l
            of("-\\S{9,10} +\\d+ \\S+ +\\S+ +" + SIZE + " (?<time>(?>" + DATE + ")|\\w{3} +\\d\\d? +(?:\\d{4}|" + CLOCK
                    + ")) "
                    + KEY, Keys.PATHS),
            // find -ls
            of("\\s*\\d+ +\\d+ -\\S{9,10} +\\d+ \\S+ +\\S+ +" + SIZE + " (?<time>\\w{3} +\\d\\d? +(?:\\d{4}|" + CLOCK
                    + ")) "
                    + KEY, Keys.ESCAPED_PATHS));

    /** Folders, links, totals and the other lines that these commands print beside files. */
    private static final Pattern NO_OBJECT = Pattern
            .compile("\\s*|#.*|\\s*Total (Objects|Size): .*|TOTAL: .*|None(\t.*)?|total \\d+"
                    + "|(CHECKSUMALGORITHM|OWNER|RESTORESTATUS)\t.*|\\s*\\d+ +\\d+ [dlbcps]\\S{9,10} .*");
    private static final Pattern NOT_RECURSIVE = Pattern.compile("\\s+(PRE|DIR) .*/|COMMONPREFIXES\t.*|\\[.*] +0B .*/");
    private static final Pattern MORE_VALUES = Pattern
            .compile("\t|^[\\d.]+[,;|]|[,;|][\\d.]+$|^\\d{9,}\\S* | \\d{9,}[.\\d]*$|^\\d+ \\.?/");
    private static final Pattern ESCAPE = Pattern.compile("(?:\\\\[0-3][0-7]{2})+|\\\\(.)");

    /** Four times the longest path. */
    private static final int MAX_LINE_LENGTH = 16 << 10;
    private static final int SAMPLE_LINES = 300;

    private static Listing of(String line, Keys keys) {
        return new Listing(Pattern.compile(line, Pattern.DOTALL), keys);
    }

    /**
     * What {@code find -printf}, {@code stat} and {@code rclone lsl} print: the three values in some order, perhaps
     * behind {@code %y}.
     */
    private static Stream<Listing> printfFormats() {
        return Stream.of("\t", ",", ";", "\\|", " +").flatMap(gap -> Stream
                .of(List.of(KEY, SIZE, TIME), List.of(KEY, TIME, SIZE), List.of(SIZE, TIME, KEY),
                        List.of(TIME, SIZE, KEY),
                        List.of(SIZE, KEY, TIME), List.of(TIME, KEY, SIZE))
                .flatMap(order -> Stream.of("(?<type>[fdl])" + gap, " *+")
                        .map(first -> of(first + String.join(gap, order), Keys.PATHS))));
    }

    /** The form that most of the first lines have; empty if no form fits half of them. */
    static Optional<Listing> of(Path file, List<String> lines) throws InventoryException {
        List<String> sample = lines.stream().filter(line -> line.length() <= MAX_LINE_LENGTH
                && !NOT_RECURSIVE.matcher(line).matches()).limit(SAMPLE_LINES).toList();
        Comparator<Listing> byFit = Comparator.comparingLong(form -> form.countMatches(sample));
        Listing best = Stream.concat(KNOWN_FORMATS.stream(), printfFormats()).max(byFit).orElseThrow();
        long fitting = best.countMatches(sample);
        if (fitting == 0 || 2 * fitting < sample.stream().filter(line -> !NO_OBJECT.matcher(line).matches()).count()) {
            if (lines.stream().anyMatch(line -> NOT_RECURSIVE.matcher(line).matches())) {
                throw new InventoryException("the inventory " + file + " lists folders only; list with --recursive");
            }
            return Optional.empty();
        }
        if (!KNOWN_FORMATS.contains(best) && !best.hasMoreValues(sample)
                && printfFormats().filter(form -> form.countMatches(sample) == fitting)
                        .anyMatch(form -> best.isSwappedIn(form, sample))) {
            throw new InventoryException(
                    "the inventory " + file + " has two numbers in each line, and either could be the"
                            + " size or the time; name the columns in a first line, as in key,size,modified");
        }
        if (!KNOWN_FORMATS.contains(best) && best.hasMoreValues(sample)) {
            throw new InventoryException(
                    "the inventory " + file + " has more values in each line than a key, a size and a"
                            + " time; name the columns in a first line, as in key,size,modified");
        }
        return Optional.of(best);
    }

    private long countMatches(List<String> sample) {
        return sample.stream().filter(text -> line.matcher(text).matches()).count();
    }

    /** Whether what was taken for the key begins or ends with another column in every line. */
    private boolean hasMoreValues(List<String> sample) {
        return sample.stream().map(line::matcher).filter(Matcher::matches)
                .allMatch(found -> MORE_VALUES.matcher(found.group("key")).find());
    }

    private boolean isSwappedIn(Listing other, List<String> sample) {
        return sample.stream().anyMatch(text -> {
            Matcher mine = line.matcher(text);
            Matcher theirs = other.line.matcher(text);
            return mine.matches() && theirs.matches() && mine.start("size") == theirs.start("time");
        });
    }

    /** @param end of each line; a carriage return before it is dropped */
    void read(Path file, Reader text, char end, Rows rows) throws IOException, InventoryException {
        Source source = new Source(file, keys != Keys.S3, 1);
        StringBuilder current = new StringBuilder();
        char[] buffer = new char[1 << 16];
        long number = 0;
        for (int count = text.read(buffer); count >= 0; count = text.read(buffer)) {
            for (int at = 0; at < count; at++) {
                if (buffer[at] == end) {
                    readRow(source, ++number, current, rows);
                    current.setLength(0);
                } else if (current.length() <= MAX_LINE_LENGTH) {
                    current.append(buffer[at]);
                }
            }
        }
        readRow(source, ++number, current, rows);
    }

    private void readRow(Source source, long number, StringBuilder read, Rows rows) throws InventoryException {
        String text = read.substring(0,
                read.length() - (!read.isEmpty() && read.charAt(read.length() - 1) == '\r' ? 1 : 0));
        Matcher found = line.matcher(text);
        if (text.length() >= MAX_LINE_LENGTH) {
            rows.skipRow(source.file(), number, "it is longer than any path");
        } else if (text.endsWith("/") && NOT_RECURSIVE.matcher(text).matches()) {
            rows.skipRow(source.file(), number, "it is a folder whose objects are not listed; list with --recursive");
        } else if (found.matches()) {
            String version = line.namedGroups().containsKey("version") ? found.group("version") : null;
            if (version != null && (rows.repeatsPreviousKey(found.group("key")) || version.equals("DEL"))) {
                rows.countNoncurrent();
            } else if (!line.namedGroups().containsKey("type") || found.group("type").equals("f")) {
                rows.add(new Row(source, number, key(found.group("key")), found.group("size"), found.group("time")));
            }
        } else if (!NO_OBJECT.matcher(text).matches() && !(number == 1 && text.chars().noneMatch(Character::isDigit))) {
            rows.skipRow(source.file(), number, "it has no key, size and time as the other lines do");
        }
    }

    private String key(String written) {
        if (keys == Keys.ESCAPED_PATHS) {
            return ESCAPE.matcher(written).replaceAll(escape -> Matcher.quoteReplacement(escape.group(1) == null
                    ? new String(escape.group().translateEscapes().getBytes(StandardCharsets.ISO_8859_1),
                            StandardCharsets.UTF_8)
                    : escape.group(1)));
        }
        return keys == Keys.PATHS && written.length() > 2 && written.startsWith("\"") && written.endsWith("\"")
                ? written.substring(1, written.length() - 1).replace("\"\"", "\"")
                : written;
    }
}
