package io.spillway.policy.bill;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

import io.spillway.policy.DurationText;
import io.spillway.policy.Policy;
import io.spillway.policy.Protection;
import io.spillway.policy.Rule;
import io.spillway.policy.price.Money;
import io.spillway.policy.price.Tariff;

/** Says what a policy's {@code protect} costs, and what no estimate can know of it. */
final class ProtectionCost {
    /**
     * A round uploads a pack, a backup and a head of the timeline, and lists the backups and the timeline twice each.
     * S3 bills a listing as it does an upload.
     */
    static final int UPLOADS_AND_LISTINGS = 7;
    /** A round reads the owner marker before each upload and before pruning, and verifies the backup. */
    static final int READS = 4;
    private static final Duration MONTH = Duration.ofDays(30);
    private static final long GIB = 1L << 30;
    private static final double TIB = 1L << 40;

    private final Policy policy;
    private final Protection protect;
    private final BillingTerms terms;
    private final Optional<Tariff> tariff;

    ProtectionCost(Policy policy, BillingTerms terms) {
        this.policy = policy;
        this.protect = policy.protect();
        this.terms = terms;
        this.tariff = protect.target().map(terms.targets()::get);
    }

    /**
     * @param copies what is not in the target yet; empty without a target
     * @param there what is in the target already
     */
    List<String> notes(Optional<Bill.CostSummary> copies, BillableUnits there) {
        List<String> notes = new ArrayList<>();
        copies.ifPresent(sum -> notes.addAll(List.of(storageNote(sum, there), roundsNote())));
        if (protect.history().isPositive()) {
            notes.add(historyNote());
        }
        if (protect.lock()) {
            notes.add(
                    ("locks cannot be taken back: deleted data is billed for up to %s. Each pack takes two"
                            + " more requests"
                            + " when it is written and at intervals of %s, also in an idle bucket; %s")
                            .formatted(
                                    DurationText.format(protect.history().plus(lockExtension()).plusDays(1)),
                                    DurationText.format(lockExtension()),
                                    tariff.isPresent()
                                            ? "the totals include these renewals"
                                            : "in an infrequent-access class, the interval is 30 days"));
        }
        return notes;
    }

    private Duration lockExtension() {
        return protect.lockExtension(tariff.filter(prices -> prices.minimums().days() > 0).isPresent());
    }

    /**
     * Prices the lock renewals of the given number of packs over a period. Each takes a HEAD and a PUT in the packs'
     * class.
     */
    Money lockRenewalCost(double packs, Duration time) {
        double count = packs * time.toSeconds() / lockExtension().toSeconds();
        return tariff.filter(_ -> protect.lock()).map(prices -> prices.uploadCost(count,
                0).plus(prices.getRequestCost(count)))
                .orElse(Money.ZERO);
    }

    private String storageNote(Bill.CostSummary copies, BillableUnits there) {
        String target = protect.target().orElseThrow();
        String what = "protection copies %,d object%s (%s) to target %s".formatted(copies.objects(),
                copies.objects() == 1 ? "" : "s", formatSize(copies.bytes()), target);
        if (tariff.isEmpty()) {
            return what + ", for which no prices are known; enter them with: spillway target prices set";
        }
        Money standing = price().existingStorageCost(Math.round(there.remote()), Math.round(there.bytes()));
        return what + ": %s once, and %s for %s in the first month%s. A rule that tiers them there adds nothing%s"
                .formatted(formatMoney(copies.once()), formatMoney(copies.months().getFirst().plus(standing)),
                        protect.lock() ? "storage and locks" : "storage",
                        there.bytes() > 0
                                ? ", with the " + formatSize(Math.round(there.bytes())) + " there already"
                                : "",
                        policy.rules().stream().anyMatch(Rule::forbidsCopies)
                                ? ". Held objects are not copied"
                                : "");
    }

    private String roundsNote() {
        long rounds = MONTH.dividedBy(protect.every());
        return ("with rounds %s apart, each bucket that changes constantly takes %,d requests a month%s; an idle one"
                + " takes none."
                + " How often yours change is not known, so totals leave this out").formatted(
                        DurationText.format(protect.every()), rounds * (UPLOADS_AND_LISTINGS + READS),
                        tariff.map(prices -> ", or "
                                + formatUnitPrice(prices.uploadCost((double) rounds * UPLOADS_AND_LISTINGS, 0)
                                        .plus(prices.getRequestCost((double) rounds * READS)), prices))
                                .orElse(""));
    }

    private String historyNote() {
        String kept = DurationText.format(protect.history());
        String local = DurationText.format(protect.target().isEmpty()
                ? protect.history()
                : Collections.min(List.of(protect.history(), protect.keepLocal())));
        String there = tariff.map(prices -> {
            double days = Math.max(protect.history().toMinutes() / (24 * 60.0), prices.minimums().days());
            // Priced as one of many, past the gigabytes that some providers give away.
            return ", and costs " + formatUnitPrice(price().of((long) TIB).minus(price().uploadCost((long) TIB))
                    .times(GIB / TIB * days / 30), prices) + " in the target"
                    + (prices.minimums().days() > protect.history().toDays()
                            ? ", which bills at least " + prices.minimums().days() + " days"
                            : "");
        }).orElse("");
        return ("with a history of %s, each GiB that clients overwrite or delete stays on the disks for %s%s."
                + " How much that will be is not known, so totals leave it out").formatted(kept, local, there);
    }

    private MovePrice price() {
        return new MovePrice(tariff.orElseThrow(), terms.layout().forTarget(protect.target().orElseThrow()));
    }

    private String formatMoney(Money sum) {
        return sum.format(tariff.orElseThrow().book().currency());
    }

    /** A unit price needs more digits than a sum. */
    private static String formatUnitPrice(Money price, Tariff prices) {
        return price.complete()
                ? String.format(Locale.ROOT, price.amount() > 0 && price.amount() < 0.1 ? "%.4f %s" : "%,.2f %s",
                        price.amount(), prices.book().currency())
                : price.format(prices.book().currency());
    }

    static String formatSize(long bytes) {
        int power = Math.max(0, (Long.SIZE - 1 - Long.numberOfLeadingZeros(bytes)) / 10);
        return power == 0
                ? bytes + " B"
                : String.format(Locale.ROOT, "%.1f %ciB", bytes / Math.pow(1024, power), "KMGTPE".charAt(power - 1));
    }
}
