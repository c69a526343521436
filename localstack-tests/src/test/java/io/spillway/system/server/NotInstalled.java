package io.spillway.system.server;

import java.io.IOException;

/** A program that a test needs could not be installed. A contributor's run skips the test, and CI fails it. */
public final class NotInstalled extends IOException {
    /** @param output what the installation printed; its last line gives the reason */
    public NotInstalled(String program, String output) {
        super(program + " could not be installed: " + output.strip().lines().reduce((_, last) -> last).orElse(""),
                new IOException(output));
    }

    /**
     * The reason for skipping the test, in the form that {@code .ci/total} prints.
     *
     * @throws AssertionError in CI
     */
    public String skipReason() {
        if (!System.getenv().getOrDefault("CI", "").isEmpty()) {
            throw new AssertionError(getMessage() + " (with the variable CI set, such a test is not skipped)", this);
        }
        return "not run: " + getMessage();
    }
}
