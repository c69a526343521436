package io.spillway.cli.tiering;

import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.temporal.ChronoUnit;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.spillway.admin.AdminClient;
import io.spillway.admin.AdminClient.RefusedException;
import io.spillway.admin.AdminClient.UnreachableException;
import io.spillway.admin.Call;
import io.spillway.admin.LifecycleAnswer;
import io.spillway.admin.PlanAnswer;
import io.spillway.admin.PolicyAnswer;
import io.spillway.admin.PromiseAnswer;
import io.spillway.admin.RunAnswer;
import io.spillway.admin.call.PolicyCalls;
import io.spillway.cli.common.AnswerOptions;
import io.spillway.cli.common.ApplianceOptions;
import io.spillway.cli.common.Confirmation;
import io.spillway.cli.common.ConsoleCommand;
import io.spillway.cli.common.ExitCode;
import io.spillway.cli.text.Paragraph;
import io.spillway.cli.text.TextTable;
import io.spillway.cli.tiering.PolicyCommand.PolicyFile;
import io.spillway.cluster.api.name.NamespaceName;
import io.spillway.cluster.api.text.TextFile;
import io.spillway.cluster.api.verdict.CommandClaims;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(name = "policy", description = {
        "Manages the rules that move and delete objects.",
        "See docs/reference/policies.md for the policy language."},
        footer = {"%nExamples:",
                "  spillway policy plan archive.yaml", "  spillway policy apply archive.yaml",
                "  spillway policy history archive"})
public final class PolicyCommand extends ConsoleCommand {
    private static final String NAME_HELP = "The policy's name.";
    private static final String LIFECYCLES = "s3-lifecycle";
    private static final String PAUSE_NAME_HELP = "The policy's name; s3-lifecycle for the lifecycle rules of"
            + " all buckets,"
            + " s3-lifecycle:BUCKET for those of one.";
    private static final String ACCOUNT_HELP = "With s3-lifecycle: only the buckets of this account.";
    private static final DateTimeFormatter MINUTE = DateTimeFormatter.ofPattern("yyyy-MM-dd HH:mm'Z'")
            .withZone(ZoneOffset.UTC);

    @Command(description = {"Activates a policy, after showing the changes and asking for confirmation.",
            "The policy then runs on its schedule."},
            footer = {"%nExamples:",
                    "  spillway policy apply archive.yaml", "  spillway policy apply archive.yaml --yes"})
    int apply(@Parameters(paramLabel = "FILE", description = "The policy.") Path file,
            @Mixin Confirmation confirmation, @Mixin ApplianceOptions appliance, @Mixin AnswerOptions answer)
            throws Exception {
        PolicyFile policy = PolicyFile.read(file);
        try (AdminClient client = appliance.connect()) {
            PlanAnswer plan = confirmAndApply(client, Map.of("text", policy.format()), confirmation, answer, err());
            PolicyAnswer applied = client.call(PolicyCalls.show(plan.policy()));
            answer.print(AdminClient.write(applied),
                    () -> plan.rules().isEmpty() && applied.text().contains("protect")
                            ? "policy %s, version %d, is in force; follow it with: spillway bucket protection%n"
                                    .formatted(applied.policy(), applied.version())
                            : "policy %s, version %d, is in force; %s%nrun it now with: spillway policy run %s%n"
                                    .formatted(
                                            applied.policy(), applied.version(), formatNextRun(applied),
                                            applied.policy()));
            return ExitCode.DONE;
        }
    }

    @Command(description = {"Deletes a policy, after showing the holds and moves that end and asking for confirmation.",
            "Objects stay where they are."}, footer = {"%nExamples:", "  spillway policy delete archive"})
    int delete(@Parameters(paramLabel = "NAME", description = NAME_HELP) String name, @Mixin Confirmation confirmation,
            @Mixin ApplianceOptions appliance, @Mixin AnswerOptions answer) throws Exception {
        try (AdminClient client = appliance.connect()) {
            PlanAnswer plan = confirmAndApply(client, Map.of("remove", name), confirmation, answer, err());
            answer.print(AdminClient.write(plan), () -> "policy " + name + " is deleted\n");
            return ExitCode.DONE;
        }
    }

