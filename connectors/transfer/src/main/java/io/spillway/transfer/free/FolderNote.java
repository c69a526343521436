package io.spillway.transfer.free;

import java.io.BufferedReader;
import java.io.IOException;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.ByteBuffer;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

import io.spillway.cluster.api.name.Shell;
import io.spillway.transfer.ShareNames;
import io.spillway.transfer.folder.FileAcls;
import io.spillway.transfer.folder.FileNames;
import io.spillway.transfer.folder.FileStatus;
import io.spillway.transfer.folder.Xattrs;
import org.jspecify.annotations.Nullable;

import static java.nio.charset.StandardCharsets.UTF_8;

/**
 * The text file that tells a folder's users which files have left, and how to get them back.
 *
 * @param owner the user that the service has on the share; a file of anybody else is never changed
 */
record FolderNote(Descriptor folder, int owner) {
    private static final String HEADING = """
            The files listed below were moved from this folder to the Spillway archive.
            To get one back, ask your administrator to run the command above its name, or
            to use "Put back" on the dashboard. Some may be back already.
            """;
    private static final Pattern ITEM = Pattern.compile("\\s*- ([^\t]*)\t\\(modified (\\S+), (\\d+) bytes\\)");
    private static final Pattern DAMAGED_ITEM = Pattern.compile("(?:  - |\\s*- (?=.*\\(modified))([^\t]*\t?)");
    /** The command, with two quoted paths, is the longest line. */
    private static final int MAX_LINE_LENGTH = 1 << 16;
    private static final int GROUP_AND_OTHER_SEARCH = 0011;

    void append(FreeRequest request, String relative, List<CheckedFile> files, Instant now) throws IOException {
        String command = Shell.command("spillway", "bucket", "put-back", request.bucketAndPrefix(),
                request.folder().path())
                + (relative.isEmpty() ? "" : " " + Shell.quote((relative.startsWith("-") ? "./" : "") + relative))
                + (request.bucket().namespace().isDefault() ? "" : " --namespace " + request.bucket().namespace());
        var text = new StringBuilder("\nMoved on %s. This command puts back the whole folder:\n%s\n"
                .formatted(LocalDate.ofInstant(now, ZoneOffset.UTC), command));
        files.forEach(file -> text.append("  - %s\t(modified %s, %s bytes)\n".formatted(escape(file.fileName()),
                file.status().modified().truncatedTo(ChronoUnit.SECONDS), file.status().size())));
        folder.requireInPlace();
        if (!folder.has(ShareNames.NOTE)) {
            Files.createFile(folder.child(ShareNames.NOTE));
        }
        try (Descriptor note = open()) {
            long size = note.status().size();
            // A kill may have left only the start of the heading.
            text.insert(0, HEADING.substring((int) Math.min(size, HEADING.length())));
            if (size == 0) {
                // The note must not show names to users who may enter the folder but not list it.
                int mode = folder.status().mode();
                boolean hidesNames = (mode & ~(mode >> 2) & GROUP_AND_OTHER_SEARCH) != 0
                        || FileAcls.allowsSearchOnly(new Xattrs(folder.handle()).readAll());
                Files.setAttribute(note.handle(), "unix:mode",
                        hidesNames ? 0600 : 0644);
            }
            Files.writeString(note.handle(), text, StandardOpenOption.APPEND, StandardOpenOption.SYNC);
        }
        folder.sync();
    }

    /** Keeps each name on one line, and control characters away from terminals. */
    private static String escape(String name) {
        return name.codePoints().mapToObj(point -> point == '%' || Character.isISOControl(point)
                ? URLEncoder.encode(Character.toString(point), UTF_8)
                : Character.toString(point)).collect(Collectors.joining());
    }

    /** Fails unless the folder has the service's note, which another folder that has taken its name lacks. */
    void requirePresent() throws IOException {
        if (!folder.has(ShareNames.NOTE)) {
            throw new IOException("its folder has no note, and may be another one with other permissions");
        }
        open().close();
    }

