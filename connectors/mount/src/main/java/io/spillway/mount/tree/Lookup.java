package io.spillway.mount.tree;

import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

import io.spillway.mount.s3.Bucket;
import io.spillway.mount.s3.StoredObject;
import io.spillway.transfer.folder.ForeignEntry;

import static java.nio.charset.StandardCharsets.UTF_8;

/**
 * Finds the object behind a name. Where several share it, a file with content comes first, then a folder, then an empty
 * file, and last a {@link ForeignEntry} whose key has a suffix.
 */
record Lookup(Bucket bucket) {
    /** One listing finds a file or a folder, unless names such as KEY.txt sort between the two. */
    Optional<StoredObject> find(String key) throws IOException {
        Bucket.Page<StoredObject> page = bucket.list(key, "", 1);
        Optional<StoredObject> first = page.items().stream().findFirst();
        Optional<StoredObject> exact = first.filter(object -> Tree.withoutSlash(object.key()).equals(key));
        if (page.next().isEmpty() || exact.filter(object -> !isEmptyFile(object)).isPresent()) {
            return exact.or(() -> first.filter(object -> standsFor(object, key)));
        }
        String from = first.map(StoredObject::key).orElse(key);
        Optional<StoredObject> folder = from.compareTo(key + "/") < 0 ? folder(key + "/") : Optional.empty();
        if (folder.isPresent() || exact.isPresent()) {
            boolean marked = folder.filter(found -> !found.etag().equals(Bucket.ABSENT)).isPresent();
            return exact.filter(object -> !marked && standsFor(object, key)).or(() -> folder).or(() -> exact);
        }
        for (String suffix : List.of(ForeignEntry.RCLONE_LINK, ForeignEntry.FOLDER_SUFFIX)) {
            Optional<StoredObject> foreign = from.compareTo(key + suffix) <= 0
                    ? foreign(key, suffix)
                    : Optional.empty();
            if (foreign.isPresent()) {
                return foreign;
            }
        }
        return Optional.empty();
    }

    /** The marker of a folder; one without an ETag if there are only objects below it. */
    Optional<StoredObject> folder(String marker) throws IOException {
        return bucket.list(marker, "", 1).items().stream().findFirst().map(first -> first.key().equals(marker)
                ? first
                : new StoredObject(marker, 0, Bucket.ABSENT, Instant.EPOCH, Map.of(), Map.of(), "",
                        /* modeLost= */ false));
    }

    /** The markers that other tools have stored for a folder. */
    List<StoredObject> foreignMarkers(String key) throws IOException {
        return Stream.concat(foreign(key, "").stream(), foreign(key, ForeignEntry.FOLDER_SUFFIX).stream()).toList();
    }

    private Optional<StoredObject> foreign(String key, String suffix) throws IOException {
        return (key + suffix).getBytes(UTF_8).length > Tree.MAX_KEY_BYTES
                ? Optional.empty()
                : bucket.list(key + suffix, "", 1).items().stream()
                        .filter(object -> object.key().equals(key + suffix) && standsFor(object, key)).findAny();
    }

    private static boolean standsFor(StoredObject object, String key) {
        return object.foreign().filter(entry -> entry.name().equals(key)).isPresent();
    }

    static boolean isEmptyFile(StoredObject object) {
        return object.size() == 0 && !object.key().endsWith("/");
    }
}
