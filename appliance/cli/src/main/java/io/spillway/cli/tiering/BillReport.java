package io.spillway.cli.tiering;

import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.spillway.admin.BillAnswer;
import io.spillway.admin.BillAnswer.Line;
import io.spillway.admin.BillAnswer.Unread;
import io.spillway.admin.BillAnswer.Volume;
import io.spillway.admin.Caveat;
import io.spillway.cli.text.Paragraph;
import io.spillway.cli.text.TextTable;
import io.spillway.cluster.api.text.DataSize;
import io.spillway.cluster.api.text.Plural;
import io.spillway.policy.price.Money;
import org.jspecify.annotations.Nullable;

/** Formats a cost estimate as terminal text or as a self-contained HTML page. */
public record BillReport(BillAnswer bill) {
    private static final DateTimeFormatter MONTH = DateTimeFormatter.ofPattern("d MMM yyyy", Locale.ENGLISH)
            .withZone(ZoneOffset.UTC);

    public String text() {
        StringBuilder text = new StringBuilder();
        text.append(summary()).append('\n');
        if (!bill.rules().isEmpty()) {
            TextTable rules = new TextTable("RULE", "OBJECTS", "BYTES", "REQUESTS", "HOURS", "ONCE", "FIRST YEAR",
                    "STAYING", "PAYS", "ACTION");
            lines().forEach(line -> rules.add(name(line), line.objects(), new DataSize(line.bytes()), line.requests(),
                    line.hours() == null ? "" : "%.1f".formatted(line.hours()), money(line, line.oneOff()), money(line,
                            line.firstYear()),
                    line.staying() == null ? "" : "%,.2f".formatted(sum(line.staying())),
                    formatBreakEven(line), formatAction(line)));
            text.append(rules).append('\n').append(Paragraph.of("by month: ", months())).append('\n');
        }
        if (!bill.comparison().isEmpty()) {
            TextTable offers = new TextTable("TARGET", "PLACE", "ONCE", "FIRST YEAR", "READS");
            bill.comparison().forEach(offer -> offers.add(row(offer).toArray()));
            text.append(Paragraph.of(comparisonCaption())).append(offers).append('\n');
        }
        bill.warnings().forEach(warning -> text.append(Paragraph.of("- ", warning)));
        return text.append(bill.warnings().isEmpty() ? "" : "\n").append(Paragraph.of(formatPriceSources())).toString();
    }

    private String comparisonCaption() {
        return "The same policy in each provider's cheapest classes, in " + bill.currency() + ", without upkeep ("
                + bill.comparison().stream().map(BillAnswer.Offer::prices).distinct().sorted()
                        .collect(Collectors.joining("; "))
                + "):";
    }

    private static List<String> row(BillAnswer.Offer offer) {
        return List.of(offer.target(), offer.place(), Money.of(offer.oneOff()).formatWithCents(),
                Money.of(offer.firstYear()).formatWithCents(), offer.reads());
    }

    private String comparisonHtml() {
        return bill.comparison().isEmpty()
                ? ""
                : "<h2>By provider</h2>\n<p>" + escapeHtml(comparisonCaption())
                        + "</p>\n<table><tr><th>Target<th class=n>Place<th class=n>Once<th class=n>First"
                        + " year<th>Reads</tr>\n"
                        + bill.comparison().stream().map(offer -> cells(row(offer))).collect(Collectors.joining("\n"))
                        + "</table>";
    }

    /** The rules and the upkeep, and their sum if there are several. */
    private List<Line> lines() {
        List<Line> lines = Stream.concat(bill.rules().stream(), bill.upkeep().stream()).toList();
        return lines.size() < 2 ? lines : Stream.concat(lines.stream(), Stream.of(bill.total())).toList();
    }

    /** One statement of the estimate, with its assumptions. */
    record Figure(String sentence, List<String> caveats) {
        static Figure finish(@Nullable Instant at, List<Caveat> all) {
            return new Figure(at == null ? "" : "What is due now will have moved by " + MONTH.format(at) + ".",
                    Caveat.about("finish", all));
        }

