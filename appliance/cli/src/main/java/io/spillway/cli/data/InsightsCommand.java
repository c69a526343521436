package io.spillway.cli.data;

import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.Locale;
import java.util.Objects;

import io.spillway.admin.AdminClient;
import io.spillway.admin.AdminClient.RefusedException;
import io.spillway.admin.InsightsAnswer;
import io.spillway.admin.InsightsAnswer.InsightBar;
import io.spillway.admin.InsightsAnswer.InsightChart;
import io.spillway.admin.InsightsAnswer.InsightShare;
import io.spillway.admin.WorkState;
import io.spillway.admin.call.PolicyCalls;
import io.spillway.cli.common.ClientCommand;
import io.spillway.cli.common.Waiting;
import io.spillway.cli.text.Paragraph;
import io.spillway.cli.text.TextTable;
import io.spillway.cluster.api.text.DataSize;
import io.spillway.cluster.api.text.Plural;
import io.spillway.cluster.api.verdict.CommandClaims;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(name = "insights", description = {"Shows current objects by age, idle time, size, type and prefix.",
        "The scan is cached for up to 15 minutes. With --json, each row has the policy condition that selects it."},
        footer = {
                "%nExamples:", "  spillway bucket insights", "  spillway bucket insights --bucket photos --json"})
public final class InsightsCommand extends ClientCommand {
    private static final Duration TIMEOUT = Duration.ofHours(1);

    @Option(names = "--bucket", paramLabel = "BUCKET", description = "Only this bucket.")
    private String bucket = "";

    @Override
    public Integer call() throws Exception {
        try (AdminClient client = appliance.connect()) {
            Waiting.Poll<InsightsAnswer> request = () -> client.call(PolicyCalls.insights(bucket));
            InsightsAnswer insights = Waiting.until(now -> now.state() != WorkState.RUNNING,
                    System.nanoTime() + TIMEOUT.toNanos(), request.fetch(), request,
                    now -> "scanned %,d objects".formatted(now.scanned()), err());
            if (insights.state() != WorkState.DONE) {
                throw new RefusedException(insights.state() == WorkState.RUNNING
                        ? "the scan is still running after an hour; try again later"
                        : "the scan failed: " + String.join("; ", insights.problems()));
            }
            answer.print(AdminClient.write(insights), () -> text(insights));
            return answer.concludeQuietly(CommandClaims.REPORT_COMPLETE, insights.assessment());
        }
    }

    private static String text(InsightsAnswer insights) {
        StringBuilder text = new StringBuilder("%s, %s, as of %s%n".formatted(
                Plural.count(insights.objects(), "object"), new DataSize(insights.bytes()),
                Objects.requireNonNull(insights.asOf()).truncatedTo(ChronoUnit.SECONDS)));
        insights.problems().forEach(problem -> text.append(Paragraph.of(problem)));
        if (insights.objects() > 0) {
            insights.charts().forEach(chart -> text.append('\n').append(table(chart)));
        }
        return text.toString();
    }

    private static TextTable table(InsightChart chart) {
        TextTable table = new TextTable(chart.dimension().toUpperCase(Locale.ROOT), "OBJECTS", "BYTES", "TIERED");
        for (InsightBar bar : chart.bars()) {
            long tiered = bar.places().stream().filter(place -> place.target() != null).mapToLong(InsightShare::bytes)
                    .sum();
            table.add(bar.label().replaceAll("\\p{Cc}", "?"), bar.objects(), new DataSize(bar.bytes()),
                    new DataSize(tiered));
        }
        return table;
    }
}
