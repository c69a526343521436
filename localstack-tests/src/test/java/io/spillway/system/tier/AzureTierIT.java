package io.spillway.system.tier;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;

import io.spillway.cloud.api.CloudKey;
import io.spillway.cloud.api.CloudRef;
import io.spillway.cloud.api.CloudStore;
import io.spillway.cloud.api.contract.ContractTarget;
import io.spillway.system.azure.Azurite;
import io.spillway.system.azure.WithAzurite;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;

/** The tier's promises on Azurite. */
@ExtendWith(WithAzurite.class)
@Tag("faults") // AzureTargetIT covers the main job in CI
class AzureTierIT extends TierContract {
    private final String prefix = UUID.randomUUID() + "/";
    private final Azurite azurite;

    AzureTierIT(Azurite azurite) {
        this.azurite = azurite;
    }

    @Override
    List<String> place() throws Exception {
        return azurite.place(prefix, folder.resolve("cloud-credentials"));
    }

    @Override
    List<String> inTarget() throws Exception {
        return azurite.names(prefix);
    }

    @Override
    Map<String, byte[]> standing() throws Exception {
        Map<String, byte[]> standing = new HashMap<>();
        try (CloudStore container = azurite.open("")) {
            ContractTarget reader = () -> container;
            for (String name : inTarget()) {
                standing.put(name, reader.read(CloudRef.newest(new CloudKey(name))));
            }
        }
        return standing;
    }

    @Override
    void hide(String key) throws Exception {
        try (CloudStore container = azurite.open("")) {
            container.delete(List.of(container.stat(CloudRef.newest(new CloudKey(key))).ref()));
        }
    }
}
