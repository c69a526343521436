package io.spillway.cluster.api.name;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Looks up the namespaces other than the default one, in memory. */
@FunctionalInterface
public interface Namespaces {
    /** Each namespace can have a site pairing, with its own connections and series of metrics. */
    int MAX_NAMESPACES = 64;
    Namespaces NONE = Map::of;

    /** Returns the namespaces, ordered by name. */
    Map<NamespaceName, Namespace> all();

    /** Returns a namespace's settings; empty for the default namespace. */
    default Optional<Namespace> find(NamespaceName name) {
        return Optional.ofNullable(all().get(name));
    }

    default boolean exists(NamespaceName name) {
        return name.isDefault() || all().containsKey(name);
    }

    /** The default namespace, and then the others. */
    default List<NamespaceName> names() {
        return Stream.concat(Stream.of(NamespaceName.DEFAULT), all().keySet().stream()).toList();
    }

    /** @param configured the region of the default namespace */
    default String region(NamespaceName name, String configured) {
        return find(name).map(Namespace::region).orElse(configured);
    }
}
