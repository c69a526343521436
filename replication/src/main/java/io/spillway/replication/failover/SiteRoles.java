package io.spillway.replication.failover;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.Optional;

import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.schedule.Waits;
import io.spillway.cluster.api.verdict.SiteClaims;
import io.spillway.cluster.directory.ContainerEntries.ContainerEntry;
import io.spillway.cluster.directory.DivergentChange;
import io.spillway.cluster.directory.SealedSite.Role;
import io.spillway.cluster.directory.Section.Standing;
import io.spillway.cluster.directory.engine.adapter.DirectoryStream;
import io.spillway.cluster.registry.SealedSites;
import io.spillway.cluster.registry.SealedSites.Site;
import io.spillway.replication.protocol.Link;
import io.spillway.replication.protocol.Message;
import io.spillway.replication.protocol.Message.Response;
import io.spillway.replication.protocol.Message.SwitchoverMode;
import io.spillway.replication.protocol.Message.SwitchoverRequest;
import io.spillway.replication.protocol.Message.SwitchoverVerdict;
import io.spillway.replication.settings.TargetClaims;
import io.spillway.replication.site.Intervals;
import io.spillway.replication.site.SiteContext;
import io.spillway.replication.status.VerificationReport;
import io.spillway.replication.stream.BlockedBuckets;
import io.spillway.replication.stream.BucketStreams;
import io.spillway.replication.stream.ChangeSender;
import io.spillway.replication.stream.PeerLevel;
import io.spillway.replication.stream.ReplicatedBuckets;
import io.spillway.replication.stream.Replicator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides which site is primary. The higher epoch wins: an epoch is durable before its first write, and a site that
 * learns of a higher one becomes the secondary at once.
 */
public final class SiteRoles {
    private static final Logger LOG = LoggerFactory.getLogger(SiteRoles.class);
    private static final String SPLIT_BRAIN_MESSAGE = "split brain: both sites are primary. On the site that should"
            + " stay primary, run: spillway site promote"
            + " --lost. The other becomes the secondary and keeps its divergent writes";
    /** Client writes get 503 during a switchover. */
    static final Duration SWITCHOVER_TIMEOUT = Duration.ofSeconds(60);
    /** How long a promotion waits for a peer that has been silent. */
    public static final Duration PEER_PROBE_TIMEOUT = Duration.ofSeconds(3);
    /** A message may arrive this long after its sender was killed. */
    private static final Duration MAX_MESSAGE_DELAY = Duration.ofMillis(500);
    /** The recovery point is persisted at this interval, and kept in memory in between. */
    private static final Duration RECOVERY_POINT_SAVE_INTERVAL = Duration.ofSeconds(10);

    private final SiteContext siteContext;
    private final SealedSites sites;
    private final DirectoryStream stream;
    private final ReplicatedBuckets buckets;
    private final BucketStreams streams;
    private final DivergentWrites leftBehind;
    private final TargetClaims claims;
    private final SiteTimeline timeline;
    private final PeerLevel peerLevel;
    private final WithheldShreds shreds;
    private final LostPeerMark lostPeer;
    private final Duration peerTimeout;
    private final Instant confirmationDeadline;
    private volatile boolean roleConfirmed;
    private volatile boolean roleApplied;
    private volatile Optional<SwitchoverRequest> switchoverRequest = Optional.empty();
    /** When the wait for the peer to step down began. */
    private volatile Instant requestedAt = Instant.EPOCH;
    private volatile Optional<SwitchoverVerdict> switchoverResult = Optional.empty();
    private volatile @Nullable Instant lastContact;
    private volatile Instant recoveryPoint;
    private volatile Map<String, String> blockedAtPeer = Map.of();
    private volatile long peerEpoch;
    private volatile boolean peerIsSecondary;
    private volatile boolean peerIsPrimary;
    private volatile boolean closed;
    /** Whether the peer may hold an offer of the next epoch, which it could accept at any time. */
    private volatile boolean offered;
    private volatile Instant switchoverStartedAt;
    private volatile boolean peerAcceptsLate;

