package io.spillway.transfer.free;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;

/** The root of a share, the type of its file system, and what the service may do there. */
record Share(Path root, String fileSystem, Privileges service) {
    /** On any other file system, a file may be open on another machine, which this kernel does not know. */
    private static final Set<String> LOCAL = Set.of("ext2", "ext3", "ext4", "xfs", "btrfs", "zfs", "f2fs", "tmpfs",
            "overlay");

    static Share at(Path root) throws IOException {
        return new Share(root, Files.getFileStore(root).type(), Privileges.ofThisProcess());
    }

    boolean isLocal() {
        return LOCAL.contains(fileSystem);
    }

    boolean isSmbMount() {
        return Set.of("cifs", "smb3", "smbfs").contains(fileSystem);
    }

    /** Returns false where writers cannot be seen. There, the grace period gives them time to show by their writes. */
    boolean hasWriter(Descriptor folder, String name) throws IOException {
        // Opening the file also makes an NFS client fetch its attributes again.
        try (Descriptor file = folder.openFile(name)) {
            return isLocal() && file.hasWriter();
        }
    }
}
