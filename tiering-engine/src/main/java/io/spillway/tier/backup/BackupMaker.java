package io.spillway.tier.backup;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;

import io.spillway.cloud.api.CloudException;
import io.spillway.cloud.api.CloudKey;
import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.encryption.EncryptionKey;
import io.spillway.cluster.api.name.ClusterId;
import io.spillway.cluster.api.name.NamespaceName;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.schedule.Peers;
import io.spillway.cluster.api.transition.Candidates;
import io.spillway.cluster.api.transition.ContainerBackups;
import io.spillway.cluster.api.transition.ContainerBackups.InlineObjects;
import io.spillway.cluster.api.transition.ContainerBackups.Recorded;
import io.spillway.cluster.api.transition.Intent;
import io.spillway.cluster.api.transition.NamespaceBackups;
import io.spillway.cluster.api.transition.TransitionState.Epoch;
import io.spillway.cluster.api.transition.TransitionState.RemoteObject;
import io.spillway.tier.alarm.AlarmBook;
import io.spillway.tier.backup.BackupTurns.Turn;
import io.spillway.tier.fault.Failpoints;
import io.spillway.tier.fault.Step;
import io.spillway.tier.journal.BucketEpochs;
import io.spillway.tier.pack.CompressedFile;
import io.spillway.tier.target.Target;
import io.spillway.tier.target.Targets;

/**
 * Uploads a backup of a metadata file, verifies it, records it, and prunes the backups that it replaces, in that order.
 * {@link BackupTurns} controls concurrency.
 */
public final class BackupMaker {
    /** Scheduled backups above this size run one at a time, which bounds their scratch space. */
    private static final long LARGE_BYTES = 16 << 20;
    /** This equals the concurrency of scheduled backups, since each of the others may take the freed space first. */
    private static final int MAX_WAITS_FOR_SPACE = 16;

    private final ContainerBackups containers;
    private final NamespaceBackups namespace;
    private final Candidates candidates;
    private final BackupContent.InlineRule inline;
    private final Place place;
    private final Tools tools;
    private final LockedBackups locked;
    private final RemoteBackups elsewhere;
    private final DueReleases due = new DueReleases();
    /** The backup locks, by target name. */
    private final Map<String, BackupTurns> turns = new ConcurrentHashMap<>();
    /** The subjects of the raised alarms, at most one per bucket. */
    private final Set<String> alarmed = ConcurrentHashMap.newKeySet();
    /**
     * The directory's time at the last renewal in each target, while that time is ahead of the dates in backups' names.
     * Garbage is due by the directory's time. A forgotten entry costs one more backup.
     */
    private final Map<Renewal, Instant> renewals = new ConcurrentHashMap<>();

    private record Renewal(ContainerRef container, String fingerprint) {}

    /** This node's last backup of the namespace, by the fingerprint of its target. */
    private final Map<String, RemoteObject> namespaceBackups = new ConcurrentHashMap<>();

    /**
     * The cluster and resources that backups use.
     *
     * @param scratch a private directory with space for a container's file
     * @param retention see {@link StoredBackups#retention}
     */
    public record Place(ClusterId cluster, BucketEpochs owner, Path scratch, Targets targets, Peers peers,
            Duration retention) {}

    /** The dependencies that tests replace. */
    public record Tools(AlarmBook alarms, InstantSource time, Failpoints failpoints) {}

    public BackupMaker(ContainerBackups containers, NamespaceBackups namespace, Candidates candidates,
            BackupContent.InlineRule inline, Place place,
            Tools tools) {
        this.containers = containers;
        this.namespace = namespace;
        this.candidates = candidates;
        this.inline = inline;
        this.place = place;
        this.tools = tools;
        this.locked = new LockedBackups(tools.time());
        this.elsewhere = new RemoteBackups(this, place.targets(), place.peers());
    }

    /** Ensures that the target holds a verified and recorded backup of the container's current state. */
    public Backup backUp(ContainerRef container, Target target)
            throws ObjectStoreException, CloudException, IOException {
        return inEach(target, member -> {
            Optional<Backup> made = elsewhere.bucket(container, member);
            return made.isPresent() ? made.get() : all(container, member);
        });
    }

    @FunctionalInterface
    private interface Copying<T> {
        T make() throws ObjectStoreException, CloudException, IOException;
    }

    @FunctionalInterface
    private interface CopyingTo {
        Backup to(Target target) throws ObjectStoreException, CloudException, IOException;
    }

