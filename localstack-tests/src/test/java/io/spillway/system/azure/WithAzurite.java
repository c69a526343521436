package io.spillway.system.azure;

import java.io.IOException;

import io.spillway.system.server.ServerOfTheRun;

/** Gives tests the one Azurite of the run. Each takes a prefix of its own. */
public final class WithAzurite extends ServerOfTheRun<Azurite> {
    public WithAzurite() {
        super(Azurite.class, "azurite.sh");
    }

    @Override
    protected Azurite start() throws IOException {
        return Azurite.start();
    }
}
