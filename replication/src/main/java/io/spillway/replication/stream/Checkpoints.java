package io.spillway.replication.stream;

import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;

import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.directory.Section;
import io.spillway.cluster.directory.Section.Checkpoint;
import io.spillway.cluster.directory.Section.Standing;
import io.spillway.cluster.directory.engine.port.SiteDirectory;

/**
 * Keeps a bucket's recovery point advancing while some keys change constantly. Each new write to such a key would extend
 * the wait of the secondary's deferred sections. Once that happens, the next section captures a {@link Checkpoint}, and
 * the following ones end there. A restart forgets the checkpoint, which only extends the wait once more.
 */
final class Checkpoints {
    private final SiteDirectory directory;
    private final Map<ContainerRef, Deferral> deferrals = new ConcurrentHashMap<>();

    /**
     * The sections of a bucket that the secondary has deferred.
     *
     * @param received the position at which they end
     * @param certain false if a section after them may have arrived without a response
     * @param horizon the primary's position when they began, or at their last checkpoint
     * @param extended whether they wait for a write after the horizon
     */
    private record Deferral(long received, boolean certain, long horizon, boolean extended,
            Optional<Checkpoint> checkpoint) {}

    Checkpoints(SiteDirectory directory) {
        this.directory = directory;
    }

    /** Returns the checkpoint that lies ahead of the secondary. */
    Optional<Checkpoint> find(ContainerRef container, Standing there) {
        return Optional.ofNullable(deferrals.get(container)).filter(known -> known.received <= there.received())
                .flatMap(Deferral::checkpoint).filter(checkpoint -> checkpoint.position() > there.received());
    }

    /**
     * Returns whether the next section should capture a checkpoint. A checkpoint that another key has spoiled is
     * replaced only once it is reached, because each capture reads the whole backlog.
     */
    boolean isDue(ContainerRef container, Standing there) {
        Deferral known = deferrals.get(container);
        return known != null && known.extended && known.certain && known.received == there.received()
                && there.whole() && find(container, there).isEmpty();
    }

    /** Records the secondary's position before and after it has answered a section. */
    void recordAccepted(ContainerRef container, Section section, Standing before, Standing after)
            throws ObjectStoreException {
        Deferral known = deferrals.get(container);
        Optional<Checkpoint> captured = Checkpoint.capturedBy(section)
                .filter(_ -> isDue(container, before) && after.received() == section.to());
        if (after.deferredTo().isEmpty()) {
            deferrals.remove(container);
        } else if (captured.isPresent()) {
            deferrals.put(container, new Deferral(after.received(), true, captured.get().position(), false, captured));
        } else if (known == null || after.received() < known.received) {
            deferrals.put(container, new Deferral(after.received(), true,
                    directory.stream().replicationState(container).position(), false, Optional.empty()));
        } else {
            deferrals.put(container,
                    new Deferral(after.received(), known.certain || after.received() > known.received, known.horizon,
                            known.extended || section.showAt().orElse(0L) > known.horizon, known.checkpoint));
        }
    }

    /** Records a failed send. The secondary may have its section, and would then ignore a capture in its place. */
    void recordFailure(ContainerRef container) {
        deferrals.computeIfPresent(container,
                (_, known) -> new Deferral(known.received, false, known.horizon, known.extended, known.checkpoint));
    }

    void forget(Predicate<ContainerRef> containers) {
        deferrals.keySet().removeIf(containers);
    }
}
