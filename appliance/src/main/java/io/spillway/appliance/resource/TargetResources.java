package io.spillway.appliance.resource;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.spillway.admin.ResourceType;
import io.spillway.appliance.resource.ResourceKind.Checked;
import io.spillway.appliance.resource.ResourceKind.Use;
import io.spillway.cloud.api.CloudException;
import io.spillway.cloud.api.CloudStore;
import io.spillway.cloud.api.owner.TargetOwnership;
import io.spillway.cloud.api.provider.InvalidTargetException;
import io.spillway.cloud.api.provider.TargetOptions;
import io.spillway.cloud.api.provider.TargetProvider;
import io.spillway.cluster.api.account.CredentialsException;
import io.spillway.cluster.api.account.CredentialsFile;
import io.spillway.cluster.api.account.Secret;
import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.name.NamespaceName;
import io.spillway.cluster.api.registry.TargetRecords.TargetRecord;
import io.spillway.cluster.datadirectory.NodeIdentity;
import io.spillway.keys.RecoveryKey;
import io.spillway.tier.engine.TieringEngine;
import io.spillway.tiering.TierException;
import io.spillway.tiering.keys.TargetKeys.Encryption;
import io.spillway.tiering.targets.TargetDiscovery;
import io.spillway.tiering.targets.TargetProviders;
import io.spillway.tiering.targets.TargetRateLimit;
import io.spillway.tiering.targets.TargetRequest;
import io.spillway.tiering.targets.admin.KeyRotation;
import io.spillway.tiering.targets.admin.TargetAdministration;
import jakarta.inject.Singleton;

