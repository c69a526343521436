package io.spillway.transfer.folder;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

/** The extended attributes of one file, in all namespaces. Names are escaped like file names, and values are Base64. */
public final class Xattrs {
    private static final int ENODATA = 61;
    private static final int EOPNOTSUPP = 95;
    /** The destination's SELinux policy assigns its own labels, and XFS shows each ACL to root under a second name. */
    private static final Set<String> IGNORED = Set.of("security.selinux", "trusted.SGI_ACL_FILE",
            "trusted.SGI_ACL_DEFAULT");
    private static final FunctionDescriptor LIST_TYPE = FunctionDescriptor.of(JAVA_LONG, ADDRESS, ADDRESS, JAVA_LONG);
    private static final FunctionDescriptor GET_TYPE = LIST_TYPE.insertArgumentLayouts(0, ADDRESS);
    private static final Functions FOLLOWING = new Functions("");
    private static final Functions NOT_FOLLOWING = new Functions("l");

    private final Path path;
    private final Functions functions;

    private record Functions(MethodHandle list, MethodHandle get, MethodHandle set, MethodHandle remove) {
        Functions(String prefix) {
            this(Libc.function(prefix + "listxattr", LIST_TYPE), Libc.function(prefix + "getxattr", GET_TYPE),
                    Libc.function(prefix + "setxattr",
                            GET_TYPE.appendArgumentLayouts(JAVA_INT).changeReturnLayout(JAVA_INT)),
                    Libc.function(prefix + "removexattr", FunctionDescriptor.of(JAVA_INT, ADDRESS, ADDRESS)));
        }
    }

    private interface BufferCall {
        long invoke(MemorySegment state, MemorySegment buffer) throws Throwable;
    }

    /** Follows no symbolic link in the last element of the path, but does follow a {@link Posix#handle}. */
    public Xattrs(Path path) {
        this.path = path;
        functions = Posix.isHandle(path) ? FOLLOWING : NOT_FOLLOWING;
    }

    public SortedMap<String, String> readAll() throws IOException {
        return readAll(/* mayBeSmb= */ true);
    }

    /** Saves a system call for a file on a local disk. */
    public SortedMap<String, String> readAll(FileStatus status) throws IOException {
        return readAll(status.mayBeOnSmb());
    }

    private SortedMap<String, String> readAll(boolean mayBeSmb) throws IOException {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment file = Libc.string(arena, FileNames.bytes(path));
            // The SMB client does not list the security descriptor.
            List<String> names = new ArrayList<>(mayBeSmb ? List.of(FileAcls.SMB_WITH_OWNER) : List.of());
            read(arena, (state, into) -> (long) functions.list.invokeExact(state, file, into, into.byteSize()))
                    .filter(list -> list.length > 0)
                    .ifPresent(list -> names.addAll(List.of(FileNames.escape(list).split("\0"))));
            names.removeAll(IGNORED);
            SortedMap<String, String> all = new TreeMap<>();
            for (String name : names) {
                MemorySegment key = Libc.string(arena, FileNames.unescape(name));
                read(arena, (state, into) -> (long) functions.get.invokeExact(state, file, key, into, into.byteSize()))
                        .ifPresent(value -> all.put(name, Base64.getEncoder().encodeToString(value)));
            }
            Optional.ofNullable(all.remove(FileAcls.SMB_WITH_OWNER))
                    .ifPresent(descriptor -> all.put(FileAcls.SMB, SecurityDescriptor.normalize(descriptor)));
            return all;
        }
    }

    /** Asks for the size and then for the bytes. Most files have none, so that case throws no exception. */
    private Optional<byte[]> read(Arena arena, BufferCall call) throws IOException {
        long size = Libc.call(arena, path, state -> {
            long needed = call.invoke(state, MemorySegment.NULL);
            return needed < 0 && (Libc.errno(state) == EOPNOTSUPP || Libc.errno(state) == ENODATA)
                    ? Long.MAX_VALUE
                    : needed;
        });
        if (size == Long.MAX_VALUE) {
            return Optional.empty();
        }
        MemorySegment buffer = arena.allocate(size);
        long length = size == 0 ? 0 : Libc.call(arena, path, state -> call.invoke(state, buffer));
        return Optional.of(buffer.asSlice(0, length).toArray(JAVA_BYTE));
    }

    public void set(String name, String value) throws IOException {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment file = Libc.string(arena, FileNames.bytes(path));
            MemorySegment key = Libc.string(arena, FileNames.unescape(name));
            MemorySegment bytes = arena.allocateFrom(JAVA_BYTE,
                    name.equals(FileAcls.SMB) || name.equals(FileAcls.SMB_WITH_OWNER)
                            ? SecurityDescriptor.parse(value).toRequest()
                            : Base64.getDecoder().decode(value));
            Libc.call(arena, path,
                    state -> (int) functions.set.invokeExact(state, file, key, bytes, bytes.byteSize(), 0));
        }
    }

    public void remove(String name) throws IOException {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment file = Libc.string(arena, FileNames.bytes(path));
            MemorySegment key = Libc.string(arena, FileNames.unescape(name));
            Libc.call(arena, path, state -> (int) functions.remove.invokeExact(state, file, key));
        }
    }
}
