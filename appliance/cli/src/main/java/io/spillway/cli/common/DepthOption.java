package io.spillway.cli.common;

import java.util.Optional;

import io.spillway.cluster.api.verdict.Depth;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The option that says how much data a verification reads. */
public final class DepthOption {
    @Option(names = "--depth", paramLabel = "DEPTH",
            description = "How much data to read: sample (the next part in turn) or full. The default is sample, except"
                    + " that site verify has listing, which reads none.")
    private Optional<String> text = Optional.empty();

    @Spec(Spec.Target.MIXEE)
    private CommandSpec spec = CommandSpec.create();

    public boolean isGiven() {
        return text.isPresent();
    }

    /** Returns the given depth, or else the least that the command allows. */
    public Depth atLeast(Depth least) {
        try {
            return Depth.parse(text, least);
        } catch (IllegalArgumentException e) {
            throw new ParameterException(spec.commandLine(), "--depth: " + e.getMessage());
        }
    }
}
