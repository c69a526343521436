package io.spillway.share.smb;

import java.io.ByteArrayOutputStream;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.FileSystemException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Function;

import com.hierynomus.msdtyp.AccessMask;
import com.hierynomus.msdtyp.SecurityInformation;
import com.hierynomus.mserref.NtStatus;
import com.hierynomus.msfscc.FileInformationClass;
import com.hierynomus.msfscc.FileSystemInformationClass;
import com.hierynomus.mssmb2.SMB2CreateDisposition;
import com.hierynomus.mssmb2.SMB2CreateOptions;
import com.hierynomus.mssmb2.SMB2FileId;
import com.hierynomus.mssmb2.SMB2ImpersonationLevel;
import com.hierynomus.mssmb2.SMB2Packet;
import com.hierynomus.mssmb2.SMB2ShareAccess;
import com.hierynomus.mssmb2.messages.SMB2Close;
import com.hierynomus.mssmb2.messages.SMB2CreateRequest;
import com.hierynomus.mssmb2.messages.SMB2CreateResponse;
import com.hierynomus.mssmb2.messages.SMB2Flush;
import com.hierynomus.mssmb2.messages.SMB2QueryDirectoryRequest;
import com.hierynomus.mssmb2.messages.SMB2QueryDirectoryResponse;
import com.hierynomus.mssmb2.messages.SMB2QueryInfoRequest;
import com.hierynomus.mssmb2.messages.SMB2QueryInfoRequest.SMB2QueryInfoType;
import com.hierynomus.mssmb2.messages.SMB2QueryInfoResponse;
import com.hierynomus.mssmb2.messages.SMB2ReadRequest;
import com.hierynomus.mssmb2.messages.SMB2ReadResponse;
import com.hierynomus.mssmb2.messages.SMB2SetInfoRequest;
import com.hierynomus.mssmb2.messages.SMB2SetInfoRequest.SMB2InfoType;
import com.hierynomus.mssmb2.messages.SMB2WriteRequest;
import com.hierynomus.mssmb2.messages.SMB2WriteResponse;
import com.hierynomus.smbj.common.SmbPath;
import com.hierynomus.smbj.io.ArrayByteChunkProvider;
import io.spillway.share.smb.SmbConnection.Answer;
import io.spillway.transfer.folder.FileNames;
import io.spillway.transfer.folder.FileStatus;
import io.spillway.transfer.folder.SecurityDescriptor;

import static java.nio.charset.StandardCharsets.UTF_16LE;

/** An open file, folder or stream on a server. The layouts of its requests are those of MS-FSCC, section 2.4. */
final class SmbHandle implements Closeable {
    private static final Set<SecurityInformation> OWNER_GROUP_AND_ACL = Set.of(
            SecurityInformation.OWNER_SECURITY_INFORMATION, SecurityInformation.GROUP_SECURITY_INFORMATION,
            SecurityInformation.DACL_SECURITY_INFORMATION);
    private static final Set<Long> END_OF_LISTING = Set.of(NtStatus.STATUS_NO_MORE_FILES.getValue(),
            NtStatus.STATUS_NO_SUCH_FILE.getValue());
    private static final Set<Long> END_OF_FILE = Set.of(NtStatus.STATUS_END_OF_FILE.getValue());
    private static final Instant FILE_TIME_EPOCH = Instant.parse("1601-01-01T00:00:00Z");
    static final long TICKS_PER_SECOND = 10_000_000;
    private static final int NANOS_PER_TICK = 100;
    /** This flag stands for the absence of all others. */
    static final int FLAG_ARCHIVE = 0x20;
    static final int FLAG_NORMAL = 0x80;
    /** These are the flags read-only, hidden, system, archive, temporary and not indexed. */
    static final int SETTABLE_FLAGS = 0x1 | 0x2 | 0x4 | 0x20 | 0x100 | 0x2000;
    private static final int FLAG_READ_ONLY = 0x1;
    private static final int FLAG_FOLDER = 0x10;
    /** The contents of a reparse point or an offline file are elsewhere, and reading them could start a recall. */
    private static final int FLAGS_OF_LINKS = 0x400 | 0x1000;

    private final SmbConnection connection;
    private final String path;
    private final SMB2FileId id;

