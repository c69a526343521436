package io.spillway.policy.check;

import java.math.BigDecimal;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;

import io.spillway.policy.CapacityTrigger;
import io.spillway.policy.DurationText;
import io.spillway.policy.Rule;
import io.spillway.policy.Rule.Action;
import io.spillway.policy.fact.Facts.ElapsedFact;
import io.spillway.policy.language.ConditionLanguage.Compiled;
import io.spillway.policy.predicate.Predicate;
import io.spillway.policy.predicate.Relation;
import io.spillway.policy.yaml.Fields;
import io.spillway.policy.yaml.Problems;
import io.spillway.policy.yaml.Yaml;
import io.spillway.policy.yaml.Yaml.Position;

/** Parses a policy's rules in order, and rejects those that earlier rules shadow. */
final class RulesReader {
    /** The limit exists because every rule is evaluated for every object. */
    private static final int MAX_RULES = 200;
    private static final int MAX_NAME_LENGTH = 100;
    private static final int MAX_STEPS = 10;
    private static final String TIMELINE_REMEDY = "write steps as \"timeline: [{ after: days(30), tier: NAME },"
            + " { after: days(180), tier: OTHER }]\"";
    private static final String EXAMPLE = "write rules as \"- { name: cold, when: 'object.age > days(30)',"
            + " then: { tier: NAME } }\"";

    private final Function<String, Compiled> language;
    private final ActionReader actions;
    private final Problems problems;
    private final Set<String> names = new HashSet<>();
    private final List<Rule> rules = new ArrayList<>();

    RulesReader(Function<String, Compiled> language, ActionReader actions, Problems problems) {
        this.language = language;
        this.actions = actions;
        this.problems = problems;
    }

    static String example() {
        return EXAMPLE;
    }

    List<Rule> read(List<Yaml> items) {
        if (items.size() > MAX_RULES) {
            problems.add(items.get(MAX_RULES).at(), "more than " + MAX_RULES + " rules", "join some by ||");
            return List.of();
        }
        items.forEach(this::readRule);
        return List.copyOf(rules);
    }

    private void readRule(Yaml item) {
        Fields.of("a rule", item, Set.of("name", "when", "until", "order", "then", "timeline"),
                Set.of("budget", "priority"),
                problems).ifPresent(fields -> {
                    if (fields.has("timeline")) {
                        readTimeline(fields);
                    } else {
                        readRule(fields);
                    }
                });
    }

    private void readRule(Fields fields) {
        Optional<String> name = fields.requiredText("name", "give the rule a name, unique in the policy").flatMap(
                this::name);
        Optional<Yaml.Scalar> written = fields.requiredText("when",
                "write a condition, as in \"when: 'object.age > days(30)'\"");
        Optional<Compiled> when = written.flatMap(this::compileCondition);
        Optional<Action> then = fields.required("then", ActionReader.remedy())
                .flatMap(node -> actions.read(node, language));
        if (when.isPresent() && when.get() instanceof Compiled.CapacityCondition(var pool, var objects)) {
            Optional<CapacityTrigger.Watermark> until = readLowWatermark(fields, pool, written.orElseThrow().at());
            then.ifPresent(action -> validateCapacityRule(fields, action));
            if (name.isPresent() && then.isPresent() && until.isPresent()) {
                rules.add(Rule.capacityRule(name.get(), new CapacityTrigger(pool, until.get(), objects), then.get()));
            }
            return;
        }
        for (String key : List.of("until", "order")) {
            if (when.isPresent() && fields.has(key)) {
                problems.add(fields.at(key), "\"" + key + "\" belongs to a rule that frees space",
                        "begin \"when\" with a mark, as in \"when: pool.used > 0.85\"");
            }
        }
        if (name.isPresent() && then.isPresent() && when.isPresent()
                && when.get() instanceof Compiled.Ready(Predicate predicate)) {
            Rule rule = new Rule(name.get(), predicate, then.get());
            if (then.get().equals(new Action.Hold(Optional.of(false)))
                    && predicate.folderDepths().findAny().isPresent()) {
                problems.add(written.orElseThrow().at(),
                        "a hold that asks about a folder cannot keep copies at the site",
                        "write \"hold: { copy: true }\", or choose the objects by their keys or tags");
            }
            rejectUnreachable(rule, written.orElseThrow().at());
            rules.add(rule);
        }
    }

    /** Holds the action that a timeline applies from a given age on. */
    private record Step(Age age, Action then) {}

