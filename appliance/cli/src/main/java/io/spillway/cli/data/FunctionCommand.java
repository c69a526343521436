package io.spillway.cli.data;

import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

import io.spillway.admin.AdminClient;
import io.spillway.admin.AdminClient.RefusedException;
import io.spillway.admin.Call;
import io.spillway.admin.FunctionAnswer;
import io.spillway.admin.FunctionAnswer.FunctionDryRun;
import io.spillway.admin.FunctionBatchAnswer;
import io.spillway.admin.WorkState;
import io.spillway.admin.call.FunctionCalls;
import io.spillway.admin.call.FunctionTriggerCalls;
import io.spillway.cli.common.AnswerOptions;
import io.spillway.cli.common.ApplianceOptions;
import io.spillway.cli.common.Confirmation;
import io.spillway.cli.common.ConsoleCommand;
import io.spillway.cli.common.ExitCode;
import io.spillway.cli.common.Waiting;
import io.spillway.cluster.api.file.FileErrors;
import io.spillway.cluster.api.text.DataSize;
import io.spillway.cluster.api.text.Plural;
import io.spillway.cluster.api.verdict.CommandClaims;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;

@Command(name = "function", description = "Manages WebAssembly functions that run on the storage nodes.",
        synopsisSubcommandLabel = "COMMAND", footer = {
                "%nExamples:",
                "  spillway function deploy tagger.wasm --name tagger --on created:photos",
                "  spillway function logs tagger"})
public final class FunctionCommand extends ConsoleCommand {
    private final int maxModuleBytes;

    public FunctionCommand(int maxModuleBytes) {
        this.maxModuleBytes = maxModuleBytes;
    }

    /** The options that all subcommands share, and the fields of their request. */
    static final class Request {
        private final Map<String, Object> fields = new HashMap<>();
        @Mixin
        private ApplianceOptions appliance = new ApplianceOptions();
        @Mixin
        private AnswerOptions answer = new AnswerOptions();

        @Option(names = "--account", paramLabel = "NAME",
                description = "The function's account (default: default, or that of your access key).")
        void account(@Nullable String name) {
            put("account", name);
        }

        void put(String field, @Nullable Object value) {
            if (value != null) {
                fields.put(field, value);
            }
        }
    }

    @Command(name = "deploy", description = {"Checks a module and makes it the current version of a function.",
            "An omitted option keeps its value from the previous version, and an empty one clears it."},
            footer = {
                    "%nExamples:", "  spillway function deploy tagger.wasm --name tagger --on created:photos",
                    "  spillway function deploy redact.wasm --name redact --on get:logs/public/"})
    int deploy(
            @Parameters(paramLabel = "FILE.wasm",
                    description = "A module built for wasm32-wasip1 or wasm32-unknown-unknown.") Path file,
            @Option(names = "--name", required = true, paramLabel = "NAME",
                    description = "1 to 63 letters, digits, - and _") String name,
            @Option(names = "--on", paramLabel = "TRIGGER",
                    description = "EVENT:BUCKET[/PREFIX] with created, removed, expired, tagged, tiered,"
                            + " recalled, get or"
                            + " put; or schedule:CRON. Repeatable.") @Nullable List<String> on,
            @Option(names = "--filter", paramLabel = "CEL",
                    description = "Run only for objects that match.") @Nullable String filter,
            @Option(names = "--role", paramLabel = "ROLE",
                    description = "The IAM role whose permissions it has. Without one, it reaches only its"
                            + " triggers' buckets.") @Nullable String role,
            @Option(names = "--env", paramLabel = "KEY[=VALUE]",
                    description = "An environment variable, stored encrypted. KEY alone takes the value from your"
                            + " environment. Repeatable.") @Nullable List<String> environment,
            @Option(names = "--host", paramLabel = "HOST",
                    description = "A host that it may call, out of"
                            + " functions.allowed-hosts. Repeatable.") @Nullable List<String> hosts,
            @Option(names = "--memory", paramLabel = "SIZE",
                    description = "Memory limit (default: 64MiB).") @Nullable String memory,
            @Option(names = "--timeout", paramLabel = "DURATION",
                    description = "Time limit of a run (default: 10s).") @Nullable String timeout,
            @Option(names = "--max-output", paramLabel = "SIZE",
                    description = "What a run may return and write (default: 64MiB).") @Nullable String maxOutput,
            @Option(names = "--retries", paramLabel = "N",
                    description = "Retries before an event becomes a dead letter"
                            + " (default: 3).") @Nullable Integer retries,
            @Mixin Request request) throws Exception {
        byte[] wasm = readModule(file);
        Map<String, String> variables = parseEnvironment(environment == null ? List.of() : environment);
        try (AdminClient client = request.appliance.connect()) {
            List<String> parts = new ArrayList<>();
            for (int start = 0; start < wasm.length; start += FunctionCalls.PART_BYTES) {
                int end = Math.min(wasm.length, start + FunctionCalls.PART_BYTES);
                request.put("module", Base64.getEncoder().encodeToString(Arrays.copyOfRange(wasm, start, end)));
                if (end < wasm.length) {
                    parts.add(client.call(FunctionCalls.upload(request.fields)).part());
                }
            }
            request.fields.putAll(Map.of("name", name, "parts", parts, "environment", variables));
            request.put("on", on);
            request.put("filter", filter);
            request.put("role", role);
            request.put("hosts", hosts);
            request.put("memory", memory);
            request.put("timeout", timeout);
            request.put("maxOutput", maxOutput);
            request.put("retries", retries);
            request.answer.print(client, FunctionCalls.deploy(request.fields),
                    version -> FunctionText.formatDeployment(name, version));
        }
        return ExitCode.DONE;
    }

