package io.spillway.cli.tiering;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

import io.spillway.admin.AdminClient;
import io.spillway.admin.AdminClient.RefusedException;
import io.spillway.admin.LineAnswer;
import io.spillway.admin.ProbeAnswer;
import io.spillway.admin.TargetAnswer;
import io.spillway.admin.call.TargetCalls;
import io.spillway.cli.common.ClientCommand;
import io.spillway.cli.common.Release;
import io.spillway.cli.common.Waiting;
import io.spillway.cli.text.Paragraph;
import io.spillway.cli.text.TextTable;
import io.spillway.cluster.api.verdict.CommandClaims;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(name = "probe", description = {
        "Writes, inspects, reads, lists and deletes a test object in a target, and reports the target's capabilities.",
        "Nothing else in the target is touched. A target that does not answer for 30 seconds ends the probe."},
        footer = {
                "%nExamples:", "  spillway target probe archive", "  spillway target probe archive --json",
                "  spillway target probe archive --line",
                "  spillway target probe archive --full --report archive-report.txt"})
public final class TargetProbeCommand extends ClientCommand {
    @Parameters(paramLabel = "NAME", description = "The target.")
    private String name = "";

    @Option(names = "--full",
            description = "Test every kind of request that Spillway uses, and write a report: multipart uploads,"
                    + " conditions,"
                    + " restores and object lock too. It sends and fetches about 32 MiB, for a few cents at most.")
    private boolean full;

    @Option(names = "--line",
            description = "Measure the round trip and the upload and download rates, which plans then use. "
                    + LineAnswer.COST)
    private boolean line;

    @Option(names = "--report", paramLabel = "FILE",
            description = "Where the report goes (default with --full: spillway-probe-NAME.txt). It holds no secrets.")
    private Optional<Path> report = Optional.empty();

    private int shownSteps;
    private String answered = "";

    @Override
    public Integer call() throws Exception {
        try (AdminClient client = appliance.connect()) {
            Map<String, Object> request = new HashMap<>(Map.of("name", name));
            if (full) {
                request.put("full", true);
            }
            if (line) {
                request.put("line", true);
            }
            answered = client.json(TargetCalls.startProbe(request));
            if (line && !answer.json()) {
                out().println(Paragraph.of("The last step measures the line. " + LineAnswer.COST));
            }
            ProbeAnswer begun = AdminClient.read(answered, ProbeAnswer.class);
            ProbeAnswer ended = Waiting.until(ProbeAnswer::over, Waiting.deadlineNanos(Optional.empty()),
                    printNewSteps(begun),
                    () -> {
                        answered = client.json(TargetCalls.probe(begun.id()));
                        return printNewSteps(AdminClient.read(answered, ProbeAnswer.class));
                    }, _ -> "",
                    new PrintWriter(Writer.nullWriter()));
            answer.print(answered, () -> format(ended));
            if (full || report.isPresent()) {
                writeReport(ended, client.call(TargetCalls.list()));
            }
            return answer.concludeQuietly(CommandClaims.test(ended.usable(), "target " + name + " is not usable"));
        }
    }

    private ProbeAnswer printNewSteps(ProbeAnswer probe) {
        if (!answer.json()) {
            probe.steps().stream().skip(shownSteps).map(TargetProbeCommand::format).forEach(out()::print);
            out().flush();
            shownSteps = probe.steps().size();
        }
        return probe;
    }

    private void writeReport(ProbeAnswer probe, TargetAnswer[] targets) throws RefusedException {
        Path file = report.orElse(Path.of("spillway-probe-" + probe.target() + ".txt"));
        StringBuilder text = new StringBuilder("Probe of target %s at %s, by %s%n%n".formatted(probe.target(),
                Instant.now().truncatedTo(ChronoUnit.SECONDS), new Release().getVersion()[0]));
        Stream.of(targets).filter(target -> target.name().equals(probe.target()))
                .flatMap(target -> Stream.concat(Stream.of(target.type() + ", " + target.where()),
                        target.details().stream()))
                .forEach(line -> text.append(Paragraph.of(line)));
        text.append('\n');
        probe.steps().forEach(step -> text.append(format(step)));
        try {
            Files.writeString(file, text.append(format(probe)));
        } catch (IOException e) {
            throw new RefusedException(
                    "the report cannot be written to " + file + ": " + e + "; name another file with --report");
        }
        if (!answer.json()) {
            out().println("the report is in " + file);
            out().flush();
        }
    }

    private static String format(ProbeAnswer.Step step) {
        return Paragraph.of("%s: %s%s, %s".formatted(step.step(), step.outcome(),
                step.outcome().equals("skipped") ? "" : " in " + step.milliseconds() + " ms", step.shown()));
    }

    private static String format(ProbeAnswer probe) {
        TextTable abilities = new TextTable("CAPABILITY", "VALUE");
        probe.abilities().forEach(ability -> abilities.add(ability.ability(), ability.value()));
        StringBuilder text = new StringBuilder("\n").append(abilities).append('\n');
        for (ProbeAnswer.Step step : probe.steps()) {
            if (step.remedy() != null) {
                text.append(Paragraph.of("could not " + step.step() + ": " + step.remedy()));
            }
        }
        probe.findings().forEach(finding -> text.append(Paragraph.of("%s: %s; %s".formatted(
                finding.severity().equals("DANGER") ? "DANGER to data" : "note", finding.what(), finding.remedy()))));
        if (probe.line() != null) {
            text.append(("the line:; " + probe.line()).replace("; ", "\n  ")).append("\n\n");
        }
        if (probe.left() != null) {
            text.append("left behind: ").append(probe.left()).append('\n');
        }
        return text.append("it belongs to ").append(probe.owner()).append('\n').append("target ").append(probe.target())
                .append(probe.usable() ? " can be used\n" : " should not be used as it is\n").toString();
    }
}
