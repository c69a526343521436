package io.spillway.system.cloud;

import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;

import io.spillway.cloud.api.CloudKey;
import io.spillway.cloud.api.CloudRef;
import io.spillway.cloud.api.CloudSource.BytesSource;
import io.spillway.cloud.api.CloudStore;
import io.spillway.cloud.api.CloudStore.PutCondition;
import io.spillway.cloud.api.UploadJournal.InMemoryUploadJournal;
import io.spillway.cloud.api.contract.CloudStoreContract;
import io.spillway.cloud.s3.S3Settings.ConditionalWrites;
import io.spillway.system.localstack.LocalStack;
import io.spillway.system.localstack.WithLocalStack;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import software.amazon.awssdk.services.s3.model.ObjectLockEnabled;
import software.amazon.awssdk.services.s3.model.ObjectLockLegalHoldStatus;
import software.amazon.awssdk.services.s3.model.ObjectLockRetentionMode;

import static org.assertj.core.api.Assertions.assertThat;

/** The contract on a bucket that keeps versions. */
@ExtendWith(WithLocalStack.class)
final class VersionedBucketIT implements CloudStoreContract {
    private CloudStore store;

    @BeforeEach
    void makeABucket(LocalStack server) {
        try (S3Buckets buckets = S3Buckets.on(server)) {
            store = buckets.store(buckets.makeVersioned(), ConditionalWrites.SUPPORTED);
        }
    }

    @Test
    void anObjectTellsUntilWhenItIsLocked(LocalStack server) throws Exception {
        try (S3Buckets buckets = S3Buckets.on(server)) {
            String bucket = buckets.makeVersioned();
            buckets.client().putObjectLockConfiguration(put -> put.bucket(bucket)
                    .objectLockConfiguration(locks -> locks.objectLockEnabled(ObjectLockEnabled.ENABLED)));
            try (CloudStore locking = buckets.store(bucket, ConditionalWrites.SUPPORTED)) {
                CloudRef ref = locking.put(new CloudKey("k"), new BytesSource(new byte[1]), PutCondition.ALWAYS,
                        new InMemoryUploadJournal()).ref().ref();
                String key = locking.identity().prefix() + "k";
                Instant until = Instant.now().plus(Duration.ofDays(400)).truncatedTo(ChronoUnit.SECONDS);
                assertThat(locking.recorded(ref).lockedUntil()).isEmpty();

                buckets.client().putObjectRetention(put -> put.bucket(bucket).key(key)
                        .retention(lock -> lock.mode(ObjectLockRetentionMode.GOVERNANCE).retainUntilDate(until)));
                assertThat(locking.recorded(ref).lockedUntil()).hasValue(until);

                buckets.client().putObjectLegalHold(put -> put.bucket(bucket).key(key)
                        .legalHold(hold -> hold.status(ObjectLockLegalHoldStatus.ON)));
                assertThat(locking.recorded(ref).lockedUntil()).hasValue(Instant.MAX);
            }
        }
    }

    @AfterEach
    void close() {
        store.close();
    }

    @Override
    public CloudStore store() {
        return store;
    }
}
