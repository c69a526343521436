package io.spillway.replication;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;

import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.schedule.Waits;
import io.spillway.cluster.api.verdict.Depth;
import io.spillway.cluster.directory.ContainerEntries.ContainerEntry;
import io.spillway.cluster.directory.SealedSite.Role;
import io.spillway.cluster.directory.engine.adapter.DirectoryStream;
import io.spillway.cluster.registry.SealedSites;
import io.spillway.cluster.registry.SealedSites.Site;
import io.spillway.replication.failover.DivergentWrites;
import io.spillway.replication.failover.FailoverDrill;
import io.spillway.replication.failover.SiteRoles;
import io.spillway.replication.failover.SiteTimeline;
import io.spillway.replication.failover.SwitchoverCheck;
import io.spillway.replication.failover.WithheldShreds;
import io.spillway.replication.protocol.Link;
import io.spillway.replication.protocol.Message;
import io.spillway.replication.protocol.Message.Response;
import io.spillway.replication.protocol.Message.SiteRequest;
import io.spillway.replication.protocol.MessageFormat;
import io.spillway.replication.protocol.MessageFormat.Numbered;
import io.spillway.replication.settings.SettingsReplica;
import io.spillway.replication.settings.SettingsSync;
import io.spillway.replication.settings.TargetClaims;
import io.spillway.replication.site.Intervals;
import io.spillway.replication.site.PeerRootKeys;
import io.spillway.replication.site.SiteContext;
import io.spillway.replication.status.Assessed;
import io.spillway.replication.status.BucketProgress;
import io.spillway.replication.status.DrillReport;
import io.spillway.replication.status.PairStatus;
import io.spillway.replication.status.ReplicationLag;
import io.spillway.replication.status.SettingDifference;
import io.spillway.replication.status.SettingsStatus;
import io.spillway.replication.status.VerificationReport;
import io.spillway.replication.stream.BucketAnnouncer;
import io.spillway.replication.stream.BucketStreams;
import io.spillway.replication.stream.ChangeReceiver;
import io.spillway.replication.stream.ChangeSender;
import io.spillway.replication.stream.PeerLevel;
import io.spillway.replication.stream.PointerVerifier;
import io.spillway.replication.stream.ReplicatedBuckets;
import io.spillway.replication.stream.Replicator;
import io.spillway.replication.stream.SharedTargetSync;
import io.spillway.replication.stream.StoredRules;
import io.spillway.replication.transport.BulkPollers;
import io.spillway.replication.transport.BulkPolls;
import io.spillway.replication.transport.LongPollLink;
import io.spillway.replication.transport.PairKey;
import io.spillway.replication.transport.PeerCall;
import io.spillway.replication.transport.PeerSiteClient;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The session between two paired sites: heartbeats, the primary's change stream, and role changes. */
final class ReplicationSession implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ReplicationSession.class);
    private static final String POLL_PATH = PeerCall.PREFIX + "listen";
    private static final String BULK_POLL_PATH = PeerCall.PREFIX + "fetch";
    private static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(30);
    /** The longest wait between rounds while nothing changes, which bounds the age of an idle pair's recovery point. */
    private static final Duration IDLE_WAIT = Duration.ofMillis(500);
    /** A short delay after an idle period lets further changes share the first one's batch. */
    private static final Duration BATCH_DELAY = Duration.ofMillis(20);

    private final SiteContext siteContext;
    private final SealedSites sites;
    private final PairKey key;
    private final Optional<PeerSiteClient> peerClient;
    private final LongPollLink awaited;
    private final BulkPolls bulk;
    private final Optional<BulkPollers> pollers;
    private final SiteRoles roles;
    private final SharedTargetSync targets;
    private final StoredRules rules;
    private final BucketStreams streams;
    private final ReplicatedBuckets buckets;
    private final BucketAnnouncer announcer;
    private final Replicator replicator;
    private final ChangeReceiver receiver;
    private final SettingsReplica replica;
    private final SettingsSync settings;
    private final TargetClaims claims;
    private final SiteTimeline timeline;
    private final PeerLevel peerLevel;
    private final DivergentWrites leftBehind;
    private final PeerOutageAlarm outageAlarm;
    private final SiteAlarms alarms;
    private final SwitchoverCheck switchoverCheck;
    private final FailoverDrill drill;
    private final RetainedReplicas copies;
    private final Promotions promotions;
    private final ReadinessChecks readiness;
    private final PairStatusReader statusReader;
    private final WithheldShreds shreds;
    private final PeerRootKeys rootKeys;
    private final Link link;
    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
    private final AtomicLong polledRequests = new AtomicLong();
    private volatile @Nullable String problem;
    private Instant lastBeat = Instant.EPOCH;
    private Message.AccountsVersion accountsAsOf = new Message.AccountsVersion(0, 0);

    /** @param confirmationTimeout how long the stored roles count as unconfirmed */
    ReplicationSession(SiteContext siteContext, Site site, ChangeSender.Timeouts timeouts,
            Duration confirmationTimeout) {
        this.siteContext = siteContext;
        this.sites = siteContext.sites();
        this.key = new PairKey(site.secret(), siteContext.random());
        this.peerClient = site.endpoints().isEmpty()
                ? Optional.empty()
                : Optional.of(new PeerSiteClient(site.endpoints(), key));
        this.awaited = new LongPollLink(siteContext.random().nextLong());
        this.bulk = new BulkPolls(awaited, threads, siteContext.random().nextLong());
        this.pollers = peerClient
                .map(peer -> new BulkPollers(peer, PeerCall.path(BULK_POLL_PATH, siteContext.namespace()),
                        this::handleRequest, threads));
        this.timeline = new SiteTimeline(siteContext);
        this.peerLevel = new PeerLevel(siteContext);
        Link link = timeline
                .guard(peerLevel.guard(peerClient.isPresent() ? said -> call(said, timeouts.answer()) : bulk));
        siteContext.node().arriving().discardUncommitted(container -> !siteContext.isForeign(container));
        this.receiver = new ChangeReceiver(siteContext.namespace(), siteContext.node(),
                new PointerVerifier(siteContext.targets().chunks(), threads), siteContext.targets());
        this.replica = new SettingsReplica(siteContext, site, receiver::followingAccounts);
        this.settings = new SettingsSync(siteContext, replica, link);
        this.claims = new TargetClaims(siteContext, replica);
        this.targets = new SharedTargetSync(siteContext.targets(), link);
        this.rules = new StoredRules(siteContext);
        this.streams = new BucketStreams(siteContext, link, peerLevel, receiver, targets, rules, timeouts, threads);
        this.buckets = new ReplicatedBuckets(siteContext, streams);
        this.announcer = new BucketAnnouncer(siteContext, link, peerLevel, buckets, streams, targets, settings, rules);
        this.replicator = new Replicator(siteContext, announcer, buckets, streams, settings, timeouts.silence(),
                threads);
        this.leftBehind = new DivergentWrites(siteContext, this::sendAfterSettings, streams::hasPeerRolledBack);
        this.roles = new SiteRoles(siteContext, site, buckets, streams, leftBehind, claims, timeline, peerLevel,
                timeouts.silence(), confirmationTimeout);
        this.link = link;
        this.copies = new RetainedReplicas(siteContext, link, roles, buckets);
        this.drill = new FailoverDrill(siteContext, replica, threads);
        this.outageAlarm = new PeerOutageAlarm(roles, siteContext.clock(), timeouts.silence(),
                () -> Optional.ofNullable(problem));
        this.alarms = new SiteAlarms(siteContext, roles, buckets, streams, leftBehind, settings, outageAlarm);
        this.switchoverCheck = new SwitchoverCheck(this::verify, threads);
        var assessor = new SiteAssessor(siteContext, roles, buckets, streams, announcer, receiver.coverage());
        this.promotions = new Promotions(roles, assessor, settings, announcer, switchoverCheck);
        this.readiness = new ReadinessChecks(siteContext, roles, assessor, drill, settings, outageAlarm, link);
        this.statusReader = new PairStatusReader(siteContext, roles, buckets, streams, announcer, rules,
                receiver.coverage(), settings, assessor, outageAlarm);
        this.shreds = new WithheldShreds(siteContext);
        this.rootKeys = new PeerRootKeys(siteContext);
        threads.execute(() -> runUntilClosed(link));
        threads.execute(alarms::watch);
        threads.execute(claims::run);
        threads.execute(leftBehind.changes()::mergeLocks);
        if (peerClient.isPresent()) {
            for (int i = 0; i < LongPollLink.POLLERS; i++) {
                threads.execute(this::pollForRequests);
            }
        }
    }

    PairKey key() {
        return key;
    }

    SiteRoles roles() {
        return roles;
    }

    private Response call(SiteRequest said, Duration timeout) throws IOException {
        Response answer = peerClient.orElseThrow().request(siteContext.namespace(), timeout, said);
        roles.recordContact();
        return answer;
    }

    /** A function that the former primary had not sent may mask the objects that it had not sent. */
    private Response sendAfterSettings(SiteRequest said) throws IOException {
        if (said instanceof Message.ReadDivergent && !settings.hasCompared(roles.site())) {
            changeSettings(SettingsSync::compare);
        }
        return link.send(said);
    }

    private void runUntilClosed(Link link) {
        DirectoryStream stream = siteContext.directory().stream();
        while (!threads.isShutdown()) {
            long seen = stream.lastChange();
            Duration pause = Intervals.POLL;
            Duration rest = Duration.ZERO;
            try {
                if (runRound(link)) {
                    rest = IDLE_WAIT;
                    pause = BATCH_DELAY;
                }
                problem = null;
            } catch (IOException | ObjectStoreException e) {
                problem = e.getMessage();
                pause = Intervals.RETRY;
            } catch (RuntimeException e) {
                if (!threads.isShutdown() && siteContext.directory().isLeader()) {
                    LOG.error("replication failed because of an internal error; retrying", e);
                    problem = "an internal error, see the appliance's log: " + e;
                }
                pause = Intervals.RETRY;
            }
            if (!stream.awaitChange(seen, rest) || !Waits.sleep(pause)) {
                return;
            }
        }
    }

    /** Runs one round, and returns whether there is nothing to send until the next local change. */
    private boolean runRound(Link link) throws IOException, ObjectStoreException {
        siteContext.node().arriving().expireIdle();
        roles.applyRole();
        return switch (roles.site().role()) {
            case WRITES -> runPrimaryRound(link);
            case HANDS_OVER -> {
                roles.handOver(link, replicator);
                yield false;
            }
            case RESTORED -> throw new IOException(SiteRoles.restoredMessage(roles.site()));
            // The secondary only responds to requests.
            case FOLLOWS -> true;
        };
    }

    private boolean runPrimaryRound(Link link) throws IOException, ObjectStoreException {
        Instant now = siteContext.clock().instant();
        if (lastBeat.plus(Intervals.HEARTBEAT).isBefore(now)) {
            Optional<Message.SwitchoverVerdict> finding = switchoverCheck.finding();
            Message.SiteState other = roles.handle(link.send(roles.newHeartbeat(finding)));
            timeline.ifPeerReverted(() -> {
                replicator.resendLost();
                roles.setRecoveryPoint(Instant.EPOCH);
            });
            streams.limit().setSwitchover(other.wish().isPresent());
            targets.setPeerTargets(other.readable());
            lastBeat = now;
            if (switchoverCheck.allows(other.wish(), finding)
                    && replicator.isReadyForSwitchover(roles.recoveryPoint())) {
                promotions.decideSwitchover(other.wish().orElseThrow());
            }
        }
        Site site = roles.site();
        if (site.role() == Role.WRITES) {
            Instant complete = replicator.runRound(site);
            if (!settings.isSending()) {
                roles.setRecoveryPoint(complete);
            }
        }
        return replicator.isIdle();
    }

    DivergentWrites leftBehind() {
        return leftBehind;
    }

    /** Handles a call from the peer site, which has already been authenticated and checked for replay. */
    ByteBuffer[] handleCall(String path, ByteBuffer message) throws IOException {
        if (roles.site().role() == Role.RESTORED) {
            throw new IOException("the other site was restored from a backup, and waits for an operator");
        }
        roles.recordContact();
        return switch (PeerCall.operation(path)) {
            case PeerCall.REQUEST ->
                MessageFormat.encode(handleRequest(MessageFormat.decode(message, SiteRequest.class)));
            case BULK_POLL_PATH -> bulk.handlePoll(message);
            case POLL_PATH -> {
                roles.markPeerSecondary();
                yield MessageFormat.encode(awaited.handlePoll(MessageFormat.decodeNumbered(message, Response.class)));
            }
            default -> throw new IOException("the other site asks for " + path + ", which this release does not know");
        };
    }

    private void pollForRequests() {
        Optional<Numbered<Response>> reply = Optional.empty();
        long awaited = 0;
        while (!threads.isShutdown()) {
            try {
                if (roles.site().role() == Role.FOLLOWS) {
                    // If the last poll failed, the peer may still be waiting for the response that it carried.
                    ByteBuffer[] last = MessageFormat
                            .encode(System.nanoTime() - awaited < 0 ? reply : Optional.empty());
                    long before = polledRequests.get();
                    Optional<Numbered<SiteRequest>> heard = MessageFormat
                            .decodeNumbered(peerClient.orElseThrow().call(PeerCall.path(POLL_PATH,
                                    siteContext.namespace()),
                                    RESPONSE_TIMEOUT, last), SiteRequest.class);
                    roles.recordContact();
                    if (heard.isPresent()) {
                        polledRequests.incrementAndGet();
                    } else if (polledRequests.get() == before) {
                        // A primary would have sent a heartbeat to one of the pollers.
                        roles.markPeerSecondary();
                    }
                    reply = Optional.empty();
                    awaited = System.nanoTime() + LongPollLink.TIMEOUT.toNanos();
                    reply = heard.map(said -> new Numbered<>(said.number(), handleRequest(said.message())));
                } else if (!Waits.sleep(Intervals.HEARTBEAT)) {
                    return;
                }
            } catch (IOException | RuntimeException e) {
                LOG.debug("polling the other site failed", e);
                if (!Waits.sleep(Intervals.RETRY)) {
                    return;
                }
            }
        }
    }

    private Response handleRequest(SiteRequest said) {
        try {
            Optional<String> refusal = peerLevel.screen(said);
            if (refusal.isPresent()) {
                return new Message.Failed(refusal.get());
            }
            return switch (said) {
                case Message.Heartbeat beat -> roles.handle(beat);
                case Message.OfferPrimaryRole offer -> roles.handle(offer);
                case SiteRequest _ when roles.site().role() != Role.FOLLOWS -> new Message.Failed(
                        "the other site is also a primary, in epoch " + roles.site().epoch());
                case SiteRequest _ when !NamespaceCheck.allows(siteContext, said) ->
                    new Message.Failed("the sites are paired for namespace " + siteContext.namespace() + " only");
                case Message.Accounts accounts -> {
                    leftBehind.changes().settleKnown(accounts.containers());
                    yield applyUpdate(accounts);
                }
                case Message.Settings(var request) -> {
                    // The change of roles records whether this site has diverged.
                    roles.applyRole();
                    yield new Message.Settings(replica.handle(request));
                }
                case Message.GetContainerState(ContainerRef container) -> receiver.reportState(container);
                case Message.ApplySection(ContainerRef container, var section, var targets) -> {
                    Response stands = receiver.receive(container, section, targets);
                    leftBehind.recount(container);
                    if (section.settings().isPresent()) {
                        leftBehind.changes().settleEqual(container, section.settings().get());
                    }
                    yield stands;
                }
                case Message.RemoteLocations places -> receiver.receive(places);
                case Message.TargetKeys keys -> applyUpdate(keys);
                case Message.Compare(ContainerRef container, var check) -> receiver.compare(container, check);
                case Message.RollBack(ContainerRef container, long position) -> {
                    Response stands = receiver.rollBackTo(container, position);
                    leftBehind.count(container);
                    yield stands;
                }
                case Message.Pieces pieces -> receiver.receive(pieces);
                case Message.Preview preview -> receiver.preview(preview);
                case Message.StartFetching _ -> {
                    pollers.ifPresent(BulkPollers::start);
                    yield new Message.Ack(0);
                }
                case Message.FetchLateVersion wanted -> receiver.readForBackfill(wanted);
                case Message.FetchLateBytes wanted when receiver.isShared(wanted.container()) ->
                    streams.readForBackfill(wanted);
                case Message.FetchLateBytes _ -> new Message.Failed("the bucket is not shared");
                case Message.BeginDrill request -> new Message.DrillResult(drill.startOrPoll(request,
                        roles.recoveryPoint()));
                case Message.VerifySiteReplicas asked -> copies.verifyReplicas(asked);
                case Message.ListDivergent wanted -> {
                    // A site that has just stepped down may still be setting its writes aside.
                    roles.applyRole();
                    yield leftBehind.handle(wanted);
                }
                case Message.ListChanges(var wanted, var after) ->
                    new Message.ChangePage(leftBehind.changes().page(wanted, after));
                case Message.ResolveChanges request -> leftBehind.changes().settle(request);
                case Message.ReadDivergent wanted -> leftBehind.handle(wanted);
                case Message.DropDivergent wanted -> leftBehind.handle(wanted);
            };
        } catch (IOException | ObjectStoreException | RuntimeException e) {
            LOG.warn("a request of the other site failed", e);
            return new Message.Failed(String.valueOf(e.getMessage()));
        }
    }

    /**
     * Applies the primary's accounts. A delayed message is rejected, because it would restore what has been removed
     * since.
     */
    private synchronized Response applyUpdate(Message.Accounts accounts) throws IOException, ObjectStoreException {
        // Settle the roles first, so that an unreplicated bucket is not mistaken for one that the primary deleted.
        roles.applyRole();
        if (accounts.as().isBefore(accountsAsOf)) {
            return new Message.Failed("a newer update of the accounts has already arrived");
        }
        accountsAsOf = accounts.as();
        buckets.markLocal();
        if (accounts.targetKeys().isPresent()) {
            shreds.importKeys(accounts.targetKeys().get(), receiver.followingAccounts());
        }
        shreds.endRejoin();
        sites.update(same -> same.buckets().equals(accounts.patterns()) && same.strict().equals(accounts.strict())
                ? same
                : same.withBuckets(accounts.patterns()).withStrictOrder(accounts.strict()));
        rules.adopt(accounts.rules());
        rootKeys.remember(accounts.rootKey());
        return receiver.receive(accounts).withRootKey(rootKeys.own());
    }

    private Response applyUpdate(Message.TargetKeys keys) throws IOException, ObjectStoreException {
        roles.applyRole();
        shreds.importKeys(keys.keys(), receiver.followingAccounts());
        if (keys.shredded().isEmpty()) {
            return new Message.Ack(0);
        }
        var report = new Message.KeyReport(siteContext.targets().shred(keys.shredded().get()));
        shreds.confirmShred(keys.shredded().get());
        return report;
    }

    Optional<Instant> recoveryPoint() {
        return sites.find().filter(site -> site.role() == Role.FOLLOWS).map(_ -> roles.recoveryPoint());
    }

    /**
     * Returns the buckets for which the peer, promoted while this site was down, has not yet reported where their
     * histories diverge.
     */
    List<ContainerName> uncomparedBuckets() throws IOException {
        List<ContainerName> uncompared = new ArrayList<>();
        DirectoryStream stream = siteContext.directory().stream();
        // A site that has just started may not know yet that the peer was promoted.
        boolean unsure = roles.site().role() == Role.WRITES && roles.effectiveSite().orElseThrow()
                .role() != Role.WRITES;
        try {
            for (ContainerEntry container : siteContext.containers()) {
                if (unsure
                        ? stream.isFollowed(container.ref(), ChangeSender.FOLLOWER)
                        : roles.site().role() == Role.FOLLOWS && !buckets.isReplicaRetained(container)
                                && (!stream.isWriting(container.ref())
                                        || stream.isFollowed(container.ref(), ChangeSender.FOLLOWER))
                                && roles.wasLastWriter(stream.replicationState(container.ref()))) {
                    uncompared.add(container.name());
                }
            }
        } catch (ObjectStoreException e) {
            throw new IOException(e.getMessage(), e);
        }
        return uncompared;
    }

    ReplicationLag lag() {
        Duration behind = Duration.between(roles.recoveryPoint(), siteContext.clock().instant());
        long there = sites.find().filter(site -> site.role() == Role.WRITES).map(_ -> leftBehind.peerCount())
                .orElse(0L);
        return new ReplicationLag(behind.isNegative() ? Duration.ZERO : behind, streams.lateObjectCount(),
                leftBehind.localCount() + there + leftBehind.changes().total().all(),
                settings.differences().stream().filter(SettingDifference::blocking).count(),
                readiness.lastDrillPassed());
    }

    Optional<BucketProgress> progress(ContainerRef bucket) throws ObjectStoreException {
        return siteContext.directory().stream().isReplicaRetained(bucket, ChangeSender.FOLLOWER)
                ? Optional.empty()
                : streams.progress(bucket);
    }

    RetainedReplicas retainedReplicas() {
        return copies;
    }

    Site replicate(List<String> patterns, List<String> strict, List<String> again, Predicate<ContainerRef> concerned)
            throws IOException {
        buckets.replicate(roles.site().withBuckets(patterns).withStrictOrder(strict), again, concerned);
        return roles.site();
    }

    /** Returns the rules for a change, which only the primary may make. */
    StoredRules rulesToChange() throws IOException {
        Site site = roles.site();
        if (site.role() != Role.WRITES) {
            throw new IOException("only the primary can change how it replicates; see spillway site status");
        }
        return rules;
    }

    List<String> bucketsDroppedBy(List<String> patterns) throws IOException {
        return buckets.bucketsDroppedBy(roles.site(), patterns).stream().map(container -> container.name().value())
                .toList();
    }

    void stopReplicating(List<String> names) throws IOException {
        buckets.stopReplicating(roles.site(), names);
    }

    VerificationReport verify() throws IOException {
        Site site = roles.site();
        if (site.role() != Role.WRITES) {
            throw new IOException(site.role() == Role.FOLLOWS
                    ? "site " + site.name() + " is the primary, so compare there: spillway site verify"
                            + outageAlarm.currentOutage(site).map(silent -> ". But it " + silent).orElse("")
                    : "the site roles are not settled yet; see spillway site status");
        }
        Optional<String> split = roles.splitBrain();
        if (split.isPresent()) {
            throw new IOException(split.get());
        }
        return outageAlarm.runWithPeer(site, () -> {
            exchangeHeartbeat();
            return replicator.verify(site);
        });
    }

    /** What may be sent depends on the other site's format level, which a session that has just begun does not know. */
    private void exchangeHeartbeat() throws IOException {
        try {
            Message.SiteState _ = roles.handle(link.send(roles.newHeartbeat(Optional.empty())));
        } catch (ObjectStoreException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    /** Returns the status of the settings. A primary first compares them, if its secondary is reachable. */
    SettingsStatus settings() throws IOException {
        if (roles.site().role() == Role.WRITES && roles.isPeerReachable()) {
            try {
                changeSettings(SettingsSync::compare);
            } catch (IOException e) {
                LOG.debug("the last comparison of settings is shown", e);
            }
        }
        return lastSettings();
    }

    SettingsStatus lastSettings() {
        return new SettingsStatus(settings.hasConsent(), settings.differences(), claims.notes());
    }

    boolean follows(AccountName account) throws IOException {
        return roles.site().role() == Role.FOLLOWS && receiver.followingAccounts().test(account);
    }

    Message.KeyReport sendShred(AccountName account) throws IOException {
        Site site = roles.site();
        if (site.role() != Role.WRITES) {
            throw new IOException("only the primary can confirm that; shred the account there too");
        }
        try {
            shreds.confirmShred(account);
        } catch (ObjectStoreException e) {
            throw new IOException(e.getMessage(), e);
        }
        return switch (outageAlarm.runWithPeer(site, () -> {
            exchangeHeartbeat();
            return targets.sendShred(account);
        })) {
            case Message.KeyReport report -> report;
            case Message.Failed(String reason) -> throw new IOException(reason);
            case Response _ -> throw new IOException("its release does not report its keys; upgrade it");
        };
    }

    interface SettingsChange {
        void apply(SettingsSync settings, Site peer) throws IOException, ObjectStoreException;
    }

    void changeSettings(SettingsChange change) throws IOException {
        Site site = roles.site();
        if (site.role() != Role.WRITES) {
            throw new IOException("site " + site.name() + " is the primary; run this there");
        }
        var _ = outageAlarm.runWithPeer(site, () -> {
            exchangeHeartbeat();
            try {
                change.apply(settings, site);
                return true;
            } catch (ObjectStoreException e) {
                throw new IOException(e.getMessage(), e);
            }
        });
    }

    Promotions promotions() {
        return promotions;
    }

    ReadinessChecks readiness() {
        return readiness;
    }

    Assessed<DrillReport> drill(List<String> accepted, Depth depth) throws IOException {
        if (roles.site().role() == Role.WRITES) {
            changeSettings((_, site) -> announcer.announce(site));
        }
        return readiness.drill(accepted, depth);
    }

    PairStatus status() {
        return statusReader.read(Optional.ofNullable(problem));
    }

    /** Unpairs the sites. Call it after closing this session. */
    void unpair(Site site) {
        rootKeys.delete();
        replica.unpair();
        buckets.unpair();
        alarms.clear(site);
    }

    /** Clears this node's site alarms after the session has closed, because the next leader raises its own. */
    void clearAlarms(Site site) {
        alarms.clear(site);
    }

    @Override
    public void close() {
        threads.shutdownNow();
        roles.close();
        awaited.close();
        bulk.close();
        streams.close();
        peerClient.ifPresent(PeerSiteClient::close);
        try {
            boolean _ = threads.awaitTermination(RESPONSE_TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
        siteContext.node().arriving().discardUncommitted(container -> !siteContext.isForeign(container));
    }
}
