package io.spillway.cli.job;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

import io.spillway.admin.AdminClient;
import io.spillway.admin.BackgroundJobAnswer;
import io.spillway.admin.Call;
import io.spillway.admin.WorkState;
import io.spillway.admin.call.JobCalls;
import io.spillway.admin.call.SiteCalls;
import io.spillway.cli.common.AcceptedLosses;
import io.spillway.cli.common.ClientCommand;
import io.spillway.cli.common.Waiting;
import io.spillway.cluster.api.verdict.SiteClaims;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

@Command(name = "catch-up", description = {
        "After a forced promotion, copies the objects that reached the former primary's backups but not this site.",
        "They are written in their original order. Keys that clients have changed here stay, and no delete is repeated."},
        footer = {"%nExamples:", "  spillway site catch-up", "  spillway site catch-up archive"})
public final class CatchUpCommand extends ClientCommand {
    @Parameters(paramLabel = "BUCKET",
            description = "Copy these buckets, replicated or not (default: the replicated ones). A missing one is created.")
    private List<String> buckets = new ArrayList<>();

    @Mixin
    private final AcceptedLosses accepted = new AcceptedLosses();

    @Override
    public Integer call() throws Exception {
        List<String> losses = accepted.of(SiteClaims.CAUGHT_UP);
        try (AdminClient client = appliance.connect()) {
            Call<BackgroundJobAnswer> show = JobCalls.show(client.call(SiteCalls.catchUp(buckets, losses)).job());
            BackgroundJobAnswer job = Waiting.until(now -> now.state() != WorkState.RUNNING,
                    Waiting.deadlineNanos(Optional.empty()), client.call(show), () -> client.call(show),
                    JobReport::progress, err());
            answer.print(AdminClient.write(job),
                    () -> job.findings().stream().map(line -> line + "\n").collect(Collectors.joining()));
            return answer.conclude(job.verdict());
        }
    }
}
