package io.spillway.notifications.alert;

import java.util.List;
import java.util.Optional;

import io.spillway.cluster.account.SealedStateStore;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.state.RowCodec;
import io.spillway.cluster.api.state.RowLayout;
import io.spillway.cluster.api.state.StateKind;

/** Alert channels in the directory, sealed with the master key. Reads are local, so they need no quorum. */
public final class ChannelStore {
    private static final String PREFIX = StateKind.ALERT_CHANNELS.prefix();
    private static final RowCodec<AlertChannel> ROWS = RowLayout.ALERT_CHANNEL
            .of((_, text) -> AlertJson.read(text, AlertChannel.class), AlertJson::write);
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
        return ROWS.in(stateStore).find(name);
    }

    synchronized void put(AlertChannel channel) throws ObjectStoreException {
        if (names().size() >= MAX_CHANNELS && !names().contains(channel.name())) {
            throw new IllegalArgumentException("the limit is " + MAX_CHANNELS + " alert channels; remove one first");
        }
        ROWS.in(stateStore).put(channel.name(), channel);
    }

    synchronized void remove(String name) throws ObjectStoreException {
        ROWS.in(stateStore).delete(name);
    }
}
