package io.spillway.cluster.directory.container;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;

import io.spillway.cluster.api.account.ContainerQuota;
import io.spillway.cluster.api.account.Usage;
import io.spillway.cluster.api.event.NotificationRule;
import io.spillway.cluster.api.object.Containers.StoredLifecycle;
import io.spillway.cluster.api.object.Containers.Versioning;
import io.spillway.cluster.api.object.Tags;
import io.spillway.cluster.api.transition.ContainerBackups;
import io.spillway.cluster.api.transition.Expiry;
import io.spillway.cluster.api.transition.Expiry.Expired;
import io.spillway.cluster.directory.container.backup.Backups;
import io.spillway.cluster.directory.container.expiry.ExpiryBrake;
import io.spillway.cluster.directory.container.maintenance.FileMaintenanceReads;
import io.spillway.cluster.directory.container.move.FileMoveReads;
import io.spillway.cluster.directory.container.object.FileObjectReads;
import io.spillway.cluster.directory.container.policy.FilePolicyReads;
import io.spillway.cluster.directory.container.protection.FileHistoryReads;
import io.spillway.cluster.directory.container.setting.ContainerSettings;
import io.spillway.cluster.directory.container.setting.LifecycleTable;
import io.spillway.cluster.directory.container.setting.NotificationTable;
import io.spillway.cluster.directory.container.setting.SettingTable;
import io.spillway.cluster.directory.container.setting.TagTable;
import io.spillway.cluster.directory.container.site.FileSiteReads;
import io.spillway.cluster.directory.container.transaction.Header;
import io.spillway.cluster.directory.container.transaction.OperationTable;
import io.spillway.cluster.directory.container.version.ExpiredTable;
import io.spillway.cluster.directory.sqlite.Database;
import io.spillway.cluster.directory.sqlite.LoggedFile;

/**
 * The reads of one file; valid only inside the read transaction that {@code ContainerFile.read} opened. The queries of
 * each subject are answered by its own interface, and those on the container as a whole here.
 */
record FileReads(LoggedFile logged, Database file, Versioning versioning)
        implements
            ContainerReads,
            FileObjectReads,
            FilePolicyReads,
            FileMoveReads,
            FileMaintenanceReads,
            FileSiteReads,
            FileHistoryReads {
    @Override
    public ContainerQuota quota() {
        Header header = Header.load(file);
        return new ContainerQuota(header.objects, header.quotaBytes(), Optional.ofNullable(header.maxObjects),
                Optional.ofNullable(header.maxBytes));
    }

    @Override
    public List<NotificationRule> notifications() {
        return NotificationTable.load(file);
    }

    @Override
    public Tags tags() {
        return TagTable.load(file);
    }

    @Override
    public Optional<StoredLifecycle> lifecycle() {
        return LifecycleTable.find(file);
    }

    @Override
    public Usage miscount() {
        return new Recount(logged).computeCorrection();
    }

    @Override
    public Counted counted() {
        return Counted.of(Header.load(file));
    }

    @Override
    public List<ContainerBackups.Recorded> backups() {
        return Backups.listRecordedBackups(Header.load(file));
    }

    @Override
    public long copyBytes() {
        return file.queryFirst("""
                SELECT (page_count - freelist_count) * page_size
                  FROM pragma_page_count, pragma_freelist_count, pragma_page_size""", row -> row.number(1)).orElse(0L);
    }

    @Override
    public Map<String, String> documents() {
        return SettingTable.load(file);
    }

    @Override
    public Expiry.Aside aside() {
        return ExpiredTable.totals(file);
    }

    @Override
    public List<Expired> expired(String prefix, Optional<Expiry.Position> after, int limit) {
        return ExpiredTable.list(file, prefix, after, limit);
    }

    @Override
    public boolean needsOperationsTrimmed(Instant now) {
        return OperationTable.needsTrim(file, now.toEpochMilli());
    }

    @Override
    public List<Expiry.Held> held() {
        return Header.load(file).state == Header.State.OPEN ? ExpiryBrake.heldPolicies(file) : List.of();
    }

    @Override
    public ContainerSettings.Snapshot settings() {
        Header header = Header.load(file);
        return new ContainerSettings.Snapshot(header.isInUse(), Optional.ofNullable(header.locking),
                header.followers > 0,
                documents(), lifecycle());
    }
}
