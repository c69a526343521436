package io.spillway.replication.stream;

import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

import io.spillway.cluster.api.name.AccountName;
import io.spillway.replication.protocol.Link;
import io.spillway.replication.protocol.Message;
import io.spillway.replication.site.LocalTargets;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the targets that both sites read, and sends their encryption keys. The peer gets only the keys of accounts
 * whose buckets it has.
 */
public final class SharedTargetSync implements ChangeSender.SharedTargets {
    private final LocalTargets localTargets;
    private final Link link;
    /** Fingerprints of the targets that the other site reads, by name; null until it has said so. */
    private volatile @Nullable Map<String, String> peerTargets;
    private volatile Set<AccountName> accounts = Set.of();
    private volatile Optional<String> keys = Optional.empty();

    public SharedTargetSync(LocalTargets localTargets, Link link) {
        this.localTargets = localTargets;
        this.link = link;
    }

    /** Records which targets the peer reads. */
    public void setPeerTargets(Map<String, String> there) throws IOException {
        peerTargets = there;
        keys = currentKeys();
    }

    /** The keys that the other site needs when it has buckets of these accounts. */
    Optional<String> keysOf(Set<AccountName> owners) throws IOException {
        accounts = Set.copyOf(owners);
        keys = currentKeys();
        return keys;
    }

    private Optional<String> currentKeys() throws IOException {
        // The secondary receives this site's targets, and tiers to them after a promotion under the same recovery key.
        String ofTargets = localTargets.hasAny() || commonFingerprints().filter(both -> !both.isEmpty()).isPresent()
                ? localTargets.keys(accounts)
                : "";
        String all = ofTargets + "\n" + localTargets.sseKeys(accounts);
        return Optional.of(all.strip()).filter(text -> !text.isEmpty());
    }

    /** Returns a hash of the current keys, to detect changes cheaply. */
    int keysHash() {
        return keys.map(String::hashCode).orElse(0);
    }

    @Override
    public void sendKeys() throws IOException {
        Optional<String> current = currentKeys();
        if (current.isPresent()
                && link.send(new Message.TargetKeys(current.get(),
                        Optional.empty())) instanceof Message.Failed(String reason)) {
            throw new IOException(reason);
        }
    }

    /** Sends the keys, destroyed ones included, and has the peer destroy all of an account's. */
    public Message.Response sendShred(AccountName account) throws IOException {
        return link.send(new Message.TargetKeys(currentKeys().orElse(""), Optional.of(account)));
    }

    @Override
    public Set<String> localFingerprints() {
        return Set.copyOf(localTargets.fingerprints().values());
    }

    @Override
    public Optional<Map<String, String>> commonFingerprints() {
        return Optional.ofNullable(peerTargets).map(there -> {
            Map<String, String> both = new HashMap<>(localTargets.fingerprints());
            both.entrySet().retainAll(there.entrySet());
            return both;
        });
    }
}
