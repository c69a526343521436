package io.spillway.tiering.targets.admin;

import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

import io.spillway.cloud.api.CloudException;
import io.spillway.cloud.api.provider.TargetOptions;
import io.spillway.cluster.api.name.NamespaceName;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.registry.TargetRecords;
import io.spillway.cluster.api.registry.TargetRecords.TargetRecord;
import io.spillway.tier.timeline.BackupBranches;
import io.spillway.tier.timeline.Timeline;
import io.spillway.tiering.TierException;
import io.spillway.tiering.targets.OpenTargets;
import io.spillway.tiering.targets.TargetRequest;
import io.spillway.tiering.targets.admin.TargetAdministration.TargetDescription;

/** Resolves a split brain in which an appliance and its clone have written to the same targets. */
public final class TargetForks {
    private final TargetRecords records;
    private final TargetAdministration administration;
    private final OpenTargets open;

    /**
     * @param taken the names of all targets that were taken over
     * @param outdated whether another copy had used them, and so may have deleted packs
     */
    public record Takeover(TargetDescription target, List<String> taken, boolean outdated) {}

    public TargetForks(TargetRecords records, TargetAdministration administration, OpenTargets open) {
        this.records = records;
        this.administration = administration;
        this.open = open;
    }

    static String warning(String target, String branch) {
        String name = NamespaceName.local(target);
        return ("warning: target %s has backups that this appliance does not know. They are kept as branch %s, and a"
                + " restore needs --branch until you run: spillway backup branch delete %s %s. Their writer may have"
                + " deleted data that this appliance lists, so run: spillway target audit %s")
                .formatted(name, branch, name, branch, name);
    }

    /** Takes a target over, and with it the namespace's other diverged targets if this copy is outdated. */
    public Takeover takeOver(String name) throws TierException, ObjectStoreException {
        administration.require(name);
        NamespaceName namespace = NamespaceName.of(name);
        boolean outdated;
        try {
            outdated = open.timelines().isFenced(name) || open.timeline(name).orElseThrow().hasForeignHeads();
        } catch (CloudException e) {
            throw new TierException("target " + name + " was not taken over: " + e.getMessage(), e);
        }
        if (outdated) {
            open.timelines().checkAll(namespace);
        }
        TargetDescription target = administration.takeOver(name);
        List<String> taken = new ArrayList<>(List.of(name));
        List<String> warnings = new ArrayList<>(warningsOf(target));
        for (String other : open.timelines().diverged()) {
            if (outdated && namespace.contains(other)) {
                try {
                    warnings.addAll(warningsOf(administration.takeOver(other)));
                    warnings.add("warning: target " + other + " had diverged too, and was taken over with it");
                    taken.add(other);
                } catch (TierException e) {
                    open.timeline(other).orElseThrow().forgetDivergence();
                    warnings.add("warning: " + e.getMessage());
                }
            }
        }
        open.timelines().acceptMachine();
        return new Takeover(administration.describe(target.record(), warnings), taken, outdated);
    }

    private static List<String> warningsOf(TargetDescription target) {
        return target.details().stream().filter(line -> line.startsWith("warning: ")).toList();
    }

    /** Makes all targets of a namespace read-only here, and leaves them to the other copy. */
    public List<TargetDescription> detach(NamespaceName namespace) throws TierException {
        open.timelines().checkAll(namespace);
        if (!open.timelines().hasRival(namespace)) {
            throw new TierException("this appliance is the only writer of its targets, and detaching would end its"
                    + " backups; run this on the clone");
        }
        List<TargetDescription> detached = new ArrayList<>();
        synchronized (administration) {
            List<String> diverged = open.timelines().diverged();
            // The diverged targets come last, because they keep the others fenced meanwhile.
            for (String name : open.names().stream().filter(namespace::contains)
                    .sorted(Comparator.comparing(diverged::contains)).toList()) {
                TargetRecord record = records.find(name).orElseThrow();
                Map<String, String> settings = new HashMap<>(record.settings());
                settings.put(TargetOptions.READ_ONLY, "on");
                settings.put(TargetRequest.DETACHED, "on");
                detached.add(administration.describe(administration.put(record, settings), withdrawDispute(name)));
            }
        }
        if (detached.isEmpty()) {
            throw new TierException("this appliance writes to no target, so there is nothing to detach");
        }
        open.timelines().acceptMachine();
        return detached;
    }

    private List<String> withdrawDispute(String target) {
        try {
            open.timeline(target).orElseThrow().withdrawDispute();
            return List.of();
        } catch (CloudException e) {
            return List.of("warning: the other copy may delete nothing from target " + target
                    + " until you take the target over there: " + e.getMessage());
        }
    }

    public List<BackupBranches.Summary> branches(String target) throws TierException {
        administration.require(target);
        try {
            return open.branches(target).summarise();
        } catch (CloudException e) {
            throw new TierException("the backups in target " + target + " cannot be listed: " + e.getMessage(), e);
        }
    }

    /**
     * Deletes the backups of an abandoned branch. Packs that only they name stay, as orphans.
     *
     * @param lastBackup the start of the last complete backup of all buckets to the target, in whole seconds
     */
    public void deleteBranch(String target, String name, Instant lastBackup) throws TierException {
        administration.require(target);
        String local = NamespaceName.local(target);
        try {
            BackupBranches branches = open.branches(target);
            BackupBranches.Branch branch = branches.all().stream()
                    .filter(any -> any.name().equals(name) && any.ended().isPresent()).findFirst()
                    .orElseThrow(() -> new TierException("target " + local + " has no abandoned branch \"" + name
                            + "\"; see: spillway backup branch list " + local));
            open.find(target).orElseThrow(() -> new TierException("this appliance only reads target " + local
                    + "; delete the branch on the one that owns it")).ownership().verify();
            Optional<String> hold = open.timeline(target).flatMap(Timeline::deletionHold);
            if (hold.isPresent()) {
                throw new TierException("branch " + name + " stays: " + hold.get());
            }
            if (lastBackup.isBefore(branch.ended().orElseThrow().truncatedTo(ChronoUnit.SECONDS))) {
                throw new TierException("branch " + name + " stays, because no full backup has finished since the"
                        + " takeover; first run: spillway backup create --to " + local);
            }
            branches.delete(branch);
        } catch (CloudException e) {
            throw new TierException("branch " + name + " was not deleted completely: " + e.getMessage(), e);
        }
    }
}
