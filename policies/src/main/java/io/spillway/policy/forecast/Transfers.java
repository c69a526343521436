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

/** Carries out the moves of a replay: queues them on their lines, commits them when they arrive, and releases the former bytes. */
final class Transfers {
    /** Transfers that finish within this interval count as arriving together. */
    private static final Duration TOGETHER = Duration.ofHours(6);
    /**
     * The throughput of this many final months is used to extrapolate a backlog. Whole months contain whole budget
     * periods.
     */
    private static final int LAST_MONTHS = 6;
    /** How long a protecting copy stays after its version has moved to another target. */
    private static final Duration REPLACED_COPY = Duration.ofDays(30);
    private static final Duration NEVER = Duration.ofDays(1000 * 365);

    private final Policy policy;
    private final Conditions conditions;
    private final Ticks ticks;
    private final Agenda agenda;
    private final TrafficLog log;
    private final Packs packs;
    private final Backups backups;
    private final Replay.Observer observer;
    private final Consumer<Cohort> wake;
    private final Instant lately;
    private final Map<Route, TransferQueue> queues = new HashMap<>();
    /** The transfers that the current run has planned. */
    private final Map<Slot, Map<Batch, List<Cohort>>> planned = new LinkedHashMap<>();
    private final Map<Slot, Instant> arrivals = new HashMap<>();
    /** A pair that is in use gets health checks besides those of its targets. */
    private final Set<String> watched = new HashSet<>();
    private final Map<Aside, List<Cohort>> aside = new HashMap<>();
    private Optional<Instant> finish = Optional.empty();
    private double sentLately;

    private enum Way {
        COPY, OUT, BACK
    }

    private record Route(Destination target, Way way) {}

    private record Slot(Route route, long number) {}

    private record Aside(String bucket, Instant expired) {}

    /** Versions that may share packs. */
    private record Batch(Optional<Rule> rule, String bucket, String from, Instant planned) {}

    /** @param wake schedules a cohort for evaluation in the next run */
    Transfers(Policy policy, Conditions conditions, Ticks ticks, Agenda agenda, TrafficLog log, Packs packs,
            Backups backups,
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
        this.lately = Collections
                .max(List.of(ticks.at(0), ticks.end().atZone(ZoneOffset.UTC).minusMonths(LAST_MONTHS).toInstant()));
    }

    /**
     * Queues a cohort, and returns it with the parts that were split off because they arrive later.
     *
     * @param rule empty for a protecting copy
     */
    List<Cohort> send(Cohort cohort, Optional<Rule> rule, Destination target) {
        Instant now = agenda.now();
        Route route = new Route(target,
                rule.map(by -> by.then() instanceof Action.Recall ? Way.BACK : Way.OUT).orElse(Way.COPY));
        List<Cohort> parts = new ArrayList<>(List.of(cohort));
        for (int i = 0; i < parts.size(); i++) {
            Cohort part = parts.get(i);
            // A move to where the protecting copy is needs no line, no window and no grace period.
            TransferQueue.Sent sent = route.way == Way.OUT && hasCopy(part, target)
                    ? new TransferQueue.Sent(part.count, now)
                    : queues.computeIfAbsent(route, this::queue).send(part, now, TOGETHER);
            if (sent.count() < part.count) {
                parts.add(part.split(sent.count()));
            }
            Slot slot = new Slot(route, Duration.between(now, sent.arrival()).dividedBy(TOGETHER));
            arrivals.merge(slot, sent.arrival(), BinaryOperator.maxBy(Comparator.naturalOrder()));
            planned.computeIfAbsent(slot, _ -> new LinkedHashMap<>())
                    .computeIfAbsent(new Batch(rule, part.traits.bucket(), part.place, now), _ -> new ArrayList<>())
                    .add(part);
            part.moving = true;
        }
        return parts;
    }

    private static boolean hasCopy(Cohort cohort, Destination target) {
        return cohort.place.equals(Cohort.HERE)
                && cohort.share.filter(share -> share.target().equals(target.name())).isPresent();
    }

    /** Protection ignores the window, and recalls ignore the target's budget. */
    private TransferQueue queue(Route route) {
        Conditions.Link link = conditions.links().apply(route.target.name());
        return new TransferQueue(route.way == Way.BACK ? link.download() : link.upload(),
                route.way == Way.COPY ? Window.ALWAYS : policy.window(),
                new BudgetUse(route.way == Way.BACK ? Budget.NONE : link.budget(), link.spent(), ticks.at(0)),
                ticks.end());
    }

    /** Protection does not wait for a run, so the copies that take little time count as made before it. */
    void dispatchCopies() {
        Optional<Slot> first = planned.keySet().stream().filter(slot -> slot.number == 0).findFirst();
        first.ifPresent(slot -> {
            arrive(slot.route, Objects.requireNonNull(planned.remove(slot)));
            if (agenda.now().equals(ticks.at(0))) {
                finished(Objects.requireNonNull(arrivals.get(slot)));
            }
        });
        dispatch();
    }

