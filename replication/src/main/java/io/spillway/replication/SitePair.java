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
import java.util.stream.Collectors;

import io.spillway.cluster.api.account.Secret;
import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.registry.FunctionRows;
import io.spillway.cluster.api.schedule.PeriodicTask;
import io.spillway.cluster.api.schedule.Waits;
import io.spillway.cluster.api.transition.SiteCopies;
import io.spillway.cluster.directory.ContainerEntries.ContainerEntry;
import io.spillway.cluster.directory.SealedSite.Role;
import io.spillway.cluster.directory.command.Cbor;
import io.spillway.cluster.directory.engine.SiteDirectory;
import io.spillway.cluster.registry.SealedSites;
import io.spillway.cluster.registry.SealedSites.Site;
import io.spillway.cluster.registry.SyncRecord;
import io.spillway.replication.failover.DivergentWrites;
import io.spillway.replication.failover.FollowerRoleView;
import io.spillway.replication.settings.SettingsSync;
import io.spillway.replication.site.BucketSelector;
import io.spillway.replication.site.Intervals;
import io.spillway.replication.site.SiteContext;
import io.spillway.replication.status.DrillReport;
import io.spillway.replication.status.PairStatus;
import io.spillway.replication.status.ReplicationLag;
import io.spillway.replication.status.SettingsStatus;
import io.spillway.replication.status.VerificationReport;
import io.spillway.replication.stream.ChangeSender;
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
 * This site and another one, of which one takes the writes and the other follows. Either may call the other, whatever its role: a
 * site behind a firewall cannot be called.
 *
 * <p>Of several nodes, the one that leads speaks with the other site. All that it has to know stands in the directory, so another node
 * goes on when that one is lost. The others know the roles, and hand on what the other site says to them.
 */
public final class SitePair implements AutoCloseable {
    private static final Duration INVITED = Duration.ofHours(1);
    private static final Duration ANSWER = Duration.ofSeconds(30);
    /** The shortest token that somebody may choose. */
    private static final int TOKEN = 20;
    private static final long DOES_NOT_LEAD = -2;
    private static final Duration LOOK = Duration.ofMillis(200);
    /** Not zero, since the former leader may have been lost while the roles changed. */
    private static final Duration NO_DOUBT = Duration.ofMillis(1);
    /** Another node leads, and has heard the other site, in less. */
    private static final Duration TAKING_OVER = Duration.ofSeconds(4);
    private static final String TAKES_OVER = "this site's leader has just changed; try again in a moment";
    private static final Logger LOG = LoggerFactory.getLogger(SitePair.class);

    private final SiteContext members;
    private final SiteDirectory directory;
    private final ChangeSender.Timeouts timeouts;
    private final SealedSites sites;
    private final FollowerRoleView roles;
    private final LeaderForwarder handed;
    private final PeriodicTask watch;
    private volatile boolean closed;
    /** When a node led last, and was sure that clients write here. */
    private Instant sure = Instant.EPOCH;
    /** The term in which this node leads, and speaks with the other site. */
    private volatile long term = DOES_NOT_LEAD;
    /** Only where this node leads. */
    private volatile @Nullable ReplicationSession conversation;
    private volatile @Nullable Invitation invitation;
    private volatile boolean calledItself;

    /** Wrong calls do not end it: nobody guesses a token, and anybody could end an invitation then. */
    private record Invitation(PairKey key, Instant until) {}

    public SitePair(SiteContext members) {
        this(members, ChangeSender.Timeouts.USUAL);
    }

    SitePair(SiteContext members, ChangeSender.Timeouts timeouts) {
        this.members = members;
        this.directory = members.directory();
        this.timeouts = timeouts;
        this.sites = members.sites();
        this.roles = new FollowerRoleView(members.node().member(), sites);
        this.handed = new LeaderForwarder(members);
        members.keys().belongTo(
                namespace -> sites.in(namespace).find().filter(site -> site.role() != Role.WRITES).map(Site::name));
        followLeader();
        this.watch = PeriodicTask.of("site-leader", LOOK, this::watch).start();
    }

    private void watch() {
        try {
            followLeader();
        } catch (RuntimeException e) {
            LOG.warn("whether this node speaks with the other site is not settled yet: {}", e.getMessage());
        }
    }

