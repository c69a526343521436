package io.spillway.cloud.api.probe;

import java.time.Duration;

/**
 * The measured latency and bandwidth to a target, in bytes per second.
 *
 * @param roundTrip the latency of a small request, including service time
 * @param connectionUpload the rate of one connection, like {@code connectionDownload}
 * @param upload the aggregate rate, like {@code download}
 */
public record LineSpeed(Duration roundTrip, long connectionUpload, long connectionDownload, long upload,
        long download) {}
