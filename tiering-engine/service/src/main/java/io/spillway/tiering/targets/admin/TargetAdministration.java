package io.spillway.tiering.targets.admin;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;

import io.spillway.cloud.api.CloudException;
import io.spillway.cloud.api.CloudStore.TargetFinding;
import io.spillway.cloud.api.TargetCapabilities.Versions;
import io.spillway.cloud.api.owner.Owner;
import io.spillway.cloud.api.owner.TargetOwnership;
import io.spillway.cloud.api.probe.ProbeReport;
import io.spillway.cloud.api.probe.ProbeStep;
import io.spillway.cloud.api.probe.TargetProbe;
import io.spillway.cloud.api.provider.TargetOptions;
import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.name.ClusterId;
import io.spillway.cluster.api.name.FileSystemId;
import io.spillway.cluster.api.name.NamespaceName;
import io.spillway.cluster.api.object.ObjectStat;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.registry.TargetRecords;
import io.spillway.cluster.api.registry.TargetRecords.TargetRecord;
import io.spillway.cluster.api.transition.TransitionState.RemoteObject;
import io.spillway.keys.AccountKeys;
import io.spillway.keys.RecoveryKey;
import io.spillway.keys.RecoveryKeyStore.SavedCopy;
import io.spillway.line.Line;
import io.spillway.policy.language.Suggestion;
import io.spillway.tier.encryption.KeyCustody;
import io.spillway.tier.targets.Target;
import io.spillway.tier.targets.Target.Layout;
import io.spillway.tier.targets.Target.PackSize;
import io.spillway.tier.targets.Targets;
import io.spillway.tier.targets.Targets.Evacuation;
import io.spillway.tier.timeline.Timelines;
import io.spillway.tiering.TierException;
import io.spillway.tiering.keys.TargetKeys;
import io.spillway.tiering.keys.TargetKeys.Encryption;
import io.spillway.tiering.keys.TargetKeys.Location;
import io.spillway.tiering.targets.EvacuationSetting;
import io.spillway.tiering.targets.OpenTargets;
import io.spillway.tiering.targets.TargetBudget;
import io.spillway.tiering.targets.TargetProviders;
import io.spillway.tiering.targets.TargetRateLimit;
import io.spillway.tiering.targets.TargetRequest;

/**
 * Adds, changes, describes and removes targets. The stored records and the owner marker resolve concurrent additions.
 */
public final class TargetAdministration {
    /** The owner lookup starts with the probe, so it finishes soon after it or not at all. */
    private static final Duration OWNER_LOOKUP_TIMEOUT = Duration.ofSeconds(5);

    private final TargetRecords records;
    private final TargetProviders providers;
    private final OpenTargets open;
    private final TargetReferences use;
    private final TargetRecognizer places;
    private final ClusterId cluster;
    private final AccountKeys keys;
    private final TargetRegistrar registrar;

    public TargetAdministration(TargetRecords records, TargetProviders providers, OpenTargets open,
            TargetReferences use, ClusterId cluster, AccountKeys keys, Supplier<List<AccountName>> accounts) {
        this.records = records;
        this.providers = providers;
        this.open = open;
        this.use = use;
        this.places = new TargetRecognizer(records, open, use, cluster);
        this.cluster = cluster;
        this.keys = keys;
        this.registrar = new TargetRegistrar(records, providers, open, use, places, cluster, keys, accounts,
                this::describe);
    }

