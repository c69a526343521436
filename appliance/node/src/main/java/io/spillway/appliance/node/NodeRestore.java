package io.spillway.appliance.node;

import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.spillway.appliance.configuration.Configuration;
import io.spillway.appliance.configuration.NodeConfiguration;
import io.spillway.cloud.api.CloudException;
import io.spillway.cluster.account.SealedAccessKeys;
import io.spillway.cluster.api.account.CredentialsException;
import io.spillway.cluster.api.format.FormatLevel;
import io.spillway.cluster.api.name.ClusterId;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.name.NamespaceName;
import io.spillway.cluster.api.name.NodeId;
import io.spillway.cluster.api.name.VolumeId;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.registry.TargetRecords;
import io.spillway.cluster.api.registry.TargetRecords.TargetRecord;
import io.spillway.cluster.api.restore.RebuildResult;
import io.spillway.cluster.api.verdict.Depth;
import io.spillway.cluster.chunk.ChunkException;
import io.spillway.cluster.chunk.ChunkFiles;
import io.spillway.cluster.chunk.DirectoryChunkVolume;
import io.spillway.cluster.chunk.VolumeOwner.VolumeIdentity;
import io.spillway.cluster.datadirectory.DataDirectory;
import io.spillway.cluster.datadirectory.DataDirectory.DataDirectoryException;
import io.spillway.cluster.datadirectory.NodeIdentity;
import io.spillway.cluster.datadirectory.PrivateFile;
import io.spillway.cluster.directory.ContainerCommand.Graces;
import io.spillway.cluster.directory.engine.DirectoryEngine;
import io.spillway.cluster.directory.engine.member.DirectorySettings;
import io.spillway.cluster.directory.rebuild.DirectoryRebuilder;
import io.spillway.cluster.directory.rebuild.DirectoryRebuilder.Secrets;
import io.spillway.cluster.directory.rebuild.RestoreLosses;
import io.spillway.cluster.registry.SealedTargets;
import io.spillway.cluster.salvage.MovedChunks;
import io.spillway.format1.MigratingRebuild;
import io.spillway.keys.AccountKeys;
import io.spillway.keys.MasterKey;
import io.spillway.keys.MasterKeySource;
import io.spillway.keys.RecoveryKey;
import io.spillway.tier.restore.Restore;
import io.spillway.tier.restore.Restore.PlainBackups;
import io.spillway.tier.restore.RestoreException;
import io.spillway.tier.restore.RestoreReport;
import io.spillway.tiering.TierException;
import io.spillway.tiering.backup.BackupSchedule;
import io.spillway.tiering.keys.RecoveredKeys;
import io.spillway.tiering.keys.Rehearsals;
import io.spillway.tiering.status.LostObjectList;
import io.spillway.tiering.targets.PackCheck;
import io.spillway.tiering.targets.RestoreSource;
import io.spillway.tiering.targets.RestoreTargets;

/**
 * Rebuilds the data directory of a lost node. The identity is written last, so an interrupted restore cannot be
 * started, and the next restore begins from scratch.
 */
public final class NodeRestore {
    private static final String SCRATCH_FOLDER = "scratch";

    private final Configuration configuration;
    private final Restore.Progress progress;
    private final Clock clock;
    private final MasterKeySource masterKeys;
    private final SecureRandom random = new SecureRandom();
    private List<ContainerName> buckets = List.of();
    private Restore.Ending ending = Restore.Ending.WHOLE;

    public NodeRestore(Configuration configuration, MasterKeySource masterKeys, Restore.Progress progress,
            Clock clock) {
        this.progress = progress;
        this.configuration = configuration;
        this.clock = clock;
        this.masterKeys = masterKeys;
    }

    /**
     * A node that can be started.
     *
     * @param from the target that it was restored from
     * @param missingTargets that hold bytes or garbage of it, and that it has no record of
     * @param lostList the file that names every object whose bytes are gone; empty if there is none
    * @param doubtful by target, the buckets of which it lacks a pack, or its last audit could not read one
     * @param packs what the check of the packs has covered
     * @param receipt names the cluster, the target and the recovery key, for {@link Rehearsals}
    */
    public record RestoreResult(NodeIdentity identity, String from, RestoreReport report,
            List<RebuildResult.Target> missingTargets,
            Optional<Path> lostList, Map<String, List<String>> doubtful,
            PackCheck.Coverage packs, boolean paired,
            Optional<ReadOnlyView> view, String receipt) {
        public RestoreResult {
            missingTargets = List.copyOf(missingTargets);
        }
    }

    /** What a restore is for. */
    public sealed interface Purpose {
        /** The restored node takes over the target. */
        Purpose NODE = new Node();

        record Node() implements Purpose {}

