package io.spillway.cluster.directory.raft;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

import org.jspecify.annotations.Nullable;

/**
 * Shares one request among concurrent callers. Each caller gets the response to a request sent after its call, never to
 * one that was already in flight.
 */
public final class JointQuestion<T> {
    /** The longest that a request waits for the response to the previous one. */
    private static final long LONGEST_MILLIS = 1000;
    /**
     * A follower's read waits for the commit index, which the leader sends in a heartbeat after each read. That heartbeat carries none while an
     * entry is unacknowledged, and the next regular one is 300 ms away. Asking again triggers another.
     */
    private static final Duration REPEAT_AFTER = Duration.ofMillis(10);

    private final Duration repeatAfter;
    private final Duration maxWait;

    private final Supplier<CompletableFuture<T>> question;
    private CompletableFuture<T> sent = CompletableFuture.failedFuture(new IllegalStateException("nothing was asked"));
    private @Nullable CompletableFuture<T> next;

    JointQuestion(Supplier<CompletableFuture<T>> question) {
        this(question, REPEAT_AFTER);
    }

    /** @param repeatAfter the delay before an unanswered request is resent; never if it is a second or more */
    public JointQuestion(Supplier<CompletableFuture<T>> question, Duration repeatAfter) {
        this(question, repeatAfter, Duration.ofMillis(LONGEST_MILLIS));
    }

    /** @param maxWait how long a request waits for the response to the previous one */
    JointQuestion(Supplier<CompletableFuture<T>> question, Duration repeatAfter, Duration maxWait) {
        this.repeatAfter = repeatAfter;
        this.maxWait = maxWait;
        this.question = question;
    }

    public CompletableFuture<T> ask() {
        CompletableFuture<T> answer;
        CompletableFuture<T> before;
        synchronized (this) {
            if (next != null) {
                return next;
            }
            answer = new CompletableFuture<>();
            next = answer;
            before = sent;
        }
        if (before.isDone()) {
            send(answer);
        } else {
            // The response may arrive on the applier thread, which must not wait for another one. The previous request
            // may never complete if its node has died.
            var _ = before.copy().orTimeout(maxWait.toMillis(), TimeUnit.MILLISECONDS)
                    .whenCompleteAsync((_, _) -> send(answer), Thread::startVirtualThread);
        }
        return answer;
    }

    private void send(CompletableFuture<T> answer) {
        synchronized (this) {
            sent = answer;
            next = null;
        }
        attempt(answer, repeatAfter.toMillis());
    }

    /** Repeats with exponential backoff. Every attempt is sent after the callers asked, so the first answer to any of them is valid. */
    private void attempt(CompletableFuture<T> answer, long repeatMillis) {
        var _ = question.get().whenComplete((found, problem) -> {
            if (problem == null) {
                answer.complete(found);
            } else {
                answer.completeExceptionally(problem);
            }
        });
        if (!answer.isDone() && repeatMillis < LONGEST_MILLIS) {
            var _ = answer.copy().orTimeout(repeatMillis, TimeUnit.MILLISECONDS).whenComplete((_, _) -> {
                if (!answer.isDone()) {
                    Thread.startVirtualThread(() -> attempt(answer, 2 * repeatMillis));
                }
            });
        }
    }
}
