package io.spillway.cluster.directory;

import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.LongStream;

/**
 * The changes in a range of a container's change log whose slots clients have written again. Finding them reads the whole
 * backlog, so one search serves many sections.
 *
 * @param epoch the container's epoch; positions may be given again in another
 * @param from the exclusive start of the range, which ends at {@code to}
 * @param asOf the last change that was read
 * @param lastWrites for the position of each such change, that of its slot's last write
 */
public record Rewrites(Section.Epoch epoch, long from, long to, long asOf, Map<Long, Long> lastWrites) {
    public boolean covers(long after, long until) {
        return from <= after && until <= to;
    }

    /** Returns the part that one section can need. */
    public Rewrites slice(long after, long until) {
        return new Rewrites(epoch, after, until, asOf, LongStream.rangeClosed(after + 1, until).boxed()
                .filter(lastWrites::containsKey).collect(Collectors.toMap(position -> position, lastWrites::get)));
    }
}
