package io.spillway.cluster.chunk;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Phaser;

import io.spillway.cluster.api.file.FileErrors;
import io.spillway.cluster.api.location.Location.ChunkId;
import io.spillway.cluster.api.name.NodeId;
import io.spillway.cluster.api.name.VolumeId;
import io.spillway.cluster.chunk.ChunkDescription.ChunkDigest;
import io.spillway.cluster.chunk.ChunkVolume.StoredChunk;
import io.spillway.cluster.chunk.ChunkVolume.VolumeStatus;
import io.spillway.cluster.chunk.DirectoryChunkReader.PageCache;
import io.spillway.cluster.chunk.VolumeOwner.VolumeIdentity;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A volume on a directory of a local file system that has user extended attributes (ext4, XFS, Btrfs, ZFS, tmpfs).
 * A chunk file holds the chunk's bytes as they are; {@code docs/internals/formats/chunk-file.md} describes it.
 */
public final class DirectoryChunkVolume implements ChunkVolume {
    static final Logger LOG = LoggerFactory.getLogger(DirectoryChunkVolume.class);

    private final Path root;
    private final VolumeId id;
    private final NodeId node;
    private final VolumeGate gate;
    private final VolumeFolders folders;
    private final Disk disk;
    private final VolumeSettings settings;
    private final UninterruptedCalls calls = new UninterruptedCalls(
            Thread.ofPlatform().name("chunk-sync-", 0).daemon().factory());
    private final DiskThreads threads = new DiskThreads();
    /** One party for the volume and one for each writer, so that closing waits for those who still write. */
    private final Phaser writers = new Phaser(1);
    private final boolean syncKeepsName;
    private final PageCache uncachedReadMode;
    private final Optional<SharedSync> sharedSync;

    private DirectoryChunkVolume(Path root, VolumeIdentity identity, VolumeSettings settings, Disk disk)
            throws IOException {
        this.root = root;
        this.id = identity.volume();
        this.node = identity.node();
        this.settings = settings;
        this.disk = disk;
        gate = new VolumeGate(id, root);
        folders = new VolumeFolders(root, disk);
        syncKeepsName = disk.syncKeepsName(root);
        sharedSync = disk.maySyncFileSystem(root)
                ? Optional.of(new SharedSync(disk, root, SharedSync.GATHER_TIMEOUT))
                : Optional.empty();
        uncachedReadMode = PageCache.bypassIfSupported(root.resolve(VolumeIdentityFile.NAME));
    }

    /** Returns whether the folder holds a volume of any cluster or node. */
    public static boolean existsAt(Path root) {
        return Files.exists(root.resolve(VolumeIdentityFile.NAME));
    }

    public static VolumeIdentity identityOf(Path root) throws ChunkException.VolumeRefused {
        return VolumeIdentityFile.read(root);
    }

    /** Makes an empty folder, or one that does not exist yet, a volume. */
    public static void initialise(Path root, VolumeIdentity identity) throws ChunkException.VolumeRefused {
        initialise(root, identity, new SystemDisk());
    }

    static void initialise(Path root, VolumeIdentity identity, Disk disk) throws ChunkException.VolumeRefused {
        if (existsAt(root)) {
            throw new ChunkException.VolumeRefused("there is a volume at " + root + " already");
        }
        try {
            Files.createDirectories(root);
            VolumeFolders folders = new VolumeFolders(root, disk);
            folders.createFolders(root, disk);
            AttributeProbe.run(root, folders.probePath(), disk);
            VolumeIdentityFile.write(disk, root, identity);
        } catch (IOException e) {
            throw new ChunkException.VolumeRefused("cannot create a volume at " + root + ": " + FileErrors.describe(e),
                    e);
        }
    }

    /**
     * Opens the volume at this folder and removes what a crash left unsealed on it.
     *
     * @throws ChunkException.VolumeAbsent if it is not there, or its disk fails
     * @throws ChunkException.VolumeRefused if it is of another cluster or node, or its file system keeps no extended
     *         attributes
     */
    public static DirectoryChunkVolume open(Path root, VolumeOwner owner, VolumeSettings settings)
            throws ChunkException.VolumeRefused {
        return open(root, owner, settings, new SystemDisk());
    }

