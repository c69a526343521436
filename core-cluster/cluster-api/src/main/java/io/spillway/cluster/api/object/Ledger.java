package io.spillway.cluster.api.object;

import java.util.List;
import java.util.Optional;

import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.name.VersionId;

/**
 * Changes which versions of a bucket are the only copies of freed files. Only the appliance's own jobs use it, and they
 * read the entries from {@link ObjectStat#lock}. All changes need format level 27.
 */
public interface Ledger {
    /** Replaces the entry of a version, provided that it is still the expected one. */
    record Change(ObjectKey key, VersionId version, Optional<LedgerEntry> expected, Optional<LedgerEntry> entry) {
        public static Change of(ObjectStat version, Optional<LedgerEntry> entry) {
            return new Change(version.ref().key(), version.version(), version.lock().freed(), entry);
        }
    }

    /**
     * A share whose freed files are all in the ledger.
     *
     * @param lost how many files that format 26 had freed had no version left at the migration
     */
    record Share(String address, String prefix, long lost) {}

    /**
     * Applies the changes. The first entry of a bucket keeps its versioning enabled for good.
     *
     * @return how many of the versions have the wanted entry afterwards
     */
    long update(ContainerName bucket, List<Change> changes) throws ObjectStoreException;

    List<Share> listShares(ContainerName bucket) throws ObjectStoreException;

    void addShare(ContainerName bucket, Share share) throws ObjectStoreException;
}
