package io.spillway.cloud.api.probe;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.spillway.cloud.api.CloudException;
import io.spillway.cloud.api.CloudKey;
import io.spillway.cloud.api.CloudReader.CloudContent;
import io.spillway.cloud.api.CloudReader.ReadRange;
import io.spillway.cloud.api.CloudRef;
import io.spillway.cloud.api.CloudStore.PutCondition;
import io.spillway.cloud.api.CloudStore.TargetFinding;
import io.spillway.cloud.api.Listing;
import io.spillway.cloud.api.Listing.ListCursor;
import io.spillway.cloud.api.StoredObject;
import io.spillway.cloud.api.TargetCapabilities;
import io.spillway.cloud.api.owner.TargetOwnership;
import io.spillway.cloud.api.probe.ProbeStep.Action;
import io.spillway.cloud.api.probe.ProbeStep.Outcome;
import io.spillway.cloud.api.timeout.TimeLimitedCloudStore;

/** One run of a probe. Wrong responses are thrown as {@link CloudException}, so that one place chooses the remedy. */
final class ProbeRun {
    private static final int RANGE_OFFSET = 1000;
    private static final int RANGE_BYTES = 2000;
    private static final int PAGE_SIZE = 10;
    private static final String READ_ONLY_REASON = "this site only reads the target";

    private final TimeLimitedCloudStore store;
    private final LongSupplier nanos;
    private final CloudKey key;
    private final Consumer<ProbeStep> listener;
    private final List<ProbeStep> steps = new ArrayList<>();

    ProbeRun(TimeLimitedCloudStore store, LongSupplier nanos, CloudKey key, Consumer<ProbeStep> listener) {
        this.listener = listener;
        this.store = store;
        this.nanos = nanos;
        this.key = key;
    }

    /** A call to the target. */
    interface Attempt<T> {
        T call() throws CloudException;
    }

    ProbeReport run() {
        return run(can -> runObjectSteps(new ProbeObject(store, key, can.versions()), can));
    }

    /** Probes by reading the owner marker, and writes nothing. */
    ProbeReport runReadOnly() {
        return run(_ -> {
            skip(Action.PUT, READ_ONLY_REASON);
            Optional<StoredObject> mark = step(Action.STAT, () -> store.stat(CloudRef.newest(TargetOwnership.MARKER)),
                    found -> found.length() + " bytes, the mark of the target's owner");
            if (mark.isPresent()) {
                step(Action.READ, () -> read(mark.get(), 0, (int) mark.get().length()),
                        read -> read.position() + " bytes of it");
                step(Action.LIST, () -> checkListed(mark.get()), _ -> "listed by its exact name");
                List.of(Action.UPLOADS, Action.CONDITION, Action.DELETE).forEach(writing -> skip(writing,
                        READ_ONLY_REASON));
            }
            return Optional.empty();
        });
    }

    private ProbeReport run(Function<TargetCapabilities, Optional<String>> trial) {
        Optional<List<TargetFinding>> findings = step(Action.INSPECT, store::inspect, ProbeRun::summarizeFindings);
        Optional<TargetCapabilities> can = findings.isEmpty()
                ? Optional.empty()
                : step(Action.CAPABILITIES, store::capabilities,
                        answered -> "answered " + Ability.of(answered).size() + " abilities");
        Optional<String> left = Optional.empty();
        if (findings.isPresent() && can.isPresent()) {
            left = trial.apply(can.get());
        }
        skipTheRest();
        return new ProbeReport(store.identity(), can, findings.orElse(List.of()), steps, left);
    }

    private static String summarizeFindings(List<TargetFinding> findings) {
        return findings.isEmpty() ? "found nothing" : "found " + findings.size() + " to look at";
    }

    private Optional<String> runObjectSteps(ProbeObject object, TargetCapabilities can) {
        Optional<StoredObject> put = step(Action.PUT, () -> object.put(PutCondition.ALWAYS),
                stored -> stored.length() + " bytes as \"" + stored.key() + "\", with its digest");
        if (put.isPresent()) {
            runReadSteps(object, put.get());
            if (can.supports(PutCondition.Kind.IF_ABSENT)) {
                step(Action.CONDITION, () -> checkIfAbsentEnforced(object), _ -> "refused, since there is an object");
            } else {
                skip(Action.CONDITION, "the target does not support conditional writes");
            }
            step(Action.DELETE, () -> checkDelete(object, put.get()), gone -> "removed \"" + gone + "\"");
        }
        return object.cleanUp();
    }

    private void runReadSteps(ProbeObject object, StoredObject stored) {
        step(Action.STAT, () -> checkStat(stored), same -> same.length() + " bytes, with the same digest");
        step(Action.READ, () -> checkRangeRead(object, stored),
                length -> length + " bytes from the middle, as they were put");
        step(Action.LIST, () -> checkListed(stored), _ -> "listed by its exact name");
        step(Action.UPLOADS, () -> store.uploads(key.value(), ListCursor.START, PAGE_SIZE),
                uploads -> uploads.uploads().size() + " of the probe");
    }

    private StoredObject checkStat(StoredObject stored) throws CloudException {
        StoredObject found = store.stat(stored.ref().ref());
        if (!found.provesSameAs(stored)) {
            throw new CloudException.Corrupt(
                    "the target answers something else for \"" + key + "\" than when it was put: "
                            + differences(stored, found));
        }
        return found;
    }

    private static String differences(StoredObject put, StoredObject found) {
        return Stream.of(difference("version", put.version().orElse("none"), found.version().orElse("none")),
                difference("entity tag", put.etag(), found.etag()),
                difference("length", Long.toString(put.length()), Long.toString(found.length())),
                difference("digest", digest(put), digest(found))).filter(text -> !text.isEmpty())
                .collect(Collectors.joining(", "));
    }

