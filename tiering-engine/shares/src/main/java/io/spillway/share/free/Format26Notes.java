package io.spillway.share.free;

import java.io.BufferedReader;
import java.io.IOException;
import java.net.URLDecoder;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.HashSet;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import io.spillway.share.server.Descriptor;
import io.spillway.transfer.ShareNames;
import io.spillway.transfer.folder.FileNames;
import io.spillway.transfer.folder.FileStatus;
import org.jspecify.annotations.Nullable;

import static java.nio.charset.StandardCharsets.UTF_8;

/** Reads the notes of a share, which were the only list of freed files in format 26. */
record Format26Notes(Path root) {
    private static final Pattern ITEM = Pattern.compile("\\s*- ([^\t]*)\t\\(modified (\\S+), (\\d+) bytes\\)");
    private static final Pattern DAMAGED_ITEM = Pattern.compile("(?:  - |\\s*- (?=.*\\(modified))([^\t]*\t?)");
    /** The command, with two quoted paths, is the longest line. */
    private static final int MAX_LINE_LENGTH = 1 << 16;

    /** Gets each listed file that is not back, and returns whether to go on. */
    interface Visitor<E extends Exception> {
        boolean visit(FreedFile file) throws E;
    }

    boolean listsMissingFile(String folder) throws IOException {
        return !visitMissing(folder, _ -> false);
    }

    /**
     * Visits the files that a folder's note lists and that are not back. Another file of the same name does not count.
     *
     * @param folder relative to the root
     * @return false if the visitor has stopped
     * @throws IOException if the note is damaged, after the visits of its readable entries
     */
    <E extends Exception> boolean visitMissing(String folder, Visitor<E> visitor) throws IOException, E {
        try (Descriptor share = Descriptor.openRoot(root); Descriptor opened = share.openFolder(folder)) {
            // An operator may have removed the empty quarantine.
            FileStatus owned = share.has(ShareNames.QUARANTINE)
                    ? share.stat(ShareNames.QUARANTINE)
                    : FileStatus.read(Path.of("/proc/self"));
            var note = new FolderNote(opened, Integer.toString(owned.uid()));
            if (note.lacksHeading() && !Quarantine.hasJobIn(root, folder)) {
                throw new IOException("the note was emptied");
            }
            return visitMissing(note, opened, visitor);
        } catch (NoSuchFileException _) {
            return true;
        }
    }

    private static <E extends Exception> boolean visitMissing(FolderNote note, Descriptor folder, Visitor<E> visitor)
            throws IOException, E {
        Set<String> cut = new HashSet<>();
        try (Descriptor file = (Descriptor) note.open();
                BufferedReader lines = Files.newBufferedReader(file.handle())) {
            for (String line = readLine(lines); line != null; line = readLine(lines)) {
                Matcher item = ITEM.matcher(line);
                Matcher damaged = DAMAGED_ITEM.matcher(line);
                // A remark that a user has added to the line must not hide its file.
                if (item.lookingAt()) {
                    FreedFile listed = parse(item);
                    cut.removeIf(start -> isStartOfEntry(start, listed.name()));
                    if (!isBack(folder, listed) && !visitor.visit(listed)) {
                        return false;
                    }
                } else if (damaged.lookingAt()) {
                    if (line.contains("\t") && line.endsWith(")")) {
                        throw new IOException("the note was edited");
                    }
                    cut.add(damaged.group(1));
                }
            }
        }
        // An entry is written before its file moves. If a crash truncated the entry, the file is therefore still in the
        // folder, or a later entry lists it. Any other truncated entry means that the note was damaged.
        if (!cut.isEmpty()) {
            removeEntriesOfUnmovedFiles(folder, cut);
            if (!cut.isEmpty()) {
                throw new IOException("the note was edited or cut short");
            }
        }
        return true;
    }

    private static FreedFile parse(Matcher item) throws IOException {
        try {
            String name = URLDecoder.decode(item.group(1).replace("+", "%2B"), UTF_8);
            if (name.isEmpty() || name.contains("/") || name.contains("\0")) {
                throw new IOException("the note was edited");
            }
            return new FreedFile(name, Instant.parse(item.group(2)), Long.parseLong(item.group(3)));
        } catch (IllegalArgumentException | DateTimeException e) {
            throw new IOException("the note was edited", e);
        }
    }

    private static boolean isBack(Descriptor folder, FreedFile file) throws IOException {
        if (!folder.has(file.name())) {
            return false;
        }
        FileStatus status = folder.stat(file.name());
        return file.matches(status.modified(), status.size());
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
    private static void removeEntriesOfUnmovedFiles(Descriptor folder, Set<String> cut) throws IOException {
        Instant written = folder.stat(ShareNames.NOTE).modified();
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
        return (FolderNote.escape(name) + "\t").startsWith(start);
    }
}
