package io.spillway.appliance.command;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.spillway.admin.AdminClient;
import io.spillway.admin.AdminClient.RefusedException;
import io.spillway.admin.Call;
import io.spillway.admin.TransferAnswer;
import io.spillway.admin.WorkState;
import io.spillway.admin.call.TransferCalls;
import io.spillway.appliance.node.NodeFolders;
import io.spillway.appliance.transfer.FolderGrant;
import io.spillway.appliance.transfer.MasterSeal;
import io.spillway.cli.common.AcceptedLosses;
import io.spillway.cli.common.AnswerOptions;
import io.spillway.cli.common.ApplianceOptions;
import io.spillway.cli.common.Confirmation;
import io.spillway.cli.common.ExitCode;
import io.spillway.cli.common.RateConverter;
import io.spillway.cli.common.Waiting;
import io.spillway.cli.job.TransferText;
import io.spillway.cli.job.TransferWatch;
import io.spillway.cli.tiering.PolicyCommand;
import io.spillway.cluster.api.file.FileErrors;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.verdict.Claim;
import io.spillway.keys.MasterKey;
import io.spillway.share.smb.SmbAddress;
import io.spillway.transfer.folder.AllowedFolders;
import io.spillway.transfer.folder.FileNames;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** What {@code import} and {@code export} share: their options, and the way from the plan to the report. */
sealed class TransferOptions {
    @Option(names = "--plan", description = "Only show the plan; copy nothing.")
    private boolean planOnly;

    @Option(names = "--wait",
            description = "Show the progress until the end, then the report. Interrupting the command does not stop"
                    + " the transfer.")
    private boolean waits;

    @Option(names = "--timeout", paramLabel = "DURATION", converter = Waiting.DurationConverter.class,
            description = "The timeout for waiting, such as 30m (default: no limit).")
    private Optional<Duration> limit = Optional.empty();

    @Option(names = "--rate", paramLabel = "SIZE", converter = RateConverter.class,
            description = "The rate limit in bytes per second, such as 50MB (default: no limit).")
    private long rate;

    @Option(names = "--exclude", paramLabel = "PATTERN",
            description = "Exclude this name at any depth (.snapshot, *.tmp), or this path from the root"
                    + " (scratch/old). May be repeated.")
    private List<String> excludes = new ArrayList<>();

    @Mixin
    private final Confirmation confirmation = new Confirmation();

    @Mixin
    private final AcceptedLosses accepted = new AcceptedLosses();

    @Mixin
    private final ApplianceOptions appliance = new ApplianceOptions();

    @Mixin
    private final AnswerOptions answer = new AnswerOptions();

    /** Adds the options of the transfers that replace what has changed. */
    static final class Replacing extends TransferOptions {
        @Option(names = "--overwrite", description = "Also replace what is newer at the destination.")
        private boolean overwrite;

        @Option(names = "--checksum",
                description = "Compare contents, not only sizes and times. An import or offload also reads all"
                        + " unchanged objects back, and copies damaged ones again. From S3,"
                        + " download twice what has no usable ETag or checksum.")
        private boolean checksum;

        @Override
        Map<String, Object> toRequestFields(String bucketAndPrefix) {
            Map<String, Object> fields = super.toRequestFields(bucketAndPrefix);
            fields.putAll(Map.of("overwrite", overwrite, "checksum", checksum));
            return fields;
        }
    }

    /** Whether the appliance is found through its data directory, and so runs on this machine. */
    boolean isLocal() {
        return appliance.localData().isPresent();
    }

    /** The fields of a request that both directions have. */
    Map<String, Object> toRequestFields(String bucketAndPrefix) {
        String[] parts = bucketAndPrefix.replaceFirst("^s3://", "").split("/", 2);
        return new HashMap<>(Map.of("bucket", parts[0], "prefix", parts.length > 1 ? parts[1] : "", "rate", rate,
                "exclude", excludes));
    }

    /** Names a folder of this machine in a request, with a grant for it if the caller can read the master key. */
    void nameLocalFolder(Map<String, Object> request, String field, Path folder) throws IOException {
        nameLocalFolder(appliance, request, field, folder);
    }

    static void nameLocalFolder(ApplianceOptions appliance, Map<String, Object> request, String field, Path folder)
            throws IOException {
        Path real = folder.toRealPath();
        long inode = AllowedFolders.inode(real);
        String text = FileNames.text(real);
        request.put(field, text);
        masterKey(appliance).ifPresent(
                key -> request.put("grant", FolderGrant.issue(new MasterSeal(key), text, inode, Instant.now())));
    }