    /**
     * A target's description for display.
     *
     * @param owner its last known owner
     * @param rateLimit its rate limits, if any
     * @param budget the usage of its daily and monthly budgets
     * @param rest why new moves are paused, if they are
     * @param use its usage since startup, if any
     * @param details how it is reached and verified, and warnings
     */
    public record TargetDescription(TargetRecord record, String shownClass, String where, String owner,
            Optional<String> rateLimit,
            List<TargetBudget.BudgetStatus> budget, Optional<Targets.MovePause> rest, Optional<OpenTargets.Use> use,
            List<String> details) {
        /** Returns whether new objects are encrypted. */
        public Encryption encryption() {
            return TargetRequest.encryption(record.settings());
        }

        public Location location() {
            return TargetRequest.location(record);
        }

        /** Returns the compression of new objects, {@code on} or {@code off}. */
        public String compression() {
            return record.settings().getOrDefault(TargetRequest.COMPRESSION, "on");
        }

        /** Returns the layout of new objects, as a value of {@code --layout}. */
        public String layout() {
            return TargetRequest.text(TargetRequest.layout(record.settings()));
        }

        /** Returns the limits of new packs. */
        public PackSize packs() {
            return TargetRequest.packSize(record.settings());
        }

        /** Whether it is another site's, and is only read from here. */
        public boolean readOnly() {
            return TargetRequest.isReadOnly(record.settings());
        }

        /** Returns the accounts whose lifecycle rules may use the target; {@code *} means all. */
        public List<String> accounts() {
            return List.copyOf(TargetRequest.accounts(record.settings()));
        }

        /** Describes the target's evacuation, if there is one. */
        public Optional<String> evacuationText() {
            return EvacuationSetting.of(record.settings()).map(evacuation -> "being emptied into " + evacuation.to()
                    + (evacuation.paused() ? ", paused" : ""));
        }
    }

    /**
     * A target that was added.
     *
     * @param recoveryKey to be shown to a person; only the first encrypted target has one
     */
    public record Added(TargetDescription target, Optional<RecoveryKey> recoveryKey) {}

    /** Returns all targets, sorted by name. */
    public List<TargetDescription> list() {
        return records.list().stream().map(this::describe).toList();
    }

    public Optional<TargetDescription> find(String name) {
        return records.find(name).map(this::describe);
    }

    /**
     * Claims a location for this cluster and records it under a name. For an existing name, updates only the given
     * settings, without a restart.
     *
     * @throws TierException if the request is invalid, or the location is another cluster's, unreachable, or configured
     *     to lose data
     */
    public synchronized Added add(TargetRequest wanted) throws TierException {
        return registrar.add(wanted);
    }

    /**
     * Changes a target's rate limits and budget.
     *
     * @param given the settings to change; {@code none} removes one
     * @throws TierException if the target does not exist or a setting is invalid
     */
    public synchronized TargetDescription setRateLimit(String name, Map<String, String> given) throws TierException {
        Target _ = target(name);
        TargetRecord record = records.find(name).orElseThrow();
        Map<String, String> settings = new HashMap<>(record.settings());
        TargetRateLimit former = TargetRateLimit.of(settings);
        settings.keySet().removeAll(former.settings().keySet());
        settings.putAll(former.withSettings(given).settings());
        return describe(put(record, settings));
    }

    /**
     * Changes which accounts' lifecycle rules may use a target. Moves in progress complete.
     *
     * @param more the accounts to allow; {@code *} means all
     * @param fewer the accounts to remove
     * @throws TierException if there is no such target or account
     */
    public synchronized TargetDescription accounts(String name, Collection<String> more, Collection<String> fewer)
            throws TierException {
        require(name);
        TargetRecord record = records.find(name).orElseThrow();
        Map<String, String> settings = new HashMap<>(record.settings());
        Set<String> named = TargetRequest.accounts(settings);
        named.addAll(more);
        named.removeAll(fewer);
        settings.put(TargetRequest.ACCOUNTS, String.join(",", named));
        settings.put(TargetRequest.ACCOUNTS, registrar.checkAccounts(name, settings, record.settings()));
        return describe(put(record, settings));
    }

    /** Declares where a target is. It does not contact the target. */
    public synchronized TargetDescription declareOffSite(String name, boolean offSite) throws TierException {
        require(name);
        TargetRecord record = records.find(name).orElseThrow();
        Map<String, String> settings = new HashMap<>(record.settings());
        settings.put(TargetRequest.OFF_SITE, offSite ? "on" : "off");
        return describe(put(record, settings), offSite
                ? List.of()
                : use.policiesProtectingTo(name).stream()
                        .map(policy -> "warning: the buckets of policy " + NamespaceName.local(policy)
                                + " do not pass as protected until its \"protect\" names an off-site target")
                        .toList());
    }

