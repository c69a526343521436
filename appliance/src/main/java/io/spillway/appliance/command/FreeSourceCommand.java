package io.spillway.appliance.command;

import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.Predicate;

import io.spillway.admin.AdminClient;
import io.spillway.admin.AdminClient.RefusedException;
import io.spillway.admin.WorkState;
import io.spillway.admin.call.FreeCalls;
import io.spillway.admin.call.JobCalls;
import io.spillway.admin.free.FreeJobAnswer;
import io.spillway.admin.free.SafeFilesAnswer;
import io.spillway.appliance.free.FreeRequests;
import io.spillway.cli.common.AcceptedLosses;
import io.spillway.cli.common.AnswerOptions;
import io.spillway.cli.common.ApplianceOptions;
import io.spillway.cli.common.Confirmation;
import io.spillway.cli.common.ConsoleCommand;
import io.spillway.cli.common.ExitCode;
import io.spillway.cli.common.Waiting;
import io.spillway.cli.job.FreeText;
import io.spillway.cli.job.TransferWatch;
import io.spillway.cluster.api.verdict.JobClaims;
import io.spillway.cluster.api.verdict.ShareClaims;
import io.spillway.transfer.folder.FileNames;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(name = "free-source", description = {
        "Removes offloaded files from their share, after a grace period in a quarantine.",
        "A file goes only if it equals its copy in the target byte for byte, all its attributes are stored, a backup"
                + " names it, no rule is about to expire it, and a recovery test of its bucket has passed.",
        "Allow a mounted folder first with \"spillway node folder add --free DIR\". Cancelling the job undoes the move."},
        footer = {"%nExamples:", "  spillway bucket free-source /mnt/share archive --plan",
                "  spillway bucket free-source /mnt/share archive --wait"})
final class FreeSourceCommand extends ConsoleCommand implements Callable<Integer> {
    private static final Duration MAX_AWAITED_GRACE = Duration.ofMinutes(1);

    @Parameters(index = "0", paramLabel = "DIR", description = "The folder or smb:// address that was offloaded.")
    private String folder = "";

    @Parameters(index = "1", paramLabel = "BUCKET[/PREFIX]", description = "Where it was offloaded to.")
    private String bucket = "";

    @Option(names = "--plan", description = "Only show the plan; download and move nothing.")
    private boolean planOnly;

    @Option(names = "--list", paramLabel = "FILE", description = "Read the files back, and write the paths of the safe"
            + " ones to a new file, each ended by a zero byte. Nothing is moved.")
    private Optional<Path> list = Optional.empty();

    @Option(names = "--rehearsal", paramLabel = "RECEIPT", description = "The receipt that \"spillway backup restore"
            + " --rehearse\" prints. It replaces the recovery test until the recovery key is rotated.")
    private Optional<String> rehearsal = Optional.empty();

    @Option(names = "--grace", paramLabel = "DURATION", defaultValue = FreeRequests.DEFAULT_GRACE,
            converter = Waiting.DurationConverter.class,
            description = "How long files stay in the quarantine (default: ${DEFAULT-VALUE}).")
    private Duration grace = Duration.ZERO;

    @Option(names = "--idle", paramLabel = "DURATION", defaultValue = FreeRequests.DEFAULT_IDLE,
            converter = Waiting.DurationConverter.class,
            description = "Keep files that arrived, or were read after their copy, within this time (default:"
                    + " ${DEFAULT-VALUE}).")
    private Duration idle = Duration.ZERO;

    @Option(names = "--exclude", paramLabel = "PATTERN",
            description = "Keep this name at any depth, or this path from the root. May be repeated.")
    private List<String> excludes = new ArrayList<>();

    @Option(names = "--wait", description = "Show the progress until the files are in the quarantine. With a grace"
            + " period of up to a minute, wait for the deletion.")
    private boolean waits;

    @Option(names = "--timeout", paramLabel = "DURATION", converter = Waiting.DurationConverter.class,
            description = "The timeout for waiting, such as 30m (default: no limit).")
    private Optional<Duration> timeout = Optional.empty();

    @Mixin
    private final SmbOptions smb = new SmbOptions();

    @Mixin
    private final AcceptedLosses accepted = new AcceptedLosses();

    @Mixin
    private final Confirmation confirmation = new Confirmation();

    @Mixin
    private final ApplianceOptions appliance = new ApplianceOptions();

    @Mixin
    private final AnswerOptions answer = new AnswerOptions();

