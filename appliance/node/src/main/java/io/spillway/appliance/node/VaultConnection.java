package io.spillway.appliance.node;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.SSLContext;

import io.spillway.appliance.configuration.EncryptionConfiguration;
import io.spillway.cloud.api.network.Network;
import io.spillway.cloud.api.network.Route;
import io.spillway.cluster.api.text.SmallFile;
import io.spillway.keys.MasterKeySource;
import io.spillway.keys.VaultKeyService;

/** The client for the configured Vault, if there is one. */
public record VaultConnection(Optional<VaultKeyService> client, MasterKeySource masterKeys) implements AutoCloseable {
    /** Sends no request yet. */
    public static VaultConnection open(EncryptionConfiguration configuration) throws StartException {
        if (configuration.vault().isEmpty()) {
            return new VaultConnection(Optional.empty(), MasterKeySource.LOCAL);
        }
        EncryptionConfiguration.Vault vault = configuration.vault().get();
        var client = new VaultKeyService(vault.address(), vault.tokenFile(), buildSslContext(vault.authorities()));
        return new VaultConnection(Optional.of(client), new MasterKeySource(Optional.of(client), vault.masterKey()));
    }

    private static SSLContext buildSslContext(Optional<Path> authorities) throws StartException {
        try {
            return new Network(Route.SDK_DEFAULT,
                    authorities.isEmpty() ? List.of() : Network.certificates(SmallFile.readPem(authorities.get())))
                    .tls();
        } catch (IOException e) {
            throw new StartException("encryption.vault.ca must name a readable file: " + e.getMessage(), e);
        } catch (IllegalArgumentException e) {
            throw new StartException("encryption.vault.ca must name a PEM file with certificates: " + e.getMessage(),
                    e);
        }
    }

    @Override
    public void close() {
        client.ifPresent(VaultKeyService::close);
    }
}
