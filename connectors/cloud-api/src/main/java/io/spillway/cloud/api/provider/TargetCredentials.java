package io.spillway.cloud.api.provider;

import java.util.Map;
import java.util.Optional;
/** A target's secrets, by their names in the credentials file. {@link #toString} shows only the names. */
public final class TargetCredentials {
    private final Map<String, String> secrets;

    public TargetCredentials(Map<String, String> secrets) {
        this.secrets = Map.copyOf(secrets);
    }

    public Optional<String> find(String name) {
        return Optional.ofNullable(secrets.get(name));
    }

    public boolean isEmpty() {
        return secrets.isEmpty();
    }

    @Override
    public String toString() {
        return secrets.keySet().toString();
    }
}
