package io.spillway.cluster.salvage;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.registry.StateStore;
import io.spillway.cluster.api.state.TypedTable;
import io.spillway.cluster.api.state.UnreadableRowException;

/**
 * The last salvage or discard of a bucket, as the directory keeps it.
 *
 * @param counts of versions; of other things for {@link Result#SKIPPED}
 * @param findings the first lines of the report
 * @param report the path of the whole report, and its node
 */
public record SalvageStatus(ContainerRef ref, ContainerName bucket, Optional<ContainerName> into, State state,
        Optional<String> problem,
        Optional<Instant> backup, Map<Result, Long> counts, List<String> findings, String report, Instant begun) {
    /** The state of a salvage. The constant names are stored. */
    public enum State {
        RUNNING, FAILED, DONE, DISCARDED
    }

    /** The outcome for one version. The constant names are stored. */
    public enum Result {
        /** Copied with its metadata from the backup. */
        RESTORED,
        /** Copied from chunks or a pack alone. */
        REBUILT,
        /** The version was rebuilt, but its content may differ from what the client wrote. */
        DOUBTFUL,
        /** The version's data is lost. */
        MISSING,
        /** The object was not copied, though its data may exist. */
        PENDING,
        /** A backup, pack, chunk, volume or target that was left out. */
        SKIPPED;

        public String label() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    public long count(Result result) {
        return counts.getOrDefault(result, 0L);
    }

    /** Returns the text of the alarm that stays raised until the lost bucket is discarded. */
    public String summary() {
        return state == State.DONE
                ? Stream.of(Result.values()).map(result -> count(result) + " " + result.label())
                        .collect(Collectors.joining(", "))
                        + ". " + nextStep(bucket, into.orElseThrow())
                : problem.orElse("it is not finished; \"spillway bucket salvage\" shows its progress");
    }

    /** Returns the administrator's instructions for after a finished salvage. */
    public static String nextStep(ContainerName lost, ContainerName into) {
        return "Check bucket " + into + ", then run: spillway bucket salvage " + lost + " --discard"
                + (lost.namespace().isDefault() ? "" : " --namespace " + lost.namespace());
    }

    SalvageStatus withState(State next, Optional<String> reason) {
        return new SalvageStatus(ref, bucket, into, next, reason, backup, counts, findings, report, begun);
    }

    /** Returns the salvages whose rows are readable. */
    public static List<SalvageStatus> list(StateStore stateStore) {
        TypedTable<SalvageJob> rows = SalvageJob.ROWS.in(stateStore);
        List<SalvageStatus> readable = new ArrayList<>();
        for (String id : rows.ids()) {
            try {
                rows.find(id).map(SalvageJob::status).ifPresent(readable::add);
            } catch (UnreadableRowException _) {
                // An unreadable job has its own alarm, which a failure of the alarm list would hide.
            }
        }
        return readable;
    }

    SalvageStatus withReportFile(String file) {
        return new SalvageStatus(ref, bucket, into, State.RUNNING, Optional.empty(), backup, counts, findings, file,
                begun);
    }
}
