package io.spillway.cli.protect;

import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;

import io.spillway.admin.AdminClient;
import io.spillway.admin.AdminClient.RefusedException;
import io.spillway.admin.RollbackAnswer;
import io.spillway.admin.WorkState;
import io.spillway.admin.call.JobCalls;
import io.spillway.admin.call.ProtectionCalls;
import io.spillway.cli.common.AnswerOptions;
import io.spillway.cli.common.ApplianceOptions;
import io.spillway.cli.common.Confirmation;
import io.spillway.cli.common.ConsoleCommand;
import io.spillway.cli.common.ExitCode;
import io.spillway.cli.common.MomentConverter;
import io.spillway.cli.common.Waiting;
import io.spillway.cli.job.TransferWatch;
import io.spillway.cluster.api.verdict.CommandClaims;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(name = "rollback", description = {"Returns a bucket's contents to an earlier moment, in place.",
        "It needs a history (\"protect\" in a policy) or versioning, and also brings back a deleted bucket. It shows"
                + " first what changes,"
                + " and can be undone by another rollback. Exits with 4 if some keys stay as they are."},
        footer = {
                "%nExamples:", "  spillway bucket rollback photos --to 2h --plan",
                "  spillway bucket rollback photos --to 2026-12-24T18:00:00Z --wait"})
public final class RollbackCommand extends ConsoleCommand implements Callable<Integer> {
    @Parameters(index = "0", paramLabel = "BUCKET", description = "The bucket.")
    private String bucket = "";
    @Option(names = "--to", required = true, paramLabel = "TIME", converter = MomentConverter.class,
            description = "The moment, "
                    + MomentConverter.FORMATS_HELP + ".")
    private Instant to = Instant.EPOCH;
    @Option(names = "--prefix", paramLabel = "TEXT", description = "Only keys with this prefix.")
    private Optional<String> prefix = Optional.empty();
    @Option(names = "--key", paramLabel = "KEY", description = "Only this key.")
    private Optional<String> key = Optional.empty();
    @Option(names = "--plan", description = "Show what would change, and change nothing.")
    private boolean planOnly;
    @Mixin
    private Confirmation confirmation = new Confirmation();
    @Mixin
    private Waiting waiting = new Waiting();
    @Mixin
    private ApplianceOptions appliance = new ApplianceOptions();
    @Mixin
    private AnswerOptions answer = new AnswerOptions();

    @Override
    public Integer call() throws Exception {
        Map<String, String> wanted = new HashMap<>(Map.of("bucket", bucket, "to", to.toString()));
        prefix.ifPresent(text -> wanted.put("prefix", text));
        key.ifPresent(text -> wanted.put("key", text));
        try (TransferWatch watch = new TransferWatch(appliance, err())) {
            RollbackAnswer plan = waitWhileInState(watch, watch.call(ProtectionCalls.plan(wanted)), WorkState.PLANNING,
                    Optional.empty());
            if (plan.state() != WorkState.READY) {
                throw new RefusedException("the rollback could not be planned: "
                        + Objects.requireNonNullElse(plan.problem(), plan.state().label()));
            }
            if (planOnly || (plan.planned().changes() == 0 && !plan.deletedBucket())) {
                var _ = watch.call(ProtectionCalls.cancel(plan.id()));
                answer.print(AdminClient.write(plan), () -> RollbackText.plan(plan) + "Nothing was changed.\n");
                return answer.concludeQuietly(CommandClaims.SELECTION_CHANGED, plan.assessment());
            }
            answer.printNotice(RollbackText.plan(plan));
            try {
                confirmation.require(
                        "Clients will see the earlier contents. What is newer is set aside for a week at least.");
            } catch (RefusedException e) {
                var _ = watch.call(ProtectionCalls.cancel(plan.id()));
                throw e;
            }
            return run(watch, watch.call(ProtectionCalls.start(plan.id())));
        }
    }

    private int run(TransferWatch watch, RollbackAnswer started) throws Exception {
        if (!waiting.isRequested()) {
            answer.print(AdminClient.write(started),
                    () -> "The rollback has started. Follow it with: spillway job wait " + started.id() + "\n");
            return ExitCode.DONE;
        }
        RollbackAnswer job = waitWhileInState(watch, started, WorkState.RUNNING,
                Optional.of(Duration.ofNanos(waiting.deadlineNanos() - System.nanoTime())));
        answer.print(AdminClient.write(job), () -> RollbackText.result(job));
        return answer.conclude(watch.call(JobCalls.show(job.id())).verdict());
    }

    private static RollbackAnswer waitWhileInState(TransferWatch watch, RollbackAnswer first, WorkState past,
            Optional<Duration> limit)
            throws Exception {
        return watch.poll(first, ProtectionCalls.rollback(first.id()), now -> now.state() != past,
                now -> now.problem() != null
                        ? "waiting: " + now.problem()
                        : now.undo() == null
                                ? "%,d keys differ so far".formatted(now.planned().changes())
                                : "%,d of %,d keys".formatted(now.done().changes(), now.planned().changes()),
                () -> Duration.ofSeconds(2), limit);
    }
}
