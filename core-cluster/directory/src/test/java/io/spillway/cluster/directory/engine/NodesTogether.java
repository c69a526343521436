package io.spillway.cluster.directory.engine;

import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.Certificate;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicReference;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;

import io.spillway.cluster.api.FreePorts;
import io.spillway.cluster.api.name.ClusterId;
import io.spillway.cluster.api.name.NodeId;
import io.spillway.cluster.api.schedule.PeriodicTask;
import io.spillway.cluster.directory.engine.member.DirectorySettings;
import io.spillway.cluster.directory.engine.member.GroupMember;
import io.spillway.cluster.directory.engine.placement.GroupBalancer;
import io.spillway.cluster.directory.engine.placement.NodeAdmission;
import io.spillway.cluster.directory.raft.ReplicatedLogSettings;
import io.spillway.cluster.directory.topology.GroupMap;
import io.spillway.cluster.directory.topology.GroupPlanner;
import io.spillway.cluster.link.NodeAddress;
import io.spillway.cluster.link.NodeCall;
import io.spillway.cluster.link.NodeCertificates;
import io.spillway.cluster.link.NodeServer;
import io.spillway.cluster.link.RefusedCall;

/** Several nodes in one process, each with its own directory. */
final class NodesTogether implements AutoCloseable {
    static final Duration PATIENCE = Duration.ofMinutes(2);
    private static final String HOST = "127.0.0.1";

    private final Path folder;
    private final ClusterId cluster = new ClusterId(UUID.randomUUID());
    private final ReplicatedLogSettings log;
    private final Map<String, Node> nodes = new ConcurrentSkipListMap<>();
    private NodeCertificates first;

    /** @param keptForOthers bytes of the log */
    NodesTogether(Path folder, long keptForOthers) {
        this.folder = folder;
        this.log = new ReplicatedLogSettings(256 << 10, 512, 2048, 256 << 10, keptForOthers, Duration.ZERO,
                Duration.ofSeconds(10), /* cores= */ 64);
    }

    final class Node {
        private final NodeId id = new NodeId(UUID.randomUUID());
        private final Path path;
        private final NodeAddress address;
        private final NodeCertificates certificates;
        private final AtomicReference<NodeCall.Service> service = new AtomicReference<>(_ -> {
            throw new RefusedCall(RefusedCall.BUSY, "it starts");
        });
        private GroupMember member;
        private NodeServer server;
        private volatile DirectoryEngine engine;
        private List<PeriodicTask> chores = List.of();

        Node(String name) throws IOException {
            path = folder.resolve(name);
            address = new NodeAddress(HOST, FreePorts.reserve());
            Path file = folder.resolve(name + ".p12");
            if (first == null) {
                first = NodeCertificates.createForNewCluster(file, cluster, id, HOST);
                certificates = first;
            } else {
                certificates = NodeCertificates.install(file, first.issueFor(id, HOST));
            }
            member = new GroupMember(name, address, certificates);
            nodes.put(name, this);
        }

        DirectoryEngine engine() {
            return engine;
        }

        GroupMember member() {
            return member;
        }

        NodeId id() {
            return id;
        }

        /** Names the member as an appliance does. Call it before the node founds or joins a group. */
        Node namedAfterId() {
            member = new GroupMember(id.toString(), address, certificates);
            return this;
        }

        void serveWith(NodeCall.Service other) {
            service.set(other);
        }

        /** Shows each call to an observer first, which may delay or refuse it. */
        void observe(NodeCall.Service observer) {
            NodeCall.Service real = engine.service();
            service.set(call -> {
                observer.serve(call);
                real.serve(call);
            });
        }

        Path path() {
            return path;
        }

        void open() throws IOException {
            if (server == null) {
                server = new NodeServer(address, certificates, call -> service.get().serve(call));
            }
            engine = DirectoryEngine.open(settings(path), Optional.of(member), Clock.systemUTC(), System::nanoTime,
                    new Random());
            service.set(engine.service());
        }

