package io.spillway.transfer.folder;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.nio.ByteBuffer;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Path;
import java.time.Instant;

import static io.spillway.transfer.folder.Libc.call;
import static io.spillway.transfer.folder.Libc.function;
import static io.spillway.transfer.folder.Libc.string;
import static io.spillway.transfer.folder.Statx.AT_EMPTY_PATH;
import static io.spillway.transfer.folder.Statx.AT_FDCWD;
import static io.spillway.transfer.folder.Statx.AT_SYMLINK_NOFOLLOW;
import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

/**
 * The calls of Linux that Java's file API lacks: opening a file without updating its access time or blocking on a pipe,
 * link targets as bytes, renaming without replacing, and exact times before 1970.
 */
public final class Posix {
    public static final int R_OK = 4;
    public static final int W_OK = 2;
    public static final int X_OK = 1;
    /** These values are the same on x86-64 and AArch64. */
    private static final int O_NONBLOCK = 0x800;
    private static final int O_NOATIME = 0x40000;
    private static final int O_CLOEXEC = 0x80000;
    private static final int AT_EACCESS = 0x200;
    private static final int EPERM = 1;
    private static final int UTIME_OMIT = (1 << 30) - 2;
    private static final int EINVAL = 22;
    private static final int O_CREAT = 0x40;
    private static final int O_EXCL = 0x80;
    private static final int RENAME_NOREPLACE = 1;
    private static final int O_DIRECT = System.getProperty("os.arch").equals("aarch64") ? 0x10000 : 0x4000;
    private static final Path DESCRIPTORS = Path.of("/proc/self/fd");
    /** Including the terminating zero. */
    public static final int PATH_MAX = 4096;

    private static final MethodHandle OPEN = function("open", FunctionDescriptor.of(JAVA_INT, ADDRESS, JAVA_INT));
    private static final MethodHandle READ = function("read",
            FunctionDescriptor.of(JAVA_LONG, JAVA_INT, ADDRESS, JAVA_LONG));
    private static final MethodHandle CLOSE = function("close", FunctionDescriptor.of(JAVA_INT, JAVA_INT));
    private static final MethodHandle READLINK = function("readlink",
            FunctionDescriptor.of(JAVA_LONG, ADDRESS, ADDRESS, JAVA_LONG));
    private static final MethodHandle SYMLINK = function("symlink", FunctionDescriptor.of(JAVA_INT, ADDRESS, ADDRESS));
    private static final MethodHandle UTIMENSAT = function("utimensat",
            FunctionDescriptor.of(JAVA_INT, JAVA_INT, ADDRESS, ADDRESS, JAVA_INT));
    private static final MethodHandle CREATE = function("open",
            FunctionDescriptor.of(JAVA_INT, ADDRESS, JAVA_INT, JAVA_INT));
    private static final MethodHandle RENAMEAT2 = function("renameat2",
            FunctionDescriptor.of(JAVA_INT, JAVA_INT, ADDRESS, JAVA_INT, ADDRESS, JAVA_INT));
    private static final MethodHandle SYNCFS = function("syncfs", FunctionDescriptor.of(JAVA_INT, JAVA_INT));
    private static final MethodHandle FCHOWNAT = function("fchownat",
            FunctionDescriptor.of(JAVA_INT, JAVA_INT, ADDRESS, JAVA_INT, JAVA_INT, JAVA_INT));

    private static final MethodHandle FACCESSAT = function("faccessat",
            FunctionDescriptor.of(JAVA_INT, JAVA_INT, ADDRESS, JAVA_INT, JAVA_INT));

    private Posix() {}