    /** @param length by which steps are ordered */
    private record Age(Predicate reached, Duration length, String text) {}

    /** Each step becomes a rule, the latest first: the latest that an object has reached decides. */
    private void readTimeline(Fields fields) {
        for (String key : List.of("then", "until", "order")) {
            if (fields.has(key)) {
                problems.add(fields.at(key), "\"" + key + "\" does not go with \"timeline\"", TIMELINE_REMEDY);
            }
        }
        Optional<String> name = fields.requiredText("name", "give the rule a name, unique in the policy").flatMap(
                this::name);
        Optional<Yaml.Scalar> written = fields.requiredText("when",
                "write which objects the timeline is for; \"when: 'true'\" is all of them");
        Optional<Compiled> when = written.flatMap(this::compileCondition);
        List<Step> steps = readSteps(fields);
        if (when.isEmpty() || name.isEmpty()) {
            return;
        }
        if (!(when.get() instanceof Compiled.Ready(Predicate objects))
                || Stream.of(ElapsedFact.values()).anyMatch(objects::dependsOn)) {
            problems.add(written.orElseThrow().at(), "the times of a timeline are those of its steps",
                    "leave object.age, object.idle and the pool out of \"when\", or write rules with \"then\" instead");
            return;
        }
        for (Step step : steps) {
            Rule rule = new Rule(name.get() + ", after " + step.age().text(),
                    Predicate.and(List.of(objects, step.age().reached())), step.then());
            rejectUnreachable(rule, written.orElseThrow().at());
            rules.add(rule);
        }
    }

    private List<Step> readSteps(Fields fields) {
        List<Yaml> items = fields.requiredList("timeline", TIMELINE_REMEDY).orElse(List.of());
        if (items.size() > MAX_STEPS) {
            problems.add(items.get(MAX_STEPS).at(), "more than " + MAX_STEPS + " steps", "leave some out");
            return List.of();
        }
        List<Step> steps = new ArrayList<>();
        for (Yaml item : items) {
            Fields.of("a step", item, Set.of("after", "tier", "keep", "store"), Set.of(), problems).ifPresent(step -> {
                Optional<Age> age = step.requiredText("after", TIMELINE_REMEDY).flatMap(this::age);
                Optional<Action> then = step.has("store")
                        ? actions.readAction(step)
                        : step.required("tier", TIMELINE_REMEDY).flatMap(_ -> actions.readAction(step));
                if (age.isPresent() && then.isPresent()) {
                    if (steps.stream().anyMatch(other -> other.age().equals(age.get()))) {
                        problems.add(step.at("after"), "two steps come at the same age", "leave one out");
                    } else {
                        steps.add(new Step(age.get(), then.get()));
                    }
                }
            });
        }
        steps.sort(Comparator.comparing((Step step) -> step.age().length()).reversed());
        return List.copyOf(steps);
    }

    /** An age is written as in conditions. */
    private Optional<Age> age(Yaml.Scalar after) {
        Compiled compiled = language.apply("object.age >= " + after.text());
        if (compiled instanceof Compiled.Ready(Predicate.NowIs age)
                && age.date().formatOffset(DurationText::format).isPresent()) {
            return age.date().formatOffset(DurationText::format)
                    .map(text -> new Age(age, Duration.between(Instant.EPOCH, age.date().from(Instant.EPOCH)), text));
        }
        if (compiled instanceof Compiled.Ready(Predicate.ElapsedIs age)
                && age.fact() == ElapsedFact.AGE && age.relation() == Relation.GREATER_OR_EQUAL) {
            return Optional.of(new Age(age, age.duration(), DurationText.format(age.duration())));
        }
        problems.add(after.at(), "\"" + after.text() + "\" is not an age", "write days, as in \"after: days(30)\"");
        return Optional.empty();
    }

