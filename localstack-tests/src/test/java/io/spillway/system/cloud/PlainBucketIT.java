package io.spillway.system.cloud;

import io.spillway.cloud.api.CloudStore;
import io.spillway.cloud.api.contract.CloudStoreContract;
import io.spillway.cloud.s3.S3Settings.ConditionalWrites;
import io.spillway.system.localstack.LocalStack;
import io.spillway.system.localstack.WithLocalStack;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;

/** The contract on a bucket that never had versions. */
@Tag("faults") // The other kinds of buckets pass the same contract in CI.
@ExtendWith(WithLocalStack.class)
final class PlainBucketIT implements CloudStoreContract {
    private CloudStore store;

    @BeforeEach
    void makeABucket(LocalStack server) {
        try (S3Buckets buckets = S3Buckets.on(server)) {
            store = buckets.store(buckets.make(), ConditionalWrites.SUPPORTED);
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
