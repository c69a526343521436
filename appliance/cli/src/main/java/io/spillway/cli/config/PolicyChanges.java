package io.spillway.cli.config;

import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

import io.spillway.admin.AdminClient;
import io.spillway.admin.AdminClient.RefusedException;
import io.spillway.admin.AdminClient.UnreachableException;
import io.spillway.admin.BillAnswer;
import io.spillway.admin.PlanAnswer;
import io.spillway.admin.ResourceType;
import io.spillway.admin.ResourcesAnswer.SettingChange;
import io.spillway.admin.call.NamespaceCalls;
import io.spillway.admin.call.PolicyCalls;
import io.spillway.cli.common.Confirmation;
import io.spillway.cli.text.Paragraph;
import io.spillway.cli.tiering.PolicyPlanCommand;
import io.spillway.cluster.api.name.NamespaceName;
import io.spillway.cluster.api.text.DataSize;
import io.spillway.policy.Policy;
import io.spillway.policy.check.CheckResult;
import io.spillway.policy.check.PolicyChecker;
import io.spillway.policy.scope.Scope;
import org.jspecify.annotations.Nullable;

/** Previews and applies the policies of a configuration folder. No policy takes effect before its plan is shown. */
final class PolicyChanges {
    /** The appliance keeps no more plans than this. */
    private static final int MAX_HAND_OVER = 16;

    private final AdminClient appliance;
    private final PrintWriter err;
    private final Map<String, PlanAnswer> previewedPlans = new HashMap<>();

    /** The new texts of the policies that give or take buckets, by name. A removed policy has none. */
    private final Map<String, Optional<String>> handOvers = new TreeMap<>();

    PolicyChanges(AdminClient appliance, PrintWriter err) {
        this.appliance = appliance;
        this.err = err;
    }

    /** The appliance compares each policy only with those in force, so new ones are compared here. */
    static List<String> findOverlaps(List<ResourceFile> files) {
        List<String> problems = new ArrayList<>();
        Map<Path, Policy> earlier = new TreeMap<>();
        for (ResourceFile file : files) {
            if (file.type() == ResourceType.POLICY && new PolicyChecker().check(file.settings()
                    .getOrDefault(ResourceType.POLICY_TEXT, "")) instanceof CheckResult.Accepted(Policy policy)) {
                earlier.forEach((path, other) -> {
                    if (Objects.equals(path.getParent(), file.path().getParent())
                            && policy.applies().overlapWith(other.applies()).isPresent()) {
                        problems.add(file.path() + ":1: it applies to some buckets of policy " + other.name()
                                + " too; give each bucket one policy");
                    }
                });
                earlier.put(file.path(), policy);
            }
        }
        return problems;
    }

    /** Finds, among all changes of policy texts, those that pass buckets from one policy to another. */
    void findHandOvers(Map<String, SettingChange> texts) {
        Map<String, Scope> before = new HashMap<>();
        texts.forEach((name, text) -> scopeOf(text.before()).ifPresent(scope -> before.put(name, scope)));
        texts.forEach((taker, text) -> scopeOf(text.after()).ifPresent(after -> before.forEach((giver, scope) -> {
            if (!giver.equals(taker) && NamespaceName.of(taker).contains(giver)
                    && after.overlapWith(scope).isPresent()) {
                handOvers.put(taker, Optional.ofNullable(text.after()));
                handOvers.put(giver, Optional.ofNullable(texts.get(giver)).map(SettingChange::after));
            }
        })));
    }

    static Optional<Scope> scopeOf(@Nullable String text) {
        return text != null && new PolicyChecker().check(text) instanceof CheckResult.Accepted(Policy policy)
                ? Optional.of(policy.applies())
                : Optional.empty();
    }

    /** Returns the policies that take effect together with this one, itself included. */
    private List<String> appliedWith(String name) {
        return handOvers.containsKey(name)
                ? handOvers.keySet().stream().filter(NamespaceName.of(name)::contains).toList()
                : List.of(name);
    }

