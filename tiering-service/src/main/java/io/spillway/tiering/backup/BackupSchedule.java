package io.spillway.tiering.backup;

import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.registry.KeptTexts;
import io.spillway.cluster.api.state.RowCodec;
import io.spillway.cluster.api.state.RowLayout;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Schedules each target's full backups. The last backup's time is replicated, so restarts and leader changes neither
 * skip nor repeat one. One backup makes up for any number of missed ones.
 */
public final class BackupSchedule {
    /** The delay after a failed backup, unless the backup interval is shorter. */
    private static final Duration RETRY = Duration.ofHours(1);
    private static final RowCodec<Instant> LAST = RowLayout.LAST_BACKUP.ofTime();
    private static final RowCodec<Instant> SEEN = RowLayout.TARGET_SEEN.ofTime();
    private static final Logger LOG = LoggerFactory.getLogger(BackupSchedule.class);

    private final KeptTexts texts;
    private final Duration every;
    private final Clock clock;
    /** Targets that were first seen since the start. */
    private final Map<String, Instant> seen = new HashMap<>();
    private final Map<String, Instant> retries = new HashMap<>();

    /**
     * When a target had its last whole backup, and when the next is due.
     *
     * @param last empty if there was none yet
     */
    public record Turn(Optional<Instant> last, Instant next) {}

    public BackupSchedule(KeptTexts texts, Duration every, Clock clock) {
        this.texts = texts;
        this.every = every;
        this.clock = clock;
    }

    private Optional<Instant> last(String target) {
        return LAST.in(texts).find(target);
    }

    synchronized Instant seen(String target) {
        return SEEN.in(texts).find(target).orElseGet(() -> seen.computeIfAbsent(target, _ -> {
            keep(SEEN, target, now());
            return now();
        }));
    }

    /** A new target's first backup is due after one interval, because moves back up their own metadata. */
    public synchronized Turn of(String target) {
        Optional<Instant> last = last(target);
        Instant from = last.orElseGet(() -> seen(target));
        Instant now = now();
        // A time in the future comes from a clock that was set back, and is ignored.
        Instant next = from.isAfter(now) ? now : from.plus(every);
        Instant retry = retries.getOrDefault(target, next);
        return new Turn(last, retry.isAfter(next) && !retry.isAfter(now.plus(RETRY)) ? retry : next);
    }

    /** How old the last whole backup is; without one, how long the target is known. */
    synchronized Duration age(String target) {
        return Duration.between(last(target).orElseGet(() -> seen(target)), now());
    }

    /** Makes a backup due at once, because the target's backups so far belong to another branch. */
    public synchronized void makeDue(String target) {
        keep(last(target).isPresent() ? LAST : SEEN, target, now().minus(every));
    }

    boolean isDue(String target) {
        return !of(target).next().isAfter(clock.instant());
    }

    /** Records a complete backup, whether scheduled or manual. */
    synchronized void made(String target, Instant begun) {
        retries.remove(target);
        keep(LAST, target, begun.truncatedTo(ChronoUnit.SECONDS));
    }

    synchronized void failed(String target) {
        retries.put(target, now().plus(every.compareTo(RETRY) < 0 ? every : RETRY));
    }

    private void keep(RowCodec<Instant> rows, String target, Instant time) {
        try {
            rows.in(texts).put(target, time);
        } catch (ObjectStoreException e) {
            LOG.warn("Cannot store the backup time, so the next backup may run early: {}", e.toString());
        }
    }

    private Instant now() {
        return clock.instant().truncatedTo(ChronoUnit.SECONDS);
    }
}
