package io.spillway.appliance;

import java.io.IOException;
import java.io.OutputStreamWriter;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

import io.spillway.admin.AdminClient;
import io.spillway.appliance.command.SpillwayCommand;
import io.spillway.cli.common.ExitCode;
import io.spillway.cluster.api.text.PrintableWriter;

/** Runs one command and ends the process with its code, whatever threads are left. */
public final class Main {
    /**
     * The system property with the ID of a process whose exit, even by a kill, also ends this one. The demo sets it.
     */
    private static final String PARENT_PID_PROPERTY = "spillway.bound-to";

    private Main() {}

    static void main(String[] arguments) {
        Optional.ofNullable(System.getProperty(PARENT_PID_PROPERTY)).map(Long::valueOf)
                .ifPresent(Main::exitWithProcess);
        PrintWriter out = new PrintWriter(
                new PrintableWriter(new OutputStreamWriter(System.out, StandardCharsets.UTF_8)), true);
        PrintWriter err = new PrintWriter(
                new PrintableWriter(new OutputStreamWriter(System.err, StandardCharsets.UTF_8)), true);
        if (isGarbled(arguments)) {
            err.println("spillway: an argument is not valid " + System.getProperty("sun.jnu.encoding")
                    + ", the encoding of this locale; set LC_ALL to an installed locale that matches the argument");
            System.exit(ExitCode.USAGE);
        }
        if (arguments.length > 0 && !arguments[0].equals("serve")) {
            // Most commands exchange JSON. Building its mapper takes as long as parsing the arguments, so both overlap.
            Thread.ofPlatform().daemon().name("json-mapper").start(() -> AdminClient.write(List.of()));
        }
        System.exit(SpillwayCommand.run(out, err, arguments));
    }

    /** Java replaces bytes that it cannot decode with U+FFFD. A key may also really contain that character. */
    private static boolean isGarbled(String[] arguments) {
        if (!String.join("", arguments).contains("\ufffd")) {
            return false;
        }
        try {
            String _ = Files.readString(Path.of("/proc/self/cmdline"), StandardCharsets.UTF_8);
            return !"UTF-8".equals(System.getProperty("sun.jnu.encoding"));
        } catch (IOException _) {
            return true;
        }
    }

    /** Exits when the given process ends, or immediately if it has already ended. */
    private static void exitWithProcess(long process) {
        Optional<ProcessHandle> running = ProcessHandle.of(process);
        if (running.isEmpty()) {
            System.exit(0);
        }
        var _ = running.get().onExit().thenRun(() -> System.exit(0));
    }
}
