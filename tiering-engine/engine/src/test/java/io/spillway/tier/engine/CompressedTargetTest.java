package io.spillway.tier.engine;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;

import io.spillway.cloud.api.CloudException;
import io.spillway.cloud.api.CloudSource;
import io.spillway.cloud.api.Listing;
import io.spillway.cloud.api.Listing.ListCursor;
import io.spillway.cluster.api.location.Location;
import io.spillway.cluster.api.location.Location.RemoteCopy;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.object.ObjectContent;
import io.spillway.cluster.api.object.ObjectContent.ByteRange;
import io.spillway.cluster.api.registry.PolicyRunRecord.RunReport;
import io.spillway.tier.move.PackLimits;
import io.spillway.tier.node.Policies;
import io.spillway.tier.node.TestNode;
import io.spillway.tier.run.RunRequest;
import io.spillway.tier.targets.Compression;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** Text and random bytes, small and large, on their way to targets that get them compressed or as they are. */
@Tag("slow")
class CompressedTargetTest extends EngineScenario {
    private static final int SMALL = 10;
    /** Three blocks and a bit. */
    private static final int METACHUNK = 13 << 16;

    private final Compression compression = Compression.on();
    private final Map<String, byte[]> put = new TreeMap<>();
    private TestNode.Setup setup = super.setup().withPacks(new PackLimits(1 << 20, 100, TestNode.DEAD))
            .withMetachunks(METACHUNK).withCompression(compression);

    @Override
    TestNode.Setup setup() {
        return setup;
    }

    private void reopen(Compression other) throws Exception {
        node.close();
        setup = setup.withCompression(other);
        node = TestNode.open(folder, setup);
    }

    private static byte[] text(long seed, int length) {
        Random random = new Random(seed);
        StringBuilder text = new StringBuilder(length + 100);
        while (text.length() < length) {
            text.append("{\"level\":\"INFO\",\"path\":\"/orders/").append(random.nextInt(100_000)).append("\"}\n");
        }
        return text.substring(0, length).getBytes(StandardCharsets.US_ASCII);
    }

    private void put(String key, byte[] bytes) throws Exception {
        node.put(key, bytes);
        put.put(key, bytes);
    }

    /** In three metachunks, of which the one in the middle does not become smaller. */
    private static byte[] large(long seed) {
        byte[] large = text(seed, 2 * METACHUNK + 300_000);
        System.arraycopy(bytes(seed, METACHUNK), 0, large, METACHUNK, METACHUNK);
        return large;
    }

    private void putAll(String prefix) throws Exception {
        node.delete("k");
        put(prefix + "large", large(prefix.hashCode()));
        put(prefix + "film", bytes(7, 1_500_000));
        for (int i = 0; i < SMALL; i++) {
            put(prefix + "small-" + i, i % 3 == 0 ? bytes(i, 9_000) : text(i, 1 + i * 40_000));
        }
    }

    private void everythingReads() throws Exception {
        assertThat(node.list()).containsExactlyElementsOf(put.keySet());
        for (Map.Entry<String, byte[]> object : put.entrySet()) {
            assertThat(node.read(object.getKey())).as(object.getKey()).isEqualTo(object.getValue());
        }
    }

    private Set<String> targets() throws Exception {
        Set<String> targets = new TreeSet<>();
        for (String key : put.keySet()) {
            for (var metachunk : node.directory().metachunks()
                    .of(node.bucket().ref(), node.candidate(key).generation()).orElseThrow()) {
                targets.add(metachunk.location() instanceof Location.Remote(RemoteCopy copy) ? copy.target() : "here");
            }
        }
        return targets;
    }

    private void release() throws Exception {
        tier();
        assertThat(node.settle(monthAhead())).isTrue();
        assertThat(targets()).containsExactly("cold");
    }

    private long stored() throws CloudException {
        return node.cloud().list("", ListCursor.START, 100).items().stream()
                .filter(item -> item.key().value().endsWith(".pack")).map(Listing.Stored.class::cast)
                .mapToLong(Listing.Stored::length).sum();
    }

    private long bytes() {
        return put.values().stream().mapToLong(bytes -> bytes.length).sum();
    }

