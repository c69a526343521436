package io.spillway.keys;

import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;

import io.spillway.cluster.api.state.SecretStore;
import io.spillway.cluster.api.state.StateKind;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Rotates the master key. It re-encrypts only small secrets, such as access keys, target credentials and account keys,
 * and rewrites no object data.
 *
 * <p>The key file holds both keys until re-encryption finishes, so a crash loses nothing and a single node resumes at
 * its next start.
 *
 * <p>In a cluster, every node must complete each step before the next begins, so all secrets stay readable whichever
 * node fails. An interrupted cluster rotation does not resume: both keys stay valid until another rotation completes.
 */
public final class MasterKeyRotation {
    private static final Logger LOG = LoggerFactory.getLogger(MasterKeyRotation.class);

    private final MasterKey master;
    private final AccountKeys accounts;
    private final List<Resealable> sealed;
    private final ClusterPeers peers;

    /** The other nodes of the appliance. */
    public interface ClusterPeers {
        boolean hasPeers();

        /** Returns the Raft term, which changes with each new leader. */
        long term();

        /** Synchronises the newest key files to all nodes, and fails if any node lacks them. */
        void syncKeyFiles() throws IOException;

        /** Waits until secrets that other nodes have already encrypted are committed or have failed. */
        void awaitWrites() throws IOException;
    }

    /** A store of secrets that the master key encrypts. */
    @FunctionalInterface
    public interface Resealable {
        /** Re-encrypts every secret with the current key. It is idempotent. */
        void sealAgain() throws IOException;
    }

    /**
     * @throws IllegalStateException if a sealed kind of the catalogue has no store, since a rotation would destroy it
     */
    public MasterKeyRotation(MasterKey master, List<SecretStore> stores, AccountKeys accounts, ClusterPeers peers) {
        this(master, accounts,
                Stream.<Resealable>concat(stores.stream().map(store -> store::reseal), Stream.of(accounts::sealAgain))
                        .toList(),
                peers);
        List<StateKind> missing = StateKind.where(kind -> kind.isSealed() && kind != StateKind.ENCRYPTION_KEYS
                && stores.stream().noneMatch(store -> store.sealedKinds().contains(kind)));
        if (!missing.isEmpty()) {
            throw new IllegalStateException("no store re-encrypts " + missing);
        }
    }

    public MasterKeyRotation(MasterKey master, AccountKeys accounts, List<Resealable> sealed, ClusterPeers peers) {
        this.master = master;
        this.accounts = accounts;
        this.sealed = List.copyOf(sealed);
        this.peers = peers;
    }

    /** Rotates the key, or finishes an interrupted rotation. Afterwards the previous key decrypts nothing here. */
    public synchronized void run() throws IOException {
        if (peers.hasPeers()) {
            rotateInCluster();
            return;
        }
        requireIntactKeyFiles();
        if (!master.isRotating()) {
            master.rotate();
        }
        sealAgain();
        master.dropPreviousKeys();
    }

    private void requireIntactKeyFiles() throws IOException {
        if (!accounts.damagedFiles().isEmpty()) {
            throw new IOException("restore the damaged key files " + accounts.damagedFiles()
                    + " first: their backups would be unreadable after a rotation");
        }
    }

    private void sealAgain() throws IOException {
        for (Resealable each : sealed) {
            each.sealAgain();
        }
    }

    private void rotateInCluster() throws IOException {
        long term = peers.term();
        peers.syncKeyFiles();
        requireIntactKeyFiles();
        master.prepareNewKey();
        peers.syncKeyFiles();
        // Every node now has the new key, so it is safe to encrypt with it.
        master.activatePreparedKey();
        peers.syncKeyFiles();
        peers.awaitWrites();
        try {
            sealAgain();
        } catch (IOException e) {
            throw new IOException(e.getMessage() + "; the former master key is still in use; rotate it again", e);
        }
        peers.syncKeyFiles();
        if (peers.term() != term) {
            throw new IOException(
                    "the leader has changed, and the former master key still decrypts everything; rotate it again");
        }
        master.dropPreviousKeys();
        peers.syncKeyFiles();
    }

    /**
     * Resumes an interrupted rotation when a single node starts; a cluster node only warns of it. A failure is only
     * logged, since the node works with both keys.
     */
    public void resume() {
        if (master.isRotating() && peers.hasPeers()) {
            LOG.warn("a master key rotation was interrupted, so the previous key is still valid; to finish it:"
                    + " spillway key master rotate");
        } else if (master.isRotating()) {
            try {
                run();
                LOG.info("completed an interrupted master key rotation");
            } catch (IOException | RuntimeException e) {
                LOG.warn(
                        "the former master key is still needed, because not everything could be"
                                + " re-encrypted: {}. The next start tries it again, or: spillway key master rotate",
                        e.getMessage());
            }
        }
    }
}
