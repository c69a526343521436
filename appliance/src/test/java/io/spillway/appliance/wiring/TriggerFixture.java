package io.spillway.appliance.wiring;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;

import io.spillway.cluster.api.alarm.AlarmBook;
import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.name.NodeId;
import io.spillway.cluster.api.object.ObjectRef;
import io.spillway.cluster.api.schedule.Peers;
import io.spillway.cluster.link.RefusedCall;
import io.spillway.functions.api.Deployment;
import io.spillway.functions.api.Deployments;
import io.spillway.functions.api.FunctionId;
import io.spillway.functions.api.Invocation;
import io.spillway.functions.api.Outcome;
import io.spillway.functions.api.Outcome.Status;
import io.spillway.functions.trigger.ActiveFunction;
import io.spillway.functions.trigger.Dispatcher;
import io.spillway.functions.trigger.FunctionTriggers;
import io.spillway.functions.trigger.TriggerSite;
import io.spillway.functions.trigger.Triggers;

import static org.assertj.core.api.Assertions.assertThat;

/** Triggers on a real node with the bucket "photos". A Java lambda stands for the functions' code. */
final class TriggerFixture implements Deployments, Dispatcher.Nodes, AutoCloseable {
    final TierOnDisk node;
    final AlarmBook alarms = new AlarmBook(Clock.systemUTC());
    final NodeId self = new NodeId(UUID.randomUUID());
    final Map<NodeId, Integer> scores = new ConcurrentHashMap<>();
    final Set<NodeId> holders = ConcurrentHashMap.newKeySet();
    final Queue<NodeId> called = new ConcurrentLinkedQueue<>();
    final Queue<Invocation> succeeded = new ConcurrentLinkedQueue<>();
    final Map<String, Deployment> functions = new ConcurrentHashMap<>();
    volatile Code code = (_, _) -> Status.SUCCEEDED;
    volatile boolean othersRefuse;
    FunctionTriggers triggers;
    private final TriggerSite site;
    private final Dispatcher dispatcher;

    interface Code {
        Status run(String function, Invocation invocation) throws Exception;
    }

    TriggerFixture(Path folder) throws Exception {
        node = TierOnDisk.open(folder);
        node.createBucket("photos");
        site = new FunctionTriggerFactory.Site(node.cluster(), Peers.NONE, alarms);
        dispatcher = new Dispatcher(this, site, this,
                (function, invocation, _, _) -> new Outcome(run(function, invocation), "broken", Optional.empty(),
                        List.of(), List.of(), Duration.ZERO, 0, 0, 0));
        start(Clock.systemUTC());
    }

    private Status run(Deployment function, Invocation invocation) {
        try {
            Status status = code.run(function.id().name(), invocation);
            if (status == Status.SUCCEEDED) {
                succeeded.add(invocation);
            }
            return status;
        } catch (Exception _) {
            return Status.FAILED;
        }
    }

    void start(Clock clock) {
        var directory = node.engine();
        triggers = new FunctionTriggers(this, new FunctionTriggers.Ports(site, directory.changeLog(),
                directory.candidates(), directory.stateStore(), dispatcher, clock));
        triggers.start();
    }

    ActiveFunction deploy(String name, String on, String filter) throws Exception {
        var id = new FunctionId(AccountName.DEFAULT, name);
        functions.put(name, new Deployment(id, 1, Instant.now(), "", List.of(Triggers.parse(on, filter)),
                Optional.empty(), Map.of(), List.of(), new Deployment.Limits(0, Duration.ZERO, 0), 1));
        triggers.sync(id);
        return function(name);
    }

    ActiveFunction function(String name) throws Exception {
        return triggers.find(new FunctionId(AccountName.DEFAULT, name)).orElseThrow();
    }

    void put(String key, int size) throws Exception {
        node.put("photos", key, new byte[size]);
    }

    List<String> keys() {
        return succeeded.stream().map(TriggerFixture::key).toList();
    }

    static String key(Invocation invocation) {
        return invocation.object().orElseThrow().key().value();
    }

    static void await(Callable<Boolean> condition) throws Exception {
        for (int i = 0; i < 6000 && !condition.call(); i++) {
            Thread.sleep(10);
        }
        assertThat(condition.call()).isTrue();
    }

    @Override
    public List<Deployment> current() {
        return List.copyOf(functions.values());
    }

    @Override
    public byte[] module(Deployment function) {
        return new byte[0];
    }

    @Override
    public NodeId self() {
        return self;
    }

    @Override
    public Map<NodeId, Integer> scores() {
        return scores;
    }

    @Override
    public Set<NodeId> holders(ObjectRef object) {
        return holders;
    }

    @Override
    public byte[] call(NodeId other, byte[] request, Duration timeout) throws IOException {
        called.add(other);
        if (othersRefuse) {
            throw new RefusedCall(RefusedCall.NOT_FOUND, "no such route");
        }
        return dispatcher.serve(request);
    }

    @Override
    public void close() {
        triggers.close();
        node.close();
    }
}
