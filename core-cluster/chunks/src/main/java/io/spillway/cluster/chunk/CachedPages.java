package io.spillway.cluster.chunk;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.invoke.MethodHandle;
import java.nio.file.Path;
import java.util.Optional;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

/**
 * Starts writeback and takes files out of Linux's page cache, for which Java has no calls.
 */
public final class CachedPages {
    /** O_RDONLY and O_CLOEXEC. */
    private static final int TO_READ = 0x80000;
    private static final int DONT_NEED = 4;
    /** SYNC_FILE_RANGE_WRITE. It does not wait, so it leaves write errors for the final fsync to report. */
    private static final int START_WRITEBACK = 2;
    private static final Optional<CachedPages> SYSTEM = System.getProperty("os.name").equals("Linux")
            && ADDRESS.byteSize() == Long.BYTES ? Optional.of(new CachedPages()) : Optional.empty();

    private final MethodHandle open = function("open", FunctionDescriptor.of(JAVA_INT, ADDRESS, JAVA_INT),
            Linker.Option.firstVariadicArg(2));
    private final MethodHandle advise = function("posix_fadvise",
            FunctionDescriptor.of(JAVA_INT, JAVA_INT, JAVA_LONG, JAVA_LONG, JAVA_INT));
    private final MethodHandle syncRange = function("sync_file_range",
            FunctionDescriptor.of(JAVA_INT, JAVA_INT, JAVA_LONG, JAVA_LONG, JAVA_INT));
    private final MethodHandle close = function("close", FunctionDescriptor.of(JAVA_INT, JAVA_INT));

    private CachedPages() {}

    @SuppressWarnings("restricted") // the launcher allows it
    private static MethodHandle function(String name, FunctionDescriptor type, Linker.Option... options) {
        Linker linker = Linker.nativeLinker();
        return linker.downcallHandle(linker.defaultLookup().findOrThrow(name), type, options);
    }

    /** Drops what is on the disk already. This is only advice: it changes no byte, and nobody is told if it fails. */
    public static void drop(Path file) {
        SYSTEM.ifPresent(system -> system.onWholeFile(file, system.advise, DONT_NEED));
    }

    /** Lets the disk work while more bytes arrive, which shortens the final fsync. It makes nothing durable. */
    static void startWriteback(Path file) {
        SYSTEM.ifPresent(system -> system.onWholeFile(file, system.syncRange, START_WRITEBACK));
    }

    private void onWholeFile(Path file, MethodHandle call, int flags) {
        try (Arena memory = Arena.ofConfined()) {
            int descriptor = (int) open.invokeExact(memory.allocateFrom(file.toString()), TO_READ);
            if (descriptor >= 0) {
                int _ = (int) call.invokeExact(descriptor, 0L, 0L, flags);
                int _ = (int) close.invokeExact(descriptor);
            }
        } catch (Throwable e) {
            throw new IllegalStateException("a call to the system was declared wrongly", e);
        }
    }
}
