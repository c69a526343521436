package io.spillway.replication;

import java.util.List;
import java.util.Optional;
import java.util.Set;

import io.spillway.cluster.api.access.BucketAccess;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.name.VersionId;
import io.spillway.cluster.api.object.Checksum;
import io.spillway.cluster.api.object.Checksum.ChecksumAlgorithm;
import io.spillway.cluster.api.object.MultipartUploads;
import io.spillway.cluster.api.object.ObjectLock;
import io.spillway.cluster.api.object.ObjectRef;
import io.spillway.cluster.api.object.ObjectStat;
import io.spillway.cluster.api.object.ObjectStat.ObjectAttributes;
import io.spillway.cluster.api.object.ObjectWriter.PutRequest;
import io.spillway.cluster.api.object.ObjectWriter.WriteCondition;
import io.spillway.replication.failover.DivergentWrites;
import io.spillway.replication.protocol.DivergenceQuery;
import io.spillway.replication.protocol.DivergentChangePage.Cursor;
import io.spillway.replication.status.VerificationReport;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static io.spillway.replication.SiteOnDisk.await;
import static io.spillway.replication.SiteOnDisk.awaitEqual;
import static io.spillway.replication.SiteOnDisk.context;
import static org.assertj.core.api.Assertions.assertThat;

/** A divergent write comes back as it was, and only under the bucket settings that protected it. */
@Tag("slow")
class DivergentBucketsTest extends TwoSites {
    private static final ContainerName SHARED = new ContainerName(BUCKET);
    private static final ContainerName SOLO = new ContainerName("solo");
    private static final ObjectKey KEY = new ObjectKey("k");

    private static Optional<String> deny(ContainerName bucket) {
        return Optional.of("""
                {"Version": "2012-10-17", "Statement": [{"Effect": "Deny", "Principal": "*", "Action": "s3:GetObject",
                 "Resource": "arn:aws:s3:::%s/secret"}]}""".formatted(bucket));
    }

    @BeforeEach
    void cutOff() throws Exception {
        a.create(BUCKET);
        a.put(BUCKET, "old", text("old"));
        a.pairWith(b, "*");
        awaitEqual(a, b, BUCKET);
        b.cutOff();
    }

    private DivergentWrites rejoin(int objects) throws Exception {
        b.fail(SiteOnDisk.Fault.NONE);
        DivergentWrites left = b.pair().leftBehind();
        await("the divergent writes", () -> left.unreportedBuckets(ALL_LEFT).isEmpty() && left.peerCount() == objects);
        return left;
    }

    private List<DivergentWrites.Skipped> take(DivergenceQuery wanted) throws Exception {
        return b.pair().leftBehind().recover(wanted, Optional.empty(), Optional.empty()).kept();
    }

    @Test
    void aRecreatedBucketHasItsPolicyAndLockBeforeItsFirstObject() throws Exception {
        a.store().createLockingContainer(context(), SOLO, Optional.empty());
        a.store().configure(context(), SOLO, BucketAccess.POLICY, deny(SOLO));
        a.put("solo", "k", text("k"));
        ObjectRef held = ObjectRef.current(SOLO, KEY);
        a.store().changeLock(context(), held, new ObjectLock.Change.Hold(ObjectLock.LegalHold.ON),
                ObjectLock.Bypass.NONE);
        b.pair().promote(true, List.of());
        DivergentWrites left = rejoin(1);

        assertThat(take(new DivergenceQuery(Optional.of(SOLO), Optional.of(KEY), "", Optional.empty()))).isEmpty();

        assertThat(b.store().setting(context(), SOLO, BucketAccess.POLICY)).isEqualTo(deny(SOLO));
        assertThat(b.store().stat(context(), held).lock().hold()).contains(ObjectLock.LegalHold.ON);
        assertThat(left.changes().recover(ALL_LEFT, Cursor.START).conflicts()).isEmpty();
    }

    @Test
    void anEncryptedObjectIsTakenWithItsTagsAndItsBucket() throws Exception {
        a.create("solo");
        a.put("solo", SiteOnDisk.ENCRYPTED, new byte[20_000]);
        b.pair().promote(true, List.of());
        rejoin(1);

        assertThat(take(new DivergenceQuery(Optional.of(SOLO), Optional.of(new ObjectKey(SiteOnDisk.ENCRYPTED)), "",
                Optional.empty()))).isEmpty();

        assertThat(b.read("solo", SiteOnDisk.ENCRYPTED)).isEqualTo(new byte[20_000]);
    }

