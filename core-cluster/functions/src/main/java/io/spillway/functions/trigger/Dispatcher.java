package io.spillway.functions.trigger;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.function.BooleanSupplier;

import io.spillway.cluster.api.name.NodeId;
import io.spillway.cluster.api.object.ObjectRef;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.functions.api.Deployment;
import io.spillway.functions.api.Deployments;
import io.spillway.functions.api.Invoker;
import io.spillway.functions.api.Outcome;
import io.spillway.functions.api.Outcome.Status;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
/**
 * Runs an invocation on the node with the best score per running call, among those that hold the object's bytes if any
 * is healthy. If that node is silent or refuses, the invocation runs here.
 */
public final class Dispatcher {
    private static final Logger LOG = LoggerFactory.getLogger(Dispatcher.class);
    private static final Duration FAILED_NODE_BACKOFF = Duration.ofSeconds(5);
    /** Covers the waits for a slot, the compiler and CPU time, which a function's timeout does not count. */
    private static final Duration QUEUEING_ALLOWANCE = Duration.ofMinutes(5);
    private static final long CHECK_MILLIS = 100;

    private final Nodes nodes;
    private final TriggerSite site;
    private final Deployments deployments;
    private final Invoker invoker;
    private final Map<NodeId, Integer> running = new HashMap<>();
    private final Map<NodeId, Long> avoidedUntil = new ConcurrentHashMap<>();

    /** The nodes of the cluster. */
    public interface Nodes {
        NodeId self();

        /** The conscience's scores of the nodes that answer. */
        Map<NodeId, Integer> scores();

        /** The nodes with the object's first bytes; none if it is tiered, gone or stored with its metadata. */
        Set<NodeId> holders(ObjectRef object) throws ObjectStoreException;

        /** Calls {@link Dispatcher#serve} on another node. */
        byte[] call(NodeId node, byte[] request, Duration timeout) throws IOException;
    }

    record Request(String function, int version, String sha256, FunctionEvent event, String leader) {}

    record Result(Status status, String reason) {}

    public Dispatcher(Nodes nodes, TriggerSite site, Deployments deployments, Invoker invoker) {
        this.nodes = nodes;
        this.site = site;
        this.deployments = deployments;
        this.invoker = invoker;
    }

    Result invoke(Deployment function, FunctionEvent event) throws ObjectStoreException, InterruptedException {
        Map<NodeId, Integer> scores = nodes.scores();
        Optional<ObjectRef> object = scores.size() > 1 ? event.object() : Optional.empty();
        NodeId node = reserve(scores, object.isPresent() ? nodes.holders(object.get()) : Set.of());
        try {
            Optional<Result> remote = node.equals(nodes.self()) ? Optional.empty() : invokeOn(node, function, event);
            return remote.orElseGet(() -> invokeHere(function, event));
        } finally {
            release(node);
        }
    }

    private synchronized NodeId reserve(Map<NodeId, Integer> scores, Set<NodeId> holders) {
        avoidedUntil.values().removeIf(until -> System.nanoTime() - until > 0);
        NodeId best = scores.keySet().stream()
                .filter(node -> scores.getOrDefault(node, 0) > 0 && !avoidedUntil.containsKey(node))
                .max(Comparator.<NodeId, Boolean>comparing(holders::contains)
                        .thenComparingDouble(
                                node -> scores.getOrDefault(node, 0) / (1.0 + running.getOrDefault(node, 0)))
                        .thenComparing(nodes.self()::equals))
                .orElse(nodes.self());
        running.merge(best, 1, Integer::sum);
        return best;
    }

    private synchronized void release(NodeId node) {
        running.merge(node, -1, Integer::sum);
    }

    private Optional<Result> invokeOn(NodeId node, Deployment function, FunctionEvent event)
            throws InterruptedException {
        byte[] request = encode(new Request(function.id().toString(), function.version(), function.sha256(), event,
                site.leaderOf(event.bucket())));
        Optional<Result> result = callWhile(() -> nodes.scores().containsKey(node),
                () -> decode(nodes.call(node, request, function.limits().timeout().plus(QUEUEING_ALLOWANCE)),
                        Result.class))
                .filter(answer -> answer.status != Status.DEFERRED);
        if (result.isEmpty()) {
            avoidedUntil.put(node, System.nanoTime() + FAILED_NODE_BACKOFF.toNanos());
        }
        return result;
    }

    private Result invokeHere(Deployment function, FunctionEvent event) {
        Outcome outcome = invoker.invoke(function, event.invocation(), InputStream.nullInputStream(),
                OutputStream.nullOutputStream());
        return new Result(outcome.status(), outcome.reason());
    }

    /** Runs an invocation for the leader. A change of leader aborts it, so that it cannot overtake later events. */
    public byte[] serve(byte[] message) {
        Request request = decode(message, Request.class);
        long term = site.term();
        Optional<Deployment> function = deployments.current().stream()
                .filter(known -> known.id().toString().equals(request.function)
                        && known.version() == request.version && known.sha256().equals(request.sha256))
                .findFirst();
        Result result = new Result(Status.DEFERRED, "this node cannot run the function now");
        try {
            if (function.isPresent()) {
                result = callWhile(
                        () -> site.term() == term && site.leaderOf(request.event.bucket()).equals(request.leader),
                        () -> invokeHere(function.get(), request.event))
                        .orElse(result);
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
        return encode(result);
    }

    /** Runs the call and returns its result, or empty if it fails or is no longer wanted. */
    private static Optional<Result> callWhile(BooleanSupplier wanted, Callable<Result> call)
            throws InterruptedException {
        var task = new FutureTask<>(call);
        Thread thread = Thread.startVirtualThread(task);
        try {
            while (!thread.join(Duration.ofMillis(CHECK_MILLIS))) {
                if (!wanted.getAsBoolean()) {
                    return Optional.empty();
                }
            }
            return Optional.of(task.get());
        } catch (ExecutionException e) {
            LOG.debug("a dispatched invocation failed; the leader runs it instead", e);
            return Optional.empty();
        } finally {
            task.cancel(true);
        }
    }

    private static byte[] encode(Record value) {
        return Json.write(value).getBytes(StandardCharsets.UTF_8);
    }

    private static <T extends Record> T decode(byte[] message, Class<T> type) {
        return Json.read(new String(message, StandardCharsets.UTF_8), type);
    }
}