    private static String difference(String what, String put, String found) {
        return put.equals(found) ? "" : what + " " + found + " instead of " + put;
    }

    private static String digest(StoredObject object) {
        return object.evidence().map(digest -> digest.algorithm() + " " + digest.hex()).orElse("none");
    }

    private ByteBuffer read(StoredObject stored, int from, int length) throws CloudException {
        ByteBuffer read = ByteBuffer.allocate(length);
        try (CloudContent content = store.open(stored.ref().ref(), ReadRange.of(from, length))) {
            while (read.hasRemaining() && content.read(read) >= 0) {
                // The loop condition does the reading.
            }
        }
        return read;
    }

    @SuppressWarnings("ByteBufferBackingArray") // read() allocates the buffer
    private int checkRangeRead(ProbeObject object, StoredObject stored) throws CloudException {
        ByteBuffer read = read(stored, RANGE_OFFSET, RANGE_BYTES);
        if (read.hasRemaining() || !Arrays.equals(read.array(), object.bytes(RANGE_OFFSET, RANGE_BYTES))) {
            throw new CloudException.Corrupt("of " + RANGE_BYTES + " bytes at " + RANGE_OFFSET + " of \"" + key
                    + "\" came "
                    + read.position() + ", or others than were put");
        }
        return RANGE_BYTES;
    }

    private StoredObject checkListed(StoredObject stored) throws CloudException {
        boolean listed = store.list(stored.key().value(), ListCursor.START, PAGE_SIZE).items().stream()
                .anyMatch(item -> item instanceof Listing.Stored one
                        && one.ref().equals(stored.ref()) && one.length() == stored.length());
        if (!listed) {
            throw new CloudException.Corrupt("the listing does not show \"" + stored.key() + "\", which is there");
        }
        return stored;
    }

    /** Some services accept a condition without enforcing it. */
    private CloudKey checkIfAbsentEnforced(ProbeObject object) throws CloudException {
        try {
            object.put(PutCondition.IF_ABSENT);
        } catch (CloudException.PreconditionFailed _) {
            return key;
        }
        throw new CloudException.Refused("putting \"" + key + "\" if absent",
                "the target overwrote an existing object, although it claims to support conditional writes");
    }

    private CloudKey checkDelete(ProbeObject object, StoredObject stored) throws CloudException {
        object.remove();
        try {
            store.stat(stored.ref().ref());
        } catch (CloudException.NotFound _) {
            return key;
        }
        throw new CloudException.Corrupt("the target answered that it had removed \"" + key + "\", which still exists");
    }

    <T> Optional<T> step(Action action, Attempt<T> attempt, Function<T, String> words) {
        if (store.hasHungCall()) {
            skip(action, "the target did not answer before");
            return Optional.empty();
        }
        long begun = nanos.getAsLong();
        Optional<T> result = Optional.empty();
        Outcome outcome;
        try {
            T answered = attempt.call();
            outcome = new ProbeStep.Done(words.apply(answered));
            result = Optional.of(answered);
        } catch (CloudException e) {
            outcome = new ProbeStep.Failed(e.getMessage(), Remedy.of(action, e, hasAnyStepSucceeded()));
        }
        recordStep(new ProbeStep(action, outcome, Duration.ofNanos(nanos.getAsLong() - begun)));
        return result;
    }

    private void recordStep(ProbeStep step) {
        steps.add(step);
        listener.accept(step);
    }

    private boolean hasAnyStepSucceeded() {
        return steps.stream().anyMatch(step -> step.outcome() instanceof ProbeStep.Done);
    }

    List<ProbeStep> steps() {
        return steps;
    }

    void skip(Action action, String reason) {
        recordStep(new ProbeStep(action, new ProbeStep.Skipped(reason), Duration.ZERO));
    }

    private void skipTheRest() {
        for (Action action : Action.of(TargetProbe.Depth.BASIC)) {
            if (steps.stream().noneMatch(step -> step.action() == action)) {
                skip(action, "a step before it failed");
            }
        }
    }

    /** What an operator can do about a failed step. */
    private static final class Remedy {
        private static final String PERMISSIONS_HINT = "(docs/reference/targets.md lists what is needed)";

        private Remedy() {}

        /** @param authenticated whether an earlier step succeeded, which shows that the credentials are valid */
        static String of(Action action, CloudException fault, boolean authenticated) {
            return switch (fault) {
                case CloudException.AccessDenied _ -> authenticated
                        ? "the credentials are valid, but lack the permission to " + action.words()
                                + ": allow that under its prefix "
                                + PERMISSIONS_HINT
                        : "the target denies access: correct its credentials, or allow them to use it "
                                + PERMISSIONS_HINT;
                case CloudException.Refused _ when action == Action.CONDITION ->
                    "two appliances could come to own such a target: use a service that enforces conditional writes";
                case CloudException.Refused _ -> "create the bucket or folder, or correct the target's settings";
                case CloudException.Unavailable away -> "see that the target can be reached from here (address, proxy,"
                        + " mount), and try again in " + away.retryAfter().toSeconds() + " s";
                case CloudException.OutcomeUnknown _ ->
                    "see why no answer comes (network, proxy, time-outs), and try again";
                case CloudException.PreconditionFailed _ ->
                    "another program writes under the target's prefix: give every cluster a prefix of its own";
                case CloudException.NotFound _ -> "do not use the target: what was put is not there; see whether"
                        + " something else removes objects under its prefix";
                case CloudException.Corrupt _ -> "do not use the target: it does not answer what it was given; see"
                        + " whether a proxy in between changes bytes";
            };
        }
    }
}
