package io.spillway.appliance.metrics;

import java.util.function.Predicate;
import java.util.function.Supplier;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.spillway.cluster.api.name.NodeId;
import io.spillway.cluster.directory.engine.placement.Groups;
import io.spillway.cluster.directory.topology.GroupMap;

/** The metadata groups, as this node sees them without asking others. */
final class GroupMetrics {
    private GroupMetrics() {}

    static void register(MeterRegistry registry, Groups groups, Predicate<NodeId> reachable) {
        registerGauge(registry, "groups", "Raft groups that hold metadata, the root included.",
                () -> Math.max(1, groups.map().groups().size()));
        registerGauge(registry, "groups.led", "Metadata groups that this node leads.", () -> groups.ledTerms().size());
        registerGauge(registry, "groups.changing", "Metadata groups that are changing their members.",
                () -> groups.map().groups().stream().filter(GroupMap.Group::changing).count());
        registerGauge(registry, "groups.tolerance",
                "How many more nodes can fail before a metadata group lacks a quorum; negative if one does.",
                () -> groups.tolerableNodeFailures(reachable));
        registerGauge(registry, "bucket.moves.pending", "Buckets waiting to move to another metadata group.",
                () -> groups.moves().pending().size());
        registerGauge(registry, "bucket.move.pause.seconds",
                "How long the last bucket that this node moved was frozen.",
                () -> groups.moves().lastPause().toMillis() / 1000.0);
    }

    private static void registerGauge(MeterRegistry registry, String name, String description, Supplier<Number> value) {
        Gauge.builder("spillway." + name, value).description(description).register(registry);
    }
}
