package io.spillway.functions.request;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.ReadableByteChannel;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

import io.spillway.cluster.api.object.Checksum.ChecksumAlgorithm;
import io.spillway.cluster.api.object.ObjectContent;
import io.spillway.cluster.api.object.ObjectFilters;
import io.spillway.cluster.api.object.ObjectRef;
import io.spillway.cluster.api.object.ObjectSource;
import io.spillway.cluster.api.object.ObjectStat;
import io.spillway.cluster.api.object.ObjectStat.ObjectAttributes;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.object.ObjectWriter.PutRequest;
import io.spillway.cluster.api.object.RequestContext;
import io.spillway.functions.api.Deployment;
import io.spillway.functions.api.Invocation;
import io.spillway.functions.api.Invoker;
import io.spillway.functions.api.Outcome;
/** Passes one request's body through the functions that apply to it, in order. Any failure fails the request. */
final class Pipeline {
    private final List<Deployment> functions;
    private final Invoker invoker;
    private final BufferBudget budget;
    private final Instant time;
    private final boolean nested;
    private BodyBuffer body;
    private Optional<String> contentType = Optional.empty();

    Pipeline(List<Deployment> functions, Invoker invoker, BufferBudget budget, Instant time, boolean nested) {
        this.functions = functions;
        this.invoker = invoker;
        this.budget = budget;
        this.time = time;
        this.nested = nested;
        body = new BodyBuffer(budget, functions.getFirst().id().account());
    }

    ObjectContent get(RequestContext context, ObjectContent stored) throws ObjectStoreException {
        ObjectStat object = stored.stat();
        boolean served = false;
        try (stored) {
            if (context.access().source().isPresent()) {
                throw new ObjectStoreException.FunctionRefused(
                        "a function transforms reads of " + object.ref().container() + "/"
                                + object.ref().key() + ", so it cannot be copied; exclude it from the trigger first");
            }
            body.fill(object.size(), stored::read);
            for (Deployment function : functions) {
                replace(run(function, "Get", object.ref()));
            }
            ObjectContent output = new FunctionOutput(object, typed(object.attributes()), body);
            served = true;
            return output;
        } catch (IOException e) {
            throw new ObjectStoreException.Unavailable(object.ref() + " cannot be read: " + e.getMessage(),
                    Duration.ofSeconds(1), e);
        } finally {
            if (!served) {
                body.close();
            }
        }
    }

    ObjectStat put(PutRequest request, ObjectSource sent, ObjectFilters.Write store)
            throws ObjectStoreException, IOException {
        try {
            receive(sent);
            for (Deployment function : functions) {
                BodyBuffer output = run(function, "Put", ObjectRef.current(request.container(), request.key()));
                if (output.size() > 0) {
                    replace(output);
                }
            }
            return store.put(
                    new PutRequest(request.container(), request.key(), typed(request.attributes()), request.tags(),
                            request.checksums(), request.storagePolicy(), request.condition(), request.lock()),
                    new Accepted(Channels.newChannel(body.stream()), OptionalLong.of(body.size()), sent.hasChecksum(),
                            sent.announcedAlgorithm()));
        } finally {
            body.close();
        }
    }

    /** The store sees only the functions' result, so the client's length and checksums are verified here. */
    private void receive(ObjectSource sent) throws ObjectStoreException, IOException {
        body.fill(sent.length().orElse(0), sent::read);
        if (sent.length().orElse(body.size()) != body.size()) {
            throw new ObjectStoreException.WrongLength(sent.length().getAsLong(), body.size());
        }
        for (var expected : sent.expectedChecksums().entrySet()) {
            if (!Arrays.equals(expected.getValue(), body.checksum(expected.getKey()))) {
                throw new ObjectStoreException.ChecksumMismatch(expected.getKey());
            }
        }
    }

    private BodyBuffer run(Deployment function, String event, ObjectRef object) throws ObjectStoreException {
        if (nested) {
            // Two accounts' functions could otherwise call each other without end.
            throw new ObjectStoreException.FunctionRefused(
                    object + " is guarded by a function, so another account's function cannot access it");
        }
        BodyBuffer output = new BodyBuffer(budget, function.id().account());
        try {
            Outcome outcome = invoker.invoke(function,
                    new Invocation(event, time, Optional.of(object), body.size(), Map.of(), 0, false),
                    body.stream(), output);
            output.requireComplete();
            String name = "function " + function.id().name();
            contentType = switch (outcome.status()) {
                case SUCCEEDED -> outcome.contentType().or(() -> contentType);
                case REJECTED ->
                    throw new ObjectStoreException.FunctionRefused(name + " rejected the object: " + outcome.reason());
                // The reason may quote the data that the function was to redact.
                case FAILED -> throw new ObjectStoreException.FunctionRefused(name
                        + " failed; its owner finds the cause with: spillway function logs " + function.id().name());
                case DEFERRED -> throw new ObjectStoreException.Unavailable(
                        name + " cannot run now: " + outcome.reason(), Duration.ofSeconds(1));
            };
            return output;
        } catch (ObjectStoreException | RuntimeException e) {
            output.close();
            throw e;
        }
    }

    private void replace(BodyBuffer output) {
        body.close();
        body = output;
    }

    private ObjectAttributes typed(ObjectAttributes attributes) {
        Map<String, String> headers = new HashMap<>(attributes.headers());
        contentType.ifPresent(type -> headers.put("content-type", type));
        return new ObjectAttributes(headers, attributes.metadata());
    }

    private record Accepted(ReadableByteChannel bytes, OptionalLong length, boolean hasChecksum,
            Optional<ChecksumAlgorithm> announcedAlgorithm) implements ObjectSource {
        @Override
        public int read(ByteBuffer target) throws IOException {
            return bytes.read(target);
        }

        @Override
        public Map<ChecksumAlgorithm, byte[]> expectedChecksums() {
            return Map.of();
        }
    }
}
