package io.spillway.cluster.directory.engine.placement;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

import io.spillway.cluster.directory.FileCommand.Handoff.Step;
import io.spillway.cluster.directory.container.ContainerFile;
import io.spillway.cluster.directory.container.HandoffState;
import io.spillway.cluster.directory.engine.apply.HandoffFiles;
import io.spillway.cluster.directory.engine.apply.RootFeed;
import io.spillway.cluster.directory.engine.copy.CopySources;
import io.spillway.cluster.directory.engine.protocol.LeaderCalls;
import io.spillway.cluster.directory.engine.protocol.NodeCalls.Move;
import io.spillway.cluster.directory.engine.protocol.RemoteGroup;
import io.spillway.cluster.directory.engine.replica.DirectoryGroup;
import io.spillway.cluster.directory.engine.storage.Staging;
import io.spillway.cluster.directory.sqlite.Database;
import io.spillway.cluster.link.RefusedCall;

/**
 * A bucket's file on its way into this replica's group. It is copied while clients write, and follows the source's log
 * up to the entry that freezes it. All members stop at that entry, so they adopt equal rows.
 */
public final class IncomingBucket {
    private static final Duration STAGE_TIMEOUT = Duration.ofSeconds(1);

    private final Move move;
    private final DirectoryGroup destination;
    private final LeaderCalls leaderCalls;
    private final CopySources sources;
    private final Path file;
    private CompletableFuture<Boolean> round = CompletableFuture.completedFuture(false);
    private long reachedIndex = -1;
    private volatile boolean cancelled;

    public IncomingBucket(Move move, DirectoryGroup destination, RemoteGroup source) throws IOException {
        this.move = move;
        this.destination = destination;
        this.leaderCalls = source.leaderCalls();
        this.sources = new CopySources(source.clientNamed("move-" + UUID.randomUUID()), source.addresses(),
                () -> !cancelled && !destination.isClosed() && destination.diskSpace().hasSpaceForInline());
        this.file = Staging.newScratchFile(destination.settings().folder());
    }

    public boolean isFor(Move other) {
        return move.equals(other);
    }

    /**
     * Advances the copy, and returns false if that takes more than a second; it then continues in the background.
     *
     * @param frozen whether the source has frozen the bucket; true is then returned once the file can be adopted
     */
    public synchronized boolean stage(boolean frozen) throws IOException {
        try {
            if (round.isDone() && !round.get()) {
                round = CompletableFuture.supplyAsync(() -> fetchAndCatchUp(frozen),
                        Thread.ofPlatform().name("directory-incoming").daemon()::start);
            }
            return round.get(STAGE_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS) || !frozen;
        } catch (TimeoutException _) {
            return false;
        } catch (ExecutionException e) {
            throw new RefusedCall(RefusedCall.INTERNAL_ERROR,
                    String.valueOf(Objects.requireNonNullElse(e.getCause(), e).getMessage()));
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("this node is stopping");
        }
    }

    private boolean fetchAndCatchUp(boolean frozen) {
        try {
            if (!frozen) {
                sources.leaseIfDue();
            }
            if (reachedIndex < 0) {
                fetch();
            }
            boolean complete = catchUp();
            if (Files.exists(Database.walOf(file))) {
                throw new IOException("the bucket's file cannot be checkpointed; free some space on the metadata disk");
            }
            Database.sync(file);
            if (complete) {
                Path ready = HandoffFiles.stagedPath(destination.files(), move.bucket(), move.number());
                Files.move(file, ready, StandardCopyOption.ATOMIC_MOVE);
                Database.syncFolderOf(ready);
                Thread.startVirtualThread(sources::release);
            }
            return complete;
        } catch (IOException e) {
            throw new UncheckedIOException(e instanceof InterruptedIOException && !destination.diskSpace()
                    .hasSpaceForInline()
                            ? "its metadata disk is nearly full; free some space, or name another group"
                            : e.getMessage(),
                    e);
        }
    }

    private void fetch() throws IOException {
        long base = leaderCalls.applied();
        sources.fetch(move.bucket().value(), base, OptionalLong.empty(), file);
        try (ContainerFile copy = ContainerFile.open(file, move.bucket())) {
            if (!copy.handoff().isServing()) {
                throw new IOException("the bucket was frozen before this node had a copy");
            }
            reachedIndex = Math.max(base, copy.appliedIndex());
        }
    }

    private boolean catchUp() throws IOException {
        try (ContainerFile copy = ContainerFile.open(file, move.bucket())) {
            LeaderCalls.Entries next;
            do {
                next = leaderCalls.entries(move.bucket(), reachedIndex);
                for (RootFeed.Entry entry : next.entries()) {
                    ContainerFile.Applied _ = copy.apply(entry.position(), entry.decoded());
                    if (copy.handoff().equals(new HandoffState(move.number(), Step.FREEZE))) {
                        return true;
                    }
                }
                reachedIndex = next.reached();
            } while (!next.last() && !cancelled);
            return false;
        }
    }

    public synchronized void cancel() {
        cancelled = true;
        var _ = round.whenCompleteAsync((complete, _) -> {
            HandoffFiles.delete(file);
            if (!Objects.equals(complete, true)) {
                sources.release();
            }
        }, Thread::startVirtualThread);
    }
}
