package io.spillway.cluster.directory.container.transaction;

import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

import io.spillway.cluster.directory.Holding;

/**
 * The additions to or removals from the reverse directory that a batch has collected, so that each holding's totals
 * are written once.
 */
public final class PendingHoldings {
    /** The entries, by the encoded key of their holding. */
    public final Map<ByteBuffer, List<Entry>> byHolding = new LinkedHashMap<>();
    /** Whether the entries are additions. Otherwise they are removals. */
    public boolean adding;

    /** One metachunk's share of a holding. */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    public record Entry(byte[] owner, int index, Holding share) {}
}
