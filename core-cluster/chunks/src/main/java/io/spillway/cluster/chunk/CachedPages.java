package io.spillway.cluster.chunk;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.nio.file.Path;
import java.util.Optional;
import java.util.OptionalInt;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

/**
 * Writes back Linux's page cache and takes files out of it, for which Java has no calls.
 */
public final class CachedPages {
    /** O_RDONLY and O_CLOEXEC. */
    private static final int OPEN_FLAGS = 0x80000;
    private static final int DONT_NEED = 4;
    /** SYNC_FILE_RANGE_WRITE. It does not wait, so it leaves write errors for the final fsync to report. */
    private static final int START_WRITEBACK = 2;
    /** SYNC_FILE_RANGE_WAIT_BEFORE, which reports the write errors that no call has reported yet. */
    private static final int AWAIT_WRITEBACK = 1;
    private static final Optional<CachedPages> SYSTEM = System.getProperty("os.name").equals("Linux")
            && ADDRESS.byteSize() == Long.BYTES ? Optional.of(new CachedPages()) : Optional.empty();

    private final MethodHandle nativeOpen = lookUpNativeFunction("open",
            FunctionDescriptor.of(JAVA_INT, ADDRESS, JAVA_INT),
            Linker.Option.firstVariadicArg(2));
    private final MethodHandle nativeFadvise = lookUpNativeFunction("posix_fadvise",
            FunctionDescriptor.of(JAVA_INT, JAVA_INT, JAVA_LONG, JAVA_LONG, JAVA_INT));
    private final MethodHandle syncRange = lookUpNativeFunction("sync_file_range",
            FunctionDescriptor.of(JAVA_INT, JAVA_INT, JAVA_LONG, JAVA_LONG, JAVA_INT));
    private final MethodHandle syncAll = MethodHandles.dropArguments(
            lookUpNativeFunction("syncfs", FunctionDescriptor.of(JAVA_INT, JAVA_INT)), 1, long.class, long.class,
            int.class);
    private final MethodHandle close = lookUpNativeFunction("close", FunctionDescriptor.of(JAVA_INT, JAVA_INT));

    private CachedPages() {}

    @SuppressWarnings("restricted") // The launcher enables native access.
    private static MethodHandle lookUpNativeFunction(String name, FunctionDescriptor type, Linker.Option... options) {
        Linker linker = Linker.nativeLinker();
        return linker.downcallHandle(linker.defaultLookup().findOrThrow(name), type, options);
    }

    /** Advises the kernel to evict the file's clean pages. Failures are ignored. */
    public static void drop(Path file) {
        SYSTEM.ifPresent(system -> system.onWholeFile(file, system.nativeFadvise, DONT_NEED));
    }

    /** Lets the disk work while more bytes arrive, which shortens the final fsync. It makes nothing durable. */
    static void startWriteback(Path file) {
        SYSTEM.ifPresent(system -> system.onWholeFile(file, system.syncRange, START_WRITEBACK));
    }

    /** Before Linux 4.17, a descriptor did not learn of errors from before it was opened. */
    static boolean reportsWriteErrors() {
        return SYSTEM.isPresent() && !System.getProperty("os.version").matches("([23]|4\\.(\\d|1[0-6]))\\..*");
    }

    static boolean syncFileSystem(Path folder) throws IOException {
        CachedPages system = SYSTEM.orElseThrow();
        return checkNativeResult(system.onWholeFile(folder, system.syncAll, 0), folder);
    }

    static boolean confirmWritten(Path file) throws IOException {
        CachedPages system = SYSTEM.orElseThrow();
        return checkNativeResult(system.onWholeFile(file, system.syncRange, AWAIT_WRITEBACK), file);
    }

    private static boolean checkNativeResult(OptionalInt result, Path file) throws IOException {
        if (result.orElse(0) != 0) {
            throw new IOException(file + " was not written to its disk; see the kernel's log");
        }
        return result.isPresent();
    }

    /** Returns the call's result, or none if the file cannot be opened. */
    private OptionalInt onWholeFile(Path file, MethodHandle call, int flags) {
        try (Arena memory = Arena.ofConfined()) {
            int descriptor = (int) nativeOpen.invokeExact(memory.allocateFrom(file.toString()), OPEN_FLAGS);
            if (descriptor < 0) {
                return OptionalInt.empty();
            }
            int result = (int) call.invokeExact(descriptor, 0L, 0L, flags);
            int _ = (int) close.invokeExact(descriptor);
            return OptionalInt.of(result);
        } catch (Throwable e) {
            throw new IllegalStateException("a call to the system was declared wrongly", e);
        }
    }
}