    /**
     * What the server says about an open file. Times count ticks of 100 ns since 1601.
     *
     * @param path where the file really is; some servers leave it empty
     */
    record Details(long created, long accessed, long modified, long changed, int flags, long allocatedBytes, long size,
            int links, long fileId, boolean hasExtendedAttributes, String path) {
        /**
         * Returns the status of an entry that only root may use, because its ACL has no Unix form. The creation time
         * stands in for the change time, which Samba does not report, and which restoring an access time would move.
         */
        FileStatus toStatus() {
            int mode = (flags & FLAG_FOLDER) == 0 ? FileStatus.FILE | 0600 : FileStatus.FOLDER | 0700;
            return new FileStatus((flags & FLAGS_OF_LINKS) == 0 ? mode : FileStatus.LINK | 0600, 0, 0, size,
                    toInstant(modified), toInstant(accessed), toInstant(Math.max(modified, created)), links, 0, fileId);
        }

        Details asLink() {
            return new Details(created, accessed, modified, changed, FLAGS_OF_LINKS, 0, 0, 1, 0, false, path);
        }
    }

    /** @param path from the root of the share, with backslashes */
    SmbHandle(SmbConnection connection, String path, Set<AccessMask> access, Set<SMB2ShareAccess> sharing,
            SMB2CreateDisposition disposition, SMB2CreateOptions... options) throws IOException {
        this.connection = connection;
        this.path = path;
        // The intent lets a member of Backup Operators use its privileges.
        Set<SMB2CreateOptions> all = EnumSet.of(SMB2CreateOptions.FILE_OPEN_REPARSE_POINT,
                SMB2CreateOptions.FILE_OPEN_FOR_BACKUP_INTENT);
        all.addAll(List.of(options));
        // smbj takes a blank path for the root of the share.
        if (!path.isEmpty() && path.isBlank()) {
            throw new FileSystemException(path, null, "its name has only spaces");
        }
        id = ((SMB2CreateResponse) connection.call(path,
                (dialect, session, tree) -> new SMB2CreateRequest(dialect, session, tree,
                        SMB2ImpersonationLevel.Impersonation, access, Set.of(), sharing, disposition, all,
                        new SmbPath("", "", path))))
                .getFileId();
    }

    private static Instant toInstant(long ticks) {
        return FILE_TIME_EPOCH.plusSeconds(ticks / TICKS_PER_SECOND)
                .plusNanos(ticks % TICKS_PER_SECOND * NANOS_PER_TICK);
    }

    static long toTicks(Instant time) {
        Duration age = Duration.between(FILE_TIME_EPOCH, time);
        // Zero and negative values have special meanings.
        return Math.clamp(age.getSeconds(), 1, Long.MAX_VALUE / TICKS_PER_SECOND - 1) * TICKS_PER_SECOND
                + age.getNano() / NANOS_PER_TICK;
    }

    static ByteBuffer wrap(byte[] bytes) {
        return ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
    }

    static byte[] readBytes(ByteBuffer buffer, int at, int length) {
        ByteBuffer part = buffer.slice(at, length);
        byte[] bytes = new byte[length];
        part.get(bytes);
        return bytes;
    }

    private static String readText(ByteBuffer buffer, int at, int length) {
        return new String(readBytes(buffer, at, length), UTF_16LE);
    }

    String path() {
        return path;
    }

    Details readDetails() throws IOException {
        return parse(query(FileInformationClass.FileAllInformation),
                all -> new Details(/* created= */ all.getLong(0), /* accessed= */ all.getLong(8),
                        /* modified= */ all.getLong(16), /* changed= */ all.getLong(24), /* flags= */ all.getInt(32),
                        /* allocatedBytes= */ all.getLong(40), /* size= */ all.getLong(48),
                        /* links= */ all.getInt(56), /* fileId= */ all.getLong(64), all.getInt(72) != 0,
                        readText(all, 100, all.getInt(96))));
    }

    SecurityDescriptor readSecurity() throws IOException {
        return SecurityDescriptor.parse(wrap(((SMB2QueryInfoResponse) connection.call(path,
                (dialect, session, tree) -> new SMB2QueryInfoRequest(dialect, session, tree, id,
                        SMB2QueryInfoType.SMB2_0_INFO_SECURITY, null, null, null, OWNER_GROUP_AND_ACL)))
                .getOutputBuffer()));
    }

