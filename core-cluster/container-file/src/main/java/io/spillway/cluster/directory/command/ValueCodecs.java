package io.spillway.cluster.directory.command;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.time.Period;
import java.util.HexFormat;
import java.util.UUID;
import java.util.function.Function;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.module.SimpleModule;
import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.location.InlineBytes;
import io.spillway.cluster.api.location.Location.ChunkId;
import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.name.ClusterId;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.name.NamespaceName;
import io.spillway.cluster.api.name.NodeId;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.name.StoragePolicyName;
import io.spillway.cluster.api.name.VersionId;
import io.spillway.cluster.api.name.VolumeId;
import io.spillway.cluster.api.object.MultipartUploads.UploadId;
import io.spillway.cluster.api.transition.Intent.IntentId;
import io.spillway.cluster.api.transition.TransitionState.PackEntry;
import io.spillway.cluster.directory.BlockCrcs;
import io.spillway.cluster.directory.Directory.OperationId;
import io.spillway.cluster.directory.SealedSecret;
import io.spillway.cluster.directory.WriteId;

/** Compact CBOR codecs for single-value types: names as text, IDs as raw bytes, times as numbers. */
final class ValueCodecs {
    private static final HexFormat HEX = HexFormat.of();

    private ValueCodecs() {}

    static void register(SimpleModule module) {
        PackEntryListCodec.register(module);
        registerText(module, AccountName.class, AccountName::value, AccountName::new);
        registerText(module, ContainerName.class, ContainerName::value, ContainerName::new);
        registerText(module, NamespaceName.class, NamespaceName::value, NamespaceName::new);
        registerText(module, ObjectKey.class, ObjectKey::value, ObjectKey::new);
        registerText(module, StoragePolicyName.class, StoragePolicyName::value, StoragePolicyName::new);
        registerText(module, Period.class, Period::toString, Period::parse);
        registerHex(module, ContainerRef.class, ContainerRef::value, ContainerRef::new);
        registerHex(module, ChunkId.class, ChunkId::value, ChunkId::new);
        registerHex(module, VersionId.class, VersionId::value, VersionId::new);
        registerHex(module, UploadId.class, UploadId::value, UploadId::new);
        registerHex(module, IntentId.class, IntentId::value, IntentId::new);
        registerHex(module, WriteId.class, WriteId::value, WriteId::new);
        registerHex(module, OperationId.class, OperationId::value, OperationId::new);
        registerBytes(module, NodeId.class, id -> uuidBytes(id.value()), bytes -> new NodeId(decodeUuid(bytes)));
        registerBytes(module, ClusterId.class, id -> uuidBytes(id.value()), bytes -> new ClusterId(decodeUuid(bytes)));
        registerBytes(module, VolumeId.class, id -> uuidBytes(id.value()), bytes -> new VolumeId(decodeUuid(bytes)));
        registerBytes(module, BlockCrcs.class, BlockCrcs::bytes, BlockCrcs::new);
        registerBytes(module, InlineBytes.class, InlineBytes::bytes, InlineBytes::new);
        registerBytes(module, SealedSecret.class, SealedSecret::bytes, SealedSecret::new);
        registerBytes(module, PackEntry.class,
                value -> ByteBuffer.allocate(16).putLong(value.offset()).putLong(value.length()).array(),
                ValueCodecs::packEntry);
        registerBytes(module, Instant.class, ValueCodecs::instantBytes, ValueCodecs::decodeInstant);
        registerBytes(module, Duration.class, value -> longBytes(value.toMillis()),
                bytes -> Duration.ofMillis(ByteBuffer.wrap(bytes).getLong()));
    }

    private static <T> void registerHex(SimpleModule module, Class<T> type, Function<T, String> get,
            Function<String, T> make) {
        registerBytes(module, type, value -> HEX.parseHex(get.apply(value)), bytes -> make.apply(HEX.formatHex(bytes)));
    }

    private static <T> void registerText(SimpleModule module, Class<T> type, Function<T, String> get,
            Function<String, T> make) {
        add(module, type, (value, generator) -> generator.writeString(get.apply(value)),
                parser -> make.apply(parser.getText()));
    }

    private static <T> void registerBytes(SimpleModule module, Class<T> type, Function<T, byte[]> get,
            Function<byte[], T> make) {
        add(module, type, (value, generator) -> generator.writeBinary(get.apply(value)),
                parser -> make.apply(parser.getBinaryValue()));
    }

    private static <T> void add(SimpleModule module, Class<T> type, Writer<T> writer, Reader<T> reader) {
        module.addSerializer(type, new JsonSerializer<T>() {
            @Override
            public void serialize(T value, JsonGenerator generator, SerializerProvider provider) throws IOException {
                writer.write(value, generator);
            }
        });
        module.addDeserializer(type, new JsonDeserializer<T>() {
            @Override
            public T deserialize(JsonParser parser, DeserializationContext context) throws IOException {
                return reader.read(parser);
            }
        });
    }

    /** Seconds, then nanoseconds: an instant must read back equal, since intents are compared whole. */
    private static byte[] instantBytes(Instant instant) {
        return ByteBuffer.allocate(12).putLong(instant.getEpochSecond()).putInt(instant.getNano()).array();
    }

    private static Instant decodeInstant(byte[] bytes) {
        ByteBuffer buffer = ByteBuffer.wrap(bytes);
        return Instant.ofEpochSecond(buffer.getLong(), buffer.getInt());
    }

    private static PackEntry packEntry(byte[] bytes) {
        ByteBuffer buffer = ByteBuffer.wrap(bytes);
        return new PackEntry(buffer.getLong(), buffer.getLong());
    }

    private static byte[] longBytes(long value) {
        return ByteBuffer.allocate(Long.BYTES).putLong(value).array();
    }

    private static byte[] uuidBytes(UUID uuid) {
        return ByteBuffer.allocate(16).putLong(uuid.getMostSignificantBits()).putLong(uuid.getLeastSignificantBits())
                .array();
    }

    private static UUID decodeUuid(byte[] bytes) {
        ByteBuffer buffer = ByteBuffer.wrap(bytes);
        return new UUID(buffer.getLong(), buffer.getLong());
    }

    private interface Writer<T> {
        void write(T value, JsonGenerator generator) throws IOException;
    }

    private interface Reader<T> {
        T read(JsonParser parser) throws IOException;
    }
}
