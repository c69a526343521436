package io.spillway.policy.forecast;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.spillway.policy.Policy;
import io.spillway.policy.Rule;
import io.spillway.policy.Rule.Action;
import io.spillway.policy.forecast.Timeline.Kind;

/** Simulates a policy's runs over cohorts in time order, with the engine's decisions. An instance is used once. */
public final class Replay {
    private final Policy policy;
    private final Conditions conditions;
    private final Function<String, Destination> destinations;
    private final Observer observer;
    private final Ticks ticks;
    private final SimulatedScheduler agenda;
    private final TrafficLog log;
    private final BackupModel backups;
    private final PackModel packs;
    private final TransferModel transfers;
    private final BudgetUse budget;
    private final List<Cohort> cohorts;
    /** The cohorts to evaluate, by run. An entry is stale if its cohort has been rescheduled. */
    private final Map<Integer, List<Cohort>> due = new HashMap<>();
    private final Set<String> unpriced = new TreeSet<>();
    private boolean budgetBinds;
    private int tick = -1;

    /** Receives the replay's events in time order. A cohort's amounts are valid only during the call. */
    public interface Observer {
        Residency onArrival(Cohort cohort, Move move);

        /** @param place where the versions are */
        void onExpiry(Cohort cohort, Rule rule, String place, Instant at);
    }

    /**
     * A move, a recall or a protecting copy.
     *
     * @param rule empty for a protecting copy
     * @param target that the bytes go to, or that a recall reads
     * @param packs the cohort's share of those that were uploaded; 0 if its protecting copy was there
     * @param reads the requests that fetched it from a target
     */
    public record Move(Optional<Rule> rule, String from, String target, Instant planned, Instant at, double packs,
            double reads) {}

    /** The period that moved versions spend at their destination. */
    public interface Residency {
        /** Reports that this part of the moved versions has left the destination. */
        void onDeparture(Cohort cohort, Instant at);
    }

    public record Amount(double objects, double bytes) {}

    /**
     * @param finish when all that the first run wants to move has arrived; empty if that is nothing, or it never does
     * @param backlog of that, what has not arrived at the end; the finish is extrapolated then
     * @param unpriced targets that a monetary budget blocks
     * @param hidden versions that got a delete marker, and are still stored at the end
     * @param locked versions whose deletion waits for object lock
     * @param merged whether some cohorts stand for many versions
     */
    public record Result(TrafficLog traffic, Optional<Instant> finish, Amount backlog, boolean budgetBinds,
            Set<String> unpriced, Amount hidden, Amount locked, boolean merged) {}

    public Replay(Policy policy, Conditions conditions, Cohorts all, Function<String, Destination> targets,
            Observer observer) {
        Map<String, Destination> known = new HashMap<>();
        this.policy = policy;
        this.conditions = conditions;
        this.destinations = name -> known.computeIfAbsent(name, targets);
        this.observer = observer;
        this.ticks = all.ticks();
        this.cohorts = new ArrayList<>(all.all());
        this.agenda = new SimulatedScheduler(ticks.at(0), ticks.end());
        this.log = new TrafficLog(ticks.at(0), ticks.end());
        this.backups = new BackupModel(agenda, log, all.buckets(), policy, conditions);
        this.packs = new PackModel(agenda, log, backups, conditions, destinations);
        this.budget = new BudgetUse(policy.budget(), conditions.spent(), ticks.at(0));
        this.transfers = new TransferModel(policy, conditions, ticks, agenda, log, packs, backups, observer,
                cohort -> wake(cohort, 0));
    }

    public Result play() {
        cohorts.stream().filter(cohort -> !cohort.traits.target().equals(Cohort.LOCAL))
                .collect(Collectors.groupingBy(cohort -> List.of(cohort.traits.target(), cohort.traits.bucket())))
                .forEach((where, there) -> PackModel
                        .groupIntoBatches(there, destinations.apply(where.getFirst()),
                                cohort -> cohort.traits.ageClass())
                        .forEach(packs::addExisting));
        for (int run = 0; run < ticks.count(); run = ticks.runAtOrAfter(run + 1)) {
            int number = run;
            agenda.scheduleAt(ticks.at(run), () -> run(number));
        }
        cohorts.forEach(cohort -> wake(cohort, cohort.traits.timeline().steps().getFirst().tick()));
        Stream<String> holding = cohorts.stream().flatMap(cohort -> cohort.share.stream())
                .flatMap(share -> Destination.members(share.target()).stream());
        conditions.upkeep().ifPresent(upkeep -> Stream.concat(policy.targets(), holding).distinct().forEach(target -> {
            var audits = new AuditModel(agenda, log, upkeep, packs, backups, destinations.apply(target));
            audits.start();
            if (policy.protect().target().equals(Optional.of(target))) {
                audits.startBackupChecks();
                audits.startTimelineChecks(policy.protect().every());
            }
            agenda.scheduleEvery(upkeep.backupEvery(), times -> backups.runScheduledBackup(target, times));
        }));
        agenda.play();
        Amount backlog = amount(cohort -> cohort.backlog);
        return new Result(log, transfers.estimateFinish(backlog.bytes).filter(_ -> unpriced.isEmpty()), backlog,
                budgetBinds,
                unpriced,
                amount(cohort -> cohort.hidden && !cohort.deleted),
                amount(cohort -> cohort.traits.timeline().first(Kind.LOCKED).isPresent()),
                cohorts.stream().anyMatch(cohort -> cohort.count > 1));
    }

    private Amount amount(Predicate<Cohort> which) {
        return new Amount(cohorts.stream().filter(which).mapToDouble(Cohort::count).sum(),
                cohorts.stream().filter(which).mapToDouble(Cohort::bytes).sum());
    }

