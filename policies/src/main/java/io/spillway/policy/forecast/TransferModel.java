package io.spillway.policy.forecast;

import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.BinaryOperator;
import java.util.function.Consumer;
import java.util.stream.Stream;

import io.spillway.policy.Budget;
import io.spillway.policy.Policy;
import io.spillway.policy.Rule;
import io.spillway.policy.Rule.Action;
import io.spillway.policy.Window;
import io.spillway.policy.forecast.TrafficLog.Purpose;

/**
 * Carries out the moves of a replay: queues them on their lines, commits them when they arrive, and releases the former
 * bytes.
 */
final class TransferModel {
    /** Transfers that finish within this interval count as arriving together. */
    private static final Duration ARRIVAL_WINDOW = Duration.ofHours(6);
    /**
     * The throughput of this many final months is used to extrapolate a backlog. Whole months contain whole budget
     * periods.
     */
    private static final int THROUGHPUT_MONTHS = 6;
    /** How long a protecting copy stays after its version has moved to another target. */
    private static final Duration REPLACED_COPY_RETENTION = Duration.ofDays(30);
    private static final Duration NEVER = Duration.ofDays(1000 * 365);

    private final Policy policy;
    private final Conditions conditions;
    private final Ticks ticks;
    private final SimulatedScheduler agenda;
    private final TrafficLog log;
    private final PackModel packs;
    private final BackupModel backups;
    private final Replay.Observer observer;
    private final Consumer<Cohort> wake;
    private final Instant throughputSince;
    private final Map<Route, TransferQueue> queues = new HashMap<>();
    /** The transfers that the current run has planned. */
    private final Map<Slot, Map<Batch, List<Cohort>>> planned = new LinkedHashMap<>();
    private final Map<Slot, Instant> arrivals = new HashMap<>();
    /** A pair that is in use gets health checks besides those of its targets. */
    private final Set<String> watched = new HashSet<>();
    private final Map<ExpiredBatch, List<Cohort>> aside = new HashMap<>();
    private Optional<Instant> finish = Optional.empty();
    private double recentBytesSent;

    private enum Direction {
        COPY, OUT, BACK
    }

    private record Route(Destination target, Direction direction) {}

    private record Slot(Route route, long number) {}

    private record ExpiredBatch(String bucket, Instant expired) {}

    /** Versions that may share packs. */
    private record Batch(Optional<Rule> rule, String bucket, String from, Instant planned) {}

    /** @param wake schedules a cohort for evaluation in the next run */
    TransferModel(Policy policy, Conditions conditions, Ticks ticks, SimulatedScheduler agenda, TrafficLog log,
            PackModel packs,
            BackupModel backups,
            Replay.Observer observer, Consumer<Cohort> wake) {
        this.policy = policy;
        this.conditions = conditions;
        this.ticks = ticks;
        this.agenda = agenda;
        this.log = log;
        this.packs = packs;
        this.backups = backups;
        this.observer = observer;
        this.wake = wake;
        this.throughputSince = Collections
                .max(List.of(ticks.at(0), ticks.end().atZone(ZoneOffset.UTC).minusMonths(THROUGHPUT_MONTHS)
                        .toInstant()));
    }

    /**
     * Queues a cohort, and returns it with the parts that were split off because they arrive later.
     *
     * @param rule empty for a protecting copy
     */
    List<Cohort> send(Cohort cohort, Optional<Rule> rule, Destination target) {
        Instant now = agenda.now();
        Route route = new Route(target,
                rule.map(by -> by.then() instanceof Action.Recall ? Direction.BACK : Direction.OUT)
                        .orElse(Direction.COPY));
        List<Cohort> parts = new ArrayList<>(List.of(cohort));
        for (int i = 0; i < parts.size(); i++) {
            Cohort part = parts.get(i);
            // A move to where the protecting copy is needs no line, no window and no grace period.
            TransferQueue.Sent sent = route.direction == Direction.OUT && hasProtectionCopy(part, target)
                    ? new TransferQueue.Sent(part.count, now)
                    : queues.computeIfAbsent(route, this::queue).send(part, now, ARRIVAL_WINDOW);
            if (sent.count() < part.count) {
                parts.add(part.split(sent.count()));
            }
            Slot slot = new Slot(route, Duration.between(now, sent.arrival()).dividedBy(ARRIVAL_WINDOW));
            arrivals.merge(slot, sent.arrival(), BinaryOperator.maxBy(Comparator.naturalOrder()));
            planned.computeIfAbsent(slot, _ -> new LinkedHashMap<>())
                    .computeIfAbsent(new Batch(rule, part.traits.bucket(), part.location, now), _ -> new ArrayList<>())
                    .add(part);
            part.moving = true;
        }
        return parts;
    }

