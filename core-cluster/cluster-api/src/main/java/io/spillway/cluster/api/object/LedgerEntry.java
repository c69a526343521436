package io.spillway.cluster.api.object;

import io.spillway.cluster.api.name.ObjectKey;

/**
 * Records that a version is the only copy of a file that has left its share. The version supplies the size and the
 * checksum. The entry is part of the version's lock, so it is backed up and replicated with it. From format level 27.
 *
 * @param share the address of the share's root
 * @param prefixLength how many characters of the key precede the file's path in the share
 * @param job the free-source job; empty if the entry was migrated from a share that format 26 had freed
 * @param doubtful whether the migration could not tell a freed file from one that its user had deleted
 * @param deletable whether an operator has accepted that rules and clients may destroy the version
 */
public record LedgerEntry(String share, int prefixLength, String job, boolean doubtful, boolean deletable) {
    /** Returns the address that the file had. */
    public String placeOf(ObjectKey key) {
        return (share.endsWith("/") ? share : share + "/") + key.value().substring(prefixLength);
    }

    public LedgerEntry asDeletable() {
        return new LedgerEntry(share, prefixLength, job, doubtful, /* deletable= */ true);
    }
}
