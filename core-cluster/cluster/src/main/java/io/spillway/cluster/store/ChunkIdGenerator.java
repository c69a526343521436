package io.spillway.cluster.store;

import java.util.HexFormat;
import java.util.random.RandomGenerator;

import io.spillway.cluster.api.location.Location.ChunkId;

/** Generates chunk IDs. */
public final class ChunkIdGenerator {
    /** New chunks share a folder for longer than a sync takes, but briefly enough that the folders fill evenly. */
    private static final long FOLDER_MILLIS = 100;

    private ChunkIdGenerator() {}

    /**
     * An id whose first two digits, which choose the folder of the file, are the same for all chunks of a moment, so
     * that their folder is synced once for all of them; the others are random.
     */
    public static ChunkId nextId(long now, RandomGenerator random) {
        HexFormat hex = HexFormat.of();
        return new ChunkId(hex.toHexDigits((byte) (now / FOLDER_MILLIS)) + hex.toHexDigits(random.nextLong(), 14)
                + hex.toHexDigits(random.nextLong()));
    }
}
