package io.spillway.transfer.folder;

import java.io.IOException;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.UUID;

import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.object.ImportedAttributes;
import io.spillway.cluster.api.object.ObjectFilters;
import io.spillway.cluster.api.object.ObjectStat;

import static java.nio.charset.StandardCharsets.UTF_8;

/**
 * What an import keeps of a file beyond its {@link FileMetadata}, in a system attribute that clients cannot write.
 * {@code docs/internals/formats/file-attributes.md} describes the fields.
 *
 * @param xattrs the extended attributes, ACLs included, as {@link Xattrs} reads them
 */
public record FileAttributes(Map<String, String> fields, Map<String, String> xattrs) {
    /** Most files have nothing more to keep. */
    public static final FileAttributes PLAIN = new FileAttributes(Map.of(), Map.of());
    /** The extended attribute that holds the creation time of a file from an SMB server. */
    public static final String CREATION_TIME = "user.cifs.creationtime";

    /** Listings and packs hold the attributes of a thousand objects in memory. This fits 16 KiB of values. */
    public static final int MAX_ENCODED_CHARS = 24_000;
    private static final int SPECIAL_MODE_BITS = 07000;
    private static final String XATTR_PREFIX = "x:";
    private static final String MODE = "mode";
    private static final String SHOWN_MODE = "shown";
    private static final String OWNER = "owner";
    private static final String KEY = "key";
    private static final String INODE = "inode";
    private static final String LINKS = "links";
    private static final String SCOPE = "scope";
    private static final String SPARSE = "sparse";
    private static final String TOP = "top";
    private static final String OMITTED_ACLS = "omitted-acls";
    private static final String OMITTED_XATTRS = "omitted-xattrs";

    /**
     * Names an attribute of a file that an export of its object would not restore. Size and contents are not compared.
     *
     * @return empty if the object holds the file's mode, owner, modification time, ACLs, extended attributes and hard
     *     links
     */
    public static Optional<String> findUnkept(FileTree tree, String name, FileStatus status, ObjectStat object)
            throws IOException {
        FileAttributes attributes = of(status, tree.readAttributes(name, status), object.ref().key());
        return attributes.omitsAcls() || attributes.omitsXattrs()
                ? Optional.of("ACL, streams or extended attributes over 16 KiB")
                : attributes.findDifference(status, object);
    }

    static FileAttributes read(Path file, FileStatus status, ObjectKey key) throws IOException {
        return of(status, new Xattrs(file).readAll(status), key);
    }

    static FileAttributes of(FileStatus status, SortedMap<String, String> xattrs, ObjectKey key) {
        boolean folder = status.type() == FileStatus.FOLDER;
        boolean linked = !folder && status.links() > 1;
        if (xattrs.isEmpty() && !linked && (folder || (status.mode() & SPECIAL_MODE_BITS) == 0)) {
            return PLAIN;
        }
        Map<String, String> fields = new TreeMap<>(Map.of(MODE, Integer.toOctalString(status.mode()),
                SHOWN_MODE, Integer.toOctalString(FileAcls.narrow(status.mode(), xattrs)), OWNER,
                formatOwner(status.uid(), status.gid()), KEY, digest(key.value())));
        if (linked) {
            fields.put(INODE, Long.toUnsignedString(status.inode()));
            fields.put(LINKS, Integer.toString(status.links()));
        }
        // One of a file's ACLs may restrict another, so they are kept or omitted together.
        Map<String, String> kept = new TreeMap<>(xattrs);
        kept.keySet().removeIf(name -> !FileAcls.isAcl(name));
        int length = kept.entrySet().stream().mapToInt(acl -> encodeXattr(acl).length()).sum();
        if (length > MAX_ENCODED_CHARS) {
            kept.clear();
            length = 0;
            fields.put(OMITTED_ACLS, "");
        }
        for (var xattr : xattrs.entrySet().stream().filter(entry -> !FileAcls.isAcl(entry.getKey())).toList()) {
            int needed = encodeXattr(xattr).length();
            if (length + needed > MAX_ENCODED_CHARS) {
                fields.put(OMITTED_XATTRS, "");
            } else {
                length += needed;
                kept.put(xattr.getKey(), xattr.getValue());
            }
        }
        return new FileAttributes(fields, kept);
    }

    /** Returns empty for an object that a client wrote, or that an earlier release imported. */
    public static Optional<FileAttributes> storedIn(ObjectStat object) {
        return object.attributes().system(ImportedAttributes.NAME)
                .filter(_ -> object.attributes().system(ObjectFilters.MANIFEST).isEmpty())
                .map(text -> text.isEmpty() ? PLAIN : decode(text));
    }

    private static FileAttributes decode(String text) {
        Map<String, String> fields = new TreeMap<>();
        Map<String, String> xattrs = new TreeMap<>();
        for (String word : text.split(" ", -1)) {
            String[] pair = word.split("=", 2);
            if (word.startsWith(XATTR_PREFIX)) {
                xattrs.put(URLDecoder.decode(pair[0].substring(XATTR_PREFIX.length()), UTF_8), pair[1]);
            } else {
                fields.put(pair[0], pair[1]);
            }
        }
        // Format 26 stored the descriptor in the server's layout.
        xattrs.computeIfPresent(FileAcls.SMB, (_, descriptor) -> SecurityDescriptor.normalize(descriptor));
        return new FileAttributes(fields, xattrs);
    }

