package io.spillway.cluster.directory.container;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;

import io.spillway.cluster.api.account.ContainerQuota;
import io.spillway.cluster.api.account.Usage;
import io.spillway.cluster.api.event.NotificationRule;
import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.object.Containers.StoredLifecycle;
import io.spillway.cluster.api.object.Tags;
import io.spillway.cluster.api.transition.ContainerBackups;
import io.spillway.cluster.api.transition.Expiry;
import io.spillway.cluster.api.transition.Expiry.Expired;
import io.spillway.cluster.directory.OpenUploads;
import io.spillway.cluster.directory.container.maintenance.MaintenanceReads;
import io.spillway.cluster.directory.container.move.MoveReads;
import io.spillway.cluster.directory.container.object.ObjectReads;
import io.spillway.cluster.directory.container.policy.PolicyReads;
import io.spillway.cluster.directory.container.protection.HistoryReads;
import io.spillway.cluster.directory.container.setting.ContainerSettings;
import io.spillway.cluster.directory.container.site.SiteReads;
import io.spillway.cluster.directory.container.transaction.Header;

/**
 * The queries on one bucket. A node without the bucket's file sends each call to the leader of the bucket's group, so
 * only a single call is sure to see one state. Method names, parameter types and record components are the protocol
 * between nodes.
 */
public interface ContainerReads
        extends
            ObjectReads,
            PolicyReads,
            MoveReads,
            MaintenanceReads,
            SiteReads,
            HistoryReads {
    /** Returns the container's usage and quotas. */
    ContainerQuota quota();

    List<NotificationRule> notifications();

    Tags tags();

    Optional<StoredLifecycle> lifecycle();

    /** The container's usage, as of a change position and a log index. */
    record Counted(AccountName account, Usage usage, long position, OpenUploads uploads, long applied) {
        static Counted of(Header header) {
            return new Counted(header.account, header.usage(), header.lastChange, header.uploads(),
                    header.appliedPosition.index());
        }
    }

    /**
     * Recounts all rows, and returns the correction to the stored usage. This takes seconds for millions of objects.
     */
    Usage miscount();

    Counted counted();

    List<ContainerBackups.Recorded> backups();

    /** Returns a generous estimate of a metadata backup's size. */
    long copyBytes();

    Map<String, String> documents();

    /** Returns the number and size of the expired versions that can still be restored. */
    Expiry.Aside aside();

    List<Expired> expired(String prefix, Optional<Expiry.Position> after, int limit);

    boolean needsOperationsTrimmed(Instant now);

    List<Expiry.Held> held();

    ContainerSettings.Snapshot settings();
}
