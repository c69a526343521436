package io.spillway.cli.tiering;

import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.temporal.ChronoUnit;
import java.util.Locale;

import io.spillway.admin.AdminClient;
import io.spillway.admin.AdminClient.RefusedException;
import io.spillway.admin.BillAnswer;
import io.spillway.admin.WorkState;
import io.spillway.admin.call.PolicyCalls;
import io.spillway.cli.common.ClientCommand;
import io.spillway.cli.common.ExitCode;
import io.spillway.cli.common.Waiting;
import io.spillway.cli.text.Paragraph;
import io.spillway.cli.text.TextTable;
import io.spillway.cluster.api.text.DataSize;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;

@Command(name = "outlook", description = {
        "Forecasts what the active policies will move in the next 13 weeks, the cost, and when the disks will be full.",
        "Scans all objects, and reuses the result for up to 15 minutes."},
        footer = {"%nExamples:",
                "  spillway policy outlook", "  spillway policy outlook --json"})
public final class OutlookCommand extends ClientCommand {
    private static final Duration TIMEOUT = Duration.ofHours(1);
    private static final DateTimeFormatter DAY = DateTimeFormatter.ofPattern("d MMM yyyy", Locale.ENGLISH)
            .withZone(ZoneOffset.UTC);

    @Override
    public Integer call() throws Exception {
        try (AdminClient client = appliance.connect()) {
            Waiting.Poll<BillAnswer> question = () -> client.call(PolicyCalls.outlook());
            BillAnswer bill = Waiting.until(now -> now.state() != WorkState.RUNNING,
                    System.nanoTime() + TIMEOUT.toNanos(),
                    question.fetch(), question, now -> "scanned %,d objects".formatted(now.looked()),
                    err());
            if (bill.state() != WorkState.DONE) {
                throw new RefusedException("the forecast is unavailable: " + (bill.problem() == null
                        ? "it did not finish within " + TIMEOUT.toHours() + " hour"
                        : bill.problem()));
            }
            answer.print(AdminClient.write(bill), () -> formatOutlook(bill));
            return ExitCode.DONE;
        }
    }

    private static String formatOutlook(BillAnswer bill) {
        TextTable weeks = new TextTable("FROM", "TO", "OBJECTS", "SIZE", "EXPECTED", "RULE");
        bill.weeks().stream().sorted((one, other) -> Integer.compare(one.week(), other.week()))
                .forEach(week -> weeks.add(week.week() == 0
                        ? "now"
                        : DAY.format(bill.from().plus(Duration.ofDays(7L * (week.week() - 1)))),
                        BillAnswer.deletes(week.action())
                                ? "(deleted)"
                                : week.action().equals("recall") ? "here" : week.target(),
                        week.objects(),
                        new DataSize(week.bytes()), week.expected() == 0 ? "" : new DataSize(week.expected()),
                        week.policy() + ", " + week.rule()));
        return "as of " + bill.from().truncatedTo(ChronoUnit.SECONDS) + "\n\n"
                + (bill.weeks().isEmpty() ? "No rule moves anything in the next 13 weeks.\n" : weeks.toString()) + "\n"
                + Paragraph.of(formatCapacityForecast(bill.room()))
                + (bill.rules().isEmpty() && bill.caveats().isEmpty() ? "" : "\n" + new BillReport(bill).text());
    }

    private static String formatCapacityForecast(BillAnswer.@Nullable Room room) {
        if (room == null || (room.weekly() == 0 && room.moving() == null)) {
            return "The last 28 days show no steady growth, so there is no capacity forecast. A bulk import does not"
                    + " count as growth.";
        }
        return "Data grows by %s a week. Without moves the disks are full %s; with them %s.".formatted(
                new DataSize(room.weekly()), day(room.staying(), "not within a year"),
                day(room.moving(), "not in the next 13 weeks"));
    }

    private static String day(@Nullable Instant full, String never) {
        return full == null ? never : "on " + DAY.format(full);
    }
}
