package io.spillway.tier.backup;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.spillway.cloud.api.CloudException;
import io.spillway.cloud.api.CloudKey;
import io.spillway.cloud.api.CloudRemover;
import io.spillway.cloud.api.Listing;
import io.spillway.cluster.api.alarm.AlarmBook;
import io.spillway.cluster.api.alarm.AlarmKind;
import io.spillway.cluster.api.alarm.AlarmSubject;
import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.name.ClusterId;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.registry.StateStore;
import io.spillway.cluster.api.state.RowCodec;
import io.spillway.cluster.api.state.RowFields;
import io.spillway.cluster.api.state.RowLayout;
import io.spillway.cluster.api.transition.ContainerBackups;
import io.spillway.line.pace.Backoff;
import io.spillway.tier.targets.Target;
import io.spillway.tier.targets.TargetCircuitBreaker;
import io.spillway.tier.targets.Targets;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Verifies that a target still has the backups and wrapped keys that a restore needs, and replaces those that it lacks.
 * The root's leader runs it hourly for each protecting target, and with every audit. The verdict is stored, so that a
 * restart or a failover forgets no fault.
 */
public final class BackupCheck implements AutoCloseable {
    /** Each row holds a target's fingerprint and the verdict on it. */
    private static final RowCodec<Map.Entry<String, Verdict>> VERDICTS = RowLayout.BACKUP_VERDICT.ofFields(
            (_, row) -> Map.entry(row.text("fingerprint"), fromFields(row)),
            stored -> toFields(stored.getKey(), stored.getValue()));
    private static final RowCodec<Instant> SUSPECT_PACKS_CODEC = RowLayout.PACKS_DOUBTED.ofTime();
    public static final Duration CHECK_INTERVAL = Duration.ofHours(1);
    /** The delay before the first retry of a failed check. The circuit breaker extends it during an outage. */
    private static final Duration FIRST_RETRY_DELAY = Duration.ofSeconds(10);
    private static final int PAGE_SIZE = 200;
    /** A verdict must fit into one log entry. Past this number of damaged backups, it marks all backups as damaged. */
    private static final int MAX_LISTED_FOLDERS = 100;
    private static final String ALL_FOLDERS = "*";
    private static final String NAMESPACE_FOLDER = "namespace";
    private static final String KEYS_FOLDER = "keys";
    private static final Logger LOG = LoggerFactory.getLogger(BackupCheck.class);

    private final BackupMaker maker;
    private final BackupInspector inspector;
    private final ContainerBackups containers;
    private final Targets targets;
    private final TargetCircuitBreaker breaker;
    private final AlarmBook alarms;
    private final StateStore stateStore;
    private final ClusterId cluster;
    private final InstantSource clock;
    /** The checkers, by target name. */
    private final Map<String, Checker> checkers = new ConcurrentHashMap<>();

    public BackupCheck(BackupMaker maker, ContainerBackups containers, Targets targets, TargetCircuitBreaker breaker,
            AlarmBook alarms, StateStore stateStore, ClusterId cluster, InstantSource clock) {
        this.maker = maker;
        this.inspector = new BackupInspector(maker, cluster);
        this.containers = containers;
        this.targets = targets;
        this.breaker = breaker;
        this.alarms = alarms;
        this.stateStore = stateStore;
        this.cluster = cluster;
        this.clock = clock;
    }

