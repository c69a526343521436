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
 * Takes files out of Linux's page cache, for which Java has no call. Writing past the cache would do the same, but a hard disk would then
 * seek for every block.
 */
public final class CachedPages {
    /** O_RDONLY and O_CLOEXEC. */
    private static final int TO_READ = 0x80000;
    private static final int DONT_NEED = 4;
    private static final Optional<CachedPages> SYSTEM = System.getProperty("os.name").equals("Linux")
            && ADDRESS.byteSize() == Long.BYTES ? Optional.of(new CachedPages()) : Optional.empty();

    private final MethodHandle open = function("open", FunctionDescriptor.of(JAVA_INT, ADDRESS, JAVA_INT),
            Linker.Option.firstVariadicArg(2));
    private final MethodHandle advise = function("posix_fadvise",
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
        SYSTEM.ifPresent(system -> system.advise(file));
    }

    private void advise(Path file) {
        try (Arena memory = Arena.ofConfined()) {
            int descriptor = (int) open.invokeExact(memory.allocateFrom(file.toString()), TO_READ);
            if (descriptor >= 0) {
                int _ = (int) advise.invokeExact(descriptor, 0L, 0L, DONT_NEED);
                int _ = (int) close.invokeExact(descriptor);
            }
        } catch (Throwable e) {
            throw new IllegalStateException("a call to the system was declared wrongly", e);
        }
    }
}
