package io.spillway.cluster.directory.engine;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.spillway.cluster.api.account.AccountUsage;
import io.spillway.cluster.api.account.BucketUsage;
import io.spillway.cluster.api.account.ContainerQuota;
import io.spillway.cluster.api.account.Limit;
import io.spillway.cluster.api.account.Usage;
import io.spillway.cluster.api.change.ChangeLog;
import io.spillway.cluster.api.change.ChangeLog.Feed;
import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.change.NamespaceLog;
import io.spillway.cluster.api.change.Origin;
import io.spillway.cluster.api.event.MissedEvent;
import io.spillway.cluster.api.event.NotificationRule;
import io.spillway.cluster.api.format.FormatLevels;
import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.name.NamespaceName;
import io.spillway.cluster.api.name.Namespaces;
import io.spillway.cluster.api.name.NodeId;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.name.StoragePolicyName;
import io.spillway.cluster.api.name.VersionId;
import io.spillway.cluster.api.object.Containers;
import io.spillway.cluster.api.object.Containers.StoredLifecycle;
import io.spillway.cluster.api.object.Containers.Versioning;
import io.spillway.cluster.api.object.FileOperations;
import io.spillway.cluster.api.object.MultipartUploads.PartStat;
import io.spillway.cluster.api.object.MultipartUploads.UploadId;
import io.spillway.cluster.api.object.MultipartUploads.UploadListRequest;
import io.spillway.cluster.api.object.MultipartUploads.UploadListing;
import io.spillway.cluster.api.object.ObjectLock;
import io.spillway.cluster.api.object.ObjectReader.DeleteMarker;
import io.spillway.cluster.api.object.ObjectReader.ListRequest;
import io.spillway.cluster.api.object.ObjectReader.VersionListRequest;
import io.spillway.cluster.api.object.ObjectReader.VersionListing;
import io.spillway.cluster.api.object.ObjectRef;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.object.Tags;
import io.spillway.cluster.api.registry.ContainerDocuments;
import io.spillway.cluster.api.registry.KeptTexts;
import io.spillway.cluster.api.registry.PolicyRecords;
import io.spillway.cluster.api.registry.PolicyRecords.PolicyRecord;
import io.spillway.cluster.api.registry.PolicyRunRecord;
import io.spillway.cluster.api.transition.Candidates;
import io.spillway.cluster.api.transition.ContainerBackups;
import io.spillway.cluster.api.transition.Expiry;
import io.spillway.cluster.api.transition.Garbage;
import io.spillway.cluster.api.transition.Metachunks;
import io.spillway.cluster.api.transition.NamespaceBackups;
import io.spillway.cluster.api.transition.RemoteObjects;
import io.spillway.cluster.api.transition.Transitions;
import io.spillway.cluster.directory.Command;
import io.spillway.cluster.directory.ContainerCommand.CorrectUsage;
import io.spillway.cluster.directory.ContainerEntries.ContainerEntry;
import io.spillway.cluster.directory.ContainerRows.Copies;
import io.spillway.cluster.directory.ContainerRows.UploadEntry;
import io.spillway.cluster.directory.ContainerRows.VersionPage;
import io.spillway.cluster.directory.ContainerRows.WriteState;
import io.spillway.cluster.directory.Directory;
import io.spillway.cluster.directory.Directory.OperationId;
import io.spillway.cluster.directory.Metachunk;
import io.spillway.cluster.directory.NamespaceCommand.DrawTerm;
import io.spillway.cluster.directory.ObjectVersion;
import io.spillway.cluster.directory.Outcome;
import io.spillway.cluster.directory.SealedSite;
import io.spillway.cluster.directory.SealedTarget;
import io.spillway.cluster.directory.SealedWebhook;
import io.spillway.cluster.directory.WriteId;
import io.spillway.cluster.directory.container.ContainerFiles;
import io.spillway.cluster.directory.container.ContainerReads;
import io.spillway.cluster.directory.container.ContainerSettings;
import io.spillway.cluster.directory.container.LockedWalk;
import io.spillway.cluster.directory.namespace.NamespaceFile.SealedKey;
import io.spillway.cluster.directory.raft.LogPosition;
import io.spillway.cluster.directory.raft.ReplicatedLog;
import io.spillway.cluster.directory.topology.GroupMap;
import io.spillway.cluster.directory.topology.GroupSurvey;
import io.spillway.cluster.link.NodeAddress;
import io.spillway.cluster.link.NodeCall;
import io.spillway.policy.lifecycle.Deadlines;