        /** A dry run, which only reads the target and leaves only the list of lost objects. */
        record Rehearsal(Depth depth) implements Purpose {}

        /** The node that is made is a {@link ReadOnlyView} of the last backups up to this time. */
        record View(Instant asOf) implements Purpose {}
    }

    /**
     * The keys that the operator supplies for a restore.
     *
     * @param masterKey a copy of the file
     * @param recoveryKey without which encrypted backups and objects cannot be read
     * @param formerKeys recovery keys of the targets' former owners
     * @param missing whether the restore may go on without the recovery key
     * @param plain what becomes of plain backups in a target that should have none
     */
    public record SuppliedKeys(Optional<Path> masterKey, Optional<RecoveryKey> recoveryKey,
            List<RecoveryKey> formerKeys,
            RecoveredKeys.MissingKeyPolicy missing, PlainBackups plain) {}

    /** Names the buckets that are wanted, as {@link Restore#withBuckets} describes. */
    public NodeRestore withBuckets(List<ContainerName> names) {
        buckets = List.copyOf(names);
        return this;
    }

    /** Lets the restore end early, and leave the rest to {@link RestoreJobs}. */
    public NodeRestore withEnding(Restore.Ending wanted) {
        ending = wanted;
        return this;
    }

    /** Restores from a target. */
    public RestoreResult run(RestoreSource from, SuppliedKeys kept, Purpose purpose)
            throws DataDirectoryException, StartException, TierException, CredentialsException {
        if (purpose instanceof Purpose.View) {
            ReadOnlyView.requireIsolated(configuration);
        }
        ClusterId cluster = from.cluster();
        RecoveredKeys keys = unlockKeys(from, kept);
        Optional<Path> masterKey = kept.masterKey();
        NodeConfiguration node = configuration.node();
        List<ChunkFiles> chunks = volumesOf(cluster, node);
        List<VolumeIdentity> volumes = chunks.stream().map(ChunkFiles::identity).toList();
        try (DataDirectory directory = DataDirectory.claimForRestore(node.data())) {
            Path data = directory.path();
            NativeLibraries.useFolder(data.resolve(NodeFolders.NATIVE));
            NodeIdentity identity = directory.begin(() -> newNodeIdentity(cluster, volumes));
            Secrets secrets = masterKey.isPresent()
                    ? installMasterKey(masterKey.get(), data.resolve(NodeFolders.MASTER_KEY))
                    : new Secrets.Dropped();
            // A new key may need Vault, which must fail before the target is taken over.
            MasterKey master = MasterKey.load(data.resolve(NodeFolders.MASTER_KEY), true, masterKeys, random);
            PlainBackups plain = kept.recoveryKey().isEmpty() || keys.isKnownToBePlain()
                    ? PlainBackups.TRUSTED
                    : kept.plain();
            List<RecoveryKey> recovery = Stream
                    .concat(kept.recoveryKey().or(keys::key).map(List::of)
                            .orElseGet(() -> RecoveryKey.derivedFrom(master)).stream(), kept.formerKeys().stream())
                    .toList();
            RestoreResult restored;
            try (var _ = NativeLibraries.preload();
                    var targets = new RestoreTargets(from, keys, master, recovery, plain, kept.plain())) {
                restored = restore(data, identity, from, targets, chunks, secrets, purpose,
                        Rehearsals.computeReceipt(cluster,
                                from.target().fingerprint(),
                                kept.recoveryKey().or(keys::key).map(RecoveryKey::publicHalf)));
            }
            AccountKeys own = AccountKeys.open(data, master, random, clock);
            if (kept.recoveryKey().isPresent() && own.recoveryKey().current().isEmpty()) {
                // No target had a key for it to open, but the operator relies on it for later ones.
                own.importRecoveredKeys(kept.recoveryKey().get(), List.of(), Map.of(), Optional.of(clock.instant()));
            }
            switch (purpose) {
                case Purpose.Node _,Purpose.View _ -> {
                    // Volumes are created last, because writes to other disks would outlive a failed restore.
                    NodeFolders.makeVolumes(identity, node.volumes());
                    AdoptedVolumes.add(data, identity.node(), volumes);
                    directory.complete();
                }
                case Purpose.Rehearsal _ -> directory.leaveOnly(LostObjectList.NAME);
            }
            return restored;
        } catch (CloudException | RestoreException e) {
            throw new StartException(String.valueOf(e.getMessage()), e);
        } catch (IOException e) {
            throw new StartException("nothing was restored: " + e.getMessage() + "; run it again when that is fixed",
                    e);
        }
    }

