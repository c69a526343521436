package io.spillway.cluster.directory.command;

import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

import io.spillway.cluster.api.name.VersionId;
import io.spillway.cluster.directory.container.ContainerReads;
import io.spillway.cluster.directory.container.maintenance.PackedWalk;
import io.spillway.cluster.directory.engine.protocol.LeaderCalls;
import io.spillway.cluster.directory.engine.protocol.NodeCalls;
import io.spillway.cluster.directory.group.WorkQueries;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/** A query that cannot travel would fail only on nodes that lack the bucket's file. */
class RemoteCallsTest {
    /** Classes with a codec or a creator of their own. */
    private static final Set<String> ENCODED = Set.of("String", "Long", "Integer", "Boolean", "Instant", "Duration",
            "Period", "UUID",
            "OptionalLong", "OptionalInt", "byte[]", "BlockCrcs", "InlineBytes", "ObjectKey", "KeyRange", "Text");

    private final Set<Type> seen = new HashSet<>();
    private final List<String> unfit = new ArrayList<>();

    @Test
    void everyQueryIsMadeOfPlainValues() {
        for (Method query : ContainerReads.class.getMethods()) {
            Stream.concat(Stream.of(query.getGenericReturnType()), Stream.of(query.getGenericParameterTypes()))
                    .forEach(type -> visit(type, query.getName()));
        }
        assertThat(seen).hasSizeGreaterThan(100);
        assertThat(unfit).isEmpty();
    }

    interface Echo {
        Map<VersionId, String> echo(Map<VersionId, String> reasons);
    }

    @Test
    void versionsTravelAsKeys() {
        Echo remote = RemoteCalls.createProxy(Echo.class,
                request -> RemoteCalls.serve(Echo.class, reasons -> reasons, request));
        var reasons = Map.of(new VersionId("ab".repeat(16)), "late", new VersionId("cd".repeat(16)), "lost");
        assertThat(remote.echo(reasons)).isEqualTo(reasons);
    }

    interface Positions {
        Map<Long, Long> echo(Map<Long, Long> positions);
    }

    @Test
    void positionsTravelAsKeys() {
        Positions remote = RemoteCalls.createProxy(Positions.class,
                request -> RemoteCalls.serve(Positions.class, positions -> positions, request));
        var positions = Map.of(7L, 9L, Long.MAX_VALUE, 1L);
        assertThat(remote.echo(positions)).isEqualTo(positions);
    }

    interface Walks {
        boolean step(PackedWalk walk);
    }

    @Test
    void aWalkOverPacksTravelsWithItsPosition() {
        Walks remote = RemoteCalls.createProxy(Walks.class,
                request -> RemoteCalls.serve(Walks.class, PackedWalk::isOver, request));
        var walk = new PackedWalk(Set.of(7L), Instant.EPOCH);
        assertThat(remote.step(walk)).isFalse();
        assertThat(walk).usingRecursiveComparison().isEqualTo(new PackedWalk(Set.of(7L), Instant.EPOCH));
    }

    private void visit(Type type, String path) {
        if (!seen.add(type)) {
            return;
        }
        if (type instanceof ParameterizedType generic && generic.getRawType() instanceof Class<?> raw) {
            if (Map.class.isAssignableFrom(raw) && generic.getActualTypeArguments()[0] instanceof Class<?> key
                    && key != String.class && key != VersionId.class && key != Long.class && !key.isEnum()) {
                unfit.add(path + ": key " + key);
            }
            Stream.of(generic.getActualTypeArguments()).forEach(argument -> visit(argument, path));
            if (!raw.getPackageName().equals("java.util")) {
                visit(raw, path);
            }
        } else if (type instanceof Class<?> plain && !plain.isPrimitive() && !plain.isEnum()
                && !ENCODED.contains(plain.getSimpleName())) {
            if (plain.isSealed()) {
                Stream.of(plain.getPermittedSubclasses()).forEach(alternative -> visit(alternative, path));
            } else if (plain.isRecord() || RemoteCalls.Cursor.class.isAssignableFrom(plain)) {
                Stream.of(plain.getDeclaredFields()).filter(field -> !Modifier.isStatic(field.getModifiers()))
                        .forEach(field -> visit(field.getGenericType(), path + "." + field.getName()));
            } else {
                unfit.add(path + ": " + plain);
            }
        }
    }

    /** The proxy of a public interface lives in a module of its own, and fails on a result that it cannot access. */
    @Test
    void publicCallsReturnPublicTypes() {
        assertThat(Stream.of(ContainerReads.class, LeaderCalls.class, NodeCalls.class, WorkQueries.class)
                .flatMap(calls -> Stream.of(calls.getMethods())))
                .allMatch(call -> Modifier.isPublic(call.getReturnType().getModifiers()));
    }
}
