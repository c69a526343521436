package io.spillway.replication.stream;

import java.util.List;
import java.util.Optional;

import io.spillway.cluster.api.format.FormatLevel;
import io.spillway.cluster.api.name.NamespaceName;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.directory.engine.port.SiteDirectory;
import io.spillway.cluster.registry.SyncRecord;

/**
 * The buckets of the primary's last announcement that the secondary did not accept. They are stored, because a lost
 * primary cannot repeat it. Below format level 25, a restart forgets them.
 */
final class RefusedBuckets {
    private static final String ROW = "refused";

    private final SiteDirectory directory;
    private final SyncRecord record;
    private volatile Optional<List<String>> latest = Optional.empty();

    RefusedBuckets(SiteDirectory directory, NamespaceName namespace) {
        this.directory = directory;
        this.record = new SyncRecord(directory, namespace);
    }

    List<String> names() {
        return latest.or(() -> record.find(ROW).map(text -> text.lines().toList())).orElse(List.of());
    }

    void replace(List<String> names) throws ObjectStoreException {
        latest = Optional.of(names);
        if (directory.levels().current().isAtLeast(FormatLevel.V25)) {
            record.put(ROW, names.isEmpty() ? Optional.empty() : Optional.of(String.join("\n", names)));
        }
    }
}
