package io.spillway.tier.audit;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

import io.spillway.cloud.api.CloudKey;
import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.location.Location;
import io.spillway.cluster.api.object.ObjectContent;
import io.spillway.cluster.api.object.ObjectContent.ByteRange;
import io.spillway.cluster.api.object.ObjectRef;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.object.RequestContext;
import io.spillway.cluster.api.object.RequestContext.Principal;
import io.spillway.cluster.api.transition.Candidates.Candidate;
import io.spillway.cluster.api.transition.Candidates.ContainerEntry;
import io.spillway.cluster.api.transition.Intent;
import io.spillway.cluster.api.transition.Intent.Generation;
import io.spillway.cluster.api.transition.Intent.IntentId;
import io.spillway.cluster.api.transition.TransitionState.Released;
import io.spillway.cluster.api.transition.TransitionState.RemoteObject;
import io.spillway.tier.pack.NativeName;
import io.spillway.tier.pack.PackName;

/**
 * Verifies one block of an unencrypted remote object against its checksum in the directory. The block belongs to a
 * version that is stored only there.
 */
record BlockSample(AuditPorts ports) {
    static final int SAMPLE_BYTES = 256 << 10;
    /** How many adjacent intents to sample from. Objects that moved together are adjacent in the journal. */
    private static final int MAX_ADJACENT_INTENTS = 500;

    /**
     * Reads one block, and returns false if no suitable version exists.
     *
     * @throws ObjectStoreException.Damaged on a checksum mismatch
     */
    boolean read(ContainerRef container, CloudKey key, RemoteObject object) throws ObjectStoreException, IOException {
        Optional<ContainerEntry> entry = ports.candidates().container(container);
        Optional<Generation> version = chooseVersion(container, key, object)
                .filter(found -> found.length() > 0);
        if (entry.isEmpty() || version.isEmpty() || !isStoredOnlyIn(container, version.get(), object)) {
            return false;
        }
        RequestContext context = new RequestContext(new Principal.SystemPrincipal("audit"), object.key(), Instant.MAX);
        ObjectRef exact = ObjectRef.current(entry.get().name(), version.get().key()).atVersion(version.get().version());
        try (ObjectContent content = ports.reader().get(context, exact)) {
            content.select(new ByteRange(ports.random().nextLong(version.get().length()), 1));
            return content.read(ByteBuffer.allocate(ObjectContent.PREFERRED_BUFFER)) > 0;
        }
    }

    private Optional<Generation> chooseVersion(ContainerRef container, CloudKey key, RemoteObject object)
            throws ObjectStoreException {
        Optional<PackName> pack = PackName.of(key);
        if (pack.isEmpty()) {
            Optional<NativeName> own = NativeName.of(key);
            return own.isEmpty()
                    ? Optional.empty()
                    : ports.candidates().current(container, own.get().key()).map(Candidate::generation);
        }
        IntentId named = new IntentId(pack.get().intent());
        Optional<Intent> first = ports.transitions().find(container, named);
        if (!pack.get().isShared()) {
            return first.map(Intent::generation);
        }
        List<Intent> others = ports.transitions().listIntents(container, Optional.of(named), MAX_ADJACENT_INTENTS)
                .stream()
                .filter(intent -> intent.state() instanceof Released released
                        && released.remote().key().equals(object.key()))
                .toList();
        return others.isEmpty()
                ? first.map(Intent::generation)
                : Optional.of(others.get(ports.random().nextInt(others.size())).generation());
    }

    /**
     * Returns whether the version is stored only in this remote object, so that a read cannot be served from elsewhere.
     */
    private boolean isStoredOnlyIn(ContainerRef container, Generation version, RemoteObject object)
            throws ObjectStoreException {
        return ports.metachunks().of(container, version).filter(all -> all.stream()
                .allMatch(piece -> piece.location() instanceof Location.Remote(var copy)
                        && copy.key().equals(object.key()) && copy.fingerprint().equals(object.fingerprint())
                        && copy.version().equals(object.version()) && copy.etag().equals(object.etag())))
                .isPresent();
    }
}
