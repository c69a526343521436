package io.spillway.replication;

import java.io.IOException;
import java.net.URI;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

import io.spillway.cluster.api.account.Secret;
import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.registry.FunctionRows;
import io.spillway.cluster.api.schedule.PeriodicTask;
import io.spillway.cluster.api.schedule.Waits;
import io.spillway.cluster.api.transition.SiteReplicaVerifier;
import io.spillway.cluster.api.verdict.Assessment;
import io.spillway.cluster.api.verdict.Depth;
import io.spillway.cluster.api.verdict.Result;
import io.spillway.cluster.api.verdict.SiteClaims;
import io.spillway.cluster.directory.ContainerEntries.ContainerEntry;
import io.spillway.cluster.directory.SealedSite.Role;
import io.spillway.cluster.directory.command.Cbor;
import io.spillway.cluster.directory.engine.port.SiteDirectory;
import io.spillway.cluster.registry.SealedSites;
import io.spillway.cluster.registry.SealedSites.Site;
import io.spillway.cluster.registry.SyncRecord;
import io.spillway.replication.failover.DivergentWrites;
import io.spillway.replication.failover.FollowerRoleView;
import io.spillway.replication.protocol.Message;
import io.spillway.replication.protocol.TimelineMarks;
import io.spillway.replication.settings.SettingsSync;
import io.spillway.replication.site.BucketSelector;
import io.spillway.replication.site.Intervals;
import io.spillway.replication.site.PeerRootKeys;
import io.spillway.replication.site.SiteContext;
import io.spillway.replication.status.Assessed;
import io.spillway.replication.status.BucketProgress;
import io.spillway.replication.status.DrillReport;
import io.spillway.replication.status.PairStatus;
import io.spillway.replication.status.ReplicationLag;
import io.spillway.replication.status.ReplicationRules;
import io.spillway.replication.status.SettingsStatus;
import io.spillway.replication.status.VerificationReport;
import io.spillway.replication.stream.ChangeSender;
import io.spillway.replication.stream.PeerLevel;
import io.spillway.replication.stream.SharedPacks;
import io.spillway.replication.stream.StoredRules;
import io.spillway.replication.transport.LeaderForwarder;
import io.spillway.replication.transport.PairKey;
import io.spillway.replication.transport.PairKey.SealException;
import io.spillway.replication.transport.Pairing;
import io.spillway.replication.transport.PeerCall;
import io.spillway.replication.transport.PeerSiteClient;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * This site and its peer, one primary and one secondary. Either may open the connections, whatever its role, because a
 * site behind a firewall cannot be called.
 *
 * <p>In a cluster, the leader runs the session with the peer. All its state is in the directory, so the next leader can
 * continue. The other nodes know the roles, and forward the peer's calls.
 */
public final class SitePair implements AutoCloseable {
    private static final Duration INVITATION_LIFETIME = Duration.ofHours(1);
    private static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(30);
    private static final int MIN_TOKEN_LENGTH = 20;
    private static final long NOT_LEADER = -2;
    private static final Duration LEADER_POLL_INTERVAL = Duration.ofMillis(200);
    /** This duration is not zero, since the former leader may have failed during a role change. */
    private static final Duration MIN_CONFIRMATION_TIMEOUT = Duration.ofMillis(1);
    /** Longer than it takes to elect a leader and for it to contact the peer. */
    private static final Duration LEADER_CHANGE_TIMEOUT = Duration.ofSeconds(4);
    private static final String LEADER_CHANGED_MESSAGE = "this site's leader has just changed; try again in a moment";
    private static final Logger LOG = LoggerFactory.getLogger(SitePair.class);

    private final SiteContext siteContext;
    private final SiteDirectory directory;
    private final ChangeSender.Timeouts timeouts;
    private final SealedSites sites;
    private final FollowerRoleView roles;
    private final LeaderForwarder forwarder;
    private final PeriodicTask watch;
    private volatile boolean closed;
    /** When the cluster last had a leader that had confirmed this site as primary. */
    private Instant confirmedAt = Instant.EPOCH;
    /** The term in which this node is the leader and runs the session. */
    private volatile long term = NOT_LEADER;
    /** Null unless this node is the leader of a paired site. */
    private volatile @Nullable ReplicationSession session;
    private volatile @Nullable Invitation invitation;
    private volatile boolean calledItself;

