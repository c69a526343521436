package io.spillway.mount;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.SymbolLookup;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandleProxies;
import java.lang.invoke.MethodHandles;
import java.lang.reflect.Field;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.stream.Stream;

import io.spillway.mount.s3.Errno;
import io.spillway.mount.tree.Inode;
import io.spillway.transfer.folder.FileStatus;
import org.cryptomator.jfuse.api.Fuse;
import org.cryptomator.jfuse.api.FuseBuilder;
import org.cryptomator.jfuse.api.Stat;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
/**
 * Loads libfuse 3, and supplies what jfuse's API lacks: the caller's ids, three fields of {@code stat}, invalidation,
 * mknod, link, and the end of the event loop. It reads private fields of jfuse, so MountIT must pass before that
 * library is upgraded.
 */
@SuppressWarnings("restricted") // Calls into libfuse.
public final class Libfuse {
    private static final boolean ARM = "aarch64".equals(System.getProperty("os.arch"));
    /** Offsets in {@code struct stat}. */
    private static final int ST_RDEV = ARM ? 32 : 40;
    private static final int ST_BLKSIZE = 56;
    private static final int ST_BLOCKS = 64;
    /** Indexes in {@code struct fuse_operations}. */
    private static final int MKNOD = 2;
    private static final int LINK = 8;
    /** Programs size their buffers by this, and each write costs a round trip through the kernel. */
    private static final int PREFERRED_IO_BYTES = 1 << 20;
    private static final ClassValue<Field> SEGMENT = new ClassValue<>() {
        @Override
        protected Field computeValue(Class<?> type) {
            return field(type, "segment");
        }
    };

    final FuseBuilder builder;
    /** Whether libfuse has the {@code max_threads} option, which defaults to ten. It came with libfuse 3.12. */
    final boolean limitsThreads;
    private final GetContext context;
    private final InvalidatePath invalidation;

    /** {@code fuse_get_context}. Method handle proxies need public interfaces. */
    public interface GetContext {
        MemorySegment call();
    }

    /** {@code fuse_invalidate_path}. */
    public interface InvalidatePath {
        int call(MemorySegment fuse, MemorySegment path);
    }

    Libfuse() throws IOException {
        Path library = Stream
                .of("/usr/lib/" + (ARM ? "aarch64" : "x86_64") + "-linux-gnu", "/usr/lib64", "/usr/lib",
                        "/usr/local/lib")
                .flatMap(folder -> Stream.of(Path.of(folder, "libfuse3.so.3"), Path.of(folder, "libfuse3.so.4")))
                .filter(Files::exists).findFirst()
                .orElseThrow(() -> new IOException("a mount needs Linux and libfuse 3; install the package fuse3"));
        builder = Fuse.builder();
        builder.setLibraryPath(library.toString());
        SymbolLookup symbols = SymbolLookup.libraryLookup(library, Arena.global());
        limitsThreads = symbols.find("fuse_loop_cfg_set_max_threads").isPresent();
        context = MethodHandleProxies.asInterfaceInstance(GetContext.class,
                Linker.nativeLinker().downcallHandle(symbols.findOrThrow("fuse_get_context"),
                        FunctionDescriptor.of(ADDRESS)));
        invalidation = MethodHandleProxies.asInterfaceInstance(InvalidatePath.class, Linker.nativeLinker()
                .downcallHandle(symbols.findOrThrow("fuse_invalidate_path"),
                        FunctionDescriptor.of(JAVA_INT, ADDRESS, ADDRESS)));
    }

    Fuse build(Operations operations) {
        Fuse fuse = builder.build(operations);
        MemorySegment table = (MemorySegment) value(field(Fuse.class, "fuseOperationsStruct"), fuse);
        FunctionDescriptor mknod = FunctionDescriptor.of(JAVA_INT, ADDRESS, JAVA_INT, JAVA_LONG);
        try {
            bind(table, MKNOD, mknod, MethodHandles.lookup().findStatic(Libfuse.class, "mknod",
                    mknod.toMethodType().insertParameterTypes(0, Operations.class)).bindTo(operations));
        } catch (ReflectiveOperationException e) {
            throw new LinkageError("mknod", e);
        }
        // EPERM is how link(2) says that a file system has no hard links.
        bind(table, LINK, FunctionDescriptor.of(JAVA_INT, ADDRESS, ADDRESS), MethodHandles.dropArguments(
                MethodHandles.constant(int.class, Errno.EPERM.result()), 0, MemorySegment.class, MemorySegment.class));
        return fuse;
    }

    static int mknod(Operations operations, MemorySegment path, int mode, long device) {
        return operations.createSpecial(path.reinterpret(Long.MAX_VALUE).getString(0), mode, device);
    }

    private static void bind(MemorySegment table, int index, FunctionDescriptor signature, MethodHandle target) {
        table.setAtIndex(ADDRESS, index, Linker.nativeLinker().upcallStub(target, signature, Arena.global()));
    }

    /** The event loop occupies jfuse's only executor thread until the file system is unmounted. */
    static void awaitUnmount(Fuse fuse) {
        CompletableFuture.runAsync(() -> {}, (Executor) value(field(Fuse.class, "executor"), fuse)).join();
    }

    /** The start of {@code struct fuse_context}: the session's address, a uid and a gid. */
    private MemorySegment context() {
        return context.call().reinterpret(16);
    }

    Inode.Owner caller() {
        MemorySegment current = context();
        return new Inode.Owner(current.get(JAVA_INT, 8), current.get(JAVA_INT, 12));
    }

    /** Makes the kernel drop its attributes and pages of a file. */
    void invalidate(String path) {
        try (Arena arena = Arena.ofConfined()) {
            invalidation.call(context().get(ADDRESS, 0), arena.allocateFrom(path, ISO_8859_1));
        }
    }

    static void fill(Stat stat, Inode inode) {
        FileStatus status = inode.status();
        stat.setMode(status.mode());
        stat.setUid(status.uid());
        stat.setGid(status.gid());
        // For a folder, 1 tells find that the number of subfolders is unknown.
        stat.setNLink((short) 1);
        stat.setSize(status.size());
        stat.aTime().set(status.accessed());
        stat.mTime().set(status.modified());
        stat.cTime().set(status.changed());
        MemorySegment struct = (MemorySegment) value(SEGMENT.get(stat.getClass()), stat);
        // Without blocks, du would show nothing and tar --sparse would archive only zeros.
        struct.set(JAVA_LONG, ST_BLOCKS, Math.ceilDiv(status.size(), 512));
        struct.set(JAVA_INT, ST_BLKSIZE, inode.isFolder() ? 0 : PREFERRED_IO_BYTES);
        String device = inode.extra().get(Inode.DEVICE);
        if (device != null && device.matches("[0-9]{1,18}")) {
            struct.set(JAVA_LONG, ST_RDEV, Long.parseLong(device));
        }
    }

    private static Field field(Class<?> type, String name) {
        try {
            Field field = type.getDeclaredField(name);
            field.setAccessible(true);
            return field;
        } catch (NoSuchFieldException e) {
            throw new LinkageError("this release of jfuse has no field " + name, e);
        }
    }

    private static Object value(Field field, Object owner) {
        try {
            return Objects.requireNonNull(field.get(owner));
        } catch (IllegalAccessException e) {
            throw new LinkageError(field.toString(), e);
        }
    }
}
