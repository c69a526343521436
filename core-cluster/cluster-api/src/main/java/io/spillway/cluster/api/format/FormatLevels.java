package io.spillway.cluster.api.format;

import io.spillway.cluster.api.object.ObjectStoreException;

/** The format level of this appliance, for features that store what an earlier release would misread. */
@FunctionalInterface
public interface FormatLevels {
    /** The level in force. It never falls, and reading it costs nothing. */
    FormatLevel current();

    default boolean has(FormatFeature feature) {
        return current().has(feature);
    }

    /**
     * Refuses a feature while the level is too low for it.
     *
     * @param subject the subject of the message, such as "a catch-up"
     */
    default void require(FormatFeature feature, String subject) throws ObjectStoreException.UpgradeUnfinished {
        if (!has(feature)) {
            throw new ObjectStoreException.UpgradeUnfinished(subject, feature.level().number());
        }
    }

}
