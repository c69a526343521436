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
import io.spillway.system.appliance.Poll;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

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

    @Test
    @Embedded
    void aSoftDeletedPackIsNamedWithItsRemedyAndComesBack() throws Exception {
        byte[] ledger = random(20_000, 1);
        addTarget();
        put("ledger", ledger);
        tierAll();
        String pack = cloud.billed().stream().map(FakeAzure.Billed::name).filter(name -> name.endsWith(".pack"))
                .findFirst().orElseThrow();
        cloud.softDelete(pack, 6);

        for (String command : List.of("target audit cold", "object lost", "object lost --json", "status")) {
            Poll.awaitThat("the remedy in " + command, PATIENCE,
                    () -> quietly(() -> spillway((Object[]) command.split(" ")).out()
                            .replaceAll("\\s+", " ").indexOf("az storage blob undelete")) >= 0);
        }
        assertThat(spillway("object", "lost").out()).contains("soft-deleted until", "--name '" + pack + "'");
        cloud.undelete();
        done(spillway("target", "audit", "cold"));
        done(spillway("object", "lost"));
        assertThat(get("ledger")).isEqualTo(ledger);
        rotationWarnsOfCredentialsThatCannotDeleteVersions();
    }

    private void rotationWarnsOfCredentialsThatCannotDeleteVersions() throws Exception {
        Path sas = Files.writeString(folder.resolve("sas"), "sp=rwdl&sig=hush");

        assertThat(spillway("target", "add", "cold", "--type", "azure", "--credentials", sas, "--json").out())
                .contains("lifecycle rules", "a probe with them failed");
    }
}
