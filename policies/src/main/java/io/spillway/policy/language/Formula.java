package io.spillway.policy.language;

import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

import dev.cel.common.CelOptions;
import dev.cel.common.CelValidationException;
import dev.cel.common.types.CelType;
import dev.cel.common.types.ListType;
import dev.cel.common.types.MapType;
import dev.cel.common.types.SimpleType;
import dev.cel.compiler.CelCompilerBuilder;
import dev.cel.compiler.CelCompilerFactory;
import dev.cel.runtime.CelEvaluationException;
import dev.cel.runtime.CelRuntime;
import dev.cel.runtime.CelRuntimeFactory;

/** An integer CEL expression over named values. Creating one loads cel-java. */
public final class Formula {
    private static final int MAX_LENGTH = 1024;
    private static final CelOptions OPTIONS = CelOptions.current().maxExpressionCodePointSize(MAX_LENGTH)
            .enableHeterogeneousNumericComparisons(true).build();

    private final CelRuntime.Program program;

    private Formula(CelRuntime.Program program) {
        this.program = program;
    }

    /**
     * Compiles a text.
     *
     * @param examples of each value that it may name: a {@code Long}, a {@code String}, a list or a map of strings
     * @throws IllegalArgumentException if the text is no such formula; the message says why
     */
    public static Formula compile(String text, Map<String, Object> examples) {
        CelCompilerBuilder compiler = CelCompilerFactory.standardCelCompilerBuilder().setOptions(OPTIONS)
                .setResultType(SimpleType.INT);
        examples.forEach((name, example) -> compiler.addVar(name, type(example)));
        try {
            return new Formula(CelRuntimeFactory.plannerRuntimeBuilder().setOptions(OPTIONS).build()
                    .createProgram(compiler.build().compile(text).getAst()));
        } catch (CelValidationException | CelEvaluationException e) {
            throw new IllegalArgumentException("\"" + text + "\" is not an integer formula ("
                    + reason(e) + "); it may name " + examples.keySet().stream().sorted()
                            .collect(Collectors.joining(", ")),
                    e);
        }
    }

    private static String reason(Exception e) {
        return e instanceof CelValidationException refused
                ? ConditionLanguage.shortenMessage(refused.getErrors().getFirst().getMessage())
                : String.valueOf(e.getMessage());
    }

    private static CelType type(Object example) {
        return switch (example) {
            case Long _ -> SimpleType.INT;
            case String _ -> SimpleType.STRING;
            case List<?> _ -> ListType.create(SimpleType.STRING);
            case Map<?, ?> _ -> MapType.create(SimpleType.STRING, SimpleType.STRING);
            default -> throw new IllegalArgumentException("no formula knows values such as " + example);
        };
    }

    /** @throws ArithmeticException if it has no result for these values, such as a division by zero */
    public long evaluate(Map<String, Object> values) {
        try {
            return (Long) program.eval(values);
        } catch (CelEvaluationException e) {
            throw new ArithmeticException(String.valueOf(e.getMessage()));
        }
    }
}
