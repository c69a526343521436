package io.spillway.appliance.wiring;

import io.spillway.gateway.s3.http.RequestObserver;
import io.spillway.tier.pace.AdaptiveRate.Kind;
import io.spillway.tier.pace.MoveThrottle;

/** Tells the tiering engine how long clients' requests take, so that moves take only what the clients leave. */
public record ClientLatency(MoveThrottle moves) implements RequestObserver {

    /** Above this size, transfer time dominates, so latency is normalized to this many bytes. */
    private static final long LARGE_REQUEST_BYTES = 1 << 20;

    @Override
    public void onRequestFinished(Request request) {
        // A refusal, an outage, and an operation whose time depends on the size of another object say nothing about
        // moves.
        if (request.operation().isEmpty() || request.operation().get().isLongRunning()
                || request.status() >= Request.NO_RESPONSE) {
            return;
        }
        String method = request.operation().get().method();
        boolean reads = method.equals("GET") || method.equals("HEAD");
        long bytes = request.received() + request.sent();
        if (request.key().isEmpty()) {
            moves.recordClientRequest(Kind.BUCKET, request.duration());
        } else if (bytes > LARGE_REQUEST_BYTES) {
            moves.recordClientRequest(reads ? Kind.DOWNLOAD : Kind.UPLOAD,
                    request.duration().dividedBy(bytes / LARGE_REQUEST_BYTES));
        } else {
            moves.recordClientRequest(reads ? Kind.READ : Kind.WRITE, request.duration());
        }
    }
}
