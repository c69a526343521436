package io.spillway.replication.protocol;

import java.util.Optional;

import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.name.VersionId;
import io.spillway.cluster.api.transition.Expiry.Expired;
import io.spillway.cluster.directory.DivergentChange;

/** Selects divergent versions by bucket, key or prefix, and version. */
public record DivergenceQuery(Optional<ContainerName> bucket, Optional<ObjectKey> key, String prefix,
        Optional<VersionId> version) {
    public boolean includes(Expired left) {
        return key.map(left.key()::equals).orElse(true) && version.map(left.version()::equals).orElse(true);
    }

    public boolean includes(DivergentChange change) {
        return (key.isEmpty() || key.equals(change.key())) && version.map(change.version()::equals).orElse(true)
                && change.key().map(ObjectKey::value).orElse("").startsWith(prefix);
    }
}
