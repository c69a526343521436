package io.spillway.tiering.status;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.name.StoragePolicyName;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.registry.TargetRecords;
import io.spillway.cluster.api.schedule.Peers;
import io.spillway.cluster.api.transition.Candidates.Candidate;
import io.spillway.cluster.api.transition.Cohort;
import io.spillway.cluster.api.transition.DueIntents;
import io.spillway.cluster.api.transition.Intent;
import io.spillway.cluster.api.transition.Intent.Cause;
import io.spillway.cluster.api.transition.Intent.Generation;
import io.spillway.cluster.api.transition.Intent.IntentId;
import io.spillway.cluster.api.transition.Intent.Movement;
import io.spillway.cluster.api.transition.TierTotals;
import io.spillway.cluster.api.transition.TransitionState;
import io.spillway.cluster.api.transition.TransitionState.Attempt;
import io.spillway.cluster.api.transition.TransitionState.Evidence;
import io.spillway.cluster.api.transition.Transitions;
import io.spillway.cluster.api.transition.Transitions.Advance;
import io.spillway.cluster.datadirectory.PrivateFile;
import io.spillway.line.meter.Work;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Counts moves since startup and since midnight. Today's counts are saved in a file to survive restarts; a crash may
 * lose the last ten seconds.
 */
public final class MeteredTransitions implements Transitions, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(MeteredTransitions.class);
    private static final Duration SAVE_DELAY = Duration.ofSeconds(10);
    /** The key under which recalls are counted, because the journal gives them no target. */
    public static final String RECALLS_KEY = "";

    private final Transitions transitions;
    private final Path file;
    private final Clock clock;
    private final Peers.Service<MoveCounts> others;
    /** The counts since startup, with one entry per target. */
    private final Map<String, Moves> sinceStart = new TreeMap<>();
    /** Subtracting this baseline from the counts since startup gives today's. */
    private final Map<String, Moves> dayBaseline = new TreeMap<>();
    /** Bytes moved, with one entry per policy seen since startup. */
    private final Map<String, Long> byPolicy = new ConcurrentHashMap<>();
    private LocalDate day;
    /** Whether there are counts that the file lacks; then it is written soon. */
    private boolean dirty;

    interface MoveCounts {
        Map<String, Moves> today();
    }

    /** Loads the saved counts if they are today's. */
    public MeteredTransitions(Transitions transitions, Path file, Clock clock, Peers peers) {
        this.transitions = transitions;
        this.file = file;
        this.clock = clock;
        this.day = LocalDate.now(clock);
        load();
        this.others = peers.register(MoveCounts.class, this::today);
    }

    private void load() {
        try {
            List<String> lines = Files.readAllLines(file);
            if (LocalDate.parse(lines.getFirst()).equals(day)) {
                for (String line : lines.subList(1, lines.size())) {
                    String[] words = line.split(" ", -1);
                    sinceStart.put(words[5], Moves.NONE);
                    dayBaseline.put(words[5], Moves.NONE.minus(new Moves(Long.parseLong(words[0]),
                            Long.parseLong(words[1]), Long.parseLong(words[2]), Long.parseLong(words[3]),
                            Long.parseLong(words[4]))));
                }
            }
        } catch (NoSuchFileException _) {
            // Nothing was moved yet.
        } catch (IOException | RuntimeException e) {
            LOG.warn("today's move counters restart from zero, because {} cannot be read: {}", file, e.toString());
        }
    }

    private void save() {
        dirty = false;
        StringBuilder text = new StringBuilder(day + "\n");
        today().forEach((target, moves) -> text.append("%d %d %d %d %d %s%n".formatted(moves.moved, moves.bytes,
                moves.released, moves.recalled, moves.givenUp, target)));
        try {
            PrivateFile.write(file, text.toString());
        } catch (IOException e) {
            LOG.warn("today's move counters cannot be saved in {}, so a restart resets them: {}", file, e.toString());
        }
    }

    @Override
    public synchronized void close() {
        save();
    }

    /**
     * Objects by what became of them.
     *
     * @param moved copied to the target, with their bytes
     * @param released whose local bytes were then deleted
     * @param recalled brought back from a target
     * @param givenUp moves that were abandoned
     */
    public record Moves(long moved, long bytes, long released, long recalled, long givenUp) {
        public static final Moves NONE = new Moves(0, 0, 0, 0, 0);

        private Moves plus(Moves other) {
            return new Moves(moved + other.moved, bytes + other.bytes, released + other.released,
                    recalled + other.recalled, givenUp + other.givenUp);
        }

        private Moves minus(Moves other) {
            return plus(new Moves(-other.moved, -other.bytes, -other.released, -other.recalled, -other.givenUp));
        }
    }

    /** Sums the moves to a target, alone or as a member of a pair. */
    public static Moves totalFor(Map<String, Moves> counts, String target) {
        return counts.entrySet().stream().filter(count -> TargetRecords.members(count.getKey()).contains(target))
                .map(Map.Entry::getValue).reduce(Moves.NONE, Moves::plus);
    }

    /** Returns the counts since startup by target or pair, with recalls under {@link #RECALLS_KEY}. */
    public synchronized Map<String, Moves> sinceStart() {
        return new TreeMap<>(sinceStart);
    }

    /** Returns this node's counts since midnight, by target or pair. */
    public synchronized Map<String, Moves> today() {
        rollOverDay();
        Map<String, Moves> today = new TreeMap<>();
        sinceStart.forEach((target, moves) -> today.put(target,
                moves.minus(dayBaseline.getOrDefault(target, Moves.NONE))));
        return today;
    }

    /** Today's counts of all nodes that answer. */
    public Map<String, Moves> todayInCluster() {
        Map<String, Moves> sum = today();
        others.atOthers(MoveCounts::today)
                .forEach(node -> node.forEach((target, moves) -> sum.merge(target, moves, Moves::plus)));
        return sum;
    }

    @Override
    public Advance advance(Intent intent, TransitionState next) throws ObjectStoreException {
        Advance outcome = transitions.advance(intent, next);
        if (outcome instanceof Advance.Advanced) {
            count(intent, next);
        }
        return outcome;
    }

    private void count(Intent intent, TransitionState next) {
        if (next instanceof TransitionState.Committed || next instanceof TransitionState.Recalled) {
            Work.recordCompleted(1, intent.generation().length());
            attribute(intent, intent.generation().length());
        }
        switch (next) {
            case TransitionState.Committed committed ->
                add(committed.remote().target(), new Moves(1, intent.generation().length(), 0, 0, 0));
            case TransitionState.Released released -> add(released.remote().target(), new Moves(0, 0, 1, 0, 0));
            case TransitionState.Recalled _ -> add(RECALLS_KEY, new Moves(0, 0, 0, 1, 0));
            case TransitionState.Abandoned(String reason) when reason.equals(TransitionState.Abandoned.MOVED_INSTEAD) ->
                {
                }
            case TransitionState.Abandoned _ -> add(switch (intent.movement()) {
                case Movement.Tier tier -> tier.target();
                case Movement.Recall _ -> RECALLS_KEY;
            }, new Moves(0, 0, 0, 0, 1));
            // spotless:off
            case TransitionState.Planned _, TransitionState.Uploading _, TransitionState.Uploaded _,
                    TransitionState.Verified _, TransitionState.Fetching _, TransitionState.Fetched _ ->
                {
                }
            // spotless:on
        }
    }

    private void attribute(Intent intent, long bytes) {
        if (intent.cause() instanceof Cause.ByRule rule) {
            byPolicy.merge(rule.policy(), bytes, Long::sum);
        }
    }

    /** The bytes that each policy's rules have moved or recalled since the start. */
    public Map<String, Long> byPolicy() {
        return Map.copyOf(byPolicy);
    }

    private synchronized void add(String target, Moves moves) {
        rollOverDay();
        sinceStart.merge(target, moves, Moves::plus);
        if (!dirty) {
            dirty = true;
            CompletableFuture.delayedExecutor(SAVE_DELAY.toMillis(), TimeUnit.MILLISECONDS)
                    .execute(this::saveIfDirty);
        }
    }

    private synchronized void saveIfDirty() {
        if (dirty) {
            save();
        }
    }

    private void rollOverDay() {
        LocalDate now = LocalDate.now(clock);
        if (!now.equals(day)) {
            day = now;
            dayBaseline.clear();
            dayBaseline.putAll(sinceStart);
        }
    }

    @Override
    public List<Intent> plan(ContainerRef container, Cause cause, Movement movement,
            Map<IntentId, Generation> versions) throws ObjectStoreException {
        return transitions.plan(container, cause, movement, versions);
    }

    @Override
    public long reservePackKey(ContainerRef container, String target, String fingerprint, Attempt attempt, Instant due)
            throws ObjectStoreException {
        return transitions.reservePackKey(container, target, fingerprint, attempt, due);
    }

    @Override
    public Set<IntentId> commit(SharedPack pack) throws ObjectStoreException {
        Set<IntentId> committed = transitions.commit(pack);
        long bytes = pack.intents().stream().filter(intent -> committed.contains(intent.id()))
                .mapToLong(intent -> intent.generation().length()).sum();
        add(pack.remote().target(), new Moves(committed.size(), bytes, 0, 0, 0));
        Work.recordCompleted(committed.size(), bytes);
        attribute(pack.intents().getFirst(), bytes);
        return committed;
    }

    /** Counts objects that an import wrote straight into a pack as moved and released. */
    public void countImported(String policy, String target, long objects, long bytes) {
        add(target, new Moves(objects, bytes, objects, 0, 0));
        byPolicy.merge(policy, bytes, Long::sum);
    }

    @Override
    public Set<IntentId> commitRecalls(List<LocalCopy> copies) throws ObjectStoreException {
        Set<IntentId> recalled = transitions.commitRecalls(copies);
        List<Intent> intents = copies.stream().map(LocalCopy::intent).filter(intent -> recalled.contains(intent.id()))
                .toList();
        intents.forEach(intent -> attribute(intent, intent.generation().length()));
        Work.recordCompleted(intents.size(), intents.stream().mapToLong(intent -> intent.generation().length()).sum());
        add(RECALLS_KEY, new Moves(0, 0, 0, intents.size(), 0));
        return recalled;
    }

    @Override
    public long repack(CompactedPack pack) throws ObjectStoreException {
        return transitions.repack(pack);
    }

    @Override
    public boolean moveMirror(MovedMirror copy) throws ObjectStoreException {
        return transitions.moveMirror(copy);
    }

    @Override
    public Set<IntentId> release(List<Intent> committed, Evidence again) throws ObjectStoreException {
        Set<IntentId> released = transitions.release(committed, again);
        if (committed.getFirst().movement() instanceof Movement.Tier tier) {
            add(tier.target(), new Moves(0, 0, released.size(), 0, 0));
        }
        return released;
    }

    @Override
    public void pinLocal(ContainerRef container, List<Generation> versions, Instant until) throws ObjectStoreException {
        transitions.pinLocal(container, versions, until);
    }

    @Override
    public long setStoragePolicy(ContainerRef container, StoragePolicyName storagePolicy, List<Candidate> judged)
            throws ObjectStoreException {
        return transitions.setStoragePolicy(container, storagePolicy, judged);
    }

    @Override
    public Optional<Intent> find(ContainerRef container, IntentId id) throws ObjectStoreException {
        return transitions.find(container, id);
    }

    @Override
    public Optional<Intent> latest(ContainerRef container, Generation generation) throws ObjectStoreException {
        return transitions.latest(container, generation);
    }

    @Override
    public List<ContainerRef> containersWithOpenIntents(Optional<ContainerRef> after, int limit)
            throws ObjectStoreException {
        return transitions.containersWithOpenIntents(after, limit);
    }

    @Override
    public List<Cohort> cohorts(ContainerRef container, long after, int limit) throws ObjectStoreException {
        return transitions.cohorts(container, after, limit);
    }

    @Override
    public Optional<TierTotals> totals(ContainerRef container) throws ObjectStoreException {
        return transitions.totals(container);
    }

    @Override
    public List<Cohort> openCohorts(ContainerRef container, long after, int limit) throws ObjectStoreException {
        return transitions.openCohorts(container, after, limit);
    }

    @Override
    public List<Intent> listIntents(ContainerRef container, Optional<IntentId> after, int limit)
            throws ObjectStoreException {
        return transitions.listIntents(container, after, limit);
    }

    @Override
    public List<Intent> openIntents(ContainerRef container, Optional<IntentId> after, int limit)
            throws ObjectStoreException {
        return transitions.openIntents(container, after, limit);
    }

    @Override
    public DueIntents dueIntents(ContainerRef container, Optional<IntentId> after, int limit, Instant releasedBy)
            throws ObjectStoreException {
        return transitions.dueIntents(container, after, limit, releasedBy);
    }
}
