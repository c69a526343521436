package io.spillway.functions.registry;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.time.InstantSource;
import java.util.Base64;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

import io.spillway.cluster.api.object.KeyRights;
import io.spillway.cluster.api.object.ObjectContent;
import io.spillway.cluster.api.object.ObjectRef;
import io.spillway.cluster.api.object.ObjectStat;
import io.spillway.cluster.api.object.ObjectStore;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.object.RequestContext;
import io.spillway.functions.api.Deployment;
import io.spillway.functions.api.Invocation;
import io.spillway.functions.api.Invoker;
import io.spillway.functions.api.Outcome;
import io.spillway.functions.api.Trigger;
import io.spillway.line.BulkInput;

/** Runs a function once without effects, as its trigger would. */
public final class DryRuns {
    /** The output travels in one API response. */
    private static final int MAX_OUTPUT_BYTES = 1 << 20;

    private final Invoker invoker;
    private final ObjectStore store;
    private final InstantSource clock;

    /** @param output the first MiB of {@code outputBytes}, in Base64 */
    public record Result(String event, Outcome outcome, String output, long outputBytes) {}

    public DryRuns(Invoker invoker, ObjectStore store, InstantSource clock) {
        this.invoker = invoker;
        this.store = store;
        this.clock = clock;
    }

    /** @param object must belong to the function's account; without one, the function runs as if scheduled */
    public Result run(Deployment function, Optional<ObjectRef> object, Map<String, String> parameters)
            throws ObjectStoreException {
        if (object.isEmpty()) {
            return invoke(function, "Schedule", Optional.empty(), parameters, InputStream.nullInputStream());
        }
        var owner = new RequestContext(
                new RequestContext.Principal.AccountPrincipal(function.id().account(), "function-test", KeyRights.ALL),
                "function-test",
                clock.instant().plus(function.limits().timeout()).plusSeconds(60));
        String event = event(function, object.get());
        if (!event.equals("Get") && !event.equals("Put")) {
            return invoke(function, event, Optional.of(store.stat(owner, object.get())), parameters,
                    InputStream.nullInputStream());
        }
        try (ObjectContent content = store.get(owner, object.get())) {
            return invoke(function, event, Optional.of(content.stat()), parameters, new Input(content));
        }
    }

    private Result invoke(Deployment function, String event, Optional<ObjectStat> object,
            Map<String, String> parameters, InputStream input) {
        var output = new Output();
        Outcome outcome = invoker.invoke(function, new Invocation(event, clock.instant(), object.map(ObjectStat::ref),
                object.map(ObjectStat::size).orElse(0L), parameters, 0, /* dryRun= */ true), input, output);
        return new Result(event, outcome, Base64.getEncoder().encodeToString(output.kept.toByteArray()), output.bytes);
    }

    /** Returns the event of the first trigger that covers the object, or else of the first bucket trigger. */
    private static String event(Deployment function, ObjectRef object) {
        Map<String, String> events = new LinkedHashMap<>();
        for (Trigger trigger : function.triggers()) {
            switch (trigger) {
                case Trigger.Get(var bucket, var prefix, _) -> events.putIfAbsent(bucket + "/" + prefix, "Get");
                case Trigger.Put(var bucket, var prefix, _) -> events.putIfAbsent(bucket + "/" + prefix, "Put");
                case Trigger.Event(var event, var bucket, var prefix, _) -> events.putIfAbsent(bucket + "/" + prefix,
                        event.replace("s3:", "").replace("Removed:*", "Removed:Delete")
                                .replace("Expiration:*", "Expiration:Delete").replace("*", "Put"));
                case Trigger.Schedule _ -> {
                    // It concerns no object.
                }
            }
        }
        String path = object.container() + "/" + object.key().value();
        return events.entrySet().stream().min(Comparator.comparing(entry -> !path.startsWith(entry.getKey())))
                .map(Map.Entry::getValue).orElse("Batch");
    }

    private static final class Input extends BulkInput {
        private final ObjectContent content;

        Input(ObjectContent content) {
            this.content = content;
        }

        @Override
        public int read(byte[] target, int offset, int length) throws IOException {
            try {
                return length == 0 ? 0 : content.read(ByteBuffer.wrap(target, offset, length));
            } catch (ObjectStoreException e) {
                throw new IOException(e.clientMessage(), e);
            }
        }
    }

    private static final class Output extends OutputStream {
        private final ByteArrayOutputStream kept = new ByteArrayOutputStream();
        private long bytes;

        @Override
        public void write(int one) {
            write(new byte[]{(byte) one}, 0, 1);
        }

        @Override
        public void write(byte[] source, int offset, int length) {
            kept.write(source, offset, Math.min(length, MAX_OUTPUT_BYTES - kept.size()));
            bytes += length;
        }
    }
}
