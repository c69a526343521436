package io.spillway.dashboard.policy;

import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

import io.micronaut.http.HttpStatus;
import io.spillway.admin.AdminClient.RefusedException;
import io.spillway.admin.AdminClient.UnreachableException;
import io.spillway.admin.CheckAnswer;
import io.spillway.admin.InsightsAnswer.InsightBar;
import io.spillway.admin.InsightsAnswer.InsightChart;
import io.spillway.admin.PolicyAnswer;
import io.spillway.admin.SurveyAnswer.SurveyJobAnswer;
import io.spillway.admin.call.PolicyCalls;
import io.spillway.admin.call.SurveyCalls;
import io.spillway.cluster.api.name.NamespaceName;
import io.spillway.dashboard.Visit;
import io.spillway.dashboard.insights.Charts;
import io.spillway.policy.scope.Scope;
import io.spillway.policy.yaml.YamlReader.MalformedYamlException;

/**
 * The text that the editor opens with.
 *
 * @param policy the active policy that the text would replace
 * @param note explains where the text comes from; may be empty
 * @param others where the rule must also go to cover all the selected buckets
 */
public record Draft(Optional<PolicyAnswer> policy, String text, String note, List<Destination> others) {
    /** The tier rule of a policy that a survey or Insights proposes. */
    private static final Pattern PROPOSED_RULE = Pattern
            .compile("- name: (?<name>.+)\\s+when: (?<when>.+)\\s+then: \\{ tier: \"(?<target>[^\"]+)\" }");

    /** An active policy, or an earlier version of it. */
    static Draft ofPolicy(Visit visit, String name, long version) throws UnreachableException, RefusedException {
        PolicyAnswer policy = visit.call(PolicyCalls.show(name));
        if (version != 0 && version != policy.version()) {
            for (PolicyAnswer.Version earlier : visit.call(PolicyCalls.versions(name))) {
                if (earlier.version() == version) {
                    return new Draft(Optional.of(policy), earlier.text(),
                            "This is version " + version + ". Apply it to roll back.", List.of());
                }
            }
        }
        return new Draft(Optional.of(policy), policy.text(), "", List.of());
    }

    static Draft ofSuggestion(Visit visit, String bucket, String name, List<String> targets)
            throws UnreachableException, RefusedException {
        String text = visit.call(PolicyCalls.suggestions(bucket, "")).alternatives().stream()
                .filter(one -> one.name().equals(name)).findFirst()
                .orElseThrow(
                        () -> new RefusedException("the suggestions have expired; open Insights and ask for them again",
                                HttpStatus.NOT_FOUND.getCode()))
                .text();
        return ofProposal(visit, text, bucket, targets, "");
    }

    /** Returns the policy of one of a survey's thresholds. */
    static Draft ofSurvey(Visit visit, String id, String scenario, List<String> targets)
            throws UnreachableException, RefusedException {
        SurveyJobAnswer job = visit.call(SurveyCalls.show(id));
        String text = Optional.ofNullable(job.result()).stream()
                .flatMap(survey -> survey.scenarios().stream()).filter(one -> one.name().equals(scenario)).findFirst()
                .orElseThrow(() -> new RefusedException("the survey has no such threshold; open it on the Offload page",
                        HttpStatus.NOT_FOUND.getCode()))
                .policy();
        return ofProposal(visit, text, Objects.requireNonNullElse(job.bucket(), "archive"), targets,
                "Applying this policy copies nothing from the"
                        + " share. Afterwards, continue with step 2 on the Offload page.");
    }

    /** Fits a proposed policy to this appliance: it names a target that exists, and joins the bucket's own policy. */
    private static Draft ofProposal(Visit visit, String proposed, String bucket, List<String> targets, String note)
            throws UnreachableException, RefusedException {
        Matcher rule = PROPOSED_RULE.matcher(proposed);
        if (!rule.find()) {
            return new Draft(Optional.empty(), proposed, note, List.of());
        }
        String wanted = NamespaceName.local(rule.group("target"));
        String target = targets.contains(wanted)
                ? wanted
                : targets.stream().findFirst().orElse(RuleTemplate.MISSING_TARGET);
        String text = new StringBuilder(proposed).replace(rule.start("target"), rule.end("target"), target).toString();
        return targets.isEmpty() || visit.call(PolicyCalls.check(text)).accepted()
                ? new Draft(Optional.empty(), text, note, List.of())
                : ofRule(visit, new RuleTemplate(rule.group("name"), "", rule.group("when"), RuleTemplate.TIER_ACTION)
                        .withTarget(Optional.of(target)), bucket, "");
    }

