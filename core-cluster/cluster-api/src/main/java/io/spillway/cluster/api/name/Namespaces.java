package io.spillway.cluster.api.name;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** The namespaces besides the default one. Answers from memory. */
@FunctionalInterface
public interface Namespaces {
    /** Each can have a site pairing, with its own connections and series of metrics. */
    int MAX = 64;
    Namespaces NONE = Map::of;

    /** In the order of their names. */
    Map<NamespaceName, Namespace> all();

    /** Empty for the default namespace. */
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
