package io.spillway.share.free;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Optional;

import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.object.BatchReads;
import io.spillway.cluster.api.object.Checksum.ChecksumAlgorithm;
import io.spillway.cluster.api.object.ObjectContent;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.transition.Batches;
import io.spillway.line.Parallel;
import io.spillway.line.pace.Throttle;
import io.spillway.share.server.ShareFolder;
import io.spillway.share.server.ShareFolder.OpenFile;
import io.spillway.transfer.ItemBatch;
import io.spillway.transfer.PartsDigest;

/** Compares the bytes of files with their objects, and keeps each file that differs. */
record ContentCheck(ContainerName bucket, ShareFolder tree, BatchReads reads, Throttle throttle) {
    /** Each file weighs at least this much, so that a batch of tiny files does not wait for a share too long. */
    private static final int MIN_WEIGHT = ItemBatch.MAX_BYTES / 256;

    private interface FileCheck {
        void apply(CheckedFile file, ShareFolder folder) throws IOException, ObjectStoreException;
    }

    /** Downloads, decrypts and compares every byte. Neither a local copy nor the read cache is used. */
    void compareWithTarget(List<CheckedFile> files) throws ObjectStoreException {
        forEachBatch(files, batch -> {
            List<Optional<ObjectContent>> fetched = batch.size() == 1
                    ? List.of(Optional.empty())
                    : reads.fetchFromTargets(bucket, batch.stream().map(CheckedFile::object).toList());
            forEachFile(batch, (file, folder) -> compare(file, folder, fetched.get(batch.indexOf(file))));
        });
    }

    /** Saves a second download of files that were read back before. An ETag need not be an MD5, so it only confirms. */
    void compareWithEtags(List<CheckedFile> files) throws ObjectStoreException {
        forEachBatch(files, batch -> forEachFile(batch, (file, folder) -> {
            if (!computeEtag(file, folder).equals(file.object().etag())) {
                compare(file, folder, Optional.empty());
            }
        }));
    }

    private String computeEtag(CheckedFile file, ShareFolder folder) throws IOException {
        var digest = new PartsDigest(ChecksumAlgorithm.MD5, file.object().partSizes());
        ByteBuffer buffer = ByteBuffer.allocate(bufferSize(file));
        try (OpenFile source = folder.openFile(file.fileName())) {
            while (source.fill(buffer.clear()).hasRemaining()) {
                throttle.throwIfStopped();
                digest.update(buffer.array(), buffer.limit());
            }
            file.keepIfChanged(source.status());
        }
        return digest.etag();
    }

    private void compare(CheckedFile file, ShareFolder folder, Optional<ObjectContent> fetched)
            throws IOException, ObjectStoreException {
        ByteBuffer stored = ByteBuffer.allocate(bufferSize(file));
        ByteBuffer original = ByteBuffer.allocate(bufferSize(file));
        try (ObjectContent content = fetched.isPresent() ? fetched.get() : reads.openInTarget(bucket, file.object());
                OpenFile source = folder.openFile(file.fileName())) {
            boolean equal = true;
            while (equal && content.read(stored.clear()) >= 0) {
                throttle.throttleAndCount(stored.flip().remaining());
                equal = stored.equals(source.fill(original.clear().limit(stored.remaining())));
            }
            if (!equal || source.fill(original.clear()).hasRemaining()) {
                file.keepOnShare(Outcome.CHANGED,
                        "its contents differ, although size and time are equal; offload with --checksum");
            }
            file.keepIfChanged(source.status());
        } catch (ObjectStoreException.Archived _) {
            file.keepOnShare(Outcome.ARCHIVED, "");
        } catch (ObjectStoreException.NoSuchVersion _) {
            file.keepOnShare(Outcome.NOT_IN_TARGET, "its object was recalled or deleted meanwhile");
        } catch (ObjectStoreException.Damaged | ObjectStoreException.Shredded | ObjectStoreException.KeyRefused e) {
            file.keepOnShare(Outcome.DAMAGED, String.valueOf(e.getMessage()));
        }
    }

    private static int bufferSize(CheckedFile file) {
        return Math.clamp(file.status().size(), 1, ObjectContent.PREFERRED_BUFFER);
    }

    /** Opens each folder of a batch once. */
    private void forEachFile(List<CheckedFile> batch, FileCheck check) throws ObjectStoreException {
        for (Map.Entry<String, List<CheckedFile>> members : CheckedFile.safeByFolder(batch).entrySet()) {
            try (ShareFolder folder = tree.openFolder(members.getKey())) {
                for (CheckedFile file : members.getValue()) {
                    try {
                        check.apply(file, folder);
                    } catch (IOException e) {
                        file.keepOnShare(e);
                    }
                }
            } catch (IOException e) {
                members.getValue().forEach(file -> file.keepOnShare(e));
            }
        }
    }

    /** Each thread holds one batch, so a job holds up to 32 MiB. */
    private void forEachBatch(List<CheckedFile> files, Parallel.Task<List<CheckedFile>, ObjectStoreException> check)
            throws ObjectStoreException {
        Workers.forEach(Batches.byWeight(files,
                file -> Math.clamp(file.status().size(), MIN_WEIGHT, ItemBatch.MAX_BYTES), ItemBatch.MAX_BYTES),
                ObjectStoreException.class, batch -> {
                    throttle.throwIfStopped();
                    check.apply(batch);
                });
    }
}
