package io.spillway.appliance.tier;

import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;

import io.spillway.appliance.encryption.TargetKeys.Encryption;
import io.spillway.cloud.api.CloudStore;
import io.spillway.cloud.directory.DirectoryCloudStore;
import io.spillway.cloud.directory.DirectoryTarget;
import io.spillway.cluster.api.account.Secret;
import io.spillway.cluster.api.registry.TargetRecords.TargetRecord;
import io.spillway.tier.target.Target.Layout;

/** Folders: a local disk, a mounted share, the front of a tape library. */
final class DirectoryConnector implements TargetConnector {
    private static final String TYPE = "directory";
    private static final String ID = "id";

    private final List<Path> own;

    /** @param own folders of the appliance, which no target may share */
    DirectoryConnector(List<Path> own) {
        this.own = List.copyOf(own);
    }

    @Override
    public String type() {
        return TYPE;
    }

    static boolean isFolder(TargetRecord target) {
        return target.kind().equals(TYPE);
    }

    /** Whether the folder of a target has its marker on this node. */
    static boolean isMounted(TargetRecord folder) {
        DirectoryTarget target = target(folder.settings());
        try {
            return DirectoryCloudStore.idOf(target.root()).equals(Optional.of(target.id()));
        } catch (IOException _) {
            return false;
        }
    }

    @Override
    public Map<String, String> settings(TargetRequest request) throws TierException {
        return settings(request, DirectoryCloudStore::mark);
    }

    /** Only reads. An empty mount point must not be made a target in the place of the one that is not mounted. */
    @Override
    public Map<String, String> settingsOfExisting(TargetRequest request) throws TierException {
        return settings(request, path -> DirectoryCloudStore.idOf(path).orElseThrow(() -> new IOException(
                "it is no target of a Spillway node; mount the right folder, or correct --path")));
    }

    /** Finds or makes the id that a folder has as a target. */
    @FunctionalInterface
    private interface Marking {
        String idOf(Path path) throws IOException;
    }

    private Map<String, String> settings(TargetRequest request, Marking marking) throws TierException {
        request.allowOnly(TargetRequest.PATH, TargetRequest.PREFIX, TargetRequest.CLASS);
        if (!request.credentials().isEmpty()) {
            throw new TierException("a target of type directory takes no --credentials; leave them out");
        }
        if (request.layout() == Layout.NATIVE) {
            throw new TierException(
                    "--layout native needs a target that keeps versions, and a folder keeps none; leave it"
                            + " out, or take a bucket of S3 or B2");
        }
        Path path = path(request);
        try {
            // A prefix that is not legal is refused before the folder is made.
            var _ = new DirectoryTarget(path, "", request.prefix());
            Map<String, String> settings = new HashMap<>(Map.of(TargetRequest.PATH, path.toString(), ID,
                    marking.idOf(path), TargetRequest.PREFIX, request.prefix()));
            target(settings);
            return settings;
        } catch (IOException e) {
            throw new TierException("the folder " + path + " cannot be used as a target: "
                    + (e instanceof FileSystemException
                            ? e + "; see that it is a folder and may be written"
                            : e.getMessage()),
                    e);
        } catch (IllegalArgumentException e) {
            throw new TierException("--prefix " + request.prefix() + ": " + e.getMessage(), e);
        }
    }

    @Override
    public void requireApart(TargetRequest request, List<TargetRecord> others) throws TierException {
        Path path = path(request);
        for (TargetRecord other : others) {
            if (isFolder(other)) {
                Path theirs = Path.of(setting(other.settings(), TargetRequest.PATH));
                if (!isApart(path, theirs)) {
                    throw new TierException("--path " + path + " and the folder of target " + other.name() + ", "
                            + theirs + ", lie in each other; take a folder beside it, or the same one with a --prefix");
                }
            }
        }
    }

    private static boolean isApart(Path one, Path other) throws TierException {
        try {
            Path first = real(one);
            Path second = real(other);
            return first.equals(second) || !(first.startsWith(second) || second.startsWith(first));
        } catch (IOException e) {
            throw new TierException("the folders " + one + " and " + other + " cannot be compared: " + e, e);
        }
    }

    private Path path(TargetRequest request) throws TierException {
        String given = request.required(TargetRequest.PATH, "/mnt/archive");
        try {
            Path path = Path.of(given).normalize();
            if (!path.isAbsolute()) {
                throw new TierException("--path " + given + " is not absolute; the appliance runs in another folder");
            }
            Path real = real(path);
            for (Path folder : own) {
                Path ours = real(folder);
                if (real.startsWith(ours) || ours.startsWith(real)) {
                    throw new TierException("--path " + path + (real.equals(path) ? "" : ", which is " + real + ",")
                            + " shares its folder with the appliance's own " + folder + "; take another");
                }
            }
            return path;
        } catch (IOException e) {
            throw new TierException("--path " + given + " cannot be followed: " + e + "; take another", e);
        } catch (InvalidPathException e) {
            throw new TierException("--path " + given + " is no path: " + e.getReason(), e);
        }
    }

    /** Where a path leads behind all links, also those of folders above one that is still to be made. */
    private static Path real(Path path) throws IOException {
        try {
            return path.toRealPath();
        } catch (NoSuchFileException _) {
            Path parent = path.getParent();
            if (Files.isSymbolicLink(path)) {
                return real(path.resolveSibling(Files.readSymbolicLink(path)).normalize());
            }
            return parent == null ? path : real(parent).resolve(path.getFileName());
        }
    }

    @Override
    public CloudStore open(Map<String, String> settings, Supplier<Map<String, Secret>> credentials) {
        return new DirectoryCloudStore(target(settings));
    }

    /** Disks of one's own are as well guarded as the volumes. */
    @Override
    public Encryption usualEncryption() {
        return Encryption.OFF;
    }

    @Override
    public String where(Map<String, String> settings) {
        String prefix = setting(settings, TargetRequest.PREFIX);
        return setting(settings, TargetRequest.PATH) + (prefix.isEmpty() ? "" : "/" + prefix);
    }

    private static DirectoryTarget target(Map<String, String> settings) {
        return new DirectoryTarget(Path.of(setting(settings, TargetRequest.PATH)), setting(settings, ID),
                setting(settings, TargetRequest.PREFIX));
    }

    private static String setting(Map<String, String> settings, String key) {
        return Objects.requireNonNull(settings.get(key), key);
    }
}