    /**
     * Calls with a wrong token do not cancel an invitation: the token cannot be guessed, and anyone could then cancel
     * it.
     */
    private record Invitation(PairKey key, Instant until) {}

    public SitePair(SiteContext siteContext) {
        this(siteContext, ChangeSender.Timeouts.DEFAULT);
    }

    SitePair(SiteContext siteContext, ChangeSender.Timeouts timeouts) {
        this.siteContext = siteContext;
        this.directory = siteContext.directory();
        this.timeouts = timeouts;
        this.sites = siteContext.sites();
        this.roles = new FollowerRoleView(siteContext.node().member(), sites);
        this.forwarder = new LeaderForwarder(siteContext);
        siteContext.keys().setPrimarySiteLookup(
                namespace -> sites.forNamespace(namespace).find().filter(site -> site.role() != Role.WRITES)
                        .map(Site::name));
        trackLeadership();
        this.watch = PeriodicTask.of("site-leader", LEADER_POLL_INTERVAL, this::watch).start();
    }

    private void watch() {
        try {
            trackLeadership();
        } catch (RuntimeException e) {
            LOG.warn("the replication session could not be updated for the current leader; retrying: {}",
                    e.getMessage());
        }
    }

    /** Starts a new session whenever this node becomes the leader, and closes it when it steps down. */
    private synchronized void trackLeadership() {
        long before = directory.term();
        long now = directory.isLeader() ? before : NOT_LEADER;
        ReplicationSession current = session;
        if (now == term) {
            if (now != NOT_LEADER || directory.leader().isPresent()) {
                site().filter(site -> site.role() == Role.WRITES).ifPresent(site -> confirmPrimary(now, site));
            }
            return;
        }
        if (now == NOT_LEADER) {
            invitation = null;
            term = now;
            session = null;
            if (current != null) {
                current.close();
                sites.find().ifPresent(current::clearAlarms);
            }
        } else {
            // After a long time without a leader, the peer may have been promoted.
            restartSession(confirmedAt.plus(timeouts.silence()).isAfter(siteContext.clock().instant())
                    ? MIN_CONFIRMATION_TIMEOUT
                    : timeouts.silence());
            term = now;
        }
    }

    private void confirmPrimary(long leading, Site writing) {
        confirmedAt = siteContext.clock().instant();
        if (leading != NOT_LEADER) {
            roles.publishConfirmation(leading, writing);
        }
    }

    /** @param confirmationTimeout how long the stored roles count as unconfirmed */
    private synchronized void restartSession(Duration confirmationTimeout) {
        ReplicationSession former = session;
        if (former != null) {
            former.close();
        }
        session = closed
                ? null
                : sites.find().map(site -> new ReplicationSession(siteContext, site, timeouts, confirmationTimeout))
                        .orElse(null);
    }

    /**
     * Invites another site to add this one as its secondary.
     *
     * @param token authenticates that site; generated if empty
     * @return the token, which is valid once, for an hour
     * @throws IllegalStateException if this site cannot become a secondary, or the token is too short
     */
    public synchronized String invite(Optional<String> token) {
        requireUnused();
        String chosen = token.orElseGet(() -> Pairing.newToken(siteContext.random()));
        invitation = new Invitation(keyOf(chosen), siteContext.clock().instant().plus(INVITATION_LIFETIME));
        return chosen;
    }

    /** A secondary must start empty, because it holds only the primary's buckets and access keys. */
    private void requireUnused() {
        requireUnpaired();
        for (AccountName account : siteContext.accounts()) {
            if (!siteContext.directory().containersOf(account).isEmpty()) {
                throw new IllegalStateException("this site has buckets, of account " + account
                        + "; a new secondary must have no buckets");
            }
            if (!siteContext.functions().names(account + "/" + FunctionRows.MODULE).isEmpty()) {
                throw new IllegalStateException("account " + account
                        + " has functions at this site, which a standby would lose; remove them first");
            }
            if (!siteContext.identities().documents(account).isEmpty()) {
                throw new IllegalStateException(
                        "account " + account + " has IAM users, groups, roles or policies at this site,"
                                + " which a standby would lose; delete them first");
            }
        }
        siteContext.keys().findNonRootKey(siteContext.namespace()).ifPresent(id -> {
            throw new IllegalStateException("this site has access keys of its own, such as " + id
                    + ", which a secondary would lose; delete them first, with: spillway key delete " + id);
        });
    }