    /** Returns whether local copies stay, because a restore from the target needs a recovery key that is not confirmed. */
    public boolean awaitsRecoveryKey(TargetDescription target) {
        NamespaceName namespace = NamespaceName.of(target.record().name());
        return (target.encryption() == Encryption.ON
                || keys.sseAccounts().stream().anyMatch(account -> namespace.contains(account.value())))
                && !target.readOnly() && TargetKeys.custody(keys, target.location()) == KeyCustody.UNCONFIRMED;
    }

    /**
     * Records that a client has written the new recovery key to a file.
     *
     * @throws TierException if that is not the current key
     */
    public void recordSavedKey(RecoveryKey.RecoveryPublicKey key, FileSystemId file)
            throws TierException, IOException {
        if (!keys.recoveryKey().recordSavedCopy(key, providers.isLostWithNode(file)
                ? SavedCopy.WITH_NODE
                : SavedCopy.APART)) {
            throw new TierException("the saved key is not the newest recovery key; run: spillway key recovery rotate");
        }
    }

    TargetRecord put(TargetRecord record, Map<String, String> settings) {
        TargetRecord changed = new TargetRecord(record.name(), record.kind(), record.fingerprint(),
                record.ownerEpoch(), settings, record.credentials());
        records.put(changed);
        return changed;
    }

    /** Where a target is emptied into, if it is. */
    public Optional<Evacuation> evacuation(String name) {
        return open.evacuation(name);
    }

    /**
     * Sets or cancels a target's evacuation.
     *
     * @throws TierException if the target does not exist or the destination is unusable
     */
    public synchronized void setEvacuation(String name, Optional<Evacuation> evacuation) throws TierException {
        require(name);
        if (evacuation.isPresent()) {
            String to = evacuation.get().to();
            requireCanEvacuate(name, to);
            try {
                target(to).ownership().verify();
            } catch (CloudException e) {
                throw new TierException("target " + to + " cannot be used now: " + e.getMessage(), e);
            }
        }
        TargetRecord record = records.find(name).orElseThrow();
        Map<String, String> settings = new HashMap<>(record.settings());
        EvacuationSetting.put(settings, evacuation);
        put(record, settings);
    }

    /** The targets that have an order to be evacuated. */
    List<String> evacuatingTargets() {
        return records.list().stream().filter(record -> EvacuationSetting.of(record.settings()).isPresent())
                .map(TargetRecord::name).toList();
    }

    /**
     * Validates an evacuation without contacting either target.
     *
     * @throws TierException if it is not allowed
     */
    synchronized void requireCanEvacuate(String name, String to) throws TierException {
        require(to);
        if (to.equals(name)) {
            throw new TierException("target " + name + " cannot be emptied into itself; name another one");
        }
        if (open.evacuation(to).isPresent()) {
            throw new TierException("target " + to + " is being emptied itself; name another one");
        }
        requireNotEvacuationDestination(name);
    }

    private void requireNotEvacuationDestination(String name) throws TierException {
        for (TargetRecord record : records.list()) {
            if (EvacuationSetting.of(record.settings()).filter(into -> into.to().equals(name)).isPresent()) {
                throw new TierException("target " + record.name() + " is being emptied into " + name
                        + "; when that is done, end it with: spillway job cancel evacuation:" + record.name());
            }
        }
    }

    /**
     * Takes a known target over, and fences its current owner.
     *
     * @throws TierException if the target does not exist or cannot be claimed
     */
    public synchronized TargetDescription takeOver(String name) throws TierException {
        require(name);
        TargetRecord record = records.find(name).orElseThrow();
        try {
            // Shreds are completed first, so that no destroyed key is written back.
            open.keys(name).orElseThrow().completeShreds();
            TargetOwnership ownership = TargetOwnership.of(open.unfenced(name));
            Owner owner = ownership.takeOver(cluster.value());
            while (owner.epoch() <= record.ownerEpoch()) {
                // The marker was deleted, so the epochs restarted from 1.
                owner = ownership.takeOver(cluster.value());
            }
            List<String> warnings = new ArrayList<>();
            open.preserveForeignBackups(name, owner)
                    .ifPresent(branch -> warnings.add(TargetForks.warning(name, branch)));
            Map<String, String> settings = new HashMap<>(record.settings());
            settings.remove(TargetOptions.READ_ONLY);
            settings.remove(TargetRequest.DETACHED);
            TargetRecord ours = new TargetRecord(name, record.kind(), record.fingerprint(), owner.epoch(), settings,
                    record.credentials());
            records.put(ours);
            ownership.confirm(owner);
            open.recordOwner(name, owner);
            warnings.addAll(new FormerOwners(target(name), cluster, use.candidates(), use.stream())
                    .warnings(open.keys(name).orElseThrow()));
            return describe(ours, warnings);
        } catch (CloudException | IOException | IllegalStateException e) {
            throw new TierException("target " + name + " was not taken over: " + e.getMessage(), e);
        }
    }

