package io.spillway.transfer.export;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;

import io.spillway.cluster.api.file.FileErrors;
import io.spillway.cluster.api.file.FileTrees;
import io.spillway.cluster.api.object.ObjectStat;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.transfer.ShareNames;
import io.spillway.transfer.TransferException;
import io.spillway.transfer.export.TreeWriter.FolderObjects;
import io.spillway.transfer.folder.FileAcls;
import io.spillway.transfer.folder.FileNames;
import io.spillway.transfer.folder.FileStatus;
import io.spillway.transfer.folder.MountTable;
import io.spillway.transfer.folder.Posix;
import io.spillway.transfer.folder.TopFolder;
import io.spillway.transfer.folder.Xattrs;

/** The folder of an export, and the folders that the export creates in it. Thread-safe. */
final class Destination {
    /** Several workers, also of different jobs, use the same temporary name for a folder. */
    private static final List<Object> CREATION_LOCKS = Stream.generate(Object::new).limit(64).toList();

    private final Path root;
    private final Set<Path> ownFolders;
    private final FolderObjects folderObjects;
    private final HardLinks links;
    private final FolderGuards guards;
    private final String source;
    private final Optional<Additions> additions;
    private final int permissions;
    private final int permissionsWithoutAcl;
    private final boolean sharesSyncs;
    private final String fileSystem;

    /** The terms of a {@link FolderWriter}, which replaces nothing, and whose files count as read when they arrive. */
    record Additions(CreatedFolders folders, InstantSource clock) {}

    /**
     * @param ownFolders the appliance's own folders, which may lie inside the root
     * @param source tells this export from others to the same root
     * @param maxDefaultMode limits the root's permissions where they pass to what clients stored without a mode
     */
    Destination(Path root, Set<Path> ownFolders, String source, FolderObjects folderObjects,
            Optional<Additions> additions,
            FolderGuards guards, int maxDefaultMode) throws IOException {
        this.guards = guards;
        this.source = source;
        this.additions = additions;
        this.root = root;
        this.ownFolders = ownFolders;
        this.folderObjects = folderObjects;
        links = new HardLinks(root, source);
        int mode = FileStatus.of(root).mode() & 0777;
        Map<String, String> xattrs = new Xattrs(root).readAll();
        permissionsWithoutAcl = FileAcls.narrow(mode, xattrs);
        // The group bits of a POSIX ACL are its mask, which is safe only for files that inherit an ACL.
        permissions = maxDefaultMode
                & (xattrs.containsKey(FileAcls.POSIX) && !xattrs.containsKey(FileAcls.POSIX_DEFAULT)
                        ? permissionsWithoutAcl
                        : mode);
        fileSystem = MountTable.readFileSystem(root);
        sharesSyncs = Set.of("ext4", "xfs").contains(fileSystem)
                && !System.getProperty("os.version").matches("([2-4]|5\\.[0-7])\\..*");
    }

    static void requireWritable(Path root) throws TransferException {
        if (!Posix.mayAccess(root, Posix.W_OK)) {
            throw new TransferException.Refused("the appliance cannot write to " + FileNames.text(root)
                    + "; give the user of the service write access, and under systemd add the folder to"
                    + " ReadWritePaths");
        }
    }

    static long readFreeBytes(Path root) throws TransferException {
        try {
            return Files.getFileStore(root).getUsableSpace();
        } catch (IOException e) {
            throw failure(root, e);
        }
    }

    static TransferException failure(Path root, IOException cause) {
        return new TransferException.Unreachable(
                "the folder " + FileNames.text(root) + " fails: " + FileErrors.reason(cause));
    }

    boolean isSmbMount() {
        return MountTable.isSmb(fileSystem);
    }

    boolean isNfsMount() {
        return fileSystem.startsWith("nfs");
    }

    Path root() {
        return root;
    }

    int permissions() {
        return permissions;
    }

    Optional<Additions> additions() {
        return additions;
    }

    /**
     * The name is deterministic, so that a resumed job removes what a crash left. Put-backs of a folder and of a file
     * in it may run together, and must not publish each other's unfinished files.
     */
    String temporaryName(Path path) {
        String owner = additions.isPresent() ? "/" + source : "";
        // Samba hides a name with a leading dot, and the flag can survive the rename.
        return (isSmbMount() ? ShareNames.DRAFT_PREFIX : ".spillway-")
                + UUID.nameUUIDFromBytes((FileNames.name(path) + owner).getBytes(StandardCharsets.UTF_8));
    }

    FolderGuards guards() {
        return guards;
    }

    HardLinks links() {
        return links;
    }

    /** Returns whether a sync of the file system is as reliable as a sync of each file. */
    boolean sharesSyncs() {
        return sharesSyncs;
    }

