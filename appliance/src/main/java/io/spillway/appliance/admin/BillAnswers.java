package io.spillway.appliance.admin;

import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

import io.spillway.admin.AssessmentAnswer;
import io.spillway.admin.BillAnswer;
import io.spillway.admin.BillAnswer.Line;
import io.spillway.admin.BillAnswer.Standing;
import io.spillway.admin.BillAnswer.Week;
import io.spillway.admin.Caveat;
import io.spillway.admin.PromiseAnswer;
import io.spillway.admin.WorkState;
import io.spillway.cluster.api.verdict.CommandClaims;
import io.spillway.policy.bill.Bill;
import io.spillway.policy.bill.Bill.CostSummary;
import io.spillway.policy.bill.Bill.RuleBill;
import io.spillway.policy.bill.BillingTerms;
import io.spillway.policy.bill.BillingTerms.TargetUsage;
import io.spillway.policy.bill.MovePrice;
import io.spillway.policy.bill.Prognosis;
import io.spillway.policy.price.Money;
import io.spillway.policy.price.Tariff;
import io.spillway.tiering.cost.promise.Promise;
import io.spillway.tiering.cost.promise.Promises;
import org.jspecify.annotations.Nullable;

/** Turns a bill into what the API and the command line answer. */
public final class BillAnswers {
    private BillAnswers() {}

    /** Converts a finished estimate. */
    public static BillAnswer of(Bill bill, BillingTerms terms, long unreadRows) {
        return of(new Progress(null, WorkState.DONE, null, bill.objects()), bill, terms, null, unreadRows);
    }

    /** How far a bill is that is made in the background. */
    record Progress(@Nullable String id, WorkState state, @Nullable String problem, long looked) {}

    static BillAnswer of(Progress stage, Bill bill, BillingTerms terms, BillAnswer.@Nullable Room room) {
        return of(stage, bill, terms, room, 0);
    }

    private static BillAnswer of(Progress stage, Bill bill, BillingTerms terms, BillAnswer.@Nullable Room room,
            long unreadRows) {
        List<Tariff> tariffs = Stream.concat(terms.targets().values().stream(), terms.sourceTariff().stream()).toList();
        return new BillAnswer(stage.id(), stage.state(), stage.problem(), stage.looked(), bill.objects(), bill.bytes(),
                terms.from(),
                terms.currency(),
                tariffs.stream().map(Tariff::book).filter(book -> !book.date().isEmpty())
                        .map(book -> book.source() + ", " + book.date()).distinct().sorted().toList(),
                toBillLine(Optional.empty(), bill.total(), bill.unread().isEmpty()),
                bill.rules().stream().map(rule -> toBillLine(Optional.of(rule), rule.sum(), true)).toList(),
                bill.weeks().stream().map(week -> new Week(week.policy(), week.rule(), week.action().toString(), week
                        .target(), week.week(), week.objects(), week.bytes(), week.expected())).toList(),
                terms.existingUsage().entrySet().stream().sorted(Map.Entry.comparingByKey()).map(
                        target -> toCurrentTargetCost(target.getKey(), target.getValue(), terms)).toList(),
                room,
                Stream.of(bill.protection(), terms.warnings(), bill.warnings()).flatMap(List::stream).toList(),
                bill.unread().isEmpty() ? null : new BillAnswer.Unread(unreadRows, bill.unread()), finishTime(bill),
                bill.prognosis().upkeep().stream().map(BillAnswers::toBillLine).toList(), caveats(bill),
                bill.prognosis().offers().stream().map(BillAnswers::toOffer).toList(),
                AssessmentAnswer.of(CommandClaims.report(stage.state() == WorkState.DONE && bill.unread().isEmpty(),
                        "the estimate leaves out rows that could not be read")));
    }

    private static BillAnswer.Offer toOffer(Prognosis.Offer offer) {
        Tariff prices = offer.prices();
        return new BillAnswer.Offer(offer.target(), prices.place().toString(), round(offer.sum().once().amount()),
                round(offer.sum().firstYear().amount()),
                prices.restores().stream().findFirst().map(Tariff.Restore::hours).orElse(0),
                prices.book().source() + ", " + prices.book().date());
    }

