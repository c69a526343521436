package io.spillway.transfer.folder;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

import io.spillway.cluster.api.imports.ObjectImports;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.name.VersionId;
import io.spillway.cluster.api.object.BatchReads;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.line.meter.Wait;
import io.spillway.line.meter.Work;
import io.spillway.transfer.Finding.Kind;
import io.spillway.transfer.ItemBatch;
import io.spillway.transfer.Tally;
import io.spillway.transfer.Transfer;
import io.spillway.transfer.Transfer.Item;
import io.spillway.transfer.TransferException;
import io.spillway.transfer.TransferRequest.Option;
import io.spillway.transfer.bucket.OffloadTargets;
import io.spillway.transfer.bucket.PacksAhead;

/** Files that share one page of the bucket, their syncs and one log command. */
final class FileBatch extends ItemBatch implements PacksAhead.Packable {
    private final FolderImport job;
    /** Takes the results of a plan. */
    private final Optional<KeptWalk.Part> walk;
    private List<ImportedFile> files = members(ImportedFile.class);

    FileBatch(FolderImport job, List<Item> members, Optional<KeptWalk.Part> walk) {
        super(members, job.throttle);
        this.job = job;
        this.walk = walk;
    }

    @Override
    public List<ImportedFile> findFilesToPack() throws ObjectStoreException {
        lookUp();
        return files.stream().filter(file -> file.comparison().isNewOrTouched()).toList();
    }

    /** Files in packs count toward their upload's weight instead. */
    @Override
    public int weight() {
        return Math.max(1, super.weight() - (int) files.stream().filter(ImportedFile::isInPack).count());
    }

    @Override
    public void copy(Tally tally) throws TransferException, ObjectStoreException {
        for (ImportedFile file : files) {
            file.awaitPack(tally);
        }
        files = files.stream().filter(file -> !file.isStored()).toList();
        super.copy(tally);
        job.tree.requireReachable();
        if (job.direct.targets() instanceof OffloadTargets targets) {
            targets.moveLocal(job.request.bucket(), offloaded().stream()
                    .collect(Collectors.toMap(ImportedFile::key, file -> file.offloadMove().orElseThrow())));
        }
    }

    @Override
    public void plan(Tally tally) throws TransferException, ObjectStoreException {
        super.plan(tally);
        if (!files.stream().allMatch(file -> file.comparison().isUntouched())
                || !members(OptionalFolder.class).isEmpty() || !tally.findings().isEmpty()) {
            // Attributes that a lost connection hid must not count as changes.
            job.tree.requireReachable();
        }
        offloaded().forEach(file -> tally.add(Tally.Count.DUE, file.bytes()));
        walk.ifPresent(this::addTo);
    }

    private void addTo(KeptWalk.Part part) {
        for (Item member : members()) {
            switch (member) {
                case ImportedFile file -> file.addTo(part);
                case OptionalFolder folder -> folder.addTo(part);
                case Transfer.Skipped skipped -> part.keep(skipped);
                // The files that an offload leaves on the share count only in its plan.
                case Item _ -> {
                }
            }
        }
        part.finish();
    }

    @Override
    protected void compareTogether(Tally tally) throws TransferException, ObjectStoreException {
        if (job.direct.targets() instanceof OffloadTargets targets) {
            Set<ObjectKey> local = targets.findLocal(job.request.bucket(), offloaded().stream()
                    .filter(file -> file.comparison().onlyTarget().isEmpty()).map(ImportedFile::key).toList());
            for (ImportedFile file : offloaded()) {
                tally.add(Tally.Count.DUE, file.bytes());
                if (local.contains(file.key())) {
                    tally.report(Kind.NOT_IN_TARGET, file.name(),
                            "spillway object explain shows what keeps it local");
                }
            }
        }
    }

    @Override
    public void compare(Tally tally) throws TransferException, ObjectStoreException {
        super.compare(tally);
        job.tree.requireReachable();
    }

    private List<ImportedFile> offloaded() {
        return files.stream().filter(file -> file.offloadMove().isPresent()).toList();
    }

    @Override
    protected void lookUp() throws ObjectStoreException {
        List<ImportedFile> all = new ArrayList<>(files);
        members(OptionalFolder.class).forEach(optional -> all.add(optional.folder()));
        Map<ObjectKey, BatchReads.Listed> found = job.bucket.findAll(all.stream().map(ImportedFile::key).toList());
        Set<VersionId> lost = job.bucket.findLost(found.values().stream().map(BatchReads.Listed::stat).toList());
        for (ImportedFile file : all) {
            BatchReads.Listed listed = found.get(file.key());
            if (listed != null) {
                file.comparison().setExisting(listed, lost.contains(listed.stat().version()));
            } else {
                file.comparison().setAbsent();
            }
        }
    }

    @Override
    protected void copyTogether() throws ObjectStoreException {
        if (job.request.has(Option.CHECKSUM)) {
            Set<VersionId> intact = job.bucket.readBack()
                    .findIntactInPacks(
                            files.stream().flatMap(file -> file.comparison().unchangedObject().stream()).toList());
            files.forEach(file -> file.comparison().markIntact(intact));
        }
        try (ObjectImports.Batch batch = job.writer.beginBatch()) {
            try {
                for (ImportedFile file : files) {
                    if (file.offloadMove().isEmpty()) {
                        file.addTo(batch, file.bytes(), /* takesTags= */ true);
                    }
                }
            } catch (TransferException.NoSpace | ObjectStoreException.InsufficientStorage _) {
                // What has fitted is committed, so that a policy can move it.
            }
            try (var _ = Work.waitFor(Wait.DISK)) {
                Set<ObjectKey> stored = batch.commit();
                files.forEach(file -> file.setStored(stored.contains(file.key())));
            }
        }
    }
}
