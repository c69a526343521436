package io.spillway.cluster.directory.engine.routing;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.random.RandomGenerator;

import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.change.Origin;
import io.spillway.cluster.api.format.FormatLevel;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.name.HexId;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.directory.Command;
import io.spillway.cluster.directory.ContainerEntries.ContainerEntry;
import io.spillway.cluster.directory.Directory;
import io.spillway.cluster.directory.Directory.OperationId;
import io.spillway.cluster.directory.Outcome;
import io.spillway.cluster.directory.command.RemoteCalls;
import io.spillway.cluster.directory.container.ContainerFile;
import io.spillway.cluster.directory.container.ContainerReads;
import io.spillway.cluster.directory.container.setting.ContainerSettings;
import io.spillway.cluster.directory.engine.apply.GroupTime;
import io.spillway.cluster.directory.engine.copy.CopySources;
import io.spillway.cluster.directory.engine.hosting.HostedGroups;
import io.spillway.cluster.directory.engine.hosting.RootView;
import io.spillway.cluster.directory.engine.member.DirectorySettings;
import io.spillway.cluster.directory.engine.protocol.DirectoryProtocol;
import io.spillway.cluster.directory.engine.protocol.RemoteGroup;
import io.spillway.cluster.directory.engine.protocol.Retries;
import io.spillway.cluster.directory.engine.replica.DirectoryGroup;
import io.spillway.cluster.directory.engine.replica.ReadBarrier;
import io.spillway.cluster.directory.engine.storage.Staging;
import io.spillway.cluster.directory.group.WorkQueries;
import io.spillway.cluster.directory.namespace.NamespaceFile;
import io.spillway.cluster.directory.sqlite.Database;
import io.spillway.cluster.directory.topology.GroupMap;
import io.spillway.cluster.link.RefusedCall;

/**
 * Sends each command and query to the group that holds its bucket, and retries through elections and moves. Members of
 * the root read its buckets locally, after a barrier. Every other read goes to the group's leader, and is linearizable
 * by itself.
 */
public final class DirectoryRouter {
    private static final Duration SCAN_TIMEOUT = Duration.ofMinutes(30);

    private final HostedGroups hosted;
    private final Set<ContainerRef> outdatedByMoves = ConcurrentHashMap.newKeySet();
    private final RootView root;
    private final DirectorySettings settings;
    private final Clock clock;
    private final RandomGenerator random;
    private final RemoteSettings remoteSettings;
    private final Scope scope;

    /** Which buckets the lists of buckets and of work contain. */
    public enum Scope {
        ALL, LED
    }

    public DirectoryRouter(HostedGroups hosted, DirectorySettings settings, Clock clock, RandomGenerator random,
            Scope scope) {
        this.hosted = hosted;
        this.root = hosted.root();
        this.settings = settings;
        this.clock = clock;
        this.random = random;
        this.scope = scope;
        this.remoteSettings = new RemoteSettings(root);
    }

    public DirectoryRouter led() {
        return new DirectoryRouter(hosted, settings, clock, random, Scope.LED);
    }

    public HostedGroups hosted() {
        return hosted;
    }

    public RootView root() {
        return root;
    }

    public NamespaceFile namespace() {
        return root.namespace();
    }

    public DirectorySettings settings() {
        return settings;
    }

    public Clock clock() {
        return clock;
    }

    public GroupTime time() {
        return root.time();
    }

    public FormatLevel level() {
        return namespace().level();
    }

    public OperationId newOperation() {
        return new OperationId(HexId.timeOrdered(clock.millis(), random));
    }

    public boolean acceptsInline() {
        for (DirectoryGroup replica : hosted.all().values()) {
            if (!replica.diskSpace().hasSpaceForInline()) {
                return false;
            }
        }
        return remoteSettings.leadersTakeInline();
    }

    public boolean leads(int group) {
        return hosted.replica(group).filter(DirectoryGroup::leads).isPresent();
    }

    boolean isInScope(int group) {
        return scope == Scope.ALL || !root.map().exists() || leads(group);
    }

    boolean isInScope(ContainerRef bucket) {
        return scope == Scope.ALL || isInScope(root.bucketHomeOf(bucket).group());
    }

