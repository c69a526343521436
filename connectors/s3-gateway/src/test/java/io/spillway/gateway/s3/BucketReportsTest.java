package io.spillway.gateway.s3;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;
import java.util.zip.GZIPInputStream;

import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.registry.StateStore;
import io.spillway.gateway.s3.report.AccessLogs;
import io.spillway.gateway.s3.report.BucketCatalog;
import io.spillway.gateway.s3.report.DeliveryAlarms;
import io.spillway.gateway.s3.report.InventoryScheduler;
import io.spillway.gateway.s3.report.ReportDelivery;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.S3Object;
import software.amazon.awssdk.services.s3.model.TargetGrant;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** Access logs and inventory reports on a real store, configured and read through the AWS SDK. */
class BucketReportsTest {
    private static final Instant MONDAY = Instant.parse("2030-01-07T10:00:00Z");

    private final AtomicInteger failures = new AtomicInteger();
    private final StateStore checkpoints = new StateStore.InMemoryStateStore();
    private final Semaphore loggedReads = new Semaphore(0);
    private TieredNode node;
    private GatewayFixture gateway;
    private S3Client s3;
    private AccessLogs logs;
    private final BucketCatalog catalog = new BucketCatalog() {
        @Override
        public List<ContainerName> names() {
            return List.of(new ContainerName("source"));
        }

        @Override
        public Optional<BucketCatalog.Settings> find(ContainerName bucket) throws ObjectStoreException {
            var found = node.store().configuration(bucket);
            return Optional.of(new BucketCatalog.Settings(found.owner(), found.documents()));
        }
    };

    private final Map<String, String> standing = new HashMap<>();
    private final DeliveryAlarms alarms = new DeliveryAlarms(catalog,
            (subject, message) -> standing.put(subject.toString(), message),
            subject -> standing.remove(subject.toString()));

    private Map<String, String> alarms() {
        alarms.broadcastResults(alarms::applyResults);
        return standing;
    }

    @BeforeEach
    void start(@TempDir Path folder) throws Exception {
        node = TieredNode.in(folder);
        Clock clock = Clock.systemUTC();
        logs = new AccessLogs(new ReportDelivery(node.store(), clock), catalog, "us-east-1", clock,
                failures::incrementAndGet, alarms);
        gateway = GatewayFixture.start(node.store(), UnaryOperator.identity(), request -> {
            logs.onRequestFinished(request);
            if (request.status() == 404) {
                loggedReads.release();
            }
        }, clock);
        s3 = SyncSdkTest.client(gateway, UrlConnectionHttpClient.builder(), GatewayFixture.KEY);
        s3.createBucket(b -> b.bucket("source"));
        s3.createBucket(b -> b.bucket("reports"));
    }

    @AfterEach
    void stop() throws Exception {
        s3.close();
        gateway.close();
        node.close();
    }

    @Test
    void accessLogsNeedTheTargetsPermissionAndHideSignatures() throws Exception {
        assertThatThrownBy(() -> logTo("absent")).hasMessageContaining("does not exist");
        logTo("reports");
        assertThat(s3.getBucketLogging(b -> b.bucket("source")).loggingEnabled().targetPrefix()).isEqualTo("logs/");
        readAndDeliver();
        assertThat(keys("")).isEmpty();
        assertThat(failures).hasPositiveValue();
        assertThat(alarms()).containsOnlyKeys("access logs of bucket source");

        allow("logging.s3.amazonaws.com");
        readAndDeliver();
        assertThat(keys("")).singleElement().asString().matches("logs/[0-9-]{20}[0-9A-F]{16}");
        assertThat(text(keys("").getFirst())).contains(" source [", " REST.GET.OBJECT a%20b \"GET /source/a%20b?",
                "X-Amz-Signature=XXXX&", "\" 404 NoSuchKey ", " SigV4 - QueryString ");
        assertThat(alarms()).isEmpty();
    }

    @Test
    void anAclCanAllowLogDeliveryAndLogsCarryTheTargetGrants() throws Exception {
        String group = "http://acs.amazonaws.com/groups/s3/LogDelivery";
        Runnable enable = () -> s3.putBucketLogging(b -> b.bucket("source")
                .bucketLoggingStatus(s -> s.loggingEnabled(l -> l.targetBucket("reports").targetPrefix("").targetGrants(
                        TargetGrant.builder().permission("READ").grantee(g -> g.type("Group").uri(group)).build()))));
        assertThatThrownBy(enable::run).hasMessageContaining("does not allow ACLs");
        s3.deleteBucketOwnershipControls(b -> b.bucket("reports"));
        s3.putBucketAcl(b -> b.bucket("reports").acl("log-delivery-write"));
        enable.run();
        readAndDeliver();

        assertThat(s3.getBucketLogging(b -> b.bucket("source")).loggingEnabled().targetGrants().getFirst().grantee()
                .typeAsString()).isEqualTo("Group");
        assertThat(
                s3.getObjectAcl(b -> b.bucket("reports").key(keys("").getFirst())).grants().getLast().grantee().uri())
                .isEqualTo(group);
    }

