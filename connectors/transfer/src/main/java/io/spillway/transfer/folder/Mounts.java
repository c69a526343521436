package io.spillway.transfer.folder;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import io.spillway.transfer.Excludes;
import io.spillway.transfer.ShareNames;
import io.spillway.transfer.TransferException;

/** Tells an unmounted file system from an empty folder, by the mount table of the kernel and by {@code /etc/fstab}. */
public final class Mounts {
    private static final Path MOUNTED = Path.of("/proc/self/mounts");
    private static final Path CONFIGURED = Path.of("/etc/fstab");
    private static final Pattern ESCAPE = Pattern.compile("\\\\([0-3][0-7]{2})");

    private Mounts() {}

    /**
     * Returns the mount points on which a walk of the share depends: the nearest at or above it, and those below it.
     *
     * @param remembered the result of an earlier call, which reveals what was unmounted since
     */
    public static List<String> of(String share, Excludes excludes, List<String> remembered) throws TransferException {
        return select(share, excludes,
                Stream.of(read(MOUNTED), read(CONFIGURED), remembered).flatMap(List::stream).toList());
    }

    static List<String> select(String share, Excludes excludes, List<String> mounts) {
        String root = share.endsWith("/") ? share : share + "/";
        Optional<String> above = mounts.stream().filter(mount -> root.startsWith(mount + "/"))
                .max(Comparator.naturalOrder());
        Stream<String> below = mounts.stream().filter(mount -> mount.startsWith(root))
                .map(mount -> mount.substring(root.length()))
                .filter(name -> !excludes.matches(name)
                        && Stream.of(name.split("/")).noneMatch(ShareNames::isSnapshotOrRecycleBin))
                .map(name -> root + name);
        return Stream.concat(above.stream(), below).distinct().sorted().toList();
    }

    /** @throws TransferException.Unreachable unless a file system is mounted at each path */
    public static void require(List<String> mounts) throws TransferException {
        Set<String> mounted = mounts.isEmpty() ? Set.of() : Set.copyOf(read(MOUNTED));
        for (String mount : mounts) {
            // Looking inside the folder makes an automounter bring back what it has expired.
            if (!mounted.contains(mount)
                    && !(Files.exists(FileNames.path(mount).resolve(".")) && read(MOUNTED).contains(mount))) {
                throw new TransferException.Unreachable("nothing is mounted at " + mount + " on the leader; mount it."
                        + " If it is gone for good, remove it from /etc/fstab, and the share from"
                        + " spillway bucket source list");
            }
        }
    }

    private static List<String> read(Path table) throws TransferException {
        try {
            return Files.isReadable(table) ? parse(Files.readString(table, StandardCharsets.ISO_8859_1)) : List.of();
        } catch (IOException e) {
            throw new TransferException.Unreachable(table + " cannot be read: " + Posix.reason(e));
        }
    }

    /** Returns the mount points of a table in the format of fstab, which has one character for each byte. */
    static List<String> parse(String table) {
        return table.lines().map(line -> line.strip().split("[ \t]+"))
                .filter(fields -> fields.length > 2 && !fields[0].startsWith("#") && fields[1].startsWith("/")
                        && !fields[2].equals("autofs"))
                .map(fields -> ESCAPE.matcher(fields[1].replaceFirst("(?<=.)/+$", ""))
                        .replaceAll(octal -> Matcher
                                .quoteReplacement(Character.toString(Integer.parseInt(octal.group(1), 8)))))
                .map(path -> FileNames.escape(path.getBytes(StandardCharsets.ISO_8859_1))).toList();
    }
}