    ExportedFile resolve(String name, ObjectStat object) {
        return new ExportedFile(this, name, object);
    }

    /** Returns whether the path lies in a folder that only the appliance may fill. */
    boolean isForbidden(Path path) {
        for (int i = root.getNameCount(); i < path.getNameCount(); i++) {
            String segment = path.getName(i).toString().toLowerCase(Locale.ROOT);
            if (segment.equals(ShareNames.QUARANTINE) || segment.startsWith(ShareNames.LINK_INDEX_PREFIX)) {
                return true;
            }
        }
        return ownFolders.stream().anyMatch(path::startsWith);
    }

    /** Creates the folders that a file needs. Each has its owner and its ACL before it gets its name. */
    void createFolders(Path folder, ExportedFile file) throws IOException, ObjectStoreException {
        if (folder.equals(root) || isRealFolder(folder)) {
            return;
        }
        Path parentPath = Objects.requireNonNull(folder.getParent());
        createFolders(parentPath, file);
        if (Files.isDirectory(folder, LinkOption.NOFOLLOW_LINKS)) {
            return;
        }
        String name = relativeName(folder);
        Optional<ExportedFile> stored = folderObjects.find(name).map(object -> resolve(name, object));
        try (OpenFolder parent = OpenFolder.open(parentPath)) {
            create(parent, folder, stored, file);
            FileTrees.sync(parent.handle());
        } catch (FileAlreadyExistsException e) {
            if (!Files.isDirectory(folder, LinkOption.NOFOLLOW_LINKS)) {
                throw new IOException(FileNames.name(folder) + " is a file or a symbolic link, not a folder", e);
            }
        }
    }

    /** This takes the same few system calls at any depth. */
    private static boolean isRealFolder(Path folder) {
        try (var _ = OpenFolder.open(folder)) {
            return true;
        } catch (IOException _) {
            return false;
        }
    }

    private String relativeName(Path folder) {
        return FileNames.text(Path.of("/").resolve(root.relativize(folder))).substring(1) + "/";
    }

    private void create(OpenFolder parent, Path folder, Optional<ExportedFile> stored, ExportedFile file)
            throws IOException {
        String temporary = temporaryName(folder);
        synchronized (CREATION_LOCKS.get(Math.floorMod(folder.hashCode(), CREATION_LOCKS.size()))) {
            if (Files.isDirectory(folder, LinkOption.NOFOLLOW_LINKS)) {
                return;
            }
            Files.deleteIfExists(parent.handle().resolve(temporary));
            parent.createPrivate(temporary);
            try (OpenFolder created = OpenFolder.open(folder.resolveSibling(temporary))) {
                Optional<TopFolder> top = guards.findTopFolderAt(folder, file);
                if (additions.isPresent() && stored.isEmpty() && top.isEmpty() && file.isFreed()) {
                    // The folder may have been all that protected its files.
                    ExportedAttributes.restrictToOwner(created.handle());
                    boolean _ = file.attributes().tryGiveToOwner(created.handle());
                    additions.get().folders().markUnknown(relativeName(folder));
                } else {
                    initialize(created.handle(), stored, file, top);
                }
                parent.renameWithoutReplacing(temporary, folder);
                additions.ifPresent(added -> added.folders().add(relativeName(folder)));
            } catch (IOException e) {
                Files.deleteIfExists(parent.handle().resolve(temporary));
                throw e;
            }
        }
    }

    private void initialize(Path folder, Optional<ExportedFile> stored, ExportedFile file, Optional<TopFolder> top)
            throws IOException {
        if (top.isPresent() && stored.filter(object -> object.attributes().isFromImport()).isEmpty()) {
            ExportedAttributes.applyTopFolder(folder, top.get());
        } else if (stored.isPresent()) {
            boolean _ = stored.get().setAttributes(folder, /* isNew= */ true);
            if (!Posix.mayAccess(folder, Posix.R_OK | Posix.W_OK | Posix.X_OK)) {
                // The comparison sets the final mode, after the folder is filled.
                ExportedAttributes.setMode(folder, FileStatus.read(folder).mode() | 0700);
            }
        } else if (file.attributes().isFromImport()) {
            // The import would have stored a folder that had an ACL.
            ExportedAttributes.removeAcls(folder);
            ExportedAttributes.setMode(folder, permissionsWithoutAcl);
            TopFolder above = file.attributes().topFolder().orElseThrow();
            if (!above.isPublic() && additions.isEmpty()) {
                // Otherwise the owner of a private folder could not enter its subfolders.
                boolean _ = ExportedAttributes.trySetOwner(folder, above.uid(), above.gid());
            }
        } else {
            ExportedAttributes.setMode(folder, permissions);
        }
    }
}
