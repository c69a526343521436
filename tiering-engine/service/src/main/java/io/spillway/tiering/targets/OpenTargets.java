package io.spillway.tiering.targets;

import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.spillway.cloud.api.CloudException;
import io.spillway.cloud.api.CloudReader;
import io.spillway.cloud.api.CloudRef;
import io.spillway.cloud.api.CloudStore;
import io.spillway.cloud.api.Listing;
import io.spillway.cloud.api.MeteredCloudStore;
import io.spillway.cloud.api.MeteredCloudStore.CloudUsage;
import io.spillway.cloud.api.PacedCloudStore;
import io.spillway.cloud.api.StoredObject;
import io.spillway.cloud.api.TargetIdentity;
import io.spillway.cloud.api.owner.Owner;
import io.spillway.cloud.api.owner.TargetOwnership;
import io.spillway.cloud.api.pair.PairedCloudStore;
import io.spillway.cloud.api.pair.PairedReader;
import io.spillway.cloud.api.provider.TargetOptions;
import io.spillway.cluster.api.alarm.AlarmBook;
import io.spillway.cluster.api.alarm.AlarmKind;
import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.name.ClusterId;
import io.spillway.cluster.api.name.NamespaceName;
import io.spillway.cluster.api.object.ObjectStat;
import io.spillway.cluster.api.registry.TargetRecords;
import io.spillway.cluster.api.registry.TargetRecords.TargetRecord;
import io.spillway.cluster.api.schedule.Peers;
import io.spillway.cluster.datadirectory.SecretFiles;
import io.spillway.keys.AccountKeys;
import io.spillway.line.Line;
import io.spillway.policy.Budget;
import io.spillway.policy.forecast.Traffic;
import io.spillway.tier.read.ReadableTargets.ReadableTarget;
import io.spillway.tier.targets.BilledCalls;
import io.spillway.tier.targets.Compression;
import io.spillway.tier.targets.OwnershipCheck;
import io.spillway.tier.targets.Target;
import io.spillway.tier.targets.Targets;
import io.spillway.tier.timeline.BackupBranches;
import io.spillway.tier.timeline.FencedCloudStore;
import io.spillway.tier.timeline.Timeline;
import io.spillway.tier.timeline.Timelines;
import io.spillway.tiering.keys.TargetKeys;
import io.spillway.tiering.keys.TargetKeys.Encryption;

/**
 * Opens targets on first use and caches them. A target whose record changes is reopened; the old store stays open until
 * shutdown, for calls in progress.
 */
public final class OpenTargets implements Targets, AutoCloseable {
    private final TargetRecords records;
    private final TargetProviders providers;
    private final ClusterId cluster;
    private final AccountKeys keys;
    private final TargetBudget budget;
    private final ClusterRateLimiter clusterLimiter;
    private final Timelines timelines;
    private final Peers.Service<TargetUse> others;
    private final InstantSource clock;
    private final Function<NamespaceName, Optional<UUID>> otherSite;
    /** Holds one entry per target. */
    private final Map<String, OpenTarget> open = new HashMap<>();
    /** Holds one entry per pair that a rule or pointer names. */
    private final Map<String, Pair> pairs = new HashMap<>();
    /** The last owner seen for each target. */
    private final Map<String, Owner> owners = new ConcurrentHashMap<>();
    /** The newest limit of each target, so that a change reaches the transfers that are running. */
    private final Map<String, TargetRateLimit> limits = new ConcurrentHashMap<>();
    /** Replaced stores, bounded by the operator's changes to targets since startup. */
    private final List<CloudStore> retired = new ArrayList<>();

    /**
     * An open target.
     *
     * @param store the unthrottled store, for clients
     * @param throttled the rate-limited store, for background work
     * @param fenced the rate-limited store, writable only by the timeline's holder
     */
    private record OpenTarget(TargetRecord record, MeteredCloudStore store, PacedCloudStore throttled, TargetKeys keys,
            TargetRateLimit rateLimit, Compression compression, CloudStore fenced, Ownership ownership) {}

    /** The owner marker distinguishes this cluster from others, and the timeline distinguishes it from its clones. */
    private final class Ownership implements OwnershipCheck {
        private final TargetRecord record;
        private final CloudStore store;
        private final Timeline timeline;

        Ownership(TargetRecord record, CloudStore store) {
            this.record = record;
            this.store = store;
            this.timeline = timelines.open(record, store);
        }

