package io.spillway.tier.move;

import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;

import io.spillway.cloud.api.CloudException;
import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.imports.DirectPack;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.name.VersionId;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.registry.TargetRecords;
import io.spillway.cluster.api.transition.Candidates.ContainerEntry;
import io.spillway.cluster.api.transition.Intent.Cause;
import io.spillway.cluster.api.transition.Intent.Generation;
import io.spillway.cluster.api.transition.Intent.IntentId;
import io.spillway.cluster.api.transition.TransitionState.Evidence;
import io.spillway.cluster.api.transition.TransitionState.RemoteObject;
import io.spillway.tier.backup.Backup;
import io.spillway.tier.backup.BackupMaker;
import io.spillway.tier.proof.RemoteVerifier;
import io.spillway.tier.targets.Target;
import io.spillway.tier.targets.Targets;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The pipeline's end for imports, which write files straight into packs. No local copy waits for a release, so a pack
 * passes the release's checks before its commit, and the import backs up its bucket before it reports success.
 */
public final class DirectUploads {
    private static final Logger LOG = LoggerFactory.getLogger(DirectUploads.class);

    private final MovePipeline pipeline;
    private final BackupMaker backups;
    private final Targets targets;
    /** At most one entry for each bucket and target. */
    private final Set<PendingBackup> pending = ConcurrentHashMap.newKeySet();

    private record PendingBackup(ContainerRef bucket, String target) {}

    public DirectUploads(MovePipeline pipeline, BackupMaker backups, Targets targets) {
        this.pipeline = pipeline;
        this.backups = backups;
        this.targets = targets;
    }

    /** Returns the size of a pack, or nothing if the target takes none from imports now. */
    public Optional<PackLimits> limits(String target) {
        return pipeline.admission().admitImport(target, 0).map(_ -> pipeline.admission().limits(target))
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

    /** Backs up the metadata that points to imported packs. A target that was removed holds none of them. */
    public void backUp(ContainerRef bucket, String name) throws ObjectStoreException, CloudException, IOException {
        if (targets.names().containsAll(TargetRecords.members(name))) {
            Target target = targets.find(name).orElseThrow(() -> new IOException("the target cannot be opened"));
            Backup _ = backups.backUp(bucket, target);
            Backup _ = backups.backUpNamespace(target);
        }
    }

    /**
     * Backs up the buckets of imports that are still running, paused or cancelled. For a finished import this records
     * the job's end, so that a restored node does not resume it.
     */
    public void backUpPending() throws ObjectStoreException {
        for (PendingBackup backup : List.copyOf(pending)) {
            try {
                pending.remove(backup);
                backUp(backup.bucket, backup.target);
            } catch (ObjectStoreException | CloudException | IOException e) {
                if (pipeline.reader().versions().candidates().container(backup.bucket).isPresent()) {
                    LOG.warn("Imported objects are not backed up to target {} yet; retrying: {}", backup.target,
                            e.getMessage());
                    pending.add(backup);
                }
            }
        }
    }

    private final class OpenPack implements DirectPack {
        private final Admission admission = pipeline.admission();
        private final Target target;
        private final Cause cause;
        private final BooleanSupplier stillWanted;
        private final Batch batch;
        private final PackWriter writer;
        private long bytesLeft;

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
            return writer.addNew(length, content, digest -> pipeline.reader().versions().identify(batch.container,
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
            return new Uploaded(new Receipt(pack.upload().note(), remote, evidence, pack.entries().size(),
                    pipeline.committer().compactionDue(), cause, target.storageClass()), pack.entries());
        }

        @Override
        public void close() throws IOException {
            pending.add(new PendingBackup(batch.container.ref(), target.name()));
            try (batch) {
                writer.close();
            }
        }
    }
}
