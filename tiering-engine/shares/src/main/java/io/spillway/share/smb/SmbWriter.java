package io.spillway.share.smb;

import java.io.Closeable;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Predicate;

import com.hierynomus.msdtyp.AccessMask;
import com.hierynomus.mssmb2.SMB2CreateDisposition;
import com.hierynomus.mssmb2.SMB2CreateOptions;
import com.hierynomus.mssmb2.SMB2ShareAccess;
import io.spillway.share.smb.SmbAttributes.Loss;
import io.spillway.share.smb.SmbTree.Opened;
import io.spillway.transfer.ShareNames;
import io.spillway.transfer.folder.FileAcls;
import io.spillway.transfer.folder.FileStatus;
import io.spillway.transfer.folder.FileTree;
import io.spillway.transfer.folder.SecurityDescriptor;
import io.spillway.transfer.folder.SourceFile;
import org.jspecify.annotations.Nullable;

import static com.hierynomus.mssmb2.SMB2CreateOptions.FILE_DIRECTORY_FILE;
import static com.hierynomus.mssmb2.SMB2CreateOptions.FILE_NON_DIRECTORY_FILE;

/** Changes the files of an {@link SmbTree}. No method replaces an existing file. Thread-safe. */
public final class SmbWriter {
    private static final Set<SMB2ShareAccess> EXCLUSIVE = Set.of();
    private static final Set<AccessMask> MOVE = Set.of(AccessMask.DELETE, AccessMask.FILE_READ_ATTRIBUTES,
            AccessMask.FILE_WRITE_ATTRIBUTES);
    private static final Set<AccessMask> CHANGE_ACL = Set.of(AccessMask.FILE_READ_ATTRIBUTES, AccessMask.READ_CONTROL,
            AccessMask.WRITE_DAC);
    private static final Set<AccessMask> REPAIR = Set.of(AccessMask.FILE_READ_ATTRIBUTES, AccessMask.FILE_READ_DATA,
            AccessMask.FILE_WRITE_ATTRIBUTES, AccessMask.READ_CONTROL, AccessMask.WRITE_DAC, AccessMask.WRITE_OWNER);
    /** The creator of an entry gets any access that it asks for, whatever ACL the entry inherits or is given. */
    private static final Set<AccessMask> CREATE = Set.of(AccessMask.GENERIC_ALL, AccessMask.DELETE);
    /** A recycle bin may ignore very small files. */
    private static final int PROBE_BYTES = 4096;
    private static final int MAX_BIN_FOLDERS = 5000;
    /** This is S-1-22-1-0, as which Samba shows the user root. */
    private static final String UNIX_ROOT = "01020000000000160100000000000000";
    /** An even second, which every file system can store. */
    private static final Instant OLD_TIME = Instant.parse("2001-02-03T04:05:06Z");

    private final SmbTree tree;
    private volatile @Nullable String ownSid;

    SmbWriter(SmbTree tree) {
        this.tree = tree;
    }

    private static String folderOf(String name) {
        return name.substring(0, name.lastIndexOf('/') + 1);
    }

    /** The name has no leading dot, for which Samba would give the file the hidden flag. */
    private static String temporaryName(String name, UUID id) {
        return folderOf(name) + ShareNames.DRAFT_PREFIX + id;
    }

    /** Returns whether any SMB client has the file open, even if only for reading. */
    public boolean isOpen(String name) throws IOException {
        try {
            new SmbHandle(tree.connection(), tree.pathOf(name), Set.of(AccessMask.FILE_READ_DATA), EXCLUSIVE,
                    SMB2CreateDisposition.FILE_OPEN).close();
            return false;
        } catch (FileTree.InUseException _) {
            return true;
        }
    }

    /** Returns the owner's SID, in a form that only serves comparisons and {@link #createPrivateFile}. */
    public String readOwner(String name) throws IOException {
        return readSecurity(name).owner();
    }

    private SecurityDescriptor readSecurity(String name) throws IOException {
        try (Opened opened = tree.open(name, Set.of(AccessMask.FILE_READ_ATTRIBUTES, AccessMask.READ_CONTROL),
                SMB2ShareAccess.ALL)) {
            return opened.handle().readSecurity();
        }
    }

    public long readFreeBytes() throws IOException {
        try (Opened root = tree.open("", Set.of(AccessMask.FILE_READ_ATTRIBUTES), SMB2ShareAccess.ALL)) {
            return root.handle().readFreeBytes();
        }
    }

