package io.spillway.appliance.metrics;

import java.time.InstantSource;
import java.util.Map;

import io.micrometer.core.instrument.Tags;
import io.spillway.appliance.selfservice.DailyUse;
import io.spillway.share.free.FreeJobs;
import io.spillway.share.free.FreeProgress.Total;
import io.spillway.share.free.FreedSpace;
import io.spillway.transfer.Tally.Amount;

/** The space that was freed on shares, and the space that waits in their quarantines. */
final class FreeMetrics {
    private FreeMetrics() {}

    static void refresh(NamespaceMetrics.Gauges gauges, FreeJobs jobs, InstantSource clock) {
        Amount freed = jobs.freed().list().stream().map(FreedSpace.Row::freed).reduce(Amount.NONE, Amount::plus);
        gauges.set("share.freed.files", "Files that were deleted from shares and not put back.",
                Map.of(Tags.empty(), freed.objects()));
        gauges.set("share.freed.bytes", "The size of the files that were deleted from shares and not put back.",
                Map.of(Tags.empty(), freed.bytes()));
        gauges.set("share.self.service.bytes",
                "The size of the files that users have put back themselves since midnight UTC.",
                Map.of(Tags.empty(), new DailyUse(jobs.stateStore(), clock).bytes()));
        gauges.set("share.quarantined.bytes", "The size of the files that open jobs hold in the quarantines of shares.",
                Map.of(Tags.empty(), jobs.list().stream().filter(job -> !job.state().isOver())
                        .mapToLong(job -> job.progress().get(Total.QUARANTINED).bytes()).sum()));
    }
}
