package io.spillway.transfer.export;

import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;

import io.spillway.cluster.api.object.ObjectStat;
import io.spillway.transfer.Finding.Kind;
import io.spillway.transfer.folder.FileAcls;
import io.spillway.transfer.folder.FileAttributes;
import io.spillway.transfer.folder.FileMetadata;
import io.spillway.transfer.folder.FileStatus;
import io.spillway.transfer.folder.Posix;
import io.spillway.transfer.folder.StoredAttributes;
import io.spillway.transfer.folder.TopFolder;
import io.spillway.transfer.folder.Xattrs;

/**
 * The owner, mode, ACLs and extended attributes of an exported file. Clients write keys and user metadata, so imported
 * ACLs apply only while the mode and the owner are unchanged, and privileges only under the imported key as well.
 */
final class ExportedAttributes {
    private static final int PERMISSION_BITS = 0777;
    private static final int READ_BY_OTHERS = 04;

    private final FileMetadata metadata;
    private final int type;
    private final FileAttributes imported;
    /** Whether the import recorded all ACLs, or their absence, so that any other ACL is a difference. */
    private final boolean knowsAcls;
    private final boolean fromEarlierRelease;
    private final boolean fromImport;
    private final Optional<TopFolder> topFolder;
    private final boolean trusted;
    /** This mode is safe without ACLs. */
    private final int narrowMode;
    private final int fullMode;
    private final Map<String, String> acls = new TreeMap<>();
    private final Map<String, String> xattrs;

    ExportedAttributes(ObjectStat object, FileMetadata metadata, int type, int rootPermissions) {
        this.metadata = metadata;
        this.type = type;
        Map<String, String> userMetadata = object.attributes().metadata();
        Optional<FileAttributes> stored = FileAttributes.storedIn(object);
        imported = stored.orElse(FileAttributes.PLAIN);
        // Only imports and the mount write the mode under both names, and the mount adds the id of its write.
        fromEarlierRelease = stored.isEmpty() && userMetadata.containsKey("mode")
                && userMetadata.containsKey("file-permissions") && !userMetadata.containsKey("write-id");
        fromImport = stored.isPresent() || fromEarlierRelease;
        topFolder = fromImport ? Optional.of(imported.topFolder().orElse(TopFolder.UNKNOWN)) : Optional.empty();
        knowsAcls = stored.isPresent() && !imported.omitsAcls();
        boolean unchanged = imported.mode().filter(mode -> (mode & FileStatus.TYPE) == type).isPresent()
                && imported.agreesWith(metadata);
        trusted = unchanged && imported.wasImportedAs(object.ref().key());
        int fallback = (stored.isPresent() ? 0700 : rootPermissions) & (type == FileStatus.FOLDER ? 0777 : 0666);
        int allowedBits = type == FileStatus.FOLDER || trusted ? 07777 : PERMISSION_BITS;
        narrowMode = metadata.mode().orElse(fallback) & allowedBits;
        fullMode = imported.mode().filter(_ -> unchanged && knowsAcls).orElse(narrowMode) & allowedBits;
        if (unchanged) {
            acls.putAll(imported.xattrs());
            acls.keySet().removeIf(name -> !FileAcls.isAcl(name));
        }
        xattrs = imported.withoutAcls();
        StoredAttributes.read(userMetadata).forEach((name, value) -> {
            if (isUserXattr(name) || !xattrs.containsKey(name)) {
                xattrs.put(name, Base64.getEncoder().encodeToString(value));
            }
        });
    }

    private static boolean isUserXattr(String name) {
        return name.startsWith(StoredAttributes.NAMESPACE);
    }

    private boolean isTrustedXattr(String name) {
        return trusted && !isUserXattr(name) && !FileAcls.isAcl(name) && imported.xattrs().containsKey(name);
    }

    boolean isFromImport() {
        return fromImport;
    }

    /** Returns empty for an object that a client wrote. */
    Optional<TopFolder> topFolder() {
        return topFolder;
    }

    boolean isSparse() {
        return imported.isSparse();
    }

    Optional<String> linkIdentity() {
        return imported.linkIdentity().filter(_ -> trusted);
    }

    /** Returns a warning if an ACL that was not recorded may have restricted what the mode grants. */
    Optional<String> findUnknownAcl() {
        return Optional.of("an earlier release imported it; if it had an ACL, check who can read the copy")
                .filter(_ -> fromEarlierRelease && type != FileStatus.LINK && (narrowMode & 077) != 0);
    }

