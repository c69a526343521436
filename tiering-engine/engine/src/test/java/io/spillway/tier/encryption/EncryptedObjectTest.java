package io.spillway.tier.encryption;

import java.io.BufferedInputStream;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

import io.spillway.cloud.api.CloudException;
import io.spillway.cloud.api.CloudKey;
import io.spillway.cloud.api.CloudReader.CloudContent;
import io.spillway.cloud.api.CloudReader.ReadRange;
import io.spillway.cloud.api.CloudRef;
import io.spillway.cloud.api.CloudSource;
import io.spillway.cloud.api.CloudSource.BytesSource;
import io.spillway.cloud.api.CloudStore.PutCondition;
import io.spillway.cloud.api.UploadJournal.InMemoryUploadJournal;
import io.spillway.cloud.directory.DirectoryCloudStore;
import io.spillway.cloud.directory.DirectoryTarget;
import io.spillway.cluster.api.encryption.EncryptionKey;
import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.transition.TransitionState.PackEntry;
import io.spillway.tier.encryption.DecryptingReader.ClearPack;
import io.spillway.tier.node.FaultyCloud;
import io.spillway.tier.node.TestPacks;
import io.spillway.tier.pack.Pack;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/**
 * The format on a real folder: what comes back, what does not, and the example of
 * docs/internals/formats/encrypted-object.md.
 */
class EncryptedObjectTest {
    private static final EncryptionKey KEY = new EncryptionKey("00112233445566778899aabbccddeeff", new byte[32]);
    /** The key whose 32 bytes are 1, wrapped. */
    private static final String WRAPPED = "CwiIqL0vHpjrXjnPcLFr0sG9Q_2e3ncZ7yvNoUseTcZSFXpVvyGwiA";
    private static final CloudKey NAME = new CloudKey(
            "6f1c2d3e-4a5b-4c6d-8e9f-0a1b2c3d4e5f/" + KEY.id() + "/2026/12/21/i." + WRAPPED + "-1.pack");
    private static final int STORED = Sections.BLOCK_BYTES + Sections.TAG_BYTES;
    private static final CloudRef REF = CloudRef.newest(NAME);

    @TempDir
    Path folder;
    private DirectoryCloudStore store;
    private DecryptingReader reader;

    @BeforeEach
    void open() throws Exception {
        Path root = Files.createDirectory(folder.resolve("target"));
        store = new DirectoryCloudStore(new DirectoryTarget(root, DirectoryCloudStore.initializeTarget(root), ""));
        reader = new DecryptingReader(store, new OneKey(Optional.of(KEY)));
    }

    private record OneKey(Optional<EncryptionKey> key) implements EncryptionKeys {
        @Override
        public Optional<EncryptionKey> keyForAccount(AccountName account) {
            return key;
        }

        @Override
        public Optional<EncryptionKey> keyForNamespace() {
            return key;
        }

        @Override
        public Optional<EncryptionKey> find(String id) {
            return key.filter(known -> known.id().equals(id));
        }
    }

    private static byte[] bytes(int length) {
        byte[] bytes = new byte[length];
        new Random(length).nextBytes(bytes);
        return bytes;
    }

    private void put(CloudSource source) throws Exception {
        var _ = store.put(NAME, source, PutCondition.ALWAYS, new InMemoryUploadJournal());
    }

    /** Puts a pack of objects of these lengths. Together they are {@link #bytes}. */
    private List<PackEntry> put(int... lengths) throws Exception {
        Pack pack = TestPacks.of(bytes(Arrays.stream(lengths).sum()), lengths);
        put(encrypted(NAME, pack));
        return EncryptedSource.entries(pack.layout());
    }

    private static CloudSource encrypted(CloudKey name, Pack pack) throws CloudException {
        return EncryptedSource.forPack(name, pack, pack.layout(), KEY);
    }

    private byte[] stored() throws Exception {
        return all(store.open(REF, ReadRange.WHOLE));
    }

    private byte[] read(PackEntry entry, int from, int length) throws CloudException {
        return all(reader.open(REF, entry, new ReadRange.Part(from, length)));
    }

    private static byte[] all(CloudContent content) throws CloudException {
        try (content) {
            ByteArrayOutputStream out = new ByteArrayOutputStream();
            ByteBuffer buffer = ByteBuffer.allocate(5000);
            while (content.read(buffer.clear()) >= 0) {
                out.write(buffer.array(), 0, buffer.position());
            }
            assertThat(out.size()).isEqualTo((int) content.length());
            return out.toByteArray();
        }
    }

