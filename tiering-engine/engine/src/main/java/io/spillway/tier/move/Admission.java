package io.spillway.tier.move;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;

import io.spillway.cloud.api.CloudException;
import io.spillway.cloud.api.CloudStore;
import io.spillway.cluster.api.object.ObjectStat;
import io.spillway.cluster.api.registry.TargetRecords;
import io.spillway.cluster.api.transition.Candidates.ContainerEntry;
import io.spillway.cluster.api.transition.Intent;
import io.spillway.cluster.api.transition.Intent.Cause;
import io.spillway.cluster.api.transition.Intent.Movement;
import io.spillway.cluster.api.transition.TransitionState.Abandonable;
import io.spillway.cluster.api.transition.TransitionState.Planned;
import io.spillway.line.Lane;
import io.spillway.line.Line;
import io.spillway.tier.targets.Target;
import io.spillway.tier.targets.TargetCircuitBreaker;
import io.spillway.tier.targets.Targets;
import io.spillway.tier.targets.Targets.Evacuation;

/** The pipeline's select stage: decides whether a batch may go to its target now, how large it is, and how many run. */
public final class Admission {
    /** Batches that are encoded at once. Two for each core keep it busy while one of them waits for the disk. */
    private static final int ENCODING_BATCHES = Math.max(4, 2 * Runtime.getRuntime().availableProcessors());
    /** The launcher derives the heap from the machine's memory, so it also sizes the buffers outside it. */
    private static final long MAX_HEAP_BYTES = Runtime.getRuntime().maxMemory();

    private final Targets targets;
    private final TargetCircuitBreaker breaker;
    private final PackLimits defaults;
    private final PackMemory memory;
    private final OwnershipCache ownershipCache = new OwnershipCache();
    /** The pack size of each target to which larger uploads have failed. */
    private final Map<String, Long> reducedPackBytes = new ConcurrentHashMap<>();

    sealed interface Decision {
        record Proceed(Target target) implements Decision {}

        record Defer(String reason) implements Decision {}

        record Abandon(String reason) implements Decision {}
    }

    public Admission(Targets targets, TargetCircuitBreaker breaker, PackLimits defaults, Path scratch) {
        this.targets = targets;
        this.breaker = breaker;
        this.defaults = defaults;
        this.memory = new PackMemory(MAX_HEAP_BYTES / 8, ENCODING_BATCHES, scratch, System::nanoTime);
    }

    /** Decides for a batch of this many bytes by its first intent, whose cause and movement the others share. */
    Decision decide(Intent intent, long bytes) {
        var movement = (Movement.Tier) intent.movement();
        String subject = "target " + movement.target();
        // An upload that has begun is finished where possible, because by now it may hold the only copy.
        boolean planned = intent.state() instanceof Planned;
        Target target = targets.find(movement.target()).orElse(null);
        if (target == null) {
            return planned
                    ? new Decision.Abandon(subject + " is not there any more")
                    : new Decision.Defer(subject + " is missing; add it, or delete the objects");
        }
        if (!target.fingerprint().equals(movement.fingerprint())) {
            return new Decision.Abandon(subject + " points to a different location than when the move was planned");
        }
        if (planned && !movement.storageClass().equals(target.storageClass())) {
            return new Decision.Abandon(subject + " has another class than when this was planned");
        }
        if (planned && targets.evacuation(target.name()).isPresent()) {
            return new Decision.Abandon(subject + " is being emptied, and takes nothing new");
        }
        if (intent.state() instanceof Abandonable && isEvacuationCancelled(intent, movement)) {
            return new Decision.Abandon("the evacuation to " + subject + " was cancelled");
        }
        return breaker.admits(target) && (!planned || breaker.hasFreeSpace(target, bytes))
                ? new Decision.Proceed(target)
                : new Decision.Defer(subject + " is paused or full");
    }

    /**
     * Returns the target if an import may send it a pack now. Archive classes are excluded, because their packs cannot
     * be read back. So is a target near its budget, which packs that are under way together would overdraw.
     */
    Optional<Target> admitImport(String name, long bytes) {
        return targets.find(name).filter(target -> target.layout() == Target.Layout.PACKS
                && target.members().stream().noneMatch(member -> ObjectStat.isArchive(member.storageClass()))
                && targets.evacuation(name).isEmpty() && targets.movePause(name).isEmpty()
                && !targets.isNearBudget(name)
                && breaker.admits(target) && breaker.hasFreeSpace(target, bytes));
    }

