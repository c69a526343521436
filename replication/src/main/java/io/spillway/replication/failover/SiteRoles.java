package io.spillway.replication.failover;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Optional;

import io.spillway.cluster.api.format.FormatLevel;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.schedule.Waits;
import io.spillway.cluster.directory.ContainerEntries.ContainerEntry;
import io.spillway.cluster.directory.SealedSite.Role;
import io.spillway.cluster.directory.Section.Standing;
import io.spillway.cluster.directory.engine.DirectoryStream;
import io.spillway.cluster.registry.SealedSites;
import io.spillway.cluster.registry.SealedSites.Site;
import io.spillway.replication.protocol.Link;
import io.spillway.replication.protocol.Message;
import io.spillway.replication.protocol.Message.Answered;
import io.spillway.replication.protocol.Message.Finding;
import io.spillway.replication.protocol.Message.Terms;
import io.spillway.replication.protocol.Message.Wish;
import io.spillway.replication.settings.TargetClaims;
import io.spillway.replication.site.Intervals;
import io.spillway.replication.site.SiteContext;
import io.spillway.replication.status.VerificationReport;
import io.spillway.replication.stream.ChangeSender;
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
    private static final String BOTH_WRITE = "split brain: both sites are primary. On the site that should stay primary, run: spillway site promote"
            + " --lost. The other becomes the secondary and keeps its divergent writes";
    /** Client writes get 503 during a switchover. */
    static final Duration HANDING_OVER = Duration.ofSeconds(60);
    /** How long a promotion waits for a peer that has been silent. */
    public static final Duration ASKING = Duration.ofSeconds(3);
    /** A message may arrive this long after its sender was killed. */
    private static final Duration ON_THE_WAY = Duration.ofMillis(500);
    /** The recovery point is persisted at this interval, and kept in memory in between. */
    private static final Duration NOTE_COMPLETE = Duration.ofSeconds(10);

    private final SiteContext members;
    private final SealedSites sites;
    private final DirectoryStream stream;
    private final Replicator replicator;
    private final DivergentWrites leftBehind;
    private final TargetClaims claims;
    private final SiteTimeline timeline;
    private final Duration silence;
    private final Instant sure;
    private volatile boolean greeted;
    private volatile boolean settled;
    private volatile Optional<Wish> wish = Optional.empty();
    /** When the wait for the peer to step down began. */
    private volatile Instant asked = Instant.EPOCH;
    private volatile Optional<Finding> finding = Optional.empty();
    private volatile @Nullable Instant heard;
    private volatile Instant complete;
    private volatile long othersEpoch;
    private volatile boolean otherFollows;
    private volatile boolean otherWrites;
    private volatile boolean closed;
    /** Whether the peer may hold an offer of the next epoch, which it could accept at any time. */
    private volatile boolean offered;
    private volatile Instant sealed;

    /**
     * @param silence the time after which the peer counts as unreachable
     * @param doubt how long the stored roles count as unconfirmed, unless the peer responds earlier
     */
    public SiteRoles(SiteContext members, Site site, Replicator replicator, DivergentWrites leftBehind,
            TargetClaims claims, SiteTimeline timeline, Duration silence, Duration doubt) {
        this.members = members;
        this.sites = members.sites();
        this.stream = members.directory().stream();
        this.replicator = replicator;
        this.leftBehind = leftBehind;
        this.claims = claims;
        this.timeline = timeline;
        this.silence = silence;
        this.sure = members.clock().instant().plus(doubt);
        this.settled = doubt.isZero();
        this.complete = site.complete();
        this.offered = site.role() == Role.HANDS_OVER;
        this.sealed = members.clock().instant();
    }

    /** Returns why a restored site rejects writes, and what the operator can do. */
    public static String restored(Site other) {
        return "this site was restored from a backup, and site " + other.name()
                + " may have newer data. If that one is right, fail over to it; run there: spillway site promote"
                + " --lost. If this one is right, unpair the sites; run here: spillway site remove";
    }

    /** Truncates a time for display. */
    public static Instant second(Instant time) {
        return time.truncatedTo(ChronoUnit.SECONDS);
    }

    public Site site() throws IOException {
        return sites.find().orElseThrow(() -> new IOException("the sites have been unpaired"));
    }

    /**
     * Returns the peer site, with this site's effective role. A primary accepts writes only once all its buckets do,
     * and once the peer, which may have been promoted meanwhile, has responded or timed out.
     */
    public Optional<Site> acting() {
        return sites.find().map(site -> site.role() == Role.WRITES
                && !(settled && (greeted || !members.clock().instant().isBefore(sure)))
                        ? site.in(Role.HANDS_OVER, site.epoch())
                        : site);
    }

    /** Returns the time of the last contact with the peer in this session. */
    public Optional<Instant> heard() {
        return Optional.ofNullable(heard);
    }

    public void hearNow() {
        heard = members.clock().instant();
    }

    /** Records that the peer is a secondary: only a secondary polls for requests, or sends none for a long time. */
    public void hearFollower() {
        otherFollows = true;
    }

    public boolean isThere() {
        return heard().filter(members.clock().instant().minus(silence)::isBefore).isPresent();
    }

    /** Returns the time up to which the secondary has every change, except late objects. */
    public Instant complete() {
        return complete;
    }

    public void completeUpTo(Instant time) {
        complete = time;
    }


    /** Handles the peer's response to a heartbeat or offer, and demotes this site if the peer's epoch is higher. */
    public Message.Heard hear(Answered answer) throws IOException, ObjectStoreException {
        if (!(answer instanceof Message.Heard other)) {
            throw new IOException(answer instanceof Message.Failed(String reason)
                    ? reason
                    : "the other site answered " + answer);
        }
        replicator.levelThere(other.level().orElse(FormatLevel.BASE.number()));
        othersEpoch = other.epoch();
        otherFollows = other.role() == Role.FOLLOWS;
        otherWrites = other.role() == Role.WRITES;
        leftBehind.countThere(other.left());
        leftBehind.changes().countAtPeer(other.changes());
        if (other.marks().isPresent()) {
            timeline.compare(other.marks().get(), site().role());
        }
        // A diverged primary must not displace this site, whatever epoch it has drawn.
        if (other.epoch() > site().epoch() && other.marks().map(timeline::isSound).orElse(true)) {
            follow(other.epoch());
        }
        greeted = true;
        timeline.requireUndiverged();
        if (!otherFollows && site().role() == Role.WRITES) {
            throw new IOException(BOTH_WRITE);
        }
        return other;
    }

    /** Returns the alarm text if either site was reverted or cloned. */
    public Optional<String> divergence() {
        return sites.find().flatMap(site -> timeline.problem(site.role(), complete));
    }

    /** Returns the alarm text if both sites are primary in the same epoch. */
    public Optional<String> split() {
        return sites.find().filter(site -> site.role() == Role.WRITES && otherWrites && site.epoch() == othersEpoch)
                .map(_ -> BOTH_WRITE);
    }

    public Message.Heard hear(Message.Beat beat) throws IOException, ObjectStoreException {
        Site site = site();
        othersEpoch = beat.epoch();
        if (beat.marks().isPresent()) {
            if (!timeline.accept(beat.marks().get())) {
                return answer();
            }
            timeline.compare(beat.marks().get(), site.role());
        }
        beat.finding().ifPresent(this::hear);
        otherFollows = beat.role() == Role.FOLLOWS;
        otherWrites = beat.role() == Role.WRITES;
        if (beat.epoch() > site.epoch() && beat.role() == Role.WRITES) {
            follow(beat.epoch());
        } else if (site.role() == Role.FOLLOWS && beat.epoch() == site.epoch() && beat.complete().isAfter(complete)
                && beat.marks().map(timeline::isAwareOfRevert).orElse(true)) {
            complete = beat.complete();
            if (complete.isAfter(site.complete().plus(NOTE_COMPLETE))) {
                sites.change(same -> same.completeUpTo(complete));
            }
        }
        greeted = true;
        return answer();
    }

    private synchronized void hear(Finding other) {
        if (wish.filter(mine -> mine.number() == other.wish()).isPresent()) {
            finding = Optional.of(other);
            asked = other.proof().isPresent() ? asked : members.clock().instant();
            wish = other.refusal().isPresent() ? Optional.empty() : wish;
        }
    }

    public Message.Heard hear(Message.Offer offer) throws IOException, ObjectStoreException {
        Site site = site();
        if (site.role() == Role.FOLLOWS && offer.epoch() > site.epoch()) {
            takeOver(offer.epoch());
        }
        return answer();
    }

    private Message.Heard answer() throws IOException {
        Site site = site();
        return new Message.Heard(site.role(), site.epoch(), wish, leftBehind.counted(),
                members.targets().fingerprints(), Optional.of(members.directory().levels().current().number()),
                Optional.of(leftBehind.changes().local()), timeline.marks());
    }


    /**
     * Makes this site the primary. The epoch is durable before the first bucket accepts writes, and the role takes
     * effect after the last one does.
     */
    private synchronized void takeOver(long epoch) throws IOException, ObjectStoreException {
        if (epoch <= site().epoch()) {
            return;
        }
        claims.promoting(epoch);
        settled = false;
        sites.change(same -> same.in(Role.WRITES, epoch));
        greeted = true;
        offered = false;
        wish = Optional.empty();
        settle();
        members.targets().lookAgain();
        LOG.info("this site is now the primary, in epoch {}", epoch);
    }

    private synchronized void follow(long epoch) throws IOException, ObjectStoreException {
        if (epoch <= site().epoch()) {
            return;
        }
        if (!settled) {
            // Every bucket must see every role change, even one that a crash interrupted.
            settleAll(site());
        }
        if (site().role() == Role.FOLLOWS) {
            // The peer stayed primary, which ends the switchover request. After a real role change, a request to switch
            // back may already be pending.
            wish = Optional.empty();
        }
        settled = false;
        sites.change(same -> same.in(Role.FOLLOWS, epoch));
        offered = false;
        LOG.info("the other site is now the primary, in epoch {}; this one is the secondary", epoch);
        settle();
    }

    /** Applies the site's role to each replicated bucket, unless that is done. A crash may have interrupted it. */
    public synchronized void settle() throws ObjectStoreException {
        Optional<Site> site = settled ? Optional.empty() : sites.find();
        if (site.isPresent()) {
            settleAll(site.get());
            if (site.get().role() == Role.FOLLOWS) {
                timeline.resolve();
            }
            settled = true;
        }
    }

    private void settleAll(Site site) throws ObjectStoreException {
        for (ContainerEntry container : replicator.chosen().containers()) {
            try {
                settle(container, site);
            } catch (ObjectStoreException.Damaged e) {
                LOG.warn("bucket {} is damaged, and does not change its role with this site", container.name(), e);
            }
            replicator.forget(container.ref());
        }
    }

    private void settle(ContainerEntry container, Site site) throws ObjectStoreException {
        if (stream.keepsCopy(container.ref(), ChangeSender.FOLLOWER)) {
            // A retained site replica is independent of its original: the original accepts writes when its site does,
            // and the replica never does.
            return;
        }
        if (site.role() == Role.FOLLOWS
                && (replicator.isRefused(container.ref()) || replicator.chosen().wasRefused(container))) {
            replicator.chosen().keepOwn(container);
        }
        if (site.role() == Role.FOLLOWS && replicator.chosen().isOwn(container)) {
            return;
        }
        boolean writing = stream.isWriting(container.ref());
        // A bucket that was never fully replicated stays read-only until the peer returns and completes it.
        if (site.role() == Role.WRITES && !writing && stream.standing(container.ref()).whole()) {
            stream.startWriting(container.ref(), site.epoch(), Optional.of(ChangeSender.FOLLOWER));
        } else if (site.role() == Role.FOLLOWS) {
            boolean told = stream.isFollowed(container.ref(), ChangeSender.FOLLOWER);
            if (writing && (told || members.isChosen(site, site.buckets(), container))) {
                stream.stopWriting(container.ref());
            }
            if (told && timeline.hasDiverged()) {
                leftBehind.leaveUnacknowledged(container.ref(), writing);
            }
            if (!told && !stream.isWriting(container.ref()) && (isOwn(stream.standing(container.ref()))
                    || writing && stream.standing(container.ref()).position() == 0)) {
                leftBehind.leave(container.ref());
            }
        }
    }

    /** Returns whether the container has changes and its latest epoch belongs to this site. */
    public boolean isOwn(Standing standing) {
        return standing.position() > 0 && standing.epochs().getLast().site().equals(members.self());
    }

    /** Stops accepting writes, in preparation for a switchover to the peer. */
    public synchronized void seal() {
        sealed = members.clock().instant();
        sites.change(same -> same.role() == Role.WRITES ? same.in(Role.HANDS_OVER, same.epoch()) : same);
    }

    /**
     * Sends the remaining changes, and offers the primary role to the peer. On timeout this site stays primary, but
     * after an offer it must first confirm that the peer did not accept.
     */
    public void handOver(Link link) throws IOException, ObjectStoreException {
        long next = site().epoch() + 1;
        Instant end = sealed.plus(HANDING_OVER);
        try {
            // After a restart, the peer may already be the primary.
            Message.Heard _ = hear(link.say(beat(Optional.empty())));
            if (site().role() == Role.HANDS_OVER) {
                replicator.sendRest(site(), end);
                if (offers(next)) {
                    Message.Heard _ = hear(link.say(new Message.Offer(next)));
                }
            }
        } catch (IOException | ObjectStoreException e) {
            if (members.clock().instant().isAfter(end) && site().role() == Role.HANDS_OVER) {
                keep(link, next, e);
            }
            throw e;
        }
    }

    /** Returns whether the offer may still be sent. An operator may have promoted this site again meanwhile. */
    private synchronized boolean offers(long epoch) throws IOException {
        offered = site().role() == Role.HANDS_OVER && site().epoch() < epoch;
        return offered;
    }

    /** @param found the result of the peer's switchover request */
    public Message.Beat beat(Optional<Finding> found) throws IOException, ObjectStoreException {
        Site site = site();
        return new Message.Beat(members.self(), site.role(), site.epoch(), complete, found, timeline.advance());
    }

    /** Aborts a switchover and stays primary. If the peer may hold an offer, it must acknowledge this first. */
    private void keep(Link link, long epoch, Exception reason) throws IOException, ObjectStoreException {
        if (offered) {
            Answered answer;
            try {
                answer = link.say(new Message.Beat(members.self(), Role.WRITES, epoch, complete, Optional.empty(),
                        timeline.marks()));
            } catch (IOException e) {
                throw new IOException("the other site stopped answering during the failover: " + e.getMessage()
                        + ". If it is lost, make this site the primary again with: spillway site promote --lost", e);
            }
            if (!(answer instanceof Message.Heard(Role role, long there, Optional<Wish> _, long _, var _, var _, var _, var _)
                    && role == Role.FOLLOWS
                    && there == epoch)) {
                Message.Heard _ = hear(answer);
                return;
            }
        }
        takeOver(epoch);
        throw new IOException("this site remains the primary: " + reason.getMessage(), reason);
    }

    /**
     * Promotes this site to primary, and returns once it accepts writes.
     *
     * @param lost whether the peer is gone, so that its consent is not needed
     */
    public Site promote(boolean lost) throws IOException {
        requireNotRestored();
        timeline.requireUndiverged();
        if (lost) {
            try {
                choose(isTalking());
            } catch (ObjectStoreException e) {
                throw new IOException(e.getMessage(), e);
            }
        } else {
            requireFollows();
        }
        return await(Terms.NOW);
    }

    /** Promotes this site once verification finds no difference between the sites. */
    public VerificationReport failBack() throws IOException {
        requireNotRestored();
        requireFollows();
        Site _ = await(Terms.AFTER_COMPARISON);
        return finding.flatMap(Finding::proof)
                .orElseThrow(() -> new IOException("this site is the primary, but the sites were not compared first"));
    }

    /** A restored site's objects may have lost their data, so it cannot simply resume either role. */
    private void requireNotRestored() throws IOException {
        if (site().role() == Role.RESTORED) {
            throw new IOException(restored(site()));
        }
    }

    private void requireFollows() throws IOException {
        if (site().role() == Role.WRITES) {
            throw new IOException("this site is already the primary");
        }
        if (timeline.hasPeerDiverged()) {
            throw new IOException(SiteTimeline.DIVERGED_THERE);
        }
    }

    private Site await(Terms terms) throws IOException {
        ask(terms);
        Optional<Site> writing = writing();
        while (writing.isEmpty()) {
            if (closed || !Waits.sleep(Intervals.PAUSE)) {
                throw new IOException("the appliance is shutting down");
            }
            writing = writing();
        }
        claims.await(writing.get());
        return writing.get();
    }

    private synchronized void ask(Terms terms) throws IOException {
        finding = Optional.empty();
        wish = site().role() == Role.WRITES
                ? Optional.empty()
                : Optional.of(new Wish(members.random().nextLong(), terms));
        asked = members.clock().instant();
    }

    /**
     * Returns whether the peer is alive right now. A primary, or a site in a switchover, sends or responds every
     * second.
     */
    private boolean isTalking() throws IOException {
        Instant begun = members.clock().instant();
        boolean talking = false;
        while (!talking && site().role() != Role.WRITES && isThere()
                && members.clock().instant().isBefore(begun.plus(ASKING))) {
            if (closed || !Waits.sleep(Intervals.PAUSE)) {
                throw new IOException("the appliance is shutting down");
            }
            talking = heard().filter(begun.plus(ON_THE_WAY)::isBefore).isPresent();
        }
        return talking;
    }

    private synchronized void choose(boolean otherTalks) throws IOException, ObjectStoreException {
        Site site = site();
        // The peer may have accepted an offer without this site learning of it.
        long next = Math.max(site.epoch() + (offered ? 1 : 0), othersEpoch) + 1;
        if (site.role() == Role.WRITES) {
            // The peer may have been promoted too. The higher epoch makes it the secondary when it returns.
            claims.promoting(next);
            sites.change(same -> same.in(Role.WRITES, next));
            greeted = true;
        } else if (otherTalks && !otherFollows && !timeline.hasPeerDiverged()) {
            throw new IOException("the other site answers; without --lost, a planned failover loses no data");
        } else {
            members.targets().supersedeKeys();
            takeOver(next);
        }
    }

    /** Returns the site once it is primary, or empty while the promotion is in progress. */
    private synchronized Optional<Site> writing() throws IOException {
        Optional<Site> writing = acting().filter(site -> site.role() == Role.WRITES);
        Optional<String> refusal = writing.isPresent() ? Optional.empty() : refusal(members.clock().instant());
        if (refusal.isPresent()) {
            wish = Optional.empty();
            throw new IOException(refusal.get());
        }
        return writing;
    }

    private Optional<String> refusal(Instant now) throws IOException {
        boolean over = now.isAfter(asked.plus(HANDING_OVER).plus(silence));
        if (site().role() == Role.WRITES) {
            return over
                    ? Optional.of(
                            "this site has been promoted, but its buckets accept no writes yet; spillway site status says why")
                    : Optional.empty();
        }
        if (wish.isEmpty()) {
            Optional<String> reason = finding.flatMap(Finding::refusal);
            return reason.isPresent()
                    ? reason
                    : Optional.of("the other site is still the primary; its spillway site status says why");
        }
        if (isThere() && otherFollows && site().role() == Role.FOLLOWS && now.isAfter(asked.plus(ASKING))) {
            return Optional.of(
                    "neither site is the primary; promote the one with the right data with: spillway site promote --lost");
        }
        if (!isThere() && now.isAfter(asked.plus(ASKING))) {
            return Optional
                    .of("the other site does not answer. If it is lost, run this with --lost; the writes that it accepted "
                            + (complete.equals(Instant.EPOCH) ? "" : "after " + second(complete) + " ")
                            + "will be missing");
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
