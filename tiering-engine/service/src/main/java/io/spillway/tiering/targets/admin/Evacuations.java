package io.spillway.tiering.targets.admin;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

import io.spillway.cluster.api.alarm.AlarmKind;
import io.spillway.cluster.api.alarm.AlarmSubject;
import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.name.NamespaceName;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.registry.TargetRecords;
import io.spillway.cluster.api.text.Plural;
import io.spillway.cluster.api.transition.Candidates;
import io.spillway.cluster.api.transition.Candidates.ContainerEntry;
import io.spillway.cluster.api.transition.RemoteObjects;
import io.spillway.cluster.api.transition.RemoteObjects.RemoteUsage;
import io.spillway.policy.bill.MovePrice;
import io.spillway.policy.price.Money;
import io.spillway.policy.price.Tariff;
import io.spillway.policy.price.Tariff.StoredUsage;
import io.spillway.tier.engine.TieringEngine;
import io.spillway.tier.evidence.DeletedHistory;
import io.spillway.tier.evidence.KeptVersions;
import io.spillway.tier.release.CopyVerifier;
import io.spillway.tier.targets.Targets.Evacuation;
import io.spillway.tiering.TierException;
import io.spillway.tiering.policy.PolicyAlarms;
import io.spillway.tiering.policy.PolicyRegistry;
import io.spillway.tiering.status.ObjectHistory.Cost;

