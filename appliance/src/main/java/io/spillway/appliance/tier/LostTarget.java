package io.spillway.appliance.tier;

import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

import io.spillway.appliance.credentials.CredentialsException;
import io.spillway.appliance.encryption.RecoveredKeys;
import io.spillway.appliance.encryption.RecoveryKey;
import io.spillway.appliance.encryption.TargetKeys.Encryption;
import io.spillway.cloud.api.CloudException;
import io.spillway.cloud.api.CloudStore;
import io.spillway.cloud.api.Listing.ListCursor;
import io.spillway.cloud.api.owner.Owner;
import io.spillway.cloud.api.owner.TargetOwnership;
import io.spillway.cluster.api.format.FormatLevel;
import io.spillway.cluster.api.name.ClusterId;
import io.spillway.cluster.api.registry.TargetRecords.TargetRecord;
import io.spillway.tier.encryption.EncryptionKeys;
import io.spillway.tier.pack.NativeName;
import io.spillway.tier.target.Compression;
import io.spillway.tier.target.Target;
import io.spillway.tier.target.Target.Layout;

/** The target of a lost node, opened by what an operator says of it, since there is no record any more. */
public final class LostTarget implements AutoCloseable {
    private final TargetRequest request;
    private final Map<String, String> settings;
    private final CloudStore store;
    private final TargetOwnership ownership;
    private EncryptionKeys keys = EncryptionKeys.NONE;

    private LostTarget(TargetRequest request, Map<String, String> settings, CloudStore store,
            TargetOwnership ownership) {
        this.request = request;
        this.settings = settings;
        this.store = store;
        this.ownership = ownership;
    }

    /**
     * Opens a place that is a target already, and changes nothing there.
     *
     * @throws TierException if it is none, or cannot be reached
     */
    public static LostTarget open(TargetRequest request, TargetConnectors connectors) throws TierException {
        TargetConnector connector = connectors.of(request.type());
        Map<String, String> settings = new HashMap<>();
        try {
            settings.putAll(connector.discoverExisting(request,
                    TargetDiscovery.withDefaultProxy(connector.settingsOfExisting(request))));
        } catch (CloudException | IllegalArgumentException e) {
            throw new TierException("target " + request.name() + ": " + e.getMessage(), e);
        }
        request.setting(TargetRequest.CLASS).ifPresent(shown -> settings.put(TargetRequest.CLASS, shown));
        settings.put(TargetRequest.COMPRESSION, request.compression());
        settings.putAll(request.packs());
        CloudStore store = connector.open(settings, request::credentials);
        try {
            return new LostTarget(request, settings, store, TargetOwnership.of(store));
        } catch (CloudException e) {
            store.close();
            throw new TierException("target " + request.name() + ": " + e.getMessage(), e);
        }
    }

    /** Whose it is. */
    public ClusterId cluster() throws TierException {
        try {
            return ownership.owner().map(owner -> new ClusterId(owner.cluster()))
                    .orElseThrow(() -> new TierException("target " + request.name()
                            + " belongs to no cluster, so no node has left backups there; see that bucket, folder and"
                            + " prefix are those of the lost node"));
        } catch (CloudException e) {
            throw new TierException("target " + request.name() + ": " + e.getMessage(), e);
        }
    }

    /**
     * Opens the keys that its backups and objects are encrypted with, if they are.
     *
     * @param recovery empty if the operator has named none
     * @throws CredentialsException if they are, and this is not the right one
     */
    public RecoveredKeys unlock(Optional<RecoveryKey> recovery, RecoveredKeys.Missing missing)
            throws CredentialsException, TierException {
        try {
            RecoveredKeys opened = RecoveredKeys.in(store, request.name(), cluster(), recovery, missing);
            Encryption encryption = request.encryption(opened.there());
            settings.put(TargetRequest.ENCRYPTION, encryption.toString());
            settings.put(TargetRequest.LAYOUT, TargetRequest.text(layout(encryption)));
            keys = opened;
            return opened;
        } catch (CloudException e) {
            throw new TierException("target " + request.name() + ": " + e.getMessage(), e);
        }
    }

    /** As the operator says, or else as the lost node had it: objects under their own names tell that. */
    private Layout layout(Encryption encryption) throws TierException, CloudException {
        return request.setting(TargetRequest.LAYOUT).isEmpty() && encryption == Encryption.OFF
                && !store.list(NativeName.FOLDER, ListCursor.START, 1).items().isEmpty()
                        ? Layout.NATIVE
                        : request.layout();
    }

    public Target target() {
        return new Target(request.name(), settings.getOrDefault(TargetRequest.CLASS, request.name()), store,
                () -> ownership.owner(), keys, Compression.off());
    }

    public TargetOwnership ownership() {
        return ownership;
    }

    /**
     * How the restored node is to know it, now that it is its own.
     *
     * @param former the lost node's settings of it. Those for costs, limits and the network stay, unless the operator has named others
     * @param level of the restored appliance
     */
    public TargetRecord record(Owner owner, Map<String, String> former, FormatLevel level) {
        return new TargetRecord(request.name(), request.type(), store.identity().fingerprint(), owner.epoch(),
                restored(request, settings, former, level), request.credentials());
    }

    static Map<String, String> restored(TargetRequest request, Map<String, String> settings, Map<String, String> former,
            FormatLevel level) {
        Map<String, String> all = new HashMap<>(settings);
        if (request.setting(TargetRequest.PROXY).isEmpty()
                && (!former.isEmpty() || !level.isAtLeast(FormatLevel.V24))) {
            // The default served only to fetch the backups.
            all.remove(TargetRequest.PROXY);
        }
        all.putAll(TargetPace.among(former));
        Stream.of(TargetRequest.CLASS, TargetRequest.COMPRESSION, TargetRequest.PACK_SIZE, TargetRequest.PACK_OBJECTS,
                TargetRequest.ACCOUNTS, TargetRequest.PROXY, TargetRequest.CA)
                .filter(key -> former.containsKey(key) && request.setting(key).isEmpty())
                .forEach(key -> all.put(key, former.get(key)));
        return all;
    }

    @Override
    public void close() throws IOException {
        store.close();
    }
}
