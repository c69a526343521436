package io.spillway.cluster.api.job;

import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.registry.StateStore;
import org.slf4j.LoggerFactory;

/** The rows of jobs that must run even if the directory is full or damaged. They then stay in this node's memory. */
public final class JobHistory implements StateStore {
    /** The row prefix for a cancelled bucket move, whose own row is removed by the cancellation. */
    public static final String CANCELLED = "cancelled-job/";

    private final StateStore stored;
    private final StateStore memory = new InMemoryStateStore();
    private volatile boolean unreadable;

    public JobHistory(StateStore stored) {
        this.stored = stored;
    }

    @Override
    public Optional<String> find(String name) {
        return memory.find(name).or(() -> stored.find(name));
    }

    @Override
    public Map<String, String> list(String prefix) {
        Map<String, String> all = new TreeMap<>(memory.list(prefix));
        try {
            stored.list(prefix).forEach(all::putIfAbsent);
        } catch (RuntimeException e) {
            // Backups must not stop for a damaged row of their history.
            if (!unreadable) {
                LoggerFactory.getLogger(JobHistory.class).warn("The history of jobs is kept in memory: {}",
                        e.toString());
            }
            unreadable = true;
        }
        return all;
    }

    @Override
    public void save(String name, String text) throws ObjectStoreException {
        if (unreadable && (memory.find(name).isPresent() || stored.find(name).isEmpty())) {
            memory.save(name, text);
            return;
        }
        try {
            stored.save(name, text);
            memory.delete(name);
        } catch (ObjectStoreException.InsufficientStorage | ObjectStoreException.Damaged _) {
            memory.save(name, text);
        }
    }

    @Override
    public void delete(String name) throws ObjectStoreException {
        try {
            if (stored.find(name).isPresent()) {
                stored.delete(name);
            }
        } catch (ObjectStoreException.InsufficientStorage | ObjectStoreException.Damaged _) {
            // The next job prunes the history again.
        }
        memory.delete(name);
    }
}
