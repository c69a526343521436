package io.spillway.functions.runtime;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

import com.dylibso.chicory.wabt.Wat2Wasm;
import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.name.StoragePolicyName;
import io.spillway.cluster.api.object.BytesSource;
import io.spillway.cluster.api.object.InMemoryObjectStore;
import io.spillway.cluster.api.object.KeyRights;
import io.spillway.cluster.api.object.ObjectRef;
import io.spillway.cluster.api.object.ObjectStat;
import io.spillway.cluster.api.object.ObjectStore;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.object.ObjectWriter;
import io.spillway.cluster.api.object.RequestContext;
import io.spillway.cluster.api.object.RequestContext.Principal;
import io.spillway.cluster.api.object.Tags;
import io.spillway.functions.api.Deployment;
import io.spillway.functions.api.Deployment.Limits;
import io.spillway.functions.api.Deployments;
import io.spillway.functions.api.FunctionId;
import io.spillway.functions.api.Invocation;
import io.spillway.functions.api.Outcome;
import io.spillway.functions.api.UsageSource;
import org.junit.jupiter.api.Assertions;

/** A runtime over a store in memory, with the bucket "photos". */
final class RuntimeFixture implements Deployments, AutoCloseable {
    static final Limits LIMITS = new Limits(32 << 20, Duration.ofSeconds(60), 1 << 20);
    static final ContainerName BUCKET = new ContainerName("photos");
    private static final RequestContext OPERATOR = new RequestContext(principal(AccountName.DEFAULT), "test",
            Instant.MAX);

    final Set<String> denied = ConcurrentHashMap.newKeySet();
    final List<UsageSource.UsageEntry> usage = new ArrayList<>();
    final ByteArrayOutputStream output = new ByteArrayOutputStream();
    final WasmRuntime runtime;
    volatile boolean unavailable;
    private final Map<Deployment, byte[]> modules = new ConcurrentHashMap<>();
    private final ObjectStore store = new InMemoryObjectStore((context, action, resource, _) -> {
        if (unavailable) {
            throw new ObjectStoreException.Unavailable("no answer from 10.0.0.7", Duration.ZERO).inTarget("cold");
        }
        if (!Collections.disjoint(denied, context.access().permissions())) {
            throw new ObjectStoreException.AccessDenied(action, resource);
        }
    }, Clock.systemUTC(), new Random(1), List.of(new StoragePolicyName("SINGLE")));

    RuntimeFixture(long memoryBytes, String... allowedHosts) {
        runtime = new WasmRuntime(store, this, (function, _) -> principal(function.id().account()), _ -> usage,
                List.of(allowedHosts), new WasmRuntime.Capacity(4, memoryBytes), Clock.systemUTC());
        Assertions.assertDoesNotThrow(() -> store.createContainer(OPERATOR, BUCKET, Optional.empty()));
    }

    static byte[] wat(String text) {
        return Wat2Wasm.parse(text);
    }

    private static Principal.AccountPrincipal principal(AccountName account) {
        return new Principal.AccountPrincipal(account, "key", KeyRights.ALL);
    }

    Deployment deploy(String account, byte[] wasm, Limits limits, Map<String, String> environment, String... hosts) {
        var function = new Deployment(new FunctionId(new AccountName(account), "f"), modules.size() + 1, Instant.EPOCH,
                "",
                List.of(), Optional.empty(), environment, List.of(hosts), limits, 0);
        modules.put(function, wasm);
        return function;
    }

    static Invocation event(String name, String key) {
        return new Invocation(name, Instant.parse("2027-01-01T00:05:00Z"), Optional.of(ref(key)), 0, Map.of(), 0,
                false);
    }

    Outcome invoke(Deployment function, Invocation invocation, byte... input) {
        output.reset();
        return runtime.invoke(function, invocation, new ByteArrayInputStream(input), output);
    }

    String text() {
        return output.toString(StandardCharsets.UTF_8);
    }

    ObjectStat put(String key, byte[] bytes) throws Exception {
        return store.put(OPERATOR,
                new ObjectWriter.PutRequest(BUCKET, new ObjectKey(key), ObjectStat.ObjectAttributes.NONE,
                        new Tags(Map.of("owner", "ada")), Set.of(), Optional.empty(),
                        ObjectWriter.WriteCondition.ALWAYS),
                BytesSource.of(bytes));
    }

    ObjectStat stat(String key) throws ObjectStoreException {
        return store.stat(OPERATOR, ref(key));
    }

    private static ObjectRef ref(String key) {
        return ObjectRef.current(BUCKET, new ObjectKey(key));
    }

    @Override
    public List<Deployment> current() {
        return List.copyOf(modules.keySet());
    }

    @Override
    public byte[] module(Deployment function) {
        return modules.get(function);
    }

    @Override
    public void close() {
        runtime.close();
    }
}
