package io.spillway.cli.cluster;

import java.util.Locale;

import io.spillway.admin.StatisticsAnswer;
import io.spillway.admin.call.ClusterCalls;
import io.spillway.cli.common.ClientCommand;
import io.spillway.cli.text.TextTable;
import io.spillway.cluster.api.text.DataSize;
import io.spillway.policy.price.Money;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(name = "stats",
        description = "Shows requests, throughput, latency, errors and stored data over time, and this month's"
                + " storage cost.",
        footer = {
                "%nExamples:", "  spillway cluster stats", "  spillway cluster stats --range month --json"})
public final class StatsCommand extends ClientCommand {
    @Option(names = "--range", paramLabel = "RANGE", description = "hour (default), day, month or year.")
    private String range = "hour";

    @Override
    public Integer call() throws Exception {
        return answer.show(appliance, ClusterCalls.statistics(range), StatsCommand::formatStatistics);
    }

    private static String formatStatistics(StatisticsAnswer statistics) {
        TextTable table = new TextTable("UTC", "REQ/S", "5XX/S", "MIB/S", "P99 MS", "LOCAL", "TIERED");
        for (StatisticsAnswer.Point point : statistics.points()) {
            table.add(point.at().toString().substring(5, 19).replace('T', ' '), formatDecimal(point.reads()
                    + point.writes()),
                    formatDecimal(point.serverErrors()),
                    formatDecimal((point.receivedBytes() + point.sentBytes()) / (1 << 20)),
                    point.p99Seconds() == null ? "-" : formatDecimal(point.p99Seconds() * 1000),
                    point.localBytes() == null ? "-" : new DataSize(point.localBytes()),
                    point.localBytes() == null
                            ? "-"
                            : new DataSize(point.targetBytes().values().stream().mapToLong(Long::longValue).sum()));
        }
        StatisticsAnswer.Cost cost = statistics.cost();
        return (statistics.points().isEmpty() ? "no samples yet; one is taken every 10 seconds\n" : table.toString())
                + (cost == null
                        ? ""
                        : "storage in targets: %s since %s, %s by the end of the month%n".formatted(
                                new Money(cost.soFar(), cost.complete()).format(cost.currency()), cost.since(),
                                new Money(cost.thisMonth(), cost.complete()).format(cost.currency())));
    }

    private static String formatDecimal(double value) {
        return String.format(Locale.ROOT, "%.2f", value);
    }
}
