package io.spillway.tier.restore;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

import io.spillway.cloud.api.CloudException;
import io.spillway.cloud.api.owner.Owner;
import io.spillway.cloud.api.owner.TargetOwnership;
import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.name.ClusterId;
import io.spillway.cluster.api.restore.DirectoryRebuild;
import io.spillway.cluster.api.restore.DirectoryRebuild.LostObjects;
import io.spillway.cluster.api.restore.Rebuilt;
import io.spillway.tier.backup.StoredBackups;
import io.spillway.tier.restore.RestoreReport.UnusableCopy;
import io.spillway.tier.target.Target;

/**
 * Restores the directory of a lost node from a target. Nothing in the target is changed but its owner's epoch, and that
 * only when everything is ready, just before the directory is put in its place. For one run and one thread; one that was
 * cut short is run again from the start.
 */
public final class Restore {
    private final Target target;
    private final TargetOwnership ownership;
    private final Path scratch;
    private final PlainBackups plain;
    private final Progress progress;
    private final List<UnusableCopy> unusable = new ArrayList<>();
    private final List<ContainerRef> notBrought = new ArrayList<>();
    private Instant newest = Instant.EPOCH;

    /**
     * What becomes of a backup that is not encrypted. Whoever may write to the target can make one, and with it give his
     * own account the objects of another.
     */
    public enum PlainBackups {
        TRUSTED, REFUSED
    }

    /** Told before each container's copy is fetched. */
    @FunctionalInterface
    public interface Progress {
        /** Tells which container comes next, from 1, and of how many. */
        void fetching(int container, int of);
    }

    /**
     * Prepares a restore.
     *
     * @param target under the name that pointers use for it
     * @param ownership of the same target
     * @param scratch a directory of our own, beside the one that is made
     */
    public Restore(Target target, TargetOwnership ownership, Path scratch, PlainBackups plain, Progress progress) {
        this.plain = plain;
        this.progress = progress;
        this.target = target;
        this.ownership = ownership;
        this.scratch = scratch;
    }

    /**
     * Restores into a directory that was begun and to which nothing has been given yet.
     *
     * @throws RestoreException if there is nothing to restore, or the target has another name in the pointers
     * @throws CloudException if the target fails; an older copy is never taken because a newer one cannot be read now
     */
    public RestoreReport run(DirectoryRebuild rebuild, LostObjects lost)
            throws RestoreException, CloudException, IOException {
        return run(rebuild, lost, this::takeOver);
    }

    /**
     * Does the same, but that the target stays with whoever has it, and is only read.
     *
     * @throws RestoreException also if its owner has made new backups meanwhile and removed some that were to be read
     */
    public RestoreReport rehearse(DirectoryRebuild rebuild, LostObjects lost)
            throws RestoreException, CloudException, IOException {
        return run(rebuild, lost, (former, copies) -> {
            if (!unusable.isEmpty() && !Copies.in(target.store(), new ClusterId(former.cluster())).equals(copies)) {
                throw new RestoreException("the node that owns target " + target.name()
                        + " made new backups while they were read; run the rehearsal again");
            }
            return former;
        });
    }

    /** Says whose the target is when all is ready, and before the directory is put in its place. */
    @FunctionalInterface
    private interface Claim {
        Owner owner(Owner former, Copies copies) throws RestoreException, CloudException, IOException;
    }

    private Owner takeOver(Owner former, Copies copies) throws RestoreException, CloudException, IOException {
        Owner owner = ownership.takeOver(former.cluster());
        if (!Copies.in(target.store(), new ClusterId(former.cluster())).equals(copies)) {
            throw new RestoreException(
                    "the backups in target " + target.name() + " changed while they were read, so the"
                            + " lost node was still at work; it is shut out now: run the restore again");
        }
        return owner;
    }

    private RestoreReport run(DirectoryRebuild rebuild, LostObjects lost, Claim claim)
            throws RestoreException, CloudException, IOException {
        try {
            return restore(rebuild, lost, claim);
        } catch (RestoreException e) {
            rebuild.discard();
            throw e;
        }
    }

    private RestoreReport restore(DirectoryRebuild rebuild, LostObjects lost, Claim claim)
            throws RestoreException, CloudException, IOException {
        Owner former = ownership.owner().orElseThrow(() -> new RestoreException("target " + target.name()
                + " belongs to no cluster, so no node has left backups there; see that bucket, folder and prefix are"
                + " those of the lost node"));
        ClusterId cluster = new ClusterId(former.cluster());
        Copies copies = Copies.in(target.store(), cluster);
        if (copies.isEmpty()) {
            throw new RestoreException("target " + target.name() + " belongs to cluster " + cluster
                    + " and holds no backup of it; a backup is made by the first release, or by spillway backup");
        }
        Files.createDirectories(scratch);
        var reader = new BackupReader(target, scratch, plain, rebuild::merge, unusable::add);
        Optional<StoredBackups.Entry> namespace = reader.first(copies.namespace(),
                (file, _, _) -> rebuild.takeNamespace(file));
        namespace.ifPresent(this::noteTime);
        int fetched = 0;
        for (Map.Entry<ContainerRef, List<StoredBackups.Entry>> container : copies.containers().entrySet()) {
            progress.fetching(++fetched, copies.containers().size());
            Optional<StoredBackups.Entry> taken = reader.first(container.getValue(),
                    (file, backup, made) -> rebuild.takeContainer(container.getKey(), file, backup, made));
            taken.ifPresent(this::noteTime);
            if (taken.isEmpty()) {
                notBrought.add(container.getKey());
            }
        }
        Rebuilt rebuilt = rebuild.assemble(copies.newestTerm(), lost);
        requireName(rebuilt);
        Owner owner = claim.owner(former, copies);
        rebuild.publish();
        return new RestoreReport(cluster, owner, namespace.map(StoredBackups.Entry::toString), newest, unusable,
                notBrought,
                others(rebuilt), rebuilt);
    }

    private void noteTime(StoredBackups.Entry taken) {
        newest = newest.isBefore(taken.name().made()) ? taken.name().made() : newest;
    }

    /** Pointers name a target by the name that it had; under another they would not find it. */
    private void requireName(Rebuilt rebuilt) throws RestoreException {
        List<Rebuilt.Target> same = rebuilt.targets().stream()
                .filter(other -> other.fingerprint().equals(target.fingerprint())).toList();
        if (!same.isEmpty() && same.stream().noneMatch(other -> other.name().equals(target.name()))) {
            throw new RestoreException("the lost node called this target \"" + same.getFirst().name() + "\", not \""
                    + target.name() + "\"; restore from it by that name, which its pointers use");
        }
    }

    private List<Rebuilt.Target> others(Rebuilt rebuilt) {
        return rebuilt.targets().stream().filter(
                other -> !other.name().equals(target.name()) || !other.fingerprint().equals(target.fingerprint()))
                .toList();
    }
}
