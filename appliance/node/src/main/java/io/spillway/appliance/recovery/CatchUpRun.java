package io.spillway.appliance.recovery;

import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;

import io.spillway.cloud.api.CloudException;
import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.job.JobRun;
import io.spillway.cluster.api.name.ClusterId;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.name.NamespaceName;
import io.spillway.cluster.api.name.VersionId;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.restore.DirectoryRebuild;
import io.spillway.cluster.api.restore.DirectoryRebuild.LostObjectListener.LostObject;
import io.spillway.cluster.api.restore.RebuildResult;
import io.spillway.cluster.api.verdict.Check;
import io.spillway.cluster.api.verdict.JobClaims;
import io.spillway.cluster.api.verdict.SiteClaims;
import io.spillway.cluster.directory.ContainerEntries.ContainerEntry;
import io.spillway.cluster.directory.Section;
import io.spillway.cluster.directory.engine.port.SiteDirectory;
import io.spillway.cluster.registry.SealedSites.Site;
import io.spillway.replication.failover.BackupDifference;
import io.spillway.replication.site.SiteContext;
import io.spillway.tier.backup.BackupKeys;
import io.spillway.tier.backup.BackupName;
import io.spillway.tier.backup.ClusterFolders;
import io.spillway.tier.read.CloudRemoteChunks;
import io.spillway.tier.restore.ClusterBackups;
import io.spillway.tier.restore.RestoreException;
import io.spillway.tier.restore.RestoreReport;
import io.spillway.tier.targets.Target;

/** Restores a former primary's backups into scratch space, as far as they are ahead, and has their objects copied. */
final class CatchUpRun implements BackupDifference.Listener {
    private static final String SCRATCH_FOLDER = "catch-up";
    private static final int OBJECTS_PER_CHECKPOINT = 1_000;

    private final RecoveryTrial.Ports ports;
    private final SiteContext site;
    private final SiteDirectory directory;
    private final JobRun<CatchUpJob> run;
    private final List<ContainerName> named;
    private final Optional<Site> peer;
    private final Set<ContainerName> found = new HashSet<>();
    private final SortedSet<ContainerName> leftOut = new TreeSet<>();

    CatchUpRun(RecoveryTrial.Ports ports, SiteContext site, JobRun<CatchUpJob> run) {
        this.ports = ports;
        this.site = site;
        this.directory = site.directory();
        this.run = run;
        this.named = run.job().buckets();
        this.peer = site.sites().find();
    }

    void run(List<String> targetNames) throws CloudException, IOException, ObjectStoreException, RestoreException {
        Map<ClusterId, Map<Target, ClusterBackups>> owners = new LinkedHashMap<>();
        for (String name : targetNames) {
            try {
                Target target = ports.targets().findReadOnly(name).or(() -> ports.targets().find(name))
                        .orElseThrow(() -> new IOException("this site cannot open it; see spillway target list"));
                for (ClusterId owner : named.isEmpty()
                        ? peer.map(Site::id).stream().toList()
                        : ClusterFolders.listOtherClusters(ports.cluster(), target.store())) {
                    ClusterBackups backups = ClusterBackups.list(target.store(), owner);
                    if (!backups.containers().isEmpty()) {
                        owners.computeIfAbsent(owner, _ -> new LinkedHashMap<>()).put(target, backups);
                    }
                }
            } catch (CloudException | IOException e) {
                fail("target " + NamespaceName.local(name) + " cannot be read: " + e.getMessage());
            }
        }
        // If several former owners had a bucket, the objects of the latest come first, and then stay.
        for (var owner : owners.entrySet().stream()
                .sorted(Comparator.comparing(each -> newestBackup(each.getValue().values()), Comparator.reverseOrder()))
                .toList()) {
            copyFrom(owner.getKey(), owner.getValue());
        }
        if (owners.isEmpty()) {
            boolean _ = onShortfall(SiteClaims.ANY_BACKUP, "no target has a backup that another site has made");
        } else {
            named.stream().filter(name -> !found.contains(name)).forEach(name -> onShortfall(SiteClaims.ANY_BACKUP,
                    "the former primary has left no backup of a bucket named " + name.localName()));
        }
        run.report(job -> job.withTally(tally -> tally.withLeftOut(
                leftOut.stream().limit(CatchUpJob.Tally.MAX_NAMED).map(ContainerName::localName).toList())));
    }