    private static boolean hasProtectionCopy(Cohort cohort, Destination target) {
        return cohort.location.equals(Cohort.LOCAL)
                && cohort.share.filter(share -> share.target().equals(target.name())).isPresent();
    }

    /** Protection ignores the window, and recalls ignore the target's budget. */
    private TransferQueue queue(Route route) {
        Conditions.Link link = conditions.links().apply(route.target.name());
        return new TransferQueue(route.direction == Direction.BACK ? link.download() : link.upload(),
                route.direction == Direction.COPY ? Window.ALWAYS : policy.window(),
                new BudgetUse(route.direction == Direction.BACK ? Budget.NONE : link.budget(), link.spent(),
                        ticks.at(0)),
                ticks.end());
    }

    /** Protection does not wait for a run, so the copies that take little time count as made before it. */
    void dispatchCopies() {
        Optional<Slot> first = planned.keySet().stream().filter(slot -> slot.number == 0).findFirst();
        first.ifPresent(slot -> {
            arrive(slot.route, Objects.requireNonNull(planned.remove(slot)));
            if (agenda.now().equals(ticks.at(0))) {
                recordFinish(Objects.requireNonNull(arrivals.get(slot)));
            }
        });
        dispatch();
    }

    /** Schedules the arrival of what was queued. */
    void dispatch() {
        planned.forEach((slot, batches) -> agenda.scheduleAt(Objects.requireNonNull(arrivals.get(slot)),
                () -> arrive(slot.route, batches)));
        planned.clear();
        arrivals.clear();
    }

    private void recordFinish(Instant at) {
        finish = finish.filter(at::isBefore).or(() -> Optional.of(at));
    }

    private void arrive(Route route, Map<Batch, List<Cohort>> batches) {
        if (route.direction != Direction.BACK
                && batches.values().stream().flatMap(List::stream).anyMatch(cohort -> !hasProtectionCopy(cohort,
                        route.target))) {
            // The owner's marker is read once in a pass that uploads.
            log.add(route.target.name(), Purpose.AUDITS, agenda.now(), Traffic.metadataRequests(0, 1));
        }
        String target = route.target.name();
        if (Destination.members(target).size() > 1 && watched.add(target)) {
            conditions.upkeep().ifPresent(upkeep -> agenda.scheduleEvery(upkeep.watchEvery(),
                    times -> log.add(target, Purpose.AUDITS, agenda.now(), Traffic.metadataRequests(0, times))));
        }
        batches.forEach((batch, cohorts) -> arrive(route, batch, cohorts));
    }

