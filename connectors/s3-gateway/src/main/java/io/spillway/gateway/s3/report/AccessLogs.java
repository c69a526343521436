package io.spillway.gateway.s3.report;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.temporal.ChronoUnit;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.spillway.cluster.api.access.Acl;
import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.gateway.s3.error.S3Exception;
import io.spillway.gateway.s3.http.RequestObserver;
import io.spillway.gateway.s3.operation.S3Operation;
import io.spillway.gateway.s3.xml.XmlElement;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
/** Buffers this node's access log records and delivers them in batches. Delivery is best effort, as in S3. */
public final class AccessLogs implements RequestObserver {
    private static final Logger LOG = LoggerFactory.getLogger(AccessLogs.class);
    private static final Duration MAX_AGE = Duration.ofMinutes(1);
    /** From this size on, a batch is delivered without waiting. */
    private static final int BATCH_BYTES = 1 << 20;
    /** The limit across all buckets; further records are dropped. */
    private static final int MAX_BUFFERED_BYTES = 8 << 20;
    private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern("uuuu-MM-dd-HH-mm-ss-")
            .withZone(ZoneOffset.UTC);

    private final ReportDelivery delivery;
    private final String region;
    private final Clock clock;
    private final Runnable onDropped;
    private final DeliveryAlarms alarms;
    private final BucketCatalog buckets;
    /** Spares each request a look-up in the metadata store. */
    private final Cache<ContainerName, Optional<Source>> sources = Caffeine.newBuilder().maximumSize(10_000)
            .expireAfterWrite(Duration.ofSeconds(1)).executor(Runnable::run).build();
    private final Map<Partition, Batch> batches = new HashMap<>();
    private int buffered;

    private record Source(AccountName owner, ContainerName bucket, XmlElement logging) {}

    private record Partition(Source source, Instant day) {}

    private record Batch(Partition partition, Instant begun, StringBuilder lines) {}

    /** @param onDropped called for each record that is lost */
    public AccessLogs(ReportDelivery delivery, BucketCatalog buckets, String region, Clock clock, Runnable onDropped,
            DeliveryAlarms alarms) {
        this.alarms = alarms;
        this.delivery = delivery;
        this.buckets = buckets;
        this.region = region;
        this.clock = clock;
        this.onDropped = onDropped;
    }

    @Override
    public void onRequestFinished(Request request) {
        if (request.bucket().isEmpty()) {
            return;
        }
        if (request.operation().orElseThrow() == S3Operation.PUT_BUCKET_LOGGING) {
            sources.invalidate(request.bucket().get());
        }
        sources.get(request.bucket().get(), this::findLoggingSettings).ifPresent(source -> {
            Instant received = clock.instant().minus(request.duration());
            append(new Partition(source, received.truncatedTo(ChronoUnit.DAYS)),
                    AccessLogRecord.format(request, source.owner, received));
        });
    }

    /** Delivers the batches that are large or old enough. */
    public void deliverDue() {
        removeDueBatches(clock.instant().minus(MAX_AGE)).forEach(this::deliver);
    }

    public void deliverAll() {
        removeDueBatches(Instant.MAX).forEach(this::deliver);
    }

    private Optional<Source> findLoggingSettings(ContainerName bucket) {
        try {
            return buckets.find(bucket)
                    .flatMap(found -> BucketLogging.DOCUMENT.findIn(found.documents())
                            .flatMap(status -> status.find(BucketLogging.ENABLED))
                            .map(logging -> new Source(found.owner(), bucket, logging)));
        } catch (ObjectStoreException e) {
            LOG.debug("The logging configuration of bucket {} is unavailable: {}", bucket, e.getMessage());
            return Optional.empty();
        }
    }

    private synchronized void append(Partition partition, String line) {
        if (buffered + line.length() > MAX_BUFFERED_BYTES) {
            onDropped.run();
            return;
        }
        buffered += line.length();
        batches.computeIfAbsent(partition, _ -> new Batch(partition, clock.instant(), new StringBuilder())).lines
                .append(line);
    }

    private synchronized List<Batch> removeDueBatches(Instant begunBefore) {
        List<Batch> due = batches.values().stream().filter(batch -> buffered > MAX_BUFFERED_BYTES / 2
                || batch.lines.length() >= BATCH_BYTES || batch.begun.isBefore(begunBefore)).toList();
        for (Batch batch : due) {
            batches.remove(batch.partition);
            buffered -= batch.lines.length();
        }
        return due;
    }

    private void deliver(Batch batch) {
        Source source = batch.partition.source;
        ContainerName target = source.bucket.namespace().bucket(source.logging.requireText("TargetBucket"));
        String lines = batch.lines.toString();
        var report = new DeliveryAlarms.Report(source.bucket, "");
        try {
            // Another account may have taken the name of a deleted target.
            if (buckets.find(target).filter(found -> found.owner().equals(source.owner)).isEmpty()) {
                throw new ObjectStoreException.NoSuchContainer(target);
            }
            delivery.put(
                    new ReportDelivery.Route(Acl.LOG_SERVICE, source.owner, source.bucket, target,
                            BucketLogging.parseTargetGrants(source.logging, source.owner), Optional.empty()),
                    newLogObjectKey(batch.partition),
                    "text/plain", lines.getBytes(StandardCharsets.UTF_8));
            alarms.recordSuccess(report);
        } catch (S3Exception | ObjectStoreException | IOException e) {
            lines.lines().forEach(_ -> onDropped.run());
            alarms.recordFailure(report, Acl.LOG_SERVICE, e);
            LOG.warn("Dropped access logs of bucket {}: {}. Check that bucket {} is writable and that its policy"
                    + " allows s3:PutObject to the service {}", source.bucket, e.getMessage(), target, Acl.LOG_SERVICE);
        }
    }

    private String newLogObjectKey(Partition partition) {
        Source source = partition.source;
        Optional<XmlElement> partitioned = source.logging.find("TargetObjectKeyFormat", "PartitionedPrefix");
        boolean eventTime = partitioned.flatMap(format -> format.findText("PartitionDateSource"))
                .equals(Optional.of("EventTime"));
        String time = TIME.format(eventTime ? partition.day : clock.instant());
        String folder = partitioned.isEmpty()
                ? ""
                : "%s/%s/%s/%s/".formatted(source.owner,
                        delivery.namespaces().region(source.bucket.namespace(), region), source.bucket.localName(),
                        time.substring(0, 10).replace('-', '/'));
        return source.logging.requireText("TargetPrefix") + folder + time
                + HexFormat.of().withUpperCase().toHexDigits(UUID.randomUUID().getLeastSignificantBits());
    }
}