        @Override
        public void verify() throws CloudException {
            confirm(record, store, timeline);
            if (TargetRequest.isReadOnly(record.settings())) {
                // The marker names a detached copy and a read-only view as much as their original.
                throw new CloudException.Refused("using target " + record.name(), "this appliance only reads it");
            }
            timeline.confirm();
        }

        @Override
        public long lastAbandonedTerm() throws CloudException {
            return timeline.lastAbandonedTerm();
        }

        @Override
        public void checkForSecondWriter(Duration interval) throws CloudException {
            timeline.checkForSecondWriter(interval);
        }

        @Override
        public boolean holdsDeletions() {
            return timeline.deletionHold().isPresent();
        }
    }

    /** An open pair, which tracks its faster member. Each member keeps its own rate limit, budget and counters. */
    private record Pair(OpenTarget first, OpenTarget second, PairedCloudStore store, PairedCloudStore throttled) {
        Pair(OpenTarget first, OpenTarget second) {
            this(first, second, new PairedCloudStore(first.store(), second.store()),
                    new PairedCloudStore(first.fenced(), second.fenced()));
        }
    }

    /** @param otherSite the cluster of the other site of a pair, if there is one */
    public OpenTargets(Timelines.Host host, TargetRecords records, TargetProviders providers, AccountKeys keys,
            TargetBudget budget, Function<NamespaceName, Optional<UUID>> otherSite) {
        this.otherSite = otherSite;
        this.budget = budget;
        this.records = records;
        this.providers = providers;
        this.cluster = host.cluster();
        this.keys = keys;
        this.clock = host.clock();
        this.clusterLimiter = new ClusterRateLimiter(host.peers());
        this.others = host.peers().register(TargetUse.class, this::use);
        this.timelines = new Timelines(host,
                () -> records.list().stream().filter(record -> !TargetRequest.isReadOnly(record.settings())).toList(),
                this::timeline);
    }

    /** Hides read-only targets, because the engine must not change another site's target. */
    @Override
    public Optional<Target> find(String name) {
        return isPair(name)
                ? pair(name).filter(both -> !isReadOnly(both.first()) && !isReadOnly(both.second()))
                        .map(both -> Target.pair(target(both.first()), target(both.second()), both.throttled()))
                : openIfExists(name).filter(target -> !isReadOnly(target)).map(this::target);
    }

    private static boolean isReadOnly(OpenTarget target) {
        return TargetRequest.isReadOnly(target.record().settings());
    }

    @Override
    public Optional<Target> findReadOnly(String name) {
        return isPair(name) ? Optional.empty() : openIfExists(name).filter(OpenTargets::isReadOnly).map(this::target);
    }

    private Target target(OpenTarget target) {
        Map<String, String> settings = target.record().settings();
        return new Target(target.record().name(), shownClass(target.record()), target.fenced(),
                target.ownership(), target.keys(), target.compression())
                .withLayout(TargetRequest.layout(settings), Optional.of(TargetRequest.packSize(settings)));
    }

    /** Returns a single target's store without its rate limit. */
    public Optional<CloudStore> forProbe(String name) {
        return openIfExists(name).map(target -> target.store().forProbe());
    }

    public Timelines timelines() {
        return timelines;
    }

    public Optional<Timeline> timeline(String name) {
        return openIfExists(name).map(target -> target.ownership().timeline);
    }

    /** Returns the store of a single target without its fence, for an operator who resolves a divergence. */
    public CloudStore unfenced(String name) {
        return openIfExists(name).orElseThrow().throttled();
    }

    public BackupBranches branches(String name) {
        return new BackupBranches(unfenced(name), cluster);
    }

    /** Preserves the backups that another copy has written before a takeover, and returns their branch's name. */
    public Optional<String> preserveForeignBackups(String name, Owner newOwner) throws CloudException {
        return timeline(name).orElseThrow().hasForeignHeads()
                ? branches(name).abandonCurrent(newOwner, clock.instant())
                : Optional.empty();
    }

    /** The lines of the targets that this node has opened, by name. */
    public Map<String, Line> lines() {
        Map<String, Line> lines = new TreeMap<>();
        synchronized (open) {
            open.forEach((name, target) -> target.store().line().ifPresent(line -> lines.put(name, line)));
        }
        lines.keySet().removeIf(name -> records.find(name).isEmpty());
        return lines;
    }

    private static boolean isPair(String name) {
        return TargetRecords.members(name).size() == 2;
    }

