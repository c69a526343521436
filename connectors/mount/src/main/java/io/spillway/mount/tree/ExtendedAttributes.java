package io.spillway.mount.tree;

import java.nio.ByteBuffer;
import java.util.Base64;
import java.util.HexFormat;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

import io.spillway.mount.s3.Errno;
import io.spillway.mount.s3.ErrnoException;

import static java.nio.charset.StandardCharsets.UTF_8;
/**
 * Extended attributes as user metadata. Metadata is text with case-insensitive names, so a name is stored in hex and a value in Base64,
 * after the {@code 0s} by which getfattr marks that encoding.
 */
public final class ExtendedAttributes {
    public static final String NAMESPACE = "user.";
    /** Read-only, and not listed, so that copies of a file do not carry it. */
    public static final String PLACE = "user.spillway.place";
    private static final String PREFIX = "xattr-";
    private static final Pattern ENTRY = Pattern.compile(PREFIX + "(?:(?!00)[0-9a-f]{2})++");
    private static final String BASE64 = "0s";
    /** S3's 2 KiB of user metadata, less what mode, owner and times can need. */
    private static final int MAX_BYTES = 2048 - 384;
    private static final int XATTR_CREATE = 1;
    private static final int XATTR_REPLACE = 2;

    private ExtendedAttributes() {}

    public static byte[] get(Inode inode, String name) throws ErrnoException {
        String value = inode.extra().get(entry(name));
        if (value == null || !value.startsWith(BASE64)) {
            throw new ErrnoException(Errno.ENODATA);
        }
        return Base64.getDecoder().decode(value.substring(BASE64.length()));
    }

    /** The names, each followed by a zero byte. */
    public static byte[] list(Inode inode) {
        return inode.extra().keySet().stream().filter(ENTRY.asMatchPredicate()).sorted()
                .map(entry -> NAMESPACE
                        + new String(HexFormat.of().parseHex(entry, PREFIX.length(), entry.length()), UTF_8) + "\0")
                .collect(Collectors.joining()).getBytes(UTF_8);
    }

    public static AttributeChange set(Inode inode, String name, ByteBuffer value, int flags) throws ErrnoException {
        boolean exists = inode.extra().containsKey(entry(name));
        if ((flags & (exists ? XATTR_CREATE : XATTR_REPLACE)) != 0) {
            throw new ErrnoException(exists ? Errno.EEXIST : Errno.ENODATA);
        }
        AttributeChange change = AttributeChange.extra(entry(name),
                BASE64 + UTF_8.decode(Base64.getEncoder().encode(value)));
        if (change.applyTo(inode).extra().entrySet().stream()
                .mapToInt(entry -> entry.getKey().length() + entry.getValue().length()).sum() > MAX_BYTES) {
            throw new ErrnoException(Errno.ENOSPC);
        }
        return change;
    }

    public static AttributeChange remove(Inode inode, String name) throws ErrnoException {
        if (!inode.extra().containsKey(entry(name))) {
            throw new ErrnoException(Errno.ENODATA);
        }
        return AttributeChange.extra(entry(name), null);
    }

    private static String entry(String name) throws ErrnoException {
        if (!name.startsWith(NAMESPACE)) {
            throw new ErrnoException(Errno.EOPNOTSUPP);
        }
        if (name.equals(PLACE)) {
            throw new ErrnoException(Errno.EPERM);
        }
        // jfuse has replaced the bytes that are not UTF-8.
        if (name.contains("\uFFFD")) {
            throw new ErrnoException(Errno.EILSEQ);
        }
        return PREFIX + HexFormat.of().formatHex(name.substring(NAMESPACE.length()).getBytes(UTF_8));
    }
}
