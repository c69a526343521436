package io.spillway.cli.data;

import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.spillway.admin.FunctionAnswer;
import io.spillway.admin.FunctionAnswer.FunctionDryRun;
import io.spillway.admin.FunctionAnswer.FunctionQuotaAnswer;
import io.spillway.admin.FunctionAnswer.FunctionRun;
import io.spillway.admin.FunctionAnswer.FunctionUsage;
import io.spillway.admin.FunctionAnswer.FunctionVersionAnswer;
import io.spillway.cli.text.TextTable;
import io.spillway.cluster.api.text.DataSize;
import io.spillway.cluster.api.text.PrintableWriter;

/**
 * Formats functions as text. A function's own output is indented behind a margin, so that it cannot be mistaken for
 * Spillway's.
 */
final class FunctionText {
    private FunctionText() {}

    static String formatDeployment(String name, FunctionVersionAnswer version) {
        return "deployed " + name + " version " + version.version() + " (" + new DataSize(version.moduleBytes())
                + "); triggers: " + joined(version.on())
                + (version.filter().isEmpty() ? "" : "; filter: " + PrintableWriter.line(version.filter())) + "\n";
    }

    static String list(FunctionAnswer[] functions) {
        if (functions.length == 0) {
            return "no functions yet; deploy one with: spillway function deploy FILE.wasm --name NAME\n";
        }
        TextTable table = new TextTable("NAME", "ACCOUNT", "VERSION", "RUNS", "FAILED", "TRIGGERS");
        for (FunctionAnswer function : functions) {
            table.add(function.name(), function.account(), function.version().version(), function.usage().runs(),
                    function.usage().failed(), joined(function.version().on()));
        }
        return table + Stream.of(functions).map(FunctionText::problem).collect(Collectors.joining());
    }

    static String show(FunctionAnswer function) {
        FunctionVersionAnswer version = function.version();
        FunctionUsage usage = function.usage();
        return """
                function     %s/%s version %d, deployed %s
                module       %s, SHA-256 %.12s
                triggers     %s
                filter       %s
                role         %s
                environment  %s
                hosts        %s
                limits       %s of memory, %d ms, %s of output, %d retries
                runs         %d succeeded, %d rejected, %d failed, %d deferred
                used         %d ms, %s of memory at most, %s read, %s written
                """.formatted(function.account(), function.name(), version.version(), version.created(),
                new DataSize(version.moduleBytes()), version.sha256(), joined(version.on()),
                orNone(version.filter()), orNone(version.role()), joined(version.environment()),
                joined(version.hosts()), new DataSize(version.memoryBytes()), version.timeoutMillis(),
                new DataSize(version.outputBytes()), version.retries(),
                usage.succeeded(), usage.rejected(), usage.failed(), usage.deferred(), Math.round(usage.millis()),
                new DataSize(usage.peakMemoryBytes()), new DataSize(usage.readBytes()),
                new DataSize(usage.writtenBytes())) + problem(function);
    }

    static String versions(FunctionVersionAnswer[] versions) {
        TextTable table = new TextTable("VERSION", "DEPLOYED", "SHA-256", "SIZE", "TRIGGERS");
        for (FunctionVersionAnswer version : versions) {
            table.add(version.version(), version.created(), version.sha256().substring(0, 12),
                    new DataSize(version.moduleBytes()), joined(version.on()));
        }
        return table.toString();
    }

    static String runs(FunctionRun[] runs) {
        return runs.length == 0
                ? "no such runs since the nodes started\n"
                : List.of(runs).reversed().stream()
                        .map(run -> "%s node %.8s v%d %s ".formatted(run.time(), run.node(), run.version(),
                                (run.event() + " " + run.object()).strip())
                                + formatOutcome(run.status(), run.millis(), run.reason()) + formatWithMargin("",
                                        run.log()))
                        .collect(Collectors.joining());
    }

    static String dryRun(FunctionDryRun run) {
        return run.event() + " " + formatOutcome(run.status(), run.millis(), run.reason()) + "memory: "
                + new DataSize(run.memoryBytes()) + "\n" + formatWithMargin("log:\n", run.log())
                + formatWithMargin("effects, not carried out:\n", run.effects()) + "output: "
                + new DataSize(run.outputBytes())
                + (run.contentType() == null ? "" : ", " + PrintableWriter.line(run.contentType())) + "\n"
                + formatWithMargin("", run.preview().lines().toList());
    }

    static String quota(FunctionQuotaAnswer quota) {
        return """
                account    %s
                functions  %d of %d
                modules    %s of %s
                run time   %s
                """.formatted(quota.account(), quota.functions(), quota.maxFunctions(),
                new DataSize(quota.moduleBytes()), new DataSize(quota.maxModuleBytes()),
                quota.maxRunMillis() == null ? "unlimited" : quota.maxRunMillis() + " ms per minute on each node");
    }

    private static String problem(FunctionAnswer function) {
        return function.problem() == null
                ? ""
                : function.account() + "/" + function.name() + ": " + function.problem() + "\n";
    }

    private static String formatOutcome(FunctionAnswer.RunStatus status, double millis, String reason) {
        return status.label() + " in " + millis + " ms" + (reason.isEmpty() ? "" : ": " + PrintableWriter.line(reason))
                + "\n";
    }

    private static String formatWithMargin(String heading, List<String> lines) {
        return lines.isEmpty()
                ? ""
                : heading + lines.stream().map(line -> "  | " + PrintableWriter.line(line) + "\n")
                        .collect(Collectors.joining());
    }

    private static String joined(List<String> values) {
        return orNone(String.join(", ", values));
    }

    private static String orNone(String value) {
        return value.isEmpty() ? "none" : PrintableWriter.line(value);
    }
}