    /** A node without a recovery key has wrapped its keys for one that is derived from its master key. */
    private RecoveredKeys unlockKeys(RestoreSource from, SuppliedKeys kept)
            throws CredentialsException, TierException, StartException {
        if (kept.recoveryKey().isEmpty() && kept.masterKey().isPresent()) {
            try {
                for (RecoveryKey derived : RecoveryKey.derivedFrom(kept.masterKey().get(), masterKeys)) {
                    try {
                        RecoveredKeys keys = from.unlock(Optional.of(derived), kept.missing());
                        if (keys.sufficeFor(from.target().store(), from.cluster(), kept.missing())) {
                            return keys;
                        }
                    } catch (CredentialsException _) {
                        // The attempt without a key, below, names what is missing.
                    }
                }
            } catch (CloudException e) {
                throw new StartException(String.valueOf(e.getMessage()), e);
            } catch (IOException e) {
                throw new StartException("--master-key " + kept.masterKey().get() + " cannot be read: "
                        + (e instanceof FileSystemException ? e : e.getMessage()), e);
            }
        }
        try {
            return from.unlock(kept.recoveryKey(), kept.missing());
        } catch (CredentialsException e) {
            // A former owner's keys were never wrapped for a later recovery key.
            for (RecoveryKey former : from.formerOwner().isPresent() ? kept.formerKeys() : List.<RecoveryKey>of()) {
                try {
                    return from.unlock(Optional.of(former), kept.missing());
                } catch (CredentialsException also) {
                    e.addSuppressed(also);
                }
            }
            throw e;
        }
    }

    private RestoreResult restore(Path data, NodeIdentity identity, RestoreSource from, RestoreTargets targets,
            List<ChunkFiles> volumes, Secrets secrets, Purpose purpose, String receipt)
            throws IOException, CloudException, RestoreException, StartException {
        Set<VolumeId> availableVolumes = new HashSet<>();
        volumes.forEach(volume -> availableVolumes.add(volume.identity().volume()));
        var graces = new Graces(configuration.tier().garbageGrace());
        var settings = new DirectoryRebuilder.Settings(data.resolve(NodeFolders.DIRECTORY), availableVolumes, graces,
                secrets);
        DirectoryRebuilder files = DirectoryRebuilder.begin(settings, clock);
        if (purpose instanceof Purpose.View) {
            files.dropAccessAndWork();
        }
        var rebuilder = new MigratingRebuild(files, identity.cluster(), clock);
        var restore = new Restore(targets.named(), () -> targets.openers(files.targets()), data.resolve(SCRATCH_FOLDER),
                clock,
                progress).withBuckets(buckets).withEnding(ending);
        try (LostObjectList lost = new LostObjectList(data.resolve(LostObjectList.NAME));
                var moved = new MovedChunks(volumes, data.resolve(SCRATCH_FOLDER).resolve("chunks.db"))) {
            files.relinkWith(moved);
            RestoreReport report = from.formerOwner().isPresent()
                    ? restore.restoreFormerOwner(identity.cluster(), rebuilder, lost)
                    : switch (purpose) {
                        case Purpose.Node _ -> restore.run(rebuilder, lost);
                        case Purpose.Rehearsal _ -> restore.rehearse(rebuilder, lost);
                        case Purpose.View(Instant asOf) -> restore.restoreReadOnly(asOf, rebuilder, lost);
                    };
            lost.flush();
            Optional<ReadOnlyView> view = purpose instanceof Purpose.View
                    ? Optional.of(ReadOnlyView.of(report, configuration.tier().garbageGrace()))
                    : Optional.empty();
            Function<TargetFindings, RestoreResult> result = known -> new RestoreResult(identity, from.target().name(),
                    report, known.missing(), lost.file(), known.doubtful(), known.packs(),
                    known.paired(), view, receipt);
            TargetFindings known = registerTargets(data, report, from, targets, purpose, result);
            if (view.isPresent()) {
                view.get().write(data);
            }
            return result.apply(known);
        }
    }

    private Secrets.Kept installMasterKey(Path masterKey, Path place) throws IOException {
        if (!MasterKey.isKeyFile(masterKey)) {
            throw new IOException("--master-key " + masterKey + " has " + Files.size(masterKey)
                    + " bytes, so it is not a master key; name a copy of the lost node's master.key");
        }
        PrivateFile.copy(masterKey, place);
        MasterKey master = MasterKey.load(place, false, masterKeys, random);
        return new Secrets.Kept((keys, targets) -> {
            try {
                SealedAccessKeys.requireDecryptable(keys, master);
                SealedTargets.requireDecryptable(targets, master);
            } catch (IllegalStateException e) {
                throw new IOException(
                        e.getMessage() + " than " + masterKey
                                + "; name the right one with --master-key (after a failover, the promoted"
                                + " site's), or none",
                        e);
            }
        });
    }

