package io.spillway.cluster.directory.container;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.random.RandomGenerator;

import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.name.ClusterId;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.directory.ContainerEntries.ContainerEntry;
import io.spillway.cluster.directory.FileCommand;
import io.spillway.cluster.directory.container.schema.ContainerSchema;
import io.spillway.cluster.directory.container.transaction.Header;
import io.spillway.cluster.directory.group.WorkIndex;
import io.spillway.cluster.directory.namespace.NamespaceRestore;
import io.spillway.cluster.directory.sqlite.Database;

/**
 * Gives a stopped appliance many empty buckets, as copies of one. Creating them over S3 would take an hour of syncs.
 */
public final class BulkBuckets {
    private BulkBuckets() {}

    public static void copy(Path data, ContainerName empty, List<ContainerName> names) throws IOException {
        Path template = BulkCommit.findContainerFile(data, empty);
        Path directory = data.resolve("directory");
        RandomGenerator random = new SplittableRandom(1);
        try (NamespaceRestore root = NamespaceRestore.open(directory.resolve("directory.db"));
                WorkIndex index = WorkIndex.open(directory.resolve("group.db"), false)) {
            for (ContainerName name : names) {
                byte[] id = new byte[32];
                random.nextBytes(id);
                ContainerRef ref = new ContainerRef(HexFormat.of().formatHex(id));
                Path path = ContainerFiles.pathOf(directory.resolve("containers"), ref);
                Files.createDirectories(path.getParent());
                try (Database file = Database.open(Files.copy(template, path), ContainerSchema.FORMAT)) {
                    file.execute("PRAGMA synchronous=OFF");
                    Header header = Header.load(file);
                    file.update("DELETE FROM container");
                    file.update("DELETE FROM epoch");
                    Header.insert(file,
                            new FileCommand.CreateFile(ref, header.account, name, new ClusterId(new UUID(0, 0)),
                                    false, false),
                            header.appliedPosition, header.lastOperationMillis);
                    root.add(new ContainerEntry(ref, header.account, name, 1,
                            Instant.ofEpochMilli(header.lastOperationMillis),
                            Optional.empty(),
                            ContainerEntry.State.ACTIVE));
                }
                index.add(ref, Optional.empty());
            }
            root.commit(0);
        }
    }
}