    /** Applies a policy for another command, with the same plan and question as {@code policy apply}. */
    public static void applyFirst(Path file, Confirmation confirmation, ApplianceOptions appliance,
            AnswerOptions answer,
            PrintWriter err) throws Exception {
        PolicyFile policy = PolicyFile.read(file);
        try (AdminClient client = appliance.connect()) {
            PlanAnswer plan = confirmAndApply(client, Map.of("text", policy.format()), confirmation, answer, err);
            answer.printNotice("Policy " + plan.policy() + " is in force.\n");
        }
    }

    /** Shows the plan of a change, asks for confirmation, and applies exactly that plan. */
    private static PlanAnswer confirmAndApply(AdminClient client, Map<String, Object> change, Confirmation confirmation,
            AnswerOptions answer, PrintWriter err) throws UnreachableException, RefusedException, InterruptedException {
        PlanAnswer plan = PolicyPlanCommand.planAndWait(client, change, err);
        answer.printNotice(PolicyPlanCommand.formatPlan(plan, plan.examples()));
        confirmation.require(plan.next() == null
                ? "Policy " + plan.policy() + " will be removed."
                : "Policy " + plan.policy() + ", version " + plan.next() + ", will take effect."
                        + plan.irreversible().map(" "::concat).orElse(""));
        client.execute(PolicyCalls.applyConfirmed(plan));
        return plan;
    }

    @Command(description = "Lists the active policies, with the next run and last result of each.", footer = {
            "%nExamples:", "  spillway policy list"})
    int list(@Mixin ApplianceOptions appliance, @Mixin AnswerOptions answer) throws Exception {
        return answer.show(appliance, PolicyCalls.list(), PolicyCommand::format);
    }

    @Command(description = {"Lists the buckets that have S3 lifecycle rules, and what the rules do.",
            "They run daily at midnight UTC, in addition to the bucket's policy, under the name s3-lifecycle."},
            footer = {
                    "%nExamples:", "  spillway policy lifecycles", "  spillway policy run s3-lifecycle",
                    "  spillway policy history s3-lifecycle", "  spillway policy pause s3-lifecycle:logs"})
    int lifecycles(@Mixin ApplianceOptions appliance, @Mixin AnswerOptions answer) throws Exception {
        return answer.show(appliance, PolicyCalls.lifecycles(), PolicyCommand::format);
    }

    private static String format(LifecycleAnswer[] lifecycles) {
        if (lifecycles.length == 0) {
            return "no bucket has lifecycle rules; S3 clients set them, see docs/reference/s3.md\n";
        }
        TextTable table = new TextTable("BUCKET", "NEXT RUN", "RULE", "ACTION");
        for (LifecycleAnswer lifecycle : lifecycles) {
            String next = lifecycle.paused() == null ? formatToMinute(lifecycle.next()) : "paused";
            if (lifecycle.rules().isEmpty()) {
                table.add(lifecycle.bucket(), next, "-", lifecycle.problem() == null
                        ? "nothing yet"
                        : "cannot be read: " + lifecycle.problem());
            }
            lifecycle.rules().forEach(rule -> table.add(lifecycle.bucket(), next, rule.rule(), rule.action()));
        }
        return table.toString();
    }

    private static String format(PolicyAnswer[] policies) {
        if (policies.length == 0) {
            return "no policy is in force; put one in force with: spillway policy apply FILE\n";
        }
        TextTable table = new TextTable("POLICY", "VERSION", "STATE", "NEXT RUN", "LAST RUN");
        for (PolicyAnswer policy : policies) {
            table.add(policy.policy(), policy.version(), policy.state(), formatToMinute(policy.next()),
                    formatLastRun(policy.last()));
        }
        return table.toString();
    }

    private static String formatLastRun(@Nullable RunAnswer run) {
        return run == null ? "none yet" : run.state() + ", " + formatToMinute(run.asked());
    }