    /**
     * @param peerTimeout the time after which the peer counts as unreachable
     * @param confirmationTimeout how long the stored roles count as unconfirmed, unless the peer responds earlier
     */
    public SiteRoles(SiteContext siteContext, Site site, ReplicatedBuckets buckets, BucketStreams streams,
            DivergentWrites leftBehind, TargetClaims claims, SiteTimeline timeline, PeerLevel peerLevel,
            Duration peerTimeout, Duration confirmationTimeout) {
        this.siteContext = siteContext;
        this.sites = siteContext.sites();
        this.stream = siteContext.directory().stream();
        this.buckets = buckets;
        this.streams = streams;
        this.leftBehind = leftBehind;
        this.claims = claims;
        this.timeline = timeline;
        this.peerLevel = peerLevel;
        this.shreds = new WithheldShreds(siteContext);
        this.lostPeer = new LostPeerMark(siteContext);
        this.peerTimeout = peerTimeout;
        this.confirmationDeadline = siteContext.clock().instant().plus(confirmationTimeout);
        this.roleApplied = confirmationTimeout.isZero();
        this.recoveryPoint = site.complete();
        this.offered = site.role() == Role.HANDS_OVER;
        this.switchoverStartedAt = siteContext.clock().instant();
    }

    /** Returns why a restored site rejects writes, and what the operator can do. */
    public static String restoredMessage(Site other) {
        return "this site was restored from a backup, and site " + other.name()
                + " may have newer data. If that one is right, fail over to it; run there: spillway site promote"
                + " --lost. If this one is right, unpair the sites; run here: spillway site remove";
    }

    /** Truncates a time for display. */
    public static Instant truncateToSeconds(Instant time) {
        return time.truncatedTo(ChronoUnit.SECONDS);
    }

    public Site site() throws IOException {
        return sites.find().orElseThrow(() -> new IOException("the sites have been unpaired"));
    }

    /**
     * Returns the peer site, with this site's effective role. A primary accepts writes only once all its buckets do,
     * and once the peer, which may have been promoted meanwhile, has responded or timed out.
     */
    public Optional<Site> effectiveSite() {
        return sites.find().map(site -> site.role() == Role.WRITES
                && !(roleApplied && (roleConfirmed || !siteContext.clock().instant().isBefore(confirmationDeadline)))
                        ? site.withRole(Role.HANDS_OVER, site.epoch())
                        : site);
    }

    /** Returns the time of the last contact with the peer in this session. */
    public Optional<Instant> lastContact() {
        return Optional.ofNullable(lastContact);
    }

    public void recordContact() throws IOException {
        lastContact = siteContext.clock().instant();
        if (lostPeer.isSet()) {
            lostPeer.set(false);
        }
    }

    /** Returns whether a restore or a forced promotion has named the loss of the peer, which has not returned since. */
    public boolean isPeerDeclaredLost() throws IOException {
        return site().role() == Role.RESTORED || lostPeer.isSet();
    }

    /** Records that the peer is a secondary: only a secondary polls for requests, or sends none for a long time. */
    public void markPeerSecondary() {
        peerIsSecondary = true;
    }

    public boolean isPeerReachable() {
        return lastContact().filter(siteContext.clock().instant().minus(peerTimeout)::isBefore).isPresent();
    }

    /** Returns the time up to which the secondary has every change, except late objects. */
    public Instant recoveryPoint() {
        return recoveryPoint;
    }

    public void setRecoveryPoint(Instant time) {
        recoveryPoint = time;
    }

    /** Handles the peer's response to a heartbeat or offer, and demotes this site if the peer's epoch is higher. */
    public Message.SiteState handle(Response answer) throws IOException, ObjectStoreException {
        if (!(answer instanceof Message.SiteState other)) {
            throw new IOException(answer instanceof Message.Failed(String reason)
                    ? reason
                    : "the other site answered " + answer);
        }
        peerEpoch = other.epoch();
        peerIsSecondary = other.role() == Role.FOLLOWS;
        peerIsPrimary = other.role() == Role.WRITES;
        leftBehind.setPeerCount(other.left());
        leftBehind.changes().setPeerCount(other.changes().orElse(DivergentChange.Count.NONE));
        if (other.marks().isPresent()) {
            timeline.compare(other.marks().get(), site().role());
        }
        // A diverged primary must not displace this site, whatever epoch it has drawn.
        if (other.epoch() > site().epoch() && other.marks().map(timeline::isSound).orElse(true)) {
            becomeSecondary(other.epoch());
        }
        roleConfirmed = true;
        timeline.requireUndiverged();
        peerLevel.requireNoProblem();
        if (!peerIsSecondary && site().role() == Role.WRITES) {
            throw new IOException(SPLIT_BRAIN_MESSAGE);
        }
        return other;
    }

