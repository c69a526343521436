package io.spillway.cluster.api.job;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.function.BooleanSupplier;

import io.spillway.line.pace.Ticker;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

/** What every kind of job guarantees. A runner that is closed and started again knows only the rows, as a new leader does. */
public interface JobContract {
    JobRunner<?> runner();

    /** Creates a job and returns its ID. */
    String create() throws Exception;

    /** Whether the job has had its effect. */
    boolean hasWorked() throws Exception;

    /** Whether its jobs never end. Such a job can be paused, but not cancelled. */
    private boolean recurs() {
        return runner() instanceof RecurringJobs;
    }

    /** The deadline only guards against a hang. */
    static void await(BooleanSupplier condition) {
        long end = System.nanoTime() + Duration.ofMinutes(3).toNanos();
        Ticker.SYSTEM.await(() -> condition.getAsBoolean() ? 0 : end - System.nanoTime());
        assertThat(condition.getAsBoolean()).isTrue();
    }

    private JobState state(String id) {
        return runner().find(id).orElseThrow().state();
    }

    /** Lets a new leader work until the job rests. */
    private JobState underNewLeader(String id) {
        runner().start();
        runner().schedule();
        await(() -> !state(id).isActive());
        runner().close();
        return state(id);
    }

    /** A running job whose leader has stopped. */
    private String orphan() throws Exception {
        runner().close();
        String id = create();
        if (state(id) == JobState.PLANNING) {
            assertThat(underNewLeader(id)).isEqualTo(JobState.READY);
            runner().control(id, JobAction.RESUME);
        }
        assertThat(state(id)).isEqualTo(JobState.RUNNING);
        return id;
    }

    @Test
    default void aPauseOutlastsItsLeaderAndTheNextLeaderFinishesTheJob() throws Exception {
        String id = orphan();
        runner().control(id, JobAction.PAUSE);
        assertThat(underNewLeader(id)).isEqualTo(JobState.PAUSED);
        assertThat(hasWorked()).isFalse();

        runner().control(id, JobAction.RESUME);
        if (runner() instanceof RecurringJobs recurring) {
            recurring.start();
            recurring.wake(id);
            await(() -> assertDoesNotThrow(this::hasWorked));
            recurring.close();
        } else {
            assertThat(underNewLeader(id)).isEqualTo(JobState.DONE);
        }
        assertThat(runner().find(id).orElseThrow().problem()).isEmpty();
        assertThat(hasWorked()).isTrue();
        afterItsWork(id);
    }

    /** Checks what a cancellation does once the job has worked. */
    default void afterItsWork(String id) throws Exception {
        assertThatThrownBy(() -> runner().control(id, JobAction.CANCEL))
                .hasMessageEndingWith("cannot be cancelled: it is " + (recurs() ? "running" : "done"));
    }

    @Test
    default void aCancelledJobOrPlanDoesNothingAndIsRemembered() throws Exception {
        runner().close();
        for (Callable<String> job : List.<Callable<String>>of(this::create, this::orphan)) {
            String id = job.call();
            if (recurs()) {
                assertThatThrownBy(() -> runner().control(id, JobAction.CANCEL))
                        .isInstanceOf(JobRefusedException.class);
                continue;
            }
            runner().control(id, JobAction.CANCEL);
            assertThat(underNewLeader(id)).isEqualTo(JobState.CANCELLED);
            assertThatThrownBy(() -> runner().control(id, JobAction.RESUME)).hasMessageEndingWith("it is cancelled");
        }
        assertThat(hasWorked()).isFalse();
    }
}
