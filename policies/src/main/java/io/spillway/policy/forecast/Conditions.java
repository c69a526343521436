package io.spillway.policy.forecast;

import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;
import java.util.stream.Stream;

import io.spillway.policy.Budget;
import io.spillway.policy.Policy;

/**
 * The state of an appliance that decides what a policy's runs do, besides its objects.
 *
 * @param pressed the policy as the next run gets it, with the capacity rules that act now; empty if the pool's level is
 *     unknown
 * @param spent of the policy's budget in the current periods
 * @param links by the name of a target or pair
 * @param upkeep empty to leave out grace periods, audits, backups and compaction
 */
public record Conditions(Optional<Policy> pressed, Map<Budget.Limit, Double> spent, Function<String, Link> links,
        Optional<Upkeep> upkeep) {
    public static final Conditions IDEAL = new Conditions(Optional.empty(), Map.of(),
            _ -> Link.steady(Double.POSITIVE_INFINITY, "an unlimited line"), Optional.empty());

    /**
     * The network link to a target.
     *
     * @param upload the positive rate in bytes per second at an instant; likewise {@code download}
     * @param budget the target's own byte limits, of which {@code spent} is used
     * @param basis describes where the rate comes from
     */
    public record Link(ToDoubleFunction<Instant> upload, ToDoubleFunction<Instant> download, Budget budget,
            Map<Budget.Limit, Double> spent, String basis) {
        public static Link steady(double rate, String basis) {
            return new Link(_ -> rate, _ -> rate, Budget.NONE, Map.of(), basis);
        }

        /** The line to a pair of targets. */
        public Link and(Link other) {
            Map<Budget.Limit, Double> both = new HashMap<>(spent);
            other.spent.forEach((limit, used) -> both.merge(limit, used, Math::max));
            return new Link(at -> Math.min(upload.applyAsDouble(at), other.upload.applyAsDouble(at)),
                    at -> Math.max(download.applyAsDouble(at), other.download.applyAsDouble(at)),
                    new Budget(Stream.concat(budget.limits().stream(), other.budget.limits().stream()).toList(),
                            budget.zone()),
                    both, basis + "; " + other.basis);
        }
    }

    /**
     * The engine's settings for its background work.
     *
     * @param undelete how long an expired version can be restored
     * @param dead how long dead bytes stay in a pack before it is rewritten
     * @param watchEvery between two health checks of a target
     * @param inlineBytes the size up to which an object's data is part of its bucket's backup
     * @param heartbeat between two steps of an idle target's timeline; empty for an engine without timelines
     * @param checkEvery between two checks of the backups in a protecting target
     * @param testEvery between two recovery tests of a target; empty if none are scheduled
     * @param testBytes the most that one of them downloads
     */
    public record Upkeep(Duration releaseGrace, Duration undelete, Duration garbageGrace, Duration dead,
            Duration backupEvery, Duration watchEvery, Duration auditEvery, long auditRequests, long auditBytes,
            long inlineBytes, Optional<Duration> heartbeat, Duration checkEvery, Optional<Duration> testEvery,
            long testBytes) {}

    Duration delay(Function<Upkeep, Duration> setting) {
        return upkeep.map(setting).orElse(Duration.ZERO);
    }
}
