package io.spillway.cluster.chunk;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.UserDefinedFileAttributeView;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

import io.spillway.cluster.api.file.FileTrees;

/** Implements {@link Disk} on the real file system. */
final class SystemDisk implements Disk {
    private static final Set<OpenOption> DIRECT_WRITE = directIoOptions(StandardOpenOption.WRITE);
    private static final Path MOUNTS = Path.of("/proc/self/mountinfo");

    /** Caches each volume's file store, because a lookup reads the whole mount table. */
    private final Map<Path, FileStore> stores = new ConcurrentHashMap<>();

    @Override
    public FileChannel create(Path file) throws IOException {
        return FileChannel.open(file, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE);
    }

    @Override
    public void write(FileChannel file, ByteBuffer bytes) throws IOException {
        while (bytes.hasRemaining()) {
            file.write(bytes);
        }
    }

    @Override
    public void writeDirectly(Path file, long offset, ByteBuffer[] blocks) throws IOException {
        try (FileChannel channel = FileChannel.open(file, DIRECT_WRITE)) {
            channel.position(offset);
            while (blocks[blocks.length - 1].hasRemaining()) {
                channel.write(blocks);
            }
        }
    }

    /** Adds O_DIRECT. It is asked for by name because the JDK does not promise to keep it. */
    static Set<OpenOption> directIoOptions(OpenOption access) {
        try {
            return Set.of(access,
                    (OpenOption) Class.forName("com.sun.nio.file.ExtendedOpenOption").getField("DIRECT").get(null));
        } catch (ReflectiveOperationException _) {
            return Set.of(access);
        }
    }

    @Override
    public void writeAttribute(Path file, String name, byte[] value) throws IOException {
        extendedAttributeView(file).write(name, ByteBuffer.wrap(value));
    }

    @Override
    public void sync(FileChannel file) throws IOException {
        file.force(true);
    }

    @Override
    public void rename(Path from, Path to) throws IOException {
        Files.move(from, to, StandardCopyOption.ATOMIC_MOVE);
    }

    @Override
    public boolean syncKeepsName(Path folder) throws IOException {
        return Set.of("ext4", "xfs").contains(Files.getFileStore(folder).type());
    }

    @Override
    public boolean maySyncFileSystem(Path folder) throws IOException {
        return syncKeepsName(folder)
                && !Files.getAttribute(folder, "unix:dev").equals(Files.getAttribute(Path.of("/"), "unix:dev"))
                && CachedPages.reportsWriteErrors() && Files.isReadable(MOUNTS)
                && isMountedWhole((Long) Files.getAttribute(folder, "unix:dev"),
                        Files.readAllLines(MOUNTS, StandardCharsets.ISO_8859_1));
    }

    /**
     * Whether the root of a device's file system is mounted. A container's volume is usually a folder of the host's
     * system disk, whose other writers and write errors a sync of the file system would include.
     */
    static boolean isMountedWhole(long device, List<String> mounts) {
        // Linux stores the major number between the low byte and the rest of the minor number.
        String number = ((device >> 8) & 0xfff) + ":" + ((device & 0xff) | ((device >> 12) & 0xfff00));
        return mounts.stream().map(line -> line.split(" ", 5))
                .anyMatch(fields -> fields[2].equals(number) && fields[3].equals("/"));
    }

    @Override
    public void delete(Path file) throws IOException {
        Files.deleteIfExists(file);
    }

    @Override
    public void syncFolder(Path folder) throws IOException {
        FileTrees.sync(folder);
        // An XFS that has shut itself down still says of a folder that it is synced, but opens nothing any more.
        FileChannel.open(folder, StandardOpenOption.READ).close();
    }

    @Override
    public long freeBytes(Path path) throws IOException {
        FileStore store = stores.get(path);
        if (store == null) {
            store = Files.getFileStore(path);
            stores.put(path, store);
        }
        return store.getUsableSpace();
    }

    static byte[] readAttribute(Path file, String name) throws IOException {
        // Asking for its size first would open the file twice.
        ByteBuffer value = ByteBuffer.allocate(ChunkAttributes.MAX_BYTES);
        return Arrays.copyOf(value.array(), extendedAttributeView(file).read(name, value));
    }

    private static UserDefinedFileAttributeView extendedAttributeView(Path file) throws IOException {
        UserDefinedFileAttributeView view = Files.getFileAttributeView(file, UserDefinedFileAttributeView.class);
        if (view == null) {
            throw new IOException("the file system of " + file + " has no extended attributes");
        }
        return view;
    }
}
