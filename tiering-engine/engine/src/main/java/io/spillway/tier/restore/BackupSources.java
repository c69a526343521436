package io.spillway.tier.restore;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

import io.spillway.cloud.api.CloudException;
import io.spillway.cloud.api.owner.Owner;
import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.file.FileTrees;
import io.spillway.cluster.api.name.ClusterId;
import io.spillway.cluster.api.name.NamespaceName;
import io.spillway.tier.backup.ClusterFolders;
import io.spillway.tier.backup.StoredBackups;
import io.spillway.tier.restore.Restore.Source;
import io.spillway.tier.restore.RestoreReport.UnusableBackup;

/**
 * The backups in all targets that a restore can reach. A failure of the named target ends the restore; any other is
 * left unread. Several threads may read the backups of different containers.
 */
final class BackupSources {
    /** A few listings suffice: the owner prunes once per backup, and downloads rarely take that long repeatedly. */
    private static final int MAX_LISTING_ATTEMPTS = 5;

    private final String namedTarget;
    private final Instant asOf;
    private final Path scratchPath;
    private final BackupReader.Merger merger;
    private final Map<String, OpenTarget> open = new LinkedHashMap<>();
    private final Map<String, String> unreadableTargets = new TreeMap<>();
    /** Limits the listing of each cluster's backups to these containers. */
    private final Map<ClusterId, Set<ContainerRef>> scopes = new HashMap<>();
    /** Whether the containers of a cluster without a scope are listed. */
    private boolean listsContainers = true;

    /**
     * An open target.
     *
     * @param copies its backups, by cluster
     */
    record OpenTarget(Source source, Owner owner, Map<ClusterId, ClusterBackups> copies) {
        String name() {
            return source.target().name();
        }

        ClusterBackups backupsOf(ClusterId cluster) {
            return copies.getOrDefault(cluster, new ClusterBackups(List.of(), Map.of()));
        }
    }

    /** @param asOf later backups of buckets are passed over */
    BackupSources(String namedTarget, Instant asOf, Path scratchPath,
            BackupReader.Merger merger) {
        this.asOf = asOf;
        this.namedTarget = namedTarget;
        this.scratchPath = scratchPath;
        this.merger = merger;
    }

    void add(Source source, Owner owner, ClusterId cluster) throws CloudException {
        Map<ClusterId, ClusterBackups> copies = new HashMap<>(Map.of(cluster, list(source, cluster)));
        for (ClusterId other : ClusterFolders.listOtherClusters(cluster, source.target().store())) {
            copies.put(other, list(source, other));
        }
        copies.values().removeIf(found -> found.isEmpty() || source.detached());
        open.put(source.target().name(), new OpenTarget(source, owner, copies));
    }

    /** Adds a target of a cluster that has been restored already, whose owner is of no more concern. */
    void addOwn(Source source, ClusterId cluster) throws CloudException {
        open.put(source.target().name(),
                new OpenTarget(source, new Owner(cluster.value(), 1), Map.of(cluster, list(source, cluster))));
    }

    ClusterBackups list(Source source, ClusterId cluster) throws CloudException {
        return listsContainers
                ? ClusterBackups.list(source.target().store(), cluster)
                : ClusterBackups.list(source.target().store(), cluster, scopes.getOrDefault(cluster, Set.of()));
    }

    /** Lists only namespace backups, until {@link #setScope} names containers. */
    void listNoContainers() {
        listsContainers = false;
    }

    /** Lists a cluster's backups of only these containers from now on, or of all if none are given. */
    void setScope(ClusterId cluster, Optional<Set<ContainerRef>> containers) throws CloudException {
        listsContainers = containers.isEmpty();
        containers.ifPresent(wanted -> scopes.put(cluster, wanted));
        for (OpenTarget target : openTargets()) {
            try {
                ClusterBackups found = list(target.source(), cluster);
                if (!found.isEmpty() && !target.source().detached()) {
                    target.copies().put(cluster, found);
                }
            } catch (CloudException e) {
                handleFailure(target, e);
            }
        }
    }

