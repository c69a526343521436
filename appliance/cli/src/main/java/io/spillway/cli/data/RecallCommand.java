package io.spillway.cli.data;

import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

import io.spillway.admin.ActivityAnswer;
import io.spillway.admin.AdminClient;
import io.spillway.admin.AdminClient.RefusedException;
import io.spillway.admin.AdminClient.UnreachableException;
import io.spillway.admin.RecallAnswer;
import io.spillway.admin.RecallJobAnswer;
import io.spillway.admin.call.RecallCalls;
import io.spillway.cli.common.ActivityWatch;
import io.spillway.cli.common.ClientCommand;
import io.spillway.cli.common.Confirmation;
import io.spillway.cli.common.ExitCode;
import io.spillway.cli.common.InstantConverter;
import io.spillway.cli.common.Waiting;
import io.spillway.cli.data.ExplainCommand.ObjectPath;
import io.spillway.cluster.api.name.Shell;
import io.spillway.cluster.api.verdict.CommandClaims;
import io.spillway.cluster.api.verdict.JobClaims;
import io.spillway.policy.DurationText;
import picocli.CommandLine.Command;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.TypeConversionException;

@Command(name = "recall", description = {"Recalls tiered objects to local volumes.",
        "Rules leave them local for 30 days, or as long as --keep-local says. A running move to a target is"
                + " cancelled. The copy in the target is deleted after tier.garbage-grace.",
        "A bulk recall is estimated first, and asks for confirmation if it costs money or takes hours. It"
                + " continues in the background, even after a restart; see \"spillway job list\"."},
        footer = {
                "%nExamples:",
                "  spillway object recall photos/2026/07/beach.jpg",
                "  spillway object recall photos --prefix 2026/ --keep-local 90d --wait",
                "  spillway object recall --tag project=apollo --keep-local forever",
                "  spillway object recall --rule archive/old --moved-since 7d --plan"})
public final class RecallCommand extends ClientCommand {
    private static final int NOT_FOUND = 404;

    @Parameters(arity = "0..1", paramLabel = "BUCKET[/KEY]",
            description = "The object, or the bucket for a bulk recall.")
    private String what = "";

    @Option(names = "--prefix", paramLabel = "PREFIX", description = "Every object with this key prefix.")
    private Optional<String> prefix = Optional.empty();

    @Option(names = "--rule", paramLabel = "POLICY[/RULE]",
            description = "Every object that this rule has moved, or any rule of the policy.")
    private Optional<String> rule = Optional.empty();

    @Option(names = "--moved-since", paramLabel = "TIME", converter = PastConverter.class,
            description = "Every object moved by a run since this time: a duration ago (7d), or "
                    + PastConverter.FORMS + ".")
    private Optional<Instant> since = Optional.empty();

    @Option(names = "--moved-before", paramLabel = "TIME", converter = PastConverter.class,
            description = "Every object moved by a run before this time.")
    private Optional<Instant> before = Optional.empty();

    @Option(names = "--tag", paramLabel = "KEY[=VALUE]",
            description = "Every object with this tag. Repeat it to require several tags.")
    private List<String> tags = new ArrayList<>();

    @Option(names = "--speed", paramLabel = "SPEED", defaultValue = "bulk",
            description = "The retrieval tier for archive classes: bulk, standard or expedited (default:"
                    + " ${DEFAULT-VALUE}, which costs least).")
    private String speed = "";

    @Option(names = "--keep-local", paramLabel = "DURATION", converter = StayConverter.class,
            description = "How long rules leave the objects local, such as 12h, 90d, 1y or forever (default: 30d). It"
                    + " replaces an earlier period, and 0s ends that.")
    private Optional<String> stays = Optional.empty();

    @Option(names = "--plan", description = "Only count the objects and estimate the time and cost.")
    private boolean plan;

    @Mixin
    private final Confirmation confirmation = new Confirmation();

