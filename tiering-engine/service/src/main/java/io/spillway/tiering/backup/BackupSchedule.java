package io.spillway.tiering.backup;

import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.registry.StateStore;
import io.spillway.cluster.api.state.RowCodec;
import io.spillway.cluster.api.state.RowLayout;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Schedules each target's full backups. The last backup's time is replicated, so restarts and leader changes neither
 * skip nor repeat one. One backup makes up for any number of missed ones.
 */
public final class BackupSchedule {
    /** The delay after a failed backup. It doubles with each further failure. */
    private static final Duration FIRST_RETRY_DELAY = Duration.ofMinutes(1);
    /** The longest delay, and that after a cancelled backup, unless the backup interval is shorter. */
    private static final Duration MAX_RETRY_DELAY = Duration.ofHours(1);
    private static final RowCodec<Instant> LAST_BACKUP_ROWS = RowLayout.LAST_BACKUP.ofTime();
    private static final RowCodec<Instant> FIRST_SEEN_ROWS = RowLayout.TARGET_SEEN.ofTime();
    private static final Logger LOG = LoggerFactory.getLogger(BackupSchedule.class);

    private final StateStore stateStore;
    private final Duration interval;
    private final Clock clock;
    /** Targets that were first seen since the start. */
    private final Map<String, Instant> seen = new HashMap<>();
    private final Map<String, Retry> retries = new HashMap<>();

    private record Retry(Instant at, Duration delay) {}

    /**
     * When a target had its last whole backup, and when the next is due.
     *
     * @param last empty if there was none yet
     */
    public record BackupTimes(Optional<Instant> last, Instant next) {}

    public BackupSchedule(StateStore stateStore, Duration interval, Clock clock) {
        this.stateStore = stateStore;
        this.interval = interval;
        this.clock = clock;
    }

    private Optional<Instant> lastBackup(String target) {
        return LAST_BACKUP_ROWS.in(stateStore).find(target);
    }

    synchronized Instant firstSeen(String target) {
        return FIRST_SEEN_ROWS.in(stateStore).find(target).orElseGet(() -> seen.computeIfAbsent(target, _ -> {
            saveTime(FIRST_SEEN_ROWS, target, now());
            return now();
        }));
    }

    /** A new target's first backup is due after one interval, because moves back up their own metadata. */
    public synchronized BackupTimes of(String target) {
        Optional<Instant> last = lastBackup(target);
        Instant from = last.orElseGet(() -> firstSeen(target));
        Instant now = now();
        // A time in the future comes from a clock that was set back, and is ignored.
        Instant next = from.isAfter(now) ? now : from.plus(interval);
        return new BackupTimes(last, Optional.ofNullable(retries.get(target)).map(Retry::at)
                .filter(retry -> !retry.isAfter(now.plus(MAX_RETRY_DELAY))).orElse(next));
    }

    /** How old the last whole backup is; without one, how long the target is known. */
    synchronized Duration age(String target) {
        return Duration.between(lastBackup(target).orElseGet(() -> firstSeen(target)), now());
    }

    /** Makes a backup due at once, because the target's backups so far belong to another branch. */
    public synchronized void makeDue(String target) {
        saveTime(lastBackup(target).isPresent() ? LAST_BACKUP_ROWS : FIRST_SEEN_ROWS, target,
                now().minus(interval));
    }

    boolean isDue(String target) {
        return !of(target).next().isAfter(clock.instant());
    }

    /** Records a complete backup, whether scheduled or manual. */
    synchronized void recordSuccess(String target, Instant begun) {
        retries.remove(target);
        saveTime(LAST_BACKUP_ROWS, target, begun.truncatedTo(ChronoUnit.SECONDS));
    }

    /** Schedules a retry, also of a manual backup, because only a complete backup ends the alarm of a failed one. */
    synchronized void recordFailure(String target) {
        Retry earlier = retries.get(target);
        retryAfter(target, earlier == null ? FIRST_RETRY_DELAY : earlier.delay.multipliedBy(2));
    }

    /** Postpones a backup that is due, so that it does not start again at once. */
    synchronized void recordCancellation(String target) {
        if (isDue(target)) {
            retryAfter(target, MAX_RETRY_DELAY);
        }
    }

    private void retryAfter(String target, Duration wanted) {
        Duration delay = Collections.min(List.of(wanted, MAX_RETRY_DELAY, interval));
        retries.put(target, new Retry(now().plus(delay), delay));
    }

    private void saveTime(RowCodec<Instant> rows, String target, Instant time) {
        try {
            rows.in(stateStore).put(target, time);
        } catch (ObjectStoreException e) {
            LOG.warn("Cannot store the backup time, so the next backup may run early: {}", e.toString());
        }
    }

    private Instant now() {
        return clock.instant().truncatedTo(ChronoUnit.SECONDS);
    }
}
