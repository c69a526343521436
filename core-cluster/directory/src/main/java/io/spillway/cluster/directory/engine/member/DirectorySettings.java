package io.spillway.cluster.directory.engine.member;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.UUID;

import io.spillway.cluster.api.account.Limit;
import io.spillway.cluster.api.name.ClusterId;
import io.spillway.cluster.directory.ContainerCommand.Graces;
import io.spillway.cluster.directory.raft.ReplicatedLogSettings;

/**
 * The directory's configuration.
 *
 * @param folder holds its files; it is created if absent
 * @param openFiles the maximum number of open container files; about 7 descriptors each, and up to 768 KiB of cache
 *     unless large and busy
 * @param flushEvery how often the files are synced, which bounds the log's length
 * @param graces how long remote bytes outlive the last reference to them
 * @param site recorded as the origin of changes
 * @param accountLimits the default account limits; an absent one is unlimited
 * @param reserve the disk bytes that inline objects leave free; everything but deletes leaves half of it free
 */
public record DirectorySettings(Path folder, int openFiles, ReplicatedLogSettings log, Duration flushEvery,
        Graces graces, ClusterId site, Map<Limit, Long> accountLimits, long reserve) {
    public DirectorySettings {
        accountLimits = Map.copyOf(accountLimits);
        if (openFiles < 8) {
            throw new IllegalArgumentException("the metadata store needs at least 8 open files, not " + openFiles);
        }
    }

    /**
     * The defaults: 256 files, a flush every two seconds, an hour for readers, seven days for remote objects, and 32
     * MiB in reserve.
     */
    public static DirectorySettings defaultsForFolder(Path folder) {
        return new DirectorySettings(folder, 256, ReplicatedLogSettings.SMALL, Duration.ofSeconds(2),
                new Graces(Duration.ofDays(7)), new ClusterId(new UUID(0, 0)), Map.of(), 32 << 20);
    }

    public DirectorySettings withFolder(Path other) {
        return new DirectorySettings(other, openFiles, log, flushEvery, graces, site, accountLimits, reserve);
    }
}
