package io.spillway.replication.failover;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;

import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.directory.SealedSite.Role;
import io.spillway.cluster.directory.command.Cbor;
import io.spillway.cluster.registry.SyncRecord;
import io.spillway.replication.protocol.Link;
import io.spillway.replication.protocol.Message;
import io.spillway.replication.protocol.TimelineMarks;
import io.spillway.replication.protocol.TimelineMarks.Mark;
import io.spillway.replication.site.SiteContext;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Notices that either site was reverted to a snapshot or cloned. The primary stores a new random mark after it has sent
 * changes, and its next heartbeat has the secondary store it too. A primary that does not remember the secondary's mark
 * would reuse positions of the change logs, so it stops replicating. A secondary that lacks an acknowledged mark is
 * sent everything that it has lost.
 */
public final class SiteTimeline {
    /** Neither site can tell a reverted primary from an original whose clone has replicated first. */
    private static final String FAILOVER_RESULT = "whatever that would delete or overwrite is set aside; see spillway"
            + " site divergent list";

    static final String PEER_DIVERGED_MESSAGE = "the primary was reverted to a snapshot or cloned, and lacks changes"
            + " that this site has, so replication has stopped. Stop any clone. To continue with this site's data,"
            + " run here: spillway site promote --lost. At the other site, " + FAILOVER_RESULT;
    private static final String SELF_DIVERGED_MESSAGE = "the other site has changes from this one that this one does"
            + " not remember, so this site was reverted to a snapshot or cloned, and replication has stopped. Stop"
            + " any clone. To continue alone with this site's data, run here: spillway site remove. To continue with"
            + " the other site's, run there: spillway site promote --lost. Here, " + FAILOVER_RESULT;
    /** One refused heartbeat may have been delayed, or may come from a clone beside the sound primary. */
    private static final int REFUSALS_BEFORE_ALARM = 4;
    private static final String ROW = "timeline";
    private static final String DIVERGED = "diverged";
    /** An idle primary draws a mark this often, which outdates its snapshots. */
    private static final Duration IDLE_MARK_INTERVAL = Duration.ofMinutes(1);
    private static final Logger LOG = LoggerFactory.getLogger(SiteTimeline.class);

    private final SiteContext site;
    private final SyncRecord record;
    private final AtomicBoolean sentChanges = new AtomicBoolean();
    private volatile boolean diverged;
    private volatile Optional<Instant> revertNoticed = Optional.empty();
    private long lastMarkAt = System.nanoTime();
    private long peerRevertedAt;
    private long resentFor;
    /** Counts heartbeats of a diverged primary since the last one of a sound primary. */
    private int refusedHeartbeats;

    private record Stored(Mark sent, Mark acknowledged, Mark received, long revertedAt) {}

    public SiteTimeline(SiteContext site) {
        this.site = site;
        this.record = new SyncRecord(site.directory(), site.namespace());
        this.diverged = record.has(DIVERGED);
    }

    /** Returns a link that carries only heartbeats once this site has diverged. */
    public Link guard(Link link) {
        return request -> {
            if (!(request instanceof Message.Heartbeat)) {
                requireUndiverged();
            }
            try {
                return link.send(request);
            } finally {
                if (request instanceof Message.ApplySection || request instanceof Message.Accounts) {
                    sentChanges.set(true);
                }
            }
        };
    }

    /** Returns the marks for a heartbeat, with a new one if changes were sent since the last. */
    synchronized TimelineMarks advance() throws ObjectStoreException {
        Stored own = load();
        if (!diverged && own.sent.equals(own.acknowledged)
                && (sentChanges.getAndSet(false) || System.nanoTime() - lastMarkAt > IDLE_MARK_INTERVAL.toNanos())) {
            lastMarkAt = System.nanoTime();
            // Two machines that resume from one memory image may share the state of their random generators.
            store(new Stored(new Mark(own.sent.number() + 1, site.random().nextLong() ^ lastMarkAt), own.acknowledged,
                    own.received, own.revertedAt));
        }
        return marks();
    }

    synchronized TimelineMarks marks() {
        Stored own = load();
        return new TimelineMarks(own.sent, own.acknowledged, own.received, own.revertedAt, resentFor);
    }

