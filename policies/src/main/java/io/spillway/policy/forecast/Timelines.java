package io.spillway.policy.forecast;

import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

import io.spillway.policy.Policy;
import io.spillway.policy.Policy.PolicyVersion;
import io.spillway.policy.Rule.Action;
import io.spillway.policy.due.Outlook;
import io.spillway.policy.due.OutlookCache.ObjectGroup;
import io.spillway.policy.evaluation.Evaluator;
import io.spillway.policy.evaluation.Verdict;
import io.spillway.policy.fact.Facts;
import io.spillway.policy.fact.Facts.Rank;
import io.spillway.policy.forecast.Timeline.Kind;
import io.spillway.policy.forecast.Timeline.Step;
import org.jspecify.annotations.Nullable;

/**
 * Works out timelines by S3's rules for versions and locks. An expiry changes the places of a key's other versions, so
 * noncurrent ones must come key by key, the latest first. For one thread.
 */
final class Timelines {
    /** Only this many of the nearest newer versions affect a version's position. */
    private static final int MAX_NEWER_VERSIONS = 100;

    private final Policy policy;
    private final Optional<PolicyVersion> pressed;
    private final Ticks ticks;
    private final boolean judgesOld;
    private final boolean ownLocks;
    private final Map<String, Integer> positions = new HashMap<>();
    /** The newer versions of the current key, nearest first. */
    private final Deque<Newer> newer = new ArrayDeque<>();
    /** The tick from which a new delete marker is on top of the key at hand. */
    private int marked = Integer.MAX_VALUE;

    private record Newer(int gone, @Nullable Instant replaced) {}

    Timelines(Policy policy, Conditions conditions, Ticks ticks) {
        this.policy = policy;
        this.pressed = conditions.pressed().filter(next -> !next.equals(policy))
                .map(next -> new PolicyVersion(next, 0));
        this.ticks = ticks;
        this.ownLocks = policy.dependsOnOwnLocks();
        this.judgesOld = policy.appliesToNoncurrent(false);
        policy.rules().forEach(rule -> positions.put(rule.name(), positions.size()));
    }

    /** Begins the noncurrent versions of a key, given the timeline of its current one. */
    void beginKey(Optional<Timeline> current) {
        newer.clear();
        marked = current.flatMap(timeline -> timeline.first(Kind.HIDES)).map(step -> step.tick() + 1)
                .orElse(Integer.MAX_VALUE);
        current.flatMap(timeline -> timeline.first(Kind.DELETES)).filter(_ -> marked < ticks.count())
                .ifPresent(step -> newer.add(new Newer(step.tick() + 1, ticks.at(marked - 1))));
    }

    Timeline of(Version version, ObjectGroup alike, boolean expected) {
        int born = expected ? ticks.tickAtOrAfter(version.created()) : 0;
        List<Step> steps = new ArrayList<>(4);
        steps.add(new Step(born, Kind.DECIDES, Timeline.NO_RULE));
        if (version.facts().place().isCurrent()) {
            current(version, expected
                    ? terms(version, alike.factsIfWritten(version.created()))
                    : ownLocks ? terms(version, version.facts()) : alike.intervals(version.facts()), born, steps);
        } else {
            noncurrent(version, steps);
        }
        return new Timeline(steps);
    }

    /** Only a versioned bucket can have object lock. */
    private List<Outlook.RuleInterval> terms(Version version, Facts facts) {
        return (ownLocks && version.versioned()
                ? Outlook.withOwnLocks(policy, facts, ticks.at(0))
                : Outlook.of(policy, facts)).intervals();
    }

    private boolean isHeldAsItIs(Version version, int tick) {
        return Evaluator.evaluate(new PolicyVersion(policy, 0), version.facts(), ticks.at(tick)).action()
                .filter(Action.Hold.class::isInstance).isPresent();
    }

