package io.spillway.cluster.api.object;

import java.util.Optional;

import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.name.VersionId;

/**
 * The version that a running copy or completion will create, for a gateway that must send its headers before the
 * commit.
 */
public final class PendingVersion {
    /** Bound by the gateway around its call of the store. */
    public static final ScopedValue<PendingVersion> OF_REQUEST = ScopedValue.newInstance();

    private final ObjectKey key;
    private volatile Optional<VersionId> id = Optional.empty();

    public PendingVersion(ObjectKey key) {
        this.key = key;
    }

    /** False for the writes that a function makes to other keys within the request. */
    public static boolean isAwaited(ObjectKey key) {
        return OF_REQUEST.isBound() && OF_REQUEST.get().key.equals(key);
    }

    public void announce(VersionId version) {
        id = Optional.of(version);
    }

    /** Returns the version ID; empty until the store has chosen it, and in an unversioned bucket. */
    public Optional<VersionId> id() {
        return id;
    }
}
