package io.spillway.tier.move;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.encryption.Envelope;
import io.spillway.cluster.api.location.Location.RemoteCopy;
import io.spillway.cluster.api.location.RemoteChunks;
import io.spillway.cluster.api.name.ClusterId;
import io.spillway.cluster.api.object.ObjectContent;
import io.spillway.cluster.api.object.ObjectContent.ByteRange;
import io.spillway.cluster.api.object.ObjectReader;
import io.spillway.cluster.api.object.ObjectRef;
import io.spillway.cluster.api.object.ObjectStat;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.object.RequestContext;
import io.spillway.cluster.api.object.RequestContext.Principal;
import io.spillway.cluster.api.transition.Candidates;
import io.spillway.cluster.api.transition.Candidates.ContainerEntry;
import io.spillway.cluster.api.transition.Intent.Generation;
import io.spillway.cluster.api.transition.LocalChunks;
import io.spillway.cluster.api.transition.Metachunks;
import io.spillway.line.BulkInput;
import io.spillway.tier.archive.ArchiveRestores;
import io.spillway.tier.pack.PackContent;
import io.spillway.tier.pack.PackContentException;
import io.spillway.tier.pack.PackIdentity;

/** Looks up and opens the object versions that the pipeline moves, wherever their data is. */
public record VersionStore(ClusterId cluster, Candidates candidates, Metachunks metachunks, ObjectReader objects,
        LocalChunks chunks) {
    private static final Principal TIERING_PRINCIPAL = new Principal.SystemPrincipal("tiering");

    /** Returns the identity of each metachunk of a version, or none if the version is gone. */
    List<PackIdentity> packIdentityOf(ContainerEntry container, Generation version) throws ObjectStoreException {
        List<Metachunks.Metachunk> all = metachunks.of(container.ref(), version).orElse(List.of());
        return IntStream.range(0, all.size())
                .mapToObj(index -> new PackIdentity(cluster, container.account(), container.name(), version.key(),
                        version.version(), index, all.size(), all.get(index).length(), all.get(index).blocksDigest()))
                .toList();
    }

    /** Returns the identity of a version that is one metachunk of this length, without a lookup. */
    PackIdentity packIdentityOf(ContainerEntry container, Generation version, long length) {
        return new PackIdentity(cluster, container.account(), container.name(), version.key(), version.version(), 0, 1,
                length, version.digest());
    }

    /** Returns where a version starts in a target. All its metachunks are in that one remote object. */
    public Optional<RemoteCopy> findRemoteCopy(ContainerRef container, Generation version) throws ObjectStoreException {
        return metachunks.of(container, version).flatMap(all -> all.stream().findFirst())
                .flatMap(first -> first.location().remoteCopy());
    }

    /** Reads a version as clients do, which skips damaged replicas and reports them. */
    PackContent content(ContainerEntry container, Generation version) {
        return offset -> openStream(TIERING_PRINCIPAL, container, version, offset);
    }

    /** Reads a version for the parts of an upload, each of which would discard what was fetched ahead for it. */
    PackContent contentWithoutReadAhead(ContainerEntry container, Generation version) {
        return offset -> openStream(RemoteChunks.STREAMING, container, version, offset);
    }

    private InputStream openStream(Principal principal, ContainerEntry container, Generation version, long offset)
            throws PackContentException {
        ObjectContent content;
        try {
            content = objects.get(new RequestContext(principal, version.version().value(), Instant.MAX),
                    ObjectRef.current(container.name(), version.key()).atVersion(version.version()));
            content.select(new ByteRange(offset, Envelope.storedSize(content.stat()) - offset));
        } catch (ObjectStoreException e) {
            throw new PackContentException(String.valueOf(e.getMessage()), e);
        }
        return new BulkInput() {
            @Override
            public int read(byte[] into, int from, int length) throws IOException {
                try {
                    return length == 0 ? 0 : content.read(ByteBuffer.wrap(into, from, length));
                } catch (ObjectStoreException e) {
                    throw new PackContentException(String.valueOf(e.getMessage()), e);
                }
            }

            @Override
            public void close() {
                content.close();
            }
        };
    }

    /** Returns the remote copy of a version if it must be restored from an archive class before it can be read. */
    public Optional<RemoteCopy> findArchivedCopy(ContainerEntry container, Generation version, ArchiveRestores restores)
            throws ObjectStoreException {
        Optional<RemoteCopy> copy = findRemoteCopy(container.ref(), version);
        return copy.isPresent() && (candidates.stat(container, version).filter(ObjectStat::isArchived).isPresent()
                || restores.isNeeded(copy.get())) ? copy : Optional.empty();
    }
}
