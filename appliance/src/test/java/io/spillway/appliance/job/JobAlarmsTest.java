package io.spillway.appliance.job;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

import io.spillway.appliance.tier.SetClock;
import io.spillway.cluster.api.alarm.AlarmBook;
import io.spillway.cluster.api.job.JobAction;
import io.spillway.cluster.api.job.JobRunner;
import io.spillway.cluster.api.job.JobState;
import io.spillway.cluster.api.job.RecurringJobs;
import io.spillway.cluster.api.name.NamespaceName;
import io.spillway.cluster.api.registry.StateStore;
import io.spillway.line.pace.Throttle;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class JobAlarmsTest implements JobSource {
    private final SetClock clock = new SetClock(Instant.parse("2026-12-24T18:00:00Z"));
    private final AlarmBook book = new AlarmBook(clock);
    private List<String> kinds = List.of("rollback");
    private JobAlarms alarms = new JobAlarms(List.of(this), book, clock);
    private final StateStore rows = new StateStore.InMemoryStateStore();
    private final RecurringJobs runner = new RecurringJobs("upkeep", new JobRunner.Host(rows, () -> true, clock)) {
        @Override
        protected List<String> jobIds() {
            return List.of("repair");
        }

        @Override
        protected Duration interval(String id) {
            return Duration.ofDays(1);
        }

        @Override
        protected void runPass(String id, Throttle throttle) {}
    };
    private List<JobView> jobs = List.of();
    private boolean listingReadsEveryRow;

    @Override
    public List<String> kinds() {
        return kinds;
    }

    @Override
    public List<JobView> list(NamespaceName namespace) {
        if (listingReadsEveryRow) {
            runner.unreadable().values().forEach(error -> {
                throw error;
            });
        }
        return jobs;
    }

    @Override
    public List<JobView> listUnreadableJobs() {
        return JobView.forUnreadableRows(runner, "upkeep");
    }

    private JobView job(String id, JobState state) {
        return new JobView(id, "rollback", "photos", state).withStartTime(clock.instant())
                .withProblem(Optional.of("the cause"));
    }

    private List<String> alarmsAfter(Duration time, JobView... listed) {
        clock.now = clock.now.plus(time);
        jobs = List.of(listed);
        alarms.check(List.of(NamespaceName.DEFAULT));
        return book.activeAlarms().stream().map(alarm -> alarm.subject() + ": " + alarm.message()).toList();
    }

    @Test
    void aLastingFaultRaisesAnAlarmButAnOrdinaryWaitDoesNot() {
        JobView blocked = job("1", JobState.RUNNING).blockedIf(true);
        JobView queued = job("2", JobState.RUNNING);
        assertThat(alarmsAfter(Duration.ZERO, queued, blocked)).isEmpty();
        assertThat(alarmsAfter(Duration.ofMinutes(1), queued, blocked))
                .containsExactly("job 1: rollback (photos) is blocked: the cause. See: spillway job show 1");
        assertThat(alarmsAfter(Duration.ZERO, queued)).isEmpty();
    }

    @Test
    void aFailureStandsUntilTheJobIsRepeatedOrDaysHavePassed() {
        JobView failed = job("1", JobState.FAILED);
        assertThat(alarmsAfter(Duration.ofDays(1), failed)).singleElement().asString().contains("has failed");
        assertThat(alarmsAfter(Duration.ZERO, job("2", JobState.RUNNING), failed)).isEmpty();

        JobView again = job("2", JobState.FAILED);
        assertThat(alarmsAfter(Duration.ZERO, again, failed)).hasSize(1);
        assertThat(alarmsAfter(Duration.ofDays(3), again, failed)).isEmpty();
    }

    @Test
    void aFailedRecoveryTestRaisesNoSecondAlarm() {
        kinds = List.of(RecoveryTestSource.KIND);
        alarms = new JobAlarms(List.of(this), book, clock);

        assertThat(alarmsAfter(Duration.ZERO, job("1", JobState.FAILED))).isEmpty();
    }

    @Test
    void anUnreadableRowRaisesAnAlarmUntilItIsCancelled() throws Exception {
        rows.save("job/repair", "garbage");
        assertThat(alarmsAfter(Duration.ZERO)).singleElement().asString().contains("row job/repair is damaged",
                "spillway job cancel unreadable:job:repair");
        assertThat(alarmsAfter(Duration.ofDays(30))).hasSize(1);

        listUnreadableJobs().getFirst().perform(JobAction.CANCEL);

        assertThat(rows.list("")).isEmpty();
        assertThat(alarmsAfter(Duration.ZERO)).isEmpty();
    }

    @Test
    void aRowThatFailsASourcesListingIsShownAsAFailedJob() throws Exception {
        rows.save("job/repair", "garbage");
        listingReadsEveryRow = true;

        assertThat(alarmsAfter(Duration.ZERO)).isNotEmpty();
        assertThat(listOrFailure(NamespaceName.DEFAULT)).extracting(JobView::id)
                .containsExactly("unreadable:job:repair");
        assertThat(listOrFailure(new NamespaceName("other"))).extracting(JobView::id)
                .containsExactly("unreadable:rollback");
    }
}
