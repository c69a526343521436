package io.spillway.tier.move;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

import io.spillway.cloud.api.CloudException;
import io.spillway.cloud.api.CloudKey;
import io.spillway.cloud.api.CloudRef;
import io.spillway.cloud.api.CloudSource;
import io.spillway.cloud.api.StoredObject;
import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.transition.Candidates.ContainerEntry;
import io.spillway.cluster.api.transition.Intent.Cause;
import io.spillway.cluster.api.transition.Intent.Generation;
import io.spillway.cluster.api.transition.Intent.Movement;
import io.spillway.cluster.api.transition.RemoteObjects.Held;
import io.spillway.cluster.api.transition.TransitionState.Attempt;
import io.spillway.cluster.api.transition.TransitionState.Evidence;
import io.spillway.cluster.api.transition.TransitionState.RemoteObject;
import io.spillway.cluster.api.transition.Transitions.MovedMirror;
import io.spillway.tier.proof.RemoteVerifier;
import io.spillway.tier.targets.Target;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Evacuates one of a remote object's two mirrors. The stored bytes and their key do not change, so the other mirror can
 * stay. The metadata always points to two complete mirrors.
 *
 * @param from the pair that holds the object now
 * @param source the member being evacuated
 * @param destination the target that replaces it
 * @param to the resulting pair
 */
public record PairRoute(Target from, Target source, Target destination, Target to) {
    private static final Logger LOG = LoggerFactory.getLogger(PairRoute.class);

    /**
     * Moves a copy. Plans ordinary moves of its versions instead if the destination requires an encryption that the
     * copy lacks, or may have held its key before: a key is never used twice.
     *
     * @return false if it must be retried later
     */
    public boolean move(MovePipeline pipeline, ContainerEntry container, Held pack, boolean keyWasUsed, Cause cause)
            throws ObjectStoreException {
        SourceReader reader = pipeline.reader();
        try {
            List<Generation> live = new PackContents(reader.versions(), container.ref(), from, pack.object())
                    .listLive();
            if (!reader.breaker().admits(destination)) {
                return false;
            }
            try {
                if (keyWasUsed || !prepareEncryption(container, pack.object())) {
                    return planMoves(pipeline, container, live, cause);
                }
                boolean moved = copyAndCommit(pipeline.uploader(), container.ref(), pack, live);
                reader.breaker().recordUpload(destination);
                return moved;
            } catch (CloudException e) {
                reader.breaker().recordFailure(destination, e);
                if (e instanceof CloudException.Corrupt) {
                    // The copy that was to stay may be the corrupt one. Ordinary moves write both copies again.
                    return planMoves(pipeline, container, live, cause);
                }
            }
        } catch (CloudException | IOException e) {
            if (e instanceof CloudException.Archived || e.getCause() instanceof CloudException.Archived) {
                boolean _ = reader.restores().ensureRestored(pack.object());
            } else {
                LOG.warn("could not move a mirror of {} in target {}; will retry: {}", pack.object().key(), from.name(),
                        e.getMessage());
            }
        }
        return false;
    }

    private boolean planMoves(MovePipeline pipeline, ContainerEntry container, List<Generation> live, Cause cause)
            throws ObjectStoreException {
        return !pipeline.committer().journal().plan(container.ref(), live, cause, new Movement.Tier(to.name(),
                to.fingerprint(), to.storageClass(), Duration.ZERO, Optional.of(from.name()))).isEmpty();
    }

    /** Stores the account's key in the destination if the pack needs it. Returns false for unwanted plaintext. */
    private boolean prepareEncryption(ContainerEntry container, RemoteObject pack) throws CloudException, IOException {
        boolean encrypted = Target.isEncrypted(new CloudKey(pack.key()));
        if (encrypted) {
            destination.keys().ensureWrappedKey(container.account());
        }
        return encrypted || to.keys().keyForAccount(container.account()).isEmpty();
    }

    private boolean copyAndCommit(Uploader uploader, ContainerRef container, Held pack, List<Generation> live)
            throws ObjectStoreException, CloudException, IOException {
        RemoteObject former = pack.object();
        CloudKey key = new CloudKey(former.key());
        destination.ownership().verify();
        Attempt attempt = uploader.attempts().forMirror(destination, key);
        CloudSource bytes = from.storedSource(former);
        long note = uploader.upload(container, destination, attempt, bytes).note();
        StoredObject both = to.store().stat(CloudRef.newest(key));
        RemoteObject remote = to.toRemoteObject(both, former.length(), former.crc32c());
        Evidence evidence = RemoteVerifier.compare(both, remote, () -> bytes, uploader.now());
        return uploader.journal().moveCopy(new MovedMirror(container, pack.id(), note, attempt, former, remote,
                findObsoleteMirror(former), to.storageClass(), evidence, live));
    }

    /** Finds the copy in the source, which has a newer version than the pointer if a repair has rewritten it. */
    private RemoteObject findObsoleteMirror(RemoteObject paired) {
        RemoteObject own = source.resolve(paired).orElseThrow();
        try {
            StoredObject newest = source.store().recorded(CloudRef.newest(source.cloudKey(own.key())));
            return newest.length() == own.length() && newest.evidence().equals(source.mirrorChecksum(paired))
                    ? source.toRemoteObject(newest, own.length(), own.crc32c())
                    : own;
        } catch (CloudException _) {
            // The source may be evacuated because it no longer answers.
            return own;
        }
    }
}
