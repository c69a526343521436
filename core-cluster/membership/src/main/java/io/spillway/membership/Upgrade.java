package io.spillway.membership;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

import io.spillway.cluster.api.format.FormatLevel;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.datadirectory.DataDirectory;
import io.spillway.cluster.datadirectory.NodeIdentity;
import io.spillway.cluster.directory.NamespaceCommand;
import io.spillway.cluster.directory.Outcome;
import io.spillway.cluster.directory.engine.port.MemberDirectory;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Raises the format level once every node runs a release that supports it. Any node can do so, also beside an older
 * leader.
 */
public final class Upgrade {
    /** This path serves the highest format level that a node supports. */
    static final String SUPPORTED_LEVEL_PATH = "/format-level";
    private static final Logger LOG = LoggerFactory.getLogger(Upgrade.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(3);

    private final ClusterMembership nodes;
    private final Path data;
    private NodeIdentity identity;
    private volatile boolean announced;

    Upgrade(ClusterMembership nodes, Path data, NodeIdentity identity) {
        this.nodes = nodes;
        this.data = data;
        this.identity = identity;
    }

    static byte[] supportedHere() {
        return Integer.toString(FormatLevel.NEWEST.number()).getBytes(StandardCharsets.US_ASCII);
    }

    /**
     * The format level in force, the highest of this release, what each node supports, and this node's old metadata.
     */
    public record Status(int level, int newest, List<NodeLevel> nodes, Optional<Path> format1Files) {
        public boolean isFinished() {
            return level >= newest;
        }

        public boolean allNodesSupportNewest() {
            return !nodes.isEmpty()
                    && nodes.stream().allMatch(node -> node.supports() != null && node.supports() >= newest);
        }
    }

    /** The highest level that a node supports; null if the node does not answer. */
    public record NodeLevel(String node, String address, @Nullable Integer supports) {}

    /** Asks every node, each time: one may have been downgraded since it was last asked. */
    public Status status() {
        List<NodeLevel> levels = nodes.isTogether()
                ? nodes.nodes().stream()
                        .map(node -> new NodeLevel(node.node().toString(), node.address().toString(),
                                supportedBy(node)))
                        .toList()
                : List.of(new NodeLevel(nodes.self().toString(), "", FormatLevel.NEWEST.number()));
        int level = nodes.cluster().member().levels().current().number();
        return new Status(level, FormatLevel.NEWEST.number(), levels, DataDirectory.format1Files(data));
    }

    private @Nullable Integer supportedBy(ClusterMembership.NodeState node) {
        if (node.node().equals(nodes.self())) {
            return FormatLevel.NEWEST.number();
        }
        try {
            return Integer.valueOf(new String(nodes.client(node.address()).call("GET", SUPPORTED_LEVEL_PATH,
                    new byte[0], TIMEOUT),
                    StandardCharsets.US_ASCII));
        } catch (IOException _) {
            return null;
        }
    }

    /** Raises the level to this release's. Returns an unfinished status if a node is down or runs an older release. */
    public Status finish() throws ObjectStoreException, IOException {
        Status before = status();
        if (!before.isFinished()) {
            if (!before.allNodesSupportNewest()) {
                return before;
            }
            Outcome.Applied _ = nodes.cluster().member().propose(new NamespaceCommand.RaiseLevel(before.newest()))
                    .applied();
        }
        recordLevel();
        DataDirectory.deleteFormat1Files(data);
        Status after = status();
        // The leader has applied the new level, which a follower may not have done yet.
        return new Status(Math.max(after.level(), after.newest()), after.newest(), after.nodes(), after.format1Files());
    }

    /**
     * Puts the level to which nodes migrate by themselves into the Raft log, once after each start. A member that was left
     * on an old release then rises to that level too, or stops if it cannot. It would otherwise lead at its own level.
     */
    void announceMigratedLevel() {
        MemberDirectory directory = nodes.cluster().member();
        if (!announced && directory.levels().current() == FormatLevel.OLDEST_RUNNING) {
            Outcome outcome = directory.propose(new NamespaceCommand.RaiseLevel(FormatLevel.OLDEST_RUNNING.number()));
            announced = outcome instanceof Outcome.Done;
        }
    }

    /** Writes the current format level to this node's identity file. */
    synchronized void recordLevel() throws IOException {
        FormatLevel level = nodes.cluster().member().levels().current();
        if (identity.format() < level.number()) {
            DataDirectory.raiseFormat(data, identity, level);
            identity = identity.withFormat(level.number());
            LOG.info("The data directory has format {}; earlier releases refuse it", level.number());
        }
    }
}
