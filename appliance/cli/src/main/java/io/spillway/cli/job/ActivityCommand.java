package io.spillway.cli.job;

import java.time.Instant;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.spillway.admin.AdminClient;
import io.spillway.admin.call.TransferCalls;
import io.spillway.cli.common.ActivityWatch;
import io.spillway.cli.common.ClientCommand;
import io.spillway.cli.common.Waiting;
import io.spillway.cluster.api.verdict.JobClaims;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

@Command(name = "activity", description = {"Shows the rate, time left and bottleneck of each long transfer.",
        "It covers policy runs, recalls, evacuations, backups, imports, exports and site replication, and shows what"
                + " the last ones have moved."},
        footer = {
                "%nExamples:", "  spillway job activity", "  spillway job activity --wait"})
public final class ActivityCommand extends ClientCommand {
    @Mixin
    private final Waiting waiting = new Waiting();

    @Override
    public Integer call() throws Exception {
        try (AdminClient client = appliance.connect()) {
            Waiting.Poll<String> running = () -> Stream.of(client.call(TransferCalls.activity()))
                    .filter(one -> one.running() || one.waiting())
                    .map(one -> one.title() + "\n" + one.progress() + "\n")
                    .collect(Collectors.joining());
            String left = waiting.isRequested()
                    ? Waiting.until(String::isEmpty, waiting.deadlineNanos(), running.fetch(), running, String::strip,
                            err())
                    : "";
            answer.print(client, TransferCalls.activity(), all -> all.length == 0
                    ? "no transfer has run since the appliance started\n"
                    : Stream.of(all).map(ActivityWatch::formatActivity).collect(Collectors.joining()));
            return answer.concludeQuietly(JobClaims.QUIET.assess(Instant.now()).require(JobClaims.NO_TRANSFER,
                    left.isEmpty(), "they did not end within " + waiting.timeoutText()));
        }
    }
}
