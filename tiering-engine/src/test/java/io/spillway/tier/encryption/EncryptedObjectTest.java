package io.spillway.tier.encryption;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.atomic.AtomicLong;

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
import io.spillway.cluster.api.name.AccountName;
import io.spillway.tier.node.FaultyCloud;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/** The format on a real folder: what comes back, what does not, and the example of docs/formats/encrypted-object.md. */
class EncryptedObjectTest {
    private static final EncryptionKey KEY = new EncryptionKey("00112233445566778899aabbccddeeff", new byte[32]);
    private static final CloudKey NAME = new CloudKey(
            "6f1c2d3e-4a5b-4c6d-8e9f-0a1b2c3d4e5f/" + KEY.id() + "/2026/12/21/i-1.pack");

    @TempDir
    Path folder;
    private DirectoryCloudStore store;
    private DecryptingReader reader;

    @BeforeEach
    void open() throws Exception {
        Path root = Files.createDirectory(folder.resolve("target"));
        store = new DirectoryCloudStore(new DirectoryTarget(root, DirectoryCloudStore.mark(root), ""));
        reader = new DecryptingReader(store, new OneKey(Optional.of(KEY)));
    }

    private record OneKey(Optional<EncryptionKey> key) implements EncryptionKeys {
        @Override
        public Optional<EncryptionKey> of(AccountName account) {
            return key;
        }

