package io.spillway.appliance.command;

import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;

import io.micronaut.core.annotation.Nullable;
import io.micronaut.serde.annotation.Serdeable;
import io.spillway.admin.AdminClient;
import io.spillway.admin.AdminClient.RefusedException;
import io.spillway.cli.common.AnswerOptions;
import io.spillway.cli.common.ConsoleCommand;
import io.spillway.cli.tiering.PolicyCommand;
import io.spillway.cli.tiering.PolicyCommand.PolicyFile;
import io.spillway.cluster.api.verdict.CommandClaims;
import io.spillway.policy.Policy;
import io.spillway.policy.bill.BillingTerms;
import io.spillway.policy.bill.BillingTerms.Growth;
import io.spillway.policy.bill.BreakEven;
import io.spillway.policy.check.CheckResult;
import io.spillway.policy.check.PolicyChecker;
import io.spillway.policy.language.TargetPrices;
import io.spillway.policy.price.PriceBooks;
import io.spillway.policy.trial.PolicyCases;
import io.spillway.policy.trial.PolicyCases.Coverage;
import io.spillway.policy.yaml.Problem;
import io.spillway.tiering.TierException;
import io.spillway.tiering.cost.price.BillRequest;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(name = "test", description = {
        "Runs a policy's test cases, and reports the rules and conditions that they do not cover.",
        "The cases of archive.yaml are in archive.cases.yaml. Works offline."},
        footer = {"%nExamples:",
                "  spillway policy test archive.yaml", "  spillway policy test archive.yaml --cases more.yaml"})
final class PolicyTestCommand extends ConsoleCommand implements Callable<Integer> {
    @Parameters(paramLabel = "FILE", description = "The policy.")
    private Path file = Path.of("");

    @Option(names = "--cases", paramLabel = "FILE", description = "The file of test cases, if it has another name.")
    private Optional<Path> cases = Optional.empty();

    @Option(names = "--target", paramLabel = "NAME=PLACE",
            description = "A target's location, for conditions that ask whether a move is worthwhile:"
                    + " PROVIDER:REGION:CLASS.")
    private Map<String, String> targets = Map.of();

    @Option(names = "--local-cost", paramLabel = "PRICE",
            description = "The local storage cost per TiB-month, for those conditions.")
    private Optional<String> staying = Optional.empty();

    @Mixin
    private final AnswerOptions answer = new AnswerOptions();

    @Override
    public Integer call() throws Exception {
        PolicyFile written = PolicyFile.read(file);
        Policy policy = switch (new PolicyChecker().check(written.format(), prices())) {
            case CheckResult.Accepted(Policy accepted) -> accepted;
            case CheckResult.Rejected(List<Problem> problems) ->
                throw toRefusedException(written.path(), written.format(), problems);
        };
        Path beside = cases.orElseGet(() -> file.resolveSibling(file.getFileName().toString().replaceFirst(
                "[.]ya?ml$", "") + ".cases.yaml"));
        String text = PolicyCommand.readText(beside, "file of cases");
        PolicyCases.Result result = switch (PolicyCases.read(text, policy)) {
            case PolicyCases.ParseResult.Accepted(PolicyCases read) -> read.run(policy);
            case PolicyCases.ParseResult.Rejected(List<Problem> problems) ->
                throw toRefusedException(beside, text, problems);
        };
        Answer found = new Answer(result.passed(), result.outcomes().stream().map(outcome -> new Case(outcome.name(),
                outcome.line(), outcome.failure().orElse(null))).toList(), result.coverage().undecided(), result
                        .coverage().parts());
        answer.print(AdminClient.write(found), () -> formatResults(beside, result));
        return answer.concludeQuietly(CommandClaims.test(result.passed(), "the policy does not pass its cases")
                .require(CommandClaims.PASSES, !result.outcomes().isEmpty(), beside + " has no cases"));
    }

    private TargetPrices prices() throws TierException {
        BillingTerms terms = new BillRequest(targets, staying, 0, new Growth.None(), Optional.empty(), Optional.empty(),
                0)
                .terms(Instant.now(), PriceBooks.builtIn(), Map.of(), Map.of(), BillRequest.DEFAULT_LAYOUT);
        return BreakEven.of(terms.targets(), terms.sourceTariff(), terms.layout());
    }

    private static RefusedException toRefusedException(Path file, String text, List<Problem> problems) {
        return new RefusedException(problems.stream().map(problem -> problem.render(file.toString(), text)).collect(
                Collectors.joining()).strip());
    }

    private static String formatResults(Path file, PolicyCases.Result result) {
        StringBuilder text = new StringBuilder();
        result.outcomes().forEach(outcome -> outcome.failure().ifPresent(why -> text.append("%s:%d: %s: %s%n".formatted(
                file, outcome.line(), outcome.name(), why))));
        long passed = result.outcomes().stream().filter(outcome -> outcome.failure().isEmpty()).count();
        Coverage coverage = result.coverage();
        text.append("%d of %d cases pass%n".formatted(passed, result.outcomes().size()));
        text.append("%d of %d rules decide in some case%s%n".formatted(coverage.rules() - coverage.undecided().size(),
                coverage.rules(), coverage.undecided().isEmpty()
                        ? ""
                        : "; not tried: " + String.join(", ", coverage.undecided())));
        text.append("%d of %d parts of conditions are true in some case and false in another%n".formatted(coverage
                .allParts() - coverage.parts().size(), coverage.allParts()));
        coverage.parts().forEach(part -> text.append("  ").append(part).append('\n'));
        return text.toString();
    }

    /** {@code undecided} rules decide in no case; {@code untried} parts of conditions have one value in all of them. */
    @Serdeable
    record Answer(boolean passed, List<Case> cases, List<String> undecided, List<String> untried) {}

    @Serdeable
    record Case(String name, int line, @Nullable String failure) {}
}