    /** Backs up to each member of a pair separately, because either may be lost. */
    private static Backup inEach(Target target, CopyingTo copying)
            throws ObjectStoreException, CloudException, IOException {
        Backup result = copying.to(target.members().getFirst());
        for (Target other : target.members().subList(1, target.members().size())) {
            Backup backup = copying.to(other);
            result = backup instanceof Backup.Sent ? backup : result;
        }
        return result;
    }

    BackupListing listing(Target target) throws CloudException {
        return new BackupListing(target, place.cluster());
    }

    /** Whether the bucket has not changed, and the listing shows its full backup to be in order. Makes no request to a cloud. */
    boolean isUpToDate(ContainerRef container, Target target, BackupListing listing)
            throws ObjectStoreException, CloudException, IOException {
        Optional<Recorded> last = recorded(container, target).filter(Recorded::complete);
        BackupContent wanted = wanted(container, target);
        if (last.isPresent() && wanted.isThatOf(last.get()) && !listing.hasOpenUpload(container)) {
            StoredBackups stored = listing.advanceTo(container);
            BackupName name = nameOf(last.get().object());
            return name.parent().isEmpty() && isGood(container, target, last.get(), stored)
                    && locked.removable(stored.replacedBy(name, horizon())).isEmpty();
        }
        return false;
    }

    /** Backs up to a single target, and fails if inline objects had to be left out. */
    Backup backUpInFull(ContainerRef container, Target target)
            throws ObjectStoreException, CloudException, IOException {
        Optional<Backup> made = elsewhere.bucket(container, target);
        return made.isPresent() ? made.get() : backUpHere(container, target);
    }

    Backup backUpHere(ContainerRef container, Target target) throws ObjectStoreException, CloudException, IOException {
        Optional<Recorded> last = recorded(container, target).filter(Recorded::complete);
        InlineObjects before = wanted(container, target).inline();
        Backup backup = all(container, target);
        if (before.label().isPresent() && wanted(container, target).inline().label().isPresent()
                && recorded(container, target).flatMap(Recorded::chain).flatMap(ContainerBackups.Chain::inline)
                        .isEmpty()) {
            throw new ObjectStoreException.InsufficientStorage(
                    "its backup lacks the inline objects, because the disk of " + place.scratch()
                            + " has no space for a copy of them; free some space there");
        }
        if (backup instanceof Backup.Unchanged && last.isPresent() && last.get().chain().isEmpty()) {
            // A restore or an earlier release recorded it. Its encryption has been verified now, which the next run can skip.
            var chain = wanted(container, target).chain(List.of());
            try (Turn _ = turn(folder(container, target))) {
                if (recorded(container, target).equals(last)) {
                    containers.record(container, last.get().object(), last.get().sequence(), Optional.of(chain));
                }
            }
        }
        return backup;
    }

    Optional<Recorded> recorded(ContainerRef container, Target target) throws ObjectStoreException {
        return containers.recorded(container).stream()
                .filter(backup -> backup.object().fingerprint().equals(target.fingerprint())).findFirst();
    }

    private BackupContent wanted(ContainerRef container, Target target)
            throws ObjectStoreException, CloudException, IOException {
        Optional<Candidates.ContainerEntry> entry = candidates.container(container);
        if (entry.isEmpty()) {
            return new BackupContent(target.keys().ofNamespace(), new InlineObjects.None());
        }
        Optional<EncryptionKey> key = target.keys().of(entry.get().account());
        return new BackupContent(key, inline.of(entry.get(), key.isPresent()));
    }

    /** Returns whether a backup can be kept or used as the base of an increment. */
    private boolean isGood(ContainerRef container, Target target, Recorded last, StoredBackups stored)
            throws ObjectStoreException, CloudException, IOException {
        BackupContent wanted = wanted(container, target);
        return wanted.hasInlineOf(last) && folder(container, target).isIntact(last.object(), stored)
                && !wanted.outdates(stored.chain(nameOf(last.object())), containers.date(), horizon());
    }

