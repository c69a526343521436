package io.spillway.appliance.admin;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;
import java.util.stream.Stream;

import io.micronaut.serde.ObjectMapper;
import io.spillway.admin.AdminClient;
import io.spillway.admin.AuditAnswer;
import io.spillway.admin.AuditAnswer.Change;
import io.spillway.appliance.configuration.LogConfiguration;
import io.spillway.appliance.configuration.LogConfiguration.Destination;
import io.spillway.appliance.log.AuditLog;
import io.spillway.appliance.log.AuditReplica;
import io.spillway.cluster.api.format.FormatLevel;
import io.spillway.cluster.api.name.NodeId;
import io.spillway.cluster.api.schedule.Peers;
import io.spillway.membership.ClusterMembership;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the audit entries of all nodes on every node. A node sends each entry to the others, and fetches what it has
 * missed. Raft is not used, because entries matter most when there is no quorum. Below format level 25, each node has
 * only its own.
 */
public final class ClusterAudit {
    private static final Logger LOG = LoggerFactory.getLogger(ClusterAudit.class);
    private static final String OWN_CHANGES = "/audit/changes";
    private static final String ADD_PATH = "/audit/add";
    private static final String FETCH_PATH = "/audit/fetch";
    /** A node reports this many entries of its own audit log below format level 25. */
    private static final int MAX_REPORTED_ENTRIES = 100;
    /** Ten seconds. */
    private static final int HEARTBEATS_PER_FETCH = 5;
    /** Each may bring a whole replica. */
    private static final int PARALLEL_FETCHES = 8;
    private static final Duration TIMEOUT = Peers.Service.DEFAULT_TIMEOUT;
    /** Whole seconds are written without a fraction, and their Z would sort after one. */
    private static final Comparator<Change> NEWEST_FIRST = Comparator
            .comparing(change -> change.time().replace("Z", ""), Comparator.reverseOrder());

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
        membership.routes().registerText(OWN_CHANGES, _ -> log.audit() == Destination.FILE ? ownChanges() : "");
        membership.routes().registerText(ADD_PATH, lines -> mergeEntries(lines) ? "stored" : "");
        membership.routes().registerText(FETCH_PATH,
                theirs -> replica().fingerprint().equals(theirs) ? "" : replica().text());
        membership.onHeartbeat(this::catchUp);
    }

    boolean isCluster() {
        return membership.isTogether();
    }

    boolean isReplicated() {
        return isCluster() && membership.cluster().member().levels().current().isAtLeast(FormatLevel.V25);
    }

    /**
     * Returns when this node and one other have stored the entry, or none could in time. The others then fetch it
     * later.
     */
    public void replicate(Change change) {
        if (!isReplicated()) {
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
    AuditAnswer read(UnaryOperator<Stream<Change>> selection) throws IOException {
        if (isReplicated()) {
            List<String> unread = membership.routes().otherNodes().stream()
                    .gather(Gatherers.mapConcurrent(PARALLEL_FETCHES,
                            node -> fetchEntriesFrom(node) ? "" : node.toString()))
                    .filter(node -> !node.isEmpty()).toList();
            return new AuditAnswer(selection.apply(replica().newestFirst()).toList(), unread);
        }
        List<String> unread = new ArrayList<>(membership.nodes().stream().map(node -> node.node().toString()).toList());
        List<Change> changes = new ArrayList<>();
        for (String answer : membership.routes().collect(OWN_CHANGES, "")) {
            String[] parts = answer.split(" ", 2);
            unread.remove(parts[0]);
            // The default mapper omits an empty list.
            Optional.ofNullable(ObjectMapper.getDefault().readValue(parts[1], AuditAnswer.class))
                    .map(AuditAnswer::changes).ifPresent(changes::addAll);
        }
        return new AuditAnswer(selection.apply(changes.stream().sorted(NEWEST_FIRST)).toList(), unread);
    }

    /** Compares with the other nodes in turn. */
    private void catchUp() {
        if (!isReplicated() || heartbeats++ % HEARTBEATS_PER_FETCH != 0) {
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

    /** Opened on first use, with what this node has logged before it was in a cluster of format level 25. */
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

    private String ownChanges() {
        try {
            return membership.self() + " "
                    + AdminClient
                            .write(new AuditAnswer(AuditLog.readLatest(log.folder(), MAX_REPORTED_ENTRIES), List.of()));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
