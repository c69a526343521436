package io.spillway.tiering.cost.inventory;

import java.io.BufferedInputStream;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.CharBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.CodingErrorAction;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.zip.GZIPInputStream;

import de.siegmar.fastcsv.reader.CsvParseException;
import io.spillway.cluster.api.text.PrintableWriter;
import io.spillway.cluster.api.text.TextFile;
import io.spillway.tiering.cost.inventory.JsonListing.Manifest;
import org.jspecify.annotations.Nullable;

/**
 * Reads an inventory object by object. Its form and separator are detected from its first lines. Rows that cannot
 * be read are counted and named; what is ambiguous is refused.
 */
public final class Inventory {

    /** This many characters are sampled to detect the format. */
    private static final int SAMPLE_CHARS = 256 << 10;
    private static final String GZIP = "1f8b";
    private static final Map<String, String> BINARY_SIGNATURES = Map.of("504b0304", "a spreadsheet or a zip file",
            "d0cf11e0",
            "a spreadsheet", "50415231", "a Parquet file", "28b52ffd", "packed by zstd", "fd377a58", "packed by xz");
    /** Matches the start of JSON, but not the bracketed time that starts a line of {@code mc ls}. */
    private static final Pattern JSON = Pattern.compile("\\s*(?:// .*\\s+){0,20}(\\{|\\[\\s*([\\[\\]{\"]|$))");

    /** S3 quotes every field, and begins with the bucket. */
    private static final Pattern S3_ROW = Pattern.compile("\"[a-z0-9][a-z0-9.-]{2,62}\",\".*\"");

    private final Hints hints;
    private final Rows rows;

    private Inventory(Hints hints, Rows rows) {
        this.hints = hints;
        this.rows = rows;
    }

    /**
     * An object as another system lists it.
     *
     * @param tags null if the list says nothing of tags
     * @param mtime of the file, if the list has that beside the time of the upload
     */
    public record Item(String bucket, String key, long size, Instant modified, @Nullable Map<String, String> tags,
            @Nullable Instant mtime) {}

    /** Whether 3/4/2019 is in April or in March, and whether 26-12-01 begins with the year. */
    public enum DateOrder {
        DMY, MDY, YMD
    }

    /**
     * Supplies format details that may not be detectable from the file.
     *
     * @param encoding replaces UTF-8 for a file without a byte order mark; once it is named, invalid bytes are tolerated
     * @param prefix folders at the beginning of paths that will not be part of the keys
     */
    public record Hints(Optional<Charset> encoding, Optional<DateOrder> dateOrder, Optional<String> prefix) {
        public static final Hints NONE = new Hints(Optional.empty(), Optional.empty(), Optional.empty());
    }

    /**
     * Summarises skipped rows and assumptions.
     *
     * @param unread the number of unreadable rows, with the first {@code reasons}
     * @param older the number of noncurrent versions and delete markers
     * @param files whether times may be file times, which an upload does not preserve
     * @param uploads whether some objects have only an upload time
     */
    public record ReadSummary(long unread, List<String> reasons, long older, List<String> notes, boolean files,
            boolean uploads) {
        public ReadSummary {
            reasons = List.copyOf(reasons);
            notes = List.copyOf(notes);
        }
    }

    /** The file is no inventory, is ambiguous or has no readable row; the message names the cause and the remedy. */
    public static final class InventoryException extends Exception {
        private static final long serialVersionUID = 1;

        InventoryException(String message) {
            super(message);
        }
    }

    /** Gives every object of the file to the consumer; rows with an ambiguous date may come last. */
    public static ReadSummary read(Path file, Hints hints, Consumer<Item> items) throws InventoryException {
        Rows rows = new Rows(hints, LocalDate.now(ZoneOffset.UTC), items);
        try {
            new Inventory(hints, rows).readFile(file);
            return rows.finish(file);
        } catch (NoSuchFileException e) {
            throw new InventoryException("there is no inventory " + e.getFile());
        } catch (IOException | UncheckedIOException | CsvParseException e) {
            if (e instanceof CharacterCodingException || e.getCause() instanceof CharacterCodingException) {
                throw needsEncoding(file);
            }
            throw new InventoryException("the inventory " + file + " cannot be read: " + e.getMessage());
        }
    }

    private static InventoryException needsEncoding(Path file) {
        return new InventoryException("the inventory " + file + " is not UTF-8; name its encoding, such as --encoding"
                + " windows-1252 for a CSV from Excel, UTF-16LE, or UTF-8 if only a few names are invalid");
    }

    private void readFile(Path file) throws IOException, InventoryException {
        try (BufferedReader text = open(file)) {
            String sample = sample(text);
            if (sample.isBlank()) {
                throw new InventoryException("the inventory " + file + " is empty");
            }
            // UTF-16 without a byte order mark can pass as UTF-8, but its first character then has a zero byte.
            if (sample.indexOf(0) == 0 || sample.indexOf(0) == 1) {
                throw needsEncoding(file);
            }
            if (!JSON.matcher(sample).lookingAt()) {
                readText(file, text, sample);
                return;
            }
            Optional<Manifest> manifest = JsonListing.read(file, text, rows);
            if (manifest.isPresent()) {
                readManifestFiles(file, manifest.get());
            }
        }
    }