    /** Returns the object that each blocked bucket waits for at the primary, whichever site that is. */
    public Map<String, String> blockedBuckets() {
        return sites.find().filter(site -> site.role() == Role.FOLLOWS).isPresent()
                ? blockedAtPeer
                : streams.blocked().describe(Duration.ZERO);
    }

    /** Returns the alarm text if either site was reverted or cloned. */
    public Optional<String> divergence() {
        return sites.find().flatMap(site -> timeline.problem(site.role(), recoveryPoint)).or(shreds::problem);
    }

    /** Returns the alarm text if the peer's format level is too low for replication. */
    public Optional<String> outdatedPeer() {
        return peerLevel.problem();
    }

    /** Returns the alarm text if both sites are primary in the same epoch. */
    public Optional<String> splitBrain() {
        return sites.find().filter(site -> site.role() == Role.WRITES && peerIsPrimary && site.epoch() == peerEpoch)
                .map(_ -> SPLIT_BRAIN_MESSAGE);
    }

    public Message.SiteState handle(Message.Heartbeat beat) throws IOException, ObjectStoreException {
        Site site = site();
        peerEpoch = beat.epoch();
        if (beat.marks().isPresent()) {
            if (!timeline.accept(beat.marks().get())) {
                return heartbeatResponse();
            }
            timeline.compare(beat.marks().get(), site.role());
        }
        beat.finding().ifPresent(this::handle);
        blockedAtPeer = beat.blocked().orElse(Map.of());
        peerIsSecondary = beat.role() == Role.FOLLOWS;
        peerIsPrimary = beat.role() == Role.WRITES;
        if (beat.epoch() > site.epoch() && beat.role() == Role.WRITES) {
            becomeSecondary(beat.epoch());
        } else if (site.role() == Role.FOLLOWS && beat.epoch() == site.epoch() && beat.complete().isAfter(recoveryPoint)
                && beat.marks().map(timeline::isAwareOfRevert).orElse(true)) {
            recoveryPoint = beat.complete();
            if (recoveryPoint.isAfter(site.complete().plus(RECOVERY_POINT_SAVE_INTERVAL))) {
                sites.update(same -> same.completeUpTo(recoveryPoint));
            }
        }
        roleConfirmed = true;
        return heartbeatResponse();
    }

    private synchronized void handle(SwitchoverVerdict other) {
        if (switchoverRequest.filter(mine -> mine.number() == other.wish()).isPresent()) {
            switchoverResult = Optional.of(other);
            requestedAt = other.proof().isPresent() ? requestedAt : siteContext.clock().instant();
            switchoverRequest = other.refusal().isPresent() ? Optional.empty() : switchoverRequest;
        }
    }

    public Message.SiteState handle(Message.OfferPrimaryRole offer) throws IOException, ObjectStoreException {
        Site site = site();
        if (site.role() == Role.FOLLOWS && offer.epoch() > site.epoch()) {
            becomePrimary(offer.epoch());
        }
        return heartbeatResponse();
    }

    private Message.SiteState heartbeatResponse() throws IOException {
        Site site = site();
        return new Message.SiteState(site.role(), site.epoch(), switchoverRequest, leftBehind.localCount(),
                siteContext.targets().fingerprints(), Optional.of(siteContext.directory().levels().current().number()),
                Optional.of(leftBehind.changes().localCount()), Optional.of(timeline.marks()));
    }

    /**
     * Makes this site the primary. The epoch is durable before the first bucket accepts writes, and the role takes
     * effect after the last one does.
     */
    private synchronized void becomePrimary(long epoch) throws IOException, ObjectStoreException {
        if (epoch <= site().epoch()) {
            return;
        }
        claims.recordClaims(epoch);
        roleApplied = false;
        sites.update(same -> same.withRole(Role.WRITES, epoch));
        roleConfirmed = true;
        blockedAtPeer = Map.of();
        offered = false;
        switchoverRequest = Optional.empty();
        applyRole();
        siteContext.targets().refreshOwnership();
        LOG.info("this site is now the primary, in epoch {}", epoch);
    }

