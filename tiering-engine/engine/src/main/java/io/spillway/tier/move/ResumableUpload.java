package io.spillway.tier.move;

import java.io.IOException;
import java.util.List;
import java.util.Optional;

import io.spillway.cloud.api.CloudException;
import io.spillway.cloud.api.CloudKey;
import io.spillway.cloud.api.CloudReader.UploadListing;
import io.spillway.cloud.api.CloudRef.ExactRef;
import io.spillway.cloud.api.CloudRemover.Removal;
import io.spillway.cloud.api.CloudSource;
import io.spillway.cloud.api.StoredObject;
import io.spillway.cloud.api.UploadJournal;
import io.spillway.cloud.api.UploadJournal.UploadId;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.transition.Intent;
import io.spillway.cluster.api.transition.TransitionState;
import io.spillway.cluster.api.transition.TransitionState.Abandonable;
import io.spillway.cluster.api.transition.TransitionState.Attempt;
import io.spillway.cluster.api.transition.TransitionState.Attempted;
import io.spillway.cluster.api.transition.TransitionState.Evidence;
import io.spillway.cluster.api.transition.TransitionState.Planned;
import io.spillway.cluster.api.transition.TransitionState.RemoteObject;
import io.spillway.cluster.api.transition.TransitionState.Uploaded;
import io.spillway.cluster.api.transition.TransitionState.Uploading;
import io.spillway.cluster.api.transition.TransitionState.Verified;
import io.spillway.cluster.api.transition.Transitions.Advance;
import io.spillway.tier.fault.Step;
import io.spillway.tier.pack.NativeName;
import io.spillway.tier.pack.PackLayout;
import io.spillway.tier.proof.RemoteVerifier;
import io.spillway.tier.targets.Target;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The write and verify stages for a batch of one object, which may take hours. Each step is stored in the intent, and
 * the upload continues from whichever state it finds. Not thread-safe.
 *
 * <p>After a crash or a lost answer, the target is asked for the attempt's key. If the object is not there, the next
 * attempt gets a new key, so that a late request can never overwrite what a pointer names.
 */
final class ResumableUpload {
    private static final Logger LOG = LoggerFactory.getLogger(ResumableUpload.class);
    /** S3's version ID of an object that the next write replaces, in a bucket whose versioning is suspended. */
    private static final String NULL_VERSION_ID = "null";

    private final Uploader uploader;
    private final Committer committer;
    private final UploadSource source;
    private final Target target;
    private Intent intent;
    /** Set once the intent is committed, abandoned or taken over by another node. */
    private @Nullable MoveResult result;

    ResumableUpload(Uploader uploader, Committer committer, UploadSource source, Target target, Intent intent) {
        this.uploader = uploader;
        this.committer = committer;
        this.source = source;
        this.target = target;
        this.intent = intent;
    }

    MoveResult run() throws ObjectStoreException, CloudException, IOException {
        if (intent.state() instanceof Uploading uploading) {
            resolveUnknownOutcome(uploading.uploadId().isPresent());
        }
        while (result == null) {
            switch (intent.state()) {
                case Planned planned -> advance(Step.ATTEMPT, planned.upload(source.nameAttempt(target.layout(), 1)));
                case Uploading _ -> upload();
                case Uploaded uploaded -> verify(uploaded);
                // A newer version has overtaken this one, and must stay visible under the native name.
                case Verified _ when NativeName.isNative(key()) && source.wouldHideCurrentVersion() ->
                    startNextAttempt(Target.Layout.PACKS);
                case Verified verified -> result = committer.commitObject(intent, verified);
                default -> result = MoveResult.of(new Advance.Advanced(intent));
            }
        }
        return result;
    }

