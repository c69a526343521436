package io.spillway.tier.schedule;

import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.regex.Pattern;

import io.spillway.cluster.api.registry.TargetRecords;
import io.spillway.cluster.api.transition.Intent;
import io.spillway.cluster.api.transition.Intent.Cause;
import io.spillway.cluster.api.transition.Intent.Movement;
import io.spillway.line.meter.TransferId;
import io.spillway.line.meter.TransferId.Kind;
import io.spillway.line.meter.TransferMeter;
import io.spillway.line.meter.TransferMeters;
import io.spillway.line.meter.Work;
import io.spillway.tier.targets.Targets.Evacuation;

/** Assigns moves to the transfers that operators watch. */
public final class MoveMeters {
    /** The ID of a recall job. Requests for single objects have others, and count together. */
    private static final Pattern JOB_ID = Pattern.compile("[0-9a-f]{32}");

    private MoveMeters() {}

    public static TransferId id(Cause cause, Movement movement) {
        return switch (cause) {
            case Cause.ByRule rule ->
                new TransferId(Kind.POLICY, rule.policy(), rule.instant().truncatedTo(ChronoUnit.MILLIS).toString());
            case Cause.ByRequest(String request, var _) -> switch (movement) {
                case Movement.Recall(String from) ->
                    new TransferId(Kind.RECALL, from, JOB_ID.matcher(request).matches() ? request : "");
                case Movement.Tier tier -> Evacuation.isRequest(request)
                        ? new TransferId(Kind.EVACUATION, Evacuation.sourceTargetOfRequest(request), "")
                        : new TransferId(Kind.MOVE, tier.target(), "");
            };
        };
    }

    static Work begin(List<Intent> batch) {
        Intent first = batch.getFirst();
        TransferMeter meter = TransferMeters.NODE.of(id(first.cause(), first.movement()));
        long bytes = batch.stream().mapToLong(intent -> intent.generation().length()).sum();
        return switch (first.movement()) {
            case Movement.Tier tier ->
                meter.begin(Work.Point.UPLOAD, bytes, TargetRecords.members(tier.target()).size());
            case Movement.Recall _ -> meter.begin(Work.Point.DOWNLOAD, bytes, 1);
        };
    }
}
