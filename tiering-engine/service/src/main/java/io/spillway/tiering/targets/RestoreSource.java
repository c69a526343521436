package io.spillway.tiering.targets;

import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Stream;

import io.spillway.cloud.api.CloudException;
import io.spillway.cloud.api.CloudReader.ReadRange;
import io.spillway.cloud.api.CloudRemover;
import io.spillway.cloud.api.CloudStore;
import io.spillway.cloud.api.Listing;
import io.spillway.cloud.api.Listing.ListCursor;
import io.spillway.cloud.api.owner.Owner;
import io.spillway.cloud.api.owner.TargetOwnership;
import io.spillway.cloud.api.provider.InvalidTargetException;
import io.spillway.cloud.api.provider.TargetOptions;
import io.spillway.cloud.api.provider.TargetProvider;
import io.spillway.cluster.api.account.CredentialsException;
import io.spillway.cluster.api.name.ClusterId;
import io.spillway.cluster.api.registry.TargetRecords.TargetRecord;
import io.spillway.cluster.directory.SealedTarget;
import io.spillway.keys.RecoveryKey;
import io.spillway.tier.backup.BackgroundRequest;
import io.spillway.tier.backup.ClusterFolders;
import io.spillway.tier.encryption.EncryptionKeys;
import io.spillway.tier.pack.NativeName;
import io.spillway.tier.restore.ClusterBackups;
import io.spillway.tier.targets.Compression;
import io.spillway.tier.targets.Target;
import io.spillway.tier.targets.Target.Layout;
import io.spillway.tier.timeline.BackupBranches;
import io.spillway.tiering.TierException;
import io.spillway.tiering.keys.RecoveredKeys;
import io.spillway.tiering.keys.TargetKeys.Encryption;
import io.spillway.tiering.keys.WrappedKey;

/** The target that a restore reads, opened from command line options because its record was lost with the node. */
public final class RestoreSource implements AutoCloseable {
    private static final int MAX_PREFETCHED_KEYS = 32;

    private final Queue<BackgroundRequest<Object>> prefetches = new ConcurrentLinkedQueue<>();
    private final TargetRequest request;
    private final Map<String, String> settings;
    private CloudStore store;
    private final TargetOwnership ownership;
    private final TargetProviders providers;
    private Optional<ClusterId> formerOwner = Optional.empty();
    private Optional<BranchChoice> branch = Optional.empty();

    private RestoreSource(TargetProviders providers, TargetRequest request, Map<String, String> settings,
            CloudStore store,
            TargetOwnership ownership) {
        this.request = request;
        this.providers = providers;
        this.settings = settings;
        this.store = store;
        this.ownership = ownership;
    }

    /**
     * Opens an existing target without changing it.
     *
     * @throws TierException if the location is not a target or is unreachable
     */
    public static RestoreSource open(TargetRequest request, TargetProviders providers) throws TierException {
        TargetProvider provider = providers.of(request.type());
        Map<String, String> settings = new HashMap<>();
        try {
            TargetOptions options = providers.options(request);
            settings.putAll(provider.discoverExisting(options,
                    TargetDiscovery.withDefaultProxy(provider.settingsOfExisting(options))));
        } catch (InvalidTargetException e) {
            throw new TierException(e);
        } catch (CloudException | IllegalArgumentException e) {
            throw new TierException("target " + request.name() + ": " + e.getMessage(), e);
        }
        request.setting(TargetOptions.CLASS).ifPresent(shown -> settings.putIfAbsent(TargetOptions.CLASS, shown));
        settings.put(TargetRequest.COMPRESSION, request.compression());
        settings.putAll(request.packSettings());
        CloudStore store = new RememberedReads(TargetProviders.open(provider, settings, request.credentials()));
        try {
            return new RestoreSource(providers, request, settings, store, TargetOwnership.of(store));
        } catch (CloudException e) {
            store.close();
            throw new TierException("target " + request.name() + ": " + e.getMessage(), e);
        }
    }

