package io.spillway.policy.bill;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.spillway.policy.Policy;
import io.spillway.policy.Rule;
import io.spillway.policy.Rule.Action;
import io.spillway.policy.Window;
import io.spillway.policy.bill.Prognosis.Caveat;
import io.spillway.policy.bill.Prognosis.Figure;
import io.spillway.policy.fact.Facts;
import io.spillway.policy.forecast.Replay;
import io.spillway.policy.forecast.TrafficLog;

/**
 * Describes the assumptions and unknowns behind a bill's figures.
 *
 * @param lines the line items that move or delete something
 * @param versioningKnown whether it is known for every object if an expiry leaves a noncurrent version
 */
record Caveats(Policy policy, BillingTerms terms, Replay.Result result, List<LineItem> lines, boolean versioningKnown) {
    List<Caveat> collect() {
        return Stream.of(about(Figure.MOVED, moveCaveats()), about(Figure.DELETED, deletionCaveats()),
                about(Figure.FINISH, finishCaveats()),
                about(Figure.COST, costCaveats())).flatMap(some -> some).toList();
    }

    private static Stream<Caveat> about(Figure figure, List<String> texts) {
        return texts.stream().map(text -> new Caveat(figure, text));
    }

    private List<String> moveCaveats() {
        List<String> found = readCaveats(rule -> !(rule.then() instanceof Action.Expire));
        policy.rules().stream().filter(rule -> rule.pressure() != null)
                .forEach(rule -> found.add(terms.conditions().pressed().isPresent()
                        ? "rule \"" + rule.name()
                                + "\" is counted at today's pool level, and acts again whenever the pool is"
                                + " past its mark"
                        : "rule \"" + rule.name() + "\" is not counted, since the pool's level is unknown"));
        result.unpriced()
                .forEach(target -> found.add("nothing moves to target " + target
                        + ", which has no prices in the currency of "
                        + describeBudget() + "; write the budget as a size, or enter them with: spillway"
                        + " target prices set"));
        if (result.backlog().bytes() > 0 && result.unpriced().isEmpty()) {
            found.add("of what is due now, " + formatAmount(result.backlog(), "object") + " will still wait "
                    + (terms.until().isPresent() ? "at the end" : "after a year"));
        }
        if (transfers().findAny().isPresent() && terms.growth() instanceof BillingTerms.Growth.None) {
            found.add("future writes and deletions by clients are unknown, and left out");
        }
        return found;
    }

    private List<String> readCaveats(Predicate<Rule> which) {
        return policy.rules().stream().filter(which).filter(
                rule -> rule.when().dependsOn(Facts.ElapsedFact.IDLE) || rule.when().folderDepths().findAny()
                        .isPresent())
                .map(rule -> "rule \"" + rule.name() + "\" is counted as if nothing were "
                        + (rule.when().folderDepths().findAny().isPresent() ? "read, added or deleted" : "read")
                        + " from now on; without a recorded read, idle time counts from the write")
                .collect(Collectors.toCollection(ArrayList::new));
    }

    private List<String> deletionCaveats() {
        List<String> found = readCaveats(rule -> rule.then() instanceof Action.Expire);
        if (result.hidden().objects() > 0) {
            found.add("in versioned buckets, " + formatAmount(result.hidden(), "object")
                    + " will only get a delete marker: the bytes stay,"
                    + " and are still billed"
                    + (policy.rules().stream()
                            .anyMatch(rule -> rule.then() instanceof Action.Expire && rule.when()
                                    .dependsOnVersionPosition())
                                            ? ""
                                            : ". No rule of this policy removes old versions; one with"
                                                    + " object.noncurrentAge would"));
        }
        if (result.locked().objects() > 0) {
            found.add("object lock delays the deletion of " + formatAmount(result.locked(), "version"));
        }
        if (lines.stream().anyMatch(line -> line.action instanceof Action.Expire)) {
            if (!versioningKnown) {
                found.add(
                        "where a bucket has or had versioning, the bytes may stay as old versions; this counts"
                                + " them as gone");
            }
            if (policy.brake() < 100) {
                found.add("this assumes that an operator allows what exceeds " + policy.brake()
                        + " % of a bucket in a day");
            }
        }
        lines.stream().flatMap(
                line -> line.action instanceof Action.Expire expire ? expire.requires().stream() : Stream.empty())
                .distinct()
                .forEach(site -> found.add("this assumes that site " + site + " has the copies in time"));
        return found;
    }

    private List<String> finishCaveats() {
        if (result.finish().isEmpty()) {
            return result.backlog().bytes() > 0
                    ? List.of("the objects that are due now never finish moving under these limits")
                    : List.of();
        }
        List<String> limits = transfers().map(line -> terms.conditions().links().apply(line.target).basis()).distinct()
                .collect(Collectors.toCollection(ArrayList::new));
        if (result.budgetBinds()) {
            limits.addFirst(describeBudget());
        }
        if (!policy.window().equals(Window.ALWAYS)) {
            limits.add("the window " + policy.window());
        }
        List<String> found = new ArrayList<>(
                List.of("this assumes a run now, and no other traffic. It follows " + String.join("; ", limits)));
        transfers().flatMap(line -> line.fetched.keySet().stream()).distinct()
                .filter(from -> Optional.ofNullable(terms.targets().get(from))
                        .filter(prices -> !prices.restores().isEmpty()).isPresent())
                .forEach(from -> found.add("restores from the archive class of target " + from + " add hours"));
        return found;
    }

    private List<String> costCaveats() {
        List<String> found = new ArrayList<>();
        if (transfers().findAny().isPresent()) {
            found.add((terms.readShare() == 0 ? "reads by clients and savings" : "savings")
                    + " from compression are unknown, and left out");
        }
        if (terms.conditions().upkeep().isPresent()
                && lines.stream().anyMatch(line -> !line.target.equals(LineItem.LOCAL))) {
            found.add(
                    "this includes upkeep: a target gets health checks, listings and backups even while all"
                            + " buckets are idle;"
                            + " a lower tier.audit-requests makes listings rarer");
        }
        if (result.merged() && result.traffic().targets().stream()
                .anyMatch(target -> result.traffic().sum(target, 0, Integer.MAX_VALUE, TrafficLog.Purpose.COMPACTION)
                        .uploads() > 0)) {
            found.add("compaction costs less if objects with neighbouring keys leave together");
        }
        return found;
    }

    private Stream<LineItem> transfers() {
        return lines.stream().filter(line -> !(line.action instanceof Action.Expire));
    }

    private String describeBudget() {
        return policy.budget().limits().stream().map(Object::toString)
                .collect(Collectors.joining(" and ", "the budget of ", ""));
    }

    private static String formatAmount(Replay.Amount amount, String noun) {
        long count = Math.round(amount.objects());
        return String.format(Locale.ROOT, "%,d %s%s (%s)", count, noun, count == 1 ? "" : "s",
                ProtectionCost.formatSize(Math.round(amount.bytes())));
    }
}