    @Test
    void whatIsSentInPartsIsEncryptedOnce() throws Exception {
        byte[] clear = bytes(9 << 20);
        AtomicLong read = new AtomicLong();
        CloudSource source = EncryptedSource.forWholeObject(NAME, new CloudSource() {
            @Override
            public long length() {
                return clear.length;
            }

            @Override
            public String crc32c() {
                throw new AssertionError("nobody sends these bytes");
            }

            @Override
            public InputStream open(long offset) {
                return new ByteArrayInputStream(clear, (int) offset, clear.length) {
                    @Override
                    public synchronized int read(byte[] into, int at, int length) {
                        int some = super.read(into, at, length);
                        read.addAndGet(Math.max(0, some));
                        return some;
                    }
                };
            }
        }, KEY);
        ByteArrayOutputStream sent = new ByteArrayOutputStream();
        for (long at = 0; at < source.length(); at += 4 << 20) {
            try (InputStream part = source.open(at)) {
                sent.write(part.readNBytes(4 << 20));
            }
        }
        assertThat(source.crc32c()).isEqualTo(new BytesSource(sent.toByteArray()).crc32c());
        // A part that begins in the middle of a block needs all of that.
        assertThat(read.get()).isBetween((long) clear.length, clear.length + 200_000L);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 16_383, 16_384, 16_385, 100_000})
    void everyRangeOfAnEntryComesBack(int length) throws Exception {
        PackEntry entry = put(700, length, 5).get(1);
        byte[] bytes = Arrays.copyOfRange(bytes(705 + length), 700, 700 + length);

        assertThat(read(entry, 0, length)).isEqualTo(bytes);
        Random random = new Random(1);
        for (int i = 0; i < 50; i++) {
            int from = random.nextInt(length);
            int count = 1 + random.nextInt(length - from);
            assertThat(read(entry, from, count)).as("%d from %d", count, from)
                    .isEqualTo(Arrays.copyOfRange(bytes, from, from + count));
        }
    }

    /** The table of the larger one has several blocks, and does not come with the first request. */
    @ParameterizedTest
    @ValueSource(ints = {1, 4096, 5000})
    void allOfAPackComesBack(int entries) throws Exception {
        Pack pack = TestPacks.of(bytes(3 * entries), IntStream.range(0, entries).map(_ -> 3).toArray());
        CloudSource source = encrypted(NAME, pack);
        put(source);
        List<ReadRange> asked = count();

        ClearPack clear = reader.openPack(REF, source.length());

        assertThat(asked).hasSize(entries > 4096 ? 2 : 1);
        assertThat(all(clear.ranges().open(new ReadRange.Part(0, clear.length()))))
                .isEqualTo(pack.open(0).readAllBytes());
    }

    /** Copies are the same bytes, from any offset, or none. */
    @Test
    void whatIsCopiedProvesItself() throws Exception {
        put(1, 16_384, 20_000);
        byte[] stored = stored();
        for (int offset = 0; offset <= stored.length; offset += offset < 130 ? 1 : 997) {
            assertThat(reader.storedSource(REF, stored.length, "").open(offset).readAllBytes()).as("from " + offset)
                    .isEqualTo(Arrays.copyOfRange(stored, offset, stored.length));
        }
        for (int at : new int[]{0, 15, 30, 71, 75, 76, 100, 130, stored.length / 2, stored.length - 1}) {
            byte[] forged = stored.clone();
            forged[at] ^= 1;
            put(new BytesSource(forged));
            assertThatExceptionOfType(IOException.class).as("byte " + at)
                    .isThrownBy(() -> reader.storedSource(REF, stored.length, "").open(0).readAllBytes())
                    .withMessageContaining("is damaged");
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 16_384, 16_385, 50_000})
    void anUploadCanGoOnAnywhere(int length) throws Exception {
        CloudSource source = EncryptedSource.forWholeObject(NAME, new BytesSource(bytes(length)), KEY);
        byte[] all;
        try (InputStream in = source.open(0)) {
            all = in.readAllBytes();
        }
        assertThat(all).hasSize((int) source.length());
        for (int from = 0; from <= all.length; from += 997) {
            try (InputStream in = source.open(from)) {
                assertThat(in.readAllBytes()).as("from %d", from).isEqualTo(Arrays.copyOfRange(all, from, all.length));
            }
        }
        try (InputStream in = source.open(all.length)) {
            assertThat(in.read()).isEqualTo(-1);
        }
    }

    @Test
    void noBlockCanBeChangedMovedOrCutOff() throws Exception {
        List<PackEntry> entries = put(50_000, 50_000);
        int first = (int) entries.getFirst().offset();
        byte[] all = stored();
        byte[] flipped = all.clone();
        flipped[first + 20_000] ^= 1;
        byte[] ofTheSameEntry = all.clone();
        System.arraycopy(all, first, ofTheSameEntry, first + STORED, STORED);
        byte[] ofAnotherEntry = all.clone();
        System.arraycopy(all, (int) entries.getLast().offset() + STORED, ofAnotherEntry, first + STORED, STORED);
        for (byte[] damaged : new byte[][]{flipped, ofTheSameEntry, ofAnotherEntry}) {
            put(new BytesSource(damaged));
            assertThatExceptionOfType(CloudException.Corrupt.class)
                    .isThrownBy(() -> read(entries.getFirst(), 20_000, 1));
            assertThat(read(entries.getFirst(), 0, 10)).as("a block of its own")
                    .isEqualTo(Arrays.copyOf(bytes(100_000), 10));
        }
        put(new BytesSource(Arrays.copyOf(all, all.length - STORED)));
        assertThatExceptionOfType(CloudException.Corrupt.class)
                .isThrownBy(() -> reader.openPack(REF, all.length - STORED));
    }

    /** Key and nonce are right in both cases, so only the associated data can tell. */
    @Test
    void aBlockBelongsToItsPackAndItsEntry() throws Exception {
        PackEntry entry = put(50_000).getFirst();
        assertThatExceptionOfType(CloudException.Corrupt.class).as("the second block as the first of an entry")
                .isThrownBy(() -> read(new PackEntry(entry.offset() + STORED, 16_384), 0, 1));

        put(encrypted(new CloudKey(NAME.value().replace("-1.pack", "-2.pack")), TestPacks.of(bytes(50_000), 50_000)));
        assertThatExceptionOfType(CloudException.Corrupt.class).isThrownBy(() -> read(entry, 0, 1));
    }

    @Test
    void eachObjectHasAKeyOfItsOwnWhichOnlyItsAccountsKeyUnwraps() throws Exception {
        assertThat(ObjectKeys.generate(KEY)).isNotEqualTo(ObjectKeys.generate(KEY));
        PackEntry entry = put(10).getFirst();
        reader = new DecryptingReader(store, new OneKey(Optional.of(new EncryptionKey(KEY.id(), bytes(32)))));
        assertThatExceptionOfType(CloudException.Corrupt.class).isThrownBy(() -> read(entry, 0, 1));
    }

    private List<ReadRange> count() {
        List<ReadRange> asked = new ArrayList<>();
        var faults = new FaultyCloud.Faults();
        faults.onOpen((target, ref, range) -> {
            asked.add(range);
            return target.open(ref, range);
        });
        reader = new DecryptingReader(faults.apply(store), new OneKey(Optional.of(KEY)));
        return asked;
    }

    @ParameterizedTest
    @CsvSource({"0,1,0,16400", "16383,1,0,16400", "16383,2,0,32800", "16384,16384,1,16400", "40000,30000,2,49200",
            "99999,1,6,1712"})
    void aRangeFetchesOnlyTheBlocksThatHoldIt(int from, int length, int firstBlock, int fetched) throws Exception {
        PackEntry entry = put(100_000, 100).getFirst();
        List<ReadRange> asked = count();

        assertThat(read(entry, from, length)).isEqualTo(Arrays.copyOfRange(bytes(100_100), from, from + length));

        assertThat(asked).containsExactly(ReadRange.of(entry.offset() + (long) firstBlock * STORED, fetched));
    }

    @Test
    void withoutItsKeyItSaysSo() throws Exception {
        PackEntry entry = put(10).getFirst();
        reader = new DecryptingReader(store, EncryptionKeys.NONE);

        assertThatExceptionOfType(CloudException.Refused.class).isThrownBy(() -> read(entry, 0, 1))
                .withMessageContaining(KEY.id()).withMessageContaining("not here");
    }

    @Test
    void aWholeObjectIsDecryptedAndAPlainOneIsLeftAtItsStart() throws Exception {
        byte[] bytes = bytes(40_000);
        byte[] stored;
        try (InputStream in = EncryptedSource.forWholeObject(NAME, new BytesSource(bytes), KEY).open(0)) {
            stored = in.readAllBytes();
        }
        assertThat(decryptWhole(stored, NAME, new OneKey(Optional.of(KEY)))).isEqualTo(bytes);
        assertThat(decryptWhole(bytes, NAME, EncryptionKeys.NONE)).isEqualTo(bytes);
        assertThatExceptionOfType(CloudException.Corrupt.class).as("under another name")
                .isThrownBy(() -> decryptWhole(stored, new CloudKey("newer"), new OneKey(Optional.of(KEY))));
        assertThatExceptionOfType(DecryptingReader.MissingKeyException.class)
                .isThrownBy(() -> decryptWhole(stored, NAME, EncryptionKeys.NONE));
    }

    private static byte[] decryptWhole(byte[] stored, CloudKey name, EncryptionKeys keys) throws Exception {
        var in = new BufferedInputStream(new ByteArrayInputStream(stored));
        return DecryptingReader.decrypt(in, stored.length, name, keys).orElse(in).readAllBytes();
    }

    /** The example was also computed with another language's library, from the text of the document alone. */
    @Test
    void theExampleOfTheDocumentIsRight() throws Exception {
        Pack pack = TestPacks.of("hello, tier".getBytes(StandardCharsets.US_ASCII), 11);
        byte[] all = encrypted(NAME, pack).open(0).readAllBytes();
        String document = Files.readString(Path.of("../../docs/internals/formats/encrypted-object.md"));
        String dump = document.lines().filter(line -> line.matches(" +\\d+ \\|.*"))
                .map(line -> line.split("\\|", -1)[1].replace(" ", "")).collect(Collectors.joining());
        assertThat(document).contains(NAME.value());
        assertThat(dump).isEqualTo(HexFormat.of().formatHex(all));
    }
}
