package io.spillway.dashboard;

import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.ToLongFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.spillway.admin.BillAnswer;
import io.spillway.admin.BillAnswer.Line;
import io.spillway.admin.BillAnswer.Standing;
import io.spillway.admin.BillAnswer.Week;
import io.spillway.admin.WorkState;
import org.jspecify.annotations.Nullable;

/**
 * What moves next and what it costs: a bar for what is due now, and one for each of the coming 13 weeks. Its colours
 * say where bytes will be; what is only expected is pale.
 */
public record Forecast(BillAnswer bill, Places places) {
    /** The chart's height in pixels. */
    public static final int HEIGHT = 160;
    private static final int WEEKS = 13;
    private static final double COLUMN_PERCENT = 100.0 / (WEEKS + 1);
    /**
     * A backlog bar that exceeds the others by more than this factor is truncated, so that it does not flatten them.
     */
    private static final double TRUNCATION_RATIO = 1.5;

    /** Bytes of one week for one place. */
    public record Box(String y, String height, @Nullable String target, boolean expected, boolean deleted,
            String words) {}

    public record Bar(String x, String width, boolean torn, List<Box> boxes) {}

    /** A month of the bill, with what it costs. */
    public record Month(String until, String cost) {}

    /** Returns a placeholder for a forecast that the appliance could not compute. */
    static Forecast ofFailure(String why, Places places) {
        Line nothing = new Line(null, null, null, null, null, 0, 0, 0, null, 0, List.of(), 0, true, null, null, null,
                null);
        return new Forecast(
                new BillAnswer(null, WorkState.FAILED, why, 0, 0, 0, Instant.now(), "USD", List.of(), nothing,
                        List.of(), List.of(), List.of(), null, List.of(), null, null, List.of(), List.of(), List.of(),
                        null),
                places);
    }

    public boolean isRunning() {
        return bill.state() == WorkState.RUNNING;
    }

    /** Whether there is anything to show: the whole, or an estimate. */
    public boolean isKnown() {
        return !isRunning() || bill.objects() > 0;
    }

    public boolean movesNothing() {
        return bill.weeks().isEmpty();
    }

    /** The bytes at the top of the axis: twice a round size, so that the middle has a round label too. */
    public long scale() {
        long most = IntStream.rangeClosed(1, WEEKS).mapToLong(week -> sumBytesOfWeek(week, Forecast::totalBytes)).max()
                .orElse(0);
        long now = dueNow();
        long half = Math.max(1, Math.ceilDiv(most > 0 && now > most * TRUNCATION_RATIO ? most : Math.max(most, now),
                2));
        long unit = 1L << (Long.SIZE - 1 - Long.numberOfLeadingZeros(half)) / 10 * 10;
        long step = half / unit >= 128 ? 64 * unit : half / unit >= 10 ? 5 * unit : Math.max(1, unit / 2);
        return 2 * step * Math.ceilDiv(half, step);
    }

    public long dueNow() {
        return sumBytesOfWeek(0, Forecast::totalBytes);
    }

    public List<Bar> bars() {
        long now = dueNow();
        long scale = scale();
        boolean torn = now > scale;
        List<Bar> bars = new ArrayList<>();
        for (int week = 0; week <= WEEKS; week++) {
            bars.add(new Bar(formatPercent((week + 0.15) * COLUMN_PERCENT), formatPercent(COLUMN_PERCENT * 0.7),
                    week == 0 && torn,
                    barSegmentsOfWeek(week, week == 0 && torn ? now : scale)));
        }
        return bars;
    }

    private List<Box> barSegmentsOfWeek(int number, double scale) {
        List<Box> boxes = new ArrayList<>();
        double top = HEIGHT;
        for (boolean expected : new boolean[]{false, true}) {
            for (Week week : bill.weeks()) {
                long bytes = expected ? week.expected() : week.bytes();
                if (week.week() == number && bytes > 0 && scale > 0) {
                    double height = Math.max(1, HEIGHT * bytes / scale);
                    top -= height;
                    boxes.add(
                            new Box(formatPixels(top), formatPixels(height), destinationTarget(week), expected,
                                    isDeleted(week),
                                    describeSegment(week, bytes, expected)));
                }
            }
        }
        return boxes;
    }

    private static String formatPercent(double part) {
        return Math.round(part * 100) / 100.0 + "%";
    }

    private static String formatPixels(double length) {
        return Double.toString(Math.round(length * 10) / 10.0);
    }

    private static long totalBytes(Week week) {
        return week.bytes() + week.expected();
    }

    private long sumBytesOfWeek(int number, ToLongFunction<Week> of) {
        return bill.weeks().stream().filter(week -> week.week() == number).mapToLong(of).sum();
    }

    /** Returns the destination target, or null for local storage. */
    public static @Nullable String destinationTarget(Week week) {
        return isRecall(week) || week.target().isEmpty() ? null : week.target();
    }

    /** What happens to the bytes of a week: {@code to cold}, {@code to here} or {@code deleted}. */
    public static String describeOutcome(Week week) {
        return isDeleted(week) ? "deleted" : "to " + (isRecall(week) ? "here" : week.target());
    }

    private static boolean isDeleted(Week week) {
        return BillAnswer.deletes(week.action());
    }