    private static Instant newestBackup(Collection<ClusterBackups> listings) {
        return listings.stream().flatMap(listing -> listing.containers().values().stream())
                .map(backups -> backups.getFirst().name().createdAt()).max(Comparator.naturalOrder()).orElseThrow();
    }

    private void copyFrom(ClusterId owner, Map<Target, ClusterBackups> listings)
            throws CloudException, IOException, ObjectStoreException, RestoreException {
        Map<ContainerRef, List<BackupName>> backups = new HashMap<>();
        listings.values().forEach(listing -> listing.containers().forEach((bucket, entries) -> entries
                .forEach(entry -> backups.computeIfAbsent(bucket, _ -> new ArrayList<>()).add(entry.name()))));
        Set<ContainerRef> ahead = new HashSet<>();
        Set<ContainerRef> unknown = new HashSet<>();
        Instant replicatedUntil = Instant.EPOCH;
        for (Map.Entry<ContainerRef, List<BackupName>> bucket : backups.entrySet()) {
            Optional<ContainerEntry> here = directory.findContainer(bucket.getKey());
            if (here.isEmpty() || (here.get().state() == ContainerEntry.State.DRAINING
                    && named.contains(here.get().name()))) {
                unknown.add(bucket.getKey());
            } else if (here.get().state() != ContainerEntry.State.DRAINING
                    && site.namespace().contains(here.get().account())) {
                Section.Standing standing = directory.stream().replicationState(bucket.getKey());
                replicatedUntil = Collections.max(List.of(replicatedUntil, standing.complete()));
                if (standing.late() == 0 && bucket.getValue().stream()
                        .allMatch(backup -> backup.sequence() <= standing.receivedFrom(owner))) {
                    found.add(here.get().name());
                } else if (isWanted(here.get(), standing.receivedFrom(owner))) {
                    ahead.add(bucket.getKey());
                }
            }
        }
        // Only its backup tells a bucket's name. One that is older than the last replicated change was not selected.
        Instant since = named.isEmpty() ? replicatedUntil : Instant.EPOCH;
        unknown.removeIf(bucket -> backups.getOrDefault(bucket, List.of()).stream()
                .anyMatch(backup -> backup.createdAt().isBefore(since)));
        if (!named.isEmpty() && ahead.size() + named.stream().filter(found::contains).count() == named.size()) {
            unknown.clear();
        }
        if (!ahead.isEmpty() || !unknown.isEmpty()) {
            restoreAndCopy(owner, List.copyOf(listings.keySet()), ahead, unknown);
        }
    }

    /** Without names, the buckets are wanted that were replicated up to the failover, or would have been. */
    private boolean isWanted(ContainerEntry bucket, long received) throws ObjectStoreException {
        if (!named.isEmpty()) {
            return named.contains(bucket.name());
        }
        boolean replicated = received > 0
                ? directory.stream().isFollowed(bucket.ref(), Section.SINCE_FAILOVER_FOLLOWER)
                : peer.filter(pair -> site.isSelected(pair, pair.buckets(), bucket)).isPresent();
        if (!replicated) {
            leftOut.add(bucket.name());
        }
        return replicated;
    }