        static Figure amounts(String sentence, List<Caveat> all) {
            return new Figure(sentence,
                    Stream.of("moved", "deleted").flatMap(figure -> Caveat.about(figure, all).stream()).toList());
        }

        String text() {
            return (sentence.isEmpty() ? "" : Paragraph.of(sentence))
                    + caveats.stream().map(caveat -> Paragraph.of("  - ", caveat)).collect(Collectors.joining());
        }

        String html() {
            return "<p>" + escapeHtml(sentence) + "</p>" + caveats.stream()
                    .map(caveat -> "<li>" + escapeHtml(caveat) + "</li>").collect(Collectors.joining("", "<ul>",
                            "</ul>"));
        }
    }

    /** The amounts, the cost and the finishing date, each with what it assumes. */
    public String summary() {
        return figures().stream().map(Figure::text).collect(Collectors.joining());
    }

    private static String name(Line line) {
        return line.rule() == null ? "all" : line.rule();
    }

    private static String formatAction(Line line) {
        return line.action() == null ? "" : line.action() + (line.place() == null ? "" : " (" + line.place() + ")");
    }

    private List<Figure> figures() {
        Line total = bill.total();
        String some = total.objects() > bill.objects() ? " and those that are expected" : "";
        Volume moved = bill.moved();
        Volume deleted = bill.deleted();
        String amounts = "Of %s (%s)%s, %,d (%s) move%s within a year from %s on."
                .formatted(Plural.count(bill.objects(), "object"), new DataSize(bill.bytes()), some, moved.objects(),
                        new DataSize(moved.bytes()),
                        deleted.objects() == 0
                                ? ""
                                : " and %,d (%s) expire".formatted(deleted.objects(),
                                        new DataSize(deleted.bytes())),
                        MONTH.format(bill.from()));
        String cost = "%s costs %s once and %s in the first year.".formatted(
                bill.rules().stream().anyMatch(line -> BillAnswer.protects(line.action()))
                        ? "With protection, that"
                        : "That",
                amount(total, total.oneOff()), amount(total, total.firstYear()))
                + formatBaselineCost(total) + incompleteNotice();
        return List.of(Figure.amounts(amounts, bill.caveats()), new Figure(cost, Caveat.about("cost", bill.caveats())),
                Figure.finish(bill.finishes(), bill.caveats()));
    }

    private String incompleteNotice() {
        Unread unread = bill.unread();
        if (unread == null) {
            return "";
        }
        return unread.rows() == 0
                ? " The estimate is incomplete: some buckets could not be read."
                : " The estimate is incomplete: %,d row%s of the inventory could not be read.".formatted(unread.rows(),
                        unread.rows() == 1 ? "" : "s");
    }

    /** Whether every price was known; a bill is also incomplete where objects could not be read. */
    private boolean isPriced(Line line) {
        return line.rule() == null ? bill.rules().stream().allMatch(Line::complete) : line.complete();
    }

    private String formatBaselineCost(Line total) {
        if (total.staying() == null || total.objects() == 0) {
            return "";
        }
        return !isPriced(total)
                ? " The break-even point is unknown, because a price is missing."
                : " Staying where they are would cost the same objects %s; %s.".formatted(amount(total, sum(total
                        .staying())), total.paysAfter() == null
                                ? "moving all of them does not pay within ten years"
                                : "moving pays after " + months(total.paysAfter()))
                        + (total.never() == null || total.never() == 0 || total.paysAfter() == null
                                ? ""
                                : " For %,d of them (%s) it never does.".formatted(total.never(), new DataSize(total
                                        .neverBytes() == null ? 0 : total.neverBytes())));
    }

    private static String months(int count) {
        return count == 1 ? "a month" : count + " months";
    }

    private String formatBreakEven(Line line) {
        if (line.staying() == null) {
            return "";
        }
        return !isPriced(line) ? "unknown" : line.paysAfter() == null ? "never" : "after " + months(line.paysAfter());
    }

