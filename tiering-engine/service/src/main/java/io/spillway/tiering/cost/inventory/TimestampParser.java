package io.spillway.tiering.cost.inventory;

import java.text.Normalizer;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDate;
import java.time.MonthDay;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

import io.spillway.tiering.cost.inventory.CellException.Kind;
import io.spillway.tiering.cost.inventory.Inventory.DateOrder;

/** Parses an inventory's timestamps in the formats of programs and spreadsheets. The default offset is UTC. */
final class TimestampParser {

    private static final Pattern CLOCK = Pattern
            .compile("(?:[T\\s+_,]|\\bat ){1,4}(\\d{1,2}):(\\d\\d)(?::(\\d\\d)(?:[.,]\\d+)?)?"
                    + "(?:\\s?([aApP])\\.?[mM]\\.?)?\\s?(?:(?:UTC|GMT)?([+-])(\\d\\d?)(?::?(\\d\\d))?)?\\s?(?:Z"
                    + "|\\(?(?:UTC|[A-Z]{1,3}T)\\)?)?");
    private static final Pattern COMPACT = Pattern
            .compile(
                    "((?:19|20)\\d\\d)(0[1-9]|1[0-2])([0-3]\\d)(?:[T_"
                            + " -]?([0-2]\\d)([0-5]\\d)(?:([0-5]\\d)(?:\\.\\d+|\\d{3})?)?(Z|[+-]\\d{4})?)?");
    private static final Pattern NUMBER = Pattern.compile("(?:@|/Date\\()?(-?\\d{1,19}(?:[.,]\\d{1,12})?)(?:\\)/)?");
    private static final Pattern SHORT_DATE = Pattern.compile("(\\d\\d)([-/])(0[1-9]|1[0-2])\\2(0[1-9]|[12]\\d|3[01])");
    private static final Pattern WEEKDAY = Pattern.compile("(?i)^(mon|tue|wed|thu|fri|sat|sun)[a-z]*[.,]*\\s+");
    private static final Pattern DATE_SEPARATOR = Pattern
            .compile("(?<=\\d)(?:st|nd|rd|th)\\b[\\s,]*|[\\s,./\u5e74\u6708\u65e5-]+");
    private static final List<String> MONTHS = List.of("jan", "feb", "mar", "apr", "may", "jun", "jul", "aug", "sep",
            "oct", "nov", "dec");

    private static final long DAY = 86_400;
    /** Seconds since 1970 stay below this until the year 5138, so a larger number counts something finer. */
    private static final double MAX_EPOCH_SECONDS = 1e11;
    /** Windows counts in steps of 100 ns: a FILETIME since the year 1601, and .NET's ticks since the year 1. */
    private static final List<Integer> WINDOWS_EPOCHS = List.of(1601, 1);
    private static final long YEAR_1980 = LocalDate.of(1980, 1, 1).toEpochDay() * DAY;
    private static final long SPREADSHEET_EPOCH = LocalDate.of(1899, 12, 30).toEpochDay();

    private final boolean orderGiven;
    private final LocalDate today;
    private final Consumer<String> notes;
    private Optional<DateOrder> order;
    /** Whether a row has shown that this inventory counts nanoseconds since 1970. */
    private boolean nanoseconds;

    /** @param today completes dates that have two digits of the year, or none */
    TimestampParser(Optional<DateOrder> order, LocalDate today, Consumer<String> notes) {
        this.orderGiven = order.isPresent();
        this.order = order;
        this.today = today;
        this.notes = notes;
    }

    Instant read(String cell) throws CellException {
        String text = cell.strip();
        try {
            return isIsoUtc(text)
                    ? at(LocalDate.of(number(text, 0, 4), number(text, 5, 7), number(text, 8, 10)),
                            number(text, 11, 13), number(text, 14, 16), number(text, 17, 19))
                    : parseOtherFormat(Normalizer.normalize(text, Normalizer.Form.NFKC).strip());
        } catch (DateTimeException | NumberFormatException _) {
            throw new CellException(Kind.UNREADABLE, "\"" + cell + "\" is not a time such as 2026-12-24T18:00:00Z");
        }
    }

