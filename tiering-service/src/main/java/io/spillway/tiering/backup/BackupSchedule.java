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
 * When each target gets its next backup of everything. All nodes know when the last one was, so that neither a restart nor another
 * node that leads forgets or repeats one; however many were missed, one makes up for them.
 */
public final class BackupSchedule {
    /** After a backup that failed, unless they are due more often anyway. */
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

    /** The first backup of a new target is due after one interval: what moves there takes its own backup along. */
    public synchronized Turn of(String target) {
        Optional<Instant> last = last(target);
        Instant from = last.orElseGet(() -> seen(target));
        Instant now = now();
        // A clock that was ahead and was set back has written a time that says nothing.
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

    /** A whole backup was made, whoever asked for it. */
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
            LOG.warn("the time of a backup cannot be kept, so the next one may come early: {}", e.toString());
        }
    }

    private Instant now() {
        return clock.instant().truncatedTo(ChronoUnit.SECONDS);
    }
}
