package io.spillway.tier.move;

import java.io.IOException;
import java.io.InputStream;
import java.util.Optional;
import java.util.function.BooleanSupplier;

import io.spillway.cloud.api.CloudException;
import io.spillway.cluster.api.imports.DirectPack;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.name.VersionId;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.transition.Candidates.ContainerEntry;
import io.spillway.cluster.api.transition.Intent.Cause;
import io.spillway.cluster.api.transition.Intent.Generation;
import io.spillway.cluster.api.transition.Intent.IntentId;
import io.spillway.cluster.api.transition.TransitionState.Evidence;
import io.spillway.cluster.api.transition.TransitionState.RemoteObject;
import io.spillway.tier.backup.ImportBackups;
import io.spillway.tier.proof.RemoteVerifier;
import io.spillway.tier.targets.Target;
import io.spillway.tier.targets.Targets;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The pipeline's end for imports, which write files straight into packs. No local copy waits for a release, so a pack
 * passes the release's checks before its commit, and the import backs up its bucket before it reports success.
 */
public record DirectUploads(MovePipeline pipeline, ImportBackups backups, Targets targets) {
    private static final Logger LOG = LoggerFactory.getLogger(DirectUploads.class);

    /** Returns the size of a pack, or nothing if the target takes none from imports now. */
    public Optional<PackLimits> packLimits(String target) {
        return pipeline.admission().admitImport(target, 0).map(_ -> pipeline.admission().packLimits(target))
                .filter(limits -> limits.objects() > 1);
    }

    /**
     * Begins a pack for at most this many stored bytes.
     *
     * @param stillWanted asks the policy again after the upload
     */
    public Optional<DirectPack> open(ContainerEntry bucket, String target, long bytes, Cause cause,
            BooleanSupplier stillWanted) {
        return pipeline.admission().admitImport(target, bytes)
                .map(found -> new OpenPack(bucket, found, bytes, cause, stillWanted));
    }

    private final class OpenPack implements DirectPack {
        private final Admission admission = pipeline.admission();
        private final Target target;
        private final Cause cause;
        private final BooleanSupplier stillWanted;
        private final Batch batch;
        private final PackWriter writer;
        private long bytesLeft;
        private boolean committing;

        OpenPack(ContainerEntry bucket, Target target, long bytes, Cause cause, BooleanSupplier stillWanted) {
            this.target = target;
            this.cause = cause;
            this.stillWanted = stillWanted;
            this.bytesLeft = bytes;
            this.batch = admission.openBatch(bucket, Admission.Direction.TO, target.name());
            // A slow share needs many packs at once, and must not occupy the memory of other moves.
            this.writer = new PackWriter(target,
                    PackBuffer.withinBudget(pipeline.scratch(), bytes).orElseGet(() -> batch.memory.allocate(bytes)));
        }

        @Override
        public byte[] append(ObjectKey key, VersionId version, long length, InputStream content) throws IOException {
            if (length > bytesLeft) {
                throw new IOException("the pack is full");
            }
            bytesLeft -= length;
            return writer.addNew(length, content, digest -> pipeline.reader().versions().packIdentityOf(batch.container,
                    new Generation(key, version, length, digest), length));
        }

        @Override
        public Optional<Uploaded> upload() throws ObjectStoreException {
            try {
                return isAllowed() ? Optional.of(uploadAndVerify()).filter(_ -> isAllowed()) : Optional.empty();
            } catch (CloudException e) {
                admission.recordFailure(target, writer.layout().entries().size(), e);
            } catch (IOException e) {
                LOG.warn("A pack for target {} failed, so the import stores its files locally: {}", target.name(),
                        e.getMessage());
            }
            return Optional.empty();
        }

        private boolean isAllowed() {
            return stillWanted.getAsBoolean() && targets.evacuation(target.name()).isEmpty()
                    && targets.find(target.name()).map(Target::fingerprint).equals(Optional.of(target.fingerprint()));
        }

        private Uploaded uploadAndVerify() throws ObjectStoreException, CloudException, IOException {
            Uploader uploader = pipeline.uploader();
            admission.verifyOwnership(target);
            var name = new IntentId(writer.firstVersion().value());
            Uploader.UploadedPack pack = uploader.uploadPack(batch.container.ref(), target,
                    uploader.attempts().forSharedPack(name, batch.container.account(), target, Optional.empty()),
                    writer);
            RemoteObject remote = pack.upload().remote();
            Evidence evidence = RemoteVerifier.reverify(target, remote, pack.upload().evidence(), uploader.now());
            RemoteVerifier.requireLastByte(target, target.exactRef(remote), remote.length());
            target.ownership().verify();
            admission.recordUpload(target);
            backups.beginCommit(batch.container.ref(), target);
            committing = true;
            return new Uploaded(new Receipt(pack.upload().note(), remote, evidence, pack.entries().size(),
                    pipeline.committer().compactionDue(), cause, target.storageClass()), pack.entries());
        }

        @Override
        public void close() throws IOException {
            if (committing) {
                backups.endCommit();
            }
            try (batch) {
                writer.close();
            }
        }
    }
}
