package io.spillway.cli.tiering;

import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

import io.spillway.admin.AdminClient;
import io.spillway.admin.AdminClient.RefusedException;
import io.spillway.admin.AdminClient.UnreachableException;
import io.spillway.admin.BillAnswer;
import io.spillway.admin.PlanAnswer;
import io.spillway.admin.PlanAnswer.ObjectEffect;
import io.spillway.admin.PlanAnswer.ObjectsAnswer;
import io.spillway.admin.WorkState;
import io.spillway.admin.call.PolicyCalls;
import io.spillway.cli.common.ClientCommand;
import io.spillway.cli.common.InstantConverter;
import io.spillway.cli.common.Waiting;
import io.spillway.cli.text.Paragraph;
import io.spillway.cli.text.TextTable;
import io.spillway.cli.tiering.PolicyCommand.PolicyFile;
import io.spillway.cluster.api.text.DataSize;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(name = "plan", description = {"Shows what a policy would change, and changes nothing.",
        "It names the buckets that the policy gains and loses, the holds and moves that end, and the objects"
                + " that move now"
                + " and within 30 days.",
        "Also shows where the brake will need an operator's approval, and what must first be restored from an"
                + " archive class."},
        footer = {
                "%nExamples:", "  spillway policy plan archive.yaml",
                "  spillway policy plan archive.yaml --objects",
                "  spillway policy plan archive.yaml --at 2027-08-01T00:00:00Z"})
public final class PolicyPlanCommand extends ClientCommand {
    /** A plan looks at every object of its buckets. */
    private static final Duration TIMEOUT = Duration.ofHours(24);
    private static final int MAX_NAMES_SHOWN = 10;

    @Parameters(paramLabel = "FILE", description = "The policy.")
    private Path file = Path.of("");

    @Option(names = "--objects", description = "List every affected object.")
    private boolean objects;

    @Option(names = "--at", paramLabel = "INSTANT", converter = InstantConverter.class,
            description = "Evaluate the rules as of this time: "
                    + InstantConverter.FORMATS_HELP + ".")
    private Optional<Instant> at = Optional.empty();

    @Override
    public Integer call() throws Exception {
        PolicyFile policy = PolicyFile.read(file);
        try (AdminClient client = appliance.connect()) {
            Map<String, Object> change = new HashMap<>(Map.of("text", policy.format()));
            at.ifPresent(instant -> change.put("at", instant.toString()));
            PlanAnswer plan = planAndWait(client, change, err());
            answer.print(AdminClient.write(plan), () -> objects && !plan.examples().isEmpty()
                    ? formatPlan(plan, List.of()) + "\nObjects:\n"
                    : formatPlan(plan, plan.examples()));
            if (objects) {
                printAffectedObjects(client, plan);
            }
            return answer.concludeQuietly(plan.verdict());
        }
    }

    /** Starts planning a policy change, and waits for the plan. */
    public static PlanAnswer planAndWait(AdminClient client, Map<String, Object> change, PrintWriter err)
            throws UnreachableException, RefusedException, InterruptedException {
        PlanAnswer begun = client.call(PolicyCalls.startPlan(change));
        PlanAnswer plan = Waiting.until(now -> now.state() != WorkState.RUNNING, System.nanoTime() + TIMEOUT.toNanos(),
                begun,
                () -> client.call(PolicyCalls.plan(begun.plan())),
                now -> "scanned %,d objects".formatted(now.looked()), err);
        if (plan.state() == WorkState.RUNNING) {
            throw new RefusedException("the plan did not end within " + TIMEOUT.toHours() + " hours; is a disk slow?");
        }
        if (plan.problem() != null) {
            throw new RefusedException("the plan ended early: " + plan.problem());
        }
        return plan;
    }

    private void printAffectedObjects(AdminClient client, PlanAnswer plan) throws UnreachableException,
            RefusedException {
        Map<String, String> from = new HashMap<>();
        ObjectsAnswer page;
        do {
            String answered = client.json(PolicyCalls.plannedObjects(plan.plan(), from));
            page = AdminClient.read(answered, ObjectsAnswer.class);
            List<ObjectEffect> found = page.objects();
            if (!found.isEmpty()) {
                answer.print(answered, () -> formatEffects(found));
            }
            if (page.bucket() != null && page.after() != null) {
                from.putAll(Map.of("bucket", page.bucket(), "after", page.after()));
            }
        } while (page.bucket() != null);
    }

