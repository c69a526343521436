package io.spillway.tier.pack;

import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.name.ClusterId;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.name.VersionId;

/**
 * Identifies the object in a pack entry. It precedes the data, which makes a pack self-describing.
 *
 * @param metachunk the zero-based index in the version
 * @param metachunks the version's number of metachunks
 * @param length the metachunk's length in bytes
 * @param blocksDigest the SHA-256 of its block checksums, in lower-case hex
 * @param stored its length in the pack, which differs from {@code length} if it is compressed
 */
public record PackIdentity(ClusterId cluster, AccountName account, ContainerName container, ObjectKey key,
        VersionId version, int metachunk, int metachunks, long length, String blocksDigest, long stored) {
    /** Creates the identity of an uncompressed metachunk. */
    public PackIdentity(ClusterId cluster, AccountName account, ContainerName container, ObjectKey key,
            VersionId version, int metachunk, int metachunks, long length, String blocksDigest) {
        this(cluster, account, container, key, version, metachunk, metachunks, length, blocksDigest, length);
    }

    public PackIdentity {
        if (metachunk < 0 || metachunk >= metachunks) {
            throw new IllegalArgumentException("metachunk " + metachunk + " of " + metachunks);
        }
        if (length <= 0 || length > PackFormat.MAX_ENTRY_BYTES) {
            throw new IllegalArgumentException(
                    "a pack entry has 1 to " + PackFormat.MAX_ENTRY_BYTES + " bytes, not " + length);
        }
        if (stored <= 0 || stored > BlockTable.paddedLength(length, length + BlockTable.tableBytes(length))) {
            throw new IllegalArgumentException(length + " bytes cannot take " + stored + " in a pack");
        }
        if (blocksDigest.length() != 2 * PackFormat.SHA256_BYTES) {
            throw new IllegalArgumentException("\"" + blocksDigest + "\" is not the hex of a SHA-256");
        }
    }

    public PackIdentity withStoredLength(long bytes) {
        return new PackIdentity(cluster, account, container, key, version, metachunk, metachunks, length, blocksDigest,
                bytes);
    }
}
