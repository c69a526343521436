package io.spillway.transfer.survey;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

import io.spillway.transfer.folder.FileNames;

/**
 * A tree to survey, with the facts of its mount.
 *
 * @param root an absolute path without symbolic links
 * @param ownFolders the appliance's folders, which are left out
 * @param fileSystem the type, as {@code mount} prints it; empty if it is unknown
 */
public record Share(Path root, List<String> excludes, Set<Path> ownFolders, String fileSystem,
        List<String> mountOptions) {

    private static final Pattern REMOTE = Pattern.compile("nfs.*|cifs|smb.*|ceph|lustre|gpfs|beegfs|9p|fuse\\..*");

    public static Share of(Path folder, List<String> excludes, Set<Path> ownFolders) throws IOException {
        Path root = folder.toRealPath();
        List<String> mount = findMount(FileNames.text(root),
                FileNames.escape(Files.readAllBytes(Path.of("/proc/self/mounts"))));
        return new Share(root, excludes, ownFolders, mount.get(2), List.of(mount.get(3).split(",", -1)));
    }

    /** Returns the fields of the innermost mount that holds the folder. A later mount hides an earlier one. */
    static List<String> findMount(String folder, String mounts) {
        String escaped = folder.replace("\\", "\\134").replace(" ", "\\040").replace("\t", "\\011") + "/";
        return mounts.lines().map(line -> List.of(line.split(" ", -1)))
                .filter(mount -> mount.size() > 3
                        && (mount.get(1).equals("/") || escaped.startsWith(mount.get(1) + "/")))
                .reduce(List.of("", "", "", ""),
                        (best, next) -> next.get(1).length() < best.get(1).length() ? best : next);
    }

    /** The server of a remote share keeps the times, whatever the client's options say. */
    public Optional<String> findDisabledAccessTimes() {
        return Optional.of("the file system is mounted with noatime, so files that are still read look cold.")
                .filter(_ -> mountOptions.contains("noatime") && !isRemote());
    }

    boolean isRemote() {
        return REMOTE.matcher(fileSystem).matches();
    }
}
