package io.spillway.tier.restore;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.spillway.cloud.api.CloudException;
import io.spillway.cloud.api.owner.Owner;
import io.spillway.cloud.api.owner.TargetOwnership;
import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.name.ClusterId;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.restore.DirectoryRebuild;
import io.spillway.cluster.api.restore.DirectoryRebuild.LostObjectListener;
import io.spillway.cluster.api.restore.RebuildResult;
import io.spillway.tier.backup.StoredBackups;
import io.spillway.tier.restore.BackupSources.LocatedBackup;
import io.spillway.tier.restore.BackupSources.OpenTarget;
import io.spillway.tier.restore.RestoreReport.UnusableBackup;
import io.spillway.tier.targets.Target;

/**
 * Restores a lost node's metadata from its targets. It changes only their owner epoch, and only just before it installs
 * the result. An instance serves one run on one thread; an interrupted restore starts over.
 */
public final class Restore {
    /** An error message lists at most one screenful of bucket names. */
    private static final int MAX_LISTED_NAMES = 100;
    /** Backups up to this stored size are restored and checked within a few seconds. */
    private static final long SMALL_RESTORE_BYTES = 32 << 20;
    /** An early restore also fetches further small buckets within these limits, which cost about one round trip. */
    private static final int MAX_FIRST_BUCKETS = 16;
    private static final long MAX_FIRST_BYTES = 4 << 20;

    private final Source namedSource;
    private final KnownTargets known;
    private final Path scratchPath;
    private final Progress progress;
    private final InstantSource clock;
    private final Set<UnusableBackup> unusableBackups = Collections.synchronizedSet(new LinkedHashSet<>());
    private final List<ContainerRef> notRestored = Collections.synchronizedList(new ArrayList<>());
    private Set<ContainerName> namedBuckets = Set.of();
    private Predicate<ContainerRef> filter = _ -> true;
    private Ending ending = Ending.WHOLE;

    /**
     * Whether to accept unencrypted backups. Anyone with write access to the target could forge one that gives them
     * another account's objects.
     */
    public enum PlainBackups {
        TRUSTED, REFUSED
    }

    /** The restore calls this listener, on any thread, before it fetches each container's backup. */
    @FunctionalInterface
    public interface Progress {
        /** Reports the next container's number, from 1, and the total. */
        void onFetch(int container, int of);
    }

    /**
     * A target to read backups from.
     *
     * @param target under the name that pointers use for it
     * @param readOnly whether the lost node knew it to be another site's
     * @param detached whether it belongs to another copy of the cluster; only its packs and keys are read then
     */
    public record Source(Target target, TargetOwnership ownership, PlainBackups plain, boolean readOnly,
            boolean detached) {
        public Source(Target target, TargetOwnership ownership, PlainBackups plain, boolean readOnly) {
            this(target, ownership, plain, readOnly, false);
        }
    }

    @FunctionalInterface
    public interface Opener {
        Source open() throws CloudException, IOException;
    }

    /** Lists the targets in the most recently loaded namespace backup, by name. */
    @FunctionalInterface
    public interface KnownTargets {
        Map<String, Opener> list();
    }

    /** Determines how much of its work a restore completes before it returns. */
    public enum Ending {
        /** The restore returns when all buckets are restored and checked. */
        WHOLE,
        /** The restore behaves as {@link #EARLY} if the backups are large, and otherwise as {@link #WHOLE}. */
        EARLY_IF_LARGE,
        /**
         * The restore returns as soon as a node can serve the first buckets. That node then restores the
         * {@link RebuildResult#unfinished} buckets in a job.
         */
        EARLY,
        /**
         * The restore fetches all buckets, but may skip their scans and leave them {@link RebuildResult#unfinished}. This suits only a read-only restore that no node will serve. Each row and each object is still verified when it is read.
         */
        UNSCANNED
    }

    private enum Mode {
        TAKE_OVER, REHEARSAL, FORMER_OWNER, READ_ONLY
    }

    /**
     * Prepares a restore.
     *
     * @param namedSource the target that the operator has described
     * @param scratchPath a directory of our own, beside the one that is made
     */
    public Restore(Source namedSource, KnownTargets known, Path scratchPath, InstantSource clock, Progress progress) {
        this.clock = clock;
        this.namedSource = namedSource;
        this.known = known;
        this.progress = progress;
        this.scratchPath = scratchPath;
    }