    @Test
    void objectsWaitIfAClientHasCreatedTheBucketAgainWithOtherPermissions() throws Exception {
        a.create("solo");
        a.store().configure(context(), SOLO, BucketAccess.POLICY, deny(SOLO));
        a.put("solo", "secret", text("secret"));
        b.pair().promote(true, List.of());
        b.create("solo");
        DivergentWrites left = rejoin(1);
        var secret = new DivergenceQuery(Optional.of(SOLO), Optional.of(new ObjectKey("secret")), "", Optional.empty());

        assertThat(take(secret)).singleElement().asString().contains("permissions", "--settings");

        var settings = new DivergenceQuery(Optional.of(SOLO), Optional.empty(), "", Optional.of(VersionId.NULL));
        assertThat(left.list(settings, Optional.empty()).objects()).isEmpty();
        assertThat(left.changes().recover(settings, Cursor.START).done()).isOne();
        assertThat(take(secret)).isEmpty();
        assertThat(b.store().setting(context(), SOLO, BucketAccess.POLICY)).isEqualTo(deny(SOLO));
    }

    @Test
    void aReplicatedBucketGetsItsDivergentPolicyBeforeItsObjects() throws Exception {
        a.store().configure(context(), SHARED, BucketAccess.POLICY, deny(SHARED));
        a.put(BUCKET, "secret", text("secret"));
        b.pair().promote(true, List.of());
        rejoin(1);

        assertThat(take(named("secret"))).hasSize(1);
        assertThat(take(ALL_LEFT)).isEmpty();

        assertThat(b.store().setting(context(), SHARED, BucketAccess.POLICY)).isEqualTo(deny(SHARED));
    }

    @Test
    void anEmptyBucketKeepsItsSettingsUntilTheyAreTaken() throws Exception {
        a.create("solo");
        a.store().configure(context(), SOLO, BucketAccess.POLICY, deny(SOLO));
        b.pair().promote(true, List.of());
        DivergentWrites left = rejoin(0);
        await("the secondary's decision", () -> a.node().directory().findContainer(SOLO).isEmpty()
                || b.pair().status().orElseThrow().problem().orElse("").contains("only the secondary has it"));

        assertThat(left.changes().recover(ALL_LEFT, Cursor.START).done()).isOne();

        assertThat(b.store().setting(context(), SOLO, BucketAccess.POLICY)).isEqualTo(deny(SOLO));
    }

    @Test
    void aFailbackLeavesNoDifferenceInBucketSettings() throws Exception {
        a.store().createLockingContainer(context(), SOLO, Optional.empty());
        a.put("solo", "k", text("k"));
        b.pair().promote(true, List.of());
        b.create("solo");
        assertThat(rejoin(1).drop(ALL_LEFT, Optional.empty()).kept()).isEmpty();

        VerificationReport _ = a.pair().failBack(List.of()).report();

        assertThat(a.store().objectLock(context(), SOLO)).isEqualTo(b.store().objectLock(context(), SOLO));
    }

    @Test
    void aMultipartObjectKeepsItsETagAndChecksum() throws Exception {
        var request = new PutRequest(SHARED, KEY, ObjectAttributes.NONE, Set.of(ChecksumAlgorithm.SHA256),
                Optional.empty(), WriteCondition.ALWAYS);
        var upload = new MultipartUploads.UploadRef(SHARED, KEY,
                a.store().createUpload(context(), request, Checksum.Kind.COMPOSITE));
        var part = a.store().putPart(context(), upload, 1, new SiteOnDisk.Bytes(bytes(50_000, 1)));
        ObjectStat written = a.store().completeUpload(context(), upload, new MultipartUploads.Completion(
                List.of(new MultipartUploads.CompletedPart(1, part.etag(), part.checksums())),
                MultipartUploads.ObjectClaim.NONE, WriteCondition.ALWAYS));
        b.pair().promote(true, List.of());
        rejoin(1);

        assertThat(take(ALL_LEFT)).isEmpty();

        ObjectStat taken = b.store().stat(context(), ObjectRef.current(SHARED, KEY));
        assertThat(taken.etag()).isEqualTo(written.etag());
        assertThat(taken.checksums()).isEqualTo(written.checksums());
        assertThat(b.read(BUCKET, "k")).isEqualTo(bytes(50_000, 1));
    }
}