    static DirectoryChunkVolume open(Path root, VolumeOwner owner, VolumeSettings settings, Disk disk)
            throws ChunkException.VolumeRefused {
        VolumeIdentity identity = VolumeIdentityFile.read(root);
        owner.requireOwned(root, identity);
        try {
            DirectoryChunkVolume volume = new DirectoryChunkVolume(root,
                    new VolumeIdentity(owner.cluster(), owner.node(), identity.volume()), settings, disk);
            if (volume.gate.isReadOnly()) {
                volume.gate.markReadOnly("mounted read-only");
                return volume;
            }
            volume.folders.sweepIncoming(disk);
            AttributeProbe.run(root, volume.folders.probePath(), disk);
            return volume;
        } catch (IOException e) {
            throw new ChunkException.VolumeAbsent("volume " + identity.volume() + " at " + root + " cannot be used: "
                    + e, e);
        }
    }

    @Override
    public VolumeId id() {
        return id;
    }

    @Override
    public NodeId node() {
        return node;
    }

    @Override
    public ChunkWriter create(ChunkId chunk) throws ChunkException {
        return create(chunk, Urgency.CLIENT);
    }

    @Override
    public ChunkWriter createCold(ChunkId chunk) throws ChunkException {
        return create(chunk, Urgency.BULK);
    }

    @Override
    public ChunkWriter create(ChunkId chunk, Urgency urgency) throws ChunkException {
        gate.requireWritable();
        requireFreeSpace();
        if (writers.register() < 0) {
            throw new ChunkException.VolumeFailed(id, "it is closed");
        }
        try {
            return new DirectoryChunkWriter(this, chunk, urgency);
        } catch (ChunkException e) {
            writers.arriveAndDeregister();
            throw e;
        }
    }

    @Override
    public ChunkReader open(ChunkId chunk, ChunkDigest expected) throws ChunkException {
        return new DirectoryChunkReader(this, chunk, expected, PageCache.USED);
    }

    @Override
    public ChunkReader openUncached(ChunkId chunk, ChunkDigest expected) throws ChunkException {
        return new DirectoryChunkReader(this, chunk, expected, uncachedReadMode);
    }

    @Override
    public ChunkDescription describe(ChunkId chunk) throws ChunkException {
        Path file = folders.sealedPath(chunk);
        try {
            return ChunkAttributes.decode(
                    threads.call(() -> SystemDisk.readAttribute(file, ChunkAttributes.DESCRIPTION)),
                    threads.call(() -> SystemDisk.readAttribute(file, ChunkAttributes.BLOCKS)));
        } catch (IllegalArgumentException e) {
            throw new ChunkException.CorruptChunk(id, chunk, String.valueOf(e.getMessage()));
        } catch (NoSuchFileException _) {
            throw new ChunkException.NoSuchChunk(id, chunk);
        } catch (IOException e) {
            if (Files.exists(file)) {
                throw new ChunkException.CorruptChunk(id, chunk, "its attributes cannot be read: " + e.getMessage());
            }
            throw new ChunkException.NoSuchChunk(id, chunk);
        }
    }

    @Override
    public void delete(Collection<ChunkId> chunks) throws ChunkException {
        gate.requireWritable();
        calls.run(() -> deleteNow(chunks));
    }

    private void deleteNow(Collection<ChunkId> chunks) throws ChunkException {
        Set<FolderSync> changed = new LinkedHashSet<>();
        for (ChunkId chunk : chunks) {
            try {
                disk.delete(folders.sealedPath(chunk));
            } catch (IOException e) {
                throw gate.translateError("deleting chunk " + chunk, e);
            }
            changed.add(folders.syncOf(chunk));
        }
        for (FolderSync folder : changed) {
            try {
                folder.await();
            } catch (IOException e) {
                throw gate.fence("sync of a folder after deletes", e);
            }
        }
    }