    /** Returns the plan and cost estimate of a policy change. */
    String preview(String name, SettingChange text)
            throws UnreachableException, RefusedException, InterruptedException {
        AdminClient client = appliance.in(NamespaceName.of(name));
        if (text.after() != null && !isPlannable(client, text.after())) {
            return "Its targets do not exist yet, so apply shows its plan and bill later.\n";
        }
        PlanAnswer plan = plan(client, name, text.after());
        previewedPlans.put(name, plan);
        return PolicyPlanCommand.formatPlan(plan, List.of())
                + estimateCost(client, "Before", text.before()) + estimateCost(client, "After", text.after());
    }

    private static boolean isPlannable(AdminClient client, String text) throws UnreachableException, RefusedException {
        return Stream.of(client.call(NamespaceCalls.list()))
                .anyMatch(namespace -> namespace.name().equals(client.namespace().value()))
                && client.call(PolicyCalls.check(text)).policy() != null;
    }

    /**
     * Applies the policy text, or deletes the policy if the text is null.
     *
     * @return the policies that have changed, in order: several if it is part of a hand-over
     */
    List<String> apply(String name, @Nullable String text, Confirmation confirmation, PrintWriter log)
            throws UnreachableException, RefusedException, InterruptedException {
        AdminClient client = appliance.in(NamespaceName.of(name));
        if (!handOvers.containsKey(name)) {
            client.execute(PolicyCalls.applyConfirmed(confirm(client, name, text, confirmation, log)));
            return List.of(name);
        }
        if (appliedWith(name).size() > MAX_HAND_OVER) {
            throw new RefusedException("more than " + MAX_HAND_OVER + " policies pass buckets to each other;"
                    + " change some of their files first, and the others in a second apply");
        }
        Map<String, String> namesByPlan = new LinkedHashMap<>();
        boolean locks = false;
        for (String each : appliedWith(name)) {
            PlanAnswer plan = confirm(client, each, handOvers.getOrDefault(each, Optional.empty()).orElse(null),
                    confirmation, log);
            namesByPlan.put(plan.plan(), each);
            locks |= plan.irreversible().isPresent();
        }
        return Stream.of(client.call(PolicyCalls.handOver(List.copyOf(namesByPlan.keySet()), locks)))
                .map(plan -> Objects.requireNonNull(namesByPlan.get(plan.plan()))).toList();
    }

    private PlanAnswer confirm(AdminClient client, String name, @Nullable String text, Confirmation confirmation,
            PrintWriter log)
            throws UnreachableException, RefusedException, InterruptedException {
        PlanAnswer plan = plan(client, name, text);
        PlanAnswer seen = previewedPlans.get(name);
        if (seen == null || !Objects.equals(seen.version(), plan.version()) || !buckets(seen).equals(buckets(plan))) {
            log.append(Paragraph.wrapLongLines(PolicyPlanCommand.formatPlan(plan, List.of()) + estimateCost(client,
                    "After", text))).flush();
            confirmation.require("Policy " + name + (text == null ? " will be removed." : " will take effect."));
        }
        if (plan.irreversible().isPresent()) {
            confirmation.require("Policy " + name + " will take effect. " + plan.irreversible().get());
        }
        return plan;
    }

    private static List<List<String>> buckets(PlanAnswer plan) {
        return List.of(plan.gained(), plan.kept(), plan.lost());
    }

    private PlanAnswer plan(AdminClient client, String name, @Nullable String text)
            throws UnreachableException, RefusedException, InterruptedException {
        return PolicyPlanCommand.planAndWait(client,
                text == null ? Map.of("remove", name) : Map.of("text", text, "together", appliedWith(name)), err);
    }

    private String estimateCost(AdminClient client, String when, @Nullable String text)
            throws UnreachableException, InterruptedException {
        if (text == null) {
            return "";
        }
        try {
            BillAnswer bill = PolicyPlanCommand.simulate(client, Map.of("text", text), err);
            return "%s: in 12 months it moves %s and deletes %s, for %s.%n".formatted(when,
                    new DataSize(bill.moved().bytes()), new DataSize(bill.deleted().bytes()),
                    bill.total().complete()
                            ? "%,.2f %s".formatted(bill.total().firstYear(), bill.currency())
                            : "an unknown price");
        } catch (RefusedException e) {
            // A frozen policy has no bill, and must still be replaceable.
            return when + ": no bill, because " + e.getMessage() + "\n";
        }
    }
}
