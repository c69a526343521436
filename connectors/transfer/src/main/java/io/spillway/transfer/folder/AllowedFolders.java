package io.spillway.transfer.folder;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;

import io.spillway.cluster.api.file.FileErrors;
import io.spillway.line.timeout.CallTimeout;
import io.spillway.line.timeout.FolderWatch;
import io.spillway.transfer.ShareNames;
import io.spillway.transfer.TransferException;
import io.spillway.transfer.TransferException.Refused;
import io.spillway.transfer.TransferRequest.Folder;

/**
 * Decides which folders of this node transfers of one direction may use.
 *
 * @param setting the key of the configuration that lists the roots
 * @param roots everything below them is allowed
 * @param own the data directory, volumes and folder targets, which are never allowed
 */
public record AllowedFolders(String setting, Supplier<List<Path>> roots, Supplier<List<Path>> own) {
    /** The message does not repeat the address, which may hold a password. */
    public static final String SMB_REFUSAL = "only survey, offload, free-source and put-back take an smb:// address; mount the share, and name its folder";
    /** The last successfully resolved real path of each configured folder and target. */
    private static final Map<Path, Path> RESOLVED = new ConcurrentHashMap<>();

    /** Returns the inode, by which the CLI and the leader verify that they mean the same folder. */
    public static long inode(Path folder) throws IOException {
        return (long) Files.getAttribute(folder, "unix:ino");
    }

    /**
     * Resolves a folder that a request names. Only an allowed folder is reported as missing, so that the API does not
     * reveal what exists elsewhere.
     *
     * @param granted the inode that a local CLI sees there; empty for other callers
     */
    public Folder admit(String text, OptionalLong granted) throws Refused {
        if (text.toLowerCase(Locale.ROOT).startsWith("smb:")) {
            throw new Refused(SMB_REFUSAL);
        }
        if (!text.startsWith("/") || text.indexOf('\0') >= 0) {
            throw new Refused(
                    "the folder " + text + " is not an absolute path; the appliance has another working directory");
        }
        Path path = allowed(text, granted.isPresent());
        return callWithTimeout(path, () -> identify(text, path, granted));
    }

    private static Folder identify(String text, Path path, OptionalLong granted) throws Refused {
        try {
            long inode = inode(path);
            if (!Files.isDirectory(path)) {
                throw new Refused(text + " is not a folder");
            }
            if (granted.orElse(inode) != inode) {
                throw new Refused("the leader sees another folder at " + text
                        + " than this command does; mount the share at the same path on every node, or run the"
                        + " command on the leader");
            }
            return new Folder(FileNames.text(path), inode, granted.isPresent());
        } catch (IOException e) {
            throw new Refused("the appliance cannot open the folder " + text + " (" + FileErrors.reason(e)
                    + "); it must exist on the leader, and the user and sandbox of the service must have access to it");
        }
    }

    /** Creates the destination of an export if it is allowed, and returns whether it was missing. */
    public boolean create(String text) throws Refused {
        if (text.startsWith("/") && text.indexOf('\0') < 0) {
            Path path = allowed(text, /* granted= */ false);
            return callWithTimeout(path, () -> {
                try {
                    boolean missing = !Files.exists(path);
                    Files.createDirectories(path);
                    return missing;
                } catch (IOException e) {
                    throw new Refused(
                            "the appliance cannot create the folder " + text + " (" + FileErrors.reason(e) + ")");
                }
            });
        }
        return false;
    }

    private Path allowed(String text, boolean granted) throws Refused {
        Path given = FileNames.path(text).normalize();
        Path path = callWithTimeout(given, () -> real(given));
        requireAllowed(path, granted);
        return path;
    }

    private static <T> T callWithTimeout(Path folder, CallTimeout.Call<T, Refused> call) throws Refused {
        try {
            return FolderWatch.of(folder).shortTimeout().call(call, Refused.class);
        } catch (TimeoutException e) {
            throw new Refused(String.valueOf(e.getMessage()));
        }
    }

    /**
     * Returns an error message if the folder hangs. It never blocks, and must be called repeatedly to detect a hang.
     */
    public static Optional<String> detectHang(Folder folder) {
        // Requests to an SMB server have their own timeout.
        return folder.isOnSmb() ? Optional.empty() : FolderWatch.of(FileNames.path(folder.path())).checkForHang();
    }

    /** Resolves a root or a folder of the appliance. One that hangs must not hold up transfers that do not use it. */
    private static Path resolved(Path folder) {
        try {
            Path real = callWithTimeout(folder, () -> real(folder));
            RESOLVED.put(folder, real);
            return real;
        } catch (Refused _) {
            return RESOLVED.getOrDefault(folder, folder);
        }
    }

    /** The folder of a job, if this node allows it and still sees the one that was planned. */
    public Path open(Folder folder) throws TransferException {
        Path path = FileNames.path(folder.path());
        requireAllowed(path, folder.granted());
        String trouble;
        try {
            if (path.toRealPath().equals(path) && inode(path) == folder.inode()) {
                return path;
            }
            trouble = "it is not the folder that was planned";
        } catch (IOException e) {
            trouble = FileErrors.reason(e);
        }
        throw new TransferException.Unreachable("the leader cannot use " + folder.path() + " (" + trouble
                + "); mount it again, or repeat the command, which copies only what is missing");
    }

    /**
     * Returns the share with its current inode if its quarantine has this job's folder, and otherwise as it was planned.
     * Some mounts, such as those of FUSE, invent new inode numbers each time.
     */
    public static Folder recognize(Folder share, String job) {
        if (share.isOnSmb()) {
            return share;
        }
        Path root = FileNames.path(share.path());
        try {
            return Files.isDirectory(root.resolve(ShareNames.QUARANTINE).resolve(job), LinkOption.NOFOLLOW_LINKS)
                    ? new Folder(share.path(), inode(root), share.granted())
                    : share;
        } catch (IOException _) {
            // Opening the share reports the error.
            return share;
        }
    }

    /** The appliance's own folders, without symbolic links. */
    public Set<Path> ownFolders() {
        Set<Path> folders = new HashSet<>();
        own.get().forEach(folder -> folders.add(resolved(folder)));
        return folders;
    }

    private void requireAllowed(Path path, boolean granted) throws Refused {
        List<Path> allowed = granted ? List.of() : roots.get();
        if (!granted && allowed.stream().map(AllowedFolders::resolved).noneMatch(path::startsWith)) {
            throw new Refused("this folder is not in " + setting + (allowed.isEmpty() ? "" : " (now " + allowed + ")")
                    + "; allow it on each node with: spillway node folder add "
                    + (setting.startsWith("import") ? "" : "--" + setting.replace(".folders", " ")) + "DIR");
        }
        if (ownFolders().stream().anyMatch(path::startsWith)) {
            throw new Refused(FileNames.text(path)
                    + " belongs to the appliance's data directory, a volume or a target; name another folder");
        }
    }

    /** Follows symbolic links as far as the path exists. */
    private static Path real(Path path) {
        try {
            return path.toRealPath();
        } catch (IOException _) {
            Path parent = path.getParent();
            return parent == null ? path : real(parent).resolve(parent.relativize(path));
        }
    }
}
