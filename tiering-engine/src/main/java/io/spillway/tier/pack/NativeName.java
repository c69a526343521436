package io.spillway.tier.pack;

import java.util.Optional;

import io.spillway.cloud.api.CloudKey;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.name.ObjectKey;

/**
 * Where an object stands in a target as itself: {@code objects/<bucket>/<key>} below the target's prefix. All versions of the
 * object stand there, and perhaps what others have put; a pointer names the one that it means.
 */
public record NativeName(ContainerName bucket, ObjectKey key) {
    /** What all their keys begin with. */
    public static final String FOLDER = "objects/";

    /** Empty if the key is of something else, such as a pack. */
    public static Optional<NativeName> of(CloudKey key) {
        String name = key.value();
        int end = name.indexOf('/', FOLDER.length());
        return name.startsWith(FOLDER) && end > 0
                && ContainerName.isLegalQualified(name.substring(FOLDER.length(), end))
                        ? Optional.of(new NativeName(new ContainerName(name.substring(FOLDER.length(), end)),
                                new ObjectKey(name.substring(end + 1))))
                        : Optional.empty();
    }

    /** Whether the key is in the folder of these names, whoever has put something there. */
    public static boolean is(CloudKey key) {
        return key.value().startsWith(FOLDER);
    }

    /** Empty if the name cannot stand in every target as it is; see {@link CloudKey}. */
    public Optional<CloudKey> cloudKey() {
        try {
            return Optional.of(new CloudKey(FOLDER + bucket + "/" + key));
        } catch (IllegalArgumentException _) {
            return Optional.empty();
        }
    }
}
