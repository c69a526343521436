package io.spillway.transfer.folder;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Path;
import java.time.Instant;

import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

/**
 * Reads a file's status with {@code statx}. Java's own view of the same fields allocates 2 KB for each file. The offsets
 * are those of {@code struct statx}, which all architectures share.
 */
public final class Statx {
    public static final int BYTES = 256;
    public static final int AT_FDCWD = -100;
    public static final int AT_SYMLINK_NOFOLLOW = 0x100;
    static final int AT_EMPTY_PATH = 0x1000;
    public static final int AT_NO_AUTOMOUNT = 0x800;
    private static final int BASIC_STATS = 0x7ff;
    private static final int BLOCK_BYTES = 512;
    private static final MethodHandle STATX = Libc.function("statx",
            FunctionDescriptor.of(JAVA_INT, JAVA_INT, JAVA_LONG, JAVA_INT, JAVA_INT, JAVA_LONG));

    private Statx() {}

    /** Makes the call with bare addresses, whose memory the caller must keep alive. */
    public static void call(MemorySegment state, Path file, int folder, long name, int flags, long result)
            throws IOException {
        long _ = Libc.call(state, file,
                errno -> (int) STATX.invokeExact(errno, folder, name, flags, BASIC_STATS, result));
    }

    static FileStatus read(Path file, boolean followsLink) throws IOException {
        return parse(read(AT_FDCWD, FileNames.bytes(file), followsLink ? 0 : AT_SYMLINK_NOFOLLOW, file));
    }

    static ByteBuffer read(int folder, byte[] name, int flags, Path file) throws IOException {
        try (Arena arena = Arena.ofConfined()) {
            // One allocation holds the result, the error number and the name with its terminating zero.
            MemorySegment memory = arena.allocate(BYTES + Long.BYTES + name.length + 1, Long.BYTES);
            MemorySegment.copy(MemorySegment.ofArray(name), 0, memory, BYTES + Long.BYTES, name.length);
            call(memory.asSlice(BYTES, Long.BYTES), file, folder, memory.address() + BYTES + Long.BYTES, flags,
                    memory.address());
            byte[] result = new byte[BYTES];
            MemorySegment.copy(memory, 0, MemorySegment.ofArray(result), 0, BYTES);
            return ByteBuffer.wrap(result).order(ByteOrder.nativeOrder());
        }
    }

    public static FileStatus parse(ByteBuffer result) {
        return new FileStatus(/* mode= */ result.getChar(28), /* uid= */ result.getInt(20),
                /* gid= */ result.getInt(24),
                /* size= */ result.getLong(40), /* modified= */ timeAt(result, 112), /* accessed= */ timeAt(result, 64),
                /* changed= */ timeAt(result, 96), /* links= */ result.getInt(16),
                /* device= */ toDevice(result.getInt(136), result.getInt(140)), /* inode= */ result.getLong(32));
    }

    public static long allocatedBytes(ByteBuffer result) {
        return result.getLong(48) * BLOCK_BYTES;
    }

    /** Combines the numbers as {@code makedev} does. */
    private static long toDevice(long major, long minor) {
        return (major & 0xfffff000L) << 32 | (major & 0xfff) << 8 | (minor & 0xffffff00L) << 12 | (minor & 0xff);
    }

    private static Instant timeAt(ByteBuffer result, int offset) {
        return Instant.ofEpochSecond(
                Math.clamp(result.getLong(offset), Instant.MIN.getEpochSecond(), Instant.MAX.getEpochSecond()),
                result.getInt(offset + Long.BYTES));
    }
}