    private byte[] readModule(Path file) throws RefusedException {
        try (InputStream input = Files.newInputStream(file)) {
            byte[] wasm = input.readNBytes(maxModuleBytes + 1);
            if (wasm.length > maxModuleBytes) {
                throw new RefusedException("the module is larger than " + new DataSize(maxModuleBytes)
                        + "; build it in release mode, without debug information");
            }
            return wasm;
        } catch (IOException e) {
            throw new ParameterException(spec.commandLine(), file + " cannot be read; give the path of a .wasm file",
                    e);
        }
    }

    private Map<String, String> parseEnvironment(List<String> assignments) {
        Map<String, String> variables = new HashMap<>();
        for (String assignment : assignments) {
            String[] parts = assignment.split("=", 2);
            String value = parts.length == 2 ? parts[1] : System.getenv(assignment);
            if (value == null) {
                throw new ParameterException(spec.commandLine(),
                        "--env " + assignment + " has no value; export it, or write KEY=VALUE");
            }
            variables.put(parts[0], value);
        }
        return variables;
    }

    @Command(name = "list", description = {"Lists the functions of all accounts, or of one."}, footer = {"%nExample:",
            "  spillway function list"})
    int list(@Mixin Request request) throws Exception {
        return print(request, FunctionCalls.list(request.fields), FunctionText::list);
    }

    @Command(name = "show", description = {"Shows a function's settings and resource use."}, footer = {"%nExample:",
            "  spillway function show tagger"})
    int show(@Parameters(index = "0", paramLabel = "NAME", description = "The function.") String name,
            @Mixin Request request) throws Exception {
        return print(request, FunctionCalls.show(name, request.fields), FunctionText::show);
    }

    @Command(name = "test", description = {
            "Runs a function without effects, and shows its log, its output and what it would change.",
            "A get or put function receives the object as input. Exits with 1 unless the run succeeds."},
            footer = {
                    "%nExample:", "  spillway function test tagger photos/cat.jpg"})
    int test(@Parameters(index = "0", paramLabel = "NAME", description = "The function.") String name,
            @Parameters(index = "1", arity = "0..1", paramLabel = "BUCKET/KEY",
                    description = "Without an object, the function runs as if scheduled.") @Nullable String object,
            @Option(names = "--param", paramLabel = "KEY=VALUE",
                    description = "A parameter of the run. Repeatable.") @Nullable Map<String, String> parameters,
            @Option(names = "--output", paramLabel = "FILE",
                    description = "Save the output, if it has at most 1 MiB.") @Nullable Path output,
            @Mixin Request request) throws Exception {
        request.put("object", object);
        request.put("parameters", parameters);
        try (AdminClient client = request.appliance.connect()) {
            String json = client.json(FunctionCalls.test(name, request.fields));
            FunctionDryRun run = AdminClient.read(json, FunctionDryRun.class);
            out().print(request.answer.json() ? json + "\n" : FunctionText.dryRun(run));
            out().flush();
            boolean succeeded = run.status() == FunctionAnswer.RunStatus.SUCCEEDED;
            if (succeeded && output != null) {
                saveOutput(run, output);
            }
            return request.answer.concludeQuietly(CommandClaims.test(succeeded, "the function has not succeeded"));
        }
    }

