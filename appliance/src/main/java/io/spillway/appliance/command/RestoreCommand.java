package io.spillway.appliance.command;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.stream.Stream;

import io.micronaut.core.annotation.Nullable;
import io.micronaut.serde.annotation.Serdeable;
import io.spillway.admin.AdminClient;
import io.spillway.admin.AdminClient.RefusedException;
import io.spillway.admin.AssessmentAnswer;
import io.spillway.appliance.command.ServeCommand.ConfigurationOptions;
import io.spillway.appliance.configuration.NodeConfiguration;
import io.spillway.appliance.node.NodeRestore;
import io.spillway.appliance.node.OutgoingConnections;
import io.spillway.appliance.node.ReadOnlyView;
import io.spillway.appliance.node.RestoreProblems;
import io.spillway.appliance.node.VaultConnection;
import io.spillway.cli.common.AnswerOptions;
import io.spillway.cli.common.Confirmation;
import io.spillway.cli.common.ConsoleCommand;
import io.spillway.cli.common.DepthOption;
import io.spillway.cli.common.MomentConverter;
import io.spillway.cli.text.Paragraph;
import io.spillway.cli.text.TextTable;
import io.spillway.cli.tiering.TargetOptions;
import io.spillway.cluster.api.account.CredentialsException;
import io.spillway.cluster.api.account.Secret;
import io.spillway.cluster.api.name.ClusterId;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.name.Shell;
import io.spillway.cluster.api.restore.RebuildResult;
import io.spillway.cluster.api.text.DataSize;
import io.spillway.cluster.api.text.Plural;
import io.spillway.cluster.api.verdict.Assessment;
import io.spillway.cluster.api.verdict.AuditClaims;
import io.spillway.cluster.api.verdict.Depth;
import io.spillway.keys.RecoveryKey;
import io.spillway.tier.restore.Restore;
import io.spillway.tier.restore.Restore.PlainBackups;
import io.spillway.tiering.TierException;
import io.spillway.tiering.keys.RecoveredKeys.MissingKeyPolicy;
import io.spillway.tiering.targets.RestoreSource;
import io.spillway.tiering.targets.TargetProviders;
import io.spillway.tiering.targets.TargetRequest;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

@Command(name = "restore", description = {
        "Rebuilds a lost appliance from the backups in its targets, and reports what could not be restored.",
        "Describe one target. The restore finds the others in its backup, and takes each bucket's newest backup from"
                + " any of them.",
        "For a dead node of a cluster that still has a quorum, use \"spillway node replace\" instead:"
                + " a restore would stop the surviving nodes from writing to the target.",
        "The data directory must be empty. After confirmation, the restore takes over all targets, so that"
                + " the old appliance can no longer change them.",
        "If the backups are large, it ends once the node can serve its smallest buckets. The node restores and checks"
                + " the rest as the job \"restore\", whose verdict \"spillway job wait restore\" gives.",
        "--rehearse only reads the targets, and is safe while the appliance runs. It reports what a restore"
                + " would recover and how long it would take, and verifies a sample of the packs.",
        "--read-only opens the backups beside the running appliance, for S3 reads and exports, and changes"
                + " nothing there."},
        footer = {
                "%nExamples:",
                "  spillway backup restore --rehearse --from archive --type directory --path /mnt/archive \\",
                "      --data /tmp/rehearsal",
                "  spillway backup restore --read-only --as-of 2027-01-05T09:00:00Z --from archive \\",
                "      --type directory --path /mnt/archive --data /srv/view",
                "  spillway backup restore --from archive --type directory --path /mnt/archive --data"
                        + " /srv/spillway",
                "  spillway backup restore --from cold --type s3 --bucket my-archive \\",
                "      --credentials ~/.aws/archive-credentials --data /srv/spillway \\",
                "      --recovery-key /mnt/keys/recovery --master-key /mnt/keys/master.key"})
final class RestoreCommand extends ConsoleCommand implements Callable<Integer> {
    @Option(names = "--from", required = true, paramLabel = "NAME",
            description = "The target's name in the lost appliance.")
    private String name = "";

    @Mixin
    private final TargetOptions target = new TargetOptions();

    @Mixin
    private final ConfigurationOptions options = new ConfigurationOptions();

    @Option(names = "--master-key", paramLabel = "FILE",
            description = "A copy of the lost master.key, to keep access keys and target credentials.")
    private Optional<Path> masterKey = Optional.empty();

    @Option(names = "--recovery-key", paramLabel = "FILE",
            description = "A file with the recovery key, which is required for encrypted backups.")
    private Optional<Path> recoveryKey = Optional.empty();

    @Option(names = "--former-recovery-key", paramLabel = "FILE",
            description = "The recovery key of a site that owned a target before, if it differs. Repeatable.")
    private List<Path> formerRecoveryKeys = new ArrayList<>();