    /** Returns the pair; empty if either member does not exist. */
    @SuppressWarnings("ReferenceEquality") // identity shows whether a member was reopened
    private Optional<Pair> pair(String name) {
        Optional<OpenTarget> first = openIfExists(TargetRecords.members(name).getFirst());
        Optional<OpenTarget> second = openIfExists(TargetRecords.members(name).getLast());
        if (first.isEmpty() || second.isEmpty()) {
            return Optional.empty();
        }
        synchronized (open) {
            return Optional.of(pairs.compute(name, (_, known) -> known != null && known.first() == first.get()
                    && known.second() == second.get() ? known : new Pair(first.get(), second.get())));
        }
    }

    @Override
    public List<String> names() {
        return records.list().stream().filter(record -> !TargetRequest.isReadOnly(record.settings()))
                .map(TargetRecord::name).toList();
    }

    @Override
    public Optional<MovePause> movePause(String name) {
        return TargetRecords.members(name).stream().flatMap(member -> budgetPause(member).stream())
                .max(Comparator.comparing(MovePause::until));
    }

    @Override
    public boolean isNearBudget(String name) {
        return TargetRecords.members(name).stream().anyMatch(
                member -> openIfExists(member).filter(target -> budget.isNearlyUsedUp(member, target.rateLimit()))
                        .isPresent());
    }

    private Optional<MovePause> budgetPause(String name) {
        return openIfExists(name).flatMap(target -> budget.usedUpUntil(name, target.rateLimit()))
                .map(until -> new MovePause("the budget of target " + name + " is used up", until));
    }

    /** A target's budgets of bytes, with their use. */
    public Map<Budget.Limit, Double> spent(String name) {
        return records.find(name).map(target -> budget.spentBytes(name, TargetRateLimit.of(target.settings())))
                .orElse(Map.of());
    }

    /** Returns this node's billable traffic to each target since it started. */
    public Map<String, Traffic> billedTraffic() {
        synchronized (open) {
            return open.entrySet().stream()
                    .collect(Collectors.toMap(Map.Entry::getKey, target -> BilledCalls.of(target.getValue().store())));
        }
    }

    /** Returns the usage of a target's daily and monthly budgets. */
    public List<TargetBudget.BudgetStatus> budget(TargetRecord target) {
        return budget.status(target.name(), TargetRateLimit.of(target.settings()));
    }

    @Override
    public Optional<Evacuation> evacuation(String name) {
        return TargetRecords.members(name).stream().flatMap(member -> records.find(member).stream())
                .flatMap(record -> EvacuationSetting.of(record.settings()).stream()).findFirst();
    }

    private void confirm(TargetRecord record, CloudStore store, Timeline timeline) throws CloudException {
        TargetOwnership ownership = TargetOwnership.of(store);
        Owner expected = new Owner(cluster.value(), record.ownerEpoch());
        try {
            ownership.confirm(expected);
            owners.put(record.name(), expected);
        } catch (CloudException.Refused e) {
            Optional<Owner> other = ownership.owner();
            other.ifPresent(owner -> owners.put(record.name(), owner));
            if (other.filter(owner -> owner.cluster().equals(expected.cluster()) && owner.epoch() > expected.epoch())
                    .isPresent()) {
                timeline.noteTakeover();
            }
            if (other.filter(owner -> otherSite.apply(NamespaceName.of(record.name())).filter(owner.cluster()::equals)
                    .isPresent()).isPresent()) {
                leaveToOtherSite(record);
                // This needs no alarm, because later calls only read the target.
                throw new CloudException.Unavailable("target " + record.name()
                        + " was taken over by the other site, and is only read from here now", Duration.ofSeconds(1),
                        e);
            }
            throw e;
        }
    }

    /** Marks a target read-only after the other site has become primary and taken it over. */
    private void leaveToOtherSite(TargetRecord record) {
        // Storing an unchanged record could overwrite that of a concurrent takeover.
        if (!TargetRequest.isReadOnly(record.settings())
                && records.find(record.name()).filter(record::equals).isPresent()) {
            Map<String, String> settings = new HashMap<>(record.settings());
            settings.put(TargetOptions.READ_ONLY, "on");
            records.put(new TargetRecord(record.name(), record.kind(), record.fingerprint(), record.ownerEpoch(),
                    settings, record.credentials()));
        }
    }

    @Override
    public boolean isAtSite(String name) {
        return TargetRequest.isAtSite(records, name);
    }

