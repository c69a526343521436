package io.spillway.cluster.store;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.stream.Stream;

import io.spillway.cluster.ClusterNode;
import io.spillway.cluster.NodeOnDisk;
import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.object.BytesSource;
import io.spillway.cluster.api.object.KeyRights;
import io.spillway.cluster.api.object.ObjectRef;
import io.spillway.cluster.api.object.ObjectStat.ObjectAttributes;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.object.ObjectWriter.PutRequest;
import io.spillway.cluster.api.object.ObjectWriter.WriteCondition;
import io.spillway.cluster.api.object.RequestContext;
import io.spillway.cluster.api.object.RequestContext.Principal;
import io.spillway.cluster.api.transition.Intent.Generation;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

class RecalledChunksTest {
    private static final ContainerName CONTAINER = new ContainerName("bucket");
    private static final ObjectKey KEY = new ObjectKey("key");
    private static final RequestContext CONTEXT = new RequestContext(
            new Principal.AccountPrincipal(new AccountName("default"), "key-id", KeyRights.ALL), "test", Instant.MAX);

    @TempDir
    Path folder;

    @Test
    void bytesThatAreNotThoseThatWereStoredAreRefusedAndNotKept() throws Exception {
        byte[] body = new byte[300_000];
        new Random(1).nextBytes(body);
        try (ClusterNode node = NodeOnDisk.in(folder).open(new AccountAuthoriser())) {
            node.store().createContainer(CONTEXT, CONTAINER, Optional.empty());
            node.store().put(CONTEXT, new PutRequest(CONTAINER, KEY, ObjectAttributes.NONE, Set.of(),
                    Optional.of(NodeOnDisk.SINGLE), WriteCondition.ALWAYS), BytesSource.of(body));
            ContainerRef container = node.directory().findContainer(CONTAINER).orElseThrow().ref();
            Generation generation = node.directory().candidates().current(container, KEY).orElseThrow().generation();
            String write = node.localChunks().beginWrite(container, generation);

            byte[] other = body.clone();
            other[290_000] ^= 1;
            assertThatExceptionOfType(ObjectStoreException.Damaged.class).isThrownBy(
                    () -> node.localChunks().store(container, generation, write, BytesSource.of(other)))
                    .withMessageContaining("metachunk 0 of bucket/key does not match its checksums");
            assertThat(chunkFiles()).isEqualTo(1);

            assertThat(node.localChunks().store(container, generation, write, BytesSource.of(body))).hasSize(1);
            assertThat(chunkFiles()).isEqualTo(2);
        }
    }

    @Test
    void smallVersionsAreReadTogetherAndWhatCannotBeReadIsLeftOut() throws Exception {
        try (ClusterNode node = NodeOnDisk.in(folder).open(new AccountAuthoriser())) {
            node.store().createContainer(CONTEXT, CONTAINER, Optional.empty());
            ContainerRef container = node.directory().findContainer(CONTAINER).orElseThrow().ref();
            Generation inFile = put(node, "in a file", 300_000);
            Generation inDirectory = put(node, "in the directory", 100);
            Generation damaged = put(node, "damaged", 20_000);
            for (Path file : files()) {
                if (Files.size(file) == 20_000) {
                    Files.write(file, new byte[20_000]);
                }
            }
            Generation gone = put(node, "gone", 100);
            node.store().delete(CONTEXT, ObjectRef.current(CONTAINER, gone.key()), WriteCondition.ALWAYS);

            var read = node.localChunks().read(container, List.of(inFile, inDirectory, damaged, gone));
            assertThat(read).containsOnlyKeys(inFile, inDirectory);
            assertThat(read.get(inFile)).isEqualTo(body(300_000));
            assertThat(read.get(inDirectory)).isEqualTo(body(100));
        }
    }

    private static Generation put(ClusterNode node, String key, int length) throws Exception {
        node.store().put(CONTEXT, new PutRequest(CONTAINER, new ObjectKey(key), ObjectAttributes.NONE, Set.of(),
                Optional.of(NodeOnDisk.SINGLE), WriteCondition.ALWAYS), BytesSource.of(body(length)));
        return node.directory().candidates()
                .current(node.directory().findContainer(CONTAINER).orElseThrow().ref(), new ObjectKey(key))
                .orElseThrow().generation();
    }

    private static byte[] body(int length) {
        byte[] body = new byte[length];
        new Random(length).nextBytes(body);
        return body;
    }

    private List<Path> files() throws IOException {
        try (Stream<Path> files = Files.walk(folder)) {
            return files.filter(file -> Files.isRegularFile(file) && file.toString().contains("/chunks/")).toList();
        }
    }

    private long chunkFiles() throws IOException {
        return files().size();
    }
}
