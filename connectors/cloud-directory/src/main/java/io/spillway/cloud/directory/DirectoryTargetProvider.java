package io.spillway.cloud.directory;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeoutException;
import java.util.function.Predicate;
import java.util.function.Supplier;

import io.spillway.cloud.api.CloudKey;
import io.spillway.cloud.api.CloudStore;
import io.spillway.cloud.api.provider.InvalidTargetException;
import io.spillway.cloud.api.provider.TargetCredentials;
import io.spillway.cloud.api.provider.TargetForm;
import io.spillway.cloud.api.provider.TargetForm.Field;
import io.spillway.cloud.api.provider.TargetForm.Input;
import io.spillway.cloud.api.provider.TargetOptions;
import io.spillway.cloud.api.provider.TargetProvider;
import io.spillway.line.timeout.CallTimeout;

/** Folders: a local disk, a mounted share, the front of a tape library. */
public final class DirectoryTargetProvider implements TargetProvider {
    private static final String TYPE = "directory";
    private static final String ID = "id";

    @Override
    public String type() {
        return TYPE;
    }

    @Override
    public TargetForm form() {
        return new TargetForm("Folder", List.of(new Field(TargetOptions.PATH, "Folder", Input.PATH, "/mnt/archive",
                "An absolute path on the appliance, such as an NFS mount. Created if it does not exist.")), List.of(),
                List.of());
    }

    @Override
    public Set<String> options() {
        return Set.of(TargetOptions.PATH, TargetOptions.PREFIX, TargetOptions.CLASS);
    }

    /** Whether the folder of a target has its marker on this node. */
    @Override
    public Mount mount(Map<String, String> settings) {
        DirectoryTarget target = target(settings);
        try {
            return callWithTimeout(target.root(), () -> DirectoryCloudStore.idOf(target.root()))
                    .equals(Optional.of(target.id()))
                            ? Mount.USABLE
                            : Mount.MISSING;
        } catch (AccessDeniedException _) {
            return Mount.ACCESS_DENIED;
        } catch (IOException _) {
            return Mount.MISSING;
        }
    }

    @Override
    public Map<String, String> settings(TargetOptions request) throws InvalidTargetException {
        return settings(request, path -> {
            Optional<Path> unmounted = MountPoints.SYSTEM.findUnmounted(resolveLinks(path));
            if (unmounted.isPresent()) {
                throw new IOException("nothing is mounted on " + unmounted.get() + ", which /etc/fstab or a mount unit"
                        + " lists; mount it, or the target would fill the disk beneath it");
            }
            return DirectoryCloudStore.initializeTarget(path);
        });
    }

    /** Writes nothing, so that an empty mount point never becomes a target in place of the unmounted one. */
    @Override
    public Map<String, String> settingsOfExisting(TargetOptions request) throws InvalidTargetException {
        return settings(request, path -> DirectoryCloudStore.idOf(path).orElseThrow(() -> new IOException(
                "it is not a target of a Spillway node; mount the right folder, or correct --path")));
    }

    /** Finds or makes the id that a folder has as a target. */
    @FunctionalInterface
    private interface IdResolver {
        String idOf(Path path) throws IOException;
    }

    private Map<String, String> settings(TargetOptions request, IdResolver marking) throws InvalidTargetException {
        if (!request.credentials().isEmpty()) {
            throw new InvalidTargetException("a target of type directory takes no --credentials; leave them out")
                    .forOption("credentials");
        }
        if (request.setting(TargetOptions.LAYOUT).equals(Optional.of("native"))) {
            throw new InvalidTargetException(
                    "--layout native needs a target that keeps versions, and a folder keeps none; leave it"
                            + " out, or take a bucket of S3 or B2")
                    .forOption("layout");
        }
        Path path = path(request);
        try {
            // A prefix that is not legal is refused before the folder is made.
            var _ = new DirectoryTarget(path, "", request.prefix());
            Map<String, String> settings = new HashMap<>(Map.of(TargetOptions.PATH, path.toString(), ID,
                    callWithTimeout(path, () -> marking.idOf(path)), TargetOptions.PREFIX, request.prefix()));
            target(settings);
            return settings;
        } catch (IOException e) {
            throw new InvalidTargetException("the folder " + path + " cannot be used as a target: "
                    + (e instanceof FileSystemException failure
                            ? describe(failure) + "; see that it is a folder and may be written"
                            : e.getMessage()),
                    e);
        } catch (IllegalArgumentException e) {
            throw new InvalidTargetException("--prefix " + request.prefix() + ": " + e.getMessage(),
                    e).forOption("prefix");
        }
    }

