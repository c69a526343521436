package io.spillway.cluster.upkeep;

import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

import io.spillway.cluster.api.location.Location.ChunkId;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.registry.StateStore;
import io.spillway.cluster.api.state.RowCodec;
import io.spillway.cluster.api.state.RowLayout;
import io.spillway.cluster.api.state.TypedTable;
import io.spillway.cluster.chunk.ChunkException;
import io.spillway.cluster.chunk.ChunkVolume;
import io.spillway.cluster.chunk.ChunkVolume.StoredChunk;
import io.spillway.cluster.upkeep.OrphanSweep.Verdict;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Walks a node's volumes in parallel for the {@link OrphanSweep}. A pass examines only the chunks that have become old
 * enough since the previous one, and resumes at its cursor after a failure or a restart.
 */
public final class VolumeSweeper implements AutoCloseable {
    private static final RowCodec<Pass> ROWS = RowLayout.SWEEP.ofFields(
            (_, row) -> new Pass(row.time("full"), row.time("from"), row.time("next"),
                    row.optional("cursor").map(ChunkId::new)),
            pass -> List.of(pass.full, pass.from, pass.next, pass.cursor.map(ChunkId::value)));
    private static final Logger LOG = LoggerFactory.getLogger(VolumeSweeper.class);
    private static final int PAGE_SIZE = 1000;
    /** More threads would only queue for the directory's readers. */
    private static final int THREADS = 16;
    private static final Duration CHECKPOINT_INTERVAL = Duration.ofSeconds(30);
    /** An examined chunk can become an orphan later, if its object is deleted while the volume is given up. */
    private static final Duration FULL_PASS_INTERVAL = Duration.ofDays(90);

    private final TypedTable<Pass> checkpoints;
    private volatile boolean closed;

    /** Counts of chunk files in one run over one volume. */
    record Findings(long examined, long removed, long unexplained) {
        Findings plus(Verdict verdict) {
            return new Findings(examined + 1, removed + (verdict == Verdict.ORPHAN ? 1 : 0),
                    unexplained + (verdict == Verdict.UNEXPLAINED ? 1 : 0));
        }
    }

    /**
     * @param full the horizon at the start of the last full pass
     * @param from chunks sealed earlier are skipped
     * @param next {@code from} of the next pass
     * @param cursor the last chunk visited; empty between passes
     */
    private record Pass(Instant full, Instant from, Instant next, Optional<ChunkId> cursor) {
        static final Pass NONE = new Pass(Instant.MIN, Instant.MIN, Instant.MIN, Optional.empty());

        Pass resumeOrBegin(Instant horizon) {
            if (cursor.isPresent()) {
                return this;
            }
            return full.plus(FULL_PASS_INTERVAL).isBefore(horizon)
                    ? new Pass(horizon, Instant.MIN, horizon, cursor)
                    : new Pass(full, next, horizon, cursor);
        }

        Pass withCursor(Optional<ChunkId> chunk) {
            return new Pass(full, from, next, chunk);
        }

        Pass revisiting(StoredChunk chunk) {
            return chunk.sealed().isBefore(next) ? new Pass(full, from, chunk.sealed(), cursor) : this;
        }
    }

    public VolumeSweeper(StateStore checkpoints) {
        this.checkpoints = ROWS.in(checkpoints);
    }

    /** Returns when every volume is swept or has failed. */
    public void run(Collection<? extends ChunkVolume> volumes, OrphanSweep sweep) {
        try (ExecutorService threads = Executors.newFixedThreadPool(THREADS,
                Thread.ofPlatform().name("sweep-", 0).daemon().factory())) {
            volumes.forEach(volume -> threads.execute(() -> runAndLog(volume, sweep)));
        }
    }

    private void runAndLog(ChunkVolume volume, OrphanSweep sweep) {
        try {
            Findings findings = run(volume, sweep);
            if (findings.unexplained() > 0) {
                LOG.warn("volume {}: {} of {} chunk files belong to no known object, and are left alone",
                        volume.id(), findings.unexplained(), findings.examined());
            }
        } catch (ChunkException | ObjectStoreException | RuntimeException e) {
            LOG.warn("The orphan sweep of volume {} failed; the next run resumes it", volume.id(), e);
        }
    }

    Findings run(ChunkVolume volume, OrphanSweep sweep) throws ChunkException, ObjectStoreException {
        String name = volume.id().toString();
        Instant horizon = sweep.horizon();
        Pass pass = checkpoints.find(name).orElse(Pass.NONE).resumeOrBegin(horizon);
        Findings findings = new Findings(0, 0, 0);
        long due = System.nanoTime();
        List<StoredChunk> page;
        do {
            page = volume.list(pass.cursor(), PAGE_SIZE);
            for (StoredChunk chunk : page) {
                if (closed) {
                    return findings;
                }
                if (chunk.sealed().isBefore(horizon) && !chunk.sealed().isBefore(pass.from())) {
                    Verdict verdict = sweep.examine(volume, chunk);
                    findings = findings.plus(verdict);
                    pass = verdict == Verdict.UNDECIDED ? pass.revisiting(chunk) : pass;
                }
            }
            pass = pass.withCursor(page.isEmpty() ? Optional.empty() : Optional.of(page.getLast().id()));
            if (page.isEmpty() || System.nanoTime() - due >= 0) {
                checkpoints.put(name, pass);
                due = System.nanoTime() + CHECKPOINT_INTERVAL.toNanos();
            }
        } while (!page.isEmpty());
        return findings;
    }

    /** Stops a run at its next chunk. */
    @Override
    public void close() {
        closed = true;
    }
}