    /**
     * Selects buckets by name; an empty collection selects all. A rehearsal and a read-only restore fetch only the backups of the namespace and of these buckets. Any other restore fetches these buckets first, and then the rest. A name that
     * matches no bucket ends the restore with a {@link RestoreException}.
     */
    public Restore withBuckets(Collection<ContainerName> names) {
        namedBuckets = Set.copyOf(names);
        return this;
    }

    /** Leaves the backups of other containers unread. This is only for a restore that takes nothing over. */
    public Restore withFilter(Predicate<ContainerRef> isWanted) {
        filter = isWanted;
        return this;
    }

    public Restore withEnding(Ending wanted) {
        ending = wanted;
        return this;
    }

    /**
     * Restores into an empty rebuild, and takes over the targets.
     *
     * @throws RestoreException if there is nothing to restore, or the metadata uses another name for the target
     * @throws CloudException if the named target fails
     */
    public RestoreReport run(DirectoryRebuild rebuild, LostObjectListener lost)
            throws RestoreException, CloudException, IOException {
        return run(rebuild, lost, Optional.empty(), Mode.TAKE_OVER, Instant.MAX);
    }

    /**
     * Restores without fencing: the targets are only read.
     *
     * @throws RestoreException also if their owner has again and again replaced a backup while it was read
     */
    public RestoreReport rehearse(DirectoryRebuild rebuild, LostObjectListener lost)
            throws RestoreException, CloudException, IOException {
        return run(rebuild, lost, Optional.empty(), Mode.REHEARSAL, Instant.MAX);
    }

    /** Restores a cluster that owned the named target before. The targets are only read. */
    public RestoreReport restoreFormerOwner(ClusterId cluster, DirectoryRebuild rebuild, LostObjectListener lost)
            throws RestoreException, CloudException, IOException {
        return run(rebuild, lost, Optional.of(cluster), Mode.FORMER_OWNER, Instant.MAX);
    }

    /**
     * Restores each bucket's last backup up to a time, while the owning cluster keeps running. The targets are only
     * read.
     */
    public RestoreReport restoreReadOnly(Instant asOf, DirectoryRebuild rebuild, LostObjectListener lost)
            throws RestoreException, CloudException, IOException {
        return run(rebuild, lost, Optional.empty(), Mode.READ_ONLY, asOf);
    }

    private RestoreReport run(DirectoryRebuild rebuild, LostObjectListener lost, Optional<ClusterId> wanted, Mode mode,
            Instant asOf)
            throws RestoreException, CloudException, IOException {
        try {
            Owner owner = namedSource.ownership().owner().orElseThrow(() -> new RestoreException("target "
                    + namedSource.target().name()
                    + " belongs to no cluster, so no node has left backups there; see that bucket, folder"
                    + " and prefix are"
                    + " those of the lost node"));
            return restore(rebuild, lost, owner, wanted.orElse(new ClusterId(owner.cluster())), mode, asOf);
        } catch (RestoreException e) {
            rebuild.discard();
            throw e;
        }
    }