    @Override
    public Integer call() throws Exception {
        Map<String, Object> request = buildRequest();
        List<String> losses = accepted.of(ShareClaims.READY_TO_FREE);
        try (var watch = new TransferWatch(appliance, err())) {
            FreeJobAnswer created = watch.call(FreeCalls.plan(request));
            if (created.state() == WorkState.PLANNING) {
                FreeJobAnswer planned = await(watch, created, job -> job.state() != WorkState.PLANNING,
                        Optional.empty());
                if (planned.ended()) {
                    throw new RefusedException(Objects.requireNonNullElse(planned.problem(), "the plan was cancelled"));
                }
                FreeJobAnswer plan = losses.isEmpty() ? planned : watch.call(FreeCalls.accept(planned.id(), losses));
                if (planOnly || !(FreeText.hasWork(plan) || list.isPresent())) {
                    watch.call(JobCalls.control(plan.id(), "cancel"));
                    answer.print(AdminClient.write(plan), () -> FreeText.plan(plan) + "\nNothing was changed.\n");
                    if (!planOnly && plan.problems() > 0) {
                        throw new RefusedException("no file is safe to remove; the plan says why");
                    }
                    return ExitCode.DONE;
                }
                start(watch, plan);
            } else {
                answer.printNotice("Job " + created.id() + " is running already.");
            }
            FreeJobAnswer job = watch.call(FreeCalls.show(created.id()));
            if (!planOnly && (waits || list.isPresent())) {
                return report(watch, await(watch, job, this::isSettled, timeout));
            }
            answer.print(AdminClient.write(job), () -> "Follow it with: spillway job show " + job.id() + "\n");
            return ExitCode.DONE;
        }
    }

    private Map<String, Object> buildRequest() throws RefusedException {
        if (list.filter(file -> Files.exists(file) || !Files.isWritable(file.toAbsolutePath().resolveSibling(".")))
                .isPresent()) {
            throw new RefusedException("--list must name a new file in a folder that you may write to");
        }
        String[] parts = bucket.replaceFirst("^s3://", "").split("/", 2);
        Map<String, Object> request = new HashMap<>(Map.of("folder", folder, "bucket", parts[0], "prefix",
                parts.length > 1 ? parts[1] : "",
                "grace", grace.toSeconds() + "s", "idle", idle.toSeconds() + "s", "listOnly", list.isPresent()));
        if (!excludes.isEmpty()) {
            request.put("exclude", excludes);
        }
        rehearsal.ifPresent(receipt -> request.put("rehearsal", receipt));
        if (!smb.nameShare(request, "folder", folder) && appliance.localData().isPresent() && !folder.isEmpty()) {
            try {
                TransferOptions.nameLocalFolder(appliance, request, "folder", Path.of(folder));
            } catch (IOException | InvalidPathException _) {
                throw new RefusedException(
                        "the folder " + folder + " cannot be opened; check its name, and mount the share");
            }
        }
        return request;
    }

    private void start(TransferWatch watch, FreeJobAnswer plan) throws Exception {
        answer.printNotice(FreeText.plan(plan));
        try {
            if (plan.missingGrant() != null) {
                throw new RefusedException(plan.missingGrant());
            }
            if (FreeText.findDoubts(plan).isPresent()) {
                throw new RefusedException("nothing was moved; correct what the plan names, or accept the loss");
            }
            confirmation.require(list.isPresent()
                    ? "The files will be downloaded, which the provider may bill."
                    : "The files will leave their folders now, and be DELETED from the share after " + plan.grace()
                            + ". The target then has their only copy."
                            + (accepted.of(ShareClaims.READY_TO_FREE).contains(ShareClaims.ROOM.id())
                                    ? " If the share is full, some are DELETED AT ONCE."
                                    : ""));
        } catch (RefusedException e) {
            watch.call(JobCalls.control(plan.id(), "cancel"));
            throw e;
        }
        watch.call(JobCalls.control(plan.id(), "resume"));
        answer.printNotice("Job " + plan.id() + " has started.");
    }

    private boolean isSettled(FreeJobAnswer job) {
        return job.ended() || (isInGrace(job) && grace.compareTo(MAX_AWAITED_GRACE) > 0);
    }

    private static boolean isInGrace(FreeJobAnswer job) {
        return job.state() == WorkState.RUNNING && job.phase() == FreeJobAnswer.Phase.GRACE
                && job.quarantined().files() > 0;
    }

    private static FreeJobAnswer await(TransferWatch watch, FreeJobAnswer job, Predicate<FreeJobAnswer> isDone,
            Optional<Duration> limit) throws Exception {
        return watch.poll(job, FreeCalls.show(job.id()), isDone, FreeText::progress, () -> Duration.ZERO, limit);
    }

    private int report(TransferWatch watch, FreeJobAnswer job) throws Exception {
        boolean succeeded = job.ended() ? job.state() == WorkState.DONE : isSettled(job);
        if (succeeded && list.isPresent()) {
            writeList(watch, job, list.get());
        }
        answer.print(AdminClient.write(job), () -> succeeded || list.isEmpty() ? FreeText.report(job) : "");
        return answer.conclude(isInGrace(job) ? ShareClaims.QUARANTINED : JobClaims.DONE, job.assessment());
    }

    /** The file gets its name last, because a list that is cut off inside a path would name another file. */
    private static void writeList(TransferWatch watch, FreeJobAnswer job, Path file) throws Exception {
        Path partial = Files.createTempFile(file.toAbsolutePath().resolveSibling("."), ".list", "");
        try {
            try (OutputStream out = new BufferedOutputStream(Files.newOutputStream(partial))) {
                SafeFilesAnswer page = watch.call(FreeCalls.safeFiles(job.id(), 0));
                for (; !page.names().isEmpty(); page = watch.call(FreeCalls.safeFiles(job.id(), page.next()))) {
                    for (String name : page.names()) {
                        out.write(FileNames.unescape(job.folder() + "/" + name));
                        out.write(0);
                    }
                }
            }
            Files.move(partial, file);
        } finally {
            Files.deleteIfExists(partial);
        }
    }
}
