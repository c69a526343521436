package io.spillway.tier.read;

import java.util.Optional;

import io.spillway.cloud.api.CloudReader;
import io.spillway.cloud.api.TargetIdentity;
import io.spillway.tier.archive.ArchiveRestores;
import io.spillway.tier.encryption.EncryptionKeys;

/** The targets that this node can read; the appliance implements it. */
@FunctionalInterface
public interface ReadableTargets {
    /** The open target of this name. */
    Optional<ReadableTarget> find(String name);

    /**
     * A target that is open for reading.
     *
     * @param reader reads the stored bytes
     * @param keys decrypts them
     * @param restores empty if archive restores cannot be requested
     */
    record ReadableTarget(TargetIdentity identity, CloudReader reader, EncryptionKeys keys,
            Optional<ArchiveRestores> restores) {
        public ReadableTarget(TargetIdentity identity, CloudReader reader, EncryptionKeys keys) {
            this(identity, reader, keys, Optional.empty());
        }
    }
}
