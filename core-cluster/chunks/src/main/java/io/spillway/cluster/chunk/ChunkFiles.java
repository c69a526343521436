package io.spillway.cluster.chunk;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Optional;
import java.util.function.BiConsumer;

import io.spillway.cluster.api.location.Location.ChunkId;
import io.spillway.cluster.api.location.Location.ChunkReplica;
import io.spillway.cluster.chunk.VolumeOwner.VolumeIdentity;

/** Looks at the chunk files of a volume without opening it, so that a running node is not disturbed. */
public final class ChunkFiles {
    private static final int PAGE_SIZE = 1000;

    private final VolumeIdentity identity;
    private final VolumeFolders folders;

    public ChunkFiles(Path root) throws ChunkException.VolumeRefused {
        this.identity = VolumeIdentityFile.read(root);
        this.folders = new VolumeFolders(root, new SystemDisk());
    }

    public VolumeIdentity identity() {
        return identity;
    }

    /** Returns whether the chunk is known to be missing; false after a disk error. */
    public boolean isMissing(ChunkId chunk) {
        return Files.notExists(folders.sealedPath(chunk));
    }

    /** Reports each chunk that was sealed since a time, and that can describe itself. */
    public void forEachSealedSince(Instant since, BiConsumer<ChunkReplica, ChunkDescription> found) throws IOException {
        for (var page = folders.list(Optional.empty(), PAGE_SIZE); !page.isEmpty(); page = folders
                .list(Optional.of(page.getLast().id()), PAGE_SIZE)) {
            page.stream().filter(chunk -> !chunk.sealed().isBefore(since))
                    .forEach(chunk -> describe(folders.sealedPath(chunk.id()))
                            .ifPresent(description -> found.accept(
                                    new ChunkReplica(chunk.id(), identity.node(), identity.volume()), description)));
        }
    }

    private static Optional<ChunkDescription> describe(Path file) {
        try {
            return Optional.of(ChunkAttributes.decode(SystemDisk.readAttribute(file, ChunkAttributes.DESCRIPTION),
                    SystemDisk.readAttribute(file, ChunkAttributes.BLOCKS)));
        } catch (IOException | IllegalArgumentException _) {
            return Optional.empty();
        }
    }
}
