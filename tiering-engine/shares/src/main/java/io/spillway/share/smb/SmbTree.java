package io.spillway.share.smb;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import com.hierynomus.msdtyp.AccessMask;
import com.hierynomus.mssmb2.SMB2CreateDisposition;
import com.hierynomus.mssmb2.SMB2CreateOptions;
import com.hierynomus.mssmb2.SMB2ShareAccess;
import io.spillway.cluster.api.file.FileErrors;
import io.spillway.transfer.TransferException;
import io.spillway.transfer.folder.FileStatus;
import io.spillway.transfer.folder.FileTree;
import io.spillway.transfer.folder.SourceFile;
import io.spillway.transfer.folder.TopFolder;

/** A folder on an SMB server, reached through one connection. Once that fails, the tree stays unreachable. */
public final class SmbTree implements FileTree {
    private static final Set<AccessMask> EXAMINE = Set.of(AccessMask.FILE_READ_ATTRIBUTES);
    /** Any further access would break the leases of other clients (MS-FSA, section 2.1.4.12). */
    private static final Set<AccessMask> READ_ACL = with(EXAMINE, AccessMask.READ_CONTROL);
    private static final Set<AccessMask> READ_ATTRIBUTES = with(READ_ACL, AccessMask.FILE_READ_EA);
    private static final Set<AccessMask> READ = with(READ_ATTRIBUTES, AccessMask.FILE_READ_DATA);
    /** Samba updates a file's times long after a write, so only the absence of writers shows that a read is whole. */
    private static final Set<SMB2ShareAccess> NO_WRITERS = Set.of(SMB2ShareAccess.FILE_SHARE_READ,
            SMB2ShareAccess.FILE_SHARE_DELETE);
    /** A walk holds the attributes of thousands of files, so larger ones are read again when they are needed. */
    private static final int MAX_PREFETCHED_CHARS = 2048;

    private final SmbAddress address;
    private final SmbConnection connection;
    private final SmbWriter writer;
    /** The files that are being read. The parts of an upload, and hard links, read one file at once. */
    private final Map<String, Readers> readers = new ConcurrentHashMap<>();

    /** @param accessed the access time before the first of these readers, or zero until that one has opened the file */
    private record Readers(int count, AtomicLong accessed) {}

    /** A status, and the space that the entry occupies on the server. */
    public record Examined(FileStatus status, long allocatedBytes) {}

    /** An open entry, and what the server said about it when it was opened. */
    record Opened(SmbHandle handle, SmbHandle.Details details) implements Closeable {
        @Override
        public void close() throws IOException {
            handle.close();
        }
    }

    private SmbTree(SmbAddress address, SmbConnection connection) {
        this.address = address;
        this.connection = connection;
        writer = new SmbWriter(this);
    }

    /** Logs in, and checks that the address names a folder. */
    public static SmbTree connect(SmbAddress address, SmbCredentials credentials) throws IOException {
        var tree = new SmbTree(address, new SmbConnection(address, credentials));
        try {
            if (tree.stat("").type() != FileStatus.FOLDER) {
                throw new IOException("it is a file or a link, not a folder");
            }
            return tree;
        } catch (IOException e) {
            tree.close();
            throw e;
        }
    }

    /** Says why a folder cannot be used, and what to do about it. */
    public static String describeFailure(SmbAddress address, IOException failure) {
        return failure instanceof SmbConnection.LoginException
                ? "the server of " + address + " refuses the login (" + failure.getMessage()
                        + "); check the user name, password and domain, and give them again with --credentials"
                : "cannot open " + address + " (" + FileErrors.reason(failure)
                        + "); check the address, that the server is running, and that the account may use the share";
    }

    private static Set<AccessMask> with(Set<AccessMask> access, AccessMask... more) {
        return Stream.concat(access.stream(), Stream.of(more)).collect(Collectors.toUnmodifiableSet());
    }

    public SmbAddress address() {
        return address;
    }

    public SmbWriter writer() {
        return writer;
    }

    SmbConnection connection() {
        return connection;
    }

    SmbTree wholeShare() {
        return new SmbTree(new SmbAddress(address.server(), address.port(), address.share(), ""), connection);
    }

    /** Returns a folder of this tree as a tree, which shares the connection and so must not be closed. */
    public SmbTree below(String folder) {
        return new SmbTree(new SmbAddress(address.server(), address.port(), address.share(),
                (address.path() + "/" + folder).replaceAll("^/|/$", "")), connection);
    }

