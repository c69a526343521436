package io.spillway.replication.stream;

import java.io.IOException;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;

import io.spillway.cluster.api.change.ChangeLog.Change;
import io.spillway.cluster.api.change.ChangeLog.Feed;
import io.spillway.cluster.api.change.ChangeLog.Mark;
import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.directory.Section;
import io.spillway.cluster.directory.Section.LateSlot;
import io.spillway.cluster.directory.Section.Standing;
import io.spillway.cluster.directory.engine.port.SiteDirectory;
import io.spillway.replication.protocol.Link;
import io.spillway.replication.protocol.Message;
import io.spillway.replication.stream.ChangeSender.SharedTargets;

/** Tracks how far the secondary has received each container, and acknowledges that position in the change log. */
final class PeerProgress {
    private final SiteDirectory directory;
    private final Link link;
    private final SharedTargets shared;
    private final Map<ContainerRef, Progress> progress = new ConcurrentHashMap<>();
    private final Map<ContainerRef, Section.Stretch> lastListed = new ConcurrentHashMap<>();
    /** The containers whose initial sync started from nothing and is not complete yet. */
    private final Set<ContainerRef> firstSyncs = ConcurrentHashMap.newKeySet();
    /** This site's targets at the time when each container's remote references were last compared with the peer's. */
    private final Map<ContainerRef, Set<String>> comparedTargets = new ConcurrentHashMap<>();

    /**
     * A container's replication state at the peer.
     *
     * @param late the first slots whose data it lacks
     * @param lateSince when they were last tried
     * @param maxSectionBytes the maximum bytes of a section
     */
    record Progress(Standing there, List<LateSlot> late, Instant lateSince, int maxSectionBytes) {
        boolean isFullySynced() {
            return there.whole() && late.isEmpty();
        }
    }

    PeerProgress(SiteDirectory directory, Link link, SharedTargets shared) {
        this.directory = directory;
        this.link = link;
        this.shared = shared;
    }

    /** Returns a live view, in which a round looks up each bucket. */
    Map<ContainerRef, Progress> all() {
        return Collections.unmodifiableMap(progress);
    }

    /** Returns a container's progress, and asks the peer for it if it is unknown. */
    Progress get(ContainerRef container) throws IOException {
        Progress known = progress.get(container);
        if (known == null) {
            known = parse(link.send(new Message.GetContainerState(container)));
            update(container, known);
        }
        return known;
    }

    /** Returns a container's progress at the start of a send, and repeats an acknowledgement that is out of date. */
    Progress resume(ContainerRef container) throws IOException, ObjectStoreException {
        boolean unknown = !progress.containsKey(container);
        Progress now = get(container);
        boolean points = pointsToTargets();
        if (shared.commonFingerprints().isPresent()
                && directory.stream().mayReferenceTargets(container, ChangeSender.FOLLOWER) != points
                || unknown && (points || isUnacknowledged(container, now.there()))) {
            // The peer may have divergent writes, so acknowledge only the common position.
            acknowledge(container, now.there(),
                    Section.lastCommonPosition(now.there().epochs(),
                            directory.stream().replicationState(container).epochs()));
        }
        return now;
    }

    /** Records the peer's response to a section that it has accepted. */
    void recordAccepted(ContainerRef container, Section section, Progress now) throws ObjectStoreException {
        section.stretch().ifPresent(listed -> lastListed.put(container, listed));
        // A switchover must see the late objects before it sees an empty backlog.
        update(container, now);
        acknowledge(container, now.there(), now.there().position());
    }

    /** Makes the next sections list the container again, starting after a mark. */
    void restartListing(ContainerRef container, Optional<Mark> after) throws IOException {
        Progress known = get(container);
        Standing there = known.there();
        lastListed.remove(container);
        progress.put(container, new Progress(new Standing(there.epochs(), there.position(), /* whole= */ false, after,
                there.late(), there.complete(), there.deferredTo()), known.late(), Instant.EPOCH,
                known.maxSectionBytes()));
    }

    /** Returns the last range that was listed, or empty if none has been sent since {@link #restartListing}. */
    Optional<Section.Stretch> lastListed(ContainerRef container) {
        return Optional.ofNullable(lastListed.get(container));
    }

    /** Records that the container's remote references equal the peer's, given these targets. */
    void recordCompared(ContainerRef container, Set<String> targets) throws IOException, ObjectStoreException {
        comparedTargets.put(container, targets);
        Standing there = get(container).there();
        acknowledge(container, there, there.position());
    }

    boolean isInFirstSync(ContainerRef container) {
        return firstSyncs.contains(container);
    }

    boolean pointsToTargets() {
        return shared.commonFingerprints().filter(both -> !both.isEmpty()).isPresent();
    }

    void forget(Predicate<ContainerRef> containers) {
        progress.keySet().removeIf(containers);
        firstSyncs.removeIf(containers);
    }

    /**
     * Records the peer's position. From then on, remote objects are retained while the peer needs them; before, it gets
     * no pointers.
     *
     * @param common the last position in both sites' shared history
     */
    private void acknowledge(ContainerRef container, Standing there, long common) throws ObjectStoreException {
        Optional<Map<String, String>> both = shared.commonFingerprints();
        long position = Math.min(common, there.position());
        try {
            if (both.isEmpty()) {
                directory.changeLog().acknowledge(ChangeSender.FOLLOWER, container, position);
            } else {
                directory.stream().acknowledge(container, ChangeSender.FOLLOWER, position, !both.get().isEmpty(),
                        there.whole()
                                && there.late() == 0 && common >= there.position() && knowsPointers(container, there));
            }
        } catch (ObjectStoreException e) {
            // The next send then asks the peer for its position, and repeats the acknowledgement.
            progress.remove(container);
            throw e;
        }
    }

    /** Returns whether the change log still keeps a change that the peer has applied. */
    private boolean isUnacknowledged(ContainerRef container, Standing there) throws ObjectStoreException {
        return directory.changeLog().read(ChangeSender.FOLLOWER, container, 1) instanceof Feed.Changes<Change>(var next)
                && !next.isEmpty() && next.getFirst().position() <= there.position();
    }

    /**
     * A former primary may reference remote objects whose content this site stores locally. Nothing here retains those,
     * so none is deleted until the sites have been compared.
     */
    boolean knowsPointers(ContainerRef container, Standing there) {
        return there.epochs().size() < 2 || shared.localFingerprints().equals(comparedTargets.get(container));
    }

    private void update(ContainerRef container, Progress answered) {
        if (answered.there().whole()) {
            firstSyncs.remove(container);
        } else if (answered.there().position() == 0) {
            firstSyncs.add(container);
        }
        progress.put(container, answered);
    }

    static Progress parse(Message.Response answer) throws IOException {
        return switch (answer) {
            case Message.ContainerState(Standing there, List<LateSlot> late, int maxSectionBytes) ->
                new Progress(there, late, Instant.EPOCH, maxSectionBytes);
            case Message.Failed(String reason) -> throw new IOException(reason);
            case Message.Response other -> throw new IOException("the other site answered " + other);
        };
    }

}
