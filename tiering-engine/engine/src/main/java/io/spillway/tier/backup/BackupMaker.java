package io.spillway.tier.backup;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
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
import io.spillway.cluster.api.alarm.AlarmBook;
import io.spillway.cluster.api.alarm.AlarmKind;
import io.spillway.cluster.api.alarm.AlarmSubject;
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
import io.spillway.cluster.api.transition.TransitionState.RemoteObject;
import io.spillway.tier.backup.BackupLocks.FolderLock;
import io.spillway.tier.backup.BackupUploader.Start;
import io.spillway.tier.fault.Failpoints;
import io.spillway.tier.fault.Step;
import io.spillway.tier.journal.BucketEpochs;
import io.spillway.tier.targets.Target;
import io.spillway.tier.targets.Targets;

/**
 * Decides which backups of the metadata a target needs. {@link BackupUploader} makes those of buckets, and
 * {@link BackupLocks} controls concurrency.
 */
public final class BackupMaker {
    private final ContainerBackups containers;
    private final NamespaceBackups namespace;
    private final Candidates candidates;
    private final BackupContent.InlineRule inline;
    private final BackupEnvironment environment;
    private final Tools tools;
    private final LockedBackups locked;
    private final RemoteBackups remoteBackups;
    private final BackupUploader uploader;
    private final DueReleases dueReleases = new DueReleases();
    /** The backup locks, by target name. */
    private final Map<String, BackupLocks> locks = new ConcurrentHashMap<>();
    /** The subjects of the raised alarms, at most one per bucket. */
    private final Set<AlarmSubject> alarmSubjects = ConcurrentHashMap.newKeySet();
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
    public record BackupEnvironment(ClusterId cluster, BucketEpochs owner, Path scratch, Targets targets, Peers peers,
            Duration retention) {}

    /** The dependencies that tests replace. */
    public record Tools(AlarmBook alarms, InstantSource time, Failpoints failpoints) {}

    public BackupMaker(ContainerBackups containers, NamespaceBackups namespace, Candidates candidates,
            BackupContent.InlineRule inline, BackupEnvironment environment,
            Tools tools) {
        this.containers = containers;
        this.namespace = namespace;
        this.candidates = candidates;
        this.inline = inline;
        this.environment = environment;
        this.tools = tools;
        this.locked = new LockedBackups(tools.time());
        this.remoteBackups = new RemoteBackups(this, environment.targets(), environment.peers());
        this.uploader = new BackupUploader(this, containers, environment.owner(), tools);
    }

    /** Interrupts the full backups that run in the background. */
    public void stop() {
        uploader.stop();
    }

    /** Ensures that the target holds a verified and recorded backup of the container's current state. */
    public Backup backUp(ContainerRef container, Target target)
            throws ObjectStoreException, CloudException, IOException {
        return backUpToEachMember(target, member -> {
            Optional<Backup> made = remoteBackups.backUpBucketAtLeader(container, member);
            return made.isPresent() ? made.get() : ensureCurrentBackup(container, member);
        });
    }

    @FunctionalInterface
    private interface BackupOperation<T> {
        T run() throws ObjectStoreException, CloudException, IOException;
    }

    @FunctionalInterface
    private interface TargetBackupOperation {
        Backup backUpTo(Target target) throws ObjectStoreException, CloudException, IOException;
    }

    /** Backs up to each member of a pair separately, because either may be lost. */
    private static Backup backUpToEachMember(Target target, TargetBackupOperation copying)
            throws ObjectStoreException, CloudException, IOException {
        Backup result = copying.backUpTo(target.members().getFirst());
        for (Target other : target.members().subList(1, target.members().size())) {
            Backup backup = copying.backUpTo(other);
            result = backup instanceof Backup.Sent ? backup : result;
        }
        return result;
    }

    BackupListing listing(Target target) throws CloudException {
        return new BackupListing(target, environment.cluster());
    }

    /**
     * Whether the bucket has not changed, and the listing shows its full backup to be in order. Makes no request to a
     * cloud.
     */
    boolean isUpToDate(ContainerRef container, Target target, BackupListing listing)
            throws ObjectStoreException, CloudException, IOException {
        Optional<Recorded> last = recordedBackup(container, target).filter(Recorded::complete);
        BackupContent wanted = requiredContent(container, target);
        if (last.isPresent() && wanted.matches(last.get()) && !listing.hasOpenUpload(container)) {
            StoredBackups stored = listing.advanceTo(container);
            BackupName name = nameOf(last.get().object());
            return name.parent().isEmpty() && neededStart(container, target, last.get(), stored) == Start.CONTINUE
                    && locked.filterUnlocked(stored.replacedBy(name, retentionCutoff())).isEmpty();
        }
        return false;
    }

