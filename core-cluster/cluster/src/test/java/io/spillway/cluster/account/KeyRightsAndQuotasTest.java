package io.spillway.cluster.account;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

import io.spillway.cluster.ClusterNode;
import io.spillway.cluster.NodeOnDisk;
import io.spillway.cluster.api.account.Limit;
import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.object.BytesSource;
import io.spillway.cluster.api.object.Checksum;
import io.spillway.cluster.api.object.Containers.ContainerStat;
import io.spillway.cluster.api.object.KeyRights;
import io.spillway.cluster.api.object.MultipartUploads.CompletedPart;
import io.spillway.cluster.api.object.MultipartUploads.Completion;
import io.spillway.cluster.api.object.MultipartUploads.UploadRef;
import io.spillway.cluster.api.object.ObjectContent;
import io.spillway.cluster.api.object.ObjectReader.ListRequest;
import io.spillway.cluster.api.object.ObjectRef;
import io.spillway.cluster.api.object.ObjectStat.ObjectAttributes;
import io.spillway.cluster.api.object.ObjectStore;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.object.ObjectWriter.CopyRequest;
import io.spillway.cluster.api.object.ObjectWriter.PutRequest;
import io.spillway.cluster.api.object.ObjectWriter.WriteCondition;
import io.spillway.cluster.api.object.RequestContext;
import io.spillway.cluster.api.object.RequestContext.Principal;
import io.spillway.cluster.store.AccountAuthoriser;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/** What stands between a client's key and the store: its rights, and how much its account and bucket may hold. */
class KeyRightsAndQuotasTest {
    private static final AccountName ACCOUNT = new AccountName("research");
    private static final ContainerName BUCKET = new ContainerName("bucket");
    private static final ContainerName OTHER = new ContainerName("other");
    private static final RequestContext OWNER = context(KeyRights.ALL);

    @TempDir
    Path folder;
    private ClusterNode node;
    private ObjectStore store;
    private Quotas quotas;

    @BeforeEach
    void open() throws Exception {
        node = NodeOnDisk.in(folder).open(new AccountAuthoriser());
        store = node.store();
        quotas = new Quotas(node.directory());
        store.createContainer(OWNER, BUCKET, Optional.empty());
        store.createContainer(OWNER, OTHER, Optional.empty());
        put(OWNER, BUCKET, "logs/1", 10);
        put(OWNER, BUCKET, "secret", 10);
    }

    @AfterEach
    void close() {
        node.close();
    }

    private static RequestContext context(KeyRights rights) {
        return new RequestContext(new Principal.AccountPrincipal(ACCOUNT, "SPWYKEY", rights), "test", Instant.MAX);
    }

    private static PutRequest request(ContainerName bucket, String key) {
        return new PutRequest(bucket, new ObjectKey(key), ObjectAttributes.NONE, Set.of(), Optional.empty(),
                WriteCondition.ALWAYS);
    }

    private void put(RequestContext context, ContainerName bucket, String key, int size) throws Exception {
        store.put(context, request(bucket, key), BytesSource.of(new byte[size]));
    }

    private void copy(RequestContext context, String from, String to) throws Exception {
        store.copy(context, new CopyRequest(ObjectRef.current(BUCKET, new ObjectKey(from)), BUCKET, new ObjectKey(to),
                Optional.empty(), Set.of(), Optional.empty(), WriteCondition.ALWAYS));
    }

    @Test
    void aKeyOfOnePrefixFindsNoWayAroundIt() throws Exception {
        RequestContext narrow = context(new KeyRights(KeyRights.Access.READ_WRITE, Optional.of(BUCKET), "logs/"));
        put(narrow, BUCKET, "logs/2", 10);
        copy(narrow, "logs/1", "logs/3");
        assertThat(store.list(narrow, BUCKET, new ListRequest("logs/", "", "", 10)).objects()).hasSize(3);
        assertThat(store.listContainers(narrow)).extracting(ContainerStat::name).containsExactly(BUCKET);

        assertBeyondRights(() -> copy(narrow, "secret", "logs/4"));
        assertBeyondRights(() -> copy(narrow, "logs/1", "secret"));
        assertBeyondRights(() -> store.list(narrow, BUCKET, new ListRequest("", "", "", 10)));
        assertBeyondRights(() -> store.delete(narrow, ObjectRef.current(BUCKET, new ObjectKey("secret")),
                WriteCondition.ALWAYS));
        assertBeyondRights(() -> put(narrow, OTHER, "logs/1", 10));
        assertBeyondRights(() -> store.createContainer(narrow, new ContainerName("third"), Optional.empty()));
    }

