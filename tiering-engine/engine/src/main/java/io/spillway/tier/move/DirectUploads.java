package io.spillway.tier.move;

import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;

import io.spillway.cloud.api.CloudException;
import io.spillway.cluster.api.imports.DirectObject;
import io.spillway.cluster.api.imports.DirectPack;
import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.name.VersionId;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.transition.Candidates.ContainerEntry;
import io.spillway.cluster.api.transition.Intent.Cause;
import io.spillway.cluster.api.transition.Intent.Generation;
import io.spillway.cluster.api.transition.Intent.IntentId;
import io.spillway.cluster.api.transition.TransitionState.Attempt;
import io.spillway.tier.backup.ImportBackups;
import io.spillway.tier.pack.PackIdentity;
import io.spillway.tier.pack.PackLayout;
import io.spillway.tier.release.CopyVerifier;
import io.spillway.tier.release.CopyVerifier.VerifiedCopy;
import io.spillway.tier.targets.Target;
import io.spillway.tier.targets.Targets;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The pipeline's end for imports, which write files straight into packs. No local copy waits for a release, so a pack
 * needs the verifier's proof before its commit, and the import backs up its bucket before it reports success.
 */
public record DirectUploads(MovePipeline pipeline, CopyVerifier verifier, ImportBackups backups, Targets targets) {
    private static final Logger LOG = LoggerFactory.getLogger(DirectUploads.class);

    /** Returns the size of a pack, or nothing if the target takes none from imports now. */
    public Optional<PackLimits> packLimits(AccountName account, String target) {
        return admitImport(account, target, 0).map(_ -> pipeline.admission().packLimits(target))
                .filter(limits -> limits.objects() > 1);
    }

    /**
     * Begins a pack for at most this many stored bytes.
     *
     * @param stillWanted asks the policy again after the upload
     */
    public Optional<DirectPack> open(ContainerEntry bucket, String target, long bytes, Cause cause,
            BooleanSupplier stillWanted) {
        return admitImport(bucket.account(), target, bytes)
                .map(found -> new OpenPack(new Delivery(bucket, found, cause, stillWanted), bytes,
                        /* hasFallback= */ true));
    }

    private Optional<Target> admitImport(AccountName account, String target, long bytes) {
        return pipeline.admission().admitImport(target, bytes)
                .filter(found -> CopyVerifier.findObstacle(found, account).isEmpty());
    }

    public PackLimits offloadPackLimits(String target) {
        return pipeline.admission().packLimits(target);
    }

    /** Begins a shared pack of an offload. Its upload throws where that of an import would fall back to local disks. */
    public DirectPack openOffloadPack(ContainerEntry bucket, String target, long bytes, Cause cause,
            BooleanSupplier stillWanted) throws ObjectStoreException {
        return new OpenPack(admitOffload(bucket, target, bytes, cause, stillWanted), bytes, /* hasFallback= */ false);
    }

    /** Begins the pack of one offloaded file. */
    public DirectObject openObject(ContainerEntry bucket, String target, long bytes, Cause cause,
            BooleanSupplier stillWanted) throws ObjectStoreException {
        return admitOffload(bucket, target, bytes, cause, stillWanted);
    }

    private Delivery admitOffload(ContainerEntry bucket, String target, long bytes, Cause cause,
            BooleanSupplier stillWanted) throws ObjectStoreException {
        return new Delivery(bucket, pipeline.admission().admitOffload(target, bytes)
                .orElseThrow(() -> unavailable(target, "it is unreachable or full")), cause, stillWanted);
    }

    private static ObjectStoreException.Unavailable unavailable(String target, @Nullable String reason) {
        return new ObjectStoreException.Unavailable("target " + target + " takes no files now (" + reason
                + "); see: spillway target list", Duration.ofMinutes(1));
    }

    private interface Sender {
        Uploader.UploadedPack send(Attempt attempt) throws ObjectStoreException, CloudException, IOException;
    }

    /** Takes one pack through the checks before and after its upload. */
    private final class Delivery implements DirectObject {
        private final ContainerEntry bucket;
        private final Target target;
        private final Cause cause;
        private final BooleanSupplier stillWanted;
        private boolean committing;

