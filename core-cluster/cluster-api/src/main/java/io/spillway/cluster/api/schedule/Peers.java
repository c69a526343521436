package io.spillway.cluster.api.schedule;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;

import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.name.NodeId;
import io.spillway.cluster.api.object.ObjectStoreException;

/** Divides background work among the leaders of the metadata groups. The defaults describe a node that is alone. */
public interface Peers {
    Peers NONE = new Peers() {
    };

    /** Whether this node does not lead the bucket's group. */
    default boolean isLedElsewhere(ContainerRef bucket) {
        return false;
    }

    default int groupOf(ContainerRef bucket) {
        return 0;
    }

    /** The groups that this node leads, with their Raft terms. */
    default Map<Integer, Long> ledGroups() {
        return Map.of(0, 0L);
    }

    /** The groups that should have a leader. */
    default Set<Integer> allGroups() {
        return Set.of(0);
    }

    /** Whether no other node has background work. */
    default boolean leadsAll() {
        return true;
    }

    default long rootTerm() {
        return 0;
    }

    /** Waits until this node knows all acknowledged changes of policies, targets and settings. */
    default void awaitRoot() throws ObjectStoreException.Unavailable {}

    /**
     * Does what another node has asked for, with current settings, and on a platform thread since it works on files.
     */
    default <T> T runForPeer(Callable<T> work) throws IOException {
        var task = new FutureTask<>(() -> {
            awaitRoot();
            return work.call();
        });
        Thread.ofPlatform().daemon().name("peer-work").start(task);
        try {
            return task.get();
        } catch (ExecutionException e) {
            if (e.getCause() instanceof RuntimeException defect) {
                throw defect;
            }
            throw new IOException(Objects.requireNonNull(e.getCause()).getMessage(), e);
        } catch (InterruptedException _) {
            task.cancel(true);
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("the node is stopping");
        }
    }

    /**
     * Lets other nodes call {@code own}. The interface's methods take and return plain records, and may be called
     * twice.
     */
    default <S> Service<S> register(Class<S> calls, S own) {
        return new Service<>() {
        };
    }

    @FunctionalInterface
    interface Call<S, T> {
        T on(S node) throws IOException;
    }

    /** What the other nodes have answered, and why the rest have not. */
    record Answers<T>(Map<NodeId, T> given, Map<NodeId, String> failures) {}

    /** Calls one interface on the other nodes. A call ends when its node stops responding. */
    interface Service<S> {
        Duration DEFAULT_TIMEOUT = Duration.ofSeconds(2);

        /** Calls the leader of the bucket's group, through a failover. Empty if the work is this node's. */
        default <T> Optional<T> atLeader(ContainerRef bucket, Call<S, T> call) throws IOException {
            return Optional.empty();
        }

        /** Calls the root's leader. Empty if the work is this node's. */
        default <T> Optional<T> atRoot(Call<S, T> call) throws IOException {
            return Optional.empty();
        }

        /** Calls all other nodes in parallel, and leaves out those that fail. */
        default <T> List<T> atOthers(Duration timeout, Call<S, T> call) {
            return List.of();
        }

        /** Calls all other nodes in parallel, even in a cluster that does not divide its work. */
        default <T> Answers<T> askAll(Duration timeout, Call<S, T> call) {
            return new Answers<>(Map.of(), Map.of());
        }

        default <T> List<T> atOthers(Call<S, T> call) {
            return atOthers(DEFAULT_TIMEOUT, call);
        }
    }
}
