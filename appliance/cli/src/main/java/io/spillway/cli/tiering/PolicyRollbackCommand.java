package io.spillway.cli.tiering;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

import io.spillway.admin.AdminClient;
import io.spillway.admin.AdminClient.RefusedException;
import io.spillway.admin.BillAnswer;
import io.spillway.admin.PlanAnswer;
import io.spillway.admin.PolicyAnswer;
import io.spillway.admin.RecallJobAnswer;
import io.spillway.admin.RunAnswer;
import io.spillway.admin.call.PolicyCalls;
import io.spillway.admin.call.RecallCalls;
import io.spillway.cli.common.ClientCommand;
import io.spillway.cli.common.Confirmation;
import io.spillway.cli.common.ExitCode;
import io.spillway.cli.data.BulkRecall;
import io.spillway.cli.text.Paragraph;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(name = "rollback", description = {"Reactivates an earlier version of a policy.",
        "It first shows the plan, and the price of bringing back what later versions have moved and that version"
                + " would keep local."},
        footer = {
                "%nExamples:", "  spillway policy rollback archive --plan",
                "  spillway policy rollback archive --to 3 --recall"})
public final class PolicyRollbackCommand extends ClientCommand {
    @Parameters(paramLabel = "NAME", description = "The policy's name.")
    private String name = "";

    @Option(names = "--to", paramLabel = "VERSION",
            description = "One of the last 50 versions (default: the one before the active one).")
    private Optional<Long> to = Optional.empty();

    @Option(names = "--recall", description = "Also recall those objects.")
    private boolean recall;

    @Option(names = "--plan", description = "Only show the plan and the price.")
    private boolean planOnly;

    @Mixin
    private final Confirmation confirmation = new Confirmation();

    @Override
    public Integer call() throws Exception {
        try (AdminClient client = appliance.connect()) {
            PolicyAnswer.Version earlier = choose(List.of(client.call(PolicyCalls.versions(name))));
            Map<String, Object> selection = Map.of("policy", name, "rollbackTo", earlier.version());
            RecallJobAnswer back = BulkRecall.countObjects(client, selection, err());
            client.execute(RecallCalls.cancel(back.recall()));
            PlanAnswer plan = PolicyPlanCommand.planAndWait(client, Map.of("text", earlier.text()), err());
            String shown = PolicyPlanCommand.formatPlan(plan, plan.examples()) + "\n" + formatRecallPlan(back,
                    earlier.version())
                    + irreversibleEffectsNotice(client.call(PolicyCalls.runs(name)), earlier.version());
            if (planOnly) {
                answer.print(AdminClient.write(new PolicyAnswer.RolledBack(earlier.version(), false, plan, back, null)),
                        () -> shown);
                return answer.concludeQuietly(plan.verdict());
            }
            answer.printNotice(shown);
            confirmation.require("Policy " + name + " gets the text of version " + earlier.version()
                    + (recall && back.objects() > 0 ? ", and the provider charges for the recall." : ".")
                    + plan.irreversible().map(" "::concat).orElse(""));
            client.execute(PolicyCalls.applyConfirmed(plan));
            // Counted again, since the later version went on moving objects until now.
            RecallJobAnswer left = recall ? BulkRecall.countObjects(client, selection, err()) : back;
            String job = recall && !left.isOver() ? client.call(RecallCalls.resume(left.recall())).recall() : null;
            String next = job != null
                    ? "follow the recall with: spillway job wait " + job + "\n"
                    : left.objects() == 0
                            ? ""
                            : ("objects stay where they are; bring them back with:%n  spillway policy rollback %s --to"
                                    + " %d --recall%n")
                                    .formatted(name, earlier.version());
            answer.print(AdminClient.write(new PolicyAnswer.RolledBack(earlier.version(), true, plan, left, job)),
                    () -> "policy %s, version %d, is in force, with the text of version %d%n%s".formatted(name,
                            plan.next(), earlier.version(), next));
            return ExitCode.DONE;
        }
    }

    /**
     * Selects the version to roll back to.
     *
     * @param versions the policy's versions, newest first
     */
    private PolicyAnswer.Version choose(List<PolicyAnswer.Version> versions) throws RefusedException {
        if (versions.size() == 1) {
            throw new RefusedException(
                    ("policy %1$s has no earlier version. End it with \"spillway policy delete %1$s\", and bring its"
                            + " objects back with \"spillway object recall --rule %1$s\"").formatted(name));
        }
        return versions.stream().skip(1).filter(one -> to.isEmpty() || to.get() == one.version()).findFirst()
                .orElseThrow(() -> new RefusedException(
                        "version %d of policy %s is active; give --to an earlier one, from %d on"
                                .formatted(versions.getFirst().version(), name, versions.getLast().version())));
    }

    private static String formatRecallPlan(RecallJobAnswer back, long version) {
        return back.objects() == 0
                ? "Later versions have moved nothing that version %d would keep local.%n".formatted(version)
                : "With --recall, what version %d would keep local comes back:%n%s".formatted(version,
                        BulkRecall.formatPlan(back));
    }

    private static String irreversibleEffectsNotice(RunAnswer[] runs, long version) {
        List<RunAnswer.Rule> rules = Stream.of(runs).filter(run -> run.version() > version)
                .flatMap(run -> run.rules().stream())
                .filter(rule -> rule.planned() > 0).toList();
        return (rules.stream().anyMatch(rule -> BillAnswer.deletes(rule.action()))
                ? Paragraph.of(
                        "Later versions have deleted objects, which this does not undo. For seven days, see: spillway"
                                + " object expired list BUCKET")
                : "")
                + (rules.stream().anyMatch(rule -> rule.action().startsWith("retain"))
                        ? Paragraph.of("The retention that later versions have set stays.")
                        : "");
    }
}
