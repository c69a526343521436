package io.spillway.transfer.folder;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.spillway.cluster.api.file.FileErrors;
import io.spillway.transfer.Excludes;
import io.spillway.transfer.ShareNames;
import io.spillway.transfer.TransferException;
import org.jspecify.annotations.Nullable;

/** Tells an unmounted file system from an empty folder, by the mount table of the kernel and by {@code /etc/fstab}. */
public final class Mounts {
    private static final Path MOUNTED = Path.of("/proc/self/mounts");
    private static final Path MOUNT_INFO = Path.of("/proc/self/mountinfo");
    private static final String AUTOMOUNTER = "autofs";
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
                Stream.of(parse(read(MOUNTED)), parse(read(CONFIGURED)), remembered).flatMap(List::stream).toList());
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
        Set<String> mounted = mounts.isEmpty() ? Set.of() : readMounted();
        for (String mount : mounts) {
            // Looking inside the folder makes an automounter bring back what it has expired.
            if (!mounted.contains(mount)
                    && !(Files.exists(FileNames.path(mount).resolve(".")) && readMounted().contains(mount))) {
                throw new TransferException.Unreachable("nothing is mounted at " + mount + " on the leader; mount it."
                        + " If it is gone for good, remove it from /etc/fstab, and the share from"
                        + " spillway bucket source list");
            }
        }
    }

    private static Set<String> readMounted() throws TransferException {
        return findMounted(read(MOUNT_INFO), read(CONFIGURED));
    }

    /**
     * Returns the mount points that have their file system. For each of a service's {@code ReadWritePaths} that is not
     * mounted, systemd binds the bare folder onto itself. That does not count where fstab promises another file system.
     */
    static Set<String> findMounted(String mountInfo, String fstab) {
        Map<String, Mount> byId = new HashMap<>();
        splitLines(mountInfo).forEach(fields -> byId.put(fields.getFirst(), Mount.of(fields)));
        // A Btrfs subvolume that is mounted at its own path looks like such a bind mount.
        Set<String> promised = splitEntries(fstab)
                .filter(fields -> !decodePath(fields.get(0)).equals(decodePath(fields.get(1)))
                        && fields.stream().skip(3).noneMatch(options -> options.contains("subvol")))
                .map(fields -> decodePath(fields.get(1))).collect(Collectors.toSet());
        return byId.values().stream().filter(mount -> !mount.type.equals(AUTOMOUNTER))
                .filter(mount -> !promised.contains(mount.point) || !mount.isBoundOntoItself(byId.get(mount.parentId)))
                .map(Mount::point).collect(Collectors.toSet());
    }

    /**
     * A line of {@code /proc/self/mountinfo}; see proc_pid_mountinfo(5).
     *
     * @param root the folder of the device's file system that appears at the mount point
     */
    private record Mount(String parentId, String device, String root, String point, String type) {
        static Mount of(List<String> fields) {
            return new Mount(fields.get(1), fields.get(2), decodePath(fields.get(3)), decodePath(fields.get(4)),
                    fields.get(fields.indexOf("-") + 1));
        }

        /** Returns whether this mount shows the very folder that it covers. */
        boolean isBoundOntoItself(@Nullable Mount parent) {
            return parent != null && device.equals(parent.device) && point.startsWith(parent.point)
                    && FileNames.path(root)
                            .equals(FileNames.path(parent.root + "/" + point.substring(parent.point.length())));
        }
    }

    private static String read(Path table) throws TransferException {
        try {
            return Files.isReadable(table) ? Files.readString(table, StandardCharsets.ISO_8859_1) : "";
        } catch (IOException e) {
            throw new TransferException.Unreachable(table + " cannot be read: " + FileErrors.reason(e));
        }
    }

    /** Returns the mount points of a table in the format of fstab, which has one character for each byte. */
    static List<String> parse(String table) {
        return splitEntries(table).map(fields -> decodePath(fields.get(1))).toList();
    }

    private static Stream<List<String>> splitEntries(String table) {
        return splitLines(table).filter(fields -> fields.size() > 2 && !fields.get(0).startsWith("#")
                && fields.get(1).startsWith("/") && !fields.get(2).equals(AUTOMOUNTER));
    }

    private static Stream<List<String>> splitLines(String table) {
        return table.lines().map(line -> List.of(line.strip().split("[ \t]+")));
    }

    private static String decodePath(String field) {
        String bytes = ESCAPE.matcher(field.replaceFirst("(?<=.)/+$", ""))
                .replaceAll(octal -> Matcher.quoteReplacement(Character.toString(Integer.parseInt(octal.group(1), 8))));
        return FileNames.escape(bytes.getBytes(StandardCharsets.ISO_8859_1));
    }
}
