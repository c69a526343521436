package io.spillway.demo;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

import io.spillway.appliance.command.SpillwayCommand;

/** Runs commands against one of the demo's appliances. */
record Terminal(Narration narration, CommandText commands, DemoFolder folder, Path data) {
    /** The exit code of a command that has listed what it could not do. */
    private static final int PARTLY = 4;

    Terminal(Narration narration, CommandText commands, DemoFolder folder) {
        this(narration, commands, folder, folder.appliance());
    }

    /** Prints the command and its output. */
    void show(Object... words) throws DemoException {
        narration.command(commands.spillway(withData(words).toArray()));
        execute(new StringWriter() {
            // A command flushes its plan before it starts to copy.
            @Override
            public void flush() {
                narration.line(toString());
                getBuffer().setLength(0);
            }
        }, words);
    }

    String run(Object... words) throws DemoException {
        StringWriter out = new StringWriter();
        execute(out, words);
        return out.toString();
    }

    private void execute(StringWriter out, Object... words) throws DemoException {
        int code = SpillwayCommand.run(new PrintWriter(out), narration.err(),
                withData(words).stream().map(Object::toString).toArray(String[]::new));
        out.flush();
        if (code != 0 && code != PARTLY) {
            throw new DemoException("the command " + words[0] + " ended with exit code " + code);
        }
    }

    private List<Object> withData(Object... words) {
        return Stream.concat(Stream.of(words), Stream.of("--data", data)).toList();
    }
}
