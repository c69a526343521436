package io.spillway.dashboard;

import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

import gg.jte.generated.precompiled.JteoverviewGenerated;
import gg.jte.generated.precompiled.part.JteforecastGenerated;
import io.micronaut.http.HttpRequest;
import io.micronaut.http.HttpResponse;
import io.micronaut.http.annotation.Controller;
import io.micronaut.http.annotation.Get;
import io.micronaut.http.annotation.Produces;
import io.micronaut.http.annotation.QueryValue;
import io.micronaut.scheduling.TaskExecutors;
import io.micronaut.scheduling.annotation.ExecuteOn;
import io.spillway.admin.AdminClient.RefusedException;
import io.spillway.admin.AdminClient.UnreachableException;
import io.spillway.admin.PolicyAnswer;
import io.spillway.admin.StatisticsAnswer;
import io.spillway.admin.StatusAnswer;
import io.spillway.admin.UsageAnswer;
import io.spillway.admin.call.AccountCalls;
import io.spillway.admin.call.ClusterCalls;
import io.spillway.admin.call.PolicyCalls;
import io.spillway.cluster.api.alarm.AlarmKind;

/** Serves the overview of health, usage and upcoming moves. */
@Controller
@ExecuteOn(TaskExecutors.BLOCKING)
@Produces(Visit.HTML_MEDIA_TYPE)
public class OverviewPage {
    @Get
    HttpResponse<String> overview(HttpRequest<?> request, @QueryValue(defaultValue = "hour") String range)
            throws UnreachableException, RefusedException {
        Visit visit = PageAccess.currentVisit(request);
        Overview overview = new Overview(visit.call(ClusterCalls.status()),
                List.of(visit.call(PolicyCalls.list())),
                List.of(visit.call(AccountCalls.usage())), visit.call(ClusterCalls.statistics(range)));
        Forecast forecast = forecast(visit, overview.places());
        return Visit.renderHtml(out -> JteoverviewGenerated.render(out, null, visit, overview, forecast));
    }

    /** Serves the forecast, which the page polls while the scan runs. */
    @Get("/forecast")
    HttpResponse<String> forecast(HttpRequest<?> request) throws UnreachableException, RefusedException {
        Visit visit = PageAccess.currentVisit(request);
        Forecast forecast = forecast(visit, Places.of(visit));
        return Visit.renderHtml(out -> JteforecastGenerated.render(out, null, forecast));
    }

    /** Returns the forecast, or a placeholder so that the rest of the page still renders. */
    private static Forecast forecast(Visit visit, Places places) throws UnreachableException {
        try {
            return new Forecast(visit.call(PolicyCalls.outlook()), places);
        } catch (RefusedException e) {
            return Forecast.ofFailure(String.valueOf(e.getMessage()), places);
        }
    }

    /** The view model of the overview page. */
    public record Overview(StatusAnswer status, List<PolicyAnswer> policies, List<UsageAnswer> buckets,
            StatisticsAnswer history) {
        private static final int MAX_BUCKETS_SHOWN = 5;

        /** One step from an empty appliance to its first move. */
        public record Step(String label, String hint, String link, boolean done) {}

        /** Returns the setup checklist, which is empty once data has moved or all steps are done. */
        public List<Step> steps() {
            boolean moved = status.targets().stream().anyMatch(target -> StatusAnswer.orZero(target.objects()) > 0);
            List<Step> steps = List.of(
                    new Step("Create a bucket", "S3 clients can create them too.", "/objects", !buckets.isEmpty()),
                    new Step("Import data", "From a file share or another S3 service.", "/transfers", !isEmpty()),
                    new Step("Add a target", "A bucket in a cloud, or a folder.", "/targets/new",
                            !status.targets().isEmpty()),
                    new Step("Choose a policy", "You see the bill before anything moves.", "/policies",
                            !policies.isEmpty()));
            return moved || steps.stream().allMatch(Step::done) ? List.of() : steps;
        }

        public List<TimeChart> charts() {
            return TimeChart.allCharts(history, places());
        }

        /** The totals of the Usage page. */
        public UsagePage.Held held() {
            return UsagePage.Held.total(buckets);
        }

        /** Returns the active alarms, any one of which makes the status unhealthy. */
        public List<StatusAnswer.Warning> troubles() {
            return status.alarms();
        }

        public String headline() {
            Optional<String> outage = troubles().stream()
                    .filter(alarm -> alarm.subject().equals(AlarmKind.CLUSTER_QUORUM.of().toString()))
                    .flatMap(alarm -> Optional.ofNullable(alarm.effect()).stream()).findFirst();
            if (outage.isPresent()) {
                return Words.capitalize(outage.get()) + ".";
            }
            int troubles = troubles().size();
            if (troubles > 0) {
                return troubles == 1 ? "One alarm needs attention." : troubles + " alarms need attention.";
            }
            return isEmpty() ? "Nothing is stored here yet." : "All is well.";
        }

        public boolean isEmpty() {
            return held().usage().objects() + held().usage().oldVersions() == 0;
        }

        /** Describes the health checks behind the headline. */
        public String checked() {
            String disks = Words.count(status.volumes().size(), "disk");
            return "Checked " + disks + " just now"
                    + (status.targets().isEmpty()
                            ? "."
                            : ", and " + Words.count(status.targets().size(), "target") + " in the last 5 minutes. "
                                    + backups());
        }

        private String backups() {
            Optional<Instant> oldest = status.targets().stream().map(StatusAnswer.Target::lastBackup)
                    .filter(Objects::nonNull).min(Comparator.naturalOrder());
            boolean all = status.targets().stream().allMatch(target -> target.lastBackup() != null);
            if (!all && status.counted() == null) {
                return "The backups in the targets are still being counted.";
            }
            return all && oldest.isPresent()
                    ? "Last metadata backup to all targets: " + Words.formatTime(oldest.get()) + "."
                    : "A target has no metadata backup yet. Next backup: " + status.targets().stream()
                            .map(StatusAnswer.Target::nextBackup).min(Comparator.naturalOrder()).map(Words::formatTime)
                            .orElse("an unknown time") + ".";
        }

        public Places places() {
            return new Places(status.targets().stream().map(StatusAnswer.Target::target).toList());
        }

        public long capacity() {
            return status.volumes().stream().mapToLong(StatusAnswer.Volume::capacityBytes).sum();
        }

        public long free() {
            return status.volumes().stream().mapToLong(StatusAnswer.Volume::freeBytes).sum();
        }

        public List<UsagePage.Held> largest() {
            return buckets.stream().map(UsagePage.Held::new)
                    .sorted(Comparator.comparingLong(UsagePage.Held::bytes).reversed()).limit(MAX_BUCKETS_SHOWN)
                    .toList();
        }

        /** Returns the policies ordered by next run, with paused ones last. */
        public List<PolicyAnswer> next() {
            return policies.stream().sorted(Comparator.comparing(PolicyAnswer::next,
                    Comparator.nullsLast(Comparator.naturalOrder()))).toList();
        }
    }
}
