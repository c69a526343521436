package io.spillway.membership;

import java.io.IOException;
import java.time.Duration;
import java.util.List;

import io.spillway.cluster.link.NodeClient;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Exchanges the key and token files with the other nodes. {@link SecretReplication} decides which version wins. */
public final class SharedSecrets {
    static final String FILES_PATH = "/files";
    static final String CHANGED_PATH = "/files/changed";
    private static final Duration TIMEOUT = Duration.ofSeconds(5);
    private static final Logger LOG = LoggerFactory.getLogger(SharedSecrets.class);

    private final ClusterMembership nodes;
    private final SecretReplication files;
    private volatile Step changeListener = () -> {};

    SharedSecrets(ClusterMembership nodes, SecretReplication files) {
        this.nodes = nodes;
        this.files = files;
    }

    byte[] read() throws IOException {
        return files.encodeFiles();
    }

    @FunctionalInterface
    public interface Step {
        void run() throws IOException;
    }

    /** Sets the listener that runs after another node has changed the files. */
    public void whenFilesChange(Step reading) {
        changeListener = reading;
    }

    void merge(byte[] theirs) throws IOException {
        if (files.merge(theirs)) {
            changeListener.run();
        }
    }

    /**
     * Replicates the shared files, since losing the only node with a key would lose all data that the key encrypts.
     *
     * @throws IOException if they did not reach a majority
     */
    public void replicateToMajority() throws IOException {
        if (!nodes.isTogether()) {
            return;
        }
        byte[] all = files.encodeFiles();
        List<NodeClient> others = nodes.routes().peerClients();
        int have = 1;
        for (NodeClient other : others) {
            try {
                byte[] _ = other.call("POST", CHANGED_PATH, all, TIMEOUT);
                have++;
            } catch (IOException e) {
                LOG.warn("the node at {} did not receive the newest keys, and will fetch them later: {}",
                        other.address(),
                        e.getMessage());
            }
        }
        if (2 * have <= others.size() + 1) {
            throw new IOException("too few nodes answer to keep a new key safe; start them, and try again");
        }
    }

    /**
     * Synchronises the newest shared files across all nodes.
     *
     * @throws IOException if a node is unreachable or still has different files
     */
    public void syncAllNodes() throws IOException {
        List<NodeClient> others = nodes.routes().peerClients();
        for (NodeClient other : others) {
            requireSuccess(other, () -> merge(other.call("GET", FILES_PATH, new byte[0], TIMEOUT)));
        }
        byte[] all = files.encodeFiles();
        for (NodeClient other : others) {
            requireSuccess(other, () -> {
                byte[] _ = other.call("POST", CHANGED_PATH, all, TIMEOUT);
                if (!files.isSame(other.call("GET", FILES_PATH, new byte[0], TIMEOUT))) {
                    throw new IOException(
                            "its key files are changing, or it cannot unwrap the master key with Vault (see its log)");
                }
            });
        }
    }

    /**
     * Fetches the master key from peers, for a node that joined during a rotation and cannot decrypt the stored
     * secrets.
     */
    public void fetchMasterKey() {
        for (NodeClient other : nodes.routes().peerClients()) {
            try {
                boolean _ = files.catchUp(other.call("GET", FILES_PATH, new byte[0], TIMEOUT));
            } catch (IOException e) {
                LOG.info("cannot fetch the master key from the node at {}: {}", other.address(), e.getMessage());
            }
        }
    }

    private static void requireSuccess(NodeClient node, Step call) throws IOException {
        try {
            call.run();
        } catch (IOException e) {
            throw new IOException("all nodes have to take part, and the one at " + node.address() + " does not: "
                    + e.getMessage(), e);
        }
    }

    void pollPeers() {
        try {
            // A new leader may have been offline when a key was created.
            (nodes.cluster().member().isLeader()
                    ? nodes.routes().peerClients()
                    : nodes.routes().leaderClient().stream()
                            .toList())
                    .forEach(this::mergeFrom);
        } catch (RuntimeException e) {
            LOG.debug("the other nodes are not known now", e);
        }
    }

    void mergeFrom(NodeClient other) {
        try {
            merge(other.call("GET", FILES_PATH, new byte[0], TIMEOUT));
        } catch (IOException e) {
            LOG.debug("the shared files of {} cannot be compared now", other.address(), e);
        }
    }
}