    private void arrive(Route route, Batch batch, List<Cohort> cohorts) {
        Destination target = route.target;
        boolean fromHere = batch.from.equals(Cohort.LOCAL);
        List<Cohort> sent = new ArrayList<>();
        Map<Cohort, Runnable> committed = new LinkedHashMap<>();
        for (Cohort cohort : cohorts) {
            if (route.direction == Direction.COPY
                    ? cohort.deleted
                    : cohort.expired.isAfter(batch.planned) || !isStillWanted(cohort, batch)) {
                endMove(cohort);
            } else if (hasProtectionCopy(cohort, target)) {
                committed.put(cohort, () -> {});
                commit(cohort, route, batch, 0, 0);
            } else {
                sent.add(cohort);
            }
        }
        if (route.direction == Direction.COPY) {
            sent.sort(Comparator.comparing(cohort -> cohort.created));
        }
        for (PackModel.TransferBatch load : PackModel.groupIntoBatches(sent, target,
                cohort -> fromHere ? PackModel.ageGroup(cohort.created, cohort.fileTime, batch.planned) : 0)) {
            double reads = fromHere ? 0 : packs.download(load) / load.packs();
            load.cohorts.forEach(cohort -> committed.put(cohort, depart(cohort, route)));
            if (route.direction != Direction.BACK) {
                packs.upload(load);
            }
            load.cohorts.forEach(
                    cohort -> commit(cohort, route, batch, load.packsOf(cohort), reads * load.packsOf(cohort)));
        }
        Instant now = agenda.now();
        if (route.direction != Direction.OUT) {
            release(route, batch, now, committed);
        } else if (!committed.isEmpty() && batch.rule.orElseThrow().then() instanceof Action.Tier tier) {
            agenda.scheduleAfter(
                    tier.keepLocal()
                            .plus(sent.isEmpty() ? Duration.ZERO : conditions.delay(Conditions.Upkeep::releaseGrace)),
                    () -> release(route, batch, now, committed));
        }
    }

    /** Settles what a moving cohort has in a target, and returns what remains to do at its release. */
    private Runnable depart(Cohort cohort, Route route) {
        if (route.direction == Direction.BACK && policy.protect().target().equals(Optional.of(cohort.location))) {
            // The remote data stays as the protection copy, and is still billed to the same line item.
            cohort.stay.filter(_ -> cohort.copy.isPresent()).ifPresent(stay -> stay.onDeparture(cohort, agenda.now()));
            cohort.copy = cohort.copy.or(() -> cohort.stay);
            return () -> {};
        }
        if (cohort.location.equals(Cohort.LOCAL)) {
            cohort.share.ifPresent(copy -> packs.drop(cohort, copy, conditions.delay(_ -> REPLACED_COPY_RETENTION)));
            cohort.share = Optional.empty();
        }
        return detachRemoteData(cohort);
    }

    /** A move out is committed only if the policy still says the same. One that frees capacity is always finished. */
    private boolean isStillWanted(Cohort cohort, Batch batch) {
        Rule rule = batch.rule.orElseThrow();
        return rule.pressure() != null || rule.then() instanceof Action.Recall
                || verdict(cohort).equals(Optional.of(rule.then()));
    }

    private Optional<Action> verdict(Cohort cohort) {
        int rule = cohort.traits.timeline().ruleAt(ticks.tickAtOrAfter(agenda.now().plusNanos(1)) - 1);
        return rule == Timeline.NO_RULE ? Optional.empty() : Optional.of(policy.rules().get(rule).then());
    }

    private void commit(Cohort cohort, Route route, Batch batch, double uploaded, double reads) {
        Instant now = agenda.now();
        Optional<Replay.Residency> stay = Optional.of(observer.onArrival(cohort,
                new Replay.Move(batch.rule, batch.from, route.target.name(), batch.planned, now, uploaded, reads)));
        if (route.direction == Direction.COPY) {
            cohort.copy = stay;
        } else {
            cohort.stay = stay;
            cohort.location = route.direction == Direction.BACK ? Cohort.LOCAL : route.target.name();
            log.recordMove(now, cohort.bytes);
        }
        backups.recordChanges(batch.bucket, cohort.count, 0);
        backups.countPacked(batch.bucket, route.target.name(), inlineBytesFreed(cohort, route, batch));
        recentBytesSent += uploaded > 0 && !now.isBefore(throughputSince) ? cohort.bytes : 0;
        if (cohort.backlog) {
            recordFinish(now);
        }
        cohort.backlog = false;
    }