    /**
     * Removes a target that nothing needs, and the copies of encryption keys in it.
     *
     * @throws TierException if there is no such target, or something needs it; the message says what, and what to do
     */
    public synchronized void remove(String name) throws TierException, ObjectStoreException {
        require(name);
        String place = records.find(name).orElseThrow().fingerprint();
        // The keys there are another site's, or still needed under the place's other name.
        boolean shared = open.findReadOnly(name).isPresent()
                || records.list().stream().filter(other -> other.fingerprint().equals(place)).count() > 1;
        Optional<TargetKeys> copies = open.keys(name).filter(_ -> !shared && keys.hasCopiesInTargets());
        Target target = target(name);
        TargetRecord record = remove(name, use::of, () -> {});
        try {
            if (copies.isPresent()) {
                removeKeys(copies.get(), target, record);
            }
        } catch (CloudException | IOException | TierException | ObjectStoreException e) {
            records.put(record);
            throw new TierException("target " + name + " stays, because the copies of encryption keys cannot be removed"
                    + " from it: " + e.getMessage() + ". Try again, or add --lost to leave them there", e);
        }
    }

    private void removeKeys(TargetKeys copies, Target target, TargetRecord record)
            throws CloudException, IOException, TierException, ObjectStoreException {
        Optional<TargetKeys> twin = places.findAlias(record.name(), record.settings(), target.store())
                .flatMap(open::keys);
        if (twin.isPresent()) {
            // A key file names its target, and may carry the name that is being removed.
            twin.get().syncAllKeys();
            return;
        }
        List<String> needed = new FormerOwners(target, cluster, use.candidates(), use.stream()).unknownBuckets();
        if (!needed.isEmpty()) {
            throw new TierException(needed.getFirst());
        }
        copies.deleteKnownKeys();
    }

    long arriving(String name) throws ObjectStoreException {
        return use.countArriving(name);
    }

    boolean hasShredded() {
        return !keys.destroyedIds().isEmpty();
    }

    /** Whether nobody can read a remote object any more. */
    boolean isShredded(RemoteObject object) {
        return keys.isShredded(object.key());
    }

    /** Returns the garbage that awaits deletion in a target. */
    public TargetReferences.PendingGarbage pendingGarbage(String name) throws TierException, ObjectStoreException {
        require(name);
        return use.pendingGarbage(name);
    }

    /**
     * Removes a permanently lost target that nothing references any more. Its uncollected garbage stays there.
     *
     * @throws TierException as for {@link #remove(String)}
     */
    public synchronized void removeLost(String name) throws TierException, ObjectStoreException {
        TargetRecord _ = remove(name, use::liveReferences, () -> use.abandonGarbage(name, open));
    }

    private interface ReferenceFinder {
        List<String> of(String target) throws ObjectStoreException;
    }

    private interface Cleanup {
        void run() throws ObjectStoreException;
    }

    private TargetRecord remove(String name, ReferenceFinder uses, Cleanup cleanup) throws TierException,
            ObjectStoreException {
        require(name);
        requireNotEvacuationDestination(name);
        requireUnreferenced(name, uses);
        // Do this while the record exists, so that an interrupted removal can be repeated.
        cleanup.run();
        TargetRecord record = records.find(name).orElseThrow();
        records.remove(name);
        try {
            // A run may have planned a move there meanwhile; from now on none can.
            requireUnreferenced(name, uses);
            cleanup.run();
            return record;
        } catch (TierException | ObjectStoreException | RuntimeException e) {
            records.put(record);
            throw e;
        }
    }

