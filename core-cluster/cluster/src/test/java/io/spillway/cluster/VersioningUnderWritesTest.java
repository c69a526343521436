package io.spillway.cluster;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;

import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.name.VersionId;
import io.spillway.cluster.api.object.BytesSource;
import io.spillway.cluster.api.object.Containers.Versioning;
import io.spillway.cluster.api.object.KeyRights;
import io.spillway.cluster.api.object.ObjectContent;
import io.spillway.cluster.api.object.ObjectRef;
import io.spillway.cluster.api.object.ObjectStat;
import io.spillway.cluster.api.object.ObjectStat.ObjectAttributes;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.object.ObjectWriter.PutRequest;
import io.spillway.cluster.api.object.ObjectWriter.WriteCondition;
import io.spillway.cluster.api.object.RequestContext;
import io.spillway.cluster.api.object.RequestContext.Principal;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;

/** Two clients enable and suspend the versioning of a bucket all the while, and others write to it. */
class VersioningUnderWritesTest {
    private static final ContainerName BUCKET = new ContainerName("bucket");
    private static final ObjectKey COUNTER = new ObjectKey("counter");
    private static final RequestContext CONTEXT = new RequestContext(
            new Principal.AccountPrincipal(new AccountName("default"), "key-id", KeyRights.ALL), "test", Instant.MAX);
    private static final int WRITERS = 4;
    private static final int WRITES = 60;

    @TempDir
    Path folder;
    private ClusterNode node;

    private record Written(ObjectKey key, Optional<VersionId> id, String body) {}

    private ObjectStat put(ObjectKey key, String body, WriteCondition condition) throws Exception {
        return node.store().put(CONTEXT, new PutRequest(BUCKET, key, ObjectAttributes.NONE, Set.of(), Optional.empty(),
                condition), BytesSource.of(body.getBytes(StandardCharsets.UTF_8)));
    }

    private String read(ObjectRef ref) throws Exception {
        try (ObjectContent content = node.store().get(CONTEXT, ref)) {
            ByteBuffer bytes = ByteBuffer.allocate(100);
            while (content.read(bytes) >= 0) {
                // A few bytes come at once.
            }
            return new String(bytes.array(), 0, bytes.position(), StandardCharsets.UTF_8);
        }
    }

    @Test
    void noAnsweredVersionIsLostAndNoConditionBroken() throws Exception {
        List<Written> written = new ArrayList<>();
        int counted = 0;
        try (ClusterNode open = NodeOnDisk.in(folder).open((_, _, _, _) -> {});
                ExecutorService clients = Executors.newVirtualThreadPerTaskExecutor()) {
            node = open;
            node.store().createContainer(CONTEXT, BUCKET, Optional.empty());
            put(COUNTER, "0", WriteCondition.ALWAYS);
            AtomicBoolean end = new AtomicBoolean();
            for (int i = 0; i < 2; i++) {
                Future<?> _ = clients.submit(() -> {
                    for (int n = 0; !end.get(); n++) {
                        node.store().setVersioning(CONTEXT, BUCKET,
                                n % 2 == 0 ? Versioning.ENABLED : Versioning.SUSPENDED);
                    }
                    return null;
                });
            }
            List<Future<List<Written>>> writers = new ArrayList<>();
            List<Future<Integer>> counters = new ArrayList<>();
            for (int i = 0; i < WRITERS; i++) {
                ObjectKey key = new ObjectKey("k" + i);
                writers.add(clients.submit(() -> write(key)));
                counters.add(clients.submit(this::count));
            }
            try {
                for (Future<List<Written>> writer : writers) {
                    written.addAll(writer.get());
                }
                for (Future<Integer> counter : counters) {
                    counted += counter.get();
                }
            } finally {
                end.set(true);
            }

            assertThat(read(ObjectRef.current(BUCKET, COUNTER))).as("each success counts once").isEqualTo("" + counted);
            for (int i = 0; i < WRITERS; i++) {
                assertThat(read(ObjectRef.current(BUCKET, new ObjectKey("k" + i)))).isEqualTo("" + (WRITES - 1));
            }
            List<Written> kept = written.stream()
                    .filter(each -> each.id.filter(id -> !id.equals(VersionId.NULL)).isPresent()).toList();
            assertThat(kept).as("some were written while versions were kept").isNotEmpty();
            for (Written each : kept) {
                assertThat(read(ObjectRef.current(BUCKET, each.key).atVersion(each.id.orElseThrow())))
                        .isEqualTo(each.body);
            }
        }
    }

    private List<Written> write(ObjectKey key) throws Exception {
        List<Written> written = new ArrayList<>();
        for (int n = 0; n < WRITES; n++) {
            written.add(new Written(key, put(key, "" + n, WriteCondition.ALWAYS).publicId(), "" + n));
        }
        return written;
    }

    /** Adds one, if nobody else has meanwhile. Answers how often that was so. */
    private int count() throws Exception {
        int successes = 0;
        for (int n = 0; n < WRITES; n++) {
            try (ObjectContent now = node.store().get(CONTEXT, ObjectRef.current(BUCKET, COUNTER))) {
                ByteBuffer bytes = ByteBuffer.allocate(100);
                while (now.read(bytes) >= 0) {
                    // A few bytes come at once.
                }
                int value = Integer.parseInt(new String(bytes.array(), 0, bytes.position(), StandardCharsets.UTF_8));
                put(COUNTER, "" + (value + 1), new WriteCondition.IfMatch(now.stat().etag()));
                successes++;
            } catch (ObjectStoreException.PreconditionFailed _) {
                // Somebody else was faster.
            }
        }
        return successes;
    }
}