    private void restoreAndCopy(ClusterId owner, List<Target> targets, Set<ContainerRef> ahead,
            Set<ContainerRef> unknown) throws CloudException, IOException, ObjectStoreException, RestoreException {
        Set<VersionId> lost = ConcurrentHashMap.newKeySet();
        try (var scratch = new ScratchRestore(ports, ports.scratch().resolveSibling(SCRATCH_FOLDER))) {
            DirectoryRebuild rebuild = scratch.beginRebuild(owner);
            if (!named.isEmpty()) {
                rebuild.keepOnly(Set.copyOf(named));
            }
            RestoreReport report = scratch.prepare(targets, (_, _) -> onProgress())
                    .withFilter(bucket -> ahead.contains(bucket) || unknown.contains(bucket))
                    .restoreFormerOwner(owner, rebuild, object -> {
                        if (!isHere(object)) {
                            lost.add(object.version());
                        }
                    });
            targets.stream().filter(target -> report.reach().unread().containsKey(target.name()))
                    .forEach(target -> fail("target " + NamespaceName.local(target.name()) + " cannot be read: "
                            + report.reach().unread().get(target.name())));
            // This site has no key for the former primary's settings, and needs none.
            report.unusable().stream()
                    .filter(copy -> !copy.shredded() && !copy.key().startsWith(BackupKeys.namespaceFolder(owner)))
                    .forEach(copy -> fail("the backup " + copy.key() + " cannot be used: " + copy.reason()
                            + ". With the recovery key, try: spillway backup restore --former-owner " + owner));
            try (RecoveryTrial.RestoredStore store = scratch
                    .open(new CloudRemoteChunks(ports.targets()::readableThrottled))) {
                var backup = new BackupDifference.Backup(owner, store.directory(), store.storedBytes(), lost);
                for (RebuildResult.Container bucket : report.rebuilt().containers()) {
                    ContainerEntry former = store.directory().findContainer(bucket.ref()).orElseThrow();
                    if (site.namespace().contains(former.account())
                            && (ahead.contains(former.ref()) || isWanted(former, 0))) {
                        found.add(former.name());
                        copyBucket(backup, former, bucket.protection());
                    }
                }
            }
        }
    }

    /** Most versions that a backup calls lost were replicated long ago, and there may be millions. */
    private boolean isHere(LostObject object) throws IOException {
        try {
            Optional<ContainerEntry> bucket = directory.findContainer(object.container());
            return bucket.isPresent()
                    && directory.findCurrentVersion(bucket.get().ref(), object.key())
                            .filter(current -> current.version().equals(object.version())).isPresent();
        } catch (ObjectStoreException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    /** A bucket stops at its first object that cannot be copied, so that no later one overtakes it. */
    private void copyBucket(BackupDifference.Backup backup, ContainerEntry bucket,
            Optional<RebuildResult.Protected> protection) throws ObjectStoreException {
        try {
            new BackupDifference(site, backup, bucket, this).copy(
                    protection.filter(how -> how.recoveryPoint().isEmpty())
                            .map(RebuildResult.Protected::fellBack).orElse(0L),
                    !named.isEmpty());
        } catch (ObjectStoreException | IOException e) {
            onProgress();
            fail("bucket " + bucket.name().localName() + " is not complete: " + e.getMessage());
        }
        run.checkpoint(job -> job);
    }

    private void fail(String reason) {
        boolean _ = onShortfall(JobClaims.COMPLETE, reason);
    }

    @Override
    public void onProgress() {
        run.throttle().throwIfStopped();
    }

    @Override
    public void onCopied(long bytes) throws ObjectStoreException {
        run.report(job -> job.withTally(tally -> tally.plusObject(bytes)));
        if (run.throttle().isStopped() || run.job().tally().objects() % OBJECTS_PER_CHECKPOINT == 0) {
            run.checkpoint(job -> job);
        }
        onProgress();
    }

    @Override
    public boolean onShortfall(Check check, String reason) {
        run.report(job -> job.withTally(tally -> tally.plusShortfall(check, reason)));
        return run.job().accepted().contains(check.id());
    }
}
