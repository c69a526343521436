package io.spillway.policy.price;

import java.util.Locale;

/**
 * An amount of money, or a price. Where a price is not known, an amount is "at least so much", and never silently
 * nothing.
 *
 * @param amount in the currency of the price book; what is known of it
 * @param complete whether every price in it was known
 */
public record Money(double amount, boolean complete) {
    public static final Money ZERO = new Money(0, true);
    public static final Money UNKNOWN = new Money(0, false);

    public static Money of(double amount) {
        return new Money(amount, true);
    }

    public Money plus(Money other) {
        return new Money(amount + other.amount, complete && other.complete);
    }

    public Money minus(Money other) {
        return new Money(amount - other.amount, complete && other.complete);
    }

    /** Multiplies this price by a quantity. A zero quantity costs zero, even at an unknown price. */
    public Money times(double quantity) {
        return quantity == 0 ? ZERO : new Money(amount * quantity, complete);
    }

    /** Formats the amount for a sentence: in whole units, or with cents if it is below 1. */
    public String format(String currency) {
        double size = Math.abs(amount);
        String number = size == 0
                ? "0"
                : size < 0.01 ? "0.01" : String.format(Locale.ROOT, size < 1 ? "%.2f" : "%,.0f", size);
        String sum = (amount < 0 ? "-" : "") + (currency.equals("USD") ? "$" : currency + " ") + number;
        return complete
                ? (size > 0 && size < 0.01 ? "under " : "") + sum
                : size == 0 ? "an unknown sum" : "at least " + sum;
    }

    /** Formats the amount for a table, always with cents. */
    public String formatWithCents() {
        return complete || amount != 0
                ? (complete ? "" : "over ") + String.format(Locale.ROOT, "%,.2f", amount + 0.0)
                : "unknown";
    }
}
