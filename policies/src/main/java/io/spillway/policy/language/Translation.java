package io.spillway.policy.language;

import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

import dev.cel.common.CelAbstractSyntaxTree;
import dev.cel.common.Operator;
import dev.cel.common.ast.CelExpr;
import dev.cel.common.ast.CelExpr.ExprKind.Kind;
import dev.cel.runtime.CelEvaluationException;
import io.spillway.policy.CapacityTrigger;
import io.spillway.policy.fact.Facts;
import io.spillway.policy.fact.Facts.ElapsedFact;
import io.spillway.policy.fact.Facts.FlagFact;
import io.spillway.policy.fact.Facts.NamedFact;
import io.spillway.policy.fact.Facts.TagFact;
import io.spillway.policy.fact.Facts.TextFact;
import io.spillway.policy.language.ConditionLanguage.Compiled;
import io.spillway.policy.language.ConditionLanguage.Compiled.Fault;
import io.spillway.policy.predicate.Predicate;
import io.spillway.policy.predicate.Predicate.TextMatch;
import io.spillway.policy.predicate.Relation;

/**
 * Turns one checked expression into a predicate. Parts without a fact are computed by cel-java here and now; a part
 * that the predicate cannot express stays an expression, unless it depends on time, which is a fault.
 */
final class Translation {
    private static final Map<String, Relation> RELATIONS = Map.of(
            Operator.LESS.getFunction(),
            Relation.LESS,
            Operator.LESS_EQUALS.getFunction(),
            Relation.LESS_OR_EQUAL,
            Operator.EQUALS.getFunction(),
            Relation.EQUAL,
            Operator.NOT_EQUALS.getFunction(),
            Relation.NOT_EQUAL,
            Operator.GREATER_EQUALS.getFunction(),
            Relation.GREATER_OR_EQUAL,
            Operator.GREATER.getFunction(),
            Relation.GREATER);
    private static final Map<String, TextMatch> MATCHES = Map.of("startsWith", TextMatch.STARTS_WITH, "endsWith",
            TextMatch.ENDS_WITH, "contains", TextMatch.CONTAINS);

    private final CelEnvironment environment;
    private final CelAbstractSyntaxTree checked;
    private final TargetPrices prices;
    private final DerivedFacts derived;
    private final ExpressionPositions positions;
    private final List<Fault> faults = new ArrayList<>();

    private Translation(CelEnvironment environment, CelAbstractSyntaxTree checked, TargetPrices prices, ZoneId zone) {
        this.prices = prices;
        this.derived = new DerivedFacts(this, zone);
        this.environment = environment;
        this.checked = checked;
        this.positions = new ExpressionPositions(checked.getSource().getPositionsMap());
    }

    static Compiled translate(CelEnvironment environment, CelAbstractSyntaxTree checked, TargetPrices prices,
            ZoneId zone) {
        Translation translation = new Translation(environment, checked, prices, zone);
        translation.checkRegularExpressions(checked.getExpr());
        translation.checkMetadataNames(checked.getExpr());
        if (translation.faults.isEmpty()) {
            Compiled compiled = translation.translateRoot(checked.getExpr());
            if (translation.faults.isEmpty()) {
                return compiled;
            }
        }
        return new Compiled.Refused(translation.faults);
    }

    /**
     * Separates a comparison of pool capacity from the predicate, because it has the same value for all objects of a
     * run.
     */
    private Compiled translateRoot(CelExpr root) {
        List<CapacityTrigger.Watermark> marks = new ArrayList<>();
        Predicate objects = Predicate.and(conjuncts(root).filter(part -> {
            Optional<CapacityTrigger.Watermark> mark = asWatermark(part);
            mark.ifPresent(marks::add);
            return mark.isEmpty();
        }).map(this::predicate).toList());
        if (marks.size() > 1) {
            report(root, "the condition compares the pool's usage twice",
                    "keep one comparison, and write the other mark as"
                            + " \"until\"");
        }
        return marks.isEmpty()
                ? new Compiled.Ready(objects)
                : new Compiled.CapacityCondition(marks.getFirst(),
                        objects);
    }