        @Override
        public Optional<EncryptionKey> ofNamespace() {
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

    @Test
    void whatIsSentInPartsIsEncryptedOnce() throws Exception {
        byte[] clear = bytes(9 << 20);
        AtomicLong read = new AtomicLong();
        CloudSource source = EncryptedSource.under(NAME, new CloudSource() {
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

    private byte[] read(ReadRange range) throws CloudException {
        try (CloudContent content = reader.open(CloudRef.newest(NAME), range)) {
            ByteArrayOutputStream out = new ByteArrayOutputStream();
            ByteBuffer buffer = ByteBuffer.allocate(5000);
            while (content.read(buffer.clear()) >= 0) {
                out.write(buffer.array(), 0, buffer.position());
            }
            assertThat(out.size()).isEqualTo((int) content.length());
            return out.toByteArray();
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 16_375, 16_376, 16_377, 16_384, 16_385, 100_000})
    void everyRangeComesBack(int length) throws Exception {
        byte[] bytes = bytes(length);
        put(EncryptedSource.under(NAME, new BytesSource(bytes), KEY));

        assertThat(read(ReadRange.WHOLE)).isEqualTo(bytes);
        Random random = new Random(1);
        for (int i = 0; i < 50; i++) {
            int from = random.nextInt(length);
            int count = 1 + random.nextInt(length - from);
            assertThat(read(ReadRange.of(from, count))).as("%d from %d", count, from)
                    .isEqualTo(Arrays.copyOfRange(bytes, from, from + count));
        }
    }

    /** Copies are the same bytes, from any offset, or none. */
    @ParameterizedTest
    @ValueSource(ints = {1, 16_376, 16_377, 50_000})
    void whatIsCopiedProvesItself(int length) throws Exception {
        CloudSource source = EncryptedSource.under(NAME, new BytesSource(bytes(length)), KEY);
        put(source);
        byte[] stored = source.open(0).readAllBytes();
        CloudSource copy = reader.stored(CloudRef.newest(NAME), stored.length, source.crc32c());
        for (int offset : new int[]{0, 1, 71, 72, 73, stored.length / 2, stored.length - 1, stored.length}) {
            assertThat(copy.open(offset).readAllBytes()).as("from " + offset)
                    .isEqualTo(Arrays.copyOfRange(stored, offset, stored.length));
        }
        for (int at : new int[]{0, 15, 30, 71, 72, stored.length / 2, stored.length - 1}) {
            byte[] forged = stored.clone();
            forged[at] ^= 1;
            put(new BytesSource(forged));
            assertThatExceptionOfType(IOException.class).as("byte " + at)
                    .isThrownBy(() -> copy.open(0).readAllBytes()).withMessageContaining("is damaged");
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 16_376, 16_377, 50_000})
    void anUploadCanGoOnAnywhere(int length) throws Exception {
        CloudSource source = EncryptedSource.whole(NAME, new BytesSource(bytes(length)), KEY);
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
        byte[] bytes = bytes(50_000);
        CloudSource source = EncryptedSource.under(NAME, new BytesSource(bytes), KEY);
        byte[] all;
        try (InputStream in = source.open(0)) {
            all = in.readAllBytes();
        }
        byte[] flipped = all.clone();
        flipped[EncryptedObject.HEADER_BYTES + 20_000] ^= 1;
        byte[] swapped = all.clone();
        System.arraycopy(all, EncryptedObject.HEADER_BYTES, swapped,
                EncryptedObject.HEADER_BYTES + EncryptedObject.BLOCK, EncryptedObject.BLOCK);
        for (byte[] damaged : new byte[][]{flipped, swapped}) {
            put(new BytesSource(damaged));
            assertThatExceptionOfType(CloudException.Corrupt.class).isThrownBy(() -> read(ReadRange.of(20_000, 1)));
            assertThat(read(ReadRange.of(0, 10))).as("a block of its own").isEqualTo(Arrays.copyOf(bytes, 10));
        }
        put(new BytesSource(Arrays.copyOf(all, all.length - EncryptedObject.BLOCK)));
        assertThatExceptionOfType(CloudException.Corrupt.class).isThrownBy(() -> read(ReadRange.WHOLE));
    }

    /** Both have the same key of the account and the same bytes, and the block keeps its number. */
    @Test
    void aBlockOfAnotherPackDoesNotDecrypt() throws Exception {
        byte[] bytes = bytes(50_000);
        var other = new CloudKey(NAME.value().replace("i-1", "i-2"));
        byte[] mixed = EncryptedSource.under(NAME, new BytesSource(bytes), KEY).open(0).readAllBytes();
        int second = EncryptedObject.HEADER_BYTES + EncryptedObject.BLOCK;
        System.arraycopy(EncryptedSource.under(other, new BytesSource(bytes), KEY).open(0).readAllBytes(), second,
                mixed, second, EncryptedObject.BLOCK);
        put(new BytesSource(mixed));

        assertThatExceptionOfType(CloudException.Corrupt.class).isThrownBy(() -> read(ReadRange.of(20_000, 1)));
        assertThat(read(ReadRange.of(0, 10))).as("a block of its own").isEqualTo(Arrays.copyOf(bytes, 10));
    }

    @ParameterizedTest
    @CsvSource({"0,1,0,1", "16383,1,0,1", "16383,2,0,2", "16384,16384,1,1", "40000,30000,2,3", "99999,1,6,1"})
    void aRangeFetchesOnlyTheBlocksThatHoldIt(int from, int length, int firstBlock, int blocks) throws Exception {
        byte[] bytes = bytes(100_000);
        put(EncryptedSource.under(NAME, new BytesSource(bytes), KEY));
        List<ReadRange> asked = new ArrayList<>();
        var faults = new FaultyCloud.Faults();
        faults.onOpen((target, ref, range) -> {
            asked.add(range);
            return target.open(ref, range);
        });
        reader = new DecryptingReader(faults.apply(store), new OneKey(Optional.of(KEY)));

        assertThat(read(ReadRange.of(from, length))).isEqualTo(Arrays.copyOfRange(bytes, from, from + length));

        assertThat(asked).containsExactly(ReadRange.of(
                EncryptedObject.HEADER_BYTES + (long) firstBlock * EncryptedObject.BLOCK,
                (long) blocks * EncryptedObject.BLOCK));
    }

    @Test
    void withoutItsKeyItSaysSo() throws Exception {
        put(EncryptedSource.under(NAME, new BytesSource(bytes(10)), KEY));
        DecryptingReader without = new DecryptingReader(store, EncryptionKeys.NONE);

        assertThatExceptionOfType(CloudException.Refused.class)
                .isThrownBy(() -> without.open(CloudRef.newest(NAME), ReadRange.WHOLE))
                .withMessageContaining(KEY.id()).withMessageContaining("not here");
    }

    @Test
    void aFileIsDecryptedInItsPlaceAndAPlainOneStays() throws Exception {
        byte[] bytes = bytes(40_000);
        Path file = folder.resolve("copy");
        try (InputStream in = EncryptedSource.whole(NAME, new BytesSource(bytes), KEY).open(0)) {
            Files.copy(in, file);
        }
        Path copy = Files.copy(file, folder.resolve("another"));
        DecryptingReader.decrypt(file, NAME, new OneKey(Optional.of(KEY)));
        assertThat(file).hasBinaryContent(bytes);
        DecryptingReader.decrypt(file, NAME, EncryptionKeys.NONE);
        assertThat(file).hasBinaryContent(bytes);
        assertThatExceptionOfType(CloudException.Corrupt.class).as("under another name").isThrownBy(
                () -> DecryptingReader.decrypt(copy, new CloudKey("newer"), new OneKey(Optional.of(KEY))));
        assertThatExceptionOfType(DecryptingReader.MissingKeyException.class)
                .isThrownBy(() -> DecryptingReader.decrypt(copy, NAME, EncryptionKeys.NONE));
    }

    @Test
    void theExampleOfTheDocumentIsRight() throws Exception {
        CloudSource source = EncryptedSource.under(NAME, new BytesSource("hello, tier".getBytes()), KEY);
        byte[] all;
        try (InputStream in = source.open(0)) {
            all = in.readAllBytes();
        }
        String document = Files.readString(Path.of("../docs/formats/encrypted-object.md"));
        assertThat(all).hasSize(72 + 16_400);
        assertThat(document.replaceAll("[ |\n]", ""))
                .contains(HexFormat.of().formatHex(all, 68, 72)).contains(HexFormat.of().formatHex(all, 72, 88))
                .contains(HexFormat.of().formatHex(all, all.length - 16, all.length));
    }
}