    @Mixin
    private final Waiting waiting = new Waiting();

    /** Parses a past time, given as a duration ago, a date or an instant. */
    static final class PastConverter implements ITypeConverter<Instant> {
        static final String FORMS = "a day (2027-08-01, from midnight UTC), or an instant (2027-08-01T18:00:00Z)";

        @Override
        public Instant convert(String text) {
            return DurationText.parse(text).map(Instant.now()::minus)
                    .orElseGet(() -> new InstantConverter().convert(text));
        }
    }

    /** Converts --keep-local to a fixed instant, so that repeated requests are idempotent. */
    static final class StayConverter implements ITypeConverter<String> {
        @Override
        public String convert(String text) {
            return text.equals(RecallJobAnswer.FOREVER)
                    ? text
                    : DurationText.parse(text).map(Instant.now()::plus).orElseThrow(() -> new TypeConversionException(
                            "\"" + text + "\" is not a duration; " + DurationText.SYNTAX_HINT + ", or forever"))
                            .toString();
        }
    }

    @Override
    public Integer call() throws Exception {
        what = ObjectPath.stripScheme(what);
        boolean bulk = prefix.isPresent() || rule.isPresent() || since.isPresent() || before.isPresent()
                || !tags.isEmpty();
        int slash = what.indexOf('/');
        if (bulk && slash >= 0) {
            throw new ParameterException(spec.commandLine(),
                    "a bulk recall takes only a bucket, not " + what + "; put the rest into --prefix");
        }
        if (!bulk && (slash < 1 || slash == what.length() - 1)) {
            throw new ParameterException(spec.commandLine(), "\"" + what
                    + "\" is not an object; write BUCKET/KEY, or BUCKET --prefix PREFIX (--prefix= for all of it)");
        }
        if (!bulk && plan) {
            throw new ParameterException(spec.commandLine(),
                    "--plan counts what a selection finds, so nothing was recalled; write: spillway object recall "
                            + Shell.quote(what.substring(0, slash)) + " "
                            + Shell.option("--prefix", what.substring(slash + 1)) + " --plan");
        }
        try (AdminClient client = appliance.connect()) {
            Map<String, Object> request = new HashMap<>(Map.of("speed", speed));
            stays.ifPresent(until -> request.put("stays", until));
            if (bulk) {
                return runBulkRecall(client, addSelection(request));
            }
            request.putAll(Map.of("bucket", what.substring(0, slash), "key", what.substring(slash + 1)));
            return recallObject(client, request);
        }
    }

    private int recallObject(AdminClient client, Map<String, Object> request)
            throws UnreachableException, RefusedException, InterruptedException {
        Waiting.Poll<RecallAnswer> question = () -> client.call(RecallCalls.recallObject(request));
        RecallAnswer asked = requestRecall(question);
        RecallAnswer result = waiting.isRequested()
                ? Waiting.until(now -> now.planned() + now.busy() == 0, waiting.deadlineNanos(), asked,
                        () -> requireNotFailed(question.fetch()),
                        now -> now.busy() > 0 ? "waiting for another move to finish" : "recalling",
                        new ActivityWatch(client, RecallCommand::isSingle),
                        err())
                : asked;
        answer.print(AdminClient.write(result), () -> formatResult(result) + (asked.planned() > 0 && result.local() > 0
                ? new ActivityWatch(client, one -> isSingle(one) && one.running() && one.objects() == 1).summary()
                : ""));
        if (waiting.isRequested() || result.planned() + result.busy() == 0) {
            return answer.concludeQuietly(JobClaims.DONE, result.assessment());
        }
        return answer.concludeQuietly(CommandClaims.change(result.planned() > 0, "the recall has not started"));
    }

    private RecallAnswer requireNotFailed(RecallAnswer result) throws RefusedException {
        if (result.lastFailure() != null) {
            throw new RefusedException("the recall failed: " + result.lastFailure()
                    + "; one more attempt has begun, see: spillway object explain " + Shell.quote(what));
        }
        return result;
    }

