package io.spillway.cluster.directory.container;

import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.directory.ObjectCommand;
import io.spillway.cluster.directory.command.Operation;
import io.spillway.cluster.directory.sqlite.Database;

/** Queries that touch the pages which the PUTs and DELETEs of a log entry will need. Their results are not used. */
final class PrefetchQueries {
    private static final String CURRENT_VERSION = """
            SELECT (SELECT 1 FROM version i INDEXED BY version_created WHERE i.created=v.created AND i.key=v.key),
                (SELECT 1 FROM attributes a WHERE a.version=v.version),
                (SELECT 1 FROM body b WHERE b.id=m.body)
            FROM version v LEFT JOIN metachunk m ON m.owner=v.version AND m.idx=0 WHERE v.key=?""";

    private PrefetchQueries() {}

    /** Leaves out the first operation, which the writer starts at once. */
    static List<Consumer<Database>> of(List<Operation> operations) {
        return operations.stream().skip(1).flatMap(operation -> objectKeyOf(operation).stream())
                .<Consumer<Database>>map(key -> file -> file.forEachRow(CURRENT_VERSION, _ -> true, key.utf8()))
                .toList();
    }

    private static Optional<ObjectKey> objectKeyOf(Operation operation) {
        return switch (operation.command()) {
            case ObjectCommand.CommitObject commit -> Optional.of(commit.head().key());
            case ObjectCommand.ImportObject imported -> Optional.of(imported.commit().head().key());
            case ObjectCommand.DeleteObject delete -> Optional.of(delete.key());
            default -> Optional.empty();
        };
    }
}
