package io.spillway.replication;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.atomic.AtomicLong;

import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.schedule.Waits;
import io.spillway.cluster.directory.SealedSite.Role;
import io.spillway.replication.failover.DivergentWrites;
import io.spillway.replication.failover.FailoverDrill;
import io.spillway.replication.failover.SiteRoles;
import io.spillway.replication.failover.WithheldShreds;
import io.spillway.replication.protocol.Message;
import io.spillway.replication.protocol.Message.Response;
import io.spillway.replication.protocol.Message.SiteRequest;
import io.spillway.replication.protocol.MessageFormat;
import io.spillway.replication.protocol.MessageFormat.Numbered;
import io.spillway.replication.settings.SettingsReplica;
import io.spillway.replication.site.Intervals;
import io.spillway.replication.site.PeerRootKeys;
import io.spillway.replication.site.SiteContext;
import io.spillway.replication.stream.BucketStreams;
import io.spillway.replication.stream.ChangeReceiver;
import io.spillway.replication.stream.PeerLevel;
import io.spillway.replication.stream.ReplicatedBuckets;
import io.spillway.replication.stream.StoredRules;
import io.spillway.replication.transport.BulkPollers;
import io.spillway.replication.transport.LongPollLink;
import io.spillway.replication.transport.PeerCall;
import io.spillway.replication.transport.PeerSiteClient;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Answers the primary's requests, and polls for them if the primary cannot dial this site. A site that is not the
 * secondary answers only heartbeats and offers, which settle the roles.
 */
final class SecondaryHandler {
    private static final Logger LOG = LoggerFactory.getLogger(SecondaryHandler.class);
    /** This is longer than the primary holds a poll. */
    private static final Duration POLL_TIMEOUT = Duration.ofSeconds(30);

    private final SiteContext siteContext;
    private final PeerLevel peerLevel;
    private final SiteRoles roles;
    private final ChangeReceiver receiver;
    private final SettingsReplica replica;
    private final ReplicatedBuckets buckets;
    private final BucketStreams streams;
    private final StoredRules rules;
    private final DivergentWrites leftBehind;
    private final FailoverDrill drill;
    private final RetainedReplicas copies;
    private final Optional<PeerSiteClient> peerClient;
    private final Optional<BulkPollers> pollers;
    private final ExecutorService threads;
    private final WithheldShreds shreds;
    private final PeerRootKeys rootKeys;
    private final AtomicLong polledRequests = new AtomicLong();
    private Message.AccountsVersion accountsAsOf = new Message.AccountsVersion(0, 0);

    /** @param peerClient present if this site dials the other */
    SecondaryHandler(SiteContext siteContext, PeerLevel peerLevel, SiteRoles roles, ChangeReceiver receiver,
            SettingsReplica replica, ReplicatedBuckets buckets, BucketStreams streams, StoredRules rules,
            DivergentWrites leftBehind, FailoverDrill drill, RetainedReplicas copies,
            Optional<PeerSiteClient> peerClient, ExecutorService threads) {
        this.siteContext = siteContext;
        this.peerLevel = peerLevel;
        this.roles = roles;
        this.receiver = receiver;
        this.replica = replica;
        this.buckets = buckets;
        this.streams = streams;
        this.rules = rules;
        this.leftBehind = leftBehind;
        this.drill = drill;
        this.copies = copies;
        this.peerClient = peerClient;
        this.threads = threads;
        this.shreds = new WithheldShreds(siteContext);
        this.rootKeys = new PeerRootKeys(siteContext);
        this.pollers = peerClient.map(peer -> new BulkPollers(peer,
                PeerCall.path(PeerCall.BULK_POLL, siteContext.namespace()), this::handle, threads));
    }

    /** Starts the pollers if this site dials the other. They run until the executor of the session is shut down. */
    void startPolling() {
        if (peerClient.isPresent()) {
            for (int i = 0; i < LongPollLink.POLLERS; i++) {
                threads.execute(() -> pollForRequests(peerClient.get()));
            }
        }
    }

    private void pollForRequests(PeerSiteClient primary) {
        Optional<Numbered<Response>> reply = Optional.empty();
        long awaited = 0;
        while (!threads.isShutdown()) {
            try {
                if (roles.site().role() == Role.FOLLOWS) {
                    // If the last poll failed, the peer may still be waiting for the response that it carried.
                    ByteBuffer[] last = MessageFormat
                            .encode(System.nanoTime() - awaited < 0 ? reply : Optional.empty());
                    long before = polledRequests.get();
                    Optional<Numbered<SiteRequest>> heard = MessageFormat.decodeNumbered(
                            primary.call(PeerCall.path(PeerCall.POLL, siteContext.namespace()), POLL_TIMEOUT, last),
                            SiteRequest.class);
                    roles.recordContact();
                    if (heard.isPresent()) {
                        polledRequests.incrementAndGet();
                    } else if (polledRequests.get() == before) {
                        // A primary would have sent a heartbeat to one of the pollers.
                        roles.markPeerSecondary();
                    }
                    reply = Optional.empty();
                    awaited = System.nanoTime() + LongPollLink.TIMEOUT.toNanos();
                    reply = heard.map(said -> new Numbered<>(said.number(), handle(said.message())));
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

    /** Executes a request. A refusal or a failure is returned as {@link Message.Failed}. */
    Response handle(SiteRequest said) {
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
        siteContext.sites()
                .update(same -> same.buckets().equals(accounts.patterns()) && same.strict().equals(accounts.strict())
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
}