    /** Backs up to a single target, and fails if inline objects had to be left out. */
    Backup backUpInFull(ContainerRef container, Target target)
            throws ObjectStoreException, CloudException, IOException {
        Optional<Backup> made = remoteBackups.backUpBucketAtLeader(container, target);
        return made.isPresent() ? made.get() : backUpHere(container, target);
    }

    Backup backUpHere(ContainerRef container, Target target) throws ObjectStoreException, CloudException, IOException {
        Optional<Recorded> last = recordedBackup(container, target).filter(Recorded::complete);
        InlineObjects before = requiredContent(container, target).inline();
        Backup backup = ensureCurrentBackup(container, target);
        if (before.label().isPresent() && requiredContent(container, target).inline().label().isPresent()
                && recordedBackup(container, target).flatMap(Recorded::chain).flatMap(ContainerBackups.Chain::inline)
                        .isEmpty()) {
            throw new ObjectStoreException.InsufficientStorage(
                    "its backup lacks the inline objects, because the disk of " + environment.scratch()
                            + " has no space for a copy of them; free some space there");
        }
        if (backup instanceof Backup.Unchanged && last.isPresent() && last.get().chain().isEmpty()) {
            // A restore or an earlier release recorded it. Its encryption has been verified now, which the next run can
            // skip.
            var chain = requiredContent(container, target).chain(List.of());
            try (FolderLock _ = lockFolder(folder(container, target))) {
                if (recordedBackup(container, target).equals(last)) {
                    containers.recordBackup(container, last.get().object(), last.get().sequence(), Optional.of(chain));
                }
            }
        }
        return backup;
    }

    Optional<Recorded> recordedBackup(ContainerRef container, Target target) throws ObjectStoreException {
        return containers.latestBackups(container).stream()
                .filter(backup -> backup.object().fingerprint().equals(target.fingerprint())).findFirst();
    }

    BackupContent requiredContent(ContainerRef container, Target target)
            throws ObjectStoreException, CloudException, IOException {
        Optional<Candidates.ContainerEntry> entry = candidates.container(container);
        if (entry.isEmpty()) {
            return new BackupContent(target.keys().keyForNamespace(), new InlineObjects.None());
        }
        Optional<EncryptionKey> key = target.keys().keyForAccount(entry.get().account());
        return new BackupContent(key, inline.of(entry.get(), key.isPresent()));
    }

    /** Returns {@link Start#CONTINUE} if a backup can be kept or used as the base of an increment. */
    private Start neededStart(ContainerRef container, Target target, Recorded last, StoredBackups stored)
            throws ObjectStoreException, CloudException, IOException {
        BackupContent wanted = requiredContent(container, target);
        if (!wanted.matchesInlineObjects(last) || !folder(container, target).isIntact(last.object(), stored)) {
            return Start.NEW_CHAIN;
        }
        return wanted.requiresFullBackup(stored.chain(nameOf(last.object())), containers.backupTime(),
                retentionCutoff()) ? Start.NEW_BASE : Start.CONTINUE;
    }

    private Backup ensureCurrentBackup(ContainerRef container, Target target)
            throws ObjectStoreException, CloudException, IOException {
        Optional<Recorded> last = recordedBackup(container, target);
        if (last.isPresent() && (last.get().complete() || !last.get().marks().isEmpty())) {
            Start needed = neededStart(container, target, last.get(), folder(container, target).listBackups());
            if (needed != Start.CONTINUE) {
                return new Backup.Sent(uploader.upload(container, target, needed));
            }
        }
        Backup backup = ensureBackupMatching(container, target, Recorded::complete);
        if (backup instanceof Backup.Unchanged(RemoteObject former) && !hasRequiredEncryption(container, target,
                former)) {
            backup = new Backup.Sent(uploader.upload(container, target, Start.CONTINUE));
        }
        if (backup instanceof Backup.Unchanged && !uploader.isRenewingBase(folder(container, target))) {
            // A crash may have prevented the last pruning.
            BackupFolder folder = folder(container, target);
            reportPruneResult(folder, folder.prune(backup.object(), Step.BACKUP_PRUNE));
        }
        return backup;
    }

