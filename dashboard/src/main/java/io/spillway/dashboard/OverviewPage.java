package io.spillway.dashboard;

import java.time.Instant;
import java.util.ArrayList;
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
import io.micronaut.scheduling.TaskExecutors;
import io.micronaut.scheduling.annotation.ExecuteOn;
import io.spillway.admin.AdminClient.RefusedException;
import io.spillway.admin.AdminClient.UnreachableException;
import io.spillway.admin.BucketsAnswer;
import io.spillway.admin.PolicyAnswer;
import io.spillway.admin.StatusAnswer;
import io.spillway.admin.call.ClusterCalls;
import io.spillway.admin.call.ObjectCalls;
import io.spillway.admin.call.PolicyCalls;
import io.spillway.dashboard.Places.Band;
import io.spillway.dashboard.Places.Part;

/** Is all well, and what comes next? */
@Controller
@ExecuteOn(TaskExecutors.BLOCKING)
@Produces(Visit.HTML)
public class OverviewPage {
    @Get
    HttpResponse<String> overview(HttpRequest<?> request) throws UnreachableException, RefusedException {
        Visit visit = PageAccess.visit(request);
        Overview overview = new Overview(visit.call(ClusterCalls.status()),
                List.of(visit.call(PolicyCalls.list())),
                visit.call(ObjectCalls.buckets()));
        Forecast forecast = forecast(visit, overview.places());
        return Visit.show(out -> JteoverviewGenerated.render(out, null, visit, overview, forecast));
    }

    /** Asked again while every object is looked at. */
    @Get("/forecast")
    HttpResponse<String> forecast(HttpRequest<?> request) throws UnreachableException, RefusedException {
        Visit visit = PageAccess.visit(request);
        Forecast forecast = forecast(visit, Places.of(visit));
        return Visit.show(out -> JteforecastGenerated.render(out, null, forecast));
    }

    /** What is ahead may be impossible to tell, and then the rest of the page says how things stand now. */
    private static Forecast forecast(Visit visit, Places places) throws UnreachableException {
        try {
            return new Forecast(visit.call(PolicyCalls.outlook()), places);
        } catch (RefusedException e) {
            return Forecast.refused(String.valueOf(e.getMessage()), places);
        }
    }

    /** What the page says. */
    public record Overview(StatusAnswer status, List<PolicyAnswer> policies, BucketsAnswer buckets) {
        private static final int LARGEST = 8;

        /** The worst part speaks, not an average. */
        public List<StatusAnswer.Warning> troubles() {
            return status.alarms();
        }

        public String headline() {
            int troubles = troubles().size();
            if (troubles > 0) {
                return troubles == 1 ? "One alarm needs attention." : troubles + " alarms need attention.";
            }
            return isEmpty() ? "Nothing is stored here yet." : "All is well.";
        }

        public boolean isEmpty() {
            return objects() == 0;
        }

        /** What the headline stands on. */
        public String checked() {
            String disks = Words.count(status.volumes().size(), "disk");
            String looked = status.targets().isEmpty()
                    ? disks + (status.volumes().size() == 1 ? " was" : " were") + " checked just now."
                    : disks + " just now, and " + Words.count(status.targets().size(), "target")
                            + " in the last 5 minutes, were checked.";
            return status.targets().isEmpty() ? looked : looked + " " + backups();
        }

        private String backups() {
            Optional<Instant> oldest = status.targets().stream().map(StatusAnswer.Target::lastBackup)
                    .filter(Objects::nonNull).min(Comparator.naturalOrder());
            boolean all = status.targets().stream().allMatch(target -> target.lastBackup() != null);
            return all && oldest.isPresent()
                    ? "Every target has a backup of " + Words.when(oldest.get()) + " or later."
                    : "Not every target has a backup yet. The next one: " + status.targets().stream()
                            .map(StatusAnswer.Target::nextBackup).min(Comparator.naturalOrder()).map(Words::when)
                            .orElse("an unknown time") + ".";
        }

        public long objects() {
            return status.accounts().stream().mapToLong(StatusAnswer.Account::objects).sum();
        }

        public long bytes() {
            return status.accounts().stream().mapToLong(StatusAnswer.Account::bytes).sum();
        }

        /** Each byte once: what is here and in a target too counts as here. */
        public Band band() {
            List<Part> parts = new ArrayList<>(List.of(new Part(null, status.bytesHere())));
            status.targets().forEach(target -> parts.add(new Part(target.target(), target.bytesOnlyThere())));
            return places().band(parts);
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

        /** Empty if there are so many buckets that the first page does not tell which are the largest. */
        public List<BucketsAnswer.Bucket> largest() {
            return buckets.next() != null
                    ? List.of()
                    : buckets.buckets().stream()
                            .sorted(Comparator.comparingLong(BucketsAnswer.Bucket::bytes).reversed())
                            .limit(LARGEST).toList();
        }

        /** Soonest first; paused ones last. */
        public List<PolicyAnswer> next() {
            return policies.stream().sorted(Comparator.comparing(PolicyAnswer::next,
                    Comparator.nullsLast(Comparator.naturalOrder()))).toList();
        }
    }
}
