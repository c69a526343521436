package io.spillway.cluster.upkeep;

import java.time.Instant;
import java.util.Optional;

import io.spillway.cluster.api.alarm.Alarm;
import io.spillway.cluster.api.alarm.AlarmKind;
import io.spillway.cluster.api.name.NodeId;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.state.RowCodec;
import io.spillway.cluster.api.state.RowLayout;
import io.spillway.cluster.directory.SharedState;

/**
 * Remembers that a node has found more damage than the bounded list of damaged objects holds, so that emptying the list
 * does not look like the end of the loss.
 */
public record UnlistedDamage(SharedState directory, NodeId node) {
    private static final RowCodec<Instant> ROWS = RowLayout.UNLISTED_DAMAGE.ofTime();

    /** Reports the node until one of its scrubs has listed all damage that it found. */
    public static Optional<Alarm> report(SharedState directory, NodeId node) {
        return new UnlistedDamage(directory, node).foundAt()
                .map(since -> new Alarm(AlarmKind.UNLISTED_DAMAGE.of(node), "More objects are damaged than"
                        + " spillway object lost lists, so keep the sources of imports. Upload the listed objects"
                        + " again or delete them; the scrub then starts over and lists the next ones", since, 1));
    }

    Optional<Instant> foundAt() {
        return ROWS.in(directory.stateStore()).find(node.toString());
    }

    /** Records a finding, at most once for each scrub. */
    void record(Instant now, Instant scrubStart) throws ObjectStoreException {
        if (foundAt().map(scrubStart::isAfter).orElse(true)) {
            ROWS.in(directory.stateStore()).put(node.toString(), now.isBefore(scrubStart) ? scrubStart : now);
        }
    }

    /** Deletes the record if it is older than a scrub that has read every bucket. */
    void clearAfter(Job.Progress scrub) throws ObjectStoreException {
        if (scrub.count(Job.UNREADABLE_BUCKETS) == 0 && foundAt().filter(scrub.begun()::isAfter).isPresent()) {
            ROWS.in(directory.stateStore()).delete(node.toString());
        }
    }
}