    private synchronized void becomeSecondary(long epoch) throws IOException, ObjectStoreException {
        if (epoch <= site().epoch()) {
            return;
        }
        if (!roleApplied) {
            // Every bucket must see every role change, even one that a crash interrupted.
            applyRoleToAll(site());
        }
        if (site().role() == Role.FOLLOWS) {
            // The peer stayed primary, which ends the switchover request. After a real role change, a request to switch
            // back may already be pending.
            switchoverRequest = Optional.empty();
        }
        roleApplied = false;
        sites.update(same -> same.withRole(Role.FOLLOWS, epoch));
        offered = false;
        LOG.info("the other site is now the primary, in epoch {}; this one is the secondary", epoch);
        applyRole();
    }

    /** Applies the site's role to each replicated bucket, unless that is done. A crash may have interrupted it. */
    public synchronized void applyRole() throws ObjectStoreException {
        Optional<Site> site = roleApplied ? Optional.empty() : sites.find();
        if (site.isPresent()) {
            applyRoleToAll(site.get());
            if (site.get().role() == Role.FOLLOWS) {
                timeline.resolve();
            }
            roleApplied = true;
        }
    }

    private void applyRoleToAll(Site site) throws ObjectStoreException {
        for (ContainerEntry container : siteContext.containers()) {
            try {
                applyRole(container, site);
            } catch (ObjectStoreException.Damaged e) {
                LOG.warn("bucket {} is damaged, and does not change its role with this site", container.name(), e);
            }
            streams.resetBucket(container.ref());
        }
    }

    private void applyRole(ContainerEntry container, Site site) throws ObjectStoreException {
        if (stream.isReplicaRetained(container.ref(), ChangeSender.FOLLOWER)) {
            // A retained site replica is independent of its original: the original accepts writes when its site does,
            // and the replica never does.
            return;
        }
        if (site.role() == Role.FOLLOWS && (buckets.isRefused(container.ref()) || buckets.wasRefused(container))) {
            buckets.markLocal(container);
        }
        if (site.role() == Role.FOLLOWS && buckets.isLocal(container)) {
            return;
        }
        boolean writing = stream.isWriting(container.ref());
        // A bucket that was never fully replicated stays read-only until the peer returns and completes it.
        if (site.role() == Role.WRITES && !writing && stream.replicationState(container.ref()).whole()) {
            stream.startWriting(container.ref(), site.epoch(), Optional.of(ChangeSender.FOLLOWER));
        } else if (site.role() == Role.FOLLOWS) {
            boolean replicated = stream.isFollowed(container.ref(), ChangeSender.FOLLOWER);
            if (writing && (replicated || siteContext.isSelected(site, site.buckets(), container))) {
                stream.stopWriting(container.ref());
            }
            if (replicated && timeline.hasDiverged()) {
                leftBehind.setAsideDiverged(container.ref());
            }
            if (!replicated && !stream.isWriting(container.ref())
                    && (wasLastWriter(stream.replicationState(container.ref()))
                            || writing && stream.replicationState(container.ref()).position() == 0)) {
                leftBehind.setAsideAll(container.ref());
            }
        }
    }

    /** Returns whether the container has changes and its latest epoch belongs to this site. */
    public boolean wasLastWriter(Standing standing) {
        return standing.position() > 0 && standing.epochs().getLast().site().equals(siteContext.self());
    }

    /** Stops accepting writes, in preparation for a switchover to the peer. */
    public synchronized void beginSwitchover(SwitchoverRequest request) {
        peerAcceptsLate = request.accepts(SiteClaims.NO_LATE_OBJECTS.id());
        switchoverStartedAt = siteContext.clock().instant();
        sites.update(same -> same.role() == Role.WRITES ? same.withRole(Role.HANDS_OVER, same.epoch()) : same);
    }

    /**
     * Sends the remaining changes, and offers the primary role to the peer. On timeout this site stays primary, but
     * after an offer it must first confirm that the peer did not accept.
     */
    public void handOver(Link link, Replicator replicator) throws IOException, ObjectStoreException {
        long next = site().epoch() + 1;
        Instant end = switchoverStartedAt.plus(SWITCHOVER_TIMEOUT);
        try {
            // After a restart, the peer may already be the primary.
            Message.SiteState _ = handle(link.send(newHeartbeat(Optional.empty())));
            if (site().role() == Role.HANDS_OVER) {
                replicator.drainForSwitchover(site(), end, peerAcceptsLate);
                if (recordOffer(next)) {
                    Message.SiteState _ = handle(link.send(new Message.OfferPrimaryRole(next)));
                }
            }
        } catch (IOException | ObjectStoreException e) {
            if (siteContext.clock().instant().isAfter(end) && site().role() == Role.HANDS_OVER) {
                abortSwitchover(link, next, e);
            }
            throw e;
        }
    }

