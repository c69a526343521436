package io.spillway.cluster.directory.engine;

import java.io.IOException;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

import io.spillway.cluster.api.account.ContainerQuota;
import io.spillway.cluster.api.account.Limit;
import io.spillway.cluster.api.change.ChangeLog;
import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.change.Origin;
import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.name.Namespaces;
import io.spillway.cluster.api.name.NodeId;
import io.spillway.cluster.api.name.StoragePolicyName;
import io.spillway.cluster.api.object.Containers;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.registry.ContainerDocuments;
import io.spillway.cluster.api.state.LogPosition;
import io.spillway.cluster.api.transition.Candidates;
import io.spillway.cluster.api.transition.ContainerBackups;
import io.spillway.cluster.api.transition.Expiry;
import io.spillway.cluster.api.transition.Garbage;
import io.spillway.cluster.api.transition.NamespaceBackups;
import io.spillway.cluster.api.transition.RemoteObjects;
import io.spillway.cluster.api.transition.Transitions;
import io.spillway.cluster.directory.Command;
import io.spillway.cluster.directory.ContainerEntries.ContainerEntry;
import io.spillway.cluster.directory.Directory.OperationId;
import io.spillway.cluster.directory.NamespaceCommand.DrawTerm;
import io.spillway.cluster.directory.Outcome;
import io.spillway.cluster.directory.container.ContainerFiles;
import io.spillway.cluster.directory.engine.adapter.DirectoryBackups;
import io.spillway.cluster.directory.engine.adapter.DirectoryCandidates;
import io.spillway.cluster.directory.engine.adapter.DirectoryChangeLog;
import io.spillway.cluster.directory.engine.adapter.DirectoryDocuments;
import io.spillway.cluster.directory.engine.adapter.DirectoryExpiry;
import io.spillway.cluster.directory.engine.adapter.DirectoryGarbage;
import io.spillway.cluster.directory.engine.adapter.DirectoryHistory;
import io.spillway.cluster.directory.engine.adapter.DirectoryRemoteObjects;
import io.spillway.cluster.directory.engine.adapter.DirectoryStateStore;
import io.spillway.cluster.directory.engine.adapter.DirectoryStream;
import io.spillway.cluster.directory.engine.adapter.DirectoryTransitions;
import io.spillway.cluster.directory.engine.adapter.ReverseDirectory;
import io.spillway.cluster.directory.engine.hosting.HostedGroups;
import io.spillway.cluster.directory.engine.hosting.RootView;
import io.spillway.cluster.directory.engine.member.DirectorySettings;
import io.spillway.cluster.directory.engine.member.GroupMember;
import io.spillway.cluster.directory.engine.placement.ContainerCreation;
import io.spillway.cluster.directory.engine.placement.Groups;
import io.spillway.cluster.directory.engine.placement.NodeAdmission;
import io.spillway.cluster.directory.engine.port.EventDirectory;
import io.spillway.cluster.directory.engine.port.MemberDirectory;
import io.spillway.cluster.directory.engine.protocol.RemoteGroup;
import io.spillway.cluster.directory.engine.replica.DirectoryGroup;
import io.spillway.cluster.directory.engine.replica.ReadBarrier;
import io.spillway.cluster.directory.engine.routing.DirectoryRouter;
import io.spillway.cluster.directory.engine.routing.RoutedProposal;
import io.spillway.cluster.directory.engine.server.GroupService;
import io.spillway.cluster.directory.raft.ReplicatedLog;
import io.spillway.cluster.directory.rebuild.UnfinishedRestore;
import io.spillway.cluster.directory.topology.GroupMap;
import io.spillway.cluster.directory.topology.GroupSurvey;
import io.spillway.cluster.link.NodeAddress;
import io.spillway.cluster.link.NodeCall;

/**
 * The directory on one node. Only wiring knows this class; all other code takes one of the ports that it implements or
 * returns.
 */
public final class DirectoryEngine extends BucketQueries implements MemberDirectory, EventDirectory, AutoCloseable {
    private final ContainerCreation containers;
    private final DirectoryUsage usage;

    private final Groups groups;
    private final NodeCall.Service service;

    private DirectoryEngine(DirectoryRouter router, Groups groups, ContainerCreation containers) {
        super(router);
        this.usage = new DirectoryUsage(router);
        this.groups = groups;
        this.containers = containers;
        this.service = new GroupService(router.hosted(), containers, groups);
    }

