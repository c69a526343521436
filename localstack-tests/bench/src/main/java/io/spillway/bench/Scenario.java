package io.spillway.bench;

import java.io.IOException;

/** A benchmark that runs in rounds, each on fresh data directories. */
interface Scenario {
    void runRound(Report report) throws IOException, InterruptedException;
}
