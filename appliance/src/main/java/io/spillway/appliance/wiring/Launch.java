package io.spillway.appliance.wiring;

import java.util.Map;
import java.util.Optional;

/**
 * What {@code serve} was started with, besides its configuration.
 *
 * @param invitation the token with which a new node joins a cluster
 */
record Launch(String release, Map<String, String> environment, Optional<String> invitation) {
    @Override
    public String toString() {
        // The environment and the invitation hold secrets.
        return "launch of " + release;
    }
}