        Delivery(ContainerEntry bucket, Target target, Cause cause, BooleanSupplier stillWanted) {
            this.bucket = bucket;
            this.target = target;
            this.cause = cause;
            this.stillWanted = stillWanted;
        }

        @Override
        public DirectPack.Uploaded upload(ObjectKey key, VersionId version, List<Extent> metachunks, Content content)
                throws ObjectStoreException, IOException {
            PackLayout layout = PackLayout.of(IntStream.range(0, metachunks.size())
                    .mapToObj(index -> new PackIdentity(pipeline.reader().versions().cluster(), bucket.account(),
                            bucket.name(), key,
                            version, index, metachunks.size(), metachunks.get(index).length(),
                            metachunks.get(index).blocksDigest()))
                    .toList());
            return deliver(version, 1,
                    attempt -> new StreamedUpload(pipeline.uploader(), pipeline.scratch(), target, content)
                            .run(bucket.ref(), attempt, layout, metachunks.stream().map(Extent::blockCrcs).toList()));
        }

        DirectPack.Uploaded deliver(VersionId first, int objects, Sender sender)
                throws ObjectStoreException, IOException {
            Admission admission = pipeline.admission();
            Uploader uploader = pipeline.uploader();
            try {
                requireAllowed();
                admission.verifyOwnership(target);
                Uploader.UploadedPack pack = sender.send(uploader.attempts().forSharedPack(new IntentId(first.value()),
                        bucket.account(), target, Optional.empty()));
                VerifiedCopy copy = verifier.verifyImport(bucket.ref(), target, pack.upload().remote(),
                        pack.upload().evidence());
                committing = true;
                admission.recordUpload(target);
                requireAllowed();
                return new DirectPack.Uploaded(new DirectPack.Receipt(pack.upload().note(), copy.remote(),
                        copy.evidence(), objects, pipeline.committer().compactionDue(), cause, target.storageClass()),
                        pack.entries());
            } catch (CopyVerifier.NotTrustedException e) {
                throw unavailable(target.name(), e.getMessage());
            } catch (CloudException e) {
                admission.recordFailure(target, objects, e);
                throw unavailable(target.name(), e.getMessage());
            }
        }

        private void requireAllowed() throws ObjectStoreException {
            if (!stillWanted.getAsBoolean() || targets.evacuation(target.name()).isPresent()
                    || !targets.find(target.name()).map(Target::fingerprint)
                            .equals(Optional.of(target.fingerprint()))) {
                throw unavailable(target.name(), "the target or the policy has changed");
            }
        }

        @Override
        public void close() {
            if (committing) {
                backups.endCommit();
            }
        }
    }

    private final class OpenPack implements DirectPack {
        private final Delivery delivery;
        private final boolean hasFallback;
        private final Batch batch;
        private final PackWriter writer;
        private long bytesLeft;

        OpenPack(Delivery delivery, long bytes, boolean hasFallback) {
            this.delivery = delivery;
            this.hasFallback = hasFallback;
            this.bytesLeft = bytes;
            this.batch = pipeline.admission().openBatch(delivery.bucket, Admission.Direction.TO,
                    delivery.target.name());
            // A slow share needs many packs at once, and must not occupy the memory of other moves.
            this.writer = new PackWriter(delivery.target,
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
                return Optional.of(delivery.deliver(writer.firstVersion(), writer.layout().entries().size(),
                        attempt -> pipeline.uploader().uploadPack(batch.container.ref(), delivery.target, attempt,
                                writer)));
            } catch (ObjectStoreException.Unavailable | IOException e) {
                if (!hasFallback) {
                    throw e instanceof ObjectStoreException known
                            ? known
                            : unavailable(delivery.target.name(), e.getMessage());
                }
                LOG.warn("A pack for target {} failed, so the import stores its files locally: {}",
                        delivery.target.name(),
                        e.getMessage());
                return Optional.empty();
            }
        }

        @Override
        public void close() throws IOException {
            try (batch; delivery) {
                writer.close();
            }
        }
    }
}
