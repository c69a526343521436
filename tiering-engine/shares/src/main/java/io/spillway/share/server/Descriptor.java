package io.spillway.share.server;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.nio.ByteBuffer;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

import io.spillway.cluster.api.file.FileTrees;
import io.spillway.transfer.folder.FileAcls;
import io.spillway.transfer.folder.FileNames;
import io.spillway.transfer.folder.FileStatus;
import io.spillway.transfer.folder.FileTree;
import io.spillway.transfer.folder.Libc;
import io.spillway.transfer.folder.LocalTree;
import io.spillway.transfer.folder.Posix;
import io.spillway.transfer.folder.Xattrs;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;

/** An open file or folder of a share on this machine. It was reached without following any symbolic link. */
public final class Descriptor implements ShareFolder, ShareFolder.OpenFile {
    private static final int GROUP_AND_OTHER_BITS = 077;
    private static final int GROUP_AND_OTHER_SEARCH = 0011;
    private static final boolean ARM = System.getProperty("os.arch").equals("aarch64");
    private static final int O_DIRECTORY = ARM ? 0x4000 : 0x10000;
    private static final int O_NOFOLLOW = ARM ? 0x8000 : 0x20000;
    private static final int O_NONBLOCK = 0x800;
    private static final int O_NOATIME = 0x40000;
    private static final int O_CLOEXEC = 0x80000;
    private static final int RENAME_NOREPLACE = 1;
    private static final int F_SETSIG = 10;
    private static final int F_SETLEASE = 1024;
    private static final int F_RDLCK = 0;
    private static final int F_UNLCK = 2;
    private static final int SIGURG = 23;
    private static final int EPERM = 1;
    private static final int EAGAIN = 11;
    private static final int EINVAL = 22;
    private static final MethodHandle OPEN = Libc.function("open", FunctionDescriptor.of(JAVA_INT, ADDRESS, JAVA_INT));
    private static final MethodHandle FCNTL = Libc.function("fcntl",
            FunctionDescriptor.of(JAVA_INT, JAVA_INT, JAVA_INT, JAVA_INT));
    private static final MethodHandle RENAMEAT2 = Libc.function("renameat2",
            FunctionDescriptor.of(JAVA_INT, JAVA_INT, ADDRESS, JAVA_INT, ADDRESS, JAVA_INT));

    private final int number;
    private final Path handle;
    private final Path openedAt;

