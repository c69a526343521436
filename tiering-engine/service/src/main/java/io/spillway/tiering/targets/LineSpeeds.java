package io.spillway.tiering.targets;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.spillway.cloud.api.probe.LineSpeed;
import io.spillway.cloud.api.provider.TargetOptions;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.registry.StateStore;
import io.spillway.cluster.api.registry.TargetRecords;
import io.spillway.cluster.api.registry.TargetRecords.TargetRecord;
import io.spillway.cluster.api.state.RowCodec;
import io.spillway.cluster.api.state.RowLayout;
import io.spillway.cluster.api.state.TypedTable;
import io.spillway.cluster.api.text.DataSize;
import io.spillway.policy.Budget;
import io.spillway.policy.forecast.Conditions;

/** The last measurement of each target's line, and the durations that plans derive from it. */
public record LineSpeeds(StateStore stateStore, TargetRecords targets, InstantSource clock) {
    private static final RowCodec<Stored> ROWS = RowLayout.LINE_SPEED.ofFields(
            (_, row) -> new Stored(row.time("at"),
                    new LineSpeed(Duration.parse(row.text("round-trip")), row.number("connection-upload"),
                            row.number("connection-download"), row.number("upload"), row.number("download")),
                    row.text("place")),
            row -> List.of(row.at, row.speed.roundTrip(), row.speed.connectionUpload(), row.speed.connectionDownload(),
                    row.speed.upload(), row.speed.download(), row.locationId));
    /** An unmeasured network link is assumed to carry about a gigabit per second. */
    public static final DataSize ASSUMED_RATE = new DataSize(100 << 20);

    private record Stored(Instant at, LineSpeed speed, String locationId) {}

    public record Measured(LineSpeed speed, Instant at) {}

    /** @param basis a description of the assumed rate */
    public record Estimate(long seconds, String basis) {
        public Estimate orSlower(Estimate other) {
            return other.seconds > seconds ? other : this;
        }
    }

    public void save(TargetRecord target, LineSpeed speed) throws ObjectStoreException {
        TypedTable<Stored> rows = ROWS.in(stateStore);
        rows.put(target.name(), new Stored(clock.instant().truncatedTo(ChronoUnit.SECONDS), speed, locationId(target)));
        for (String row : rows.ids()) {
            if (targets.find(row).isEmpty()) {
                rows.delete(row);
            }
        }
    }

    /** Returns the last measurement, unless the target's location or endpoint has changed since. */
    public Optional<Measured> find(String target) {
        return ROWS.in(stateStore).find(target)
                .filter(row -> targets.find(target).map(LineSpeeds::locationId).equals(Optional.of(row.locationId)))
                .map(row -> new Measured(row.speed, row.at));
    }

    private static String locationId(TargetRecord target) {
        return target.fingerprint() + "@" + target.settings().getOrDefault(TargetOptions.ENDPOINT, "");
    }

    public boolean isEmpty() {
        return ROWS.in(stateStore).ids().isEmpty();
    }

    /**
     * Returns a target's download rate in bytes per second. A folder's probe reads from the page cache, so its upload
     * rate caps the result.
     */
    public Optional<Long> downloadRate(String target) {
        return find(target).map(Measured::speed)
                .map(speed -> targets.find(target).filter(TargetProviders::isFolder).isPresent()
                        ? Math.min(speed.upload(), speed.download())
                        : speed.download());
    }

    /** Estimates the upload time within the rate limits. For a pair, the slower member counts. */
    public Estimate upload(String target, long bytes) {
        return slowest(target, bytes, member -> find(member).map(measured -> measured.speed().upload()));
    }

    public Estimate download(String target, long bytes) {
        return slowest(target, bytes, this::downloadRate);
    }

    /**
    * The line to a single target, for a forecast.
    *
    * @param given a rate that stands in for the measured one
    * @param spent the target's budgets of bytes, with their use
    */
    public Conditions.Link link(String target, Optional<Double> given, Map<Budget.Limit, Double> spent) {
        TargetRateLimit limit = TargetRateLimit.of(targets.find(target).map(TargetRecord::settings).orElse(Map.of()));
        Optional<Double> upload = given.or(() -> find(target).map(measured -> (double) measured.speed().upload()));
        String line = upload.map(
                rate -> (given.isPresent() ? "the given " : "the measured ") + new DataSize(Math.round(rate)) + "/s")
                .orElse(limit.limitsBytesAlways() ? "an unmeasured line" : "an assumed " + ASSUMED_RATE + "/s");
        return new Conditions.Link(rate(limit, upload),
                rate(limit, given.or(() -> downloadRate(target).map(Long::doubleValue))),
                new Budget(List.copyOf(spent.keySet()), limit.zone()), spent, line + " to target " + target
                        + limit.text()
                                .map(text -> ", limited to " + text
                                        + (text.contains("calls") ? " (limits on calls are not counted)" : ""))
                                .orElse(""));
    }

    private static ToDoubleFunction<Instant> rate(TargetRateLimit limit, Optional<Double> line) {
        return at -> {
            double rate = Math.min(limit.at(at).bytes(), line.orElse(Double.POSITIVE_INFINITY));
            return Double.isFinite(rate) ? Math.max(1, rate) : (double) ASSUMED_RATE.bytes();
        };
    }

    private Estimate slowest(String target, long bytes, Function<String, Optional<Long>> rate) {
        return TargetRecords.members(target).stream().map(member -> estimate(member, bytes, rate.apply(member)))
                .reduce(Estimate::orSlower).orElseThrow();
    }

    private Estimate estimate(String target, long bytes, Optional<Long> measured) {
        TargetRateLimit limit = TargetRateLimit.of(targets.find(target).map(TargetRecord::settings).orElse(Map.of()));
        double seconds = limit.estimateSeconds(bytes, clock.instant(), measured.orElse(ASSUMED_RATE.bytes())
                .doubleValue(),
                measured.map(Long::doubleValue).orElse(Double.POSITIVE_INFINITY));
        Optional<String> line = measured.map(rate -> "the measured " + new DataSize(rate) + "/s")
                .or(() -> Optional.of("an assumed " + ASSUMED_RATE + "/s").filter(_ -> !limit.limitsBytesAlways()));
        return new Estimate((long) Math.ceil(seconds), Stream.concat(line.stream(),
                limit.describeLimits().map(limits -> "the target's limit of " + limits).stream())
                .collect(Collectors.joining(" and ")));
    }
}