    private static void requireUnreferenced(String name, ReferenceFinder uses) throws TierException,
            ObjectStoreException {
        List<String> found = uses.of(name);
        if (!found.isEmpty()) {
            throw new TierException("target " + name + " is still needed: " + String.join("; ", found));
        }
    }

    /**
     * Probes a target and looks up its owner. The lookup has its own thread, so that a hung target cannot block the
     * report.
     *
     * @param listener is notified as each step ends
     * @throws TierException if there is no such target
     */
    ProbeReport probe(String name, TargetProbe.Depth depth, Consumer<ProbeStep> listener)
            throws TierException, InterruptedException {
        Target target = target(name);
        Thread owner = Thread.ofPlatform().daemon().name("target-owner").start(() -> {
            try {
                target.ownership().verify();
            } catch (CloudException _) {
                // The probe's report or the displayed owner shows the problem.
            }
        });
        // The probe bypasses the rate limit, because throttling would look like a hang.
        TargetProbe probe = new TargetProbe(open.forProbe(name).orElseGet(target::store));
        ProbeReport report = open.findReadOnly(name).isPresent()
                ? probe.runReadOnly(listener)
                : probe.run(depth,
                        listener);
        boolean _ = owner.join(OWNER_LOOKUP_TIMEOUT);
        return target.layout() == Layout.NATIVE
                && report.capabilities().filter(can -> can.versions() == Versions.NONE).isPresent()
                        ? report.withFinding(new TargetFinding(TargetFinding.Severity.DANGER,
                                "objects are stored there under their own names, and a new one would replace"
                                        + " a former one, which backups still need",
                                TargetRegistrar.VERSIONING_REMEDY))
                        : report;
    }

    /** The probe that measures a target's line, without its rate limit. */
    TargetProbe lineProbe(String name) throws TierException {
        Target target = target(name);
        if (open.findReadOnly(name).isPresent()) {
            throw new TierException("measuring the line writes test objects, and this site only reads target " + name
                    + "; leave out --line");
        }
        return new TargetProbe(open.forProbe(name).orElseGet(target::store));
    }

    /** Whether the target's objects may need a restore before they are read. */
    boolean isArchive(String name) {
        return records.find(name).map(OpenTargets::shownClass).filter(ObjectStat::isArchive).isPresent();
    }

    /** Whether new objects in the target are encrypted. */
    public boolean encrypts(String name) {
        return records.find(name).filter(record -> TargetRequest.encryption(record.settings()) == Encryption.ON)
                .isPresent();
    }

    void require(String name) throws TierException {
        Target _ = target(name);
    }

    private Target target(String name) throws TierException {
        List<String> members = TargetRecords.members(name);
        if (members.size() > 1) {
            throw new TierException(name + " is a pair of targets, which has no settings of its own; name "
                    + String.join(" or ", members));
        }
        return open.find(name).or(() -> open.findReadOnly(name))
                .orElseThrow(() -> new TierException("there is no target \"" + NamespaceName.local(name) + "\": "
                        + Suggestion.remedyFor(NamespaceName.local(name),
                                records.list().stream().map(TargetRecord::name)
                                        .filter(NamespaceName.of(name)::contains).map(NamespaceName::local).toList())));
    }

    private TargetDescription describe(TargetRecord record) {
        return describe(record, List.of());
    }

    TargetDescription describe(TargetRecord record, List<String> warnings) {
        return new TargetDescription(record, OpenTargets.shownClass(record),
                providers.of(record).where(record.settings()),
                open.describeOwner(record), TargetRateLimit.of(record.settings()).text(), open.budget(record),
                open.movePause(record.name()),
                open.use(record.name()), Stream.concat(providers.details(record).stream(), warnings.stream()).toList());
    }

    public Optional<OpenTargets.Use> clusterUsage(String name) {
        return open.clusterUsage(name);
    }

    public Timelines timelines() {
        return open.timelines();
    }

    public Map<String, Line> lines() {
        return open.lines();
    }
}
