package io.spillway.policy.bill;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

import io.spillway.policy.price.Money;
import io.spillway.policy.price.Tariff;
import io.spillway.policy.price.Tariff.Stock;

/**
 * What a move to a target adds to the bill: its uploads, and a month there.
 *
 * @param there the prices of the target
 */
public record MovePrice(Tariff there, RemoteLayout layout) {
    private static final Duration MONTH = Duration.ofDays(365).dividedBy(12);
    /** The bytes assumed to be stored already, so that a provider's free tier does not distort the price. */
    private static final double USUAL = 1e12;
    private static final List<Double> READ = List.of(0.0, 0.0);

    public Money of(long bytes) {
        return uploads(bytes).plus(month(bytes));
    }

    Money uploads(long bytes) {
        Lot lot = lot(bytes);
        return there.uploads(lot.remote(), lot.parts());
    }

    /** Returns the marginal cost of storing an object of this size for a month. */
    private Money month(long bytes) {
        return month(lot(bytes), READ);
    }

    private Money month(Lot lot, List<Double> unread) {
        return there.storage(new Stock(lot.remote(), lot.bytes(), lot.small(), lot.smallBytes(), unread), USUAL, MONTH);
    }

    /** Returns the cost of storing an unread object for {@code count} months. */
    Money months(long bytes, int count) {
        Lot lot = lot(bytes);
        if (there.watched().unread().isEmpty()) {
            return month(lot, READ).times(count);
        }
        Money sum = Money.ZERO;
        double watched = lot.bytes() - lot.smallBytes();
        for (int month = 0; month < count; month++) {
            long days = MONTH.multipliedBy(month).toDays();
            List<Double> unread = new ArrayList<>(READ);
            for (int stage = 0; stage < there.watched().unread().size(); stage++) {
                unread.set(stage, days >= there.watched().unread().get(stage).days() ? watched : 0);
            }
            sum = sum.plus(month(lot, unread));
        }
        return sum;
    }

    /** Returns the monthly cost of data that is already in the target. */
    public Money standing(long objects, long bytes) {
        return there.storage(new Stock(objects, bytes, 0, 0, READ), 0, MONTH);
    }

    private Lot lot(long bytes) {
        return Lot.of(bytes, layout, there.smallBelow(), 0);
    }

    public String currency() {
        return there.book().currency();
    }
}
