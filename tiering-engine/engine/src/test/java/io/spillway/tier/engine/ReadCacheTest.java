package io.spillway.tier.engine;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;

import io.spillway.cluster.api.object.ObjectContent;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.object.RequestContext;
import io.spillway.cluster.tiered.ReadCache;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

class ReadCacheTest extends FarTargetScenario {
    private final AtomicLong free = new AtomicLong(100L << 30);
    private ReadCache cache;

    @BeforeEach
    void openCache() {
        cache = node.cluster().openCache(folder.resolve("cache"), 8 * MIB, free::get);
    }

    private List<Path> files() throws IOException {
        try (Stream<Path> files = Files.list(folder.resolve("cache"))) {
            return files.toList();
        }
    }

    @Test
    void aRepeatedReadAsksNoTargetButAnAuditDoes() throws Exception {
        archive();
        for (int i = 0; i < 2; i++) {
            assertReads(node.context(), "k", BYTES, 262_000, 1000);
        }
        assertThat(asked).hasSize(1);
        for (int i = 0; i < 2; i++) {
            assertReads("k", BYTES);
        }
        assertReads(node.context(), "k", BYTES, 5, 1000);
        assertThat(asked).hasSize(2);
        assertThat(cache.statistics()).containsEntry("cold",
                new ReadCache.HitStatistics(3, BYTES.length + 2000, 2, BYTES.length + 1000, BYTES.length + 2000));

        assertReads(new RequestContext(new RequestContext.Principal.SystemPrincipal("audit"), "audit", Instant.MAX),
                "k", BYTES, 0,
                BYTES.length);
        assertThat(asked).hasSize(3);
    }

    @Test
    void concurrentReadersShareOneFetch() throws Exception {
        byte[] large = bytes(3, 7 * MIB);
        node.put("large", large);
        archive();
        try (ExecutorService clients = Executors.newVirtualThreadPerTaskExecutor()) {
            for (Future<Boolean> read : clients
                    .<Boolean>invokeAll(Collections.nCopies(8, () -> Arrays.equals(node.read("large"), large)))) {
                assertThat(read.get()).isTrue();
            }
        }
        assertThat(fetched()).isLessThan(large.length * 1002L / 1000);
        assertThat(cache.statistics().get("cold").hitBytes()).isBetween(4L * large.length, 7L * large.length);
    }

    @Test
    void aScanDoesNotFlushItAndNewObjectsStillGetIn() throws Exception {
        byte[] large = bytes(3, 20 * MIB);
        node.put("scan/large", large);
        node.put("new", OTHER);
        archive();
        assertReads("k", BYTES);
        assertReads("k", BYTES);
        for (int from = 0; from < large.length; from += 100_000) {
            assertReads(node.context(), "scan/large", large, from, Math.min(100_000, large.length - from));
        }
        assertReads("new", OTHER);
        long before = fetched();
        assertThat(before).isLessThan(21L * MIB);

        assertReads("k", BYTES);
        assertReads("new", OTHER);

        assertThat(fetched()).isEqualTo(before);
        assertThat(files().stream().mapToLong(file -> file.toFile().length()).sum()).isBetween(4L * MIB, 8L * MIB);
    }

    @Test
    void damagedAndLostFilesAreFetchedAgain() throws Exception {
        archive();
        assertReads("k", BYTES);
        Files.write(files().getFirst(), new byte[BYTES.length]);
        assertReads("k", BYTES);
        Files.delete(files().getFirst());
        Files.delete(folder.resolve("cache"));
        assertReads("k", BYTES);
        assertReads("k", BYTES);
        assertThat(asked).hasSize(3);

        cache.clear();
        Files.delete(folder.resolve("cache"));
        Files.writeString(folder.resolve("cache"), "in the way");
        assertReads("k", BYTES);
    }

    @Test
    void deletedAndOverwrittenObjectsLeaveAndTheRestYieldsToRealData() throws Exception {
        node.put("a", OTHER);
        node.put("b", OTHER);
        archive();
        for (String key : List.of("a", "b", "k")) {
            node.read(key);
        }
        cache.maintain();
        assertThat(files()).hasSize(3);

        node.delete("a");
        node.put("b", BYTES);
        cache.maintain();
        assertThat(files()).hasSize(1);

        free.set(500L * MIB);
        cache.maintain();
        assertThat(cache.bytes()).isZero();
    }

    @Test
    void nothingIsServedOrAddedAfterAShred() throws Exception {
        archive();
        try (ObjectContent running = node.open("k")) {
            running.read(ByteBuffer.allocate(MIB));
            keys.destroyTheAccounts();
            assertThatThrownBy(() -> assertReads(node.context(), "k", BYTES, 0, 10))
                    .isInstanceOf(ObjectStoreException.Shredded.class);
            cache.clear();
            running.read(ByteBuffer.allocate(MIB));
        }
        assertThat(files()).isEmpty();
    }

    @Test
    void clearingDropsWhatWasFetchedAhead() throws Exception {
        byte[] large = bytes(3, 12 * MIB);
        node.put("large", large);
        archive();
        for (int from = 0; from < 10 * MIB; from += MIB / 2) {
            assertReads(node.context(), "large", large, from, MIB / 2);
        }
        long before = fetched();
        assertThat(before).isGreaterThan(10L * MIB + MIB / 4);

        cache.clear();
        assertReads(node.context(), "large", large, 10 * MIB, MIB / 4);

        assertThat(fetched() - before).isGreaterThan(MIB / 4);
    }

    @Test
    void aFirstReadInSmallRangesIsNoSaving() throws Exception {
        byte[] large = bytes(3, 3 * MIB);
        node.put("large", large);
        archive();
        for (int from = 0; from < 2_500_000; from += 500_001) {
            assertReads(node.context(), "large", large, from, 500_001);
        }

        assertThat(cache.statistics().get("cold").hitBytes()).isZero();
    }
}
