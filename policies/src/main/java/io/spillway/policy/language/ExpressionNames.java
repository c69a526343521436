package io.spillway.policy.language;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

import dev.cel.common.ast.CelExpr;
import dev.cel.common.ast.CelExpr.ExprKind.Kind;
import io.spillway.policy.fact.Folder;
import io.spillway.policy.language.ConditionLanguage.Compiled.Fault;

/**
 * Finds the names of an expression that policies do not know, before types are checked: cel-java would call
 * {@code object.sise} an undeclared {@code object}, which helps nobody.
 */
final class ExpressionNames {
    private static final String FOLDER_REMEDY = "write folder(DEPTH).idle, .age or .size with a depth from 1 to "
            + Folder.MAX_DEPTH
            + ", as in folder(1).idle > days(90)";

    private final ExpressionPositions positions;
    private final List<Fault> faults = new ArrayList<>();

    private ExpressionNames(ExpressionPositions positions) {
        this.positions = positions;
    }

    static List<Fault> check(CelExpr root, Map<Long, Integer> offsets) {
        ExpressionNames names = new ExpressionNames(new ExpressionPositions(offsets));
        names.visit(root);
        return names.faults;
    }

    /** The dotted name that the expression is, when it is nothing but one. */
    static Optional<String> dottedName(CelExpr expression) {
        if (expression.getKind() == Kind.IDENT) {
            return Optional.of(expression.ident().name());
        }
        if (expression.getKind() == Kind.SELECT && !expression.select().testOnly()) {
            return dottedName(expression.select().operand()).map(left -> left + "." + expression.select().field());
        }
        return Optional.empty();
    }

    private void visit(CelExpr expression) {
        Optional<String> name = dottedName(expression);
        if (name.isPresent()) {
            checkName(name.get(), expression);
            return;
        }
        if (expression.getKind() == Kind.CALL && !checkFunction(expression)) {
            return;
        }
        if (expression.getKind() == Kind.STRUCT || expression.getKind() == Kind.COMPREHENSION) {
            report(expression, "this construct of CEL is not part of policies",
                    "combine comparisons by &&, || and !, and use \"in\" with a list");
            return;
        }
        ExpressionPositions.children(expression).forEach(this::visit);
    }

    private void checkName(String name, CelExpr at) {
        if (isKnownName(Vocabulary.FACTS.keySet(), name) || Vocabulary.CONSTANTS.containsKey(name)) {
            return;
        }
        if (isKnownName(Vocabulary.RESERVED_FACTS, name)) {
            report(at, "fact \"" + name + "\" is not in this version of Spillway",
                    "leave this part out; the policy guide lists the facts of this version");
            return;
        }
        report(at, "unknown fact \"" + name + "\"",
                suggestByMeaning(name).orElseGet(() -> Suggestion.remedyFor(name, Vocabulary.suggestedNames())));
    }

    /** How to write what an unknown name is about, where the nearest spelling would mislead. */
    private static Optional<String> suggestByMeaning(String name) {
        String words = name.toLowerCase(Locale.ROOT);
        if (words.matches(".*(folder|prefix|directory|parent).*")) {
            return Optional.of(FOLDER_REMEDY);
        }
        if (words.matches(".*(lastread|lastaccess|atime|accessed).*")) {
            return Optional.of("write the time since the last read, as in object.idle > days(90)");
        }
        return Optional.of("count reads within a period, as in object.reads(days(7)) >= 3")
                .filter(_ -> words.matches("(.*[.])?(read|hits|heat|access|download).*"));
    }

    /** Whether it is one of the names, or a field of one (which the type check then judges). */
    private static boolean isKnownName(Set<String> known, String name) {
        return known.stream().anyMatch(fact -> name.equals(fact) || name.startsWith(fact + "."));
    }

    /** False when the function is not known: what it is applied to means nothing then. */
    private boolean checkFunction(CelExpr call) {
        String function = call.call().function();
        if (function.equals(Vocabulary.TAG)) {
            // The macro has already rewritten every valid call as a lookup in object.tags.
            report(positions.functionOffset(call), "\"tag\" takes the key of one tag", "write tag(\"project\")");
            return false;
        }
        if (function.equals(Vocabulary.FOLDER)) {
            // The macro has already rewritten every valid call as an identifier.
            report(positions.functionOffset(call), "\"folder\" takes one depth, written as a number", FOLDER_REMEDY);
            return false;
        }
        if (!ExpressionPositions.isNamed(function) || Vocabulary.FUNCTIONS.contains(function)) {
            return true;
        }
        report(positions.functionOffset(call), "unknown function \"" + function + "\"",
                suggestByMeaning(function).orElseGet(() -> Suggestion.remedyFor(function, Vocabulary.FUNCTIONS)));
        return false;
    }

    private void report(CelExpr at, String message, String remedy) {
        report(positions.start(at), message, remedy);
    }

    private void report(int offset, String message, String remedy) {
        faults.add(new Fault(offset, message, remedy));
    }
}
