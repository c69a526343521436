package io.spillway.cli.tiering;

import java.nio.file.Path;
import java.util.List;

import io.spillway.admin.AdminClient;
import io.spillway.admin.PolicyAnswer;
import io.spillway.admin.call.PolicyCalls;
import io.spillway.cli.common.ClientCommand;
import io.spillway.cli.common.ExitCode;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(name = "convert", description = {
        "Converts an S3 lifecycle configuration to a policy and prints it, without applying it.",
        "The output notes any rules that cannot be converted."},
        footer = {"%nExamples:",
                "  spillway policy convert lifecycle.xml --buckets logs > logs.yaml",
                "  spillway policy plan logs.yaml"})
public final class PolicyConvertCommand extends ClientCommand {
    @Parameters(paramLabel = "FILE",
            description = "The lifecycle configuration: XML, or JSON as the AWS CLI and mc print it.")
    private Path file = Path.of("");

    @Option(names = "--name", paramLabel = "NAME", defaultValue = "lifecycle",
            description = "The policy's name (default: ${DEFAULT-VALUE}).")
    private String name = "";

    @Option(names = "--buckets", paramLabel = "NAME", split = ",", defaultValue = "*",
            description = "The buckets that it applies to (default: all).")
    private List<String> buckets = List.of();

    @Override
    public Integer call() throws Exception {
        String xml = PolicyCommand.readText(file, "lifecycle configuration");
        try (AdminClient client = appliance.connect()) {
            String answered = client.json(PolicyCalls.convert(xml, name, buckets));
            String policy = AdminClient.read(answered, PolicyAnswer.Written.class).text();
            // The output is not wrapped, because wrapping would break YAML comments and change prefixes.
            out().print(answer.json() ? answered + "\n" : policy);
            out().flush();
            return ExitCode.DONE;
        }
    }
}
