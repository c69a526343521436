package io.spillway.cluster.conscience;

import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

import io.spillway.policy.language.Formula;

/** Computes scores from 0 to 100 for nodes and volumes. Custom formulas are evaluated by cel-java. */
public final class Scoring {
    public static final Scoring DEFAULT = new Scoring(Map.of());

    private static final String VOLUME_VARIABLES = "free faults cpu slots location tags";
    private static final String NODE_VARIABLES = "cpu behind location tags";

    private final Map<Score, String> formulaTexts = new EnumMap<>(Score.class);
    private final Map<Score, Formula> formulas = new EnumMap<>(Score.class);

    /** The kinds of score, each with its default formula and variables. */
    public enum Score {
        VOLUME_WRITE("free > 20 * faults ? free - 20 * faults : 1", Scoring.VOLUME_VARIABLES),
        VOLUME_READ("faults < 5 ? 100 - 20 * faults : 1", Scoring.VOLUME_VARIABLES),
        NODE_WRITE("100",
                Scoring.NODE_VARIABLES),
        NODE_READ("100", Scoring.NODE_VARIABLES);

        private final String defaultFormula;
        @SuppressWarnings("ImmutableEnumChecker") // the list is unmodifiable
        private final List<String> names;

        Score(String defaultFormula, String names) {
            this.defaultFormula = defaultFormula;
            this.names = List.of(names.split(" ", -1));
        }

        public String defaultFormula() {
            return defaultFormula;
        }
    }

    /**
     * Holds the variables that a scoring formula may use.
     *
     * @param free percent of a volume's space
     * @param faults that were met on a volume in the last ten minutes
     * @param behind entries of the directory's log that a node lacks
     */
    public record Statistics(long free, long faults, long behind, NodeFacts node, Set<String> slots) {
        private static final Statistics EXAMPLE = new Statistics(0, 0, 0, NodeFacts.UNKNOWN, Set.of());

        Map<String, Object> values() {
            return Map.of("free", free, "faults", faults, "cpu", (long) node.cpu(), "behind", behind, "slots",
                    List.copyOf(slots), "location", node.location(), "tags", node.tags());
        }
    }

    /**
     * Compiles formulas.
     *
     * @throws IllegalArgumentException if one is wrong; the message says why
     */
    public Scoring(Map<Score, String> formulaTexts) {
        formulaTexts.forEach((score, text) -> {
            if (!text.equals(score.defaultFormula)) {
                Map<String, Object> examples = new HashMap<>(Statistics.EXAMPLE.values());
                examples.keySet().retainAll(score.names);
                formulas.put(score, Formula.compile(text, examples));
                this.formulaTexts.put(score, text);
            }
        });
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof Scoring that && formulaTexts.equals(that.formulaTexts);
    }

    @Override
    public int hashCode() {
        return formulaTexts.hashCode();
    }

    /** Returns whether all formulas are the defaults, which do not need the CPU load. */
    boolean isDefault() {
        return formulas.isEmpty();
    }

    /** A formula that has no result, such as a division by zero, counts as 0. */
    int evaluate(Score score, Statistics statistics) {
        Formula formula = formulas.get(score);
        if (formula != null) {
            try {
                return Math.clamp(formula.evaluate(statistics.values()), 0, Conscience.MAX_SCORE);
            } catch (ArithmeticException _) {
                return 0;
            }
        }
        return switch (score) {
            case VOLUME_WRITE -> Math.clamp(statistics.free - 20 * statistics.faults, 1, Conscience.MAX_SCORE);
            case VOLUME_READ -> Math.clamp(Conscience.MAX_SCORE - 20 * statistics.faults, 1, Conscience.MAX_SCORE);
            case NODE_READ, NODE_WRITE -> Conscience.MAX_SCORE;
        };
    }
}
