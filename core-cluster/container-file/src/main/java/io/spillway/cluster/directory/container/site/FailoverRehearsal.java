package io.spillway.cluster.directory.container.site;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

import io.spillway.cluster.api.name.ClusterId;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.name.StoragePolicyName;
import io.spillway.cluster.api.name.VersionId;
import io.spillway.cluster.api.object.ObjectStat.ObjectAttributes;
import io.spillway.cluster.api.object.ObjectWriter.WriteCondition;
import io.spillway.cluster.directory.ContainerCommand.Graces;
import io.spillway.cluster.directory.ObjectCommand.CommitObject;
import io.spillway.cluster.directory.ObjectHead;
import io.spillway.cluster.directory.Outcome;
import io.spillway.cluster.directory.StreamCommand.StartWriting;
import io.spillway.cluster.directory.WriteId;
import io.spillway.cluster.directory.container.object.ObjectCommands;
import io.spillway.cluster.directory.container.schema.ContainerSchema;
import io.spillway.cluster.directory.container.transaction.Header;
import io.spillway.cluster.directory.container.transaction.Transaction;
import io.spillway.cluster.directory.container.version.VersionTable;
import io.spillway.cluster.directory.sqlite.DamagedFileException;
import io.spillway.cluster.directory.sqlite.Database;

/** Rehearses a failover by promoting a snapshot of a container's file and writing to it. */
public final class FailoverRehearsal {
    private static final String EMPTY_MD5 = "d41d8cd98f00b204e9800998ecf8427e";

    private FailoverRehearsal() {}

    /**
     * Writes an empty object to a snapshot, to which it needs exclusive access.
     *
     * @param site the site to promote
     * @param version an unused version ID
     * @throws DamagedFileException if the write fails
     */
    public static void run(Path copy, ClusterId site, VersionId version, Graces graces) {
        ObjectKey key = new ObjectKey("spillway-rehearsal-" + version.value());
        ObjectHead head = new ObjectHead(key, 0, EMPTY_MD5, ObjectAttributes.NONE, List.of(),
                new StoragePolicyName("rehearsal"), List.of());
        try (Database file = Database.open(copy, ContainerSchema.FORMAT)) {
            file.update("BEGIN IMMEDIATE");
            Header header = Header.load(file);
            Transaction tx = new Transaction(file, header, header.lastOperationMillis);
            require(RoleCommands.promote(tx, new StartWriting(header.ref, 0, site, Optional.empty())));
            require(ObjectCommands.commit(tx,
                    new CommitObject(header.ref, WriteId.of(version), version, head, List.of(),
                            WriteCondition.IF_ABSENT, graces)));
            header.store(file);
            file.update("COMMIT");
            if (VersionTable.findCurrent(file, key).filter(found -> found.version().equals(version)).isEmpty()) {
                throw new DamagedFileException("a test write to a snapshot of its metadata could not be read back");
            }
        }
    }

    private static void require(Outcome outcome) {
        if (outcome instanceof Outcome.Refused(var refusal)) {
            throw new DamagedFileException("a test write to a snapshot of its metadata was refused: "
                    + refusal.reason());
        }
    }
}
