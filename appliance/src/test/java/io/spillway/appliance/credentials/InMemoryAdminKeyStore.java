package io.spillway.appliance.credentials;

import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/** Holds the admin keys of a test that has no directory. */
public final class InMemoryAdminKeyStore implements AdminKeys.Store {
    private final Map<String, String> keys = new ConcurrentHashMap<>();

    @Override
    public Object stamp() {
        return this;
    }

    @Override
    public Map<String, String> read() {
        return Map.copyOf(keys);
    }

    @Override
    public void write(String name, Optional<String> key) {
        keys.compute(name, (_, _) -> key.orElse(null));
    }
}
