package io.spillway.admin;

import java.time.Instant;
import java.util.List;

import io.micronaut.serde.annotation.Serdeable;

/**
 * How the two sites did until now.
 *
 * @param lag over the last day; oldest first
 * @param proofs the last times that both were compared; newest first
 * @param drills the last drills that were asked for here; newest first
 */
@Serdeable
public record SiteHistoryAnswer(List<LagAnswer> lag, List<SiteAnswer.ProofAnswer> proofs,
        List<SiteAnswer.DrillAnswer> drills) {
    /**
     * The worst of some seconds or minutes.
     *
     * @param at when they began
     * @param behindMillis how much time the site that follows lacked
     * @param late objects whose bytes were missing there
     */
    @Serdeable
    public record LagAnswer(Instant at, long behindMillis, long late) {}
}
