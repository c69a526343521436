package io.spillway.transfer.folder;

import java.io.IOException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;

import static java.nio.charset.StandardCharsets.UTF_8;

/** Knows which {@link Xattrs} are ACLs, and which mode is safe without them. It translates no ACL into another kind. */
public final class FileAcls {
    public static final String POSIX_DEFAULT = "system.posix_acl_default";
    public static final String NFS4 = "system.nfs4_acl";
    public static final String SMB = "system.cifs_acl";
    /** Since Linux 6.15, only this name reads the owner too. Writing under it needs a privilege on the server. */
    public static final String SMB_WITH_OWNER = "system.cifs_ntsd";
    public static final String POSIX = "system.posix_acl_access";
    /** An NFSv4 ACL can only be replaced, not removed. This one is {@code A::OWNER@:rwaxtTcCy}. */
    public static final String NFS4_OWNER_ONLY = "AAAAAQAAAAAAAAAAABYBpwAAAAZPV05FUkAAAA==";
    private static final String NFS4_DACL = "system.nfs4_dacl";
    private static final Set<String> NAMES = Set.of(POSIX, POSIX_DEFAULT, NFS4, NFS4_DACL, SMB, "system.richacl",
            "security.NTACL");
    private static final List<String> NFS4_CLASSES = List.of("OWNER@", "GROUP@", "EVERYONE@");
    /** The inheritance flags of RFC 7530, section 6.2.1. */
    private static final int NFS4_INHERITANCE = 0xb;
    /** The tags of POSIX entries, from linux/posix_acl.h. */
    private static final int NAMED_USER = 2;
    private static final int OWNING_GROUP = 4;
    private static final int NAMED_GROUP = 8;
    private static final int OWNER_ONLY = ~077;

    private FileAcls() {}

    public static boolean isAcl(String name) {
        return NAMES.contains(name);
    }

    /** Selects the ACLs that say more than the mode. NFSv4 shows an ACL for every file. */
    public static SortedMap<String, String> select(Map<String, String> xattrs) {
        SortedMap<String, String> acls = new TreeMap<>(xattrs);
        acls.entrySet().removeIf(entry -> !isAcl(entry.getKey()) || repeatsMode(entry.getKey(), entry.getValue()));
        return acls;
    }

    /** Returns a mode that gives nobody more, on a file without ACLs, than the mode with these attributes does. */
    public static int narrow(int mode, Map<String, String> xattrs) {
        int narrowed = mode;
        for (Map.Entry<String, String> acl : select(xattrs).entrySet()) {
            narrowed &= switch (acl.getKey()) {
                case POSIX -> narrowPosix(mode, decode(acl.getValue()).order(ByteOrder.LITTLE_ENDIAN));
                case POSIX_DEFAULT -> mode;
                default -> OWNER_ONLY;
            };
        }
        return narrowed;
    }

    /** Returns whether a POSIX ACL lets somebody enter a folder without listing it. */
    public static boolean allowsSearchOnly(Map<String, String> xattrs) {
        ByteBuffer acl = decode(xattrs.getOrDefault(POSIX, "")).order(ByteOrder.LITTLE_ENDIAN);
        return IntStream.iterate(4, entry -> entry + 8 <= acl.limit(), entry -> entry + 8)
                .anyMatch(entry -> (acl.getShort(entry + 2) & (Posix.R_OK | Posix.X_OK)) == Posix.X_OK);
    }

    /** The mode's group bits hold the mask. Without its entry, a named user would fall into the group or the others. */
    private static int narrowPosix(int mode, ByteBuffer acl) {
        if (acl.limit() % 8 != 4) {
            return OWNER_ONLY;
        }
        int mask = (mode >> 3) & 7;
        int group = mask;
        int others = mode & 7;
        for (int entry = 4; entry < acl.limit(); entry += 8) {
            int tag = acl.getShort(entry);
            int granted = acl.getShort(entry + 2) & mask;
            if (tag == NAMED_USER || tag == OWNING_GROUP) {
                group &= granted;
            }
            if (tag == NAMED_USER || tag == NAMED_GROUP) {
                others &= granted;
            }
        }
        return OWNER_ONLY | (group << 3) | others;
    }

    private static boolean repeatsMode(String name, String value) {
        if (!name.equals(NFS4) && !name.equals(NFS4_DACL)) {
            return false;
        }
        try {
            ByteBuffer acl = decode(value).position(name.equals(NFS4) ? 0 : Integer.BYTES);
            for (int left = acl.getInt(); left > 0; left--) {
                int _ = acl.getInt();
                int flags = acl.getInt();
                int _ = acl.getInt();
                int length = acl.getInt();
                String principal = UTF_8.decode(acl.slice(acl.position(), length)).toString();
                if ((flags & NFS4_INHERITANCE) != 0 || !NFS4_CLASSES.contains(principal)) {
                    return false;
                }
                acl.position(acl.position() + pad(length));
            }
            return !acl.hasRemaining();
        } catch (BufferUnderflowException | IndexOutOfBoundsException | IllegalArgumentException _) {
            return false;
        }
    }

    /**
     * Builds a security descriptor that inherits nothing, and admits only the owner of the given one (MS-DTYP 2.4.6).
     */
    public static String toSmbOwnerOnly(String descriptor) throws IOException {
        String owner = SecurityDescriptor.parse(descriptor).owner();
        if (owner.isEmpty()) {
            throw new IOException("its ACL cannot be narrowed, because the SMB server names no owner");
        }
        return SecurityDescriptor.privateFileOf(owner).toBase64();
    }

    private static int pad(int length) {
        return Math.ceilDiv(length, Integer.BYTES) * Integer.BYTES;
    }

    private static ByteBuffer decode(String value) {
        return ByteBuffer.wrap(Base64.getDecoder().decode(value));
    }
}
