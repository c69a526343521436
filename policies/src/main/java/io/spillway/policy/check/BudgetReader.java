package io.spillway.policy.check;

import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import io.spillway.policy.Budget;
import io.spillway.policy.Budget.Limit;
import io.spillway.policy.Budget.Period;
import io.spillway.policy.yaml.Fields;
import io.spillway.policy.yaml.Problems;
import io.spillway.policy.yaml.Yaml;

/** Reads how much a policy may move in a day and in a month. */
record BudgetReader(ZoneId zone, Problems problems) {
    private static final String REMEDY = "write money or a size, as in \"budget: { month: 200 USD, day: 500 GiB }\"";
    private static final Pattern MONEY = Pattern.compile("([0-9]{1,9}(?:[.][0-9]{1,2})?) ?([A-Z]{3})");

    Budget read(Fields policy) {
        return policy.optional("budget").flatMap(
                node -> Fields.of("\"budget\"", node, Set.of("day", "month"), Set.of(), problems)).map(this::budget)
                .orElse(Budget.NONE);
    }

    private Budget budget(Fields budget) {
        if (budget.isEmpty()) {
            problems.add(budget.at(), "\"budget\" is empty", REMEDY);
        }
        List<Limit> limits = new ArrayList<>();
        budget.optionalText("day", REMEDY).flatMap(text -> limit(Period.DAY, text)).ifPresent(limits::add);
        budget.optionalText("month", REMEDY).flatMap(text -> limit(Period.MONTH, text)).ifPresent(limits::add);
        return new Budget(limits, zone);
    }

    private Optional<Limit> limit(Period period, Yaml.Scalar written) {
        Matcher money = MONEY.matcher(written.text());
        Optional<Limit> limit = money.matches()
                ? Optional.of(new Limit(period, Double.parseDouble(money.group(1)), Optional.of(money.group(2)),
                        written.text()))
                : Fields.parseBytes(written.text()).map(bytes -> new Limit(period, bytes, Optional.empty(),
                        written.text()));
        if (limit.isEmpty() || limit.get().max() <= 0) {
            problems.add(written.at(), "\"" + written.text() + "\" is not a valid budget", REMEDY);
        }
        return limit;
    }
}
