package io.spillway.transfer.folder;

import java.io.IOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.SortedMap;

import io.spillway.transfer.TransferException;
import io.spillway.transfer.TransferRequest.Folder;

/** A folder of this machine, which may be the mount of a share. */
public final class LocalTree implements FileTree {
    private final Path root;
    private final Set<Path> ownFolders;
    private final MountCheck mountCheck;

    private interface MountCheck {
        void run() throws TransferException;
    }

    /** The caller checks for itself that the folder is allowed and mounted. */
    public LocalTree(Path root, Set<Path> ownFolders) {
        this(root, ownFolders, () -> {});
    }

    private LocalTree(Path root, Set<Path> ownFolders, MountCheck mountCheck) {
        this.root = root;
        this.ownFolders = ownFolders;
        this.mountCheck = mountCheck;
    }

    /** Returns the folder of a job, which is reachable while this node allows it and sees the one that was planned. */
    public static LocalTree of(Folder folder, AllowedFolders allowed) {
        return new LocalTree(FileNames.path(folder.path()), allowed.ownFolders(), () -> {
            Path _ = allowed.open(folder);
        });
    }

    private Path resolve(String name) {
        if (FileNames.isAscii(name) && !name.startsWith("/")) {
            return root.resolve(name);
        }
        Path absolute = FileNames.path("/" + name);
        return absolute.getNameCount() == 0 ? root : root.resolve(absolute.subpath(0, absolute.getNameCount()));
    }

    @Override
    public void requireReachable() throws TransferException {
        mountCheck.run();
    }

    @Override
    public void list(String folder, NameVisitor visitor) throws IOException {
        try (DirectoryStream<Path> entries = Files.newDirectoryStream(resolve(folder))) {
            for (Path entry : entries) {
                if (!visitor.visit(FileNames.name(entry))) {
                    return;
                }
            }
        } catch (DirectoryIteratorException e) {
            throw new IOException(String.valueOf(e.getMessage()), e);
        }
    }

    @Override
    public FileStatus stat(String name) throws IOException {
        return FileStatus.of(resolve(name));
    }

    @Override
    public SortedMap<String, String> readAttributes(String name, FileStatus status) throws IOException {
        return new Xattrs(resolve(name)).readAll(status);
    }

    @Override
    public SourceFile open(String name, FileStatus listed) throws IOException {
        return SourceFile.open(resolve(name), listed);
    }

    @Override
    public boolean mayRead(String name) {
        return Posix.mayAccess(resolve(name), Posix.R_OK);
    }

    @Override
    public TopFolder readTopFolder(int depth) throws IOException {
        return TopFolder.read(root, depth);
    }

    @Override
    public boolean hasChangeTimes() {
        try {
            return !MountTable.isSmb(MountTable.readFileSystem(root));
        } catch (IOException _) {
            // The job's next look at the folder reports the cause.
            return true;
        }
    }

    @Override
    public boolean isOwnFolder(String name) {
        return ownFolders.contains(resolve(name));
    }

    @Override
    public void close() {}
}
