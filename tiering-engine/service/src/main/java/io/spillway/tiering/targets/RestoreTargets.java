package io.spillway.tiering.targets;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

import io.spillway.cloud.api.CloudException;
import io.spillway.cloud.api.CloudStore;
import io.spillway.cloud.api.owner.Owner;
import io.spillway.cloud.api.owner.TargetOwnership;
import io.spillway.cloud.api.provider.TargetOptions;
import io.spillway.cluster.api.encryption.EncryptionKey;
import io.spillway.cluster.api.name.ClusterId;
import io.spillway.cluster.api.registry.TargetRecords;
import io.spillway.cluster.api.registry.TargetRecords.TargetRecord;
import io.spillway.cluster.directory.SealedTarget;
import io.spillway.cluster.registry.SealedTargets;
import io.spillway.keys.MasterKey;
import io.spillway.keys.RecoveryKey;
import io.spillway.tier.backup.ClusterFolders;
import io.spillway.tier.encryption.EncryptionKeys;
import io.spillway.tier.restore.Restore;
import io.spillway.tier.restore.Restore.PlainBackups;
import io.spillway.tier.restore.RestoreReport;
import io.spillway.tier.targets.Compression;
import io.spillway.tier.targets.Target;
import io.spillway.tiering.TierException;
import io.spillway.tiering.keys.RecoveredKeys;
import io.spillway.tiering.keys.TargetKeys.Encryption;

/** Opens the targets that a restored namespace lists, and pools the encryption keys of all of them. For one thread. */
public final class RestoreTargets implements EncryptionKeys, AutoCloseable {
    private final RestoreSource named;
    private final ClusterId cluster;
    private final MasterKey master;
    private final List<RecoveryKey> recovery;
    private final PlainBackups inNamed;
    private final PlainBackups inEncrypted;
    private final Map<TargetRecord, Restore.Source> opened = new HashMap<>();
    private final List<CloudStore> stores = new ArrayList<>();
    private RecoveredKeys keys;

    /**
     * Adds the keys that former owners have left in the named target to those of the lost cluster.
     *
     * @param recovery the current key first
     * @param inEncrypted what becomes of plain backups in another target that should have none
     */
    public RestoreTargets(RestoreSource named, RecoveredKeys keys, MasterKey master, List<RecoveryKey> recovery,
            PlainBackups inNamed, PlainBackups inEncrypted)
            throws TierException, CloudException {
        this.named = named;
        this.cluster = named.cluster();
        this.keys = keys;
        this.master = master;
        this.recovery = List.copyOf(recovery);
        this.inNamed = inNamed;
        this.inEncrypted = inEncrypted;
        addKeys(named.target().store());
    }

    private void addKeys(CloudStore store) throws CloudException {
        for (RecoveryKey key : recovery) {
            keys = keys.withKeysFrom(store, cluster, key);
            for (ClusterId other : ClusterFolders.listOtherClusters(cluster, store)) {
                keys = keys.withKeysFrom(store, other, key);
            }
        }
    }

    public Restore.Source named() {
        return new Restore.Source(target(named.target().name(), named.target().store(), named.ownership()),
                named.ownership(), inNamed, false);
    }

    /** Returns an opener for each known target, as {@link Restore.KnownTargets} requires. */
    public Map<String, Restore.Opener> openers(List<SealedTarget> known) {
        named.pinKnownFingerprint(known);
        Map<String, Restore.Opener> openers = new TreeMap<>();
        known.forEach(target -> openers.put(target.name(), () -> open(target)));
        openers.put(named.target().name(), this::named);
        return openers;
    }

    private Restore.Source open(SealedTarget sealed) throws CloudException, IOException {
        TargetRecord record;
        try {
            record = SealedTargets.open(sealed, master);
        } catch (IllegalStateException e) {
            throw new IOException("its credentials need the lost node's master key, --master-key FILE", e);
        }
        Restore.Source source = opened.get(record);
        if (source == null) {
            CloudStore store = connect(record);
            TargetOwnership ownership = TargetOwnership.of(store);
            addKeys(store);
            source = new Restore.Source(target(record.name(), store, ownership), ownership,
                    TargetRequest.encryption(record.settings()) == Encryption.ON ? inEncrypted : PlainBackups.TRUSTED,
                    TargetRequest.isReadOnly(record.settings()), isDetached(record));
            opened.put(record, source);
        }
        return source;
    }

    private static boolean isDetached(TargetRecord record) {
        return record.settings().containsKey(TargetRequest.DETACHED);
    }

    private CloudStore connect(TargetRecord record) throws IOException, CloudException {
        try {
            stores.add(TargetProviders.open(named.providers().of(record), record.settings(), record.credentials()));
            return isDetached(record) ? stores.getLast() : named.inBranch(record.name(), stores.getLast());
        } catch (TierException | IllegalArgumentException | IllegalStateException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    private Target target(String name, CloudStore store, TargetOwnership ownership) {
        return new Target(name, name, store, () -> ownership.owner(), this, Compression.off());
    }

    /** Records that the restored node only reads its targets. */
    public static void registerReadOnly(TargetRecords records) {
        for (TargetRecord record : records.list()) {
            Map<String, String> settings = new HashMap<>(record.settings());
            settings.put(TargetOptions.READ_ONLY, "on");
            records.put(new TargetRecord(record.name(), record.kind(), record.fingerprint(), record.ownerEpoch(),
                    settings, record.credentials()));
        }
    }

    /** Records the new claims in the restored node. */
    public void register(TargetRecords records, RestoreReport.TargetOutcomes reach) {
        if (named.formerOwner().isPresent()) {
            registerReadOnly(records);
            return;
        }
        for (TargetRecord record : records.list()) {
            Map<String, String> settings = new HashMap<>(record.settings());
            long epoch = record.ownerEpoch();
            Owner owner = reach.fenced().get(record.name());
            if (owner != null) {
                settings.remove(TargetOptions.READ_ONLY);
                epoch = Math.max(epoch, owner.epoch());
            } else if (reach.unread().containsKey(record.name())) {
                // An epoch ahead of the marker's stops this node from pruning newer backups until an operator takes the
                // target over.
                epoch++;
            }
            records.put(new TargetRecord(record.name(), record.kind(), record.fingerprint(), epoch, settings,
                    record.credentials()));
        }
    }

    /** Returns a pack check over the targets that the restore has read. */
    public PackCheck packCheck(RestoreReport.TargetOutcomes reach, Path scratch) {
        Map<String, Target> read = new HashMap<>();
        opened.forEach((record, source) -> read.put(record.name(), source.target()));
        read.put(named.target().name(), named().target());
        read.keySet().removeAll(reach.unread().keySet());
        return new PackCheck(read, scratch);
    }

    /** Returns the targets whose backups the restore has listed, with what becomes of plain ones there. */
    public Map<String, PlainBackups> listedTargets(RestoreReport.TargetOutcomes reach, Set<String> known) {
        Map<String, PlainBackups> listed = new TreeMap<>();
        opened.forEach((record, source) -> {
            if (!source.detached() && known.contains(record.name()) && !reach.unread().containsKey(record.name())) {
                listed.put(record.name(), source.plain());
            }
        });
        listed.put(named.target().name(), inNamed);
        return listed;
    }

    public RecoveredKeys keys() {
        return keys;
    }

    @Override
    public Optional<EncryptionKey> find(String id) {
        return keys.find(id);
    }

    @Override
    public boolean isDestroyed(String id) {
        return keys.destroyed().contains(id);
    }

    @Override
    public void close() {
        stores.forEach(CloudStore::close);
    }
}
