package io.spillway.cloud.azure;

import java.net.URI;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

import io.spillway.cloud.api.CloudException;
import io.spillway.cloud.api.CloudKey;
import io.spillway.cloud.api.CloudStore;
import io.spillway.cloud.api.network.Network;
import io.spillway.cloud.api.network.Route;
import io.spillway.cloud.api.provider.InvalidTargetException;
import io.spillway.cloud.api.provider.NetworkSettings;
import io.spillway.cloud.api.provider.TargetCredentials;
import io.spillway.cloud.api.provider.TargetForm;
import io.spillway.cloud.api.provider.TargetOptions;
import io.spillway.cloud.api.provider.TargetProvider;
import io.spillway.cloud.api.provider.TargetSettings;

/** Containers of Azure Blob Storage. Every appliance loads this class, so only {@link #open} may load the SDK. */
public final class AzureTargetProvider implements TargetProvider {

    private static final String LISTED_SKU = "Standard_LRS";
    private static final String UNKNOWN_SKU = "unknown";

    @Override
    public String type() {
        return "azure";
    }

    @Override
    public TargetForm form() {
        return AzureForm.FORM;
    }

    @Override
    public Set<String> options() {
        return Set.of(TargetOptions.BUCKET, TargetOptions.PREFIX, TargetOptions.ENDPOINT, TargetOptions.REGION,
                TargetOptions.CLASS, TargetOptions.PROXY, TargetOptions.CA);
    }

    @Override
    public Optional<UnaryOperator<Map<String, String>>> credentialSpellings() {
        return Optional.of(AzureSpellings::credentials);
    }

    @Override
    public Map<String, String> settings(TargetOptions request) throws InvalidTargetException {
        var credentials = new AzureCredentials(request.credentials());
        String _ = credentials.method();
        AzureAddress address = address(request, credentials.address());
        AzureLogin _ = credentials.login(address);
        Map<String, String> settings = new HashMap<>(NetworkSettings.of(request));
        settings.put(TargetOptions.ENDPOINT, address.endpoint().toString());
        settings.put(TargetOptions.BUCKET, container(request, address));
        settings.put(TargetOptions.PREFIX, request.prefix());
        request.setting(TargetOptions.REGION)
                .ifPresent(
                        region -> settings.put(TargetOptions.REGION, region.toLowerCase(Locale.ROOT).replace(" ", "")));
        Optional<String> tier = request.setting(TargetOptions.CLASS);
        if (tier.isPresent()) {
            settings.put(TargetOptions.CLASS, storageClass(tier.get()));
        }
        try {
            target(settings);
            return settings;
        } catch (IllegalArgumentException e) {
            throw new InvalidTargetException("invalid target settings: " + e.getMessage(), e);
        }
    }

    @Override
    public Map<String, String> discover(TargetOptions options, Map<String, String> settings,
            Optional<Map<String, String>> known) throws InvalidTargetException, CloudException {
        if (options.credentials().isEmpty()) {
            return settings;
        }
        if (login(settings, options.credentials()) instanceof AzureLogin.Sas sas) {
            sas.requireUsable(
                    options.isReadOnly() ? List.of("read", "list") : List.of("read", "write", "delete", "list"),
                    Instant.now());
        }
        Map<String, String> found = new HashMap<>(discoverExisting(options, settings));
        String sku = found.getOrDefault(TargetOptions.REDUNDANCY, UNKNOWN_SKU);
        if (sku.endsWith("ZRS") && tier(settings) == AzureTier.ARCHIVE) {
            throw new InvalidTargetException("the account is " + sku
                    + ", which has no Archive tier; choose --class Cold, or an account with LRS, GRS or RA-GRS")
                    .forOption("class");
        }
        found.computeIfAbsent(TargetOptions.REDUNDANCY,
                _ -> known.isPresent() ? known.get().get(TargetOptions.REDUNDANCY) : UNKNOWN_SKU);
        return found;
    }

    @Override
    public Map<String, String> discoverExisting(TargetOptions options, Map<String, String> settings)
            throws CloudException {
        try (CloudStore store = open(settings, options::credentials, _ -> false)) {
            Map<String, String> found = new HashMap<>(settings);
            ((AzureCloudStore) store).sku().ifPresent(sku -> found.put(TargetOptions.REDUNDANCY, sku));
            return found;
        }
    }

    private static AzureAddress address(TargetOptions request, Optional<AzureAddress> ofCredentials)
            throws InvalidTargetException {
        Optional<String> endpoint = request.setting(TargetOptions.ENDPOINT);
        if (endpoint.isEmpty()) {
            return ofCredentials.orElseThrow(() -> new InvalidTargetException(
                    "the credentials name no storage account; add --endpoint https://ACCOUNT.blob.core.windows.net")
                    .forOption("endpoint"));
        }
        AzureAddress given;
        try {
            given = AzureAddress.parse(endpoint.get(), "--endpoint");
        } catch (InvalidTargetException e) {
            throw e.forOption("endpoint");
        }
        Optional<String> account = ofCredentials.flatMap(AzureAddress::account);
        if (account.isPresent() && given.account().isPresent() && !account.equals(given.account())) {
            throw new InvalidTargetException(
                    "the credentials are for storage account " + account.get() + ", and the target is in "
                            + given.account().get() + "; give credentials of that account");
        }
        return new AzureAddress(given.endpoint(),
                given.container().or(() -> ofCredentials.flatMap(AzureAddress::container)));
    }