    /**
     * The result of the last check.
     *
     * @param at when the last check began that the target answered
     * @param unreachable why it has not answered since, or is not this node's
     * @param damaged the references of the buckets whose backups are missing or damaged, and the shared folders that
     *     are
     * @param fault describes that damage
     * @param skipped the references of the buckets that the check could not read
     * @param skippedAt when all of those had last been checked
     */
    public record Verdict(Optional<Instant> at, Optional<String> unreachable, Set<String> damaged, String fault,
            Set<String> skipped, Optional<Instant> skippedAt) {
        /** Returns when the last check began that covered the bucket's backup. */
        public Optional<Instant> checkedAt(ContainerRef bucket) {
            return skipped.contains(bucket.value()) || skipped.contains(ALL_FOLDERS) ? skippedAt : at;
        }

        /** Returns the verdict of the next check, in which the buckets that it skipped keep their older date. */
        private Verdict followedBy(Instant begun, Set<String> nowDamaged, String nowFault, Set<String> nowSkipped) {
            boolean again = skipped.contains(ALL_FOLDERS) || !Collections.disjoint(skipped, nowSkipped);
            return new Verdict(Optional.of(begun), Optional.empty(), nowDamaged, nowFault, nowSkipped,
                    again ? skippedAt : at);
        }

        public Optional<String> faultOf(ContainerRef bucket) {
            return Optional.of(fault)
                    .filter(_ -> Stream.of(bucket.value(), NAMESPACE_FOLDER, KEYS_FOLDER, ALL_FOLDERS)
                            .anyMatch(damaged::contains));
        }

        private boolean isDamaged(String folder) {
            return damaged.contains(folder) || damaged.contains(ALL_FOLDERS);
        }

        public Optional<String> problem() {
            return unreachable.or(() -> Optional.of(fault).filter(_ -> !damaged.isEmpty()));
        }
    }

    private static String verdictKey(String target) {
        return target + " backups/verdict";
    }

    public Verdict verdict(Target target) {
        return VERDICTS.in(stateStore).find(verdictKey(target.name()))
                .filter(stored -> stored.getKey().equals(target.fingerprint())).map(Map.Entry::getValue)
                .orElse(new Verdict(Optional.empty(), Optional.empty(), Set.of(), "", Set.of(), Optional.empty()));
    }

    private static Set<String> parseFolders(String line) {
        return line.isEmpty() ? Set.of() : Set.of(line.split(" "));
    }

    private static String formatFolders(Set<String> folders) {
        return folders.size() > MAX_LISTED_FOLDERS ? ALL_FOLDERS : String.join(" ", folders);
    }

    private static Verdict fromFields(RowFields row) {
        return new Verdict(row.optional("at").map(Instant::parse), row.optional("unreachable"),
                parseFolders(row.text("damaged")), row.text("fault"), parseFolders(row.text("skipped")),
                row.optional("skipped-at").map(Instant::parse));
    }

    private static List<String> toFields(String fingerprint, Verdict verdict) {
        return Stream.of(fingerprint, verdict.at.map(Instant::toString).orElse(""), verdict.unreachable.orElse(""),
                formatFolders(verdict.damaged), verdict.fault, formatFolders(verdict.skipped),
                verdict.skippedAt.map(Instant::toString).orElse("")).map(line -> line.replace('\n', ' ')).toList();
    }

    private void saveVerdict(Target target, Verdict verdict) throws ObjectStoreException {
        VERDICTS.in(stateStore).put(verdictKey(target.name()), Map.entry(target.fingerprint(), verdict));
    }

    /** Records that the target is unreachable, so that its backups do not count as protection until a check passes. */
    public void noteUnreachable(Target target, CloudException why) throws ObjectStoreException {
        Verdict last = verdict(target);
        saveVerdict(target, new Verdict(last.at,
                Optional.of("target " + target.name() + " failed its last check: " + why.getMessage()), last.damaged,
                last.fault, last.skipped, last.skippedAt));
    }

    /**
     * Marks a target's packs as unconfirmed until they are listed, because something else has deleted objects there.
     */
    public void markPacksSuspect(String target) throws ObjectStoreException {
        SUSPECT_PACKS_CODEC.in(stateStore).put(suspectPacksKey(target), clock.instant());
    }

    public Optional<Instant> packsSuspectSince(String target) {
        return SUSPECT_PACKS_CODEC.in(stateStore).find(suspectPacksKey(target));
    }

