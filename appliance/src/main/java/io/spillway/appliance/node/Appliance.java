package io.spillway.appliance.node;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Clock;
import java.util.Map;
import java.util.Optional;

import io.spillway.appliance.configuration.Configuration;
import io.spillway.cluster.api.account.CredentialsException;
import io.spillway.cluster.datadirectory.DataDirectory.DataDirectoryException;
import io.spillway.cluster.datadirectory.RunFile;

/** A node that serves. */
public final class Appliance implements AutoCloseable {
    private final RunningParts parts;
    private final RunFile doors;
    private final Path data;
    private final Optional<URI> login;

    Appliance(RunningParts parts, RunFile doors, Path data, Optional<URI> login) {
        this.login = login;
        this.parts = parts;
        this.doors = doors;
        this.data = data;
    }

    /** Starts all parts or none: when this throws, those that had been started are stopped. */
    public static Appliance start(Configuration configuration, String release, Map<String, String> environment,
            Clock clock) throws StartException, DataDirectoryException, CredentialsException {
        return start(configuration, release, environment, clock, Optional.empty());
    }

    /** @param invitation by which a new node joins others */
    public static Appliance start(Configuration configuration, String release, Map<String, String> environment,
            Clock clock, Optional<String> invitation)
            throws StartException, DataDirectoryException, CredentialsException {
        RunningParts parts = new RunningParts();
        boolean complete = false;
        try {
            Appliance appliance = new ApplianceStart(configuration, release, environment, clock, parts).run(invitation);
            complete = true;
            return appliance;
        } catch (IOException e) {
            throw new StartException("the data directory " + configuration.node().data() + " cannot be used: " + e, e);
        } finally {
            if (!complete) {
                parts.close();
            }
        }
    }

    public URI s3() {
        return doors.s3();
    }

    public URI admin() {
        return doors.admin();
    }

    /** A link to the pages that logs in once; only if no other machine reaches the administration port. */
    public Optional<URI> login() {
        return login;
    }

    public Path data() {
        return data;
    }

    /** Stops all parts in order; requests that run are given the gateway's time to end. */
    @Override
    public void close() {
        parts.close();
    }

    /** The node cannot start. The message is one line that names what is wrong and the remedy. */
    public static final class StartException extends Exception {
        public StartException(String message) {
            super(message);
        }

        public StartException(String message, Throwable cause) {
            super(message, cause);
        }
    }
}
