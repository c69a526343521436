package io.spillway.transfer.folder;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemoryLayout.PathElement;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;

/** Calls functions of the C library that report their errors in {@code errno}. */
public final class Libc {
    private static final int MAX_MESSAGE_BYTES = 4096;
    private static final int EEXIST = 17;
    private static final int ENOENT = 2;
    private static final int EINTR = 4;
    private static final int EACCES = 13;
    private static final long ERRNO = Linker.Option.captureStateLayout().byteOffset(PathElement.groupElement("errno"));
    private static final MethodHandle STRERROR = function("strerror", FunctionDescriptor.of(ADDRESS, JAVA_INT));

    private Libc() {}

    /** A failure for which Java has no exception of its own. */
    public static final class ErrnoException extends FileSystemException {
        private final int errno;

        private ErrnoException(Path file, int errno, String reason) {
            super(file.toString(), null, reason);
            this.errno = errno;
        }

        public int errno() {
            return errno;
        }
    }

    /** Links a function. Its first argument is the state that {@link #call} provides. */
    @SuppressWarnings("restricted")
    public static MethodHandle function(String name, FunctionDescriptor signature) {
        Linker linker = Linker.nativeLinker();
        return linker.downcallHandle(linker.defaultLookup().findOrThrow(name), signature,
                Linker.Option.captureCallState("errno"));
    }

    public static int errno(MemorySegment state) {
        return state.get(JAVA_INT, ERRNO);
    }

    public static MemorySegment string(Arena arena, byte[] bytes) {
        return arena.allocate(bytes.length + 1L).copyFrom(MemorySegment.ofArray(bytes));
    }

    public interface Call {
        long invoke(MemorySegment state) throws Throwable;
    }

    /** Repeats an interrupted call, and turns a negative result into an exception that names the file. */
    public static long call(Arena arena, Path file, Call call) throws IOException {
        return call(arena.allocate(Linker.Option.captureStateLayout()), file, call);
    }

    /** Makes a call with a state that the caller reuses. */
    @SuppressWarnings("restricted")
    public static long call(MemorySegment state, Path file, Call call) throws IOException {
        try {
            long result = call.invoke(state);
            while (result < 0 && errno(state) == EINTR) {
                result = call.invoke(state);
            }
            if (result >= 0) {
                return result;
            }
            int errno = errno(state);
            throw switch (errno) {
                case ENOENT -> new NoSuchFileException(file.toString());
                case EACCES -> new AccessDeniedException(file.toString());
                case EEXIST -> new FileAlreadyExistsException(file.toString(), null, "File exists");
                default -> new ErrnoException(file, errno,
                        ((MemorySegment) STRERROR.invokeExact(state, errno)).reinterpret(MAX_MESSAGE_BYTES)
                                .getString(0));
            };
        } catch (IOException | RuntimeException | Error e) {
            throw e;
        } catch (Throwable e) {
            throw new IllegalStateException("a C function cannot throw a checked exception", e);
        }
    }
}
