package io.spillway.cluster.directory.command;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.DeserializationConfig;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.SerializationConfig;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.jsontype.TypeDeserializer;
import com.fasterxml.jackson.databind.jsontype.TypeSerializer;
import com.fasterxml.jackson.databind.module.SimpleDeserializers;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.databind.module.SimpleSerializers;
import com.fasterxml.jackson.databind.type.CollectionType;
import io.spillway.cluster.api.transition.TransitionState.PackEntry;
import org.jspecify.annotations.Nullable;

/**
 * Delta-encodes lists of pack entries. A 5 TiB version has 81,920, mostly evenly spaced, and a command must fit one log
 * entry.
 */
final class PackEntryListCodec {
    private PackEntryListCodec() {}

    /** Registers the list codecs. Call it before adding anything else to the module. */
    static void register(SimpleModule module) {
        module.setSerializers(new SimpleSerializers() {
            @Override
            public @Nullable JsonSerializer<?> findCollectionSerializer(SerializationConfig config, CollectionType type,
                    BeanDescription bean, @Nullable TypeSerializer typed, @Nullable JsonSerializer<Object> elements) {
                return type.getContentType().hasRawClass(PackEntry.class)
                        ? new Writer()
                        : super.findCollectionSerializer(config, type, bean, typed, elements);
            }
        });
        module.setDeserializers(new SimpleDeserializers() {
            @Override
            public @Nullable JsonDeserializer<?> findCollectionDeserializer(CollectionType type,
                    DeserializationConfig config, BeanDescription bean, @Nullable TypeDeserializer typed,
                    @Nullable JsonDeserializer<?> elements) throws JsonMappingException {
                return type.getContentType().hasRawClass(PackEntry.class)
                        ? new Reader()
                        : super.findCollectionDeserializer(type, config, bean, typed, elements);
            }
        });
    }

    private static final class Writer extends JsonSerializer<List<PackEntry>> {
        @Override
        public void serialize(List<PackEntry> entries, JsonGenerator generator, SerializerProvider provider)
                throws IOException {
            generator.writeBinary(encode(entries));
        }
    }

    private static final class Reader extends JsonDeserializer<List<PackEntry>> {
        @Override
        public List<PackEntry> deserialize(JsonParser parser, DeserializationContext context) throws IOException {
            try {
                return decode(ByteBuffer.wrap(parser.getBinaryValue()));
            } catch (BufferUnderflowException e) {
                throw new IOException("a list of pack entries is truncated", e);
            }
        }
    }

    static byte[] encode(List<PackEntry> entries) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        long end = 0;
        long gap = 0;
        long length = 0;
        int runLength = 0;
        for (PackEntry place : entries) {
            long nextGap = place.offset() - end;
            if (nextGap == gap && place.length() == length) {
                runLength++;
            } else {
                runLength = writeRun(out, runLength);
                writeVarint(out, nextGap - gap);
                writeVarint(out, place.length() - length);
            }
            end = place.offset() + place.length();
            gap = nextGap;
            length = place.length();
        }
        int _ = writeRun(out, runLength);
        return out.toByteArray();
    }

    /** Writes a run of entries with unchanged gap and length, as two zeros and the count. */
    private static int writeRun(ByteArrayOutputStream out, int runLength) {
        if (runLength > 0) {
            writeVarint(out, 0);
            writeVarint(out, 0);
            writeVarint(out, runLength);
        }
        return 0;
    }

    static List<PackEntry> decode(ByteBuffer in) {
        List<PackEntry> entries = new ArrayList<>();
        long end = 0;
        long gap = 0;
        long length = 0;
        while (in.hasRemaining()) {
            long otherGap = readVarint(in);
            long otherLength = readVarint(in);
            long runLength = otherGap == 0 && otherLength == 0 ? readVarint(in) : 1;
            gap += otherGap;
            length += otherLength;
            for (long i = 0; i < runLength; i++) {
                entries.add(new PackEntry(end + gap, length));
                end += gap + length;
            }
        }
        return entries;
    }

    /** Writes a zigzag varint: seven bits per byte, least significant first. */
    private static void writeVarint(ByteArrayOutputStream out, long value) {
        long left = value << 1 ^ value >> 63;
        while (left >>> 7 != 0) {
            out.write((int) left | 0x80);
            left >>>= 7;
        }
        out.write((int) left);
    }

    private static long readVarint(ByteBuffer in) {
        long value = 0;
        int shift = 0;
        byte next;
        do {
            next = in.get();
            value |= (long) (next & 0x7f) << shift;
            shift += 7;
        } while (next < 0);
        return value >>> 1 ^ -(value & 1);
    }
}
