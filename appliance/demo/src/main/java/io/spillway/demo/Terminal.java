package io.spillway.demo;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.stream.Stream;

import io.spillway.admin.AdminClient;
import io.spillway.admin.AdminClient.RefusedException;
import io.spillway.appliance.command.SpillwayCommand;

/** Runs commands against one of the demo's nodes. They run in this process, which saves a JVM start for each. */
record Terminal(Narration narration, CommandText commands, DemoFolder folder, Path data) {
    /** The exit code of a command that has listed what it could not do. */
    private static final int EXIT_PARTIAL_SUCCESS = 4;

    Terminal(Narration narration, CommandText commands, DemoFolder folder) {
        this(narration, commands, folder, folder.appliance());
    }

    /** Prints the variable that lets the commands for the standalone node omit {@code --data}. */
    void printDataVariable() {
        narration.printCommand("export SPILLWAY_DATA=" + commands.formatCommand(data));
    }

    private void print(Object... words) {
        narration.printCommand(
                commands.formatSpillwayCommand(data.equals(folder.appliance()) ? words : withData(words)));
    }

    /** Prints a comment and a command that can be pasted into another shell. */
    void suggestCommand(String comment, Object... words) {
        narration.printLine("\n# " + comment + "\n" + commands.formatSpillwayCommand(withData(words)));
    }

    /** Prints the command and its output. */
    void printAndRun(Object... words) throws DemoException {
        print(words);
        execute(new StringWriter() {
            // A command flushes its plan before it starts to copy.
            @Override
            public void flush() {
                narration.printLine(toString());
                getBuffer().setLength(0);
            }
        }, withData(words));
    }

    /** Prints the command and its errors, but not its output. */
    void showQuietly(Object... words) throws DemoException {
        print(words);
        execute(new StringWriter(), withData(words));
    }

    /** Prints the command, and returns its JSON answer for the tour to summarize. */
    <T> T showAndRead(Class<T> answer, Object... words) throws DemoException, RefusedException {
        print(words);
        return AdminClient.read(run(Stream.concat(Stream.of(words), Stream.of("--json")).toArray()), answer);
    }

    String run(Object... words) throws DemoException {
        return runWithoutNode(withData(words));
    }

    String runWithoutNode(Object... words) throws DemoException {
        StringWriter out = new StringWriter();
        execute(out, words);
        return out.toString();
    }

    void writePolicy(String text) throws IOException {
        narration.printCommand("cat " + commands.formatCommand(Files.writeString(folder.policy(), text)));
        narration.printLine(text);
    }

    void appendToPolicy(String line) throws IOException {
        narration.printCommand(commands.formatCommand("echo", line) + " >> " + commands.formatCommand(folder.policy()));
        Files.writeString(folder.policy(), line + "\n", StandardOpenOption.APPEND);
    }

    private void execute(StringWriter out, Object... words) throws DemoException {
        int code = SpillwayCommand.run(new PrintWriter(out), narration.err(),
                Stream.of(words).map(Object::toString).toArray(String[]::new));
        out.flush();
        if (code != 0 && code != EXIT_PARTIAL_SUCCESS) {
            throw new DemoException("the command " + words[0] + " " + words[1] + " failed with exit code " + code);
        }
    }

    private Object[] withData(Object... words) {
        return Stream.concat(Stream.of(words), Stream.of("--data", data)).toArray();
    }
}
