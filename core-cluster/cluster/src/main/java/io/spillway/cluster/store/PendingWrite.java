package io.spillway.cluster.store;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

import io.spillway.cluster.api.change.Origin;
import io.spillway.cluster.api.location.Location.ChunkReplica;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.name.StoragePolicyName;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.object.ObjectWriter.WriteCondition;
import io.spillway.cluster.api.object.RequestContext;
import io.spillway.cluster.directory.ContainerCommand;
import io.spillway.cluster.directory.ContainerEntries.ContainerEntry;
import io.spillway.cluster.directory.Metachunk;
import io.spillway.cluster.directory.ObjectCommand;
import io.spillway.cluster.directory.Outcome;
import io.spillway.cluster.directory.Refusal;
import io.spillway.cluster.directory.WriteId;
import io.spillway.cluster.placement.StoragePolicies;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A write between its first chunk and its commit. One metachunk is committed in one command; with more, the write is
 * begun in the directory and staged as it grows. A write that is closed without a commit is abandoned there first,
 * and only then do its chunk files go; while the fate of a commit or abandonment is not known they stay, and the sweep
 * of orphans settles them.
 */
final class PendingWrite implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(PendingWrite.class);

    private final LocalNode node;
    private final RequestContext context;
    private final ContainerEntry container;
    private final WriteId id;
    private final ObjectKey key;
    private final List<Metachunk> unstaged = new ArrayList<>();
    private final List<Metachunk> metachunks = new ArrayList<>();
    private @Nullable SealBatch batch;
    private @Nullable CompletableFuture<Metachunk> sealing;
    private Set<StoragePolicyName> placeable = Set.of();
    private boolean begun;
    private boolean settled;

    PendingWrite(LocalNode node, RequestContext context, ContainerEntry container, WriteId id, ObjectKey key) {
        this.node = node;
        this.context = context;
        this.container = container;
        this.id = id;
        this.key = key;
    }

    WriteId id() {
        return id;
    }

    ObjectKey key() {
        return key;
    }

    ContainerEntry container() {
        return container;
    }

    /** Takes ownership of a metachunk whose chunk files are durable. */
    void add(Metachunk metachunk) {
        unstaged.add(metachunk);
        metachunks.add(metachunk);
    }

    /**
     * Lets the last metachunk be sealed in the background, until {@link #awaitSealed}.
     *
     * @param checked the storage policies for which the batch has found writable volumes
     */
    void joinBatch(SealBatch others, Set<StoragePolicyName> checked) {
        batch = others;
        placeable = checked;
    }

    /** Throws unless enough volumes take writes. */
    void requirePlaceable(StoragePolicies.NamedPolicy policy) throws ObjectStoreException {
        if (!placeable.contains(policy.name())) {
            node.placement().place(policy.policy().asCopies(node.conscience().nodeCount()), Set.of());
        }
    }

    /** Seals and adds the last metachunk, and closes its writer. */
    void sealLast(MetachunkWriter writer, MetachunkWriter.MetachunkDescriptor descriptor) throws ObjectStoreException {
        if (batch != null) {
            sealing = batch.seal(writer, descriptor);
            return;
        }
        try (writer) {
            add(writer.seal(descriptor));
        }
    }

    void awaitSealed() throws ObjectStoreException {
        CompletableFuture<Metachunk> last = sealing;
        if (last != null) {
            sealing = null;
            add(SealBatch.await(last));
        }
    }

    boolean isStaged() {
        return begun;
    }

    /** Returns all added metachunks, staged or not. */
    List<Metachunk> metachunks() {
        return List.copyOf(metachunks);
    }

    /** Records the metachunks so far in the directory, before more are written. */
    void stage() throws ObjectStoreException {
        if (unstaged.isEmpty()) {
            return;
        }
        if (!begun) {
            // Set the flag first, so that close abandons the write even if the outcome is unknown.
            begun = true;
            applyCommand(new ObjectCommand.BeginWrite(container.ref(), id, key));
        }
        applyCommand(new ObjectCommand.StageMetachunks(container.ref(), id, unstaged));
        unstaged.clear();
    }

    private void applyCommand(ContainerCommand command) throws ObjectStoreException {
        node.apply(context, command, subject());
    }

    private CommandSubject subject() {
        return CommandSubject.of(container.name(), key, WriteCondition.ALWAYS);
    }

    /** Returns the metachunks that the commit must include. */
    List<Metachunk> unstaged() {
        return List.copyOf(unstaged);
    }

    /**
     * Commits the write, handing its chunk files to the directory unless the commit is definitely refused. The files
     * are kept after any other failure, since the log entry may still be applied.
     */
    Outcome.Applied commit(Origin.Way way, ContainerCommand command, CommandSubject subject)
            throws ObjectStoreException {
        beginCommit();
        Outcome outcome = node.propose(context, way, command);
        endCommit(outcome);
        return subject.requireApplied(outcome);
    }

    static Outcome.Written requireWritten(Outcome.Applied applied) {
        if (applied instanceof Outcome.Written written) {
            return written;
        }
        throw new IllegalStateException("the directory answered a write with " + applied);
    }

    /** Keeps the chunk files from now on, because a command that names them may be applied. */
    void beginCommit() {
        settled = true;
    }

    void endCommit(Outcome outcome) {
        settled = !isPermanentlyRefused(outcome);
    }

    /**
     * Returns whether the commit can never apply. A refusal by a damaged database is not final, since log replay may
     * apply the commit after repair.
     */
    static boolean isPermanentlyRefused(Outcome outcome) {
        return outcome instanceof Outcome.Refused(Refusal refusal) && !(refusal instanceof Refusal.Damaged)
                && !(refusal instanceof Refusal.WriteCommitted);
    }

    @Override
    public void close() {
        if (settled) {
            return;
        }
        settled = true;
        try {
            awaitSealed();
        } catch (ObjectStoreException _) {
            // A failed seal has removed its own files.
        }
        if (begun && !abandon()) {
            LOG.warn("Cannot confirm that write {} of {} was aborted; its chunks remain until the orphan sweep", id,
                    container.name());
            return;
        }
        List<ChunkReplica> left = new LocalReplicas(node.conscience())
                .delete(metachunks.stream().flatMap(metachunk -> LocalReplicas.of(metachunk.location()).stream())
                        .toList());
        if (!left.isEmpty()) {
            LOG.warn("Chunks {} of an aborted write remain until the orphan sweep", left);
        }
    }

    private boolean abandon() {
        return node.propose(context,
                new ObjectCommand.AbandonWrite(container.ref(), id)) instanceof Outcome.Applied;
    }
}
