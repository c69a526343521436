package io.spillway.tiering.cost.inventory;

import java.io.IOException;
import java.io.Reader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.json.JsonReadFeature;
import io.spillway.tiering.cost.inventory.Inventory.InventoryException;
import io.spillway.tiering.cost.inventory.Rows.Row;
import io.spillway.tiering.cost.inventory.Rows.Source;

/**
 * An inventory in JSON: an array of objects, one object a line, an answer of the AWS CLI with its arrays, or the
 * manifest of an S3 Inventory. It is read as a stream.
 */
final class JsonListing {

    /** No listing has its objects deeper than this. */
    private static final int MAX_DEPTH = 4;
    /** Fields that are kept of one object; listings have a dozen. */
    private static final int MAX_FIELDS = 200;
    private static final int MAX_FOLDERS = 10_000;
    private static final Set<String> NEXT_PAGE = Set.of("NextToken", "NextContinuationToken", "NextMarker",
            "NextKeyMarker");

    private final Path file;
    private final JsonParser json;
    private final Rows rows;
    private final List<String> files = new ArrayList<>();
    /** Folders in which no entry has been seen, with their lines. */
    private final Map<String, Long> folders = new LinkedHashMap<>();
    private boolean recursive;
    private String schema = "";
    /** Objects of one listing have the same fields, so those of the last one are looked up once. */
    private List<String> names = List.of();
    private Columns columns = Columns.fromHeader(List.of());
    private Columns noted = columns;

    /** The files that make up an S3 Inventory, and their columns. */
    record Manifest(List<String> columns, List<String> files) {}

    private JsonListing(Path file, JsonParser json, Rows rows) {
        this.file = file;
        this.json = json;
        this.rows = rows;
    }

    /** Adds the objects of a listing to the rows, or returns the manifest that the file is. */
    static Optional<Manifest> read(Path file, Reader text, Rows rows) throws IOException, InventoryException {
        try (JsonParser json = JsonFactory.builder().enable(JsonReadFeature.ALLOW_TRAILING_COMMA)
                .enable(JsonReadFeature.ALLOW_JAVA_COMMENTS).build().createParser(text)) {
            JsonListing listing = new JsonListing(file, json, rows);
            while (json.nextToken() != null) {
                listing.readValue("", 0);
            }
            listing.reportUnlistedFolders();
            if (listing.schema.isEmpty() != listing.files.isEmpty()) {
                throw new InventoryException(
                        file + " is not an S3 inventory manifest: it names no fileSchema or no files");
            }
            return Optional.of(new Manifest(List.of(listing.schema.split(",", -1)), listing.files))
                    .filter(manifest -> !manifest.files().isEmpty());
        } catch (JsonProcessingException e) {
            throw new InventoryException("the inventory %s is not valid JSON, or is cut off%s: %s".formatted(file,
                    e.getLocation() == null ? "" : ", in line " + e.getLocation().getLineNr(),
                    String.valueOf(e.getOriginalMessage())
                            .replaceFirst("(?s)\\s*\\((start marker|for \\w+ starting).*|: enable `.*", "")));
        }
    }

    /** @param within the name of the array that the value stands in */
    private void readValue(String within, int depth) throws IOException, InventoryException {
        if (depth > MAX_DEPTH) {
            json.skipChildren();
        } else if (json.currentToken() == JsonToken.START_OBJECT) {
            readObject(within, depth);
        } else if (json.currentToken() == JsonToken.START_ARRAY) {
            readArray(within, depth);
        }
    }

    private void readArray(String name, int depth) throws IOException, InventoryException {
        long line = json.currentLocation().getLineNr();
        List<String> scalars = new ArrayList<>();
        int number = -1;
        while (json.nextToken() != JsonToken.END_ARRAY) {
            if (!json.currentToken().isScalarValue()) {
                readValue(name, depth + 1);
            } else if (depth == 0) {
                rows.skipRow(file, json.currentLocation().getLineNr(), "it describes no object");
            } else if (scalars.size() < MAX_FIELDS) {
                number = json.currentToken().isNumeric() ? scalars.size() : number;
                scalars.add(json.getText());
            }
        }
        if (!name.isEmpty() || scalars.isEmpty()) {
            return;
        }
        // --query 'Contents[].[Key,Size,LastModified]', in any order.
        if (scalars.size() != 3 || number < 0) {
            rows.skipRow(file, line, "it is not a list of a key, a size and a time");
            return;
        }
        String size = scalars.remove(number);
        String time = scalars.remove(scalars.getLast().matches("\\d{4}-\\d\\d-\\d\\dT.*") ? 1 : 0);
        rows.add(new Row(new Source(file, false, 1), line, scalars.getFirst(), size, time));
    }

