package io.spillway.cluster.directory.command;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.ObjectReader;
import com.fasterxml.jackson.databind.ObjectWriter;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.jsontype.NamedType;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.dataformat.cbor.databind.CBORMapper;
import com.fasterxml.jackson.datatype.jdk8.Jdk8Module;

/**
 * Encodes records as CBOR maps with named fields. Absent fields read as empty and unknown ones are ignored, so adding a
 * field needs no new format. The field {@code @} names the subtype of a sealed type.
 */
public final class Cbor {
    private static final ObjectMapper MAPPER = mapper();
    // Readers and writers are cached because building one takes longer than using it.
    private static final ClassValue<ObjectWriter> WRITERS = cachePerClass(MAPPER::writerFor);
    private static final ClassValue<ObjectReader> READERS = cachePerClass(MAPPER::readerFor);
    private static final ClassValue<ObjectWriter> LIST_WRITERS = cachePerClass(type -> MAPPER.writerFor(listOf(type)));
    private static final ClassValue<ObjectReader> LIST_READERS = cachePerClass(type -> MAPPER.readerFor(listOf(type)));

    private Cbor() {}

    public static byte[] encode(Object value) {
        return encode(value, value.getClass());
    }

    /** Encodes a value as the declared {@code type}, which may be sealed. */
    public static byte[] encode(Object value, Class<?> type) {
        try {
            return WRITERS.get(type).writeValueAsBytes(value);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot encode a " + value.getClass().getName(), e);
        }
    }

    /** Encodes a value as CBOR in Base64. */
    public static String encodeBase64(Object value) {
        return Base64.getEncoder().encodeToString(encode(value));
    }

    public static <T> T decodeBase64(String text, Class<T> type) {
        return decode(Base64.getDecoder().decode(text), type);
    }

    public static <T> T decode(byte[] bytes, Class<T> type) {
        return decode(ByteBuffer.wrap(bytes), type);
    }

    /** Decodes a value from a buffer, which must be backed by an array. */
    public static <T> T decode(ByteBuffer bytes, Class<T> type) {
        try {
            return READERS.get(type).readValue(bytes.array(), bytes.arrayOffset() + bytes.position(),
                    bytes.remaining());
        } catch (IOException e) {
            throw new UncheckedIOException("cannot decode a " + type.getName(), e);
        }
    }

    /** Encodes a list whose elements have the declared type {@code element}. */
    public static byte[] encodeList(Iterable<?> values, Class<?> element) {
        try {
            return LIST_WRITERS.get(element).writeValueAsBytes(values);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot encode a list of " + element.getName(), e);
        }
    }

    public static <T> List<T> decodeList(byte[] bytes, Class<T> element) {
        try {
            return LIST_READERS.get(element).readValue(bytes);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot decode a list of " + element.getName(), e);
        }
    }

    private static <T> ClassValue<T> cachePerClass(Function<Class<?>, T> make) {
        return new ClassValue<>() {
            @Override
            protected T computeValue(Class<?> type) {
                return make.apply(type);
            }
        };
    }

    private static JavaType listOf(Class<?> element) {
        return MAPPER.getTypeFactory().constructCollectionType(List.class, element);
    }

    static ObjectMapper mapper() {
        CBORMapper mapper = new CBORMapper();
        mapper.registerModule(new Jdk8Module());
        SimpleModule values = new SimpleModule();
        ValueCodecs.register(values);
        mapper.registerModule(values);
        mapper.setDefaultPropertyInclusion(JsonInclude.Include.NON_ABSENT);
        mapper.configure(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES, false);
        // Map iteration order differs between processes, and a command must encode to the same bytes everywhere.
        mapper.configure(SerializationFeature.ORDER_MAP_ENTRIES_BY_KEYS, true);
        // Some records, such as Outcome.Done, have no components.
        mapper.configure(SerializationFeature.FAIL_ON_EMPTY_BEANS, false);
        for (Class<?> sealed : TypeNames.SEALED_TYPES) {
            mapper.addMixIn(sealed, Alternative.class);
        }
        for (Map.Entry<Class<?>, String> name : TypeNames.NAMES_BY_TYPE.entrySet()) {
            mapper.registerSubtypes(new NamedType(name.getKey(), name.getValue()));
        }
        return mapper;
    }

    @JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "@")
    private interface Alternative {}
}
