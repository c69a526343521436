package io.spillway.transfer.folder;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * The permissions of an import's top folder. That folder has no object, yet it may be all that protects the files in it,
 * so each object of the import records it.
 *
 * @param depth the number of folders in the import's prefix
 * @param mode without the type
 */
public record TopFolder(int depth, int mode, int uid, int gid, Map<String, String> acls) {
    /** Earlier releases recorded no top folder, so it counts as private. */
    public static final TopFolder UNKNOWN = new TopFolder(0, 0700, -1, -1, Map.of());
    /** The bits that let the group and the others list and enter a folder. */
    public static final int READ_AND_SEARCH = 0055;
    /** Every object repeats the ACLs. Larger ones are replaced by a mode that grants no more. */
    private static final int MAX_ACL_CHARS = 2000;

    public static int depthOf(String prefix) {
        return (int) prefix.chars().filter(character -> character == '/').count();
    }

    public static TopFolder read(Path folder, int depth) throws IOException {
        FileStatus status = FileStatus.read(folder);
        return new TopFolder(depth, status.mode() & 07777, status.uid(), status.gid(),
                FileAcls.select(new Xattrs(folder).readAll()));
    }

    boolean hasOversizedAcls() {
        return acls.values().stream().mapToInt(String::length).sum() > MAX_ACL_CHARS;
    }

    TopFolder withoutOversizedAcls() {
        return hasOversizedAcls() ? new TopFolder(depth, FileAcls.narrow(mode, acls), uid, gid, Map.of()) : this;
    }

    String encode() {
        return depth + "," + Integer.toOctalString(mode) + "," + Integer.toUnsignedString(uid) + ","
                + Integer.toUnsignedString(gid) + acls.entrySet().stream()
                        .map(acl -> "," + acl.getKey() + "," + acl.getValue()).collect(Collectors.joining());
    }

    static TopFolder decode(String text) {
        String[] words = text.split(",", -1);
        Map<String, String> acls = new TreeMap<>();
        for (int i = 4; i < words.length; i += 2) {
            acls.put(words[i], words[i + 1]);
        }
        return new TopFolder(Integer.parseInt(words[0]), Integer.parseInt(words[1], 8),
                Integer.parseUnsignedInt(words[2]), Integer.parseUnsignedInt(words[3]), acls);
    }

    /** Returns whether every user may list and enter this folder. */
    public boolean isPublic() {
        return (FileAcls.narrow(mode, acls) & READ_AND_SEARCH) == READ_AND_SEARCH;
    }

    /** Returns the group's and others' bits that another folder may have without admitting more users than this one. */
    public int bitsAllowedIn(TopFolder other) {
        if (gid == other.gid && acls.equals(other.acls)) {
            return mode & 077;
        }
        int narrow = FileAcls.narrow(mode, acls);
        // With an ACL, the group's bits also apply to the users that it names.
        return gid == other.gid && other.acls.isEmpty() ? narrow & 077 : (narrow & (narrow >> 3) & 7) * 011;
    }

    /** Returns whether this folder has an ACL that a change of its mode does not restrict. */
    public boolean hasNonPosixAcl() {
        return !Set.of(FileAcls.POSIX, FileAcls.POSIX_DEFAULT).containsAll(acls.keySet());
    }

    /** Returns whether this folder admits a user, other than its owner, whom the other folder keeps out. */
    public boolean admitsMoreThan(TopFolder other) {
        return hasNonPosixAcl() && !acls.equals(other.acls)
                ? !other.isPublic()
                : (mode & READ_AND_SEARCH & ~other.bitsAllowedIn(this)) != 0;
    }

    /** Returns whether an export with this record would admit users who have since been shut out of the folder. */
    boolean isOutdatedBy(TopFolder now) {
        return admitsMoreThan(now) || (uid != now.uid && !now.isPublic());
    }
}