    /** Formats a time to the minute, so that tables fit a terminal. */
    private static String formatToMinute(@Nullable Instant instant) {
        return instant == null ? "-" : MINUTE.format(instant);
    }

    private static String formatToSecond(@Nullable Instant instant) {
        return instant == null ? "-" : instant.truncatedTo(ChronoUnit.SECONDS).toString();
    }

    @Command(description = "Shows an active policy's text, schedule and time window for moves.", footer = {
            "%nExamples:", "  spillway policy show archive"})
    int show(@Parameters(paramLabel = "NAME", description = NAME_HELP) String name, @Mixin ApplianceOptions appliance,
            @Mixin AnswerOptions answer) throws Exception {
        if (name.equals(LIFECYCLES)) {
            throw new RefusedException(LIFECYCLES + " stands for the rules that S3 clients gave to their buckets;"
                    + " they are shown by: spillway policy lifecycles");
        }
        return answer.show(appliance, PolicyCalls.show(validName(name)), policy -> """
                policy    %s, version %d, since %s
                state     %s; %s
                runs      %s
                moves     %s
                last run  %s

                %s""".formatted(policy.policy(), policy.version(), formatToSecond(policy.since()), policy.state(),
                formatNextRun(policy), policy.runs(), policy.window(), formatLastRun(policy.last()),
                promise(policy.promise()) + policy.text()));
    }

    private static String promise(@Nullable PromiseAnswer promise) {
        if (promise == null) {
            return "";
        }
        TextTable table = new TextTable("FIGURE", "PROMISED", "ACTUAL", "IN 12 MONTHS");
        promise.rows().forEach(row -> table.add(row.name(), row.promised(), row.actual(), row.year()));
        return table + new BillReport.Figure(
                "Promised from " + formatToMinute(promise.since()) + " to " + formatToMinute(promise.until()) + ".",
                promise.notes())
                .text() + "\n";
    }

    @Command(description = {"Pauses a policy's runs until it is resumed.",
            "Its holds remain, and planned moves continue.",
            "To pause S3 lifecycle rules, use the name s3-lifecycle."},
            footer = {
                    "%nExamples:", "  spillway policy pause archive", "  spillway policy pause s3-lifecycle",
                    "  spillway policy pause s3-lifecycle:logs",
                    "  spillway policy pause s3-lifecycle --account research"})
    int pause(@Parameters(paramLabel = "NAME", description = PAUSE_NAME_HELP) String name,
            @Option(names = "--account", paramLabel = "ACCOUNT", description = ACCOUNT_HELP) @Nullable String account,
            @Mixin ApplianceOptions appliance, @Mixin AnswerOptions answer) throws Exception {
        return pauseOrResume(name, account, PolicyCalls::pause, PolicyCalls::pauseLifecycles, appliance, answer);
    }

    @Command(description = "Resumes a paused policy from its next scheduled run.", footer = {"%nExamples:",
            "  spillway policy resume archive", "  spillway policy resume s3-lifecycle:logs"})
    int resume(@Parameters(paramLabel = "NAME", description = PAUSE_NAME_HELP) String name,
            @Option(names = "--account", paramLabel = "ACCOUNT", description = ACCOUNT_HELP) @Nullable String account,
            @Mixin ApplianceOptions appliance, @Mixin AnswerOptions answer) throws Exception {
        return pauseOrResume(name, account, PolicyCalls::resume, PolicyCalls::resumeLifecycles, appliance, answer);
    }

