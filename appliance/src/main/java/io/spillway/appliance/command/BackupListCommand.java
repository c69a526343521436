package io.spillway.appliance.command;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.spillway.admin.AdminClient;
import io.spillway.admin.AdminClient.RefusedException;
import io.spillway.admin.RestorePointsAnswer;
import io.spillway.admin.RestorePointsAnswer.BucketPoints;
import io.spillway.admin.call.TargetCalls;
import io.spillway.appliance.protect.RestorePoints;
import io.spillway.cli.common.ClientCommand;
import io.spillway.cli.text.TextTable;
import io.spillway.cli.tiering.TargetOptions;
import io.spillway.cloud.api.CloudException;
import io.spillway.cluster.api.text.DataSize;
import io.spillway.cluster.api.verdict.CommandClaims;
import io.spillway.keys.RecoveryKey;
import io.spillway.tier.restore.RestoreException;
import io.spillway.tiering.targets.RestoreSource;
import io.spillway.tiering.targets.TargetProviders;
import picocli.CommandLine.Command;
import picocli.CommandLine.IModelTransformer;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

@Command(name = "list", modelTransformer = BackupListCommand.OptionalTarget.class, description = {
        "Lists the moments that can be restored: each bucket's backups, and how far its history reaches back.",
        "It asks the appliance. With --type and the target's other options, it reads that target instead, and needs"
                + " no appliance."},
        footer = {"%nExamples:", "  spillway backup list",
                "  spillway backup list docs --from archive --type directory --path /mnt/archive \\",
                "      --recovery-key /mnt/keys/recovery"})
final class BackupListCommand extends ClientCommand {
    @Parameters(arity = "0..1", paramLabel = "BUCKET",
            description = "Show each backup of this bucket (default: one line for each bucket).")
    private Optional<String> bucket = Optional.empty();

    @Option(names = "--from", paramLabel = "NAME", description = "The target's name (default: all targets).")
    private Optional<String> name = Optional.empty();

    @Mixin
    private final TargetOptions target = new TargetOptions();

    @Option(names = "--recovery-key", paramLabel = "FILE",
            description = "With --type: a file with the recovery key, which is required for encrypted backups.")
    private Optional<Path> recoveryKey = Optional.empty();

    @Option(names = "--branch", paramLabel = "NAME",
            description = "With --type: the branch of backups, if a clone or a revert has left several.")
    private Optional<String> branch = Optional.empty();

    @Option(names = "--scratch", paramLabel = "DIR",
            description = "With --type: where to put the fetched metadata meanwhile (default: TMPDIR or /tmp).")
    private Optional<Path> scratch = Optional.empty();

    @Spec
    private CommandSpec command = CommandSpec.create();

    /** Lets the command run without a description of a target. */
    static final class OptionalTarget implements IModelTransformer {
        @Override
        public CommandSpec transform(CommandSpec command) {
            var type = command.findOption("--type");
            return new TargetOptions.ForReading()
                    .transform(command.remove(type).addOption(type.toBuilder().required(false).build()));
        }
    }

    @Override
    public Integer call() throws Exception {
        RestorePointsAnswer points = target.type().isEmpty() ? askAppliance() : readTarget();
        answer.print(AdminClient.write(points),
                () -> (bucket.isPresent() ? formatBackups(points) : formatBuckets(points))
                        + points.problems().stream().map(problem -> "problem: " + problem + "\n")
                                .collect(Collectors.joining()));
        return answer.concludeQuietly(
                CommandClaims.report(points.problems().isEmpty(), "some targets or backups could not be read"));
    }

    private RestorePointsAnswer askAppliance() throws Exception {
        if (recoveryKey.isPresent() || branch.isPresent() || Stream.of("--path", "--bucket", "--endpoint")
                .anyMatch(command.commandLine().getParseResult()::hasMatchedOption)) {
            throw new ParameterException(command.commandLine(),
                    "to read a target without its appliance, describe it with --from and --type");
        }
        Map<String, String> query = new HashMap<>();
        name.ifPresent(value -> query.put("target", value));
        bucket.ifPresent(value -> query.put("bucket", value));
        try (AdminClient client = appliance.connect()) {
            return client.call(TargetCalls.restorePoints(query));
        }
    }

    private RestorePointsAnswer readTarget() throws Exception {
        String from = name.orElseThrow(() -> new ParameterException(command.commandLine(),
                "--type needs --from, the target's name in its appliance"));
        Optional<RecoveryKey> recovery = recoveryKey.isPresent()
                ? Optional.of(RecoveryCommand.read(recoveryKey.get()))
                : Optional.empty();
        try (ScratchFolder folder = ScratchFolder.createIn(scratch);
                RestoreSource source = RestoreSource.open(RestoreCommand.describe(from, target),
                        new TargetProviders(folder.path(), List.of()))) {
            source.selectBranch(branch);
            RestorePointsAnswer points = RestorePoints.readFrom(source.target(recovery), source.cluster(), bucket,
                    folder.path());
            if (bucket.isPresent() && points.buckets().isEmpty() && points.problems().isEmpty()) {
                throw new RefusedException("the backups have no bucket named " + bucket.get()
                        + "; leave out the name to see all");
            }
            return points;
        } catch (CloudException | RestoreException | IOException e) {
            throw new RefusedException("the backups in target " + from + " cannot be listed: " + e.getMessage());
        }
    }

    private static String formatBuckets(RestorePointsAnswer points) {
        TextTable table = new TextTable("BUCKET", "KEPT", "OLDEST BACKUP", "NEWEST BACKUP", "HISTORY SINCE");
        for (BucketPoints one : points.buckets()) {
            boolean none = one.backups().isEmpty();
            table.add(one.bucket() + (one.deleted() ? " (deleted)" : ""), one.backups().size(),
                    none ? "-" : roundUp(one.backups().getFirst().made()),
                    none ? "-" : roundUp(one.backups().getLast().made()),
                    one.historySince() == null ? "-" : roundUp(one.historySince()));
        }
        return points.buckets().isEmpty() ? "no buckets\n" : table + "Name a bucket to see each of its backups.\n";
    }

    /** Rounds to a second that --as-of accepts. */
    private static Instant roundUp(Instant time) {
        return time.plusMillis(999).truncatedTo(ChronoUnit.SECONDS);
    }

    /** The times keep their milliseconds, so that --as-of with one of them includes that backup. */
    private static String formatBackups(RestorePointsAnswer points) {
        StringBuilder text = new StringBuilder();
        for (BucketPoints one : points.buckets()) {
            TextTable table = new TextTable("MADE", "TARGET", "KIND", "METADATA");
            one.backups().forEach(backup -> table.add(backup.made(), backup.target(),
                    backup.incremental() ? "incremental" : "full", new DataSize(backup.bytes())));
            if (one.deleted()) {
                text.append("Deleted bucket; name an earlier time to: spillway backup export --as-of TIME\n");
            }
            text.append(one.backups().isEmpty() ? "bucket " + one.bucket() + " has no backup\n" : table);
            if (one.historySince() != null) {
                text.append("The history has every moment since %s: spillway bucket %s TIME%n"
                        .formatted(one.historySince(), one.deleted() ? "rollback --to" : "export --as-of"));
            }
        }
        return text.toString();
    }
}