    void nameSourceFolder(Map<String, Object> request, String source, String remedy) throws RefusedException {
        try {
            if (SmbAddress.isAddress(source)) {
                throw new RefusedException(AllowedFolders.SMB_REFUSAL);
            }
            Path folder = Path.of(source);
            if (source.isEmpty() || !Files.isDirectory(folder)) {
                throw new RefusedException("there is no folder " + source + "; " + remedy);
            }
            // Opening it shows that the caller may read it.
            try (var _ = Files.newDirectoryStream(folder)) {
                nameLocalFolder(request, "source", folder);
            }
        } catch (IOException | InvalidPathException e) {
            throw new RefusedException("the folder " + source + " cannot be read: " + FileErrors.reason(e));
        }
    }

    /** Reads the master key. Without it, only the configured folders are allowed, as for any API client. */
    private static Optional<MasterKey> masterKey(ApplianceOptions appliance) {
        try {
            return Optional.of(MasterKey.forReadAccessCheck(appliance.localData().orElseThrow()
                    .resolve(NodeFolders.MASTER_KEY),
                    new SecureRandom()));
        } catch (IOException _) {
            return Optional.empty();
        }
    }

    void applyPolicy(Path file, String bucket, PrintWriter err) throws Exception {
        if (planOnly) {
            throw new RefusedException(
                    "--plan changes nothing, so it cannot apply a policy; leave out one of the two options");
        }
        try {
            var _ = new ContainerName(bucket);
        } catch (IllegalArgumentException e) {
            throw new RefusedException(String.valueOf(e.getMessage()));
        }
        PolicyCommand.applyFirst(file, confirmation, appliance, answer, err);
    }

    /** Plans the transfer, starts it unless only the plan is wanted, and returns the exit code. */
    int run(Claim claim, Function<Map<String, Object>, Call<TransferAnswer>> plan, Map<String, Object> request,
            PrintWriter err) throws Exception {
        List<String> losses = accepted.of(claim);
        try (TransferWatch watch = new TransferWatch(appliance, err)) {
            TransferAnswer created = watch.call(plan.apply(request));
            if (request.containsKey("asOf")) {
                created.requireMoment();
            }
            boolean running = created.state() == WorkState.RUNNING;
            TransferAnswer job = watch.until(created, now -> now.state() != WorkState.PLANNING, Optional.empty());
            if (job.isOver() && !running) {
                throw new RefusedException(TransferText.failure(job));
            }
            if (planOnly) {
                String text = TransferText.plan(job) + watch.findings(job);
                if (!running) {
                    watch.call(TransferCalls.cancel(job.transfer()));
                }
                answer.print(AdminClient.write(job),
                        () -> text + "\nNothing was copied; leave out --plan to start.\n");
                return ExitCode.DONE;
            }
            answer.printNotice(TransferText.plan(job) + TransferText.caveats(job, losses));
            if (!losses.isEmpty()) {
                job = watch.call(TransferCalls.accept(job.transfer(), losses));
            }
            if (!running) {
                job = watch.call(confirm(watch, job)
                        ? TransferCalls.resume(job.transfer())
                        : TransferCalls.startAtOnce(job.transfer()));
            }
            answer.printNotice("Transfer " + job.transfer() + (running ? " is running already." : " has started."));
            if (waits) {
                return watch.report(job, limit, answer);
            }
            String next = "Follow it with: spillway job wait " + job.transfer() + "\n";
            answer.print(AdminClient.write(job), () -> next);
            return ExitCode.DONE;
        }
    }

    /** Returns whether it has waited for the operator. */
    private boolean confirm(TransferWatch watch, TransferAnswer job) throws Exception {
        try {
            // Locks that can be lifted are no warning, and are asked about only on a terminal.
            if (!job.plan().warnings().isEmpty() || (job.plan().locks() != null && Confirmation.hasTerminal())) {
                confirmation.requireAfterShowing(
                        Stream.concat(job.plan().warnings().stream(), Stream.ofNullable(job.plan().locks()))
                                .distinct().collect(Collectors.joining("\n")));
                return !confirmation.isGiven();
            }
            return false;
        } catch (RefusedException e) {
            watch.call(TransferCalls.cancel(job.transfer()));
            throw e;
        }
    }
}
