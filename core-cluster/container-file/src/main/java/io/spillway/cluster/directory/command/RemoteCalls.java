package io.spillway.cluster.directory.command;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.AccessibleObject;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import com.fasterxml.jackson.annotation.JsonAutoDetect.Visibility;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.annotation.PropertyAccessor;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.ObjectReader;
import com.fasterxml.jackson.databind.ObjectWriter;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.introspect.Annotated;
import com.fasterxml.jackson.databind.introspect.JacksonAnnotationIntrospector;
import com.fasterxml.jackson.databind.jsontype.BasicPolymorphicTypeValidator;
import com.fasterxml.jackson.databind.jsontype.NamedType;

/**
 * Carries the calls of a query interface to another node, as a list of CBOR values. A request has the method's
 * signature and its arguments. A reply has the result and the new state of each {@link Cursor}. Only the declared types
 * and their sealed alternatives are ever instantiated.
 */
public final class RemoteCalls {
    private static final ObjectMapper MAPPER = mapper();
    private static final ClassValue<Map<String, Method>> METHODS = new ClassValue<>() {
        @Override
        protected Map<String, Method> computeValue(Class<?> type) {
            Method[] methods = type.getMethods();
            AccessibleObject.setAccessible(methods, true);
            return Stream.of(methods).collect(Collectors.toMap(RemoteCalls::signature, method -> method));
        }
    };

    /** The number of query methods bounds these three caches. */
    private static final Map<Method, String> SIGNATURES = new ConcurrentHashMap<>();
    private static final Map<Type, ObjectWriter> WRITERS = new ConcurrentHashMap<>();
    private static final Map<Type, ObjectReader> READERS = new ConcurrentHashMap<>();

    private RemoteCalls() {}

    /** An argument that the call advances. Its fields are copied back to the caller. */
    public interface Cursor {}

    /** Sends a request and returns the reply. */
    public interface Transport {
        byte[] send(byte[] request) throws IOException;
    }

    /** The methods of the result throw the transport's failure, unchecked unless they declare it. */
    public static <Q> Q createProxy(Class<Q> queries, Transport transport) {
        return queries.cast(Proxy.newProxyInstance(queries.getClassLoader(), new Class<?>[]{queries},
                (_, method, arguments) -> {
                    try {
                        return call(transport, method, arguments == null ? new Object[0] : arguments);
                    } catch (IOException e) {
                        throw method.getExceptionTypes().length > 0 ? e : new UncheckedIOException(e);
                    }
                }));
    }

    private static Object call(Transport transport, Method method, Object[] arguments) throws IOException {
        List<byte[]> request = new ArrayList<>(
                List.of(encode(SIGNATURES.computeIfAbsent(method, RemoteCalls::signature), String.class)));
        for (int i = 0; i < arguments.length; i++) {
            request.add(encode(arguments[i], method.getGenericParameterTypes()[i]));
        }
        Iterator<byte[]> reply = Cbor.decodeList(transport.send(Cbor.encodeList(request, byte[].class)), byte[].class)
                .iterator();
        Object result = decode(reply.next(), method.getGenericReturnType());
        for (Object argument : arguments) {
            if (argument instanceof Cursor) {
                MAPPER.readerForUpdating(argument).readValue(reply.next());
            }
        }
        return result;
    }

    /** Runs a request on the target, and passes its exceptions on unchecked. */
    public static <Q> byte[] serve(Class<Q> queries, Q target, byte[] encoded) {
        try {
            Iterator<byte[]> request = Cbor.decodeList(encoded, byte[].class).iterator();
            String signature = MAPPER.readValue(request.next(), String.class);
            Method method = METHODS.get(queries).get(signature);
            if (method == null) {
                throw new IllegalArgumentException("this release does not know the query " + signature);
            }
            List<Object> arguments = new ArrayList<>();
            for (Type type : method.getGenericParameterTypes()) {
                arguments.add(decode(request.next(), type));
            }
            List<byte[]> reply = new ArrayList<>();
            reply.add(encode(method.invoke(target, arguments.toArray()), method.getGenericReturnType()));
            for (Object argument : arguments) {
                if (argument instanceof Cursor) {
                    reply.add(encode(argument, argument.getClass()));
                }
            }
            return Cbor.encodeList(reply, byte[].class);
        } catch (InvocationTargetException e) {
            throw switch (e.getTargetException()) {
                case RuntimeException cause -> cause;
                case IOException cause -> new UncheckedIOException(cause);
                default -> new IllegalStateException(e);
            };
        } catch (IOException | IllegalAccessException e) {
            throw new IllegalStateException("a query of another node cannot be answered", e);
        }
    }

    private static String signature(Method method) {
        return method.getName() + Stream.of(method.getParameterTypes()).map(Class::getSimpleName).toList();
    }

    private static byte[] encode(Object value, Type type) throws IOException {
        return WRITERS.computeIfAbsent(type, _ -> MAPPER.writerFor(MAPPER.constructType(type)))
                .writeValueAsBytes(value);
    }

    private static Object decode(byte[] bytes, Type type) throws IOException {
        return READERS.computeIfAbsent(type, _ -> MAPPER.readerFor(MAPPER.constructType(type))).readValue(bytes);
    }

    /** Sealed types that the log does not store have no registered names, and go by their class's simple name. */
    private static boolean isUnnamed(Class<?> type) {
        return type.isSealed() && !type.isEnum()
                && TypeNames.SEALED_TYPES.stream().noneMatch(named -> named.isAssignableFrom(type));
    }

    private static ObjectMapper mapper() {
        var alternatives = new ObjectMapper.DefaultTypeResolverBuilder(ObjectMapper.DefaultTyping.NON_FINAL,
                BasicPolymorphicTypeValidator.builder().build()) {
            @Override
            public boolean useForType(JavaType type) {
                return isUnnamed(type.getRawClass());
            }
        };
        return Cbor.mapper().disable(SerializationFeature.ORDER_MAP_ENTRIES_BY_KEYS)
                .setVisibility(PropertyAccessor.FIELD, Visibility.ANY)
                .setVisibility(PropertyAccessor.IS_GETTER, Visibility.NONE)
                .setDefaultTyping(
                        alternatives.init(JsonTypeInfo.Id.SIMPLE_NAME, null).inclusion(JsonTypeInfo.As.WRAPPER_ARRAY))
                .setAnnotationIntrospector(new JacksonAnnotationIntrospector() {
                    @Override
                    public List<NamedType> findSubtypes(Annotated annotated) {
                        return isUnnamed(annotated.getRawType())
                                ? Stream.of(annotated.getRawType().getPermittedSubclasses())
                                        .map(type -> new NamedType(type, type.getSimpleName())).toList()
                                : List.of();
                    }
                });
    }
}
