package io.spillway.tier.pack;

import java.util.Optional;

import io.spillway.cloud.api.CloudKey;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.name.ObjectKey;

/**
 * An object's key in the native layout: {@code objects/<bucket>/<key>} below the target's prefix. All its versions
 * share that key, and other programs may write to it, so pointers name an exact version.
 */
public record NativeName(ContainerName bucket, ObjectKey key) {
    public static final String FOLDER = "objects/";

    /** Parses a native object name, or returns empty for any other key, such as a pack's. */
    public static Optional<NativeName> of(CloudKey key) {
        String name = key.value();
        int end = name.indexOf('/', FOLDER.length());
        return name.startsWith(FOLDER) && end > 0
                && ContainerName.isLegalQualified(name.substring(FOLDER.length(), end))
                        ? Optional.of(new NativeName(new ContainerName(name.substring(FOLDER.length(), end)),
                                new ObjectKey(name.substring(end + 1))))
                        : Optional.empty();
    }

    /** Returns whether the key is under the native prefix, regardless of who wrote it. */
    public static boolean isNative(CloudKey key) {
        return key.value().startsWith(FOLDER);
    }

    /** Returns the remote key; empty if it is not valid in every target. See {@link CloudKey}. */
    public Optional<CloudKey> cloudKey() {
        try {
            return Optional.of(new CloudKey(FOLDER + bucket + "/" + key));
        } catch (IllegalArgumentException _) {
            return Optional.empty();
        }
    }
}
