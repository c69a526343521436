package io.spillway.replication.stream;

import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

import io.spillway.cluster.api.format.FormatLevel;
import io.spillway.cluster.api.name.AccountName;
import io.spillway.replication.protocol.Link;
import io.spillway.replication.protocol.Message;
import io.spillway.replication.site.LocalTargets;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the targets that both sites read, and sends their encryption keys. The peer gets only the keys of accounts
 * whose buckets it has.
 */
final class SharedTargetSync implements ChangeSender.SharedTargets {
    private final LocalTargets own;
    private final Link link;
    /** Fingerprints of the targets that the other site reads, by name; null until it has said so. */
    private volatile @Nullable Map<String, String> readable;
    private volatile Set<AccountName> accounts = Set.of();
    private volatile Optional<String> keys = Optional.empty();
    private volatile boolean takesSseKeys;
    /** A secondary that receives this site's targets tiers to them after a promotion, under the same recovery key. */
    private volatile boolean takesTargets;

    SharedTargetSync(LocalTargets own, Link link) {
        this.own = own;
        this.link = link;
    }

    /** Records which targets the peer reads. */
    void readable(Map<String, String> there) throws IOException {
        readable = there;
        keys = currentKeys();
    }

    /** The keys that the other site needs when it has buckets of these accounts. */
    Optional<String> keysOf(Set<AccountName> owners) throws IOException {
        accounts = Set.copyOf(owners);
        keys = currentKeys();
        return keys;
    }

    private Optional<String> currentKeys() throws IOException {
        String ofTargets = takesTargets && own.hasAny() || both().filter(both -> !both.isEmpty()).isPresent()
                ? own.keys(accounts)
                : "";
        String all = ofTargets + "\n" + (takesSseKeys ? own.sseKeys(accounts) : "");
        return Optional.of(all.strip()).filter(text -> !text.isEmpty());
    }

    void levelThere(int level) {
        takesSseKeys = level >= FormatLevel.V24.number();
        takesTargets = level >= FormatLevel.V25.number();
    }

    /** Returns a hash of the current keys, to detect changes cheaply. */
    int mark() {
        return keys.map(String::hashCode).orElse(0);
    }

    @Override
    public void tellKeys() throws IOException {
        Optional<String> current = currentKeys();
        if (current.isPresent()
                && link.say(new Message.TargetKeys(current.get())) instanceof Message.Failed(String reason)) {
            throw new IOException(reason);
        }
    }

    @Override
    public Set<String> here() {
        return Set.copyOf(own.fingerprints().values());
    }

    @Override
    public Optional<Map<String, String>> both() {
        return Optional.ofNullable(readable).map(there -> {
            Map<String, String> both = new HashMap<>(own.fingerprints());
            both.entrySet().retainAll(there.entrySet());
            return both;
        });
    }
}
