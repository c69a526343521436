package io.spillway.cli.job;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

import io.spillway.admin.AdminClient;
import io.spillway.admin.AdminClient.RefusedException;
import io.spillway.admin.BackgroundJobAnswer;
import io.spillway.admin.Call;
import io.spillway.admin.TransferAnswer;
import io.spillway.admin.TransferAnswer.FindingAnswer;
import io.spillway.admin.WorkState;
import io.spillway.admin.call.JobCalls;
import io.spillway.admin.call.TransferCalls;
import io.spillway.cli.common.AcceptedLosses;
import io.spillway.cli.common.AnswerOptions;
import io.spillway.cli.common.ApplianceOptions;
import io.spillway.cli.common.ConsoleCommand;
import io.spillway.cli.common.ExitCode;
import io.spillway.cli.common.RateConverter;
import io.spillway.cli.common.Verdict;
import io.spillway.cli.common.Waiting;
import io.spillway.cluster.api.verdict.JobClaims;
import picocli.CommandLine.Command;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.TypeConversionException;

@Command(name = "job", description = {"Shows and controls long-running work.",
        "Jobs are imports, exports, recalls, rollbacks, policy runs, evacuations, audits, backups, salvages, function"
                + " batches, bucket moves,"
                + " and the upkeep jobs repair, verify, balance and encrypt."},
        footer = {"%nExamples:",
                "  spillway job list", "  spillway job pause repair", "  spillway job wait evacuation:old"})
public final class JobCommand extends ConsoleCommand {
    private static final String JOB_HELP = "The job, as \"spillway job list\" shows it.";

    /**
     * This assumed remaining time limits polling to twice a second, because some jobs count their buckets at each poll.
     */
    private static final Duration ASSUMED_REMAINING_TIME = Duration.ofSeconds(10);

    @Command(description = "Lists the open jobs and the last finished ones.", footer = {"%nExamples:",
            "  spillway job list", "  spillway job list --kind import"})
    int list(
            @Option(names = "--kind", paramLabel = "KIND",
                    description = "Only audit, backup, batch, catch-up, cleanup, evacuation, export, free-source, import,"
                            + " move, offload, policy, put-back, recall, recovery-test, refetch, restore, rollback, salvage,"
                            + " survey or upkeep.") Optional<String> kind,
            @Mixin ApplianceOptions appliance, @Mixin AnswerOptions answer) throws Exception {
        return answer.show(appliance, JobCalls.list(kind.map(one -> Map.of("kind", one)).orElse(Map.of())),
                JobReport::list);
    }

    @Command(description = "Shows a job's progress, rate, time left and findings.", footer = {"%nExample:",
            "  spillway job show repair"})
    int show(@Parameters(index = "0", paramLabel = "JOB", description = JOB_HELP) String id,
            @Mixin ApplianceOptions appliance, @Mixin AnswerOptions answer) throws Exception {
        try (TransferWatch watch = new TransferWatch(appliance, err())) {
            BackgroundJobAnswer job = watch.call(JobCalls.show(id));
            report(job, watch, answer);
            if (job.state() == WorkState.DONE && !answer.json()) {
                out().append(Verdict.text(job.verdict())).flush();
            }
        }
        return ExitCode.DONE;
    }

    @Command(name = "wait", description = {"Waits for the end of a job, and shows its result.",
            "Exits with 0 if the job has succeeded, with 4 if it is done with errors, and otherwise with 1."},
            footer = {
                    "%nExample:", "  spillway job wait evacuation:old --timeout 12h"})
    int await(@Parameters(index = "0", paramLabel = "JOB", description = JOB_HELP) String id,
            @Option(names = "--timeout", paramLabel = "DURATION", converter = Waiting.DurationConverter.class,
                    description = "The timeout for waiting, such as 30m"
                            + " (default: no limit).") Optional<Duration> timeout,
            @Mixin AcceptedLosses accepted, @Mixin ApplianceOptions appliance, @Mixin AnswerOptions answer)
            throws Exception {
        try (TransferWatch watch = new TransferWatch(appliance, err())) {
            Call<BackgroundJobAnswer> call = JobCalls.show(id);
            BackgroundJobAnswer first = watch.call(call);
            List<String> losses = accepted.of(JobClaims.of(first.kind()));
            if (!losses.isEmpty() && !isTransfer(first)) {
                throw new RefusedException("give --accept to the command that starts a " + first.kind());
            }
            if (!losses.isEmpty()) {
                watch.call(TransferCalls.accept(id, losses));
                first = watch.call(call);
            }
            BackgroundJobAnswer job = watch.poll(first, call,
                    now -> now.ended() || now.state() == WorkState.READY, JobReport::progress,
                    () -> ASSUMED_REMAINING_TIME,
                    timeout);
            report(job, watch, answer);
            return answer.conclude(job.verdict());
        }
    }

