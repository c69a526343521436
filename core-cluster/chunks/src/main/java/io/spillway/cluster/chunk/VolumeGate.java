package io.spillway.cluster.chunk;

import java.io.IOException;
import java.nio.channels.ClosedByInterruptException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.concurrent.atomic.AtomicReference;

import io.spillway.cluster.api.file.FileErrors;
import io.spillway.cluster.api.name.VolumeId;
import io.spillway.cluster.chunk.ChunkVolume.VolumeStatus;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Tracks whether a volume is writable, and classifies its I/O errors. */
final class VolumeGate {
    private static final Logger LOG = LoggerFactory.getLogger(VolumeGate.class);

    private final VolumeId volume;
    private final Path root;
    private final AtomicReference<VolumeStatus.State> state = new AtomicReference<>(new VolumeStatus.State.Serving());

    VolumeGate(VolumeId volume, Path root) {
        this.volume = volume;
        this.root = root;
    }

    VolumeStatus.State state() {
        return state.get();
    }

    void requireWritable() throws ChunkException {
        switch (state.get()) {
            case VolumeStatus.State.Serving _ -> {
                // The volume is writable.
            }
            case VolumeStatus.State.ReadOnly _ -> throw new ChunkException.VolumeReadOnly(volume, root.toString());
            case VolumeStatus.State.Fenced fenced -> throw new ChunkException.VolumeFailed(volume,
                    "it is fenced since " + fenced.reason() + "; check the disk, then restart");
        }
    }

    void markReadOnly(String reason) {
        stopWrites(new VolumeStatus.State.ReadOnly(reason));
    }

    /** Fences the volume after a failed sync or direct write, which must never be retried. */
    ChunkException fence(String step, IOException cause) {
        stopWrites(new VolumeStatus.State.Fenced(step + ": " + FileErrors.describe(cause)));
        return new ChunkException.VolumeFailed(volume, step, cause);
    }

    /** Stops writes. The first reason is kept, except that fencing overrides read-only. */
    private void stopWrites(VolumeStatus.State reason) {
        VolumeStatus.State before = state.getAndUpdate(now -> switch (now) {
            case VolumeStatus.State.Serving _ -> reason;
            case VolumeStatus.State.ReadOnly _ -> reason instanceof VolumeStatus.State.Fenced ? reason : now;
            case VolumeStatus.State.Fenced _ -> now;
        });
        if (before instanceof VolumeStatus.State.Serving) {
            LOG.error("Volume {} at {} no longer accepts writes: {}", volume, root, reason);
        }
    }

    /** Translates an I/O error other than a failed sync. */
    ChunkException translateError(String step, IOException cause) {
        if (cause instanceof ClosedByInterruptException) {
            return new ChunkException.VolumeFailed(volume, step + " was interrupted", cause);
        }
        String message = String.valueOf(cause.getMessage()).toLowerCase(Locale.ROOT);
        if (message.contains("no space left") || message.contains("quota exceeded")) {
            return new ChunkException.VolumeFull(volume, step + ": " + cause.getMessage());
        }
        if (message.contains("read-only file system") || isReadOnly()) {
            markReadOnly(step + ": " + cause.getMessage());
            return new ChunkException.VolumeReadOnly(volume, root.toString());
        }
        return new ChunkException.VolumeFailed(volume, step, cause);
    }

    /** Asks the mount table, since the system's message may be in another language. */
    boolean isReadOnly() {
        try {
            // Java overlooks a writable bind mount inside a read-only mount of the same device, which
            // ProtectSystem=strict creates.
            return Files.getFileStore(root).isReadOnly() && !Files.isWritable(root);
        } catch (IOException _) {
            return false;
        }
    }
}
