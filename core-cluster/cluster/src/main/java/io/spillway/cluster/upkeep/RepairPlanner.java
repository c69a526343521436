package io.spillway.cluster.upkeep;

import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;

import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.location.ErasureCode;
import io.spillway.cluster.api.location.Location.ChunkReplica;
import io.spillway.cluster.api.location.Location.Fragment;
import io.spillway.cluster.api.name.Namespace;
import io.spillway.cluster.api.name.StoragePolicyName;
import io.spillway.cluster.chunk.ChunkVolume;
import io.spillway.cluster.conscience.Conscience;
import io.spillway.cluster.directory.ContainerEntries;
import io.spillway.cluster.directory.ContainerRows.Copies;
import io.spillway.cluster.directory.Holding;
import io.spillway.cluster.directory.engine.port.ChunkDirectory;
import io.spillway.cluster.placement.DataSecurity;
import io.spillway.cluster.placement.Placement;
import io.spillway.cluster.placement.StoragePolicies;
import io.spillway.cluster.placement.StoragePolicy;
import io.spillway.cluster.store.ChunkIdGenerator;

/** Compares metachunks and holdings with their storage policies, and chooses volumes. It reads no disk. */
record RepairPlanner(ChunkDirectory directory, Conscience conscience, StoragePolicies policies, InstantSource clock,
        RandomGenerator random) {
    /** A policy with no slot or location constraint. */
    private static final StoragePolicy ANYWHERE = StoragePolicy.ofReplicas(1);

    private Placement placement() {
        return new Placement(conscience, random);
    }

    /** Returns the minimum replica count: the cluster's default, or 1 if the bucket or its namespace names a policy. */
    int minReplicas(ContainerRef container) {
        return directory.findContainer(container).filter(entry -> namedPolicy(entry).isEmpty()).isPresent()
                ? policies.standardCopies(conscience.nodeCount())
                : 1;
    }

    /** The storage policy that a bucket or its namespace names. */
    Optional<StoragePolicyName> namedPolicy(ContainerEntries.ContainerEntry bucket) {
        return bucket.storagePolicy()
                .or(() -> directory.namespaces().find(bucket.name().namespace()).flatMap(Namespace::storagePolicy));
    }

    private Optional<StoragePolicy> assignedPolicy(Optional<StoragePolicyName> name, long length) {
        return name.flatMap(policies::find).map(policy -> policy.forLength(length, conscience.nodeCount()));
    }

    /** @param minReplicas the minimum replica count, unless a rule has assigned the object a storage policy */
    RepairGoal goal(Copies copies, int minReplicas) {
        List<ChunkReplica> good = copies.replicas().stream().filter(conscience::isGood).toList();
        StoragePolicy policy = assignedPolicy(copies.policy(), copies.length()).orElseGet(() -> ANYWHERE.withSecurity(
                copies.replicas().getLast().fragment()
                        .<DataSecurity>map(fragment -> new DataSecurity.Erasure(fragment.code()))
                        .orElseGet(() -> new DataSecurity.Copies(Math.max(minReplicas, copies.replicas().size())))));
        return new RepairGoal(copies, policy, good, good.stream().filter(conscience::isDraining).toList(), Set.of());
    }

    boolean isMet(RepairGoal goal) {
        return !goal.needsConversion() && goal.leaving().isEmpty() && goal.good().size() == goal.copies().replicas()
                .size()
                && placement().satisfiesPolicy(goal.policy(), goal.good());
    }

    /** Classifies the repair work that the metachunks of a holding may need. */
    enum RequiredAction {
        NOTHING,
        REBUILD,
        /** Each of the holding's chunks must move. */
        MOVE,
        /** The metachunks have the wrong redundancy scheme, or too many files on one node. */
        RESHAPE,
        /** The metachunks' rows must be read to check them against their policy's location rule. */
        CHECK
    }

    RequiredAction requiredAction(Holding holding, int minReplicas) {
        Holding.Shape shape = holding.shape();
        Optional<StoragePolicy> policy = assignedPolicy(shape.policy(), (long) shape.cells() * ErasureCode.CELL_BYTES);
        int needed = policy.map(named -> named.security().minFilesToRead()).orElse(shape.needed());
        int files = policy.map(named -> named.security().volumes())
                .orElse(needed == 1 ? Math.max(minReplicas, shape.files()) : shape.files());
        if (!conscience.isGood(holding.anyFile()) || (needed == 1 && shape.needed() == 1 && shape.files() < files)) {
            return RequiredAction.REBUILD;
        }
        if (needed != shape.needed() || files != shape.files()
                || (conscience.nodeCount() > 1 && shape.redundancy().crowd() > (needed == 1 ? 1 : files - needed))) {
            return RequiredAction.RESHAPE;
        }
        if (conscience.isDraining(holding.anyFile()) || conscience.scoreOf(holding.volume())
                .filter(volume -> !policy.orElse(ANYWHERE).allowsVolumeSlots(volume.slots())).isPresent()) {
            return RequiredAction.MOVE;
        }
        return isAdopted(holding) || policy.flatMap(StoragePolicy::spread).isPresent()
                ? RequiredAction.CHECK
                : RequiredAction.NOTHING;
    }

    /** Whether its volume has moved to another node. Its shape may then overstate the redundancy. */
    boolean isAdopted(Holding holding) {
        return !conscience.withCurrentNode(holding.anyFile()).node().equals(holding.node());
    }

    /**
     * The next state of a metachunk.
     *
     * @param files all of them; after a conversion, the parity fragments still lack their checksums
     * @param newFiles those that must be written
     */
    record Plan(List<ChunkReplica> files, List<ChunkReplica> newFiles, boolean converts) {}

    /**
     * Plans a repair, or returns empty if nothing can be improved now.
     *
     * @param rules the policy whose slots and locations apply
     */
    Optional<Plan> plan(RepairGoal goal, Optional<StoragePolicyName> rules) {
        StoragePolicy policy = rules.flatMap(policies::find).orElse(ANYWHERE).withSecurity(goal.policy().security());
        if (goal.needsConversion()) {
            List<ChunkVolume> volumes = placement().chooseVolumes(policy, goal.avoided());
            if (volumes.size() == policy.security().volumes()) {
                return Optional.of(planConversion(policy.security(), volumes));
            }
            policy = policy.withSecurity(goal.interimScheme());
        }
        Placement.Arrangement arrangement = placement().arrange(policy, goal.good(), goal.leaving(), goal.avoided());
        List<ChunkReplica> former = goal.copies().replicas();
        List<ChunkReplica> files = policy.security().code().isPresent()
                ? planFragments(former, arrangement)
                : planReplicas(goal, arrangement);
        boolean unchanged = files.size() == former.size() && writtenFiles(files).equals(writtenFiles(former));
        return unchanged || writtenFiles(files).isEmpty()
                ? Optional.empty()
                : Optional.of(new Plan(files,
                        files.stream().filter(file -> file.isMade() && !former.contains(file)).toList(), false));
    }

    private static Set<ChunkReplica> writtenFiles(List<ChunkReplica> files) {
        return files.stream().filter(ChunkReplica::isMade).collect(Collectors.toSet());
    }

    private Plan planConversion(DataSecurity security, List<ChunkVolume> volumes) {
        List<ChunkReplica> files = new ArrayList<>();
        for (ChunkVolume volume : volumes) {
            ChunkReplica file = newFile(volume);
            files.add(security.code().map(code -> file.asFragment(new Fragment(code, files.size(), List.of())))
                    .orElse(file));
        }
        return new Plan(files, files, true);
    }

    /** A fragment keeps its place until a new file takes it, so nothing that might be readable is dropped. */
    private List<ChunkReplica> planFragments(List<ChunkReplica> former, Placement.Arrangement arrangement) {
        List<ChunkVolume> fresh = new ArrayList<>(arrangement.newVolumes());
        List<ChunkReplica> files = new ArrayList<>();
        for (ChunkReplica file : former) {
            // A volume that holds a damaged fragment takes only the replacement of that fragment.
            Optional<ChunkVolume> to = arrangement.staying().contains(file)
                    ? Optional.empty()
                    : fresh.stream().filter(volume -> volume.id().equals(file.volume())).findFirst()
                            .or(() -> fresh.stream().filter(
                                    volume -> former.stream().noneMatch(other -> other.volume().equals(volume.id())))
                                    .findFirst());
            to.ifPresent(fresh::remove);
            files.add(to.map(volume -> newFile(volume).asFragment(file.fragment().orElseThrow())).orElse(file));
        }
        return files;
    }

    private List<ChunkReplica> planReplicas(RepairGoal goal, Placement.Arrangement arrangement) {
        List<ChunkReplica> former = goal.copies().replicas();
        int count = goal.interimScheme().volumes();
        List<ChunkReplica> files = new ArrayList<>(arrangement.staying());
        arrangement.newVolumes().forEach(volume -> files.add(newFile(volume)));
        if (files.isEmpty()) {
            return former;
        }
        // Keep an offline replica while no replacement can be written.
        files.addAll(former.stream()
                .filter(copy -> !goal.good().contains(copy) && !conscience.isGood(copy) && conscience.mayReturn(copy))
                .limit(count - files.size()).toList());
        files.addAll(Collections.nCopies(count - files.size(), ChunkReplica.missing(files.getFirst().chunk())));
        if (goal.needsConversion() && former.getLast().fragment().isPresent()) {
            files.add(former.getLast());
        }
        return files;
    }

    private ChunkReplica newFile(ChunkVolume volume) {
        return new ChunkReplica(ChunkIdGenerator.nextId(clock.millis(), random), volume.node(), volume.id());
    }
}
