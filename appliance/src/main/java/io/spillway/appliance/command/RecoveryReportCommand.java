package io.spillway.appliance.command;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Map;
import java.util.Optional;

import io.spillway.admin.AdminClient;
import io.spillway.admin.AdminClient.RefusedException;
import io.spillway.admin.RecoveryReportAnswer;
import io.spillway.admin.RecoveryTestAnswer;
import io.spillway.admin.call.ProtectionCalls;
import io.spillway.cli.common.ClientCommand;
import io.spillway.cli.common.ExitCode;
import io.spillway.cli.common.MomentConverter;
import io.spillway.cli.text.Paragraph;
import io.spillway.cli.text.TextTable;
import io.spillway.cluster.api.file.FileErrors;
import io.spillway.cluster.api.text.PrintableWriter;
import io.spillway.dashboard.protect.RecoveryPages;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(name = "report", description = {"Writes a dated report on recovery, for auditors.",
        "It has each bucket's promised and reached recovery point, the recovery tests, and all that is not protected."},
        footer = {"%nExample:", "  spillway backup report --since 2026-10-01 --html recovery.html"})
final class RecoveryReportCommand extends ClientCommand {
    /** The page has the others. */
    private static final int TESTS_SHOWN = 5;

    @Option(names = "--since", paramLabel = "TIME", defaultValue = "90d", converter = MomentConverter.class,
            description = "The start of the period, at most a year back (default: ${DEFAULT-VALUE} ago).")
    private Instant since = Instant.EPOCH;
    @Option(names = "--html", paramLabel = "FILE", description = "Also write the report as one self-contained page.")
    private Optional<Path> html = Optional.empty();

    @Override
    public Integer call() throws Exception {
        RecoveryReportAnswer report;
        try (AdminClient client = appliance.connect()) {
            report = client.call(ProtectionCalls.recoveryReport(Map.of("since", since.toString())));
        }
        if (html.isPresent()) {
            try {
                Files.writeString(html.get(), RecoveryPages.renderFile(report));
            } catch (IOException e) {
                throw new RefusedException(
                        html.get() + " cannot be written (" + FileErrors.reason(e) + "); name another file");
            }
        }
        answer.print(AdminClient.write(report),
                () -> describe(report) + html.map(file -> "\nThe page is in " + file + ".\n").orElse(""));
        return ExitCode.DONE;
    }

    private static String describe(RecoveryReportAnswer report) {
        var text = new StringBuilder("Recovery report from " + report.since() + " to " + report.made() + "\n\n");
        TextTable buckets = new TextTable("BUCKET", "TARGET", "PROMISED", "REACHED", "OBSERVED", "LAPSES");
        report.buckets().forEach(bucket -> buckets.add(bucket.bucket(), bucket.target(), bucket.promised(),
                bucket.reached(), bucket.observed(), bucket.lapses()));
        text.append(report.buckets().isEmpty() ? "No bucket is protected to a target.\n" : buckets).append("\n");
        report.unprotected().forEach(
                gap -> text.append(
                        Paragraph.of("Not protected: " + gap.bucket() + ": " + PrintableWriter.line(gap.reason()))));
        report.tests().stream().limit(TESTS_SHOWN).forEach(test -> text.append(Paragraph.of(
                "Test of %s on %s: %s; %s; time to serve %s".formatted(test.target(),
                        test.begun().truncatedTo(ChronoUnit.SECONDS), test.result(), test.coverage(),
                        test.timeToServe()))));
        return text + Paragraph.of(report.tests().isEmpty()
                ? "No recovery test ran in this period; to run one: spillway backup test --from TARGET"
                : RecoveryTestAnswer.KEY_NOT_TRIED);
    }
}