    /** Returns whether the offer may still be sent. An operator may have promoted this site again meanwhile. */
    private synchronized boolean recordOffer(long epoch) throws IOException {
        offered = site().role() == Role.HANDS_OVER && site().epoch() < epoch;
        return offered;
    }

    /** @param found the result of the peer's switchover request */
    public Message.Heartbeat newHeartbeat(Optional<SwitchoverVerdict> found) throws IOException, ObjectStoreException {
        Site site = site();
        return new Message.Heartbeat(siteContext.self(), site.role(), site.epoch(), recoveryPoint, found,
                Optional.of(timeline.advance()), Optional.of(streams.blocked().describe(Duration.ZERO)));
    }

    /** Aborts a switchover and stays primary. If the peer may hold an offer, it must acknowledge this first. */
    private void abortSwitchover(Link link, long epoch, Exception reason) throws IOException, ObjectStoreException {
        if (offered) {
            Response answer;
            try {
                answer = link.send(new Message.Heartbeat(siteContext.self(), Role.WRITES, epoch, recoveryPoint,
                        Optional.empty(), Optional.of(timeline.marks()), Optional.empty()));
            } catch (IOException e) {
                throw new IOException("the other site stopped answering during the failover: " + e.getMessage()
                        + ". If it is lost, make this site the primary again with: spillway site promote --lost", e);
            }
            if (!(answer instanceof Message.SiteState peer
                    && peer.role() == Role.FOLLOWS
                    && peer.epoch() == epoch)) {
                Message.SiteState _ = handle(answer);
                return;
            }
        }
        becomePrimary(epoch);
        throw new IOException("this site remains the primary: " + reason.getMessage(), reason);
    }

    /** Promotes this site without the peer's consent, and returns once it accepts writes. */
    public void promoteByForce() throws IOException {
        requireNotRestored();
        timeline.requireUndiverged();
        try {
            forcePromotion(isPeerAlive());
        } catch (ObjectStoreException e) {
            throw new IOException(e.getMessage(), e);
        }
        awaitPromotion(SwitchoverMode.NOW, List.of());
    }

    /** Asks the primary to step down, and returns once this site accepts writes. */
    public void switchOver(SwitchoverMode terms, List<String> accepted) throws IOException {
        requireSecondary();
        awaitPromotion(terms, accepted);
    }

    /** Returns the report of the verification that preceded the last switchover. */
    public VerificationReport switchoverReport() throws IOException {
        return switchoverResult.flatMap(SwitchoverVerdict::proof)
                .orElseThrow(() -> new IOException("this site is the primary, but the sites were not compared first"));
    }

    /** A restored site's objects may have lost their data, so it cannot simply resume either role. */
    private void requireNotRestored() throws IOException {
        if (site().role() == Role.RESTORED) {
            throw new IOException(restoredMessage(site()));
        }
    }

    /** Fails unless this site may ask for a switchover. */
    public void requireSecondary() throws IOException {
        requireNotRestored();
        timeline.requireUndiverged();
        if (site().role() == Role.WRITES) {
            throw new IOException("this site is already the primary");
        }
        Optional<String> outdated = peerLevel.problem();
        if (outdated.isPresent()) {
            throw new IOException("the roles were not changed: " + outdated.get()
                    + ". If that site is lost, run: spillway site promote --lost");
        }
        if (timeline.hasPeerDiverged()) {
            throw new IOException(SiteTimeline.PEER_DIVERGED_MESSAGE);
        }
        Optional<String> withheld = shreds.problem();
        if (withheld.isPresent()) {
            throw new IOException("the roles were not changed: " + withheld.get());
        }
    }

    private void awaitPromotion(SwitchoverMode terms, List<String> accepted) throws IOException {
        requestSwitchover(terms, accepted);
        Optional<Site> writing = pollPromotion();
        while (writing.isEmpty()) {
            if (closed || !Waits.sleep(Intervals.POLL)) {
                throw new IOException("the appliance is shutting down");
            }
            writing = pollPromotion();
        }
        claims.await(writing.get());
    }