    private static Stream<CelExpr> conjuncts(CelExpr expression) {
        return expression.getKind() == Kind.CALL && expression.call().function().equals(Operator.LOGICAL_AND
                .getFunction())
                        ? expression.call().args().stream().flatMap(Translation::conjuncts)
                        : Stream.of(expression);
    }

    private Optional<CapacityTrigger.Watermark> asWatermark(CelExpr part) {
        Relation relation = part.getKind() == Kind.CALL ? RELATIONS.get(part.call().function()) : null;
        if (relation == null) {
            return Optional.empty();
        }
        CelExpr left = part.call().args().getFirst();
        CelExpr right = part.call().args().getLast();
        return asWatermark(left, relation, right).or(() -> asWatermark(right, relation.mirrored(), left));
    }

    private Optional<CapacityTrigger.Watermark> asWatermark(CelExpr fact, Relation relation, CelExpr constant) {
        return fact(fact).flatMap(Vocabulary::pool).filter(_ -> isConstant(constant)).flatMap(
                pool -> fold(constant).map(value -> new CapacityTrigger.Watermark(pool, relation,
                        ((Number) value).doubleValue())));
    }

    /**
     * Requires valid, constant patterns. An invalid one would only make its rule unknown at run time, and one taken
     * from an object would be chosen by a client.
     */
    private void checkRegularExpressions(CelExpr expression) {
        ExpressionPositions.children(expression).forEach(this::checkRegularExpressions);
        if (expression.getKind() != Kind.CALL || !expression.call().function().equals("matches")) {
            return;
        }
        CelExpr written = expression.call().args().getLast();
        if (!isConstant(written)) {
            report(written, "a regular expression cannot come from the object", "write it as a text in quotes");
            return;
        }
        fold(written).ifPresent(text -> {
            try {
                RegularExpressions.compile((String) text);
            } catch (IllegalArgumentException e) {
                report(written, String.valueOf(e.getMessage()), "the syntax is that of RE2;"
                        + " startsWith, endsWith and contains are simpler and faster");
            }
        });
    }

    private Predicate predicate(CelExpr expression) {
        if (isLocked(expression)) {
            return new Predicate.IsLocked();
        }
        if (isConstant(expression)) {
            return fold(expression).<Predicate>map(value -> new Predicate.Constant((Boolean) value)).orElse(
                    Predicate.never());
        }
        if (expression.getKind() != Kind.CALL) {
            return fact(expression).flatMap(Vocabulary::flag).<Predicate>map(Predicate.IsSet::new).orElseGet(
                    () -> translateResidual(expression));
        }
        String function = expression.call().function();
        List<CelExpr> arguments = expression.call().args();
        if (function.equals(Vocabulary.WORTHWHILE)) {
            return worthwhile(expression, arguments.getFirst(), arguments.getLast());
        }
        if (function.equals(Operator.LOGICAL_AND.getFunction())) {
            return Predicate.and(arguments.stream().map(this::predicate).toList());
        }
        if (function.equals(Operator.LOGICAL_OR.getFunction())) {
            return Predicate.or(arguments.stream().map(this::predicate).toList());
        }
        if (function.equals(Operator.LOGICAL_NOT.getFunction())) {
            return Predicate.not(predicate(arguments.getFirst()));
        }
        return leaf(expression, function).orElseGet(() -> translateResidual(expression));
    }

    private Predicate worthwhile(CelExpr call, CelExpr target, CelExpr months) {
        if (!isConstant(target) || !isConstant(months)) {
            report(call, "target and months cannot come from the object", "write worthwhile(\"cold\", 12)");
            return Predicate.never();
        }
        Optional<Object> name = fold(target);
        Optional<Object> time = fold(months);
        if (name.isEmpty() || time.isEmpty()) {
            return Predicate.never();
        }
        return switch (prices.worthwhile((String) name.get(), (Long) time.get())) {
            case TargetPrices.Payback.FromSize(long size) -> new Predicate.SizeIs(Relation.GREATER_OR_EQUAL, size);
            case TargetPrices.Payback.Never _ -> Predicate.never();
            case TargetPrices.Payback.Unknown(String why, String remedy) -> {
                report(call, why, remedy);
                yield Predicate.never();
            }
        };
    }