    private void current(Version version, List<Outlook.RuleInterval> terms, int born, List<Step> steps) {
        Facts facts = version.facts();
        int from = born;
        if (born == 0 && pressed.isPresent()
                && Evaluator.evaluate(pressed.get(), afterFirstRun(version),
                        ticks.at(0)) instanceof Verdict.Apply verdict
                && positions.containsKey(verdict.rule())
                && policy.rules().get(position(verdict.rule())).pressure() != null) {
            from = 1;
            add(steps, 0, Kind.DECIDES, position(verdict.rule()));
            add(steps, from, Kind.DECIDES, Timeline.NO_RULE);
        }
        addSteps(version, terms, version.versioned() && !facts.place().marker() ? Kind.HIDES : Kind.DELETES,
                from, ticks.count(), steps);
        if (judgesOld && steps.getLast().kind() == Kind.HIDES) {
            int hidden = steps.getLast().tick();
            // The marker is written a moment after its run began.
            Rank behind = new Rank(2, ticks.at(hidden).plusMillis(1), false);
            addSteps(version, terms(version, facts.withRank(behind)), Kind.DELETES, hidden + 1,
                    ticks.count(), steps);
        }
    }

    private Facts afterFirstRun(Version version) {
        return policy.lock(version.facts(), ticks.at(0)).filter(_ -> version.versioned())
                .map(lock -> version.facts().lockedAtLeastUntil(lock.until())).orElse(version.facts());
    }

    private void noncurrent(Version version, List<Step> steps) {
        Rank now = version.facts().place();
        for (int from = 0; from < ticks.count() && steps.getLast().kind() != Kind.DELETES;) {
            int until = marked > from ? Math.min(marked, ticks.count()) : ticks.count();
            long number = now.number() + (marked <= from ? 1 : 0);
            Instant replaced = now.replaced();
            boolean adjacent = true;
            for (Newer other : newer) {
                adjacent &= other.gone <= from;
                replaced = adjacent ? other.replaced : replaced;
                number -= other.gone <= from ? 1 : 0;
                until = other.gone > from ? Math.min(until, other.gone) : until;
            }
            Facts facts = version.facts().withRank(new Rank(Math.max(2, number), replaced, now.marker()));
            addSteps(version, terms(version, facts), Kind.DELETES, from, until, steps);
            from = until;
        }
        newer.addFirst(
                new Newer(steps.getLast().kind() == Kind.DELETES ? steps.getLast().tick() + 1 : Integer.MAX_VALUE,
                        now.replaced()));
        if (newer.size() > MAX_NEWER_VERSIONS) {
            newer.removeLast();
        }
    }

    /** Adds the steps between two ticks, and stops at an expiry. */
    private void addSteps(Version version, List<Outlook.RuleInterval> terms, Kind expiry, int from, int until,
            List<Step> steps) {
        for (Outlook.RuleInterval term : terms) {
            int begin = Math.max(from, ticks.tickAtOrAfter(term.from()));
            int end = Math.min(until, ticks.tickAtOrAfter(term.until()));
            if (ownLocks && begin < end && term.rule().isHold() && !isHeldAsItIs(version, begin)) {
                // Protection copies a version before its first run locks it.
                begin = Math.max(begin, ticks.runAtOrAfter(steps.getFirst().tick()) + 1);
            }
            if (begin >= end) {
                continue;
            }
            int rule = position(term.rule().name());
            if (term.rule().then() instanceof Action.Expire) {
                int free = expiry == Kind.HIDES
                        ? 0
                        : ticks.tickAtOrAfter(Objects.requireNonNullElse(version.facts().lockedUntil(), Instant.MIN));
                if (free > begin) {
                    add(steps, begin, Kind.LOCKED, rule);
                }
                int run = ticks.runAtOrAfter(Math.max(Math.max(begin, free),
                        ticks.tickAtOrAfter(version.pinnedUntil())));
                if (run < end) {
                    add(steps, run, expiry, rule);
                    return;
                }
            } else {
                add(steps, begin, Kind.DECIDES, rule);
                add(steps, end, Kind.DECIDES, Timeline.NO_RULE);
            }
        }
    }

    private void add(List<Step> steps, int tick, Kind kind, int rule) {
        if (tick < ticks.count()) {
            if (steps.getLast().tick() == tick) {
                steps.removeLast();
            }
            steps.add(new Step(tick, kind, rule));
        }
    }

    private int position(String rule) {
        return Objects.requireNonNull(positions.get(rule));
    }
}