/** The directory as one node has it: alone, or together with others. */
public final class DirectoryEngine implements Directory, AutoCloseable {
    private final DirectoryRouter group;
    private final ContainerCreation containers;
    private final DirectoryUsage usage;

    private final Groups groups;
    private final NodeCall.Service service;

    private DirectoryEngine(DirectoryRouter group, Groups groups, ContainerCreation containers) {
        this.group = group;
        this.usage = new DirectoryUsage(group);
        this.groups = groups;
        this.containers = containers;
        this.service = new GroupService(group.hosted(), containers, groups);
    }

    /**
     * A view for background work, whose lists of buckets and of work contain only the buckets of groups that this node leads. Without a group map
     * they contain all, so callers also check {@link #leadsAny}. Do not close it.
     */
    public DirectoryEngine led() {
        return new DirectoryEngine(group.led(), groups, containers);
    }

    public Groups groups() {
        return groups;
    }

    public boolean leadsAny() {
        return replicas().anyMatch(DirectoryGroup::leads);
    }

    /** Whether this node leads the bucket's group. */
    public boolean leads(ContainerRef bucket) {
        return group.leads(groups.groupOf(bucket));
    }

    private Stream<DirectoryGroup> replicas() {
        return group.hosted().all().values().stream();
    }

    /**
     * Opens the directory in its folder, or begins one there, and returns when all that was ever answered is applied
     * and every creation and removal that was cut short has gone on.
     *
     * @throws IOException if the log or a file that all containers need is missing or damaged
     */
    public static DirectoryEngine open(DirectorySettings settings, Clock clock, RandomGenerator random)
            throws IOException {
        return open(settings, clock, System::nanoTime, random);
    }

    /** @param ticks nanoseconds that pass, whatever the clock is set to */
    public static DirectoryEngine open(DirectorySettings settings, Clock clock, LongSupplier ticks,
            RandomGenerator random)
            throws IOException {
        return open(settings, Optional.empty(), clock, ticks, random);
    }

    /** @param member if several nodes keep the directory together */
    public static DirectoryEngine open(DirectorySettings settings, Optional<GroupMember> member, Clock clock,
            LongSupplier ticks, RandomGenerator random) throws IOException {
        var router = new DirectoryRouter(new HostedGroups(settings, member, clock, ticks, random), settings, clock, random,
                DirectoryRouter.Scope.ALL);
        Groups groups = new Groups(router);
        DirectoryEngine engine = new DirectoryEngine(router, groups, new ContainerCreation(router, groups));
        engine.containers.driveOn();
        return engine;
    }

    /**
     * Copies the directory of a group to a node that is to join it, before it is opened there. After that, {@link #join}.
     *
     * @param members where the members of the group are
     */
    public static void copy(Path folder, GroupMember joining, List<NodeAddress> members) throws IOException {
        try (OtherMembers others = new OtherMembers(joining)) {
            CopySources sources = new CopySources(others, members, () -> true);
            sources.retry("Copying the metadata", () -> new DirectoryCopy(sources, folder).run());
        }
    }

    /** Prepares a new node's folder: the first three nodes {@link #copy} the root, and later ones are only listed in the group map. */
    public static void prepareJoin(Path folder, GroupMember joining, List<NodeAddress> nodes, String replaced) throws IOException {
        if (!NodeAdmission.request(new GroupFolders(folder), joining, nodes, replaced)) {
            copy(folder, joining, nodes);
        }
    }

    /**
     * Becomes a member of the group of which this node has a copy. Returns when it has caught up.
     *
     * @param replaced the name of a member in whose place it comes; empty for none
     */
    public void join(GroupMember joining, List<NodeAddress> members, String replaced) throws IOException {
        Optional<DirectoryGroup> replica = group.root().replica();
        if (replica.isPresent()) {
            replica.get().join(joining, members, replaced, () -> group.root().replica().isEmpty());
        } else if (!groups.isListed(joining.name())) {
            boolean _ = group.root().remote(GroupMap.ROOT).leader().admit(joining.node(), replaced);
        }
    }

