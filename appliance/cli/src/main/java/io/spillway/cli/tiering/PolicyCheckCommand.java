package io.spillway.cli.tiering;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.spillway.admin.AdminClient;
import io.spillway.admin.CheckAnswer;
import io.spillway.admin.call.PolicyCalls;
import io.spillway.cli.common.ClientCommand;
import io.spillway.cli.tiering.PolicyCommand.PolicyFile;
import io.spillway.cluster.api.verdict.CommandClaims;
import io.spillway.policy.Policy;
import io.spillway.policy.Rule;
import io.spillway.policy.check.CheckResult;
import io.spillway.policy.check.PolicyChecker;
import io.spillway.policy.yaml.Problem;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(name = "check", description = {
        "Validates a policy's syntax, names, types and targets. Reports each problem with line, column and remedy.",
        "Nothing is registered and nothing moves."},
        footer = {"%nExamples:", "  spillway policy check archive.yaml",
                "  spillway policy check archive.yaml --targets cold,archive   (offline)"})
public final class PolicyCheckCommand extends ClientCommand {
    @Parameters(paramLabel = "FILE", description = "The policy.")
    private Path file = Path.of("");

    @Option(names = "--targets", paramLabel = "NAME,...",
            description = "The target names to check against, instead of asking an appliance.")
    private Optional<String> targets = Optional.empty();

    @Override
    public Integer call() throws Exception {
        PolicyFile policy = PolicyFile.read(file);
        String answered = targets.isPresent()
                ? checkOffline(policy, parseNames(targets.get()))
                : checkOnAppliance(policy);
        CheckAnswer found = AdminClient.read(answered, CheckAnswer.class);
        answer.print(answered, () -> formatResult(policy, found));
        return answer.concludeQuietly(CommandClaims.test(found.accepted(), "the policy is not valid"));
    }

    private static Set<String> parseNames(String commaSeparated) {
        return Stream.of(commaSeparated.split(",")).map(String::strip).filter(name -> !name.isEmpty())
                .collect(Collectors.toSet());
    }

    private String checkOnAppliance(PolicyFile policy) throws Exception {
        try (AdminClient client = appliance.connect()) {
            return client.json(PolicyCalls.check(policy.format()));
        }
    }

    private static String checkOffline(PolicyFile policy, Set<String> targets) {
        return AdminClient.write(switch (new PolicyChecker().check(policy.format(), targets)) {
            case CheckResult.Accepted(Policy accepted) -> new CheckAnswer(true, accepted.name(),
                    accepted.rules().stream().map(Rule::name).toList(), List.of());
            case CheckResult.Rejected(List<Problem> problems) -> new CheckAnswer(false, null, List.of(),
                    problems.stream().map(problem -> new CheckAnswer.Finding(problem.line(), problem.column(),
                            problem.message(), problem.remedy())).toList());
        });
    }

    private static String formatResult(PolicyFile policy, CheckAnswer found) {
        if (found.accepted()) {
            return "%s: policy %s is valid; %s%n".formatted(policy.path(), found.policy(),
                    found.rules().isEmpty()
                            ? "it protects, and has no rules"
                            : "its rules: " + String.join(", ", found.rules()))
                    + found.problems().stream().map(warning -> "warning: " + warning.message() + "\n")
                            .collect(Collectors.joining());
        }
        return found.problems().stream().map(problem -> problem.line() == 0
                ? policy.path() + ": " + problem.message() + "\n"
                : new Problem(problem.line(), problem.column(), problem.message(), problem.remedy())
                        .render(policy.path().toString(), policy.format()))
                .collect(Collectors.joining());
    }
}
