package io.spillway.share.server;

import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Optional;

import io.spillway.line.pace.Throttle;
import io.spillway.transfer.TransferException;
import io.spillway.transfer.bucket.Bucket;
import io.spillway.transfer.export.TreeWriter;
import io.spillway.transfer.folder.FileStatus;
import io.spillway.transfer.folder.FileTree;

/** A share as one attempt of a job uses it. This hides the kind of server from all steps. */
public sealed interface Share extends AutoCloseable permits LocalShare, SmbShare {
    /** Files of a pack are read up to this long before or after their objects get their version IDs. */
    Duration OWN_READ_WINDOW = Duration.ofMinutes(10);

    /** Returns the real path of the root, or its {@code smb://} address. */
    String address();

    /** Returns the means to list and to read, with attributes. */
    FileTree tree();

    /** Returns the means to move and to delete. */
    ShareFolder openRoot() throws IOException;

    /**
     * Returns the means to write the files of a bucket.
     *
     * @param source tells this job from others that write to the share
     */
    TreeWriter newWriter(Bucket bucket, TreeWriter.FolderObjects folders, String source, Throttle throttle,
            InstantSource clock) throws TransferException;

    long readFreeBytes() throws IOException;

    /** Returns the type, as {@code mount} prints it, or {@code SMB}. */
    String fileSystem();

    /** Returns what the service may do here, if this machine decides that. A server has rules of its own. */
    Optional<Privileges> localPrivileges();

    default boolean isLocal() {
        return localPrivileges().isPresent();
    }

    /** Returns whether the service speaks SMB to the server itself, without a mount. */
    default boolean isOnSmb() {
        return this instanceof SmbShare;
    }

    /** Returns whether the kernel or the server tells the service which files are open. */
    default boolean showsOpenFiles() {
        return isLocal() || isOnSmb();
    }

    /** Only root and the owner read a file without changing its access time, and a server may ignore even them. */
    default boolean mayRecordOwnReads(FileStatus file) {
        return localPrivileges().filter(service -> service.uid() == 0 || service.uid() == file.uid()).isEmpty();
    }

    /** Returns false where writers cannot be seen. There, the grace period gives them time to show by their writes. */
    default boolean hasWriter(ShareFolder folder, String name) throws IOException {
        // Opening the file also makes an NFS client fetch its attributes again.
        try (ShareFolder.OpenFile file = folder.openFile(name)) {
            return showsOpenFiles() && file.hasWriter();
        }
    }

    @Override
    default void close() {
        tree().close();
    }
}
