package io.spillway.admin;

import java.time.Instant;
import java.util.List;

import io.micronaut.serde.annotation.Serdeable;

/**
 * The history of site replication.
 *
 * @param lag the last day's lag, oldest first
 * @param proofs recent verification reports, newest first
 * @param drills recent drills requested at this site, newest first
 */
@Serdeable
public record SiteHistoryAnswer(List<LagAnswer> lag, List<SiteAnswer.ProofAnswer> proofs,
        List<SiteAnswer.DrillAnswer> drills) {
    /**
     * The peak replication lag in one interval.
     *
     * @param at the start of the interval
     * @param behindMillis how far the secondary was behind
     * @param late objects whose data the secondary lacked
     */
    @Serdeable
    public record LagAnswer(Instant at, long behindMillis, long late) {}
}