    private Descriptor(Path through, Path openedAt, int type) throws IOException {
        int flags = type | O_NOFOLLOW | O_NONBLOCK | O_CLOEXEC;
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment name = Libc.string(arena, FileNames.bytes(through));
            number = (int) Libc.call(arena, openedAt, state -> {
                int opened = (int) OPEN.invokeExact(state, name, flags | O_NOATIME);
                return opened < 0 && Libc.errno(state) == EPERM ? (int) OPEN.invokeExact(state, name, flags) : opened;
            });
        }
        this.handle = Path.of("/proc/self/fd/" + number);
        this.openedAt = openedAt;
    }

    /** Opens a folder by its real path. */
    public static Descriptor openRoot(Path root) throws IOException {
        var folder = new Descriptor(root, root, O_DIRECTORY);
        try {
            folder.requireInPlace();
            return folder;
        } catch (IOException e) {
            folder.close();
            throw e;
        }
    }

    @Override
    public Descriptor openFile(String name) throws IOException {
        return new Descriptor(child(name), FileNames.resolve(openedAt, name), 0);
    }

    @Override
    public Descriptor openFolder(String relative) throws IOException {
        return descend(relative, /* creates= */ false);
    }

    @Override
    public Descriptor createFolder(String relative) throws IOException {
        return descend(relative, /* creates= */ true);
    }

    @Override
    public Descriptor createPrivateFolder(String name) throws IOException {
        Descriptor folder = createFolder(name);
        try {
            if (!folder.isPrivate()) {
                throw new IOException(name + " must belong to the user of the service, and have the mode 700");
            }
            return folder;
        } catch (IOException e) {
            folder.close();
            throw e;
        }
    }

    private boolean isPrivate() throws IOException {
        FileStatus status = status();
        if ((status.mode() & GROUP_AND_OTHER_BITS) != 0) {
            return false;
        }
        if (status.uid() == FileStatus.read(Path.of("/proc/self")).uid()) {
            return true;
        }
        // A server may map the service to another user, whom only a new file reveals.
        Path probe = Files.createTempFile(handle, ".owner", "");
        try {
            return FileStatus.of(probe).uid() == status.uid();
        } finally {
            Files.delete(probe);
        }
    }

    /** Takes the same few system calls at any depth, and a few more for each folder that it creates. */
    private Descriptor descend(String relative, boolean creates) throws IOException {
        Optional<Descriptor> existing = tryOpenAtOnce(relative);
        if (existing.isPresent()) {
            return existing.get();
        }
        int lastSlash = relative.lastIndexOf('/', relative.length() - 2);
        if (creates && lastSlash > 0) {
            try (Descriptor parent = descend(relative.substring(0, lastSlash), creates)) {
                return parent.descendStepwise(relative.substring(lastSlash + 1), creates);
            }
        }
        return descendStepwise(relative, creates);
    }

    /** Opens a folder by its whole path. If the kernel then reports that very path, it has followed no link. */
    private Optional<Descriptor> tryOpenAtOnce(String relative) {
        if (relative.lastIndexOf('/', relative.length() - 2) <= 0 || relative.contains("\0")) {
            return Optional.empty();
        }
        Path absolute = FileNames.path("/" + relative);
        Path below = absolute.subpath(0, absolute.getNameCount());
        try {
            var folder = new Descriptor(handle.resolve(below), openedAt.resolve(below), O_DIRECTORY);
            boolean isInPlace = false;
            try {
                isInPlace = Files.readSymbolicLink(folder.handle).equals(folder.openedAt);
            } finally {
                if (!isInPlace) {
                    folder.close();
                }
            }
            return isInPlace ? Optional.of(folder) : Optional.empty();
        } catch (IOException _) {
            // The stepwise descent finds the cause.
            return Optional.empty();
        }
    }

    private Descriptor descendStepwise(String relative, boolean creates) throws IOException {
        Descriptor folder = new Descriptor(handle.resolve("."), openedAt, O_DIRECTORY);
        for (String name : Stream.of(relative.split("/", -1)).filter(segment -> !segment.isEmpty()).toList()) {
            try (Descriptor parent = folder) {
                if (creates && !parent.has(name)) {
                    Files.createDirectory(parent.child(name),
                            PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
                    parent.sync();
                }
                folder = new Descriptor(parent.child(name), FileNames.resolve(parent.openedAt, name), O_DIRECTORY);
            }
        }
        return folder;
    }

    /** Returns a path that leads to this file or folder, whatever happens to its name. */
    public Path handle() {
        return handle;
    }

    Path child(String name) throws IOException {
        if (name.isEmpty() || name.equals(".") || name.equals("..") || name.contains("/") || name.contains("\0")) {
            throw new IOException("\"" + name + "\" is not the name of a file");
        }
        return FileNames.resolve(handle, name);
    }

    @Override
    public FileTree tree() {
        return new LocalTree(handle, Set.of());
    }

    @Override
    public FileStatus stat(String name) throws IOException {
        return FileStatus.of(child(name));
    }

    @Override
    public String owner() throws IOException {
        return Integer.toString(status().uid());
    }

    @Override
    public Instant readBirthTime(String name) throws IOException {
        return Files.readAttributes(child(name), BasicFileAttributes.class, LinkOption.NOFOLLOW_LINKS).creationTime()
                .toInstant();
    }

    @Override
    public long readAllocatedBytes(String name) throws IOException {
        return Posix.allocatedBytes(child(name));
    }

    @Override
    public void createFile(String name, String owner) throws IOException {
        Files.createFile(child(name));
    }

    @Override
    public void admitReadersOf(ShareFolder folder) throws IOException {
        // Some users may enter the folder but not list it.
        int mode = folder.status().mode();
        boolean hidesNames = (mode & ~(mode >> 2) & GROUP_AND_OTHER_SEARCH) != 0
                || FileAcls.allowsSearchOnly(new Xattrs(((Descriptor) folder).handle).readAll());
        Files.setAttribute(handle, "unix:mode", hidesNames ? 0600 : 0644);
    }

    @Override
    public void append(String text) throws IOException {
        Files.writeString(handle, text, StandardOpenOption.APPEND, StandardOpenOption.SYNC);
    }

    @Override
    public void moveChecked(String name, FileStatus checked, ShareFolder destination) throws IOException {
        Files.move(child(name), ((Descriptor) destination).child(name), StandardCopyOption.ATOMIC_MOVE);
    }

    @Override
    public void deleteChecked(String name, FileStatus checked) throws IOException {
        Files.delete(child(name));
    }

    @Override
    public void deleteIfEmpty(String name) throws IOException {
        try {
            Files.deleteIfExists(child(name));
        } catch (DirectoryNotEmptyException _) {
            // The job reports the files that could not return.
        }
    }

    @Override
    public FileStatus status() throws IOException {
        return FileStatus.read(handle);
    }

    @Override
    public void requireInPlace() throws IOException {
        // A share that ignores case may spell the path differently.
        if (!FileNames.text(Files.readSymbolicLink(handle)).equalsIgnoreCase(FileNames.text(openedAt))) {
            throw new NoSuchFileException(openedAt.toString());
        }
    }

    @Override
    public ByteBuffer fill(ByteBuffer buffer) throws IOException {
        while (buffer.hasRemaining() && Posix.read(number, openedAt, buffer) > 0) {
            // A read may return fewer bytes than were asked for.
        }
        return buffer.flip();
    }

    /** Asks for a read lease, which Linux refuses while any process has the file open or mapped for writing. */
    @Override
    public boolean hasWriter() throws IOException {
        try {
            // A writer that breaks the lease would otherwise send SIGIO, which ends the process.
            control(F_SETSIG, SIGURG);
            control(F_SETLEASE, F_RDLCK);
            control(F_SETLEASE, F_UNLCK);
            return false;
        } catch (AccessDeniedException e) {
            throw new IOException("the service must own the file, or have CAP_LEASE, to see whether it is open", e);
        } catch (Libc.ErrnoException e) {
            if (e.errno() == EAGAIN) {
                return true;
            }
            throw e;
        }
    }

    private void control(int command, int argument) throws IOException {
        try (Arena arena = Arena.ofConfined()) {
            long _ = Libc.call(arena, openedAt, state -> (int) FCNTL.invokeExact(state, number, command, argument));
        }
    }

    @Override
    public void moveWithoutReplacing(String name, ShareFolder folder) throws IOException {
        Descriptor destination = (Descriptor) folder;
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment bytes = Libc.string(arena, FileNames.unescape(name));
            long _ = Libc.call(arena, child(name),
                    state -> (int) RENAMEAT2.invokeExact(state, number, bytes, destination.number, bytes,
                            RENAME_NOREPLACE));
            return;
        } catch (FileAlreadyExistsException e) {
            // A crash between the link and the deletion below leaves both names.
            if (!isSameFile(FileStatus.of(child(name)), FileStatus.of(destination.child(name)))) {
                throw e;
            }
        } catch (Libc.ErrnoException e) {
            if (e.errno() != EINVAL) {
                throw e;
            }
            // NFS does not know the flag, but a link never replaces a file either.
            Files.createLink(destination.child(name), child(name));
        }
        destination.sync();
        Files.delete(child(name));
    }

    public static boolean isSameFile(FileStatus first, FileStatus second) {
        return first.device() == second.device() && first.inode() == second.inode() && first.size() == second.size()
                && first.modified().equals(second.modified());
    }

    @Override
    public void sync() throws IOException {
        FileTrees.sync(handle);
    }

    @Override
    public void close() throws IOException {
        Posix.close(number, openedAt);
    }
}
