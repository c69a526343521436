package io.spillway.system.tier;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import javax.net.ServerSocketFactory;

import io.spillway.cloud.azure.fake.FakeAzure;
import org.junit.jupiter.api.AutoClose;

/** Locks and a restore after an attack, on the fake of a container with version-level immutability. */
final class AzureRetentionIT extends RetentionTierIT.Scenario {
    @AutoClose
    private final FakeAzure cloud = new FakeAzure(InstantSource.system(), ServerSocketFactory.getDefault());

    AzureRetentionIT() throws IOException {
        cloud.enable(FakeAzure.Setting.VERSION_IMMUTABILITY, FakeAzure.Setting.SHORT_PAGES);
    }

    @Override
    List<String> place() throws Exception {
        Path key = Files.writeString(folder.resolve("azure-key"),
                "account_name = account\naccount_key = " + "A".repeat(86) + "==\n");
        return List.of("--type", "azure", "--bucket", FakeAzure.CONTAINER, "--endpoint", cloud.endpoint().toString(),
                "--credentials", key.toString());
    }

    @Override
    Map<String, Instant> locks() {
        return cloud.locks();
    }

    @Override
    void hide(String key) {
        cloud.hide(key);
    }

    @Override
    void overwrite(String key) {
        cloud.overwrite(key);
    }

    @Override
    void destroyAll() {
        cloud.deleteUnlocked();
    }
}