    private void wake(Cohort cohort, int from) {
        cohort.nextRunTick = ticks.runAtOrAfter(Math.max(from, tick + 1));
        if (cohort.nextRunTick < ticks.count()) {
            due.computeIfAbsent(cohort.nextRunTick, _ -> new ArrayList<>()).add(cohort);
        }
    }

    private void run(int number) {
        tick = number;
        List<Cohort> woken = Objects.requireNonNullElse(due.remove(tick), List.<Cohort>of()).stream()
                .filter(cohort -> cohort.nextRunTick == tick && !cohort.deleted).distinct()
                .sorted(Cohort.RUN_ORDER).toList();
        List<Cohort> parts = policy.protect().target()
                .map(target -> woken.stream().flatMap(cohort -> protect(cohort, target).stream()).toList())
                .orElse(woken);
        transfers.dispatchCopies();
        parts.forEach(this::visit);
        transfers.dispatch();
    }

    private Optional<Rule> ruleOf(Cohort cohort) {
        int position = cohort.traits.timeline().ruleAt(tick);
        return position == Timeline.NO_RULE ? Optional.empty() : Optional.of(policy.rules().get(position));
    }

    /** Queues the protecting copy of a cohort that lacks one, and returns the cohort in its parts. */
    private List<Cohort> protect(Cohort cohort, String target) {
        if (cohort.bytes == 0 || cohort.share.isPresent() || cohort.moving
                || ruleOf(cohort).filter(Rule::forbidsCopies).isPresent()) {
            return List.of(cohort);
        }
        cohort.backlog |= tick == 0;
        return send(cohort, Optional.empty(), target);
    }

    private void visit(Cohort cohort) {
        Timeline timeline = cohort.traits.timeline();
        timeline.first(Kind.HIDES).filter(_ -> !cohort.hidden).or(() -> timeline.first(Kind.DELETES))
                .filter(step -> step.tick() <= tick && cohort.stays <= tick).ifPresent(step -> expire(cohort, step));
        Optional<Rule> rule = ruleOf(cohort);
        if (rule.isPresent() && rule.get().then() instanceof Action.Store(String wanted) && !cohort.deleted
                && !wanted.equals(cohort.storagePolicy)) {
            cohort.storagePolicy = wanted;
            backups.recordChanges(cohort.traits.bucket(), cohort.count, 0);
        }
        Optional<String> target = rule.flatMap(deciding -> transferTarget(cohort, deciding));
        cohort.backlog = target.isPresent() ? cohort.backlog || tick == 0 : cohort.backlog && cohort.moving;
        if (target.isPresent()) {
            move(cohort, rule.get(), target.get());
        } else {
            sleep(cohort, Integer.MAX_VALUE);
        }
    }

    /** Schedules the cohort's next evaluation for the tick, or for its next change if that is earlier. */
    private void sleep(Cohort cohort, int until) {
        int next = Math.min(until, cohort.traits.timeline().nextChange(tick));
        next = cohort.stays > tick ? Math.min(next, cohort.stays) : next;
        wake(cohort, cohort.traits.busy() > tick ? Math.min(next, cohort.traits.busy()) : next);
    }

    /** The target that a rule moves the cohort to, or recalls it from. */
    private Optional<String> transferTarget(Cohort cohort, Rule rule) {
        boolean here = cohort.location.equals(Cohort.LOCAL);
        if (cohort.bytes == 0 || cohort.moving || cohort.traits.busy() > tick) {
            return Optional.empty();
        }
        return rule.then() instanceof Action.Tier tier
                ? Optional.of(tier.target()).filter(
                        to -> !to.equals(cohort.location) && cohort.stays <= tick && (here || rule.pressure() == null))
                : Optional.of(cohort.location).filter(_ -> rule.then() instanceof Action.Recall && !here);
    }

    private void move(Cohort cohort, Rule rule, String target) {
        if (rule.then() instanceof Action.Recall) {
            cohort.stays = Math.max(cohort.stays, ticks.tickAtOrAfter(agenda.now().plus(policy.minStay())));
        } else {
            BudgetUse.Grant grant = budget.reserve(destinations.apply(target), cohort.size(), cohort.count,
                    rule.pressure() != null, agenda.now());
            if (grant.count() < cohort.count) {
                budgetBinds = true;
                if (grant.retry().equals(Instant.MAX)) {
                    unpriced.add(target);
                }
                if (grant.count() == 0) {
                    sleep(cohort, ticks.tickAtOrAfter(grant.retry()));
                    return;
                }
                cohorts.add(cohort.split(grant.count()));
                sleep(cohorts.getLast(), ticks.tickAtOrAfter(grant.retry()));
            }
        }
        send(cohort, Optional.of(rule), target).forEach(part -> sleep(part, Integer.MAX_VALUE));
    }

    private List<Cohort> send(Cohort cohort, Optional<Rule> rule, String target) {
        List<Cohort> parts = transfers.send(cohort, rule, destinations.apply(target));
        cohorts.addAll(parts.subList(1, parts.size()));
        return parts;
    }

    private void expire(Cohort cohort, Timeline.Step step) {
        observer.onExpiry(cohort, policy.rules().get(step.rule()), cohort.location, agenda.now());
        backups.recordChanges(cohort.traits.bucket(), cohort.count, 0);
        cohort.backlog = false;
        cohort.expired = agenda.now();
        if (step.kind() == Kind.HIDES) {
            cohort.hidden = true;
        } else {
            cohort.deleted = true;
            transfers.scheduleHistoryRelease(cohort);
            agenda.scheduleAfter(
                    Collections.max(List.of(conditions.delay(Conditions.Upkeep::undelete), policy.protect().history())),
                    () -> transfers.detachRemoteData(cohort).run());
        }
    }
}
