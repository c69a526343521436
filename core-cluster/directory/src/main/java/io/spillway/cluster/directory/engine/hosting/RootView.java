package io.spillway.cluster.directory.engine.hosting;

import java.io.IOException;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;

import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.schedule.Waits;
import io.spillway.cluster.directory.Command;
import io.spillway.cluster.directory.ContainerCommand;
import io.spillway.cluster.directory.engine.apply.GroupTime;
import io.spillway.cluster.directory.engine.member.GroupMember;
import io.spillway.cluster.directory.engine.protocol.OtherMembers;
import io.spillway.cluster.directory.engine.protocol.RemoteGroup;
import io.spillway.cluster.directory.engine.replica.DirectoryGroup;
import io.spillway.cluster.directory.engine.replica.ReadBarrier;
import io.spillway.cluster.directory.engine.storage.GroupFolders;
import io.spillway.cluster.directory.namespace.NamespaceFile;
import io.spillway.cluster.directory.topology.BucketHome;
import io.spillway.cluster.directory.topology.GroupMap;
import io.spillway.cluster.directory.topology.GroupMap.Node;
import io.spillway.cluster.link.NodeAddress;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The root group as this node knows it: through its own replica while that is a working member, otherwise through a
 * {@link RootCache}.
 */
public final class RootView implements DirectoryGroup.Root, AutoCloseable {
    /**
     * For this long after its last contact with the root group, a node serves known buckets with its cached keys and
     * policies.
     */
    public static final Duration LEASE = Duration.ofMinutes(5);
    private static final Logger LOG = LoggerFactory.getLogger(RootView.class);
    private static final Duration START_TIMEOUT = Duration.ofMinutes(10);
    /** Nodes outside the known root that a search also asks, in case all members have changed. */
    private static final int EXTRA_PROBED_NODES = 3;

    private final GroupFolders folders;
    private final Clock clock;
    private final LongSupplier monotonicClock;
    private final Map<Integer, RemoteGroup> remoteGroups = new ConcurrentHashMap<>();
    private final Map<Integer, Long> highestTerms = new ConcurrentHashMap<>();
    private volatile Optional<OtherMembers> others;
    private volatile List<NodeAddress> seedAddresses;
    private volatile @Nullable Source source;
    private volatile long confirmedAt = System.nanoTime();
    private volatile boolean closed;

    private sealed interface Source {}

    private record Member(DirectoryGroup replica) implements Source {}

    private record Cached(RootCache cache) implements Source {}

    RootView(GroupFolders folders, Optional<OtherMembers> others, Clock clock, LongSupplier monotonicClock)
            throws IOException {
        this.folders = folders;
        this.others = others;
        this.clock = clock;
        this.monotonicClock = monotonicClock;
        this.seedAddresses = others.isPresent() ? folders.seeds() : List.of();
    }

    private Source source() {
        return Objects.requireNonNull(source, "set while the directory opens");
    }

    /** The replica through which this node reads the root, if any. */
    public Optional<DirectoryGroup> replica() {
        return source instanceof Member(DirectoryGroup replica) ? Optional.of(replica) : Optional.empty();
    }

    void useReplica(DirectoryGroup replica) {
        confirmedAt = System.nanoTime();
        replaceSource(new Member(replica));
    }

    private synchronized void replaceSource(Source next) {
        Source before = source;
        source = next;
        if ((closed ? next : before) instanceof Cached(RootCache cache)) {
            cache.close();
        }
    }

    /** Returns false if the root does not answer, or has no group map. */
    boolean useCache() {
        try {
            replaceSource(new Cached(
                    new RootCache(remoteGroup(GroupMap.ROOT_GROUP), folders.cache(), clock, monotonicClock)));
            return true;
        } catch (IOException e) {
            LOG.debug("The root's metadata cannot be fetched", e);
            return false;
        }
    }

    /** Waits at startup until a node without a root replica has fetched its cache. */
    void awaitCache() throws IOException {
        long deadline = System.nanoTime() + START_TIMEOUT.toNanos();
        for (int attempt = 0; !useCache(); attempt++) {
            if (attempt % 10 == 0) {
                if (others().isRemoved(seedAddresses)) {
                    throw new IOException(OtherMembers.REMOVED_MESSAGE);
                }
                LOG.info("Waiting for a quorum of the root group's members");
            }
            if (System.nanoTime() - deadline > 0 || !Waits.sleep(Duration.ofSeconds(1))) {
                throw new IOException("this node has not reached the root group; start its members. If most are"
                        + " permanently lost, run on a surviving member: spillway cluster recover");
            }
        }
    }

    /** Renews the lease, and changes between replica and cache when this node has joined or left the root. */
    void refresh(Optional<DirectoryGroup> hosted) throws IOException {
        GroupMap map = map();
        List<NodeAddress> addresses = map.nodes().stream().map(node -> NodeAddress.parse(node.address())).toList();
        if (map.exists() && !addresses.equals(seedAddresses)) {
            folders.writeSeeds(addresses);
            seedAddresses = addresses;
        }
        // Without a map, only a member that hears of no leader can have missed its demotion.
        if (hosted.isEmpty() || !map.exists() && hosted.get().leader().isPresent()) {
            return;
        }
        DirectoryGroup replica = hosted.get();
        if (map.exists() && (replica.leads() || map.group(GroupMap.ROOT_GROUP).wanted().stream()
                .anyMatch(wanted -> wanted.name().equals(replica.name()))) && replica.isCurrent()) {
            useReplica(replica);
        } else if (replica().isPresent()) {
            boolean _ = useCache();
        }
    }