    private void readText(Path file, BufferedReader text, String sample) throws IOException, InventoryException {
        char end = sample.indexOf(0) >= 0 ? 0 : sample.indexOf('\n') < 0 ? '\r' : '\n';
        List<String> all = end == 0 ? List.of(sample.split("\0", -1)) : sample.lines().toList();
        List<String> lines = sample.length() < SAMPLE_CHARS ? all : all.subList(0, all.size() - 1);
        Optional<Table> table = Table.detectByHeader(lines).or(() -> Table.ofS3(lines));
        if (table.isPresent()) {
            requireColumns(file, table.get().columns(), table.get().header());
            table.get().read(file, text, rows);
            return;
        }
        Optional<Listing> listing = Listing.of(file, lines);
        if (listing.isEmpty() && !lines.isEmpty() && S3_ROW.matcher(lines.getFirst()).matches()) {
            throw lacksOptionalFields(file);
        }
        listing.orElseThrow(() -> new InventoryException("the inventory " + file
                + " has no columns that are known, and its lines do not hold a key, a size and a time each; the"
                + " first line has"
                + " to name the columns, as in key,size,modified. For a folder, list with: find . -type f -printf"
                + " '%s %T@ %P\\n'"))
                .read(file, text, end, rows);
    }

    private static void requireColumns(Path file, Columns columns, List<String> names) throws InventoryException {
        if (!columns.missing().isEmpty()) {
            throw new InventoryException(
                    "the inventory %s lacks the column %s; it has %s. Add it, or rename the one that holds it"
                            .formatted(file, String.join(" and ", columns.missing()),
                                    PrintableWriter.line(names.stream().limit(20).map(String::strip)
                                            .collect(Collectors.joining(", ")))));
        }
    }

    private static InventoryException lacksOptionalFields(Path file) {
        return new InventoryException("the S3 Inventory " + file + " needs both optional fields Size and"
                + " LastModifiedDate; select them in the bucket's inventory configuration, and use its next report");
    }

    private void readManifestFiles(Path file, Manifest manifest) throws IOException, InventoryException {
        Columns columns = Columns.fromHeader(manifest.columns());
        if (columns.size() < 0 || columns.modified() < 0) {
            throw lacksOptionalFields(file);
        }
        requireColumns(file, columns, manifest.columns());
        for (String key : manifest.files()) {
            Path part = locateDataFile(file, key);
            try (BufferedReader text = open(part)) {
                Table.ofS3(columns).read(part, text, rows);
            }
        }
    }

    private static String sample(BufferedReader text) throws IOException {
        text.mark(SAMPLE_CHARS + 1);
        CharBuffer sample = CharBuffer.allocate(SAMPLE_CHARS);
        int read = 0;
        while (sample.hasRemaining() && read >= 0) {
            read = text.read(sample);
        }
        text.reset();
        return sample.flip().toString();
    }

    private BufferedReader open(Path file) throws IOException, InventoryException {
        InputStream in = new BufferedInputStream(Files.newInputStream(file), 1 << 16);
        try {
            if (magic(in).startsWith(GZIP)) {
                in = new BufferedInputStream(new GZIPInputStream(in, 1 << 16), 1 << 16);
            }
            String kind = BINARY_SIGNATURES.get(magic(in));
            if (kind != null) {
                throw new InventoryException(
                        "the inventory " + file + " is " + kind + "; save it as CSV, plain or packed by gzip");
            }
            var onError = hints.encoding().isPresent() ? CodingErrorAction.REPLACE : CodingErrorAction.REPORT;
            return new BufferedReader(TextFile.decode(in, hints.encoding().orElse(StandardCharsets.UTF_8), onError),
                    1 << 16);
        } catch (IOException | InventoryException e) {
            in.close();
            throw e;
        }
    }

    private static String magic(InputStream in) throws IOException {
        in.mark(4);
        String magic = HexFormat.of().formatHex(in.readNBytes(4));
        in.reset();
        return magic;
    }

    /** People copy the files beside the manifest, or all folders as they are in the bucket. */
    private static Path locateDataFile(Path manifest, String key) throws InventoryException {
        Path folder = manifest.toAbsolutePath().getParent();
        // S3 puts the files two folders above the manifest's own; a manifest from others may name no file elsewhere.
        int height = 0;
        for (Path up = folder; up != null && height <= 2; up = up.getParent(), height++) {
            for (String tail = key; !tail.isEmpty(); tail = tail.substring(tail.indexOf('/') + 1)) {
                Path data = up.resolve(tail).normalize();
                if (data.startsWith(up) && Files.isRegularFile(data)) {
                    return data;
                }
                if (tail.indexOf('/') < 0) {
                    break;
                }
            }
        }
        throw new InventoryException("the manifest " + manifest + " names " + key
                + ", which is missing; copy it into the same folder");
    }
}
