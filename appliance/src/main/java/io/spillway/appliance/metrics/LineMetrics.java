package io.spillway.appliance.metrics;

import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

import io.micrometer.core.instrument.Tags;
import io.spillway.line.Lane;
import io.spillway.line.Line;
import io.spillway.line.TransferMemory;
import io.spillway.line.meter.Reading;
import io.spillway.line.meter.TransferId;
import io.spillway.line.meter.TransferMeters;

/** The concurrency, memory and speed of this node's transfers. */
final class LineMetrics {
    private LineMetrics() {}

    static void refresh(StateMetrics metrics, Map<String, Line> lines) {
        Map<Tags, Number> limits = new HashMap<>();
        Map<Tags, Number> running = new HashMap<>();
        lines.forEach((target, line) -> Map
                .of("uploads", line.uploads(), "downloads", line.downloads(), "clients", line.clients())
                .forEach((name, lane) -> {
                    Tags tags = Tags.of("target", target, "lane", name);
                    Lane.State state = lane.state();
                    limits.put(tags, state.limit());
                    running.put(tags, state.running());
                    metrics.setCounter("line.throttles", "Responses in which a target asked for fewer requests.", tags,
                            state.throttles());
                    metrics.setCounter("line.repeats", "Straggling requests that were sent again.", tags,
                            state.repeated());
                }));
        metrics.setGauge("line.concurrency.limit", "The adaptive limit of concurrent requests to a target.", limits);
        metrics.setGauge("line.running.requests", "Requests that carry data to or from a target now.", running);
        metrics.setGauge("line.memory.used.bytes", "Memory that holds data in transit.",
                Map.of(Tags.empty(), TransferMemory.NODE.used()));
        metrics.setGauge("line.memory.limit.bytes", "The memory budget for data in transit.",
                Map.of(Tags.empty(), TransferMemory.NODE.capacity()));
        Map<Tags, Number> rates = new HashMap<>();
        List<Reading> transfers = TransferMeters.NODE.read();
        for (TransferId.Kind kind : EnumSet.complementOf(EnumSet.of(TransferId.Kind.RESTORE))) {
            rates.put(Tags.of("kind", kind.name().toLowerCase(Locale.ROOT)),
                    transfers.stream().filter(one -> one.id().kind() == kind).mapToDouble(Reading::rate).sum());
        }
        metrics.setGauge("activity.rate.bytes", "Recent rate of this node's long transfers, in bytes per second.",
                rates);
    }
}
