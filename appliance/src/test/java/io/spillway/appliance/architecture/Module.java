package io.spillway.appliance.architecture;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

import com.tngtech.archunit.core.domain.JavaClass;

/**
 * A module by its root package, and the others that it may know, as docs/internals/architecture.md draws them.
 *
 * @param root below {@code io.spillway}
 */
record Module(String root, Set<String> known) {
    private static final List<Module> ALL = List.of(module("policy"), module("line"), module("cloud.api"),
            module("erasure"),
            module("cluster.api", "policy"), module("cluster", "keys", "cluster.api", "policy", "erasure"),
            module("cloud.directory", "cloud.api"), module("cloud.s3", "cloud.api"), module("cloud.b2", "cloud.api"),
            module("cloud.azure", "cloud.api"), module("cloud.ec2", "cloud.api"),
            module("gateway.s3", "cluster.api", "policy"), module("tier", "cluster.api", "cloud.api", "policy"),
            module("gateway.swift", "gateway.s3", "cluster.api", "policy"),
            module("transfer", "cloud.api", "cluster.api", "policy"), module("mount", "transfer", "cluster.api"),
            module("share", "transfer", "tier", "tiering", "cluster", "cluster.api", "policy"),
            module("replication", "cluster.api", "cluster", "cloud.api"),
            module("membership", "keys", "cluster.api", "cluster"), module("format1", "cluster.api", "cluster"),
            module("tiering", "keys", "policy", "cloud.api", "cluster.api", "cluster", "tier"),
            module("notifications", "policy", "cluster.api", "cluster"),
            module("identity", "keys", "policy", "cluster.api", "cluster"),
            module("functions", "policy", "cluster.api"),
            module("admin", "cluster.api"), module("dashboard", "admin", "policy", "cloud.api", "cluster.api"),
            module("keys", "cluster.api", "cluster"),
            module("cli", "admin", "policy", "cloud.api", "cluster.api", "cluster"),
            module("statistics", "admin", "policy", "cluster.api", "functions", "gateway.s3", "replication", "tiering"),
            module("bench", "policy", "cloud.api", "cluster.api", "cluster", "cloud.directory", "tier", "erasure"),
            module("appliance", "keys", "policy", "cloud.api", "cluster.api", "cluster", "membership", "tiering",
                    "format1",
                    "identity", "notifications", "gateway.s3", "gateway.swift", "tier", "transfer", "share",
                    "replication",
                    "admin",
                    "dashboard", "functions", "mount", "cli", "statistics"));
    private static final Map<String, Optional<Module>> BY_PACKAGE = new ConcurrentHashMap<>();

    /** The module with the longest matching root: the cluster's API is not the cluster. */
    static Optional<Module> of(JavaClass type) {
        return BY_PACKAGE.computeIfAbsent(type.getPackageName(), name -> ALL.stream()
                .filter(module -> (name + ".").startsWith("io.spillway." + module.root + "."))
                .max(Comparator.comparingInt(module -> module.root.length())));
    }

    boolean mayKnow(Module other) {
        return equals(other) || other.root.equals("line") || known.contains(other.root);
    }

    private static Module module(String root, String... known) {
        return new Module(root, Set.of(known));
    }
}