    private void upload() throws ObjectStoreException, CloudException, IOException {
        UploadSource.Encoded encoded;
        StoredObject stored;
        try {
            encoded = source.encode(attempt());
            if (encoded.stored().length() > target.store().capabilities().maxObjectBytes()) {
                abandon("its " + encoded.stored().length() + " bytes are more than target " + target.name()
                        + " takes in one object");
                return;
            }
            stored = uploader.put(target, key(), encoded.stored(), new PartJournal(encoded.layout()));
        } catch (SupersededException e) {
            target.store().cancel(e.upload);
            return;
        } catch (CloudException.OutcomeUnknown e) {
            Uploading before = uploading();
            resolveUnknownOutcome(before.uploadId().isPresent());
            if (result == null && before.equals(intent.state())) {
                // The parts stay in the target. The upload resumes after the circuit breaker's pause.
                throw e;
            }
            return;
        } catch (CloudException.PreconditionFailed _) {
            resolveUnknownOutcome(false);
            return;
        } catch (CloudException.Corrupt e) {
            retry(String.valueOf(e.getMessage()));
            return;
        } catch (CloudException.Refused e) {
            fallBackToPack(e);
            return;
        }
        recordUploaded(stored, encoded);
    }

    /** Continues with a pack if the target refuses only this object's name or metadata, which its owner has chosen. */
    private void fallBackToPack(CloudException.Refused refusal)
            throws ObjectStoreException, CloudException, IOException {
        if (!NativeName.isNative(key())) {
            throw refusal;
        }
        try {
            target.verifyWritable();
        } catch (CloudException e) {
            refusal.addSuppressed(e);
            throw refusal;
        }
        startNextAttempt(Target.Layout.PACKS);
    }

    /** Adopts the attempt's object if it is intact. If it is absent, only a resumable attempt continues. */
    private void resolveUnknownOutcome(boolean resumable) throws ObjectStoreException, CloudException, IOException {
        try {
            UploadSource.Encoded encoded = source.encodeWithChecksum(attempt());
            CloudSource bytes = encoded.stored();
            uploader.failpoints().before(Step.PROOF);
            StoredObject found = source.findUploaded(attempt());
            if (!survivesNextWrite(found)) {
                retry("the bucket kept no version of it");
                return;
            }
            RemoteVerifier.compare(found, target.toRemoteObject(found, bytes.length(), bytes.crc32c()), () -> bytes,
                    uploader.now());
            RemoteVerifier.requireLastByte(target, found.ref(), found.length());
            uploader.failpoints().after(Step.PROOF);
            removeLeftovers(found);
            recordUploaded(found, encoded);
        } catch (CloudException.NotFound e) {
            if (!resumable) {
                retry("no answer came, and " + e.getMessage());
            }
        } catch (CloudException.Corrupt e) {
            retry(String.valueOf(e.getMessage()));
        }
    }

    /** Removes the open uploads and duplicate versions of a successful attempt, which no garbage note will cover. */
    private void removeLeftovers(StoredObject kept) throws CloudException {
        CloudKey key = key();
        for (UploadListing.Open open : target.openUploads(key.value())) {
            // Other attempts and other programs upload to native names too.
            if (open.upload().key().equals(key)
                    && (!NativeName.isNative(key) || uploading().uploadId().equals(Optional.of(open.upload().id())))) {
                uploader.failpoints().before(Step.REMOVE);
                target.store().cancel(open.upload());
                uploader.failpoints().after(Step.REMOVE);
            }
        }
        if (NativeName.isNative(key)) {
            List<ExactRef> duplicates = target.markedVersions(key, attempt().mark(intent.id())).stream()
                    .map(StoredObject::ref).filter(ref -> !ref.equals(kept.ref())).toList();
            // A duplicate that cannot be deleted now is deleted with the object.
            List<Removal> _ = duplicates.isEmpty() ? List.of() : target.store().delete(duplicates);
        }
    }

    private static boolean survivesNextWrite(StoredObject stored) {
        return !NativeName.isNative(stored.key()) || !stored.version().orElse(NULL_VERSION_ID).equals(NULL_VERSION_ID);
    }

