package io.spillway.system.cloud;

import java.util.List;
import java.util.UUID;

import io.spillway.cloud.api.CloudStore;
import io.spillway.cloud.api.contract.CloudStoreContract;
import io.spillway.cloud.api.owner.OwnershipContract;
import io.spillway.cloud.api.provider.InvalidTargetException;
import io.spillway.system.azure.Azurite;
import io.spillway.system.azure.WithAzurite;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.extension.ExtendWith;

/** The contracts on Azurite, with an account key. */
@ExtendWith(WithAzurite.class)
final class AzureContainerIT implements CloudStoreContract, OwnershipContract {
    @AutoClose
    private final CloudStore store;

    AzureContainerIT(Azurite azurite) throws InvalidTargetException {
        store = azurite.open(UUID.randomUUID() + "/");
    }

    @Override
    public CloudStore store() {
        return store;
    }

    /** Azure drops a dot at the end of a segment, allows 254 segments, and sorts by UTF-16. */
    @Override
    public boolean holds(List<String> keys) {
        return keys.stream()
                .noneMatch(key -> key.endsWith(".") || key.split("/", -1).length > 254 || key.equals("\uFFFD"));
    }
}