    @Option(names = "--former-owner", paramLabel = "CLUSTER",
            description = "Restore a cluster that owned the target before, to copy its buckets. Takes nothing over:"
                    + " the restored appliance only reads its targets.")
    private Optional<String> formerOwner = Optional.empty();

    @Option(names = "--branch", paramLabel = "NAME",
            description = "The branch of backups to restore, after a clone or a revert."
                    + " If there are several, a restore without this option lists them and stops.")
    private Optional<String> branch = Optional.empty();

    @Option(names = "--without-recovery-key",
            description = "Restore from an unencrypted target without the recovery key, abandoning encrypted data in"
                    + " other targets.")
    private boolean withoutRecoveryKey;

    @Option(names = "--trust-plain-backups",
            description = "Accept unencrypted backups in an encrypted target, made while its encryption was off.")
    private boolean trustPlainBackups;

    @Option(names = "--rehearse",
            description = "Dry run: change nothing outside the data directory, and leave in it only the list of"
                    + " objects that would be lost.")
    private boolean rehearse;

    @Mixin
    private DepthOption depth = new DepthOption();

    @Option(names = "--read-only",
            description = "Make an appliance that only reads: it takes nothing over, refuses writes, runs no policies"
                    + " or jobs, and has only a new root key.")
    private boolean readOnly;

    @Option(names = "--as-of", paramLabel = "TIME", converter = MomentConverter.class,
            description = "With --read-only: take each bucket's last backup up to this time, "
                    + MomentConverter.FORMATS_HELP + " (default: the newest).")
    private Optional<Instant> asOf = Optional.empty();

    @Option(names = "--buckets", paramLabel = "NAME", split = ",",
            description = "With --read-only or --rehearse: only these buckets. Otherwise they come first, and all"
                    + " others follow.")
    private List<String> buckets = new ArrayList<>();

    @Option(names = "--wait", negatable = true,
            description = "Restore and check all buckets before ending, or with --no-wait, end as soon as the node can"
                    + " serve (default: wait only if the backups are small).")
    private Optional<Boolean> waits = Optional.empty();

    @Spec
    private CommandSpec command = CommandSpec.create();

    @Mixin
    private final Confirmation confirmation = new Confirmation();

    @Mixin
    private final AnswerOptions answer = new AnswerOptions();

    @Override
    public Integer call() throws Exception {
        NodeRestore.Purpose purpose = purpose();
        List<ContainerName> wanted = bucketNames();
        Optional<RecoveryKey> recovery = recoveryKey.isPresent()
                ? Optional.of(RecoveryCommand.read(recoveryKey.get()))
                : Optional.empty();
        List<RecoveryKey> formerKeys = new ArrayList<>();
        for (Path file : formerRecoveryKeys) {
            formerKeys.add(RecoveryCommand.read(file));
        }
        var configuration = options.builder().build();
        OutgoingConnections.configure(configuration);
        NodeConfiguration node = configuration.node();
        try (RestoreSource from = RestoreSource.open(describe(name, target),
                new TargetProviders(node.data(), node.volumes()))) {
            if (formerOwner.isPresent()) {
                from.selectFormerOwner(formerOwner.get());
            }
            from.prefetch(!isSelective());
            from.selectBranch(branch);
            if (formerOwner.isEmpty() && !rehearse && !readOnly) {
                confirmation.require("target %s belongs to cluster %s. ".formatted(name, from.cluster())
                        + "A restore takes it over, with the cluster's other targets: if a node of that cluster is"
                        + " still running, it can no longer move"
                        + " objects there or make backups. To look first, add --rehearse.");
            }
            long begun = System.nanoTime();
            NodeRestore.RestoreResult restored;
            String moved;
            try (RestoreWatch watch = new RestoreWatch(name, err());
                    VaultConnection vault = VaultConnection.open(configuration.encryption())) {
                restored = new NodeRestore(configuration, vault.masterKeys(), watch, Clock.systemUTC())
                        .withBuckets(wanted).withEnding(ending()).run(from,
                                new NodeRestore.SuppliedKeys(masterKey, recovery, formerKeys,
                                        withoutRecoveryKey ? MissingKeyPolicy.ACCEPTED : MissingKeyPolicy.REFUSED,
                                        trustPlainBackups ? PlainBackups.TRUSTED : PlainBackups.REFUSED),
                                purpose);
                moved = watch.summary();
            }
            Assessment assessment = new RestoreAssessor(restored, Instant.now())
                    .assess(rehearse
                            ? AuditClaims.RESTORABLE
                            : restored.report().rebuilt().unfinished().isEmpty()
                                    ? AuditClaims.RESTORED
                                    : AuditClaims.SERVING);
            RestoreAnswer result = toAnswer(restored, assessment, from.branchNotes(),
                    Duration.ofNanos(System.nanoTime() - begun).minus(restored.packs().readingTime()).toSeconds() + 1);
            // Starting the JSON mapper takes a tenth of a second, by which the first read would be later.
            answer.print(answer.json() ? AdminClient.write(result) : "",
                    () -> formatSummary(result, node.data(), moved));
            return answer.conclude(assessment);
        }
    }

