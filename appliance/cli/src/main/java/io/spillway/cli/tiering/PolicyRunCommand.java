package io.spillway.cli.tiering;

import java.io.PrintWriter;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

import io.spillway.admin.AdminClient;
import io.spillway.admin.AdminClient.RefusedException;
import io.spillway.admin.AdminClient.UnreachableException;
import io.spillway.admin.RunAnswer;
import io.spillway.admin.RunAnswer.AskedAnswer;
import io.spillway.admin.TargetAnswer;
import io.spillway.admin.WorkState;
import io.spillway.admin.call.PolicyCalls;
import io.spillway.admin.call.TargetCalls;
import io.spillway.cli.common.ActivityWatch;
import io.spillway.cli.common.ClientCommand;
import io.spillway.cli.common.InstantConverter;
import io.spillway.cli.common.Waiting;
import io.spillway.cli.text.Paragraph;
import io.spillway.cli.text.TextTable;
import io.spillway.cluster.api.text.DataSize;
import io.spillway.cluster.api.text.Plural;
import io.spillway.cluster.api.verdict.Claim;
import io.spillway.cluster.api.verdict.JobClaims;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(name = "run", description = {"Runs an active policy now, in addition to its scheduled runs.",
        "Planned moves continue in the background, even after a restart. Ctrl-C stops only this command."},
        footer = {
                "%nExamples:", "  spillway policy run archive", "  spillway policy run archive --wait"})
public final class PolicyRunCommand extends ClientCommand {
    private static final int LONG_POLL_SECONDS = 2;
    private static final List<String> OPEN_STATES = List.of("planned", "uploading", "uploaded", "verified", "fetching",
            "fetched");

    @Parameters(paramLabel = "NAME", description = "The policy's name.")
    private String name = "";

    @Option(names = "--at", paramLabel = "INSTANT", converter = InstantConverter.class,
            description = "Evaluate the rules as of this time: "
                    + InstantConverter.FORMATS_HELP
                    + ". With --wait, also releases the local copies whose grace ends by then.")
    private Optional<Instant> at = Optional.empty();

    @Mixin
    private final Waiting waiting = new Waiting();

    @Override
    public Integer call() throws Exception {
        if (name.contains(".") || name.contains("/")) {
            throw new RefusedException("\"" + name + "\" is not a policy name. To run a file, first put it in force"
                    + " with: spillway policy apply FILE");
        }
        try (AdminClient client = appliance.connect()) {
            RunAnswer result = run(client);
            answer.print(AdminClient.write(result),
                    () -> formatRun(result) + (waiting.isRequested() ? watch(client, result).summary() : ""));
            for (TargetAnswer target : client.call(TargetCalls.list())) {
                if (target.awaitsRecoveryKey()) {
                    answer.printNotice(TargetCommand.keyNotice(target).stripTrailing());
                }
            }
            // A run whose scan has failed or not ended has no moves to wait for.
            Claim claim = waiting.isRequested() && result.state() == WorkState.DONE
                    ? JobClaims.DONE
                    : JobClaims.PLANNED;
            return answer.conclude(claim, result.assessment());
        }
    }

    /** Runs the policy and waits for its scan. With --wait, also waits for all moves and due releases. */
    private RunAnswer run(AdminClient client) throws UnreachableException, RefusedException, InterruptedException {
        long end = waiting.deadlineNanos();
        RunAnswer first = run(client, end);
        if (!first.needsRepetition()) {
            return first;
        }
        answer.printNotice(
                "Run " + first.run() + " met objects that are copied for protection first, so another run moves them.");
        return run(client, end);
    }

    private RunAnswer run(AdminClient client, long end)
            throws UnreachableException, RefusedException, InterruptedException {
        PrintWriter err = err();
        AskedAnswer asked = client.call(PolicyCalls.startRun(PolicyCommand.validName(name),
                at.<Map<String, Object>>map(instant -> Map.of("at", instant.toString())).orElse(Map.of())));
        if (asked.note() != null) {
            err.println(asked.note());
        }
        RunAnswer run = Waiting.until(now -> !now.isOpen(), end, asked.run(),
                () -> client.call(PolicyCalls.run(PolicyCommand.validName(name), asked.run().run())),
                now -> now.state() == WorkState.WAITING
                        ? "waiting for other runs to finish"
                        : "scanned %s in %s".formatted(Plural.count(now.looked(), "object"),
                                Plural.count(now.containers(), "bucket")),
                err);
        return waiting.isRequested() && run.state() == WorkState.DONE
                ? Waiting.until(now -> Boolean.TRUE.equals(now.settled()), end, run,
                        () -> client.call(
                                PolicyCalls.settle(PolicyCommand.validName(name), asked.run().run(),
                                        LONG_POLL_SECONDS)),
                        now -> "open moves: %,d%s".formatted(count(now, OPEN_STATES), waitsFor(now)),
                        watch(client, run), err)
                : run;
    }

