package io.spillway.policy.price;

import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Prices that an operator has entered for one target, in the units of a price book. The amounts are canonical decimals.
 */
public record EnteredPrice(Map<String, String> settings) {
    public EnteredPrice {
        Map<String, String> checked = new TreeMap<>(Map.of("currency", "USD"));
        settings.forEach((key, value) -> checked.put(key, canonical(key, value.strip())));
        if (!checked.containsKey("storage")) {
            throw new IllegalArgumentException(
                    "the price of storage is missing; give it per GB and month, such as 0.006");
        }
        settings = Collections.unmodifiableMap(checked);
    }

    private static String canonical(String key, String value) {
        if (key.equals("currency")) {
            if (!value.matches("[A-Za-z]{3}")) {
                throw new IllegalArgumentException("\"" + value + "\" is not a currency; write its code, such as USD");
            }
            return value.toUpperCase(Locale.ROOT);
        }
        if (!value.matches("[0-9]{1,12}([.][0-9]{1,12})?([eE]-[0-9]{1,2})?")) {
            throw new IllegalArgumentException("\"" + value + "\" is not a price of " + key
                    + "; write a number with a decimal point, such as 0.006");
        }
        return new BigDecimal(value).setScale(12, RoundingMode.HALF_UP).stripTrailingZeros().toPlainString();
    }

    /** What was not entered comes from the target's list prices, and is free if it has none. */
    public Tariff toTariff(Optional<Tariff> listed, String target, String date) {
        String currency = settings.getOrDefault("currency", "");
        Tariff base = listed.map(list -> list.book().currency().equals(currency) ? list : list.withoutAmounts())
                .orElseGet(() -> Tariff.disks(0, currency));
        var book = new Tariff.Book("target", currency, "entered for target " + target, date,
                listed.map(list -> list.book().gigabyte()).orElse(1L << 30), base.book().month());
        return new Tariff(new TariffId("target", target, "entered"), book, flat("storage").orElseThrow(),
                amount("put").orElse(base.put()),
                amount("put").orElse(base.part()), amount("get").orElse(base.get()), base.retrieval(), base.restores(),
                base.minimums(),
                base.overhead(), base.autoTiering(),
                flat("download").map(steps -> new Tariff.Download(0, 0, steps)).orElse(base.download()));
    }

    private Optional<Money> amount(String key) {
        return Optional.ofNullable(settings.get(key)).map(Double::parseDouble).map(Money::of);
    }

    private Optional<List<Tariff.PriceTier>> flat(String key) {
        return amount(key).map(price -> List.of(new Tariff.PriceTier(Double.POSITIVE_INFINITY, price)));
    }
}
