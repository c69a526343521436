package io.spillway.transfer.job;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

import io.spillway.policy.Policy;
import io.spillway.policy.Rule;
import io.spillway.transfer.Tally;

/** Runs a bucket's policy during a large import, so that uploads to the target overlap the copy. */
final class EarlyRuns {
    /** Each run ends in partly filled packs and a backup, so it should find enough for many full ones. */
    static final long MIN_BYTES = 1L << 30;
    static final long MIN_OBJECTS = 100_000;
    /**
     * Runs fill their policy's history, so the interval between them grows to a quarter of the elapsed time, up to
     * this.
     */
    private static final Duration MAX_PAUSE = Duration.ofMinutes(10);

    private final Consumer<String> run;
    private final List<String> policies;
    private Tally.Amount arrived = Tally.Amount.NONE;
    private Optional<Duration> lastRun = Optional.empty();

    /** @param run asks for a run of the policy with this name */
    EarlyRuns(Tally plan, Consumer<String> run) {
        this.run = run;
        policies = plan.effects().keySet().stream().filter(effect -> !effect.expires()).map(Tally.Effect::policy)
                .distinct().toList();
    }

    /** An early run must not delete or lock anything prematurely, or evaluate a partly imported folder. */
    static boolean canRunEarly(Policy policy) {
        return !policy.name().startsWith(Policy.LIFECYCLE_PREFIX) && !policy.retains() && !policy.needsFullScans()
                && policy.rules().stream().noneMatch(rule -> rule.then() instanceof Rule.Action.Expire);
    }

    /** @param elapsed the time of copying so far */
    void add(Tally.Amount copied, Duration elapsed) {
        arrived = arrived.plus(copied);
        Duration pause = elapsed.minus(lastRun.orElse(Duration.ZERO));
        if ((arrived.bytes() >= MIN_BYTES || arrived.objects() >= MIN_OBJECTS)
                && (pause.compareTo(elapsed.dividedBy(4)) >= 0 || pause.compareTo(MAX_PAUSE) >= 0)) {
            policies.forEach(run);
            arrived = Tally.Amount.NONE;
            lastRun = Optional.of(elapsed);
        }
    }

    /** Moves the rest at the end of the copy. A small import leaves everything to the schedule. */
    void finish(Tally copy) {
        boolean hasMoved = lastRun.isPresent() || !copy.effects().isEmpty();
        if (hasMoved && arrived.objects() > 0) {
            policies.forEach(run);
        }
    }
}
