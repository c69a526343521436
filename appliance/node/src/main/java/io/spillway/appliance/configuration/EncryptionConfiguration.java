package io.spillway.appliance.configuration;

import java.nio.file.Path;
import java.util.Optional;

import io.spillway.appliance.configuration.Configuration.ConfigurationException;
/** Server-side encryption. */
public record EncryptionConfiguration(boolean always, boolean existing, boolean customerKeysOverHttp,
        Optional<Vault> vault) {
    /**
     * @param key for objects that name none
     * @param masterKey wraps new master keys
     */
    public record Vault(String address, Path tokenFile, Optional<Path> authorities, Optional<String> key,
            Optional<String> masterKey) {}

    static EncryptionConfiguration from(Settings settings) throws ConfigurationException {
        return new EncryptionConfiguration(settings.get(Keys.ENCRYPT_ALWAYS), settings.get(Keys.ENCRYPT_EXISTING),
                settings.get(Keys.SSE_C_OVER_HTTP), readVaultSettings(settings));
    }

    private static Optional<Vault> readVaultSettings(Settings settings) throws ConfigurationException {
        Optional<String> address = settings.get(Keys.VAULT_ADDRESS);
        Optional<Path> token = settings.get(Keys.VAULT_TOKEN_FILE);
        Optional<Path> authorities = settings.get(Keys.VAULT_CA);
        Optional<String> key = settings.get(Keys.VAULT_KEY);
        Optional<String> masterKey = settings.get(Keys.VAULT_MASTER_KEY);
        if (address.isPresent() && token.isPresent()) {
            return Optional.of(new Vault(address.get(), token.get(), authorities, key, masterKey));
        }
        if (address.isPresent() || token.isPresent() || authorities.isPresent() || key.isPresent()
                || masterKey.isPresent()) {
            throw new ConfigurationException(
                    "Vault needs both " + Keys.VAULT_ADDRESS.name() + " and " + Keys.VAULT_TOKEN_FILE.name());
        }
        return Optional.empty();
    }
}
