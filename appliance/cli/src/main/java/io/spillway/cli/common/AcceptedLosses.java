package io.spillway.cli.common;

import java.util.ArrayList;
import java.util.List;

import io.spillway.cluster.api.verdict.Claim;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The option by which an operator accepts a loss. {@code --yes} only answers questions, and accepts none. */
public final class AcceptedLosses {
    @Option(names = "--accept", paramLabel = "LOSS", split = ",",
            description = "Accept a loss, by the name that the command prints for it. Repeatable.")
    private List<String> names = new ArrayList<>();

    @Spec(Spec.Target.MIXEE)
    private CommandSpec spec = CommandSpec.create();

    /**
     * Returns the accepted names.
     *
     * @throws ParameterException if the claim has no loss of such a name
     */
    public List<String> of(Claim claim) {
        List<String> known = claim.acceptableLosses();
        for (String name : names) {
            if (!known.contains(name)) {
                throw new ParameterException(spec.commandLine(), "there is no loss \"" + name + "\" to accept here"
                        + (known.isEmpty() ? "" : "; the names are " + String.join(", ", known)));
            }
        }
        return List.copyOf(names);
    }
}
