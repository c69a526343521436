package io.spillway.tiering.cost.inventory;

import java.text.Normalizer;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import io.spillway.cluster.api.text.PrintableWriter;

/**
 * Where the columns of a table are, or the fields of a JSON object; -1 for one that is not there.
 *
 * @param folder holds the path of the key, which then is a name alone
 * @param unit bytes of the unit in the name of the size's column
 * @param mtime the file's time, where {@code modified} is that of an upload
 * @param type says whether the row is a folder
 * @param fileName stands beside a path, which may then be that of the folder
 * @param sizeUnit holds the unit of each row's size
 */
record Columns(int bucket, int folder, int key, int size, long unit, int modified, int mtime, int latest, int marker,
        int tags, int type, int fileName, int sizeUnit) {

    // In order of preference: rclone has a Name beside its Path, and Windows a CreationTime beside its LastWriteTime.
    private static final List<String> PATH = List.of("key", "objectkey", "path", "fullname", "fullpath", "filepath",
            "relativepath", "pathname");
    private static final List<String> NAME = List.of("name", "object", "objectname", "filename", "file");
    private static final List<String> FOLDER = List.of("directoryname", "directory", "folderpath", "folder",
            "directorypath", "dirname", "parentpath", "parentfolder");
    private static final List<String> SIZE = List.of("size", "bytes", "length", "filesize", "objectsize",
            "contentlength");
    private static final List<String> MODIFIED = List.of("modified", "lastmodified", "lastmodifieddate",
            "lastmodifiedtime", "datemodified", "modifieddate", "modifiedtime", "modifiedat", "modificationtime",
            "modificationdate", "lastwritetimeutc", "lastwritetime", "modtime", "mtime", "updated", "updatedat");
    private static final Pattern LIKE_MODIFIED = Pattern.compile("(file|content)?(date|time|datetime)?"
            + "((last)?(modified|modification|modify|updated)|last(mod|update|changed?|write|written|edited|saved)"
            + "|(mod|update|changed?|write|edited)(?=.))(on|at|date|time|datetime|timestamp|ts)?(gmt|local)?");
    private static final List<String> OTHER_TIME = List.of("created", "timestamp", "datetime", "date");
    private static final List<String> UNIT = List.of("sizeunit", "sizeunits", "unit", "units", "uom");
    private static final List<String> TYPE = List.of("isdir", "isdirectory", "psiscontainer", "type", "mode",
            "attributes");

    private static final Pattern EXTENSION = Pattern.compile("\\.\\p{Alpha}\\w{0,4}$");
    private static final Pattern NON_ALPHANUMERIC = Pattern.compile("[^\\p{L}\\p{N}]");
    private static final Pattern IS_FOLDER = Pattern.compile("(?i)true|d|folder|dir|.*\\bdirectory\\b.*|d[-a-z]{4,9}");

    static Columns fromHeader(List<String> written) {
        List<String> names = written.stream().map(Columns::normalizeName).toList();
        int size = indexOfFirst(names, SIZE);
        long unit = 1;
        for (int at = 0; at < names.size() && size < 0; at++) {
            OptionalLong named = unitIn(names.get(at));
            size = named.isPresent() ? at : -1;
            unit = named.orElse(1);
        }
        int path = indexOfFirst(names, PATH);
        List<String> times = names.stream().map(name -> name.endsWith("utc") && !MODIFIED.contains(name)
                ? name.substring(0, name.length() - 3)
                : name).toList();
        int modified = indexOfFirst(times,
                Stream.of(MODIFIED, times.stream().filter(LIKE_MODIFIED.asMatchPredicate()).toList(),
                        OTHER_TIME).flatMap(List::stream).toList());
        int mtime = names.indexOf("mtime");
        return new Columns(names.indexOf("bucket"), path < 0 ? indexOfFirst(names, FOLDER) : -1,
                path < 0 ? indexOfFirst(names, NAME) : path, size, unit, modified, mtime == modified ? -1 : mtime,
                names.indexOf("islatest"), names.indexOf("isdeletemarker"), names.indexOf("tags"), indexOfFirst(names,
                        TYPE),
                path >= 0 && names.get(path).contains("path") ? indexOfFirst(names, NAME) : -1,
                size >= 0 && unit == 1 && !names.get(size).contains("byte") ? indexOfFirst(names, UNIT) : -1);
    }

    /** Takes the path for the folder if it lacks the file's name in most of the rows. */
    Columns fittedTo(List<List<String>> rows) {
        return fileName < 0 || 2 * rows.stream().filter(this::pathLacksName).count() <= rows.size()
                ? this
                : new Columns(bucket, key, fileName, size, unit, modified, mtime, latest, marker, tags, type, fileName,
                        sizeUnit);
    }

    private boolean pathLacksName(List<String> row) {
        String path = "/" + cell(row, key).strip().replace('\\', '/');
        String name = cell(row, fileName).strip().replace('\\', '/');
        boolean title = EXTENSION.matcher(path).find() && !EXTENSION.matcher(name).find();
        return !name.isEmpty() && !path.endsWith("/" + name) && !title;
    }

    /** Names the columns whose meaning was assumed. */
    void noteAssumptions(List<String> names, Consumer<String> notes) {
        if (OTHER_TIME.stream().anyMatch(normalizeName(cell(names, modified))::startsWith)
                && !normalizeName(cell(names, modified)).contains("modif")) {
            notes.accept(
                    PrintableWriter.line("ages count from the inventory's column \"" + cell(names, modified).strip()
                            + "\"; if another column holds the modification time, rename that to modified"));
        }
        if (fileName >= 0 && fileName == key) {
            notes.accept(PrintableWriter
                    .line("the inventory's column \"" + cell(names, folder).strip() + "\" was read as the folder of \""
                            + cell(names, key).strip() + "\"; if it holds whole keys, rename it to key"));
        }
    }

    /** The size with its unit. A column of that name may also hold something else, such as a department. */
    String sizeOf(List<String> row, Consumer<String> notes) {
        String written = row.get(size);
        String named = cell(row, sizeUnit).strip();
        if (named.isEmpty() || !written.matches(".*\\d\\s*")) {
            return written;
        }
        if (SizeParser.unit(named).isEmpty()) {
            notes.accept(
                    "the inventory's unit column has values that are no unit such as MB or GiB; those sizes"
                            + " count as bytes");
            return written;
        }
        return written + " " + named;
    }

    /** S3's own files name no columns: bucket and key come first, and a time follows the size. */
    static Optional<Columns> ofS3(List<String> row) {
        for (int size = 2; size + 1 < row.size() && row.getFirst().matches("[a-z0-9][a-z0-9.-]{2,62}"); size++) {
            if (row.get(size).matches("[0-9]+") && row.get(size + 1).matches("[0-9]{4}-[0-9]{2}-[0-9]{2}T.*")) {
                boolean versions = size >= 5;
                return Optional.of(new Columns(0, -1, 1, size, 1, size + 1, -1, versions ? size - 2 : -1,
                        versions ? size - 1 : -1, -1, -1, -1, -1));
            }
        }
        return Optional.empty();
    }

    private static String normalizeName(String name) {
        return NON_ALPHANUMERIC.matcher(Normalizer.normalize(name, Normalizer.Form.NFKC)).replaceAll("")
                .toLowerCase(Locale.ROOT);
    }

    private static int indexOfFirst(List<String> names, List<String> wanted) {
        return wanted.stream().filter(names::contains).map(names::indexOf).findFirst().orElse(-1);
    }

    /** Returns the unit, in bytes, of a column name such as {@code Size (MB)} or {@code size_in_bytes}. */
    private static OptionalLong unitIn(String name) {
        return SIZE.stream().filter(name::startsWith)
                .map(size -> SizeParser.unit(name.substring(size.length()).replaceFirst("^in", "")))
                .filter(OptionalLong::isPresent).findFirst().orElseGet(OptionalLong::empty);
    }

    /** Returns the names of the required columns that are missing. */
    List<String> missing() {
        return Stream.of(key < 0 ? "key" : "", size < 0 ? "size" : "", modified < 0 ? "modified" : "")
                .filter(name -> !name.isEmpty()).toList();
    }

    /** The last column that every row needs. */
    int lastRequiredIndex() {
        return Math.max(key, Math.max(size, modified));
    }

    boolean isNoncurrent(List<String> row) {
        return cell(row, latest).strip().equalsIgnoreCase("false")
                || cell(row, marker).strip().equalsIgnoreCase("true");
    }

    boolean isFolder(List<String> row) {
        return type >= 0 && IS_FOLDER.matcher(cell(row, type).strip()).matches();
    }

    String keyOf(List<String> row) {
        String above = cell(row, folder);
        return above.isEmpty() || above.endsWith("/") || above.endsWith("\\")
                ? above + cell(row, key)
                : above + (above.indexOf('\\') >= 0 ? "\\" : "/") + cell(row, key);
    }

    /** Returns a cell's text; empty if the column is missing. */
    static String cell(List<String> row, int column) {
        return column < 0 || column >= row.size() ? "" : row.get(column);
    }
}