    /** Creates a folder that inherits its ACL. */
    public void createFolder(String name) throws IOException {
        tree.open(name, Set.of(AccessMask.FILE_READ_ATTRIBUTES), SMB2ShareAccess.ALL, SMB2CreateDisposition.FILE_CREATE,
                FILE_DIRECTORY_FILE).close();
    }

    /** Creates a folder if it is missing, and returns whether it belongs to this account and admits no other user. */
    public boolean createPrivateFolder(String name) throws IOException {
        SecurityDescriptor security;
        try {
            security = readSecurity(name);
        } catch (NoSuchFileException _) {
            String own = findOwnSid();
            createFolder(name);
            if (!readOwner(name).equals(own)) {
                setOwner(name, own);
            }
            security = readSecurity(name);
        }
        if (!security.owner().equals(findOwnSid())) {
            return false;
        }
        if (security.admitsOnlyItsOwner()) {
            return true;
        }
        // The folder is new, or a crash came before this step. Anything in it may have been planted by a user.
        if (!tree.isEmpty(name)) {
            return false;
        }
        try (Opened folder = tree.open(name, CHANGE_ACL, SMB2ShareAccess.ALL)) {
            folder.handle().setSecurity(SecurityDescriptor.privateFolderOf(security.owner()));
        }
        return readSecurity(name).admitsOnlyItsOwner() && tree.isEmpty(name);
    }

    /** A server may map the account to another user, whom only a new file reveals. */
    private String findOwnSid() throws IOException {
        String sid = ownSid;
        if (sid == null) {
            sid = findOwnerOfNewFile("");
            if (!sid.equals(UNIX_ROOT) && sid.equals(readOwner(""))) {
                sid = findOwnerBelowRootsFolder().orElse(sid);
            }
            ownSid = sid;
        }
        return sid;
    }

    private String findOwnerOfNewFile(String folder) throws IOException {
        try (Opened probe = tree.open(temporaryName(folder, UUID.randomUUID()), CREATE, EXCLUSIVE,
                SMB2CreateDisposition.FILE_CREATE, SMB2CreateOptions.FILE_DELETE_ON_CLOSE)) {
            return probe.handle().readSecurity().owner();
        }
    }

    /**
     * With {@code inherit owner}, Samba gives each new file to the owner of its folder, who may be an ordinary user. The
     * service then takes the place of root. The result is empty if the account cannot give a folder away.
     */
    private Optional<String> findOwnerBelowRootsFolder() throws IOException {
        String folder = temporaryName("", UUID.randomUUID());
        createFolder(folder);
        try {
            setOwner(folder, UNIX_ROOT);
            return Optional.of(findOwnerOfNewFile(folder + "/"));
        } catch (FileSystemException _) {
            return Optional.empty();
        } finally {
            delete(folder);
        }
    }

    private void setOwner(String name, String owner) throws IOException {
        try (Opened entry = tree.open(name, REPAIR, SMB2ShareAccess.ALL)) {
            entry.handle().setSecurity(entry.handle().readSecurity().ownedBy(owner));
        }
    }

    /** Creates an empty file that belongs to this owner, and admits nobody else. */
    public void createPrivateFile(String name, String owner) throws IOException {
        try (Draft draft = new Draft(name, temporaryName(name, UUID.randomUUID()), FILE_NON_DIRECTORY_FILE)) {
            // A share may give each new file the owner of its folder.
            if (!draft.handle.readSecurity().owner().equals(owner)) {
                draft.handle.setSecurity(SecurityDescriptor.privateFileOf(owner).ownedBy(owner));
            }
            draft.rename();
        }
    }

    /** Lets those users read a file who may list its folder, and lets only its owner change it. */
    public void admitReadersOfFolder(String name, FileStatus checked) throws IOException {
        SecurityDescriptor folder = readSecurity(folderOf(name));
        try (Opened file = openChecked(name, checked, CHANGE_ACL, SMB2ShareAccess.ALL)) {
            file.handle().setSecurity(folder.toReadersOfFile(file.handle().readSecurity().owner()));
        }
    }

