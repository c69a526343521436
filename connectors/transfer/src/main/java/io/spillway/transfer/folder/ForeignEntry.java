package io.spillway.transfer.folder;

import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A folder or link that another tool has stored in a way of its own.
 *
 * @param name the key without the tool's suffix
 * @param type {@link FileStatus#FOLDER} or {@link FileStatus#LINK}
 */
public record ForeignEntry(String name, int type) {
    public static final String RCLONE_LINK = ".rclonelink";
    /** The folder marker suffix of Hadoop and S3Fox; s3fs reads it too. */
    public static final String FOLDER_SUFFIX = "_$folder$";
    /** The content types by which s3fs, Swift and Nextcloud mark folders. */
    private static final Pattern FOLDER_TYPE = Pattern
            .compile("(?i)(application/(x-)?directory|text/directory|httpd/unix-directory) *(;.*)?");

    /**
     * Recognises a folder or link that another tool stored. Returns empty for a file, and for Spillway's own folders
     * and links.
     */
    public static Optional<ForeignEntry> of(String key, long size, Map<String, String> headers,
            Map<String, String> metadata) {
        if (key.endsWith("/") || (size > 0 && !key.endsWith(RCLONE_LINK))) {
            return Optional.empty();
        }
        int recorded = type(metadata, /* folder= */ false);
        if (recorded == FileStatus.FILE || FileMetadata.readLinkTarget(metadata).isPresent()) {
            return Optional.empty();
        }
        String name = plainName(key);
        if (size > 0) {
            return Optional.of(new ForeignEntry(name, FileStatus.LINK))
                    .filter(_ -> size < Posix.PATH_MAX && !name.equals(key));
        }
        if (key.equals(name + FOLDER_SUFFIX)) {
            return Optional.of(new ForeignEntry(name, FileStatus.FOLDER));
        }
        return Optional.of(new ForeignEntry(key, FileStatus.FOLDER))
                .filter(_ -> FOLDER_TYPE.matcher(headers.getOrDefault("content-type", "")).matches()
                        || (recorded != FileStatus.LINK && type(metadata, /* folder= */ true) == FileStatus.FOLDER));
    }

    private static int type(Map<String, String> metadata, boolean folder) {
        return FileMetadata.read(metadata, folder).mode().orElse(0) & FileStatus.TYPE;
    }

    /** A key without either suffix, unless that would leave no file name. */
    public static String plainName(String key) {
        return Stream.of(RCLONE_LINK, FOLDER_SUFFIX).filter(key::endsWith)
                .map(suffix -> key.substring(0, key.length() - suffix.length()))
                .filter(name -> !name.substring(name.lastIndexOf('/') + 1).matches("\\.{0,2}")).findAny().orElse(key);
    }

    public boolean isFolder() {
        return type == FileStatus.FOLDER;
    }
}
