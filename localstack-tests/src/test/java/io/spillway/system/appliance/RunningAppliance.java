package io.spillway.system.appliance;

import java.io.IOException;
import java.net.URI;

/** A node that a test has started, as its clients see it. */
public interface RunningAppliance extends AutoCloseable {
    URI s3();

    URI admin();

    /** Returns the node's log, or where to find it, for the message of a failed assertion. */
    String logForFailure() throws IOException;

    @Override
    void close() throws IOException;
}
