package io.spillway.share.server;

import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.time.InstantSource;
import java.util.Optional;
import java.util.Set;

import io.spillway.cluster.api.file.FileErrors;
import io.spillway.line.pace.Throttle;
import io.spillway.transfer.TransferException;
import io.spillway.transfer.TransferRequest.Folder;
import io.spillway.transfer.bucket.Bucket;
import io.spillway.transfer.export.FolderWriter;
import io.spillway.transfer.export.TreeWriter;
import io.spillway.transfer.folder.AllowedFolders;
import io.spillway.transfer.folder.FileNames;
import io.spillway.transfer.folder.FileTree;
import io.spillway.transfer.folder.LocalTree;
import io.spillway.transfer.folder.MountTable;

/** A folder of this machine, which may be the mount of a file server. */
public record LocalShare(Folder folder, AllowedFolders allowed, FileTree tree, String fileSystem,
        Privileges service) implements Share {
    /** On any other file system, a file may be open on another machine, which this kernel does not know. */
    private static final Set<String> LOCAL = Set.of("ext2", "ext3", "ext4", "xfs", "btrfs", "zfs", "f2fs", "tmpfs",
            "overlay");

    public static LocalShare open(Folder folder, AllowedFolders allowed) throws TransferException {
        try {
            return new LocalShare(folder, allowed, LocalTree.of(folder, allowed),
                    MountTable.readFileSystem(allowed.open(folder)), Privileges.ofThisProcess());
        } catch (IOException e) {
            throw new TransferException.Unreachable(
                    "the folder " + folder.path() + " cannot be used: " + FileErrors.reason(e));
        }
    }

    @Override
    public String address() {
        return folder.path();
    }

    @Override
    public ShareFolder openRoot() throws IOException {
        return Descriptor.openRoot(FileNames.path(address()));
    }

    @Override
    public TreeWriter newWriter(Bucket bucket, TreeWriter.FolderObjects folders, String source, Throttle throttle,
            InstantSource clock)
            throws TransferException {
        return new FolderWriter(folder, allowed, bucket, folders, source, throttle, clock);
    }

    @Override
    public long readFreeBytes() throws IOException {
        FileStore store = Files.getFileStore(FileNames.path(address()));
        // A file system without a size has no limit that it could report.
        return store.getTotalSpace() == 0 ? Long.MAX_VALUE : store.getUsableSpace();
    }

    @Override
    public Optional<Privileges> localPrivileges() {
        return Optional.of(service).filter(_ -> LOCAL.contains(fileSystem));
    }
}