    /** Whether the picture has bytes that rules delete. */
    public boolean deletes() {
        return bill.weeks().stream().anyMatch(Forecast::isDeleted);
    }

    private static boolean isRecall(Week week) {
        return week.action().equals("recall");
    }

    private String describeSegment(Week week, long bytes, boolean expected) {
        return Words.size(bytes) + (expected ? " expected" : "") + " " + describeOutcome(week) + " by rule \""
                + week.rule() + "\", " + describeWeek(week);
    }

    /** {@code due now}, or the first and the last day. */
    public String describeWeek(Week week) {
        if (week.week() == 0) {
            return "due now";
        }
        return formatDay(from(week.week())) + " to " + formatDay(from(week.week() + 1).minus(Duration.ofDays(1)));
    }

    private Instant from(int week) {
        return bill.from().plus(Duration.ofDays(7L * (week - 1)));
    }

    private static String formatDay(Instant instant) {
        return Words.day(LocalDate.ofInstant(instant, ZoneId.systemDefault()));
    }

    /** Returns the chart's destinations, with local storage first as an empty string. */
    public List<String> names() {
        return bill.weeks().stream().filter(week -> !isDeleted(week)).map(Forecast::destinationTarget)
                .map(target -> target == null ? "" : target).distinct()
                .sorted()
                .toList();
    }

    public boolean expectsMore() {
        return bill.weeks().stream().anyMatch(week -> week.expected() > 0);
    }

    /** Summarizes the chart in one sentence. */
    public String sentence() {
        long out = bill.weeks().stream().filter(week -> !isRecall(week) && !isDeleted(week)).mapToLong(Week::bytes)
                .sum();
        long deleted = bill.weeks().stream().filter(Forecast::isDeleted).mapToLong(Week::bytes).sum();
        long back = bill.weeks().stream().filter(Forecast::isRecall).mapToLong(Week::bytes).sum();
        long expected = bill.weeks().stream().mapToLong(Week::expected).sum();
        List<String> parts = Stream.of(out > 0 ? Words.size(out) + " leave these disks" : "",
                back > 0 ? Words.size(back) + " are recalled" : "",
                deletes() ? Words.size(deleted) + " are deleted" : "",
                expected > 0
                        ? Words.size(expected) + " more would follow at the current growth rate"
                        : "")
                .filter(part -> !part.isEmpty()).toList();
        return parts.isEmpty()
                ? "No rule moves anything in the next 13 weeks."
                : "By " + formatDay(from(WEEKS + 1)) + ", " + Words.list(parts) + ".";
    }

    /** The three months that the weeks are in. */
    public List<Month> months() {
        return IntStream.range(0, 3).mapToObj(month -> new Month(formatDay(bill.from().atZone(ZoneId.systemDefault())
                .plusMonths(month + 1L).toInstant()), Words.money(costInMonth(month), bill.currency(), isComplete())))
                .toList();
    }

    /** Returns a month's cost of moved data, plus that of already tiered data on the overview. */
    private double costInMonth(int number) {
        return (bill.room() == null ? 0 : currentMonthlyCost())
                + (bill.total().months().isEmpty() ? 0 : bill.total().months().get(number));
    }

    private double currentMonthlyCost() {
        return bill.targets().stream().map(Standing::month).filter(Objects::nonNull).mapToDouble(Double::doubleValue)
                .sum();
    }

    private boolean isComplete() {
        return bill.total().complete()
                && (bill.room() == null || bill.targets().stream().allMatch(target -> target.month() != null));
    }

    /** Whether any price is known. */
    public boolean hasPrices() {
        return !bill.prices().isEmpty();
    }

    /** Describes the monthly cost now and in a year. */
    public String costs() {
        String now = Words.money(currentMonthlyCost(), bill.currency(),
                bill.targets().stream().allMatch(one -> one.month() != null));
        return "Tiered data costs " + now + " a month. In a year it is "
                + Words.money(costInMonth(bill.total().months().size() - 1), bill.currency(), isComplete())
                + " a month, and moving costs "
                + Words.money(bill.total().oneOff(), bill.currency(), bill.total().complete()) + " until then.";
    }

    /** Describes when the local disks will be full. */
    public String room() {
        BillAnswer.Room room = bill.room();
        if (room == null || (room.weekly() == 0 && room.moving() == null)) {
            return "";
        }
        String moving = room.moving() == null ? "not in these 13 weeks" : "on " + formatDay(room.moving());
        if (room.staying() == null) {
            return room.moving() == null
                    ? "At the current growth rate, capacity lasts more than a year."
                    : "Recalled data fills the disks " + moving + ".";
        }
        return movesNothing()
                ? "The disks are full on " + formatDay(room.staying()) + " at the current growth rate."
                : "Without moves the disks are full on " + formatDay(room.staying()) + "; with them " + moving + ".";
    }

    /** Splits the year's moves or deletions into those that are due now, which a plan counts, and the rest. */
    public String describeSchedule(boolean deletions) {
        long all = (deletions ? bill.deleted() : bill.moved()).objects();
        long now = bill.weeks().stream()
                .filter(week -> week.week() == 0 && BillAnswer.deletes(week.action()) == deletions)
                .mapToLong(BillAnswer.Week::objects).sum();
        return all == 0
                ? ""
                : Words.count(now) + " due now" + (all > now ? ", " + Words.count(all - now) + " later" : "");
    }
}