    /** Tests the bits of {@code rwx}. Unlike {@code Files.isWritable}, it counts the capabilities of the process. */
    public static boolean mayAccess(Path file, int permissions) {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment name = string(arena, FileNames.bytes(file));
            return call(arena, file,
                    state -> (int) FACCESSAT.invokeExact(state, AT_FDCWD, name, permissions, AT_EACCESS)) == 0;
        } catch (IOException _) {
            return false;
        }
    }

    /**
     * Opens a file for reading. Only its owner and root may keep its access time; for others the mount options decide.
     */
    public static int open(Path file) throws IOException {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment name = string(arena, FileNames.bytes(file));
            return (int) call(arena, file, state -> {
                int descriptor = (int) OPEN.invokeExact(state, name, O_NONBLOCK | O_CLOEXEC | O_NOATIME);
                return descriptor < 0 && Libc.errno(state) == EPERM
                        ? (int) OPEN.invokeExact(state, name, O_NONBLOCK | O_CLOEXEC)
                        : descriptor;
            });
        }
    }

    /** Returns the number of bytes read, which is 0 at the end. */
    public static int read(int descriptor, Path file, ByteBuffer target) throws IOException {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment into = target.isDirect()
                    ? MemorySegment.ofBuffer(target)
                    : arena.allocate(target.remaining());
            int read = (int) call(arena, file,
                    state -> (long) READ.invokeExact(state, descriptor, into, into.byteSize()));
            if (target.isDirect()) {
                target.position(target.position() + read);
            } else {
                target.put(into.asSlice(0, read).asByteBuffer());
            }
            return read;
        }
    }

    /** Linux frees the descriptor even if the call fails, and a file that was only read has nothing to lose. */
    public static void close(int descriptor, Path file) throws IOException {
        try (Arena arena = Arena.ofConfined()) {
            call(arena, file, state -> Math.max(0, (int) CLOSE.invokeExact(state, descriptor)));
        }
    }

    /** Writes out the file system of an open file. From Linux 5.8, any write error since it was opened is thrown. */
    public static void syncFileSystem(int descriptor, Path file) throws IOException {
        try (Arena arena = Arena.ofConfined()) {
            call(arena, file, state -> (int) SYNCFS.invokeExact(state, descriptor));
        }
    }

    public static byte[] readLink(Path link) throws IOException {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment name = string(arena, FileNames.bytes(link));
            MemorySegment target = arena.allocate(PATH_MAX);
            long length = call(arena, link, state -> (long) READLINK.invokeExact(state, name, target, (long) PATH_MAX));
            return target.asSlice(0, length).toArray(JAVA_BYTE);
        }
    }

    /** Returns a path that leads to an open file, whatever happens to its name. */
    public static Path handle(int descriptor) {
        return DESCRIPTORS.resolve(Integer.toString(descriptor));
    }

    static boolean isHandle(Path path) {
        return path.startsWith(DESCRIPTORS) && path.getNameCount() == DESCRIPTORS.getNameCount() + 1;
    }

    private static int followOnlyHandle(Path path) {
        return isHandle(path) ? 0 : AT_SYMLINK_NOFOLLOW;
    }

    /** Creates a file that only its owner can open, and returns its descriptor. */
    public static int createPrivate(Path file, boolean direct) throws IOException {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment name = string(arena, FileNames.bytes(file));
            return (int) call(arena, file,
                    state -> (int) CREATE.invokeExact(state, name,
                            O_CREAT | O_EXCL | O_CLOEXEC | (direct ? O_DIRECT : 0), 0600));
        }
    }

    /** Returns whether an open file occupies less than its size. Unlike SEEK_HOLE, this also works on NFSv3. */
    static boolean isSparse(int descriptor, Path file, long size) throws IOException {
        return allocatedBytes(descriptor, new byte[0], file) < size;
    }

    /** Returns the space that a file occupies. It does not follow a symbolic link. */
    public static long allocatedBytes(Path file) throws IOException {
        return allocatedBytes(AT_FDCWD, FileNames.bytes(file), file);
    }

    private static long allocatedBytes(int descriptor, byte[] relative, Path file) throws IOException {
        return Statx.allocatedBytes(Statx.read(descriptor, relative, AT_EMPTY_PATH | AT_SYMLINK_NOFOLLOW, file));
    }

    /**
     * Renames atomically unless the new name exists.
     *
     * @return false, without any change, if the file system cannot do that, as NFS cannot
     * @throws FileAlreadyExistsException if the new name exists
     */
    public static boolean renameWithoutReplacing(Path from, Path to) throws IOException {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment oldName = string(arena, FileNames.bytes(from));
            MemorySegment newName = string(arena, FileNames.bytes(to));
            call(arena, to, state -> (int) RENAMEAT2.invokeExact(state, AT_FDCWD, oldName, AT_FDCWD, newName,
                    RENAME_NOREPLACE));
            return true;
        } catch (Libc.ErrnoException e) {
            if (e.errno() != EINVAL) {
                throw e;
            }
            return false;
        }
    }

    public static void createLink(Path link, byte[] target) throws IOException {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment to = string(arena, target);
            MemorySegment name = string(arena, FileNames.bytes(link));
            call(arena, link, state -> (int) SYMLINK.invokeExact(state, to, name));
        }
    }

    /** Does not follow a symbolic link. */
    public static void setTimes(Path file, Instant accessed, Instant modified) throws IOException {
        setTimes(file, accessed, modified.getEpochSecond(), modified.getNano());
    }

    /** Leaves the modification time alone, which a writer may be changing. */
    public static void setAccessTime(Path file, Instant accessed) throws IOException {
        setTimes(file, accessed, 0, UTIME_OMIT);
    }

    private static void setTimes(Path file, Instant accessed, long modifiedSeconds, long modifiedNanos)
            throws IOException {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment name = string(arena, FileNames.bytes(file));
            MemorySegment times = arena.allocateFrom(JAVA_LONG, accessed.getEpochSecond(), accessed.getNano(),
                    modifiedSeconds, modifiedNanos);
            call(arena, file,
                    state -> (int) UTIMENSAT.invokeExact(state, AT_FDCWD, name, times, followOnlyHandle(file)));
        }
    }

    /** Does not follow a symbolic link. An id of -1 stays as it is. */
    public static void setOwner(Path file, int uid, int gid) throws IOException {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment name = string(arena, FileNames.bytes(file));
            call(arena, file,
                    state -> (int) FCHOWNAT.invokeExact(state, AT_FDCWD, name, uid, gid, followOnlyHandle(file)));
        }
    }
}
