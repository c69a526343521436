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
    private static final int MAX_SCANS = 16;
    private static final Logger LOG = LoggerFactory.getLogger(BackgroundScans.class);

    private final String name;
    private final Lock scanLock;
    private volatile boolean closed;
    private final Map<String, ScanJob<S, T>> jobs = new LinkedHashMap<>() {
        @Override
        protected boolean removeEldestEntry(Map.Entry<String, ScanJob<S, T>> eldest) {
            return size() > MAX_SCANS;
        }
    };

    /** @param scanLock serialises scans, which would otherwise slow each other and the clients */
    public BackgroundScans(String name, Lock scanLock) {
        this.name = name;
        this.scanLock = scanLock;
    }

    /** The progress or outcome of a scan. */
    public sealed interface State<T> {
        /**
         * The scan is still running.
         *
         * @param estimate a preliminary result, if there is one
         */
        record Running<T>(long objects, Optional<T> estimate) implements State<T> {}

        record Done<T>(T found) implements State<T> {}

        record Failed<T>(String reason) implements State<T> {}
    }

    public record ScanJob<S, T>(String id, S subject, State<T> state) {}

    /** Scans the objects, reports progress, and returns the result. */
    public interface ScanTask<T> {
        T scan(ScanProgress<T> progress) throws ObjectStoreException;
    }

    /** Receives a scan's progress, and tells it when to stop. */
    public interface ScanProgress<T> {
        void reportScanned(long objects);

        void reportEstimate(T estimate);

        /** The scan checks this before each page. */
        boolean shouldContinue();
    }

    private final class RecordedProgress implements ScanProgress<T> {
        private final ScanJob<S, T> begun;
        private volatile Optional<T> estimate = Optional.empty();

        RecordedProgress(ScanJob<S, T> begun) {
            this.begun = begun;
        }

        @Override
        public void reportScanned(long objects) {
            updateState(begun, new State.Running<>(objects, estimate));
        }

        @Override
        public void reportEstimate(T found) {
            estimate = Optional.of(found);
            reportScanned(0);
        }

        /** An evicted scan stops, because nobody can fetch its result. */
        @Override
        public boolean shouldContinue() {
            return !closed && find(begun.id()).isPresent();
        }
    }

    public ScanJob<S, T> begin(S subject, ScanTask<T> work) {
        var begun = new ScanJob<S, T>(UUID.randomUUID().toString(), subject, new State.Running<>(0, Optional.empty()));
        synchronized (jobs) {
            jobs.put(begun.id(), begun);
        }
        Thread.ofVirtual().name(name).start(() -> updateState(begun, runLocked(begun, work)));
        return begun;
    }

    private State<T> runLocked(ScanJob<S, T> begun, ScanTask<T> work) {
        scanLock.lock();
        try {
            return new State.Done<>(work.scan(new RecordedProgress(begun)));
        } catch (ObjectStoreException e) {
            return new State.Failed<>(String.valueOf(e.getMessage()));
        } catch (RuntimeException e) {
            LOG.error("{} failed because of an internal error: {}", name, begun.subject(), e);
            return new State.Failed<>("an internal error, see the appliance's log: " + e);
        } finally {
            scanLock.unlock();
        }
    }

    private void updateState(ScanJob<S, T> begun, State<T> state) {
        synchronized (jobs) {
            jobs.computeIfPresent(begun.id(), (id, _) -> new ScanJob<>(id, begun.subject(), state));
        }
    }

    public Optional<ScanJob<S, T>> find(String id) {
        synchronized (jobs) {
            return Optional.ofNullable(jobs.get(id));
        }
    }

    /** Stops a scan and discards its result. */
    public void cancel(String id) {
        synchronized (jobs) {
            jobs.remove(id);
        }
    }

    @Override
    public void close() {
        closed = true;
    }
}
