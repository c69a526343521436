package io.spillway.appliance.cluster;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

import io.spillway.admin.UpgradeAnswer;
import io.spillway.admin.UpgradeAnswer.NodeLevel;
import io.spillway.admin.UpgradeAnswer.State;
import io.spillway.appliance.datadirectory.DataDirectory;
import io.spillway.appliance.datadirectory.NodeIdentity;
import io.spillway.cluster.api.format.FormatLevel;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.directory.NamespaceCommand;
import io.spillway.cluster.directory.Outcome;
import io.spillway.cluster.link.RefusedCall;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Raises the format level once every node runs a release that supports it. Any node can do so, also beside an older leader. */
public final class Upgrade {
    /** Answers the highest level that a node supports. */
    static final String SUPPORTED = "/format-level";
    private static final Logger LOG = LoggerFactory.getLogger(Upgrade.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(3);

    private final NodeCluster nodes;
    private final Path data;
    private NodeIdentity identity;

    Upgrade(NodeCluster nodes, Path data, NodeIdentity identity) {
        this.nodes = nodes;
        this.data = data;
        this.identity = identity;
    }

    static byte[] supportedHere() {
        return Integer.toString(FormatLevel.NEWEST.number()).getBytes(StandardCharsets.US_ASCII);
    }

    /** Asks every node, each time: one may have been downgraded since it was last asked. */
    public UpgradeAnswer status() {
        List<NodeLevel> levels = nodes.isTogether()
                ? nodes.nodes().stream()
                        .map(node -> new NodeLevel(node.node().toString(), node.address().toString(),
                                supportedBy(node)))
                        .toList()
                : List.of(new NodeLevel(nodes.self().toString(), "", FormatLevel.NEWEST.number()));
        int level = nodes.cluster().directory().levels().current().number();
        int newest = FormatLevel.NEWEST.number();
        boolean supported = !levels.isEmpty()
                && levels.stream().allMatch(node -> node.supports() != null && node.supports() >= newest);
        return new UpgradeAnswer(level, newest,
                level >= newest ? State.FINISHED : supported ? State.READY : State.WAITING, levels);
    }

    private @Nullable Integer supportedBy(NodeCluster.NodeState node) {
        if (node.node().equals(nodes.self())) {
            return FormatLevel.NEWEST.number();
        }
        try {
            return Integer.valueOf(new String(nodes.client(node.address()).call("GET", SUPPORTED, new byte[0], TIMEOUT),
                    StandardCharsets.US_ASCII));
        } catch (IOException e) {
            // The release of format 23 does not know the question.
            return e instanceof RefusedCall refused && refused.status() == RefusedCall.NOT_FOUND
                    ? Integer.valueOf(FormatLevel.BASE.number())
                    : null;
        }
    }

    /**
     * Raises the level to this release's; does nothing if it is there already.
     *
     * @throws NotReadyException if a node does not answer, or runs an older release
     */
    public UpgradeAnswer finish() throws NotReadyException, ObjectStoreException, IOException {
        UpgradeAnswer before = status();
        if (before.state() == State.WAITING) {
            throw new NotReadyException("the format level stays " + before.level() + ". " + before.advice());
        }
        if (before.state() == State.READY) {
            Outcome.Applied _ = nodes.cluster().directory().propose(new NamespaceCommand.RaiseLevel(before.newest()))
                    .applied();
        }
        recordLevel();
        return status();
    }

    /** Has this node's identity file name the level in force. */
    synchronized void recordLevel() throws IOException {
        FormatLevel level = nodes.cluster().directory().levels().current();
        if (identity.format() < level.number()) {
            DataDirectory.raiseFormat(data, identity, level);
            identity = identity.withFormat(level.number());
            LOG.info("The data directory has format {}; earlier releases refuse it", level.number());
        }
    }

    /** The message names the nodes that keep the level from being raised. */
    public static final class NotReadyException extends Exception {
        NotReadyException(String message) {
            super(message);
        }
    }
}