    private Backup all(ContainerRef container, Target target)
            throws ObjectStoreException, CloudException, IOException {
        Optional<Recorded> last = recorded(container, target);
        if (last.isPresent() && (last.get().complete() || !last.get().marks().isEmpty())
                && !isGood(container, target, last.get(), folder(container, target).copies())) {
            return new Backup.Sent(send(container, target, false));
        }
        Backup backup = with(container, target, Recorded::complete);
        if (backup instanceof Backup.Unchanged(RemoteObject former) && !isAsWanted(container, target, former)) {
            backup = new Backup.Sent(send(container, target, true));
        }
        if (backup instanceof Backup.Unchanged) {
            // A crash may have prevented the last pruning.
            BackupFolder folder = folder(container, target);
            told(folder, folder.prune(backup.object(), Step.BACKUP_PRUNE));
        }
        return backup;
    }

    /** Returns false for an unencrypted backup in a target that now encrypts, which would leave names readable. */
    private boolean isAsWanted(ContainerRef container, Target target, RemoteObject former)
            throws ObjectStoreException, CloudException, IOException {
        Optional<Candidates.ContainerEntry> entry = candidates.container(container);
        return entry.isEmpty() || target.keys().of(entry.get().account()).isEmpty()
                || target.reader().isEncrypted(target.exact(former).ref());
    }

    /**
     * Ensures that the target holds a backup that includes these intents' commits. Returns empty if they must wait:
     * they are too few to justify a large backup, or it would repeat inline objects that are about to be packed.
     *
     * @param weight a backup's cost, as a multiple of its size
     */
    public Optional<Backup> backUp(ContainerRef container, Target target, List<Intent> committed, int weight)
            throws ObjectStoreException, CloudException, IOException {
        return waitedFor(container, () -> {
            long last = containers.lastCommit(container, committed.stream().map(Intent::id).toList());
            if (containers.recorded(container).stream().allMatch(backup -> backup.sequence() < last)
                    && due.awaitPacks(container, containers.unpackedInlineBytes(container), containers.date())) {
                return Optional.empty();
            }
            Optional<RemoteObject> former = containers.recorded(container).stream()
                    .filter(backup -> backup.sequence() < last && backup.marks().isEmpty()).map(Recorded::object)
                    .filter(backup -> target.members().stream()
                            .anyMatch(member -> member.fingerprint().equals(backup.fingerprint())))
                    .findFirst();
            return former.isEmpty() || due.areWorth(container, target.name(), committed, weight * former.get().length(),
                    made(former.get()), containers.date())
                            ? Optional.of(inEach(target,
                                    member -> with(container, member, backup -> backup.sequence() >= last)))
                            : Optional.empty();
        });
    }

    /** Lets pending releases trigger a backup, however few they are. */
    public void expedite() {
        due.expedite();
    }

    private static Instant made(RemoteObject backup) {
        return nameOf(backup).made();
    }

    private static BackupName nameOf(RemoteObject backup) {
        return BackupName.of(new CloudKey(backup.key())).orElseThrow();
    }

    private Backup with(ContainerRef container, Target target, Predicate<Recorded> enough)
            throws ObjectStoreException, CloudException, IOException {
        Optional<RemoteObject> recorded = recorded(container, target).filter(enough).map(Recorded::object);
        return recorded.isPresent() && folder(container, target).restores(recorded.get())
                ? new Backup.Unchanged(recorded.get())
                : new Backup.Sent(send(container, target, true));
    }

    /** Returns the directory's time that the container's newest backup in each target is known to cover. */
    public Map<RemoteObject, Instant> times(ContainerRef container) throws ObjectStoreException {
        return containers.recorded(container).stream().map(Recorded::object)
                .collect(Collectors.toMap(Function.identity(), backup -> Collections.max(List.of(made(backup),
                        renewals.getOrDefault(new Renewal(container, backup.fingerprint()), Instant.MIN)))));
    }

    /**
     * Sends another backup, even of an unchanged container, without waiting for large backups of others. Returns the
     * directory's time that it covers.
     */
    public Instant renew(ContainerRef container, Target target)
            throws ObjectStoreException, CloudException, IOException {
        Instant begun = tools.time().instant();
        RemoteObject sent = waitedFor(container, () -> {
            BackupFolder folder = folder(container, target);
            try (Turn turn = turn(folder)) {
                return send(container, folder, turn, true);
            }
        });
        if (begun.isAfter(made(sent))) {
            renewals.put(new Renewal(container, sent.fingerprint()), begun);
            return begun;
        }
        renewals.clear();
        return made(sent);
    }

    private Instant horizon() {
        return containers.date().minus(place.retention());
    }