    @Override
    public List<StoredChunk> list(Optional<ChunkId> after, int limit) throws ChunkException {
        try {
            return threads.call(() -> folders.list(after, limit));
        } catch (IOException e) {
            throw gate.translateError("listing chunks", e);
        }
    }

    @Override
    public VolumeStatus status() {
        try {
            // Check the identity file, because the mount point still exists after an unmount.
            Path identity = root.resolve(VolumeIdentityFile.NAME);
            long total = identity.toFile().getTotalSpace();
            if (total == 0) {
                // A FileStore parses the mount table, but names the failure.
                total = Files.getFileStore(identity).getTotalSpace();
            }
            return new VolumeStatus(id, gate.state(), total, Math.max(0, disk.freeBytes(root) - settings.reserve()));
        } catch (NoSuchFileException _) {
            return new VolumeStatus(id, new VolumeStatus.State.Fenced("it is no longer mounted at " + root), 0, 0);
        } catch (IOException e) {
            return new VolumeStatus(id,
                    new VolumeStatus.State.Fenced("its file system is not responding: " + FileErrors.describe(e)), 0,
                    0);
        }
    }

    @Override
    public void close() {
        writers.arriveAndAwaitAdvance();
        writers.forceTermination();

        calls.close();
    }

    /** Returns the chunk's path, for display to an operator. */
    public Path fileOf(ChunkId chunk) {
        return folders.sealedPath(chunk);
    }

    void requireFreeSpace() throws ChunkException {
        try {
            long free = disk.freeBytes(root);
            if (free < settings.reserve()) {
                throw new ChunkException.VolumeFull(id, free + " bytes are free, its reserve is " + settings.reserve());
            }
        } catch (IOException e) {
            throw gate.translateError("checking free space", e);
        }
    }

    void runUninterruptibly(UninterruptedCalls.Call call) throws ChunkException {
        calls.run(call);
    }

    void deregisterWriter() {
        writers.arriveAndDeregister();
    }

    DiskThreads threads() {
        return threads;
    }

    VolumeGate gate() {
        return gate;
    }

    VolumeFolders folders() {
        return folders;
    }

    Disk disk() {
        return disk;
    }

    @Override
    public boolean sharesSyncs() {
        return sharedSync.isPresent();
    }

    Optional<SharedSync> sharedSync() {
        return sharedSync;
    }

    boolean hasDirectIo() {
        return uncachedReadMode == PageCache.PASSED;
    }

    boolean syncKeepsName() {
        return syncKeepsName;
    }

    BlockBuffers readBuffers() {
        return settings.readBuffers();
    }

    /**
     * What a volume is opened with.
     *
     * @param reserve bytes of the file system that chunks leave free, for the logs and databases beside them
     * @param readBuffers for readers whose own buffer cannot take a block, and for checks of stretches; shared by the
     *     node's volumes
     */
    public record VolumeSettings(long reserve, BlockBuffers readBuffers) {}

    /** Finds out, by doing it, whether a file system keeps attributes as large as a chunk's. */
    private static final class AttributeProbe {
        private AttributeProbe() {}

        static void run(Path root, Path file, Disk disk) throws IOException, ChunkException.VolumeRefused {
            disk.delete(file);
            byte[] value = new byte[ChunkAttributes.MAX_BYTES];
            Arrays.fill(value, (byte) 'p');
            try (FileChannel _ = disk.create(file)) {
                disk.writeAttribute(file, "spillway.probe", value);
                if (!Arrays.equals(value, SystemDisk.readAttribute(file, "spillway.probe"))) {
                    throw new IOException("the attribute read back is not the one that was written");
                }
            } catch (IOException | UnsupportedOperationException e) {
                throw new ChunkException.VolumeRefused(
                        "the file system of " + root + " (" + Files.getFileStore(root).type()
                                + ") does not keep user extended attributes of " + value.length
                                + " bytes, which chunks need; use ext4, XFS, Btrfs or ZFS with xattr=sa;"
                                + " a small ext4 needs mkfs.ext4 -b 4096 (" + e + ")",
                        e);
            } finally {
                disk.delete(file);
            }
        }
    }
}