    @Test
    void anInventoryIsWrittenOncePerPeriod() throws Exception {
        s3.putBucketVersioning(b -> b.bucket("source").versioningConfiguration(v -> v.status("Enabled")));
        String version = s3.putObject(b -> b.bucket("source").key("in/\"a"), RequestBody.fromString("abc")).versionId();
        String marker = s3.deleteObject(b -> b.bucket("source").key("in/\"a")).versionId();
        s3.putObject(b -> b.bucket("source").key("out"), RequestBody.empty());
        s3.putBucketInventoryConfiguration(b -> b.bucket("source").id("All")
                .inventoryConfiguration(c -> c.id("All").isEnabled(true).includedObjectVersions("All")
                        .schedule(s -> s.frequency("Weekly")).filter(f -> f.prefix("in/"))
                        .optionalFieldsWithStrings("ChecksumAlgorithm", "Size", "ObjectOwner", "EncryptionStatus")
                        .destination(d -> d.s3BucketDestination(t -> t.bucket("arn:aws:s3:::reports").format("CSV")))));
        assertThat(s3.listBucketInventoryConfigurations(b -> b.bucket("source")).inventoryConfigurationList())
                .hasSize(1);
        runInventory(0);
        assertThat(failures).hasValue(1);
        assertThat(alarms()).containsOnlyKeys("inventory All of bucket source");

        allow("s3.amazonaws.com");
        runInventory(0);
        runInventory(5);
        assertThat(alarms()).isEmpty();
        assertThat(keys("")).hasSize(3);
        String data = keys(".csv.gz").getFirst();
        assertThat(text("source/All/2030-01-07T10-00Z/manifest.json")).contains(data,
                "Bucket, Key, VersionId, IsLatest, IsDeleteMarker, Size, EncryptionStatus, ChecksumAlgorithm, ObjectOwner");
        try (var csv = new GZIPInputStream(s3.getObject(b -> b.bucket("reports").key(data)))) {
            assertThat(new String(csv.readAllBytes(), StandardCharsets.UTF_8).replace("\"", "").lines())
                    .containsExactly("source,in/%22a," + marker + ",true,true,,,,",
                            "source,in/%22a," + version + ",false,false,3,NOT-SSE,CRC32,default");
        }
        runInventory(6);
        s3.deleteBucketInventoryConfiguration(b -> b.bucket("source").id("All"));
        runInventory(13);
        assertThat(keys("manifest.checksum")).hasSize(2);
        assertThat(checkpoints.list("")).isEmpty();
    }

    private void runInventory(int day) throws ObjectStoreException {
        new InventoryScheduler(node.store(), catalog, checkpoints,
                Clock.fixed(MONDAY.plus(Duration.ofDays(day)), ZoneOffset.UTC), failures::incrementAndGet, alarms)
                .writeDue();
    }

    private void logTo(String target) {
        s3.putBucketLogging(b -> b.bucket("source")
                .bucketLoggingStatus(s -> s.loggingEnabled(l -> l.targetBucket(target).targetPrefix("logs/"))));
    }

    private void readAndDeliver() throws Exception {
        try (RawConnection connection = new RawConnection(gateway)) {
            assertThat(connection.send(new RawRequest("GET", "/source/a%20b").presigned()).answer().status())
                    .isEqualTo(404);
        }
        loggedReads.acquire();
        logs.deliverAll();
    }

    private void allow(String service) {
        s3.putBucketPolicy(b -> b.bucket("reports").policy("""
                {"Version": "2012-10-17", "Statement": [{"Effect": "Allow", "Principal": {"Service": "%s"},
                  "Action": "s3:PutObject", "Resource": "arn:aws:s3:::reports/*",
                  "Condition": {"ArnLike": {"aws:SourceArn": "arn:aws:s3:::source"}}}]}
                """.formatted(service)));
    }

    private List<String> keys(String suffix) {
        return s3.listObjectsV2(b -> b.bucket("reports")).contents().stream().map(S3Object::key)
                .filter(key -> key.endsWith(suffix)).toList();
    }

    private String text(String key) {
        return s3.getObjectAsBytes(b -> b.bucket("reports").key(key)).asUtf8String();
    }
}
