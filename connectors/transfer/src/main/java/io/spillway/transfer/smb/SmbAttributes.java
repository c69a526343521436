package io.spillway.transfer.smb;

import com.hierynomus.msdtyp.AccessMask;
import com.hierynomus.mssmb2.SMB2CreateDisposition;
import com.hierynomus.mssmb2.SMB2ShareAccess;
import io.spillway.transfer.folder.FileAcls;
import io.spillway.transfer.folder.FileAttributes;
import io.spillway.transfer.folder.StoredAttributes;
import java.io.IOException;
import java.util.Arrays;
import java.util.Base64;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;

/**
 * Converts what a file has on an SMB server beyond its status into extended attributes. They have the names and forms
 * that Linux's SMB client and Samba give them, so that an export to a folder keeps them too.
 */
final class SmbAttributes {
    private static final String CREATED = FileAttributes.CREATION_TIME;
    private static final String FLAGS = "user.cifs.dosattrib";
    /** As in Samba's streams_xattr, the name ends in {@code :$DATA}, and the value in one more byte. */
    private static final String STREAM_PREFIX = "user.DosStream.";
    /** These are the flags read-only, hidden, system, archive, temporary, not indexed and encrypted. */
    private static final int KEPT_FLAGS = 0x1 | 0x2 | 0x4 | 0x20 | 0x100 | 0x2000 | 0x4000;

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
        add.accept(CREATED, SmbHandle.wrap(new byte[Long.BYTES]).putLong(details.created()).array());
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
}