    /** Returns false for an unencrypted backup in a target that now encrypts, which would leave names readable. */
    private boolean hasRequiredEncryption(ContainerRef container, Target target, RemoteObject former)
            throws ObjectStoreException, CloudException, IOException {
        Optional<Candidates.ContainerEntry> entry = candidates.container(container);
        return entry.isEmpty() || target.keys().keyForAccount(entry.get().account()).isEmpty()
                || target.reader().isEncrypted(target.exactRef(former).ref());
    }

    /**
     * Ensures that the target holds a backup that includes these intents' commits. Returns empty if they must wait:
     * they are too few to justify a large backup, or it would repeat inline objects that are about to be packed.
     *
     * @param weight a backup's cost, as a multiple of its size
     */
    public Optional<Backup> backUp(ContainerRef container, Target target, List<Intent> committed, int weight)
            throws ObjectStoreException, CloudException, IOException {
        return runWithAlarm(container, () -> {
            long last = containers.lastCommit(container, committed.stream().map(Intent::id).toList());
            if (containers.latestBackups(container).stream().allMatch(backup -> backup.sequence() < last)
                    && dueReleases.shouldWaitForPacks(container, containers.unpackedInlineBytes(container),
                            containers.backupTime())) {
                return Optional.empty();
            }
            Optional<RemoteObject> former = containers.latestBackups(container).stream()
                    .filter(backup -> backup.sequence() < last && backup.marks().isEmpty()).map(Recorded::object)
                    .filter(backup -> target.members().stream()
                            .anyMatch(member -> member.fingerprint().equals(backup.fingerprint())))
                    .findFirst();
            return former.isEmpty() || dueReleases.justifyBackup(container, target.name(), committed,
                    weight * former.get().length(),
                    createdAt(former.get()), containers.backupTime())
                            ? Optional.of(backUpToEachMember(target,
                                    member -> ensureBackupMatching(container, member,
                                            backup -> backup.sequence() >= last)))
                            : Optional.empty();
        });
    }

    /** Lets pending releases trigger a backup, however few they are. */
    public void expedite() {
        dueReleases.expedite();
    }

    private static Instant createdAt(RemoteObject backup) {
        return nameOf(backup).createdAt();
    }

    static BackupName nameOf(RemoteObject backup) {
        return BackupName.of(new CloudKey(backup.key())).orElseThrow();
    }

    private Backup ensureBackupMatching(ContainerRef container, Target target, Predicate<Recorded> enough)
            throws ObjectStoreException, CloudException, IOException {
        Optional<RemoteObject> recorded = recordedBackup(container, target).filter(enough).map(Recorded::object);
        return recorded.isPresent() && folder(container, target).isRestorable(recorded.get())
                ? new Backup.Unchanged(recorded.get())
                : new Backup.Sent(uploader.upload(container, target, Start.CONTINUE));
    }

    /** Returns the directory's time that the container's newest backup in each target is known to cover. */
    public Map<RemoteObject, Instant> coveredTimes(ContainerRef container) throws ObjectStoreException {
        return containers.latestBackups(container).stream().map(Recorded::object)
                .collect(Collectors.toMap(Function.identity(), backup -> Collections.max(List.of(createdAt(backup),
                        renewals.getOrDefault(new Renewal(container, backup.fingerprint()), Instant.MIN)))));
    }

    /**
     * Sends another backup, even of an unchanged container, without waiting for large backups. Returns the
     * directory's time that it covers.
     */
    public Instant renewBackup(ContainerRef container, Target target)
            throws ObjectStoreException, CloudException, IOException {
        Instant begun = tools.time().instant();
        RemoteObject sent = runWithAlarm(container, () -> uploader.uploadWithoutDelay(container, target));
        if (begun.isAfter(createdAt(sent))) {
            renewals.put(new Renewal(container, sent.fingerprint()), begun);
            return begun;
        }
        renewals.clear();
        return createdAt(sent);
    }

    private Instant retentionCutoff() {
        return containers.backupTime().minus(environment.retention());
    }

    BackupFolder folder(ContainerRef container, Target target) {
        return new BackupFolder(target, BackupKeys.folder(environment.cluster(), container), tools.failpoints(), locked,
                retentionCutoff());
    }

    /** A target of the default namespace backs up the whole cluster, and any other only its own namespace. */
    boolean belongsIn(Target target, ContainerRef container) throws ObjectStoreException {
        NamespaceName owner = NamespaceName.of(target.name());
        return owner.isDefault()
                || candidates.container(container).filter(entry -> owner.contains(entry.account())).isPresent();
    }