    private static String formatEffects(List<ObjectEffect> effects) {
        StringBuilder text = new StringBuilder();
        effects.forEach(effect -> text.append("  %s/%s (%s): %s%n".formatted(effect.bucket(), effect.key(),
                new DataSize(effect.bytes()), effect.what())));
        return text.toString();
    }

    public static String formatPlan(PlanAnswer plan, List<ObjectEffect> examples) {
        StringBuilder text = new StringBuilder();
        if (plan.next() != null && plan.next().equals(plan.version())) {
            text.append("policy %s: this text is in force already, as version %d%n".formatted(plan.policy(),
                    plan.next()));
        } else if (plan.next() == null) {
            text.append("policy %s, version %d, would be removed%n".formatted(plan.policy(), plan.version()));
        } else if (plan.version() == null) {
            text.append("policy %s is new; it would run %s%n".formatted(plan.policy(), plan.runs()));
        } else {
            text.append("policy %s: version %d would replace version %d and run %s%n".formatted(plan.policy(),
                    plan.next(), plan.version(), plan.runs()));
        }
        text.append(buckets("it gains", plan.gained())).append(buckets("it LOSES", plan.lost()))
                .append(buckets("it keeps", plan.kept()));
        if (!plan.rules().isEmpty()) {
            TextTable rules = new TextTable("RULE", "HELD", "DUE NOW", "IN 30 DAYS", "ACTION");
            plan.rules().forEach(rule -> rules.add(rule.rule(), rule.holds().objects(), sum(rule.now()),
                    sum(rule.soon()), rule.action()));
            text.append('\n').append(rules).append(BillReport.Figure.amounts("", plan.caveats()).text());
            for (PlanAnswer.RulePlan rule : plan.rules()) {
                if (rule.waiting() != null && rule.waiting().objects() > 0) {
                    text.append(Paragraph
                            .of(rule.rule() + ": " + sum(rule.waiting()) + " more are due, and wait for the budget"));
                }
            }
            plan.rules().stream().filter(rule -> rule.time() != null)
                    .forEach(rule -> text
                            .append(Paragraph.of(rule.rule() + ": moving what is due takes " + rule.time())));
        }
        text.append(BillReport.Figure.finish(plan.finishes(), plan.caveats()).text());
        if (plan.holdsEnding().objects() > 0) {
            text.append("%nHolds of %,d objects (%s) END%n".formatted(plan.holdsEnding().objects(),
                    new DataSize(plan.holdsEnding().bytes())));
        }
        if (plan.movesEnding().objects() > 0) {
            text.append("%n%,d moves in progress (%s) are abandoned%n".formatted(plan.movesEnding().objects(),
                    new DataSize(plan.movesEnding().bytes())));
        }
        if (!examples.isEmpty()) {
            text.append("%nFor example:%n".formatted()).append(formatEffects(examples));
        }
        plan.warnings().forEach(warning -> text.append('\n').append(Paragraph.of(warning)));
        plan.problems().forEach(problem -> text.append("problem: ").append(problem).append('\n'));
        return text.toString();
    }

    private static String sum(PlanAnswer.Volume some) {
        return some.objects() == 0 ? "0" : "%d (%s)".formatted(some.objects(), new DataSize(some.bytes()));
    }

    private static String buckets(String what, List<String> names) {
        return names.isEmpty()
                ? ""
                : "%s %d bucket%s: %s%s%n".formatted(what, names.size(), names.size() == 1 ? "" : "s",
                        String.join(", ", names.subList(0, Math.min(MAX_NAMES_SHOWN, names.size()))),
                        names.size() > MAX_NAMES_SHOWN ? " and " + (names.size() - MAX_NAMES_SHOWN) + " more" : "");
    }

    /** Starts a cost estimate on the appliance, and waits for it. */
    public static BillAnswer simulate(AdminClient client, Map<String, Object> question, PrintWriter err)
            throws UnreachableException, RefusedException, InterruptedException {
        BillAnswer begun = client.call(PolicyCalls.startSimulation(question));
        BillAnswer bill = Waiting.until(now -> now.state() != WorkState.RUNNING, System.nanoTime() + TIMEOUT
                .toNanos(), begun,
                () -> client.call(PolicyCalls.simulation(Objects.requireNonNull(begun.simulation()))),
                now -> "scanned %,d objects".formatted(now.looked()), err);
        if (bill.state() != WorkState.DONE) {
            throw new RefusedException(bill.problem() == null
                    ? "the cost estimate did not finish within " + TIMEOUT.toHours() + " hours; is a disk slow?"
                    : "the cost estimate ended early: " + bill.problem());
        }
        return bill;
    }
}