    /** Returns the names of the alternate data streams, each in the form {@code :NAME:$DATA}. */
    List<String> listStreams() throws IOException {
        try {
            return parseChain(query(FileInformationClass.FileStreamInformation),
                    (list, at) -> readText(list, at + 24, list.getInt(at + 4))).stream()
                    .filter(name -> !name.startsWith("::")).toList();
        } catch (SmbConnection.UnsupportedException _) {
            return List.of();
        }
    }

    /** Returns the extended attributes by their names, which are escaped like file names. */
    List<Map.Entry<String, byte[]>> readExtendedAttributes() throws IOException {
        return parseChain(query(FileInformationClass.FileFullEaInformation), (list, at) -> {
            int nameLength = Byte.toUnsignedInt(list.get(at + 5));
            return Map.entry(FileNames.escape(readBytes(list, at + 8, nameLength)),
                    readBytes(list, at + 9 + nameLength, list.getChar(at + 6)));
        });
    }

    /** Returns the next names of a folder, including "." and "..", or none at its end. */
    List<String> readNames() throws IOException {
        Optional<SMB2Packet> page = connection.callUntil(END_OF_LISTING, path,
                (dialect, session, tree) -> new SMB2QueryDirectoryRequest(dialect, session, tree, id,
                        FileInformationClass.FileNamesInformation, Set.of(), 0, "*",
                        SMB2Packet.SINGLE_CREDIT_PAYLOAD_SIZE));
        byte[] names = page.map(response -> ((SMB2QueryDirectoryResponse) response).getOutputBuffer())
                .orElse(new byte[0]);
        return parseChain(wrap(names), (list, at) -> readText(list, at + 12, list.getInt(at + 8)));
    }

    /** Reads up to this many bytes. It returns none only at the end of the file. */
    byte[] read(long offset, long length) throws IOException {
        return dataOf(connection.callUntil(END_OF_FILE, path, newRead(offset, length)));
    }

    /** Starts a {@link #read}, unless the connection has too many requests ahead. */
    Optional<Answer<byte[]>> readAhead(long offset, long length) throws IOException {
        return connection.sendAhead(END_OF_FILE, path, newRead(offset, length))
                .map(answer -> () -> dataOf(answer.await()));
    }

    private SmbConnection.Request newRead(long offset, long length) {
        return (dialect, session, tree) -> new SMB2ReadRequest(dialect, id, session, tree, offset,
                (int) Math.min(length, connection.readBytes()));
    }

    private static byte[] dataOf(Optional<SMB2Packet> response) {
        return response.map(read -> ((SMB2ReadResponse) read).getData()).orElse(new byte[0]);
    }

    /** Reads from the start of the file up to its end, or up to the limit. */
    byte[] readUpTo(int limit) throws IOException {
        var bytes = new ByteArrayOutputStream();
        while (bytes.size() < limit) {
            byte[] block = read(bytes.size(), (long) limit - bytes.size());
            if (block.length == 0) {
                break;
            }
            bytes.writeBytes(block);
        }
        return bytes.toByteArray();
    }

    /** Sets the times and the DOS flags. A value of zero leaves its field as it is. */
    void setTimesAndFlags(long created, long accessed, long modified, long changed, int flags) throws IOException {
        set(FileInformationClass.FileBasicInformation, wrap(new byte[40]).putLong(created).putLong(accessed)
                .putLong(modified).putLong(changed).putInt(flags));
    }

    private void setFlags(int flags) throws IOException {
        setTimesAndFlags(0, 0, 0, 0, (flags & SETTABLE_FLAGS) == 0 ? FLAG_NORMAL : flags & SETTABLE_FLAGS);
    }

    /** Sets the ACL, and the owner and the group if the descriptor names them. */
    void setSecurity(SecurityDescriptor security) throws IOException {
        Set<SecurityInformation> parts = EnumSet.copyOf(OWNER_GROUP_AND_ACL);
        parts.removeIf(part -> (part == SecurityInformation.OWNER_SECURITY_INFORMATION && security.owner().isEmpty())
                || (part == SecurityInformation.GROUP_SECURITY_INFORMATION && security.group().isEmpty()));
        connection.call(path, (dialect, session, tree) -> new SMB2SetInfoRequest(dialect, session, tree,
                SMB2InfoType.SMB2_0_INFO_SECURITY, id, null, parts, security.toRequest()));
    }

