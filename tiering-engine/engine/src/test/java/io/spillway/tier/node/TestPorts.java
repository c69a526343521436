package io.spillway.tier.node;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;

import io.spillway.cluster.ClusterNode;
import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.transition.Candidates;
import io.spillway.cluster.api.transition.ContainerBackups;
import io.spillway.cluster.api.transition.Expiry;
import io.spillway.cluster.api.transition.Garbage;
import io.spillway.cluster.api.transition.Metachunks;
import io.spillway.cluster.api.transition.RemoteObjects;
import io.spillway.cluster.api.transition.TransitionState.Epoch;
import io.spillway.cluster.api.transition.Transitions;
import io.spillway.tier.engine.TieringPorts;
import io.spillway.tier.schedule.Leadership;

/** The directory of a node as the engine sees it. */
final class TestPorts {
    private TestPorts() {}

    static TieringPorts.Directory directory(ClusterNode node) {
        var engine = node.directory();
        return new TieringPorts.Directory(engine.transitions(), engine.candidates(), engine.metachunks(),
                engine.garbage(), engine.expiry(), engine.remoteObjects(), engine.backups(), engine.namespaceBackups(),
                engine.stateStore(), engine::time, engine.levels(), engine.history(), engine.history());
    }

    /**
     * The same, in which some containers are damaged, and there is no room for copies of others.
     *
     * @param reads counts how often open intents are read
     */
    static TieringPorts.Directory directory(ClusterNode node, Set<ContainerRef> damaged, Set<ContainerRef> large,
            AtomicInteger reads) {
        TieringPorts.Directory whole = directory(node);
        return new TieringPorts.Directory(
                damaged(Transitions.class, counted(whole.transitions(), reads), damaged),
                damaged(Candidates.class, whole.candidates(), damaged),
                damaged(Metachunks.class, whole.metachunks(), damaged),
                damaged(Garbage.class, whole.garbage(), damaged), damaged(Expiry.class, whole.expiry(), damaged),
                damaged(RemoteObjects.class, whole.objects(), damaged),
                failing(ContainerBackups.class, whole.backups(), "copyTo", large,
                        _ -> new ObjectStoreException.InsufficientStorage("it needs 5 bytes, and 4 are left")),
                whole.namespace(), whole.stateStore(), whole.time(), whole.levels(), whole.history(), whole.queue());
    }

    private static Transitions counted(Transitions whole, AtomicInteger reads) {
        return (Transitions) Proxy.newProxyInstance(Transitions.class.getClassLoader(),
                new Class<?>[]{Transitions.class}, (_, method, arguments) -> {
                    if (method.getName().equals("openIntents") || method.getName().equals("dueIntents")) {
                        reads.incrementAndGet();
                    }
                    return invoke(whole, method, arguments);
                });
    }

    private static Object invoke(Object whole, Method method, Object[] arguments) throws Throwable {
        try {
            return method.invoke(whole, arguments);
        } catch (InvocationTargetException e) {
            throw e.getCause();
        }
    }

    private static <T> T damaged(Class<T> port, T whole, Set<ContainerRef> damaged) {
        return failing(port, whole, "", damaged,
                container -> new ObjectStoreException.Damaged("container " + container + " is damaged"));
    }

    private static <T> T failing(Class<T> port, T whole, String call, Set<ContainerRef> containers,
            Function<ContainerRef, ObjectStoreException> failure) {
        return port.cast(Proxy.newProxyInstance(port.getClassLoader(), new Class<?>[]{port}, (_, method, arguments) -> {
            if (arguments != null && arguments[0] instanceof ContainerRef container
                    && containers.contains(container) && method.getName().startsWith(call)) {
                throw failure.apply(container);
            }
            return invoke(whole, method, arguments);
        }));
    }

    /** A node that is alone. */
    static Leadership always(Epoch epoch) {
        return new Leadership() {
            @Override
            public boolean isLeader() {
                return true;
            }

            @Override
            public Epoch epoch() {
                return epoch;
            }
        };
    }
}
