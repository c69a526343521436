package io.spillway.cluster.api.verdict;

import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

import io.spillway.cluster.api.verdict.Result.Accepted;
import io.spillway.cluster.api.verdict.Result.Failed;
import io.spillway.cluster.api.verdict.Result.Passed;
import io.spillway.cluster.api.verdict.Result.Unknown;

/**
 * The evidence for one claim at one moment. The command line, the REST API, the dashboard and the metrics all take their
 * verdict from here.
 */
public final class Assessment {
    private final Claim claim;
    private final Instant at;
    private final Map<Check, Result> recorded;

    Assessment(Claim claim, Instant at, Map<Check, Result> recorded) {
        this.claim = claim;
        this.at = at;
        this.recorded = Map.copyOf(recorded);
    }

    public Claim claim() {
        return claim;
    }

    public Instant at() {
        return at;
    }

    /** Returns this assessment with one more result. A later result never hides an earlier one that did not pass. */
    public Assessment with(Check check, Result result) {
        if (!claim.checks().contains(check)) {
            throw new IllegalArgumentException("the claim " + claim.id() + " has no check " + check.id());
        }
        var results = new HashMap<>(recorded);
        results.merge(check, result, (earlier, later) -> severity(later) > severity(earlier) ? later : earlier);
        return new Assessment(claim, at, results);
    }

    /** Joins the assessments of two parts of the scope, such as pages. The worse result of each check counts. */
    public Assessment and(Assessment other) {
        Assessment both = this;
        for (Check check : claim.checks()) {
            both = both.with(check, result(check)).with(check, other.result(check));
        }
        return both;
    }

    private static int severity(Result result) {
        return switch (result) {
            case Passed passed -> passed.checked() < passed.total() ? 1 : 0;
            case Accepted _ -> 2;
            case Unknown _ -> 3;
            case Failed _ -> 4;
        };
    }

    /** Records a check of one fact that was made just now. */
    public Assessment require(Check check, boolean fact, String otherwise) {
        return with(check, fact ? new Passed(at, 1, 1) : new Failed(otherwise));
    }

    /** Records a check of {@code total} items that was made just now, and that found these problems. */
    public Assessment examined(Check check, long total, List<String> problems) {
        return with(check, problems.isEmpty() ? new Passed(at, total, total) : new Failed(String.join("; ", problems)));
    }

    public Assessment unknown(Check check, String reason) {
        return with(check, new Unknown(reason));
    }

    /** Accepts the failures of the named checks, as far as they are losses that may be accepted. */
    public Assessment accepting(Collection<String> losses) {
        var results = new HashMap<>(recorded);
        results.replaceAll((check, result) -> result instanceof Failed(String reason) && losses.contains(check.id())
                && check.kind() == Check.Kind.ACCEPTABLE ? new Accepted(reason) : result);
        return new Assessment(claim, at, results);
    }

    /** Returns the result that counts. It is unknown if it is missing, stale, or covers less than the check requires. */
    public Result result(Check check) {
        Result result = recorded.getOrDefault(check, new Unknown("there is no evidence that " + check.title()));
        if (result instanceof Accepted(String reason) && check.kind() != Check.Kind.ACCEPTABLE) {
            return new Failed(reason);
        }
        if (result instanceof Passed(Instant passedAt, long checked, long total)) {
            if (Duration.between(passedAt, at).compareTo(check.maxAge()) > 0) {
                return new Unknown("the last evidence that %s is from %s, which is too old".formatted(check.title(),
                        passedAt.truncatedTo(ChronoUnit.SECONDS)));
            }
            if (checked < total && (checked == 0 || check.kind() != Check.Kind.SAMPLE)) {
                return new Unknown("the evidence that %s covers only %,d of %,d".formatted(check.title(), checked,
                        total));
            }
        }
        return result;
    }

    /** Returns the checks that keep the claim from holding, in the claim's order. */
    public List<Check> unmet() {
        return claim.checks().stream()
                .filter(check -> result(check) instanceof Failed || result(check) instanceof Unknown).toList();
    }

    public boolean holds() {
        return unmet().isEmpty();
    }

    /** Returns the verdict in a few words. A claim that holds names its accepted losses. */
    public String headline() {
        if (!holds()) {
            return claim.denied();
        }
        String accepted = claim.checks().stream().filter(check -> result(check) instanceof Accepted).map(Check::id)
                .collect(Collectors.joining(", "));
        return claim.affirmed() + (accepted.isEmpty() ? "" : ", except for what was accepted (" + accepted + ")");
    }
}
