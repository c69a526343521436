package io.spillway.cluster.upkeep;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Optional;

import io.spillway.cluster.api.alarm.Alarm;
import io.spillway.cluster.api.alarm.AlarmKind;
import io.spillway.cluster.api.file.FileTrees;
import io.spillway.cluster.api.name.NodeId;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.state.RowCodec;
import io.spillway.cluster.api.state.RowLayout;
import io.spillway.cluster.conscience.Conscience;
import io.spillway.cluster.directory.SharedState;
import io.spillway.cluster.directory.engine.port.ChunkDirectory;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Notices that one member of a cluster was reverted to a snapshot. Raft brings its metadata up to date, but its
 * volumes silently lack the chunks written since. The node counts up in a file first and in the directory second, so
 * the directory's count is higher only after a revert.
 */
public final class NodeGeneration {
    private static final RowCodec<Long> COUNTS = RowLayout.NODE_GENERATION.ofNumber();
    private static final RowCodec<Instant> REVERTS = RowLayout.NODE_REVERT.ofTime();
    private static final Logger LOG = LoggerFactory.getLogger(NodeGeneration.class);

    private final ChunkDirectory directory;
    private final Conscience conscience;
    private final Path file;
    private final String rowId;
    private final InstantSource clock;
    /** The free space of this node's volumes at the last count. While it stays the same, no chunk has arrived. */
    private long freeBytes = -1;

    public NodeGeneration(ChunkDirectory directory, Conscience conscience, NodeId self, Path file,
            InstantSource clock) {
        this.directory = directory;
        this.conscience = conscience;
        this.file = file;
        this.rowId = self.toString();
        this.clock = clock;
    }

    /** Compares the two counts and raises them. Returns whether this node's chunks have to be checked. */
    public boolean advance() throws IOException {
        long own = readFile();
        long free = conscience.localVolumes().stream().mapToLong(volume -> volume.status().freeBytes()).sum();
        try {
            if (free != freeBytes || sharedCount() > own) {
                directory.awaitCurrent();
                long shared = sharedCount();
                // A node that replaces a lost one has no file.
                if (shared > own && Files.exists(file)) {
                    LOG.warn(
                            "This node was reverted to an earlier state. The job verify rebuilds the chunks"
                                    + " that it lacks");
                    REVERTS.in(directory.stateStore()).put(rowId, clock.instant());
                }
                long next = Math.max(own, shared) + 1;
                FileTrees.replace(file, Long.toString(next).getBytes(StandardCharsets.US_ASCII));
                COUNTS.in(directory.stateStore()).put(rowId, next);
                freeBytes = free;
            }
        } catch (ObjectStoreException e) {
            LOG.debug("The node's generation is compared again when the cluster has a quorum", e);
        }
        return uncheckedRevert().isPresent();
    }

    /** A damaged file counts as 0, which costs one check of the chunks. */
    private long readFile() throws IOException {
        String text = Files.exists(file) ? Files.readString(file, StandardCharsets.ISO_8859_1) : "";
        return text.matches("\\d{1,18}") ? Long.parseLong(text) : 0;
    }

    private long sharedCount() {
        return COUNTS.in(directory.stateStore()).find(rowId).orElse(0L);
    }

    /** Returns the time at which a revert was noticed, until {@link #markChecked}. */
    Optional<String> uncheckedRevert() {
        return REVERTS.in(directory.stateStore()).find(rowId).map(Instant::toString);
    }

    void markChecked() {
        try {
            REVERTS.in(directory.stateStore()).delete(rowId);
        } catch (ObjectStoreException e) {
            LOG.debug("The chunks of this reverted node are checked once more", e);
        }
    }

    /** Reports a reverted node until all of its chunks have been checked. */
    public static Optional<Alarm> report(SharedState directory, NodeId node) {
        return REVERTS.in(directory.stateStore()).find(node.toString())
                .map(since -> new Alarm(AlarmKind.NODE_REVERTED.of(node),
                        "It was reverted to an earlier state, and lacks"
                                + " the chunks written since. They are rebuilt from other nodes; spillway job show verify has"
                                + " the progress, and spillway object lost names objects without another copy",
                        since, 1));
    }
}