    /** ISO timestamps bypass the regular expressions, so ten million parse in half a second. */
    private static boolean isIsoUtc(String text) {
        int length = text.length();
        return length >= 19 && text.charAt(4) == '-' && text.charAt(13) == ':' && text.charAt(16) == ':'
                && (length == 19 || text.charAt(length - 1) == 'Z');
    }

    private static int number(String text, int from, int to) {
        return Integer.parseUnsignedInt(text, from, to, 10);
    }

    private static Instant at(LocalDate day, int hour, int minute, int second) {
        if (hour > 23 || minute > 59 || second > 60) {
            throw new DateTimeException("no time of day");
        }
        return Instant.ofEpochSecond(day.toEpochDay() * DAY + hour * 3_600L + minute * 60L + second);
    }

    private Instant parseOtherFormat(String text) throws CellException {
        Matcher compact = COMPACT.matcher(text);
        if (compact.matches()) {
            return parseOtherFormat(compact.replaceFirst(compact.group(4) == null
                    ? "$1-$2-$3"
                    : compact.group(6) == null ? "$1-$2-$3T$4:$5$7" : "$1-$2-$3T$4:$5:$6$7"));
        }
        Matcher count = NUMBER.matcher(text);
        if (count.matches()) {
            return parseNumericTime(Double.parseDouble(count.group(1).replace(',', '.')));
        }
        Matcher clock = CLOCK.matcher(text);
        if (!clock.find()) {
            return at(date(text), 0, 0, 0);
        }
        int hour = group(clock, 1);
        if (clock.group(4) != null) {
            hour = hour % 12 + (clock.group(4).equalsIgnoreCase("p") ? 12 : 0);
        }
        long offset = (group(clock, 6) * 3_600L + group(clock, 7) * 60L) * ("-".equals(clock.group(5)) ? -1 : 1);
        return at(date(text.substring(0, clock.start()) + " " + text.substring(clock.end())), hour, group(clock, 2),
                group(clock, 3)).minusSeconds(offset);
    }

    private static int group(Matcher matcher, int number) {
        return matcher.group(number) == null ? 0 : Integer.parseInt(matcher.group(number));
    }

    private Instant parseNumericTime(double count) {
        // As seconds these would all be on 1 January 1970; as days they are the years 1954 to 2119.
        if (count >= 20_000 && count < 80_000) {
            notes.accept("the inventory has times such as 43528.4; they were read as a spreadsheet's days since 1900");
            return Instant.ofEpochSecond(SPREADSHEET_EPOCH * DAY + Math.round(count * DAY));
        }
        if (count != 0 && count != 1 && Math.abs(count) < DAY) {
            throw new DateTimeException("a year, or the end of a number that a separator cut in two");
        }
        long nextYear = today.plusYears(1).toEpochDay() * DAY;
        nanoseconds |= count >= 1e18 && count / 1e9 < nextYear;
        for (int epoch : WINDOWS_EPOCHS) {
            long time = Math.round(count / 1e7) + LocalDate.of(epoch, 1, 1).toEpochDay() * DAY;
            if (!nanoseconds && time >= 0 && time < nextYear) {
                notes.accept("the inventory has times of 18 digits; they were read as Windows FILETIME or .NET ticks");
                return Instant.ofEpochSecond(time);
            }
        }
        double seconds = count;
        while (Math.abs(seconds) > MAX_EPOCH_SECONDS) {
            seconds /= 1_000;
        }
        if (seconds < YEAR_1980 - DAY || seconds > nextYear) {
            notes.accept("the inventory has numbers as times that, counted from 1970, lie before 1980 or in the future;"
                    + " if they mean something else, write them as in 2026-12-24T18:00:00Z");
        }
        return Instant.ofEpochSecond((long) seconds);
    }