    /** Reads the target, tries the recovery key, and returns the cluster that would be restored. Changes nothing. */
    ClusterId check() throws RefusedException, CredentialsException, TierException, IOException {
        var _ = purpose();
        var _ = bucketNames();
        try (RestoreSource from = RestoreSource.open(describe(name, target),
                new TargetProviders(Path.of("").toAbsolutePath(), List.of()))) {
            if (formerOwner.isEmpty()) {
                from.selectBranch(branch);
            }
            if (recoveryKey.isPresent() || masterKey.isEmpty()) {
                var _ = from.unlock(
                        recoveryKey.isPresent()
                                ? Optional.of(RecoveryCommand.read(recoveryKey.get()))
                                : Optional.empty(),
                        withoutRecoveryKey ? MissingKeyPolicy.ACCEPTED : MissingKeyPolicy.REFUSED);
            }
            return from.cluster();
        }
    }

    private List<ContainerName> bucketNames() {
        try {
            return buckets.stream().map(ContainerName::new).toList();
        } catch (IllegalArgumentException e) {
            throw new ParameterException(command.commandLine(), "--buckets: " + e.getMessage());
        }
    }

    private Restore.Ending ending() {
        // The restored node sees only the current branch.
        return branch.isPresent()
                ? Restore.Ending.WHOLE
                : waits.map(all -> all ? Restore.Ending.WHOLE : Restore.Ending.EARLY)
                        .orElse(Restore.Ending.EARLY_IF_LARGE);
    }

    private boolean isSelective() {
        return !buckets.isEmpty() && (readOnly || (rehearse && formerOwner.isEmpty()));
    }

    private NodeRestore.Purpose purpose() {
        if (depth.isGiven() && !rehearse) {
            throw new ParameterException(command.commandLine(), "--depth needs --rehearse");
        }
        if (asOf.isPresent() && !readOnly) {
            throw new ParameterException(command.commandLine(), "--as-of needs --read-only");
        }
        if (readOnly && (rehearse || formerOwner.isPresent())) {
            throw new ParameterException(command.commandLine(),
                    "--read-only excludes --rehearse and --former-owner, which only read the targets too");
        }
        if (readOnly) {
            return new NodeRestore.Purpose.View(asOf.orElse(Instant.MAX));
        }
        return rehearse ? new NodeRestore.Purpose.Rehearsal(depth.atLeast(Depth.SAMPLE)) : NodeRestore.Purpose.NODE;
    }

    private RestoreAnswer toAnswer(NodeRestore.RestoreResult restored, Assessment assessment, List<String> branches,
            long seconds) {
        RebuildResult rebuilt = restored.report().rebuilt();
        List<String> problems = RestoreProblems.of(restored);
        return new RestoreAnswer(restored.identity().cluster().toString(), restored.identity().node().toString(), name,
                restored.report().owner().epoch(), restored.report().newest(),
                rebuilt.containers().stream()
                        .map(container -> new RestoreAnswer.Bucket(container.name().value(),
                                container.account().value(), container.objects(), container.bytes(), container.target(),
                                container.asOf(),
                                container.protection().flatMap(RebuildResult.Protected::recoveryPoint)
                                        .filter(_ -> RestoreProblems.withdrawalReason(restored, container).isEmpty())
                                        .orElse(null)))
                        .toList(),
                rebuilt.totals().objects(), rebuilt.totals().bytes(), rebuilt.totals().lost(),
                rebuilt.totals().lostBytes(), restored.lostList().map(Path::toString).orElse(null), problems,
                assessment.holds() && rebuilt.unfinished().isEmpty(), rehearse, seconds,
                restored.report().settingsAsOf().orElse(null),
                List.copyOf(restored.report().reach().fenced().keySet()),
                Stream.of(isSelective() ? List.of("only the named buckets were read") : List.<String>of(), branches,
                        RestoreProblems.notes(restored)).flatMap(List::stream).toList(),
                restored.view().map(ReadOnlyView::safeUntil).orElse(null),
                earnsReceipt(restored) ? restored.receipt() : null, AssessmentAnswer.of(assessment),
                rebuilt.unfinished().stream().map(bucket -> new RestoreAnswer.Unfinished(bucket.name().value(),
                        bucket.asOf().orElse(null))).toList());
    }

