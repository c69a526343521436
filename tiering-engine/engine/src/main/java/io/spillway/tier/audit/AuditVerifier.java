package io.spillway.tier.audit;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

import io.spillway.cloud.api.CloudException;
import io.spillway.cloud.api.CloudReader.CloudContent;
import io.spillway.cloud.api.CloudReader.ReadRange;
import io.spillway.cloud.api.CloudRef;
import io.spillway.cloud.api.StoredObject;
import io.spillway.cloud.api.TargetCapabilities.StatEvidence;
import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.object.ObjectStat;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.transition.RemoteObjects;
import io.spillway.cluster.api.transition.RemoteObjects.Cause;
import io.spillway.cluster.api.transition.RemoteObjects.Doubt;
import io.spillway.cluster.api.transition.RemoteObjects.Grade;
import io.spillway.cluster.api.transition.RemoteObjects.Held;
import io.spillway.cluster.api.transition.RemoteObjects.Proof;
import io.spillway.cluster.api.transition.TransitionState.Evidence;
import io.spillway.cluster.api.transition.TransitionState.RemoteObject;
import io.spillway.tier.encryption.DecryptingReader;
import io.spillway.tier.encryption.DecryptingReader.ClearPack;
import io.spillway.tier.pack.PackName;
import io.spillway.tier.proof.RemoteVerifier;
import io.spillway.tier.targets.Target;

/** Verifies remote objects by digest, by a sample read, or by a full read. */
final class AuditVerifier {
    /** A sample reads this many bytes, since an encrypted object is fetched in blocks of about this size. */
    private static final int SAMPLE_BYTES = 16 << 10;
    /** A sample of an encrypted pack also reads the pack's table. */
    static final int MAX_SAMPLE_BYTES = SAMPLE_BYTES + DecryptingReader.TABLE_BYTES;
    static final int MAX_REQUESTS_PER_OBJECT = 3;

    private final Target target;
    private final RemoteObjects objects;
    private final AuditBudget budget;
    private final RandomGenerator random;
    private final BlockSample blocks;
    private final boolean statReadsAllBytes;
    private final Consumer<StoredObject> statListener;

    /** @param statListener receives the target's metadata of each object that Spillway has not locked itself */
    AuditVerifier(Target target, AuditBudget budget, AuditPorts ports, Consumer<StoredObject> statListener)
            throws CloudException {
        this.statListener = statListener;
        this.objects = ports.objects();
        this.target = target;
        this.budget = budget;
        this.random = ports.random();
        this.blocks = new BlockSample(ports);
        this.statReadsAllBytes = target.store().capabilities().evidence().stat() == StatEvidence.READ_AGAIN;
    }

    /** Whether the target reads all bytes whenever it is asked for a digest. */
    boolean statReadsAllBytes() {
        return statReadsAllBytes;
    }

    /**
     * Checks the object's digest, and reads some or all of its bytes.
     *
     * @param container the container that refers to the object
     * @param asked the requested depth; a target that always reads all bytes gives a full verification
     * @return the new result, or the previous one marked with the fault
     * @throws CloudException if the target failed, so that the object's state is unknown
     */
    Proof verify(ContainerRef container, Held held, Grade asked, Instant now) throws CloudException,
            AuditSuspendedException {
        RemoteObject object = held.object();
        // What has to be restored before it is read is not read for this.
        // The target's digest alone cannot clear a pack in which a read has found other bytes.
        boolean digestOnly = ObjectStat.isArchive(target.storageClass())
                && held.proof().doubt().filter(doubt -> doubt.cause() == Cause.ALTERED).isEmpty();
        Grade wanted = digestOnly ? Grade.DIGEST : statReadsAllBytes ? Grade.WHOLE : asked;
        CloudRef ref = target.exactRef(object).ref();
        // A digest that the target recomputes cannot detect tampering, so encrypted bytes are read here instead.
        boolean readsThere = statReadsAllBytes && !isEncrypted(ref);
        try {
            budget.chargeRequest();
            Evidence _ = RemoteVerifier.reverify(target, exact -> {
                StoredObject stored = readsThere ? target.store().stat(exact) : target.store().recorded(exact);
                if (!isOwnLock(container, stored)) {
                    statListener.accept(stored);
                }
                return stored;
            }, object,
                    held.first(), now);
            if (readsThere) {
                budget.chargeBytes(object.length());
                return new Proof(Grade.WHOLE, now, Optional.empty());
            }
        } catch (CloudException.NotFound | CloudException.PreconditionFailed | CloudException.Corrupt e) {
            return confirmFailure(held, e, now);
        }
        try {
            return new Proof(read(container, object, ref, wanted), now, Optional.empty());
        } catch (CloudException.Archived _) {
            // Keep an earlier finding of corruption, which cannot be rechecked while the object is archived.
            return held.proof().doubt().filter(former -> former.cause() == Cause.ALTERED).isPresent()
                    ? held.proof()
                    : withFault(held, Cause.ARCHIVED, now);
        } catch (CloudException.NotFound | CloudException.PreconditionFailed | CloudException.Corrupt e) {
            return confirmFailure(held, e, now);
        }
    }

