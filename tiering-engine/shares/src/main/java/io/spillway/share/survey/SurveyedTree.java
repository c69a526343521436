package io.spillway.share.survey;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

import io.spillway.share.smb.SmbTree;
import io.spillway.transfer.folder.FileNames;
import io.spillway.transfer.folder.MountTable;

/**
 * A tree to survey, with the facts of its mount.
 *
 * @param root an absolute path without symbolic links; unused on a server
 * @param ownFolders the appliance's folders, which are left out
 * @param fileSystem the type, as {@code mount} prints it; empty if it is unknown
 * @param server present if the share is reached over SMB, without a mount
 */
public record SurveyedTree(Path root, List<String> excludes, Set<Path> ownFolders, String fileSystem,
        List<String> mountOptions, Optional<SmbTree> server) {

    private static final Pattern REMOTE = Pattern.compile("nfs.*|cifs|smb.*|ceph|lustre|gpfs|beegfs|9p|fuse\\..*");

    SurveyedTree(Path root, List<String> excludes, Set<Path> ownFolders, String fileSystem, List<String> mountOptions) {
        this(root, excludes, ownFolders, fileSystem, mountOptions, Optional.empty());
    }

    public static SurveyedTree of(SmbTree server, List<String> excludes) {
        return new SurveyedTree(Path.of("/"), excludes, Set.of(), "smb", List.of(), Optional.of(server));
    }

    public static SurveyedTree of(Path folder, List<String> excludes, Set<Path> ownFolders) throws IOException {
        Path root = folder.toRealPath();
        List<String> mount = MountTable.read().findMount(FileNames.text(root));
        return new SurveyedTree(root, excludes, ownFolders, mount.get(2), List.of(mount.get(3).split(",", -1)));
    }

    /** Returns the share in the notation of the command line. */
    public String name() {
        return server.map(tree -> tree.address().toString()).orElseGet(() -> FileNames.text(root));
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