    private RestoreReport restore(DirectoryRebuild rebuild, LostObjectListener lost,
            Owner owner,
            ClusterId cluster, Mode mode, Instant asOf)
            throws RestoreException, CloudException, IOException {
        String name = namedSource.target().name();
        var sources = new BackupSources(name, asOf, scratchPath, rebuild::merge);
        boolean selective = !namedBuckets.isEmpty() && (mode == Mode.REHEARSAL || mode == Mode.READ_ONLY);
        if (selective) {
            rebuild.keepOnly(namedBuckets);
            sources.listNoContainers();
        }
        sources.add(namedSource, owner, cluster);
        if (selective && sources.namespaceBackups(cluster).isEmpty()) {
            sources.setScope(cluster, Optional.empty());
        }
        if (sources.openTargets().getFirst().copies().isEmpty()) {
            throw new RestoreException("target " + name + " belongs to cluster " + cluster
                    + " and holds no backup of it; a backup is made by the first release, or by spillway"
                    + " backup create");
        }
        Files.createDirectories(scratchPath);
        Optional<LocatedBackup> settings = restoreNamespace(sources, cluster, rebuild, mode);
        if (selective) {
            // Without the namespace, only the buckets' own files tell their names.
            sources.setScope(cluster, settings.map(_ -> rebuild.findContainers(namedBuckets)));
        }
        Optional<Instant> earliest = sources.earliestBackupTime(cluster).filter(asOf::isBefore);
        if (earliest.isPresent()) {
            throw new RestoreException("no bucket has a backup as of " + asOf + "; name " + earliest.get()
                    + " or a later time");
        }
        Optional<StoredBackups.Entry> namespace = settings.map(LocatedBackup::copy);
        Optional<String> plainSettings = settings.map(LocatedBackup::target)
                .filter(from -> namedSource.plain() == PlainBackups.REFUSED
                        && from.source().plain() == PlainBackups.TRUSTED)
                .map(OpenTarget::name);
        restoreContainers(sources, cluster, rebuild, mode);
        for (LocatedBackup skipped : sources.findMisdatedBackups(cluster, clock.instant())) {
            unusableBackups.add(new UnusableBackup(skipped.target().name(), skipped.copy().toString(),
                    "a fast clock dated it " + skipped.copy().name().createdAt()
                            + ", so it may hold writes from before "
                            + asOf + "; to include them, restore without --as-of",
                    /* shredded= */ false));
        }
        List<ClusterId> formerOwners = mode == Mode.FORMER_OWNER ? List.of() : sources.formerOwners(cluster);
        for (ClusterId former : formerOwners) {
            readFormerOwnerBackups(sources, former, rebuild, selective);
        }
        requireNamedBuckets(rebuild.bucketNames());
        RebuildResult rebuilt = rebuild.assemble(
                sources.openTargets().stream().mapToLong(each -> each.backupsOf(cluster).newestTerm()).max().orElse(0),
                lost);
        Instant newest = Stream
                .of(namespace.stream().map(copy -> copy.name().createdAt()),
                        rebuilt.containers().stream().map(RebuildResult.Container::asOf),
                        rebuilt.unfinished().stream().flatMap(bucket -> bucket.asOf().stream()))
                .flatMap(times -> times)
                .max(Comparator.naturalOrder()).orElse(Instant.EPOCH);
        Target target = sources.openTargets().getFirst().source().target();
        requireName(target, rebuilt);
        Map<String, Owner> fenced = mode == Mode.FORMER_OWNER || mode == Mode.READ_ONLY
                ? Map.of()
                : fenceTargets(sources, cluster, mode);
        Map<String, ClusterId> taken = sources.openTargets().stream()
                .filter(each -> mode != Mode.FORMER_OWNER && !fenced.containsKey(each.name())
                        && !each.source().readOnly() && !each.owner().cluster().equals(cluster.value()))
                .collect(Collectors.toMap(OpenTarget::name, each -> new ClusterId(each.owner().cluster())));
        rebuild.publish();
        return new RestoreReport(cluster, fenced.getOrDefault(name, owner),
                namespace.map(StoredBackups.Entry::toString), newest, List.copyOf(unusableBackups),
                notRestored, otherTargets(target, rebuilt), rebuilt,
                new RestoreReport.TargetOutcomes(fenced, sources.unread(), taken, formerOwners, plainSettings,
                        targetsWithoutBackups(sources, rebuilt)));
    }

    private void requireNamedBuckets(SortedSet<ContainerName> known) throws RestoreException {
        Optional<ContainerName> unknown = namedBuckets.stream().filter(name -> !known.contains(name)).sorted()
                .findFirst();
        if (unknown.isPresent()) {
            throw new RestoreException("the backups have no bucket named " + unknown.get() + (known.isEmpty()
                    ? ", nor any other"
                    : "; name one of " + known.stream().limit(MAX_LISTED_NAMES).map(ContainerName::value)
                            .collect(Collectors.joining(", "))
                            + (known.size() > MAX_LISTED_NAMES
                                    ? " and " + (known.size() - MAX_LISTED_NAMES) + " more"
                                    : "")));
        }
    }

    private static List<String> targetsWithoutBackups(BackupSources sources, RebuildResult rebuilt) {
        return sources.openTargets().stream().filter(target -> target.copies().isEmpty() && !target.source().detached())
                .map(OpenTarget::name)
                .filter(name -> rebuilt.targets().stream()
                        .anyMatch(pointed -> pointed.versions() > 0 && pointed.name().equals(name)))
                .toList();
    }