    @Override
    public boolean encryptsBackupsOf(AccountName account) {
        return records.list().stream()
                .filter(record -> TargetRequest.encryption(record.settings()) == Encryption.ON
                        && !TargetRequest.isReadOnly(record.settings()))
                .map(record -> NamespaceName.of(record.name()))
                .anyMatch(owner -> owner.isDefault() || owner.contains(account));
    }

    /** Whether the bytes of any target are encrypted from now on. */
    public boolean anyEncrypted() {
        return records.list().stream()
                .anyMatch(record -> TargetRequest.encryption(record.settings()) == Encryption.ON);
    }

    /** Returns a target's encryption keys. */
    public Optional<TargetKeys> keys(String name) {
        return openIfExists(name).map(OpenTarget::keys);
    }

    public void recordOwner(String name, Owner owner) {
        owners.put(name, owner);
    }

    /** Describes the target's last known owner. */
    public String describeOwner(TargetRecord target) {
        Owner seen = owners.get(target.name());
        if (seen == null) {
            return "not asked yet";
        }
        if (!seen.cluster().equals(cluster.value())) {
            return otherSite.apply(NamespaceName.of(target.name())).filter(seen.cluster()::equals).isPresent()
                    ? "the other site"
                    : "cluster " + seen.cluster();
        }
        return seen.epoch() == target.ownerEpoch() && !TargetRequest.isReadOnly(target.settings())
                && !timelines.diverged().contains(target.name()) ? "this node" : "another node";
    }

    /** Returns a target for client reads. One member of a pair is enough. */
    public Optional<ReadableTarget> readable(String name) {
        return readable(name, OpenTarget::store, Pair::store);
    }

    /** Returns a target for background reads, which obey its rate limit and count against its budget. */
    public Optional<ReadableTarget> readableThrottled(String name) {
        return readable(name, OpenTarget::throttled, Pair::throttled);
    }

    /** Works like {@link #readableThrottled}, but reads a pair's objects from one of its targets alone. */
    public Optional<ReadableTarget> readableThrough(String member, String name) {
        if (!isPair(name)) {
            return readableThrottled(name);
        }
        boolean first = TargetRecords.members(name).getFirst().equals(member);
        return openIfExists(member).map(target -> new ReadableTarget(
                TargetIdentity.pair(first ? target.record().fingerprint() : "",
                        first ? "" : target.record().fingerprint()),
                new PairedReader(target.throttled(), target.throttled()), target.keys()));
    }

    private Optional<ReadableTarget> readable(String name, Function<OpenTarget, CloudStore> storeOf,
            Function<Pair, PairedCloudStore> pairStoreOf) {
        if (!isPair(name)) {
            return openIfExists(name)
                    .map(target -> new ReadableTarget(target.store().identity(), storeOf.apply(target), target.keys()));
        }
        Optional<Pair> both = pair(name);
        if (both.isPresent()) {
            return Optional.of(new ReadableTarget(both.get().store().identity(), pairStoreOf.apply(both.get()).reader(),
                    both.get().first().keys()));
        }
        String first = TargetRecords.members(name).getFirst();
        String second = TargetRecords.members(name).getLast();
        return openIfExists(first)
                .map(target -> new ReadableTarget(TargetIdentity.pair(target.record().fingerprint(), ""),
                        new PairedReader(storeOf.apply(target), new MissingMember(second)), target.keys()))
                .or(() -> openIfExists(second)
                        .map(target -> new ReadableTarget(TargetIdentity.pair("", target.record().fingerprint()),
                                new PairedReader(new MissingMember(first), storeOf.apply(target)), target.keys())));
    }

    /** Stands for a target of a pair that this node has no record of, such as after a restore from the other one. */
    private record MissingMember(String name) implements CloudReader {
        private CloudException.Refused notConfiguredError() {
            return new CloudException.Refused("reading from target " + name, "this node does not have it; add it");
        }

        @Override
        public CloudContent open(CloudRef ref, ReadRange range) throws CloudException {
            throw notConfiguredError();
        }

        @Override
        public StoredObject stat(CloudRef ref) throws CloudException {
            throw notConfiguredError();
        }

        @Override
        public Listing list(String prefix, Listing.ListCursor after, int limit) throws CloudException {
            throw notConfiguredError();
        }

        @Override
        public UploadListing uploads(String prefix, Listing.ListCursor after, int limit) throws CloudException {
            throw notConfiguredError();
        }
    }