    private Descriptor open() throws IOException {
        Descriptor note = folder.openFile(ShareNames.NOTE);
        try {
            FileStatus status = note.status();
            if (status.type() != FileStatus.FILE || status.links() != 1 || status.uid() != owner
                    || !HEADING.startsWith(UTF_8.decode(note.fill(ByteBuffer.allocate(HEADING.length()))).toString())) {
                throw new IOException(ShareNames.NOTE + " in its folder is not as Spillway wrote it; repair the note"
                        + " (its heading and owner, UTF-8 without a BOM, LF line ends, no links), and rename it only if"
                        + " it is not Spillway's note");
            }
            return note;
        } catch (IOException e) {
            note.close();
            throw e;
        }
    }

    /** Returns the listed files that are not back. Another file of the same name does not count. */
    List<FreedFile> findMissing(int limit, Predicate<String> isWanted) throws IOException {
        Set<FreedFile> missing = new LinkedHashSet<>();
        Set<String> cut = new HashSet<>();
        try (Descriptor note = open(); BufferedReader lines = Files.newBufferedReader(note.handle())) {
            for (String line = readLine(lines); line != null && missing.size() < limit; line = readLine(lines)) {
                Matcher item = ITEM.matcher(line);
                Matcher damaged = DAMAGED_ITEM.matcher(line);
                // A remark that a user has added to the line must not hide its file.
                if (item.lookingAt()) {
                    var file = new FreedFile(URLDecoder.decode(item.group(1).replace("+", "%2B"), UTF_8),
                            Instant.parse(item.group(2)), Long.parseLong(item.group(3)));
                    cut.removeIf(start -> isStartOfEntry(start, file.name()));
                    if (isWanted.test(file.name()) && !isBack(file)) {
                        missing.add(file);
                    }
                } else if (damaged.lookingAt()) {
                    if (line.contains("\t") && line.endsWith(")")) {
                        throw new IOException("the note was edited");
                    }
                    cut.add(damaged.group(1));
                }
            }
        } catch (IllegalArgumentException | DateTimeException e) {
            throw new IOException("the note was edited", e);
        }
        // An entry is written before its file moves. If a crash truncated the entry, the file is therefore still in the
        // folder, or a later entry lists it. Any other truncated entry means that the note was damaged.
        if (!cut.isEmpty() && missing.size() < limit) {
            removeEntriesOfUnmovedFiles(cut);
            if (!cut.isEmpty()) {
                throw new IOException("the note was edited or cut short");
            }
        }
        return List.copyOf(missing);
    }

    /** Users can write to a note, and a line of any length must not exhaust the heap. */
    private static @Nullable String readLine(BufferedReader lines) throws IOException {
        var line = new StringBuilder();
        for (int next = lines.read(); next != '\n'; next = lines.read()) {
            if (next < 0) {
                return line.isEmpty() ? null : line.toString();
            }
            if (line.append((char) next).length() > MAX_LINE_LENGTH) {
                throw new IOException("the note was edited");
            }
        }
        return line.toString().replaceFirst("\r$", "");
    }

    /** A file whose status has changed since the note was last written may have been put back, and does not count. */
    private void removeEntriesOfUnmovedFiles(Set<String> cut) throws IOException {
        Instant written = FileStatus.of(folder.child(ShareNames.NOTE)).modified();
        try (DirectoryStream<Path> files = Files.newDirectoryStream(folder.handle())) {
            for (Path file : files) {
                String name = FileNames.name(file);
                if (!name.equals(ShareNames.NOTE) && cut.stream().anyMatch(start -> isStartOfEntry(start, name))
                        && !FileStatus.of(file).changed().isAfter(written)) {
                    cut.removeIf(start -> isStartOfEntry(start, name));
                }
            }
        } catch (DirectoryIteratorException e) {
            throw e.getCause();
        }
    }

    private static boolean isStartOfEntry(String start, String name) {
        return (escape(name) + "\t").startsWith(start);
    }

    /** Returns whether the note ends before its heading does: it was emptied, or its first append has not finished. */
    boolean lacksHeading() throws IOException {
        try (Descriptor note = open()) {
            return note.status().size() < HEADING.length();
        }
    }

    private boolean isBack(FreedFile file) throws IOException {
        if (!folder.has(file.name())) {
            return false;
        }
        FileStatus status = FileStatus.of(folder.child(file.name()));
        return file.matches(status.modified(), status.size());
    }

    void deleteIfNothingIsMissing() throws IOException {
        if (findMissing(1, _ -> true).isEmpty()) {
            Files.delete(folder.child(ShareNames.NOTE));
        }
    }
}
