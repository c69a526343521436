package io.spillway.appliance.command;

import java.util.List;
import java.util.Optional;

import io.spillway.cluster.api.verdict.Claim;
/**
 * One use of a command that ends with a verdict, as {@link VerdictContractTest} tries it.
 *
 * @param arguments with these, the command exits with 0
 * @param sent the claim of which the appliance sends an assessment; empty if the command judges files or a test itself
 * @param faults with these arguments, its scope is empty, its input is faulty, or its job does not finish
 */
record Concluding(String command, String arguments, Optional<Claim> sent, List<String> faults, boolean needsAppliance,
        Preparation preparation) {
    interface Preparation {
        void run(Scene on) throws Exception;
    }

    /** A command that takes its verdict from the appliance. */
    static Concluding assessed(String command, String arguments, Claim claim, String... faults) {
        return new Concluding(command, arguments, Optional.of(claim), List.of(faults), true, _ -> {});
    }

    /** A command that compares the appliance's answers with files, or shows the result of a test. */
    static Concluding comparing(String command, String arguments, String... faults) {
        return new Concluding(command, arguments, Optional.empty(), List.of(faults), true, _ -> {});
    }

    /** A command that works without an appliance. */
    static Concluding offline(String command, String arguments, String... faults) {
        return new Concluding(command, arguments, Optional.empty(), List.of(faults), false, _ -> {});
    }

    Concluding after(Preparation steps) {
        return new Concluding(command, arguments, sent, faults, needsAppliance, steps);
    }

    @Override
    public String toString() {
        return (command + " " + arguments).strip();
    }
}
