package io.spillway.cli.common;

import java.util.concurrent.Callable;

import picocli.CommandLine.Mixin;

/** A command that queries an appliance and prints the response as text or JSON. */
public abstract class ClientCommand extends ConsoleCommand implements Callable<Integer> {
    @Mixin
    protected final ApplianceOptions appliance = new ApplianceOptions();
    @Mixin
    protected final AnswerOptions answer = new AnswerOptions();
}
