package io.spillway.tiering.policy;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.locks.Lock;

import io.spillway.cluster.api.object.ObjectStoreException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs bucket scans in the background, and keeps their progress and results for users to poll.
 *
 * @param <S> the subject of a scan
 * @param <T> its result
 */
public final class BackgroundScans<S, T> implements AutoCloseable {
    /** Users follow only one or two scans, and each takes a few kilobytes. */
    private static final int REMEMBERED = 16;
    private static final Logger LOG = LoggerFactory.getLogger(BackgroundScans.class);

    private final String name;
    private final Lock turn;
    private volatile boolean closed;
    private final Map<String, Read<S, T>> reads = new LinkedHashMap<>() {
        @Override
        protected boolean removeEldestEntry(Map.Entry<String, Read<S, T>> eldest) {
            return size() > REMEMBERED;
        }
    };

    /** @param turn serialises scans, which would otherwise slow each other and the clients */
    public BackgroundScans(String name, Lock turn) {
        this.name = name;
        this.turn = turn;
    }

    /** The progress or outcome of a scan. */
    public sealed interface State<T> {
        /**
         * The scan is still running.
         *
         * @param estimate a preliminary result, if there is one
         */
        record Looking<T>(long objects, Optional<T> estimate) implements State<T> {}

        record Done<T>(T found) implements State<T> {}

        record Failed<T>(String reason) implements State<T> {}
    }

    public record Read<S, T>(String id, S subject, State<T> state) {}

    /** Scans the objects, reports progress, and returns the result. */
    public interface Work<T> {
        T find(Course<T> course) throws ObjectStoreException;
    }

    /** Receives a scan's progress, and tells it when to stop. */
    public interface Course<T> {
        void looked(long objects);

        void estimated(T estimate);

        /** The scan checks this before each page. */
        boolean goesOn();
    }

    private final class Noted implements Course<T> {
        private final Read<S, T> begun;
        private volatile Optional<T> estimate = Optional.empty();

        Noted(Read<S, T> begun) {
            this.begun = begun;
        }

        @Override
        public void looked(long objects) {
            note(begun, new State.Looking<>(objects, estimate));
        }

        @Override
        public void estimated(T found) {
            estimate = Optional.of(found);
            looked(0);
        }

        /** An evicted scan stops, because nobody can fetch its result. */
        @Override
        public boolean goesOn() {
            return !closed && find(begun.id()).isPresent();
        }
    }

    public Read<S, T> begin(S subject, Work<T> work) {
        var begun = new Read<S, T>(UUID.randomUUID().toString(), subject, new State.Looking<>(0, Optional.empty()));
        synchronized (reads) {
            reads.put(begun.id(), begun);
        }
        Thread.ofVirtual().name(name).start(() -> note(begun, outcome(begun, work)));
        return begun;
    }

    private State<T> outcome(Read<S, T> begun, Work<T> work) {
        turn.lock();
        try {
            return new State.Done<>(work.find(new Noted(begun)));
        } catch (ObjectStoreException e) {
            return new State.Failed<>(String.valueOf(e.getMessage()));
        } catch (RuntimeException e) {
            LOG.error("{} failed because of an internal error: {}", name, begun.subject(), e);
            return new State.Failed<>("an internal error, see the appliance's log: " + e);
        } finally {
            turn.unlock();
        }
    }

    private void note(Read<S, T> begun, State<T> state) {
        synchronized (reads) {
            reads.computeIfPresent(begun.id(), (id, _) -> new Read<>(id, begun.subject(), state));
        }
    }

    public Optional<Read<S, T>> find(String id) {
        synchronized (reads) {
            return Optional.ofNullable(reads.get(id));
        }
    }

    /** Stops a scan and discards its result. */
    public void forget(String id) {
        synchronized (reads) {
            reads.remove(id);
        }
    }

    @Override
    public void close() {
        closed = true;
    }
}
