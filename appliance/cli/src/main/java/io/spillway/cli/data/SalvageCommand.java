package io.spillway.cli.data;

import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.spillway.admin.AdminClient;
import io.spillway.admin.SalvageAnswer;
import io.spillway.admin.WorkState;
import io.spillway.admin.call.SalvageCalls;
import io.spillway.cli.common.ClientCommand;
import io.spillway.cli.common.Confirmation;
import io.spillway.cli.common.ExitCode;
import io.spillway.cli.common.Waiting;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.name.NamespaceName;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;

@Command(name = "salvage", description = {"Rebuilds a bucket whose metadata is lost on every node.",
        "It copies what the newest backup, the packs and the chunk files hold into a new bucket. Repeat the"
                + " command to resume.",
        "The exit code is 4 if anything is doubtful, missing, pending or skipped."},
        footer = {"%nExamples:",
                "  spillway bucket salvage photos --into photos-2", "  spillway bucket salvage photos --discard"})
public final class SalvageCommand extends ClientCommand {
    private static final Duration TIMEOUT = Duration.ofDays(365);

    @Parameters(arity = "0..1", paramLabel = "BUCKET",
            description = "The lost bucket. Without it, all salvages are shown.")
    private String bucket = "";

    @Option(names = "--into", paramLabel = "BUCKET", description = "The new bucket (default: BUCKET-salvaged).")
    private String into = "";

    @Option(names = "--discard",
            description = "Delete the lost bucket with its chunks, packs and backups, and free its name.")
    private boolean discard;

    @Option(names = "--force",
            description = "Salvage without nodes and targets that do not answer; give up a damaged database"
                    + " that still opens; discard what is not salvaged.")
    private boolean force;

    @Mixin
    private final Confirmation confirmation = new Confirmation();

    @Override
    public Integer call() throws Exception {
        if (bucket.isEmpty() ? discard || !into.isEmpty() : discard && !into.isEmpty()) {
            throw new ParameterException(spec.commandLine(),
                    "name the lost bucket, and at most one of --into and --discard");
        }
        try (AdminClient client = appliance.connect()) {
            if (bucket.isEmpty()) {
                List<SalvageAnswer> all = List.of(client.call(SalvageCalls.list()));
                answer.print(AdminClient.write(all),
                        () -> all.isEmpty()
                                ? "no salvages\n"
                                : all.stream().map(SalvageCommand::formatSalvage).collect(Collectors.joining()));
                return ExitCode.DONE;
            }
            if (discard) {
                confirmation.requireWord("This deletes all chunks, packs and backups of bucket " + bucket + ".",
                        bucket);
            }
            SalvageAnswer result = Waiting.until(now -> now.state() != WorkState.RUNNING,
                    System.nanoTime() + TIMEOUT.toNanos(),
                    client.call(
                            discard ? SalvageCalls.discard(bucket, force) : SalvageCalls.start(bucket, into, force)),
                    () -> client.call(SalvageCalls.show(bucket)), SalvageCommand::progress,
                    err());
            answer.print(AdminClient.write(result), () -> formatSalvage(result));
            return answer.concludeJob(client, "salvage:" + NamespaceName.local(result.bucket()));
        }
    }

    private static String progress(SalvageAnswer salvage) {
        return salvage.state() + salvage.counts().entrySet().stream().filter(count -> count.getValue() > 0)
                .map(count -> ", %,d %s".formatted(count.getValue(), count.getKey())).collect(Collectors.joining());
    }

    private static String formatSalvage(SalvageAnswer salvage) {
        String head = "bucket " + salvage.bucket() + (salvage.into() == null ? "" : " into " + salvage.into()) + ": "
                + progress(salvage);
        List<String> next = salvage.state() == WorkState.DONE && salvage.into() != null
                ? List.of(
                        nextStep(new ContainerName(salvage.bucket()), salvage.into()))
                : List.of();
        return Stream.of(List.of(head), salvage.findings(), salvage.unknown(),
                List.of("Full report: " + salvage.report()), next)
                .flatMap(List::stream).collect(Collectors.joining("\n", "", "\n"));
    }

    private static String nextStep(ContainerName lost, String into) {
        return "Check bucket " + new ContainerName(into) + ", then run: spillway bucket salvage " + lost + " --discard"
                + (lost.namespace().isDefault() ? "" : " --namespace " + lost.namespace());
    }
}
