package io.spillway.cluster.directory.container.backup;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;

import io.spillway.cluster.api.transition.ContainerBackups.InlineObjects;
import io.spillway.cluster.directory.container.schema.ContainerSchema;
import io.spillway.cluster.directory.container.schema.Migrations;
import io.spillway.cluster.directory.sqlite.Database;
import io.spillway.cluster.directory.sqlite.LoggedFile;
import io.spillway.cluster.directory.sqlite.OnlineCopy;
import io.spillway.cluster.directory.sqlite.Table;

/** Selects the contents of a container's backup. Omitted inline objects have empty bodies. */
public final class ContainerSnapshot implements OnlineCopy.Content {
    /**
     * A restored node has no callers that retry, and no followers. It rebuilds the reverse directory, and starts with a
     * full backup.
     */
    private static final Set<String> OMITTED_TABLES = Set.of("operation", "token", "change", "held", "holding",
            "journal");
    private final InlineObjects inline;

    private ContainerSnapshot(InlineObjects inline) {
        this.inline = inline;
    }

    @Override
    public Optional<Table> rowsOf(Table table) {
        return OMITTED_TABLES.contains(table.name())
                ? Optional.empty()
                : Optional.of(table.name().equals("body") && inline instanceof InlineObjects.None
                        ? table.withColumns("id, zeroblob(0)")
                        : table);
    }

    @Override
    public boolean includesSchemaObject(String type, String name) {
        return !type.equals("trigger") && !name.equals("version_created");
    }

    static List<Table> tables(Database file) {
        return tables(file, new InlineObjects.All());
    }

    static List<Table> tables(Database file, InlineObjects inline) {
        return Table.allOf(file).stream().flatMap(table -> new ContainerSnapshot(inline).rowsOf(table).stream())
                .toList();
    }

    /** Writes and syncs a consistent snapshot without blocking writers or readers. */
    public static void write(LoggedFile file, Path copy, long maxBytes, InlineObjects inline) {
        OnlineCopy.write(file, copy, new ContainerSnapshot(inline), maxBytes, () -> true);
        try (Database written = Database.open(copy, ContainerSchema.FORMAT)) {
            written.execute(Migrations.REVERSE_DIRECTORY_NEEDS_FILL.formatted("main"));
        }
        Database.sync(copy);
        Database.syncFolderOf(copy);
    }
}