    public boolean isAlone() {
        return others.isEmpty();
    }

    public OtherMembers others() {
        return others.orElseThrow(() -> new IllegalStateException("this node is alone"));
    }

    void setOtherMembers(OtherMembers node) {
        others = Optional.of(node);
    }

    public RemoteGroup remoteGroup(int group) {
        return remoteGroups.computeIfAbsent(group,
                _ -> new RemoteGroup(group, others(), () -> memberAddresses(group), () -> !closed));
    }

    private List<NodeAddress> memberAddresses(int group) {
        if (source == null) {
            return seedAddresses;
        }
        List<NodeAddress> found = new ArrayList<>();
        map().groups().stream().filter(known -> known.id() == group).flatMap(known -> known.replicas().stream())
                .forEach(member -> found.add(NodeAddress.parse(member.address())));
        if (group == GroupMap.ROOT_GROUP) {
            replica().ifPresent(
                    replica -> replica.members().forEach(member -> found.add(GroupMember.addressOf(member))));
            List<NodeAddress> guesses = new ArrayList<>(seedAddresses);
            Collections.shuffle(guesses);
            guesses.stream().limit(EXTRA_PROBED_NODES).forEach(found::add);
        }
        return found;
    }

    @Override
    public NamespaceFile namespace() {
        return switch (source()) {
            case Member(DirectoryGroup replica) -> replica.files().namespace();
            case Cached(RootCache cache) -> cache.file();
        };
    }

    public GroupMap map() {
        return namespace().groups().map();
    }

    public BucketHome bucketHomeOf(ContainerRef bucket) {
        return namespace().groups().bucketHomeOf(bucket);
    }

    public BucketHome bucketHomeOf(Command command) {
        return command instanceof ContainerCommand change ? bucketHomeOf(change.container()) : BucketHome.ROOT;
    }

    @Override
    public GroupTime time() {
        return switch (source()) {
            case Member(DirectoryGroup replica) -> replica.time();
            case Cached(RootCache cache) -> cache.time();
        };
    }

    public boolean leads() {
        return source instanceof Member(DirectoryGroup replica) && replica.leads();
    }

    public long term() {
        return switch (source()) {
            case Member(DirectoryGroup replica) -> replica.term();
            case Cached(RootCache cache) -> cache.lastUpdate().term();
        };
    }

    /** Whether no root leader of a later term is known here. */
    public boolean acceptsTerm(long term) {
        return highestTerms.merge(generation(), Math.max(term, term()), Math::max) == term;
    }

    /** Counts the root's recoveries. Terms of different generations cannot be compared. */
    public int generation() {
        return map().exists() ? map().group(GroupMap.ROOT_GROUP).generation() : 0;
    }

    /** The name under which the leader's node joined. */
    public Optional<String> leader() {
        Optional<String> member = switch (source()) {
            case Member(DirectoryGroup replica) -> replica.leader();
            case Cached(RootCache cache) -> Optional.of(cache.lastUpdate().leader())
                    .filter(_ -> confirmedWithin(RemoteGroup.DOWN_AFTER));
        };
        return member.map(name -> map().node(GroupMap.nodeOf(name)).map(Node::name).orElse(name));
    }

    public long registryChanges() {
        return switch (source()) {
            case Member(DirectoryGroup replica) -> replica.registryChanges();
            case Cached(RootCache cache) -> cache.registryStamp();
        };
    }

    public void awaitCurrent(ReadBarrier.Scope scope) throws ObjectStoreException.Unavailable {
        Source before = source();
        switch (before) {
            case Member(DirectoryGroup replica) -> {
                if (map().exists() && replica.leader().isEmpty() && remoteGroup(GroupMap.ROOT_GROUP).isDown()) {
                    throw unreachable();
                }
                replica.awaitCurrent(scope);
            }
            case Cached(RootCache cache) -> {
                if (!cache.catchUp() && before.equals(source)) {
                    throw unreachable();
                }
            }
        }
        if (!before.equals(source)) {
            awaitCurrent(scope);
        }
    }

    /** Calls {@link #awaitCurrent}, and returns false instead of throwing. */
    public boolean catchUp() {
        try {
            awaitCurrent(ReadBarrier.Scope.EVERYTHING);
            return true;
        } catch (ObjectStoreException.Unavailable _) {
            return false;
        }
    }

    /** Whether requests may rely on what this node knows. Only a cluster with a group map renews leases. */
    public boolean hasLease() {
        return map().exists() && confirmedWithin(LEASE);
    }

    public boolean confirmedWithin(Duration time) {
        return System.nanoTime()
                - (source instanceof Cached(RootCache cache) ? cache.confirmedAt() : confirmedAt) < time.toNanos();
    }

    private static ObjectStoreException.Unavailable unreachable() {
        return new ObjectStoreException.Unavailable("this node cannot reach a quorum of the root group",
                RemoteGroup.DOWN_AFTER);
    }

    @Override
    public synchronized void close() {
        closed = true;
        if (source instanceof Cached(RootCache cache)) {
            cache.close();
        }
        others.ifPresent(OtherMembers::close);
    }
}