    @Override
    public void requireReachable() throws TransferException {
        Optional<String> failure = connection.findFailure();
        if (failure.isPresent()) {
            throw new TransferException.Unreachable("the connection to " + address + " was lost (" + failure.get()
                    + "); check the server and the network");
        }
    }

    String pathOf(String name) throws IOException {
        List<String> segments = Stream.of((address.path() + "/" + name).split("/", -1))
                .filter(segment -> !segment.isEmpty()).toList();
        if (!segments.stream().allMatch(SmbAddress::isLegalName)) {
            throw new FileSystemException(name, null, "SMB does not allow this name");
        }
        return String.join("\\", segments);
    }

    Opened open(String name, Set<AccessMask> access, Set<SMB2ShareAccess> sharing) throws IOException {
        return open(name, access, sharing, SMB2CreateDisposition.FILE_OPEN);
    }

    /** Opens an entry, unless the server has followed a link in one of its folders, or has made up its name. */
    Opened open(String name, Set<AccessMask> access, Set<SMB2ShareAccess> sharing, SMB2CreateDisposition disposition,
            SMB2CreateOptions... options) throws IOException {
        var handle = new SmbHandle(connection, pathOf(name), access, sharing, disposition, options);
        try {
            SmbHandle.Details details = handle.readDetails();
            if (!isAt(handle.path(), details)) {
                throw new FileSystemException(name, null, "the server has it under another path, " + details.path());
            }
            return new Opened(handle, details);
        } catch (IOException e) {
            handle.close();
            throw e;
        }
    }

    private static boolean isAt(String path, SmbHandle.Details details) {
        return details.path().isEmpty()
                || details.path().substring(details.path().startsWith("\\") ? 1 : 0).equalsIgnoreCase(path);
    }

    @Override
    public void list(String folder, NameVisitor visitor) throws IOException {
        try (Opened opened = open(folder, with(EXAMINE, AccessMask.FILE_LIST_DIRECTORY), SMB2ShareAccess.ALL)) {
            for (List<String> page = opened.handle.readNames(); !page.isEmpty(); page = opened.handle.readNames()) {
                for (String segment : page) {
                    if (!segment.equals(".") && !segment.equals("..") && !visitor.visit(segment)) {
                        return;
                    }
                }
            }
        }
    }

    @Override
    public FileStatus stat(String name) throws IOException {
        return examine(name).status();
    }

    public Examined examine(String name) throws IOException {
        SmbHandle.Details details;
        try (Opened opened = open(name, EXAMINE, SMB2ShareAccess.ALL)) {
            details = isHiddenLink(opened.handle.path()) ? opened.details.asLink() : opened.details;
        }
        return new Examined(details.toStatus(), details.allocatedBytes());
    }

    @Override
    public Stat statWithAttributes(String name, Predicate<FileStatus> isWanted) throws IOException {
        Opened opened;
        try {
            opened = open(name, READ_ACL, SMB2ShareAccess.ALL);
        } catch (NoSuchFileException e) {
            throw e;
        } catch (FileSystemException _) {
            // The status alone needs less access.
            return new Stat(stat(name), Optional.empty());
        }
        try (opened) {
            FileStatus status = (isHiddenLink(opened.handle.path()) ? opened.details.asLink() : opened.details)
                    .toStatus();
            return new Stat(status,
                    status.type() == FileStatus.FILE && !opened.details.hasExtendedAttributes() && isWanted.test(status)
                            ? prefetchAttributes(opened)
                            : Optional.empty());
        }
    }

    private Optional<SortedMap<String, String>> prefetchAttributes(Opened file) {
        try {
            return Optional.of(SmbAttributes.read(connection, file.handle, file.details))
                    .filter(all -> all.values().stream().mapToInt(String::length).sum() <= MAX_PREFETCHED_CHARS);
        } catch (IOException _) {
            // The caller reads them again, and reports the cause.
            return Optional.empty();
        }
    }

    /**
     * Samba shows a symbolic link as its target. But it refuses the path {@code NAME\.} unless NAME is a link, and then
     * reveals where the link leads.
     */
    private boolean isHiddenLink(String path) throws IOException {
        try (var below = new SmbHandle(connection, path + "\\.", EXAMINE, SMB2ShareAccess.ALL,
                SMB2CreateDisposition.FILE_OPEN)) {
            SmbHandle.Details target = below.readDetails();
            return !path.isEmpty() && !isAt(path, target) && !isAt(below.path(), target);
        } catch (FileSystemException _) {
            return false;
        }
    }

