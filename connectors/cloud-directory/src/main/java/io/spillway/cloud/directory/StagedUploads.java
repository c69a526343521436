package io.spillway.cloud.directory;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.regex.Pattern;

import io.spillway.cloud.api.CloudKey;
import io.spillway.cloud.api.CloudReader.UploadListing;
import io.spillway.cloud.api.UploadJournal.UploadId;

/**
 * The uploads in progress in a folder target. Each has a data file and a key file, so that abandoned ones can be listed
 * and cancelled. An upload's ID becomes the object's ETag.
 */
final class StagedUploads {
    private static final Pattern ID = Pattern.compile("[0-9a-f]{32}");
    private static final String KEY_SUFFIX = ".key";
    private static final String DATA_SUFFIX = ".bytes";
    /** Key files are written under this suffix and then renamed, so that a crash leaves no partial one. */
    private static final String TEMP_SUFFIX = ".new";
    private static final Duration MAX_TEMP_AGE = Duration.ofHours(1);

    private final TargetFolder folder;
    private final String prefix;

    StagedUploads(TargetFolder folder, String prefix) {
        this.folder = folder;
        this.prefix = prefix;
    }

    UploadId begin(CloudKey key) throws IOException {
        String id = UUID.randomUUID().toString().replace("-", "");
        Path unfinished = Files.writeString(folder.uploads().resolve(id + TEMP_SUFFIX), prefix + key);
        TargetFolder.sync(unfinished);
        Files.move(unfinished, folder.uploads().resolve(id + KEY_SUFFIX), StandardCopyOption.ATOMIC_MOVE);
        Files.createFile(dataFile(id));
        TargetFolder.sync(folder.uploads());
        return new UploadId(key, id);
    }

    boolean exists(UploadId upload) throws IOException {
        return hasKeyFile(upload) && Files.exists(dataFile(upload.id()));
    }

    private boolean hasKeyFile(UploadId upload) throws IOException {
        return ID.matcher(upload.id()).matches() && key(upload.id()).equals(Optional.of(prefix + upload.key()));
    }

    Path dataFile(UploadId upload) {
        return dataFile(upload.id());
    }

    private Path dataFile(String id) {
        return folder.uploads().resolve(id + DATA_SUFFIX);
    }

    private Optional<String> key(String id) throws IOException {
        try {
            return Optional.of(Files.readString(folder.uploads().resolve(id + KEY_SUFFIX)));
        } catch (NoSuchFileException _) {
            return Optional.empty();
        }
    }

    /** Also cancels an upload without a data file, as after a crash before its creation or after its rename. */
    void cancel(UploadId upload) throws IOException {
        if (hasKeyFile(upload)) {
            deleteFiles(upload);
        }
    }

    /** Deletes the data file first, because the sweep finds uploads by their key files. */
    void deleteFiles(UploadId upload) throws IOException {
        Files.deleteIfExists(dataFile(upload));
        Files.deleteIfExists(folder.uploads().resolve(upload.id() + KEY_SUFFIX));
    }

    /** Lists all uploads in key order. Only running puts and crashes leave any. */
    List<UploadListing.Open> listUploads() throws IOException {
        deleteStaleTempFiles();
        List<UploadListing.Open> found = new ArrayList<>();
        try (DirectoryStream<Path> entries = Files.newDirectoryStream(folder.uploads(), "*" + KEY_SUFFIX)) {
            for (Path entry : entries) {
                String name = entry.getFileName().toString();
                String id = name.substring(0, name.length() - KEY_SUFFIX.length());
                Optional<String> key = key(id)
                        .filter(text -> text.startsWith(prefix) && text.length() > prefix.length());
                if (key.isPresent() && ID.matcher(id).matches()) {
                    found.add(new UploadListing.Open(
                            new UploadId(new CloudKey(key.get().substring(prefix.length())), id), startedAt(entry)));
                }
            }
        }
        found.sort(Comparator.comparing((UploadListing.Open open) -> open.upload().key())
                .thenComparing(open -> open.upload().id()));
        return found;
    }

    /** Deletes temporary key files that are too old to be in use. */
    private void deleteStaleTempFiles() throws IOException {
        Instant before = Instant.now().minus(MAX_TEMP_AGE);
        try (DirectoryStream<Path> entries = Files.newDirectoryStream(folder.uploads(), "*" + TEMP_SUFFIX)) {
            for (Path entry : entries) {
                if (startedAt(entry).isBefore(before)) {
                    Files.deleteIfExists(entry);
                }
            }
        }
    }

    private static Instant startedAt(Path entry) throws IOException {
        try {
            return Files.getLastModifiedTime(entry).toInstant();
        } catch (NoSuchFileException _) {
            return Instant.EPOCH; // The upload ended during the listing, and cancelling it will succeed.
        }
    }
}