    /**
     * Loads the newest namespace backup. It repeats, because each one may list further targets that hold a newer one.
     */
    private Optional<LocatedBackup> restoreNamespace(BackupSources sources, ClusterId cluster, DirectoryRebuild rebuild,
            Mode mode)
            throws RestoreException, CloudException, IOException {
        List<StoredBackups.Entry> taken = new ArrayList<>();
        Optional<LocatedBackup> last = Optional.empty();
        while (true) {
            Optional<LocatedBackup> newer = readFirstUsable(sources, mode,
                    () -> sources.namespaceBackups(cluster).stream().takeWhile(found -> !taken.contains(found.copy()))
                            .toList(),
                    (file, _, _) -> rebuild.addNamespaceBackup(file));
            if (newer.isEmpty()) {
                return last;
            }
            last = newer;
            taken.add(newer.get().copy());
            sources.syncTargets(known, cluster);
        }
    }

    private Optional<LocatedBackup> readFirstUsable(BackupSources sources, Mode mode,
            Supplier<List<LocatedBackup>> backups,
            BackupReader.BackupConsumer consumer) throws RestoreException, CloudException, IOException {
        return mode == Mode.READ_ONLY || mode == Mode.REHEARSAL
                ? sources.readFirstUsableWithRelist(backups, consumer, unusableBackups::add)
                : sources.readFirstUsable(backups.get(), consumer, unusableBackups::add);
    }

    private void restoreContainers(BackupSources sources, ClusterId cluster, DirectoryRebuild rebuild, Mode mode)
            throws RestoreException, CloudException, IOException {
        var fetcher = new ContainerFetcher(sources, cluster, rebuild);
        Set<ContainerRef> wanted = rebuild.findContainers(namedBuckets);
        List<ContainerRef> left = new ArrayList<>(fetcher.smallestFirst(sources.containers(cluster), wanted));
        left.removeIf(filter.negate());
        if (mode == Mode.READ_ONLY && ending == Ending.UNSCANNED && sources.formerOwners(cluster).isEmpty()) {
            Target named = sources.openTargets().getFirst().source().target();
            if (rebuild.findDeferrable(named.name(), named.fingerprint()).containsAll(left)) {
                rebuild.defer(Set.copyOf(left));
            }
        }
        // A former owner rules out an early end, because the current buckets' files decide which of its buckets return.
        if (mode != Mode.TAKE_OVER || ending == Ending.WHOLE || !sources.formerOwners(cluster).isEmpty()
                || (ending == Ending.EARLY_IF_LARGE && fetcher.sizeOf(left) <= SMALL_RESTORE_BYTES)) {
            fetch(left, fetcher, sources, cluster, rebuild, mode);
            return;
        }
        Target named = sources.openTargets().getFirst().source().target();
        // A fetched backup may claim the name of another bucket, whose backup a second round must then fetch.
        for (int round = 0; round < 2; round++) {
            Set<ContainerRef> deferrable = rebuild.findDeferrable(named.name(), named.fingerprint());
            fetch(left.stream().filter(each -> !deferrable.contains(each)).toList(), fetcher, sources, cluster, rebuild,
                    mode);
            left.retainAll(deferrable);
        }
        rebuild.defer(Set.copyOf(left));
        int first = Math.min(left.size(), Math.max(1, (int) left.stream().filter(wanted::contains).count()));
        while (wanted.isEmpty() && first < Math.min(left.size(), MAX_FIRST_BUCKETS)
                && ending == Ending.EARLY_IF_LARGE && fetcher.sizeOf(left.subList(0, first + 1)) <= MAX_FIRST_BYTES) {
            first++;
        }
        fetch(left.subList(0, first), fetcher, sources, cluster, rebuild, mode);
        left.removeAll(notRestored);
        rebuild.defer(Set.copyOf(left));
    }

    private void fetch(List<ContainerRef> containers, ContainerFetcher fetcher, BackupSources sources,
            ClusterId cluster, DirectoryRebuild rebuild, Mode mode)
            throws RestoreException, CloudException, IOException {
        var begun = new AtomicInteger();
        fetcher.forEach(containers, (container, _) -> {
            progress.onFetch(begun.incrementAndGet(), containers.size());
            Optional<LocatedBackup> taken = readFirstUsable(sources, mode, () -> sources.backupsOf(cluster, container),
                    (file, backup, made) -> rebuild.addContainerBackup(container, file, backup, made));
            if (taken.isEmpty()) {
                notRestored.add(container);
            } else {
                fetcher.fillInline(container, taken.get());
            }
        });
    }

