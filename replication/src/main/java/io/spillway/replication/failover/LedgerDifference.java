package io.spillway.replication.failover;

import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.name.Shell;
import io.spillway.cluster.api.object.Ledger;
import io.spillway.cluster.api.object.ObjectReader.ListRequest;
import io.spillway.cluster.api.object.ObjectReader.VersionListRequest;
import io.spillway.cluster.api.object.ObjectReader.VersionListing;
import io.spillway.cluster.api.object.ObjectStat;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.verdict.SiteClaims;
import io.spillway.cluster.directory.ContainerEntries.ContainerEntry;
import io.spillway.cluster.directory.ObjectVersion;
import io.spillway.replication.site.SiteContext;

/**
 * Copies the ledger entries that a former primary's backup of one bucket has and this site lacks. A version may have been
 * replicated long before its file was freed.
 */
record LedgerDifference(SiteContext context, BackupDifference.Backup backup, ContainerEntry former, ContainerRef here,
        BackupDifference.Listener listener) {
    void copy() throws ObjectStoreException {
        var request = new VersionListRequest("", "", "", Optional.empty(), ListRequest.MAX_LIMIT);
        while (true) {
            listener.onProgress();
            VersionListing page = backup.directory().versions(former.ref(), request);
            List<Ledger.Change> changes = new ArrayList<>();
            for (VersionListing.Entry entry : page.entries()) {
                if (entry instanceof VersionListing.Version version && version.stat().lock().freed().isPresent()) {
                    findChange(version.stat()).ifPresent(changes::add);
                }
            }
            if (context.node().ledger().update(former.name(), changes) < changes.size()) {
                report("a freed file of bucket " + former.name().localName()
                        + " has changed meanwhile; repeat the command");
            }
            if (page.nextKey().isEmpty()) {
                return;
            }
            request = new VersionListRequest("", "", page.nextKey().get(), page.nextVersion(), page.nextPosition(),
                    ListRequest.MAX_LIMIT);
        }
    }

    /** A version that a catch-up has copied has another ID here, and has brought its entry along. */
    private Optional<Ledger.Change> findChange(ObjectStat freed) throws ObjectStoreException {
        ObjectKey key = freed.ref().key();
        Optional<ObjectVersion> same = context.directory().findVersionById(here, key, freed.version());
        if (same.isEmpty() && freed.lock().guardsFreedFile() && !hasCopy(freed)) {
            report("the only copy of the freed file " + Shell.quote(former.name().localName() + "/" + key.value())
                    + " is in the backup; get it with spillway backup export --as-of "
                    + freed.version().writtenAt().plusSeconds(1).truncatedTo(ChronoUnit.SECONDS));
        }
        return same.filter(version -> version.head().lock().freed().isEmpty())
                .map(_ -> new Ledger.Change(key, freed.version(), Optional.empty(), freed.lock().freed()));
    }

    private boolean hasCopy(ObjectStat freed) throws ObjectStoreException {
        String key = freed.ref().key().value();
        return context.directory()
                .versions(here, new VersionListRequest(key, "", "", Optional.empty(), ListRequest.MAX_LIMIT))
                .entries().stream().anyMatch(entry -> entry instanceof VersionListing.Version version
                        && version.key().value().equals(key) && version.stat().etag().equals(freed.etag()));
    }

    private void report(String reason) {
        boolean _ = listener.onShortfall(SiteClaims.FREED_FILES, reason);
    }
}
