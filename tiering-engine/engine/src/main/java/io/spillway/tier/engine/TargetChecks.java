package io.spillway.tier.engine;

import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.registry.TargetRecords;
import io.spillway.tier.targets.TargetCircuitBreaker;
import io.spillway.tier.targets.TargetWatch;

/** Makes all nodes test their targets again after a change, so that no move waits for a circuit breaker. */
public final class TargetChecks {
    private final GroupEngines engines;
    private final TargetCircuitBreaker breaker;
    private final TargetWatch watch;
    private final Runnable wakeLoop;

    TargetChecks(GroupEngines engines, TargetCircuitBreaker breaker, TargetWatch watch, Runnable wakeLoop) {
        this.engines = engines;
        this.breaker = breaker;
        this.watch = watch;
        this.wakeLoop = wakeLoop;
    }

    /** Checks every target now, including paused ones. */
    public void checkTargets() throws ObjectStoreException {
        engines.signal(GroupEngines.Signal.TARGETS_CHANGED);
        breaker.usedTargets().forEach(breaker::retry);
        watch.checkAll();
    }

    /** Makes every node check its targets soon, without waiting for it. */
    public void scheduleTargetCheck() {
        engines.signal(GroupEngines.Signal.TARGETS_CHANGED);
        watch.requestCheck();
    }

    /** Retries a target at once, after an operator has changed its credentials or settings. */
    public void retryTarget(String target) {
        engines.signal(GroupEngines.Signal.TARGETS_CHANGED);
        breaker.usedTargets().stream().filter(used -> TargetRecords.members(used).contains(target))
                .forEach(breaker::retry);
        wakeLoop.run();
    }
}
