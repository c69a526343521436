package io.spillway.appliance.metrics;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.ToLongFunction;

import io.micrometer.core.instrument.Tags;
import io.spillway.cluster.api.account.AccountUsage;
import io.spillway.cluster.api.name.NamespaceName;
import io.spillway.cluster.api.name.Namespaces;
import io.spillway.replication.status.ReplicationLag;

/** The usage and replication of each namespace. */
final class NamespaceMetrics {
    private NamespaceMetrics() {}

    interface Gauges {
        void set(String name, String description, Map<Tags, Number> values);
    }

    static void setUsageGauges(Gauges gauges, Namespaces namespaces, List<AccountUsage> accounts) {
        gauges.set("namespace.buckets", "Buckets of a namespace.",
                sumByNamespace(namespaces, accounts, AccountUsage::containers));
        gauges.set("namespace.objects", "Objects of a namespace.",
                sumByNamespace(namespaces, accounts, AccountUsage::objects));
        gauges.set("namespace.bytes", "Bytes of a namespace's objects, wherever they are.",
                sumByNamespace(namespaces, accounts, AccountUsage::bytes));
    }

    static void setReplicationGauges(Gauges gauges, Namespaces namespaces,
            Function<NamespaceName, Optional<ReplicationLag>> lag) {
        gauges.set("namespace.site.behind.seconds", "Replication lag of a paired namespace.",
                valuesByNamespace(namespaces, name -> lag.apply(name).map(now -> now.behind().toMillis() / 1000.0)));
        gauges.set("namespace.site.late.objects",
                "Objects of a namespace whose data has not reached its secondary site.",
                valuesByNamespace(namespaces, name -> lag.apply(name).map(ReplicationLag::late)));
        gauges.set("namespace.site.left.behind.objects", "Unresolved divergent writes of a namespace.",
                valuesByNamespace(namespaces, name -> lag.apply(name).map(ReplicationLag::left)));
    }

    private static Map<Tags, Number> sumByNamespace(Namespaces namespaces, List<AccountUsage> accounts,
            ToLongFunction<AccountUsage> figure) {
        return valuesByNamespace(namespaces,
                name -> Optional
                        .of(accounts.stream().filter(usage -> name.contains(usage.account())).mapToLong(figure).sum()));
    }

    private static Map<Tags, Number> valuesByNamespace(Namespaces namespaces,
            Function<NamespaceName, Optional<Number>> figure) {
        Map<Tags, Number> values = new LinkedHashMap<>();
        namespaces.names().forEach(
                name -> figure.apply(name).ifPresent(value -> values.put(Tags.of("namespace", name.value()), value)));
        return values;
    }
}
