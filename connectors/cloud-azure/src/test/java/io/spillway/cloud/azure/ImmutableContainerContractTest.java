package io.spillway.cloud.azure;

import java.time.Duration;
import java.time.Instant;
import java.util.List;

import io.spillway.cloud.api.CloudStore;
import io.spillway.cloud.api.contract.ConditionContract;
import io.spillway.cloud.api.contract.DeleteContract;
import io.spillway.cloud.api.contract.LargePutContract;
import io.spillway.cloud.api.contract.ListContract;
import io.spillway.cloud.api.contract.ProbeContract;
import io.spillway.cloud.api.contract.PutContract;
import io.spillway.cloud.api.contract.ReadContract;
import io.spillway.cloud.api.contract.RetentionContract;
import io.spillway.cloud.api.owner.OwnershipContract;
import io.spillway.cloud.azure.fake.FakeAzure.Setting;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;

/** The contracts in an account with versioning and version-level immutability, which Azurite lacks. */
@Tag("slow")
final class ImmutableContainerContractTest extends FakeScenario
        implements
            ReadContract,
            PutContract,
            ConditionContract,
            ListContract,
            DeleteContract,
            RetentionContract,
            ProbeContract,
            OwnershipContract {
    @BeforeEach
    void configure() {
        azure.enable(Setting.VERSION_IMMUTABILITY, Setting.SHORT_PAGES);
    }

    @Nested
    @Tag("faults") // CI has these on Azurite
    final class LargePuts implements LargePutContract {
        @Override
        public CloudStore store() {
            return ImmutableContainerContractTest.this.store();
        }
    }

    /** The full probe waits for a lock to end. */
    @Override
    Instant timeOfRequest() {
        return advance(Duration.ofMillis(800));
    }

    /** Azure drops a dot at the end of a segment, allows 254 segments, and sorts by UTF-16. */
    @Override
    public boolean holds(List<String> keys) {
        return keys.stream()
                .noneMatch(key -> key.endsWith(".") || key.split("/", -1).length > 254 || key.equals("\uFFFD"));
    }
}