    private void readFormerOwnerBackups(BackupSources sources, ClusterId owner, DirectoryRebuild rebuild,
            boolean selective)
            throws RestoreException, CloudException, IOException {
        DirectoryRebuild.FormerOwner former = rebuild.formerOwner(owner);
        // Without the namespace backup, the rebuild reports each inherited bucket as uncertain.
        var _ = sources.readFirstUsable(sources.namespaceBackups(owner),
                (file, _, _) -> former.addNamespaceBackup(file), _ -> {});
        if (selective) {
            sources.setScope(owner, Optional.of(rebuild.findContainers(namedBuckets)));
        }
        // Of two buckets that had one name, the later one is offered first.
        List<ContainerRef> containers = sources.containers(owner).stream()
                .sorted(Comparator.comparingLong(each -> -sources.backupsOf(owner, each).getFirst().copy().name()
                        .millis()))
                .toList();
        var fetcher = new ContainerFetcher(sources, owner, rebuild);
        fetcher.forEach(containers, (container, earlier) -> {
            List<UnusableBackup> skipped = new ArrayList<>();
            Optional<LocatedBackup> offered = sources.readFirstUsable(sources.backupsOf(owner, container),
                    (file, backup, made) -> {
                        earlier.join();
                        former.offerContainer(container, file, backup, made);
                    }, skipped::add);
            if (offered.isPresent()) {
                fetcher.fillInline(container, offered.get());
            }
            skipped.stream().filter(copy -> !copy.shredded()).forEach(unusableBackups::add);
        });
    }

    /** Takes over every target that is still the lost cluster's, and returns their owners. A rehearsal takes none. */
    private Map<String, Owner> fenceTargets(BackupSources sources, ClusterId cluster, Mode mode)
            throws RestoreException, CloudException, IOException {
        Map<String, Owner> owners = new TreeMap<>();
        List<String> changed = new ArrayList<>();
        for (OpenTarget target : sources.openTargets()) {
            try {
                if (target.owner().cluster().equals(cluster.value()) && !target.source().detached()) {
                    owners.put(target.name(),
                            mode == Mode.TAKE_OVER
                                    ? target.source().ownership().takeOver(cluster.value())
                                    : target.owner());
                    if ((mode == Mode.TAKE_OVER || !unusableBackups.isEmpty())
                            && !sources.list(target.source(), cluster).equals(target.backupsOf(cluster))) {
                        changed.add(target.name());
                    }
                }
            } catch (CloudException e) {
                sources.handleFailure(target, e);
            }
        }
        if (!changed.isEmpty()) {
            throw new RestoreException(mode == Mode.TAKE_OVER
                    ? "the backups in target " + changed.getFirst() + " changed while they were read, so the"
                            + " lost node was still at work; it is shut out now: run the restore again"
                    : "the node that owns target " + changed.getFirst()
                            + " made new backups while they were read; run the rehearsal again");
        }
        // An earlier release let one place have two names, and then its marker was raised twice.
        for (OpenTarget target : sources.openTargets()) {
            if (mode == Mode.TAKE_OVER && owners.size() > 1 && owners.containsKey(target.name())) {
                target.source().ownership().owner().filter(now -> now.cluster().equals(cluster.value()))
                        .ifPresent(now -> owners.put(target.name(), now));
            }
        }
        return owners;
    }

    /** Checks that the target has its original name, which the metadata's pointers use. */
    private static void requireName(Target target, RebuildResult rebuilt) throws RestoreException {
        List<RebuildResult.Target> same = rebuilt.targets().stream()
                .filter(other -> other.fingerprint().equals(target.fingerprint())).toList();
        if (!same.isEmpty() && same.stream().noneMatch(other -> other.name().equals(target.name()))) {
            throw new RestoreException("the lost node called this target \"" + same.getFirst().name() + "\", not \""
                    + target.name() + "\"; restore from it by that name, which its pointers use");
        }
    }

    private static List<RebuildResult.Target> otherTargets(Target target, RebuildResult rebuilt) {
        return rebuilt.targets().stream().filter(
                other -> !other.name().equals(target.name()) || !other.fingerprint().equals(target.fingerprint()))
                .toList();
    }
}
