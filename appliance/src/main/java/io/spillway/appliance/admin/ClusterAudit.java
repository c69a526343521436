package io.spillway.appliance.admin;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;
import java.util.stream.Stream;

import io.spillway.admin.AuditAnswer;
import io.spillway.admin.AuditAnswer.Change;
import io.spillway.appliance.configuration.LogConfiguration;
import io.spillway.appliance.log.AuditLog;
import io.spillway.appliance.log.AuditReplica;
import io.spillway.cluster.api.name.NodeId;
import io.spillway.cluster.api.schedule.Peers;
import io.spillway.membership.ClusterMembership;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the audit entries of all nodes on every node. A node sends each entry to the others, and fetches what it has
 * missed. Raft is not used, because entries matter most when there is no quorum.
 */
public final class ClusterAudit {
    private static final Logger LOG = LoggerFactory.getLogger(ClusterAudit.class);
    private static final String ADD_PATH = "/audit/add";
    private static final String FETCH_PATH = "/audit/fetch";
    /** Ten seconds. */
    private static final int HEARTBEATS_PER_FETCH = 5;
    /** Each may bring a whole replica. */
    private static final int PARALLEL_FETCHES = 8;
    private static final Duration TIMEOUT = Peers.Service.DEFAULT_TIMEOUT;

    private final ClusterMembership membership;
    private final LogConfiguration log;
    private final Path file;
    private final Runnable onUncopied;
    private final AtomicBoolean fetching = new AtomicBoolean();
    private @Nullable AuditReplica replica;
    private long heartbeats;

    public ClusterAudit(ClusterMembership membership, LogConfiguration log, Path data, Runnable onUncopied) {
        this.membership = membership;
        this.log = log;
        this.onUncopied = onUncopied;
        this.file = data.resolve("cluster-audit");
        membership.routes().registerText(ADD_PATH, lines -> mergeEntries(lines) ? "stored" : "");
        membership.routes().registerText(FETCH_PATH,
                theirs -> replica().fingerprint().equals(theirs) ? "" : replica().text());
        membership.onHeartbeat(this::catchUp);
    }

    boolean isCluster() {
        return membership.isTogether();
    }

    /**
     * Returns when this node and one other have stored the entry, or none could in time. The others then fetch it
     * later.
     */
    public void replicate(Change change) {
        if (!isCluster()) {
            return;
        }
        String line = AuditReplica.formatEntry(change, membership.self().toString());
        var copied = new CompletableFuture<Boolean>();
        var calls = membership.routes().otherNodes().stream().map(node -> CompletableFuture.runAsync(() -> {
            if (!callNode(node, ADD_PATH, line).orElse("").isEmpty()) {
                copied.complete(true);
            }
        }, Thread::startVirtualThread)).toArray(CompletableFuture<?>[]::new);
        boolean _ = mergeEntries(line);
        var _ = CompletableFuture.allOf(calls).whenComplete((_, _) -> copied.complete(calls.length == 0));
        if (!copied.completeOnTimeout(false, TIMEOUT.toMillis(), TimeUnit.MILLISECONDS).join()) {
            onUncopied.run();
            LOG.warn("The audit entry of {} is only on this node until another one answers", change.what());
        }
    }

    /** The entries of all nodes, newest first. */
    AuditAnswer read(UnaryOperator<Stream<Change>> selection) {
        List<String> unread = membership.routes().otherNodes().stream()
                .gather(Gatherers.mapConcurrent(PARALLEL_FETCHES,
                        node -> fetchEntriesFrom(node) ? "" : node.toString()))
                .filter(node -> !node.isEmpty()).toList();
        return new AuditAnswer(selection.apply(replica().newestFirst()).toList(), unread);
    }

    /** Compares with the other nodes in turn. */
    private void catchUp() {
        if (!isCluster() || heartbeats++ % HEARTBEATS_PER_FETCH != 0) {
            return;
        }
        List<NodeId> others = membership.routes().otherNodes();
        if (!others.isEmpty() && fetching.compareAndSet(false, true)) {
            NodeId node = others
                    .get(Math.floorMod(heartbeats / HEARTBEATS_PER_FETCH + membership.self().hashCode(),
                            others.size()));
            Thread.startVirtualThread(() -> {
                try {
                    boolean _ = fetchEntriesFrom(node);
                } finally {
                    fetching.set(false);
                }
            });
        }
    }

    private boolean fetchEntriesFrom(NodeId node) {
        Optional<String> lines = callNode(node, FETCH_PATH, replica().fingerprint());
        lines.ifPresent(this::mergeEntries);
        return lines.isPresent();
    }

    private Optional<String> callNode(NodeId node, String route, String request) {
        try {
            return Optional
                    .of(new String(
                            membership.routes().call(node, route, request.getBytes(StandardCharsets.UTF_8), TIMEOUT),
                            StandardCharsets.UTF_8));
        } catch (IOException | UncheckedIOException e) {
            LOG.debug("Node {} does not answer", node, e);
            return Optional.empty();
        }
    }

    private boolean mergeEntries(String lines) {
        try {
            replica().merge(lines);
            return true;
        } catch (IOException e) {
            LOG.warn("{} cannot be written, so this node holds new audit entries in memory; check its disk: {}", file,
                    e.toString());
            return false;
        }
    }

    /** Opens the replica on first use. A new one starts with the entries of this node's own audit log. */
    private synchronized AuditReplica replica() {
        if (replica == null) {
            replica = new AuditReplica(file, AuditReplica.MAX_CHARACTERS);
            try {
                if (!Files.exists(file)) {
                    replica.merge(AuditLog.readLatest(log.folder(), Integer.MAX_VALUE).stream()
                            .map(change -> AuditReplica.formatEntry(change, membership.self().toString()))
                            .collect(Collectors.joining()));
                }
            } catch (IOException e) {
                LOG.warn("Earlier audit entries of this node may be only in {}: {}", log.folder(), e.toString());
            }
        }
        return replica;
    }
}
