package io.spillway.tier.backup;

import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import io.spillway.cloud.api.CloudKey;
import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.name.ClusterId;

/**
 * The keys of backups in a target: {@code <cluster>/backups/<container>/<name>} and
 * {@code <cluster>/backups/namespace/<name>}.
 */
public final class BackupKeys {
    /** Begins with the cluster's id, since users may name objects as they like. */
    private static final Pattern CONTAINER_PATTERN = Pattern.compile("([0-9a-f-]{36}/backups/([0-9a-f]{64})/)[^/]+");

    private BackupKeys() {}

    public static String clusterPrefix(ClusterId cluster) {
        return cluster + "/backups/";
    }

    /** Returns the key prefix of a container's backups, with a trailing slash. */
    public static String folder(ClusterId cluster, ContainerRef container) {
        return clusterPrefix(cluster) + container + "/";
    }

    /** Returns the key prefix of namespace backups, which cannot clash with a container reference. */
    public static String namespaceFolder(ClusterId cluster) {
        return clusterPrefix(cluster) + "namespace/";
    }

    static CloudKey key(String folder, BackupName name) {
        return new CloudKey(folder + name);
    }

    /** Returns the container whose backup has this key; empty for any other key. */
    public static Optional<ContainerRef> container(CloudKey key) {
        Matcher matcher = CONTAINER_PATTERN.matcher(key.value());
        return matcher.matches() ? Optional.of(new ContainerRef(matcher.group(2))) : Optional.empty();
    }

    /** Returns the key's folder if it names a backup of this container. */
    public static Optional<String> folderOf(CloudKey key, ContainerRef container) {
        Matcher matcher = CONTAINER_PATTERN.matcher(key.value());
        return matcher.matches() && matcher.group(2).equals(container.value()) && BackupName.of(key).isPresent()
                ? Optional.of(matcher.group(1))
                : Optional.empty();
    }
}