    /** Makes this node the first member of a group, which others can join. */
    public void found(GroupMember member) throws IOException {
        group.hosted().found(member);
    }

    /** Waits until this node has heard of the others; at once if it is alone. */
    public void awaitOthers() throws IOException {
        Optional<DirectoryGroup> replica = group.root().replica();
        if (replica.isPresent()) {
            replica.get().awaitOthers(() -> group.root().replica().isEmpty());
        }
        NodeAdmission.confirm(group.root(), groups.map());
    }

    /** The last entry that was applied here. */
    public long appliedIndex() {
        return group.root().replica().map(root -> root.applier().applied().index()).orElseGet(group.namespace()::appliedIndex);
    }

    /** Waits until an entry has been applied here; answers false if it was not in time. */
    public boolean awaitApplied(long index, Duration patience) {
        // A node outside the root reads every bucket at its leader, so it is never behind.
        return group.root().replica().map(root -> root.awaitApplied(index, patience)).orElse(true);
    }

    /**
     * Metachunks of a container with chunk files, behind this one.
     *
     * @param owner empty for the first
     */
    public List<Copies> copies(ContainerRef container, String owner, int index, int limit)
            throws ObjectStoreException {
        return group.read(container, reads -> reads.copies(owner, index, limit));
    }

    /** The key of the version that a metachunk is of; empty if it is of a part. It reads all versions. */
    public Optional<ObjectKey> keyOf(ContainerRef container, String owner) throws ObjectStoreException {
        return Optional.ofNullable(keysOf(container, Set.of(owner)).get(owner));
    }

    /** The same for many, by their owners. */
    public Map<String, ObjectKey> keysOf(ContainerRef container, Set<String> owners) throws ObjectStoreException {
        return group.scan(container, reads -> reads.keysOf(owners));
    }

    /** It changes whenever a rule has given objects another storage policy, so that their chunk files have to move. */
    public long relocations() {
        return replicas().mapToLong(replica -> replica.applier().relocations()).sum();
    }

    /** It changes whenever a write has gone without one of its copies. */
    public long shortWrites() {
        return replicas().mapToLong(replica -> replica.applier().shortWrites()).sum();
    }

    /** Active containers by reference, behind the last one of the page before. */
    public List<ContainerRef> containers(Optional<ContainerRef> after, int limit) {
        return group.activeRefs(after, limit);
    }

    /** What this node's directory does for others. */
    public NodeCall.Service service() {
        return service;
    }

    /** Whether this node leads the root group; if it is alone, always. */
    public boolean leads() {
        return group.root().leads();
    }

    /** It changes whenever another node begins to lead. */
    public long term() {
        return group.root().term();
    }

    @Override
    public long registryChanges() {
        return group.root().registryChanges();
    }

    /** The name of the member that leads, as far as this node knows. */
    public Optional<String> leader() {
        return group.root().leader();
    }

    /** All nodes of the cluster; none while this node is alone. */
    public List<ReplicatedLog.Peer> members() {
        return groups.nodes();
    }

    /** Has another node lead, if this one does and one can. */
    public void handOver() {
        group.root().replica().ifPresent(DirectoryGroup::handOver);
    }

    /** Gives up the leadership of every group. */
    public void handOverAll() {
        replicas().forEach(DirectoryGroup::handOver);
    }

    /** The same, to one of the nodes that suit. */
    public void handOver(Predicate<NodeId> suits) {
        group.root().replica().ifPresent(root -> root.handOver(member -> suits.test(GroupMember.nodeOf(member.name()))));
    }

    

    @Override
    public void awaitCurrent() throws ObjectStoreException.Unavailable {
        group.root().awaitCurrent(ReadBarrier.Scope.EVERYTHING);
    }

    @Override
    public void awaitCurrentSettings() throws ObjectStoreException.Unavailable {
        group.root().awaitCurrent(ReadBarrier.Scope.SETTINGS);
    }

    /** As {@link #awaitCurrentSettings}; but with a group map, what this node has cached is enough while its lease lasts. */
    public void awaitRecent() throws ObjectStoreException.Unavailable {
        if (!groups.isSpread() || !group.root().confirmedWithin(RootView.LEASE)) {
            awaitCurrentSettings();
        }
    }

