package io.spillway.mount.s3;

import java.io.IOException;

import org.jspecify.annotations.Nullable;

/**
 * A failure with the error number that the calling program gets. It has a message only if the operator should see it.
 */
public final class ErrnoException extends IOException {
    private static final long serialVersionUID = 1;

    private final Errno errno;
    private final String code;

    public ErrnoException(Errno errno) {
        this(errno, "", null);
    }

    public ErrnoException(Errno errno, String message) {
        this(errno, "", message);
    }

    private ErrnoException(Errno errno, String code, @Nullable String message) {
        super(message);
        this.errno = errno;
        this.code = code;
    }

    /** Translates an S3 error. The response to HEAD has only a status. */
    static ErrnoException of(int status, Xml error, String object) {
        String code = error.text("Code");
        if (code.equals("InvalidObjectState")) {
            return new ErrnoException(Errno.EIO, code,
                    "the file is in an archive class; restore it with: spillway object recall " + object);
        }
        Errno errno = switch (code) {
            case "KeyTooLongError" -> Errno.ENAMETOOLONG;
            case "EntityTooLarge" -> Errno.EFBIG;
            case "MetadataTooLarge" -> Errno.ENOSPC;
            case "QuotaExceeded" -> Errno.EDQUOT;
            case "InvalidRequest" -> isFunctionRefusal(error) ? Errno.EPERM : Errno.EIO;
            case "NoSuchUpload", "NoSuchBucket" -> Errno.EIO;
            default -> switch (status) {
                case 403 -> Errno.EACCES;
                case 404 -> Errno.ENOENT;
                case 412 -> Errno.ESTALE;
                case 507 -> Errno.ENOSPC;
                default -> Errno.EIO;
            };
        };
        return new ErrnoException(errno, code,
                "the store answered " + status + " " + code + " for " + object + ": " + error.text("Message"));
    }

    /** A function's refusal has no code of its own. */
    private static boolean isFunctionRefusal(Xml error) {
        return error.text("Reason").equals("FunctionRefused");
    }

    public Errno errno() {
        return errno;
    }

    /** Whether a conditional request found the object replaced or deleted. */
    public boolean isConflict() {
        return errno == Errno.ESTALE || errno == Errno.ENOENT;
    }

    public boolean isUnknownUpload() {
        return code.equals("NoSuchUpload");
    }

    /** Whether the bucket or the server's release cannot serve an extension, so that plain S3 has to do. */
    boolean requiresCopy() {
        return code.equals("CopyRequired") || code.equals("NotImplemented");
    }
}
