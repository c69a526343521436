package io.spillway.appliance.admin;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

import io.micronaut.http.annotation.Controller;
import io.micronaut.http.annotation.Get;
import io.micronaut.http.annotation.QueryValue;
import io.micronaut.scheduling.TaskExecutors;
import io.micronaut.scheduling.annotation.ExecuteOn;
import io.spillway.admin.InsightsAnswer;
import io.spillway.admin.InsightsAnswer.InsightBar;
import io.spillway.admin.InsightsAnswer.InsightChart;
import io.spillway.admin.InsightsAnswer.InsightShare;
import io.spillway.admin.WorkState;
import io.spillway.appliance.admin.AccessFilter.Needs;
import io.spillway.appliance.credentials.AdminKeys.Role;
import io.spillway.cluster.account.Quotas;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.tiering.insights.Histogram.Amount;
import io.spillway.tiering.insights.Histogram.Bar;
import io.spillway.tiering.insights.Insights;
import io.spillway.tiering.insights.Insights.Report;
import io.spillway.tiering.policy.BackgroundScans.State;
import org.jspecify.annotations.Nullable;
/** The distribution of stored objects. */
@Controller("/v1/insights")
@ExecuteOn(TaskExecutors.BLOCKING)
public class InsightsController {

    private final Insights insights;
    private final Quotas quotas;

    InsightsController(Insights insights, Quotas quotas) {
        this.insights = insights;
        this.quotas = quotas;
    }

    /**
     * Current objects of one bucket or all, by age, idle time, size, type and prefix. Repeat the request while the scan
     * is running.
     */
    @Get
    @Needs(Role.VIEWER)
    InsightsAnswer insights(@Nullable @QueryValue String bucket) throws ObjectStoreException {
        Optional<ContainerName> name = Optional.ofNullable(bucket)
                .map(RequestNamespace::qualifyBucket);
        if (name.isPresent()) {
            // Throws if the bucket does not exist.
            var _ = quotas.bucket(name.get());
        }
        return switch (insights.of(new Insights.Selection(RequestNamespace.current(), name))) {
            case State.Done<Report>(Report report) -> toAnswer(WorkState.DONE, total(report).objects(), report, bucket);
            case State.Running<Report>(long scanned, Optional<Report> previous) ->
                previous.map(report -> toAnswer(WorkState.RUNNING, scanned, report, bucket))
                        .orElseGet(
                                () -> new InsightsAnswer(WorkState.RUNNING, scanned, null, 0, 0, List.of(), List.of()));
            case State.Failed<Report>(String reason) ->
                new InsightsAnswer(WorkState.FAILED, 0, null, 0, 0, List.of(), List.of(reason));
        };
    }

    private static Amount total(Report report) {
        return report.histograms().getFirst().total();
    }

    private static InsightsAnswer toAnswer(WorkState state, long scanned, Report report, @Nullable String bucket) {
        List<InsightChart> charts = report.histograms().stream()
                .map(histogram -> new InsightChart(histogram.dimension(),
                        histogram.bars().stream().map(bar -> toAnswer(bar, bucket)).toList()))
                .toList();
        return new InsightsAnswer(state, scanned, report.asOf(), total(report).objects(), total(report).bytes(), charts,
                report.problems());
    }

    private static InsightBar toAnswer(Bar bar, @Nullable String bucket) {
        List<InsightShare> places = new ArrayList<>();
        bar.places().forEach((target, amount) -> places
                .add(new InsightShare(target.isEmpty() ? null : target, amount.objects(), amount.bytes())));
        return new InsightBar(bar.label(), bar.bucket().orElse(bucket), bar.condition(), bar.total().objects(),
                bar.total().bytes(), places);
    }
}