        /** Balances groups and moves buckets whenever it leads the root. */
        void balance(Duration replaceAfter) {
            chores.forEach(PeriodicTask::close);
            var balancer = new GroupBalancer(engine.groups(), () -> GroupPlanner.Conditions.NONE, replaceAfter);
            chores = List.of(PeriodicTask.of("balance", Duration.ofMillis(300), balancer::run).start(),
                    PeriodicTask.of("move", Duration.ofMillis(100), engine.groups().moves()::run).start());
        }

        void close() throws IOException {
            chores.forEach(PeriodicTask::close);
            if (engine != null) {
                engine.close();
                engine = null;
            }
            if (server != null) {
                server.close();
                server = null;
            }
        }

        void renewCertificate() throws IOException {
            boolean _ = certificates.renewIfDue(Instant.now().plus(Duration.ofDays(300)), id, HOST);
        }

        /** What it shows at the port of the log. */
        Certificate shownToOthers() throws IOException, GeneralSecurityException {
            SSLContext tls = SSLContext.getInstance("TLSv1.3");
            tls.init(new KeyManager[]{first.keyManager()}, new TrustManager[]{first.trustManager()}, null);
            try (var socket = (SSLSocket) tls.getSocketFactory().createSocket(HOST, address.port() + 1)) {
                return socket.getSession().getPeerCertificates()[0];
            }
        }

        /** Replaces its closed directory with a copy of the others'. */
        void copyOthers() throws IOException {
            NodeAdmission.copyMetadata(path, member, opened());
        }

        /** Joins as {@code name}, with nothing of its own. */
        void join(String name, String replaced) throws IOException {
            member = new GroupMember(name, address, certificates);
            List<NodeAddress> members = opened();
            NodeAdmission.copyMetadata(path, member, members);
            open();
            engine.join(member, members, replaced);
        }
    }

    private List<NodeAddress> opened() {
        return nodes.values().stream().filter(node -> node.engine != null).map(node -> node.address).toList();
    }

    private DirectorySettings settings(Path path) {
        DirectorySettings usual = DirectorySettings.defaultsForFolder(path);
        return new DirectorySettings(path, usual.openFiles(), log, Duration.ofMillis(200), usual.graces(), cluster,
                usual.accountLimits(), usual.reserve());
    }

    /** A node that was alone, and is the first of a group now. */
    Node found(String name) throws IOException {
        Node node = new Node(name);
        node.engine = DirectoryEngine.open(settings(node.path), Clock.systemUTC(), new Random());
        node.server = new NodeServer(node.address, node.certificates, call -> node.service.get().serve(call));
        node.service.set(node.engine.service());
        return node;
    }

    void found(Node alone) throws IOException {
        alone.engine.bootstrapGroup(alone.member);
    }

    Node join(String name) throws IOException {
        Node node = new Node(name);
        node.join(name, "");
        return node;
    }

    /** Joins as an appliance does: in the root while it has fewer than three members. */
    Node admit(String name, boolean storageOnly) throws IOException {
        Node node = new Node(name);
        node.member = new GroupMember(name, node.address, node.certificates, storageOnly);
        List<NodeAddress> members = opened();
        NodeAdmission.prepareJoin(node.path, node.member, members, "");
        node.open();
        node.engine.join(node.member, members, "");
        return node;
    }

    Node named(String name) {
        return nodes.get(GroupMap.nodeOf(name));
    }

    List<Node> running() {
        return nodes.values().stream().filter(node -> node.engine != null).toList();
    }

    Node leader() throws InterruptedException {
        long end = System.nanoTime() + PATIENCE.toNanos();
        while (System.nanoTime() < end) {
            for (Node node : nodes.values()) {
                if (node.engine != null && node.engine.isLeader()) {
                    return node;
                }
            }
            Thread.sleep(10);
        }
        throw new AssertionError("nobody leads");
    }

    @Override
    public void close() throws IOException {
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            for (Future<Node> closed : nodes.values().stream().map(node -> threads.submit(() -> {
                node.close();
                return node;
            })).toList()) {
                closed.get();
            }
        } catch (ExecutionException | InterruptedException e) {
            throw new IOException(e);
        }
    }
}