    /** Clears the mark if the listing began after it was set. A mark in the future came from a wrong clock. */
    public void notePacksListed(String target, Instant begun) throws ObjectStoreException {
        if (packsSuspectSince(target).filter(since -> !since.isAfter(begun) || since.isAfter(clock.instant()))
                .isPresent()) {
            SUSPECT_PACKS_CODEC.in(stateStore).delete(suspectPacksKey(target));
        }
    }

    private static String suspectPacksKey(String target) {
        return target + " backups/packs-doubted";
    }

    /** Starts the checks that are due. Each has its own thread, since a target may hang. */
    public void startDue(Set<String> protecting) {
        List<String> names = targets.names();
        for (String name : List.copyOf(checkers.keySet())) {
            if (!names.contains(name)) {
                checkers.remove(name);
                alarms.clear(missingSubject(name));
                alarms.clear(replacedSubject(name));
            }
        }
        for (String name : names) {
            if (protecting.contains(name) || VERDICTS.in(stateStore).contains(verdictKey(name))) {
                targets.find(name).ifPresent(target -> checker(target).startIfDue(target, protecting.contains(name)));
            }
        }
    }

    /** Checks these targets now, and waits until they have answered or the timeout has passed. */
    public void checkNow(Collection<String> names, Duration timeout) throws InterruptedException {
        long deadline = System.nanoTime() + timeout.toNanos();
        List<Thread> threads = names.stream().flatMap(name -> targets.find(name).stream())
                .map(target -> checker(target).startAfterRunning(target)).toList();
        for (Thread thread : threads) {
            boolean _ = thread.join(Duration.ofNanos(deadline - System.nanoTime()));
        }
    }

    /** Waits for the checks that have started. */
    public void awaitRunning() throws InterruptedException {
        for (Thread thread : checkers.values().stream().flatMap(checker -> checker.thread.stream()).toList()) {
            thread.join();
        }
    }

    /**
     * Checks in this thread, and also compares the checksum of each file.
     *
     * @return what was missing or damaged, and was written again
     */
    public List<String> audit(Target target) throws ObjectStoreException, CloudException {
        return checker(target).check(target, _ -> true, () -> {});
    }

    /** Ends the alarm about replaced backups, which lasts until an operator audits the target. */
    public void acknowledgeReplacements(Target target) {
        alarms.clear(replacedSubject(target.name()));
    }

    /** Checks in this thread, and compares the checksums of the files that a restore of one bucket reads. */
    public void verifyBucket(Target target, ContainerRef bucket) throws ObjectStoreException, CloudException {
        Predicate<String> needed = Set.of(bucket.value(), NAMESPACE_FOLDER, KEYS_FOLDER)::contains;
        var _ = checker(target).check(target, needed.or(verdict(target)::isDamaged),
                () -> markPacksSuspect(target.name()));
    }

    /** Puts the audit's stored findings into the target, where a restore reads them. */
    public void publishFindings(Target target) {
        try {
            var _ = maker.backUpNamespace(target);
        } catch (CloudException | IOException | ObjectStoreException e) {
            LOG.warn("The audit's findings reach target {} with its next backup: {}", target.name(), e.getMessage());
        }
    }

    private Checker checker(Target target) {
        return checkers.computeIfAbsent(target.name(), _ -> new Checker());
    }

    private static AlarmSubject missingSubject(String target) {
        return AlarmKind.BACKUPS_MISSING.of(target);
    }

    private static AlarmSubject replacedSubject(String target) {
        return AlarmKind.BACKUPS_REPLACED.of(target);
    }

    private interface LossListener {
        void run() throws ObjectStoreException;
    }

    /** The checks of one target, one at a time. */
    private final class Checker {
        private volatile Optional<Thread> thread = Optional.empty();
        private final AtomicReference<@Nullable Thread> requested = new AtomicReference<>();
        private volatile Instant started = Instant.EPOCH;
        private volatile boolean unfinished;
        /** Counts the checks in a row that the target answered, but that skipped a bucket or left damage. */
        private final AtomicInteger failures = new AtomicInteger();
        /** The wrapped keys as the target listed them when they were last verified. */
        private Optional<List<Listing.Item>> keys = Optional.empty();