    /** Opens the known targets that are not open yet, and forgets those that the lost node had removed. */
    void syncTargets(Restore.KnownTargets known, ClusterId cluster) {
        Map<String, Restore.Opener> targets = known.list();
        open.keySet().removeIf(name -> !name.equals(namedTarget) && !targets.containsKey(name));
        unreadableTargets.clear();
        targets.forEach((name, opener) -> {
            try {
                Source source = opener.open();
                OpenTarget before = open.get(name);
                if (before != null && (name.equals(namedTarget)
                        || before.source().target().fingerprint().equals(source.target().fingerprint()))) {
                    open.put(name, new OpenTarget(source, before.owner(), before.copies()));
                } else {
                    add(source, source.ownership().owner()
                            .orElseThrow(() -> new IOException("its ownership marker is gone")), cluster);
                }
            } catch (CloudException | IOException e) {
                markUnread(name, e);
            }
        });
    }

    /**
     * Marks a target as unread.
     *
     * @throws CloudException the given failure, if this is the target that the operator named
     */
    void handleFailure(OpenTarget target, CloudException failure) throws CloudException {
        if (target.name().equals(namedTarget)) {
            throw failure;
        }
        markUnread(target.name(), failure);
    }

    private synchronized void markUnread(String name, Exception failure) {
        open.remove(name);
        unreadableTargets.put(name, String.valueOf(failure.getMessage()));
    }

    /** Returns the open targets, starting with the one that the operator named. */
    synchronized List<OpenTarget> openTargets() {
        return List.copyOf(open.values());
    }

    private synchronized boolean isOpen(OpenTarget target) {
        return open.containsKey(target.name());
    }

    synchronized Map<String, String> unread() {
        return new TreeMap<>(unreadableTargets);
    }

    /** The other clusters with backups in this one's targets, the latest first. */
    List<ClusterId> formerOwners(ClusterId cluster) {
        Map<ClusterId, Long> last = new HashMap<>();
        openTargets().stream().filter(target -> target.owner().cluster().equals(cluster.value()))
                .forEach(target -> target.copies().forEach(
                        (owner, copies) -> last.merge(owner,
                                copies.namespace().stream().mapToLong(copy -> copy.name().millis()).max().orElse(0),
                                Math::max)));
        last.remove(cluster);
        return last.entrySet().stream().sorted(Map.Entry.<ClusterId, Long>comparingByValue().reversed())
                .map(Map.Entry::getKey).toList();
    }

    List<ContainerRef> containers(ClusterId cluster) {
        return openTargets().stream().flatMap(target -> target.backupsOf(cluster).containers().keySet().stream())
                .distinct()
                .filter(container -> !backupsOf(cluster, container).isEmpty()).toList();
    }

    /** One backup, with all backups of the same file in its target. */
    record LocatedBackup(OpenTarget target, StoredBackups.Entry copy, List<StoredBackups.Entry> all) {
        /** This backup and those that it builds on. */
        List<LocatedBackup> chain() {
            return new StoredBackups(all).chain(copy.name()).stream().map(link -> new LocatedBackup(target, link, all))
                    .toList();
        }
    }

    /**
     * Returns the namespace backups from targets in the named target's namespace. Those after the restore time come
     * last, oldest first, because later settings are better than none.
     */
    List<LocatedBackup> namespaceBackups(ClusterId cluster) {
        List<LocatedBackup> found = newestFirst(target -> NamespaceName.of(target.name())
                .equals(NamespaceName.of(namedTarget))
                        ? target.backupsOf(cluster).namespace()
                        : List.of());
        return Stream.concat(found.stream().filter(this::existedAtRestorePoint),
                found.reversed().stream().filter(backup -> !existedAtRestorePoint(backup))).toList();
    }

    List<LocatedBackup> backupsOf(ClusterId cluster, ContainerRef container) {
        return newestFirst(target -> target.backupsOf(cluster).containers().getOrDefault(container, List.of())).stream()
                .filter(this::existedAtRestorePoint).toList();
    }

    /** Returns, for each bucket, the backup that follows the chosen one, if a fast clock has dated it. */
    List<LocatedBackup> findMisdatedBackups(ClusterId cluster, Instant now) {
        return openTargets().stream().flatMap(target -> target.backupsOf(cluster).containers().keySet().stream())
                .distinct()
                .flatMap(
                        bucket -> newestFirst(target -> target.backupsOf(cluster).containers().getOrDefault(bucket,
                                List.of()))
                                .stream().takeWhile(backup -> !existedAtRestorePoint(backup))
                                .reduce((_, older) -> older).stream())
                .filter(backup -> backup.copy().name().isMisdated(now)).toList();
    }