    /**
     * Starts the requests with which a restore begins, so that their round trips overlap.
     *
     * @param allBuckets whether the backups of all buckets will be listed
     */
    public void prefetch(boolean allBuckets) throws TierException {
        ClusterId cluster = cluster();
        CloudStore whole = store;
        startPrefetch(() -> ClusterFolders.listOtherClusters(cluster, whole));
        startPrefetch(() -> new BackupBranches(whole, cluster).all());
        startPrefetch(() -> ClusterBackups.exist(whole, cluster));
        startPrefetch(
                () -> allBuckets ? ClusterBackups.list(whole, cluster) : ClusterBackups.list(whole, cluster, Set.of()));
        startPrefetch(() -> {
            whole.listAll(WrappedKey.folder(cluster), CloudRemover.MAX_DELETES).stream().limit(MAX_PREFETCHED_KEYS)
                    .filter(Listing.Stored.class::isInstance).map(Listing.Stored.class::cast)
                    .forEach(key -> startPrefetch(() -> {
                        whole.open(key.ref().ref(), ReadRange.WHOLE).close();
                        return key;
                    }));
            return cluster;
        });
    }

    /** A failure is left to the request that needs the answer. */
    private void startPrefetch(BackgroundRequest.Requests<Object> request) {
        prefetches.add(new BackgroundRequest<>(request));
    }

    /** Selects the backups of a cluster that owned the target before. */
    public void selectFormerOwner(String id) throws TierException {
        try {
            List<ClusterId> former = formerOwners();
            formerOwner = Optional
                    .of(former.stream().filter(owner -> owner.toString().equals(id)).findFirst().orElseThrow(
                            () -> new TierException("target " + request.name() + " has no backups of a former owner \""
                                    + id + "\"; "
                                    + (former.isEmpty() ? "leave out --former-owner" : "name one of " + former))));
        } catch (CloudException e) {
            throw new TierException("target " + request.name() + ": " + e.getMessage(), e);
        }
    }

    /**
     * Limits the restore to one branch of backups.
     *
     * @throws TierException if the name is wrong, or is missing although the target has several branches
     */
    public void selectBranch(Optional<String> name) throws TierException {
        branch = Optional.of(new BranchChoice(cluster(), name));
        try {
            store = inBranch(request.name(), store);
        } catch (CloudException e) {
            throw new TierException("target " + request.name() + ": " + e.getMessage(), e);
        }
    }

    CloudStore inBranch(String target, CloudStore whole) throws TierException, CloudException {
        return branch.isPresent() ? branch.get().view(target, whole) : whole;
    }

    /** Names the branches that the restore leaves out. */
    public List<String> branchNotes() {
        return branch.map(BranchChoice::notes).orElse(List.of());
    }

    /** Keeps the restored node from pruning backups that it does not know. Returns the targets that need new ones. */
    public Set<String> abandonOtherBranches(Map<String, Owner> fenced, Instant now)
            throws IOException {
        try {
            return branch.isPresent() ? branch.get().abandonOthers(fenced, now) : Set.of();
        } catch (CloudException e) {
            throw new IOException("the other branches cannot be preserved: " + e.getMessage(), e);
        }
    }

    private List<ClusterId> formerOwners() throws CloudException, TierException {
        List<ClusterId> found = new ArrayList<>();
        for (ClusterId other : ClusterFolders.listOtherClusters(cluster(), store)) {
            if (hasBackups(other)) {
                found.add(other);
            }
        }
        return found;
    }

    private boolean hasBackups(ClusterId cluster) throws CloudException {
        return ClusterBackups.exist(store, cluster);
    }

    public Optional<ClusterId> formerOwner() {
        return formerOwner;
    }

    /** The cluster that is restored. */
    public ClusterId cluster() throws TierException {
        try {
            return ownership.owner().map(owner -> formerOwner.orElse(new ClusterId(owner.cluster())))
                    .orElseThrow(() -> new TierException("target " + request.name()
                            + " belongs to no cluster, so no node has left backups there; see that bucket, folder and"
                            + " prefix are those of the lost node"));
        } catch (CloudException e) {
            throw new TierException("target " + request.name() + ": " + e.getMessage(), e);
        }
    }

    /**
     * Unwraps the target's encryption keys, if it has any.
     *
     * @param recovery the operator's recovery key, if given
     * @throws CredentialsException if a recovery key is needed but is missing or wrong
     */
    public RecoveredKeys unlock(Optional<RecoveryKey> recovery, RecoveredKeys.MissingKeyPolicy missing)
            throws CredentialsException, TierException {
        try {
            // A cluster that is lost right after a takeover has written nothing.
            ClusterId writer = hasBackups(cluster())
                    ? cluster()
                    : formerOwners().stream().findFirst().orElse(cluster());
            RecoveredKeys opened = RecoveredKeys.unwrapFrom(store, request.name(), writer, recovery, missing);
            Encryption encryption = request.encryption(opened.targetEncryption());
            settings.put(TargetRequest.ENCRYPTION, encryption.toString());
            settings.put(TargetOptions.LAYOUT, TargetRequest.text(layout(encryption)));
            return opened;
        } catch (CloudException e) {
            throw new TierException("target " + request.name() + ": " + e.getMessage(), e);
        }
    }

