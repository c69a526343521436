package io.spillway.share.free;

import java.time.Instant;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

import io.spillway.cluster.api.verdict.Assessment;
import io.spillway.cluster.api.verdict.Check;
import io.spillway.cluster.api.verdict.ShareClaims;

/**
 * What a plan has found out about its share.
 *
 * @param findings by the ID of a check of {@link ShareClaims#READY_TO_FREE}, why it has failed; the empty text if it
 *     has passed
 * @param accepted the names of the losses that an operator has accepted
 */
public record Doubts(Map<String, String> findings, Set<String> accepted) {
    static final Doubts NONE = new Doubts(Map.of(), Set.of());

    Doubts with(Check check, Optional<String> doubt) {
        Map<String, String> all = new TreeMap<>(findings);
        all.put(check.id(), doubt.orElse(""));
        return new Doubts(all, accepted);
    }

    Doubts accepting(Collection<String> losses) {
        Set<String> all = new TreeSet<>(accepted);
        all.addAll(losses);
        return new Doubts(findings, all);
    }

    public Assessment assess(Instant now) {
        Assessment assessment = ShareClaims.READY_TO_FREE.assess(now);
        for (Check check : ShareClaims.READY_TO_FREE.checks()) {
            String finding = findings.get(check.id());
            assessment = finding == null
                    ? assessment.unknown(check, "this plan has not probed the share; allow the folder, and plan again")
                    : assessment.require(check, finding.isEmpty(), finding);
        }
        return assessment.accepting(accepted);
    }
}
