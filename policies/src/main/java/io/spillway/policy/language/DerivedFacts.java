package io.spillway.policy.language;

import java.time.Duration;
import java.time.ZoneId;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

import dev.cel.common.Operator;
import dev.cel.common.ast.CelExpr;
import dev.cel.common.ast.CelExpr.ExprKind.Kind;
import io.spillway.policy.fact.Facts;
import io.spillway.policy.fact.Facts.ElapsedFact;
import io.spillway.policy.fact.ObjectDate;
import io.spillway.policy.fact.ObjectDate.Origin;
import io.spillway.policy.fact.ObjectDate.Step;
import io.spillway.policy.predicate.Predicate;
import io.spillway.policy.predicate.Relation;

/**
 * Translates comparisons of folders, read counts and calendar dates. cel-java checks their types, but cannot run them.
 */
record DerivedFacts(Translation translation, ZoneId zone) {
    private static final Set<String> FUNCTIONS = Set.of(Vocabulary.READS, Vocabulary.YEARS, Vocabulary.MONTHS,
            Vocabulary.END_OF_YEAR);
    /** This limit exceeds any real rule, and prevents overflow. */
    private static final int MAX_YEARS = 1000;

    static boolean isFunction(CelExpr expression) {
        return FUNCTIONS.contains(function(expression));
    }

    static boolean occurIn(CelExpr expression) {
        return namesIn(expression).findAny().isPresent();
    }

    private static Stream<String> namesIn(CelExpr expression) {
        String name = name(expression);
        if (name.equals(Vocabulary.NOW) || name.startsWith(Vocabulary.FOLDER)) {
            return Stream.of(name);
        }
        return isFunction(expression)
                ? Stream.of(function(expression))
                : ExpressionPositions.children(expression).flatMap(DerivedFacts::namesIn);
    }

    /** Reports a derived fact that is used outside a {@link #comparison}. */
    Predicate refuse(CelExpr expression) {
        String name = namesIn(expression).findFirst().orElseThrow();
        if (name.equals(Vocabulary.READS)) {
            translation.report(expression,
                    "object.reads takes a constant period of days or hours, and can only be compared with a"
                            + " whole number",
                    "write \"object.reads(days(7)) >= 3\"");
        } else if (name.startsWith(Vocabulary.FOLDER)) {
            translation.report(expression, name + " can only be compared with a constant",
                    "write \"" + name + (Vocabulary.FOLDER_SIZES.containsKey(name) ? " > 10*GiB" : " > days(90)")
                            + "\"");
        } else {
            translation.report(expression,
                    "\"" + name
                            + "\" can only be used to compare an age with a period, or now with a date of the object",
                    "write \"object.age > years(7)\" or \"now >= endOfYear(object.created) + years(10)\"");
        }
        return Predicate.never();
    }

    /**
     * Translates a comparison, or returns empty unless the left side is a fact and the right side is comparable with
     * it.
     */
    Optional<Predicate> comparison(CelExpr left, Relation relation, CelExpr right) {
        String name = name(left);
        if (name.equals(Vocabulary.NOW)) {
            return date(right).map(date -> new Predicate.NowIs(relation, date));
        }
        if (function(left).equals(Vocabulary.READS)) {
            return constant(argument(left), Duration.class)
                    .flatMap(period -> constant(right, Long.class).map(count -> reads(left, period, relation, count)));
        }
        Integer depth = Vocabulary.FOLDER_SIZES.get(name);
        if (depth != null) {
            return constant(right, Long.class).map(bytes -> new Predicate.FolderSizeIs(depth, relation, bytes));
        }
        return Optional.ofNullable(Vocabulary.FOLDER_TIMES.get(name))
                .or(() -> Vocabulary.elapsed(name).map(Origin.OfObject::new))
                .flatMap(origin -> period(right)
                        .map(steps -> new Predicate.NowIs(relation, new ObjectDate(origin, steps, zone))));
    }

    private Predicate reads(CelExpr call, Duration period, Relation relation, long count) {
        if (!period.isPositive()) {
            translation.report(call, "the period of object.reads is not above zero", "write \"object.reads(days(7))\"");
        }
        long next = Math.min(count, Facts.MAX_READS) + 1;
        return switch (relation) {
            case GREATER_OR_EQUAL -> atLeast(call, count, period);
            case GREATER -> atLeast(call, next, period);
            case LESS -> Predicate.not(atLeast(call, count, period));
            case LESS_OR_EQUAL -> Predicate.not(atLeast(call, next, period));
            case EQUAL, NOT_EQUAL -> {
                Predicate equal = Predicate
                        .and(List.of(atLeast(call, next - 1, period), Predicate.not(atLeast(call, next, period))));
                yield relation == Relation.EQUAL ? equal : Predicate.not(equal);
            }
        };
    }

    private Predicate atLeast(CelExpr call, long count, Duration period) {
        if (count > Facts.MAX_READS) {
            translation.report(call, "only the latest " + Facts.MAX_READS + " reads of an object are kept",
                    "compare with at most \">= " + Facts.MAX_READS + "\", and shorten the period instead");
            return Predicate.never();
        }
        return count <= 0 ? Predicate.always() : new Predicate.ReadsAtLeast((int) count, period);
    }

    private Optional<ObjectDate> date(CelExpr expression) {
        if (function(expression).equals(Vocabulary.END_OF_YEAR)) {
            return date(argument(expression)).map(date -> date.then(List.of(new Step.EndOfYear())));
        }
        if (Translation.isCall(expression, Operator.ADD)) {
            return date(argument(expression))
                    .flatMap(date -> period(expression.call().args().getLast()).map(date::then));
        }
        return Optional
                .ofNullable(Map.of(Vocabulary.CREATED, ElapsedFact.AGE, Facts.MTIME, ElapsedFact.FILE_AGE)
                        .get(name(expression)))
                .map(fact -> new ObjectDate(new Origin.OfObject(fact), List.of(), zone));
    }

    /** A sum of years, months and fixed durations. */
    private Optional<List<Step>> period(CelExpr expression) {
        String function = function(expression);
        if (function.equals(Vocabulary.YEARS) || function.equals(Vocabulary.MONTHS)) {
            int months = function.equals(Vocabulary.YEARS) ? 12 : 1;
            return constant(argument(expression), Long.class).map(count -> {
                int most = MAX_YEARS * 12 / months;
                if (count < 0 || count > most) {
                    translation.report(expression, function + "(" + count + ") is out of range",
                            "write a number from 0 to " + most);
                }
                return List.of(new Step.Months(count * months));
            });
        }
        if (Translation.isCall(expression, Operator.ADD)) {
            return period(argument(expression)).flatMap(first -> period(expression.call().args().getLast())
                    .map(second -> Stream.concat(first.stream(), second.stream()).toList()));
        }
        return constant(expression, Duration.class).map(duration -> List.of(new Step.Exact(duration)));
    }

    private <T> Optional<T> constant(CelExpr expression, Class<T> type) {
        return Optional.of(expression).filter(Translation::isConstant).flatMap(translation::fold)
                .filter(type::isInstance).map(type::cast);
    }

    private static String name(CelExpr expression) {
        return ExpressionNames.dottedName(expression).orElse("");
    }

    private static String function(CelExpr expression) {
        return expression.getKind() == Kind.CALL ? expression.call().function() : "";
    }

    private static CelExpr argument(CelExpr call) {
        return call.call().args().getFirst();
    }
}