    /** Records the target with the epoch of its new claim, and returns what the restored node knows of its targets. */
    private TargetFindings registerTargets(Path data, RestoreReport report, RestoreSource from, RestoreTargets targets,
            Purpose purpose, Function<TargetFindings, RestoreResult> result)
            throws IOException, StartException {
        try (DirectoryEngine engine = DirectoryEngine.open(
                DirectorySettings.defaultsForFolder(data.resolve(NodeFolders.DIRECTORY)),
                clock, random)) {
            MasterKey master = MasterKey.load(data.resolve(NodeFolders.MASTER_KEY), !engine.holdsSecrets(), masterKeys,
                    random);
            TargetRecords records = SealedTargets.open(engine, engine::targets, master);
            String name = from.target().name();
            records.put(from.record(report.owner(), records.find(name).map(TargetRecord::settings)
                    .orElse(report.rebuilt().dropped().targets().getOrDefault(name, Map.of()))));
            if (purpose instanceof Purpose.View) {
                RestoreTargets.registerReadOnly(records);
            } else {
                targets.register(records, report.reach());
            }
            if (purpose instanceof Purpose.Node) {
                from.abandonOtherBranches(report.reach().fenced(), clock.instant()).forEach(
                        new BackupSchedule(engine.stateStore(), configuration.tier().backupInterval(), clock)::makeDue);
            }
            // The operator may take the key of an unfinished rotation for the current one, so a check must settle that.
            boolean superseded = targets.keys().mayBeSupersededIn(from.target().store(), report.cluster());
            targets.keys().importInto(AccountKeys.open(data, master, random, clock),
                    Optional.of(clock.instant()).filter(_ -> !superseded));
            new RestoreLosses(engine.stateStore(), data.resolve(NodeFolders.DIRECTORY)).publish();
            PackCheck packs = targets.packCheck(report.reach(), data);
            if (purpose instanceof Purpose.Rehearsal(Depth depth) && depth == Depth.FULL) {
                packs.readAll();
            } else if (purpose instanceof Purpose.Rehearsal) {
                packs.readSampleOf(engine.remoteObjects(),
                        report.rebuilt().containers().stream().map(RebuildResult.Container::ref).toList(),
                        clock.instant());
            }
            TargetFindings findings = TargetFindings.check(engine.stateStore(), engine.remoteObjects(), records, packs,
                    report, engine.site(NamespaceName.of(name)).isPresent());
            if (!report.rebuilt().unfinished().isEmpty()) {
                RestoreJobs.create(engine.stateStore(), RestoreJob.begin(clock.instant(), name, report,
                        targets.listedTargets(report.reach(),
                                records.list().stream().map(TargetRecord::name).collect(Collectors.toSet())),
                        RestoreProblems.of(result.apply(findings)).size() + findings.packs().unchecked().size()
                                + findings.packs().unread().size()));
            }
            return findings;
        } catch (ObjectStoreException e) {
            throw new IOException(e.getMessage(), e);
        } catch (IllegalStateException | IllegalArgumentException e) {
            throw new StartException("the restored directory cannot be used: " + e.getMessage()
                    + "; run it again", e);
        }
    }

    /** Volumes that outlived the node, which stand outside its data directory. */
    private static List<ChunkFiles> volumesOf(ClusterId cluster, NodeConfiguration node) throws StartException {
        try {
            List<ChunkFiles> found = new ArrayList<>();
            for (Path volume : node.volumes()) {
                if (!node.isInsideDataDirectory(volume) && DirectoryChunkVolume.existsAt(volume)) {
                    VolumeIdentity identity = DirectoryChunkVolume.identityOf(volume);
                    if (!identity.cluster().equals(cluster)) {
                        throw new StartException("the volume " + volume + " belongs to cluster " + identity.cluster()
                                + ", and the target to " + cluster
                                + "; name the lost node's volumes, or empty folders");
                    }
                    found.add(new ChunkFiles(volume));
                }
            }

            return found;
        } catch (ChunkException.VolumeRefused e) {
            throw new StartException(String.valueOf(e.getMessage()), e);
        }
    }

    /** Reuses the lost node's ID from a surviving volume. Without volumes, nothing depends on that ID. */
    private NodeIdentity newNodeIdentity(ClusterId cluster, List<VolumeIdentity> volumes) {
        NodeId node = volumes.isEmpty() ? new NodeId(UUID.randomUUID()) : volumes.getFirst().node();
        // The first start raises the format to the level of what was restored.
        return new NodeIdentity(FormatLevel.OLDEST_RUNNING.number(), cluster, node,
                clock.instant().truncatedTo(ChronoUnit.SECONDS));
    }
}