    private static String container(TargetOptions request, AzureAddress address) throws InvalidTargetException {
        String container = request.setting(TargetOptions.BUCKET).or(address::container).orElse("");
        if (!container.matches("(?=.{3,63}$)[a-z0-9]+(-[a-z0-9]+)*")) {
            throw new InvalidTargetException(
                    "a target of type azure needs --bucket with the name of a container: 3 to 63 of a-z, 0-9 and"
                            + " single hyphens")
                    .forOption("bucket");
        }
        if (!address.container().orElse(container).equals(container)) {
            throw new InvalidTargetException(
                    "the URL names the container " + address.container().orElseThrow() + ", and --bucket names "
                            + container + "; correct one of the two")
                    .forOption("bucket");
        }
        return container;
    }

    /**
     * A tier is stored as the S3 class that behaves like it, which clients, lifecycle rules and the engine understand.
     */
    private static String storageClass(String given) throws InvalidTargetException {
        return switch (given.toUpperCase(Locale.ROOT)) {
            case "HOT", "STANDARD" -> "STANDARD";
            case "COOL", "STANDARD_IA" -> "STANDARD_IA";
            case "COLD", "GLACIER_IR" -> "GLACIER_IR";
            case "ARCHIVE", "GLACIER" -> "GLACIER";
            default -> throw new InvalidTargetException(
                    "--class " + given + " is not an Azure access tier; write Hot, Cool, Cold or Archive")
                    .forOption("class");
        };
    }

    private static AzureTier tier(Map<String, String> settings) {
        return switch (settings.getOrDefault(TargetOptions.CLASS, "")) {
            case "STANDARD_IA" -> AzureTier.COOL;
            case "GLACIER_IR" -> AzureTier.COLD;
            case "GLACIER" -> AzureTier.ARCHIVE;
            default -> AzureTier.HOT;
        };
    }

    @Override
    public CloudStore open(Map<String, String> settings, Supplier<TargetCredentials> credentials,
            Predicate<CloudKey> holdsObjectData) {
        return AzureCloudStore.open(target(settings), tier(settings), holdsObjectData,
                service -> network(settings, credentials.get(), service),
                AzureAuthentication.of(login(settings, credentials.get()), InstantSource.system()));
    }

    /**
     * Identity endpoints have no TLS and answer only the machine itself. A proxy would get its own token, or see the
     * node's.
     */
    static Network network(Map<String, String> settings, TargetCredentials credentials, URI service) {
        Network network = NetworkSettings.network(settings, credentials, service);
        return service.getScheme().equals("http") && endpoint(settings).getScheme().equals("https")
                ? new Network(Route.DIRECT, network.authorities())
                : network;
    }

    private static AzureLogin login(Map<String, String> settings, TargetCredentials credentials) {
        try {
            return new AzureCredentials(credentials).login(new AzureAddress(endpoint(settings), Optional.empty()));
        } catch (InvalidTargetException e) {
            return new AzureLogin.Missing(String.valueOf(e.getMessage()));
        }
    }

    @Override
    public List<String> details(Map<String, String> settings, TargetCredentials credentials) {
        List<String> details = new ArrayList<>(
                NetworkSettings.details(network(settings, credentials, endpoint(settings))));
        details.add("authenticates with " + login(settings, credentials));
        String sku = settings.get(TargetOptions.REDUNDANCY);
        if (sku == null && settings.containsKey(TargetOptions.REGION)) {
            details.add("warning: list prices assume LRS, which is not Azure's default; add the target again to check");
        } else if (sku != null && !sku.equals(LISTED_SKU)) {
            details.add("warning: the account's redundancy is " + sku + ", and list prices apply only to " + LISTED_SKU
                    + "; enter yours with: spillway target prices set");
        }
        return details;
    }

    @Override
    public String where(Map<String, String> settings) {
        AzureTarget target = target(settings);
        return "container " + target.container() + (target.prefix().isEmpty() ? "" : " under " + target.prefix())
                + " at "
                + target.endpoint() + ", stored in tier " + tier(settings);
    }

    /** The blob service does not tell its region. */
    @Override
    public Optional<PriceKey> priceKey(Map<String, String> settings) {
        String sku = settings.getOrDefault(TargetOptions.REDUNDANCY, LISTED_SKU);
        return Optional.ofNullable(settings.get(TargetOptions.REGION))
                .map(region -> new PriceKey(type(), region,
                        tier(settings) + (sku.equals(LISTED_SKU) ? "" : "-" + sku)));
    }

    private static URI endpoint(Map<String, String> settings) {
        return new TargetSettings(settings).endpoint().orElseThrow();
    }

    private static AzureTarget target(Map<String, String> settings) {
        var stored = new TargetSettings(settings);
        return new AzureTarget(endpoint(settings), stored.get(TargetOptions.BUCKET), stored.get(TargetOptions.PREFIX));
    }
}