    private void saveOutput(FunctionDryRun run, Path file) throws RefusedException {
        byte[] output = Base64.getDecoder().decode(run.output());
        if (output.length < run.outputBytes()) {
            throw new RefusedException("the output exceeds " + new DataSize(output.length)
                    + " and was not saved; test with a smaller object");
        }
        try {
            Files.write(file, output);
        } catch (IOException e) {
            throw new ParameterException(spec.commandLine(),
                    "--output " + file + " cannot be written: " + FileErrors.reason(e), e);
        }
    }

    @Command(name = "versions", description = {"Lists the kept versions of a function, newest first."}, footer = {
            "%nExample:", "  spillway function versions tagger"})
    int versions(@Parameters(index = "0", paramLabel = "NAME", description = "The function.") String name,
            @Mixin Request request) throws Exception {
        return print(request, FunctionCalls.versions(name, request.fields), FunctionText::versions);
    }

    @Command(name = "rollback", description = {
            "Deploys the module and settings of an earlier version as a new version."},
            footer = {"%nExample:",
                    "  spillway function rollback tagger --to 3"})
    int rollback(@Parameters(index = "0", paramLabel = "NAME", description = "The function.") String name,
            @Option(names = "--to", paramLabel = "VERSION",
                    description = "The version (default: the previous one).") @Nullable Integer to,
            @Mixin Request request) throws Exception {
        request.put("version", to);
        return print(request, FunctionCalls.rollBack(name, request.fields),
                version -> FunctionText.formatDeployment(name, version));
    }

    @Command(name = "logs", description = {
            "Shows the recent runs on all nodes with their logs, oldest first."},
            footer = {"%nExample:",
                    "  spillway function logs tagger --failed"})
    int logs(@Parameters(index = "0", paramLabel = "NAME", description = "The function.") String name,
            @Option(names = "--failed", description = "Show only failed runs.") boolean failed,
            @Mixin Request request) throws Exception {
        request.put("failed", failed);
        try (AdminClient client = request.appliance.connect()) {
            var call = FunctionCalls.runs(name, request.fields);
            // Log lines are not wrapped, so that they keep their margin and can be searched.
            out().print(request.answer.json() ? client.json(call) + "\n" : FunctionText.runs(client.call(call)));
            out().flush();
        }
        return ExitCode.DONE;
    }

    @Command(name = "delete", description = {"Deletes a function with all its versions."}, footer = {"%nExample:",
            "  spillway function delete tagger"})
    int delete(@Parameters(index = "0", paramLabel = "NAME", description = "The function.") String name,
            @Mixin Request request) throws Exception {
        try (AdminClient client = request.appliance.connect()) {
            client.execute(FunctionCalls.remove(name, request.fields));
        }
        request.answer.print(AdminClient.write(Map.of("removed", name)), () -> "removed " + name + "\n");
        return ExitCode.DONE;
    }

    @Command(name = "quota", description = {"Shows or changes the quotas of an account's functions."}, footer = {
            "%nExample:", "  spillway function quota --account research --functions 5 --run-time 10s"})
    int quota(
            @Option(names = "--functions", paramLabel = "N",
                    description = "The number of functions (default: 20).") @Nullable Integer functions,
            @Option(names = "--modules", paramLabel = "SIZE",
                    description = "The modules of all kept versions (default: 64MiB).") @Nullable String modules,
            @Option(names = "--run-time", paramLabel = "DURATION",
                    description = "Per minute on each node, or none (the"
                            + " default). 0s suspends the functions.") @Nullable String runTime,
            @Mixin Request request) throws Exception {
        request.put("functions", functions);
        request.put("modules", modules);
        request.put("runTime", runTime);
        return print(request,
                functions == null && modules == null && runTime == null
                        ? FunctionCalls.quota(request.fields)
                        : FunctionCalls.setQuota(request.fields),
                FunctionText::quota);
    }

