package io.spillway.policy.language;

import java.time.Duration;
import java.util.Optional;
import java.util.stream.Stream;

import dev.cel.common.CelAbstractSyntaxTree;
import dev.cel.common.CelFunctionDecl;
import dev.cel.common.CelOptions;
import dev.cel.common.CelOverloadDecl;
import dev.cel.common.CelValidationResult;
import dev.cel.common.Operator;
import dev.cel.common.ast.CelConstant;
import dev.cel.common.ast.CelExpr;
import dev.cel.common.types.CelType;
import dev.cel.common.types.SimpleType;
import dev.cel.compiler.CelCompiler;
import dev.cel.compiler.CelCompilerBuilder;
import dev.cel.compiler.CelCompilerFactory;
import dev.cel.parser.CelMacro;
import dev.cel.parser.CelMacroExprFactory;
import dev.cel.parser.CelUnparser;
import dev.cel.parser.CelUnparserFactory;
import dev.cel.runtime.CelEvaluationException;
import dev.cel.runtime.CelFunctionBinding;
import dev.cel.runtime.CelRuntime;
import dev.cel.runtime.CelRuntimeFactory;
import dev.cel.runtime.CelStandardFunctions;
import dev.cel.runtime.CelStandardFunctions.StandardFunction;
import io.spillway.policy.fact.Folder;

/**
 * cel-java set up with the facts, constants and functions of policies, and with limits that a hostile text cannot pass.
 */
final class CelEnvironment {
    /** Longer conditions are generated ones, and belong into a list or several rules. */
    static final int MAX_LENGTH = 16 * 1024;
    /** Parser, checker and translation recurse once per level. */
    private static final int MAX_DEPTH = 48;
    /** Ten thousand years: far beyond any rule, far below what a duration of CEL can hold. */
    private static final long MAX_DAYS = 3_652_500;

    private static final CelOptions OPTIONS = CelOptions.current().maxExpressionCodePointSize(MAX_LENGTH)
            .maxParseRecursionDepth(MAX_DEPTH).enableHeterogeneousNumericComparisons(true).build();

    private final CelCompiler compiler;
    private final CelRuntime runtime;
    private final CelUnparser unparser = CelUnparserFactory.newUnparser();

    CelEnvironment() {
        CelCompilerBuilder builder = CelCompilerFactory.standardCelCompilerBuilder().setOptions(OPTIONS)
                .addFunctionDeclarations(
                        CelFunctionDecl.newFunctionDeclaration("days",
                                CelOverloadDecl.newGlobalOverload("days_int", SimpleType.DURATION, SimpleType.INT)),
                        // These are never run: the translation replaces them.
                        unary(Vocabulary.YEARS, SimpleType.DURATION, SimpleType.INT),
                        unary(Vocabulary.MONTHS, SimpleType.DURATION, SimpleType.INT),
                        unary(Vocabulary.END_OF_YEAR, SimpleType.TIMESTAMP, SimpleType.TIMESTAMP),
                        unary(Vocabulary.READS, SimpleType.INT, SimpleType.DURATION),
                        CelFunctionDecl.newFunctionDeclaration(Vocabulary.WORTHWHILE,
                                CelOverloadDecl.newGlobalOverload("worthwhile_string_int", SimpleType.BOOL,
                                        SimpleType.STRING, SimpleType.INT)))
                .addMacros(CelMacro.newGlobalMacro(Vocabulary.TAG, 1,
                        (factory, _, key) -> Optional.of(tag(factory, key.getFirst()))),
                        CelMacro.newGlobalMacro(Vocabulary.FOLDER, 1,
                                (factory, _, depth) -> folder(factory, depth.getFirst())),
                        CelMacro.newReceiverMacro("reads", 1,
                                (factory, target, period) -> ExpressionNames.dottedName(target)
                                        .filter("object"::equals)
                                        .map(_ -> factory.newGlobalCall(Vocabulary.READS, period.getFirst()))));
        Vocabulary.FACTS.forEach(builder::addVar);
        Vocabulary.CONSTANTS.keySet().forEach(name -> builder.addVar(name, SimpleType.INT));
        compiler = builder.build();
        CelStandardFunctions functions = CelStandardFunctions.newBuilder().excludeFunctions(StandardFunction.MATCHES)
                .build();
        runtime = CelRuntimeFactory.plannerRuntimeBuilder().setOptions(OPTIONS).setStandardFunctions(functions)
                .addFunctionBindings(
                        CelFunctionBinding.from("days_int", Long.class, CelEnvironment::days),
                        CelFunctionBinding.from("matches", String.class, String.class, RegularExpressions::find),
                        CelFunctionBinding.from("matches_string", String.class, String.class, RegularExpressions::find))
                .build();
    }

    private static CelFunctionDecl unary(String name, CelType result, CelType argument) {
        return CelFunctionDecl.newFunctionDeclaration(name, CelOverloadDecl.newGlobalOverload(name, result, argument));
    }

    /** {@code folder(2)} becomes one name, so that {@code folder(2).idle} is a fact like any other. */
    private static Optional<CelExpr> folder(CelMacroExprFactory factory, CelExpr depth) {
        return Optional.of(depth).filter(written -> written.getKind() == CelExpr.ExprKind.Kind.CONSTANT)
                .map(CelExpr::constant)
                .filter(constant -> constant.getKind() == CelConstant.Kind.INT64_VALUE).map(CelConstant::int64Value)
                .filter(level -> level >= 1 && level <= Folder.MAX_DEPTH)
                .map(level -> factory.newIdentifier(Vocabulary.FOLDER + "(" + level + ")"));
    }

    /** {@code tag(k)} is {@code object.tags[k]}. */
    private static CelExpr tag(CelMacroExprFactory factory, CelExpr key) {
        CelExpr tags = factory.newSelect(factory.newIdentifier("object"), "tags", false);
        return factory.newGlobalCall(Operator.INDEX.getFunction(), tags, key);
    }

    private static Duration days(long count) {
        if (Math.abs(count) > MAX_DAYS) {
            throw new IllegalArgumentException("days(" + count + ") is more than " + MAX_DAYS + " days");
        }
        return Duration.ofDays(count);
    }

    CelValidationResult parse(String text) {
        return compiler.parse(text);
    }

    CelValidationResult check(CelAbstractSyntaxTree parsed) {
        return compiler.check(parsed);
    }

    /** A part of a checked expression, as one that runs by itself. */
    CelExpression expression(CelAbstractSyntaxTree checked, CelExpr part) throws CelEvaluationException {
        CelAbstractSyntaxTree tree = CelAbstractSyntaxTree.newCheckedAst(part, checked.getSource(), checked
                .getReferenceMap(), checked.getTypeMap());
        return new CelExpression(unparser.unparse(tree), runtime.createProgram(tree), stringsIn(part).toList());
    }

    private static Stream<String> stringsIn(CelExpr part) {
        return part.getKind() == CelExpr.ExprKind.Kind.CONSTANT
                && part.constant().getKind() == CelConstant.Kind.STRING_VALUE
                        ? Stream.of(part.constant().stringValue())
                        : ExpressionPositions.children(part).flatMap(CelEnvironment::stringsIn);
    }
}
