package io.spillway.replication;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.stream.LongStream;

import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.object.ObjectReader.ListRequest;
import io.spillway.cluster.api.object.ObjectStat.ObjectAttributes;
import io.spillway.cluster.directory.Section;
import io.spillway.replication.protocol.DivergentChangePage.Cursor;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import static io.spillway.replication.SiteOnDisk.awaitEqual;
import static org.assertj.core.api.Assertions.assertThat;

@Tag("slow")
class ReplicatedRenamesTest extends TwoSites {
    private static final int OBJECTS = 6;

    /** Too large to travel inside a section. */
    private static final int SIZE = 100_000;

    private void replicate() throws Exception {
        a.create(BUCKET);
        a.putAll(BUCKET, OBJECTS, i -> "k" + i, i -> bytes(SIZE, i));
        a.pairWith(b, "*");
        awaitEqual(a, b, BUCKET);
    }

    private static List<String> keys(SiteOnDisk site) throws Exception {
        return site.store().list(SiteOnDisk.context(), new ContainerName(BUCKET), new ListRequest("", "", "", 100))
                .objects().stream()
                .map(object -> object.ref().key().value()).toList();
    }

    /** The test carries small sections over itself, and no object data. */
    @Test
    void theSecondaryHoldsEveryObjectAfterEverySection() throws Exception {
        replicate();
        b.cutOff();
        ContainerRef bucket = a.node().directory().findContainer(new ContainerName(BUCKET)).orElseThrow().ref();
        Random random = new Random(1);
        for (int round = 0;; round++) {
            for (int i = 0; i < 60 && round < 3; i++) {
                String to = "k" + random.nextInt(5 * OBJECTS);
                if (!keys(a).contains(to)) {
                    a.rename(BUCKET, keys(a).get(random.nextInt(OBJECTS)), to);
                }
            }
            Optional<Section> next = a.node().directory().stream().nextSection(bucket,
                    new Section.Ask(Section.SITE_FOLLOWER,
                            b.node().directory().stream().replicationState(bucket), List.of(), Map.of(), Map.of(),
                            1_700, 0, Optional.empty(), Optional.empty(), Optional.empty(), Optional.empty()));
            if (next.isPresent()) {
                assertThat(b.node().directory().stream().applySection(bucket, next.get(), List.of()).late()).isZero();
                assertThat(keys(b)).hasSize(OBJECTS);
            } else if (round >= 3) {
                break;
            }
        }
        assertThat(b.contents(BUCKET)).isEqualTo(a.contents(BUCKET));
    }

    @Test
    void anUnreplicatedRenameIsRolledBackAndLosesNothing() throws Exception {
        replicate();
        b.cutOff();
        a.rename(BUCKET, "k0", "k1");
        a.rename(BUCKET, "k2", "at-a");
        a.rename(BUCKET, "k3", "saved");
        b.pair().promote(true, List.of());
        b.rename(BUCKET, "k2", "at-b");
        b.put(BUCKET, "k3", text("new"));
        b.fail(SiteOnDisk.Fault.NONE);
        awaitEqual(b, a, BUCKET);
        assertThat(keys(a)).containsExactly("at-b", "k0", "k1", "k3", "k4", "k5");
        assertThat(behind(a)).containsExactly("saved");
        assertThat(b.pair().verify().equal()).isTrue();
        assertThat(b.pair().leftBehind().changes().list(ALL_LEFT, Cursor.START).entries()).isEmpty();
        assertThat(b.pair().leftBehind().recover(named("saved"), Optional.empty(), Optional.empty()).done()).hasSize(1);
        assertThat(b.read(BUCKET, "saved")).isEqualTo(bytes(SIZE, 3));
    }

    static LongStream seeds() {
        return LongStream.rangeClosed(1, Boolean.getBoolean("spillway.faults") ? 2 : 1);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void sitesConvergeThroughFailoverAndFailback(long seed) throws Exception {
        Random random = new Random(seed);
        replicate();
        work(a, random);
        awaitEqual(a, b, BUCKET);
        b.cutOff();
        work(a, random);
        b.pair().promote(true, List.of());
        work(b, random);
        b.fail(SiteOnDisk.Fault.NONE);
        awaitEqual(b, a, BUCKET);
        assertThat(b.pair().verify().equal()).isTrue();
        a.pair().promote(false, List.of());
        work(a, random);
        change(a, random, 10);
        awaitEqual(a, b, BUCKET);
        assertThat(a.pair().verify().equal()).isTrue();
    }

    private static void work(SiteOnDisk site, Random random) throws Exception {
        for (int i = 0; i < 15; i++) {
            List<String> keys = keys(site);
            String existing = keys.get(random.nextInt(keys.size()));
            String key = "k" + random.nextInt(4 * OBJECTS);
            switch (random.nextInt(6)) {
                case 0 -> site.put(BUCKET, key, bytes(List.of(0, 100, SIZE).get(random.nextInt(3)), random.nextLong()));
                case 1 -> site.store().updateAttributes(SiteOnDisk.context(), new ContainerName(BUCKET),
                        new ObjectKey(existing),
                        _ -> new ObjectAttributes(Map.of(),
                                Map.of("mtime", Integer.toString(random.nextInt(1 << 30)))));
                default -> site.rename(BUCKET, existing, key);
            }
        }
    }
}
