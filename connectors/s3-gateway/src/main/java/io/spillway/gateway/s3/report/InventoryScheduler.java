package io.spillway.gateway.s3.report;

import java.io.IOException;
import java.time.Clock;
import java.time.DayOfWeek;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.time.temporal.TemporalAdjusters;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.object.ObjectStore;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.registry.StateStore;
import io.spillway.cluster.api.state.RowLayout;
import io.spillway.cluster.api.state.TypedTable;
import io.spillway.gateway.s3.error.S3Exception;
import io.spillway.gateway.s3.xml.XmlElement;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Writes each enabled inventory once per UTC day, or per week from Sunday. Checkpoints survive a change of leader. */
public final class InventoryScheduler {
    private static final Logger LOG = LoggerFactory.getLogger(InventoryScheduler.class);
    private static final Duration RETRY = Duration.ofHours(1);

    private final ObjectStore store;
    private final BucketCatalog buckets;
    private final TypedTable<String> checkpoints;
    private final Clock clock;
    private final Runnable onFailure;
    private final DeliveryAlarms alarms;
    private final Map<String, Instant> retryTimes = new HashMap<>();

    /** @param onFailure called for each report that could not be written */
    public InventoryScheduler(ObjectStore store, BucketCatalog buckets, StateStore checkpoints, Clock clock,
            Runnable onFailure, DeliveryAlarms alarms) {
        this.alarms = alarms;
        this.store = store;
        this.buckets = buckets;
        this.checkpoints = RowLayout.INVENTORY.ofText().in(checkpoints);
        this.clock = clock;
        this.onFailure = onFailure;
    }

    /** Writes the reports that are due. Call it on the leader, from one thread at a time. */
    public void writeDue() throws ObjectStoreException {
        retryTimes.values().removeIf(clock.instant()::isAfter);
        Set<String> obsolete = new HashSet<>(checkpoints.ids());
        for (ContainerName bucket : buckets.names()) {
            for (XmlElement inventory : loadInventoryConfigurations(bucket)) {
                String name = bucket + "/" + inventory.requireText("Id");
                obsolete.remove(name);
                if (inventory.requireText("IsEnabled").equals("true") && !retryTimes.containsKey(name)) {
                    writeIfDue(name, bucket, inventory);
                }
            }
        }
        for (String name : obsolete) {
            checkpoints.delete(name);
        }
    }

    /** One damaged bucket must not stop the reports of the others. */
    private List<XmlElement> loadInventoryConfigurations(ContainerName bucket) {
        try {
            return buckets.find(bucket).map(found -> BucketInventory.parseConfigurations(found.documents()))
                    .orElse(List.of());
        } catch (ObjectStoreException e) {
            LOG.debug("The inventory configurations of bucket {} are unavailable: {}", bucket, e.getMessage());
            return List.of();
        }
    }

    private void writeIfDue(String name, ContainerName bucket, XmlElement inventory) {
        LocalDate today = LocalDate.ofInstant(clock.instant(), ZoneOffset.UTC);
        String period = (inventory.requireText("Schedule", "Frequency").equals("Daily")
                ? today
                : today.with(TemporalAdjusters.previousOrSame(DayOfWeek.SUNDAY))).toString();
        if (checkpoints.find(name).equals(Optional.of(period))) {
            return;
        }
        var report = new DeliveryAlarms.Report(bucket, inventory.requireText("Id"));
        try {
            new InventoryReport(store, clock, bucket, inventory).write();
            checkpoints.put(name, period);
            alarms.recordSuccess(report);
        } catch (S3Exception | ObjectStoreException | IOException e) {
            onFailure.run();
            alarms.recordFailure(report, InventoryReport.SERVICE, e);
            retryTimes.put(name, clock.instant().plus(RETRY));
            LOG.warn(
                    "Inventory {} of bucket {} failed: {}. Check that the destination is writable and that its policy"
                            + " allows s3:PutObject to the service {}; retrying in 1 hour",
                    inventory.requireText("Id"), bucket, e.getMessage(), InventoryReport.SERVICE);
        }
    }
}