    /** The command also waits for the open moves of earlier runs. */
    private static ActivityWatch watch(AdminClient client, RunAnswer run) {
        return new ActivityWatch(client, one -> one.kind().equals("policy") && one.updated().isAfter(run.asked())
                && (one.name().equals(run.policy()) || one.name().startsWith(run.policy() + ":")));
    }

    private static long countAbandoned(RunAnswer run) {
        return run.rules().stream().mapToLong(RunAnswer.Rule::givenUp).sum();
    }

    private static long count(RunAnswer run, List<String> states) {
        return run.rules().stream().flatMap(rule -> rule.states().entrySet().stream())
                .filter(state -> states.contains(state.getKey())).mapToLong(Map.Entry::getValue).sum();
    }

    private static String waitsFor(RunAnswer run) {
        return run.waitsFor().isEmpty() ? "" : "; it waits for " + String.join(", and for ", run.waitsFor());
    }

    private static String formatRun(RunAnswer run) {
        TextTable rules = new TextTable("RULE", "MATCHED", "DUE", "PLANNED");
        for (RunAnswer.Rule rule : run.rules()) {
            rules.add(rule.rule(), rule.matched() + " (" + new DataSize(rule.bytes()) + ")",
                    rule.due() + " (" + new DataSize(rule.dueBytes()) + ")", rule.planned());
        }
        StringBuilder text = new StringBuilder();
        text.append(Paragraph.of("policy %s, version %d, run %d at %s: ".formatted(run.policy(), run.version(),
                run.run(),
                run.at().truncatedTo(ChronoUnit.SECONDS))
                + (run.passed() == 0
                        ? "%s in %s, %d left in place"
                                .formatted(Plural.count(run.objects(), "object"),
                                        Plural.count(run.containers(), "bucket"), run.staying())
                        : ("scanned %d of %s in %s; the others have not changed or become due since the last run. Of"
                                + " those scanned, %d left in place")
                                .formatted(run.looked(), Plural.count(run.objects(), "object"),
                                        Plural.count(run.containers(), "bucket"), run.staying()))))
                .append('\n');
        String withoutRules = run.version() == 0
                ? "No lifecycle rule has matched an object."
                : "It has no rules. Protection works continuously, and needs no run.";
        text.append(run.rules().isEmpty() ? withoutRules : rules)
                .append('\n');
        run.rules().forEach(rule -> text.append(Paragraph.of(formatRuleOutcome(rule))));
        if (countAbandoned(run) > 0) {
            text.append(
                    "%d moves of this run were abandoned; spillway object explain shows why%n".formatted(countAbandoned(
                            run)));
        }
        run.waitsFor().forEach(reason -> text.append("waits: ").append(reason).append('\n'));
        run.problems().forEach(problem -> text.append("problem: ").append(problem).append('\n'));
        return text.toString();
    }

    /** Describes a rule's action and its outcome for the matched objects. */
    private static String formatRuleOutcome(RunAnswer.Rule rule) {
        List<String> parts = new ArrayList<>();
        if (rule.action().startsWith("expire")) {
            parts.add(rule.planned() + " expired");
        } else if (rule.action().startsWith("store")) {
            parts.add(rule.planned() + " got this storage policy");
        } else if (rule.action().startsWith("retain")) {
            parts.add(rule.planned() + " locked");
        }
        rule.states().forEach((state, count) -> parts.add(count + " " + state));
        if (rule.unknown() > 0) {
            parts.add("cannot check whether it applies to " + rule.unknown());
        }
        return rule.rule() + (rule.action().isEmpty() ? "" : " (" + rule.action() + ")") + ": "
                + (parts.isEmpty() ? "nothing to do" : String.join(", ", parts))
                + (rule.states().values().stream().mapToLong(Long::longValue).sum() > rule.planned()
                        ? " (with earlier runs; this run planned " + rule.planned() + ")"
                        : "");
    }
}