    @Test
    void aReadOnlyKeyReadsAndChangesNothing() throws Exception {
        RequestContext reader = context(new KeyRights(KeyRights.Access.READ_ONLY, Optional.empty(), ""));
        assertThat(store.stat(reader, ObjectRef.current(BUCKET, new ObjectKey("secret"))).size()).isEqualTo(10);
        assertThat(store.listContainers(reader)).hasSize(2);
        assertBeyondRights(() -> put(reader, BUCKET, "more", 10));
        assertBeyondRights(() -> copy(reader, "secret", "more"));
        assertBeyondRights(() -> store.createUpload(reader, request(BUCKET, "more"), Checksum.Kind.COMPOSITE));
        assertBeyondRights(() -> store.deleteContainer(reader, OTHER));
    }

    private interface Call {
        void run() throws Exception;
    }

    private static void assertBeyondRights(Call call) {
        assertThatExceptionOfType(ObjectStoreException.BeyondKeyRights.class).isThrownBy(call::run)
                .withMessageContaining("SPWYKEY may not do this; its permissions are: read");
    }

    @Test
    void aBucketsQuotaIsExact() throws Exception {
        quotas.setLimits(BUCKET, Map.of(Limit.BYTES, Optional.of(30L), Limit.OBJECTS, Optional.of(3L)));
        assertExceeded(() -> put(OWNER, BUCKET, "large", 11), "may hold 30 bytes and has 20; 11 more do not fit");
        put(OWNER, BUCKET, "third", 10);
        put(OWNER, BUCKET, "third", 9);
        assertExceeded(() -> put(OWNER, BUCKET, "fourth", 0), "may hold 3 objects and has 3");
        assertExceeded(() -> copy(OWNER, "third", "fourth"), "may hold 3 objects");
        store.delete(OWNER, ObjectRef.current(BUCKET, new ObjectKey("secret")), WriteCondition.ALWAYS);
        put(OWNER, BUCKET, "fourth", 0);
        quotas.setLimits(BUCKET, Map.of(Limit.OBJECTS, Optional.empty()));
        assertThat(quotas.bucket(BUCKET).mostBytes()).contains(30L);
        put(OWNER, BUCKET, "fifth", 0);
        assertThat(quotas.bucket(BUCKET).objects()).isEqualTo(4);
    }

    @Test
    void partsOfOpenUploadsCountOnceAndMayAlwaysBeCompleted() throws Exception {
        quotas.setLimits(BUCKET, Map.of(Limit.BYTES, Optional.of(30L)));
        UploadRef upload = begin("large");
        CompletedPart _ = part(upload, 1, 7);
        CompletedPart _ = part(upload, 1, 8);
        assertExceeded(() -> part(upload, 2, 3), "may hold 30 bytes and has 28; 3 more do not fit");
        assertExceeded(() -> put(OWNER, BUCKET, "third", 3), "may hold 30 bytes and has 28; 3 more do not fit");
        CompletedPart second = part(upload, 2, 2);
        assertThat(quotas.bucket(BUCKET).bytes()).isEqualTo(30);
        assertExceeded(Map.of(Limit.BYTES, Optional.of(10L)), () -> put(OWNER, OTHER, "more", 1),
                "may have 10 bytes and has 30; delete some objects or abort uploads");
        store.completeUpload(OWNER, upload, Completion.of(second));
        assertThat(quotas.bucket(BUCKET).bytes()).isEqualTo(22);

        store.delete(OWNER, ObjectRef.current(BUCKET, new ObjectKey("large")), WriteCondition.ALWAYS);
        quotas.setLimits(ACCOUNT, Map.of(Limit.BYTES, Optional.empty()));
        Thread.sleep(Duration.ofMillis(1100));
        UploadRef aborted = begin("aborted");
        CompletedPart _ = part(aborted, 1, 10);
        store.abortUpload(OWNER, aborted);
        assertThat(quotas.bucket(BUCKET).bytes()).isEqualTo(20);
        put(OWNER, BUCKET, "third", 10);
    }