    void setExtendedAttribute(String name, byte[] value) throws IOException {
        byte[] bytes = FileNames.unescape(name);
        set(FileInformationClass.FileFullEaInformation,
                wrap(new byte[9 + bytes.length + value.length]).putInt(0).put((byte) 0).put((byte) bytes.length)
                        .putShort((short) value.length).put(bytes).put((byte) 0).put(value));
    }

    void write(long offset, byte[] bytes, int length) throws IOException {
        for (int done = 0; done < length;) {
            var rest = new ArrayByteChunkProvider(bytes, done, Math.min(length - done, connection.writeBytes()),
                    offset + done);
            long written = ((SMB2WriteResponse) connection.call(path,
                    (dialect, session, tree) -> new SMB2WriteRequest(dialect, id, session, tree, rest,
                            connection.writeBytes())))
                    .getBytesWritten();
            if (written <= 0) {
                throw new FileSystemException(path, null, "the server has written nothing");
            }
            done += (int) written;
        }
    }

    void flush() throws IOException {
        connection.call(path, (dialect, session, tree) -> new SMB2Flush(dialect, id, session, tree));
    }

    /**
     * Renames the entry, unless the destination exists.
     *
     * @param flags those that it has, and keeps although a server sets the archive flag of each renamed file
     */
    void rename(String destination, int flags) throws IOException {
        byte[] name = destination.getBytes(UTF_16LE);
        set(FileInformationClass.FileRenameInformation,
                wrap(new byte[Math.max(24, 20 + name.length)]).position(16).putInt(name.length).put(name));
        try {
            if ((flags & FLAG_FOLDER) == 0) {
                setFlags(flags);
            }
        } catch (FileSystemException _) {
            // The rename has succeeded, and a later comparison finds the flag.
        }
    }

    void deleteOnClose() throws IOException {
        int flags = readDetails().flags();
        if ((flags & FLAG_READ_ONLY) != 0) {
            setFlags(flags & ~FLAG_READ_ONLY);
        }
        set(FileInformationClass.FileDispositionInformation, wrap(new byte[]{1}));
    }

    /** Returns the space that this account may still use on the entry's file system. */
    long readFreeBytes() throws IOException {
        return parse(wrap(((SMB2QueryInfoResponse) connection.call(path,
                (dialect, session, tree) -> new SMB2QueryInfoRequest(dialect, session, tree, id,
                        SMB2QueryInfoType.SMB2_0_INFO_FILESYSTEM, null,
                        FileSystemInformationClass.FileFsFullSizeInformation, null, null)))
                .getOutputBuffer()), sizes -> sizes.getLong(8) * sizes.getInt(24) * sizes.getInt(28));
    }

    private ByteBuffer query(FileInformationClass what) throws IOException {
        return wrap(((SMB2QueryInfoResponse) connection.call(path,
                (dialect, session, tree) -> new SMB2QueryInfoRequest(dialect, session, tree, id,
                        SMB2QueryInfoType.SMB2_0_INFO_FILE, what, null, new byte[0], null)))
                .getOutputBuffer());
    }

    private void set(FileInformationClass what, ByteBuffer value) throws IOException {
        connection.call(path, (dialect, session, tree) -> new SMB2SetInfoRequest(dialect, session, tree,
                SMB2InfoType.SMB2_0_INFO_FILE, id, what, null, readBytes(value, 0, value.capacity())));
    }

    /** Parses a list in which each entry begins with the distance to the next. */
    private static <T> List<T> parseChain(ByteBuffer answer, BiFunction<ByteBuffer, Integer, T> parser)
            throws IOException {
        return parse(answer, list -> {
            List<T> entries = new ArrayList<>();
            for (int at = 0; at < list.limit(); at = list.getInt(at) > 0 ? at + list.getInt(at) : list.limit()) {
                entries.add(parser.apply(list, at));
            }
            return entries;
        });
    }

    private static <T> T parse(ByteBuffer answer, Function<ByteBuffer, T> parser) throws IOException {
        try {
            return parser.apply(answer);
        } catch (IndexOutOfBoundsException e) {
            throw new IOException("the server's answer is malformed", e);
        }
    }

    @Override
    public void close() throws IOException {
        connection.call(path, (dialect, session, tree) -> new SMB2Close(dialect, session, tree, id));
    }
}