    /** Makes the next reads of a bucket include everything that was acknowledged before. */
    public void awaitCurrent(ContainerRef bucket) throws ObjectStoreException.Unavailable {
        group.awaitCurrent(bucket);
    }

    @Override
    public Optional<ContainerEntry> findCurrent(ContainerName name) throws ObjectStoreException {
        return group.enter(name, ReadBarrier.Scope.EVERYTHING);
    }

    @Override
    public Optional<ContainerEntry> findForWrite(ContainerName name) throws ObjectStoreException {
        return group.enter(name, ReadBarrier.Scope.SETTINGS);
    }

    /** Whether this node has what was last answered anywhere, or gets it within a moment. */
    public boolean isCurrent() {
        return group.only().map(DirectoryGroup::isCurrent).orElseGet(() -> group.root().confirmedWithin(RemoteGroup.DOWN_AFTER)
                || group.root().confirmedWithin(RootView.LEASE)
                        && groups.survey().replicas().values().stream().anyMatch(GroupSurvey.Status::leads));
    }

    DirectoryGroup group() {
        return group.root().replica().orElseThrow();
    }

    DirectoryRouter router() {
        return group;
    }

    @Override
    public Outcome propose(OperationId operation, Origin origin, Command command, Duration patience) {
        return group.propose(operation, origin, command, patience);
    }

    /**
     * Proposes what only the node that leads may decide. It is refused if another one has led since a term.
     *
     * @param term when what the decision rests on was read
     */
    public Outcome proposeHere(long term, Command command) {
        return group.proposeHere(term, command);
    }

    @Override
    public OperationId newOperation() {
        return group.newOperation();
    }

    /** Draws the term of this start, by which the owners of transitions are told apart. */
    public long drawTerm() throws IOException {
        return switch (group.propose(new DrawTerm())) {
            case Outcome.Drawn(long term) -> term;
            case Outcome.Applied _,Outcome.Refused _,Outcome.Unknown _ ->
                throw new IOException("the Raft log did not answer; check the node's log for disk errors");
        };
    }

    @Override
    public Optional<ContainerEntry> findContainer(ContainerName name) {
        return group.find(name);
    }

    @Override
    public Optional<ContainerEntry> findContainer(ContainerRef ref) {
        return group.namespace().byRef(ref);
    }

    /** Damaged containers, and those of which a row is damaged, as far as somebody has met it since the start. */
    public Map<ContainerRef, ContainerFiles.Damage> damages() {
        Map<ContainerRef, ContainerFiles.Damage> all = new HashMap<>(group.hosted().damages());
        groups.reports().forEach(report -> report.damages().forEach(all::putIfAbsent));
        return all;
    }

    /** Damaged rows of the namespace, as far as somebody has met them since the start. */
    public List<ContainerFiles.Damage> namespaceDamages() {
        return group.namespace().damages();
    }

    /** Why the directory takes no writes now; empty while it does. */
    public Optional<ContainerFiles.Damage> standstill() {
        return group.hosted().standstill();
    }

    /** The same of any node, as far as the root's leader knows. */
    public Optional<ContainerFiles.Damage> standstillElsewhere() {
        return groups.reports().flatMap(report -> report.standstill().stream()).findFirst();
    }

    /** The time of the directory's operations, by which things become due; it never goes back. */
    public Instant time() {
        return Instant.ofEpochMilli(group.time().now());
    }

    /** Until when time has certainly passed: whatever the clock is set to, nothing that is younger gets old by it. */
    public Instant passed() {
        return Instant.ofEpochMilli(Math.min(group.time().passed(), group.clock().millis()));
    }

    /** Told while the directory's time and the clock are far apart. */
    public Optional<ContainerFiles.Damage> wrongClock() {
        return group.time().apart();
    }