    /** Speaks with the other site as long as this node leads, and begins anew whenever it begins to lead. */
    private synchronized void followLeader() {
        long before = directory.term();
        long now = directory.leads() ? before : DOES_NOT_LEAD;
        ReplicationSession current = conversation;
        if (now == term) {
            if (now != DOES_NOT_LEAD || directory.leader().isPresent()) {
                site().filter(site -> site.role() == Role.WRITES).ifPresent(site -> keepSure(now, site));
            }
            return;
        }
        if (now == DOES_NOT_LEAD) {
            invitation = null;
            term = now;
            conversation = null;
            if (current != null) {
                current.close();
                sites.find().ifPresent(current::clearAlarms);
            }
        } else {
            // If no node led for long, the other site may have been chosen meanwhile.
            converse(sure.plus(timeouts.silence()).isAfter(members.clock().instant()) ? NO_DOUBT : timeouts.silence());
            term = now;
        }
    }

    private void keepSure(long leading, Site writing) {
        sure = members.clock().instant();
        if (leading != DOES_NOT_LEAD) {
            roles.tell(leading, writing);
        }
    }

    /** @param doubt for how long it is not sure that the roles are as they were */
    private synchronized void converse(Duration doubt) {
        ReplicationSession former = conversation;
        if (former != null) {
            former.close();
        }
        conversation = closed
                ? null
                : sites.find().map(site -> new ReplicationSession(members, site, timeouts, doubt)).orElse(null);
    }

    /**
     * Waits for another site to add this one, which then follows.
     *
     * @param token by which that site is known; a new one if empty
     * @return the token, which is good for an hour and once
     * @throws IllegalStateException if this site cannot follow, or the token is easy to guess
     */
    public synchronized String invite(Optional<String> token) {
        requireUnused();
        String chosen = token.orElseGet(() -> Pairing.token(members.random()));
        invitation = new Invitation(keyOf(chosen), members.clock().instant().plus(INVITED));
        return chosen;
    }

    /** Whoever follows has the buckets and access keys of the other site, and no others. */
    private void requireUnused() {
        requireAlone();
        for (AccountName account : members.accounts()) {
            if (!members.directory().containersOf(account).isEmpty()) {
                throw new IllegalStateException("this site has buckets, of account " + account
                        + "; a site that is to follow begins without any");
            }
            if (!members.functions().names(account + "/" + FunctionRows.MODULE).isEmpty()) {
                throw new IllegalStateException("account " + account
                        + " has functions at this site, which a standby would lose; remove them first");
            }
            if (!members.identities().documents(account).isEmpty()) {
                throw new IllegalStateException(
                        "account " + account + " has IAM users, groups, roles or policies at this site,"
                                + " which a standby would lose; delete them first");
            }
        }
        members.keys().made(members.namespace()).ifPresent(id -> {
            throw new IllegalStateException("this site has access keys of its own, such as " + id
                    + ", which would end when it follows; delete them first, with: spillway key delete " + id);
        });
    }

    private PairKey keyOf(String token) {
        if (token.length() < TOKEN) {
            throw new IllegalStateException("an invitation has at least " + TOKEN
                    + " characters, so that nobody guesses it; spillway site invite makes one");
        }
        return new PairKey(new Secret(token), members.random());
    }

