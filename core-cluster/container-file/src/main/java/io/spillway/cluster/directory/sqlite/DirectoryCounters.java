package io.spillway.cluster.directory.sqlite;

import java.util.concurrent.atomic.LongAdder;

/** Counts the metadata work of this process. Unlike times, these figures do not depend on the machine. */
public final class DirectoryCounters {
    private static final LongAdder COMMANDS = new LongAdder();
    private static final LongAdder STATEMENTS = new LongAdder();

    private DirectoryCounters() {}

    /** Returns the number of log commands applied, including replayed ones. */
    public static long commands() {
        return COMMANDS.sum();
    }

    /** Returns the number of SQL statements run by readers and writers, without those inside triggers. */
    public static long statements() {
        return STATEMENTS.sum();
    }

    public static void countCommands(int commands) {
        COMMANDS.add(commands);
    }

    static void countStatement() {
        STATEMENTS.increment();
    }
}
