package io.spillway.share.free;

import java.io.IOException;
import java.net.URLEncoder;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Collectors;

import io.spillway.cluster.api.name.Shell;
import io.spillway.share.server.ShareFolder;
import io.spillway.share.server.ShareFolder.OpenFile;
import io.spillway.transfer.ShareNames;
import io.spillway.transfer.folder.FileStatus;

import static java.nio.charset.StandardCharsets.UTF_8;

/**
 * The text file that tells a folder's users which files have left, and how to get them back.
 *
 * @param owner the user that the service has on the share; a file of anybody else is never changed
 */
record FolderNote(ShareFolder folder, String owner) {
    private static final String HEADING = """
            The files listed below were moved from this folder to the Spillway archive.
            To get one back, ask your administrator to run the command above its name, or
            to use "Put back" on the dashboard. Some may be back already.
            """;

    void append(FreeRequest request, String relative, List<CheckedFile> files, Instant now, String advice)
            throws IOException {
        String command = Shell.command("spillway", "bucket", "put-back", request.bucketAndPrefix(),
                request.folder().path())
                + (relative.isEmpty() ? "" : " " + Shell.quote((relative.startsWith("-") ? "./" : "") + relative))
                + (request.bucket().namespace().isDefault() ? "" : " --namespace " + request.bucket().namespace());
        var text = new StringBuilder("\n%sMoved on %s. This command puts back the whole folder:\n%s\n"
                .formatted(advice, LocalDate.ofInstant(now, ZoneOffset.UTC), command));
        Predicate<Map<String, String>> isVisible = folder.newVisibilityTest();
        List<CheckedFile> named = files.stream().filter(file -> isVisible.test(file.storedXattrs())).toList();
        named.forEach(file -> text.append("  - %s\t(modified %s, %s bytes)\n".formatted(escape(file.fileName()),
                file.status().modified().truncatedTo(ChronoUnit.SECONDS), file.status().size())));
        if (named.size() < files.size()) {
            text.append("  Files that not all users of this folder may see are not named here.\n");
        }
        folder.requireInPlace();
        if (!folder.has(ShareNames.NOTE)) {
            folder.createFile(ShareNames.NOTE, owner);
        }
        try (OpenFile note = open()) {
            long size = note.status().size();
            // A kill may have left only the start of the heading.
            text.insert(0, HEADING.substring((int) Math.min(size, HEADING.length())));
            // The note must not show names to users who may enter the folder but not list it, which can change.
            note.admitReadersOf(folder);
            note.append(text.toString());
        }
        folder.sync();
    }

    /** Keeps each name on one line, and control characters away from terminals. */
    static String escape(String name) {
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

    OpenFile open() throws IOException {
        OpenFile note = folder.openFile(ShareNames.NOTE);
        try {
            FileStatus status = note.status();
            if (status.type() != FileStatus.FILE || status.links() != 1 || !note.owner().equals(owner)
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

    /** Returns whether the note ends before its heading does: it was emptied, or its first append has not finished. */
    boolean lacksHeading() throws IOException {
        try (OpenFile note = open()) {
            return note.status().size() < HEADING.length();
        }
    }

    /** Deletes the note, unless it is somebody else's file. */
    void delete() throws IOException {
        FileStatus checked;
        try (OpenFile note = open()) {
            checked = note.status();
        }
        folder.deleteChecked(ShareNames.NOTE, checked);
    }
}
