package io.spillway.share.smb;

import java.io.IOException;
import java.nio.file.FileSystemException;
import java.time.Instant;
import java.util.Arrays;
import java.util.Base64;
import java.util.EnumSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;

import com.hierynomus.msdtyp.AccessMask;
import com.hierynomus.mssmb2.SMB2CreateDisposition;
import com.hierynomus.mssmb2.SMB2ShareAccess;
import io.spillway.transfer.folder.FileAcls;
import io.spillway.transfer.folder.FileAttributes;
import io.spillway.transfer.folder.SecurityDescriptor;
import io.spillway.transfer.folder.StoredAttributes;

/**
 * Converts what a file has on an SMB server beyond its status into extended attributes. They have the names and forms
 * that Linux's SMB client and Samba give them, so that an export to a folder keeps them too.
 */
public final class SmbAttributes {
    private static final String CREATED = FileAttributes.CREATION_TIME;
    private static final String FLAGS = "user.cifs.dosattrib";
    /** As in Samba's streams_xattr, the name ends in {@code :$DATA}, and the value in one more byte. */
    private static final String STREAM_PREFIX = "user.DosStream.";
    private static final int FLAG_ENCRYPTED = 0x4000;
    private static final int KEPT_FLAGS = SmbHandle.SETTABLE_FLAGS | FLAG_ENCRYPTED;

    /** A kind of attribute that a server has not kept. */
    public enum Loss {
        OWNER("owners"),
        ACL("ACLs"),
        CREATION_TIME("creation times"),
        MODIFICATION_TIME("modification times"),
        FLAGS("DOS flags"),
        STREAMS("streams or extended attributes");

        private final String subject;

        Loss(String subject) {
            this.subject = subject;
        }

        public String subject() {
            return subject;
        }
    }

    private interface Change {
        void apply() throws IOException;
    }

    private SmbAttributes() {}

    /** Streams are read only until they exceed what an object holds, which marks its attributes as incomplete. */
    static SortedMap<String, String> read(SmbConnection connection, SmbHandle file, SmbHandle.Details details)
            throws IOException {
        SortedMap<String, String> all = new TreeMap<>();
        BiConsumer<String, byte[]> add = (name, value) -> all.put(name, Base64.getEncoder().encodeToString(value));
        if (details.hasExtendedAttributes()) {
            file.readExtendedAttributes()
                    .forEach(entry -> add.accept(StoredAttributes.NAMESPACE + entry.getKey(), entry.getValue()));
        }
        all.put(FileAcls.SMB, file.readSecurity().toBase64());
        // Where Samba derives a creation time, its fraction of a second varies, and the names of a file must agree.
        long created = details.created() - (details.links() > 1 ? details.created() % SmbHandle.TICKS_PER_SECOND : 0);
        add.accept(CREATED, SmbHandle.wrap(new byte[Long.BYTES]).putLong(created).array());
        add.accept(FLAGS, SmbHandle.wrap(new byte[Integer.BYTES]).putInt(details.flags() & KEPT_FLAGS).array());
        int budget = FileAttributes.MAX_ENCODED_CHARS;
        for (String name : file.listStreams()) {
            if (budget > 0) {
                try (var stream = new SmbHandle(connection, file.path() + name, Set.of(AccessMask.FILE_READ_DATA),
                        SMB2ShareAccess.ALL, SMB2CreateDisposition.FILE_OPEN)) {
                    byte[] bytes = stream.readUpTo(budget);
                    add.accept(STREAM_PREFIX + name.substring(1), Arrays.copyOf(bytes, bytes.length + 1));
                    budget -= bytes.length;
                }
            }
        }
        return all;
    }

    /** Returns whether the server encrypts the file for its owner, which no client can restore. */
    public static boolean isEncrypted(Map<String, String> attributes) {
        return (readNumber(attributes, FLAGS) & FLAG_ENCRYPTED) != 0;
    }

    /** Returns zero for a missing attribute. */
    private static long readNumber(Map<String, String> attributes, String name) {
        return SmbHandle.wrap(Arrays.copyOf(Base64.getDecoder().decode(attributes.getOrDefault(name, "")), Long.BYTES))
                .getLong();
    }