    /** @param prefix of the import, so that two imports of one share are not linked to each other */
    String encode(String prefix, TopFolder top, boolean sparse) {
        StringJoiner words = new StringJoiner(" ").add(TOP + "=" + top.encode());
        fields.forEach((name, value) -> words.add(name + "=" + value));
        if (fields.containsKey(INODE)) {
            words.add(SCOPE + "=" + digest(prefix));
        }
        if (sparse) {
            words.add(SPARSE + "=");
        }
        xattrs.entrySet().forEach(xattr -> words.add(encodeXattr(xattr)));
        return words.toString();
    }

    private static String encodeXattr(Map.Entry<String, String> xattr) {
        return XATTR_PREFIX + URLEncoder.encode(xattr.getKey(), UTF_8) + "=" + xattr.getValue();
    }

    /** Returns the status for the user metadata, whose readers know no ACLs. */
    FileStatus narrow(FileStatus file) {
        return new FileStatus(parseMode(SHOWN_MODE).orElse(file.mode()), file.uid(), file.gid(), file.size(),
                file.modified(), file.accessed(), file.changed());
    }

    /** Names the first attribute in which the object differs from the file that has these attributes. */
    Optional<String> findDifference(FileStatus file, ObjectStat object) {
        FileAttributes stored = storedIn(object).orElse(PLAIN);
        if (omitsAcls() != stored.omitsAcls() || !FileAcls.select(xattrs).equals(FileAcls.select(stored.xattrs))) {
            return Optional.of("ACL");
        }
        if (omitsXattrs() != stored.omitsXattrs() || !selectCompared().equals(stored.selectCompared())) {
            return Optional.of("extended attributes");
        }
        boolean linked = fields.containsKey(INODE) || stored.fields.containsKey(INODE);
        if (linked && !Long.toUnsignedString(file.inode()).equals(stored.fields.get(INODE))) {
            return Optional.of("hard links");
        }
        Map<String, String> metadata = object.attributes().metadata();
        boolean folder = file.type() == FileStatus.FOLDER;
        Optional<String> shown = FileMetadata.matchesFile(metadata, narrow(file))
                ? Optional.empty()
                : FileMetadata.read(metadata, folder).difference(narrow(file));
        boolean restorable = stored.mode().isEmpty()
                ? folder || (file.mode() & SPECIAL_MODE_BITS) == 0
                : stored.mode().get() == file.mode() && stored.wasImportedAs(object.ref().key())
                        && stored.agreesWith(FileMetadata.read(metadata, folder));
        return shown.or(() -> restorable ? Optional.empty() : Optional.of("mode"));
    }

    /** Samba derives a missing creation time from the other times, so that a read can change it. */
    private Map<String, String> selectCompared() {
        Map<String, String> compared = withoutAcls();
        compared.remove(CREATION_TIME);
        return compared;
    }

    /** Returns whether the metadata still has the mode and the owner that the import wrote. */
    public boolean agreesWith(FileMetadata metadata) {
        return parseMode(SHOWN_MODE).equals(metadata.mode())
                && formatOwner(metadata.uid().orElse(-1), metadata.gid().orElse(-1)).equals(fields.get(OWNER));
    }

    public boolean wasImportedAs(ObjectKey key) {
        return digest(key.value()).equals(fields.get(KEY));
    }

    /** Returns the file's own mode, which is safe only together with its ACLs. */
    public Optional<Integer> mode() {
        return parseMode(MODE);
    }

    public Map<String, String> withoutAcls() {
        Map<String, String> others = new TreeMap<>(xattrs);
        others.keySet().removeIf(FileAcls::isAcl);
        return others;
    }

    /** All names of a file have the same result. Other files may have it too, since inode numbers are reused. */
    public Optional<String> linkIdentity() {
        return Optional.ofNullable(fields.get(INODE)).map(inode -> fields.get(SCOPE) + "-" + inode);
    }

    /** Returns empty for an object that an earlier release imported. */
    public Optional<TopFolder> topFolder() {
        return Optional.ofNullable(fields.get(TOP)).map(TopFolder::decode);
    }

    public int links() {
        return Integer.parseInt(fields.getOrDefault(LINKS, "1"));
    }

    public boolean isSparse() {
        return fields.containsKey(SPARSE);
    }

    public boolean omitsAcls() {
        return fields.containsKey(OMITTED_ACLS);
    }

    public boolean omitsXattrs() {
        return fields.containsKey(OMITTED_XATTRS);
    }

    private Optional<Integer> parseMode(String field) {
        return Optional.ofNullable(fields.get(field)).map(octal -> Integer.parseInt(octal, 8));
    }

    private static String formatOwner(int uid, int gid) {
        return Integer.toUnsignedString(uid) + ":" + Integer.toUnsignedString(gid);
    }

    private static String digest(String text) {
        return UUID.nameUUIDFromBytes(text.getBytes(UTF_8)).toString();
    }
}
