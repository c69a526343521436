package io.spillway.appliance.node;

import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

import io.spillway.appliance.configuration.EncryptionConfiguration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

class VaultConnectionTest {
    @TempDir
    Path folder;

    private void open(Path authorities) throws StartException {
        var vault = new EncryptionConfiguration.Vault("https://127.0.0.1:8200", folder.resolve("token"),
                Optional.of(authorities), Optional.empty(), Optional.empty());
        VaultConnection.open(new EncryptionConfiguration(false, false, false, Optional.of(vault))).close();
    }

    @Test
    void aCaFileInUtf16IsRefusedWithItsCause() throws Exception {
        Path file = Files.writeString(folder.resolve("ca.pem"),
                "-----BEGIN CERTIFICATE-----\r\nAAAA\r\n-----END CERTIFICATE-----\r\n", StandardCharsets.UTF_16);

        assertThatThrownBy(() -> open(file)).hasMessageContainingAll("encryption.vault.ca", "UTF-8")
                .hasMessageNotContaining("Exception");
    }

    @Test
    void aMissingCaFileIsNamed() {
        assertThatThrownBy(() -> open(folder.resolve("absent.pem")))
                .hasMessageContainingAll("encryption.vault.ca", "readable", "absent.pem");
    }
}