    /** Fills a page with the items in scope. The source returns the page after an item. */
    public <T> List<T> readPageInScope(Function<Optional<T>, List<T>> source, Function<T, ContainerRef> bucket,
            int limit) {
        List<T> next = source.apply(Optional.empty());
        if (scope == Scope.ALL || !root.map().exists()) {
            return next;
        }
        List<T> page = new ArrayList<>();
        while (!next.isEmpty()) {
            next.stream().filter(item -> isInScope(bucket.apply(item))).limit(limit - page.size()).forEach(page::add);
            next = page.size() < limit ? source.apply(Optional.of(next.getLast())) : List.of();
        }
        return page;
    }

    public List<ContainerRef> activeRefs(Optional<ContainerRef> after, int limit) {
        return readPageInScope(last -> namespace().activeRefs(last.or(() -> after), limit), Function.identity(), limit);
    }

    public WorkQueries index() {
        return soleGroup().<WorkQueries>map(group -> group.files().index()).orElseGet(() -> new MergedWork(this));
    }

    /** The root's replica, while the cluster has no group map. */
    public Optional<DirectoryGroup> soleGroup() {
        return root.replica().filter(replica -> !replica.files().namespace().groups().map().exists());
    }

    /** Proposes one of the appliance's own commands, and waits until its effect is visible on this node. */
    public Outcome propose(Command command) {
        Outcome outcome = new RoutedProposal(hosted, newOperation(), Origin.APPLIANCE, command, OptionalLong.empty())
                .send(Directory.PROPOSAL_TIMEOUT);
        if (!root.leads() && root.replica().isPresent() && root.bucketHomeOf(command).group() == GroupMap.ROOT_GROUP) {
            boolean _ = root.catchUp();
        }
        return outcome;
    }

    /** Proposes what only the root's leader of this term may decide. */
    public Outcome proposeHere(long term, Command command) {
        return new RoutedProposal(hosted, newOperation(), Origin.APPLIANCE, command, OptionalLong.of(term))
                .send(Directory.PROPOSAL_TIMEOUT);
    }

    /**
     * Finds a bucket for a request. What the request reads afterwards includes everything that was acknowledged before.
     */
    public Optional<ContainerEntry> resolveBucket(ContainerName name, ReadBarrier.Scope reads)
            throws ObjectStoreException {
        if (root.hasLease()) {
            Optional<ContainerEntry> cached = find(name).filter(entry -> !readsLocally(entry.ref()));
            try {
                // A file closes before its name is freed, so a stale name is noticed.
                if (cached.isPresent() && currentSettings(cached.get().ref()).isInUse()) {
                    return cached;
                }
            } catch (ObjectStoreException e) {
                if (find(name).equals(cached) && !(e instanceof ObjectStoreException.Damaged)) {
                    throw e;
                }
            }
        }
        root.awaitCurrent(reads);
        Optional<ContainerEntry> found = find(name);
        found.filter(_ -> root.map().exists()).ifPresent(entry -> remoteSettings.expire(entry.ref()));
        return found;
    }

    private boolean readsLocally(ContainerRef bucket) {
        return root.bucketHomeOf(bucket).group() == GroupMap.ROOT_GROUP && root.replica().isPresent();
    }

    public Optional<ContainerEntry> find(ContainerName name) {
        return namespace().byName(name).filter(entry -> !entry.state().isCreating());
    }

    /** Makes the next reads of a bucket include everything that was acknowledged before. */
    public void awaitCurrent(ContainerRef bucket) throws ObjectStoreException.Unavailable {
        if (readsLocally(bucket)) {
            root.awaitCurrent(ReadBarrier.Scope.EVERYTHING);
        }
    }

    private ContainerSettings currentSettings(ContainerRef bucket) throws ObjectStoreException {
        return routeRead(bucket, file -> file, group -> remoteSettings.fetch(group, bucket));
    }

    /** Reads a setting as of the last {@link #resolveBucket}, or later. */
    public <T> T readBucketSetting(ContainerRef bucket, Function<ContainerSettings, T> setting)
            throws ObjectStoreException {
        return routeRead(bucket, setting::apply,
                group -> setting.apply(remoteSettings.getCachedOrFetch(group, bucket)));
    }