    /** Returns the requested layout, or else infers it from the presence of natively named objects. */
    private Layout layout(Encryption encryption) throws TierException, CloudException {
        return request.setting(TargetOptions.LAYOUT).isEmpty() && encryption == Encryption.OFF
                && !store.list(NativeName.FOLDER, ListCursor.START, 1).items().isEmpty()
                        ? Layout.NATIVE
                        : request.layout();
    }

    TargetProviders providers() {
        return providers;
    }

    /** Takes the fingerprint that the lost node knew this target by, if only its endpoint differs. */
    void pinKnownFingerprint(List<SealedTarget> known) {
        settings.remove(TargetProviders.FINGERPRINT);
        boolean anothers = known.stream().anyMatch(other -> !other.name().equals(request.name())
                && TargetProviders.haveSameBucket(other.settings(), settings)
                && Objects.equals(other.settings().get(TargetOptions.ENDPOINT), settings.get(TargetOptions.ENDPOINT)));
        known.stream()
                .filter(same -> !anothers && same.name().equals(request.name()) && same.kind().equals(request.type())
                        && TargetProviders.haveSameBucket(same.settings(), settings)
                        && !same.fingerprint().equals(store.identity().fingerprint()))
                .forEach(same -> settings.put(TargetProviders.FINGERPRINT, same.fingerprint()));
    }

    /** Returns the target without keys. */
    public Target target() {
        String pinned = settings.get(TargetProviders.FINGERPRINT);
        return new Target(request.name(), settings.getOrDefault(TargetOptions.CLASS, request.name()),
                pinned == null ? store : TargetProviders.pinned(store, pinned),
                () -> ownership.owner(), EncryptionKeys.NONE, Compression.off());
    }

    /** Returns the target with all keys that a recovery key opens there, those of former owners too. */
    public Target target(Optional<RecoveryKey> recovery) throws CredentialsException, TierException, CloudException {
        RecoveredKeys keys = unlock(recovery, RecoveredKeys.MissingKeyPolicy.ACCEPTED);
        if (recovery.isPresent()) {
            for (ClusterId other : ClusterFolders.listOtherClusters(cluster(), store)) {
                keys = keys.withKeysFrom(store, other, recovery.get());
            }
        }
        return new Target(request.name(), request.name(), store, () -> ownership.owner(), keys, Compression.off());
    }

    public TargetOwnership ownership() {
        return ownership;
    }

    /**
     * Builds the restored node's record of this target.
     *
     * @param former the lost node's settings, whose costs, limits and network options apply unless overridden
     */
    public TargetRecord record(Owner owner, Map<String, String> former) {
        return new TargetRecord(request.name(), request.type(), target().fingerprint(), owner.epoch(),
                mergeSettings(request, settings, former), request.credentials());
    }

    static Map<String, String> mergeSettings(TargetRequest request, Map<String, String> settings,
            Map<String, String> former) {
        Map<String, String> all = new HashMap<>(settings);
        if (request.setting(TargetOptions.PROXY).isEmpty() && !former.isEmpty()) {
            // The default served only to fetch the backups.
            all.remove(TargetOptions.PROXY);
        }
        all.putAll(TargetRateLimit.extractSettings(former));
        request.setting(TargetRequest.OFF_SITE).ifPresent(declared -> all.put(TargetRequest.OFF_SITE, declared));
        Stream.of(TargetOptions.CLASS, TargetRequest.COMPRESSION, TargetRequest.PACK_SIZE, TargetRequest.PACK_OBJECTS,
                TargetRequest.ACCOUNTS, TargetRequest.OFF_SITE, TargetOptions.PROXY, TargetOptions.CA)
                .filter(key -> former.containsKey(key) && request.setting(key).isEmpty())
                .forEach(key -> all.put(key, former.get(key)));
        if (request.setting(TargetOptions.CLASS).isEmpty()) {
            all.computeIfPresent(TargetOptions.STORED_CLASS, former::getOrDefault);
        }
        all.computeIfAbsent(TargetOptions.REGION, former::get);
        all.computeIfAbsent(TargetOptions.REDUNDANCY, former::get);
        return all;
    }

    @Override
    public void close() throws IOException {
        for (BackgroundRequest<Object> next = prefetches.poll(); next != null; next = prefetches.poll()) {
            next.close();
        }
        store.close();
    }
}
