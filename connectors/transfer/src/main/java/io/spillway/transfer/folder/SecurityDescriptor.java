package io.spillway.transfer.folder;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The owner, group and ACL of a file (MS-DTYP 2.4.6). Entries keep their bytes, so that unknown kinds survive. Two
 * descriptors that a server merely lays out differently are equal.
 *
 * @param control the flags that concern the ACL
 * @param owner a SID in hex; empty if the server names none, as is the group
 * @param entries empty if the file has no ACL, which admits everybody
 */
public record SecurityDescriptor(int control, String owner, String group, Optional<List<Entry>> entries) {
    private static final int DACL_PRESENT = 0x0004;
    private static final int DACL_AUTO_INHERIT_REQUIRED = 0x0100;
    private static final int DACL_AUTO_INHERITED = 0x0400;
    private static final int DACL_PROTECTED = 0x1000;
    private static final int SELF_RELATIVE = 0x8000;
    private static final int HEADER_BYTES = 20;
    private static final int ACL_HEADER_BYTES = 8;
    private static final int ENTRY_HEADER_BYTES = 8;
    private static final int FIRST_OBJECT_TYPE = 5;
    private static final int LAST_OBJECT_TYPE = 8;
    private static final int ALLOW = 0;
    private static final int DENY = 1;
    private static final int INHERITED_BY_ALL = 0x3;
    private static final int INHERIT_ONLY = 0x8;
    private static final int FULL_CONTROL = 0x1f01ff;
    private static final int READ = 0x120089;
    private static final int READ_DATA = 0x1;
    private static final int EXECUTE = 0x20;
    /** These bits let a user list a folder: the right itself, GENERIC_ALL and GENERIC_READ. */
    private static final int LISTING = READ_DATA | 0x10000000 | 0x80000000;
    private static final String EVERYONE = "010100000000000100000000";
    /** These are CREATOR OWNER, SYSTEM and Administrators, which a server may add to any ACL. */
    private static final Set<String> PRIVILEGED = Set.of("010100000000000300000000", "010100000000000512000000",
            "01020000000000052000000020020000");
    private static final HexFormat HEX = HexFormat.of();

    /** @param trustee the rest of the entry in hex, which is a SID for the usual types */
    public record Entry(int type, int flags, int mask, String trustee) {
        private boolean reads() {
            return (mask & LISTING) != 0;
        }
    }

    public static SecurityDescriptor parse(ByteBuffer bytes) throws IOException {
        try {
            int control = bytes.getShort(2);
            int acl = (control & DACL_PRESENT) == 0 ? 0 : bytes.getInt(16);
            return new SecurityDescriptor(control & (DACL_AUTO_INHERITED | DACL_PROTECTED),
                    readSid(bytes, bytes.getInt(4)), readSid(bytes, bytes.getInt(8)),
                    acl == 0 ? Optional.empty() : Optional.of(readEntries(bytes, acl)));
        } catch (IndexOutOfBoundsException e) {
            throw new IOException("its security descriptor is malformed", e);
        }
    }

    private static String readSid(ByteBuffer bytes, int at) {
        return at == 0
                ? ""
                : readHex(bytes, at, 8 + 4 * Byte.toUnsignedInt(bytes.get(at + 1)));
    }

    private static String readHex(ByteBuffer bytes, int at, int length) {
        ByteBuffer slice = bytes.slice(at, length);
        byte[] part = new byte[length];
        slice.get(part);
        return HEX.formatHex(part);
    }

    /** Samba repeats entries of a POSIX ACL, and a repetition has no effect. */
    private static List<Entry> readEntries(ByteBuffer bytes, int acl) {
        List<Entry> entries = new ArrayList<>();
        int at = acl + ACL_HEADER_BYTES;
        for (int left = bytes.getChar(acl + 4); left > 0; left--) {
            int end = at + bytes.getChar(at + 2);
            entries.add(new Entry(bytes.get(at), bytes.get(at + 1), bytes.getInt(at + 4),
                    readHex(bytes, at + ENTRY_HEADER_BYTES, end - at - ENTRY_HEADER_BYTES)));
            at = end;
        }
        return entries.stream().distinct().toList();
    }

    public static SecurityDescriptor parse(String base64) throws IOException {
        return parse(ByteBuffer.wrap(Base64.getDecoder().decode(base64)).order(ByteOrder.LITTLE_ENDIAN));
    }

    /** Returns one text for all layouts of a descriptor. A malformed one stays as it is, and equals no other. */
    static String normalize(String base64) {
        try {
            return parse(base64).toBase64();
        } catch (IOException _) {
            return base64;
        }
    }

    /** Returns an ACL that inherits nothing. It names no owner, so setting it needs no privilege. */
    private static SecurityDescriptor protectedAcl(List<Entry> entries) {
        return new SecurityDescriptor(DACL_PROTECTED, "", "", Optional.of(entries));
    }

    public static SecurityDescriptor privateFileOf(String user) {
        return protectedAcl(List.of(new Entry(ALLOW, 0, FULL_CONTROL, user)));
    }

    public static SecurityDescriptor privateFolderOf(String user) {
        return protectedAcl(List.of(new Entry(ALLOW, INHERITED_BY_ALL, FULL_CONTROL, user)));
    }