    private void recordUploaded(StoredObject stored, UploadSource.Encoded encoded)
            throws ObjectStoreException, CloudException, IOException {
        if (!survivesNextWrite(stored)) {
            throw new CloudException.Refused("storing \"" + stored.key() + "\" under its own name",
                    "the bucket keeps no versions any more; turn its versioning on");
        }
        RemoteObject remote = target.toRemoteObject(stored, encoded.stored().length(), encoded.stored().crc32c());
        advance(Step.UPLOADED, uploading().uploaded(remote, Uploader.locateEntries(stored.key(), encoded.layout())));
        target.compression().recordUpload(encoded.layout());
    }

    private void verify(Uploaded uploaded) throws ObjectStoreException, CloudException, IOException {
        try {
            uploader.failpoints().before(Step.PROOF);
            Evidence evidence = RemoteVerifier.verify(target, uploaded.remote(),
                    () -> source.encodeWithChecksum(uploaded.attempt()).stored(), uploader.now());
            uploader.failpoints().after(Step.PROOF);
            advance(Step.VERIFIED, uploaded.verified(evidence));
        } catch (CloudException.NotFound | CloudException.PreconditionFailed | CloudException.Corrupt e) {
            retry(String.valueOf(e.getMessage()));
        }
    }

    private void retry(String reason) throws ObjectStoreException, CloudException, IOException {
        if (attempt().number() >= uploader.settings().maxAttempts()) {
            abandon("gave up after " + attempt().number() + " uploads: " + reason);
        } else {
            LOG.warn("an upload to target {} is repeated: {}", target.name(), reason);
            // An object that has fallen back to a pack does not try its native name again.
            startNextAttempt(NativeName.isNative(key()) ? target.layout() : Target.Layout.PACKS);
        }
    }

    private void startNextAttempt(Target.Layout layout) throws ObjectStoreException, CloudException, IOException {
        advance(Step.ATTEMPT,
                ((Attempted) intent.state()).nextAttempt(source.nameAttempt(layout, attempt().number() + 1)));
    }

    private void abandon(String reason) throws ObjectStoreException {
        advance(Step.ABANDON, ((Abandonable) intent.state()).abandon(reason));
    }

    private void advance(Step step, TransitionState next) throws ObjectStoreException {
        Advance outcome = uploader.journal().advance(step, intent, next);
        if (outcome instanceof Advance.Advanced(Intent advanced)) {
            intent = advanced;
        } else {
            result = MoveResult.of(outcome);
        }
    }

    private Uploading uploading() {
        return (Uploading) intent.state();
    }

    private Attempt attempt() {
        return ((Attempted) intent.state()).attempt();
    }

    private CloudKey key() {
        return target.cloudKey(attempt().remoteKey());
    }

    /** Stores the ID of a multipart upload in the intent, before its first part is sent. */
    private final class PartJournal implements UploadJournal {
        /**
         * Precedes the ID of an encrypted upload. It must not resume with differently compressed bytes: two plaintexts
         * under one key and nonce would let an observer read and forge both.
         */
        private final String fingerprint;

        PartJournal(PackLayout layout) throws CloudException {
            fingerprint = Target.isEncrypted(key()) ? layout.fingerprint() + " " : "";
            if (!uploading().uploadId().orElse(fingerprint).startsWith(fingerprint)) {
                throw new CloudException.Corrupt("\"" + key() + "\" was begun with differently compressed bytes");
            }
        }

        @Override
        public void record(UploadId upload) throws IOException {
            try {
                advance(Step.UPLOAD_ID, uploading().resumable(fingerprint + upload.id()));
            } catch (ObjectStoreException e) {
                throw new IOException("the upload's id could not be recorded: " + e.getMessage(), e);
            }
            if (result != null) {
                throw new SupersededException(upload);
            }
        }

        @Override
        public Optional<UploadId> find() {
            return uploading().uploadId().map(id -> new UploadId(key(), id.substring(fingerprint.length())));
        }

        /** The intent drops the ID with its next state. */
        @Override
        public void clear() {}
    }

    /** The intent was superseded before it stored this upload's ID, so nobody else can cancel the upload. */
    private static final class SupersededException extends IOException {
        private final UploadId upload;

        SupersededException(UploadId upload) {
            super("the intent was superseded while its upload began");
            this.upload = upload;
        }
    }
}
