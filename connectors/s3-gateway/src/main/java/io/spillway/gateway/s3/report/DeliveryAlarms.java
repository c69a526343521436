package io.spillway.gateway.s3.report;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

import io.spillway.cluster.api.alarm.AlarmKind;
import io.spillway.cluster.api.alarm.AlarmSubject;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.object.ObjectStoreException;

/**
 * Keeps an alarm for each access log and inventory whose last delivery failed. Any node may deliver or become leader,
 * so each broadcasts its results as lines of bucket, inventory ID and problem.
 */
public final class DeliveryAlarms {
    private static final int MAX_RESULTS_PER_MESSAGE = 50;

    private final BucketCatalog buckets;
    private final BiConsumer<AlarmSubject, String> raise;
    private final Consumer<AlarmSubject> clearAlarm;
    /** One result for each configured report; the empty text is success. */
    private final Map<Report, String> unsentResults = new ConcurrentHashMap<>();
    private final Set<Report> failingReports = ConcurrentHashMap.newKeySet();

    /** @param inventory its ID; empty for the access log */
    record Report(ContainerName bucket, String inventory) {
        private AlarmSubject subject() {
            return inventory.isEmpty() ? AlarmKind.ACCESS_LOGS.of(bucket) : AlarmKind.INVENTORY.of(inventory, bucket);
        }
    }

    public DeliveryAlarms(BucketCatalog buckets, BiConsumer<AlarmSubject, String> raise,
            Consumer<AlarmSubject> clearAlarm) {
        this.buckets = buckets;
        this.raise = raise;
        this.clearAlarm = clearAlarm;
    }

    void recordSuccess(Report report) {
        unsentResults.put(report, "");
    }

    void recordFailure(Report report, String service, Exception cause) {
        unsentResults.put(report,
                "The last delivery failed. Check that the destination is writable and that its policy allows"
                        + " s3:PutObject to the service " + service + ". Cause: "
                        + String.valueOf(cause.getMessage()).replaceAll("\\s", " "));
    }

    /**
     * Sends new results to {@link #applyResults} on every node, and ends the alarms of reports that were turned off.
     * For one thread.
     */
    public void broadcastResults(Consumer<String> allNodes) {
        List<String> lines = unsentResults.keySet().stream().limit(MAX_RESULTS_PER_MESSAGE).toList().stream()
                .map(report -> report.bucket + "\t" + report.inventory + "\t" + unsentResults.remove(report)).toList();
        if (!lines.isEmpty()) {
            allNodes.accept(String.join("\n", lines));
        }
        failingReports.stream().filter(report -> !isEnabled(report)).toList()
                .forEach(report -> updateAlarm(report, ""));
    }

    public void applyResults(String results) {
        results.lines().map(line -> line.split("\t", 3))
                .forEach(fields -> updateAlarm(new Report(new ContainerName(fields[0]), fields[1]), fields[2]));
    }

    private synchronized void updateAlarm(Report report, String problem) {
        if (!problem.isEmpty()) {
            failingReports.add(report);
            raise.accept(report.subject(), problem);
        } else if (failingReports.remove(report)) {
            clearAlarm.accept(report.subject());
        }
    }

    private boolean isEnabled(Report report) {
        try {
            return buckets.find(report.bucket).map(BucketCatalog.Settings::documents)
                    .filter(documents -> report.inventory.isEmpty()
                            ? BucketLogging.DOCUMENT.findIn(documents)
                                    .flatMap(status -> status.find(BucketLogging.ENABLED))
                                    .isPresent()
                            : BucketInventory.parseConfigurations(documents).stream().anyMatch(
                                    one -> one.requireText("Id").equals(report.inventory)
                                            && one.requireText("IsEnabled").equals("true")))
                    .isPresent();
        } catch (ObjectStoreException _) {
            // Unknown, so the alarm stays.
            return true;
        }
    }
}