    /**
     * Applies what the file system accepts, in an order that never grants more than the source did.
     *
     * @param file the handle of a file or folder, or the path of a symbolic link
     * @param isNew whether any ACL that the file has was inherited from its folder
     * @return whether the owner could be set
     */
    boolean apply(Path file, boolean isNew) throws IOException {
        if (!isNew && !acls.isEmpty() && isComplete(file)) {
            // Replacing the ACL of a folder would lock its users out for a moment.
            return true;
        }
        int gid = metadata.gid().orElse(-1);
        // A change of owner clears setuid, setgid and capabilities, so they come last.
        int earlyBits = type == FileStatus.FOLDER ? 07777 : PERMISSION_BITS;
        int mode = narrowMode;
        // Only root may give a file away, but its owner may choose among their groups.
        boolean hasGroup = trySetOwner(file, -1, gid);
        if (type != FileStatus.LINK) {
            setXattrs(file, ExportedAttributes::isUserXattr);
            Optional<String> descriptor = knowsAcls || (isNew && fromImport) ? removeAcls(file) : Optional.empty();
            mode = hasGroup ? mode : narrowForOtherGroup(mode);
            setMode(file, mode & earlyBits);
            if (hasGroup && !acls.isEmpty() && tryApplyAcls(file, fullMode & earlyBits, mode & earlyBits)) {
                mode = fullMode;
            } else if (descriptor.isPresent() && isRestricted()) {
                // An SMB mount may ignore the mode.
                new Xattrs(file).set(FileAcls.SMB, FileAcls.toSmbOwnerOnly(descriptor.get()));
            }
        }
        if (!trySetOwner(file, metadata.uid().orElse(-1), -1) || !hasGroup) {
            return false;
        }
        if (type == FileStatus.FILE && mode != (mode & earlyBits)) {
            setMode(file, narrowMode);
            boolean _ = tryApplyAcls(file, fullMode, narrowMode);
        }
        setXattrs(file, this::isTrustedXattr);
        return true;
    }

    /** The permissions of the file's own group must not pass to the group that the copy has instead. */
    private int narrowForOtherGroup(int mode) {
        int common = FileAcls.select(acls).isEmpty() ? mode & (mode >> 3) & 7 : 0;
        return fromImport ? (mode & ~077) | (common << 3) | common : mode;
    }

    /** Returns whether a file has an ACL that the object lacks. */
    boolean hasOtherAcl(Path file, FileStatus status) throws IOException {
        return hasOtherAcl(FileAcls.select(readXattrs(file, status)));
    }

    /** Every file on an SMB server has a descriptor, which counts only if one is stored. */
    private boolean hasOtherAcl(Map<String, String> present) {
        return knowsAcls && !present.equals(FileAcls.select(acls))
                && present.keySet().stream().anyMatch(name -> !name.equals(FileAcls.SMB) || acls.containsKey(name));
    }

    private boolean isRestricted() {
        return (narrowMode & READ_BY_OTHERS) == 0 || !FileAcls.select(imported.xattrs()).isEmpty();
    }

    private boolean isComplete(Path file) throws IOException {
        FileStatus status = FileStatus.read(file);
        return hasOwner(status) && findDifference(file, status).isEmpty() && findOmissions(file, status).isEmpty();
    }

    private boolean tryApplyAcls(Path file, int mode, int fallbackMode) throws IOException {
        // Most ACLs set the mode themselves, and a later chmod may rewrite an NFSv4 ACL.
        boolean applied = trySetAcls(file);
        if (applied && (FileStatus.read(file).mode() & 07777) != mode) {
            setMode(file, mode);
            applied = trySetAcls(file);
        }
        if (!applied) {
            removeAcls(file);
            setMode(file, fallbackMode);
        }
        return applied;
    }

    private boolean trySetAcls(Path file) {
        return acls.entrySet().stream()
                .allMatch(acl -> (acl.getKey().equals(FileAcls.SMB)
                        && trySet(file, FileAcls.SMB_WITH_OWNER, acl.getValue()))
                        || trySet(file, acl.getKey(), acl.getValue()));
    }

    /** Leaves a file that had ACLs to its owner alone. Returns its SMB descriptor, which cannot be removed. */
    static Optional<String> removeAcls(Path file) throws IOException {
        var xattrs = new Xattrs(file);
        Map<String, String> present = FileAcls.select(xattrs.readAll());
        for (String name : present.keySet()) {
            if (name.startsWith("system.nfs4_")) {
                xattrs.set(FileAcls.NFS4, FileAcls.NFS4_OWNER_ONLY);
            } else if (!name.equals(FileAcls.SMB)) {
                setMode(file, 0700);
                xattrs.remove(name);
            }
        }
        return Optional.ofNullable(present.get(FileAcls.SMB));
    }

    static void restrictToOwner(Path folder) throws IOException {
        Optional<String> descriptor = removeAcls(folder);
        setMode(folder, 0700);
        if (descriptor.isPresent()) {
            new Xattrs(folder).set(FileAcls.SMB, FileAcls.toSmbOwnerOnly(descriptor.get()));
        }
    }

