package io.spillway.appliance.configuration;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

import io.spillway.admin.ConfigurationAnswer.Setting;
import io.spillway.cluster.placement.StoragePolicies;
import io.spillway.gateway.s3.http.GatewayLimits;
import io.spillway.identity.sso.SsoSettings;

/**
 * Everything that an operator can set on an appliance.
 *
 * @param authorities that all outgoing connections trust
 * @param settings every key as it was written, and where
 */
public record Configuration(NodeConfiguration node, StoreConfiguration store, EncryptionConfiguration encryption,
        TierConfiguration tier,
        S3Configuration s3, SwiftConfiguration swift, SelfServiceConfiguration selfService, AdminConfiguration admin,
        ProxyConfiguration proxy, SsoSettings sso, LogConfiguration log,
        TransferConfiguration transfer,
        BootstrapConfiguration bootstrap, Duration rpo, List<String> functionHosts, Optional<Path> authorities,
        List<Setting> settings) {
    public Configuration {
        settings = List.copyOf(settings);
        if (rpo.toSeconds() < 10 || rpo.toDays() > 365) {
            throw new IllegalArgumentException(Keys.SITE_RPO.name() + " is out of range; choose from 10s to 365d");
        }
        int volumes = node.volumes().size();
        store.storagePolicies().policies().forEach((name, policy) -> {
            // Other nodes may bring more volumes.
            if (policy.security().volumes() > volumes && node.cluster().isEmpty() && bootstrap.peers().isEmpty()
                    && !policy.equals(StoragePolicies.builtIn().get(name))) {
                throw new IllegalArgumentException(
                        "%s%s is %s, and there %s; name more volumes, or fewer copies or fragments".formatted(
                                Keys.STORAGE_POLICIES.prefix(), name, policy,
                                volumes == 1 ? "is 1 volume" : "are " + volumes + " volumes"));
            }
        });
        if (s3.address().equals(admin.address()) && s3.address().port() != 0) {
            throw new IllegalArgumentException(Keys.S3_ADDRESS.name() + " and " + Keys.ADMIN_ADDRESS.name()
                    + " are both " + s3.address() + "; give each its own port");
        }
    }

    /** Collects settings in this order of precedence: dedicated options, {@code --set}, the file, defaults. */
    public static final class Builder {
        private final List<Settings.Setting> assignments = new ArrayList<>();
        private final List<Settings.Setting> options = new ArrayList<>();
        private final List<Settings.Setting> defaults = new ArrayList<>();
        private Optional<Path> file = Optional.empty();

        /**
         * Takes defaults from variables such as SPILLWAY_CLUSTER_SECRET_FILE. Unknown variables are ignored, because
         * Kubernetes sets some for every service named spillway. SPILLWAY_PROFILE belongs to the launcher.
         */
        public Builder environment(Map<String, String> variables) {
            for (Key<?> key : Keys.ALL) {
                String name = variableName(key.name());
                String value = variables.getOrDefault(name, "");
                // An empty SPILLWAY_DATA is an error, or a broken script would start a new node in its working
                // directory.
                boolean set = key.equals(Keys.DATA) ? variables.containsKey(name) : !value.isEmpty();
                if (set && key.shape() != Key.Shape.FAMILY && !key.equals(Keys.PROFILE)) {
                    defaults.add(new Settings.Setting(key.name(), value, name));
                }
            }
            // Settings refuses these keys. Ignoring their variables would silently drop a limit.
            for (String key : Settings.REMOVED_KEYS.keySet()) {
                String value = variables.getOrDefault(variableName(key), "");
                if (!value.isEmpty()) {
                    defaults.add(new Settings.Setting(key, value, variableName(key)));
                }
            }
            return this;
        }

        private static String variableName(String key) {
            return "SPILLWAY_" + key.toUpperCase(Locale.ROOT).replace('.', '_').replace('-', '_');
        }

        public Builder file(Path path) {
            file = Optional.of(path);
            return this;
        }

        /** A {@code --set} of the command line. */
        public Builder set(String assignment) throws ConfigurationException {
            int equals = assignment.indexOf('=');
            if (equals < 1) {
                throw new ConfigurationException("--set " + assignment + ": write --set KEY=VALUE");
            }
            assignments.add(new Settings.Setting(assignment.substring(0, equals).strip(),
                    assignment.substring(equals + 1).strip(), "--set"));
            return this;
        }

        public Builder dataDirectory(String value) {
            return option(Keys.DATA, "--data", value);
        }

        public Builder s3(String value) {
            return option(Keys.S3_ADDRESS, "--s3", value);
        }

        public Builder adminAddress(String value) {
            return option(Keys.ADMIN_ADDRESS, "--admin", value);
        }

        public Configuration build() throws ConfigurationException {
            List<Settings.Setting> inOrder = new ArrayList<>(defaults);
            if (file.isPresent()) {
                inOrder.addAll(ConfigurationFile.read(file.get()));
            }
            inOrder.addAll(assignments);
            inOrder.addAll(options);
            Settings all = new Settings(inOrder);
            try {
                NodeConfiguration node = NodeConfiguration.from(all);
                ProxyConfiguration proxy = ProxyConfiguration.from(all);
                return new Configuration(node, StoreConfiguration.from(all),
                        EncryptionConfiguration.from(all),
                        TierConfiguration.from(all), S3Configuration.from(all), SwiftConfiguration.from(all),
                        SelfServiceConfiguration.from(all),
                        AdminConfiguration.from(all, node.data(), proxy), proxy,
                        SsoKeys.read(all),
                        LogConfiguration.from(all), TransferConfiguration.from(all), BootstrapConfiguration.from(all),
                        all.get(Keys.SITE_RPO), all.list(Keys.FUNCTION_HOSTS), all.get(Keys.CA_FILE),
                        all.all());
            } catch (IllegalArgumentException e) {
                throw new ConfigurationException("invalid configuration: " + e.getMessage(), e);
            }
        }

        private Builder option(Key<?> key, String option, String value) {
            options.add(new Settings.Setting(key.name(), value, option));
            return this;
        }
    }

    /**
     * The configuration cannot be used. The message names where the value was given, the key, and what to write
     * instead.
     */
    public static final class ConfigurationException extends Exception {
        public ConfigurationException(String message) {
            super(message);
        }

        public ConfigurationException(String message, Throwable cause) {
            super(message, cause);
        }
    }

    /** The gateway's limits in this JVM. */
    public GatewayLimits gatewayLimits() {
        return s3().limits(node().profile(), Runtime.getRuntime().maxMemory());
    }
}
