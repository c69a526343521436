package io.spillway.replication;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;

import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.name.VersionId;
import io.spillway.cluster.api.object.Containers.Versioning;
import io.spillway.cluster.directory.Section;
import io.spillway.cluster.directory.Section.Standing;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

/** An initial sync while clients write. Writes are counted for each section, so the machine's speed does not matter. */
@Tag("slow")
class InitialSyncTest extends TwoSites {
    /** Of the sections that a test carries over itself: ten objects. */
    private static final int SECTION_BYTES = 10_000;

    private ContainerRef bucket;
    private final AtomicInteger written = new AtomicInteger();

    private static String key(int number) {
        return "k%06d".formatted(number);
    }

    private void append(int count, int size) throws Exception {
        int first = written.getAndAdd(count);
        a.putAll(BUCKET, count, i -> key(first + i), i -> bytes(size, first + i));
    }

    /** The sites are not paired, so only the test carries sections. */
    private Standing begin(int objects) throws Exception {
        a.create(BUCKET);
        append(objects, 10);
        var entry = a.node().directory().findContainer(new ContainerName(BUCKET)).orElseThrow();
        bucket = entry.ref();
        var _ = b.node().directory().adoptContainer(entry).applied();
        a.node().directory().stream().addFollower(bucket, Section.SITE_FOLLOWER);
        return take(next(b.node().directory().stream().replicationState(bucket)));
    }

    private Section next(Standing there) throws Exception {
        return a.node().directory().stream()
                .nextSection(bucket, new Section.Ask(Section.SITE_FOLLOWER, there, List.of(), Map.of(),
                        Map.of(), SECTION_BYTES, 0, Optional.of(true), Optional.empty(), Optional.empty(),
                        Optional.empty()))
                .orElseThrow();
    }

    private Standing take(Section section) throws Exception {
        return b.node().directory().stream().applySection(bucket, section, List.of());
    }

    /**
     * Pairs the sites, and appends 60% of a section after each one until the sync ends.
     *
     * @return the number of bursts that a further section of the sync followed
     */
    private int syncUnderAppends(int mostBursts) throws Exception {
        int size = 8_000;
        int inSection = b.node().directory().stream().sectionBytes() / (size + 1_000);
        AtomicInteger bursts = new AtomicInteger();
        a.create(BUCKET);
        append(3 * inSection, size);
        bucket = a.node().directory().findContainer(new ContainerName(BUCKET)).orElseThrow().ref();
        b.fail((call, message) -> {
            byte[] answer = call.run();
            try {
                if (message.length > size * inSection / 2 && bursts.get() < mostBursts && !isWhole()) {
                    if (written.get() > 3 * inSection) {
                        bursts.incrementAndGet();
                    }
                    append(inSection * 6 / 10, size);
                }
            } catch (Exception e) {
                throw new IOException(e);
            }
            return answer;
        });
        a.pairWith(b, "*");
        SiteOnDisk.await("the initial sync", () -> holds(b, key(0)) && isWhole());
        SiteOnDisk.awaitEqual(a, b, BUCKET);
        return bursts.get();
    }

    private boolean isWhole() throws Exception {
        return b.node().directory().stream().replicationState(bucket).whole();
    }

    @Test
    void itEndsWhileNewKeysTakeMoreThanHalfOfTheLink() throws Exception {
        assertThat(syncUnderAppends(20)).isBetween(1, 19);
    }

    @Test
    void noDeleteIsLeftToTheListing() throws Exception {
        Standing there = begin(30);
        append(2, 10);
        a.delete(BUCKET, key(29), Optional.empty());

        assertThat(next(there).items()).contains(new Section.Item.Gone(new ObjectKey(key(29)), VersionId.NULL));
    }

    @Test
    void aSingleWriteDoesNotWaitForTheListing() throws Exception {
        Standing there = begin(30);
        append(1, 10);

        assertThat(take(next(there)).whole()).isFalse();
        assertThat(holds(b, key(30))).isTrue();
    }

    @Test
    void noChangeIsLeftToAListingWhoseEndThePrimaryHasMissed() throws Exception {
        Standing believed = begin(15);
        Standing actual = take(next(believed));
        assertThat(actual.whole()).isTrue();
        append(9, 10);
        Section stale = next(believed);
        assertThat(stale.omitsAfter()).isPresent();

        assertThat(take(stale)).isEqualTo(actual);

        take(next(actual));
        assertThat(b.contents(BUCKET)).isEqualTo(a.contents(BUCKET));
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4})
    void theSitesAreEqualTheMomentItEnds(int seed) throws Exception {
        Random random = new Random(seed);
        Standing there = begin(40);
        boolean versioned = seed % 2 == 0;
        if (versioned) {
            a.store().setVersioning(SiteOnDisk.context(), new ContainerName(BUCKET), Versioning.ENABLED);
        }
        int omitting = 0;
        while (!there.whole()) {
            for (int i = random.nextInt(4, 10); i > 0; i--) {
                String key = key(random.nextInt(50));
                int kind = random.nextInt(3);
                if (kind == 0) {
                    a.delete(BUCKET, key, Optional.empty());
                } else if (kind == 1 && !versioned && holds(a, key)) {
                    a.rename(BUCKET, key, key(random.nextInt(50)));
                } else {
                    a.put(BUCKET, key, bytes(10, random.nextLong()));
                }
            }
            Section section = next(there);
            omitting += section.omitsAfter().isPresent() ? 1 : 0;
            there = take(section);
        }

        assertThat(omitting).isPositive();
        assertThat(b.contents(BUCKET)).isEqualTo(a.contents(BUCKET));
    }
}
