package io.spillway.replication;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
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
import io.spillway.cluster.directory.ContainerEntries.ContainerEntry;
import io.spillway.cluster.directory.SealedSite.Role;
import io.spillway.cluster.directory.engine.DirectoryStream;
import io.spillway.cluster.registry.SealedSites;
import io.spillway.cluster.registry.SealedSites.Site;
import io.spillway.replication.failover.DivergentWrites;
import io.spillway.replication.failover.FailoverDrill;
import io.spillway.replication.failover.SiteRoles;
import io.spillway.replication.failover.SiteTimeline;
import io.spillway.replication.failover.SwitchoverCheck;
import io.spillway.replication.protocol.Link;
import io.spillway.replication.protocol.Message;
import io.spillway.replication.protocol.Message.Answered;
import io.spillway.replication.protocol.Message.Said;
import io.spillway.replication.protocol.MessageFormat;
import io.spillway.replication.protocol.MessageFormat.Numbered;
import io.spillway.replication.settings.SettingsReplica;
import io.spillway.replication.settings.SettingsSync;
import io.spillway.replication.settings.TargetClaims;
import io.spillway.replication.site.Intervals;
import io.spillway.replication.site.SiteContext;
import io.spillway.replication.status.BucketProgress;
import io.spillway.replication.status.DrillReport;
import io.spillway.replication.status.PairStatus;
import io.spillway.replication.status.ReplicationLag;
import io.spillway.replication.status.SettingDifference;
import io.spillway.replication.status.SettingsStatus;
import io.spillway.replication.status.VerificationReport;
import io.spillway.replication.stream.ChangeReceiver;
import io.spillway.replication.stream.ChangeSender;
import io.spillway.replication.stream.FunctionSync;
import io.spillway.replication.stream.PointerVerifier;
import io.spillway.replication.stream.Replicator;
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
    private static final String SAY = PeerCall.PREFIX + "say";
    private static final String LISTEN = PeerCall.PREFIX + "listen";
    private static final String FETCH = PeerCall.PREFIX + "fetch";
    private static final Duration ANSWER = Duration.ofSeconds(30);
    /** The longest wait between rounds while nothing changes, which bounds the age of an idle pair's recovery point. */
    private static final Duration REST = Duration.ofMillis(500);
    /** A short delay after an idle period lets further changes share the first one's batch. */
    private static final Duration GATHERING = Duration.ofMillis(20);

    private final SiteContext members;
    private final SealedSites sites;
    private final PairKey key;
    private final Optional<PeerSiteClient> dialled;
    private final LongPollLink awaited;
    private final BulkPolls bulk;
    private final Optional<BulkPollers> pollers;
    private final SiteRoles roles;
    private final Replicator replicator;
    private final ChangeReceiver receiver;
    private final SettingsReplica replica;
    private final SettingsSync settings;
    private final TargetClaims claims;
    private final SiteTimeline timeline;
    private final DivergentWrites leftBehind;
    private final PeerOutageAlarm silence;
    private final SiteAlarms alarms;
    private final SwitchoverCheck lastComparison;
    private final FailoverDrill drill;
    private final RetainedCopies copies;
    private final Link link;
    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
    private final AtomicLong polledRequests = new AtomicLong();
    private volatile @Nullable String problem;
    private Instant lastBeat = Instant.EPOCH;
    private Message.Age accountsAsOf = new Message.Age(0, 0);
    private Predicate<AccountName> replicatedAccounts = _ -> false;

    /** @param doubt how long the stored roles count as unconfirmed */
    ReplicationSession(SiteContext members, Site site, ChangeSender.Timeouts timeouts, Duration doubt) {
        this.members = members;
        this.sites = members.sites();
        this.key = new PairKey(site.secret(), members.random());
        this.dialled = site.endpoints().isEmpty()
                ? Optional.empty()
                : Optional.of(new PeerSiteClient(site.endpoints(), key));
        this.awaited = new LongPollLink(members.random().nextLong());
        this.bulk = new BulkPolls(awaited, threads, members.random().nextLong());
        this.pollers = dialled
                .map(peer -> new BulkPollers(peer, PeerCall.path(FETCH, members.namespace()), this::hear, threads));
        this.timeline = new SiteTimeline(members);
        Link link = timeline.guard(dialled.isPresent() ? said -> call(said, timeouts.answer()) : bulk);
        members.node().arriving().forget(container -> !members.isForeign(container));
        this.receiver = new ChangeReceiver(members.namespace(), members.node(), members.keys(),
                new PointerVerifier(members.targets().chunks(), threads), members.targets());
        this.replica = new SettingsReplica(members, site, () -> receiver.followingAccounts(List.of()));
        this.settings = new SettingsSync(members, replica, link);
        this.claims = new TargetClaims(members, replica);
        this.replicator = new Replicator(members, link, receiver, settings, timeouts, threads);
        this.leftBehind = new DivergentWrites(members, this::sayAfterSettings, replicator::hasGoneBack);
        this.roles = new SiteRoles(members, site, replicator, leftBehind, claims, timeline, timeouts.silence(), doubt);
        this.link = link;
        this.copies = new RetainedCopies(members, link, roles, replicator);
        this.drill = new FailoverDrill(members, replica, threads);
        this.silence = new PeerOutageAlarm(roles, members.clock(), timeouts.silence(),
                () -> Optional.ofNullable(problem));
        this.alarms = new SiteAlarms(members, roles, replicator, leftBehind, settings, silence);
        this.lastComparison = new SwitchoverCheck(this::verify, replicator::missing, threads);
        threads.execute(() -> untilClosed(link));
        threads.execute(alarms::watch);
        threads.execute(claims::run);
        threads.execute(leftBehind.changes()::mergeLocks);
        if (dialled.isPresent()) {
            for (int i = 0; i < LongPollLink.POLLERS; i++) {
                threads.execute(this::listen);
            }
        }
    }

    PairKey key() {
        return key;
    }

    SiteRoles roles() {
        return roles;
    }

    private Answered call(Said said, Duration timeout) throws IOException {
        Answered answer = MessageFormat.decode(
                dialled.orElseThrow().call(PeerCall.path(SAY, members.namespace()), timeout,
                        MessageFormat.encode(said)),
                Answered.class);
        roles.hearNow();
        return answer;
    }

    /** A function that the former primary had not sent may mask the objects that it had not sent. */
    private Answered sayAfterSettings(Said said) throws IOException {
        if (said instanceof Message.ReadLeft && !settings.hasCompared(roles.site())) {
            changeSettings(SettingsSync::compare);
        }
        return link.say(said);
    }

    private void untilClosed(Link link) {
        DirectoryStream stream = members.directory().stream();
        while (!threads.isShutdown()) {
            long seen = stream.lastChange();
            Duration pause = Intervals.PAUSE;
            Duration rest = Duration.ZERO;
            try {
                if (round(link)) {
                    rest = REST;
                    pause = GATHERING;
                }
                problem = null;
            } catch (IOException | ObjectStoreException e) {
                problem = e.getMessage();
                pause = Intervals.RETRY;
            } catch (RuntimeException e) {
                if (!threads.isShutdown() && members.directory().leads()) {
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
    private boolean round(Link link) throws IOException, ObjectStoreException {
        members.node().arriving().expire();
        roles.settle();
        return switch (roles.site().role()) {
            case WRITES -> tell(link);
            case HANDS_OVER -> {
                roles.handOver(link);
                yield false;
            }
            case RESTORED -> throw new IOException(SiteRoles.restored(roles.site()));
            // The secondary only responds to requests.
            case FOLLOWS -> true;
        };
    }

    private boolean tell(Link link) throws IOException, ObjectStoreException {
        Instant now = members.clock().instant();
        if (lastBeat.plus(Intervals.BEAT).isBefore(now)) {
            Optional<Message.Finding> finding = lastComparison.finding();
            Message.Heard other = roles.hear(link.say(roles.beat(finding)));
            timeline.ifPeerReverted(() -> {
                replicator.resendLost();
                roles.completeUpTo(Instant.EPOCH);
            });
            replicator.readable(other.readable());
            lastBeat = now;
            if (lastComparison.allows(other.wish(), finding) && replicator.isReady(roles.complete())) {
                roles.seal();
            }
        }
        Site site = roles.site();
        if (site.role() == Role.WRITES) {
            Instant complete = replicator.round(site);
            if (!settings.isSending()) {
                roles.completeUpTo(complete);
            }
        }
        return replicator.isQuiet();
    }


    DivergentWrites leftBehind() {
        return leftBehind;
    }

    /** Handles a call from the peer site, which has already been authenticated and checked for replay. */
    ByteBuffer[] answer(String path, ByteBuffer message) throws IOException {
        if (roles.site().role() == Role.RESTORED) {
            throw new IOException("the other site was restored from a backup, and waits for an operator");
        }
        roles.hearNow();
        return switch (PeerCall.operation(path)) {
            case SAY -> MessageFormat.encode(hear(MessageFormat.decode(message, Said.class)));
            case FETCH -> bulk.answer(message);
            case LISTEN -> {
                roles.hearFollower();
                yield MessageFormat.encode(awaited.listen(MessageFormat.decodeNumbered(message, Answered.class)));
            }
            default -> throw new IOException("the other site asks for " + path + ", which this release does not know");
        };
    }

    private void listen() {
        Optional<Numbered<Answered>> reply = Optional.empty();
        long awaited = 0;
        while (!threads.isShutdown()) {
            try {
                if (roles.site().role() == Role.FOLLOWS) {
                    // If the last poll failed, the peer may still be waiting for the response that it carried.
                    ByteBuffer[] last = MessageFormat
                            .encode(System.nanoTime() - awaited < 0 ? reply : Optional.empty());
                    long before = polledRequests.get();
                    Optional<Numbered<Said>> heard = MessageFormat
                            .decodeNumbered(dialled.orElseThrow().call(PeerCall.path(LISTEN, members.namespace()),
                                    ANSWER, last), Said.class);
                    roles.hearNow();
                    if (heard.isPresent()) {
                        polledRequests.incrementAndGet();
                    } else if (polledRequests.get() == before) {
                        // A primary would have sent a heartbeat to one of the pollers.
                        roles.hearFollower();
                    }
                    reply = Optional.empty();
                    awaited = System.nanoTime() + LongPollLink.TIMEOUT.toNanos();
                    reply = heard.map(said -> new Numbered<>(said.number(), hear(said.message())));
                } else if (!Waits.sleep(Intervals.BEAT)) {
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

    private Answered hear(Said said) {
        try {
            return switch (said) {
                case Message.Beat beat -> roles.hear(beat);
                case Message.Offer offer -> roles.hear(offer);
                case Said _ when roles.site().role() != Role.FOLLOWS -> new Message.Failed(
                        "the other site is also a primary, in epoch " + roles.site().epoch());
                case Said _ when !NamespaceCheck.allows(members, said) ->
                    new Message.Failed("the sites are paired for namespace " + members.namespace() + " only");
                case Message.Accounts accounts -> {
                    leftBehind.changes().settleKnown(accounts.containers());
                    yield take(accounts);
                }
                case Message.Functions functions -> take(functions);
                case Message.Settings(var request) -> new Message.Settings(replica.answer(request));
                case Message.Where(ContainerRef container) -> receiver.where(container);
                case Message.Take(ContainerRef container, var section, var targets) -> {
                    Answered stands = receiver.take(container, section, targets);
                    leftBehind.recount(container);
                    yield stands;
                }
                case Message.Places places -> receiver.take(places);
                case Message.TargetKeys(String keys) -> {
                    members.targets().takeKeys(keys, receiver.followingAccounts(List.of()));
                    yield new Message.Here(0);
                }
                case Message.Compare(ContainerRef container, var check) -> receiver.compare(container, check);
                case Message.GoBack(ContainerRef container, long position) -> {
                    Answered stands = receiver.goBack(container, position);
                    leftBehind.count(container);
                    yield stands;
                }
                case Message.Bytes bytes -> receiver.take(bytes);
                case Message.Pieces pieces -> receiver.take(pieces);
                case Message.Preview preview -> receiver.preview(preview);
                case Message.StartFetching _ -> {
                    pollers.ifPresent(BulkPollers::start);
                    yield new Message.Here(0);
                }
                case Message.Lend wanted -> receiver.lend(wanted);
                case Message.LendBytes wanted when receiver.isShared(wanted.container()) -> replicator.lend(wanted);
                case Message.LendBytes _ -> new Message.Failed("the bucket is not shared");
                case Message.BeginDrill(long number) -> new Message.Drilled(drill.of(number, roles.complete()));
                case Message.LookAtCopies asked -> copies.answer(asked);
                case Message.ListLeft wanted -> leftBehind.answer(wanted);
                case Message.ListChanges(var wanted, var after) ->
                    new Message.ChangePage(leftBehind.changes().page(wanted, after));
                case Message.SettleChanges request -> leftBehind.changes().settle(request);
                case Message.ReadLeft wanted -> leftBehind.answer(wanted);
                case Message.DropLeft wanted -> leftBehind.answer(wanted);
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
    private synchronized Answered take(Message.Accounts accounts) throws IOException, ObjectStoreException {
        // Settle the roles first, so that an unreplicated bucket is not mistaken for one that the primary deleted.
        roles.settle();
        if (accounts.as().isBefore(accountsAsOf)) {
            return new Message.Failed("a newer update of the accounts has already arrived");
        }
        accountsAsOf = accounts.as();
        replicator.chosen().keepOwn();
        if (accounts.targetKeys().isPresent()) {
            members.targets().takeKeys(accounts.targetKeys().get(), receiver.followingAccounts(List.of()));
        }
        sites.change(same -> same.buckets().equals(accounts.patterns()) && same.strict().equals(accounts.strict())
                ? same
                : same.getting(accounts.patterns()).inOrder(accounts.strict()));
        Answered adopted = receiver.take(accounts);
        if (accounts.identities().isPresent()) {
            replicatedAccounts = receiver.followingAccounts(accounts.containers());
            members.identities().takeOver(accounts.identities().get(), replicatedAccounts);
        }
        return adopted;
    }

    private synchronized Answered take(Message.Functions functions) throws ObjectStoreException {
        return functions.as().equals(accountsAsOf)
                ? FunctionSync.receive(members.functions(), functions, replicatedAccounts)
                : new Message.Failed("the standby needs the accounts first");
    }

    Optional<Instant> asOf() {
        return sites.find().filter(site -> site.role() == Role.FOLLOWS).map(_ -> roles.complete());
    }

    /**
     * Returns the buckets for which the peer, promoted while this site was down, has not yet reported where their
     * histories diverge.
     */
    List<ContainerName> uncompared() throws IOException {
        List<ContainerName> uncompared = new ArrayList<>();
        DirectoryStream stream = members.directory().stream();
        // A site that has just started may not know yet that the peer was promoted.
        boolean unsure = roles.site().role() == Role.WRITES && roles.acting().orElseThrow().role() != Role.WRITES;
        try {
            for (ContainerEntry container : replicator.chosen().containers()) {
                if (unsure
                        ? stream.isFollowed(container.ref(), ChangeSender.FOLLOWER)
                        : roles.site().role() == Role.FOLLOWS && !replicator.chosen().keepsCopy(container)
                                && (!stream.isWriting(container.ref())
                                        || stream.isFollowed(container.ref(), ChangeSender.FOLLOWER))
                                && roles.isOwn(stream.standing(container.ref()))) {
                    uncompared.add(container.name());
                }
            }
        } catch (ObjectStoreException e) {
            throw new IOException(e.getMessage(), e);
        }
        return uncompared;
    }

    ReplicationLag lag() {
        Duration behind = Duration.between(roles.complete(), members.clock().instant());
        long there = sites.find().filter(site -> site.role() == Role.WRITES).map(_ -> leftBehind.countedThere())
                .orElse(0L);
        return new ReplicationLag(behind.isNegative() ? Duration.ZERO : behind, replicator.late(),
                leftBehind.counted() + there + leftBehind.changes().total().all(),
                settings.differences().stream().filter(SettingDifference::blocking).count());
    }

    RetainedCopies copies() {
        return copies;
    }

    Site replicate(List<String> patterns, List<String> strict, List<String> again, Predicate<ContainerRef> concerned)
            throws IOException {
        replicator.chosen().replicate(roles.site().getting(patterns).inOrder(strict), again, concerned);
        return roles.site();
    }

    List<String> ending(List<String> patterns) throws IOException {
        return replicator.chosen().ending(roles.site(), patterns).stream().map(container -> container.name().value())
                .toList();
    }

    void end(List<String> buckets) throws IOException {
        replicator.chosen().end(roles.site(), buckets);
    }

    VerificationReport verify() throws IOException {
        Site site = roles.site();
        if (site.role() != Role.WRITES) {
            throw new IOException(site.role() == Role.FOLLOWS
                    ? "site " + site.name() + " is the primary, so compare there: spillway site verify"
                            + silence.now(site).map(silent -> ". But it " + silent).orElse("")
                    : "the site roles are not settled yet; see spillway site status");
        }
        Optional<String> split = roles.split();
        if (split.isPresent()) {
            throw new IOException(split.get());
        }
        return silence.during(site, () -> {
            greet();
            return replicator.verify(site);
        });
    }

    /** What may be sent depends on the other site's format level, which a session that has just begun does not know. */
    private void greet() throws IOException {
        try {
            Message.Heard _ = roles.hear(link.say(roles.beat(Optional.empty())));
        } catch (ObjectStoreException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    /** Returns the status of the settings. A primary first compares them, if its secondary is reachable. */
    SettingsStatus settings() throws IOException {
        if (roles.site().role() == Role.WRITES && roles.isThere()) {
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
        return roles.site().role() == Role.FOLLOWS && receiver.followingAccounts(List.of()).test(account);
    }

    void sendKeys() throws IOException {
        if (roles.site().role() != Role.FOLLOWS) {
            changeSettings((_, _) -> replicator.sendKeys());
        }
    }

    interface SettingsChange {
        void apply(SettingsSync settings, Site peer) throws IOException, ObjectStoreException;
    }

    void changeSettings(SettingsChange change) throws IOException {
        Site site = roles.site();
        if (site.role() != Role.WRITES) {
            throw new IOException("site " + site.name() + " is the primary; run this there");
        }
        var _ = silence.during(site, () -> {
            greet();
            try {
                change.apply(settings, site);
                return true;
            } catch (ObjectStoreException e) {
                throw new IOException(e.getMessage(), e);
            }
        });
    }

    /** Runs a failover drill at the secondary, whichever site that is. */
    DrillReport drill() throws IOException {
        if (roles.site().role() == Role.FOLLOWS) {
            return settings.complete(drill.run(roles.complete())).with(receiver.missing().problems())
                    .with(roles.divergence().stream());
        }
        if (roles.site().role() == Role.WRITES) {
            changeSettings((_, site) -> replicator.announce(site));
        }
        return settings.complete(silence.during(roles.site(), this::askForDrill))
                .with(replicator.missing().problems());
    }

    private DrillReport askForDrill() throws IOException {
        long number = members.random().nextLong();
        while (true) {
            switch (link.say(new Message.BeginDrill(number))) {
                case Message.Drilled(Optional<DrillReport> certificate) when certificate.isPresent() -> {
                    return certificate.get();
                }
                case Message.Drilled _ -> {
                    if (!Waits.sleep(Intervals.PAUSE)) {
                        throw new IOException("the appliance is shutting down");
                    }
                }
                case Message.Failed(String reason) -> throw new IOException(reason);
                case Answered other -> throw new IOException("the other site answered " + other);
            }
        }
    }

    PairStatus status() {
        Map<String, BucketProgress> buckets = new TreeMap<>();
        List<String> alone = new ArrayList<>();
        List<String> kept = new ArrayList<>();
        List<String> troubles = new ArrayList<>();
        Site site = roles.acting().orElseThrow();
        Optional<String> silent = silence.now(site).map(since -> "site " + site.name() + " " + since);
        roles.divergence().or(roles::split).or(() -> silent).or(() -> Optional.ofNullable(problem))
                .ifPresent(troubles::add);
        for (ContainerEntry container : replicator.chosen().containers()) {
            String name = container.name().value();
            try {
                if (replicator.chosen().keepsCopy(container)) {
                    kept.add(name);
                    continue;
                }
                Optional<BucketProgress> progress = replicator.progress(container.ref());
                DirectoryStream stream = members.directory().stream();
                if (site.role() == Role.WRITES && !stream.isWriting(container.ref())
                        && !stream.standing(container.ref()).whole()) {
                    troubles.add("bucket " + name
                            + ": it was not fully replicated when this site was promoted, so it is read-only. When the"
                            + " other site is back, run there: spillway site promote. If it is permanently lost, run"
                            + " here: spillway site remove");
                }
                if (progress.isPresent()) {
                    buckets.put(name, progress.get());
                } else if (replicator.chosen().isCopied(container.ref())) {
                    kept.add(name);
                } else if (silent.isEmpty() && replicator.isComing(site, container)) {
                    buckets.put(name, BucketProgress.BEGINS);
                } else {
                    alone.add(name);
                }
            } catch (ObjectStoreException e) {
                troubles.add("bucket " + name + ": " + e.getMessage());
            }
            if (silent.isEmpty()) {
                replicator.problem(container.ref())
                        .ifPresent(trouble -> troubles.add("bucket " + name + ": " + trouble));
            }
        }
        if (site.role() == Role.FOLLOWS) {
            receiver.missing().problems().forEach(troubles::add);
        } else {
            kept.addAll(replicator.chosen().keptThere());
            replicator.functionProblem().ifPresent(problem -> troubles.add("functions are not replicated: " + problem));
            if (replicator.withholdsIdentities()) {
                troubles.add("IAM users, roles and policies are not replicated, and a failover would lose them;"
                        + " upgrade the standby and run there: spillway cluster upgrade finish");
            }
        }
        settings.problem().ifPresent(troubles::add);
        replicator.stillThere().forEach((bucket, trouble) -> troubles.add("bucket " + bucket + ": " + trouble));
        return new PairStatus(site, roles.heard(), roles.complete(), buckets, alone, kept,
                troubles.isEmpty() ? Optional.empty() : Optional.of(String.join("; ", troubles)),
                (site.role() == Role.FOLLOWS ? receiver.missing() : replicator.missing()).refused());
    }

    /** Unpairs the sites. Call it after closing this session. */
    void part(Site site) {
        replica.unpair();
        replicator.part();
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
        replicator.close();
        dialled.ifPresent(PeerSiteClient::close);
        try {
            boolean _ = threads.awaitTermination(ANSWER.toSeconds(), TimeUnit.SECONDS);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
        members.node().arriving().forget(container -> !members.isForeign(container));
    }
}
