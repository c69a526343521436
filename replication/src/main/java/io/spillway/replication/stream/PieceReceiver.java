package io.spillway.replication.stream;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;

import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.name.VersionId;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.directory.ContainerEntries.ContainerEntry;
import io.spillway.cluster.directory.Metachunk;
import io.spillway.cluster.directory.Section;
import io.spillway.cluster.directory.StreamCommand.Arrived;
import io.spillway.cluster.directory.command.Cbor;
import io.spillway.cluster.directory.engine.port.SiteDirectory;
import io.spillway.cluster.store.ArrivingChunks;
import io.spillway.line.TransferMemory;
import io.spillway.replication.protocol.Message;

/** Stores the object data that the primary sends ahead of a section. */
final class PieceReceiver {
    private static final TransferMemory IN_ORDER = new TransferMemory(0);

    private final SiteDirectory directory;
    private final ArrivingChunks chunks;
    private final Semaphore smallWrites;

    PieceReceiver(SiteDirectory directory, ArrivingChunks chunks) {
        this.directory = directory;
        this.chunks = chunks;
        smallWrites = new Semaphore(chunks.smallWriteConcurrency(), /* fair= */ true);
    }

    private ContainerEntry entry(ContainerRef container) throws ObjectStoreException {
        return directory.findContainer(container)
                .orElseThrow(() -> new ObjectStoreException.Damaged("container " + container + " is not here"));
    }

    /** Stores a piece of a backfill, and returns false unless it is the next one of its metachunk. */
    boolean receive(Message.Bytes message) throws ObjectStoreException {
        return chunks.receivePiece(entry(message.container()), message.version(), message.piece(), message.bytes(),
                IN_ORDER);
    }

    Message.Received receive(Message.Pieces message) throws ObjectStoreException {
        ContainerEntry container = entry(message.container());
        if (message.parts().size() == 1) {
            return receive(container, message.parts().getFirst(), message.bytes());
        }
        List<CompletableFuture<Message.Received>> writes = new ArrayList<>();
        int at = 0;
        for (Message.Pieces.Part part : message.parts()) {
            ByteBuffer bytes = message.bytes().slice(at, part.length());
            at += part.length();
            smallWrites.acquireUninterruptibly();
            writes.add(CompletableFuture.supplyAsync(() -> receive(container, part, bytes), Thread::startVirtualThread)
                    .whenComplete((_, _) -> smallWrites.release()));
        }
        List<Message.Received> results = writes.stream().map(CompletableFuture::join).toList();
        return new Message.Received(results.stream().anyMatch(Message.Received::early),
                results.stream().flatMap(result -> result.failed().stream()).toList());
    }

    private Message.Received receive(ContainerEntry container, Message.Pieces.Part part, ByteBuffer bytes) {
        try {
            return new Message.Received(
                    !chunks.receivePiece(container, part.version(), part.piece(), bytes, TransferMemory.NODE),
                    List.of());
        } catch (ObjectStoreException e) {
            return new Message.Received(false,
                    List.of(new Message.Reason(part.version(), String.valueOf(e.getMessage()))));
        }
    }

    /**
     * Stages the metachunks that do not fit the section's log entry. The primary cannot know how many volumes each
     * names here.
     */
    List<Arrived> stageOverflow(ContainerRef container, Section section, List<Arrived> arrived)
            throws ObjectStoreException {
        if (arrived.isEmpty()) {
            return arrived;
        }
        long excess = (long) Cbor.encode(section, Section.class).length + Cbor.encodeList(arrived, Arrived.class).length
                - directory.stream().sectionBytes() * 3L / 2;
        Map<VersionId, Section.Item.Version> versions = ObjectUploader.versions(section);
        List<Arrived> fitting = new ArrayList<>();
        for (Arrived each : arrived) {
            if (excess <= 0 || each.unstaged().isEmpty()) {
                fitting.add(each);
                continue;
            }
            // Staging the same files twice would make them garbage.
            if (chunks.markCommitted(container, each.write())) {
                chunks.stage(entry(container), Objects.requireNonNull(versions.get(each.version())).key(),
                        each.version(), each.write(), each.unstaged());
            }
            excess -= Cbor.encodeList(each.unstaged(), Metachunk.class).length;
            fitting.add(new Arrived(each.version(), each.write(), List.of()));
        }
        return fitting;
    }
}