    @Override
    public DirectoryEngine led() {
        return new DirectoryEngine(router.led(), groups, containers);
    }

    @Override
    public Groups groups() {
        return groups;
    }

    @Override
    public boolean leadsAny() {
        return replicas().anyMatch(DirectoryGroup::leads);
    }

    @Override
    public boolean leads(ContainerRef bucket) {
        return router.leads(groups.groupOf(bucket));
    }

    private Stream<DirectoryGroup> replicas() {
        return router.hosted().all().values().stream();
    }

    /**
     * Opens or creates the directory. Returns once all acknowledged commands are applied and interrupted container
     * creations and deletions have resumed.
     *
     * @throws IOException if the log or a shared file is missing or damaged
     */
    public static DirectoryEngine open(DirectorySettings settings, Clock clock, RandomGenerator random)
            throws IOException {
        return open(settings, clock, System::nanoTime, random);
    }

    /** @param ticks a monotonic clock, in nanoseconds */
    public static DirectoryEngine open(DirectorySettings settings, Clock clock, LongSupplier ticks,
            RandomGenerator random)
            throws IOException {
        return open(settings, Optional.empty(), clock, ticks, random);
    }

    /** @param member this node's identity, if the directory is replicated */
    public static DirectoryEngine open(DirectorySettings settings, Optional<GroupMember> member, Clock clock,
            LongSupplier ticks, RandomGenerator random) throws IOException {
        var router = new DirectoryRouter(new HostedGroups(settings, member, clock, ticks, random), settings, clock,
                random,
                DirectoryRouter.Scope.ALL);
        Groups groups = new Groups(router, new DirectoryStateStore(router));
        DirectoryEngine engine = new DirectoryEngine(router, groups, new ContainerCreation(router, groups));
        engine.containers.resumePending();
        return engine;
    }

    @Override
    public void join(GroupMember joining, List<NodeAddress> members, String replaced) throws IOException {
        Optional<DirectoryGroup> replica = router.root().replica();
        if (replica.isPresent()) {
            replica.get().catchUp().join(joining, members, replaced, () -> router.root().replica().isEmpty());
        } else if (!groups.isListed(joining.name())) {
            boolean _ = router.root().remoteGroup(GroupMap.ROOT_GROUP).leaderCalls().admit(joining.node(), replaced);
        }
    }

    /** Makes this node the first member of a group, which others can join. */
    public void bootstrapGroup(GroupMember member) throws IOException {
        containers.pauseLock().lock();
        try {
            router.hosted().bootstrap(member);
        } finally {
            containers.pauseLock().unlock();
        }
    }

    @Override
    public void awaitQuorum() throws IOException {
        Optional<DirectoryGroup> replica = router.root().replica();
        if (replica.isPresent()) {
            replica.get().catchUp().awaitQuorum(() -> router.root().replica().isEmpty());
        }
        NodeAdmission.confirmMembership(router.root(), groups.map());
    }

    @Override
    public long appliedIndex() {
        return router.root().replica().map(root -> root.applier().applied().index())
                .orElseGet(router.namespace()::appliedIndex);
    }

    @Override
    public boolean awaitApplied(long index, Duration timeout) {
        // A node outside the root reads every bucket at its leader, so it is never behind.
        return router.root().replica().map(root -> root.awaitApplied(index, timeout)).orElse(true);
    }

    @Override
    public long relocations() {
        return replicas().mapToLong(replica -> replica.applier().relocations()).sum();
    }

    @Override
    public long degradedWrites() {
        return replicas().mapToLong(replica -> replica.applier().degradedWrites()).sum();
    }

    @Override
    public List<ContainerRef> containers(Optional<ContainerRef> after, int limit) {
        return router.activeRefs(after, limit);
    }

    /** Returns the service that handles directory calls from other nodes. */
    public NodeCall.Service service() {
        return service;
    }

    @Override
    public boolean isLeader() {
        return router.root().leads();
    }

    @Override
    public long term() {
        return router.root().term();
    }

    @Override
    public long registryChanges() {
        return router.root().registryChanges();
    }

    @Override
    public Optional<String> leader() {
        return router.root().leader();
    }