    /** Returns a test of a file's attributes: whether all who may list this folder saw the file's name there. */
    public Predicate<Map<String, String>> newVisibilityTest(String folder) throws IOException {
        if (!tree.connection().hidesUnreadableFiles()) {
            return _ -> true;
        }
        SecurityDescriptor listers = readSecurity(folder);
        return attributes -> {
            try {
                String stored = attributes.get(FileAcls.SMB);
                return stored != null && SecurityDescriptor.parse(stored).admitsListersOf(listers);
            } catch (IOException _) {
                return false;
            }
        };
    }

    /** Appends bytes durably. */
    public void append(String name, FileStatus checked, byte[] bytes) throws IOException {
        try (Opened file = openChecked(name, checked,
                Set.of(AccessMask.FILE_READ_ATTRIBUTES, AccessMask.FILE_WRITE_DATA), SMB2ShareAccess.ALL)) {
            file.handle().write(checked.size(), bytes, bytes.length);
            file.handle().flush();
        }
    }

    private Opened openChecked(String name, FileStatus checked, Set<AccessMask> access, Set<SMB2ShareAccess> sharing)
            throws IOException {
        Opened opened = tree.open(name, access, sharing);
        FileStatus now = opened.details().toStatus();
        if (now.inode() != checked.inode() || now.links() != checked.links() || !checked.isUnchanged(now)) {
            opened.close();
            throw new SourceFile.Changed();
        }
        return opened;
    }

    /** Moves a file while no other client has it open, and only if it is still the one that was checked. */
    public void moveIfUnused(String name, FileStatus checked, String destination) throws IOException {
        try (Opened file = openChecked(name, checked, MOVE, EXCLUSIVE)) {
            file.handle().rename(tree.pathOf(destination), file.details().flags());
        }
    }

    public void move(String name, String destination) throws IOException {
        try (Opened file = tree.open(name, MOVE, SMB2ShareAccess.ALL)) {
            file.handle().rename(tree.pathOf(destination), file.details().flags());
        }
    }

    /** Deletes a file while no other client has it open, and only if it is still the one that was checked. */
    public void deleteIfUnused(String name, FileStatus checked) throws IOException {
        try (Opened file = openChecked(name, checked, MOVE, EXCLUSIVE)) {
            file.handle().deleteOnClose();
        }
    }

    /** Deletes a file or an empty folder, and accepts that it is missing. */
    public void delete(String name) throws IOException {
        try (Opened entry = tree.open(name, MOVE, EXCLUSIVE)) {
            entry.handle().deleteOnClose();
        } catch (NoSuchFileException _) {
            // It is already gone.
        }
    }

    /** Sets two times of an entry. The empty value leaves a time as it is. */
    public void setTimes(String name, Optional<Instant> accessed, Optional<Instant> modified) throws IOException {
        try (Opened entry = tree.open(name, Set.of(AccessMask.FILE_READ_ATTRIBUTES, AccessMask.FILE_WRITE_ATTRIBUTES),
                SMB2ShareAccess.ALL)) {
            entry.handle().setTimesAndFlags(0, accessed.map(SmbHandle::toTicks).orElse(0L),
                    modified.map(SmbHandle::toTicks).orElse(0L), 0, 0);
        }
    }

    /** Sets the owner, ACL, times and flags of a file that still belongs to this account, and has not changed. */
    public void restoreIfOwn(String name, FileStatus checked, Map<String, String> attributes, Instant accessed,
            Instant modified) throws IOException {
        try (Opened file = openChecked(name, checked, REPAIR, EXCLUSIVE)) {
            if (checked.links() == 1 && file.handle().readSecurity().owner().equals(findOwnSid())) {
                SmbAttributes.writeSecurityAndTimes(file.handle(), attributes, accessed, modified);
            }
        }
    }

    /** Makes the names in a folder durable, on a server that can flush a folder. */
    public void sync(String folder) throws IOException {
        try (Opened opened = tree.open(folder, Set.of(AccessMask.FILE_READ_ATTRIBUTES, AccessMask.FILE_ADD_FILE),
                SMB2ShareAccess.ALL)) {
            opened.handle().flush();
        } catch (AccessDeniedException | SmbConnection.UnsupportedException _) {
            // The server's journal decides when the names are durable.
        }
    }