    /** Schedules the arrival of what was queued. */
    void dispatch() {
        planned.forEach((slot, batches) -> agenda.at(Objects.requireNonNull(arrivals.get(slot)),
                () -> arrive(slot.route, batches)));
        planned.clear();
        arrivals.clear();
    }

    private void finished(Instant at) {
        finish = finish.filter(at::isBefore).or(() -> Optional.of(at));
    }

    private void arrive(Route route, Map<Batch, List<Cohort>> batches) {
        if (route.way != Way.BACK
                && batches.values().stream().flatMap(List::stream).anyMatch(cohort -> !hasCopy(cohort, route.target))) {
            // The owner's marker is read once in a pass that uploads.
            log.add(route.target.name(), Purpose.AUDITS, agenda.now(), Traffic.asking(0, 1));
        }
        String target = route.target.name();
        if (Destination.members(target).size() > 1 && watched.add(target)) {
            conditions.upkeep().ifPresent(upkeep -> agenda.every(upkeep.watchEvery(),
                    times -> log.add(target, Purpose.AUDITS, agenda.now(), Traffic.asking(0, times))));
        }
        batches.forEach((batch, cohorts) -> arrive(route, batch, cohorts));
    }

    private void arrive(Route route, Batch batch, List<Cohort> cohorts) {
        Destination target = route.target;
        boolean fromHere = batch.from.equals(Cohort.HERE);
        List<Cohort> sent = new ArrayList<>();
        Map<Cohort, Runnable> committed = new LinkedHashMap<>();
        for (Cohort cohort : cohorts) {
            if (route.way == Way.COPY
                    ? cohort.deleted
                    : cohort.expired.isAfter(batch.planned) || !isStillWanted(cohort, batch)) {
                done(cohort);
            } else if (hasCopy(cohort, target)) {
                committed.put(cohort, () -> {});
                commit(cohort, route, batch, 0, 0);
            } else {
                sent.add(cohort);
            }
        }
        if (route.way == Way.COPY) {
            sent.sort(Comparator.comparing(cohort -> cohort.created));
        }
        for (Packs.Load load : Packs.loads(sent, target,
                cohort -> fromHere ? Packs.ageGroup(cohort.created, cohort.fileTime, batch.planned) : 0)) {
            double reads = fromHere ? 0 : packs.download(load) / load.packs();
            load.cohorts.forEach(cohort -> committed.put(cohort, depart(cohort, route)));
            if (route.way != Way.BACK) {
                packs.upload(load);
            }
            load.cohorts.forEach(
                    cohort -> commit(cohort, route, batch, load.packsOf(cohort), reads * load.packsOf(cohort)));
        }
        Instant now = agenda.now();
        if (route.way != Way.OUT) {
            release(route, batch, now, committed);
        } else if (!committed.isEmpty() && batch.rule.orElseThrow().then() instanceof Action.Tier tier) {
            agenda.after(
                    tier.keepLocal()
                            .plus(sent.isEmpty() ? Duration.ZERO : conditions.delay(Conditions.Upkeep::releaseGrace)),
                    () -> release(route, batch, now, committed));
        }
    }

    /** Settles what a moving cohort has in a target, and returns what remains to do at its release. */
    private Runnable depart(Cohort cohort, Route route) {
        if (route.way == Way.BACK && policy.protect().target().equals(Optional.of(cohort.place))) {
            // The remote data stays as the protection copy, and is still billed to the same line item.
            cohort.stay.filter(_ -> cohort.copy.isPresent()).ifPresent(stay -> stay.ends(cohort, agenda.now()));
            cohort.copy = cohort.copy.or(() -> cohort.stay);
            return () -> {};
        }
        if (cohort.place.equals(Cohort.HERE)) {
            cohort.share.ifPresent(copy -> packs.drop(cohort, copy, conditions.delay(_ -> REPLACED_COPY)));
            cohort.share = Optional.empty();
        }
        return leave(cohort);
    }

    /** A move out is committed only if the policy still says the same. One that frees capacity is always finished. */
    private boolean isStillWanted(Cohort cohort, Batch batch) {
        Rule rule = batch.rule.orElseThrow();
        return rule.pressure() != null || rule.then() instanceof Action.Recall
                || verdict(cohort).equals(Optional.of(rule.then()));
    }

    private Optional<Action> verdict(Cohort cohort) {
        int rule = cohort.traits.timeline().ruleAt(ticks.from(agenda.now().plusNanos(1)) - 1);
        return rule == Timeline.NO_RULE ? Optional.empty() : Optional.of(policy.rules().get(rule).then());
    }

