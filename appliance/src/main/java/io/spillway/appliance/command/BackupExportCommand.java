package io.spillway.appliance.command;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.micronaut.serde.annotation.Serdeable;
import io.spillway.admin.AdminClient;
import io.spillway.admin.AdminClient.RefusedException;
import io.spillway.admin.AssessmentAnswer;
import io.spillway.admin.TransferAnswer;
import io.spillway.admin.TransferAnswer.FindingAnswer;
import io.spillway.appliance.configuration.Configuration;
import io.spillway.appliance.node.NodeRestore;
import io.spillway.appliance.node.OutgoingConnections;
import io.spillway.appliance.node.VaultConnection;
import io.spillway.appliance.transfer.TransferAnswers;
import io.spillway.appliance.wiring.ReadOnlyStore;
import io.spillway.cli.common.AcceptedLosses;
import io.spillway.cli.common.AnswerOptions;
import io.spillway.cli.common.ConsoleCommand;
import io.spillway.cli.common.MomentConverter;
import io.spillway.cli.job.TransferText;
import io.spillway.cli.text.Progress;
import io.spillway.cli.tiering.TargetOptions;
import io.spillway.cloud.api.CloudException;
import io.spillway.cluster.api.account.CredentialsException;
import io.spillway.cluster.api.file.FileTrees;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.name.Shell;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.restore.RebuildResult;
import io.spillway.cluster.api.text.Plural;
import io.spillway.cluster.api.verdict.Assessment;
import io.spillway.cluster.api.verdict.CopyClaims;
import io.spillway.tier.restore.BackupCatalog;
import io.spillway.tier.restore.Restore;
import io.spillway.tier.restore.Restore.PlainBackups;
import io.spillway.tiering.keys.RecoveredKeys.MissingKeyPolicy;
import io.spillway.tiering.targets.RestoreSource;
import io.spillway.tiering.targets.TargetProviders;
import io.spillway.transfer.TransferException;
import io.spillway.transfer.TransferRequest;
import io.spillway.transfer.TransferRequest.Route;
import io.spillway.transfer.folder.AllowedFolders;
import io.spillway.transfer.folder.FileNames;
import io.spillway.transfer.job.CopyAssessment;
import io.spillway.transfer.job.ForegroundExport;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

@Command(name = "export", modelTransformer = TargetOptions.ForReading.class, description = {
        "Copies a bucket or a folder out of a target's backups, without an appliance. Only reads the target.",
        "It fetches that bucket's metadata, and writes the files as \"spillway bucket export\" does. A protected"
                + " bucket comes out as of its recovery point."},
        footer = {"%nExample:",
                "  spillway backup export docs/2026 /mnt/restored --from archive --type directory \\",
                "      --path /mnt/archive --recovery-key /mnt/keys/recovery --as-of yesterday"})
final class BackupExportCommand extends ConsoleCommand implements Callable<Integer> {
    @Parameters(index = "0", paramLabel = "BUCKET[/PREFIX]",
            description = "The objects to export. The prefix names a folder, or one file.")
    private String source = "";

    @Parameters(index = "1", paramLabel = "DIR", description = "A folder. It is created if it does not exist.")
    private Path destination = Path.of("");

    @Option(names = "--from", required = true, paramLabel = "NAME", description = "The target's name in its appliance.")
    private String name = "";

    @Mixin
    private final TargetOptions target = new TargetOptions();

    @Option(names = "--recovery-key", paramLabel = "FILE",
            description = "A file with the recovery key, which is required for encrypted backups.")
    private Optional<Path> recoveryKey = Optional.empty();

    @Option(names = "--master-key", paramLabel = "FILE",
            description = "A copy of master.key, only to read objects that are in the appliance's other targets.")
    private Optional<Path> masterKey = Optional.empty();

    @Option(names = "--as-of", paramLabel = "TIME", converter = MomentConverter.class,
            description = "Write the objects of this time if a backup's history has it, or else of the last backup"
                    + " before it, " + MomentConverter.FORMATS_HELP + " (default: the newest).")
    private Optional<Instant> asOf = Optional.empty();

    @Option(names = "--branch", paramLabel = "NAME",
            description = "The branch of backups, if a clone or a revert has left several.")
    private Optional<String> branch = Optional.empty();

    @Option(names = "--trust-plain-backups",
            description = "Accept unencrypted backups in an encrypted target, made while its encryption was off.")
    private boolean trustPlainBackups;

    @Option(names = "--segments", paramLabel = "BUCKET", split = ",",
            description = "Also fetch the metadata of these buckets, which hold segments of Swift large objects.")
    private List<String> segments = new ArrayList<>();

    @Option(names = "--exclude", paramLabel = "PATTERN",
            description = "Exclude this name at any depth, or this path from the root. May be repeated.")
    private List<String> excludes = new ArrayList<>();

