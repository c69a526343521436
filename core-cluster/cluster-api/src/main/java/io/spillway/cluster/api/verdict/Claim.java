package io.spillway.cluster.api.verdict;

import java.time.Instant;
import java.util.List;
import java.util.Map;

/**
 * A statement that users act on, with the checks that it needs.
 *
 * @param id its name in the REST API and the metrics
 * @param affirmed the headline if the claim holds, such as "ready for failover"
 * @param denied the headline otherwise; it must also be true if a check is only unknown
 */
public record Claim(String id, String affirmed, String denied, List<Check> checks) {
    public Claim {
        checks = List.copyOf(checks);
        if (checks.isEmpty()) {
            throw new IllegalArgumentException("the claim " + id + " needs at least one check");
        }
    }

    public static Claim of(String id, String affirmed, String denied, Check... checks) {
        return new Claim(id, affirmed, denied, List.of(checks));
    }

    /** Starts an assessment, in which every check is unknown until it gets a result. */
    public Assessment assess(Instant now) {
        return new Assessment(this, now, Map.of());
    }

    /** Returns the names that {@code --accept} takes for this claim. */
    public List<String> acceptableLosses() {
        return checks.stream().filter(check -> check.kind() == Check.Kind.ACCEPTABLE).map(Check::id).toList();
    }
}