    public SecurityDescriptor ownedBy(String user) {
        return new SecurityDescriptor(control, user, "", entries);
    }

    public boolean admitsOnlyItsOwner() {
        return entries.isPresent() && entries.get().stream().allMatch(entry -> entry.type == DENY || entry.mask == 0
                || entry.trustee.equals(owner) || PRIVILEGED.contains(entry.trustee));
    }

    /**
     * Returns whether this looks like the ACL that Samba derives from a Unix mode, and lets other users run the file.
     * Such an ACL is not marked as inherited, and always has an entry for everybody.
     */
    public boolean isOfSharedUnixProgram() {
        List<Entry> all = entries.orElse(List.of());
        return (control & DACL_AUTO_INHERITED) == 0 && all.stream().anyMatch(entry -> entry.trustee.equals(EVERYONE))
                && all.stream().anyMatch(
                        entry -> entry.type == ALLOW && (entry.mask & EXECUTE) != 0 && !entry.trustee.equals(owner));
    }

    /** Returns whether all who may list a folder surely may read this file. It knows nothing of the members of groups. */
    public boolean admitsListersOf(SecurityDescriptor folder) {
        List<Entry> own = effectiveEntries();
        if (own.stream().anyMatch(entry -> entry.type != ALLOW && (entry.type != DENY || entry.reads()))) {
            return false;
        }
        Set<String> readers = own.stream().filter(Entry::reads).map(Entry::trustee).collect(Collectors.toSet());
        // On Samba, an entry that allows no reading keeps its trustee from the rights of everybody.
        boolean isPublic = readers.contains(EVERYONE)
                && own.stream().allMatch(entry -> entry.type != ALLOW || readers.contains(entry.trustee));
        return isPublic || folder.effectiveEntries().stream().filter(entry -> entry.type != DENY && entry.reads())
                .allMatch(entry -> PRIVILEGED.contains(entry.trustee)
                        || readers.contains(entry.trustee) && !entry.trustee.equals(EVERYONE));
    }

    private List<Entry> effectiveEntries() {
        return entries.orElse(List.of(new Entry(ALLOW, 0, FULL_CONTROL, EVERYONE))).stream()
                .filter(entry -> (entry.flags & INHERIT_ONLY) == 0).toList();
    }

    /** Returns the ACL of a file that one user may change, and that those may read who may list this folder. */
    public SecurityDescriptor toReadersOfFile(String writer) {
        List<Entry> readers = new ArrayList<>(List.of(new Entry(ALLOW, 0, FULL_CONTROL, writer)));
        for (Entry entry : effectiveEntries()) {
            boolean lists = entry.reads();
            if (entry.type != ALLOW && entry.type != DENY) {
                // The entry has a condition, and may keep somebody out.
                return privateFileOf(writer);
            }
            // An entry that allows nothing still matters: on Samba, it keeps a group from the rights of everybody.
            if (!entry.trustee.equals(writer) && (lists || entry.type == ALLOW)) {
                readers.add(
                        new Entry(entry.type, 0, !lists ? 0 : entry.type == ALLOW ? READ : READ_DATA, entry.trustee));
            }
        }
        return protectedAcl(readers);
    }

    /** A server clears the flag of an auto-inherited ACL, unless the request also has its companion. */
    public byte[] toRequest() {
        return new SecurityDescriptor(control | ((control & DACL_AUTO_INHERITED) == 0 ? 0 : DACL_AUTO_INHERIT_REQUIRED),
                owner, group, entries).toBytes();
    }

    public String toBase64() {
        return Base64.getEncoder().encodeToString(toBytes());
    }

    private byte[] toBytes() {
        List<Entry> all = entries.orElse(List.of());
        int aclBytes = ACL_HEADER_BYTES
                + all.stream().mapToInt(entry -> ENTRY_HEADER_BYTES + entry.trustee.length() / 2).sum();
        int groupAt = HEADER_BYTES + owner.length() / 2;
        int aclAt = groupAt + group.length() / 2;
        byte[] result = new byte[aclAt + (entries.isPresent() ? aclBytes : 0)];
        ByteBuffer bytes = ByteBuffer.wrap(result).order(ByteOrder.LITTLE_ENDIAN);
        bytes.putShort((short) 1).putShort((short) (control | DACL_PRESENT | SELF_RELATIVE))
                .putInt(owner.isEmpty() ? 0 : HEADER_BYTES).putInt(group.isEmpty() ? 0 : groupAt).putInt(0)
                .putInt(entries.isPresent() ? aclAt : 0).put(HEX.parseHex(owner + group));
        if (entries.isPresent()) {
            boolean hasObjectEntries = all.stream()
                    .anyMatch(entry -> entry.type >= FIRST_OBJECT_TYPE && entry.type <= LAST_OBJECT_TYPE);
            bytes.putShort((short) (hasObjectEntries ? 4 : 2)).putShort((short) aclBytes).putInt(all.size());
            all.forEach(entry -> bytes.put((byte) entry.type).put((byte) entry.flags)
                    .putShort((short) (ENTRY_HEADER_BYTES + entry.trustee.length() / 2)).putInt(entry.mask)
                    .put(HEX.parseHex(entry.trustee)));
        }
        return result;
    }
}