    @Option(names = "--overwrite", description = "Also replace what is newer in the folder.")
    private boolean overwrite;

    @Option(names = "--checksum", description = "Compare contents, not only sizes and times.")
    private boolean checksum;

    @Option(names = "--keep-folder-mode", description = ExportCommand.KEEP_FOLDER_MODE_HELP)
    private boolean keepFolderMode;

    @Option(names = "--scratch", paramLabel = "DIR",
            description = "Where to put the bucket's metadata meanwhile (default: TMPDIR or /tmp).")
    private Optional<Path> scratch = Optional.empty();

    @Option(names = "--set", paramLabel = "KEY=VALUE",
            description = "Sets a configuration key, such as those of Vault or of a proxy; may be repeated.")
    private List<String> assignments = new ArrayList<>();

    @Mixin
    private final AcceptedLosses accepted = new AcceptedLosses();

    @Mixin
    private final AnswerOptions answer = new AnswerOptions();

    @Spec
    private CommandSpec command = CommandSpec.create();

    private final Clock clock = Clock.systemUTC();

    /**
     * The result of an export from a backup. The files are those of the moment {@code asOf}, out of the backup that was
     * made at {@code backup}. {@code exact} says that the backup's history had the moment that was asked for.
     * {@code problems} says why that backup may not be the one that was wanted.
     */
    @Serdeable
    @JsonInclude(JsonInclude.Include.ALWAYS)
    record BackupExportAnswer(Instant asOf, boolean exact, Instant backup, String target, TransferAnswer export,
            List<FindingAnswer> findings, List<String> problems, AssessmentAnswer assessment) {}

    @Override
    public Integer call() throws Exception {
        List<String> losses = accepted.of(CopyClaims.EXPORTED_FROM_BACKUP);
        String[] parts = source.replaceFirst("^s3://", "").split("/", 2);
        List<ContainerName> buckets = parseBuckets(parts[0]);
        if (asOf.filter(clock.instant()::isBefore).isPresent()) {
            throw new RefusedException(asOf.get() + " is in the future; name an earlier time");
        }
        var keys = new NodeRestore.SuppliedKeys(masterKey,
                recoveryKey.isPresent() ? Optional.of(RecoveryCommand.read(recoveryKey.get())) : Optional.empty(),
                List.of(), MissingKeyPolicy.ACCEPTED, trustPlainBackups ? PlainBackups.TRUSTED : PlainBackups.REFUSED);
        try (ScratchFolder folder = ScratchFolder.createIn(scratch)) {
            Configuration configuration = configure(folder.path().resolve("data"));
            OutgoingConnections.configure(configuration);
            var allowed = new AllowedFolders("", () -> List.of(Path.of("/")), ownFolders(folder));
            try (RestoreSource from = RestoreSource.open(RestoreCommand.describe(name, target),
                    new TargetProviders(configuration.node().data(), List.of()));
                    VaultConnection vault = VaultConnection.open(configuration.encryption())) {
                from.prefetch(false);
                from.selectBranch(branch);
                try (BackupMoment moment = BackupMoment.find(asOf,
                        upTo -> restore(configuration, from, vault, keys, buckets, upTo),
                        bucket -> BackupCatalog.list(from.target().store(), from.cluster(), bucket).restorable(bucket)
                                .stream().map(BackupCatalog.Entry::made).toList())) {
                    answer.printNotice(describe(moment));
                    return report(moment, export(moment, parts.length > 1 ? parts[1] : "", allowed, losses));
                }
            }
        } catch (TransferException | ObjectStoreException | CloudException | IOException e) {
            throw new RefusedException("the export has stopped: " + e.getMessage());
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw new RefusedException("the export was interrupted; repeat the command to copy the rest");
        }
    }

    private List<ContainerName> parseBuckets(String bucket) {
        try {
            return Stream.concat(Stream.of(bucket), segments.stream()).map(ContainerName::new).toList();
        } catch (IllegalArgumentException e) {
            throw new ParameterException(command.commandLine(), e.getMessage());
        }
    }

    /** An appliance's settings in the environment could point the restore at its volumes, so they are not read. */
    private Configuration configure(Path data) throws Configuration.ConfigurationException {
        var builder = new Configuration.Builder();
        for (String assignment : assignments) {
            builder.set(assignment);
        }
        return builder.dataDirectory(data.toString()).build();
    }

    private Supplier<List<Path>> ownFolders(ScratchFolder folder) throws CredentialsException {
        List<Path> own = Stream.concat(Stream.of(folder.path()),
                Stream.ofNullable(target.settings().get("path")).map(Path::of)).toList();
        return () -> own;
    }

