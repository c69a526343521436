package io.spillway.admin.free;

import java.util.List;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.micronaut.serde.annotation.Serdeable;

/**
 * The files that were deleted from all shares and not put back, with the cost of storing them for a year: on file
 * servers at {@code localCost} per TiB-month, and in their targets. {@code yearlyTargetCost} leaves out the
 * {@code unpricedBuckets}, whose targets have no price in this currency.
 */
@Serdeable
@JsonInclude(JsonInclude.Include.ALWAYS)
public record SavingAnswer(long files, long bytes, double localCost, String currency, double yearlyLocalCost,
        double yearlyTargetCost, List<String> unpricedBuckets) {}