    private String months() {
        return bill.total().months().stream().map(month -> money(bill.total(), month)).collect(Collectors.joining(", "))
                + " " + bill.currency();
    }

    private String formatPriceSources() {
        return bill.prices().isEmpty()
                ? "No prices are known."
                : "Prices: " + String.join("; ", bill.prices()) + ", in " + bill.currency() + ", without tax.";
    }

    private static double sum(List<Double> amounts) {
        return amounts.stream().mapToDouble(Double::doubleValue).sum();
    }

    private static String money(Line line, double amount) {
        return new Money(amount, line.complete()).formatWithCents();
    }

    private String amount(Line line, double amount) {
        return line.complete() || amount != 0 ? money(line, amount) + " " + bill.currency() : "an unknown sum";
    }

    public String html() {
        double most = bill.total().months().stream().mapToDouble(Double::doubleValue).max().orElse(0);
        String bars = IntStream.range(0, bill.total().months().size()).mapToObj(month -> {
            double amount = bill.total().months().get(month);
            return "<tr><th>%s</th><td class=n>%,.2f</td><td><i style=\"width:%.0f%%\"></i></td></tr>".formatted(MONTH
                    .format(bill.from().atZone(ZoneOffset.UTC).plusMonths(month)), amount,
                    most <= 0
                            ? 0
                            : 100 * Math.max(0, amount) / most);
        }).collect(Collectors.joining("\n"));
        String rules = lines().stream().map(line -> cells(List.of(name(line), "%,d".formatted(line.objects()),
                new DataSize(line.bytes()).toString(), money(line, line.oneOff()), money(line, line.firstYear()), line
                        .staying() == null ? "" : "%,.2f".formatted(sum(line.staying())),
                formatBreakEven(line), formatAction(line))))
                .collect(Collectors.joining("\n"));
        String warnings = bill.warnings().stream().map(warning -> "<li>" + escapeHtml(warning) + "</li>")
                .collect(Collectors
                        .joining("\n"));
        return """
                <!doctype html>
                <html lang="en"><meta charset="utf-8"><meta name="viewport" content="width=device-width">
                <title>What this policy costs</title>
                <style>
                body { font: 15px/1.5 system-ui, sans-serif; color: #1b1f24; max-width: 960px; margin: 40px auto; \
                padding: 0 16px }
                h1 { font-size: 24px } h2 { font-size: 18px; margin-top: 40px }
                table { border-collapse: collapse; width: 100%% } td, th { text-align: left; padding: 4px 16px 4px 0; \
                border-bottom: 1px solid #d8dce1; font-weight: 400 }
                th { color: #59636e } .n { text-align: right; font-variant-numeric: tabular-nums } i { display: block; \
                height: 12px; background: #296fc6 }
                </style>
                <h1>What this policy costs</h1>
                %s
                <h2>By rule</h2>
                <table><tr><th>Rule<th class=n>Objects<th class=n>Bytes<th class=n>Once<th class=n>First year<th \
                class=n>Staying<th class=n>Pays<th>Action</tr>
                %s
                </table>
                %s
                <h2>By month, in %s</h2>
                <table>
                %s
                </table>
                %s
                <p>%s</p>
                </html>
                """
                .formatted(figures().stream().map(Figure::html).collect(Collectors.joining("\n")), rules,
                        comparisonHtml(), escapeHtml(bill.currency()), bars, warnings.isEmpty()
                                ? ""
                                : "<h2>Warnings</h2>\n<ul>\n" + warnings + "\n</ul>",
                        escapeHtml(formatPriceSources()));
    }

    private static String cells(List<String> cells) {
        return IntStream.range(0, cells.size()).mapToObj(cell -> (cell == 0 || cell == cells.size() - 1
                ? "<td>"
                : "<td class=n>") + escapeHtml(cells.get(cell))).collect(Collectors.joining("", "<tr>", "</tr>"));
    }

    private static String escapeHtml(String text) {
        return text.replace("&", "&amp;").replace("<", "&lt;").replace(">", "&gt;").replace("\"", "&quot;");
    }
}
