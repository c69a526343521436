package io.spillway.functions.trigger;

import java.time.Duration;
import java.util.List;
import java.util.Optional;

import io.spillway.cluster.api.change.ChangeFollower.Verdict;
import io.spillway.cluster.api.object.ObjectRef;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.transition.Candidates;
import io.spillway.functions.api.Deployment;
import io.spillway.functions.api.Outcome.Status;
import io.spillway.functions.api.Trigger;
import io.spillway.functions.trigger.Dispatcher.Result;
import io.spillway.line.pace.Backoff;

/** Delivers events to the current version of one function, and decides between retry and dead letter. */
final class Delivery {
    /** The longest chain of functions that trigger each other. */
    static final int MAX_DEPTH = 8;
    static final Duration DEFERRAL = Duration.ofSeconds(1);

    private final Dispatcher dispatcher;
    private final TriggerSite site;
    private final Candidates objects;
    private final DeadLetters deadLetters;
    private final long term;
    private volatile Deployment function;
    private volatile List<Trigger> activeTriggers = List.of();

    Delivery(Deployment function, Dispatcher dispatcher, TriggerSite site, Candidates objects,
            DeadLetters deadLetters) {
        this.function = function;
        this.dispatcher = dispatcher;
        this.site = site;
        this.objects = objects;
        this.deadLetters = deadLetters;
        term = site.term();
    }

    Deployment function() {
        return function;
    }

    List<Trigger> triggers() {
        return activeTriggers;
    }

    void setVersion(Deployment version, List<Trigger> declared) {
        function = version;
        activeTriggers = declared;
    }

    /** @param failures the number of failed attempts for this event */
    Verdict attempt(FunctionEvent event, int failures) throws InterruptedException {
        try {
            if (event.depth() >= MAX_DEPTH) {
                deadLetters.add(event, 0,
                        "a chain of " + MAX_DEPTH + " functions led to this event, which suggests a cycle;"
                                + " narrow their triggers by prefix or filter");
                return Verdict.DEAD;
            }
            Result result = invoke(event);
            if (result.status() == Status.SUCCEEDED || result.status() == Status.DEFERRED) {
                return result.status() == Status.SUCCEEDED ? Verdict.DONE : Verdict.DEFERRED;
            }
            if (result.status() == Status.FAILED && failures < function.retries()) {
                return Verdict.RETRY;
            }
            deadLetters.add(event, failures + 1, result.reason());
            return Verdict.DEAD;
        } catch (ObjectStoreException _) {
            // The store raises its own alarms.
            return Verdict.DEFERRED;
        }
    }

    /** Blocks through all retries, and returns whether the function succeeded. */
    boolean deliver(FunctionEvent event) throws InterruptedException {
        int failures = 0;
        while (true) {
            Verdict verdict = attempt(event, failures);
            if (verdict == Verdict.DONE || verdict == Verdict.DEAD) {
                return verdict == Verdict.DONE;
            }
            Thread.sleep(verdict == Verdict.RETRY ? Backoff.STANDARD.after(++failures) : DEFERRAL);
        }
    }

    /** Runs the dead letters that an operator retries, until it is interrupted. */
    void redeliver() throws ObjectStoreException, InterruptedException {
        while (true) {
            for (DeadLetters.Letter letter : deadLetters.awaitRetries()) {
                if (deadLetters.contains(letter)) {
                    Result result = invoke(letter.event());
                    if (result.status() == Status.DEFERRED) {
                        Thread.sleep(DEFERRAL);
                    } else {
                        deadLetters.recordRetry(letter, result);
                    }
                }
            }
        }
    }

    private Result invoke(FunctionEvent event) throws ObjectStoreException, InterruptedException {
        if (site.peers().ledGroups().isEmpty() || site.term() != term) {
            return new Result(Status.DEFERRED, "the leader has changed");
        }
        Result result = dispatcher.invoke(function, event);
        if (Thread.interrupted()) {
            throw new InterruptedException();
        }
        return result.status() == Status.FAILED && isSuperseded(event) ? new Result(Status.SUCCEEDED, "") : result;
    }

    /** No retry can read a version that was overwritten or deleted, and that change has its own event. */
    private boolean isSuperseded(FunctionEvent event) throws ObjectStoreException {
        return event.object().isPresent() && !event.removes() && version(event).isEmpty();
    }

    /** The event's object as it is now; empty if it is gone. */
    Optional<Candidates.Candidate> version(FunctionEvent event) throws ObjectStoreException {
        ObjectRef object = event.object().orElseThrow();
        Optional<TriggerSite.Bucket> bucket = site.bucket(object.container());
        return bucket.isEmpty()
                ? Optional.empty()
                : objects.findVersion(bucket.get().ref(), object.key(), object.version().orElseThrow());
    }
}
