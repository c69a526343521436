package io.spillway.tier.engine;

import java.io.IOException;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

import io.spillway.cluster.api.alarm.AlarmBook;
import io.spillway.cluster.api.alarm.AlarmCollector;
import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.schedule.Peers;
import io.spillway.policy.Policy.PolicyVersion;
import io.spillway.tier.archive.ArchiveRestores;
import io.spillway.tier.backup.BackupMaker;
import io.spillway.tier.journal.IntentJournal;
import io.spillway.tier.journal.PlanNotices;
import io.spillway.tier.recall.RecallJobs;
import io.spillway.tier.run.GovernedContainers;
import io.spillway.tier.run.PressureRelief;
import io.spillway.tier.schedule.TransitionScheduler;
import io.spillway.tier.targets.TargetCircuitBreaker;
import io.spillway.tier.targets.TargetWatch;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The engines of all group leaders as one: they are woken, awaited and asked for their alarms together. */
final class GroupEngines {
    private static final Logger LOG = LoggerFactory.getLogger(GroupEngines.class);
    /** A node's last scan may exceed its time limit by this much. */
    private static final Duration SETTLE_TIMEOUT_MARGIN = Duration.ofSeconds(10);

    /** A node that leads no group has no moves that would probe a paused target and end its alarm. */
    private static final Duration FOLLOWER_RETRY_INTERVAL = Duration.ofSeconds(10);

    private final TieringPorts ports;
    private final AlarmCollector alarms;
    private final TargetCircuitBreaker breaker;
    private final IntentJournal journal;
    private final BackupMaker backups;
    private final PressureRelief relief;
    private final TargetWatch watch;
    private final ArchiveRestores restores;
    private final RecallJobs jobs;
    private final PlanNotices notices;
    private final TransitionScheduler transitions;
    private final Runnable wakeEngine;
    private final Peers peers;
    private final Peers.Service<EngineCalls> otherNodes;
    private Set<Integer> ledGroups;
    private long nextFollowerRetry = System.nanoTime();

    enum Signal {
        WAKE, EXPEDITE, RESTORED, TARGETS_CHANGED
    }

    interface EngineCalls {
        boolean signal(Signal signal);

        boolean planned(List<ContainerRef> buckets, boolean urgent);

        /** The groups that the node led throughout; empty if work is left in them. */
        Optional<List<Integer>> settle(String policy, Instant instant, Duration limit) throws IOException;

        long undeleted();

        /** The root's leader calls this while it runs the release of format 26. */
        List<PlainAlarm> alarms();
    }

    /** An alarm as the release of format 26 reads it. */
    record PlainAlarm(String subject, String message, Instant since, long times, boolean unreachable,
            @Nullable String damagedSource) {}

    GroupEngines(TieringPorts ports, AlarmBook alarms, TargetCircuitBreaker breaker, IntentJournal journal,
            BackupMaker backups, PressureRelief relief, TargetWatch watch, ArchiveRestores restores, RecallJobs jobs,
            PlanNotices notices, TransitionScheduler transitions, Runnable wakeEngine, Clock clock) {
        this.ports = ports;

        this.breaker = breaker;
        this.journal = journal;
        this.backups = backups;
        this.relief = relief;
        this.watch = watch;
        this.restores = restores;
        this.jobs = jobs;
        this.notices = notices;
        this.transitions = transitions;
        this.wakeEngine = wakeEngine;
        this.peers = ports.node().leadership().peers();
        this.alarms = new AlarmCollector(alarms, peers, clock);
        watch.onMirrorsRepaired(this.alarms::clearOnOtherNodes);
        this.ledGroups = peers.ledGroups().keySet();
        this.otherNodes = peers.register(EngineCalls.class, new Local());
    }

    void signal(Signal signal) {
        List<Boolean> _ = otherNodes.atOthers(node -> node.signal(signal));
    }