    private BackupFolder folder(ContainerRef container, Target target) {
        return new BackupFolder(target, BackupKeys.folder(place.cluster(), container), tools.failpoints(), locked,
                horizon());
    }

    private RemoteObject send(ContainerRef container, Target target, boolean mayContinue)
            throws ObjectStoreException, CloudException, IOException {
        BackupFolder folder = folder(container, target);
        try (Turn turn = containers.copyBytes(container) > LARGE_BYTES
                ? turns(target).takeAfterLargeBackups(folder.folder())
                : turn(folder)) {
            return send(container, folder, turn, mayContinue);
        }
    }

    private RemoteObject send(ContainerRef container, BackupFolder folder, Turn turn, boolean mayContinue)
            throws ObjectStoreException, CloudException, IOException {
        StoredBackups bases = mayContinue
                && recorded(container, folder.target()).filter(last -> !last.marks().isEmpty()).isPresent()
                        ? folder.copies()
                        : new StoredBackups(List.of());
        for (int waits = 0;; waits++) {
            // Holds and keys may change during a wait, so they are read after it.
            BackupContent wanted = wanted(container, folder.target());
            try {
                return send(container, folder, turn, bases, wanted);
            } catch (ObjectStoreException.InsufficientStorage e) {
                if (waits < MAX_WAITS_FOR_SPACE && turn.awaitScratchSpace()) {
                    continue;
                }
                if (wanted.inline() instanceof InlineObjects.None) {
                    throw e;
                }
                // Releases wait for this backup, and they are what frees the disk.
                return send(container, folder, turn, bases, new BackupContent(wanted.key(), new InlineObjects.None()));
            }
        }
    }

    /** @param bases the backups that an increment may build on */
    private RemoteObject send(ContainerRef container, BackupFolder folder, Turn turn, StoredBackups bases,
            BackupContent content)
            throws ObjectStoreException, CloudException, IOException {
        Epoch epoch = place.owner().epoch(container);
        Optional<Recorded> last = recorded(container, folder.target())
                .filter(backup -> !backup.marks().isEmpty() && content.isThatOf(backup));
        List<StoredBackups.Entry> parents = last.isEmpty()
                ? List.of()
                : bases.continued(nameOf(last.get().object()), containers.date());
        List<Long> earlier = last.map(backup -> backup.marks().subList(0, parents.size())).orElse(List.of());
        Path scratch = turn.emptyFile();
        // Take the timestamp before the snapshot, so that the snapshot covers everything up to it.
        long made = containers.date().toEpochMilli();
        tools.failpoints().before(Step.BACKUP_COPY);
        ContainerBackups.Copy copy = containers.copyTo(container, scratch, earlier.reversed().stream().findFirst(),
                content.inline(), folder.target().name());
        if (copy.compressible() && folder.target().compression().isOn()) {
            CompressedFile.compress(scratch);
        }
        tools.failpoints().after(Step.BACKUP_COPY);
        List<Long> marks = new ArrayList<>(copy.incremental() ? earlier : List.of());
        copy.mark().ifPresent(marks::add);
        BackupName name = new BackupName(copy.sequence(), epoch.term(), made);
        BackupFolder.Sent sent = folder.put(copy.incremental() ? name.after(parents.getLast().name()) : name,
                turn.written(), content.key(), Step.BACKUP_PUT,
                tools.time().instant(), () -> requireEpoch(container, epoch));
        RemoteObject remote = sent.remote();
        requireEpoch(container, epoch);
        tools.failpoints().before(Step.BACKUP_RECORD);
        try {
            containers.record(container, remote, copy.sequence(),
                    Optional.of(content.chain(marks)));
        } catch (ObjectStoreException.Unavailable e) {
            // The container is being deleted, so nothing would ever prune this backup.
            folder.remove(List.of(folder.target().exact(remote)));
            throw e;
        }
        tools.failpoints().after(Step.BACKUP_RECORD);
        // A successor may have continued the chain that this backup replaces.
        requireEpoch(container, epoch);
        told(folder, folder.prune(sent, Step.BACKUP_PRUNE));
        return remote;
    }

    /** A target of the default namespace backs up the whole cluster, and any other only its own namespace. */
    boolean belongsIn(Target target, ContainerRef container) throws ObjectStoreException {
        NamespaceName owner = NamespaceName.of(target.name());
        return owner.isDefault()
                || candidates.container(container).filter(entry -> owner.contains(entry.account())).isPresent();
    }

