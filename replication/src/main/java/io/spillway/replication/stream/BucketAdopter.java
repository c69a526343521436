package io.spillway.replication.stream;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;

import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.name.NamespaceName;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.directory.ContainerEntries.ContainerEntry;
import io.spillway.cluster.directory.Outcome;
import io.spillway.cluster.directory.Refusal;
import io.spillway.cluster.directory.engine.adapter.DirectoryStream;
import io.spillway.cluster.directory.engine.port.SiteDirectory;
import io.spillway.cluster.store.ArrivingChunks;
import io.spillway.replication.protocol.Message;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Creates, retains and deletes the secondary's buckets to match those that the primary announces. */
final class BucketAdopter {
    private static final Logger LOG = LoggerFactory.getLogger(BucketAdopter.class);

    private final NamespaceName namespace;
    private final SiteDirectory directory;
    private final DirectoryStream stream;
    private final ArrivingChunks chunks;
    private final AnnouncedCoverage coverage;
    /** Caches whether the primary replicates each container, once that is recorded in the container's file. */
    private final Map<ContainerRef, Boolean> replicated = new ConcurrentHashMap<>();

    BucketAdopter(NamespaceName namespace, SiteDirectory directory, DirectoryStream stream, ArrivingChunks chunks,
            AnnouncedCoverage coverage) {
        this.namespace = namespace;
        this.directory = directory;
        this.stream = stream;
        this.chunks = chunks;
        this.coverage = coverage;
    }

    /** Applies the announced buckets, and reports those that cannot be replicated. */
    Message.AccountsApplied adopt(Message.Accounts accounts) throws ObjectStoreException {
        Map<String, String> problems = new TreeMap<>();
        List<String> kept = new ArrayList<>();
        removeDeletedBuckets(accounts, problems, kept);
        for (ContainerEntry container : accounts.containers()) {
            String name = container.name().value();
            // A rollback may have brought a deleted bucket back.
            if (directory.findContainer(container.ref()).filter(known -> known.state() != ContainerEntry.State.DRAINING)
                    .isEmpty()) {
                // A dropped bucket's file no longer tells which of its arrivals were swept as orphans.
                chunks.discardUncommitted(container.ref()::equals);
                problem(directory.adoptContainer(container)).ifPresent(problem -> problems.put(name,
                        kept.contains(name)
                                ? "the other site keeps the copy of a deleted bucket of this name; to replicate this"
                                        + " one, create it again under another name"
                                : problem));
            } else if (isOwn(container.ref()) && !keepsCopy(container.ref())) {
                problems.put(name,
                        "the other site has a bucket of this name itself, which was never replicated; to replicate"
                                + " this one, create it again under another name");
            }
        }
        replicated.keySet().retainAll(primaryContainers(accounts));
        for (ContainerEntry container : accounts.containers()) {
            // A replica that is still retained accepts no changes, so report the failure to make the primary announce
            // it again.
            updateRetention(container.ref(), /* isSent= */ true)
                    .ifPresent(problem -> problems.putIfAbsent(container.name().value(), problem));
        }
        for (ContainerRef other : accounts.others()) {
            Optional<String> _ = updateRetention(other, /* isSent= */ false);
        }
        coverage.replace(accounts, accounts.containers().stream().map(container -> container.name().value())
                .filter(problems::containsKey).sorted().toList());
        return new Message.AccountsApplied(problems, kept, accounts.others().stream()
                .filter(other -> Boolean.FALSE.equals(replicated.get(other)) && hasContents(other)).toList(),
                Optional.empty());
    }

    List<AccountName> accounts() {
        return directory.accounts().stream().filter(namespace::contains).toList();
    }

    /** Returns whether clients write to the container here. One that is still being created counts as the peer's. */
    boolean isOwn(ContainerRef container) {
        try {
            return stream.isWriting(container);
        } catch (ObjectStoreException _) {
            return false;
        }
    }

    /** A namesake of the primary's bucket is no copy of it, once a failover has set all its objects aside. */
    private boolean hasContents(ContainerRef container) {
        try {
            return isHere(container) && stream.replicationState(container).position() > 0;
        } catch (ObjectStoreException _) {
            return false;
        }
    }

