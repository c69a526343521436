package io.spillway.cluster.directory.engine.replica;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;

import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.directory.ContainerCommand;
import io.spillway.cluster.directory.command.CommandCodec;
import io.spillway.cluster.directory.command.Operation;
import io.spillway.cluster.directory.container.ContainerFile;
import io.spillway.cluster.directory.engine.apply.Flusher;
import io.spillway.cluster.directory.engine.apply.GroupApplier;
import io.spillway.cluster.directory.engine.copy.CopySources;
import io.spillway.cluster.directory.engine.member.GroupMember;
import io.spillway.cluster.directory.engine.storage.Staging;
import io.spillway.cluster.directory.raft.ReplicatedLog;
import io.spillway.cluster.directory.sqlite.Database;
/**
 * Replaces one bucket's file by another member's. Other buckets go on during the transfer. The new file then catches up
 * from the Raft log, and only its last few entries delay the applier.
 */
final class FileReplacement {
    /** Entries that are applied in some tens of milliseconds. */
    private static final int SHORT_BACKLOG = 64;

    /**
     * If the backlog is still long then, the bucket is written faster than it catches up, and the applier must wait.
     */
    private static final int MAX_CATCH_UP_ROUNDS = 10;
    /** This lease duration is for holders on this node, which release their lease explicitly. */
    private static final Duration UNTIL_RELEASED = Duration.ofDays(365);
    private static final Duration HAND_OVER_EVERY = Duration.ofSeconds(5);

    private final DirectoryGroup group;
    private final GroupApplier applier;
    private final ReplicatedLog log;
    private final ContainerRef ref;
    private final Path file;
    private long reachedIndex;
    private long lastHandOverAt = System.nanoTime();

    FileReplacement(DirectoryGroup group, ContainerRef ref) throws IOException {
        this.group = group;
        this.applier = group.applier();
        this.log = group.log();
        this.ref = ref;
        this.file = Staging.newScratchFile(group.settings().folder());
    }

    void run() throws IOException {
        Flusher flusher = group.flusher();
        reachedIndex = flusher.leaseLog(file.toString(), UNTIL_RELEASED).index();
        try {
            fetch();
            for (int round = 0; round < MAX_CATCH_UP_ROUNDS
                    && log.appliedIndex() - reachedIndex > SHORT_BACKLOG; round++) {
                Database.sync(catchUp(log.appliedIndex()));
            }
            applier.repair(ref, this::catchUp);
        } finally {
            flusher.releaseLease(file.toString());
            Database.deleteWithCompanions(file);
        }
    }

    private void fetch() throws IOException {
        CopySources sources = new CopySources(group.others().orElseThrow(),
                group.members().stream().map(GroupMember::addressOf).toList(), this::proceed);
        sources.fetch(ref.value(), reachedIndex, OptionalLong.empty(), file);
    }

    /** A member that is elected during the transfer steps down, since it cannot answer writes to the bucket. */
    private boolean proceed() {
        if (System.nanoTime() - lastHandOverAt > HAND_OVER_EVERY.toNanos()) {
            lastHandOverAt = System.nanoTime();
            group.handOver();
        }
        return !group.isClosed();
    }

    private Path catchUp(long upTo) throws IOException {
        try (ContainerFile open = ContainerFile.open(file, ref)) {
            for (reachedIndex = Math.max(reachedIndex, open.appliedIndex()); reachedIndex < upTo; reachedIndex++) {
                log.read(reachedIndex + 1, (position, entry) -> {
                    List<Operation> own = entry.stream().map(CommandCodec::decodeOperation)
                            .filter(operation -> operation.command() instanceof ContainerCommand command
                                    && command.container().equals(ref))
                            .toList();
                    if (!own.isEmpty()) {
                        ContainerFile.Applied _ = open.apply(position, own);
                    }
                });
            }
        }
        if (Files.exists(Database.walOf(file))) {
            throw new IOException("the new file cannot be checkpointed; free some space on the metadata disk");
        }
        return file;
    }
}