    /** A rule for the objects of a bar on the Insights page. */
    static Draft ofBar(Visit visit, String id, Optional<String> target, String bucket, String into)
            throws UnreachableException, RefusedException {
        for (InsightChart chart : visit.call(PolicyCalls.insights(bucket)).charts()) {
            for (InsightBar bar : chart.bars()) {
                if (Charts.id(bar).equals(id)) {
                    String name = bar.label().matches("[\\w ./()-]{1,60}")
                            ? chart.dimension() + " " + bar.label().strip()
                            : "by " + chart.dimension();
                    RuleTemplate rule = new RuleTemplate(name, "", bar.condition(), RuleTemplate.TIER_ACTION);
                    return ofRule(visit, rule.withTarget(target), Objects.requireNonNullElse(bar.bucket(), ""), into);
                }
            }
        }
        throw new RefusedException("the charts have changed; open Insights and select the bar again",
                HttpStatus.NOT_FOUND.getCode());
    }

    /**
     * A new policy with the rule, or the buckets' own policy with the rule added.
     *
     * @param selected a bucket; empty for all buckets
     * @param into the ID of the preferred {@link Destination}
     */
    static Draft ofRule(Visit visit, RuleTemplate rule, String selected, String into)
            throws UnreachableException, RefusedException {
        String bucket = NamespaceName.local(selected);
        List<PolicyAnswer> policies = List.of(visit.call(PolicyCalls.list()));
        Optional<PolicyAnswer> capacity = policies.stream().filter(Draft::isForAllAccounts).findFirst();
        if (rule.freesSpace()) {
            return new Draft(capacity,
                    capacity.map(PolicyAnswer::text).orElseGet(
                            () -> rule.asPolicy(unusedName("capacity", policies), Scope.ANY_ACCOUNT, List.of("*"))),
                    capacity.isPresent() ? "There is a capacity policy for all accounts already, shown unchanged." : "",
                    List.of());
        }
        List<Destination> all = Destination.of(visit,
                policies.stream().filter(policy -> !isForAllAccounts(policy)).toList(), bucket);
        Destination chosen = all.stream().filter(one -> one.id().equals(into)).findFirst().orElse(all.getFirst());
        List<Destination> others = all.stream().filter(one -> !one.equals(chosen)).toList();
        if (chosen.policy().isEmpty()) {
            return new Draft(Optional.empty(),
                    rule.asPolicy(unusedName("archive", policies), NamespaceName.local(chosen.account()),
                            chosen.buckets()),
                    "", others);
        }
        String active = chosen.policy().get().text();
        String problem;
        try {
            String text = (bucket.isEmpty() || chosen.buckets().equals(List.of(bucket)) ? rule : rule.onlyIn(bucket))
                    .insertInto(active);
            CheckAnswer check = visit.call(PolicyCalls.check(text));
            if (check.accepted()) {
                return new Draft(chosen.policy(), text,
                        "A bucket has only one policy, so this draft adds "
                                + (rule.condition().isEmpty()
                                        ? "protection to all buckets of "
                                        : "the rule at the top of ")
                                + chosen.label()
                                + ".",
                        others);
            }
            problem = check.problems().getFirst().message();
        } catch (MalformedYamlException e) {
            problem = String.valueOf(e.getMessage());
        }
        return new Draft(chosen.policy(), active, "These buckets already have " + chosen.label()
                + ", shown unchanged. With the new rule it would be invalid: " + problem + ".", others);
    }

    private static boolean isForAllAccounts(PolicyAnswer policy) {
        return NamespaceName.local(policy.account()).equals(Scope.ANY_ACCOUNT);
    }

    /** A text with another policy's name would replace that policy. */
    private static String unusedName(String wanted, List<PolicyAnswer> policies) {
        List<String> taken = policies.stream().map(PolicyAnswer::policy).map(NamespaceName::local).toList();
        return IntStream.iterate(1, number -> number + 1)
                .mapToObj(number -> number == 1 ? wanted : wanted + "-" + number).filter(name -> !taken.contains(name))
                .findFirst().orElseThrow();
    }

    public String title() {
        return policy.map(active -> "Edit " + active.policy()).orElse("New policy");
    }
}