/** Estimates, starts and tracks the evacuation of one target into another. */
public record Evacuations(TargetAdministration targets, PolicyRegistry policies, Candidates candidates,
        RemoteObjects objects, TieringEngine engine) {

    /** Each damaged object may have an alarm of its own, and the status shows all. */
    private static final int MAX_REASONS = 10;

    /**
     * A target's evacuation status.
     *
     * @param evacuation empty if none is requested
     * @param left the objects or mirrors still in the target
     * @param archived the archive restores needed, if any
     * @param cost the cost of moving the rest; empty if unknown
     * @param decrypts whether the source is encrypted and the destination is not
     * @param policies the active policies that name the target, and move nothing to it meanwhile
     * @param waits the reasons for delays
     * @param arriving objects still being uploaded to the target
     * @param stranded the part of {@code left} that does not move: deleted buckets' histories, and off-site copies that a protected bucket would lose
     * @param shredded the part of {@code left} whose key was destroyed
     */
    public record EvacuationStatus(String target, Optional<Evacuation> evacuation, RemoteUsage left,
            Optional<Archived> archived,
            Optional<Cost> cost, boolean decrypts, List<String> policies, List<String> waits, long arriving,
            long stranded, long shredded) {
        /** Whether waiting cannot finish the evacuation. Faults of targets have alarms of their own. */
        boolean needsOperator() {
            return stranded + shredded > 0;
        }

        public boolean isEmpty() {
            return left.objects() + arriving == 0;
        }
    }

    /**
     * The archive restores that an evacuation needs.
     *
     * @param restores their total number
     * @param restoring the number in progress
     * @param hours the maximum duration of one, if known
     * @param early the maximum early deletion fee, if known
     */
    public record Archived(long restores, long restoring, Optional<Integer> hours, Optional<Cost> early) {}

    /**
     * Counts a target's contents without changing anything.
     *
     * @param to a proposed destination; by default, that of the current evacuation
     * @throws TierException if the target does not exist or the destination is unsuitable
     */
    public EvacuationStatus status(String target, Optional<String> to) throws TierException, ObjectStoreException {
        targets.require(target);
        if (to.isPresent()) {
            targets.requireCanEvacuate(target, to.get());
        }
        Optional<Evacuation> evacuation = targets.evacuation(target);
        Optional<String> other = to.or(() -> evacuation.map(Evacuation::to));
        // Counted first, so that an object which arrives meanwhile is in one of the counts.
        long arriving = evacuation.isPresent() ? targets.arriving(target) : 0;
        RemoteUsage left = RemoteUsage.NOTHING;
        RemoteUsage archived = RemoteUsage.NOTHING;
        long inBoth = 0;
        long lastOffSite = 0;
        Set<String> exposed = new TreeSet<>();
        Set<AccountName> accounts = new HashSet<>();
        List<ContainerEntry> buckets = KeptVersions.liveBuckets(candidates);
        for (ContainerEntry container : buckets) {
            for (Map.Entry<String, RemoteUsage> there : objects.usageByTarget(container.ref()).entrySet()) {
                List<String> members = TargetRecords.members(there.getKey());
                if (members.contains(target)) {
                    left = left.plus(there.getValue());
                    accounts.add(container.account());
                    if (other.isPresent() && there.getValue().objects() > 0
                            && policies.dropsOffSiteCopy(container, there.getKey(),
                                    placeAfter(members, target, other.get()))) {
                        lastOffSite += there.getValue().objects();
                        exposed.add(container.name().localName());
                    }
                    archived = archived.plus(
                            members.stream().allMatch(targets::isArchive) ? there.getValue() : RemoteUsage.NOTHING);
                    inBoth += to.filter(members::contains).isPresent() ? there.getValue().objects() : 0;
                }
            }
        }
        List<DeletedHistory> frozen = DeletedHistory.findInTarget(target, candidates, objects);
        RemoteUsage stranded = frozen.stream().map(DeletedHistory::amount).reduce(RemoteUsage.NOTHING,
                RemoteUsage::plus);
        if (inBoth > 0) {
            throw new TierException("target " + target + " cannot be emptied into target " + to.orElseThrow() + ": "
                    + inBoth
                    + " objects have a copy in each of the two. Name a third target, or let their rule name one of"
                    + " the two alone");
        }
        Optional<String> exposure = other.filter(_ -> !exposed.isEmpty()).map(name -> describeExposure(exposed, name));
        // Only a new destination is refused, so that a running evacuation can still be paused.
        if (exposure.isPresent() && !other.equals(evacuation.map(Evacuation::to))) {
            throw new TierException("target " + target + " is not evacuated, because " + exposure.get());
        }
        RemoteUsage all = left.plus(stranded);
        long unreadable = evacuation.isPresent() ? countShredded(buckets, target) : 0;
        Optional<Archived> restores = archived(target, archived);
        return new EvacuationStatus(target, evacuation, all, restores, other.flatMap(name -> cost(target, name, all)),
                targets.encrypts(target) && other.filter(name -> !targets.encrypts(name)).isPresent(),
                policies.policiesUsing(target), evacuation.filter(wanted -> !wanted.paused() && all.objects() > 0)
                        .map(wanted -> Stream.concat(exposure.map("some objects stay, because "::concat).stream(),
                                delayReasons(target, wanted.to(), accounts, restores, unreadable, frozen).stream())
                                .toList())
                        .orElse(arriving == 0
                                ? List.of()
                                : List.of(Plural.count(arriving, "object", "is", "are") + " still being uploaded to "
                                        + target)),
                arriving, stranded.objects() + lastOffSite, unreadable);
    }

    /** Returns the target or pair that holds an object once its copy in one target has moved to another. */
    private static String placeAfter(List<String> members, String from, String to) {
        return members.stream().filter(member -> !member.equals(from)).findFirst()
                .map(stays -> TargetRecords.pairName(stays, to)).orElse(to);
    }

    private static String describeExposure(Set<String> buckets, String to) {
        return ("the protected %s %s%s would lose the off-site copy: target %s is at this site. Evacuate to an off-site"
                + " target, or first change \"protect\" in the policy. If %4$s would survive the loss of this site, run:"
                + " spillway target off-site %4$s").formatted(buckets.size() == 1 ? "bucket" : "buckets",
                        String.join(", ", buckets.stream().limit(MAX_REASONS).toList()),
                        buckets.size() > MAX_REASONS ? " and others" : "", NamespaceName.local(to));
    }

    private long countShredded(List<ContainerEntry> containers, String target) throws ObjectStoreException {
        long count = 0;
        for (ContainerEntry container : targets.hasShredded() ? containers : List.<ContainerEntry>of()) {
            count += objects.usageByTarget(container.ref(), targets::isShredded).entrySet().stream()
                    .filter(there -> TargetRecords.members(there.getKey()).contains(target))
                    .mapToLong(there -> there.getValue().objects()).sum();
        }
        return count;
    }

    /** Lists the reasons for delays without contacting a target, which might hang. */
    private List<String> delayReasons(String from, String to, Set<AccountName> accounts, Optional<Archived> archived,
            long shredded,
            List<DeletedHistory> frozen) {
        List<String> waits = new ArrayList<>(frozen.stream().limit(MAX_REASONS).map(DeletedHistory::describe).toList());
        if (shredded > 0) {
            waits.add(
                    Plural.count(shredded, "object")
                            + " of shredded accounts can no longer be read. They stay there until they are deleted");
        }
        Set<AlarmSubject> subjects = Set.of(AlarmKind.TARGET.of(from), AlarmKind.TARGET.of(to),
                AlarmKind.TARGET_FULL.of(to),
                AlarmKind.ARCHIVE_RESTORES.of(from), AlarmKind.OBJECTS_MISSING.of(from),
                AlarmKind.OBJECTS_ALTERED.of(from), AlarmKind.OBJECTS_ARCHIVED.of(from));
        engine.alarms().stream()
                .filter(alarm -> subjects.contains(alarm.about()) || from.equals(alarm.damagedSource()))
                .limit(MAX_REASONS).forEach(alarm -> waits.add(alarm.subject() + ": " + alarm.message()));
        for (String name : List.of(from, to)) {
            // It becomes an alarm only after a minute.
            engine.watch().unresponsiveSince(name)
                    .filter(_ -> waits.stream().noneMatch(told -> told.startsWith("target " + name + ":")))
                    .ifPresent(_ -> waits.add("target " + name + " does not answer"));
        }
        engine.targets().find(to).flatMap(target -> accounts.stream()
                .flatMap(account -> CopyVerifier.findObstacle(target, account).stream()).findFirst())
                .ifPresent(waits::add);
        engine.runs().waitReason(to).ifPresent(budget -> waits
                .add(budget.reason() + budget.until().map(until -> " until " + until).orElse("")));
        archived.filter(archive -> archive.restoring() > 0)
                .ifPresent(archive -> waits.add("%,d restores from the archive class are under way%s".formatted(
                        archive.restoring(),
                        archive.hours().map(hours -> "; each takes up to " + hours + " hours").orElse(""))));
        return waits;
    }

    private Optional<Archived> archived(String target, RemoteUsage held) {
        if (held.remoteObjects() == 0) {
            return Optional.empty();
        }
        Optional<MovePrice> source = policies.price(target);
        return Optional.of(new Archived(held.remoteObjects(), engine.restores().runningCount(target),
                source.flatMap(price -> price.tariff().restores().stream().findFirst()).map(Tariff.Restore::hours),
                source.map(price -> new Cost(price.tariff().earlyDeletionFee(held.bytes()), price.currency()))));
    }

    private Optional<Cost> cost(String from, String to, RemoteUsage held) {
        Optional<MovePrice> source = policies.price(from);
        return policies.price(to).filter(there -> source.isPresent()
                && source.get().currency().equals(there.currency())).map(there -> {
                    Tariff leaves = source.get().tariff();
                    Money reading = leaves.isSameRegion(there.tariff())
                            ? leaves.inRegionReadCost(held.remoteObjects(), held.bytes())
                            : leaves.readCost(new StoredUsage(held.remoteObjects(), held.bytes(), 0, 0,
                                    List.of(0.0, 0.0)),
                                    1);
                    // Packs go as packs, unless each object is to have its own name there.
                    long uploads = there.layout().packObjects() == 1 ? held.objects() : held.remoteObjects();
                    double parts = uploads == 0 ? 0 : uploads * there.layout().parts(held.bytes() / uploads);
                    return new Cost(reading.plus(there.tariff().uploadCost(uploads, parts)),
                            there.currency());
                });
    }

    /** Starts, resumes or pauses an evacuation, and returns its status. */
    public EvacuationStatus set(String target, Evacuation evacuation) throws TierException, ObjectStoreException {
        EvacuationStatus _ = status(target, Optional.of(evacuation.to()));
        targets.setEvacuation(target, Optional.of(evacuation));

        new PolicyAlarms(policies, engine.alarmBook()).updateEvacuationAlarms();
        engine.loop().wake();
        return status(target, Optional.empty());
    }

    /** Cancels an evacuation. Objects that have not moved stay where they are. */
    public void stop(String target) throws TierException, ObjectStoreException {

        targets.setEvacuation(target, Optional.empty());
        new PolicyAlarms(policies, engine.alarmBook()).updateEvacuationAlarms();
    }
}
