package io.spillway.tiering.cost.inventory;

import java.math.BigDecimal;
import java.math.RoundingMode;
import java.text.Normalizer;
import java.util.Locale;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import io.spillway.tiering.cost.inventory.CellException.Kind;

/**
 * Parses an inventory's sizes, which may have thousands separators, a decimal point or comma, an exponent or a unit.
 */
final class SizeParser {

    private static final Pattern SIZE = Pattern.compile("\\+?(\\d[\\d.,]{0,40})([eE][+-]?\\d\\d?)?([A-Za-z]*)");
    private static final Pattern UNIT = Pattern.compile("(?i)(?:([kmgtp])(?:(i)|ilo|ega|iga|era|eta)?)?(b|bytes?|o)?");
    private static final Pattern GAPS = Pattern.compile("[\\s'\u2019_]");
    private static final Pattern GROUPED = Pattern.compile("[1-9]\\d{0,2}(?:([.,])\\d{2,3}(?=\\1))*[.,]\\d{3}");

    /** A pebibyte: no file is larger, and sums of such sizes stay far from overflow. */
    private static final long MAX_SIZE = 1L << 50;

    private final Consumer<String> notes;
    /** The decimal mark, once a cell has shown it. */
    private char decimal;

    SizeParser(Consumer<String> notes) {
        this.notes = notes;
    }

    /** Bytes of a unit: KB is 1,000, and KiB and a bare K are 1,024, as in ls and du. Empty for what is no unit. */
    static OptionalLong unit(String name) {
        Matcher unit = UNIT.matcher(name);
        if (!unit.matches()) {
            return OptionalLong.empty();
        }
        int power = unit.group(1) == null ? 0 : "kmgtp".indexOf(unit.group(1).toLowerCase(Locale.ROOT)) + 1;
        return OptionalLong.of((long) Math.pow(unit.group(2) == null && unit.group(3) != null ? 1000 : 1024, power));
    }

    /** @param columnUnit bytes of the unit that the column's name gives, for cells without one */
    long read(String cell, long columnUnit) throws CellException {
        if (columnUnit == 1 && isPlain(cell)) {
            return Long.parseLong(cell);
        }
        Matcher size = SIZE.matcher(GAPS.matcher(Normalizer.normalize(cell, Normalizer.Form.NFKC)).replaceAll(""));
        if (!size.matches() || unit(size.group(3)).isEmpty()) {
            throw unreadable(cell);
        }
        long unit = size.group(3).isEmpty() ? columnUnit : unit(size.group(3)).orElseThrow();
        String exponent = Objects.requireNonNullElse(size.group(2), "");
        // Only programs write KiB or an exponent, and they write no separator of thousands there.
        boolean fraction = !exponent.isEmpty() || size.group(3).contains("i");
        BigDecimal bytes = new BigDecimal(number(cell, size.group(1), fraction, unit) + exponent)
                .multiply(BigDecimal.valueOf(unit));
        if (bytes.compareTo(BigDecimal.valueOf(MAX_SIZE)) > 0
                || unit == 1 && bytes.remainder(BigDecimal.ONE).signum() != 0) {
            throw unreadable(cell);
        }
        if (unit > 1 || !exponent.isEmpty()) {
            notes.accept("the inventory has rounded sizes, so the sums are as exact as those; KB counts as 1,000 bytes,"
                    + " K and KiB as 1,024");
        }
        return bytes.setScale(0, RoundingMode.HALF_UP).longValueExact();
    }

    private static boolean isPlain(String cell) {
        for (int at = 0; at < cell.length(); at++) {
            if (cell.charAt(at) < '0' || cell.charAt(at) > '9') {
                return false;
            }
        }
        return !cell.isEmpty() && cell.length() <= 15;
    }

    /** The digits with a decimal point and nothing else. */
    private String number(String cell, String digits, boolean fraction, long unit) throws CellException {
        int last = Math.max(digits.lastIndexOf('.'), digits.lastIndexOf(','));
        if (last < 0) {
            return digits;
        }
        char mark = digits.charAt(last);
        String whole = digits.substring(0, last);
        if (whole.indexOf(mark) >= 0) {
            if (!GROUPED.matcher(digits).matches()) {
                throw unreadable(cell);
            }
            decimal = mark == '.' ? ',' : '.';
            return digits.replaceAll("[.,]", "");
        }
        if (!fraction && GROUPED.matcher(digits).matches()) {
            // 1.234 or 1,234. A count of bytes has no fraction, unless that is .000.
            if (decimal == 0 && unit > 1) {
                throw new CellException(Kind.AMBIGUOUS, "in \"" + cell + "\" the " + mark
                        + " may separate thousands or decimals; write the sizes in bytes");
            }
            if (decimal != mark || unit == 1 && !digits.endsWith("000")) {
                return digits.replaceAll("[.,]", "");
            }
        }
        decimal = mark;
        return whole.replaceAll("[.,]", "") + "." + digits.substring(last + 1);
    }

    private static CellException unreadable(String cell) {
        return new CellException(Kind.UNREADABLE, "\"" + cell + "\" is not a size in bytes");
    }
}
