package io.spillway.share.survey;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

import io.spillway.transfer.folder.FileStatus;
import io.spillway.transfer.folder.Libc;
import io.spillway.transfer.folder.Statx;

import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

/**
 * Lists folders and examines their entries through folder descriptors. Java's file API would resolve each whole path,
 * update the folders' access times and hide the allocated size. A reader reuses its buffers, so it serves one thread.
 */
final class FolderReader {

    /** Stands for the working directory, as {@code AT_FDCWD}. */
    static final int NO_PARENT = Statx.AT_FDCWD;

    private static final boolean ARM = "aarch64".equals(System.getProperty("os.arch"));
    private static final int O_DIRECTORY = ARM ? 0x4000 : 0x10000;
    private static final int O_NOFOLLOW = ARM ? 0x8000 : 0x20000;
    private static final int O_NOATIME = 0x40000;
    private static final int O_CLOEXEC = 0x80000;
    /** The C library has had a wrapper for this call only since glibc 2.30. */
    private static final long SYS_GETDENTS64 = ARM ? 61 : 217;
    private static final int DIRENT_LENGTH = 16;
    private static final int DIRENT_NAME = 19;
    /** A listing of this size has about 400 names. Every path fits too. */
    private static final int BUFFER_BYTES = 16 << 10;

    private static final MethodHandle OPENAT = Libc.function("openat",
            FunctionDescriptor.of(JAVA_INT, JAVA_INT, JAVA_LONG, JAVA_INT));
    private static final MethodHandle CLOSE = Libc.function("close", FunctionDescriptor.of(JAVA_INT, JAVA_INT));
    private static final MethodHandle SYSCALL = Libc.function("syscall",
            FunctionDescriptor.of(JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG));

    /** Calls take the buffers' bare addresses, which is faster, so the caller must keep the reader reachable. */
    private final ByteBuffer input = ByteBuffer.allocateDirect(BUFFER_BYTES);
    private final ByteBuffer output = ByteBuffer.allocateDirect(BUFFER_BYTES).order(ByteOrder.nativeOrder());
    private final long inputAddress = MemorySegment.ofBuffer(input).address();
    private final long outputAddress = MemorySegment.ofBuffer(output).address();
    private final MemorySegment callState = Arena.ofAuto().allocate(Linker.Option.captureStateLayout());
    private final Path share;

    /** An entry of a folder, by its name below the share. */
    record Entry(String name, FileStatus status, long allocatedBytes) {}

    FolderReader(Path share) {
        this.share = share;
    }

    /** Opens a folder, but never a link. Only its owner and root may keep its access time. */
    int open(int parent, byte[] name) throws IOException {
        setInput(name);
        int flags = O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC;
        return (int) Libc.call(callState, share, state -> {
            int descriptor = (int) OPENAT.invokeExact(state, parent, inputAddress, flags | O_NOATIME);
            return descriptor < 0 ? (int) OPENAT.invokeExact(state, parent, inputAddress, flags) : descriptor;
        });
    }

    void close(int folder) throws IOException {
        // Linux releases the descriptor even if the call fails, so it must not be repeated.
        long _ = Libc.call(callState, share, state -> Math.max(0, (int) CLOSE.invokeExact(state, folder)));
    }

    /** Returns the folder's next names, including "." and "..", or none at its end. */
    List<byte[]> readNames(int folder) throws IOException {
        byte[] listing = new byte[(int) Libc.call(callState, share, state -> (long) SYSCALL.invokeExact(state,
                SYS_GETDENTS64, (long) folder, outputAddress, (long) BUFFER_BYTES))];
        output.get(0, listing);
        List<byte[]> names = new ArrayList<>();
        for (int at = 0; at < listing.length; at += output.getShort(at + DIRENT_LENGTH)) {
            int end = at + DIRENT_NAME;
            while (listing[end] != 0) {
                end++;
            }
            names.add(Arrays.copyOfRange(listing, at + DIRENT_NAME, end));
        }
        return names;
    }

    Entry examine(int folder, byte[] segment, String name) throws IOException {
        setInput(segment);
        Statx.call(callState, share, folder, inputAddress, Statx.AT_SYMLINK_NOFOLLOW | Statx.AT_NO_AUTOMOUNT,
                outputAddress);
        return new Entry(name, Statx.parse(output), Statx.allocatedBytes(output));
    }

    private void setInput(byte[] name) {
        input.put(0, name).put(name.length, (byte) 0);
    }
}