    @Override
    public SortedMap<String, String> readAttributes(String name, FileStatus status) throws IOException {
        try (Opened opened = open(name, READ_ATTRIBUTES, SMB2ShareAccess.ALL)) {
            return SmbAttributes.read(connection, opened.handle, opened.details);
        }
    }

    @Override
    public boolean mayRead(String name) {
        try {
            new SmbHandle(connection, pathOf(name), READ, SMB2ShareAccess.ALL, SMB2CreateDisposition.FILE_OPEN).close();
            return true;
        } catch (IOException e) {
            return !(e instanceof AccessDeniedException);
        }
    }

    /** The ACL of a server has no Unix form, so an export makes the folder private. */
    @Override
    public TopFolder readTopFolder(int depth) {
        return new TopFolder(depth, 0700, 0, 0, Map.of());
    }

    @Override
    public boolean hasChangeTimes() {
        return false;
    }

    @Override
    public boolean isOwnFolder(String name) {
        return false;
    }

    @Override
    public SourceFile open(String name, FileStatus listed) throws IOException {
        String identity = listed.links() > 1 ? ":" + listed.inode() : name;
        AtomicLong accessed = readers.merge(identity, new Readers(1, new AtomicLong()),
                (others, _) -> new Readers(others.count + 1, others.accessed)).accessed;
        try {
            Opened opened = listed.type() == FileStatus.FILE
                    ? openForReading(name)
                    : open(name, READ_ATTRIBUTES, SMB2ShareAccess.ALL);
            FileStatus now = opened.details.toStatus();
            if (now.type() != listed.type() || now.inode() != listed.inode()
                    || (now.type() == FileStatus.FILE && !listed.isUnchanged(now))) {
                opened.close();
                throw new SourceFile.Changed();
            }
            accessed.compareAndSet(0, opened.details.accessed());
            return new Content(identity, opened, listed.length(), accessed.get());
        } catch (IOException e) {
            removeReader(identity);
            throw e;
        }
    }

    private Opened openForReading(String name) throws IOException {
        try {
            return open(name, with(READ, AccessMask.FILE_WRITE_ATTRIBUTES), NO_WRITERS);
        } catch (AccessDeniedException _) {
            return open(name, READ, NO_WRITERS);
        }
    }

    private void removeReader(String identity) {
        readers.computeIfPresent(identity,
                (_, all) -> all.count == 1 ? null : new Readers(all.count - 1, all.accessed));
    }

    /** The bytes of an open file. Closing it sets the access time back. */
    private final class Content extends SourceFile {
        private final String identity;
        private final Opened opened;
        private final long accessedBefore;
        private ByteBuffer block = ByteBuffer.allocate(0);
        private final SmbBlocks blocks;
        private boolean closed;

        Content(String identity, Opened opened, long size, long accessedBefore) {
            super(size);
            this.identity = identity;
            this.opened = opened;
            this.blocks = new SmbBlocks(connection, opened.handle, size);
            this.accessedBefore = accessedBefore;
        }

        @Override
        public int read(ByteBuffer target) throws IOException {
            if (!block.hasRemaining()) {
                if (!blocks.hasNext()) {
                    return -1;
                }
                block = ByteBuffer.wrap(blocks.next());
                // Programs on the server itself, and its NFS clients, ignore the sharing mode.
                if (!block.hasRemaining() || (!blocks.hasNext()
                        && !opened.details.toStatus().isUnchanged(opened.handle.readDetails().toStatus()))) {
                    throw new SourceFile.Changed();
                }
            }
            return drain(block, target);
        }

        @Override
        protected void skipTo(long position) {
            blocks.skipTo(position);
        }

        @Override
        protected SortedMap<String, String> readAttributes() throws IOException {
            return SmbAttributes.read(connection, opened.handle, opened.details);
        }

        @Override
        public void close() throws IOException {
            if (closed) {
                return;
            }
            closed = true;
            try (opened) {
                // A read that the server answered later would move the access time again.
                blocks.discardReadAhead();
                if (blocks.hasStarted()) {
                    opened.handle.setTimesAndFlags(0, accessedBefore, 0, opened.details.changed(), 0);
                }
            } catch (AccessDeniedException _) {
                // An account that may only read leaves a trace, as on a mount.
            } finally {
                removeReader(identity);
            }
        }
    }

    @Override
    public void close() {
        connection.close();
    }
}
