package io.spillway.cluster.directory.engine;

import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.Optional;
import java.util.Random;
import java.util.UUID;

import io.spillway.cluster.api.account.Limit;
import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.name.StoragePolicyName;
import io.spillway.cluster.api.name.VolumeId;
import io.spillway.cluster.api.object.Checksum;
import io.spillway.cluster.api.object.Containers.StoredLifecycle;
import io.spillway.cluster.api.object.MultipartUploads.UploadId;
import io.spillway.cluster.api.object.MultipartUploads.UploadListRequest;
import io.spillway.cluster.api.object.MultipartUploads.UploadListing;
import io.spillway.cluster.api.object.ObjectStat.ObjectAttributes;
import io.spillway.cluster.api.object.ObjectWriter.WriteCondition;
import io.spillway.cluster.api.object.Tags;
import io.spillway.cluster.api.registry.PolicyRecords.LifecyclePause;
import io.spillway.cluster.directory.ContainerRows.UploadHead;
import io.spillway.cluster.directory.FileCommand.SetLifecycle;
import io.spillway.cluster.directory.NamespaceCommand.PauseLifecycles;
import io.spillway.cluster.directory.NamespaceCommand.ResumeLifecycles;
import io.spillway.cluster.directory.ObjectCommand.AbortUpload;
import io.spillway.cluster.directory.ObjectCommand.BeginUpload;
import io.spillway.cluster.directory.Outcome;
import io.spillway.cluster.directory.Refusal;
import io.spillway.cluster.directory.Writes;
import io.spillway.cluster.directory.engine.member.DirectorySettings;
import io.spillway.policy.lifecycle.Lifecycle.SmallObjects;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;

class IdleUploadsTest {
    private static final AccountName ACCOUNT = new AccountName("default");
    private static final VolumeId VOLUME = new VolumeId(new UUID(1, 1));
    private static final Duration WEEK = Duration.ofDays(7);

    @TempDir
    Path folder;
    private final Random random = new Random(5);
    private final Writes writes = new Writes(random);
    private Instant now = Instant.parse("2027-01-01T08:00:00Z");
    /** By which the clock is ahead. */
    private Duration wrong = Duration.ZERO;
    private DirectoryEngine directory;
    private ContainerRef bucket;

    @BeforeEach
    void open() throws Exception {
        Clock clock = ((InstantSource) () -> now.plus(wrong)).withZone(ZoneOffset.UTC);
        directory = DirectoryEngine.open(DirectorySettings.defaultsForFolder(folder), clock,
                () -> now.toEpochMilli() * 1_000_000, random);
        bucket = ((Outcome.Created) directory.createContainer(ACCOUNT, new ContainerName("bucket"),
                Optional.empty())).container().ref();
    }

    @AfterEach
    void close() throws Exception {
        directory.close();
    }

    private UploadId begin(String key) {
        UploadId upload = new UploadId(Writes.hex(random, 16));
        assertThat(directory.propose(new BeginUpload(bucket, upload,
                new UploadHead(new ObjectKey(key), ObjectAttributes.NONE, Tags.NONE, Optional.empty(),
                        Checksum.Kind.COMPOSITE,
                        new StoragePolicyName("single"), WriteCondition.ALWAYS))))
                .isInstanceOf(Outcome.Done.class);
        return upload;
    }

    @Test
    void anUploadThatNobodyGoesOnWithGoesWithItsPartsAndFreesItsOwnersQuota() throws Exception {
        UploadId left = begin("left");
        directory.propose(writes.part(bucket, left, 1, VOLUME));
        UploadId slow = begin("slow");
        now = now.plus(WEEK).minusSeconds(1);
        directory.propose(writes.part(bucket, slow, 1, VOLUME));
        begin("young");
        assertThat(directory.abortIdleUploads(WEEK)).isZero();

        now = now.plusSeconds(2);
        assertThat(directory.abortIdleUploads(WEEK)).isEqualTo(1);
        assertThat(directory.listUploads(bucket, new UploadListRequest("", "", "", Optional.empty(), 10)).uploads())
                .extracting(UploadListing.Upload::key).extracting(ObjectKey::value).containsExactly("slow", "young");
        directory.countUsage(10);
        assertThat(directory.usageByLimit(ACCOUNT)).containsEntry(Limit.BYTES, 100L).containsEntry(Limit.UPLOADS, 2L);
        assertThat(directory.garbage().dueNotes(bucket, now, Optional.empty(), 10)).hasSize(1);
    }

