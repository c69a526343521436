package io.spillway.system.services;

import io.spillway.cloud.api.CloudStore;
import io.spillway.cloud.api.Listing.ListCursor;
import io.spillway.cloud.api.contract.CloudStoreContract;
import io.spillway.cloud.api.owner.OwnershipContract;
import io.spillway.cloud.api.owner.TargetOwnership;
import io.spillway.cloud.s3.S3Access;
import io.spillway.cloud.s3.S3CloudStore;
import io.spillway.cloud.s3.S3Detection;
import io.spillway.cloud.s3.S3Dialect;
import io.spillway.cloud.s3.S3Settings;
import io.spillway.cloud.s3.S3Target;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/** The contracts of the port and of ownership, on a service in the dialect that detection finds for it. */
abstract class ServiceContract implements CloudStoreContract, OwnershipContract {
    private static final long LEAST_PART = 5L << 20;

    private CloudStore store;

    /** A place where nothing stands. */
    abstract S3Target freshTarget() throws Exception;

    abstract S3Access access();

    /** What detection has to find, and what docs/reference/s3-services.md says of the service. */
    abstract String dialect();

    @BeforeEach
    void open() throws Exception {
        store = new S3CloudStore(freshTarget(), new S3Settings("STANDARD", _ -> true, S3Dialect.parse(dialect()),
                new S3Settings.Parts(LEAST_PART, LEAST_PART), S3Settings.Limits.DEFAULT), access());
    }

    @AfterEach
    void close() {
        store.close();
    }

    @Override
    public CloudStore store() {
        return store;
    }

    @Test
    void detectionFindsTheDialectAndLeavesNothing() throws Exception {
        S3Target target = freshTarget();

        assertThat(S3Detection.dialect(target, access())).hasToString(dialect());

        try (CloudStore there = new S3CloudStore(target, S3Settings.DEFAULT.withDialect(S3Dialect.parse(dialect())),
                access())) {
            assertThat(there.list("", ListCursor.START, 10).items()).isEmpty();
            assertThat(there.uploads("", ListCursor.START, 10).uploads()).isEmpty();
            TargetOwnership.of(there).claim(OURS);
            assertThat(S3Detection.readRecordedDialect(target, access())).hasToString(dialect());
        }
    }
}
