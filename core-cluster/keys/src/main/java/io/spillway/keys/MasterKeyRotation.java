package io.spillway.keys;

import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;

import io.spillway.cluster.api.state.SecretStore;
import io.spillway.cluster.api.state.StateKind;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Puts a new master key in place of one that somebody else may know. All that it seals is small: access keys, credentials of
 * targets and the keys of accounts. No data is written again.
 *
 * <p>The key's file has both keys until everything is sealed with the new one. So a crash at any step leaves a node that
 * opens everything, and its next start goes on where it was.
 *
 * <p>Several nodes have the same file. All of them have to take part, and a step begins when the one before is done everywhere. So
 * whichever is lost in between, each of the others opens everything, and one that comes back does too. Nobody goes on with such a
 * renewal by itself: both keys open until another one is through.
 */
public final class MasterKeyRotation {
    private static final Logger LOG = LoggerFactory.getLogger(MasterKeyRotation.class);

    private final MasterKey master;
    private final AccountKeys accounts;
    private final List<Sealed> sealed;
    private final Others others;

    /** The other nodes of the appliance. */
    public interface Others {
        boolean areThere();

        /** It changes whenever another node begins to lead. */
        long term();

        /** Has all nodes get the newest of the key files, and fails unless each of them has. */
        void unite() throws IOException;

        /** Waits until what another node may have sealed before is in the directory, or never will be. */
        void awaitWrites() throws IOException;
    }

    /** What holds secrets that the master key seals. */
    @FunctionalInterface
    public interface Sealed {
        /** Seals each of them with the key of now; twice does no harm. */
        void sealAgain() throws IOException;
    }

    /** @throws IllegalStateException if a sealed kind of the catalogue has no store, since a rotation would destroy it */
    public MasterKeyRotation(MasterKey master, List<SecretStore> stores, AccountKeys accounts, Others others) {
        this(master, accounts,
                Stream.<Sealed>concat(stores.stream().map(store -> store::sealAgain), Stream.of(accounts::sealAgain))
                        .toList(),
                others);
        List<StateKind> missing = StateKind.where(kind -> kind.isSealed() && kind != StateKind.ENCRYPTION_KEYS
                && stores.stream().noneMatch(store -> store.sealedKinds().contains(kind)));
        if (!missing.isEmpty()) {
            throw new IllegalStateException("no store re-encrypts " + missing);
        }
    }

    public MasterKeyRotation(MasterKey master, AccountKeys accounts, List<Sealed> sealed, Others others) {
        this.master = master;
        this.accounts = accounts;
        this.sealed = List.copyOf(sealed);
        this.others = others;
    }

    /** Renews the key, or ends a renewal that broke off. When this returns, the former key opens nothing here. */
    public synchronized void run() throws IOException {
        if (others.areThere()) {
            runTogether();
            return;
        }
        requireWhole();
        if (!master.isBeingRenewed()) {
            master.renew();
        }
        sealAgain();
        master.forgetFormer();
    }

    private void requireWhole() throws IOException {
        if (!accounts.damaged().isEmpty()) {
            throw new IOException("good copies of " + accounts.damaged() + " could not be opened any more");
        }
    }

    private void sealAgain() throws IOException {
        for (Sealed each : sealed) {
            each.sealAgain();
        }
    }

    private void runTogether() throws IOException {
        long term = others.term();
        others.unite();
        requireWhole();
        master.prepare();
        others.unite();
        // Each node opens what the new key seals, so it may be used from now on.
        master.usePrepared();
        others.unite();
        others.awaitWrites();
        try {
            sealAgain();
        } catch (IOException e) {
            throw new IOException(e.getMessage() + "; the former master key is still in use; renew it again", e);
        }
        others.unite();
        if (others.term() != term) {
            throw new IOException(
                    "the leader has changed, and the former master key still decrypts everything; renew it again");
        }
        master.forgetFormer();
        others.unite();
    }

    /** At a start: goes on with a renewal that a crash cut short. The node works without that, so nothing stops the start. */
    public void resume() {
        if (master.isBeingRenewed() && others.areThere()) {
            LOG.warn("a renewal of the master key was cut short, so the former one still opens everything; to end it:"
                    + " spillway key master rotate");
        } else if (master.isBeingRenewed()) {
            try {
                run();
                LOG.info("the master key was being renewed when the appliance stopped; the renewal is now complete");
            } catch (IOException | RuntimeException e) {
                LOG.warn(
                        "the former master key is still needed, because not everything could be"
                                + " re-encrypted: {}. The next start tries it again, or: spillway key master rotate",
                        e.getMessage());
            }
        }
    }
}