    private Optional<Predicate> leaf(CelExpr expression, String function) {
        List<CelExpr> arguments = expression.call().args();
        Relation relation = RELATIONS.get(function);
        if (relation != null) {
            return comparison(arguments.getFirst(), relation, arguments.getLast()).or(
                    () -> comparison(arguments.getLast(), relation.mirrored(), arguments.getFirst()));
        }
        if (function.equals(Operator.IN.getFunction())) {
            return membership(arguments.getFirst(), arguments.getLast());
        }
        TextMatch match = MATCHES.get(function);
        if (match != null && expression.call().target().isPresent() && arguments.size() == 1) {
            return textMatch(expression.call().target().get(), match, arguments.getFirst());
        }
        return Optional.empty();
    }

    private Optional<Predicate> comparison(CelExpr fact, Relation relation, CelExpr constant) {
        if (DerivedFacts.occurIn(fact) || DerivedFacts.occurIn(constant)) {
            return derived.comparison(fact, relation, constant);
        }
        return (fact(fact).isPresent() || text(fact).isPresent()) && isConstant(constant)
                ? fold(constant).map(value -> comparisonLeaf(fact, relation, value))
                        .orElse(Optional.of(Predicate.never()))
                : Optional.empty();
    }

    private Optional<Predicate> membership(CelExpr fact, CelExpr list) {
        if (isTags(list) && isConstant(fact)) {
            return fold(fact).map(key -> new Predicate.HasTag((String) key));
        }
        Optional<TextFact> text = text(fact);
        if ((text.isEmpty() && fact(fact).isEmpty()) || !isConstant(list)
                || !(fold(list).orElse(null) instanceof List<?> values)) {
            return Optional.empty();
        }
        if (text.isPresent()) {
            return Optional.of(new Predicate.TextIn(text.get(), values.stream().map(String.class::cast).toList()));
        }
        List<Optional<Predicate>> equalities = values.stream().map(
                value -> comparisonLeaf(fact, Relation.EQUAL, value)).toList();
        // An empty list of facts that may be missing is no constant: the membership is unknown then, not false.
        return equalities.isEmpty() || equalities.stream().anyMatch(Optional::isEmpty)
                ? Optional.empty()
                : Optional.of(Predicate.or(equalities.stream().map(Optional::orElseThrow).toList()));
    }

    private Optional<Predicate> textMatch(CelExpr fact, TextMatch match, CelExpr constant) {
        return text(fact).filter(_ -> isConstant(constant)).flatMap(
                text -> fold(constant).map(value -> textMatch(text, match, (String) value)));
    }

    private static Predicate textMatch(TextFact fact, TextMatch match, String value) {
        return fact == NamedFact.KEY && match == TextMatch.STARTS_WITH
                ? new Predicate.KeyStartsWith(value)
                : new Predicate.TextIs(fact, match, value);
    }

    /**
     * The leaf for a fact and a constant of the types that the predicate knows; empty for others, such as strings by
     * order.
     */
    private Optional<Predicate> comparisonLeaf(CelExpr compared, Relation relation, Object value) {
        String name = fact(compared).orElse("");
        return switch (value) {
            case Long number when name.equals(Facts.VERSION_POSITION) -> Optional.of(new Predicate.VersionPositionIs(
                    relation, number));
            case Boolean truth when relation == Relation.EQUAL || relation == Relation.NOT_EQUAL ->
                Vocabulary.flag(name)
                        .map(Predicate.IsSet::new).map(is -> truth == (relation == Relation.EQUAL)
                                ? is
                                : Predicate.not(is));
            case Long bytes when name.equals(Vocabulary.SIZE) -> Optional.of(new Predicate.SizeIs(relation, bytes));
            case Instant instant when name.equals(Vocabulary.CREATED) -> Optional.of(new Predicate.CreatedIs(relation,
                    instant));
            case Instant instant when name.equals(Facts.MTIME) -> Optional.of(new Predicate.MtimeIs(relation, instant));
            case Duration duration -> Vocabulary.elapsed(name).map(
                    fact -> new Predicate.ElapsedIs(fact, relation, duration));
            case String text -> text(compared).flatMap(fact -> textCompared(fact, relation, text));
            default -> Optional.empty();
        };
    }