    /** Returns the bucket's name, or its reference if the name is unavailable. */
    String bucketName(ContainerRef container) {
        try {
            return candidates.container(container).map(entry -> entry.name().value()).orElse(container.value());
        } catch (ObjectStoreException _) {
            return container.value();
        }
    }

    /** Runs a backup that other work waits for, and raises an alarm if it fails. */
    private <T> T runWithAlarm(ContainerRef container, BackupOperation<T> copying)
            throws ObjectStoreException, CloudException, IOException {
        AlarmSubject subject = AlarmKind.BUCKET_BACKUP.of(bucketName(container));
        try {
            T made = copying.run();
            alarmSubjects.remove(subject);
            tools.alarms().clear(subject);
            return made;
        } catch (ObjectStoreException.Unavailable e) {
            // The outage is temporary, or the bucket is being deleted, so no alarm is needed.
            throw e;
        } catch (ObjectStoreException | IOException e) {
            alarmSubjects.add(subject);
            tools.alarms().raise(subject, "cannot be made. Until it can, moved objects keep their local bytes,"
                    + " and targets their garbage: " + e.getMessage());
            throw e;
        }
    }

    /** Clears all bucket alarms after a complete run, including those of deleted buckets. */
    void clearBucketAlarms() {
        alarmSubjects.forEach(tools.alarms()::clear);
        alarmSubjects.clear();
    }

    /** Updates the pruning alarm. A failure costs money but no data, so it blocks nothing. */
    void reportPruneResult(BackupFolder folder, BackupFolder.PruneResult pruned) {
        AlarmSubject subject = AlarmKind.OLD_BACKUPS.of(folder.target().name());
        switch (pruned) {
            case BackupFolder.PruneResult.Nothing _ -> {
                // The alarm stays, because it may concern other containers' backups.
            }
            case BackupFolder.PruneResult.Removed _ -> tools.alarms().clear(subject);
            case BackupFolder.PruneResult.Kept(CloudException why) -> tools.alarms().raise(subject,
                    "cannot be removed, and are paid for until they can: " + why.getMessage());
        }
    }

    /** Backs up the namespace to the target. Without this backup, a restore is possible but recovers less. */
    public Backup backUpNamespace(Target target) throws ObjectStoreException, CloudException, IOException {
        return backUpToEachMember(target, member -> {
            Optional<Backup> made = remoteBackups.backUpNamespaceAtLeader(member);
            return made.isPresent() ? made.get() : backUpNamespaceLocally(member);
        });
    }

    Backup backUpNamespaceLocally(Target target) throws ObjectStoreException, CloudException, IOException {
        var folder = new BackupFolder(target, BackupKeys.namespaceFolder(environment.cluster()), tools.failpoints(),
                locked,
                retentionCutoff());
        try (FolderLock lock = lockFolder(folder)) {
            Path scratch = lock.newScratchFile();
            long made = containers.backupTime().toEpochMilli();
            tools.failpoints().before(Step.NAMESPACE_COPY);
            long index = namespace.copyNamespaceTo(scratch);
            if (!NamespaceName.DEFAULT.contains(target.name())) {
                namespace.reduceTo(NamespaceName.of(target.name()), scratch);
            }
            tools.failpoints().after(Step.NAMESPACE_COPY);
            BackupFolder.UploadedBackup sent = folder.put(new BackupName(Math.max(0, index), environment.owner().epoch()
                    .term(), made),
                    lock.scratchSource(), target.keys().keyForNamespace(), Step.NAMESPACE_PUT, tools.time().instant(),
                    () -> {});
            namespaceBackups.put(target.fingerprint(), sent.remote());
            reportPruneResult(folder, folder.prune(sent, Step.NAMESPACE_PRUNE));
            return new Backup.Sent(sent.remote());
        }
    }

    /** Starts a new chain, because the recorded one is damaged. The leader of another group verifies that itself. */
    void replaceBackup(ContainerRef container, Target target) throws ObjectStoreException, CloudException, IOException {
        if (remoteBackups.backUpBucketAtLeader(container, target).isEmpty()) {
            var _ = uploader.upload(container, target, Start.NEW_CHAIN);
        }
    }

    Optional<RemoteObject> lastNamespaceBackup(Target target) {
        return Optional.ofNullable(namespaceBackups.get(target.fingerprint()));
    }

    FolderLock lockFolder(BackupFolder folder) throws IOException {
        return locksFor(folder.target()).acquire(folder.folder());
    }

    BackupLocks locksFor(Target target) {
        return locks.computeIfAbsent(target.name(), name -> new BackupLocks(environment.scratch(), name));
    }
}
