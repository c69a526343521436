package io.spillway.cluster.api.job;

import java.io.EOFException;
import java.net.ConnectException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;

import io.spillway.cluster.api.registry.StateStore;
import io.spillway.cluster.api.schedule.PeriodicTask;
import io.spillway.cluster.api.state.RowCodec;
import io.spillway.line.pace.Ticker;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** A job that counts to three. Each test makes something happen in the middle of a step. */
class JobRunnerTest implements JobContract, Ticker {
    private final StateStore texts = new StateStore.InMemoryStateStore();
    private final AtomicLong now = new AtomicLong();
    private final AtomicInteger ids = new AtomicInteger();
    private final Counters runner = new Counters();
    private volatile boolean leads = true;
    private volatile PeriodicTask.Work inStep = () -> {};

    private record Counter(String id, JobState state, int count,
            Optional<String> problem) implements StoredJob<Counter> {
        @Override
        public Instant begun() {
            return Instant.ofEpochSecond(Integer.parseInt(id));
        }

        @Override
        public Counter withState(JobState next, Optional<String> why) {
            return new Counter(id, next, count, why);
        }
    }

    private final class Counters extends JobRunner<Counter> {
        Counters() {
            super("counter", new RowCodec<>("", Counters::decode, Counters::encode), 3,
                    new Host(texts, () -> leads, InstantSource.system(), JobRunnerTest.this));
        }

        private static Counter decode(String id, String row) {
            String[] words = row.split(" ", 3);
            return new Counter(id, JobState.valueOf(words[0]), Integer.parseInt(words[1]),
                    Stream.of(words).skip(2).findAny());
        }

        private static String encode(Counter job) {
            return job.state + " " + job.count + job.problem.map(" "::concat).orElse("");
        }

        @Override
        protected boolean shouldRetry(JobRun<Counter> run, Exception failure) {
            return failure instanceof ConnectException;
        }

        @Override
        protected PeriodicTask.Work createStep(JobRun<Counter> run) {
            return () -> {
                inStep.run();
                run.checkpoint(job -> new Counter(job.id, job.count == 2 ? JobState.DONE : job.state, job.count + 1,
                        Optional.empty()));
            };
        }
    }

    @Override
    public long nanos() {
        return now.get();
    }

    @Override
    public void park(long nanos) {
        now.addAndGet(nanos);
    }

    @Override
    public JobRunner<?> runner() {
        return runner;
    }

    @Override
    public String create() throws Exception {
        return runner.add(new Counter("" + ids.incrementAndGet(), JobState.RUNNING, 0, Optional.empty()), 2).id();
    }

    @Override
    public boolean hasWorked() {
        return runner.list().stream().anyMatch(job -> job.count > 0);
    }

    /** Returns the job's row once nothing runs. */
    private String runWith(PeriodicTask.Work event) throws Exception {
        inStep = event;
        runner.start();
        String id = create();
        JobContract.await(() -> {
            synchronized (runner) {
                return runner.runs().isEmpty();
            }
        });
        runner.close();
        return texts.find(id).orElse("none");
    }

    @Test
    void aStepThatEndsAfterAPauseKeepsItsProgressAndThePause() throws Exception {
        assertThat(runWith(() -> runner.control("1", JobAction.PAUSE))).isEqualTo("PAUSED 1");
    }

    @Test
    void theLastStepDoesNotUndoACancellation() throws Exception {
        assertThat(runWith(() -> {
            if (runner.loadJob("1").count == 2) {
                runner.control("1", JobAction.CANCEL);
            }
        })).isEqualTo("CANCELLED 2");
    }

    @Test
    void aWaitForARunEndsWithTheRunOrItsTimeout() throws Exception {
        var mayStep = new CountDownLatch(1);
        inStep = mayStep::await;
        runner.start();
        String id = create();

        runner.awaitRun(id, Duration.ofMillis(10));
        assertThat(texts.find(id)).contains("RUNNING 0");

        mayStep.countDown();
        runner.awaitRun(id, Duration.ofMinutes(1));
        assertThat(texts.find(id)).contains("DONE 3");
    }

    @Test
    void aDeposedLeaderStoresNothing() throws Exception {
        assertThat(runWith(() -> leads = false)).isEqualTo("RUNNING 0");
    }

    @Test
    void aLeaderThatReturnsOverwritesNothingOfTheOneInBetween() throws Exception {
        assertThat(runWith(() -> texts.save("1", "CANCELLED 2"))).isEqualTo("CANCELLED 2");
        assertThat(runWith(() -> texts.delete("2"))).isEqualTo("none");
    }

    @Test
    void aJobIsBlockedOnlyWhileItsStepsFail() throws Exception {
        List<Boolean> blocked = new CopyOnWriteArrayList<>();
        runWith(() -> {
            blocked.add(runner.isBlocked("1"));
            if (blocked.size() == 1) {
                throw new ConnectException("away");
            }
        });
        assertThat(blocked).containsExactly(false, true, false, false);
    }

    @Test
    void anOutageOfAnHourIsShownAndRetriedWithBackoff() throws Exception {
        List<Optional<String>> shown = new CopyOnWriteArrayList<>();
        assertThat(runWith(() -> {
            if (since(0).toHours() == 0) {
                shown.add(runner.find("1").orElseThrow().problem());
                throw new ConnectException("away");
            }
        })).isEqualTo("DONE 3");
        assertThat(shown).hasSizeBetween(60, 90).last().isEqualTo(Optional.of("away"));
    }

    @Test
    void aFailureWithoutAMessageStillNamesItsCause() throws Exception {
        assertThat(runWith(() -> {
            throw new EOFException();
        })).isEqualTo("FAILED 0 java.io.EOFException");
        assertThat(runWith(() -> {
            throw new StackOverflowError();
        })).startsWith("FAILED 0 internal error").endsWith("StackOverflowError");
    }

    @Test
    void theHistoryAndTheOpenJobsAreBounded() throws Exception {
        create();
        for (int i = 0; i < 5; i++) {
            runner.control(create(), JobAction.CANCEL);
        }
        assertThat(runner.list()).map(Counter::id).containsExactly("6", "5", "4", "1");
        create();
        assertThatThrownBy(this::create).hasMessageContaining("2 counters are not finished");
    }

    @Test
    void anUnreadableRowStopsNoOtherJobAndStaysUntilItIsDeleted() throws Exception {
        texts.save("9", "garbage");

        assertThat(runWith(() -> {})).isEqualTo("DONE 3");
        assertThat(runner.list()).extracting(Counter::id).containsExactly("1");
        assertThat(runner.unreadable()).containsOnlyKeys("9");
        assertThatThrownBy(() -> runner.control("9", JobAction.RESUME)).hasMessageContaining("row 9 is damaged");
        assertThatThrownBy(() -> runner.add(new Counter("9", JobState.RUNNING, 0, Optional.empty()), 2))
                .isInstanceOf(JobRefusedException.class);
        assertThatThrownBy(() -> runner.deleteUnreadable("1")).isInstanceOf(JobRefusedException.class);

        runner.deleteUnreadable("9");
        assertThat(texts.list("")).containsOnlyKeys("1");
    }

    @Test
    void anUnreadableOrderCountsAsAPause() throws Exception {
        texts.save("job/repair", "garbage");

        assertThat(RecurringJobSettings.of(texts, "repair").isPaused()).isTrue();
    }
}
