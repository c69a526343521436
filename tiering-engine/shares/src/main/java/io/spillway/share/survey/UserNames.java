package io.spillway.share.survey;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.nio.file.Path;
import java.util.Optional;

import io.spillway.transfer.folder.Libc;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

/** Looks up user names as {@code ls} does, so that the users of a directory service have names too. */
final class UserNames {

    /** This holds a {@code struct passwd}, or the strings to which it points. */
    private static final long BUFFER_BYTES = 16 << 10;
    private static final MethodHandle GETPWUID = Libc.function("getpwuid_r",
            FunctionDescriptor.of(JAVA_INT, JAVA_INT, ADDRESS, ADDRESS, JAVA_LONG, ADDRESS));

    private UserNames() {}

    @SuppressWarnings("restricted")
    static Optional<String> find(int uid) {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment user = arena.allocate(BUFFER_BYTES, Long.BYTES);
            MemorySegment found = arena.allocate(ADDRESS);
            long error = Libc.call(arena, Path.of("/etc/passwd"), state -> (int) GETPWUID.invokeExact(state, uid, user,
                    arena.allocate(BUFFER_BYTES), BUFFER_BYTES, found));
            return error != 0 || found.get(ADDRESS, 0).address() == 0
                    ? Optional.empty()
                    : Optional.of(user.get(ADDRESS, 0).reinterpret(BUFFER_BYTES).getString(0));
        } catch (IOException _) {
            return Optional.empty();
        }
    }
}