    private static Optional<Predicate> textCompared(TextFact fact, Relation relation, String text) {
        Predicate equal = new Predicate.TextIs(fact, TextMatch.EQUALS, text);
        return switch (relation) {
            case EQUAL -> Optional.of(equal);
            case NOT_EQUAL -> Optional.of(Predicate.not(equal));
            case LESS, LESS_OR_EQUAL, GREATER_OR_EQUAL, GREATER -> Optional.empty();
        };
    }

    /** Wraps a part that only cel-java can evaluate, or reports why it is not allowed. */
    private Predicate translateResidual(CelExpr expression) {
        if (DerivedFacts.occurIn(expression)) {
            return derived.refuse(expression);
        }
        if (containsWorthwhile(expression)) {
            report(expression, "\"worthwhile\" can only be joined to the rest by &&, || and !",
                    "write \"worthwhile(\\\"cold\\\", 12) && object.age > days(30)\"");
            return Predicate.never();
        }
        Optional<String> pool = factsIn(expression).filter(name -> Vocabulary.pool(name).isPresent()).findFirst();
        if (pool.isPresent()) {
            report(expression, pool.get() + " can only be compared with a constant, and joined to the rest by &&",
                    "write \"pool.used > 0.85 && object.size > 1*MiB\"");
            return Predicate.never();
        }
        if (factsIn(expression).anyMatch(Facts.LOCKED::equals)) {
            report(expression, Facts.LOCKED + " can only be joined to the rest by &&, || and !",
                    "write \"" + Facts.LOCKED + "\" or \"!" + Facts.LOCKED + "\"");
            return Predicate.never();
        }
        Optional<ElapsedFact> time = factsIn(expression).flatMap(name -> Vocabulary.elapsed(name).stream()).findFirst();
        if (time.isPresent()) {
            report(expression, time.get().written() + " can only be compared with a constant duration",
                    "write \"" + time.get().written()
                            + " > days(30)\", and combine such comparisons by &&, || and !");
            return Predicate.never();
        }
        if (factsIn(expression).anyMatch(name -> name.equals(Facts.VERSION_POSITION)
                || name.equals(FlagFact.CURRENT.written()))) {
            report(expression, Facts.VERSION_POSITION + " and " + FlagFact.CURRENT.written()
                    + " can only be compared with a constant",
                    "write \"" + Facts.VERSION_POSITION + " > 5\", and combine such comparisons by &&, || and !");
            return Predicate.never();
        }
        try {
            return new Predicate.Residual(environment.expression(checked, expression));
        } catch (CelEvaluationException e) {
            report(expression, "this part cannot be run: " + e.getMessage(), "write it in a simpler way");
            return Predicate.never();
        }
    }

    private static boolean containsWorthwhile(CelExpr expression) {
        return isWorthwhile(expression) || ExpressionPositions.children(expression).anyMatch(
                Translation::containsWorthwhile);
    }

    /** The value of a part without facts; a part that fails is reported. */
    Optional<Object> fold(CelExpr constant) {
        try {
            return Optional.of(environment.expression(checked, constant).fold());
        } catch (CelEvaluationException e) {
            report(constant, "this part fails whatever the object: " + reason(e), "correct the constant");
            return Optional.empty();
        }
    }