    private boolean earnsReceipt(NodeRestore.RestoreResult restored) {
        return rehearse && formerOwner.isEmpty() && !isSelective()
                && new RestoreAssessor(restored, Instant.now()).assess(AuditClaims.ARCHIVE_RESTORABLE).holds();
    }

    private String formatSummary(RestoreAnswer restored, Path data, String moved) {
        TextTable buckets = new TextTable("BUCKET", "ACCOUNT", "OBJECTS", "BYTES", "FROM", "AS OF");
        restored.buckets().forEach(bucket -> buckets.add(bucket.name(), bucket.account(), bucket.objects(),
                new DataSize(bucket.bytes()), bucket.target(), bucket.asOf().truncatedTo(ChronoUnit.SECONDS)));
        StringBuilder text = new StringBuilder();
        text.append((restored.rehearsal()
                ? "a restore from target %s would recover the following:%n%n".formatted(restored.target())
                : "restored from target %s into %s%n%n".formatted(restored.target(),
                        data)));
        restored.unfinished().forEach(bucket -> buckets.add(bucket.name(), "", "", "", "", bucket.asOf() == null
                ? "not yet fetched"
                : bucket.asOf().truncatedTo(ChronoUnit.SECONDS) + ", not yet checked"));
        text.append(buckets).append(moved);
        if (readOnly) {
            text.append("only the new root key in %s works%n".formatted(data.resolve("credentials")));
        } else if (restored.settingsAsOf() != null) {
            text.append("settings as of %s; access keys and admin keys that were deleted since work again%n"
                    .formatted(restored.settingsAsOf().truncatedTo(ChronoUnit.SECONDS)));
        }
        if (!restored.fencedTargets().isEmpty()) {
            text.append(restored.rehearsal() ? "it would take over: " : "taken over: ")
                    .append(String.join(", ", restored.fencedTargets())).append('\n');
        }
        restored.notes().forEach(note -> text.append("note: ").append(note).append('\n'));
        restored.problems().forEach(problem -> text
                .append(restored.rehearsal() ? "would not be restored: " : "not restored: ").append(problem)
                .append('\n'));
        text.append(restored.rehearsal()
                ? "it would take about %s; nothing was changed in the target%n"
                        .formatted(
                                Duration.ofSeconds(restored.seconds()).toString().substring(2).toLowerCase(Locale.ROOT))
                : "start it with: spillway serve --data " + Shell.quote(data) + options.toArguments() + "\n");
        if (!restored.unfinished().isEmpty()) {
            text.append(Paragraph.of("its job \"restore\" then fetches what is not yet fetched, verifies the rows of "
                    + Plural.count(restored.unfinished().size(), "bucket") + ", and looks for lost objects and missing"
                    + " packs. A bucket answers 503 until it is fetched, and to writes until it is verified."))
                    .append("for the whole verdict: spillway job wait restore --data ").append(Shell.quote(data))
                    .append('\n');
        }
        if (restored.receipt() != null) {
            text.append("receipt for spillway bucket free-source: --rehearsal ").append(restored.receipt())
                    .append('\n');
        }
        return text.toString();
    }

    /**
     * The result of a restore; {@code problems} describes what was not restored. {@code newestCopy} is the time of the
     * newest backup, after which changes are unknown. {@code lostObjects} remain listed but unreadable, and are named
     * in the file {@code lostList}. No other field covers the {@code unfinished} buckets. A {@code rehearsal} restores nothing, and {@code seconds} is its estimate. Only a
     * read-only view has {@code safeUntil}. A rehearsal that could use all backups and packs has a {@code receipt}.
     */
    @Serdeable
    record RestoreAnswer(String cluster, String node, String target, long ownerEpoch, Instant newestCopy,
            List<Bucket> buckets, long objects, long bytes, long lostObjects, long lostBytes, @Nullable String lostList,
            List<String> problems, boolean complete, boolean rehearsal, long seconds, @Nullable Instant settingsAsOf,
            List<String> fencedTargets,
            List<String> notes, @Nullable Instant safeUntil, @Nullable String receipt,
            AssessmentAnswer assessment, List<Unfinished> unfinished) {

        /** A bucket that the job {@code restore} finishes. It can be read from the start if it has a time. */
        @Serdeable
        record Unfinished(String name, @Nullable Instant asOf) {}

        /**
         * A restored bucket, as of its backup in {@code target}. A protected one has all writes before
         * {@code recoveryPoint}.
         */
        @Serdeable
        record Bucket(String name, String account, long objects, long bytes, String target, Instant asOf,
                @Nullable Instant recoveryPoint) {}
    }

    static TargetRequest describe(String name, TargetOptions target) throws CredentialsException {
        Map<String, Secret> secrets = new HashMap<>();
        target.credentials().forEach((key, value) -> secrets.put(key, new Secret(value)));
        return new TargetRequest(name, target.type(), target.settings(), secrets);
    }
}