    @Override
    public List<ContainerEntry> containersOf(AccountName account) {
        return group.namespace().listed(account);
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

    /** Removes a container whose file is lost on every member, without regard to its data. */
    public Outcome discardContainer(ContainerRef ref) {
        return containers.discard(ref);
    }

    /** Lets drained containers go, and goes on with creations and removals; called now and then by upkeep. */
    public void driveOn() {
        containers.driveOn();
    }

    /**
     * Aborts multipart uploads that were begun so long ago and have got no part since.
     *
     * @return how many
     */
    public int abortIdleUploads(Duration idle) {
        return new IdleUploads(group, idle).abort();
    }

    /** Whether small objects may put their bytes into the directory's files. */
    public boolean hasRoomForBytes() {
        return group.takesInline();
    }

    /** Keeps some room on the disk that another program cannot take; called now and then by upkeep. */
    public void keepRoom() throws IOException {
        for (DirectoryGroup replica : replicas().toList()) {
            replica.room().keep();
        }
    }

    public Transitions transitions() {
        return new DirectoryTransitions(group);
    }

    public Garbage garbage() {
        return new DirectoryGarbage(group);
    }

    public RemoteObjects remoteObjects() {
        return new DirectoryRemoteObjects(group);
    }

    public Candidates candidates() {
        return new DirectoryCandidates(group);
    }

    public Expiry expiry() {
        return new DirectoryExpiry(group);
    }

    public Metachunks metachunks() {
        return new DirectoryMetachunks(group);
    }

    public ReverseDirectory reverse() {
        return new ReverseDirectory(group);
    }

    /** What operators and jobs keep for all nodes. */
    public KeptTexts texts() {
        return new DirectoryTexts(group);
    }

    /** Replaced whenever IAM documents change. */
    public Object identityStamp() {
        return group.namespace().identityStamp();
    }

    public Object functionStamp() {
        return group.namespace().functionStamp();
    }

    public Object bucketStamp() {
        return group.namespace().bucketStamp();
    }

    public List<String> settingNames(String prefix) {
        return group.namespace().settingNames(prefix);
    }

    @Override
    public FormatLevels levels() {
        return group::level;
    }

    @Override
    public ContainerDocuments documents() {
        return new DirectoryDocuments(group);
    }

    public ContainerBackups backups() {
        return new DirectoryBackups(group);
    }

    public NamespaceBackups namespaceBackups() {
        return new DirectoryBackups(group);
    }

    /**
     * Counts what containers hold, where it has changed since the last count. One thread at a time, so that the latest count is the last.
     *
     * @return how many containers were counted; at most {@code limit}
     */
    public int countUsage(int limit) throws ObjectStoreException {
        return usage.countNext(limit);
    }

    /** What each bucket holds, by account and name, as it was counted last. */
    public List<BucketUsage> usages() {
        return group.namespace().usages();
    }

    /** Counts a bucket's objects one by one, corrects its figures, and answers by how much they were wrong. */
    public Usage recount(ContainerRef container) throws ObjectStoreException {
        Usage missing = group.scan(container, ContainerReads::miscount);
        if (!missing.equals(Usage.NONE)) {
            Outcome.Applied _ = group.propose(new CorrectUsage(container, missing)).applied();
        }
        return missing;
    }

    /** Drops the slowest followers of change logs until no more changes are kept than this. */
    public void boundChangeLogs(long most) throws ObjectStoreException {
        new DirectoryChangeLog(group).bound(most);
    }

    /** Removes expired operation outcomes from idle containers. */
    public void trimOperations() {
        OperationTrimmer.run(group, passed());
    }

    public NamespaceLog namespaceLog() {
        return new NamespaceLog() {
            @Override
            public long position() {
                return group.namespace().lastChange();
            }

            @Override
            public Feed<Entry> read(long position, int limit) {
                return group.namespace().changes(position, limit);
            }
        };
    }

    public ChangeLog changeLog() {
        return new DirectoryChangeLog(group);
    }

    /** What containers tell another site, and take over from one. */
    public DirectoryStream stream() {
        return new DirectoryStream(group);
    }

    /** What an account holds; empty if the account has never held anything, nor had a key. */
    public Optional<AccountUsage> usage(AccountName account) {
        return group.namespace().usage(account);
    }

    @Override
    public boolean hasAccount(AccountName account) {
        return usage(account).isPresent();
    }

    /** All accounts, by name. */
    public List<AccountName> accounts() {
        return group.namespace().accounts();
    }

    /**
     * What an account has of each that is limited; of objects and their bytes, as they were counted last. Parts
     * of open uploads count as bytes.
     */
    public Map<Limit, Long> holdings(AccountName account) {
        return usage.holdings(account);
    }

    /** What an account may have; what is absent is not limited. */
    public Map<Limit, Long> limits(AccountName account) {
        Map<Limit, Long> limits = new EnumMap<>(Limit.class);
        limits.putAll(group.settings().accountLimits());
        limits.putAll(group.namespace().limits(account));
        return limits;
    }

    /** The limits that an account has of its own. */
    public Map<Limit, Long> ownLimits(AccountName account) {
        return group.namespace().limits(account);
    }

    @Override
    public Containers.Capacity capacityByQuota(ContainerEntry container) throws ObjectStoreException {
        ContainerQuota quota = quota(container.ref());
        long ofAccount = limits(container.account()).getOrDefault(Limit.BYTES, Long.MAX_VALUE)
                - holdings(container.account()).getOrDefault(Limit.BYTES, 0L);
        long ofBucket = quota.mostBytes().orElse(Long.MAX_VALUE) - quota.bytes();
        return new Containers.Capacity(quota.bytes(), Math.max(0, Math.min(ofAccount, ofBucket)));
    }

    /** What a container holds, exactly. */
    public Usage usage(ContainerRef container) throws ObjectStoreException {
        return group.read(container, reads -> reads.counted().usage());
    }

    /** What a container holds and may hold. */
    public ContainerQuota quota(ContainerRef container) throws ObjectStoreException {
        return group.read(container, reads -> reads.quota());
    }

    /** An object of the account of which a version is locked now. It reads every version in buckets that lock objects. */
    public Optional<ObjectRef> lockedObject(AccountName account) throws ObjectStoreException {
        for (ContainerEntry container : containersOf(account)) {
            LockedWalk walk = new LockedWalk(group.time().now(), group.time().passed());
            boolean locks = locking(container.ref()).isPresent();
            while (locks && !walk.isOver()) {
                Optional<ObjectKey> locked = group.read(container.ref(), reads -> reads.locked(walk));
                if (locked.isPresent()) {
                    return Optional.of(ObjectRef.current(container.name(), locked.get()));
                }
            }
        }
        return Optional.empty();
    }

    /** All access keys, sealed. */
    public List<SealedKey> accessKeys() {
        return group.namespace().keys();
    }

    /** All targets, their credentials sealed. */
    public List<SealedTarget> targets() {
        return group.namespace().targets();
    }

    @Override
    public boolean hasWebhook(AccountName account, String name) {
        return webhooks().stream().anyMatch(
                webhook -> webhook.name().equals(name) && webhook.account().map(account::equals).orElse(true));
    }

    /** The other site, if there is one, its secret sealed. */
    public Optional<SealedSite> site(NamespaceName namespace) {
        return Optional.ofNullable(sites().get(namespace));
    }

    public Map<NamespaceName, SealedSite> sites() {
        return group.namespace().sites();
    }

    /** The namespaces for which this site is not the primary. */
    public Set<NamespaceName> secondaries() {
        return sites().entrySet().stream().filter(site -> site.getValue().role() != SealedSite.Role.WRITES)
                .map(Map.Entry::getKey).collect(Collectors.toSet());
    }

    @Override
    public Namespaces namespaces() {
        return () -> group.namespace().namespaces();
    }

    /** All webhooks, their addresses and tokens sealed. */
    public List<SealedWebhook> webhooks() {
        return group.namespace().webhooks();
    }

    /** What a webhook has missed, newest first. */
    public List<MissedEvent> missed(String webhook) {
        return group.namespace().missed(webhook);
    }

    /** The policies in force. */
    public List<PolicyRecord> policies() {
        return group.namespace().policies();
    }

    /** When a policy in force runs; empty if it is not in force. */
    public Optional<PolicyRecords.Timing> policyTiming(String policy) {
        return group.namespace().timing(policy);
    }

    /** Whose S3 lifecycles rest, widest first. */
    public List<PolicyRecords.LifecyclePause> lifecyclePauses() {
        return group.namespace().lifecyclePauses();
    }

    /** The runs of a policy that are kept, newest first. */
    public List<PolicyRunRecord> policyRuns(String policy) {
        return group.namespace().runs(policy);
    }

    public List<PolicyRunRecord> openPolicyRuns() {
        return group.namespace().openRuns();
    }

    public Optional<PolicyRecord> policy(String name, long number) {
        return group.namespace().policy(name, number);
    }

    /** Whether the directory holds anything that only the master key opens. */
    public boolean holdsSecrets() {
        return group.namespace().holdsSecrets();
    }

    @Override
    public List<NotificationRule> notifications(ContainerRef container) throws ObjectStoreException {
        return group.read(container, ContainerReads::notifications);
    }

    @Override
    public boolean isFollowed(ContainerRef container) {
        try {
            return group.setting(container, ContainerSettings::isFollowed);
        } catch (ObjectStoreException _) {
            // The write itself will meet it.
            return false;
        }
    }

    @Override
    public Tags tags(ContainerRef container) throws ObjectStoreException {
        return group.read(container, reads -> reads.tags());
    }

    @Override
    public Optional<ObjectVersion> current(ContainerRef container, ObjectKey key) throws ObjectStoreException {
        return group.read(container, reads -> reads.current(key));
    }

    @Override
    public Optional<ObjectVersion> exact(ContainerRef container, ObjectKey key, VersionId version)
            throws ObjectStoreException {
        return group.read(container, reads -> reads.exact(key, version));
    }

    @Override
    public Optional<ObjectVersion> kept(ContainerRef container, ObjectKey key, VersionId version)
            throws ObjectStoreException {
        return group.read(container, reads -> reads.kept(key, version));
    }

    @Override
    public List<Metachunk> metachunks(ContainerRef container, VersionId version, long offset, int limit)
            throws ObjectStoreException {
        return group.read(container, reads -> reads.metachunks(version, offset, limit));
    }

    @Override
    public List<Optional<Metachunk>> only(ContainerRef container, List<VersionId> versions)
            throws ObjectStoreException {
        return group.read(container, reads -> reads.only(versions));
    }

    @Override
    public FileOperations.DetailedListing listDetails(ContainerRef container, ListRequest request)
            throws ObjectStoreException {
        return group.read(container, reads -> reads.listDetails(request));
    }

    @Override
    public VersionPage list(ContainerRef container, ListRequest request) throws ObjectStoreException {
        return group.read(container, reads -> reads.list(request));
    }

    @Override
    public VersionListing versions(ContainerRef container, VersionListRequest request) throws ObjectStoreException {
        return group.read(container, reads -> reads.list(request));
    }

    @Override
    public Optional<DeleteMarker> marker(ContainerRef container, ObjectKey key, Optional<VersionId> version)
            throws ObjectStoreException {
        return group.read(container, reads -> reads.marker(key, version));
    }

    @Override
    public Optional<StoredLifecycle> lifecycle(ContainerRef container) throws ObjectStoreException {
        return group.read(container, ContainerReads::lifecycle);
    }

    @Override
    public Optional<Deadlines> deadlines(ContainerRef container) throws ObjectStoreException {
        return group.setting(container, ContainerSettings::deadlines);
    }

    @Override
    public Versioning versioning(ContainerRef container) throws ObjectStoreException {
        return group.read(container, ContainerReads::versioning);
    }

    @Override
    public Optional<ObjectLock.Settings> locking(ContainerRef container) throws ObjectStoreException {
        return group.setting(container, ContainerSettings::locking);
    }

    @Override
    public Optional<UploadEntry> upload(ContainerRef container, UploadId upload) throws ObjectStoreException {
        return group.read(container, reads -> reads.upload(upload));
    }

    @Override
    public List<PartStat> parts(ContainerRef container, UploadId upload, int after, int limit)
            throws ObjectStoreException {
        return group.read(container, reads -> reads.parts(upload, after, limit));
    }

    @Override
    public UploadListing uploads(ContainerRef container, UploadListRequest request) throws ObjectStoreException {
        return group.read(container, reads -> reads.uploads(request));
    }

    @Override
    public WriteState write(ContainerRef container, WriteId write) throws ObjectStoreException {
        return group.read(container, reads -> reads.write(write));
    }

    /** Brings all that was answered to the disk in the files and purges the log; done every few seconds anyway. */
    public LogPosition flush() throws IOException {
        return group().flush();
    }

    @Override
    public void close() throws IOException {
        group.hosted().close();
    }

    @Override
    public long countLeftBehind(ContainerRef container) throws ObjectStoreException {
        return stream().countLeftBehind(container);
    }
}