    @Override
    public List<ReplicatedLog.Peer> members() {
        return groups.nodes();
    }

    @Override
    public void handOver() {
        router.root().replica().ifPresent(DirectoryGroup::handOver);
    }

    @Override
    public void handOverAll() {
        replicas().forEach(DirectoryGroup::handOver);
    }

    @Override
    public void handOver(Predicate<NodeId> eligible) {
        router.root().replica()
                .ifPresent(root -> root.handOver(member -> eligible.test(GroupMember.nodeOf(member.name()))));
    }

    @Override
    public void awaitCurrent() throws ObjectStoreException.Unavailable {
        router.root().awaitCurrent(ReadBarrier.Scope.EVERYTHING);
    }

    @Override
    public void awaitCurrentSettings() throws ObjectStoreException.Unavailable {
        router.root().awaitCurrent(ReadBarrier.Scope.SETTINGS);
    }

    @Override
    public void awaitRecent() throws ObjectStoreException.Unavailable {
        if (!router.root().hasLease()) {
            awaitCurrentSettings();
        }
    }

    @Override
    public void awaitCurrent(ContainerRef bucket) throws ObjectStoreException.Unavailable {
        router.awaitCurrent(bucket);
    }

    @Override
    public Optional<ContainerEntry> findCurrent(ContainerName name) throws ObjectStoreException {
        return router.resolveBucket(name, ReadBarrier.Scope.EVERYTHING);
    }

    @Override
    public Optional<ContainerEntry> findForWrite(ContainerName name) throws ObjectStoreException {
        return router.resolveBucket(name, ReadBarrier.Scope.SETTINGS);
    }

    @Override
    public boolean isCurrent() {
        return router.soleGroup().map(DirectoryGroup::isCurrent)
                .orElseGet(() -> router.root().confirmedWithin(RemoteGroup.DOWN_AFTER)
                        || router.root().confirmedWithin(RootView.LEASE)
                                && groups.survey().replicas().values().stream().anyMatch(GroupSurvey.Status::leads));
    }

    DirectoryGroup group() {
        return router.root().replica().orElseThrow();
    }

    /** Returns what a restore needs to finish its buckets; empty on a node outside the root group. */
    public Optional<UnfinishedRestore.Replica> restoredReplica() {
        return router.root().replica().map(root -> new UnfinishedRestore.Replica(root.settings().folder(),
                root.files().containers(), (ref, lastOperation) -> {
                    root.applier().adoptRestored(ref, lastOperation);
                    var _ = root.flush();
                }));
    }

    public DirectoryRouter router() {
        return router;
    }

    @Override
    public Outcome propose(OperationId operation, Origin origin, Command command, Duration timeout) {
        return new RoutedProposal(router.hosted(), operation, origin, command, OptionalLong.empty()).send(timeout);
    }

    @Override
    public Outcome proposeAsLeader(long term, Command command) {
        return router.proposeHere(term, command);
    }

    @Override
    public OperationId newOperation() {
        return router.newOperation();
    }

    /** Allocates a new term for this start, which distinguishes the owners of transitions. */
    public long allocateTerm() throws IOException {
        return switch (router.propose(new DrawTerm())) {
            case Outcome.Drawn(long term) -> term;
            case Outcome.Applied _,Outcome.Refused _,Outcome.Unknown _ ->
                throw new IOException("the Raft log did not answer; check the node's log for disk errors");
        };
    }

    @Override
    public Map<ContainerRef, ContainerFiles.Damage> damages() {
        Map<ContainerRef, ContainerFiles.Damage> all = new HashMap<>(router.hosted().damages());
        groups.reports().forEach(report -> report.damages().forEach(all::putIfAbsent));
        return all;
    }

    @Override
    public Optional<ContainerFiles.Damage> writeBlocker() {
        return router.hosted().writeBlocker();
    }

    @Override
    public Optional<ContainerFiles.Damage> writeBlockerOnAnyNode() {
        return groups.reports().flatMap(report -> report.standstill().stream()).findFirst();
    }

    @Override
    public Instant time() {
        return Instant.ofEpochMilli(router.time().now());
    }

    @Override
    public Instant passed() {
        return Instant.ofEpochMilli(Math.min(router.time().passed(), router.clock().millis()));
    }

