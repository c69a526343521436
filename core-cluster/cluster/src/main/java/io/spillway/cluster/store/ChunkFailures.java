package io.spillway.cluster.store;

import java.time.Duration;

import io.spillway.cluster.api.name.VolumeId;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.chunk.ChunkException;
import io.spillway.cluster.conscience.Conscience;
import io.spillway.cluster.conscience.Conscience.VolumeFault;

/** Reports volume failures to the conscience, and translates them into client errors. */
final class ChunkFailures {
    /** Within this time, the conscience steers writes away from the failing volume. */
    private static final Duration RETRY_AFTER = Duration.ofSeconds(2);

    private ChunkFailures() {}

    static void report(Conscience conscience, VolumeId volume, ChunkException failure) {
        switch (failure) {
            case ChunkException.NoSuchChunk _ -> conscience.reportFault(volume, VolumeFault.MISSING_CHUNK);
            case ChunkException.CorruptChunk _ -> conscience.reportFault(volume, VolumeFault.DAMAGED_CHUNK);
            case ChunkException.VolumeFailed _,ChunkException.VolumeRefused _,ChunkException.VolumeReadOnly _ ->
                conscience.reportFault(volume, VolumeFault.FAILED_ACCESS);
            case ChunkException.VolumeFull _,ChunkException.VolumeLost _,ChunkException.TooManyReads _ -> {
                // These are not faults: the score already reflects free space, and a lost volume has no score.
            }
        }
    }

    static ObjectStoreException toWriteError(ChunkException failure) {
        return switch (failure) {
            case ChunkException.VolumeFull full -> new ObjectStoreException.InsufficientStorage(full.getMessage());
            // spotless:off
            case ChunkException.VolumeFailed _, ChunkException.VolumeRefused _, ChunkException.VolumeReadOnly _,
                    ChunkException.VolumeLost _, ChunkException.NoSuchChunk _, ChunkException.CorruptChunk _,
                    ChunkException.TooManyReads _ ->
                new ObjectStoreException.Unavailable(failure.getMessage(), RETRY_AFTER, failure);
            // spotless:on
        };
    }

    static ObjectStoreException toReadError(ChunkException failure) {
        return switch (failure) {
            case ChunkException.NoSuchChunk _,ChunkException.CorruptChunk _,ChunkException.VolumeLost _ ->
                new ObjectStoreException.Damaged("no good copy is left: " + failure.getMessage(), failure);
            // spotless:off
            case ChunkException.VolumeFailed _, ChunkException.VolumeRefused _, ChunkException.VolumeReadOnly _,
                    ChunkException.VolumeFull _, ChunkException.TooManyReads _ ->
                new ObjectStoreException.Unavailable(failure.getMessage(), RETRY_AFTER, failure);
            // spotless:on
        };
    }
}
