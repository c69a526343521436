package io.spillway.cluster.store;

import java.io.ByteArrayOutputStream;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import javax.crypto.Cipher;
import javax.crypto.SecretKey;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.IvParameterSpec;
import javax.crypto.spec.SecretKeySpec;

import io.spillway.cluster.ClusterNode;
import io.spillway.cluster.NodeOnDisk;
import io.spillway.cluster.api.encryption.CipherFormat;
import io.spillway.cluster.api.encryption.DataKey;
import io.spillway.cluster.api.encryption.Envelope;
import io.spillway.cluster.api.location.RemoteChunks;
import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.object.BytesSource;
import io.spillway.cluster.api.object.Checksum;
import io.spillway.cluster.api.object.Checksum.ChecksumAlgorithm;
import io.spillway.cluster.api.object.Encryption;
import io.spillway.cluster.api.object.KeyRights;
import io.spillway.cluster.api.object.MultipartUploads;
import io.spillway.cluster.api.object.MultipartUploads.UploadId;
import io.spillway.cluster.api.object.MultipartUploads.UploadRef;
import io.spillway.cluster.api.object.ObjectContent;
import io.spillway.cluster.api.object.ObjectContent.ByteRange;
import io.spillway.cluster.api.object.ObjectReader;
import io.spillway.cluster.api.object.ObjectRef;
import io.spillway.cluster.api.object.ObjectStat;
import io.spillway.cluster.api.object.ObjectStat.ObjectAttributes;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.object.ObjectWriter.PutRequest;
import io.spillway.cluster.api.object.ObjectWriter.WriteCondition;
import io.spillway.cluster.api.object.RequestContext;
import io.spillway.cluster.api.object.RequestContext.Principal;
import io.spillway.cluster.api.object.Tags;
import io.spillway.cluster.directory.ContainerRows.UploadHead;
import io.spillway.cluster.directory.ObjectCommand;
import io.spillway.cluster.directory.ObjectHead;
import io.spillway.cluster.encryption.EncryptionSettings;
import io.spillway.cluster.encryption.ObjectEncryption;
import io.spillway.cluster.upkeep.ChunkScrubber;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** Forgeries go through the store's own write of stored bytes, so that all their CRCs are valid. */
class EncryptedObjectsTest {
    private static final ContainerName BUCKET = new ContainerName("bucket");
    private static final Optional<SecretKey> KEY = Optional.of(new SecretKeySpec(new byte[32], "AES"));
    private static final RequestContext CONTEXT = new RequestContext(
            new Principal.AccountPrincipal(AccountName.DEFAULT, "key-id", KeyRights.ALL), "test", Instant.MAX)
            .with(new Encryption.Request(Optional.of(Encryption.CUSTOMER), KEY, Optional.empty()));
    private static final int BLOCK = 16_384;
    private static final int STORED_BLOCK = 16_400;
    private static final int PART = (5 << 20) + 7;
    private static final byte[] TEXT = new byte[PART + 20_000];

    @TempDir
    static Path folder;
    private static ClusterNode node;

    @BeforeAll
    static void open() throws Exception {
        new Random(1).nextBytes(TEXT);
        node = NodeOnDisk.in(folder).open(new AccountAuthoriser());
        node.store().createContainer(CONTEXT, BUCKET, Optional.empty());
    }

