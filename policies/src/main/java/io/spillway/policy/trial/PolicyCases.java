package io.spillway.policy.trial;

import java.time.Instant;
import java.time.LocalDate;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

import io.spillway.policy.Policy;
import io.spillway.policy.Policy.PolicyVersion;
import io.spillway.policy.Rule;
import io.spillway.policy.Rule.Action;
import io.spillway.policy.due.Outlook;
import io.spillway.policy.due.Outlook.Due;
import io.spillway.policy.evaluation.Evaluator;
import io.spillway.policy.evaluation.Explanation;
import io.spillway.policy.evaluation.Verdict;
import io.spillway.policy.fact.Facts;
import io.spillway.policy.fact.Truth;
import io.spillway.policy.predicate.MemoryEvaluation;
import io.spillway.policy.predicate.Predicate;
import io.spillway.policy.predicate.Predicate.Leaf;
import io.spillway.policy.yaml.Fields;
import io.spillway.policy.yaml.Problem;
import io.spillway.policy.yaml.Problems;
import io.spillway.policy.yaml.Yaml;
import io.spillway.policy.yaml.YamlReader;
import io.spillway.policy.yaml.YamlReader.MalformedYamlException;

/** The test cases of one policy, read from a file next to it. */
public final class PolicyCases {
    private static final String NONE = "none";
    static final String EXAMPLE = "write cases as \"- { name: old films go, given: { key: a.mov, size: 2GiB, created:"
            + " 2026-01-01 },"
            + " at: 2026-03-01, expect: { rule: films } }\"";

    private static final Pattern PAIR = Pattern.compile("([a-z0-9-]+)[+]([a-z0-9-]+)");

    private final List<Case> cases;

    private PolicyCases(List<Case> cases) {
        this.cases = List.copyOf(cases);
    }

    /**
     * Describes one policy test case. Only the stated expectations are checked.
     *
     * @param line where it begins
     * @param rule that decides; {@value #NONE} if none should
     * @param due when the next rule moves the object, to the second, or {@code day} alone
     * @param activeCapacityRules the capacity rules that are active at the given pool level
     * @param retained until when rules lock the object: a day, an instant or {@value #NONE}
     */
    private record Case(int line, String name, Facts given, Instant at, Optional<String> rule, Optional<String> action,
            Optional<Instant> due, boolean day, Set<String> activeCapacityRules, Optional<String> retained) {}

    /** The result of parsing a file of test cases. */
    public sealed interface ParseResult {
        record Accepted(PolicyCases cases) implements ParseResult {}

        /** The file is invalid. It has at least one problem, and they are in text order. */
        record Rejected(List<Problem> problems) implements ParseResult {
            public Rejected {
                problems = List.copyOf(problems);
            }
        }
    }

    /** The outcomes of all cases, and their coverage of the policy. */
    public record Result(List<Outcome> outcomes, Coverage coverage) {
        public Result {
            outcomes = List.copyOf(outcomes);
        }

        public boolean passed() {
            return outcomes.stream().allMatch(outcome -> outcome.failure().isEmpty());
        }
    }

    /**
     * The outcome of one case.
     *
     * @param failure the expected and the actual behaviour; empty if the case passed
     */
    public record Outcome(int line, String name, Optional<String> failure) {}

    /**
     * How much of the policy the cases try.
     *
     * @param undecided rules that decide in no case
     * @param parts of conditions that were true in all cases, or false in all: a mistake there would not be seen
     */
    public record Coverage(int rules, List<String> undecided, int allParts, List<String> parts) {
        public Coverage {
            undecided = List.copyOf(undecided);
            parts = List.copyOf(parts);
        }
    }

    /** Reads the text of a file with cases for this policy. */
    public static ParseResult read(String text, Policy policy) {
        Problems problems = new Problems();
        try {
            List<Case> cases = new ArrayList<>();
            Fields.of("a file of cases", YamlReader.read(text), Set.of("apiVersion", "policy", "cases"), Set.of(),
                    problems).ifPresent(fields -> {
                        fields.requireVersion();
                        fields.requiredText("policy", "write the policy's name").filter(name -> !name.text().equals(
                                policy.name()))
                                .ifPresent(name -> problems.add(name.at(), "these cases are for policy \""
                                        + name.text() + "\", and this is \"" + policy.name() + "\"",
                                        "take the file of this policy, or correct the name"));
                        fields.requiredList("cases", EXAMPLE).orElse(List.of()).forEach(
                                item -> readCase(item, policy, problems).ifPresent(cases::add));
                    });
            if (problems.isEmpty()) {
                return new ParseResult.Accepted(new PolicyCases(cases));
            }
        } catch (MalformedYamlException e) {
            problems.add(e.position(), String.valueOf(e.getMessage()), e.remedy());
        }
        return new ParseResult.Rejected(problems.inOrder(text));
    }