    private Grade read(ContainerRef container, RemoteObject object, CloudRef ref, Grade wanted)
            throws CloudException, AuditSuspendedException {
        try {
            return switch (wanted) {
                case DIGEST -> Grade.DIGEST;
                case SAMPLE -> verifySample(container, object, ref);
                case WHOLE -> verifyAllBytes(object, ref);
            };
        } catch (CloudException.Unavailable e) {
            // Otherwise a truncated object would pass for an outage, and stop every audit.
            RemoteVerifier.requireLastByte(target, target.exactRef(object), object.length());
            throw e;
        }
    }

    /** The packs of a bucket with object lock are locked on purpose, though never by a legal hold. */
    private boolean isOwnLock(ContainerRef container, StoredObject stored) {
        try {
            return stored.lockedUntil().filter(until -> !until.equals(Instant.MAX)).isPresent()
                    && objects.lastChangeIfLocking(container).isPresent();
        } catch (ObjectStoreException _) {
            // The bucket is gone or cannot be read, so the lock is reported like any other.
            return false;
        }
    }

    private static boolean isEncrypted(CloudRef ref) {
        return PackName.of(ref.key()).flatMap(PackName::keyId).isPresent();
    }

    /** Marks the object as missing or altered, after verifying that this is the target we wrote to. */
    private Proof confirmFailure(Held held, CloudException why, Instant now) throws CloudException,
            AuditSuspendedException {
        budget.chargeRequest();
        target.ownership().verify();
        return withFault(held, why instanceof CloudException.NotFound ? Cause.MISSING : Cause.ALTERED, now);
    }

    private static Proof withFault(Held held, Cause cause, Instant now) {
        Instant since = held.proof().doubt().filter(former -> former.cause() == cause).map(Doubt::since).orElse(now);
        return new Proof(held.proof().grade(), held.proof().at(), Optional.of(new Doubt(cause, since)));
    }

    /** Verifies a random block. Encrypted blocks are authenticated; the directory has checksums of unencrypted ones. */
    private Grade verifySample(ContainerRef container, RemoteObject object, CloudRef ref)
            throws CloudException, AuditSuspendedException {
        if (!isEncrypted(ref) && verifyBlock(container, object, ref)) {
            return Grade.SAMPLE;
        }
        if (isEncrypted(ref)) {
            budget.chargeRequest();
            budget.chargeBytes(Math.min(object.length(), DecryptingReader.TABLE_BYTES));
        }
        ClearPack pack = target.reader().openPack(ref, object.length());
        budget.chargeRequest();
        budget.chargeBytes(SAMPLE_BYTES);
        try (CloudContent content = pack.ranges().open(new ReadRange.Part(random.nextLong(pack.length()), 1))) {
            boolean _ = content.fill(ByteBuffer.allocate(1));
        }
        // Reading one unencrypted byte verifies no content.
        return isEncrypted(ref) ? Grade.SAMPLE : Grade.DIGEST;
    }

    private boolean verifyBlock(ContainerRef container, RemoteObject object, CloudRef ref)
            throws CloudException, AuditSuspendedException {
        try {
            boolean read = blocks.read(container, ref.key(), object);
            if (read) {
                budget.chargeRequest();
                budget.chargeBytes(BlockSample.SAMPLE_BYTES);
            }
            return read;
        } catch (ObjectStoreException.Damaged e) {
            throw new CloudException.Corrupt(String.valueOf(e.getMessage()), e);
        } catch (ObjectStoreException | IOException _) {
            // The version was deleted, or its bucket or target is unavailable. The caller falls back to a one-byte
            // read.
            return false;
        }
    }

    private Grade verifyAllBytes(RemoteObject object, CloudRef ref) throws CloudException, AuditSuspendedException {
        budget.chargeRequest();
        budget.chargeRequest();
        budget.chargeBytes(object.length());
        RemoteVerifier.verifyAllBytes(target.store().recorded(ref), target.storedSource(object));
        return Grade.WHOLE;
    }
}
