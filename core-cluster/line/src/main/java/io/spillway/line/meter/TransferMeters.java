package io.spillway.line.meter;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;

/** The meters of the transfers that run, and of the last ones that have ended. */
public final class TransferMeters {
    /** Shared by all transfers of this process. */
    public static final TransferMeters NODE = new TransferMeters();

    /** The history is per kind, so that frequent backups do not displace last night's run. */
    private static final int HISTORY_PER_KIND = 10;
    /** Work without a job counts as a new transfer after such a pause. */
    private static final Duration NEW_TRANSFER_GAP = Duration.ofSeconds(30);
    /** The sampling interval is not a round number, so that it does not align with the time slices of rate limits. */
    private static final Duration SAMPLE_EVERY = Duration.ofMillis(37);

    /** The least recently used first. */
    private final Map<TransferId, TransferMeter> meters = new LinkedHashMap<>();

    public synchronized TransferMeter of(TransferId id) {
        TransferMeter meter = meters.remove(id);
        if (meter == null || id.run().isEmpty() && meter.idle().compareTo(NEW_TRANSFER_GAP) > 0) {
            meters.values().stream().map(TransferMeter::read)
                    .filter(old -> old.id().kind() == id.kind() && !old.running()).toList().reversed().stream()
                    .skip(HISTORY_PER_KIND - 1).forEach(old -> meters.remove(old.id()));
            meter = new TransferMeter(id, System::nanoTime, TransferMeters::startSampling);
        }
        meters.put(id, meter);
        return meter;
    }

    /** Leaves out attempts that ended without moving anything. */
    public synchronized List<Reading> read() {
        return meters.values().stream().flatMap(meter -> Stream.of(meter.read())
                .filter(now -> now.objects() + now.bytes() > 0 || meter.idle().isZero())).toList();
    }

    private static void startSampling(TransferMeter meter) {
        Thread.ofVirtual().name("transfer-meter").inheritInheritableThreadLocals(false).start(() -> {
            do {
                LockSupport.parkNanos(SAMPLE_EVERY.toNanos());
            } while (meter.sample());
        });
    }
}
