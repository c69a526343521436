package io.spillway.policy.language;

import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Locale;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import dev.cel.common.CelAbstractSyntaxTree;
import dev.cel.common.CelIssue;
import dev.cel.common.CelValidationException;
import dev.cel.common.CelValidationResult;
import dev.cel.common.types.SimpleType;
import io.spillway.policy.CapacityTrigger;
import io.spillway.policy.language.ConditionLanguage.Compiled.Fault;
import io.spillway.policy.predicate.Predicate;

/** Compiles the text of a condition. Safe for many threads; making one costs some tens of milliseconds, so keep it. */
public final class ConditionLanguage {
    private static final Pattern NO_OVERLOAD = Pattern.compile(
            "found no matching overload for '([^']*)' applied to '([^']*)'.*", Pattern.DOTALL);

    /** The type of {@code object.tags} as cel-java writes it. */
    private static final String TAGS_TYPE = "map(string, string)";

    private static final String EOF_TOKEN = "'<EOF>'";

    private final CelEnvironment environment = new CelEnvironment();

    /** Returns all fact and function names that a condition may use. */
    public static SortedSet<String> knownNames() {
        SortedSet<String> words = new TreeSet<>(Vocabulary.suggestedNames());
        words.addAll(Vocabulary.FUNCTIONS);
        return words;
    }

    /** The predicate, or everything that is wrong with the text as far as one phase (syntax, names, types) can see. */
    public Compiled compile(String text) {
        return compile(text, TargetPrices.NONE);
    }

    /** Compiles a condition with target prices, in UTC. */
    public Compiled compile(String text, TargetPrices prices) {
        return compile(text, prices, ZoneOffset.UTC);
    }

    /** Compiles a condition whose years and months are those of a zone. */
    public Compiled compile(String text, TargetPrices prices, ZoneId zone) {
        if (text.codePointCount(0, text.length()) > CelEnvironment.MAX_LENGTH) {
            return refused(0, "the condition is longer than " + CelEnvironment.MAX_LENGTH + " characters",
                    "split it into several rules");
        }
        try {
            return compile(environment.parse(text), prices, zone);
        } catch (CelValidationException e) {
            return new Compiled.Refused(e.getErrors().stream().map(issue -> fault(text, issue)).toList());
        }
    }

    private Compiled compile(CelValidationResult parsed, TargetPrices prices, ZoneId zone)
            throws CelValidationException {
        CelAbstractSyntaxTree tree = parsed.getAst();
        List<Fault> unknown = ExpressionNames.check(tree.getExpr(), tree.getSource().getPositionsMap());
        if (!unknown.isEmpty()) {
            return new Compiled.Refused(unknown);
        }
        CelAbstractSyntaxTree checked = environment.check(tree).getAst();
        if (!checked.getResultType().equals(SimpleType.BOOL)) {
            return refused(0, "a condition is true or false, this one is of type " + checked.getResultType().name(),
                    "compare it with something, as in \"object.size > 64*MiB\"");
        }
        return Translation.translate(environment, checked, prices, zone);
    }

    private static Compiled refused(int offset, String message, String remedy) {
        return new Compiled.Refused(List.of(new Fault(offset, message, remedy)));
    }

    private static Fault fault(String text, CelIssue issue) {
        int offset = offset(text, issue.getSourceLocation().getLine(), issue.getSourceLocation().getColumn());
        Matcher overload = NO_OVERLOAD.matcher(issue.getMessage());
        if (overload.matches()) {
            return new Fault(offset, "types do not fit: " + operation(overload.group(1), overload.group(2)),
                    switch (overload.group(1)) {
                        case Vocabulary.READS -> "write the period as a duration, as in object.reads(days(7)) >= 3";
                        case Vocabulary.END_OF_YEAR -> "write endOfYear(object.created) or endOfYear(object.mtime)";
                        default -> remedy(overload.group(2));
                    });
        }
        return new Fault(offset, "not a valid condition: " + shortenMessage(issue.getMessage()),
                issue.getMessage().contains(EOF_TOKEN)
                        ? "finish it; inside { } a comma ends a condition, so put it in quotes"
                        : "the policy guide shows how conditions are written");
    }

    private static String operation(String function, String types) {
        String operator = function.replace("_", "").replace("@", "");
        String operands = types.replace(TAGS_TYPE, "a map").replaceAll("[()]", "").replace("google.protobuf.", "")
                .toLowerCase(Locale.ROOT);
        return "\"" + operator + "\" cannot be applied to " + operands.replace(", ", " and ");
    }

    private static String remedy(String types) {
        if (types.contains("Duration")) {
            return "compare an age with days(30) or duration(\"12h\")";
        }
        if (types.contains("Timestamp")) {
            return "compare an instant with timestamp(\"2026-01-31T00:00:00Z\")";
        }
        if (types.contains(TAGS_TYPE)) {
            return "ask for one tag, as in tag(\"project\") == \"apollo\"";
        }
        return "use values of the same type on both sides; numbers are integers, text goes in quotes";
    }

    /** Shortens a parser message, which otherwise lists every token that was expected. */
    static String shortenMessage(String message) {
        if (message.contains("recursion limit")) {
            return "it is nested too deeply, or chains too many operations";
        }
        if (message.contains(EOF_TOKEN)) {
            return "it ends too early";
        }
        int expecting = message.indexOf(" expecting ");
        return expecting < 0 ? message : message.substring(0, expecting);
    }

    /** cel-java counts lines from 1 and columns from 0. */
    private static int offset(String text, int line, int column) {
        int[] characters = text.codePoints().toArray();
        int offset = 0;
        for (int ahead = line - 1; ahead > 0 && offset < characters.length; offset++) {
            if (characters[offset] == '\n') {
                ahead--;
            }
        }
        return Math.min(offset + Math.max(column, 0), characters.length);
    }

    /** The result of compiling a condition. */
    public sealed interface Compiled {
        record Ready(Predicate predicate) implements Compiled {}

        /** A condition that also asks how full the pool is. */
        record CapacityCondition(CapacityTrigger.Watermark pool, Predicate objects) implements Compiled {}

        record Refused(List<Fault> faults) implements Compiled {
            public Refused {
                faults = List.copyOf(faults);
            }
        }

        /**
         * What is wrong with a condition.
         *
         * @param offset where, in characters (Unicode code points) from the condition's beginning
         * @param message what is wrong, naming the thing
         * @param remedy what to write instead
         */
        record Fault(int offset, String message, String remedy) {}
    }
}
