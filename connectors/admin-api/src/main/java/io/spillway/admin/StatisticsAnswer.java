package io.spillway.admin;

import java.time.Instant;
import java.util.List;
import java.util.Map;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.micronaut.serde.annotation.Serdeable;
import org.jspecify.annotations.Nullable;

/**
 * Traffic, capacity and replication lag of the whole cluster over time.
 *
 * @param points oldest first; an interval in which the cluster had no leader has none
 * @param cost null if no target has known prices
 * @param lagSeconds now; null without a second site, or until that has been complete once
 */
@Serdeable
@JsonInclude(JsonInclude.Include.ALWAYS)
public record StatisticsAnswer(String range, long stepSeconds, List<Point> points, @Nullable Cost cost,
        boolean paired, @Nullable Double lagSeconds, long rpoSeconds) {
    /**
     * One interval. Requests, errors and transferred bytes are averages per second, the lag is the maximum, and stored
     * bytes are the last values. Latencies are estimated from a histogram, and null without requests.
     *
     * @param reads GET and HEAD requests
     * @param localBytes null until a new leader has counted the objects in targets
     * @param targetBytes by target, of objects that have no local copy
     * @param monthlyCost of the targets that have prices; null if only others hold data
     */
    @Serdeable
    @JsonInclude(JsonInclude.Include.ALWAYS)
    public record Point(Instant at, double reads, double writes, double clientErrors, double serverErrors,
            double receivedBytes, double sentBytes, @Nullable Double p50Seconds, @Nullable Double p99Seconds,
            @Nullable Long localBytes, Map<String, Long> targetBytes, @Nullable Double monthlyCost,
            @Nullable Double lagSeconds, double importedBytes, double tieredBytes) {}

    /**
     * Storage in targets, without requests and downloads.
     *
     * @param complete false if a target has no prices, or prices in another currency
     * @param soFar in this calendar month, by UTC
     * @param since the beginning of the month, or of the history if that is later
     * @param thisMonth by its end, if the targets keep what they hold now
     * @param monthlySaving against keeping the same objects on local disks; null without prices.disks or complete
     *     prices
     */
    @Serdeable
    public record Cost(String currency, boolean complete, double monthly, double soFar, double thisMonth,
            @Nullable Double monthlySaving, Instant since) {}
}