    private static boolean isStreamOrExtendedAttribute(String name) {
        return name.startsWith(StoredAttributes.NAMESPACE) && !name.equals(CREATED) && !name.equals(FLAGS);
    }

    /** Writes the streams and extended attributes that the server accepts. */
    static void writeStreams(SmbConnection connection, SmbHandle file, Map<String, String> attributes)
            throws IOException {
        for (Map.Entry<String, String> attribute : attributes.entrySet()) {
            String name = attribute.getKey();
            byte[] value = Base64.getDecoder().decode(attribute.getValue());
            if (name.startsWith(STREAM_PREFIX) && !name.contains("\\") && !name.contains("/")) {
                boolean _ = tryChange(() -> {
                    try (var stream = new SmbHandle(connection,
                            file.path() + ":" + name.substring(STREAM_PREFIX.length()),
                            Set.of(AccessMask.FILE_WRITE_DATA), SMB2ShareAccess.ALL,
                            SMB2CreateDisposition.FILE_CREATE)) {
                        stream.write(0, value, value.length - 1);
                    }
                });
            } else if (isStreamOrExtendedAttribute(name)) {
                boolean _ = tryChange(
                        () -> file.setExtendedAttribute(name.substring(StoredAttributes.NAMESPACE.length()), value));
            }
        }
    }

    /** Sets what the server accepts. Without a stored descriptor, the file keeps the one that it has. */
    static void writeSecurityAndTimes(SmbHandle file, Map<String, String> attributes, Instant accessed,
            Instant modified) throws IOException {
        Optional<SecurityDescriptor> security = findSecurity(attributes);
        if (security.isPresent() && !tryChange(() -> file.setSecurity(security.get()))) {
            boolean _ = tryChange(() -> file.setSecurity(security.get().ownedBy("")));
        }
        int flags = (int) readNumber(attributes, FLAGS) & SmbHandle.SETTABLE_FLAGS;
        boolean _ = tryChange(() -> file.setTimesAndFlags(readNumber(attributes, CREATED), SmbHandle.toTicks(accessed),
                SmbHandle.toTicks(modified), 0, flags == 0 ? SmbHandle.FLAG_NORMAL : flags));
    }

    private static Optional<SecurityDescriptor> findSecurity(Map<String, String> attributes) throws IOException {
        String stored = attributes.get(FileAcls.SMB);
        return stored == null ? Optional.empty() : Optional.of(SecurityDescriptor.parse(stored));
    }

    /** A refusal is left to {@link #findLosses}. A lost connection still fails. */
    private static boolean tryChange(Change change) throws IOException {
        try {
            change.apply();
            return true;
        } catch (FileSystemException _) {
            return false;
        }
    }

    /** Compares the attributes of a file with those of its copy. A copy without an ACL has lost its owner too. */
    public static Set<Loss> findLosses(Map<String, String> stored, Map<String, String> present) throws IOException {
        Set<Loss> lost = EnumSet.noneOf(Loss.class);
        SecurityDescriptor now = findSecurity(present).orElseThrow();
        Optional<SecurityDescriptor> wanted = findSecurity(stored);
        if (wanted.filter(it -> it.owner().equals(now.owner()) && it.group().equals(now.group())).isEmpty()) {
            lost.add(Loss.OWNER);
        }
        if (wanted.filter(it -> it.ownedBy("").equals(now.ownedBy(""))).isEmpty()) {
            lost.add(Loss.ACL);
        }
        // Where Samba derives a creation time, its fraction of a second varies.
        if (stored.containsKey(CREATED)
                && Math.abs(readNumber(stored, CREATED) - readNumber(present, CREATED)) >= SmbHandle.TICKS_PER_SECOND) {
            lost.add(Loss.CREATION_TIME);
        }
        // Each rename sets the archive flag, and a crash may come before its reset. It only asks for a backup.
        if ((readNumber(stored, FLAGS) | (readNumber(present, FLAGS) & SmbHandle.FLAG_ARCHIVE)) != readNumber(present,
                FLAGS)) {
            lost.add(Loss.FLAGS);
        }
        if (stored.entrySet().stream().anyMatch(attribute -> isStreamOrExtendedAttribute(attribute.getKey())
                && !attribute.getValue().equals(present.get(attribute.getKey())))) {
            lost.add(Loss.STREAMS);
        }
        return lost;
    }
}
