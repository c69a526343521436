package io.spillway.cloud.directory;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.time.Duration;
import java.util.Locale;

import io.spillway.cloud.api.CloudException;

/** Translates file system errors into {@link CloudException}. No other class classifies them. */
final class DirectoryExceptions {
    /** The delay is long, because a failed mount or disk needs an operator. */
    static final Duration RETRY_AFTER = Duration.ofMinutes(1);

    private DirectoryExceptions() {}

    /** Translates an error, assuming that nothing changed unless it is an {@link AfterChangeException}. */
    static CloudException translate(String doing, IOException e) {
        if (e instanceof AfterChangeException) {
            return new CloudException.OutcomeUnknown(doing + ": " + e.getMessage()
                    + "; a power cut may undo it: look at the disk or the mount", e);
        }
        String reason = reason(e);
        if (e instanceof AccessDeniedException || reason.contains("permission denied")) {
            return new CloudException.AccessDenied(
                    doing + ": permission denied; let the user of this process read and write the target's folder", e);
        }
        if (reason.contains("read-only file system")) {
            return new CloudException.Refused(doing, "the file system is mounted read-only", e);
        }
        if (e instanceof HardLinksUnsupportedException) {
            return new CloudException.Refused(doing, "the file system has no hard links; take one that has", e);
        }
        if (isOutOfSpace(reason)) {
            return new CloudException.Unavailable(doing + ": the file system is full; free some space", RETRY_AFTER,
                    e);
        }
        return new CloudException.Unavailable(doing + ": " + e, RETRY_AFTER, e);
    }

    /** Marks an unexplained rename or link error as one that may have taken effect. */
    static IOException classifyRenameError(IOException e) {
        boolean unclear = translate("", e) instanceof CloudException.Unavailable && !isOutOfSpace(reason(e));
        return unclear ? new AfterChangeException("the file system failed during a rename or link", e) : e;
    }

    private static boolean isOutOfSpace(String reason) {
        return reason.contains("no space left") || reason.contains("quota exceeded");
    }

    private static String reason(IOException e) {
        String text = e instanceof FileSystemException f ? f.getReason() : e.getMessage();
        return text == null ? "" : text.toLowerCase(Locale.ROOT);
    }

    /** A change was made, or may have been, before something failed. */
    static final class AfterChangeException extends IOException {
        AfterChangeException(String what, IOException cause) {
            super(what, cause);
        }
    }

    static final class HardLinksUnsupportedException extends IOException {
        HardLinksUnsupportedException(Throwable cause) {
            super(cause);
        }
    }
}
