package io.spillway.cloud.api.probe;

import java.time.Duration;
import java.util.concurrent.TimeoutException;

import io.spillway.line.timeout.CallTimeout;

/** Rejects calls while a timed-out call is outstanding, so that a probe waits for only one timeout. */
class ProbeTimeout extends CallTimeout {
    /** A step is a small request or two. A target that takes longer would hold up every read. */
    static final Duration LIMIT = Duration.ofSeconds(30);

    ProbeTimeout() {
        super(LIMIT);
    }

    @Override
    protected void admit() throws TimeoutException {
        if (hasAbandonedCalls()) {
            throw new TimeoutException("the request was skipped, because the target did not answer before");
        }
    }
}