    private static Optional<Case> readCase(Yaml item, Policy policy, Problems problems) {
        return Fields.of("a case", item, Set.of("name", "given", "at", "expect"), Set.of(), problems)
                .flatMap(fields -> {
                    Optional<String> name = fields.requiredText("name", "give the case a name").map(Yaml.Scalar::text);
                    Optional<Given> given = fields.required("given", EXAMPLE)
                            .flatMap(node -> Given.read(node, policy, problems));
                    Optional<Instant> at = fields.instant("at");
                    Optional<Fields> expect = fields.required("expect", EXAMPLE)
                            .flatMap(node -> Fields.of("\"expect\"", node,
                                    Set.of("rule", "action", "due", "retained"), Set.of(), problems));
                    if (expect.filter(Fields::isEmpty).isPresent()) {
                        problems.add(fields.at("expect"), "the case expects nothing",
                                "name a rule, an action or a due date");
                    }
                    expect.flatMap(wanted -> wanted.optionalText("rule", "write a rule's name, or none")).filter(
                            rule -> !rule.text().equals(NONE)
                                    && policy.rules().stream().map(Rule::name).noneMatch(rule.text()::equals))
                            .ifPresent(rule -> problems.add(rule.at(), "the policy has no rule \"" + rule.text() + "\"",
                                    "correct the name, or write none"));
                    return name.flatMap(called -> given.flatMap(facts -> at.flatMap(instant -> expect.map(
                            wanted -> new Case(fields.at().line(), called, facts.facts(), instant, text(wanted, "rule"),
                                    text(wanted,
                                            "action"),
                                    wanted.has("due") ? wanted.instant("due") : Optional.empty(),
                                    text(wanted, "due").filter(due -> !due.contains("T")).isPresent(),
                                    facts.activeCapacityRules(),
                                    retained(wanted))))));
                });
    }

    private static Optional<String> retained(Fields expect) {
        return text(expect, "retained").flatMap(until -> until.equals(NONE)
                ? Optional.of(NONE)
                : expect.instant("retained").map(instant -> until.contains("T") ? instant.toString() : until));
    }

    static Optional<String> text(Fields fields, String key) {
        return fields.optionalText(key, EXAMPLE).map(Yaml.Scalar::text);
    }

    /** Lets the policy decide over every case. */
    public Result run(Policy policy) {
        List<Outcome> outcomes = new ArrayList<>();
        List<String> undecided = new ArrayList<>(policy.rules().stream().filter(rule -> rule.pressure() == null
                || cases.stream().anyMatch(one -> !one.activeCapacityRules().isEmpty())).map(
                        Rule::name)
                .toList());
        int rules = undecided.size();
        for (Case one : cases) {
            Policy governing = governs(policy, one.given())
                    ? policy.withActiveCapacityRules(one.activeCapacityRules())
                    : policy.narrowed(policy.rules().stream().collect(
                            Collectors.toMap(Rule::name, _ -> Predicate.never())));
            Verdict verdict = Evaluator.evaluate(new PolicyVersion(governing, 1), one.given(), one.at());
            Optional<Policy.Retained> lock = governing.retention(one.given(), one.at());
            lock.ifPresent(retained -> undecided.remove(retained.rule()));
            outcomes.add(new Outcome(one.line(), one.name(),
                    failure(governing, one, expected(one, verdict, lock)).or(() -> failure(one, lock))));
            if (verdict instanceof Verdict.Apply apply) {
                undecided.remove(apply.rule());
            }
        }
        List<String> parts = new ArrayList<>();
        int all = 0;
        for (Rule rule : policy.rules()) {
            for (Leaf leaf : rule.when().leaves().distinct().toList()) {
                all++;
                constantValue(leaf).ifPresent(always -> parts.add("rule \"" + rule.name() + "\": "
                        + Explanation.of(leaf,
                                new Facts(null, null, null, null, null, null, null), Instant.EPOCH).text().replace(
                                        " (it is not known)", "")
                                .replace(" (it is 0)", "")
                        + " is " + always + " in every case"));
            }
        }
        return new Result(outcomes, new Coverage(rules, undecided, all, parts));
    }

