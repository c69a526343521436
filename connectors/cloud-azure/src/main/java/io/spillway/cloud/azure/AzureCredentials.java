package io.spillway.cloud.azure;

import java.net.URI;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

import io.spillway.cloud.api.provider.InvalidTargetException;
import io.spillway.cloud.api.provider.TargetCredentials;

/** Finds the address and the one login in a target's credentials. No message repeats a value that may be a secret. */
final class AzureCredentials {
    static final String ACCOUNT = "account_name";
    static final String KEY = "account_key";
    static final String CONNECTION = "connection_string";
    static final String SAS = "sas_token";
    static final String TENANT = "tenant_id";
    static final String CLIENT = "client_id";
    static final String SECRET = "client_secret";
    static final String AUTHORITY = "authority_host";
    static final String IDENTITY = "managed_identity";
    static final String ENDPOINT = "blob_endpoint";
    static final String SYSTEM = "system";

    private static final String GUID = "\\p{XDigit}{8}(-\\p{XDigit}{4}){3}-\\p{XDigit}{12}";
    private static final Map<String, String> IN_CONNECTION = Map.of(ACCOUNT, "AccountName", KEY, "AccountKey", SAS,
            "SharedAccessSignature", ENDPOINT, "BlobEndpoint");

    private final TargetCredentials given;
    private final Map<String, String> connection = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);

    AzureCredentials(TargetCredentials given) {
        this.given = given;
        Stream.of(given.find(CONNECTION).orElse("").split(";")).map(part -> part.split("=", 2))
                .filter(pair -> pair.length == 2).forEach(pair -> connection.put(pair[0].strip(), pair[1]));
    }

    private Optional<String> find(String name) throws InvalidTargetException {
        List<String> values = Stream
                .of(given.find(name), Optional.ofNullable(IN_CONNECTION.get(name)).map(connection::get))
                .flatMap(Optional::stream).map(String::strip).filter(value -> !value.isEmpty()).distinct().toList();
        if (values.size() > 1) {
            throw new InvalidTargetException(
                    "the credentials' " + name + " differs from that in their connection string; keep one of the two");
        }
        return values.stream().findFirst();
    }

    private Optional<String> find(String name, String pattern, String expected) throws InvalidTargetException {
        Optional<String> value = find(name);
        if (value.filter(text -> !text.matches(pattern)).isPresent()) {
            throw new InvalidTargetException("the credentials' " + name + " is not valid; write " + expected);
        }
        return value;
    }

    private Optional<String> account() throws InvalidTargetException {
        return find(ACCOUNT, "[a-z0-9]{3,24}", "the storage account's name, 3 to 24 of a-z and 0-9");
    }

    /** Returns the storage account's address, or empty if the credentials name no account. */
    Optional<AzureAddress> address() throws InvalidTargetException {
        Optional<String> url = find(SAS).filter(sas -> sas.indexOf('?') > 0)
                .map(sas -> sas.substring(0, sas.indexOf('?')));
        Optional<String> endpoint = find(ENDPOINT);
        Optional<String> ofAccount = account()
                .map(name -> connection.getOrDefault("DefaultEndpointsProtocol", "https").strip()
                        + "://" + name + ".blob."
                        + connection.getOrDefault("EndpointSuffix", "core.windows.net").strip());
        Optional<String> named = url.or(() -> endpoint).or(() -> ofAccount);
        return named.isEmpty()
                ? Optional.empty()
                : Optional.of(AzureAddress.parse(named.get(), "the URL in the credentials"));
    }

    /** The name of the one secret. A managed identity is never a default. */
    String method() throws InvalidTargetException {
        Optional<String> method = Optional.empty();
        for (String name : List.of(KEY, SAS, SECRET, IDENTITY)) {
            if (find(name).isPresent()) {
                if (method.isPresent()) {
                    throw new InvalidTargetException(
                            "the credentials hold both " + method.get() + " and " + name + "; keep one of the two");
                }
                method = Optional.of(name);
            }
        }
        return method.orElseThrow(() -> new InvalidTargetException(given.find(CONNECTION).isPresent()
                ? "the connection string has neither AccountKey nor SharedAccessSignature; copy all of it"
                : "a target of type azure needs --credentials FILE with a connection_string, an account_key,"
                        + " a sas_token,"
                        + " a service principal's tenant_id, client_id and client_secret, or"
                        + " managed_identity = system")
                .forOption("credentials"));
    }

    AzureLogin login(AzureAddress address) throws InvalidTargetException {
        String method = method();
        String secret = find(method).orElseThrow();
        if (List.of(SECRET, IDENTITY).contains(method) && !address.endpoint().getScheme().equals("https")) {
            throw new InvalidTargetException(
                    "Microsoft Entra tokens are sent only over TLS; write --endpoint with https://")
                    .forOption("endpoint");
        }
        return switch (method) {
            case KEY -> key(address, secret);
            case SAS -> AzureLogin.Sas.parse(secret);
            case SECRET -> principal(address, secret);
            default -> identity(address);
        };
    }

    private AzureLogin key(AzureAddress address, String key) throws InvalidTargetException {
        try {
            byte[] _ = Base64.getDecoder().decode(key);
        } catch (IllegalArgumentException _) {
            throw new InvalidTargetException(
                    "the account key is not Base64; copy it again from: az storage account keys list");
        }
        return new AzureLogin.AccountKey(account().or(address::account).orElseThrow(() -> lacks(KEY, ACCOUNT)), key);
    }

    private AzureLogin principal(AzureAddress address, String secret) throws InvalidTargetException {
        URI authority = AzureAddress.parsePlainUrl(find(AUTHORITY).orElse(address.authority()))
                .filter(url -> url.getScheme().equals("https"))
                .orElseThrow(() -> new InvalidTargetException(
                        "the credentials' " + AUTHORITY + " is not valid; write https://HOST"));
        return new AzureLogin.ServicePrincipal(authority,
                find(TENANT, "[A-Za-z0-9.-]+", "the directory's ID or domain").orElseThrow(() -> lacks(SECRET, TENANT)),
                find(CLIENT, GUID, "the application's ID, a GUID").orElseThrow(() -> lacks(SECRET, CLIENT)), secret);
    }

    private AzureLogin identity(AzureAddress address) throws InvalidTargetException {
        if (!address.isAzure()) {
            // The receiver could use the token on every account that the node may access.
            throw new InvalidTargetException(
                    "a managed identity's token is sent only to Azure's own domains; write --endpoint"
                            + " https://ACCOUNT.blob.core.windows.net, also for a private endpoint")
                    .forOption("endpoint");
        }
        return new AzureLogin.ManagedIdentity(
                find(IDENTITY, SYSTEM + "|" + GUID, "system, or the client ID of a user-assigned identity")
                        .filter(id -> !id.equals(SYSTEM)));
    }

    private static InvalidTargetException lacks(String present, String absent) {
        return new InvalidTargetException("the credentials have " + present + " but no " + absent + "; add it");
    }
}
