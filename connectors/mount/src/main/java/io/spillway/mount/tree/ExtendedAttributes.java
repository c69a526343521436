package io.spillway.mount.tree;

import java.nio.ByteBuffer;
import java.util.Base64;
import java.util.HexFormat;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

import io.spillway.mount.s3.Errno;
import io.spillway.mount.s3.ErrnoException;
import io.spillway.transfer.folder.StoredAttributes;

import static java.nio.charset.StandardCharsets.UTF_8;

/** The extended attributes of the user namespace, kept as {@link StoredAttributes} describes. */
public final class ExtendedAttributes {
    public static final String NAMESPACE = StoredAttributes.NAMESPACE;
    /** Read-only, and not listed, so that copies of a file do not carry it. */
    public static final String PLACE = "user.spillway.place";
    /** S3's 2 KiB of user metadata, less what mode, owner and times can need. */
    private static final int MAX_BYTES = 2048 - 384;
    private static final int XATTR_CREATE = 1;
    private static final int XATTR_REPLACE = 2;

    private ExtendedAttributes() {}

    public static byte[] get(Inode inode, String name) throws ErrnoException {
        return Optional.ofNullable(StoredAttributes.read(inode.extra()).get(name))
                .orElseThrow(() -> new ErrnoException(Errno.ENODATA));
    }

    /** The names, each followed by a zero byte. */
    public static byte[] list(Inode inode) {
        return StoredAttributes.read(inode.extra()).keySet().stream().filter(name -> name.startsWith(NAMESPACE))
                .map(name -> name + "\0").collect(Collectors.joining()).getBytes(UTF_8);
    }

    public static AttributeChange set(Inode inode, String name, ByteBuffer value, int flags) throws ErrnoException {
        String entry = entry(name);
        boolean exists = StoredAttributes.read(inode.extra()).containsKey(name);
        if ((flags & (exists ? XATTR_CREATE : XATTR_REPLACE)) != 0) {
            throw new ErrnoException(exists ? Errno.EEXIST : Errno.ENODATA);
        }
        AttributeChange change = AttributeChange.extra(entry,
                StoredAttributes.BASE64 + UTF_8.decode(Base64.getEncoder().encode(value)));
        if (change.applyTo(inode).extra().entrySet().stream()
                .mapToInt(pair -> pair.getKey().length() + pair.getValue().length()).sum() > MAX_BYTES) {
            throw new ErrnoException(Errno.ENOSPC);
        }
        return change;
    }

    public static AttributeChange remove(Inode inode, String name) throws ErrnoException {
        String entry = entry(name);
        if (!StoredAttributes.read(inode.extra()).containsKey(name)) {
            throw new ErrnoException(Errno.ENODATA);
        }
        AttributeChange own = AttributeChange.extra(entry, null);
        if (!inode.extra().containsKey(StoredAttributes.S3FS)) {
            return own;
        }
        AttributeChange s3fs = AttributeChange.extra(StoredAttributes.S3FS,
                StoredAttributes.s3fsWithout(inode.extra(), name));
        return new AttributeChange(Set.of(entry, StoredAttributes.S3FS), old -> s3fs.applyTo(own.applyTo(old)));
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
        return StoredAttributes.PREFIX + HexFormat.of().formatHex(name.substring(NAMESPACE.length()).getBytes(UTF_8));
    }
}
