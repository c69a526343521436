package io.spillway.cluster.directory.container.intent;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

import io.spillway.cluster.api.name.VersionId;
import io.spillway.cluster.api.transition.Intent.Generation;
import io.spillway.cluster.api.transition.Intent.IntentId;
import io.spillway.cluster.directory.container.location.MetachunkRow;
import io.spillway.cluster.directory.container.location.MetachunkTable;
import io.spillway.cluster.directory.container.schema.Ids;
import io.spillway.cluster.directory.container.transaction.Transaction;
import io.spillway.cluster.directory.container.version.VersionRow;
import io.spillway.cluster.directory.container.version.VersionTable;

/**
 * Reads ahead, with a few statements, the rows that a command about many versions will change. Each row is handed out
 * once, so none is stale. A second request, or one for a version that is not current, queries the file.
 */
public final class BatchRows {
    private final Transaction tx;
    private final Map<IntentId, IntentTable.IntentRow> intents = new HashMap<>();
    private final Map<VersionId, VersionRow> versions = new HashMap<>();
    private final Map<ByteBuffer, MetachunkRow> metachunks = new HashMap<>();

    private BatchRows(Transaction tx) {
        this.tx = tx;
    }

    public static BatchRows ofVersions(Transaction tx, List<Generation> wanted) {
        var rows = new BatchRows(tx);
        VersionTable.findRows(tx.file(), wanted.stream().map(Generation::key).toList())
                .forEach(row -> rows.versions.put(row.version(), row));
        return rows;
    }

    /** Reads intents, their versions, and the first metachunk of each. */
    public static BatchRows ofIntents(Transaction tx, IntentTable.Writer table, List<IntentId> ids) {
        List<IntentTable.IntentRow> found = table.load(ids);
        List<Generation> wanted = found.stream().map(stored -> stored.intent().generation()).toList();
        BatchRows rows = ofVersions(tx, wanted);
        found.forEach(stored -> rows.intents.put(stored.intent().id(), stored));
        MetachunkTable.firstRows(tx.file(), wanted.stream().map(version -> Ids.toBytes(version.version())).toList())
                .forEach(row -> rows.metachunks.put(ByteBuffer.wrap(row.owner()), row));
        return rows;
    }

    /** Returns nothing for an intent that the command has named before. */
    public Optional<IntentTable.IntentRow> takeIntent(IntentId id) {
        return Optional.ofNullable(intents.remove(id));
    }

    /** Returns the version's row only if it was read ahead. */
    public Optional<VersionRow> takeCurrent(Generation wanted) {
        return Optional.ofNullable(versions.remove(wanted.version()))
                .filter(row -> Arrays.equals(row.keyBytes(), wanted.key().utf8()));
    }

    /** Returns the version's row, if it is exactly this generation. */
    public Optional<VersionRow> takeVersion(Generation wanted) {
        return takeCurrent(wanted).filter(row -> row.size() == wanted.length() && row.digest().equals(wanted.digest()))
                .or(() -> VersionTable.findGeneration(tx, wanted));
    }

    public List<MetachunkRow> takeMetachunks(VersionRow version) {
        MetachunkRow first = metachunks.remove(ByteBuffer.wrap(version.rawId()));
        return first != null && version.value().metachunks() == 1
                ? List.of(first)
                : MetachunkTable.rowsOfOwner(tx.file(), version.rawId());
    }
}
