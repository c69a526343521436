package io.spillway.policy.bill;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

import io.spillway.policy.price.Money;
import io.spillway.policy.price.Tariff;
import io.spillway.policy.price.Tariff.StoredUsage;

/**
 * What a move to a target adds to the bill: its uploads, and a month there.
 *
 * @param tariff the prices of the target
 */
public record MovePrice(Tariff tariff, RemoteLayout layout) {
    private static final Duration MONTH = Duration.ofDays(365).dividedBy(12);
    /** The bytes assumed to be stored already, so that a provider's free tier does not distort the price. */
    private static final double ASSUMED_STORED_BYTES = 1e12;
    private static final List<Double> NO_UNREAD_BYTES = List.of(0.0, 0.0);

    public Money of(long bytes) {
        return uploadCost(bytes).plus(monthlyCost(bytes));
    }

    Money uploadCost(long bytes) {
        BillableUnits lot = lot(bytes);
        return tariff.uploadCost(lot.remote(), lot.parts());
    }

    /** Returns the marginal cost of storing an object of this size for a month. */
    private Money monthlyCost(long bytes) {
        return monthlyCost(lot(bytes), NO_UNREAD_BYTES);
    }

    private Money monthlyCost(BillableUnits lot, List<Double> unread) {
        return tariff.storageCost(new StoredUsage(lot.remote(), lot.bytes(), lot.small(), lot.smallBytes(), unread),
                ASSUMED_STORED_BYTES, MONTH);
    }

    /** Returns the cost of storing an unread object for {@code count} months. */
    Money storageCost(long bytes, int count) {
        BillableUnits lot = lot(bytes);
        if (tariff.autoTiering().unread().isEmpty()) {
            return monthlyCost(lot, NO_UNREAD_BYTES).times(count);
        }
        Money sum = Money.ZERO;
        double watched = lot.bytes() - lot.smallBytes();
        for (int month = 0; month < count; month++) {
            long days = MONTH.multipliedBy(month).toDays();
            List<Double> unread = new ArrayList<>(NO_UNREAD_BYTES);
            for (int stage = 0; stage < tariff.autoTiering().unread().size(); stage++) {
                unread.set(stage, days >= tariff.autoTiering().unread().get(stage).days() ? watched : 0);
            }
            sum = sum.plus(monthlyCost(lot, unread));
        }
        return sum;
    }

    /** Returns the monthly cost of data that is already in the target. */
    public Money existingStorageCost(long objects, long bytes) {
        return tariff.storageCost(new StoredUsage(objects, bytes, 0, 0, NO_UNREAD_BYTES), 0, MONTH);
    }

    private BillableUnits lot(long bytes) {
        return BillableUnits.of(bytes, layout, tariff.smallBelow(), 0);
    }

    public String currency() {
        return tariff.book().currency();
    }
}
