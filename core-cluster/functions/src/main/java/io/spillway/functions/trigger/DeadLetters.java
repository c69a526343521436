package io.spillway.functions.trigger;

import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;

import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.registry.StateStore;
import io.spillway.cluster.api.state.RowCodec;
import io.spillway.cluster.api.state.RowLayout;
import io.spillway.cluster.api.state.TypedTable;
import io.spillway.functions.api.FunctionException;
import io.spillway.functions.api.FunctionId;
import io.spillway.functions.api.Outcome;

/** The events that one function could not process. They are stored in the cluster's metadata. */
public final class DeadLetters {
    private static final RowCodec<Letter> ROWS = RowLayout.DEAD_LETTER.of((_, text) -> Json.read(text, Letter.class),
            Json::write);
    /** Further failures share one entry, so that a broken function cannot fill the metadata. */
    static final int MAX_LETTERS = 1000;
    private static final int MAX_REASON = 500;
    private static final String MISSED = "Missed";
    private static final String OVERFLOW = "overflow";

    private final TypedTable<Letter> rows;
    private final Set<String> ids = ConcurrentHashMap.newKeySet();
    /** Starts with a permit, to resume the retries of the previous leader. */
    private final Semaphore requested = new Semaphore(1);

    /** @param retrying an operator has asked for another attempt, which has not ended */
    public record Letter(String id, FunctionEvent event, int attempts, String reason, boolean retrying) {
        /** False for an entry that only reports missed events. */
        public boolean retryable() {
            return !event.name().equals(MISSED);
        }
    }

    DeadLetters(StateStore stateStore, FunctionId function) {
        rows = ROWS.under(function + "/").in(stateStore);
        reload();
    }

    /** The leaders of other groups add letters too. */
    synchronized void reload() {
        Set<String> stored = Set.copyOf(rows.ids());
        ids.retainAll(stored);
        ids.addAll(stored);
    }

    public int count() {
        return ids.size();
    }

    /** Returns the dead letters, oldest event first. */
    public List<Letter> list() {
        return rows.all().values().stream()
                .sorted(Comparator.comparingLong(letter -> letter.event.epochMillis())).toList();
    }

    /** The id follows from the event, so an event that is delivered twice is listed once. */
    synchronized void add(FunctionEvent event, int attempts, String reason) throws ObjectStoreException {
        String id = HexFormat.of().toHexDigits(
                UUID.nameUUIDFromBytes(Json.write(event).getBytes(StandardCharsets.UTF_8)).getMostSignificantBits());
        if (ids.size() < MAX_LETTERS || ids.contains(id)) {
            store(new Letter(id, event, attempts, truncate(reason), false));
        } else if (!ids.contains(OVERFLOW)) {
            store(new Letter(OVERFLOW, FunctionEvent.of(MISSED, Instant.ofEpochMilli(event.epochMillis()), ""), 0,
                    "the list was full, so later failures are not listed; fix the function, then run: spillway"
                            + " function batch",
                    false));
        }
    }

    void recordMissedEvents(ContainerName bucket, Instant now, String cause) throws ObjectStoreException {
        add(FunctionEvent.of(MISSED, now, bucket.value()), 0, "events were missed because " + cause
                + "; to process the bucket's objects, run: spillway function batch");
    }

    /** Queues one letter, or all, for one more attempt with the current version. Returns how many. */
    public synchronized int retry(Optional<String> id) throws ObjectStoreException, FunctionException {
        List<Letter> letters = select(id).stream().filter(Letter::retryable).toList();
        if (id.isPresent() && letters.isEmpty()) {
            throw new FunctionException(
                    "this entry reports missed events and cannot be retried; run a batch, then drop it");
        }
        requested.release();
        for (Letter letter : letters) {
            store(new Letter(letter.id, letter.event, letter.attempts, letter.reason, true));
        }
        return letters.size();
    }

    /** Deletes one letter, or all. Returns how many. */
    public synchronized int drop(Optional<String> id) throws ObjectStoreException, FunctionException {
        List<Letter> letters = select(id);
        for (Letter letter : letters) {
            remove(letter.id);
        }
        return letters.size();
    }

    synchronized void clear() throws ObjectStoreException {
        for (Letter letter : list()) {
            remove(letter.id);
        }
    }

    private List<Letter> select(Optional<String> id) throws FunctionException {
        return id.isEmpty()
                ? list()
                : List.of(rows.find(id.get()).orElseThrow(() -> new FunctionException(
                        "there is no dead letter " + id.get() + "; spillway function dead-letters lists them")));
    }

    /** Blocks until retries may be queued, and returns them. */
    List<Letter> awaitRetries() throws InterruptedException {
        requested.acquire();
        synchronized (this) {
            requested.drainPermits();
            List<Letter> queued = list().stream().filter(Letter::retrying).toList();
            requested.release(queued.isEmpty() ? 0 : 1);
            return queued;
        }
    }

    boolean contains(Letter letter) {
        return ids.contains(letter.id);
    }

    synchronized void recordRetry(Letter letter, Dispatcher.Result result) throws ObjectStoreException {
        if (result.status() == Outcome.Status.SUCCEEDED) {
            remove(letter.id);
        } else if (contains(letter)) {
            store(new Letter(letter.id, letter.event, letter.attempts + 1, truncate(result.reason()), false));
        }
    }

    private void store(Letter letter) throws ObjectStoreException {
        rows.put(letter.id, letter);
        ids.add(letter.id);
    }

    private void remove(String id) throws ObjectStoreException {
        rows.delete(id);
        ids.remove(id);
    }

    private static String truncate(String reason) {
        return reason.codePointCount(0, reason.length()) <= MAX_REASON
                ? reason
                : reason.substring(0, reason.offsetByCodePoints(0, MAX_REASON)) + "...";
    }
}
