package io.spillway.tier.collect;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

import io.spillway.cloud.api.CloudException;
import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.object.ObjectStat;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.transition.Candidates.Candidate;
import io.spillway.cluster.api.transition.RemoteObjects;
import io.spillway.cluster.api.transition.RemoteObjects.Held;
import io.spillway.cluster.api.transition.TransitionState.RemoteObject;
import io.spillway.tier.backup.BackupMaker;
import io.spillway.tier.move.MovePipeline;
import io.spillway.tier.move.PackLimits;
import io.spillway.tier.pack.PackName;
import io.spillway.tier.run.ProtectedBuckets;
import io.spillway.tier.targets.Target;
import io.spillway.tier.targets.TargetCircuitBreaker;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Merges the small packs that protected buckets get each round, because one upload is cheaper than auditing them all
 * repeatedly. Each pass reads one page of a bucket's packs and makes at most one merge. Not thread-safe.
 */
public final class PackMerges {
    /** At a round every 10 seconds, a bucket gets a quarter of {@link #MAX_PACKS_PER_MERGE} packs in this time. */
    public static final Duration INTERVAL = Duration.ofMinutes(10);
    /** With fewer packs, the merged pack would soon be merged again. */
    static final int MIN_PACKS_PER_MERGE = 64;
    /** The keys of the packs and their versions must fit one log entry. */
    private static final int MAX_PACKS_PER_MERGE = 256;
    /** A pack is small with less than this fraction of the target's limits. */
    private static final int SMALL_PACK_DIVISOR = 16;
    /** To download more from a cloud costs more than the requests of audits that it saves in a year. */
    private static final long MAX_DOWNLOAD_BYTES = 32 << 10;
    private static final Logger LOG = LoggerFactory.getLogger(PackMerges.class);

    private final ProtectedBuckets buckets;
    private final RemoteObjects objects;
    private final MovePipeline moves;
    private final BackupMaker backups;
    private final TargetCircuitBreaker breaker;
    private final InstantSource clock;
    /** The ID of the last pack processed in each protected bucket. */
    private final Map<ContainerRef, Long> lastPackByBucket = new HashMap<>();

    public PackMerges(ProtectedBuckets buckets, RemoteObjects objects, MovePipeline moves, BackupMaker backups,
            TargetCircuitBreaker breaker, InstantSource clock) {
        this.buckets = buckets;
        this.objects = objects;
        this.moves = moves;
        this.backups = backups;
        this.breaker = breaker;
        this.clock = clock;
    }

    public synchronized void mergeSmallPacks() throws ObjectStoreException {
        List<ProtectedBuckets.Bucket> all = buckets.ledByThisNode(_ -> true);
        lastPackByBucket.keySet()
                .retainAll(all.stream().map(bucket -> bucket.entry().ref()).collect(Collectors.toSet()));
        for (ProtectedBuckets.Bucket bucket : all) {
            Target target = bucket.target();
            try {
                if (moves.admission().usesPacks(target.name()) && buckets.targets().evacuation(target.name()).isEmpty()
                        && !ObjectStat.isArchive(target.storageClass()) && breaker.admits(target)) {
                    mergeSmallPacks(bucket);
                }
            } catch (CloudException e) {
                breaker.recordFailure(target, e);
            } catch (ObjectStoreException | IOException e) {
                LOG.warn("Small packs of bucket {} are not merged now; retrying: {}", bucket.entry().name(),
                        e.getMessage());
            }
        }
    }

    private void mergeSmallPacks(ProtectedBuckets.Bucket bucket) throws ObjectStoreException, CloudException,
            IOException {
        ContainerRef container = bucket.entry().ref();
        Target target = bucket.target();
        List<Held> page = objects.page(container, lastPackByBucket.getOrDefault(container, 0L),
                RemoteObjects.PAGE_SIZE);
        List<Held> small = page.stream().filter(pack -> isSmall(target, pack)).toList();
        List<Held> group = selectMergeGroup(target, small);
        if (group.size() >= MIN_PACKS_PER_MERGE || (group.size() > 1 && group.size() < small.size())) {
            // Wait for the minimum storage duration, during which both the old and the new packs would be billed.
            Duration minimum = Duration.ofDays(buckets.policies().price(target.name())
                    .map(price -> price.tariff().minimums().days()).orElse(0));
            if (group.getLast().first().at().plus(minimum).isAfter(clock.instant())) {
                return;
            }
            target.ownership().verify();
            moves.merge(target, bucket.entry(), versionsByPack(container, group),
                    target.store().identity().isFolder() ? Long.MAX_VALUE : MAX_DOWNLOAD_BYTES);
            lastPackByBucket.put(container, group.getLast().id());
            if (bucket.protection().lock()) {
                // The locks of the old packs run out, so the newest backup must not need them.
                Instant _ = backups.renewBackup(container, target);
            }
        } else if (group.size() < small.size()) {
            lastPackByBucket.put(container, group.getLast().id());
        } else if (!page.isEmpty()) {
            // A few small packs among a page of large ones cost too little to wait for more.
            boolean waits = !small.isEmpty()
                    && (page.size() < RemoteObjects.PAGE_SIZE || !small.getFirst().equals(page.getFirst()));
            lastPackByBucket.put(container, waits ? small.getFirst().id() - 1 : page.getLast().id());
        }
    }

    /** Leaves out a pack that has gained or lost a version meanwhile. */
    private Map<RemoteObject, List<Candidate>> versionsByPack(ContainerRef container, List<Held> packs)
            throws ObjectStoreException {
        Map<Long, List<Candidate>> versions = objects.versionsIn(container, packs).stream().collect(Collectors
                .groupingBy(RemoteObjects.Packed::object,
                        Collectors.mapping(RemoteObjects.Packed::version, Collectors.toList())));
        Map<RemoteObject, List<Candidate>> contents = new LinkedHashMap<>();
        for (Held pack : packs) {
            List<Candidate> found = versions.getOrDefault(pack.id(), List.of());
            if (found.size() == pack.versions()) {
                contents.put(pack.object(), found.reversed());
            }
        }
        return contents;
    }

    private boolean isSmall(Target target, Held pack) {
        PackLimits limits = moves.admission().packLimits(target.name());
        return pack.versions() > 0 && pack.versions() <= limits.objects() / SMALL_PACK_DIVISOR
                && pack.object().length() <= limits.bytes() / SMALL_PACK_DIVISOR && pack.proof().doubt().isEmpty()
                && target.resolve(pack.object()).equals(Optional.of(pack.object()))
                && parsePackName(target, pack).isPresent()
                && target.canDecrypt(pack.object());
    }

    /** The first packs that fit one together, and have the same encryption key. */
    private List<Held> selectMergeGroup(Target target, List<Held> small) {
        PackLimits limits = moves.admission().packLimits(target.name());
        long bytes = 0;
        long versions = 0;
        int count = 0;
        for (Held pack : small) {
            bytes += pack.object().length();
            versions += pack.versions();
            if (count == MAX_PACKS_PER_MERGE || bytes > limits.bytes() || versions > limits.objects()
                    || !parsePackName(target,
                            pack)
                            .flatMap(PackName::keyId)
                            .equals(parsePackName(target, small.getFirst()).flatMap(PackName::keyId))) {
                break;
            }
            count++;
        }
        return small.subList(0, count);
    }

    private static Optional<PackName> parsePackName(Target target, Held pack) {
        return PackName.of(target.cloudKey(pack.object().key()));
    }
}