    /** @param committed the cohorts, each with the action that frees its previous location */
    private void release(Route route, Batch batch, Instant at, Map<Cohort, Runnable> committed) {
        if (route.direction == Direction.COPY) {
            backups.recoveryPoint(batch.bucket, route.target.name());
        } else if (route.direction == Direction.OUT) {
            verify(batch.bucket, route.target.name(), at, committed.keySet());
        }
        committed.forEach((cohort, former) -> {
            former.run();
            double inline = inlineBytesFreed(cohort, route, batch);
            backups.countPacked(batch.bucket, route.target.name(), -inline);
            boolean frees = route.direction == Direction.OUT && batch.from.equals(Cohort.LOCAL);
            if (frees && verdict(cohort).filter(then -> then instanceof Action.Hold || then instanceof Action.Recall)
                    .isPresent()) {
                detachRemoteData(cohort).run();
                cohort.location = Cohort.LOCAL;
            } else if (route.direction == Direction.OUT) {
                backups.recordChanges(batch.bucket, cohort.count, -inline);
            }
            endMove(cohort);
        });
    }

    private double inlineBytesFreed(Cohort cohort, Route route, Batch batch) {
        boolean inline = conditions.upkeep().filter(upkeep -> cohort.size() <= upkeep.inlineBytes()).isPresent();
        return inline && route.direction == Direction.OUT && batch.from.equals(Cohort.LOCAL) && !cohort.expected()
                ? cohort.bytes
                : 0;
    }

    /** Simulates the steps before a release: a backup that contains the commits, and a check of each pack. */
    private void verify(String bucket, String target, Instant committed, Collection<Cohort> cohorts) {
        backups.ensureBackedUp(bucket, target, committed);
        log.add(target, Purpose.AUDITS, agenda.now(), Traffic.reading(cohorts.stream()
                .flatMap(cohort -> cohort.share.stream()).map(PackModel.PackSlice::pack).distinct()
                .mapToDouble(pack -> pack.count).sum(), 0));
    }

    /** An expired cohort joins the history when its undelete ends. A round of protection then frees its local bytes. */
    void scheduleHistoryRelease(Cohort cohort) {
        Duration local = Collections
                .max(List.of(conditions.delay(Conditions.Upkeep::undelete), policy.protect().keepLocal()));
        policy.protect().target().filter(_ -> policy.protect().history().compareTo(local) > 0)
                .ifPresent(target -> aside.computeIfAbsent(new ExpiredBatch(cohort.traits.bucket(), agenda.now()),
                        batch -> {
                            // The extra delay puts this after the protection round's own backup.
                            agenda.scheduleAfter(local.plus(BackupModel.ROUND.multipliedBy(2)),
                                    () -> releaseHistory(batch,
                                            target));
                            return new ArrayList<>();
                        }).add(cohort));
    }

    private void releaseHistory(ExpiredBatch batch, String target) {
        List<Cohort> local = Objects.requireNonNull(aside.remove(batch)).stream()
                .filter(cohort -> cohort.location.equals(Cohort.LOCAL) && cohort.share.isPresent()).toList();
        if (!local.isEmpty()) {
            double versions = local.stream().mapToDouble(Cohort::count).sum();
            backups.recordChanges(batch.bucket, versions, 0);
            verify(batch.bucket, target, agenda.now(), local);
            backups.recordChanges(batch.bucket, versions, 0);
        }
    }

    private void endMove(Cohort cohort) {
        cohort.moving = false;
        wake.accept(cohort);
    }

    /** Detaches a cohort from its remote data, and returns the action that frees that data. */
    Runnable detachRemoteData(Cohort cohort) {
        Optional<PackModel.PackSlice> share = cohort.share;
        List<Replay.Residency> stays = Stream.concat(cohort.stay.stream(), cohort.copy.stream()).toList();
        cohort.share = Optional.empty();
        cohort.stay = Optional.empty();
        cohort.copy = Optional.empty();
        return () -> {
            share.ifPresent(former -> packs.drop(cohort, former, conditions.delay(Conditions.Upkeep::garbageGrace)));
            stays.forEach(stay -> stay.onDeparture(cohort, agenda.now()));
        };
    }

    /** When the first run's moves are over, given the bytes of them that are left at the end. */
    Optional<Instant> estimateFinish(double left) {
        double seconds = left / recentBytesSent * Duration.between(throughputSince, ticks.end()).toSeconds();
        if (left == 0) {
            return finish;
        }
        return seconds < NEVER.toSeconds() ? Optional.of(ticks.end().plusSeconds((long) seconds)) : Optional.empty();
    }
}