    @Override
    public Optional<ContainerFiles.Damage> clockSkewWarning() {
        return router.time().clockSkewWarning();
    }

    @Override
    public Outcome createContainer(AccountName account, ContainerName name,
            Optional<StoragePolicyName> storagePolicy, boolean locking) {
        return containers.create(account, name, storagePolicy, locking);
    }

    @Override
    public Outcome adoptContainer(ContainerEntry container) {
        return containers.adopt(container);
    }

    @Override
    public Outcome deleteContainer(ContainerRef ref) {
        return containers.delete(ref);
    }

    @Override
    public Outcome discardContainer(ContainerRef ref) {
        return containers.discard(ref);
    }

    /** Removes drained containers and resumes unfinished creations and deletions. Called periodically. */
    public void resumePendingContainers() {
        containers.resumePending();
    }

    /**
     * Aborts multipart uploads with no activity for the given time.
     *
     * @return the number aborted
     */
    public int abortIdleUploads(Duration idle) {
        return new IdleUploads(router, idle).abort();
    }

    /** Returns whether there is enough free space to store small objects inline. */
    public boolean hasSpaceForInline() {
        return router.acceptsInline();
    }

    /** Reserves disk space that other programs cannot use. Called periodically. */
    public void reserveDiskSpace() throws IOException {
        for (DirectoryGroup replica : replicas().toList()) {
            replica.diskSpace().restoreBallast();
        }
    }

    public Transitions transitions() {
        return new DirectoryTransitions(router);
    }

    public Garbage garbage() {
        return new DirectoryGarbage(router);
    }

    @Override
    public RemoteObjects remoteObjects() {
        return new DirectoryRemoteObjects(router);
    }

    @Override
    public Candidates candidates() {
        return new DirectoryCandidates(router);
    }

    public DirectoryHistory history() {
        return new DirectoryHistory(router, containers);
    }

    public Expiry expiry() {
        return new DirectoryExpiry(router);
    }

    @Override
    public ReverseDirectory reverse() {
        return new ReverseDirectory(router);
    }

    @Override
    public ContainerDocuments documents() {
        return new DirectoryDocuments(router);
    }

    @Override
    public ContainerBackups backups() {
        return new DirectoryBackups(router);
    }

    public NamespaceBackups namespaceBackups() {
        return new DirectoryBackups(router);
    }

    @Override
    public int countUsage(int limit) throws ObjectStoreException {
        return usage.countNext(limit);
    }

    @Override
    public void countUsageForQuotas(int limit) throws ObjectStoreException {
        usage.countForQuotas(limit, this::limits);
    }

    /** Drops the slowest change log followers until the retained changes are within the limit. */
    public void boundChangeLogs(long maxChanges) throws ObjectStoreException {
        new DirectoryChangeLog(router).enforceLimit(maxChanges);
    }

    /** Removes expired operation outcomes from idle containers. */
    public void trimOperations() {
        OperationTrimmer.run(router, passed());
    }

    @Override
    public ChangeLog changeLog() {
        return new DirectoryChangeLog(router);
    }

    @Override
    public DirectoryStream stream() {
        return new DirectoryStream(router);
    }

    @Override
    public Namespaces namespaces() {
        return () -> router.namespace().namespaces();
    }

    @Override
    public Map<Limit, Long> usageByLimit(AccountName account) {
        return usage.usageByLimit(account);
    }

    @Override
    public Containers.Capacity capacityByQuota(ContainerEntry container) throws ObjectStoreException {
        ContainerQuota quota = quota(container.ref());
        long ofAccount = limits(container.account()).getOrDefault(Limit.BYTES, Long.MAX_VALUE)
                - usageByLimit(container.account()).getOrDefault(Limit.BYTES, 0L);
        long ofBucket = quota.mostBytes().orElse(Long.MAX_VALUE) - quota.bytes();
        return new Containers.Capacity(quota.bytes(), Math.max(0, Math.min(ofAccount, ofBucket)));
    }

    /** Syncs all acknowledged commands to the files and purges the log. This also happens every few seconds. */
    public LogPosition flush() throws IOException {
        return group().flush();
    }

    @Override
    public void close() throws IOException {
        router.hosted().close();
    }

    @Override
    public long countDivergentVersions(ContainerRef container) throws ObjectStoreException {
        return stream().countLeftBehind(container);
    }
}
