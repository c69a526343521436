package io.spillway.share.free;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.object.BatchReads;
import io.spillway.cluster.api.object.Checksum.ChecksumAlgorithm;
import io.spillway.cluster.api.object.ObjectContent;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.transition.Batches;
import io.spillway.line.pace.Throttle;
import io.spillway.share.server.ShareFolder;
import io.spillway.share.server.ShareFolder.OpenFile;
import io.spillway.transfer.ItemBatch;
import io.spillway.transfer.PartsDigest;

/** Compares the bytes of files with their objects, and keeps each file that differs. */
record ContentCheck(ContainerName bucket, ShareFolder tree, BatchReads reads, Throttle throttle) {
    /** Each thread holds one batch, so a job holds up to 32 MiB. */
    static final int THREADS = 8;
    /** Each file weighs at least this much, so that a batch of tiny files does not wait for a share too long. */
    private static final int MIN_WEIGHT = ItemBatch.MAX_BYTES / 256;

    private interface BatchCheck {
        void apply(List<CheckedFile> batch) throws ObjectStoreException;
    }

    /** Downloads, decrypts and compares every byte. Neither a local copy nor the read cache is used. */
    void compareWithTarget(List<CheckedFile> files) throws ObjectStoreException, InterruptedException {
        forEachBatch(files, batch -> {
            List<Optional<ObjectContent>> fetched = batch.size() == 1
                    ? List.of(Optional.empty())
                    : reads.fetchFromTargets(bucket, batch.stream().map(CheckedFile::object).toList());
            for (int i = 0; i < batch.size(); i++) {
                compare(batch.get(i), fetched.get(i));
            }
        });
    }

    /** Saves a second download of files that were read back before. An ETag need not be an MD5, so it only confirms. */
    void compareWithEtags(List<CheckedFile> files) throws ObjectStoreException, InterruptedException {
        forEachBatch(files, batch -> {
            for (CheckedFile file : batch) {
                try {
                    if (!computeEtag(file).equals(file.object().etag())) {
                        compare(file, Optional.empty());
                    }
                } catch (IOException e) {
                    file.keepOnShare(e);
                }
            }
        });
    }

    private String computeEtag(CheckedFile file) throws IOException {
        var digest = new PartsDigest(ChecksumAlgorithm.MD5, file.object().partSizes());
        ByteBuffer buffer = ByteBuffer.allocate(bufferSize(file));
        try (OpenFile source = open(file)) {
            while (source.fill(buffer.clear()).hasRemaining()) {
                throttle.throwIfStopped();
                digest.update(buffer.array(), buffer.limit());
            }
            file.keepIfChanged(source.status());
        }
        return digest.etag();
    }

    private void compare(CheckedFile file, Optional<ObjectContent> fetched) throws ObjectStoreException {
        ByteBuffer stored = ByteBuffer.allocate(bufferSize(file));
        ByteBuffer original = ByteBuffer.allocate(bufferSize(file));
        try (ObjectContent content = fetched.isPresent() ? fetched.get() : reads.openInTarget(bucket, file.object());
                OpenFile source = open(file)) {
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
        } catch (IOException e) {
            file.keepOnShare(e);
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

    private OpenFile open(CheckedFile file) throws IOException {
        try (ShareFolder folder = tree.openFolder(CheckedFile.folderOf(file.name()))) {
            return folder.openFile(file.fileName());
        }
    }

    /** Uses platform threads, because a hung share would block the carriers of virtual ones. */
    private void forEachBatch(List<CheckedFile> files, BatchCheck check)
            throws ObjectStoreException, InterruptedException {
        try (var workers = Executors.newFixedThreadPool(THREADS,
                Thread.ofPlatform().daemon().name("free-check-", 0).factory())) {
            List<Future<?>> results = new ArrayList<>();
            for (List<CheckedFile> batch : Batches.byWeight(files,
                    file -> Math.clamp(file.status().size(), MIN_WEIGHT, ItemBatch.MAX_BYTES), ItemBatch.MAX_BYTES)) {
                results.add(workers.submit(() -> {
                    throttle.throwIfStopped();
                    check.apply(batch);
                    return null;
                }));
            }
            try {
                for (Future<?> result : results) {
                    result.get();
                }
            } finally {
                results.forEach(result -> result.cancel(false));
            }
        } catch (ExecutionException e) {
            if (e.getCause() instanceof ObjectStoreException failure) {
                throw failure;
            }
            throttle.throwIfStopped();
            throw new IllegalStateException("the comparison of files has failed", e);
        }
    }
}
