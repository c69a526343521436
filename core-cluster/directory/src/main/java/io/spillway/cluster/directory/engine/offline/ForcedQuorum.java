package io.spillway.cluster.directory.engine.offline;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.LongAccumulator;
import java.util.function.BinaryOperator;
import java.util.random.RandomGenerator;

import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.change.Origin;
import io.spillway.cluster.api.location.Location;
import io.spillway.cluster.api.name.HexId;
import io.spillway.cluster.api.name.VolumeId;
import io.spillway.cluster.api.state.LogPosition;
import io.spillway.cluster.directory.ContainerRows.Copies;
import io.spillway.cluster.directory.Directory.OperationId;
import io.spillway.cluster.directory.NamespaceCommand;
import io.spillway.cluster.directory.SealedSite;
import io.spillway.cluster.directory.SealedTarget;
import io.spillway.cluster.directory.command.CommandCodec;
import io.spillway.cluster.directory.container.ContainerFile;
import io.spillway.cluster.directory.container.ContainerReads;
import io.spillway.cluster.directory.engine.apply.FileWorkers;
import io.spillway.cluster.directory.engine.apply.GroupApplier;
import io.spillway.cluster.directory.engine.apply.GroupTime;
import io.spillway.cluster.directory.engine.member.DirectorySettings;
import io.spillway.cluster.directory.engine.member.GroupMember;
import io.spillway.cluster.directory.engine.protocol.NodeCalls;
import io.spillway.cluster.directory.engine.protocol.OtherMembers;
import io.spillway.cluster.directory.engine.protocol.RemoteGroup;
import io.spillway.cluster.directory.engine.storage.DirectoryDiskSpace;
import io.spillway.cluster.directory.engine.storage.GroupFiles;
import io.spillway.cluster.directory.engine.storage.GroupFolders;
import io.spillway.cluster.directory.engine.storage.Staging;
import io.spillway.cluster.directory.namespace.NamespaceFile;
import io.spillway.cluster.directory.raft.LogEntries;
import io.spillway.cluster.directory.raft.ReplicatedLog;
import io.spillway.cluster.directory.raft.ReplicatedLog.Peer;
import io.spillway.cluster.directory.sqlite.DamagedFileException;
import io.spillway.cluster.directory.topology.GroupMap;

/** Makes a stopped member the only member of its Raft group. After a crash, it can be run again. */
public final class ForcedQuorum {
    private static final int PAGE_SIZE = 1000;

    private final DirectorySettings settings;
    private final Path raftFolder;
    private final Clock clock;

    public ForcedQuorum(Path directory, Clock clock) {
        this.settings = DirectorySettings.defaultsForFolder(directory);
        this.raftFolder = directory.resolve("raft");
        this.clock = clock;
    }

    /**
     * Summarises the state of the surviving node.
     *
     * @param lastChange the time of its newest operation
     * @param unreadable versions and parts that need volumes of other nodes
     * @param damagedBuckets whose files cannot be read
     * @param paired whether there is a second site
     */
    public record Survey(Instant lastChange, long unreadable, int damagedBuckets, boolean paired,
            List<String> targets) {}

    public List<Peer> members() throws IOException {
        return ReplicatedLog.members(raftFolder);
    }

    /** Reads the log and the location of every chunk, and changes no row. */
    public Survey survey(Set<VolumeId> volumes) throws IOException {
        Staging.finishInstall(settings.folder());
        try (GroupFiles files = GroupFiles.open(settings, clock)) {
            LongAccumulator time = new LongAccumulator(Math::max, files.index().time());
            LogEntries.recover(raftFolder,
                    (operation, _) -> time.accumulate(CommandCodec.decodeOperation(operation).time().toEpochMilli()));
            long unreadable = 0;
            int damaged = 0;
            for (ContainerRef ref : files.index().containersWithFiles()) {
                try {
                    unreadable += files.containers().withOpenFile(ref,
                            file -> file.read(reads -> countUnreadableObjects(reads, volumes)));
                } catch (DamagedFileException _) {
                    damaged++;
                }
            }
            return new Survey(Instant.ofEpochMilli(time.get()), unreadable, damaged,
                    !files.namespace().sites().isEmpty(),
                    files.namespace().targets().stream().map(SealedTarget::name).toList());
        }
    }

    private static long countUnreadableObjects(ContainerReads reads, Set<VolumeId> volumes) {
        long count = 0;
        String counted = "";
        List<Copies> page = reads.copies("", -1, PAGE_SIZE);
        while (!page.isEmpty()) {
            for (Copies row : page) {
                if (!row.isRemote() && !row.owner().equals(counted)
                        && !new Location.Local(row.replicas()).survivesOn(file -> volumes.contains(file.volume()))) {
                    counted = row.owner();
                    count++;
                }
            }
            page = reads.copies(page.getLast().owner(), page.getLast().index(), PAGE_SIZE);
        }
        return count;
    }