        void startIfDue(Target target, boolean protects) {
            Verdict last = verdict(target);
            boolean failing = unfinished || last.problem().isPresent()
                    || (protects && breaker.describeOutage(targets, target.name()).isPresent());
            Instant now = clock.instant();
            if ((protects || failing) && thread.filter(Thread::isAlive).isEmpty()
                    && Duration.between(started, now).abs().compareTo(
                            failing
                                    ? new Backoff(FIRST_RETRY_DELAY, CHECK_INTERVAL).after(Math.max(1, failures.get()))
                                    : CHECK_INTERVAL) >= 0) {
                started = now;
                unfinished = false;
                thread = Optional.of(Thread.ofPlatform().daemon().name("backup-check-" + target.name())
                        .start(() -> run(target)));
            }
        }

        /** Returns a check that has yet to begin. Callers share it, so a target that hangs collects no threads. */
        Thread startAfterRunning(Target target) {
            Thread next = Thread.ofPlatform().daemon().name("backup-check-" + target.name()).unstarted(() -> {
                synchronized (this) {
                    synchronized (requested) {
                        requested.set(null);
                    }
                    thread = Optional.of(Thread.currentThread());
                    run(target);
                }
            });
            synchronized (requested) {
                if (requested.compareAndSet(null, next)) {
                    next.start();
                }
                return Objects.requireNonNull(requested.get());
            }
        }

        private void run(Target target) {
            try {
                try {
                    if (breaker.admits(target)) {
                        var _ = check(target, verdict(target)::isDamaged, () -> markPacksSuspect(target.name()));
                        failures.set(unfinished || verdict(target).problem().isPresent() ? failures.get() + 1 : 0);
                        return;
                    }
                } catch (CloudException e) {
                    breaker.recordFailure(target, e);
                    noteUnreachable(target, e);
                }
            } catch (ObjectStoreException | RuntimeException e) {
                LOG.warn("The check of the backups in target {} is retried: {}", target.name(), e.toString());
            }
            unfinished = true;
        }

        /**
         * @param deep selects the folders whose checksums are compared too
         * @param onNewLoss runs before a bucket's backup is replaced for the first time
         * @return what was missing or damaged, and was written again
         */
        synchronized List<String> check(Target target, Predicate<String> deep, LossListener onNewLoss)
                throws ObjectStoreException, CloudException {
            Instant begun = clock.instant();
            target.ownership().verify();
            Verdict before = verdict(target);
            Set<String> skipped = new HashSet<>();
            Set<String> damaged = findDamage(target, deep, bucket -> {
                unfinished = true;
                skipped.add(bucket.value());
            });
            if (damaged.stream()
                    .anyMatch(folder -> !folder.equals(NAMESPACE_FOLDER) && !before.isDamaged(folder))) {
                onNewLoss.run();
            }
            String fault = "backups or keys are missing or damaged in target " + target.name();
            if (!damaged.isEmpty()) {
                saveVerdict(target, before.followedBy(begun, damaged, fault + ", and are being replaced", skipped));
            }
            List<Listing.Item> listedKeys = listKeys(target);
            // A key file counts as replaced only if this process has verified it before: a restore rewrites them all.
            Set<CloudKey> knownKeys = keys.stream().flatMap(List::stream).map(Listing.Item::key)
                    .collect(Collectors.toSet());
            if (deep.test(KEYS_FOLDER) || !keys.equals(Optional.of(listedKeys))) {
                damaged.add(KEYS_FOLDER);
            }
            String cause = "";
            List<String> replaced = new ArrayList<>();
            for (String folder : List.copyOf(damaged)) {
                try {
                    repair(target, folder);
                    damaged.remove(folder);
                    // The first copy of a new key, and the first backup in a new target, replace nothing.
                    boolean existed = switch (folder) {
                        case KEYS_FOLDER -> keys.orElseThrow().stream()
                                .anyMatch(key -> knownKeys.contains(key.key()) && !listedKeys.contains(key));
                        case NAMESPACE_FOLDER -> before.at().isPresent() && !before.isDamaged(folder);
                        default -> true;
                    };
                    if (existed) {
                        replaced.add(describe(folder));
                    }
                } catch (IOException | ObjectStoreException e) {
                    cause = String.valueOf(e.getMessage());
                } catch (CloudException e) {
                    breaker.recordFailure(target, e);
                    cause = String.valueOf(e.getMessage());
                    break;
                }
            }
            saveVerdict(target, before.followedBy(begun, damaged,
                    damaged.isEmpty() ? "" : fault + ", and cannot be replaced: " + cause, skipped));
            if (damaged.isEmpty()) {
                alarms.clear(missingSubject(target.name()));
            } else {
                alarms.raise(missingSubject(target.name()), "cannot be replaced, so a restore would fail: " + cause);
            }
            if (!replaced.isEmpty()) {
                alarms.raise(replacedSubject(target.name()), replaced.getFirst()
                        + " was missing or damaged, and was made again. Find out what changes the target, then run:"
                        + " spillway target audit " + target.name());
            }
            return replaced;
        }

