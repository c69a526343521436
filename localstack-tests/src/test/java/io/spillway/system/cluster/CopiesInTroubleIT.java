package io.spillway.system.cluster;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;

import io.spillway.system.appliance.Bucket;
import io.spillway.system.appliance.Poll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.services.s3.model.S3Exception;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/** A copy fails while it is written, or is damaged later. */
@Tag("faults")
class CopiesInTroubleIT {
    private static final Duration PATIENCE = Duration.ofMinutes(1);
    /** So that each object is one chunk. */
    private static final String WHOLE = "metachunk.size=16MiB";

    @TempDir
    Path folder;
    private final byte[] bytes = new byte[8 << 20];
    private final AtomicInteger killed = new AtomicInteger(-1);

    CopiesInTroubleIT() {
        new Random(1).nextBytes(bytes);
    }

    /** An election can leave the outcome of CreateBucket unknown, so this request is retried. */
    private static void createBucket(Nodes nodes) throws IOException {
        try (Bucket bucket = nodes.bucket(0, "films")) {
            bucket.create();
        }
    }

    /** The bytes. When half of them are read, a node is killed that is writing a copy and is not the one that was asked. */
    private InputStream killing(Nodes nodes, int asked) {
        int half = bytes.length / 2;
        InputStream kill = new InputStream() {
            @Override
            public int read() throws IOException {
                Poll.awaitThat("a copy on another node", PATIENCE, () -> {
                    killed.set(IntStream.range(0, 3).filter(node -> node != asked && !nodes.chunks(node).isEmpty())
                            .findFirst().orElse(-1));
                    return killed.get() >= 0;
                });
                nodes.node(killed.get()).close();
                return -1;
            }
        };
        return new SequenceInputStream(Collections.enumeration(List.of(new ByteArrayInputStream(bytes, 0, half), kill,
                new ByteArrayInputStream(bytes, half, half))));
    }

    @Test
    void aWriteOfThreeCopiesGoesOnWithTwoAndGetsTheThirdLater() throws Exception {
        try (Nodes nodes = Nodes.start(folder, 3, WHOLE, "storage-policies.triple=copies(3)",
                "storage-policy.default=triple")) {
            createBucket(nodes);
            int leader = nodes.leader(0);
            try (Bucket bucket = nodes.withoutRetries(leader, "films")) {
                awaitAllTakeWrites(nodes);

                bucket.put("film", killing(nodes, leader), bytes.length);

                assertThat(bucket.read("film")).hasValue(bytes);
            }
            nodes.restart(killed.get());
            Poll.awaitThat("the third copy", PATIENCE, () -> nodes.chunks(killed.get()).stream()
                    .anyMatch(file -> file.toFile().length() == bytes.length));
        }
    }

    @Test
    void aWriteOfTwoCopiesFailsWithOneAndLeavesNothing() throws Exception {
        try (Nodes nodes = Nodes.start(folder, 3, WHOLE)) {
            createBucket(nodes);
            int leader = nodes.leader(0);
            try (Bucket bucket = nodes.withoutRetries(leader, "films")) {
                awaitAllTakeWrites(nodes);

                assertThatExceptionOfType(S3Exception.class)
                        .isThrownBy(() -> bucket.put("film", killing(nodes, leader), bytes.length))
                        .satisfies(refusal -> assertThat(refusal.statusCode()).isEqualTo(503));

                assertThat(bucket.read("film")).isEmpty();
                nodes.restart(killed.get());
                Poll.awaitThat("no file of it", PATIENCE,
                        () -> IntStream.range(0, 3).allMatch(node -> nodes.chunks(node).isEmpty()));
                bucket.put("film", bytes);
            }
        }
    }

    @Test
    void aDamagedCopyIsReplacedFromAnotherNode() throws Exception {
        try (Nodes nodes = Nodes.start(folder, 3, WHOLE)) {
            try (Bucket bucket = nodes.bucket(0, "films")) {
                bucket.create();
                awaitAllTakeWrites(nodes);
                bucket.put("film", bytes);
            }
            List<Integer> holders = IntStream.range(0, 3).filter(node -> !nodes.chunks(node).isEmpty()).boxed()
                    .toList();
            assertThat(holders).hasSize(2);
            try (FileChannel file = FileChannel.open(nodes.chunks(holders.getFirst()).getFirst(),
                    StandardOpenOption.WRITE)) {
                file.write(ByteBuffer.allocate(100), 5_000_000);
            }

            try (Bucket bucket = nodes.bucket(holders.getFirst(), "films")) {
                assertThat(bucket.read("film")).hasValue(bytes);
                Poll.awaitThat("a new copy", PATIENCE, () -> output(nodes, holders.getFirst())
                        .contains("it was rebuilt from the other copies"));
                nodes.node(holders.getLast()).kill();
                Poll.awaitThat("a node that leads", PATIENCE,
                        () -> !List.of(-1, holders.getLast()).contains(nodes.leader(holders.getFirst())));
                assertThat(bucket.read("film")).hasValue(bytes);
            }
        }
    }

    private static String output(Nodes nodes, int node) {
        try {
            return nodes.node(node).output();
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }

    /** Nodes hear of one that has just joined within a second or two. */
    private static void awaitAllTakeWrites(Nodes nodes) throws IOException {
        for (int node = 0; node < 3; node++) {
            int asked = node;
            Poll.awaitThat("a first look at the copies", PATIENCE,
                    () -> nodes.spillway(asked, "cluster", "status").contains("on one node only: nothing"));
        }
    }
}