    private static Optional<String> problem(Outcome made) {
        return switch (made) {
            case Outcome.Applied _ -> Optional.empty();
            case Outcome.Refused(Refusal.NameTaken(AccountName owner)) ->
                Optional.of("the other site has another bucket of this name, of account " + owner
                        + "; copy the objects to a bucket of another name, and delete or deselect this one");
            case Outcome.Refused(Refusal.ContainerNotEmpty _) ->
                Optional.of("it is deleted at the primary, and the secondary still has objects in it");
            case Outcome.Refused(Refusal refusal) -> Optional.of(refusal.reason());
            case Outcome.Unknown(String reason) -> Optional.of(reason);
        };
    }

    /** Deletes the buckets that the primary has deleted, once they are empty. Each announcement retries. */
    private void removeDeletedBuckets(Message.Accounts accounts, Map<String, String> problems, List<String> kept) {
        Set<ContainerRef> there = primaryContainers(accounts);
        for (AccountName account : accounts()) {
            for (ContainerEntry container : directory.containersOf(account)) {
                if (!there.contains(container.ref()) && isFollowing(container.ref())) {
                    problem(container).ifPresent(problem -> {
                        if (keepsCopy(container.ref())) {
                            kept.add(container.name().value());
                        } else {
                            problems.put(container.name().value(), problem);
                        }
                    });
                }
            }
        }
    }

    /** Deletes a bucket unless it has divergent writes, and returns why it remains. */
    private Optional<String> problem(ContainerEntry container) {
        long left;
        try {
            left = stream.countLeftBehind(container.ref());
            if (left == 0 && stream.divergentChanges(container.ref(), 0, 1).stream()
                    .anyMatch(change -> change.position() == 0)) {
                return Optional.of("only the secondary has it, where its settings were left behind; take or drop them,"
                        + " with: spillway site divergent take " + container.name() + " --settings");
            }
        } catch (ObjectStoreException e) {
            return Optional.of(String.valueOf(e.getMessage()));
        }
        return left == 0
                ? problem(directory.deleteContainer(container.ref()))
                : Optional.of("only the secondary has it, where " + left
                        + " objects were left behind; take or drop them, with: spillway site divergent take "
                        + container.name() + " --all");
    }

    boolean isHere(ContainerRef container) {
        return directory.findContainer(container).filter(entry -> !entry.state().isCreating()).isPresent();
    }

    private static Set<ContainerRef> primaryContainers(Message.Accounts accounts) {
        Set<ContainerRef> there = new HashSet<>(accounts.others());
        accounts.containers().forEach(container -> there.add(container.ref()));
        return there;
    }

    /**
     * Retains a replica unchanged while the primary does not replicate its bucket, and releases it when replication
     * resumes.
     */
    private Optional<String> updateRetention(ContainerRef container, boolean isSent) {
        if (Boolean.valueOf(isSent).equals(replicated.get(container)) || !isHere(container)) {
            return Optional.empty();
        }
        try {
            boolean kept = stream.isReplicaRetained(container, ChangeSender.FOLLOWER);
            if (isSent && kept) {
                stream.endReplicaRetention(container, ChangeSender.FOLLOWER);
            } else if (!isSent && !kept) {
                if (stream.isWriting(container)) {
                    // Clients write to this bucket here, so it is not a replica.
                    return Optional.empty();
                }
                stream.retainReplica(container, ChangeSender.FOLLOWER);
            }
            replicated.put(container, isSent);
            return Optional.empty();
        } catch (ObjectStoreException e) {
            LOG.warn("the replication state of bucket {} could not be updated", container, e);
            return Optional.of(String.valueOf(e.getMessage()));
        }
    }

    private boolean keepsCopy(ContainerRef container) {
        try {
            return stream.isReplicaRetained(container, ChangeSender.FOLLOWER);
        } catch (ObjectStoreException _) {
            return false;
        }
    }

    private boolean isFollowing(ContainerRef container) {
        try {
            return !stream.isWriting(container);
        } catch (ObjectStoreException _) {
            return false;
        }
    }
}
