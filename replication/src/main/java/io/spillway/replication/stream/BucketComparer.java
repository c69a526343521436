package io.spillway.replication.stream;

import java.io.IOException;
import java.util.Arrays;
import java.util.Optional;
import java.util.Set;

import io.spillway.cluster.api.change.ChangeLog.Mark;
import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.directory.Section;
import io.spillway.cluster.directory.Section.Check;
import io.spillway.cluster.directory.engine.port.SiteDirectory;
import io.spillway.replication.protocol.Link;
import io.spillway.replication.protocol.Message;
import io.spillway.replication.status.VerificationReport.OfBucket;
import io.spillway.replication.stream.ChangeSender.SharedTargets;

/** Compares a bucket with the secondary's replica, range by range, and resends the ranges that differ. */
final class BucketComparer {
    /** No key of more than one character sorts before this one. */
    private static final String LOWEST_KEY = "\u0001";
    /** If this many slots differ, they fit in a few sections. */
    private static final int COMPARE_BATCH_SIZE = 1_000;
    /** Bounds the attempts to catch both sites at the same position while clients write. */
    private static final int MAX_COMPARE_ATTEMPTS = 1_000;

    private final SiteDirectory directory;
    private final Link link;
    private final SharedTargets shared;
    private final PeerProgress peer;
    private final ChangeSender sender;

    BucketComparer(SiteDirectory directory, Link link, SharedTargets shared, PeerProgress peer, ChangeSender sender) {
        this.directory = directory;
        this.link = link;
        this.shared = shared;
        this.peer = peer;
        this.sender = sender;
    }

    /** Compares a container after a role change, if the sites share a target. The caller must be its only sender. */
    void comparePointers(ContainerRef container) throws IOException, ObjectStoreException {
        if (peer.pointsToTargets() && !peer.knowsPointers(container, peer.get(container).there())) {
            String name = directory.findContainer(container).map(entry -> entry.name().value())
                    .orElse(container.value());
            OfBucket _ = compare(container, name, /* withReads= */ false);
        }
    }

    /** Compares a container with the peer's, and resends what differs. The caller must be its only sender. */
    OfBucket compare(ContainerRef container, String name, boolean withReads) throws IOException, ObjectStoreException {
        // Equal ciphertext is useless to a secondary that has lost a key file.
        shared.sendKeys();
        Optional<Mark> after = Optional.empty();
        long slots = 0;
        long bytes = 0;
        long mended = 0;
        Set<String> targets = shared.localFingerprints();
        boolean points = peer.pointsToTargets();
        Compared pair;
        do {
            pair = compare(container, after);
            if (!pair.equal()) {
                mended++;
                resendRange(container, after, pair.here.stretch().last());
                pair = compare(container, after);
                if (!pair.equal() && peer.get(container).late().isEmpty()) {
                    throw new IOException("bucket " + name + " still differs after "
                            + after.map(mark -> mark.key().value()).orElse("its beginning")
                            + " although it was sent again, which is a bug; please report it");
                }
            }
            boolean lacksExemptions = !pair.here.exemptions().equals(pair.there.exemptions())
                    || withReads && !pair.here.reads().equals(pair.there.reads());
            if (pair.equal() && (lacksExemptions || points && pair.peerHasMorePointers())) {
                resendRange(container, after.isPresent() ? after : markBeforeFirst(container),
                        pair.here.stretch().last());
            }
            slots += pair.here.slots();
            bytes += pair.here.bytes();
            after = pair.here.stretch().last();
        } while (after.isPresent());
        if (points) {
            // Any remote object that only the peer still references is outside this site's targets, or late.
            peer.recordCompared(container, targets);
        }
        return new OfBucket(name, pair.here.position(), slots, bytes, mended, peer.get(container).there().late());
    }

    private record Compared(Check here, Check there) {
        boolean equal() {
            return here.digest().equals(there.digest()) && here.settings().equals(there.settings());
        }

        /**
         * Returns whether the peer reads from a target some data that this site stores locally. Resending the range
         * gives it that data.
         */
        boolean peerHasMorePointers() {
            return there.remote() > here.remote();
        }
    }

    /** Returns a mark before the container's first slot. */
    private Optional<Mark> markBeforeFirst(ContainerRef container) throws ObjectStoreException {
        return directory.changeLog().listVersions(container, Optional.empty(), 1).slots().stream().findFirst()
                .map(held -> held.slot().key().value())
                .map(key -> key.substring(0, key.offsetByCodePoints(key.length(), -1)))
                .map(shorter -> new Mark(new ObjectKey(shorter.isEmpty() ? LOWEST_KEY : shorter), 0));
    }

    /** Resends the slots between two marks, in as many sections as needed. */
    private void resendRange(ContainerRef container, Optional<Mark> from, Optional<Mark> to)
            throws IOException, ObjectStoreException {
        Optional<Mark> at = from;
        for (int i = 0; i < MAX_COMPARE_ATTEMPTS; i++) {
            peer.restartListing(container, at);
            while (!sender.send(container)) {
                // There is no need to yield, since no other container waits for this thread.
            }
            // If no range was listed, pending changes were sent instead, and the listing is repeated.
            Optional<Section.Stretch> listed = peer.lastListed(container);
            if (listed.isPresent()) {
                at = listed.get().last();
                if (at.isEmpty() || to.isPresent() && !isBefore(at.get(), to.get())) {
                    return;
                }
            }
        }
        throw new IOException("part of the bucket could not be resent, because it changes continuously");
    }

    /** Slots sort by key, and newest first within a key. */
    private static boolean isBefore(Mark one, Mark other) {
        int keys = Arrays.compareUnsigned(one.key().utf8(), other.key().utf8());
        return keys < 0 || keys == 0 && one.position() > other.position();
    }

    /** Compares a range with both sites at the same position, so that concurrent writes do not show as differences. */
    private Compared compare(ContainerRef container, Optional<Mark> after) throws IOException, ObjectStoreException {
        for (int i = 0; i < MAX_COMPARE_ATTEMPTS; i++) {
            while (!sender.send(container, Long.MAX_VALUE)) {
                // There is no need to yield, since no other container waits for this thread.
            }
            Check here = directory.stream().digestVersions(container, after, COMPARE_BATCH_SIZE);
            if (here.position() == peer.get(container).there().position()
                    && link.send(new Message.Compare(container, here)) instanceof Message.Compared(Check there)
                    && there.position() == here.position()) {
                return new Compared(here, there);
            }
        }
        throw new IOException("the two sites could not be compared: one does not answer, or the bucket changes"
                + " continuously");
    }

}