    private void forgetFormerPeer() throws IOException {
        try {
            new SyncRecord(directory, members.namespace()).clear();
        } catch (ObjectStoreException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    private void requireAlone() {
        sites.find().ifPresent(site -> {
            throw new IllegalStateException("this site is paired with site " + site.name()
                    + "; first remove that with: spillway site remove");
        });
    }

    public Site add(String name, List<URI> endpoints, String token, String self) throws IOException {
        return add(name, endpoints, token, self, List.of());
    }

    /**
     * Adds a site that waits for it. That one follows from now on.
     *
     * @param endpoints of its S3 ports, each of which will do: one for all its nodes, or one for each
     * @param self what the other site calls this one
     * @param patterns of the buckets that it gets; if empty, none of the default namespace and all of any other
     * @throws IOException if it cannot be reached, or does not know the token
     */
    public synchronized Site add(String name, List<URI> endpoints, String token, String self, List<String> patterns)
            throws IOException {
        requireAlone();
        Pairing pairing = new Pairing();
        Invitation former = invitation;
        // If the address is that of this very site, the call comes in here, and is told so.
        invitation = new Invitation(keyOf(token), members.clock().instant().plus(ANSWER));
        calledItself = false;
        try (PeerSiteClient link = new PeerSiteClient(endpoints, keyOf(token))) {
            Pairing.Greeting theirs = Cbor.decode(
                    link.call(PeerCall.path(PeerCall.PAIR, members.namespace()), ANSWER,
                            ByteBuffer.wrap(Cbor.encode(new Pairing.Greeting(members.self(), self, pairing.key())))),
                    Pairing.Greeting.class);
            forgetFormerPeer();
            sites.put(new Site(name, theirs.id(), endpoints, pairing.secretWith(theirs.key()), Role.WRITES,
                    1)
                    .getting(patterns.isEmpty() && !members.namespace().isDefault() ? List.of("*") : patterns));
        } catch (IOException e) {
            throw calledItself
                    ? new IOException(
                            endpoints.getFirst() + " is this site's own address; give that of the other one", e)
                    : e;
        } finally {
            invitation = former;
        }
        converse(Duration.ZERO);
        return sites.find().orElseThrow();
    }

    /**
     * Says which buckets the other site gets. What it has of others stays there, and changes no more.
     *
     * @param strict buckets in which no change may pass an earlier one, as in a backup repository, whose small files point to large
     *     ones. There, one object that cannot be sent holds up all that came later.
     * @param again names of buckets that were taken out by {@link #end}, or from which objects expired because the other site has them.
     *     No pattern means those, since the other site deletes what is missing here when it follows the bucket again.
     */
    public Site replicate(List<String> patterns, List<String> strict, List<String> again) throws IOException {
        return conversation().replicate(patterns, strict, again, _ -> true);
    }

    /** Names of the buckets that the other site gets now, and would get no longer if {@link #replicate} named these patterns. */
    public List<String> ending(List<String> patterns) throws IOException {
        return conversation().ending(patterns);
    }

    /**
     * Takes buckets out. The other site keeps what it has of them, and no pattern or policy means them until {@link #replicate} names
     * them to be replicated again.
     *
     * @throws IOException if one of them is not replicated; nothing is done then
     */
    public void end(List<String> buckets) throws IOException {
        conversation().end(buckets);
    }

    /** What the other site has of objects here, and keeps whatever happens to them. */
    public SiteCopies copies() {
        return (site, container, versions, read) -> {
            ReplicationSession now = conversation;
            return now == null
                    ? SiteCopies.NONE.look(site, container, versions, read)
                    : now.copies().look(site, container, versions, read);
        };
    }

    /** Buckets that the other site gets by the {@link BucketSelector}. */
    public Set<ContainerRef> chosen() {
        return sites.find().map(site -> members.accounts().stream()
                .flatMap(account -> members.directory().containersOf(account).stream())
                .filter(container -> members.choice().isChosen(site.name(), container.account(), container.name()))
                .map(ContainerEntry::ref).collect(Collectors.toSet())).orElse(Set.of());
    }

    /**
     * Looks at the {@link BucketSelector} again. When this returns, nothing leaves a bucket any more that is no longer chosen. A site that
     * follows has no say.
     *
     * @param before what was {@link #chosen}
     */
    public void chooseAgain(Set<ContainerRef> before) throws IOException {
        Optional<Site> site = sites.find().filter(known -> known.role() == Role.WRITES);
        if (site.isPresent()) {
            Site _ = conversation().replicate(site.get().buckets(), site.get().strict(), List.of(),
                    before::contains);
        }
    }

    /** Calls the other site at another address from now on, such as that of an instance that was started again. */
    public synchronized Site move(List<URI> endpoints) throws IOException {
        ReplicationSession _ = conversation();
        boolean settled = site().equals(sites.find());
        sites.change(site -> site.at(endpoints));
        converse(settled ? Duration.ZERO : timeouts.silence());
        return sites.find().orElseThrow();
    }

    /** Parts the two. Each keeps what it has, and takes writes. */
    public synchronized void remove() {
        ReplicationSession former = conversation;
        if (former == null) {
            if (sites.find().isPresent()) {
                throw new IllegalStateException(TAKES_OVER);
            }
            return;
        }
        conversation = null;
        former.close();
        sites.find().ifPresent(former::part);
        sites.remove();
    }

    /**
     * Has this site take the writes.
     *
     * @param lost whether the other site is gone, so that it need not be asked
     * @throws IOException if the other site does not hand them over in time
     */
    public Site promote(boolean lost) throws IOException {
        return conversation().roles().promote(lost);
    }

    /**
     * Has this site take the writes once both sites were compared and nothing differs or is missing. Clients write on meanwhile.
     *
     * @return what was compared
     * @throws IOException if something is missing here, or the other site does not hand the writes over
     */
    public VerificationReport failBack() throws IOException {
        return conversation().roles().failBack();
    }

    /**
     * Compares both sites, and sends again what differs. Writes go on meanwhile.
     *
     * @throws IOException if the other site does not answer, or takes the writes
     */
    public VerificationReport verify() throws IOException {
        return conversation().verify();
    }

    /**
     * Has the site that follows prove that it could take the writes. Replication goes on meanwhile, and no role changes.
     *
     * @throws IOException if it does not answer
     */
    public DrillReport drill() throws IOException {
        return conversation().drill();
    }

    /** @param compare whether a primary asks the secondary first, if that answers */
    public SettingsStatus settings(boolean compare) throws IOException {
        return compare ? conversation().settings() : conversation().lastSettings();
    }

    /** Gives or withdraws the consent that target credentials travel between the sites. */
    public void shareCredentials(boolean share) throws IOException {
        conversation().changeSettings((settings, peer) -> settings.consent(peer, share));
    }

    /** Whether this is the secondary, and the primary decides over the account's encryption keys. */
    public boolean follows(AccountName account) throws IOException {
        return conversation().follows(account);
    }

    /** Returns once the secondary has this site's encryption keys, and has destroyed the shredded ones. */
    public void sendKeys() throws IOException {
        conversation().sendKeys();
    }

    /** Ends a difference between the sites' settings. */
    public void resolve(String setting, SettingsSync.Side keep) throws IOException {
        conversation().changeSettings((settings, peer) -> settings.resolve(peer, setting, keep));
    }

    /** Empty if this site is alone. */
    public Optional<ReplicationLag> lag() {
        return Optional.ofNullable(conversation).map(ReplicationSession::lag);
    }

    /** What either site had alone when the other one was chosen. */
    public DivergentWrites leftBehind() {
        return Optional.ofNullable(conversation).map(ReplicationSession::leftBehind)
                .orElseGet(() -> new DivergentWrites(members, _ -> {
                    throw new IOException("there is no other site");
                }, _ -> true));
    }

    /** At a site that was lost: buckets of which it is not known yet whether something in them will be left behind here. */
    public List<ContainerName> uncompared() throws IOException {
        ReplicationSession now = conversation;
        return now == null ? List.of() : now.uncompared();
    }

    /** How the two sites do; empty if this one is alone. */
    public Optional<PairStatus> status() {
        return Optional.ofNullable(conversation).map(ReplicationSession::status)
                .or(() -> sites.find().map(site -> new PairStatus(site, Optional.empty(), site.complete(), Map.of(),
                        List.of(), List.of(), Optional.of(TAKES_OVER), List.of())));
    }

    private ReplicationSession conversation() throws IOException {
        ReplicationSession now = conversation;
        if (now == null && sites.find().isPresent()) {
            throw new IOException(TAKES_OVER);
        }
        if (now == null) {
            throw new IOException("there is no other site yet. Run spillway site invite there, and then here:"
                    + " spillway site add NAME --endpoint URL --invitation TOKEN");
        }
        return now;
    }

    private final class VisitHere implements PeerCall {
        private final String path;
        private final PairKey key;
        private final byte[] head;
        private final boolean isNew;

        private VisitHere(String path, PairKey key, byte[] head) {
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
                return key.sealAnswer(head, PeerSiteClient.goOnAt(key.next()));
            }
            try {
                ByteBuffer message = key.openCall(head, call);
                return key.sealAnswer(head, PeerSiteClient.done(PeerCall.operation(path).equals(PeerCall.PAIR)
                        ? new ByteBuffer[]{pair(greeting(message))}
                        : conversation().answer(path, message)));
            } catch (SealException e) {
                throw new IOException(e.getMessage(), e);
            } catch (RuntimeException e) {
                throw new IOException("the other site has sent what this one does not understand: " + e.getMessage(),
                        e);
            }
        }
    }

    /** Lets a call in that comes from the other site. Asked before its body is read. */
    public Optional<PeerCall> admit(String path, String authorization) {
        if (!authorization.startsWith(PeerCall.SCHEME)) {
            return Optional.empty();
        }
        String ticket = authorization.substring(PeerCall.SCHEME.length());
        return term == DOES_NOT_LEAD ? handed.admit(path, ticket) : admitHere(path, ticket);
    }

    private Optional<PeerCall> admitHere(String path, String ticket) {
        return key(path).flatMap(key -> key.head(path, ticket).map(head -> new VisitHere(path, key, head)));
    }

    /**
     * Answers a call that has come to another node.
     *
     * @throws IOException if this one does not lead, or does not let the call in
     */
    public byte[] answerForOther(byte[] theirs) throws IOException {
        LeaderForwarder.Call call = LeaderForwarder.Call.decode(theirs);
        if (term == DOES_NOT_LEAD) {
            throw new IOException(TAKES_OVER);
        }
        if (call.isQuestion()) {
            return LeaderForwarder.Call
                    .answer(key(call.path()).flatMap(key -> key.head(call.path(), call.ticket())).isPresent());
        }
        return admitHere(call.path(), call.ticket()).orElseThrow(() -> new IOException(TAKES_OVER))
                .answer(call.sealed());
    }

    private Optional<PairKey> key(String path) {
        Invitation open = invitation;
        return PeerCall.operation(path).equals(PeerCall.PAIR)
                ? Optional.ofNullable(open).filter(invited -> members.clock().instant().isBefore(invited.until))
                        .map(Invitation::key)
                : Optional.ofNullable(conversation).map(ReplicationSession::key);
    }

    /** A site that was given its own address waits for the answer, and lets nobody else pair it until then. */
    private Pairing.Greeting greeting(ByteBuffer message) throws IOException {
        Pairing.Greeting theirs = Cbor.decode(message, Pairing.Greeting.class);
        if (theirs.id().equals(members.self())) {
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
            // Much may have happened since the invitation.
            requireUnused();
        } catch (IllegalStateException e) {
            throw new IOException(e.getMessage(), e);
        }
        Pairing pairing = new Pairing();
        forgetFormerPeer();
        sites.put(new Site(theirs.name(), theirs.id(), List.of(), pairing.secretWith(theirs.key()), Role.FOLLOWS,
                1));
        invitation = null;
        converse(Duration.ZERO);
        return ByteBuffer.wrap(Cbor.encode(new Pairing.Greeting(members.self(), "", pairing.key())));
    }

    /** Up to which time this site is complete, if it follows. */
    public Optional<Instant> asOf() {
        ReplicationSession now = conversation;
        return now == null
                ? sites.find().filter(site -> site.role() == Role.FOLLOWS).map(Site::complete)
                : now.asOf();
    }

    /** Whether clients may write here, and each bucket takes what they write. */
    public boolean isPrimary() {
        return site().map(site -> site.role() == Role.WRITES).orElse(true);
    }

    /** The other site, and what this one does now. */
    public Optional<Site> site() {
        ReplicationSession now = conversation;
        return now == null ? roles.acting() : now.roles().acting();
    }

    /** The same for a client that wants to write. It waits a moment while it is not sure yet that this site takes the writes. */
    public Optional<Site> siteForWrite() {
        long end = System.nanoTime() + TAKING_OVER.toNanos();
        Optional<Site> acting = site();
        while (acting.filter(site -> site.role() == Role.HANDS_OVER).isPresent()
                && sites.find().filter(site -> site.role() == Role.WRITES).isPresent() && System.nanoTime() < end
                && Waits.sleep(Intervals.PAUSE)) {
            acting = site();
        }
        return acting;
    }

    @Override
    public void close() {
        closed = true;
        watch.close();
        handed.close();
        ReplicationSession now = conversation;
        if (now != null) {
            now.close();
        }
    }
}
