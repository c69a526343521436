package io.spillway.notifications.alert;

import java.util.List;
import java.util.Optional;

import io.spillway.cluster.account.SealedStateStore;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.state.StateKind;

/** Alert channels in the directory, sealed with the master key. Reads are local, so they need no quorum. */
public final class ChannelStore {
    private static final String PREFIX = StateKind.ALERT_CHANNELS.prefix();
    private static final int MAX_CHANNELS = 20;

    private final SealedStateStore stateStore;

    public ChannelStore(SealedStateStore stateStore) {
        this.stateStore = stateStore;
    }

    public List<String> names() {
        return stateStore.names(PREFIX).stream().map(key -> key.substring(PREFIX.length())).sorted().toList();
    }

    /**
     * Returns the channel, or empty if it is missing or cannot be decrypted, as after a restore without the master key.
     */
    public Optional<AlertChannel> find(String name) {
        return stateStore.find(PREFIX + name).map(text -> AlertJson.read(text, AlertChannel.class));
    }

    synchronized void put(AlertChannel channel) throws ObjectStoreException {
        if (names().size() >= MAX_CHANNELS && !names().contains(channel.name())) {
            throw new IllegalArgumentException("the limit is " + MAX_CHANNELS + " alert channels; remove one first");
        }
        stateStore.save(PREFIX + channel.name(), AlertJson.write(channel));
    }

    synchronized void remove(String name) throws ObjectStoreException {
        stateStore.delete(PREFIX + name);
    }
}
