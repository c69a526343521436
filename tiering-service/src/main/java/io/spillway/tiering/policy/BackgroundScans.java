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
 * Work that reads every object of some buckets in the background, while a person waits for what it finds.
 *
 * @param <S> what the work is about
 * @param <T> what it finds
 */
public final class BackgroundScans<S, T> implements AutoCloseable {
    /** A person looks at one or two; each takes some kilobytes. */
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

    /** @param turn held by whoever reads: several would only slow each other and the clients */
    public BackgroundScans(String name, Lock turn) {
        this.name = name;
        this.turn = turn;
    }

    /** How far a work is. */
    public sealed interface State<T> {
        /**
         * Still at work.
         *
         * @param estimate what it will find, as far as that can be told already
         */
        record Looking<T>(long objects, Optional<T> estimate) implements State<T> {}

        record Done<T>(T found) implements State<T> {}

        record Failed<T>(String reason) implements State<T> {}
    }

    public record Read<S, T>(String id, S subject, State<T> state) {}

    /** Reads the objects, and tells how far it is. */
    public interface Work<T> {
        T find(Course<T> course) throws ObjectStoreException;
    }

    /** What a work is told while it goes on, and tells. */
    public interface Course<T> {
        void looked(long objects);

        void estimated(T estimate);

        /** Asked before each page. */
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

        /** Nobody can ask any more for a work that others have pushed out. */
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

    /** Ends a work that nobody will ask for again. */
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
