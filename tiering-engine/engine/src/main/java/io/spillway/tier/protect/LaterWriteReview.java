package io.spillway.tier.protect;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Gatherers;

import io.spillway.cluster.api.format.FormatFeature;
import io.spillway.cluster.api.format.FormatLevels;
import io.spillway.cluster.api.history.History;
import io.spillway.cluster.api.history.LaterWrites;
import io.spillway.cluster.api.history.LaterWrites.Decision;
import io.spillway.cluster.api.history.LaterWrites.LaterWrite;
import io.spillway.cluster.api.job.JobRefusedException;
import io.spillway.cluster.api.name.VersionId;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.transition.Candidates.Candidate;
import io.spillway.cluster.api.transition.Candidates.ContainerEntry;
import io.spillway.cluster.api.transition.Intent.Generation;
import io.spillway.tier.evidence.Readability;

/** Applies an operator's decision to the writes that a restore has set aside, a page at a time. */
public record LaterWriteReview(Readability readability, FormatLevels levels) {
    /** A page takes a few seconds at most, even if each of its packs has to be asked for. */
    private static final int PAGE_SIZE = 5 * History.MAX_KEYS;

    /** @param obstacle why the write stays in the list */
    public record Settled(LaterWrite write, Optional<String> obstacle) {}

    /** @param next the ID after which the next page begins; empty at the end */
    public record Page(List<Settled> writes, Optional<Long> next) {}

    /** Settles the next page that has keys with the prefix. */
    public Page settle(ContainerEntry bucket, Decision decision, String prefix, long after)
            throws ObjectStoreException, JobRefusedException {
        levels.require(FormatFeature.LATER_WRITES, "taking or discarding later writes");
        if (!readability.history().state(bucket.ref()).writing()) {
            throw new JobRefusedException("bucket " + bucket.name().localName()
                    + " is a replica; its later writes stay until this site is the primary");
        }
        LaterWrites writes = readability.queue().laterWrites();
        Optional<Long> next = Optional.of(after);
        List<LaterWrite> selected = List.of();
        while (selected.isEmpty() && next.isPresent()) {
            List<LaterWrite> page = writes.list(bucket.ref(), next.get(), PAGE_SIZE);
            selected = page.stream().filter(write -> write.key().value().startsWith(prefix)).toList();
            next = page.size() < PAGE_SIZE ? Optional.empty() : Optional.of(page.getLast().id());
        }
        if (selected.isEmpty()) {
            return new Page(List.of(), next);
        }
        Map<Long, String> obstacles = decision == Decision.DISCARD ? new HashMap<>() : findUnreadable(bucket, selected);
        for (List<Long> ids : selected.stream().map(LaterWrite::id).filter(id -> !obstacles.containsKey(id))
                .gather(Gatherers.windowFixed(History.MAX_KEYS)).toList()) {
            writes.settle(bucket.ref(), ids, decision);
        }
        for (LaterWrite left : writes.list(bucket.ref(), selected.getFirst().id() - 1, PAGE_SIZE)) {
            obstacles.putIfAbsent(left.id(), decision == Decision.TAKE && left.kind() == LaterWrites.Kind.CONFLICT
                    ? "a client has changed the key since the restore; --replace takes it nevertheless"
                    : "a version of the key is locked"
                            + (decision == Decision.DISCARD ? "; take it, or wait until the lock ends" : ""));
        }
        return new Page(selected.stream()
                .map(write -> new Settled(write, Optional.ofNullable(obstacles.get(write.id())))).toList(), next);
    }

    /** A version that cannot be read must not replace one that can. */
    private Map<Long, String> findUnreadable(ContainerEntry bucket, List<LaterWrite> writes)
            throws ObjectStoreException {
        Map<VersionId, Long> owners = new HashMap<>();
        List<Candidate> versions = new ArrayList<>();
        for (LaterWrite write : writes) {
            for (Generation version : write.versions()) {
                owners.put(version.version(), write.id());
                readability.candidates().findVersion(bucket.ref(), version.key(), version.version())
                        .ifPresent(versions::add);
            }
        }
        Map<Long, String> obstacles = new HashMap<>();
        readability.probe().findLosses(bucket, versions)
                .forEach((version, loss) -> obstacles.put(owners.get(version), "its content " + loss.describe()));
        return obstacles;
    }
}