    /** Runs a query on a bucket's file. The function may run more than once. */
    public <T> T read(ContainerRef bucket, Function<ContainerReads, T> reads) throws ObjectStoreException {
        return routeRead(bucket, file -> file.read(reads),
                group -> reads.apply(remoteReads(group, DirectoryProtocol.READ_PATH, bucket, RemoteGroup.TIMEOUT)));
    }

    /** Routes a query like {@link #read}, for queries that scan all rows. */
    public <T> T scan(ContainerRef bucket, Function<ContainerReads, T> reads) throws ObjectStoreException {
        return routeRead(bucket, file -> file.readOnNewConnection(reads),
                group -> reads.apply(remoteReads(group, DirectoryProtocol.SCAN_PATH, bucket, SCAN_TIMEOUT)));
    }

    private ContainerReads remoteReads(int group, String path, ContainerRef bucket, Duration timeout) {
        return RemoteCalls.createProxy(ContainerReads.class,
                request -> root.remoteGroup(group).call(path + "?ref=" + bucket.value(), request, timeout));
    }

    /** Works on a bucket's file. A node that does not lead the bucket's group fetches a whole snapshot for that. */
    public <T> T withFile(ContainerRef bucket, Function<ContainerFile, T> work) throws ObjectStoreException {
        return routeRead(bucket, work, group -> {
            Path snapshot = Staging.newScratchFile(hosted.scratch());
            try {
                RemoteGroup remote = root.remoteGroup(group);
                ContainerSettings _ = remoteSettings.fetch(group, bucket);
                new CopySources(remote.client(), remote.addresses(), () -> true).fetch(bucket.value(),
                        remote.leaderCalls().applied(),
                        OptionalLong.empty(),
                        snapshot);
                try (ContainerFile file = ContainerFile.open(snapshot, bucket)) {
                    if (!file.handoff().isServing()) {
                        throw new RefusedCall(RefusedCall.GONE, "the bucket is moving to another group");
                    }
                    return work.apply(file);
                }
            } finally {
                Database.deleteWithCompanions(snapshot);
            }
        });
    }

    private interface RemoteRead<T> {
        T from(int group) throws IOException;
    }

    /** Returns the bucket's change mark, or nothing if this node has no replica of it. */
    public Optional<Long> changeMark(ContainerRef bucket) {
        return soleGroup().or(() -> hosted.localReplica(root.bucketHomeOf(bucket).group()))
                .map(group -> group.applier().marks().of(bucket));
    }

    private <T> T routeRead(ContainerRef bucket, Function<ContainerFile, T> here, RemoteRead<T> there)
            throws ObjectStoreException {
        Optional<DirectoryGroup> only = soleGroup();
        if (only.isPresent()) {
            return only.get().withFile(bucket, here);
        }
        long deadline = System.nanoTime() + RemoteGroup.DOWN_AFTER.toNanos();
        while (true) {
            int group = root.bucketHomeOf(bucket).group();
            IOException failure;
            try {
                Optional<DirectoryGroup> local = hosted.localReplica(group);
                if (local.isPresent() && group != GroupMap.ROOT_GROUP) {
                    local.get().confirmLeadership();
                }
                return local.isPresent() ? local.get().useIfServed(bucket, here) : there.from(group);
            } catch (IOException e) {
                failure = e;
            } catch (UncheckedIOException e) {
                failure = Objects.requireNonNull(e.getCause());
            }
            if (CopySources.isRefusal(failure, DirectoryProtocol.DAMAGED_STATUS)) {
                throw new ObjectStoreException.Damaged(String.valueOf(failure.getMessage()), failure);
            }
            if (CopySources.isRefusal(failure, RefusedCall.GONE) && root.catchUp()
                    && namespace().byRef(bucket).isEmpty()) {
                throw new ObjectStoreException.Unavailable("bucket " + bucket + " is no longer there",
                        RemoteGroup.DOWN_AFTER);
            }
            if (CopySources.isRefusal(failure, RefusedCall.INTERNAL_ERROR)
                    || CopySources.isRefusal(failure, RefusedCall.FORBIDDEN) || root.remoteGroup(group).isDown()
                    || System.nanoTime() - deadline > 0 || !Retries.pause()) {
                throw new ObjectStoreException.Unavailable(String.valueOf(failure.getMessage()), RemoteGroup.DOWN_AFTER,
                        failure);
            }
        }
    }

    public Set<ContainerRef> outdatedByMoves() {
        return outdatedByMoves;
    }
}
