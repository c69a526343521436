package io.spillway.cluster.directory.raft;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

import org.jspecify.annotations.Nullable;

/**
 * One question for all who want to know the same at once. Each gets the answer to a question that was sent after they asked, never to
 * one that was already on its way.
 */
public final class JointQuestion<T> {
    /** For which the next question waits for the answer to the one before. */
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

    /** @param repeatAfter when an open question is sent again; never if it is a second or more */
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
            // The thread that brings an answer may be the one that applies entries, which must not wait for another answer.
            // The one before may never be answered, if the node that it went to has died.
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