    /** Follows changes of leadership and of recall jobs, and tells other leaders of new plans. For one thread. */
    void coordinate() {
        Set<Integer> now = peers.ledGroups().keySet();
        if (!now.containsAll(ledGroups)) {
            alarms.onGroupLost();
        }
        if (!ledGroups.containsAll(now)) {
            watch.requestCheck();
            wakeEngine.run();
        }
        ledGroups = now;
        if (System.nanoTime() - nextFollowerRetry >= 0) {
            nextFollowerRetry = System.nanoTime() + FOLLOWER_RETRY_INTERVAL.toNanos();
            alarms.targetsOfFollower().forEach(alarm -> {
                breaker.retry(alarm.about().names().getFirst());
                watch.requestCheck();
            });
        }
        if (!peers.leadsAll()) {
            jobs.holdPaused();
        }
        Map<ContainerRef, Boolean> plans = notices.drain();
        for (List<ContainerRef> buckets : plans.keySet().stream().collect(Collectors.groupingBy(peers::groupOf))
                .values()) {
            boolean urgent = buckets.stream().anyMatch(bucket -> plans.getOrDefault(bucket, false));
            try {
                Optional<Boolean> _ = otherNodes.atLeader(buckets.getFirst(), node -> node.planned(buckets, urgent));
            } catch (IOException e) {
                LOG.debug("Could not notify a leader of new moves; its next scan finds them", e);
            }
        }
    }

    /** A bucket of the policy whose group has no leader, or changed it meanwhile, is not settled. */
    boolean settle(String policy, Instant instant, Duration limit) throws ObjectStoreException, InterruptedException {
        Map<ContainerRef, Integer> homes = groupsOf(policy);
        var elsewhere = CompletableFuture.supplyAsync(
                () -> otherNodes.atOthers(limit.plus(SETTLE_TIMEOUT_MARGIN),
                        node -> node.settle(policy, instant, limit)),
                Thread::startVirtualThread);
        List<Optional<List<Integer>>> answers = new ArrayList<>(List.of(settleLed(policy, instant, limit)));
        answers.addAll(elsewhere.join());
        if (answers.stream().anyMatch(Optional::isEmpty)) {
            return false;
        }
        Set<Integer> missing = new HashSet<>(homes.values());
        answers.forEach(settled -> settled.orElseThrow().forEach(missing::remove));
        if (!missing.isEmpty()) {
            // Sleep to avoid a busy loop, because the caller retries at once.
            Thread.sleep(Math.min(limit.toMillis(), 1000));
        }
        return missing.isEmpty() && groupsOf(policy).equals(homes);
    }

    private Optional<List<Integer>> settleLed(String policy, Instant instant, Duration limit)
            throws ObjectStoreException, InterruptedException {
        Map<Integer, Long> before = peers.ledGroups();
        return transitions.awaitRunMoves(policy, instant, limit) && peers.ledGroups().equals(before)
                ? Optional.of(List.copyOf(before.keySet()))
                : Optional.empty();
    }

    private Map<ContainerRef, Integer> groupsOf(String policy) throws ObjectStoreException {
        Map<ContainerRef, Integer> groups = new HashMap<>();
        Optional<PolicyVersion> version = ports.policies().newest(policy);
        // The run of all S3 lifecycles has no version, and may concern any bucket.
        GovernedContainers.forEach(ports.directory().candidates(),
                bucket -> version.isEmpty() || GovernedContainers.governs(version.get(), bucket), Optional.empty(),
                bucket -> {
                    groups.put(bucket.ref(), peers.groupOf(bucket.ref()));
                    return true;
                });
        return groups;
    }

    long undeletedBytesOnOtherNodes() {
        return otherNodes.atOthers(EngineCalls::undeleted).stream().mapToLong(Long::longValue).sum();
    }

    AlarmCollector alarms() {
        return alarms;
    }

    private final class Local implements EngineCalls {
        @Override
        public boolean signal(Signal signal) {
            switch (signal) {
                case WAKE -> {
                }
                case EXPEDITE -> backups.expedite();
                case RESTORED -> restores.recordCompletionOnOtherNode();
                case TARGETS_CHANGED -> {
                    breaker.usedTargets().forEach(breaker::retry);
                    watch.requestCheck();
                }
            }
            wakeEngine.run();
            return true;
        }

        @Override
        public boolean planned(List<ContainerRef> buckets, boolean urgent) {
            buckets.forEach(journal::countPlan);
            return urgent && signal(Signal.WAKE);
        }

        @Override
        public Optional<List<Integer>> settle(String policy, Instant instant, Duration limit) throws IOException {
            return peers.runForPeer(() -> settleLed(policy, instant, limit));
        }

        @Override
        public long undeleted() {
            return relief.undeletedBytes();
        }

        @Override
        public List<PlainAlarm> alarms() {
            return alarms.reportedByThisNode().stream().map(alarm -> new PlainAlarm(alarm.subject(), alarm.message(),
                    alarm.since(), alarm.times(), alarm.unreachable(), alarm.damagedSource())).toList();
        }
    }
}