    private int pauseOrResume(String name, @Nullable String account, Function<String, Call<PolicyAnswer>> ofPolicy,
            Function<Map<String, ?>, Call<LifecycleAnswer.Paused>> ofLifecycles, ApplianceOptions appliance,
            AnswerOptions answer) throws Exception {
        String bucket = name.startsWith(LIFECYCLES + ":") ? name.substring(LIFECYCLES.length() + 1) : null;
        if (account != null && !name.equals(LIFECYCLES)) {
            throw new RefusedException("--account goes with the name " + LIFECYCLES + " only, not with " + name);
        }
        try (AdminClient client = appliance.connect()) {
            if (bucket != null || name.equals(LIFECYCLES)) {
                Map<String, String> whose = new HashMap<>();
                whose.put("account", account);
                whose.put("bucket", bucket);
                String answered = client.json(ofLifecycles.apply(whose));
                LifecycleAnswer.Paused now = AdminClient.read(answered, LifecycleAnswer.Paused.class);
                answer.print(answered, () -> format(now));
                return answer.concludeQuietly(CommandClaims.CHANGE_COMPLETE, now.assessment());
            }
            answer.print(client, ofPolicy.apply(validName(name)),
                    policy -> "policy " + policy.policy() + " is " + policy.state() + "; " + formatNextRun(policy)
                            + "\n");
            return ExitCode.DONE;
        }
    }

    private static String format(LifecycleAnswer.Paused now) {
        if (!now.still().isEmpty()) {
            return now.still().stream().map(pause -> Paragraph.of("still paused: " + pause))
                    .collect(Collectors.joining());
        }
        return now.paused().isEmpty()
                ? "no S3 lifecycle is paused\n"
                : now.paused().stream().map("paused: %s%n"::formatted).collect(Collectors.joining());
    }

    private static String formatNextRun(PolicyAnswer policy) {
        return policy.next() == null ? "it does not run" : "its next run is at " + formatToSecond(policy.next());
    }

    @Command(description = "Lists a policy's recent runs and their results, newest first.", footer = {
            "%nExamples:", "  spillway policy history archive"})
    int history(@Parameters(paramLabel = "NAME", description = NAME_HELP) String name,
            @Mixin ApplianceOptions appliance,
            @Mixin AnswerOptions answer) throws Exception {
        return answer.show(appliance, PolicyCalls.runs(validName(name)), PolicyCommand::history);
    }

    private static String history(RunAnswer[] runs) {
        if (runs.length == 0) {
            return "no run yet\n";
        }
        TextTable table = new TextTable("RUN", "BY", "DUE", "AS OF", "STATE", "SCANNED", "PLANNED");
        StringBuilder problems = new StringBuilder();
        for (RunAnswer run : runs) {
            String due = formatToMinute(run.asked());
            String instant = formatToMinute(run.at());
            table.add(run.run(), run.by(), due, instant.equals(due) ? "" : instant, run.state(), run.looked(),
                    run.rules().stream().mapToLong(RunAnswer.Rule::planned).sum());
            Stream.concat(Stream.ofNullable(run.problem()),
                    Stream.concat(run.problems().stream(), run.waitsFor().stream()))
                    .forEach(problem -> problems.append(Paragraph.of("run " + run.run() + ": " + problem)));
        }
        return table + (problems.isEmpty() ? "" : "\n" + problems);
    }

    static String validName(String policy) throws RefusedException {
        if (policy.startsWith(LIFECYCLES + ":")) {
            throw new RefusedException("the lifecycle rules of bucket " + policy.substring(LIFECYCLES.length() + 1)
                    + " run with those of all other buckets, by: spillway policy run " + LIFECYCLES
                    + ". To list them: spillway policy lifecycles");
        }
        // An invalid name in the URL could select a different API route.
        if (!policy.matches(NamespaceName.PREFIX + "[a-z0-9][a-z0-9-]{0,62}")) {
            throw new RefusedException("\"" + policy + "\" is not a policy name; spillway policy list shows them");
        }
        return policy;
    }

    /** The path and text of a policy file. */
    public record PolicyFile(Path path, String format) {
        public static PolicyFile read(Path path) throws RefusedException {
            return new PolicyFile(path, readText(path, "policy file"));
        }
    }

    /** Reads a text file that a person wrote. */
    public static String readText(Path file, String what) throws RefusedException {
        try {
            return TextFile.read(file, what);
        } catch (TextFile.UnreadableException e) {
            throw new RefusedException(String.valueOf(e.getMessage()));
        }
    }
}