    private void readObject(String within, int depth) throws IOException, InventoryException {
        long line = json.currentLocation().getLineNr();
        List<String> fields = new ArrayList<>();
        List<String> row = new ArrayList<>();
        boolean envelope = false;
        while (json.nextToken() != JsonToken.END_OBJECT) {
            String name = json.currentName();
            JsonToken token = json.nextToken();
            if (token.isScalarValue() && token != JsonToken.VALUE_NULL && fields.size() < MAX_FIELDS) {
                fields.add(name);
                row.add(json.getText());
            } else if (depth == 0
                    && (token == JsonToken.START_ARRAY || token == JsonToken.START_OBJECT && fields.isEmpty())) {
                envelope = true;
                readNested(name);
            } else {
                json.skipChildren();
            }
        }
        if (!fields.equals(names)) {
            names = fields;
            columns = Columns.fromHeader(fields);
        }
        if (depth == 0 && (envelope || columns.key() < 0) && !columns.missing().isEmpty()) {
            readEnvelope(line, row);
        } else {
            readEntry(within, line, row);
        }
    }

    /** Arrays hold the objects, directly or in one more wrapper. */
    private void readNested(String name) throws IOException, InventoryException {
        if (json.currentToken() == JsonToken.START_ARRAY) {
            readArray(name, 1);
            return;
        }
        while (json.nextToken() != JsonToken.END_OBJECT) {
            String inner = json.currentName();
            if (json.nextToken() == JsonToken.START_ARRAY) {
                readArray(inner, 2);
            } else {
                json.skipChildren();
            }
        }
    }

    private void readEnvelope(long line, List<String> row) throws InventoryException {
        String format = Columns.cell(row, names.indexOf("fileFormat"));
        if (!format.isEmpty() && !format.equals("CSV")) {
            throw new InventoryException(
                    file + " is of an inventory in the format " + format + "; have S3 make one in the format CSV");
        }
        schema = Columns.cell(row, names.indexOf("fileSchema"));
        if (names.stream().anyMatch(NEXT_PAGE::contains)
                || Columns.cell(row, names.indexOf("IsTruncated")).equals("true")) {
            rows.skipRow(file, line, "the listing is one page of several; list without --max-items and --no-paginate");
        } else if (Columns.cell(row, names.indexOf("status")).equals("error")) {
            rows.skipRow(file, line, "the command that made the listing reported an error");
        }
    }

    /** rclone lists empty folders when it recurses; mc, whose folders end with a slash, lists none then. */
    private void reportUnlistedFolders() {
        folders.forEach((folder, line) -> {
            if (!recursive || folder.endsWith("/")) {
                rows.skipRow(file, line, "it is a folder whose objects are not listed; list with --recursive"
                        + (folder.endsWith("/") ? "" : " --files-only"));
            }
        });
    }

    private void readEntry(String within, long line, List<String> row) throws InventoryException {
        Columns fitted = columns.fittedTo(List.of(row));
        String key = fitted.keyOf(row);
        for (int slash = key.indexOf('/'); slash >= 0
                && slash < key.length() - 1; slash = key.indexOf('/', slash + 1)) {
            recursive = true;
            folders.remove(key.substring(0, slash + 1));
        }
        recursive |= key.contains("\\");
        if (columns.isFolder(row)) {
            // A folder with an ETag is a directory marker, which recursive listings have too.
            if (folders.size() < MAX_FOLDERS && Columns.cell(row, names.indexOf("etag")).isEmpty()) {
                folders.put(key, line);
            }
            return;
        }
        if (within.equals("files") && columns.modified() < 0 && names.contains("key")) {
            files.add(row.get(columns.key()));
        } else if (within.equals("DeleteMarkers") || names.contains("versionOrdinal") && rows.repeatsPreviousKey(key)
                || columns.isNoncurrent(row)) {
            rows.countNoncurrent();
        } else if (within.equals("CommonPrefixes")) {
            rows.skipRow(file, line, "it is a folder whose objects are not listed; list without --delimiter");
        } else if (!columns.missing().isEmpty()) {
            rows.skipRow(file, line, "it has no field for " + String.join(" and ", columns.missing()));
        } else {
            if (!fitted.equals(noted)) {
                noted = fitted;
                fitted.noteAssumptions(names, rows::note);
            }
            boolean ofS3 = names.contains("Key") || names.contains("etag");
            rows.add(new Row(new Source(file, !ofS3, columns.unit()), line, Columns.cell(row, columns.bucket()),
                    key, columns.sizeOf(row, rows::note), row.get(columns.modified()),
                    Columns.cell(row, columns.mtime()), null));
        }
    }
}