    private void follow(String rule) throws Exception {
        var policy = node.inForce(Policies.version(9, """
                apiVersion: spillway/v1
                policy: archive
                applies: { account: default, containers: ["raw-*"] }
                rules:
                  - { name: all, when: 'true', then: { tier: %s } }
                """.formatted(rule)));
        RunReport _ = node.engine().runs().run(new RunRequest(policy, monthAhead(), RunRequest.Reach.EVERYTHING));
        assertThat(node.settle(now())).isTrue();
        node.clock().advance(TestNode.RELEASE_GRACE.plusMinutes(1));
        assertThat(node.settle(monthAhead())).isTrue();
    }

    @Test
    void whatBecomesSmallerTakesLessRoomAndReadsAsBefore() throws Exception {
        putAll("");
        release();

        assertThat(compression.totals().before()).isEqualTo(bytes());
        assertThat(compression.totals().after()).isLessThan(bytes() * 2 / 3);
        assertThat(stored()).as("with what packs say of themselves").isBetween(compression.totals().after(),
                compression.totals().after() + 200_000);
        everythingReads();
        byte[] large = put.get("large");
        for (int from : new int[]{0, 5, 262_143, 262_144, METACHUNK - 1, METACHUNK, 2 * METACHUNK + 262_144,
                large.length - 1}) {
            for (int length : new int[]{1, 4096, 300_000}) {
                int wanted = Math.min(length, large.length - from);
                ByteBuffer read = ByteBuffer.allocate(wanted);
                try (ObjectContent content = node.open("large")) {
                    content.select(new ByteRange(from, wanted));
                    while (read.hasRemaining() && content.read(read) >= 0) {
                        // Until it is there.
                    }
                }
                assertThat(read.array()).isEqualTo(Arrays.copyOfRange(large, from, from + wanted));
            }
        }
    }

    @Test
    void whatCameBeforeTheSettingChangedStaysReadable() throws Exception {
        putAll("on/");
        release();
        reopen(Compression.off());
        putAll("off/");
        long before = stored();
        release();
        assertThat(stored() - before).as("as it is").isGreaterThan(bytes() / 2);
        everythingReads();
        for (String key : put.keySet()) {
            node.engine().requestedRecalls().recall(node.bucket().ref(), new ObjectKey(key), "test");
        }
        assertThat(node.settle(now())).isTrue();
        assertThat(targets()).containsExactly("here");
        everythingReads();
    }

    /** The other target gets everything as it is. */
    @Test
    void objectsGoToAnotherTargetAndBack() throws Exception {
        putAll("");
        release();
        long compressed = compression.totals().after();
        AtomicInteger reads = new AtomicInteger();
        faults.onOpen((store, ref, range) -> {
            reads.incrementAndGet();
            return store.open(ref, range);
        });
        follow("deep");
        assertThat(reads).as("one for each pack, and one for each metachunk of the others").hasValue(2 + 3 + 2);
        assertThat(targets()).containsExactly("deep");
        everythingReads();
        follow("cold");
        assertThat(targets()).containsExactly("cold");
        assertThat(compression.totals().after()).isEqualTo(2 * compressed);
        everythingReads();
    }

    @Test
    void aPackIsWrittenAnewWithoutItsDeadBytes() throws Exception {
        putAll("");
        release();
        node.delete("small-5");
        put.remove("small-5");
        node.clock().advance(TestNode.GARBAGE_GRACE.plus(TestNode.LONGEST_UPLOAD).plusHours(1));
        node.engine().collector().run();
        int packs = remoteKeys().size();
        node.clock().advance(TestNode.DEAD.plusDays(1));
        node.engine().collector().run();
        assertThat(remoteKeys()).as("the old one stays for backups").hasSize(packs + 1);
        everythingReads();
    }

