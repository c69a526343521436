package io.spillway.cli.common;

/** What the exit code of a command means; scripts rely on it. */
public final class ExitCode {
    public static final int DONE = 0;
    public static final int FAILED = 1;
    /** The command line or the configuration is invalid. */
    public static final int USAGE = 2;
    /** No appliance answered. */
    public static final int UNREACHABLE = 3;

    /** The command succeeded in part, and its output lists what failed. */
    public static final int PARTLY = 4;

    private ExitCode() {}
}