    private UploadRef begin(String key) throws Exception {
        return new UploadRef(BUCKET, new ObjectKey(key),
                store.createUpload(OWNER, request(BUCKET, key), Checksum.Kind.COMPOSITE));
    }

    private CompletedPart part(UploadRef upload, int number, int size) throws Exception {
        return new CompletedPart(number, store.putPart(OWNER, upload, number, BytesSource.of(new byte[size])).etag(),
                List.of());
    }

    @Test
    void anAccountThatHasAllItMayHaveReadsAndDeletes() throws Exception {
        UploadRef upload = begin("upload");
        assertExceeded(Map.of(Limit.UPLOADS, Optional.of(1L)),
                () -> store.createUpload(OWNER, request(OTHER, "second"), Checksum.Kind.COMPOSITE),
                "may have 1 open multipart uploads and has 1");
        put(OWNER, BUCKET, "logs/2", 10);
        try (UsageCounter counter = new UsageCounter(node.directory(), Duration.ofHours(1))) {
            counter.catchUp();
        }
        assertExceeded(Map.of(Limit.BYTES, Optional.of(30L)), () -> put(OWNER, OTHER, "more", 1),
                "may have 30 bytes and has 30");
        store.abortUpload(OWNER, upload);
        store.delete(OWNER, ObjectRef.current(BUCKET, new ObjectKey("logs/2")), WriteCondition.ALWAYS);
        assertThat(store.stat(OWNER, ObjectRef.current(BUCKET, new ObjectKey("logs/1"))).size()).isEqualTo(10);
    }

    @Test
    void deletedBytesThatSomebodyStillReadsCount() throws Exception {
        put(OWNER, OTHER, "large", 100_000);
        ObjectRef large = ObjectRef.current(OTHER, new ObjectKey("large"));
        try (ObjectContent _ = store.get(OWNER, large)) {
            store.delete(OWNER, large, WriteCondition.ALWAYS);
            node.collector().run();
            assertExceeded(Map.of(Limit.BYTES, Optional.of(100_000L)), () -> put(OWNER, OTHER, "more", 1),
                    "100000 of the bytes belong to deleted objects that are still being read");
        }
        node.collector().run();
        Thread.sleep(Duration.ofMillis(1100));
        put(OWNER, OTHER, "more", 1);
    }

    @Test
    void anAccountHasNoMoreBucketsThanItMay() throws Exception {
        quotas.setLimits(ACCOUNT, Map.of(Limit.BUCKETS, Optional.of(2L)));
        assertThatExceptionOfType(ObjectStoreException.TooManyContainers.class)
                .isThrownBy(() -> store.createContainer(OWNER, new ContainerName("third"), Optional.empty()));
        store.deleteContainer(OWNER, OTHER);
        store.createContainer(OWNER, new ContainerName("third"), Optional.empty());
    }

    /** An account's limits are looked up once a second. */
    private void assertExceeded(Map<Limit, Optional<Long>> limits, Call call, String message) throws Exception {
        quotas.setLimits(ACCOUNT, limits);
        node.directory().countUsage(10);
        Thread.sleep(Duration.ofMillis(1100));
        assertExceeded(call, message);
    }

    private static void assertExceeded(Call call, String message) {
        assertThatExceptionOfType(ObjectStoreException.QuotaExceeded.class).isThrownBy(call::run)
                .withMessageContaining(message);
    }
}
