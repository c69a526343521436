package io.spillway.transfer.free;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;

import io.spillway.transfer.folder.FileNames;
import io.spillway.transfer.folder.FileTree;
import io.spillway.transfer.folder.LocalTree;
import io.spillway.transfer.smb.SmbTree;

/**
 * The root of a share, the type of its file system, and what the service may do there.
 *
 * @param address the real path of the root, or its {@code smb://} address
 */
record Share(String address, FileTree tree, String fileSystem, Privileges service) {
    /** On any other file system, a file may be open on another machine, which this kernel does not know. */
    private static final Set<String> LOCAL = Set.of("ext2", "ext3", "ext4", "xfs", "btrfs", "zfs", "f2fs", "tmpfs",
            "overlay");

    /** @param ownFolders the appliance's folders, which no walk enters */
    static Share at(Path root, Set<Path> ownFolders) throws IOException {
        return new Share(FileNames.text(root), new LocalTree(root, ownFolders), Files.getFileStore(root).type(),
                Privileges.ofThisProcess());
    }

    static Share on(SmbTree server) throws IOException {
        return new Share(server.address().toString(), server, "SMB", Privileges.ofThisProcess());
    }

    /** Returns whether the service speaks SMB to the server itself, without a mount. */
    boolean isOnSmb() {
        return tree instanceof SmbTree;
    }

    /** Returns whether the kernel or the server tells the service which files are open. */
    boolean showsOpenFiles() {
        return isLocal() || isOnSmb();
    }

    boolean isLocal() {
        return LOCAL.contains(fileSystem);
    }

    boolean isSmbMount() {
        return Set.of("cifs", "smb3", "smbfs").contains(fileSystem);
    }

    /** Returns false where writers cannot be seen. There, the grace period gives them time to show by their writes. */
    boolean hasWriter(ShareFolder folder, String name) throws IOException {
        // Opening the file also makes an NFS client fetch its attributes again.
        try (ShareFolder.OpenFile file = folder.openFile(name)) {
            return showsOpenFiles() && file.hasWriter();
        }
    }
}