    private PairKey keyOf(String token) {
        if (token.length() < MIN_TOKEN_LENGTH) {
            throw new IllegalStateException("an invitation has at least " + MIN_TOKEN_LENGTH
                    + " characters, so that it cannot be guessed; spillway site invite generates one");
        }
        return new PairKey(new Secret(token), siteContext.random());
    }

    private void forgetFormerPeer() throws IOException {
        try {
            new SyncRecord(directory, siteContext.namespace()).clear();
        } catch (ObjectStoreException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    private void requireUnpaired() {
        sites.find().ifPresent(site -> {
            throw new IllegalStateException("this site is paired with site " + site.name()
                    + "; first remove that with: spillway site remove");
        });
    }

    public Site add(String name, List<URI> endpoints, String token, String self) throws IOException {
        return add(name, endpoints, token, self, List.of(), ReplicationRules.DEFAULT);
    }

    /**
     * Pairs with a site that has issued an invitation, and makes it the secondary.
     *
     * @param endpoints its S3 endpoints, any of which will do: one for all its nodes, or one for each
     * @param self what the other site calls this one
     * @param patterns the buckets to replicate; if empty, none of the default namespace and all of any other
     * @throws IOException if it cannot be reached, does not know the token, or has too low a format level
     */
    public synchronized Site add(String name, List<URI> endpoints, String token, String self, List<String> patterns,
            ReplicationRules rules) throws IOException {
        requireUnpaired();
        new StoredRules(siteContext).requireStorable(rules);
        Pairing pairing = new Pairing();
        Invitation former = invitation;
        // Accept the token locally too, to detect an endpoint that points to this site.
        invitation = new Invitation(keyOf(token), siteContext.clock().instant().plus(RESPONSE_TIMEOUT));
        calledItself = false;
        try (PeerSiteClient link = new PeerSiteClient(endpoints, keyOf(token))) {
            Pairing.Greeting theirs = Cbor.decode(
                    link.call(PeerCall.path(PeerCall.PAIR, siteContext.namespace()), RESPONSE_TIMEOUT,
                            ByteBuffer.wrap(Cbor.encode(new Pairing.Greeting(siteContext.self(), self,
                                    pairing.key())))),
                    Pairing.Greeting.class);
            Secret secret = pairing.secretWith(theirs.key());
            if (probe(endpoints, secret).orElse(null) instanceof Message.SiteState secondary) {
                PeerLevel.requirePairable(secondary);
            }
            forgetFormerPeer();
            new StoredRules(siteContext).change(_ -> rules);
            sites.put(new Site(name, theirs.id(), endpoints, secret, Role.WRITES, 1)
                    .withBuckets(patterns.isEmpty() && !siteContext.namespace().isDefault() ? List.of("*") : patterns));
        } catch (IOException e) {
            throw calledItself
                    ? new IOException(
                            endpoints.getFirst() + " is this site's own address; give that of the other one", e)
                    : e;
        } finally {
            invitation = former;
        }
        restartSession(Duration.ZERO);
        return sites.find().orElseThrow();
    }

    /** Sends a new secondary its first heartbeat, because its greeting names no format level. */
    private Optional<Message.Response> probe(List<URI> endpoints, Secret secret) {
        try (PeerSiteClient client = new PeerSiteClient(endpoints, new PairKey(secret, siteContext.random()))) {
            return Optional.of(client.request(siteContext.namespace(), RESPONSE_TIMEOUT,
                    new Message.Heartbeat(siteContext.self(), Role.WRITES, 1, Instant.EPOCH, Optional.empty(),
                            Optional.of(TimelineMarks.NONE), Optional.empty())));
        } catch (IOException _) {
            // The invitation is used up, so the pairing stands. The session checks the level before it sends anything.
            return Optional.empty();
        }
    }

    /**
     * Sets which buckets are replicated. The peer keeps its replicas of other buckets unchanged.
     *
     * @param strict patterns of the buckets that a release below format level 27 keeps in order, should it become the
     *     primary. This release orders all buckets that {@link #changeOrder} has not let off.
     * @param again buckets to resume that were excluded by {@link #stopReplicating}, or from which objects expired
     *     because the peer has them. Patterns never match those, because resuming makes the peer delete what is missing
     *     here.
     */
    public Site replicate(List<String> patterns, List<String> strict, List<String> again) throws IOException {
        return requireSession().replicate(patterns, strict, again, _ -> true);
    }

    public ReplicationRules rules() {
        return new StoredRules(siteContext).current();
    }

    /** Orders the buckets that match a pattern, and lets later writes overtake earlier ones in the named buckets. */
    public void changeOrder(List<String> strict, List<String> unordered) throws IOException {
        requireSession().rulesToChange().changeOrder(strict, unordered);
    }

    /** Changes the rules. They apply at once, also to transfers that are under way. */
    public void changeRules(UnaryOperator<ReplicationRules> change) throws IOException {
        requireSession().rulesToChange().change(change);
    }

    /** Returns the buckets that would stop replicating if {@link #replicate} were given these patterns. */
    public List<String> bucketsDroppedBy(List<String> patterns) throws IOException {
        return requireSession().bucketsDroppedBy(patterns);
    }

    /**
     * Excludes buckets. The peer keeps its replicas, and no pattern or policy selects them until
     * {@link #replicate} resumes them by name.
     *
     * @throws IOException if one of them cannot be excluded; nothing changes then
     */
    public void stopReplicating(List<String> buckets) throws IOException {
        requireSession().stopReplicating(buckets);
    }

    /** Returns the port that verifies the site replicas which the peer retains even after a deletion here. */
    public SiteReplicaVerifier copies() {
        return (site, container, versions, read) -> {
            ReplicationSession now = session;
            return now == null
                    ? SiteReplicaVerifier.NONE.verifyReplicas(site, container, versions, read)
                    : now.retainedReplicas().checkReplicas(site, container, versions, read);
        };
    }

    /** Returns the buckets that the {@link BucketSelector} selects for replication. */
    public Set<ContainerRef> selectedBuckets() {
        return sites.find().map(site -> siteContext.accounts().stream()
                .flatMap(account -> siteContext.directory().containersOf(account).stream())
                .filter(container -> siteContext.selector().isSelected(site.name(), container.account(),
                        container.name()))
                .map(ContainerEntry::ref).collect(Collectors.toSet())).orElse(Set.of());
    }

    /**
     * Re-evaluates the {@link BucketSelector}. Once this returns, deselected buckets send no more changes. Does nothing
     * at the secondary.
     *
     * @param before the earlier result of {@link #selectedBuckets}
     */
    public void reselectBuckets(Set<ContainerRef> before) throws IOException {
        Optional<Site> site = sites.find().filter(known -> known.role() == Role.WRITES);
        if (site.isPresent()) {
            Site _ = requireSession().replicate(site.get().buckets(), site.get().strict(), List.of(),
                    before::contains);
        }
    }

    /** Changes the peer's endpoints, for example after its instance was restarted. */
    public synchronized Site setEndpoints(List<URI> endpoints) throws IOException {
        ReplicationSession _ = requireSession();
        boolean settled = site().equals(sites.find());
        sites.update(site -> site.withEndpoints(endpoints));
        restartSession(settled ? Duration.ZERO : timeouts.silence());
        return sites.find().orElseThrow();
    }

    /**
     * Unpairs the sites. Each keeps its data and accepts writes. The peer's root keys end here.
     *
     * @throws IOException if the peer would be exposed to a loss that is not accepted; nothing changes then
     */
    public synchronized void unpair(List<String> accepted) throws IOException {
        ReplicationSession former = session;
        Optional<Site> site = sites.find();
        if (former == null && site.isPresent()) {
            throw new IllegalStateException(LEADER_CHANGED_MESSAGE);
        }
        var packs = new SharedPacks(siteContext);
        Assessment assessment = SiteClaims.UNPAIRED.assess(siteContext.clock().instant())
                .examined(SiteClaims.NO_SHARED_OBJECTS, 1, former == null || former.roles().isPeerDeclaredLost()
                        ? List.of()
                        : site.flatMap(packs::describeRisk).stream().toList())
                .accepting(accepted);
        if (assessment.result(SiteClaims.NO_SHARED_OBJECTS) instanceof Result.Failed(String reason)) {
            throw new IOException(
                    assessment.headline() + ": " + SiteAssessor.describeLoss(SiteClaims.NO_SHARED_OBJECTS, reason));
        }
        if (former != null) {
            session = null;
            former.close();
            sites.find().ifPresent(former::unpair);
        }
        packs.releaseAll();
        if (former != null) {
            sites.remove();
        }
    }

    /**
     * Fails over: promotes this site to primary.
     *
     * @param lost whether the peer is gone, so that its consent is not needed
     * @param accepted the names of the losses that the operator accepts
     * @throws IOException if the peer does not step down in time, or a planned failover would cause another loss
     */
    public Assessment promote(boolean lost, List<String> accepted) throws IOException {
        Promotions promotions = requireSession().promotions();
        return lost ? promotions.promoteByForce(accepted) : promotions.switchOver(Message.SwitchoverMode.NOW, accepted);
    }

    /**
     * Promotes this site once verification finds both sites identical. Clients keep writing meanwhile.
     *
     * @return the verification report
     * @throws IOException if something is missing here, or the peer does not step down
     */
    public Assessed<VerificationReport> failBack(List<String> accepted) throws IOException {
        ReplicationSession current = requireSession();
        Assessment assessment = current.promotions().switchOver(Message.SwitchoverMode.AFTER_COMPARISON, accepted);
        return new Assessed<>(current.roles().switchoverReport(), assessment);
    }

    /**
     * Compares both sites, and resends what differs. Writes continue meanwhile.
     *
     * @throws IOException if the peer is unreachable, or is the primary
     */
    public VerificationReport verify() throws IOException {
        return requireSession().verify();
    }

    /** Returns the verdict on a report that {@link #verify} has just returned. */
    public Assessment assess(VerificationReport report) throws IOException {
        return assess(report, Depth.LISTING);
    }

    /** Asks the secondary to read object data for the verdict, unless the depth is a listing. */
    public Assessment assess(VerificationReport report, Depth depth) throws IOException {
        return requireSession().readiness().assess(report, depth);
    }

    /**
     * Verifies that the secondary could become primary. Replication continues, and no role changes.
     *
     * @throws IOException if the secondary is unreachable
     */
    public Assessed<DrillReport> drill(List<String> accepted) throws IOException {
        return drill(accepted, Depth.SAMPLE);
    }

    public Assessed<DrillReport> drill(List<String> accepted, Depth depth) throws IOException {
        return requireSession().drill(accepted, depth);
    }

    /**
     * Returns the status of settings replication.
     *
     * @param compare whether a primary first queries the secondary, if it is reachable
     */
    public SettingsStatus settings(boolean compare) throws IOException {
        return compare ? requireSession().settings() : requireSession().lastSettings();
    }

    /** Gives or withdraws the consent that target credentials travel between the sites. */
    public void shareCredentials(boolean share) throws IOException {
        requireSession().changeSettings((settings, peer) -> settings.setConsent(peer, share));
    }

    /** Whether this is the secondary, and the primary decides over the account's encryption keys. */
    public boolean follows(AccountName account) throws IOException {
        return requireSession().follows(account);
    }

    /** Has the secondary destroy all its keys of an account, and returns its confirmation. */
    public Message.KeyReport sendShred(AccountName account) throws IOException {
        return requireSession().sendShred(account);
    }

    /** Ends a difference between the sites' settings. */
    public void resolve(String setting, SettingsSync.Side keep) throws IOException {
        requireSession().changeSettings((settings, peer) -> settings.resolve(peer, setting, keep));
    }

    /** Returns the replication lag, or empty if this node runs no session. */
    public Optional<ReplicationLag> lag() {
        return Optional.ofNullable(session).map(ReplicationSession::lag);
    }

    public SiteContext context() {
        return siteContext;
    }

    /** Returns the writes that either site had not replicated when the other was promoted. */
    public DivergentWrites leftBehind() {
        return Optional.ofNullable(session).map(ReplicationSession::leftBehind)
                .orElseGet(() -> new DivergentWrites(siteContext, _ -> {
                    throw new IOException("there is no other site");
                }, _ -> true));
    }

    /** Returns the buckets of a former primary that have not been checked for divergent writes yet. */
    public List<ContainerName> uncomparedBuckets() throws IOException {
        ReplicationSession now = session;
        return now == null ? List.of() : now.uncomparedBuckets();
    }

    /** Returns the pair's status, or empty if this site is unpaired. */
    public Optional<PairStatus> status() {
        return Optional.ofNullable(session).map(ReplicationSession::status)
                .or(() -> sites.find().map(site -> new PairStatus(site, Optional.empty(), site.complete(), Map.of(),
                        List.of(), List.of(), Optional.of(LEADER_CHANGED_MESSAGE), List.of(), List.of(), List.of(),
                        new PeerRootKeys(siteContext).list(), rules(), Map.of())));
    }

    /** Returns why the primary may lack what this site's replica of a bucket holds. */
    public Optional<String> findReplicaRisk(ContainerRef bucket) throws ObjectStoreException {
        if (siteContext.directory().stream().isReplicaRetained(bucket, ChangeSender.FOLLOWER)) {
            return Optional.of("the bucket is no longer replicated, so this copy may be the only one");
        }
        ReplicationSession current = session;
        return current != null && current.roles().isPeerReachable()
                ? Optional.empty()
                : Optional
                        .of("the primary does not answer, so this copy may be the only one; see: spillway site status");
    }

    /** Returns how far a bucket is replicated, or empty if it is not, or if this node does not run the replication. */
    public Optional<BucketProgress> progress(ContainerRef bucket) throws ObjectStoreException {
        ReplicationSession current = session;
        return current == null ? Optional.empty() : current.progress(bucket);
    }

    private ReplicationSession requireSession() throws IOException {
        ReplicationSession now = session;
        if (now == null && sites.find().isPresent()) {
            throw new IOException(LEADER_CHANGED_MESSAGE);
        }
        if (now == null) {
            throw new IOException("there is no other site yet. Run spillway site invite there, and then here:"
                    + " spillway site add NAME --endpoint URL --invitation TOKEN");
        }
        return now;
    }

    private final class LocalPeerCall implements PeerCall {
        private final String path;
        private final PairKey key;
        private final byte[] head;
        private final boolean isNew;

        private LocalPeerCall(String path, PairKey key, byte[] head) {
            this.path = path;
            this.key = key;
            this.head = head;
            this.isNew = key.isNew(head);
        }

        @Override
        public boolean isNew() {
            return isNew;
        }

        @Override
        public byte[] answer(byte[] call) throws IOException {
            if (!isNew) {
                return key.sealAnswer(head, PeerSiteClient.resyncResponse(key.nextSequence()));
            }
            try {
                ByteBuffer message = key.openCall(head, call);
                return key.sealAnswer(head, PeerSiteClient.successResponse(PeerCall.operation(path)
                        .equals(PeerCall.PAIR)
                                ? new ByteBuffer[]{pair(greeting(message))}
                                : requireSession().handleCall(path, message)));
            } catch (SealException e) {
                throw new IOException(e.getMessage(), e);
            } catch (RuntimeException e) {
                throw new IOException("the other site sent an invalid request: " + e.getMessage(),
                        e);
            }
        }
    }

    /** Authenticates a call from the peer site, before its body is read. */
    public Optional<PeerCall> admit(String path, String authorization) {
        if (!authorization.startsWith(PeerCall.SCHEME)) {
            return Optional.empty();
        }
        String ticket = authorization.substring(PeerCall.SCHEME.length());
        return term == NOT_LEADER ? forwarder.admit(path, ticket) : admitHere(path, ticket);
    }

    private Optional<PeerCall> admitHere(String path, String ticket) {
        return key(path).flatMap(key -> key.verifyTicket(path, ticket).map(head -> new LocalPeerCall(path, key, head)));
    }

    /**
     * Handles a peer's call that another node has forwarded.
     *
     * @throws IOException if this node is not the leader, or rejects the call
     */
    public byte[] handleForwardedCall(byte[] theirs) throws IOException {
        LeaderForwarder.Call call = LeaderForwarder.Call.decode(theirs);
        if (term == NOT_LEADER) {
            throw new IOException(LEADER_CHANGED_MESSAGE);
        }
        if (call.isAdmissionCheck()) {
            return LeaderForwarder.Call
                    .answer(key(call.path()).flatMap(key -> key.verifyTicket(call.path(), call.ticket())).isPresent());
        }
        return admitHere(call.path(), call.ticket()).orElseThrow(() -> new IOException(LEADER_CHANGED_MESSAGE))
                .answer(call.sealed());
    }

    private Optional<PairKey> key(String path) {
        Invitation open = invitation;
        return PeerCall.operation(path).equals(PeerCall.PAIR)
                ? Optional.ofNullable(open).filter(invited -> siteContext.clock().instant().isBefore(invited.until))
                        .map(Invitation::key)
                : Optional.ofNullable(session).map(ReplicationSession::key);
    }

    /** Detects a call from this site itself before taking the monitor, which the caller holds while it waits. */
    private Pairing.Greeting greeting(ByteBuffer message) throws IOException {
        Pairing.Greeting theirs = Cbor.decode(message, Pairing.Greeting.class);
        if (theirs.id().equals(siteContext.self())) {
            calledItself = true;
            throw new IOException(
                    "this address points to the calling appliance itself; give that of the other site");
        }
        return theirs;
    }

    private synchronized ByteBuffer pair(Pairing.Greeting theirs) throws IOException {
        if (invitation == null) {
            throw new IOException("the invitation has been used");
        }
        try {
            // Buckets or keys may have been created since the invitation.
            requireUnused();
        } catch (IllegalStateException e) {
            throw new IOException(e.getMessage(), e);
        }
        Pairing pairing = new Pairing();
        forgetFormerPeer();
        sites.put(new Site(theirs.name(), theirs.id(), List.of(), pairing.secretWith(theirs.key()), Role.FOLLOWS,
                1));
        invitation = null;
        restartSession(Duration.ZERO);
        return ByteBuffer.wrap(Cbor.encode(new Pairing.Greeting(siteContext.self(), "", pairing.key())));
    }

    /** Returns this site's recovery point, if it is the secondary. */
    public Optional<Instant> recoveryPoint() {
        ReplicationSession now = session;
        return now == null
                ? sites.find().filter(site -> site.role() == Role.FOLLOWS).map(Site::complete)
                : now.recoveryPoint();
    }

    /** Returns whether this site and all its buckets accept client writes. */
    public boolean isPrimary() {
        return site().map(site -> site.role() == Role.WRITES).orElse(true);
    }

    /** Returns the peer site, with this site's effective role. */
    public Optional<Site> site() {
        ReplicationSession now = session;
        return now == null ? roles.effectiveSite() : now.roles().effectiveSite();
    }

    /** Returns {@link #site} for a client write, waiting briefly while this site's primary role is unconfirmed. */
    public Optional<Site> siteForWrite() {
        long end = System.nanoTime() + LEADER_CHANGE_TIMEOUT.toNanos();
        Optional<Site> acting = site();
        while (acting.filter(site -> site.role() == Role.HANDS_OVER).isPresent()
                && sites.find().filter(site -> site.role() == Role.WRITES).isPresent() && System.nanoTime() < end
                && Waits.sleep(Intervals.POLL)) {
            acting = site();
        }
        return acting;
    }

    @Override
    public void close() {
        closed = true;
        watch.close();
        forwarder.close();
        ReplicationSession now = session;
        if (now != null) {
            now.close();
        }
    }
}