    private BackupMoment restore(Configuration configuration, RestoreSource from, VaultConnection vault,
            NodeRestore.SuppliedKeys keys, List<ContainerName> buckets, Instant upTo) throws Exception {
        FileTrees.delete(configuration.node().data());
        NodeRestore.RestoreResult restored;
        try (RestoreWatch watch = new RestoreWatch(name, err())) {
            restored = new NodeRestore(configuration, vault.masterKeys(), watch, clock).withBuckets(buckets)
                    .withEnding(Restore.Ending.UNSCANNED).run(from,
                            keys, new NodeRestore.Purpose.View(upTo));
        }
        RebuildResult rebuilt = restored.report().rebuilt();
        RebuildResult.Container backup = Stream.concat(rebuilt.containers().stream(),
                rebuilt.unfinished().stream().flatMap(bucket -> bucket.fetched().stream()))
                .filter(bucket -> bucket.name().equals(buckets.getFirst())).findFirst()
                .orElseThrow(() -> new RefusedException("target " + name + " has no usable backup of bucket "
                        + buckets.getFirst() + findProblems(restored).stream().map("; "::concat)
                                .collect(Collectors.joining())));
        return new BackupMoment(ReadOnlyStore.open(configuration, restored.identity(), vault, clock), restored, backup,
                Optional.empty());
    }

    /** Returns what may have made the restore fall back to an older backup. */
    private static List<String> findProblems(NodeRestore.RestoreResult restored) {
        return restored.report().unusable().stream().map(copy -> "backup " + copy.key() + " in target " + copy.target()
                + " cannot be used: " + copy.reason()).toList();
    }

    private String describe(BackupMoment moment) {
        String backup = "the backup of " + moment.backup().asOf() + " in target " + moment.backup().target();
        if (moment.exact().isPresent()) {
            return "Exporting %s as of %s, from the history in %s.".formatted(Shell.quote(source), moment.exact().get(),
                    backup);
        }
        return "Exporting %s as of %s, from %s.".formatted(Shell.quote(source), moment.completeUntil(), backup)
                + asOf.filter(moment.completeUntil()::isBefore)
                        .map(wanted -> " No backup's history has " + wanted + ", so this is the nearest earlier one.")
                        .orElse("");
    }

    private ForegroundExport.Result export(BackupMoment moment, String prefix, AllowedFolders allowed,
            List<String> losses) throws TransferException, ObjectStoreException, InterruptedException {
        String path = FileNames.text(destination.toAbsolutePath());
        Set<TransferRequest.Option> options = EnumSet.noneOf(TransferRequest.Option.class);
        Map.of(TransferRequest.Option.NEW_FOLDER, allowed.create(path), TransferRequest.Option.OVERWRITE, overwrite,
                TransferRequest.Option.CHECKSUM, checksum, TransferRequest.Option.KEEP_FOLDER_MODE, keepFolderMode)
                .forEach((option, set) -> {
                    if (set) {
                        options.add(option);
                    }
                });
        TransferRequest.Folder folder = allowed.admit(path, OptionalLong.empty());
        TransferRequest request = new TransferRequest(new Route.ToFolder(folder), moment.backup().account(),
                moment.backup().name(), prefix, excludes, options).withMoment(moment.exact())
                .withAcceptedLosses(Set.copyOf(losses));
        try (Progress progress = new Progress(err())) {
            return new ForegroundExport(request, folder, allowed, moment.store().store(), moment.store().batchReads(),
                    clock)
                    .run(done -> progress.update(new TransferAnswer.Volume(done.objects(), done.bytes()).toString()));
        }
    }

    private int report(BackupMoment moment, ForegroundExport.Result result) {
        List<String> problems = new ArrayList<>(findProblems(moment.restored()));
        moment.backup().protection()
                .filter(how -> how.recoveryPoint().isEmpty() && how.fellBack() > 0 && moment.exact().isEmpty())
                .ifPresent(how -> problems.add("the bucket had no recovery point, and "
                        + Plural.count(how.fellBack(), "key", "has", "have") + " earlier content"));
        Assessment assessment = CopyAssessment.of(CopyClaims.EXPORTED_FROM_BACKUP, result.job(), clock.instant())
                .require(CopyClaims.BACKUP_USABLE, problems.isEmpty(), "see the warnings above");
        TransferAnswer export = TransferAnswers.of(result.job());
        List<FindingAnswer> findings = result.findings().stream().map(TransferAnswers::of).toList();
        var exported = new BackupExportAnswer(moment.exact().orElse(moment.completeUntil()), moment.exact().isPresent(),
                moment.backup().asOf(), moment.backup().target(), export, findings, problems,
                AssessmentAnswer.of(assessment));
        answer.print(answer.json() ? AdminClient.write(exported) : "",
                () -> TransferText.result(export) + TransferText.findings(export, findings)
                        + Stream.concat(export.plan().warnings().stream(), problems.stream())
                                .map(warning -> "Warning: " + warning + "\n").collect(Collectors.joining()));
        return answer.conclude(assessment);
    }
}
