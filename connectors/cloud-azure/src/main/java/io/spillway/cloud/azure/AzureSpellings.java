package io.spillway.cloud.azure;

import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

import static io.spillway.cloud.azure.AzureCredentials.ACCOUNT;
import static io.spillway.cloud.azure.AzureCredentials.AUTHORITY;
import static io.spillway.cloud.azure.AzureCredentials.CLIENT;
import static io.spillway.cloud.azure.AzureCredentials.CONNECTION;
import static io.spillway.cloud.azure.AzureCredentials.ENDPOINT;
import static io.spillway.cloud.azure.AzureCredentials.IDENTITY;
import static io.spillway.cloud.azure.AzureCredentials.KEY;
import static io.spillway.cloud.azure.AzureCredentials.SAS;
import static io.spillway.cloud.azure.AzureCredentials.SECRET;
import static io.spillway.cloud.azure.AzureCredentials.SYSTEM;
import static io.spillway.cloud.azure.AzureCredentials.TENANT;

/** What the portal, the Azure CLI, the SDKs, Terraform, restic, rclone, Velero and BlobFuse call the credentials. */
final class AzureSpellings {
    /** Azure's own variables come first: a shell script may hold the CLIENT_SECRET of another service too. */
    private static final Map<String, String> COMMON_ALIASES = Map.of(
            ACCOUNT, "azurestorageaccount azurestorageaccountname azureaccountname accountname"
                    + " rcloneazureblobaccount storageaccountname storageaccount",
            KEY, "azurestoragekey azurestorageaccountkey azurestorageaccesskey azureaccountkey armaccesskey accountkey"
                    + " azurestorageaccountaccesskey rcloneazureblobkey storageaccountkey storagekey",
            CONNECTION, "azurestorageconnectionstring connectionstring",
            SAS, "azurestoragesastoken azureaccountsas armsastoken sastoken sasurl sas"
                    + " azurestorageaccountsastoken rcloneazureblobsasurl",
            TENANT, "azuretenantid armtenantid tenantid tenant",
            CLIENT, "azureclientid armclientid clientid appid",
            SECRET, "azureclientsecret armclientsecret clientsecret",
            AUTHORITY, "azureauthorityhost authorityhost activedirectoryendpointurl",
            IDENTITY, "managedidentity",
            ENDPOINT, "azurestorageserviceendpoint blobendpoint");
    /** The patterns of values that are recognised without a name. */
    private static final Map<String, String> UNNAMED_VALUE_PATTERNS = Map.of(
            CONNECTION,
            "(?i)(DefaultEndpointsProtocol|Account(Name|Key)|(Blob|File|Queue|Table)Endpoint|EndpointSuffix"
                    + "|SharedAccessSignature)=.*;.*=.*",
            SAS, "(https?://[^?]*\\?|\\??s[a-z]{1,4}=).*&.*",
            KEY, "[A-Za-z0-9+/]{86}==");

    private AzureSpellings() {}

    /** Implements {@link io.spillway.cloud.api.provider.TargetProvider#credentialSpellings} for Azure. */
    static Map<String, String> credentials(Map<String, String> fields) {
        String line = fields.getOrDefault("", "");
        for (Map.Entry<String, String> bare : UNNAMED_VALUE_PATTERNS.entrySet()) {
            if (line.matches(bare.getValue())) {
                return Map.of(bare.getKey(), line);
            }
        }
        Map<String, String> found = new HashMap<>();
        if (fields.containsKey("accountname")) {
            // BlobFuse has types too, of accounts and of logs.
            Optional.ofNullable(fields.get("endpoint")).filter(url -> fields.containsKey("type") && url.contains("://"))
                    .ifPresent(url -> found.put(ENDPOINT, url));
        } else if (fields.containsKey("type")) {
            if (!"azureblob".equals(fields.get("type"))) {
                // Another remote of rclone.
                return Collections.unmodifiableMap(found);
            }
            copy(fields, Map.of(ACCOUNT, "account", KEY, "key", ENDPOINT, "endpoint"), found);
            if ("true".equals(fields.get("usemsi"))) {
                // An identity that is named in another way must not become the system's. Validation asks for its client
                // ID.
                boolean otherwise = fields.containsKey("msiobjectid") || fields.containsKey("msimiresid");
                found.put(IDENTITY, fields.getOrDefault("msiclientid", otherwise ? "unknown" : SYSTEM));
            }
        }
        copy(fields, COMMON_ALIASES, found);
        if (fields.containsKey("appid")) {
            copy(fields, Map.of(SECRET, "password"), found);
        }
        if (fields.containsKey("keyname")) {
            copy(fields, Map.of(KEY, "value"), found);
        }
        return Collections.unmodifiableMap(found);
    }

    private static void copy(Map<String, String> fields, Map<String, String> spellings, Map<String, String> found) {
        spellings.forEach((name, aliases) -> Stream.of(aliases.split(" ")).map(fields::get).filter(Objects::nonNull)
                .forEach(value -> found.putIfAbsent(name, value)));
    }
}
