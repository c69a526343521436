package io.spillway.share.free;

import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import io.spillway.share.server.Share;
import io.spillway.transfer.folder.FileNames;
import io.spillway.transfer.folder.FileTree;

/**
 * Finds the files that a program treats as one document together with others: a repository, a package, a sidecar. They
 * all stay, because the old parts of a document in use look cold. An instance serves one pass on one thread.
 */
final class Documents {
    /** These are the packages of macOS, and the data sets and backups that are named like them. */
    private static final Pattern PACKAGE = Pattern.compile("""
            (?ix) \\.(git|svn|hg|bzr|AppleDouble) | @eaDir | .+\\.(git | app|bundle|framework|plugin|kext|m?pkg
            | photoslibrary|photolibrary|aplibrary|fcpbundle|imovielibrary|musiclibrary|tvlibrary|logicx|band
            | pages|numbers|key|rtfd|scriv|graffle|dtBase2|mbox|abbu|xcodeproj|xcworkspace|lrdata|lrlibrary|cocatalog
            | sparsebundle|backupbundle|vmwarevm|pvm|utm|gdb|zarr|hbk)""");
    /** A folder that has all the entries of one of these lists is one document. The rarest name comes first. */
    private static final List<Kind> MARKERS = List.of(new Kind("Git working tree", ".git"),
            new Kind("Subversion working copy", ".svn"), new Kind("Mercurial working copy", ".hg"),
            new Kind("Git repository", "HEAD", "objects", "refs"),
            new Kind("Subversion repository", "hooks", "format", "db"),
            new Kind("restic repository", "snapshots", "keys", "config"),
            new Kind("Kopia repository", "kopia.repository.f"), new Kind("Maildir", "cur", "new", "tmp"),
            new Kind("PostgreSQL cluster", "PG_VERSION"), new Kind("LevelDB or RocksDB database", "CURRENT", "LOCK"),
            new Kind("Delta Lake table", "_delta_log"));
    /** A file whose name matches stays if one of the partners, in which $1 stands for the first group, is beside it. */
    private static final List<Companion> COMPANIONS = List.of(
            // A sidecar cannot follow its file back from the quarantine once it is deleted, so it never leaves.
            new Companion("(\\._.+|.+\\.(xmp|aae|pp3|dop)|.+\\.(db|sqlite3?)-(wal|shm|journal))", "$1"),
            new Companion("(.+\\.(db|sqlite3?))", "$1-wal", "$1-journal"),
            new Companion("(.+)\\.(shp|shx|dbf|prj|cpg|sbn|sbx|qix)", "$1.shp", "$1.SHP"),
            new Companion("(.+)\\.(bin|cue)", "$1.cue", "$1.CUE"),
            new Companion("(.+)-(flat|delta|sesparse|[sf]\\d{3})\\.vmdk", "$1.vmdk"),
            new Companion("(.+)\\.vmdk", "$1-flat.vmdk", "$1-delta.vmdk", "$1-sesparse.vmdk", "$1-s001.vmdk",
                    "$1-f001.vmdk"),
            new Companion("(.+)\\.html?", "$1_files"), new Companion("(.+)_files", "$1.htm", "$1.html"));

    private static final int MAX_NAME_BYTES = 255;

    private final FileTree tree;
    /** The verdicts on the last folder and on those above it. A walk asks for the folders in order. */
    private final Deque<Verdict> chain = new ArrayDeque<>();

    private record Kind(String name, List<String> entries) {
        Kind(String name, String... entries) {
            this(name, List.of(entries));
        }
    }

    private record Companion(Pattern name, List<String> partners) {
        Companion(String name, String... partners) {
            this(Pattern.compile(name, Pattern.CASE_INSENSITIVE | Pattern.DOTALL), List.of(partners));
        }
    }

    private record Verdict(String folder, Optional<String> document) {}

    /** The root of the share may itself lie in a package. */
    Documents(Share share) {
        this.tree = share.tree();
        chain.push(new Verdict("", Stream.of(share.address().split("/", -1))
                .filter(segment -> PACKAGE.matcher(segment).matches()).findFirst().map("inside "::concat)
                .or(() -> findKind("").map(kind -> "the share is a " + kind))));
    }

    /** Says what a file, given by its path from the root, belongs to. */
    Optional<String> findDocumentOf(String name) {
        String folder = CheckedFile.folderOf(name);
        while (!folder.startsWith(chain.element().folder)) {
            chain.pop();
        }
        while (chain.element().document.isEmpty() && !chain.element().folder.equals(folder)) {
            String parent = chain.element().folder;
            String child = folder.substring(0, folder.indexOf('/', parent.length()) + 1);
            String segment = child.substring(parent.length(), child.length() - 1);
            chain.push(new Verdict(child, PACKAGE.matcher(segment).matches()
                    ? Optional.of("inside " + child)
                    : findKind(child).map(kind -> child + " is a " + kind).or(() -> findPartner(parent, segment))));
        }
        return chain.element().document.or(() -> findPartner(folder, name.substring(folder.length())));
    }

    private Optional<String> findKind(String folder) {
        return MARKERS.stream().filter(kind -> kind.entries.stream().allMatch(entry -> mayExist(folder + entry)))
                .findFirst().map(Kind::name);
    }

    private Optional<String> findPartner(String folder, String name) {
        for (Companion companion : COMPANIONS) {
            Matcher matcher = companion.name.matcher(name);
            for (String template : matcher.matches() ? companion.partners : List.<String>of()) {
                String partner = template.replace("$1", matcher.group(1));
                if (mayExist(folder + partner)) {
                    return Optional.of(partner.equals(name) ? "it belongs to other files" : "it belongs to " + partner);
                }
            }
        }
        return Optional.empty();
    }

    /** An entry that cannot be examined counts as present, unless its name is too long to exist. */
    private boolean mayExist(String name) {
        if (FileNames.unescape(name.substring(CheckedFile.folderOf(name).length())).length > MAX_NAME_BYTES) {
            return false;
        }
        try {
            var _ = tree.stat(name);
            return true;
        } catch (IOException e) {
            return !(e instanceof NoSuchFileException);
        }
    }
}