    /** S3's own time: days after it was begun, at the next midnight, whether parts come or not. */
    @Test
    void theBucketsLifecycleSaysWhenAnUploadIsAborted() throws Exception {
        String rule = "<Rule><ID>%1$s</ID><Status>Enabled</Status><Filter><Prefix>%1$s</Prefix></Filter><AbortIncompleteMultipartUpload>"
                + "<DaysAfterInitiation>%2$d</DaysAfterInitiation></AbortIncompleteMultipartUpload></Rule>";
        directory.propose(new SetLifecycle(bucket, Optional.of(new StoredLifecycle("<LifecycleConfiguration>"
                + rule.formatted("a", 2) + rule.formatted("b", 30) + "</LifecycleConfiguration>", SmallObjects.STAY))));
        now = now.truncatedTo(ChronoUnit.DAYS).plus(Duration.ofHours(34));
        UploadId soon = begin("a");
        begin("b");
        Instant midnight = now.truncatedTo(ChronoUnit.DAYS).plus(Duration.ofDays(3));
        now = midnight.minusSeconds(1);
        directory.propose(writes.part(bucket, soon, 1, VOLUME));
        assertThat(directory.abortIdleUploads(WEEK)).isZero();

        now = midnight;
        assertThat(directory.abortIdleUploads(WEEK)).isEqualTo(1);
        now = midnight.plus(Duration.ofDays(20));
        assertThat(directory.abortIdleUploads(WEEK)).as("the rule gives it more time than others have").isZero();
        now = midnight.plus(Duration.ofDays(28));
        assertThat(directory.abortIdleUploads(WEEK)).isEqualTo(1);
    }

    @Test
    void aRuleThatAnOperatorHasPausedAbortsNothing() throws Exception {
        directory.propose(new SetLifecycle(bucket, Optional.of(new StoredLifecycle("""
                <LifecycleConfiguration><Rule><Status>Enabled</Status><Filter><Prefix>a</Prefix></Filter>
                <AbortIncompleteMultipartUpload><DaysAfterInitiation>2</DaysAfterInitiation>
                </AbortIncompleteMultipartUpload></Rule></LifecycleConfiguration>""", SmallObjects.STAY))));
        begin("a");
        begin("b");
        now = now.plus(Duration.ofDays(30));
        LifecyclePause pause = new LifecyclePause(Optional.of(ACCOUNT), Optional.empty(), now);
        directory.propose(new PauseLifecycles(pause));
        assertThat(directory.abortIdleUploads(WEEK)).as("one that no rule is about").isEqualTo(1);

        directory.propose(new ResumeLifecycles(pause));
        assertThat(directory.abortIdleUploads(WEEK)).isEqualTo(1);
    }

    @Test
    void aClockThatWasAheadForAMomentMakesNoUploadIdle() {
        begin("busy");
        wrong = Duration.ofDays(365);
        begin("stamped ahead");
        assertThat(directory.abortIdleUploads(WEEK)).isZero();
        wrong = Duration.ZERO;
        now = now.plusSeconds(60);

        assertThat(directory.abortIdleUploads(WEEK)).isZero();
    }

    @Test
    void aPartThatComesAtTheLastMomentKeepsItsUpload() {
        UploadId upload = begin("slow");
        Instant found = now.plus(WEEK);
        now = found.plusSeconds(1);
        directory.propose(writes.part(bucket, upload, 1, VOLUME));
        assertThat(directory.propose(new AbortUpload(bucket, upload, Optional.of(found))))
                .isInstanceOfSatisfying(Outcome.Refused.class,
                        refused -> assertThat(refused.refusal()).isInstanceOf(Refusal.PartsChanged.class));
    }
}
