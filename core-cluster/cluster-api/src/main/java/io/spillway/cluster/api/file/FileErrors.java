package io.spillway.cluster.api.file;

import java.nio.charset.CharacterCodingException;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.util.Objects;

/** Puts file errors into the operating system's words. For the commonest ones, the JDK's message is only a path. */
public final class FileErrors {
    private FileErrors() {}

    /** Returns the cause of a failure, without the path. */
    public static String reason(Exception e) {
        return switch (e) {
            case AccessDeniedException _ -> "Permission denied";
            case NoSuchFileException _ -> "No such file or directory";
            case FileSystemException other when other.getReason() != null -> other.getReason();
            case FileAlreadyExistsException _ -> "File exists";
            case NotDirectoryException _ -> "Not a directory";
            case DirectoryNotEmptyException _ -> "Directory not empty";
            case FileSystemException other -> other.getClass().getSimpleName();
            case CharacterCodingException _ -> "it is not UTF-8 text";
            default -> Objects.requireNonNullElse(e.getMessage(), e.getClass().getSimpleName());
        };
    }

    /** Returns the path that failed and the cause. Use it where the caller's message may name another path. */
    public static String describe(Exception e) {
        return e instanceof FileSystemException failure && failure.getFile() != null
                ? failure.getFile() + ": " + reason(e)
                : reason(e);
    }
}