    /**
     * A target's usage since it was opened.
     *
     * @param held how long calls were throttled
     * @param sent the object bytes moved to it
     */
    public record Use(CloudUsage calls, Duration held, Compression.Sent sent) {
        Use plus(Use other) {
            var sum = new HashMap<>(calls.calls());
            other.calls.calls().forEach((operation, more) -> sum.merge(operation, more,
                    (a, b) -> new CloudUsage.Calls(a.made() + b.made(), a.failed() + b.failed(),
                            a.bytes() + b.bytes())));
            return new Use(new CloudUsage(sum), held.plus(other.held),
                    new Compression.Sent(sent.before() + other.sent.before(), sent.after() + other.sent.after()));
        }
    }

    interface TargetUse {
        Optional<Use> use(String name);
    }

    /** Sums a target's usage over all reachable nodes. */
    public Optional<Use> clusterUsage(String name) {
        return Stream.concat(Stream.of(use(name)), others.atOthers(node -> node.use(name)).stream())
                .flatMap(Optional::stream)
                .reduce(Use::plus);
    }

    /** Returns this node's usage of a target; empty if it has not opened it. */
    public Optional<Use> use(String name) {
        synchronized (open) {
            return Optional.ofNullable(open.get(name))
                    .map(target -> new Use(target.store().usage(), target.throttled().held(),
                            target.compression().totals()));
        }
    }

    /**
     * Returns the storage class that clients see for objects stored only in the target, which defaults to the target's
     * name.
     */
    public static String shownClass(TargetRecord record) {
        String shown = record.settings().get(TargetOptions.CLASS);
        // STANDARD is reserved for objects that are stored locally.
        return shown == null || shown.equals(ObjectStat.STANDARD) ? NamespaceName.local(record.name()) : shown;
    }

    private Optional<OpenTarget> openIfExists(String name) {
        Optional<TargetRecord> record = records.find(name);
        if (record.isEmpty()) {
            return Optional.empty();
        }
        synchronized (open) {
            OpenTarget known = open.get(name);
            if (known == null || !known.record().equals(record.get())) {
                if (known != null) {
                    retired.add(known.store());
                }
                CloudStore plain = TargetProviders.open(providers.of(record.get()), record.get().settings(),
                        record.get().credentials());
                // The counters continue across reopenings.
                MeteredCloudStore store = known == null ? new MeteredCloudStore(plain) : known.store().over(plain);
                boolean compresses = !"off".equals(record.get().settings().get(TargetRequest.COMPRESSION));
                Compression compression = known != null && known.compression().isOn() == compresses
                        ? known.compression()
                        : compresses ? Compression.on() : Compression.off();
                TargetRateLimit rateLimit = TargetRateLimit.of(record.get().settings());
                limits.put(name, rateLimit);
                Supplier<PacedCloudStore.Pace> now = () -> limits.getOrDefault(name, rateLimit).at(clock.instant());
                PacedCloudStore throttled = new PacedCloudStore(store, now,
                        (bytes, calls) -> {
                            budget.recordUsage(name, rateLimit.zone(), bytes, calls);
                            clusterLimiter.await(name, now, bytes, calls);
                        });
                TargetRecord found = record.get();
                var ownership = new Ownership(found, throttled);
                var fenced = new FencedCloudStore(throttled, cluster, ownership.timeline);
                known = new OpenTarget(found, store, throttled,
                        new TargetKeys(keys, fenced, ownership, cluster, found.name(),
                                TargetRequest.encryption(found.settings()), TargetRequest.location(found)),
                        rateLimit, compression, fenced, ownership);
                open.put(name, known);
            }
            return Optional.of(known);
        }
    }

    @Override
    public void close() {
        synchronized (open) {
            open.values().forEach(target -> target.store().close());
            open.clear();
            retired.forEach(CloudStore::close);
            retired.clear();
        }
    }

    /** Raises alarms for key files that are damaged or missing. */
    public void checkKeys(AlarmBook alarms) {
        keys.damagedFiles().forEach(file -> alarms.raise(AlarmKind.ENCRYPTION_KEY.of(file.getFileName()),
                file + " is damaged, and what is encrypted with it cannot be read; put back a good copy and restart"));
        if (keys.recoveryKey().current().isEmpty() && anyEncrypted()) {
            alarms.raise(AlarmKind.RECOVERY_KEY.of(),
                    "its file is missing, so nothing moves to encrypted targets; put back the folder "
                            + SecretFiles.ACCOUNT_KEYS
                            + " of the data directory and restart. Only if it is permanently lost: spillway key"
                            + " recovery rotate");
        }
    }
}
