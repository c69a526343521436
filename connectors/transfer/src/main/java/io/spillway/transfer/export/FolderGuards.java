package io.spillway.transfer.export;

import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

import io.spillway.cluster.api.file.FileErrors;
import io.spillway.cluster.api.file.FileTrees;
import io.spillway.transfer.ShareNames;
import io.spillway.transfer.folder.FileNames;
import io.spillway.transfer.folder.FileStatus;
import io.spillway.transfer.folder.TopFolder;

/**
 * Keeps out of an export whom the folders above its files kept out of the source. Those are the top folder of each
 * import, and the stored folders down to the export's prefix. Thread-safe.
 */
final class FolderGuards {
    private static final int SEARCH = 0011;
    /** An export has one entry for each import in it. Forgetting them only repeats the checks. */
    private static final int MAX_REMEMBERED = 10_000;

    private final Path root;
    private final int rootDepth;
    private final List<TopFolder> ancestors;
    private final RootPolicy policy;
    private final Set<Guard> satisfied = ConcurrentHashMap.newKeySet();

    /** Determines how an export handles a destination folder that too many users can access. */
    enum RootPolicy {
        /** The folder was empty, so narrowing its mode locks nobody out of other files. */
        NARROW,
        REFUSE,
        /** The operator wants the folder as it is, or the folders above it keep everybody out. */
        KEEP,
        /** A put-back returns files to the share that has always protected them, and changes no folder there. */
        KEEP_ALL;

        static RootPolicy of(Path root) throws IOException {
            if (isEmpty(root)) {
                return NARROW;
            }
            for (Path above = root.getParent(); above != null; above = above.getParent()) {
                if ((FileStatus.read(above).mode() & SEARCH) == 0 && !TopFolder.read(above, 0).hasNonPosixAcl()) {
                    return KEEP;
                }
            }
            return REFUSE;
        }
    }

    /** A folder of the export, and the folder of the source whose protection it has to give. */
    private record Guard(Path folder, TopFolder source) {}

    FolderGuards(Path root, String prefix, List<TopFolder> ancestors, RootPolicy policy) {
        this.root = root;
        this.rootDepth = TopFolder.depthOf(prefix);
        this.ancestors = ancestors;
        this.policy = policy;
    }

    /** A new file system counts as empty, although it has a lost+found. */
    static boolean isEmpty(Path folder) throws IOException {
        try (Stream<Path> entries = Files.list(folder)) {
            return entries.allMatch(entry -> ShareNames.isMadeByTheSystem(entry.getFileName().toString()));
        }
    }

    /** Returns the top folder of the file's import, if the given folder takes its place. */
    Optional<TopFolder> findTopFolderAt(Path folder, ExportedFile file) {
        return file.attributes().topFolder()
                .filter(top -> top.depth() - rootDepth == folder.getNameCount() - root.getNameCount());
    }

    private List<Guard> unsatisfiedGuardsOf(ExportedFile file) {
        List<Guard> guards = new ArrayList<>();
        ancestors.forEach(ancestor -> guards.add(new Guard(root, ancestor)));
        file.attributes().topFolder().ifPresent(top -> {
            Path folder = file.folder();
            while (folder.getNameCount() - root.getNameCount() > Math.max(0, top.depth() - rootDepth)) {
                folder = Objects.requireNonNull(folder.getParent());
            }
            guards.add(new Guard(folder, top));
        });
        guards.removeIf(guard -> satisfied.contains(guard) || policy == RootPolicy.KEEP_ALL
                || (policy == RootPolicy.KEEP && guard.folder.equals(root)));
        return guards;
    }

    /** Returns whether the file must not be written, because the export's folder is too open and cannot be narrowed. */
    boolean wouldExpose(ExportedFile file) throws IOException {
        for (Guard guard : policy == RootPolicy.REFUSE ? unsatisfiedGuardsOf(file) : List.<Guard>of()) {
            if (guard.folder.equals(root)) {
                if (TopFolder.read(root, 0).admitsMoreThan(guard.source)) {
                    return true;
                }
                remember(guard);
            }
        }
        return false;
    }

    /** Narrows the folders that have to protect the file, as far as they exist. */
    void protect(ExportedFile file) throws IOException {
        for (Guard guard : unsatisfiedGuardsOf(file)) {
            if ((policy == RootPolicy.NARROW || !guard.folder.equals(root))
                    && Files.isDirectory(guard.folder, LinkOption.NOFOLLOW_LINKS)) {
                try {
                    narrow(guard);
                } catch (FileSystemException e) {
                    throw new IOException(FileNames.text(guard.folder) + " admits users whom the source kept out, and"
                            + " cannot be narrowed (" + FileErrors.reason(e) + "); export to a new folder", e);
                }
                remember(guard);
            }
        }
    }

    private void remember(Guard guard) {
        if (satisfied.size() >= MAX_REMEMBERED) {
            satisfied.clear();
        }
        satisfied.add(guard);
    }

    private synchronized void narrow(Guard guard) throws IOException {
        try (OpenFolder folder = OpenFolder.open(guard.folder)) {
            TopFolder present = TopFolder.read(folder.handle(), 0);
            if (!present.admitsMoreThan(guard.source)) {
                return;
            }
            if (present.hasNonPosixAcl()) {
                ExportedAttributes.restrictToOwner(folder.handle());
            } else {
                ExportedAttributes.setMode(folder.handle(),
                        present.mode() & (~077 | guard.source.bitsAllowedIn(present)));
            }
            FileTrees.sync(folder.handle());
        }
    }
}