    /** A case without a bucket counts as within the policy's scope. */
    private static boolean governs(Policy policy, Facts given) {
        return given.container() == null || policy.applies().covers(policy.applies().account(), given.container());
    }

    /** The one value that a part has in all cases; empty if it was seen both true and false. */
    private Optional<String> constantValue(Leaf leaf) {
        List<Truth> seen = cases.stream().map(one -> leaf.accept(new MemoryEvaluation(one.given(), one.at())))
                .distinct()
                .toList();
        return seen.contains(Truth.TRUE) && seen.contains(Truth.FALSE)
                ? Optional.empty()
                : Optional.of((seen.contains(Truth.TRUE)
                        ? Truth.TRUE
                        : seen.contains(Truth.FALSE)
                                ? Truth.FALSE
                                : Truth.UNKNOWN)
                        .name().toLowerCase(Locale.ROOT));
    }

    /** A rule that retains acts beside the one that decides, so a case may expect either. */
    private static Verdict expected(Case one, Verdict verdict, Optional<Policy.Retained> lock) {
        return lock
                .filter(retained -> one.rule().map(retained.rule()::equals)
                        .orElse(one.action().orElse("").startsWith("retain")))
                .<Verdict>map(retained -> new Verdict.Apply(verdict.policy(), verdict.version(), verdict.unknownRules(),
                        retained.rule(), retained.then()))
                .orElse(verdict);
    }

    /** Compares the retention. An expected day is in the policy's time zone. */
    private static Optional<String> failure(Case one, Optional<Policy.Retained> lock) {
        String until = lock.map(retained -> retained.until().toString()).orElse(NONE);
        String day = lock
                .map(retained -> LocalDate.ofInstant(retained.until(), retained.then().date().zone()).toString())
                .orElse(NONE);
        return one.retained().filter(expected -> !expected.equals(until) && !expected.equals(day))
                .map(expected -> "expected " + (expected.equals(NONE) ? "no retention" : "retention until " + expected)
                        + ", and "
                        + lock.map(retained -> "rule \"" + retained.rule() + "\" retains it until " + until)
                                .orElse("no rule retains it"));
    }

    private static Optional<String> failure(Policy policy, Case one, Verdict verdict) {
        String rule = verdict instanceof Verdict.Apply apply ? apply.rule() : NONE;
        String action = verdict.action().map(Action::toString).orElse(NONE);
        if (one.rule().filter(expected -> !expected.equals(rule)).isPresent()) {
            return Optional.of("expected rule \"" + one.rule().get() + "\", and " + (rule.equals(NONE)
                    ? "no rule matches"
                    : "rule \"" + rule + "\" decides") + explainExpectedRule(policy, one));
        }
        if (one.action().map(PolicyCases::normalisePairs)
                .filter(expected -> !action.equals(expected) && !action.startsWith(expected + " ") && !action
                        .startsWith(expected + ","))
                .isPresent()) {
            return Optional.of("expected action \"" + one.action().get() + "\", and it is \"" + action + "\"");
        }
        Optional<Instant> due = Outlook.of(policy, one.given()).nextDue(one.at()).map(Due::at).filter(
                at -> !at.equals(Instant.MIN));
        ChronoUnit unit = one.day() ? ChronoUnit.DAYS : ChronoUnit.SECONDS;
        if (one.due().isPresent() && !due.map(at -> at.truncatedTo(unit)).equals(one.due().map(at -> at.truncatedTo(
                unit)))) {
            return Optional.of("expected to be due " + one.due().get() + ", and " + due.map(at -> "it is due " + at)
                    .orElse("it never is"));
        }
        return Optional.empty();
    }

    /** Sorts the names in each pair of targets, as actions print them. */
    private static String normalisePairs(String action) {
        return PAIR.matcher(action).replaceAll(pair -> pair.group(1).compareTo(pair.group(2)) <= 0
                ? pair.group()
                : pair.group(2) + "+" + pair.group(1));
    }

    /** Why the expected rule did not decide. */
    private static String explainExpectedRule(Policy policy, Case one) {
        return policy.rules().stream().filter(rule -> one.rule().filter(rule.name()::equals).isPresent()).map(
                rule -> "\n" + Explanation.of(rule, one.given(), one.at()).render().stripTrailing()).findFirst().orElse(
                        "");
    }
}