    private void report(BackgroundJobAnswer job, TransferWatch watch, AnswerOptions answer) throws Exception {
        StringBuilder text = new StringBuilder(JobReport.details(job));
        if (isTransfer(job) && !answer.json()) {
            TransferAnswer transfer = watch.find(job.id());
            text.append('\n').append(job.ended() ? TransferText.result(transfer) : TransferText.plan(transfer))
                    .append(watch.findings(transfer));
        }
        answer.print(AdminClient.write(job), text::toString);
    }

    private static boolean isTransfer(BackgroundJobAnswer job) {
        return List.of("import", "offload", "export", "put-back").contains(job.kind());
    }

    @Command(description = "Lists what an import or export has skipped or changed, up to 5,000 names of each kind.",
            footer = {
                    "%nExample:", "  spillway job findings 01a29a3997b489705affba78c1d0782d"})
    int findings(@Parameters(index = "0", paramLabel = "JOB", description = JOB_HELP) String id,
            @Mixin ApplianceOptions appliance, @Mixin AnswerOptions answer) throws Exception {
        try (AdminClient client = appliance.connect()) {
            if (!isTransfer(client.call(JobCalls.show(id)))) {
                throw new RefusedException(
                        "only imports and exports list names; the findings of this job are in: spillway job show "
                                + id);
            }
            String json = client.json(TransferCalls.findings(id));
            // Long names are not wrapped, so that each finding stays one line.
            out().append(answer.json()
                    ? json + "\n"
                    : TransferText.findings(List.of(AdminClient.read(json, FindingAnswer[].class)))).flush();
        }
        return ExitCode.DONE;
    }

    @Command(description = "Pauses a job until it is resumed.", footer = {"%nExample:", "  spillway job pause repair"})
    int pause(@Parameters(index = "0", paramLabel = "JOB", description = JOB_HELP) String id,
            @Mixin ApplianceOptions appliance, @Mixin AnswerOptions answer) throws Exception {
        return print(JobCalls.control(id, "pause"), appliance, answer);
    }

    @Command(description = "Resumes a paused job, or starts one whose plan is ready.", footer = {"%nExample:",
            "  spillway job resume repair"})
    int resume(@Parameters(index = "0", paramLabel = "JOB", description = JOB_HELP) String id,
            @Mixin ApplianceOptions appliance, @Mixin AnswerOptions answer) throws Exception {
        return print(JobCalls.control(id, "resume"), appliance, answer);
    }

    @Command(
            description = {
                    "Cancels a job. What it has done stays, but free-source returns the files in its quarantine.",
                    "It also ends the alarm about a failed import or export."},
            footer = {"%nExample:",
                    "  spillway job cancel evacuation:old"})
    int cancel(@Parameters(index = "0", paramLabel = "JOB", description = JOB_HELP) String id,
            @Mixin ApplianceOptions appliance, @Mixin AnswerOptions answer) throws Exception {
        return print(JobCalls.control(id, "cancel"), appliance, answer);
    }

    @Command(description = {"Sets the rate limit of an import, export or upkeep job.",
            "For jobs that use a target, see \"spillway target limit\"."},
            footer = {"%nExamples:",
                    "  spillway job limit repair 20MiB/s", "  spillway job limit repair default"})
    int limit(@Parameters(index = "0", paramLabel = "JOB", description = JOB_HELP) String id,
            @Parameters(index = "1", paramLabel = "RATE", converter = LimitConverter.class,
                    description = "Such as 20MiB/s, or default. Upkeep jobs apply it on each node.") long rate,
            @Mixin ApplianceOptions appliance, @Mixin AnswerOptions answer) throws Exception {
        return print(JobCalls.limit(id, rate), appliance, answer);
    }

    private int print(Call<BackgroundJobAnswer> call, ApplianceOptions appliance, AnswerOptions answer)
            throws Exception {
        return answer.show(appliance, call, JobReport::details);
    }

    static final class LimitConverter implements ITypeConverter<Long> {
        @Override
        public Long convert(String text) {
            if (text.equals("default")) {
                return 0L;
            }
            long rate = new RateConverter().convert(text);
            if (rate == 0 || text.matches("[0-9]+(/s)?")) {
                throw new TypeConversionException(
                        "write a rate with its unit, such as 20MiB/s, or default to remove the limit");
            }
            return rate;
        }
    }
}
