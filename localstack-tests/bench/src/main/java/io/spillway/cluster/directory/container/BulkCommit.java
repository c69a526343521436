package io.spillway.cluster.directory.container;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.PathMatcher;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.object.Containers.Versioning;
import io.spillway.cluster.api.transition.Intent;
import io.spillway.cluster.api.transition.TransitionState.Planned;
import io.spillway.cluster.directory.Metachunk;
import io.spillway.cluster.directory.ObjectCommand.CommitObject;
import io.spillway.cluster.directory.TieringCommand;
import io.spillway.cluster.directory.TieringCommand.PlanIntents;
import io.spillway.cluster.directory.command.Operation;
import io.spillway.cluster.directory.container.intent.IntentTable;
import io.spillway.cluster.directory.container.location.MetachunkTable;
import io.spillway.cluster.directory.container.location.MetachunkTable.Extent;
import io.spillway.cluster.directory.container.location.WriteTable;
import io.spillway.cluster.directory.container.object.ObjectCommands;
import io.spillway.cluster.directory.container.policy.ReadCommands;
import io.spillway.cluster.directory.container.schema.ContainerSchema;
import io.spillway.cluster.directory.container.schema.Ids;
import io.spillway.cluster.directory.container.transaction.Header;
import io.spillway.cluster.directory.container.transaction.Transaction;
import io.spillway.cluster.directory.container.version.VersionTable;
import io.spillway.cluster.directory.container.versioning.VersionRetirement;
import io.spillway.cluster.directory.container.versioning.VersionWriter;
import io.spillway.cluster.directory.sqlite.Database;

/**
 * Writes millions of objects into the closed file of a container. The rows are those that the same commits would have
 * left by now, and the tables' own classes write them, which is why this one stands in their package. It leaves out
 * what commits only need while they are new: the answer for a repeat, the change log, the looks for a former object
 * where no versions are kept, and for another move.
 */
public final class BulkCommit {
    private static final int TRANSACTION_SIZE = 50_000;

    private BulkCommit() {}

    /**
     * Adds the objects, and syncs the file at the end.
     *
     * @param operations commits of objects, notes of reads, and plans of moves, in order of time; where the container
     *     keeps no versions, each object has a key of its own
     */
    public static void write(Path file, Iterator<Operation> operations) {
        try (Database database = Database.open(file, ContainerSchema.FORMAT)) {
            // The file is discarded if this is interrupted.
            database.execute("PRAGMA synchronous=OFF");
            database.execute("PRAGMA cache_size=-65536");
            Header header = Header.load(database);
            while (operations.hasNext()) {
                database.inTransaction(() -> {
                    for (int i = 0; i < TRANSACTION_SIZE && operations.hasNext(); i++) {
                        apply(database, header, operations.next());
                    }
                    header.lastCountedChange = header.lastChange;
                    header.store(database);
                    return header;
                });
            }
        }
        Database.sync(file);
    }

    /** The file of a container, somewhere under a data directory. */
    public static Path findContainerFile(Path data, ContainerName name) throws IOException {
        PathMatcher container = data.getFileSystem().getPathMatcher("glob:**/containers/*/*.db");
        try (Stream<Path> files = Files.walk(data)) {
            return files.filter(container::matches).filter(file -> {
                try (Database database = Database.open(file, ContainerSchema.FORMAT)) {
                    return Header.load(database).name.equals(name);
                }
            }).findFirst().orElseThrow(() -> new IOException("no file in " + data + " is that of bucket " + name));
        }
    }

    /** Returns the first open intent of a closed container file. */
    public static Intent firstOpenIntent(Path file) {
        try (Database database = Database.open(file, ContainerSchema.FORMAT)) {
            return IntentTable.listOpen(database, null, 1).getFirst();
        }
    }

    private static void apply(Database database, Header header, Operation operation) {
        header.lastOperationMillis = operation.time().toEpochMilli();
        switch (operation.command()) {
            case CommitObject commit -> commit(database, header, commit);
            case PlanIntents plans -> plan(new Transaction(database, header, header.lastOperationMillis), plans);
            case TieringCommand.CountReads reads ->
                ReadCommands.countReads(new Transaction(database, header, header.lastOperationMillis), reads);
            default -> throw new IllegalArgumentException("not to be written in bulk: " + operation);
        }
    }

    private static void plan(Transaction tx, PlanIntents command) {
        try (var intents = new IntentTable.Writer(tx)) {
            command.plans().forEach(plan -> intents.insert(new Intent(plan.intent(), command.container(),
                    plan.generation(), command.cause(), command.movement(), tx.instant(), new Planned())));
        }
    }

    private static void commit(Database database, Header header, CommitObject commit) {
        Transaction tx = new Transaction(database, header, header.lastOperationMillis);
        byte[] version = Ids.toBytes(commit.version());
        byte[] write = Ids.toBytes(commit.write());
        for (Metachunk metachunk : commit.metachunks()) {
            MetachunkTable.insert(tx, version, write, metachunk);
        }
        int files = Extent.of(commit.metachunks()).inFiles();
        if (files > 0) {
            WriteTable.commit(tx, write, files);
        }
        if (header.versioning != Versioning.OFF) {
            VersionRetirement.supersede(tx, commit.head().key(),
                    VersionTable.findRow(database, commit.head().key(), null), commit.graces());
        }
        List<byte[]> blocks = commit.metachunks().stream().map(each -> each.blocks().bytes()).toList();
        var _ = VersionWriter.insertNew(tx, version, commit.head(), ObjectCommands.digestOfBlocks(blocks),
                blocks.size(),
                Optional.empty(), Optional.empty());
        // The version's stamp is the number of the change that comes with it.
        header.lastChange++;
    }
}
