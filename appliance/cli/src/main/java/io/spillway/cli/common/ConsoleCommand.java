package io.spillway.cli.common;

import java.io.PrintWriter;

import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** A command that prints to the streams of its command line. */
public abstract class ConsoleCommand {
    @Spec
    protected CommandSpec spec = CommandSpec.create();

    protected PrintWriter out() {
        return spec.commandLine().getOut();
    }

    protected PrintWriter err() {
        return spec.commandLine().getErr();
    }
}
