package io.spillway.appliance.node;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.util.Optional;

import io.spillway.appliance.configuration.Configuration;
import io.spillway.appliance.configuration.NodeConfiguration;
import io.spillway.cluster.ClusterNode;
import io.spillway.cluster.api.text.TextFile;
import io.spillway.cluster.datadirectory.DataDirectory;
import io.spillway.cluster.datadirectory.DataDirectory.DataDirectoryException;
import io.spillway.cluster.directory.rebuild.RestoredMark;
import io.spillway.cluster.link.NodeAddress;
import io.spillway.membership.ClusterMembership;
import io.spillway.membership.ClusterSecret;
import io.spillway.membership.PeerDiscovery;
import io.spillway.membership.PeerDiscovery.DiskContents;

/** The steps before and after a node's start that carry out its {@link BootstrapConfiguration}. */
public final class Bootstrap {
    /** The number of nodes from which the default storage policy has two replicas. */
    private static final int REDUNDANT_FROM = 3;

    private final Configuration configuration;
    private final Clock clock;
    private final Optional<Peering> peering;
    private final Optional<String> invitation;
    private volatile boolean formed;

    private record Peering(NodeAddress self, ClusterSecret secret, boolean firstStart) {}

    private Bootstrap(Configuration configuration, Clock clock, Optional<Peering> peering,
            Optional<String> invitation) {
        this.configuration = configuration;
        this.clock = clock;
        this.peering = peering;
        this.invitation = invitation;
    }

    /**
     * Waits until this node knows its place among its peers, if it has any. Call it before the data directory is
     * claimed.
     *
     * @param given an operator's invitation, which replaces discovery
     */
    public static Bootstrap prepare(Configuration configuration, Optional<String> given, Clock clock)
            throws StartException, DataDirectoryException {
        if (ReadOnlyView.isAt(configuration.node().data())) {
            ReadOnlyView.requireIsolated(configuration);
        }
        Optional<Path> secretFile = configuration.bootstrap().secretFile();
        if (secretFile.isEmpty()) {
            return new Bootstrap(configuration, clock, Optional.empty(), given);
        }
        ClusterSecret secret = readSecret(secretFile.get());
        PeerDiscovery discovery = new PeerDiscovery(configuration.bootstrap().peers(), secret);
        Path data = configuration.node().data();
        try {
            boolean firstStart = !DataDirectory.isComplete(data);
            Optional<NodeAddress> member = firstStart ? Optional.empty() : PeerDiscovery.memberAddress(data);
            NodeAddress self = discovery.awaitOwnAddress(member.or(() -> configuredAddress(configuration)));
            return new Bootstrap(configuration, clock, Optional.of(new Peering(self, secret, firstStart)),
                    member.isPresent() || given.isPresent()
                            ? given
                            : discover(discovery, self, configuration.node(), clock));
        } catch (IOException e) {
            throw new StartException("this node cannot join its peers: " + e.getMessage(), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new StartException("interrupted while waiting for the peers", e);
        }
    }

    private static Optional<String> discover(PeerDiscovery discovery, NodeAddress self, NodeConfiguration node,
            Clock clock)
            throws IOException, InterruptedException, StartException, DataDirectoryException {
        NodeFolders folders = new NodeFolders(node, clock);
        DiskContents disks;
        try (DataDirectory directory = DataDirectory.claim(node.data())) {
            if (node.volumes().stream().allMatch(node::isInsideDataDirectory)) {
                directory.discardUnfinished();
            }
            disks = directory.identity().isPresent()
                    ? RestoredMark.of(node.data().resolve(NodeFolders.DIRECTORY)).isPresent()
                            ? DiskContents.RESTORED
                            : DiskContents.STANDALONE
                    : folders.usedVolumes().isEmpty() ? DiskContents.EMPTY : DiskContents.VOLUMES_ONLY;
        }
        Optional<String> invitation = discovery.discover(self, disks);
        if (invitation.isEmpty() && disks == DiskContents.EMPTY) {
            folders.initialise();
        }
        return invitation;
    }

    private static ClusterSecret readSecret(Path file) throws StartException {
        try {
            return new ClusterSecret(TextFile.read(file, "cluster secret file"));
        } catch (IOException e) {
            throw new StartException("cluster.secret-file: " + e.getMessage(), e);
        } catch (IllegalArgumentException e) {
            throw new StartException(file + ": " + e.getMessage(), e);
        }
    }

    private static Optional<NodeAddress> configuredAddress(Configuration configuration) {
        return configuration.node().cluster().map(address -> new NodeAddress(address.host(), address.port()));
    }

    /** Where other nodes reach this one, if the configuration or the peer list tells. */
    public Optional<NodeAddress> address() {
        return configuredAddress(configuration).or(() -> peering.map(Peering::self));
    }

    /** Present if this node must join a cluster before it starts. */
    public Optional<String> invitation() {
        return invitation;
    }

    /** Whether this node is new, and its cluster still lacks the members that make writes redundant. */
    public boolean isForming(ClusterMembership nodes) {
        if (formed || peering.filter(Peering::firstStart).isEmpty()) {
            return false;
        }
        formed = nodes.cluster().member().members().size() >= Math.min(REDUNDANT_FROM,
                configuration.bootstrap().peers().size());
        return !formed;
    }

    /** Creates the configured buckets. Call it before the S3 port opens. */
    public void createBuckets(ClusterNode cluster) {
        InitialBuckets.create(configuration.bootstrap().buckets(), cluster.store(), cluster.registry().stateStore(),
                clock);
    }

    /** Call it once the node has started: peers that join copy its keys. */
    public void finish(ClusterMembership nodes) throws StartException {
        if (peering.isPresent()) {
            try {
                nodes.admitPeers(peering.get().self, peering.get().secret);
            } catch (IOException | IllegalArgumentException e) {
                throw new StartException("this node cannot found the cluster: " + e.getMessage(), e);
            }
        }
    }
}