        private String describe(String folder) {
            return switch (folder) {
                case KEYS_FOLDER -> "the copy of an encryption key";
                case NAMESPACE_FOLDER -> "the backup of the settings";
                default -> "the backup of bucket " + maker.bucketName(new ContainerRef(folder));
            };
        }

        private void repair(Target target, String folder) throws CloudException, IOException, ObjectStoreException {
            switch (folder) {
                case KEYS_FOLDER -> {
                    target.keys().syncAllKeys();
                    keys = Optional.of(listKeys(target));
                }
                case NAMESPACE_FOLDER -> {
                    var _ = maker.backUpNamespace(target);
                }
                default -> {
                    var bucket = new ContainerRef(folder);
                    maker.replaceBackup(bucket, target);
                    if (!inspector.hasBackup(target, bucket, /* deep= */ true)) {
                        throw new IOException(
                                "the new backup of bucket " + maker.bucketName(bucket) + " is not intact");
                    }
                }
            }
        }
    }

    private List<Listing.Item> listKeys(Target target) throws CloudException {
        return target.store().listAll(cluster + "/" + KEYS_FOLDER + "/", CloudRemover.MAX_DELETES);
    }

    private Set<String> findDamage(Target target, Predicate<String> deep, Consumer<ContainerRef> skipped)
            throws ObjectStoreException, CloudException {
        Set<String> damaged = new LinkedHashSet<>();
        BackupListing listing = maker.listing(target);
        List<ContainerRef> page = containers.containers(Optional.empty(), PAGE_SIZE);
        for (; !page.isEmpty(); page = containers.containers(Optional.of(page.getLast()), PAGE_SIZE)) {
            for (ContainerRef bucket : page) {
                try {
                    if (!inspector.hasBackup(target, bucket, listing, deep.test(bucket.value()))) {
                        damaged.add(bucket.value());
                    }
                } catch (ObjectStoreException.Damaged | ObjectStoreException.Unavailable e) {
                    LOG.debug("The backup of bucket {} keeps its last verdict: {}", bucket, e.getMessage());
                    skipped.accept(bucket);
                    if (verdict(target).isDamaged(bucket.value())) {
                        damaged.add(bucket.value());
                    }
                }
            }
        }
        if (!inspector.hasNamespace(target, deep.test(NAMESPACE_FOLDER))) {
            damaged.add(NAMESPACE_FOLDER);
        }
        return damaged;
    }

    @Override
    public void close() {
        checkers.values().forEach(checker -> checker.thread.ifPresent(Thread::interrupt));
    }
}