    private Optional<CapacityTrigger.Watermark> readLowWatermark(Fields fields, CapacityTrigger.Watermark from,
            Position at) {
        String remedy = "write \"when: pool.used > 0.85\" and \"until: pool.used < 0.75\", or both with pool.free";
        Optional<Yaml.Scalar> written = fields.requiredText("until", remedy);
        Optional<Compiled> until = written.flatMap(this::compileCondition);
        if (until.isEmpty()) {
            return Optional.empty();
        }
        if (until.get() instanceof Compiled.CapacityCondition(var mark, var objects)
                && objects.equals(Predicate.always())
                && from.isHighWatermark() && mark.isLowWatermark() && mark.fact() == from.fact()
                && (mark.fact() == CapacityTrigger.Fact.USED
                        ? mark.value() <= from.value() && mark.value() > 0 && from.value() < 1
                        : mark.value() >= from.value())) {
            return Optional.of(mark);
        }
        if (rejectIfNotFraction(from, at) || until.get() instanceof Compiled.CapacityCondition(var mark, _)
                && rejectIfNotFraction(mark, written.orElseThrow().at())) {
            return Optional.empty();
        }
        if (!(until.get() instanceof Compiled.CapacityCondition(var end, var rest)) || end.fact() != from.fact()
                || !rest.equals(Predicate.always())) {
            problems.add(written.orElseThrow().at(), "\"until\" has to be one comparison of " + from.fact().written()
                    + ", which \"when\" compares", remedy);
            return Optional.empty();
        }
        problems.add(from.isHighWatermark() ? written.orElseThrow().at() : at,
                "a rule that frees space must stop at a lower pool usage than it starts at", remedy);
        return Optional.empty();
    }

    /** Reports a level that no pool has, which is usually a percentage. */
    private boolean rejectIfNotFraction(CapacityTrigger.Watermark mark, Position at) {
        if (mark.fact() != CapacityTrigger.Fact.USED || (mark.value() > 0 && mark.value() < 1)) {
            return false;
        }
        BigDecimal percent = BigDecimal.valueOf(mark.value() > 1 && mark.value() < 100 ? mark.value() : 85)
                .stripTrailingZeros();
        problems.add(at, "pool.used is a fraction, so a mark lies between 0 and 1",
                "for " + percent.toPlainString() + "%, write " + percent.movePointLeft(2).toPlainString());
        return true;
    }

    private void validateCapacityRule(Fields fields, Action action) {
        if (!(action instanceof Action.Tier tier)) {
            problems.add(fields.at("then"), "a rule on pool usage must free space, and this action frees none",
                    "write \"then: { tier: NAME }\"");
        } else if (!tier.keepLocal().isZero()) {
            problems.add(fields.at("then"), "\"keep\" would leave the local copy where space is needed",
                    "leave \"keep\" out of this rule");
        }
        fields.optionalText("order", "write \"order: coldest\"").filter(order -> !order.text().equals("coldest"))
                .ifPresent(order -> problems.add(order.at(), "unknown order \"" + order.text() + "\"",
                        "write \"order: coldest\", which is also the default"));
    }

    private Optional<String> name(Yaml.Scalar scalar) {
        String name = scalar.text();
        if (name.length() > MAX_NAME_LENGTH || name.codePoints().anyMatch(Character::isISOControl)) {
            problems.add(scalar.at(), "the rule's name is too long, or holds control characters",
                    "use up to " + MAX_NAME_LENGTH + " characters on one line");
            return Optional.empty();
        }
        if (!names.add(name)) {
            problems.add(scalar.at(), "rule \"" + name + "\" appears twice", "give each rule a name of its own");
        }
        return Optional.of(name);
    }

    private Optional<Compiled> compileCondition(Yaml.Scalar scalar) {
        return switch (language.apply(scalar.text())) {
            case Compiled.Ready ready -> Optional.of(ready);
            case Compiled.CapacityCondition pressure -> Optional.of(pressure);
            case Compiled.Refused(var faults) -> {
                faults.forEach(fault -> problems.add(scalar.places().apply(fault.offset()), fault.message(), fault
                        .remedy()));
                yield Optional.empty();
            }
        };
    }

    /** A rule that can never decide is a mistake in it or in one before it. */
    private void rejectUnreachable(Rule rule, Position at) {
        if (Satisfiability.isUnsatisfiable(rule.when())) {
            problems.add(at, "rule \"" + rule.name() + "\" can never match",
                    "correct the condition, or remove the rule");
            return;
        }
        rules.stream().filter(earlier -> !rule.retains() && earlier.precedence() == rule.precedence()).filter(
                earlier -> earlier.when().equals(rule.when()) || earlier.when().equals(Predicate.always())
                        && !rule.when().dependsOnVersionPosition())
                .findFirst()
                .ifPresent(earlier -> problems.add(at, "rule \"" + rule.name() + "\" is never reached: rule \""
                        + earlier.name() + "\" before it matches whatever this one matches",
                        "put this rule first, or narrow the other"));
    }
}
