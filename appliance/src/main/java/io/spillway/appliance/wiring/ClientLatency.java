package io.spillway.appliance.wiring;

import io.spillway.gateway.s3.http.RequestObserver;
import io.spillway.tier.pace.AdaptiveRate.Kind;
import io.spillway.tier.pace.ClientsFirst;

/** Tells the tiering engine how long clients' requests take, so that moves take only what the clients leave. */
public record ClientLatency(ClientsFirst moves) implements RequestObserver {

    /** Above this size, transfer time dominates, so latency is normalized to this many bytes. */
    private static final long TRANSFER = 1 << 20;

    @Override
    public void ended(Request request) {
        // A refusal, an outage, and an operation whose time depends on the size of another object say nothing about moves.
        if (request.operation().isEmpty() || request.operation().get().takesLong()
                || request.status() >= Request.NO_ANSWER) {
            return;
        }
        String method = request.operation().get().method();
        boolean reads = method.equals("GET") || method.equals("HEAD");
        long bytes = request.received() + request.sent();
        if (request.key().isEmpty()) {
            moves.request(Kind.BUCKET, request.duration());
        } else if (bytes > TRANSFER) {
            moves.request(reads ? Kind.DOWNLOAD : Kind.UPLOAD, request.duration().dividedBy(bytes / TRANSFER));
        } else {
            moves.request(reads ? Kind.READ : Kind.WRITE, request.duration());
        }
    }
}
