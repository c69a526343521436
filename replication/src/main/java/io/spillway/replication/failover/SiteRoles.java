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
    /** Clients get 503 meanwhile. */
    static final Duration HANDING_OVER = Duration.ofSeconds(60);
    /** Whoever asks for the writes waits so long for a site that has been silent. */
    public static final Duration ASKING = Duration.ofSeconds(3);
    /** What a site has said before it was killed may come so much later. */
    private static final Duration ON_THE_WAY = Duration.ofMillis(500);
    /** Durable so often; in between, it is in memory. */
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
    /** Since when the other site could have handed the writes over. */
    private volatile Instant asked = Instant.EPOCH;
    private volatile Optional<Finding> finding = Optional.empty();
    private volatile @Nullable Instant heard;
    private volatile Instant complete;
    private volatile long othersEpoch;
    private volatile boolean otherFollows;
    private volatile boolean otherWrites;
    private volatile boolean closed;
    /** Whether the other site may hold an offer of the next epoch, and take it up at any time. */
    private volatile boolean offered;
    private volatile Instant sealed;

    /**
     * @param silence after which the other site does not answer any more
     * @param doubt for how long it is not sure that the roles are as they were, unless the other site is heard before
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

    /** Why a site that was restored takes no writes, and what a person can do. */
    public static String restored(Site other) {
        return "this site was restored from a backup, and site " + other.name()
                + " may have newer data. If that one is right, fail over to it; run there: spillway site promote"
                + " --lost. If this one is right, unpair the sites; run here: spillway site remove";
    }

    /** As people read it. */
    public static Instant second(Instant time) {
        return time.truncatedTo(ChronoUnit.SECONDS);
    }

    public Site site() throws IOException {
        return sites.find().orElseThrow(() -> new IOException("the sites have been unpaired"));
    }

    /**
     * The other site, and what this one does now. It takes the writes when each bucket does, and when it has asked the other site,
     * which may have been chosen while this one was away, or has found nobody there.
     */
    public Optional<Site> acting() {
        return sites.find().map(site -> site.role() == Role.WRITES
                && !(settled && (greeted || !members.clock().instant().isBefore(sure)))
                        ? site.in(Role.HANDS_OVER, site.epoch())
                        : site);
    }

    /** When the other site was heard last, since the start. */
    public Optional<Instant> heard() {
        return Optional.ofNullable(heard);
    }

    public void hearNow() {
        heard = members.clock().instant();
    }

    /** Only a site that follows listens, or has nothing to say for long. */
    public void hearFollower() {
        otherFollows = true;
    }

    public boolean isThere() {
        return heard().filter(members.clock().instant().minus(silence)::isBefore).isPresent();
    }

    /** Up to which time the site that follows has everything that waits for no bytes. */
    public Instant complete() {
        return complete;
    }

    public void completeUpTo(Instant time) {
        complete = time;
    }

    // What the other site says of its role.

    /** Hears what the other site answers to a beat or an offer, and follows it if it has been chosen later. */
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

    /** Says what to do if either site was reverted or cloned. */
    public Optional<String> divergence() {
        return sites.find().flatMap(site -> timeline.problem(site.role(), complete));
    }

    /** Says what to do if both sites take writes and neither follows. */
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

    // How the roles change.

    /** The epoch is durable before the first bucket takes a write, and this site says that it takes them after the last one does. */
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
            // Each bucket knows of each choice, also where a crash cut it short.
            settleAll(site());
        }
        if (site().role() == Role.FOLLOWS) {
            // The other site has kept the writes. If it has just taken them, somebody may want them back already.
            wish = Optional.empty();
        }
        settled = false;
        sites.change(same -> same.in(Role.FOLLOWS, epoch));
        offered = false;
        LOG.info("the other site is now the primary, in epoch {}; this one is the secondary", epoch);
        settle();
    }

    /** Has each bucket of the pair do what its site does, unless that is so. A crash may have cut it short. */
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
            // Its copy stays as it is, so the two go their own ways: one takes writes when its site does, the other one never.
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
        // One that was never here whole stays as it is, until the other site is back and can go on.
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

    /** Whether this site has written last, and something. */
    public boolean isOwn(Standing standing) {
        return standing.position() > 0 && standing.epochs().getLast().site().equals(members.self());
    }

    /** Takes no more writes, since the other site is to have them. */
    public synchronized void seal() {
        sealed = members.clock().instant();
        sites.change(same -> same.role() == Role.WRITES ? same.in(Role.HANDS_OVER, same.epoch()) : same);
    }

    /**
     * Has the rest sent, and offers the writes to the other site. If that takes too long, they stay here. After an offer, this site
     * has to hear first that it was not taken.
     */
    public void handOver(Link link) throws IOException, ObjectStoreException {
        long next = site().epoch() + 1;
        Instant end = sealed.plus(HANDING_OVER);
        try {
            // After a restart, the other site may have the writes already.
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

    /** A person may have had this site take the writes back meanwhile. */
    private synchronized boolean offers(long epoch) throws IOException {
        offered = site().role() == Role.HANDS_OVER && site().epoch() < epoch;
        return offered;
    }

    /** @param found what has come of the other site's wish for the writes */
    public Message.Beat beat(Optional<Finding> found) throws IOException, ObjectStoreException {
        Site site = site();
        return new Message.Beat(members.self(), site.role(), site.epoch(), complete, found, timeline.advance());
    }

    /** The writes stay here. The other site has heard of it if it could have taken them. */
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
        throw new IOException("the writes stay here: " + reason.getMessage(), reason);
    }

    /**
     * Has this site take the writes, and returns when it does.
     *
     * @param lost whether the other site is gone, so that it need not be asked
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

    /** Has this site take the writes once nothing differs between the two. */
    public VerificationReport failBack() throws IOException {
        requireNotRestored();
        requireFollows();
        Site _ = await(Terms.AFTER_COMPARISON);
        return finding.flatMap(Finding::proof)
                .orElseThrow(() -> new IOException("this site is the primary, but the sites were not compared first"));
    }

    /** Its objects may have lost their bytes, so it can neither follow nor be followed as if nothing had happened. */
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
                throw new IOException("the appliance stops");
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

    /** Whether the other site is there now. One that has the writes, or is offered them, says or answers something each second. */
    private boolean isTalking() throws IOException {
        Instant begun = members.clock().instant();
        boolean talking = false;
        while (!talking && site().role() != Role.WRITES && isThere()
                && members.clock().instant().isBefore(begun.plus(ASKING))) {
            if (closed || !Waits.sleep(Intervals.PAUSE)) {
                throw new IOException("the appliance stops");
            }
            talking = heard().filter(begun.plus(ON_THE_WAY)::isBefore).isPresent();
        }
        return talking;
    }

    private synchronized void choose(boolean otherTalks) throws IOException, ObjectStoreException {
        Site site = site();
        // The other site may have taken an offer up that this one knows nothing more of.
        long next = Math.max(site.epoch() + (offered ? 1 : 0), othersEpoch) + 1;
        if (site.role() == Role.WRITES) {
            // The other site may have been chosen too. This one is chosen now, and that one follows when it is back.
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

    /** This site, if it takes the writes; empty as long as it may come to that. */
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
                    .of("the other site does not answer. If it is lost, run this with --lost; what it took "
                            + (complete.equals(Instant.EPOCH) ? "" : "after " + second(complete) + " ")
                            + "is missing then");
        }
        return over
                ? Optional.of("the other site has not given up the primary role; its spillway site status says why."
                        + " If it has a lost bucket, first salvage and discard that with spillway bucket salvage")
                : Optional.empty();
    }

    /** Nobody waits for the writes any longer. */
    public void close() {
        closed = true;
    }
}