    static @Nullable Instant finishTime(Bill bill) {
        return bill.prognosis().finish().map(at -> at.truncatedTo(ChronoUnit.SECONDS)).orElse(null);
    }

    static List<Caveat> caveats(Bill bill) {
        return bill.prognosis().caveats().stream()
                .map(caveat -> new Caveat(caveat.figure().name().toLowerCase(Locale.ROOT), caveat.text())).toList();
    }

    static PromiseAnswer of(Promises.Comparison comparison) {
        Promise promise = comparison.promise();
        List<String> notes = List.of(
                "requests, egress and cost are for all use of " + String.join(" and ", promise.targets())
                        + ". The promise leaves out later writes and reads by clients"
                        + (comparison.others().isEmpty()
                                ? ""
                                : ", and the moves of " + String.join(" and ", comparison.others())),
                "both costs count bytes uncompressed, and omit minimum charges and the storage of backups");
        return new PromiseAnswer(promise.since(), promise.since().plus(Duration.ofDays(comparison.days())),
                promise.finish().orElse(null), promise.currency(),
                toFigures(promise.totalsAfter(promise.days())), toFigures(promise.totalsAfter(comparison.days())),
                toFigures(comparison.actual()), notes);
    }

    private static PromiseAnswer.Figures toFigures(Promise.Figures figures) {
        return new PromiseAnswer.Figures(figures.moved(), figures.requests(), figures.egress(),
                figures.cost().map(BillAnswers::round).orElse(null));
    }

    private static Line toBillLine(Prognosis.UpkeepBill upkeep) {
        CostSummary sum = upkeep.sum();
        return new Line(null, "(" + upkeep.purpose().name().toLowerCase(Locale.ROOT) + ")",
                "upkeep of " + upkeep.target(), upkeep.target(), null, 0, 0,
                sum.requests(), null, 0, roundAmounts(sum.months()), round(sum.firstYear().amount()),
                sum.firstYear().complete(), null, null, null, null);
    }

    private static Line toBillLine(Optional<RuleBill> rule, CostSummary sum, boolean allRead) {
        boolean known = !sum.staying().isEmpty() && sum.staying().stream().allMatch(Money::complete);
        return new Line(ruleFieldOrNull(rule, RuleBill::policy), ruleFieldOrNull(rule, RuleBill::rule),
                ruleFieldOrNull(rule, RuleBill::describeAction),
                ruleFieldOrNull(rule, RuleBill::target),
                rule.flatMap(RuleBill::prices).map(prices -> prices.place().toString()).orElse(null), sum.objects(),
                sum.bytes(), sum.requests(), sum.time().map(time -> round(time.toSeconds() / 3600.0)).orElse(null),
                round(sum.once().amount()), roundAmounts(sum.months()), round(sum.firstYear().amount()),
                allRead && sum.firstYear().complete(), known ? roundAmounts(sum.staying()) : null,
                sum.paysAfter().isPresent() ? sum.paysAfter().getAsInt() : null, known ? sum.uselessObjects() : null,
                known ? sum.uselessBytes() : null);
    }

    private static @Nullable String ruleFieldOrNull(Optional<RuleBill> rule, Function<RuleBill, String> part) {
        return rule.map(part).orElse(null);
    }

    private static Standing toCurrentTargetCost(String name, TargetUsage stored, BillingTerms terms) {
        Optional<Tariff> prices = Optional.ofNullable(terms.targets().get(name));
        return new Standing(name, prices.map(tariff -> tariff.place().toString()).orElse(null), stored.bytes(),
                prices.map(tariff -> new MovePrice(tariff, terms.layout().forTarget(name))
                        .existingStorageCost(stored.objects(),
                                stored.bytes()))
                        .filter(Money::complete).map(month -> round(month.amount())).orElse(null));
    }

    private static List<Double> roundAmounts(List<Money> sums) {
        return sums.stream().map(sum -> round(sum.amount())).toList();
    }

    /** Rounds to a hundredth of a cent, which keeps small bills visible and hides floating-point noise. */
    private static double round(double amount) {
        return Math.round(amount * 10_000) / 10_000.0;
    }
}
