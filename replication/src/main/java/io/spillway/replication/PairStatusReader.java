package io.spillway.replication;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.directory.ContainerEntries.ContainerEntry;
import io.spillway.cluster.directory.SealedSite.Role;
import io.spillway.cluster.directory.engine.adapter.DirectoryStream;
import io.spillway.cluster.registry.SealedSites.Site;
import io.spillway.replication.failover.SiteRoles;
import io.spillway.replication.settings.SettingsSync;
import io.spillway.replication.site.Intervals;
import io.spillway.replication.site.PeerRootKeys;
import io.spillway.replication.site.SiteContext;
import io.spillway.replication.status.BucketProgress;
import io.spillway.replication.status.Coverage;
import io.spillway.replication.status.PairStatus;
import io.spillway.replication.stream.AnnouncedCoverage;
import io.spillway.replication.stream.BlockedBuckets;
import io.spillway.replication.stream.BucketAnnouncer;
import io.spillway.replication.stream.BucketStreams;
import io.spillway.replication.stream.ReplicatedBuckets;
import io.spillway.replication.stream.StoredRules;

/** Puts together what {@code site status} shows. */
record PairStatusReader(SiteContext siteContext, SiteRoles roles, ReplicatedBuckets buckets, BucketStreams streams,
        BucketAnnouncer announcer, StoredRules rules, AnnouncedCoverage announced, SettingsSync settings,
        SiteAssessor assessor, PeerOutageAlarm outageAlarm) {
    /** The recovery point arrives with heartbeats, so it reaches about this age even while no change waits. */
    private static final Duration IDLE_RECOVERY_POINT_AGE = Intervals.HEARTBEAT.multipliedBy(3);

    /** @param roundProblem why the last round of replication has failed */
    PairStatus read(Optional<String> roundProblem) {
        Map<String, BucketProgress> progressByBucket = new TreeMap<>();
        List<String> alone = new ArrayList<>();
        List<String> kept = new ArrayList<>();
        List<String> troubles = new ArrayList<>();
        Site site = roles.effectiveSite().orElseThrow();
        Optional<String> silent = outageAlarm.currentOutage(site).map(since -> "site " + site.name() + " " + since);
        roles.divergence().or(roles::splitBrain).or(() -> silent).or(roles::outdatedPeer).or(() -> roundProblem)
                .ifPresent(troubles::add);
        for (ContainerEntry container : siteContext.containers()) {
            String name = container.name().value();
            try {
                if (buckets.isReplicaRetained(container)) {
                    (buckets.isExcludedWithCopy(container) ? kept : alone).add(name);
                    continue;
                }
                Optional<BucketProgress> progress = streams.progress(container.ref());
                DirectoryStream stream = siteContext.directory().stream();
                if (site.role() == Role.WRITES && !stream.isWriting(container.ref())
                        && !stream.replicationState(container.ref()).whole()) {
                    troubles.add("bucket " + name
                            + ": it was not fully replicated when this site was promoted, so it is read-only. When the"
                            + " other site is back, run there: spillway site promote. If it is permanently lost, run"
                            + " here: spillway site remove");
                }
                if (progress.isPresent()) {
                    progressByBucket.put(name, site.role() == Role.FOLLOWS
                            ? progress.get()
                                    .withLag(lagAtSecondary(stream.replicationState(container.ref()).complete()))
                            : progress.get());
                } else if (buckets.isRetainedAtPeer(container.ref())) {
                    kept.add(name);
                } else if (silent.isEmpty() && buckets.willReplicate(site, container)) {
                    progressByBucket.put(name, BucketProgress.NOT_STARTED);
                } else {
                    alone.add(name);
                }
            } catch (ObjectStoreException e) {
                troubles.add("bucket " + name + ": " + e.getMessage());
            }
            if (silent.isEmpty()) {
                buckets.problem(container.ref()).ifPresent(trouble -> troubles.add("bucket " + name + ": " + trouble));
            }
        }
        Coverage coverage = assessor.coverage(site).orElseGet(() -> Coverage.EMPTY
                .withRefused(site.role() == Role.FOLLOWS ? announced.refused() : List.of()));
        Map<String, String> blocked = roles.blockedBuckets();
        if (site.role() == Role.FOLLOWS) {
            Optional.of(BlockedBuckets.join(blocked)).filter(text -> !text.isEmpty()).ifPresent(troubles::add);
            coverage.problems().forEach(troubles::add);
        } else {
            kept.addAll(buckets.deletedButRetained());
        }
        settings.problem().ifPresent(troubles::add);
        announcer.pendingDeletions().forEach((bucket, trouble) -> troubles.add("bucket " + bucket + ": " + trouble));
        return new PairStatus(site, roles.lastContact(), roles.recoveryPoint(), progressByBucket, alone, kept,
                troubles.isEmpty() ? Optional.empty() : Optional.of(String.join("; ", troubles)),
                coverage.refused(), coverage.excluded(),
                site.role() == Role.FOLLOWS ? assessor.describeLosses(site, settings.differences()) : List.of(),
                new PeerRootKeys(siteContext).list(), rules.current(), blocked);
    }

    /**
     * The secondary cannot see the changes that wait at the primary. It knows only up to when it has everything.
     *
     * @param bucketComplete the recovery point that came with the bucket's last changes
     */
    private Duration lagAtSecondary(Instant bucketComplete) {
        Duration age = Duration.between(Collections.max(List.of(bucketComplete, roles.recoveryPoint())),
                siteContext.clock().instant());
        return age.compareTo(IDLE_RECOVERY_POINT_AGE) > 0 ? age : Duration.ZERO;
    }
}