    private static String describe(FileSystemException failure) {
        return failure.getFile() + ": " + switch (failure) {
            case FileAlreadyExistsException _,NotDirectoryException _ -> "it is a file";
            case AccessDeniedException _ -> "permission denied";
            case NoSuchFileException _ -> "it does not exist";
            default -> Objects.requireNonNullElse(failure.getReason(), "the file system refuses it");
        };
    }

    @Override
    public void requireApart(TargetOptions request, Map<String, Map<String, String>> others)
            throws InvalidTargetException {
        Path path = path(request);
        for (Map.Entry<String, Map<String, String>> other : others.entrySet()) {
            Path theirs = Path.of(setting(other.getValue(), TargetOptions.PATH));
            if (!isApart(path, theirs)) {
                throw new InvalidTargetException("--path " + path + " and the folder of target " + other.getKey() + ", "
                        + theirs + ", are nested; use a folder beside it, or the same one with a --prefix")
                        .forOption("path");
            }
        }
    }

    private static boolean isApart(Path one, Path other) throws InvalidTargetException {
        try {
            Path first = callWithTimeout(one, () -> resolveLinks(one));
            Path second = realUnlessHung(other);
            return first.equals(second) || !(first.startsWith(second) || second.startsWith(first));
        } catch (IOException e) {
            throw new InvalidTargetException("the folders " + one + " and " + other + " cannot be compared: " + e, e);
        }
    }

    private Path path(TargetOptions request) throws InvalidTargetException {
        String given = request.required(TargetOptions.PATH, "/mnt/archive");
        try {
            Path path = Path.of(given).normalize();
            if (!path.isAbsolute()) {
                throw new InvalidTargetException(
                        "--path " + given + " is not absolute; the appliance runs in another folder").forOption("path");
            }
            Path real = callWithTimeout(path, () -> resolveLinks(path));
            for (Path folder : request.reserved()) {
                Path ours = resolveLinks(folder);
                if (real.startsWith(ours) || ours.startsWith(real)) {
                    throw new InvalidTargetException(
                            "--path " + path + (real.equals(path) ? "" : ", which is " + real + ",")
                                    + " shares its folder with the appliance's own " + folder + "; take another")
                            .forOption("path");
                }
            }
            return path;
        } catch (IOException e) {
            throw new InvalidTargetException("--path " + given + " cannot be resolved: "
                    + (e instanceof FileSystemException ? e : e.getMessage()) + "; use another path",
                    e).forOption("path");
        } catch (InvalidPathException e) {
            throw new InvalidTargetException("--path " + given + " is not a valid path: " + e.getReason(),
                    e).forOption("path");
        }
    }

    private static <T> T callWithTimeout(Path folder, CallTimeout.Call<T, IOException> call) throws IOException {
        try {
            return TargetFolder.watch(folder).shortTimeout().call(call, IOException.class);
        } catch (TimeoutException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    /**
     * A hung target must not keep an operator from adding its replacement, which cannot be inside it since it answers.
     */
    private static Path realUnlessHung(Path folder) throws IOException {
        try {
            return TargetFolder.watch(folder).shortTimeout().call(() -> resolveLinks(folder), IOException.class);
        } catch (TimeoutException _) {
            return folder;
        }
    }

    /** Resolves all symbolic links, even if the path does not exist yet. */
    private static Path resolveLinks(Path path) throws IOException {
        try {
            return path.toRealPath();
        } catch (NoSuchFileException _) {
            Path parent = path.getParent();
            if (Files.isSymbolicLink(path)) {
                return resolveLinks(path.resolveSibling(Files.readSymbolicLink(path)).normalize());
            }
            return parent == null ? path : resolveLinks(parent).resolve(path.getFileName());
        }
    }

    @Override
    public CloudStore open(Map<String, String> settings, Supplier<TargetCredentials> credentials,
            Predicate<CloudKey> holdsObjectData) {
        DirectoryTarget target = target(settings);
        return new WatchedFolderStore(new DirectoryCloudStore(target), TargetFolder.watch(target.root()));
    }

    @Override
    public String where(Map<String, String> settings) {
        String prefix = setting(settings, TargetOptions.PREFIX);
        return setting(settings, TargetOptions.PATH) + (prefix.isEmpty() ? "" : "/" + prefix);
    }

    private static DirectoryTarget target(Map<String, String> settings) {
        return new DirectoryTarget(Path.of(setting(settings, TargetOptions.PATH)), setting(settings, ID),
                setting(settings, TargetOptions.PREFIX));
    }

    private static String setting(Map<String, String> settings, String key) {
        return Objects.requireNonNull(settings.get(key), key);
    }
}