    /**
     * Applies every entry in the member's log, since any may have been acknowledged, and begins a new log after them.
     */
    public void force(GroupMember self, RandomGenerator random) throws IOException {
        long term = LogEntries.loadDurablePosition(raftFolder).term();
        LogPosition end;
        GroupMember founder = self;
        try (GroupFiles files = GroupFiles.open(settings, clock)) {
            GroupApplier applier = new GroupApplier(files, new DirectoryDiskSpace(settings), _ -> false,
                    FileWorkers.of(settings));
            replayLog(applier, term);
            end = new LogPosition(term, Math.max(applier.applied().index(), newestIndex(files)) + 1);
            GroupTime time = new GroupTime(clock, System::nanoTime, applier::time, files.index().safeTime());
            List<NamespaceCommand> commands = new ArrayList<>(siteFenceCommands(files.namespace()));
            GroupMap map = files.namespace().groups().map();
            if (map.exists()) {
                Map<String, String> own = files.namespace().settings(GroupMap.PREFIX);
                Map<String, String> newest = newestGroupSettings(self, map, files.namespace().appliedIndex(), own);
                newest.forEach((name, value) -> {
                    if (!value.equals(own.get(name))) {
                        commands.add(new NamespaceCommand.SwapSetting(name, own.getOrDefault(name, ""), value));
                    }
                });
                map = GroupMap.parse(newest.getOrDefault(GroupMap.MAP_ROW_NAME, map.text()));
                // The other nodes stay. Former members cannot reach the new name, and drop their replicas for the new
                // generation.
                GroupMap.Group root = map.group(GroupMap.ROOT_GROUP)
                        .recoveredBy(GroupMap.Replica.newOnNode(self.node()));
                founder = self.withReplicaName(root.wanted().getFirst().name());
                new GroupFolders(settings.folder()).writeLabel(GroupMap.ROOT_GROUP,
                        new GroupFolders.Label(founder.name(), root.generation()));
                commands.add(
                        new NamespaceCommand.SwapSetting(GroupMap.MAP_ROW_NAME, map.text(), map.with(root).text()));
            }
            List<byte[]> _ = applier.apply(end, commands.stream().map(command -> CommandCodec.encode(
                    time.newTimestampedOperation(new OperationId(HexId.timeOrdered(clock.millis(), random)),
                            Origin.APPLIANCE,
                            command)
                            .withLevel(files.namespace().level())))
                    .toList());
            files.index().saveTime(applier.time(), time.passed(), end.index());
            files.index().logged().flush();
            files.namespace().logged().flush();
        }

        ReplicatedLog.bootstrap(raftFolder, end, founder.membership());
    }

    /**
     * An old map would delete newer replicas, and point to files that have moved. Running nodes have cached the latest
     * one.
     */
    private static Map<String, String> newestGroupSettings(GroupMember self, GroupMap map, long applied,
            Map<String, String> own) {
        var fallback = new NodeCalls.GroupSettings(map.group(GroupMap.ROOT_GROUP).generation(), applied, own);
        try (OtherMembers others = new OtherMembers(self)) {
            return map.nodes().stream().map(node -> {
                try {
                    return others.nodeCallsTo(node.address(), RemoteGroup.TIMEOUT).groupSettings();
                } catch (IOException _) {
                    return fallback;
                }
            }).reduce(fallback, BinaryOperator.maxBy(Comparator.comparingInt(NodeCalls.GroupSettings::generation)
                    .thenComparingLong(NodeCalls.GroupSettings::applied))).settings();
        }
    }

    /** The other site may have changes that the survivor lacks, at positions that will now be used again. */
    public static List<NamespaceCommand> siteFenceCommands(NamespaceFile namespace) {
        return namespace.sites().entrySet().stream()
                .<NamespaceCommand>map(site -> NamespaceCommand.forSitePairing(site.getKey(),
                        Optional.of(site.getValue().withRole(SealedSite.Role.RESTORED))))
                .toList();
    }

    /** Whether the cluster has a group map, so that other nodes hold metadata which a recovery must keep. */
    public boolean keepsNodes() throws IOException {
        return !new GroupFolders(settings.folder()).seeds().isEmpty();
    }

    private void replayLog(GroupApplier applier, long term) throws IOException {
        Map<Long, List<byte[]>> pending = new HashMap<>();
        Runnable apply = () -> {
            pending.forEach((index, operations) -> applier.apply(new LogPosition(term, index), operations));
            pending.clear();
        };
        LogEntries.recover(raftFolder, (operation, index) -> {
            if (!pending.containsKey(index)) {
                apply.run();
            }
            pending.computeIfAbsent(index, _ -> new ArrayList<>()).add(operation);
        });
        apply.run();
    }

    /** A file that was copied from another member can be ahead of the log, and would skip new entries up to its own. */
    private long newestIndex(GroupFiles files) throws IOException {
        long newest = Math.max(LogEntries.loadDurablePosition(raftFolder).index(),
                NamespaceFile.appliedIndexOf(files.namespace().logged().path()));
        for (ContainerRef ref : files.containers().refs()) {
            try {
                newest = Math.max(newest, files.containers().withOpenFile(ref, ContainerFile::appliedIndex));
            } catch (DamagedFileException _) {
                // The survey has reported it, and it takes no more entries.
            }
        }
        return newest;
    }
}