    /** Gives a file of its own in this folder the attributes, and returns what the server has not kept. */
    public Set<Loss> probe(String folder, Map<String, String> attributes) throws IOException {
        try (Draft draft = new Draft(folder, temporaryName(folder + "/", UUID.randomUUID()), FILE_NON_DIRECTORY_FILE)) {
            draft.restore(attributes, OLD_TIME, OLD_TIME);
            SmbHandle.Details details = draft.handle.readDetails();
            Set<Loss> lost = SmbAttributes.findLosses(attributes,
                    SmbAttributes.read(tree.connection(), draft.handle, details));
            if (!details.toStatus().modified().equals(OLD_TIME)) {
                lost.add(Loss.MODIFICATION_TIME);
            }
            return lost;
        }
    }

    /** Deletes a file of its own in this folder, and returns the recycle bin in which the server has kept it. */
    public Optional<String> findRecycleBin(String folder) throws IOException {
        String segment = temporaryName("", UUID.randomUUID());
        try (Opened probe = tree.open(folder + segment, CREATE, EXCLUSIVE, SMB2CreateDisposition.FILE_CREATE)) {
            probe.handle().write(0, new byte[PROBE_BYTES], PROBE_BYTES);
        }
        delete(folder + segment);
        SmbTree top = tree.wholeShare();
        String formerPath = tree.pathOf(folder + segment).replace('\\', '/');
        List<String> bins = new ArrayList<>();
        top.list("", name -> !ShareNames.isSnapshotOrRecycleBin(name) || bins.add(name + "/"));
        for (String bin : bins) {
            // A bin often has a folder for each user.
            List<String> places = new ArrayList<>(List.of(bin));
            try {
                top.list(bin, name -> places.add(bin + name + "/") && places.size() < MAX_BIN_FOLDERS);
            } catch (FileSystemException _) {
                // This is a file, or the account may not list it.
            }
            if (places.stream().anyMatch(place -> top.exists(place + segment) || top.exists(place + formerPath))) {
                return Optional.of(bin);
            }
        }
        return Optional.empty();
    }

    /**
     * Starts a file, or a folder if the name ends in a slash. The temporary name depends only on the name, so that a
     * resumed job removes what a crash left. While another job holds that name, this one gets an
     * {@link FileTree.InUseException}.
     */
    public Draft begin(String name) throws IOException {
        String plain = name.endsWith("/") ? name.substring(0, name.length() - 1) : name;
        String temporary = temporaryName(plain, UUID.nameUUIDFromBytes(plain.getBytes(StandardCharsets.UTF_8)));
        SMB2CreateOptions type = name.endsWith("/") ? FILE_DIRECTORY_FILE : FILE_NON_DIRECTORY_FILE;
        try {
            return new Draft(plain, temporary, type);
        } catch (FileSystemException _) {
            // A leftover of the other type causes no plain collision. Any other cause fails again.
            delete(temporary);
            return new Draft(plain, temporary, type);
        }
    }

    /** A new entry that is private, and has a temporary name, until it is complete. Closing it earlier deletes it. */
    public final class Draft implements Closeable {
        private final String name;
        private final SmbHandle handle;
        private long size;
        private boolean published;

        private Draft(String name, String temporary, SMB2CreateOptions type) throws IOException {
            this.name = name;
            handle = tree.open(temporary, CREATE, EXCLUSIVE, SMB2CreateDisposition.FILE_CREATE, type).handle();
            try {
                String owner = handle.readSecurity().owner();
                handle.setSecurity(type == FILE_DIRECTORY_FILE
                        ? SecurityDescriptor.privateFolderOf(owner)
                        : SecurityDescriptor.privateFileOf(owner));
            } catch (IOException e) {
                close();
                throw e;
            }
        }

        public void append(byte[] bytes, int length) throws IOException {
            handle.write(size, bytes, length);
            size += length;
        }

        /** Sets the attributes that the server accepts, and then gives the entry its name. */
        public void publish(Map<String, String> attributes, Instant accessed, Instant modified) throws IOException {
            restore(attributes, accessed, modified);
            rename();
        }

        private void restore(Map<String, String> attributes, Instant accessed, Instant modified) throws IOException {
            SmbAttributes.writeStreams(tree.connection(), handle, attributes);
            if (size > 0) {
                // A flush may update the modification time, so the times are set after it.
                handle.flush();
            }
            SmbAttributes.writeSecurityAndTimes(handle, attributes, accessed, modified);
        }

        private void rename() throws IOException {
            int flags = handle.readDetails().flags();
            handle.rename(tree.pathOf(name), flags);
            published = true;
        }

        @Override
        public void close() throws IOException {
            try (handle) {
                if (!published) {
                    handle.deleteOnClose();
                }
            }
        }
    }
}
