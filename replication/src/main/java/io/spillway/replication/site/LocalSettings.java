package io.spillway.replication.site;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

import io.spillway.cluster.account.SealedStateStore;
import io.spillway.cluster.api.name.ClusterId;
import io.spillway.cluster.api.state.StateKind;
import io.spillway.cluster.api.state.StateTable;
import io.spillway.cluster.registry.RowTable;

/**
 * This site's replicated state other than accounts and buckets.
 *
 * @param tables the tables of kinds that other modules own
 * @param features the configuration keys of enabled features that clients rely on
 */
public record LocalSettings(List<StateTable> tables, Set<String> features, TakeOver targets) {
    public static final LocalSettings NONE = new LocalSettings(List.of(), Set.of(), (_, _) -> List.of());

    /** Adds a table for each further kind that the catalogue replicates, which must be stored as rows. */
    public static LocalSettings of(List<StateTable> given, SealedStateStore rows, Set<String> features,
            TakeOver targets) {
        List<StateTable> tables = new ArrayList<>(given);
        for (StateKind kind : StateKind.values()) {
            boolean needed = switch (kind.site()) {
                case COPIED, WITH_CONSENT, COUNTERS -> given.stream().noneMatch(table -> table.kind() == kind);
                case LOCAL, WITH_BUCKET, MIRRORED -> false;
            };
            if (needed) {
                tables.add(new RowTable(kind, rows));
            }
        }
        return new LocalSettings(List.copyOf(tables), features, targets);
    }

    public interface TakeOver {
        /** Takes a target over if the other site owns it, and returns warnings for the operator. Idempotent. */
        List<String> takeOverFrom(ClusterId peer, String target) throws IOException;
    }
}