    private void commit(Cohort cohort, Route route, Batch batch, double uploaded, double reads) {
        Instant now = agenda.now();
        Optional<Replay.Stay> stay = Optional.of(observer.arrived(cohort,
                new Replay.Move(batch.rule, batch.from, route.target.name(), batch.planned, now, uploaded, reads)));
        if (route.way == Way.COPY) {
            cohort.copy = stay;
        } else {
            cohort.stay = stay;
            cohort.place = route.way == Way.BACK ? Cohort.HERE : route.target.name();
            log.move(now, cohort.bytes);
        }
        backups.changed(batch.bucket, cohort.count, 0);
        backups.countPacked(batch.bucket, route.target.name(), inlineBytesFreed(cohort, route, batch));
        sentLately += uploaded > 0 && !now.isBefore(lately) ? cohort.bytes : 0;
        if (cohort.backlog) {
            finished(now);
        }
        cohort.backlog = false;
    }

    /** @param committed the cohorts, each with the action that frees its previous location */
    private void release(Route route, Batch batch, Instant at, Map<Cohort, Runnable> committed) {
        if (route.way == Way.COPY) {
            backups.recoveryPoint(batch.bucket, route.target.name());
        } else if (route.way == Way.OUT) {
            verify(batch.bucket, route.target.name(), at, committed.keySet());
        }
        committed.forEach((cohort, former) -> {
            former.run();
            double inline = inlineBytesFreed(cohort, route, batch);
            backups.countPacked(batch.bucket, route.target.name(), -inline);
            boolean frees = route.way == Way.OUT && batch.from.equals(Cohort.HERE);
            if (frees && verdict(cohort).filter(then -> then instanceof Action.Hold || then instanceof Action.Recall)
                    .isPresent()) {
                leave(cohort).run();
                cohort.place = Cohort.HERE;
            } else if (route.way == Way.OUT) {
                backups.changed(batch.bucket, cohort.count, -inline);
            }
            done(cohort);
        });
    }

    private double inlineBytesFreed(Cohort cohort, Route route, Batch batch) {
        boolean inline = conditions.upkeep().filter(upkeep -> cohort.size() <= upkeep.inlineBytes()).isPresent();
        return inline && route.way == Way.OUT && batch.from.equals(Cohort.HERE) && !cohort.expected()
                ? cohort.bytes
                : 0;
    }

    /** Simulates the steps before a release: a backup that contains the commits, and a check of each pack. */
    private void verify(String bucket, String target, Instant committed, Collection<Cohort> cohorts) {
        backups.cover(bucket, target, committed);
        log.add(target, Purpose.AUDITS, agenda.now(), Traffic.reading(cohorts.stream()
                .flatMap(cohort -> cohort.share.stream()).map(Packs.Share::pack).distinct()
                .mapToDouble(pack -> pack.count).sum(), 0));
    }

    /** An expired cohort joins the history when its undelete ends. A round of protection then frees its local bytes. */
    void setAside(Cohort cohort) {
        Duration local = Collections
                .max(List.of(conditions.delay(Conditions.Upkeep::undelete), policy.protect().keepLocal()));
        policy.protect().target().filter(_ -> policy.protect().history().compareTo(local) > 0)
                .ifPresent(target -> aside.computeIfAbsent(new Aside(cohort.traits.bucket(), agenda.now()), batch -> {
                    // The extra delay puts this after the protection round's own backup.
                    agenda.after(local.plus(Backups.ROUND.multipliedBy(2)), () -> releaseHistory(batch, target));
                    return new ArrayList<>();
                }).add(cohort));
    }

    private void releaseHistory(Aside batch, String target) {
        List<Cohort> local = Objects.requireNonNull(aside.remove(batch)).stream()
                .filter(cohort -> cohort.place.equals(Cohort.HERE) && cohort.share.isPresent()).toList();
        if (!local.isEmpty()) {
            double versions = local.stream().mapToDouble(Cohort::count).sum();
            backups.changed(batch.bucket, versions, 0);
            verify(batch.bucket, target, agenda.now(), local);
            backups.changed(batch.bucket, versions, 0);
        }
    }

    private void done(Cohort cohort) {
        cohort.moving = false;
        wake.accept(cohort);
    }

    /** Detaches a cohort from its remote data, and returns the action that frees that data. */
    Runnable leave(Cohort cohort) {
        Optional<Packs.Share> share = cohort.share;
        List<Replay.Stay> stays = Stream.concat(cohort.stay.stream(), cohort.copy.stream()).toList();
        cohort.share = Optional.empty();
        cohort.stay = Optional.empty();
        cohort.copy = Optional.empty();
        return () -> {
            share.ifPresent(former -> packs.drop(cohort, former, conditions.delay(Conditions.Upkeep::garbageGrace)));
            stays.forEach(stay -> stay.ends(cohort, agenda.now()));
        };
    }

    /** When the first run's moves are over, given the bytes of them that are left at the end. */
    Optional<Instant> finish(double left) {
        double seconds = left / sentLately * Duration.between(lately, ticks.end()).toSeconds();
        if (left == 0) {
            return finish;
        }
        return seconds < NEVER.toSeconds() ? Optional.of(ticks.end().plusSeconds((long) seconds)) : Optional.empty();
    }
}
