package io.spillway.dashboard;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

import gg.jte.generated.precompiled.JteworkGenerated;
import io.micronaut.http.HttpRequest;
import io.micronaut.http.HttpResponse;
import io.micronaut.http.annotation.Controller;
import io.micronaut.http.annotation.Get;
import io.micronaut.http.annotation.Produces;
import io.micronaut.scheduling.TaskExecutors;
import io.micronaut.scheduling.annotation.ExecuteOn;
import io.spillway.admin.ActivityAnswer;
import io.spillway.admin.AdminClient.RefusedException;
import io.spillway.admin.AdminClient.UnreachableException;
import io.spillway.admin.BackgroundJobAnswer;
import io.spillway.admin.BackupAnswer;
import io.spillway.admin.PolicyAnswer;
import io.spillway.admin.RunAnswer;
import io.spillway.admin.StatusAnswer;
import io.spillway.admin.WorkState;
import io.spillway.admin.call.ClusterCalls;
import io.spillway.admin.call.JobCalls;
import io.spillway.admin.call.PolicyCalls;
import io.spillway.admin.call.TargetCalls;
import io.spillway.admin.call.TransferCalls;

import static io.spillway.admin.StatusAnswer.orZero;

/** Serves the page of running and scheduled background work. */
@Controller("/work")
@ExecuteOn(TaskExecutors.BLOCKING)
@Produces(Visit.HTML_MEDIA_TYPE)
public class WorkPage {
    private static final int MAX_FINISHED_SHOWN = 8;

    @Get
    HttpResponse<String> work(HttpRequest<?> request) throws UnreachableException, RefusedException {
        Visit visit = PageAccess.currentVisit(request);
        StatusAnswer status = visit.call(ClusterCalls.status());
        List<PolicyAnswer> policies = List.of(visit.call(PolicyCalls.list()));
        boolean moving = orZero(status.recalling())
                + status.targets().stream().mapToLong(target -> orZero(target.waiting())).sum() > 0;
        List<Moves> moves = new ArrayList<>();
        for (PolicyAnswer policy : policies) {
            RunAnswer last = policy.last();
            if (last != null && (moving || last.isOpen())) {
                RunAnswer run = visit.call(PolicyCalls.run(policy.policy(), last.run()));
                run.rules().stream().map(rule -> new Moves(policy.policy(), rule)).filter(Moves::isOpen)
                        .forEach(moves::add);
            }
        }
        Work work = new Work(status, policies, moves, List.of(visit.call(TargetCalls.backups())),
                selectVisibleActivities(List.of(visit.call(TransferCalls.activity()))),
                Stream.of(visit.call(JobCalls.list(Map.of()))).filter(WorkPage::isUnderWay).toList());
        return Visit.renderHtml(out -> JteworkGenerated.render(out, null, visit, work));
    }

    /** Policy runs and backups have their own tables, and upkeep never ends. */
    private static boolean isUnderWay(BackgroundJobAnswer job) {
        return Set.of(WorkState.PLANNING, WorkState.RUNNING, WorkState.CANCELLING).contains(job.state())
                && !Set.of("policy", "backup", "upkeep").contains(job.kind());
    }

    /** Returns the running transfers and the last few others. Finished backups have their own table. */
    private static List<ActivityAnswer> selectVisibleActivities(List<ActivityAnswer> all) {
        return Stream.concat(all.stream().filter(ActivityAnswer::running),
                all.stream().filter(one -> !one.running() && !one.kind().equals("backup")).limit(MAX_FINISHED_SHOWN))
                .toList();
    }

    /** How far the moves of a rule are, those of earlier runs included. */
    public record Moves(String policy, RunAnswer.Rule rule) {
        private static final Set<String> FINISHED_STATES = Set.of("committed", "released", "recalled");

        public long done() {
            return rule.states().entrySet().stream().filter(state -> FINISHED_STATES.contains(state.getKey()))
                    .mapToLong(Map.Entry::getValue).sum();
        }

        /** Returns the number of moves, excluding abandoned ones. */
        public long all() {
            return rule.states().entrySet().stream().filter(state -> !state.getKey().equals("abandoned"))
                    .mapToLong(Map.Entry::getValue).sum();
        }

        boolean isOpen() {
            return done() < all();
        }
    }

    /** The view model of running and scheduled work. */
    public record Work(StatusAnswer status, List<PolicyAnswer> policies, List<Moves> moves,
            List<BackupAnswer> backups, List<ActivityAnswer> transfers, List<BackgroundJobAnswer> jobs) {
        public boolean isTransferring() {
            return transfers.stream().anyMatch(ActivityAnswer::running);
        }

        public String headline() {
            long waiting = status.targets().stream().mapToLong(target -> orZero(target.waiting())).sum();
            if (waiting + orZero(status.recalling()) > 0) {
                List<String> parts = new ArrayList<>();
                if (waiting > 0) {
                    parts.add(Words.count(waiting, "object") + " being tiered");
                }
                if (orZero(status.recalling()) > 0) {
                    parts.add(Words.count(orZero(status.recalling()), "object") + " being recalled");
                }
                return Words.list(parts) + ".";
            }
            if (transfers.stream().anyMatch(one -> one.bytesLeft() != null && one.bytesLeft() > 0)) {
                return "Data is being transferred.";
            }
            if (!jobs.isEmpty()) {
                return Words.count(jobs.size(), "job") + (jobs.size() == 1 ? " is" : " are") + " under way.";
            }
            boolean running = policies.stream().map(PolicyAnswer::last).anyMatch(run -> run != null && run.isOpen())
                    || backups.stream().anyMatch(backup -> backup.state() == WorkState.RUNNING);
            return running ? "Nothing is moving; a run or a backup is under way." : "Nothing is running.";
        }

        /** Returns the target alarms that may block moves. */
        public List<StatusAnswer.Warning> obstacles() {
            return status.alarms().stream().filter(alarm -> alarm.subject().startsWith("target ")).toList();
        }
    }
}
