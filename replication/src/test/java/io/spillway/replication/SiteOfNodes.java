package io.spillway.replication;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicReference;

import io.spillway.cluster.ClusterNode;
import io.spillway.cluster.api.FreePorts;
import io.spillway.cluster.api.name.ClusterId;
import io.spillway.cluster.api.name.NodeId;
import io.spillway.cluster.chunk.VolumeOwner;
import io.spillway.cluster.directory.engine.member.GroupMember;
import io.spillway.cluster.directory.engine.placement.NodeAdmission;
import io.spillway.cluster.link.NodeAddress;
import io.spillway.cluster.link.NodeCall;
import io.spillway.cluster.link.NodeCertificates;
import io.spillway.cluster.link.NodeServer;
import io.spillway.cluster.link.RefusedCall;

/** One site of several nodes in this process. */
final class SiteOfNodes implements AutoCloseable {
    private static final String HOST = "127.0.0.1";

    private final Path folder;
    private final ClusterId cluster = new ClusterId(UUID.randomUUID());
    private final List<Node> nodes = new ArrayList<>();

    SiteOfNodes(Path folder, int count) throws Exception {
        this.folder = folder;
        Files.createDirectories(folder);
        for (int i = 0; i < count; i++) {
            nodes.add(new Node(i));
        }
    }

    private final class Node implements SiteOnDisk.Others {
        private final GroupMember self;
        private final AtomicReference<NodeCall.Service> service = new AtomicReference<>(_ -> {
            throw new RefusedCall(RefusedCall.BUSY, "it starts");
        });
        private final NodeServer server;
        private final boolean first;
        private final SiteOnDisk site;

        Node(int number) throws Exception {
            NodeId id = new NodeId(UUID.randomUUID());
            Path own = folder.resolve("node-" + number);
            Files.createDirectories(own);
            first = nodes.isEmpty();
            NodeCertificates certificates = first
                    ? NodeCertificates.createForNewCluster(own.resolve("node.p12"), cluster, id, HOST)
                    : NodeCertificates.install(own.resolve("node.p12"),
                            nodes.getFirst().self.certificates().issueFor(id, HOST));
            self = GroupMember.of(id, new NodeAddress(HOST, FreePorts.reserve()), certificates);
            server = new NodeServer(self.address(), certificates, call -> service.get().serve(call));
            if (!first) {
                Files.copy(folder.resolve("node-0").resolve("master.key"), own.resolve("master.key"));
                NodeAdmission.copyMetadata(own.resolve("directory"), self, addresses());
            }
            site = new SiteOnDisk(own, new VolumeOwner(cluster, id, Set.of()), this);
        }

        @Override
        public Optional<GroupMember> self() {
            return first ? Optional.empty() : Optional.of(self);
        }

        @Override
        public void meet(ClusterNode opened) throws IOException {
            service.set(opened.service());
            if (first) {
                opened.bootstrapCluster(self);
            } else {
                opened.directory().join(self, addresses(), "");
            }
        }

        @Override
        public byte[] ask(byte[] call) throws IOException {
            return leader().orElseThrow(() -> new IOException("none leads")).pair().handleForwardedCall(call);
        }

        void close() {
            site.close();
            server.close();
        }
    }

    private List<NodeAddress> addresses() {
        return nodes.stream().map(node -> node.self.address()).toList();
    }

    private Optional<SiteOnDisk> leader() {
        return nodes().stream().filter(node -> node.node().directory().isLeader()).findFirst();
    }

    /** Those that run. */
    List<SiteOnDisk> nodes() {
        return nodes.stream().map(node -> node.site).toList();
    }

    /** The one that leads, as soon as one does. */
    SiteOnDisk leading() throws Exception {
        SiteOnDisk.await("a node leads", () -> leader().isPresent());
        return leader().orElseThrow();
    }

    /** One that does not lead. */
    SiteOnDisk other() throws Exception {
        SiteOnDisk leading = leading();
        return nodes().stream().filter(node -> node != leading).findFirst().orElseThrow();
    }

    List<URI> endpoints() {
        return nodes().stream().map(SiteOnDisk::endpoint).toList();
    }

    /** Has the node go that leads, for good. */
    void loseLeader() throws Exception {
        SiteOnDisk leading = leading();
        Node lost = nodes.stream().filter(node -> node.site == leading).findFirst().orElseThrow();
        nodes.remove(lost);
        lost.close();
    }

    @Override
    public void close() {
        List.copyOf(nodes).forEach(Node::close);
    }
}