/** Targets, under the names of the options of {@code target add}. */
@Singleton
record TargetResources(TargetAdministration targets, TargetProviders providers, TieringEngine engine,
        NodeIdentity identity, KeyRotation keyRotation) implements ResourceKind {
    private static final String RECOVERY_KEY = "recovery-key";
    private static final Map<String, Use> ALLOWED_SETTINGS = ResourceKind
            .buildKeyTable(Map.of(Use.FIXED, "type path bucket prefix read-only", Use.KEPT,
                    "endpoint region class proxy off-site encryption compression layout pack-size pack-objects accounts",
                    Use.OPTIONAL, "ca aws-profile aws-chain bandwidth zone calls budget", Use.SECRET,
                    "credentials " + RECOVERY_KEY));

    @Override
    public ResourceType type() {
        return ResourceType.TARGET;
    }

    @Override
    public Map<String, Use> keys() {
        return ALLOWED_SETTINGS;
    }

    @Override
    public boolean isNeverStored(String secret) {
        return secret.equals(RECOVERY_KEY);
    }

    @Override
    public List<String> names() {
        return targets.list().stream().map(target -> target.record().name()).toList();
    }

    @Override
    public Optional<Map<String, String>> read(String name) {
        return targets.find(name).map(TargetAdministration.TargetDescription::record)
                .map(record -> settings(record.kind(), record.settings(), record.credentials()));
    }

    @Override
    public Checked check(String name, Map<String, String> wanted, PendingResources pending) throws Exception {
        TargetRecord.requireName(name);
        TargetRequest request = toTargetRequest(name, wanted);
        TargetProvider provider = providers.of(request.type());
        TargetOptions options = providers.options(request.withoutRateLimit());
        Optional<Map<String, String>> before = read(name);
        Map<String, String> stored = new HashMap<>(request.settings());
        if (provider.options().contains(TargetOptions.PATH)) {
            // Asking for a folder's settings would mark it as a target.
            provider.requireApart(options, Map.of());
            stored.put(TargetOptions.PATH,
                    Path.of(SettingValues.requireValue(wanted, TargetOptions.PATH)).normalize().toString());
            stored.put(TargetOptions.PREFIX, options.prefix());
        } else {
            stored.remove(TargetOptions.ENDPOINT);
            stored.putAll(before.isEmpty()
                    ? TargetDiscovery.withDefaultProxy(provider.settings(options))
                    : provider.settings(options));
        }
        stored.putAll(request.packSettings());
        stored.putAll(TargetRateLimit.of(Map.of()).withSettings(TargetRateLimit.extractSettings(request.settings()))
                .settings());
        stored.put(TargetRequest.ENCRYPTION,
                request.encryption(Encryption.ON).toString());
        stored.put(TargetRequest.COMPRESSION, request.compression());
        for (String account : TargetRequest.accounts(stored)) {
            if (!Set.of("*", AccountName.DEFAULT.value()).contains(account)) {
                AccountName _ = pending.requireAccount(NamespaceName.of(name), account);
            }
        }
        if (!before.equals(Optional.of(settings(request.type(), stored, request.credentials())))) {
            stored.putAll(provider.discoverExisting(options, stored));
            requireNoOtherOwner(provider, options, stored, request);
        }
        Map<String, String> after = settings(request.type(), stored, request.credentials());
        Optional<RecoveryKey> supplied = Optional.ofNullable(wanted.get(RECOVERY_KEY)).map(RecoveryKey::parse)
                .filter(key -> !keyRotation.isConfirmed(key));
        if (supplied.isPresent()) {
            keyRotation.requireAcceptable(supplied.get());
            after.put(RECOVERY_KEY, "supplied");
        }
        return new Checked(after, List.of(), () -> {
            List<String> notes = new ArrayList<>();
            if (supplied.isPresent()) {
                notes.addAll(keyRotation.supply(supplied.get()).problems());
            }
            notes.addAll(write(request, before.orElse(Map.of())));
            return notes;
        });
    }

    private static TargetRequest toTargetRequest(String name, Map<String, String> wanted) throws InvalidSetting {
        Map<String, String> settings = new HashMap<>(wanted);
        settings.keySet().removeAll(Set.of("type", "credentials", RECOVERY_KEY));
        for (String key : List.of(TargetRequest.ENCRYPTION, TargetRequest.COMPRESSION, TargetRequest.OFF_SITE,
                TargetOptions.READ_ONLY,
                "aws-chain")) {
            settings.replace(key, SettingValues.parseBoolean(wanted, key) ? "on" : "off");
        }
        settings.remove(TargetOptions.READ_ONLY, "off");
        settings.remove("aws-chain", "off");
        // An empty list would mean "as before".
        settings.replace(TargetRequest.ACCOUNTS, "none", ",");
        Map<String, Secret> credentials = new HashMap<>();
        try {
            CredentialsFile.parse(wanted.getOrDefault("credentials", ""),
                    TargetProvider.installed(SettingValues.requireValue(wanted, "type"))
                            .flatMap(TargetProvider::credentialSpellings))
                    .forEach((key, value) -> credentials.put(key, new Secret(value)));
        } catch (CredentialsException e) {
            throw new InvalidSetting("credentials", String.valueOf(e.getMessage()));
        }
        return new TargetRequest(name, SettingValues.requireValue(wanted, "type"), settings, credentials);
    }

    /** Reading the marker also tries the address and the credentials. */
    private void requireNoOtherOwner(TargetProvider provider, TargetOptions options, Map<String, String> settings,
            TargetRequest request) throws CloudException, InvalidSetting {
        Map<String, String> place = new HashMap<>(settings);
        try {
            provider.settingsOfExisting(options).forEach(place::putIfAbsent);
        } catch (InvalidTargetException _) {
            // A folder that is no target yet has no owner.
            return;
        }
        try (CloudStore store = TargetProviders.open(provider, place, request.credentials())) {
            if (TargetOwnership.of(store).owner().filter(owner -> !owner.cluster().equals(identity.cluster().value()))
                    .isPresent() && !options.isReadOnly()) {
                throw new InvalidSetting("",
                        "another appliance owns this place; choose another prefix, or recover that appliance with:"
                                + " spillway backup restore");
            }
        }
    }

    private List<String> write(TargetRequest request, Map<String, String> before) throws TierException {
        Map<String, String> settings = new HashMap<>(request.settings());
        Stream.of(TargetOptions.CA, "bandwidth", "zone", "calls", "budget").filter(before::containsKey)
                .forEach(key -> settings.putIfAbsent(key, "none"));
        TargetAdministration.Added added = targets
                .add(new TargetRequest(request.name(), request.type(), settings, request.credentials()));
        engine.targetChecks().retryTarget(request.name());
        return added.recoveryKey().map(key -> List.of(key.text(),
                "This is the recovery key. It is shown only now, and no restore can read encrypted targets without it."
                        + " Keep it away from this appliance and out of logs, then run: spillway key recovery check."
                        + " Until then, local copies stay and offloads wait."))
                .orElse(List.of());
    }

    private static Map<String, String> settings(String type, Map<String, String> stored,
            Map<String, Secret> credentials) {
        Map<String, String> settings = new TreeMap<>(stored);
        settings.put("type", type);
        if (stored.containsKey(TargetRequest.REPLICA)) {
            // The primary's target is read-only here only until a promotion.
            settings.remove(TargetOptions.READ_ONLY);
        }
        settings.put("pack-size", SettingValues.formatSize(TargetRequest.packSize(stored).bytes()));
        settings.put("pack-objects", Integer.toString(TargetRequest.packSize(stored).objects()));
        settings.put(TargetOptions.LAYOUT, TargetRequest.text(TargetRequest.layout(stored)));
        settings.put(TargetRequest.ENCRYPTION, TargetRequest.encryption(stored).toString());
        settings.putIfAbsent(TargetRequest.COMPRESSION, "on");
        settings.put(TargetRequest.OFF_SITE, TargetRequest.isOffSite(type, stored) ? "on" : "off");
        Set<String> accounts = TargetRequest.accounts(stored);
        settings.put(TargetRequest.ACCOUNTS, accounts.isEmpty() ? "none" : String.join(", ", accounts));
        settings.put("credentials", new TreeMap<>(credentials).entrySet().stream()
                .map(entry -> entry.getKey() + " = " + entry.getValue().reveal()).collect(Collectors.joining("\n")));
        settings.entrySet()
                .removeIf(setting -> !ALLOWED_SETTINGS.containsKey(setting.getKey()) || setting.getValue().isEmpty());
        return settings;
    }
}
