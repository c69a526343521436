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

/** Formats a cost estimate as terminal text, and supplies the same sentences and rows to its HTML page. */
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
            offerRows().forEach(row -> offers.add(row.toArray()));
            text.append(Paragraph.of(comparisonCaption())).append(offers).append('\n');
        }
        bill.warnings().forEach(warning -> text.append(Paragraph.of("- ", warning)));
        return text.append(bill.warnings().isEmpty() ? "" : "\n").append(Paragraph.of(formatPriceSources())).toString();
    }

    public String comparisonCaption() {
        return "The same policy in each provider's cheapest classes, in " + bill.currency() + ", without upkeep ("
                + bill.comparison().stream().map(BillAnswer.Offer::prices).distinct().sorted()
                        .collect(Collectors.joining("; "))
                + "):";
    }

    /** Returns a row for each compared place: target, place, once, first year and reads. */
    public List<List<String>> offerRows() {
        return bill.comparison().stream()
                .map(offer -> List.of(offer.target(), offer.place(), Money.of(offer.oneOff()).formatWithCents(),
                        Money.of(offer.firstYear()).formatWithCents(), offer.reads()))
                .toList();
    }

    /** The rules and the upkeep, and their sum if there are several. */
    private List<Line> lines() {
        List<Line> lines = Stream.concat(bill.rules().stream(), bill.upkeep().stream()).toList();
        return lines.size() < 2 ? lines : Stream.concat(lines.stream(), Stream.of(bill.total())).toList();
    }

    /** One statement of the estimate, with its assumptions. */
    public record Figure(String sentence, List<String> caveats) {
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

    public List<Figure> figures() {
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

    public String formatPriceSources() {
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

    /** Returns the page's row for each rule: name, objects, bytes, once, first year, staying, break-even and action. */
    public List<List<String>> ruleRows() {
        return lines().stream().map(line -> List.of(name(line), "%,d".formatted(line.objects()),
                new DataSize(line.bytes()).toString(), money(line, line.oneOff()), money(line, line.firstYear()),
                line.staying() == null ? "" : "%,.2f".formatted(sum(line.staying())), formatBreakEven(line),
                formatAction(line))).toList();
    }

    /** Returns the date on which each month of the estimate begins. */
    public List<String> monthStarts() {
        return IntStream.range(0, bill.total().months().size())
                .mapToObj(month -> MONTH.format(bill.from().atZone(ZoneOffset.UTC).plusMonths(month))).toList();
    }
}