    /** Compares this site's history with what the peer has stored of it. */
    synchronized void compare(TimelineMarks peer, Role role) throws ObjectStoreException {
        Stored own = load();
        peerRevertedAt = Math.max(peerRevertedAt, peer.revertedAt());
        boolean remembered = peer.received().equals(Mark.NONE) || marks().remembers(peer.received());
        if (!remembered && role != Role.FOLLOWS) {
            record.setFlag(DIVERGED, true);
            diverged = true;
        } else if (!remembered || peer.received().equals(own.sent)) {
            // A secondary holds only what its primary holds, so it may adopt a mark that it had forgotten.
            store(new Stored(peer.received(), peer.received(), own.received, own.revertedAt));
        }
    }

    /** Stores the mark of a heartbeat. Returns false if its sender has diverged and must be ignored. */
    synchronized boolean accept(TimelineMarks peer) throws ObjectStoreException {
        Stored own = load();
        if (!peer.remembers(own.received)) {
            refusedHeartbeats = Math.min(refusedHeartbeats + 1, REFUSALS_BEFORE_ALARM);
            return false;
        }
        refusedHeartbeats = 0;
        boolean reverted = own.received.number() < peer.acknowledged().number();
        // The number also has to grow if this site is reverted twice between two marks.
        store(new Stored(own.sent, own.acknowledged, peer.sent(),
                reverted ? Math.max(peer.sent().number(), peer.resentFor() + 1) : own.revertedAt));
        if (reverted) {
            LOG.warn("This site was reverted to an earlier state. The primary sends again what it has lost");
            revertNoticed = Optional.of(site.clock().instant());
        }
        return true;
    }

    /** Returns whether the peer remembers all that it has sent to this site. */
    synchronized boolean isSound(TimelineMarks peer) {
        return peer.remembers(load().received);
    }

    /** Returns whether the recovery point in this heartbeat takes account of this site's last revert. */
    synchronized boolean isAwareOfRevert(TimelineMarks peer) {
        return peer.resentFor() >= load().revertedAt;
    }

    /** Runs {@code resend} once after each revert of the secondary. */
    public synchronized void ifPeerReverted(Resend resend) throws ObjectStoreException {
        if (resentFor != peerRevertedAt) {
            resend.run();
            resentFor = peerRevertedAt;
        }
    }

    public interface Resend {
        void run() throws ObjectStoreException;
    }

    boolean hasDiverged() {
        return diverged;
    }

    /** Ends the divergence, once this site is the secondary and has set its own writes aside. */
    void resolve() throws ObjectStoreException {
        if (diverged) {
            record.setFlag(SyncRecord.DIVERGED_SETTINGS, true);
            new WithheldShreds(site).beginRejoin();
        }
        record.setFlag(DIVERGED, false);
        diverged = false;
    }

    synchronized boolean hasPeerDiverged() {
        return refusedHeartbeats >= REFUSALS_BEFORE_ALARM;
    }

    void requireUndiverged() throws IOException {
        if (diverged) {
            throw new IOException(SELF_DIVERGED_MESSAGE);
        }
    }

    /** Returns the text of an alarm, given this site's role and the secondary's recovery point. */
    public Optional<String> problem(Role role, Instant recoveryPoint) {
        if (diverged) {
            return Optional.of(SELF_DIVERGED_MESSAGE);
        }
        if (role != Role.FOLLOWS) {
            return Optional.empty();
        }
        return hasPeerDiverged()
                ? Optional.of(PEER_DIVERGED_MESSAGE)
                : revertNoticed.filter(recoveryPoint::isBefore).map(_ -> "this site was reverted to an earlier state,"
                        + " and is catching up with the primary; do not fail over until this alarm ends");
    }

    private Stored load() {
        return record.find(ROW).map(text -> Cbor.decodeBase64(text, Stored.class))
                .orElse(new Stored(Mark.NONE, Mark.NONE, Mark.NONE, 0));
    }

    private void store(Stored marks) throws ObjectStoreException {
        record.put(ROW, Optional.of(Cbor.encodeBase64(marks)));
    }
}