    /**
     * Describes the failure by its error code if possible, because the JVM omits the messages of frequently thrown
     * exceptions.
     */
    private static String reason(CelEvaluationException e) {
        return switch (e.getErrorCode()) {
            case DIVIDE_BY_ZERO -> "it divides by zero";
            case NUMERIC_OVERFLOW -> "a number is too large";
            default -> {
                Throwable cause = e.getCause();
                String message = cause == null || cause.getMessage() == null ? e.getMessage() : cause.getMessage();
                yield String.valueOf(message).replaceFirst("^evaluation error[^:]*: ", "").replaceFirst(
                        "^([a-z]+[.])+[A-Za-z]+: ", "");
            }
        };
    }

    private static Optional<String> fact(CelExpr expression) {
        return ExpressionNames.dottedName(expression).filter(Vocabulary.FACTS::containsKey);
    }

    /** The string fact that an expression is nothing but; {@code object.tags.project} is one too. */
    private Optional<TextFact> text(CelExpr expression) {
        Optional<String> name = fact(expression);
        if (name.isPresent()) {
            return name.flatMap(Vocabulary::text);
        }
        if (expression.getKind() == Kind.SELECT) {
            return entry(expression.select().operand(), expression.select().field());
        }
        return isCall(expression, Operator.INDEX) && isConstant(expression.call().args().getLast())
                && fact(expression.call().args().getFirst()).isPresent()
                        ? fold(expression.call().args().getLast())
                                .flatMap(key -> entry(expression.call().args().getFirst(), (String) key))
                        : Optional.empty();
    }

    private static Optional<TextFact> entry(CelExpr map, String key) {
        if (isTags(map)) {
            return Optional.of(new TagFact(key));
        }
        return isMetadata(map) ? Optional.of(new Facts.MetadataFact(key)) : Optional.empty();
    }

    /** S3 stores these names in lower case and without their prefix, so another spelling would never match. */
    private void checkMetadataNames(CelExpr expression) {
        ExpressionPositions.children(expression).forEach(this::checkMetadataNames);
        Optional<Object> name = Optional.empty();
        if (expression.getKind() == Kind.SELECT && isMetadata(expression.select().operand())) {
            name = Optional.of(expression.select().field());
        } else if ((isCall(expression, Operator.INDEX) || isCall(expression, Operator.IN))
                && expression.call().args().stream().anyMatch(Translation::isMetadata)) {
            name = expression.call().args().stream().filter(Translation::isConstant).findFirst().flatMap(this::fold);
        }
        name.map(String::valueOf).ifPresent(written -> {
            String stored = written.toLowerCase(Locale.ROOT).replaceFirst("^x-amz-meta-", "");
            if (!stored.equals(written)) {
                report(expression, "names of metadata are in lower case and without x-amz-meta-",
                        "write " + Facts.quoted(stored));
            }
        });
    }

    static boolean isCall(CelExpr expression, Operator operator) {
        return expression.getKind() == Kind.CALL && expression.call().function().equals(operator.getFunction());
    }

    private static boolean isMetadata(CelExpr expression) {
        return fact(expression).filter(Facts.METADATA::equals).isPresent();
    }

    private static boolean isLocked(CelExpr expression) {
        return fact(expression).filter(Facts.LOCKED::equals).isPresent();
    }

    private static boolean isTags(CelExpr expression) {
        return fact(expression).filter(Vocabulary.TAGS::equals).isPresent();
    }

    static boolean isConstant(CelExpr expression) {
        return !isWorthwhile(expression) && !DerivedFacts.isFunction(expression)
                && ExpressionNames.dottedName(expression).map(Vocabulary.CONSTANTS::containsKey)
                        .orElseGet(() -> ExpressionPositions.children(expression).allMatch(Translation::isConstant));
    }

    private static boolean isWorthwhile(CelExpr expression) {
        return expression.getKind() == Kind.CALL && expression.call().function().equals(Vocabulary.WORTHWHILE);
    }

    private static Stream<String> factsIn(CelExpr expression) {
        Optional<String> here = ExpressionNames.dottedName(expression);
        return here.isPresent()
                ? here.stream()
                : ExpressionPositions.children(expression).flatMap(Translation::factsIn);
    }

    void report(CelExpr at, String message, String remedy) {
        faults.add(new Fault(positions.start(at), message, remedy));
    }
}
