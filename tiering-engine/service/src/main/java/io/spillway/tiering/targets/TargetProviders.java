package io.spillway.tiering.targets;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.spillway.cloud.api.CloudStore;
import io.spillway.cloud.api.ForwardingCloudStore;
import io.spillway.cloud.api.ProgressCloudStore;
import io.spillway.cloud.api.TargetIdentity;
import io.spillway.cloud.api.probe.TargetProbe;
import io.spillway.cloud.api.provider.TargetCredentials;
import io.spillway.cloud.api.provider.TargetOptions;
import io.spillway.cloud.api.provider.TargetProvider;
import io.spillway.cluster.api.account.Secret;
import io.spillway.cluster.api.name.FileSystemId;
import io.spillway.cluster.api.registry.TargetRecords;
import io.spillway.cluster.api.registry.TargetRecords.TargetRecord;
import io.spillway.tier.pack.NativeName;
import io.spillway.tier.pack.PackName;
import io.spillway.tiering.TierException;

/** The installed target providers, by type. */
public final class TargetProviders {
    /** The setting that keeps the fingerprint of a target whose endpoint has changed. */
    public static final String FINGERPRINT = "fingerprint";

    private static final List<Path> SYSTEM_FOLDERS = Stream.of("/", "/etc", "/home", "/opt", "/root", "/srv", "/tmp",
            "/var").map(Path::of).toList();

    private final Map<String, TargetProvider> byType = new TreeMap<>();

    private final List<Path> reserved;

    /** Loads the providers on the class path. No target may overlap the data directory or a volume. */
    public TargetProviders(Path data, List<Path> volumes) {
        this.reserved = Stream.concat(volumes.stream(), Stream.of(data)).toList();
        TargetProvider.installed().forEach(provider -> byType.put(provider.type(), provider));
    }

    /** Converts a request for its provider, and refuses the options that the provider would ignore. */
    public TargetOptions options(TargetRequest request) throws TierException {
        request.allowOnly(of(request.type()).options());
        return new TargetOptions(request.type(), request.settings(), revealed(request.credentials()), reserved);
    }

    /** Opens a target without sending a request. */
    public static CloudStore open(TargetProvider provider, Map<String, String> settings, Map<String, Secret> secrets) {
        TargetCredentials credentials = revealed(secrets);
        CloudStore store = new ProgressCloudStore(provider.open(settings, () -> credentials,
                key -> PackName.of(key).isPresent() || NativeName.isNative(key) || TargetProbe.isInClassOfPacks(key)));
        String fingerprint = settings.get(FINGERPRINT);
        return fingerprint == null ? store : pinned(store, fingerprint);
    }

    /** Returns a view of a store that has the given fingerprint. */
    public static CloudStore pinned(CloudStore store, String fingerprint) {
        TargetIdentity now = store.identity();
        var identity = new TargetIdentity(now.kind(), now.endpoint(), now.container(), now.prefix(),
                Optional.of(fingerprint));
        return new ForwardingCloudStore(store) {
            @Override
            public TargetIdentity identity() {
                return identity;
            }
        };
    }

    /** Whether two targets' settings name the same bucket and prefix, at whatever endpoints. */
    public static boolean haveSameBucket(Map<String, String> one, Map<String, String> other) {
        return one.containsKey(TargetOptions.BUCKET)
                && Stream.of(TargetOptions.BUCKET, TargetOptions.PREFIX)
                        .allMatch(key -> Objects.equals(one.get(key), other.get(key)));
    }

    /** Describes how a target is reached and verified. */
    public List<String> details(TargetRecord target) {
        return of(target).details(target.settings(), revealed(target.credentials()));
    }

    private static TargetCredentials revealed(Map<String, Secret> secrets) {
        return new TargetCredentials(secrets.entrySet().stream()
                .collect(Collectors.toMap(Map.Entry::getKey, secret -> secret.getValue().reveal())));
    }

    public static boolean isFolder(TargetRecord target) {
        return isFolder(target.kind());
    }

    public static boolean isFolder(String type) {
        return type.equals("directory");
    }

    /** Returns whether a file system would be lost with the node. Its system disk counts, and so does its memory. */
    public boolean isLostWithNode(FileSystemId place) {
        return place.isOnThisMachine() && (place.inMemory()
                || Stream.concat(reserved.stream(), SYSTEM_FOLDERS.stream()).anyMatch(place::holds));
    }

    public TargetProvider of(String type) throws TierException {
        TargetProvider provider = byType.get(type);
        if (provider == null) {
            throw new TierException("there is no type of target \"" + type + "\"; write --type with one of "
                    + String.join(", ", byType.keySet())).forOption("type");
        }
        return provider;
    }

    /** Returns the provider of a stored target. */
    public TargetProvider of(TargetRecord record) {
        TargetProvider provider = byType.get(record.kind());
        if (provider == null) {
            throw new IllegalStateException("target " + record.name() + " is of type " + record.kind()
                    + ", which this version of Spillway does not have; use the version that added it");
        }
        return provider;
    }

    /** The data directory, the volumes, and the folders of all folder targets. */
    public List<Path> ownFolders(TargetRecords targets) {
        List<Path> own = new ArrayList<>(reserved);
        targets.list().stream().filter(TargetProviders::isFolder)
                .forEach(target -> own.add(Path.of(target.settings().getOrDefault(TargetOptions.PATH, ""))));
        return own;
    }
}