    private synchronized void requestSwitchover(SwitchoverMode terms, List<String> accepted) throws IOException {
        switchoverResult = Optional.empty();
        switchoverRequest = site().role() == Role.WRITES
                ? Optional.empty()
                : Optional.of(new SwitchoverRequest(siteContext.random().nextLong(), terms, Optional.of(accepted)));
        requestedAt = siteContext.clock().instant();
    }

    /**
     * Returns whether the peer is alive right now. A primary, or a site in a switchover, sends or responds every
     * second.
     */
    private boolean isPeerAlive() throws IOException {
        Instant begun = siteContext.clock().instant();
        boolean talking = false;
        while (!talking && site().role() != Role.WRITES && isPeerReachable()
                && siteContext.clock().instant().isBefore(begun.plus(PEER_PROBE_TIMEOUT))) {
            if (closed || !Waits.sleep(Intervals.POLL)) {
                throw new IOException("the appliance is shutting down");
            }
            talking = lastContact().filter(begun.plus(MAX_MESSAGE_DELAY)::isBefore).isPresent();
        }
        return talking;
    }

    private synchronized void forcePromotion(boolean otherTalks) throws IOException, ObjectStoreException {
        Site site = site();
        // The peer may have accepted an offer without this site learning of it.
        long next = Math.max(site.epoch() + (offered ? 1 : 0), peerEpoch) + 1;
        lostPeer.set(!otherTalks);
        if (site.role() == Role.WRITES) {
            // The peer may have been promoted too. The higher epoch makes it the secondary when it returns.
            claims.recordClaims(next);
            sites.update(same -> same.withRole(Role.WRITES, next));
            roleConfirmed = true;
        } else if (otherTalks && !peerIsSecondary && !timeline.hasPeerDiverged() && peerLevel.problem().isEmpty()) {
            throw new IOException(
                    "the other site answers; without --lost, a planned failover waits for its latest writes");
        } else {
            siteContext.targets().supersedeKeys();
            shreds.reinstateWithheldKeys();
            becomePrimary(next);
        }
    }

    /** Returns the site once it is primary, or empty while the promotion is in progress. */
    private synchronized Optional<Site> pollPromotion() throws IOException {
        Optional<Site> writing = effectiveSite().filter(site -> site.role() == Role.WRITES);
        Optional<String> refusal = writing.isPresent() ? Optional.empty() : refusal(siteContext.clock().instant());
        if (refusal.isPresent()) {
            switchoverRequest = Optional.empty();
            throw new IOException(refusal.get());
        }
        return writing;
    }

    private Optional<String> refusal(Instant now) throws IOException {
        boolean over = now.isAfter(requestedAt.plus(SWITCHOVER_TIMEOUT).plus(peerTimeout));
        if (site().role() == Role.WRITES) {
            return over
                    ? Optional.of(
                            "this site has been promoted, but its buckets accept no writes yet; spillway site"
                                    + " status says why")
                    : Optional.empty();
        }
        if (switchoverRequest.isEmpty()) {
            Optional<String> reason = switchoverResult.flatMap(SwitchoverVerdict::refusal);
            return reason.isPresent()
                    ? reason
                    : Optional.of("the other site is still the primary; its spillway site status says why");
        }
        if (isPeerReachable() && peerIsSecondary && site().role() == Role.FOLLOWS
                && now.isAfter(requestedAt.plus(PEER_PROBE_TIMEOUT))) {
            return Optional.of(
                    "neither site is the primary; promote the one with the right data with: spillway site"
                            + " promote --lost");
        }
        if (!isPeerReachable() && now.isAfter(requestedAt.plus(PEER_PROBE_TIMEOUT))) {
            return Optional
                    .of("the other site does not answer. If it is lost, run this with --lost; the writes that"
                            + " it accepted "
                            + (recoveryPoint.equals(Instant.EPOCH)
                                    ? ""
                                    : "after " + truncateToSeconds(recoveryPoint)
                                            + " ")
                            + "will be missing");
        }
        Map<String, String> blocked = blockedAtPeer;
        if (peerIsPrimary && !blocked.isEmpty() && now.isAfter(requestedAt.plus(PEER_PROBE_TIMEOUT))) {
            return Optional.of("the roles were not changed: " + BlockedBuckets.join(blocked));
        }
        return over
                ? Optional.of("the other site has not given up the primary role; its spillway site status says why."
                        + " If it has a lost bucket, first salvage and discard that with spillway bucket salvage")
                : Optional.empty();
    }

    /** Fails any promotion that is still waiting. */
    public void close() {
        closed = true;
    }
}
