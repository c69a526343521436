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
    record Found(String key, Path file) {}

    private record Folder(String begin, Path path) {}

    private final String prefix;
    private final String after;
    private final int limit;
    private final PriorityQueue<Found> page;

    FolderListing(String prefix, String after, int limit) {
        this.prefix = KeyPath.bytes(prefix);
        this.after = after;
        this.limit = limit;
        this.page = new PriorityQueue<>(Comparator.comparing(Found::key).reversed());
    }

    /** Returns the key bytes after which a listing resumes. Each key has only one object. */
    static String behind(String targetPrefix, ListCursor cursor) {
        return switch (cursor) {
            case ListCursor.Start _ -> "";
            case ListCursor.AfterKey key -> KeyPath.bytes(targetPrefix + key.key());
            case ListCursor.AfterItem item -> KeyPath.bytes(targetPrefix + item.key());
        };
    }

    List<Found> below(Path root) throws IOException {
        walk(new Folder("", root));
        List<Found> found = new ArrayList<>(page);
        found.sort(Comparator.comparing(Found::key));
        return found;
    }

    private void walk(Folder folder) throws IOException {
        List<Folder> folders = new ArrayList<>();
        try (DirectoryStream<Path> entries = Files.newDirectoryStream(folder.path())) {
            for (Path entry : entries) {
                String name = entry.getFileName().toString();
                if (Files.isDirectory(entry, LinkOption.NOFOLLOW_LINKS)) {
                    KeyPath.folder(folder.begin(), name).ifPresent(begin -> folders.add(new Folder(begin, entry)));
                } else {
                    KeyPath.file(folder.begin(), name).ifPresent(key -> keep(new Found(key, entry)));
                }
            }
        } catch (NoSuchFileException _) {
            return; // A concurrent delete removed the empty folder.
        }
        folders.sort(Comparator.comparing(Folder::begin));
        for (Folder inner : folders) {
            if (mayHold(inner.begin())) {
                walk(inner);
            }
        }
    }

    private void keep(Found found) {
        if (found.key().startsWith(prefix) && found.key().compareTo(after) > 0) {
            page.add(found);
            if (page.size() > limit) {
                page.remove();
            }
        }
    }

    private boolean mayHold(String begin) {
        boolean inPrefix = begin.startsWith(prefix) || prefix.startsWith(begin);
        boolean allBefore = begin.compareTo(after) < 0 && !after.startsWith(begin);
        boolean allBehind = Optional.ofNullable(page.peek())
                .filter(largest -> page.size() == limit && begin.compareTo(largest.key()) > 0)
                .isPresent();
        return inPrefix && !allBefore && !allBehind;
    }
}
