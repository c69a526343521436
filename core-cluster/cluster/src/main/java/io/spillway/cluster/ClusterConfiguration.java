package io.spillway.cluster;

import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

import io.spillway.cluster.api.account.Limit;
import io.spillway.cluster.chunk.VolumeOwner;
import io.spillway.cluster.conscience.Scoring;
import io.spillway.cluster.directory.ContainerCommand;
import io.spillway.cluster.directory.engine.member.DirectorySettings;
import io.spillway.cluster.directory.engine.member.GroupMember;
import io.spillway.cluster.directory.raft.ReplicatedLogSettings;
import io.spillway.cluster.placement.StoragePolicies;

/**
 * The configuration of a node's store.
 *
 * @param directory the folder of the metadata log and files
 * @param volumes the folders of the initialised volumes; at least one
 * @param identity the cluster and node that must own the volumes
 * @param accountLimits the default quotas; an absent limit means unlimited
 * @param member empty on a standalone node
 */
public record ClusterConfiguration(Path directory, List<Path> volumes, VolumeOwner identity, Storage storage,
        Services services, Profile profile, Map<Limit, Long> accountLimits, Optional<GroupMember> member) {
    public ClusterConfiguration {
        volumes = List.copyOf(volumes);
        if (volumes.isEmpty() || new HashSet<>(volumes).size() != volumes.size()) {
            throw new IllegalArgumentException("volumes names at least one folder, and each once, not " + volumes);
        }
    }

    /**
     * The storage settings.
     *
     * @param metachunkBytes {@code metachunk.size}; a multiple of 64 KiB, at most 64 MiB
     * @param inlineBytes {@code store.inline-max}: up to how many an object is kept in its container's file, 0 to 16
     *     KiB
     * @param garbageGrace {@code tier.garbage-grace}: how long remote objects outlive their last reference
     * @param idleUploads {@code store.idle-uploads}: when a multipart upload that got no part is aborted; longer than a
     *     part takes
     * @param orphanAge how old a chunk file without a committed write is before it is swept; longer than any write
     * @param reserve bytes that chunks leave free on each volume's file system, and inline objects on the directory's
     * @param keptChanges {@code store.max-change-backlog}: of all buckets, for followers that are behind
     * @param longestRetention {@code store.max-retention}: for how long a request can lock an object
     */
    public record Storage(StoragePolicies policies, int metachunkBytes, int inlineBytes, Duration garbageGrace,
            Duration idleUploads, Duration orphanAge, long reserve, long keptChanges, Duration longestRetention) {
        public static final Storage DEFAULT = new Storage(StoragePolicies.single(), 64 << 20, 8 << 10,
                Duration.ofDays(7), Duration.ofDays(7), Duration.ofDays(2), 256L << 20, 10_000_000,
                Duration.ofDays(36_500));

        public Storage {
            if (garbageGrace.isNegative() || orphanAge.isNegative() || reserve < 0) {
                throw new IllegalArgumentException(
                        "a grace, an age or a reserve is not negative: " + garbageGrace + ", " + orphanAge + ", "
                                + reserve);
            }
        }

        ContainerCommand.Graces graces() {
            return new ContainerCommand.Graces(garbageGrace);
        }
    }

    /**
     * The node's location, labels, scoring and maintenance settings.
     *
     * @param location {@code cluster.location}: as {@code site.room.rack}, or empty
     * @param slots the names of each volume's folder, by which storage policies choose
     * @param verifyEvery {@code store.verify-every}: within this time, each chunk file is read once
     * @param storageOnly {@code cluster.role}: whether the node must hold no metadata
     * @param replaceAfter {@code cluster.replace-after}: how long a member of a group may be missing
     */
    public record Services(String location, Map<String, String> tags, Map<Path, Set<String>> slots, Scoring scoring,
            Duration verifyEvery, boolean storageOnly, Duration replaceAfter) {
        public static final Services DEFAULT = new Services("", Map.of(), Map.of(), Scoring.DEFAULT,
                Duration.ofDays(30), false, Duration.ofMinutes(10));

        public Services {
            tags = Map.copyOf(tags);
            slots = Map.copyOf(slots);
        }
    }

    /**
     * What a node may hold in memory.
     *
     * @param openContainers most container files open at a time
     * @param writeBuffers of 256 KiB, one for each running write
     * @param readBuffers of 256 KiB, for readers whose own buffer cannot take a block, and for checks of what is sent
     *     unread
     */
    public record Profile(int openContainers, int writeBuffers, int readBuffers, ReplicatedLogSettings log) {
        /** The profile for nodes with less than 2 GiB of memory. */
        public static final Profile SMALL = new Profile(64, 64, 64, ReplicatedLogSettings.SMALL);
        public static final Profile NORMAL = new Profile(256, 512, 256, ReplicatedLogSettings.NORMAL);

        /** Keeps this many container files open; 0 changes nothing. */
        public Profile withOpenContainers(int containers) {
            return containers == 0 ? this : new Profile(containers, writeBuffers, readBuffers, log);
        }

        /** Grows the buffer pools for this many concurrent requests. Buffers are allocated on first use. */
        public Profile withConcurrentRequests(int requests) {
            return new Profile(openContainers, Math.max(writeBuffers, 2 * requests),
                    Math.max(readBuffers, 2 * requests), log);
        }
    }

    DirectorySettings directorySettings() {
        return new DirectorySettings(directory, profile.openContainers(), profile.log(), Duration.ofSeconds(2),
                storage.graces(), identity.cluster(), accountLimits, storage.reserve());
    }
}