    /** Returns the target if it answers and has space. An offload has no local path, so it asks for no more. */
    Optional<Target> admitOffload(String name, long bytes) {
        return targets.find(name).filter(target -> breaker.admits(target) && breaker.hasFreeSpace(target, bytes));
    }

    private boolean isEvacuationCancelled(Intent intent, Movement.Tier movement) {
        // The intent of an object with a local copy does not name the target that is evacuated.
        return intent.cause() instanceof Cause.ByRequest(String request, var _) && Evacuation.isRequest(request)
                && movement.from().map(List::of).orElseGet(() -> List.copyOf(targets.names())).stream()
                        .flatMap(from -> targets.evacuation(from).stream())
                        .noneMatch(wanted -> TargetRecords.members(movement.target()).contains(wanted.to()));
    }

    /** Whether an evacuation must leave its source alone. Either target of a pair is enough to read from. */
    boolean isSourcePaused(String source) {
        return TargetRecords.members(source).size() == 1 && targets.find(source).filter(breaker::admits).isEmpty();
    }

    /** Makes the next upload to each target verify its ownership again. */
    public void beginScan() {
        ownershipCache.beginScan();
    }

    void verifyOwnership(Target target) throws CloudException {
        ownershipCache.verify(target);
    }

    /** Opens a batch. Its memory is accounted by direction and target, so that a hanging target blocks no other. */
    Batch openBatch(ContainerEntry container, Direction direction, String target) {
        return new Batch(container, memory.reservation(direction.routeKey(target), configuredLimits(target).bytes()));
    }

    enum Direction {
        TO, FROM, WITHIN;

        private String routeKey(String target) {
            return this + " " + target;
        }
    }

    void recordAnswer(Target target) {
        breaker.recordResponse(target);
    }

    /**
     * Records a successful upload, which lets packs grow again. Single objects count too, because no packs may be left
     * to show that the network has recovered.
     */
    void recordUpload(Target target) {
        breaker.recordUpload(target);
        memory.recordSuccess(Direction.TO.routeKey(target.name()));
        long full = configuredLimits(target.name()).bytes();
        reducedPackBytes.computeIfPresent(target.name(), (_, bytes) -> bytes >= full ? null : bytes + full / 64 + 1);
    }

    void recordFailure(Target target, int objects, CloudException e) {
        if (objects > 1 && (e instanceof CloudException.OutcomeUnknown || e instanceof CloudException.Corrupt)) {
            // A smaller pack may get across a slow or faulty line.
            reducedPackBytes.put(target.name(), packLimits(target.name()).bytes() / 2);
        }
        memory.recordFailure(Direction.TO.routeKey(target.name()));
        ownershipCache.invalidate(target);
        breaker.recordFailure(target, e);
    }

    /** Returns the size of a batch to or from a target, which is reduced after failed uploads. */
    public PackLimits packLimits(String target) {
        PackLimits full = configuredLimits(target);
        return new PackLimits(Math.min(full.bytes(), reducedPackBytes.getOrDefault(target, Long.MAX_VALUE)),
                full.objects(), full.compactionDelay());
    }

    private PackLimits configuredLimits(String target) {
        Target.PackSize size = targets.find(target).flatMap(Target::packs)
                .orElseGet(() -> new Target.PackSize(defaults.bytes(), defaults.objects()));
        return new PackLimits(Math.min(size.bytes(), MAX_HEAP_BYTES / 12), size.objects(), defaults.compactionDelay());
    }

    public boolean usesPacks(String target) {
        return targets.find(target).filter(found -> found.layout() == Target.Layout.NATIVE).isEmpty();
    }

    /** Returns how many batches like this one keep their lines full, or 0 if no line decides that. */
    public int batchesToFillLine(List<Intent> batch) {
        // A large object fills the line with its own parts.
        if (batch.size() == 1 && batch.getFirst().generation().length() > 4 * CloudStore.PART_SIZE) {
            return 0;
        }
        return switch (batch.getFirst().movement()) {
            case Movement.Tier tier when targets.isNearBudget(tier.target()) -> 0;
            case Movement.Tier tier -> batchesToFill(tier.target(), Line::uploads)
                    + tier.from().map(from -> batchesToFill(from, Line::downloads)).orElse(0);
            case Movement.Recall(String from) -> batchesToFill(from, Line::downloads);
        };
    }

    private int batchesToFill(String target, Function<Line, Lane> direction) {
        return targets.find(target).flatMap(found -> found.store().line())
                .map(line -> direction.apply(line).limit() + ENCODING_BATCHES).orElse(0);
    }
}
