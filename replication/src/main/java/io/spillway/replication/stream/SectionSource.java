package io.spillway.replication.stream;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

import io.spillway.cluster.api.change.ChangeLog.Mark;
import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.format.FormatFeature;
import io.spillway.cluster.api.name.VersionId;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.directory.Section;
import io.spillway.cluster.directory.Section.Ask;
import io.spillway.cluster.directory.Section.Item;
import io.spillway.cluster.directory.Section.LateSlot;
import io.spillway.cluster.directory.Section.Standing;
import io.spillway.cluster.directory.engine.port.SiteDirectory;
import io.spillway.replication.stream.ChangeSender.SharedTargets;
import io.spillway.replication.stream.PeerProgress.Progress;

/** Asks the directory for a container's next section, in the form that its order and the peer's format level allow. */
final class SectionSource {
    private final SiteDirectory directory;
    private final Predicate<ContainerRef> ordered;
    private final SharedTargets shared;
    private final PeerProgress peer;
    private final PeerLevel peerLevel;
    private final ObjectUploader uploader;
    private final BlockedBuckets blocked;
    private final RewriteCache rewrites;
    private final Checkpoints checkpoints;

    /** @param ordered whether a container's changes wait for the data of earlier ones, however long that takes */
    SectionSource(SiteDirectory directory, Predicate<ContainerRef> ordered, SharedTargets shared, PeerProgress peer,
            PeerLevel peerLevel, ObjectUploader uploader, BlockedBuckets blocked) {
        this.directory = directory;
        this.ordered = ordered;
        this.shared = shared;
        this.peer = peer;
        this.peerLevel = peerLevel;
        this.uploader = uploader;
        this.blocked = blocked;
        this.rewrites = new RewriteCache(directory);
        this.checkpoints = new Checkpoints(directory);
    }

    boolean isOrdered(ContainerRef container) {
        return ordered.test(container);
    }

    BlockedBuckets blocked() {
        return blocked;
    }

    Checkpoints checkpoints() {
        return checkpoints;
    }

    /** @throws IOException if the bucket is ordered, and its next object cannot be sent */
    Optional<Section> next(ContainerRef container, Progress now, List<LateSlot> wanted,
            Map<VersionId, String> unsendable)
            throws IOException, ObjectStoreException {
        Ask ask = ask(container, now, wanted, unsendable);
        Optional<Section> next = directory.stream().nextSection(container, ask);
        Optional<Item.Late> blocker = next.flatMap(section -> section.blocker(ask));
        if (blocker.isPresent()) {
            throw blocked.block(container, blocker.get(), unsendable);
        }
        return next;
    }

    /** Cuts a section before its first object in transit, if the secondary can show that part alone. */
    Section shorten(ContainerRef container, Section section, Progress now, List<LateSlot> wanted,
            Map<VersionId, String> unsendable) throws ObjectStoreException {
        Ask ask = ask(container, now, wanted, unsendable);
        return directory.stream().nextSection(container, ask).filter(
                start -> start.blocker(ask).isEmpty() && start.showAt().isEmpty() && start.to() <= section.to())
                .orElse(section);
    }

    /** Returns the section that is expected to follow one which the peer has not accepted yet. */
    Optional<Section> after(ContainerRef container, Section section, Progress now) throws ObjectStoreException {
        Standing there = now.there();
        Optional<Mark> seeded = section.stretch().map(Section.Stretch::last).orElse(there.seeded());
        Standing then = new Standing(section.epochs(), section.to(),
                section.stretch().isPresent() ? seeded.isEmpty() : there.whole(), seeded, 0, section.complete(),
                Optional.empty());
        return directory.stream().nextSection(container, ask(container,
                new Progress(then, List.of(), now.lateSince(), now.maxSectionBytes()), List.of(), Map.of()))
                .filter(this::canApply);
    }

    private Ask ask(ContainerRef container, Progress now, List<LateSlot> wanted, Map<VersionId, String> unsendable)
            throws ObjectStoreException {
        boolean inOrder = isOrdered(container);
        Standing there = now.there();
        Section.Order order = !bothHave(FormatFeature.ORDERED_REPLICATION)
                ? Section.Order.MARK_LATE
                : checkpoints.isDue(container, there) ? Section.Order.CAPTURE : Section.Order.DEFER;
        // Deletes overtake omitted writes. That would damage a copy that is only being listed again.
        boolean mayOmit = peer.isInFirstSync(container);
        return new Ask(ChangeSender.FOLLOWER, there, wanted, unsendable, shared.commonFingerprints().orElse(Map.of()),
                now.maxSectionBytes(), uploader.sectionDataBytes(), Optional.of(true).filter(_ -> mayOmit),
                Optional.of(order).filter(_ -> inOrder), inOrder ? rewrites.find(container, there) : Optional.empty(),
                checkpoints.find(container, there).filter(_ -> inOrder && order == Section.Order.DEFER));
    }

    void forget(Predicate<ContainerRef> containers) {
        blocked.release(containers);
        rewrites.forget(containers);
        checkpoints.forget(containers);
    }

    private boolean bothHave(FormatFeature feature) {
        return peerLevel.has(feature) && directory.levels().has(feature);
    }

    /** A peer of a lower level would drop what it does not know, and would count as complete. */
    void requireApplicable(Section section) throws IOException {
        if (!canApply(section)) {
            throw new IOException("the bucket has objects or settings of format level "
                    + section.requiredFeature().orElseThrow().level().number() + ", and the other site has level "
                    + peerLevel.number()
                    + "; upgrade that site, then run there: spillway cluster upgrade finish");
        }
    }

    private boolean canApply(Section section) {
        return section.requiredFeature().map(peerLevel::has).orElse(true);
    }
}
