package io.spillway.cluster.directory.raft;

import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

@Timeout(300)
class JointQuestionTest {
    private static final Duration NEVER = Duration.ofHours(1);

    private final BlockingQueue<Sent> sent = new LinkedBlockingQueue<>();
    private final CoalescedRead<String> question = new CoalescedRead<>(this::send, NEVER, NEVER);

    private CompletableFuture<String> send() {
        Sent one = new Sent(new CompletableFuture<>(), Thread.currentThread());
        sent.add(one);
        return one.answer();
    }

    private record Sent(CompletableFuture<String> answer, Thread by) {}

    @Test
    void whoAsksWhileAQuestionIsOnItsWayWaitsForTheNextOne() throws Exception {
        CompletableFuture<String> first = question.read();
        CompletableFuture<String> second = question.read();
        CompletableFuture<String> third = question.read();
        Sent old = sent.take();
        assertThat(sent).isEmpty();

        old.answer().complete("old");

        assertThat(first).isCompletedWithValue("old");
        assertThat(second).isNotDone();
        sent.take().answer().complete("new");
        assertThat(second.get()).isEqualTo("new");
        assertThat(third.get()).isEqualTo("new");
        assertThat(sent).as("one for both").isEmpty();
    }

    @Test
    void aQuestionThatIsNeverAnsweredHoldsUpNoOtherForLong() throws Exception {
        var bounded = new CoalescedRead<>(this::send, NEVER);
        CompletableFuture<String> lost = bounded.read();
        CompletableFuture<String> second = bounded.read();

        Sent _ = sent.take();
        sent.take().answer().complete("here");

        assertThat(second.get()).isEqualTo("here");
        assertThat(lost).isNotDone();
    }

    @Test
    void whoBringsAnAnswerSendsNoQuestion() throws Exception {
        CompletableFuture<String> _ = question.read();
        CompletableFuture<String> _ = question.read();

        sent.take().answer().complete("old");

        assertThat(sent.take().by()).isNotEqualTo(Thread.currentThread());
    }

    @Test
    void aFailureIsForThoseWhoAskedOnly() throws Exception {
        CompletableFuture<String> first = question.read();
        CompletableFuture<String> second = question.read();

        sent.take().answer().completeExceptionally(new IllegalStateException("gone"));
        sent.take().answer().complete("here");

        assertThatThrownBy(first::get).isInstanceOf(ExecutionException.class).hasMessageContaining("gone");
        assertThat(second.get()).isEqualTo("here");
        CompletableFuture<String> later = question.read();
        assertThat(sent.poll(2, TimeUnit.MINUTES)).isNotNull();
        assertThat(later).isNotDone();
    }

    @Test
    void anOpenQuestionIsRepeatedAndTheFirstAnswerCounts() throws Exception {
        CompletableFuture<String> answer = new CoalescedRead<>(this::send).read();
        Sent _ = sent.take();
        sent.take().answer().complete("repeated");

        assertThat(answer.get()).isEqualTo("repeated");
    }
}