    /** Gives a new, empty folder the owner, mode and ACLs of a top folder, or fewer permissions where it cannot. */
    static void applyTopFolder(Path folder, TopFolder top) throws IOException {
        boolean hasGroup = trySetOwner(folder, -1, top.gid());
        var _ = removeAcls(folder);
        // The export has to fill the folder, so its owner always has full access.
        int ownerOnly = (top.mode() & ~077) | 0700;
        setMode(folder, ownerOnly | top.bitsAllowedIn(TopFolder.read(folder, 0)));
        if (hasGroup && !top.acls().entrySet().stream().allMatch(acl -> trySet(folder, acl.getKey(), acl.getValue()))) {
            restrictToOwner(folder);
        }
        boolean _ = trySetOwner(folder, top.uid(), -1);
    }

    private void setXattrs(Path file, Predicate<String> selected) {
        xattrs.forEach((name, value) -> {
            // The comparison reports what is missing.
            boolean _ = selected.test(name) && trySet(file, name, value);
        });
    }

    private static boolean trySet(Path file, String name, String value) {
        try {
            new Xattrs(file).set(name, value);
            return true;
        } catch (IOException _) {
            return false;
        }
    }

    static void setMode(Path handle, int mode) throws IOException {
        Files.setAttribute(handle, "unix:mode", mode);
    }

    static boolean trySetOwner(Path file, int uid, int gid) throws IOException {
        try {
            if (uid != -1 || gid != -1) {
                Posix.setOwner(file, uid, gid);
            }
            return true;
        } catch (FileSystemException _) {
            return false;
        }
    }

    private Map<String, String> readXattrs(Path file, FileStatus status) throws IOException {
        return knowsAcls || !xattrs.isEmpty() ? new Xattrs(file).readAll(status) : Map.of();
    }

    /** Names an attribute that is wrong. Those that a destination may be unable to hold are omissions instead. */
    Optional<String> findDifference(Path file, FileStatus status) throws IOException {
        Map<String, String> present = readXattrs(file, status);
        Map<String, String> presentAcls = FileAcls.select(present);
        boolean hasAcls = presentAcls.equals(FileAcls.select(acls));
        if (hasOtherAcl(presentAcls)) {
            return Optional.of("ACL");
        }
        if (xattrs.entrySet().stream().anyMatch(xattr -> (isUserXattr(xattr.getKey()) || isTrustedXattr(xattr.getKey()))
                && !present.getOrDefault(xattr.getKey(), xattr.getValue()).equals(xattr.getValue()))) {
            return Optional.of("extended attributes");
        }
        int expected = hasAcls ? fullMode : narrowMode;
        if ((!hasAcls || FileAcls.select(acls).isEmpty()) && metadata.gid().orElse(status.gid()) != status.gid()) {
            expected = narrowForOtherGroup(expected);
        }
        int compared = trusted && hasOwner(status) ? 07777 : PERMISSION_BITS;
        return type == FileStatus.LINK || metadata.mode().isEmpty() || ((status.mode() ^ expected) & compared) == 0
                ? Optional.empty()
                : Optional.of("mode");
    }

    boolean tryGiveToOwner(Path other) throws IOException {
        return trySetOwner(other, metadata.uid().orElse(-1), metadata.gid().orElse(-1));
    }

    boolean hasOwner(FileStatus status) {
        return metadata.uid().orElse(status.uid()) == status.uid()
                && metadata.gid().orElse(status.gid()) == status.gid();
    }

    /** Returns the detail of each finding about what a file without a {@link #findDifference difference} lacks. */
    Map<Kind, String> findOmissions(Path file, FileStatus status) throws IOException {
        boolean hadAny = imported.omitsAcls() || !imported.xattrs().isEmpty() || !xattrs.isEmpty();
        Map<String, String> present = hadAny || status.mayBeOnSmb() ? readXattrs(file, status) : Map.of();
        Map<Kind, String> omissions = new EnumMap<>(Kind.class);
        if (imported.omitsAcls()
                || (knowsAcls && !FileAcls.select(imported.xattrs()).equals(FileAcls.select(present)))) {
            omissions.put(Kind.ACL,
                    !FileAcls.select(present).isEmpty()
                            ? "it has another ACL than its source; check who can use it"
                            : "it has only the mode %o".formatted(status.mode() & 07777));
        }
        List<String> missing = new ArrayList<>(xattrs.keySet());
        missing.removeAll(present.keySet());
        if (imported.omitsXattrs()) {
            missing.add("those beyond 16 KiB");
        }
        if (!missing.isEmpty()) {
            omissions.put(Kind.EXTENDED_ATTRIBUTES, String.join(", ", missing));
        }
        if (status.links() < imported.links()) {
            omissions.put(Kind.HARD_LINK, "it has " + status.links() + " of " + imported.links() + " names");
        }
        return omissions;
    }
}