    /** Recalls of single objects from one target share a meter. */
    private static boolean isSingle(ActivityAnswer transfer) {
        return transfer.kind().equals("recall") && transfer.run().isEmpty();
    }

    private RecallAnswer requestRecall(Waiting.Poll<RecallAnswer> question)
            throws UnreachableException, RefusedException, InterruptedException {
        try {
            return question.fetch();
        } catch (RefusedException e) {
            if (e.status() != NOT_FOUND || !what.endsWith("/")) {
                throw e;
            }
            int slash = what.indexOf('/');
            throw new RefusedException(
                    e.getMessage() + "; to recall all objects with this prefix, run: spillway object recall "
                            + Shell.quote(what.substring(0, slash)) + " "
                            + Shell.option("--prefix", what.substring(slash + 1)),
                    e.status());
        }
    }

    private static String formatResult(RecallAnswer result) {
        if (result.local() > 0) {
            return "the object is local%n".formatted();
        }
        if (result.lost() > 0) {
            return "its data was lost with the former node; put the object again, or delete it%n".formatted();
        }
        if (result.lastFailure() != null) {
            return "the recall has started again; the last attempt failed: %s%n".formatted(result.lastFailure());
        }
        return result.busy() > 0
                ? "another move of this object is in progress; try again%n".formatted()
                : ("the recall has started; if its target is unreachable (see spillway status), it continues"
                        + " when the target is back%n").formatted();
    }

    private int runBulkRecall(AdminClient client, Map<String, Object> request) throws Exception {
        RecallJobAnswer counted = BulkRecall.countObjects(client, request, err());
        if (plan || counted.isOver()) {
            if (plan) {
                client.execute(RecallCalls.cancel(counted.recall()));
            }
            answer.print(AdminClient.write(counted), () -> BulkRecall.formatPlan(counted));
            return plan ? ExitCode.DONE : answer.concludeJob(client, counted.recall());
        }
        answer.printNotice(BulkRecall.formatPlan(counted).stripTrailing());
        try {
            if (counted.targets().stream()
                    .anyMatch(part -> part.restores() > 0 || BulkRecall.cost(part).amount() >= 0.01)) {
                confirmation.require("The provider charges for this recall.");
            }
        } catch (RefusedException e) {
            client.execute(RecallCalls.cancel(counted.recall()));
            throw e;
        }
        RecallJobAnswer running = client.call(RecallCalls.resume(counted.recall()));
        ActivityWatch watch = new ActivityWatch(client, one -> one.run().equals(counted.recall()));
        RecallJobAnswer last = waiting.isRequested()
                ? Waiting.until(RecallJobAnswer::isOver, waiting.deadlineNanos(), running,
                        () -> client.call(RecallCalls.show(counted.recall())),
                        now -> "%,d of %,d objects are not here yet".formatted(now.left(), now.objects()), watch, err())
                : running;
        answer.print(AdminClient.write(last),
                () -> RecallTable.format(last) + (last.isOver() ? watch.summary() : ""));
        return waiting.isRequested() ? answer.concludeJob(client, last.recall()) : ExitCode.DONE;
    }

    private Map<String, Object> addSelection(Map<String, Object> request) {
        if (!what.isEmpty()) {
            request.put("bucket", what);
        }
        prefix.ifPresent(text -> request.put("prefix", text));
        rule.ifPresent(text -> {
            int slash = text.indexOf('/');
            request.put("policy", slash < 0 ? text : text.substring(0, slash));
            if (slash >= 0) {
                request.put("rule", text.substring(slash + 1));
            }
        });
        since.ifPresent(instant -> request.put("since", instant.toString()));
        before.ifPresent(instant -> request.put("before", instant.toString()));
        request.put("tags", tags);
        return request;
    }
}