    /** As after an upgrade whose compressor writes other bytes. */
    @Test
    void anUploadThatIsMetAgainWithOtherBytesIsTriedAnew() throws Exception {
        node.delete("k");
        put("large", large(3));
        AtomicBoolean asked = new AtomicBoolean();
        faults.onNextPut((store, key, source, condition, journal) -> {
            store.put(key, source, condition, journal);
            faults.onStat((_, _) -> {
                asked.set(true);
                throw new CloudException.Unavailable("not now", Duration.ofMillis(1));
            });
            throw new CloudException.OutcomeUnknown("no answer");
        });
        run(monthAhead(), RunRequest.Reach.EVERYTHING);
        node.workUntil(asked::get);
        assertThat(remoteKeys()).hasSize(1).allMatch(key -> key.endsWith("-1.pack"));

        reopen(Compression.off());
        faults.none();
        node.inForce(Policies.archive(1));
        node.clock().advance(Duration.ofMinutes(10));
        assertThat(node.settle(now())).isTrue();
        assertThat(node.settle(monthAhead())).isTrue();

        assertThat(targets()).containsExactly("cold");
        assertThat(remoteKeys()).hasSize(2).anyMatch(key -> key.endsWith("-2.pack"));
        everythingReads();
    }

    /** Parts of the former bytes are there, and the rest would be of others. */
    @Test
    void partsOfOtherBytesBecomeNoObject() throws Exception {
        node.delete("k");
        byte[] large = text(5, 8 * METACHUNK);
        System.arraycopy(bytes(5, 4 * METACHUNK), 0, large, 2 * METACHUNK, 4 * METACHUNK);
        put("large", large);
        faults.onPut((store, key, source, condition, journal) -> store.put(key, new OnlyTheBeginning(source), condition,
                journal));
        run(monthAhead(), RunRequest.Reach.EVERYTHING);
        node.workUntil(() -> !node.cloud().uploads("", ListCursor.START, 10).uploads().isEmpty());
        assertThat(node.cloud().uploads("", ListCursor.START, 10).uploads()).hasSize(1);
        assertThat(remoteKeys()).isEmpty();

        // The fault must outlast the first node, which could otherwise finish the upload with the former bytes.
        reopen(Compression.off());
        faults.none();
        node.inForce(Policies.archive(1));
        node.clock().advance(Duration.ofMinutes(10));
        assertThat(node.settle(now())).isTrue();
        assertThat(node.settle(monthAhead())).isTrue();

        assertThat(targets()).containsExactly("cold");
        assertThat(remoteKeys()).as("other bytes get another data key").singleElement().asString().endsWith("-2.pack");
        assertThat(node.engine().alarms()).isEmpty();
        everythingReads();
    }

    /** A source of which a part can be read. */
    private record OnlyTheBeginning(CloudSource source) implements CloudSource {
        private static final int BEGINNING = 3 << 20;

        @Override
        public long length() {
            return source.length();
        }

        @Override
        public String crc32c() throws IOException {
            return source.crc32c();
        }

        @Override
        public InputStream open(long offset) throws IOException {
            try (InputStream in = source.open(offset)) {
                byte[] beginning = in.readNBytes(Math.max(0, BEGINNING - (int) offset));
                return new SequenceInputStream(new ByteArrayInputStream(beginning), new InputStream() {
                    @Override
                    public int read() throws IOException {
                        throw new IOException("broken");
                    }
                });
            }
        }
    }

    /** By now the target may hold the only copy. */
    @Test
    void aCompressedPackStandsInForDamagedLocalBytes() throws Exception {
        node.delete("k");
        put("large", large(4));
        AtomicBoolean asked = new AtomicBoolean();
        faults.onNextPut((store, key, source, condition, journal) -> {
            store.put(key, source, condition, journal);
            faults.onStat((_, _) -> {
                asked.set(true);
                throw new CloudException.Unavailable("not now", Duration.ofMillis(1));
            });
            throw new CloudException.OutcomeUnknown("no answer");
        });
        run(monthAhead(), RunRequest.Reach.EVERYTHING);
        node.workUntil(asked::get);
        damageLocalChunks();
        assertThatThrownBy(() -> node.read("large")).isInstanceOf(Exception.class);
        // From here on a retry can commit the move, and reads fall back to the target.
        faults.none();
        node.clock().advance(Duration.ofMinutes(10));

        assertThat(node.settle(now())).isTrue();
        assertThat(node.settle(monthAhead())).isTrue();

        assertThat(targets()).containsExactly("cold");
        assertThat(remoteKeys()).hasSize(1);
        everythingReads();
    }
}
