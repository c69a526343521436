package io.spillway.appliance.wiring;

import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;

import io.micronaut.context.annotation.Factory;
import io.spillway.appliance.configuration.Configuration;
import io.spillway.appliance.metrics.Metrics;
import io.spillway.cluster.ClusterNode;
import io.spillway.cluster.api.alarm.AlarmBook;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.name.NamespaceName;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.schedule.PeriodicTask;
import io.spillway.cluster.directory.ContainerEntries.ContainerEntry;
import io.spillway.cluster.directory.engine.DirectoryEngine;
import io.spillway.gateway.s3.report.AccessLogs;
import io.spillway.gateway.s3.report.BucketCatalog;
import io.spillway.gateway.s3.report.DeliveryAlarms;
import io.spillway.gateway.s3.report.InventoryScheduler;
import io.spillway.gateway.s3.report.ReportDelivery;
import io.spillway.membership.ClusterMembership;
import jakarta.inject.Singleton;

/** Schedules the delivery of server access logs and inventory reports. */
@Factory
final class BucketReportFactory {
    private static final Duration DRAIN_TIMEOUT = Duration.ofSeconds(5);
    private static final String RESULTS_PATH = "/reports/results";

    @Singleton
    AccessLogs accessLogs(Configuration configuration, ClusterNode cluster, Metrics metrics, Clock clock,
            AlarmBook book, ClusterMembership membership, ShutdownStack shutdown) {
        DirectoryEngine directory = cluster.directory();
        BucketCatalog buckets = new LocalCatalog(directory);
        var alarms = new DeliveryAlarms(buckets, book::raise, book::clear);
        membership.routes().registerText(RESULTS_PATH, results -> {
            alarms.applyResults(results);
            return "";
        });
        AccessLogs logs = new AccessLogs(new ReportDelivery(cluster.store(), clock), buckets,
                configuration.s3().region(), clock, metrics::accessLogRecordDropped, alarms);
        InventoryScheduler inventories = new InventoryScheduler(cluster.store(), buckets, directory.stateStore(), clock,
                metrics::inventoryFailed, alarms);
        List<PeriodicTask> tasks = List.of(
                PeriodicTask.of("access-logs", Duration.ofSeconds(1), logs::deliverDue).start(),
                PeriodicTask.of("report-alarms", Duration.ofSeconds(5),
                        () -> alarms.broadcastResults(results -> membership.routes().collect(RESULTS_PATH, results)))
                        .start(),
                PeriodicTask.diskBound("inventory", Duration.ofMinutes(10), () -> {
                    if (directory.isLeader()) {
                        inventories.writeDue();
                    }
                }).start());
        shutdown.<AutoCloseable>add("bucket reports", () -> {
            PeriodicTask.drain(tasks, DRAIN_TIMEOUT);
            logs.deliverAll();
        });
        return logs;
    }

    record LocalCatalog(DirectoryEngine directory) implements BucketCatalog {
        @Override
        public List<ContainerName> names() {
            Set<NamespaceName> secondaries = directory.secondaries();
            return directory.accounts().stream().filter(account -> !secondaries.contains(account.namespace()))
                    .flatMap(account -> directory.containersOf(account).stream())
                    .map(ContainerEntry::name).toList();
        }

        @Override
        public Optional<BucketCatalog.Settings> find(ContainerName bucket) throws ObjectStoreException {
            Optional<ContainerEntry> entry = directory.findContainer(bucket);
            return entry.isEmpty()
                    ? Optional.empty()
                    : Optional.of(new BucketCatalog.Settings(entry.get().account(),
                            directory.documents().appliedDocuments(entry.get().ref())));
        }
    }
}
