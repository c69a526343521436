package io.spillway.tier.move;

import java.io.IOException;
import java.io.InputStream;
import java.nio.IntBuffer;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;

import io.spillway.cloud.api.CloudException;
import io.spillway.cloud.api.CloudKey;
import io.spillway.cloud.api.CloudSource;
import io.spillway.cloud.api.UploadJournal;
import io.spillway.cloud.api.UploadJournal.InMemoryUploadJournal;
import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.imports.DirectObject;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.transition.TransitionState.Attempt;
import io.spillway.line.BulkInput;
import io.spillway.line.pace.Backoff;
import io.spillway.tier.pack.Pack;
import io.spillway.tier.pack.PackContent;
import io.spillway.tier.pack.PackLayout;
import io.spillway.tier.targets.Target;
import org.jspecify.annotations.Nullable;

/**
 * The encode, write and verify stages for one object that is read from outside the appliance. As for a shared pack, a
 * garbage note covers its key until the commit. It keeps its parts through a failure of the target, but not through a
 * restart.
 */
final class StreamedUpload {
    private final Uploader uploader;
    private final Path scratchPath;
    private final Target target;
    private final DirectObject.Content source;
    private volatile Instant deadline = Instant.MAX;
    /** A connector may wrap this failure of the source, or take it for one of the target. */
    private volatile @Nullable IOException sourceFailure;

    StreamedUpload(Uploader uploader, Path scratchPath, Target target, DirectObject.Content source) {
        this.uploader = uploader;
        this.scratchPath = scratchPath;
        this.target = target;
        this.source = source;
    }

    /** @param blockCrcs those of each metachunk, from the source's first read */
    Uploader.UploadedPack run(ContainerRef bucket, Attempt attempt, PackLayout uncompressed, List<IntBuffer> blockCrcs)
            throws ObjectStoreException, CloudException, IOException {
        CloudKey key = target.cloudKey(attempt.remoteKey());
        Optional<CompressedVersion> compressed = target.compression().isOn()
                ? CompressedVersion.of(scratchPath, uncompressed, source::open)
                : Optional.empty();
        try (Spool spool = compressed.map(CompressedVersion::bytes).orElse(null)) {
            PackLayout layout = compressed.map(CompressedVersion::layout).orElse(uncompressed);
            PackContent content = spool == null ? source::open : spool;
            Pack pack = Target.plaintextPack(key, layout, uploader.throttle(offset -> watch(content, offset)));
            pack.expectBlockCrcs(blockCrcs);
            CloudSource bytes = target.asStored(key, pack);
            if (bytes.length() > target.store().capabilities().maxObjectBytes()) {
                throw new DirectObject.TooLargeException("target " + target.name() + " takes no object of this size");
            }
            deadline = uploader.now().plus(uploader.settings().longestUpload());
            Uploader.Upload upload = send(uploader.journal().expectUpload(bucket, target, attempt, deadline), key,
                    bytes);
            target.compression().recordUpload(layout);
            return new Uploader.UploadedPack(upload, List.of(), Uploader.locateEntries(key, layout));
        } catch (CloudException | IOException e) {
            IOException cause = sourceFailure;
            if (cause != null) {
                throw cause;
            }
            throw e;
        }
    }

    private Uploader.Upload send(long note, CloudKey key, CloudSource bytes) throws CloudException, IOException {
        UploadJournal parts = new InMemoryUploadJournal();
        for (int attempt = 1;; attempt++) {
            try {
                return uploader.upload(note, target, key, bytes, parts);
            } catch (CloudException.Unavailable | CloudException.OutcomeUnknown e) {
                if (sourceFailure != null || parts.find().isEmpty() || attempt >= uploader.settings().maxAttempts()) {
                    throw e;
                }
                LockSupport.parkNanos(Backoff.STANDARD.after(attempt).toNanos());
                // Opening the source fails if the job was stopped meanwhile.
                source.open(0).close();
            }
        }
    }

    private InputStream watch(PackContent content, long offset) {
        return new BulkInput() {
            private @Nullable InputStream in;

            @Override
            public int read(byte[] into, int from, int length) throws IOException {
                try {
                    if (uploader.now().isAfter(deadline)) {
                        throw new DirectObject.TooLargeException(
                                "its upload takes longer than tier.max-upload-time; raise that setting");
                    }
                    if (in == null) {
                        in = content.open(offset);
                    }
                    return in.read(into, from, length);
                } catch (IOException e) {
                    sourceFailure = e;
                    throw e;
                }
            }

            @Override
            public void close() throws IOException {
                if (in != null) {
                    in.close();
                }
            }
        };
    }
}