    @AfterAll
    static void close() {
        node.close();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 8192, BLOCK - 1, BLOCK, BLOCK + 1, 2 * BLOCK + 1, (256 << 10) + 1, 1 << 20})
    void anyRangeIsReadIntoAnyBuffer(int size) throws Exception {
        byte[] body = text(0, size);
        // An unannounced checksum makes the writer read back what it has stored.
        ObjectStat object = node.store().put(CONTEXT, request("k"),
                BytesSource.of(body).announcing(OptionalLong.empty()).inStepsOf(5000)
                        .expecting(
                                Map.of(ChecksumAlgorithm.SHA256, MessageDigest.getInstance("SHA-256").digest(body))));
        assertThat(object.size()).isEqualTo(size);
        Random random = new Random(size);
        for (int buffer : List.of(1, 100, BLOCK, STORED_BLOCK + 1, 40_000, ObjectContent.PREFERRED_BUFFER)) {
            int from = random.nextInt(size + 1);
            assertRange(object, from, from + random.nextInt(Math.min(size - from, 70_000) + 1), buffer);
            assertRange(object, buffer == 1 ? Math.max(0, size - 20_000) : 0, size, buffer);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {BLOCK - 1, BLOCK + 1, STORED_BLOCK})
    void aWrongLengthIsRefused(int announced) {
        assertThatThrownBy(() -> node.store().put(CONTEXT, request("k"),
                BytesSource.of(text(0, BLOCK)).announcing(OptionalLong.of(announced))))
                .isInstanceOf(ObjectStoreException.WrongLength.class);
    }

    @Test
    void theStoredBytesAreAsDocumented() throws Exception {
        ObjectStat object = put("k", BLOCK + 5);
        Cipher gcm = Cipher.getInstance("AES/GCM/NoPadding");
        gcm.init(Cipher.DECRYPT_MODE, dataKey(object),
                new GCMParameterSpec(128, ByteBuffer.allocate(12).putInt(8, 1).array()));
        gcm.updateAAD(new byte[]{1});
        assertThat(gcm.doFinal(stored(object), STORED_BLOCK, 21)).isEqualTo(text(BLOCK, BLOCK + 5));
    }

    @Test
    void objectsAndUploadsInCounterModeKeepTheirFormat() throws Exception {
        DataKey key = DataKey.generate(KEY.orElseThrow(), CipherFormat.CTR.keyBytes());
        var old = new Envelope(CipherFormat.CTR, Encryption.CUSTOMER, Envelope.KeyHolder.CUSTOMER, key.wrapped(), "");
        Cipher ctr = Cipher.getInstance("AES/CTR/NoPadding");
        ctr.init(Cipher.ENCRYPT_MODE, key.key(), new IvParameterSpec(new byte[16]));
        ObjectStat object = forge(old, ctr.doFinal(text(0, 40_000)), 40_000);
        assertRange(object, 0, 40_000, 30_000);
        assertRange(object, 17_001, 40_000, 1000);

        ObjectStat parts = complete(beginWith(old, "old-parts"), PART, TEXT.length);
        ctr.init(Cipher.DECRYPT_MODE, dataKey(parts),
                new IvParameterSpec(
                        Arrays.copyOf(Base64.getDecoder().decode(envelope(parts).nonces().substring(12)), 16)));
        assertThat(ctr.doFinal(stored(parts), PART, 20_000)).isEqualTo(text(PART, TEXT.length));
        assertRange(parts, PART - 20_000, TEXT.length, 30_000);
    }

    @Test
    void alteredBlocksAreRefused() throws Exception {
        ObjectStat object = put("k", 3 * BLOCK);
        Envelope envelope = envelope(object);
        byte[] stored = stored(object);
        assertRange(forge(envelope, stored, object.size()), 0, 3 * BLOCK, 1000);

        for (int at : List.of(0, BLOCK, STORED_BLOCK + 9, stored.length - 1)) {
            byte[] flipped = stored.clone();
            flipped[at] ^= 1;
            assertRefused(forge(envelope, flipped, object.size()));
        }
        byte[] swapped = ByteBuffer.wrap(stored.clone()).put(stored, STORED_BLOCK, STORED_BLOCK)
                .put(stored, 0, STORED_BLOCK).array();
        assertRefused(forge(envelope, swapped, object.size()));
        assertRefused(forge(envelope, Arrays.copyOf(stored, 2 * STORED_BLOCK), 2 * BLOCK));
        assertRefused(forge(envelope, stored(put("other", 3 * BLOCK)), object.size()));
    }

    @Test
    void anInlineObjectIsNeitherAlteredNorDowngraded() throws Exception {
        ObjectStat object = put("k", 100);
        Envelope envelope = envelope(object);
        byte[] stored = stored(object);
        assertRefused(forge(
                new Envelope(CipherFormat.CTR, envelope.encryption(), envelope.holder(), envelope.wrappedKey(), ""),
                stored, stored.length));
        stored[0] ^= 1;
        assertRefused(forge(envelope, stored, 100));
    }

    @Test
    void reorderedAndShortenedPartsAreRefused() throws Exception {
        ObjectStat object = complete(begin("parts"), PART, TEXT.length);
        assertThat(object.partSizes()).containsExactly((long) PART, 20_000L);
        assertRange(object, PART - 20_000, TEXT.length, 30_000);
        assertRange(object, PART, PART + 1, 30_000);

        Envelope envelope = envelope(object);
        byte[] stored = stored(object);
        int second = stored.length - 20_032;
        byte[] swapped = ByteBuffer.allocate(stored.length).put(stored, second, 20_032).put(stored, 0, second).array();
        assertRefused(forge(envelope, swapped, 20_000, PART));
        assertRefused(forge(envelope.withNonces(envelope.nonces().substring(12) + envelope.nonces().substring(0, 12)),
                swapped, 20_000, PART));
        assertRefused(forge(envelope, Arrays.copyOf(stored, second), PART));
        assertRefused(forge(envelope, ByteBuffer.allocate(STORED_BLOCK + 20_032).put(stored, 0, STORED_BLOCK)
                .put(stored, second, 20_032).array(), BLOCK, 20_000));
    }

    private static byte[] text(int from, int to) {
        return Arrays.copyOfRange(TEXT, from, to);
    }

    private static PutRequest request(String key) {
        return new PutRequest(BUCKET, new ObjectKey(key), ObjectAttributes.NONE, Set.of(), Optional.empty(),
                WriteCondition.ALWAYS);
    }

    private static ObjectStat put(String key, int size) throws Exception {
        return node.store().put(CONTEXT, request(key), BytesSource.of(text(0, size)));
    }

    private static UploadRef begin(String key) throws Exception {
        return new UploadRef(BUCKET, new ObjectKey(key),
                node.store().createUpload(CONTEXT, request(key), Checksum.Kind.COMPOSITE));
    }

    /** Begins an upload with a given envelope, which no request can choose. */
    private static UploadRef beginWith(Envelope envelope, String key) throws Exception {
        var upload = new UploadRef(BUCKET, new ObjectKey(key), new UploadId("a".repeat(32)));
        var head = new UploadHead(upload.key(), Envelope.replace(ObjectAttributes.NONE, Optional.of(envelope)),
                Tags.NONE, Optional.empty(), Checksum.Kind.COMPOSITE, NodeOnDisk.SINGLE, WriteCondition.ALWAYS);
        node.directory().propose(new ObjectCommand.BeginUpload(
                node.directory().findContainer(BUCKET).orElseThrow().ref(), upload.id(), head)).applied();
        return upload;
    }

    private static ObjectStat complete(UploadRef upload, int... ends) throws Exception {
        List<MultipartUploads.CompletedPart> parts = new ArrayList<>();
        for (int i = 0; i < ends.length; i++) {
            parts.add(new MultipartUploads.CompletedPart(i + 1,
                    node.store()
                            .putPart(CONTEXT, upload, i + 1, BytesSource.of(text(i == 0 ? 0 : ends[i - 1], ends[i])))
                            .etag(),
                    List.of()));
        }
        return node.store().stat(CONTEXT, node.store().completeUpload(CONTEXT, upload,
                new MultipartUploads.Completion(parts, MultipartUploads.ObjectClaim.NONE, WriteCondition.ALWAYS))
                .ref());
    }

    private static Envelope envelope(ObjectStat object) {
        return Envelope.of(object.attributes()).orElseThrow();
    }

    private static SecretKey dataKey(ObjectStat object) throws Exception {
        return new SecretKeySpec(
                Envelope.checkCustomerKey(Optional.of(envelope(object)), KEY).orElseThrow().getEncoded(), 0, 32, "AES");
    }

    private static ObjectStat forge(Envelope envelope, byte[] stored, long... parts) throws Exception {
        var head = new ObjectHead(new ObjectKey("forged"), Arrays.stream(parts).sum(), "etag",
                Envelope.replace(ObjectAttributes.NONE, Optional.of(envelope)), List.of(), NodeOnDisk.SINGLE,
                Arrays.stream(parts).boxed().toList());
        node.rewrites().putStored(CONTEXT, BUCKET, head, WriteCondition.ALWAYS, BytesSource.of(stored));
        return node.store().stat(CONTEXT, ObjectRef.current(BUCKET, head.key()));
    }

    private static byte[] stored(ObjectStat object) throws Exception {
        var out = new ByteArrayOutputStream();
        read(node.reader(RemoteChunks.NONE), object, new ByteRange(0, Envelope.storedSize(object)),
                ObjectContent.PREFERRED_BUFFER, out);
        return out.toByteArray();
    }

    private static void assertRange(ObjectStat object, int from, int to, int buffer) throws Exception {
        var out = new ByteArrayOutputStream();
        read(node.store(), object, new ByteRange(from, to - from), buffer, out);
        assertThat(Arrays.mismatch(out.toByteArray(), text(from, to))).as("%d to %d by %d", from, to, buffer)
                .isEqualTo(-1);
    }

    private static void assertRefused(ObjectStat object) {
        var out = new ByteArrayOutputStream();
        assertThatThrownBy(() -> read(node.store(), object, new ByteRange(0, object.size()), 1000, out))
                .isInstanceOf(ObjectStoreException.Damaged.class).hasMessageContaining("fails authentication");
        assertThat(out.toByteArray()).isEqualTo(text(0, out.size()));
    }

    private static void read(ObjectReader reader, ObjectStat object, ByteRange range, int step,
            ByteArrayOutputStream out) throws Exception {
        RequestContext system = new RequestContext(new Principal.SystemPrincipal("test"), "test", Instant.MAX);
        try (ObjectContent content = reader.get(reader.equals(node.store()) ? CONTEXT : system, object.ref())) {
            content.select(range);
            ByteBuffer buffer = ByteBuffer.allocate(step);
            while (content.read(buffer.clear()) >= 0) {
                out.write(buffer.array(), 0, buffer.position());
            }
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {100, 3 * BLOCK})
    void tamperingRaisesAnAlarmUntilTheObjectIsReplaced(int size) throws Exception {
        ObjectStat object = complete(begin("alarm"), size);
        byte[] bytes = stored(object);
        bytes[7] ^= 1;
        assertRefused(forge(envelope(object), bytes, size));
        node.verification().verifySuspects();
        node.verification().clearStaleDamage();
        assertThat(ChunkScrubber.damage(node.directory())).containsOnlyKeys("bucket/forged");

        forge(envelope(object), stored(object), size);
        node.verification().clearStaleDamage();
        assertThat(ChunkScrubber.damage(node.directory())).isEmpty();
    }

    /** An encrypting copy asks for single bytes, to learn whether a block is the last. */
    @Test
    void aReadOfOneByteFetchesItsBlockAtOnce() throws Exception {
        ObjectStat object = complete(begin("one byte"), 2 * BLOCK);
        ObjectContent stored = node.reader(RemoteChunks.NONE).get(CONTEXT, object.ref());
        var reads = new AtomicInteger();
        var counted = (ObjectContent) Proxy.newProxyInstance(getClass().getClassLoader(),
                new Class<?>[]{ObjectContent.class}, (_, method, arguments) -> {
                    reads.addAndGet(method.getName().equals("read") ? 1 : 0);
                    return method.invoke(stored, arguments);
                });
        try (ObjectContent plain = new ObjectEncryption(node.directory(), EncryptionSettings.NONE).decrypt(counted, KEY,
                () -> {})) {
            ByteBuffer one = ByteBuffer.allocate(1);
            assertThat(plain.read(one)).isEqualTo(1);
            assertThat(one.array()).isEqualTo(text(0, 1));
        }
        assertThat(reads).hasValue(1);
    }
}
