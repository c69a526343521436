package io.spillway.share.free;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

import io.spillway.transfer.Tally.Amount;

/**
 * The outcomes of a pass.
 *
 * @param examples the first files of each outcome
 * @param targets the safe files, by the target that holds their objects
 */
public record FreeTally(Map<Outcome, Amount> amounts, List<Example> examples, Map<String, Amount> targets) {
    static final FreeTally EMPTY = new FreeTally(Map.of(), List.of(), Map.of());
    /** A job is stored whole at each checkpoint, so its examples are few and short. */
    private static final int MAX_EXAMPLES = 5;
    private static final int MAX_TEXT = 300;

    public record Example(Outcome outcome, String name, String detail) {}

    public Amount get(Outcome outcome) {
        return amounts.getOrDefault(outcome, Amount.NONE);
    }

    public long problems() {
        return Stream.of(Outcome.values()).filter(Outcome::isProblem).mapToLong(kind -> get(kind).objects()).sum();
    }

    FreeTally plus(List<CheckedFile> files) {
        var sum = new FreeTally(new TreeMap<>(amounts), new ArrayList<>(examples), new TreeMap<>(targets));
        for (CheckedFile file : files) {
            Example result = file.result();
            var amount = new Amount(1, file.status().size());
            if (sum.amounts.merge(result.outcome, amount, Amount::plus).objects() <= MAX_EXAMPLES) {
                sum.examples.add(new Example(result.outcome, shorten(result.name), shorten(result.detail)));
            }
            if (file.isSafe()) {
                sum.targets.merge(file.target(), amount, Amount::plus);
            }
        }
        return sum;
    }

    private static String shorten(String text) {
        return text.length() <= MAX_TEXT ? text : text.substring(0, MAX_TEXT) + "...";
    }
}
