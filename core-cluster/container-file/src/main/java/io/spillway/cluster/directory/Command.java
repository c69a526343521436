package io.spillway.cluster.directory;

import java.util.Optional;

import io.spillway.cluster.api.format.FormatFeature;

/**
 * A mutation as it stands in the log. It carries everything that its application needs (ids, version id, placement,
 * preconditions), so that applying it reads no clock, no random source and no configuration.
 */
public sealed interface Command permits ContainerCommand, NamespaceCommand {
    /** Returns the feature that the format level must have before the command may be proposed, if there is one. */
    default Optional<FormatFeature> requiredFeature() {
        return Optional.empty();
    }
}