    /** Returns the bucket's name, or its reference if the name is unavailable. */
    String name(ContainerRef container) {
        try {
            return candidates.container(container).map(entry -> entry.name().value()).orElse(container.value());
        } catch (ObjectStoreException _) {
            return container.value();
        }
    }

    /** Runs a backup that other work waits for, and raises an alarm if it fails. */
    private <T> T waitedFor(ContainerRef container, Copying<T> copying)
            throws ObjectStoreException, CloudException, IOException {
        String subject = "backup of bucket " + name(container);
        try {
            T made = copying.make();
            alarmed.remove(subject);
            tools.alarms().clear(subject);
            return made;
        } catch (ObjectStoreException.Unavailable e) {
            // The outage is temporary, or the bucket is being deleted, so no alarm is needed.
            throw e;
        } catch (ObjectStoreException | IOException e) {
            alarmed.add(subject);
            tools.alarms().raise(subject, "cannot be made. Until it can, moved objects keep their local bytes,"
                    + " and targets their garbage: " + e.getMessage());
            throw e;
        }
    }

    /** Clears all bucket alarms after a complete run, including those of deleted buckets. */
    void allMade() {
        alarmed.forEach(tools.alarms()::clear);
        alarmed.clear();
    }

    /** Updates the pruning alarm. A failure costs money but no data, so it blocks nothing. */
    private void told(BackupFolder folder, BackupFolder.Pruned pruned) {
        String subject = "old backups in target " + folder.target().name();
        switch (pruned) {
            case BackupFolder.Pruned.Nothing _ -> {
                // The alarm stays, because it may concern other containers' backups.
            }
            case BackupFolder.Pruned.Removed _ -> tools.alarms().clear(subject);
            case BackupFolder.Pruned.Kept(CloudException why) -> tools.alarms().raise(subject,
                    "cannot be removed, and are paid for until they can: " + why.getMessage());
        }
    }

    /** Backs up the namespace to the target. Without this backup, a restore is possible but recovers less. */
    public Backup backUpNamespace(Target target) throws ObjectStoreException, CloudException, IOException {
        return inEach(target, member -> {
            Optional<Backup> made = elsewhere.namespace(member);
            return made.isPresent() ? made.get() : namespace(member);
        });
    }

    Backup namespace(Target target) throws ObjectStoreException, CloudException, IOException {
        var folder = new BackupFolder(target, BackupKeys.namespaceFolder(place.cluster()), tools.failpoints(), locked,
                horizon());
        try (Turn turn = turn(folder)) {
            Path scratch = turn.emptyFile();
            long made = containers.date().toEpochMilli();
            tools.failpoints().before(Step.NAMESPACE_COPY);
            long index = namespace.copyNamespaceTo(scratch);
            if (!NamespaceName.DEFAULT.contains(target.name())) {
                namespace.reduceTo(NamespaceName.of(target.name()), scratch);
            }
            tools.failpoints().after(Step.NAMESPACE_COPY);
            BackupFolder.Sent sent = folder.put(new BackupName(Math.max(0, index), place.owner().epoch().term(), made),
                    turn.written(), target.keys().ofNamespace(), Step.NAMESPACE_PUT, tools.time().instant(),
                    () -> {});
            namespaceBackups.put(target.fingerprint(), sent.remote());
            told(folder, folder.prune(sent, Step.NAMESPACE_PRUNE));
            return new Backup.Sent(sent.remote());
        }
    }

    /** Starts a new chain, because the recorded one is damaged. The leader of another group verifies that itself. */
    void replace(ContainerRef container, Target target) throws ObjectStoreException, CloudException, IOException {
        if (elsewhere.bucket(container, target).isEmpty()) {
            var _ = send(container, target, false);
        }
    }

    Optional<RemoteObject> lastNamespaceBackup(Target target) {
        return Optional.ofNullable(namespaceBackups.get(target.fingerprint()));
    }

    private void requireEpoch(ContainerRef container, Epoch epoch) throws ObjectStoreException {
        if (!place.owner().epoch(container).equals(epoch)) {
            throw BucketEpochs.deposed();
        }
    }

    private Turn turn(BackupFolder folder) throws IOException {
        return turns(folder.target()).take(folder.folder());
    }

    private BackupTurns turns(Target target) {
        return turns.computeIfAbsent(target.name(), name -> new BackupTurns(place.scratch(), name));
    }
}
