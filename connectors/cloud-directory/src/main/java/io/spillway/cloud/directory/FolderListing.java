package io.spillway.cloud.directory;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.PriorityQueue;

import io.spillway.cloud.api.Listing.ListCursor;

/**
 * Collects one page of keys. File names do not sort like keys, so it keeps the smallest keys seen and skips folders
 * outside the page. Folders are visited in roughly key order, so few are opened.
 */
final class FolderListing {
    /** A key's bytes, as {@link KeyPath} holds them, and its file. */
    record ListedFile(String key, Path file) {}

    private record Folder(String keyPrefix, Path path) {}

    private final String prefix;
    private final String after;
    private final int limit;
    private final PriorityQueue<ListedFile> page;

    FolderListing(String prefix, String after, int limit) {
        this.prefix = KeyPath.utf8BytesAsLatin1(prefix);
        this.after = after;
        this.limit = limit;
        this.page = new PriorityQueue<>(Comparator.comparing(ListedFile::key).reversed());
    }

    /** Returns the key bytes after which a listing resumes. Each key has only one object. */
    static String startAfter(String targetPrefix, ListCursor cursor) {
        return switch (cursor) {
            case ListCursor.Start _ -> "";
            case ListCursor.AfterKey key -> KeyPath.utf8BytesAsLatin1(targetPrefix + key.key());
            case ListCursor.AfterItem item -> KeyPath.utf8BytesAsLatin1(targetPrefix + item.key());
        };
    }

    List<ListedFile> scan(Path root) throws IOException {
        walk(new Folder("", root));
        List<ListedFile> found = new ArrayList<>(page);
        found.sort(Comparator.comparing(ListedFile::key));
        return found;
    }

    private void walk(Folder folder) throws IOException {
        List<Folder> folders = new ArrayList<>();
        try (DirectoryStream<Path> entries = Files.newDirectoryStream(folder.path())) {
            for (Path entry : entries) {
                String name = entry.getFileName().toString();
                if (Files.isDirectory(entry, LinkOption.NOFOLLOW_LINKS)) {
                    KeyPath.decodeFolderName(folder.keyPrefix(),
                            name).ifPresent(keyPrefix -> folders.add(new Folder(keyPrefix, entry)));
                } else {
                    KeyPath.decodeFileName(folder.keyPrefix(), name).ifPresent(key -> addIfInPage(new ListedFile(key,
                            entry)));
                }
            }
        } catch (NoSuchFileException _) {
            return; // A concurrent delete removed the empty folder.
        }
        folders.sort(Comparator.comparing(Folder::keyPrefix));
        for (Folder inner : folders) {
            if (mayOverlapPage(inner.keyPrefix())) {
                walk(inner);
            }
        }
    }

    private void addIfInPage(ListedFile found) {
        if (found.key().startsWith(prefix) && found.key().compareTo(after) > 0) {
            page.add(found);
            if (page.size() > limit) {
                page.remove();
            }
        }
    }

    private boolean mayOverlapPage(String keyPrefix) {
        boolean inPrefix = keyPrefix.startsWith(prefix) || prefix.startsWith(keyPrefix);
        boolean allBefore = keyPrefix.compareTo(after) < 0 && !after.startsWith(keyPrefix);
        boolean allBehind = Optional.ofNullable(page.peek())
                .filter(largest -> page.size() == limit && keyPrefix.compareTo(largest.key()) > 0)
                .isPresent();
        return inPrefix && !allBefore && !allBehind;
    }
}
