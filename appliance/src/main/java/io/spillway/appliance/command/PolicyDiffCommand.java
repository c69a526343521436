package io.spillway.appliance.command;

import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.function.ToDoubleFunction;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.micronaut.serde.annotation.Serdeable;
import io.spillway.admin.AdminClient;
import io.spillway.admin.BillAnswer;
import io.spillway.admin.BillAnswer.Line;
import io.spillway.cli.common.AnswerOptions;
import io.spillway.cli.common.ConsoleCommand;
import io.spillway.cli.text.Paragraph;
import io.spillway.cli.text.TextTable;
import io.spillway.cli.tiering.BillReport;
import io.spillway.cli.tiering.PolicyCommand.PolicyFile;
import io.spillway.cluster.api.text.DataSize;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

@Command(name = "diff", description = {
        "Compares two versions of a policy: what each moves in twelve months, and what that costs.",
        "Changes nothing. \"spillway policy plan\" shows what a change does to the active policy."},
        footer = {
                "%nExamples:", "  spillway policy diff archive.yaml archive-new.yaml",
                "  spillway policy diff old.yaml new.yaml --inventory objects.csv --target cold=b2:us-west:standard"})
final class PolicyDiffCommand extends ConsoleCommand implements Callable<Integer> {
    @Parameters(index = "0", paramLabel = "OLD", description = "The current policy file.")
    private Path old = Path.of("");

    @Parameters(index = "1", paramLabel = "NEW", description = "The proposed policy file.")
    private Path next = Path.of("");

    @Mixin
    private final BillOptions options = new BillOptions();

    @Mixin
    private final AnswerOptions answer = new AnswerOptions();

    @Override
    public Integer call() throws Exception {
        PolicyFile before = PolicyFile.read(old);
        PolicyFile after = PolicyFile.read(next);
        PrintWriter err = err();
        var both = new Both(options.estimate(before, err), options.estimate(after, err));
        answer.print(AdminClient.write(both), () -> formatDiff(both));
        return answer.concludeQuietly(both.old().verdict().and(both.next().verdict()));
    }

    /** The cost estimates of the old and the new policy. */
    @Serdeable
    record Both(BillAnswer old, BillAnswer next) {}

    private static String formatDiff(Both both) {
        Map<String, Line> before = byRule(both.old());
        Map<String, Line> after = byRule(both.next());
        Set<String> rules = new LinkedHashSet<>(before.keySet());
        rules.addAll(after.keySet());
        TextTable table = new TextTable("RULE", "OBJECTS", "BYTES", "ONCE", "FIRST YEAR", "ACTION");
        for (String rule : rules) {
            add(table, rule, before.get(rule), after.get(rule));
        }
        add(table, "all", both.old().total(), both.next().total());
        return "change in moves and costs with the new policy, in %s:%n%n%s".formatted(both.next().currency(),
                table)
                + "\nWith the new text:\n" + new BillReport(both.next()).summary()
                + both.next().warnings().stream().filter(warning -> !both.old().warnings().contains(warning))
                        .map(warning -> "\n" + Paragraph.of("- ", warning))
                        .collect(Collectors.joining());
    }

    private static Map<String, Line> byRule(BillAnswer bill) {
        Map<String, Line> lines = new LinkedHashMap<>();
        Stream.concat(bill.rules().stream(), bill.upkeep().stream())
                .forEach(line -> lines.put(line.rule() + " (" + line.target() + ")", line));
        return lines;
    }

    private static void add(TextTable table, String name, @Nullable Line before,
            @Nullable Line after) {
        long objects = valueOrZero(after, Line::objects) - valueOrZero(before, Line::objects);
        long bytes = valueOrZero(after, Line::bytes) - valueOrZero(before, Line::bytes);
        double once = amountOrZero(after, Line::oneOff) - amountOrZero(before, Line::oneOff);
        double year = amountOrZero(after, Line::firstYear) - amountOrZero(before, Line::firstYear);
        Line known = after == null ? before : after;
        table.add(name, "%+,d".formatted(objects), (bytes < 0 ? "-" : "+") + new DataSize(Math.abs(bytes)),
                isKnown(before, after) ? "%+,.2f".formatted(once) : "unknown",
                isKnown(before, after) ? "%+,.2f".formatted(year) : "unknown",
                known == null || known.action() == null
                        ? ""
                        : known.action() + (after == null ? " (gone)" : before == null ? " (new)" : ""));
    }

    /** A cost difference is unknown if either side lacks a price. */
    private static boolean isKnown(@Nullable Line before, @Nullable Line after) {
        return (before == null || before.complete()) && (after == null || after.complete());
    }

    private static long valueOrZero(@Nullable Line line, ToLongFunction<Line> of) {
        return line == null ? 0 : of.applyAsLong(line);
    }

    private static double amountOrZero(@Nullable Line line,
            ToDoubleFunction<Line> of) {
        return line == null ? 0 : of.applyAsDouble(line);
    }
}
