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
import java.util.function.Predicate;

import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.object.ObjectStoreException;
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
import io.spillway.replication.settings.SettingsReplica;
import io.spillway.replication.settings.SettingsSync;
import io.spillway.replication.settings.TargetClaims;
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
import io.spillway.replication.transport.BulkPolls;
import io.spillway.replication.transport.LongPollLink;
import io.spillway.replication.transport.PairKey;
import io.spillway.replication.transport.PeerCall;
import io.spillway.replication.transport.PeerSiteClient;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The session between two paired sites. It owns the connection and the threads on which {@link PrimaryLoop} and
 * {@link SecondaryHandler} run, and executes the operator's commands that need the peer.
 */
final class ReplicationSession implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ReplicationSession.class);
    /** Closing waits this long for the calls that are under way. */
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(30);

    private final SiteContext siteContext;
    private final SealedSites sites;
    private final PairKey key;
    private final Optional<PeerSiteClient> peerClient;
    private final LongPollLink awaited;
    private final BulkPolls bulk;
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
    private final DivergentWrites leftBehind;
    private final PeerOutageAlarm outageAlarm;
    private final SiteAlarms alarms;
    private final RetainedReplicas copies;
    private final Promotions promotions;
    private final ReadinessChecks readiness;
    private final PairStatusReader statusReader;
    private final Link link;
    private final PrimaryLoop loop;
    private final SecondaryHandler handler;
    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();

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
        var timeline = new SiteTimeline(siteContext);
        var peerLevel = new PeerLevel(siteContext);
        this.link = timeline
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
        this.copies = new RetainedReplicas(siteContext, link, roles, buckets);
        var drill = new FailoverDrill(siteContext, replica, threads);
        var switchoverCheck = new SwitchoverCheck(this::verify, threads);
        var assessor = new SiteAssessor(siteContext, roles, buckets, streams, announcer, receiver.coverage());
        this.promotions = new Promotions(roles, assessor, settings, announcer, switchoverCheck);
        this.loop = new PrimaryLoop(siteContext, link, roles, timeline, replicator, streams.limit(), targets, settings,
                switchoverCheck, promotions);
        this.handler = new SecondaryHandler(siteContext, peerLevel, roles, receiver, replica, buckets, streams, rules,
                leftBehind, drill, copies, peerClient, threads);
        this.outageAlarm = new PeerOutageAlarm(roles, siteContext.clock(), timeouts.silence(), loop::problem);
        this.alarms = new SiteAlarms(siteContext, roles, buckets, streams, leftBehind, settings, outageAlarm);
        this.readiness = new ReadinessChecks(siteContext, roles, assessor, drill, settings, outageAlarm, link);
        this.statusReader = new PairStatusReader(siteContext, roles, buckets, streams, announcer, rules,
                receiver.coverage(), settings, assessor, outageAlarm);
        threads.execute(() -> loop.run(threads));
        threads.execute(alarms::watch);
        threads.execute(claims::run);
        threads.execute(leftBehind.changes()::mergeLocks);
        handler.startPolling();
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
                MessageFormat.encode(handler.handle(MessageFormat.decode(message, SiteRequest.class)));
            case PeerCall.BULK_POLL -> bulk.handlePoll(message);
            case PeerCall.POLL -> {
                roles.markPeerSecondary();
                yield MessageFormat.encode(awaited.handlePoll(MessageFormat.decodeNumbered(message, Response.class)));
            }
            default -> throw new IOException("the other site asks for " + path + ", which this release does not know");
        };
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
            new WithheldShreds(siteContext).confirmShred(account);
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
        return statusReader.read(loop.problem());
    }

    /** Unpairs the sites. Call it after closing this session. */
    void unpair(Site site) {
        new PeerRootKeys(siteContext).delete();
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
            boolean _ = threads.awaitTermination(CLOSE_TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
        siteContext.node().arriving().discardUncommitted(container -> !siteContext.isForeign(container));
    }
}