    private LocalDate date(String text) throws CellException {
        String written = WEEKDAY.matcher(text.strip()).replaceFirst("");
        List<String> parts = new ArrayList<>(DATE_SEPARATOR.splitAsStream(written).toList());
        int named = IntStream.range(0, parts.size()).filter(at -> month(parts.get(at)) > 0).findFirst().orElse(-1);
        if (named >= 0 && parts.size() == 2) {
            // ls and find leave the year out for the last six months.
            MonthDay day = MonthDay.of(month(parts.get(named)), Integer.parseInt(parts.get(1 - named)));
            LocalDate thisYear = day.atYear(today.getYear());
            return thisYear.isAfter(today.plusDays(1)) ? day.atYear(today.getYear() - 1) : thisYear;
        }
        if (parts.size() != 3) {
            throw new DateTimeException(text);
        }
        boolean yearFirst = named != 0
                && (parts.getFirst().length() == 4 || parts.getLast().length() <= 2 && hasShortYearFirst(written));
        int year = year(yearFirst ? parts.removeFirst() : parts.removeLast());
        if (named >= 0) {
            int month = month(parts.getFirst()) > 0 ? 0 : 1;
            return LocalDate.of(year, month(parts.get(month)), Integer.parseInt(parts.get(1 - month)));
        }
        int first = Integer.parseInt(parts.getFirst());
        int second = Integer.parseInt(parts.getLast());
        boolean monthFirst = yearFirst || first == second || order(written, year, first, second) == DateOrder.MDY;
        return monthFirst ? LocalDate.of(year, first, second) : LocalDate.of(year, second, first);
    }

    private boolean hasShortYearFirst(String written) throws CellException {
        Matcher date = SHORT_DATE.matcher(written);
        if (order.isPresent() || !date.matches()) {
            return order.equals(Optional.of(DateOrder.YMD));
        }
        if (group(date, 1) > 31) {
            order = Optional.of(DateOrder.YMD);
            return true;
        }
        if (2000 + group(date, 1) <= today.getYear()) {
            if (date.group(2).equals("-")) {
                throw new CellException(Kind.AMBIGUOUS, "\"" + written
                        + "\" may have the year first or last; say which with --date-order ymd, dmy or mdy");
            }
            notes.accept("dates such as 24/03/19 were read with the year last; if it is first, add --date-order ymd");
        }
        return false;
    }

    private DateOrder order(String written, int year, int first, int second) throws CellException {
        if (order.equals(Optional.of(DateOrder.YMD))) {
            throw new CellException(Kind.CONTRADICTING,
                    "\"" + written + "\" does not have the year first; write all dates in one way");
        }
        if (orderGiven) {
            return order.orElseThrow();
        }
        if (first <= 12 && second <= 12) {
            // No country writes the month first with dots.
            return order.or(() -> Optional.of(DateOrder.DMY).filter(_ -> written.contains(".")))
                    .orElseThrow(() -> new CellException(Kind.AMBIGUOUS, "\"" + written
                            + "\" may have the day or the month first; say which with --date-order dmy or"
                            + " --date-order mdy"));
        }
        // An invalid date must not determine the date order.
        LocalDate _ = LocalDate.of(year, Math.min(first, second), Math.max(first, second));
        DateOrder shown = first > 12 ? DateOrder.DMY : DateOrder.MDY;
        if (order.orElse(shown) != shown) {
            throw new CellException(Kind.CONTRADICTING, "\"" + written
                    + "\" has day and month in another order than earlier rows; write all dates in one way");
        }
        order = Optional.of(shown);
        return shown;
    }

    private int year(String digits) {
        int year = Integer.parseInt(digits);
        return switch (digits.length()) {
            case 4 -> year;
            case 2 -> 2000 + year > today.getYear() + 1 ? 1900 + year : 2000 + year;
            default -> throw new DateTimeException(digits);
        };
    }

    /** Returns the number, from 1, of an English month name; 0 for any other text. */
    private static int month(String name) {
        return name.length() < 3 ? 0 : MONTHS.indexOf(name.substring(0, 3).toLowerCase(Locale.ROOT)) + 1;
    }
}
