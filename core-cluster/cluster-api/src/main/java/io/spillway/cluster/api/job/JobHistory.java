package io.spillway.cluster.api.job;

import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

import io.spillway.cluster.api.format.FormatLevel;
import io.spillway.cluster.api.format.FormatLevels;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.registry.KeptTexts;
import org.slf4j.LoggerFactory;

/** Rows of jobs that format 24 does not have. Below level 25 they stay in this node's memory, as they do when the directory is full or damaged. */
public final class JobHistory implements KeptTexts {
    /** The row prefix for a cancelled bucket move, whose own row is removed by the cancellation. */
    public static final String CANCELLED = "cancelled-job/";

    private final KeptTexts stored;
    private final FormatLevels levels;
    private final KeptTexts memory = new InMemoryTexts();
    private volatile boolean unreadable;

    public JobHistory(KeptTexts stored, FormatLevels levels) {
        this.stored = stored;
        this.levels = levels;
    }

    @Override
    public Optional<String> find(String name) {
        return memory.find(name).or(() -> stored.find(name));
    }

    @Override
    public Map<String, String> all(String prefix) {
        Map<String, String> all = new TreeMap<>(memory.all(prefix));
        try {
            stored.all(prefix).forEach(all::putIfAbsent);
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
    public void keep(String name, String text) throws ObjectStoreException {
        if (unreadable && (memory.find(name).isPresent() || stored.find(name).isEmpty())) {
            memory.keep(name, text);
            return;
        }
        try {
            levels.require(FormatLevel.V25, "the history of jobs");
            stored.keep(name, text);
            memory.forget(name);
        } catch (ObjectStoreException.UpgradeUnfinished | ObjectStoreException.InsufficientStorage
                | ObjectStoreException.Damaged _) {
            memory.keep(name, text);
        }
    }

    @Override
    public void forget(String name) throws ObjectStoreException {
        try {
            if (stored.find(name).isPresent()) {
                stored.forget(name);
            }
        } catch (ObjectStoreException.InsufficientStorage | ObjectStoreException.Damaged _) {
            // The next job prunes the history again.
        }
        memory.forget(name);
    }
}