    private boolean existedAtRestorePoint(LocatedBackup backup) {
        return !backup.copy().name().createdAt().isAfter(asOf);
    }

    /** When the oldest backup of a bucket was made. */
    Optional<Instant> earliestBackupTime(ClusterId cluster) {
        return openTargets().stream().flatMap(target -> target.backupsOf(cluster).containers().values().stream())
                .flatMap(List::stream).map(copy -> copy.name().createdAt()).min(Comparator.naturalOrder());
    }

    /** Merges the targets' lists, and keeps the order within each. */
    private List<LocatedBackup> newestFirst(Function<OpenTarget, List<StoredBackups.Entry>> file) {
        List<LocatedBackup> merged = new ArrayList<>();
        for (OpenTarget target : openTargets()) {
            int at = 0;
            List<StoredBackups.Entry> copies = file.apply(target);
            for (StoredBackups.Entry copy : copies) {
                LocatedBackup found = new LocatedBackup(target, copy, copies);
                while (at < merged.size() && !copy.name().isNewerThanInOtherTarget(merged.get(at).copy().name())) {
                    at++;
                }
                merged.add(at++, found);
            }
        }
        return merged;
    }

    /** Returns the stored bytes of a container's newest backup and of those that it builds on. */
    long sizeOf(ClusterId cluster, ContainerRef container) {
        return backupsOf(cluster, container).stream().limit(1).flatMap(newest -> newest.chain().stream())
                .mapToLong(link -> link.copy().length()).sum();
    }

    /** Reads the first usable backup while the owner is still running, listing again if one was pruned. */
    Optional<LocatedBackup> readFirstUsableWithRelist(Supplier<List<LocatedBackup>> backups,
            BackupReader.BackupConsumer consumer,
            Consumer<UnusableBackup> unusable) throws RestoreException, CloudException, IOException {
        for (int listed = 1; listed < MAX_LISTING_ATTEMPTS && !backups.get().isEmpty(); listed++) {
            LocatedBackup wanted = backups.get().getFirst();
            Optional<LocatedBackup> taken = readFirstUsable(List.of(wanted), consumer, _ -> {});
            if (taken.isPresent()) {
                return taken;
            }
            if (!listAgain(wanted)) {
                break;
            }
        }
        return readFirstUsable(backups.get(), consumer, unusable);
    }

    /** Lists a backup's folder again, and returns whether it has changed. */
    private boolean listAgain(LocatedBackup backup) throws CloudException {
        String key = backup.copy().ref().key().value();
        try {
            List<StoredBackups.Entry> now = StoredBackups
                    .list(backup.target().source().target().store(), key.substring(0, key.lastIndexOf('/') + 1)).all();
            if (now.isEmpty() || now.equals(backup.all())) {
                return false;
            }
            backup.all().clear();
            backup.all().addAll(now);
            return true;
        } catch (CloudException e) {
            handleFailure(backup.target(), e);
            return false;
        }
    }

    /** Hands over the first backup that can be used. */
    Optional<LocatedBackup> readFirstUsable(List<LocatedBackup> backups, BackupReader.BackupConsumer consumer,
            Consumer<UnusableBackup> unusable)
            throws RestoreException, CloudException, IOException {
        Set<String> withoutKey = new HashSet<>();
        for (LocatedBackup found : backups) {
            OpenTarget target = found.target();
            if (!isOpen(target) || withoutKey.contains(target.name())) {
                continue;
            }
            Path folder = Files.createTempDirectory(Files.createDirectories(scratchPath), "backup-");
            try {
                BackupReader.Result result = new BackupReader(target.source().target(), folder,
                        target.source().plain(), merger, unusable)
                        .read(found.copy(), found.all(), consumer);
                if (result == BackupReader.Result.TAKEN) {
                    return Optional.of(found);
                } else if (result == BackupReader.Result.WITHOUT_KEY) {
                    withoutKey.add(target.name());
                }
            } catch (CloudException e) {
                handleFailure(target, e);
            } finally {
                FileTrees.delete(folder);
            }
        }
        return Optional.empty();
    }
}
