package io.spillway.notifications.alert;

import java.io.IOException;
import java.util.Base64;
import java.util.List;
import java.util.Optional;

import io.spillway.cluster.account.MasterKey;
import io.spillway.cluster.api.account.Secret;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.registry.KeptTexts;
import io.spillway.cluster.directory.SealedSecret;
/** Alert channels in the directory, sealed with the master key. Reads are local, so they need no quorum. */
public final class ChannelStore {
    private static final String PREFIX = "alert-channel/";
    private static final int MAX_CHANNELS = 20;

    private final KeptTexts texts;
    private final MasterKey master;

    public ChannelStore(KeptTexts texts, MasterKey master) {
        this.texts = texts;
        this.master = master;
    }

    List<String> names() {
        return texts.all(PREFIX).keySet().stream().map(key -> key.substring(PREFIX.length())).sorted().toList();
    }

    /** Also empty if the master key does not open the channel, as after a restore without it. */
    Optional<AlertChannel> find(String name) {
        try {
            return texts.find(PREFIX + name).map(text -> new SealedSecret(Base64.getDecoder().decode(text)))
                    .map(sealed -> AlertJson.read(master.open(sealed, PREFIX + name).reveal(), AlertChannel.class));
        } catch (IllegalStateException _) {
            return Optional.empty();
        }
    }

    synchronized void put(AlertChannel channel) throws ObjectStoreException {
        if (names().size() >= MAX_CHANNELS && !names().contains(channel.name())) {
            throw new IllegalArgumentException("the limit is " + MAX_CHANNELS + " alert channels; remove one first");
        }
        String key = PREFIX + channel.name();
        texts.keep(key,
                Base64.getEncoder().encodeToString(master.seal(new Secret(AlertJson.write(channel)), key).bytes()));
    }

    synchronized void remove(String name) throws ObjectStoreException {
        texts.forget(PREFIX + name);
    }

    /** Seals all channels with the current master key. */
    public synchronized void sealAgain() throws IOException {
        try {
            for (AlertChannel channel : names().stream().flatMap(name -> find(name).stream()).toList()) {
                put(channel);
            }
        } catch (ObjectStoreException e) {
            throw new IOException("the alert channels cannot be re-encrypted: " + e.getMessage(), e);
        }
    }
}