    private <T> int print(Request request, Call<T> call, Function<T, String> text) throws Exception {
        try (AdminClient client = request.appliance.connect()) {
            request.answer.print(client, call, text);
        }
        return ExitCode.DONE;
    }

    @Command(name = "batch", description = {"Runs a function on the existing objects of a prefix, in idle time.",
            "It first counts them, and says what reading the tiered ones would cost."},
            footer = {"%nExample:",
                    "  spillway function batch tagger photos/2026/ --yes --wait"})
    int batch(@Parameters(index = "0", paramLabel = "NAME", description = "The function.") String name,
            @Parameters(index = "1", paramLabel = "BUCKET[/PREFIX]", description = "The objects.") String path,
            @Option(names = "--filter", paramLabel = "CEL",
                    description = "Run only for objects that match.") @Nullable String filter,
            @Mixin Confirmation confirmation, @Mixin Waiting waiting, @Mixin Request request) throws Exception {
        Map<String, Object> owner = Map.copyOf(request.fields);
        request.put("path", path);
        request.put("filter", filter);
        PrintWriter err = err();
        try (AdminClient client = request.appliance.connect()) {
            FunctionBatchAnswer planned = client.call(FunctionTriggerCalls.plan(name, request.fields));
            Waiting.Poll<FunctionBatchAnswer> status = () -> client
                    .call(FunctionTriggerCalls.batch(name, planned.batch(), owner));
            FunctionBatchAnswer counted = Waiting.until(now -> now.state() != WorkState.COUNTING,
                    waiting.deadlineNanos(),
                    planned,
                    status, _ -> "counting objects", err);
            try {
                if (counted.state() != WorkState.READY) {
                    throw new RefusedException(
                            "counting was cancelled or timed out; try again with a longer --timeout");
                }
                request.answer.printNotice(FunctionTriggerText.estimate(counted));
                confirmation.require("The function may change these objects.");
            } catch (RefusedException e) {
                client.execute(FunctionTriggerCalls.cancel(name, planned.batch(), owner));
                throw e;
            }
            FunctionBatchAnswer batch = Waiting.until(now -> !waiting.isRequested() || now.state() != WorkState.RUNNING,
                    waiting.deadlineNanos(),
                    client.call(FunctionTriggerCalls.start(name, planned.batch(), owner)), status,
                    now -> "%,d of %,d objects".formatted(now.succeeded() + now.failed(), now.objects()), err);
            request.answer.print(client, FunctionTriggerCalls.batch(name, planned.batch(), owner),
                    FunctionTriggerText::batches);
            return waiting.isRequested() ? request.answer.concludeJob(client, batch.batch()) : ExitCode.DONE;
        }
    }

    @Command(name = "dead-letters",
            description = "Lists the events that a function could not process, and retries or drops them.", footer = {
                    "%nExample:", "  spillway function dead-letters tagger --retry all"})
    int deadLetters(@Parameters(index = "0", paramLabel = "NAME", description = "The function.") String name,
            @Option(names = "--retry", paramLabel = "ID",
                    description = "Run this dead letter, or all, once more with"
                            + " the current version.") @Nullable String retry,
            @Option(names = "--drop", paramLabel = "ID",
                    description = "Delete this dead letter, or all.") @Nullable String drop,
            @Mixin Request request) throws Exception {
        if (retry != null && drop != null) {
            throw new ParameterException(spec.commandLine(), "--retry and --drop exclude each other; give one");
        }
        if (retry == null && drop == null) {
            return print(request, FunctionTriggerCalls.events(name, request.fields), FunctionTriggerText::events);
        }
        request.put("id", retry != null ? retry : drop);
        return print(request,
                retry != null
                        ? FunctionTriggerCalls.retry(name, request.fields)
                        : FunctionTriggerCalls.drop(name, request.fields),
                count -> (retry != null ? "retrying " : "dropped ") + Plural.count(count.deadLetters(), "dead letter")
                        + "\n");
    }
}
